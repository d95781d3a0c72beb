//! Changing a booking or one room, or cancelling a room, with the difference shown first; and the
//! guest's details.
//!
//! Guests and the front desk have the same pages, each under their own addresses.
//! The preview is the page's query, so it changes nothing and can be reloaded.

mod form;
mod request;

use std::sync::Arc;

use holdfast_api_types::booking::BookingView;
use holdfast_api_types::change::{ChangeBody, ChangeDraft};
use holdfast_api_types::money::Money;
use holdfast_api_types::principal::Principal;
use holdfast_api_types::room::RoomChangeBody;
use holdfast_engine::Night;
use holdfast_engine::booking::Booking;
use holdfast_engine::hold::Terms;
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;
use holdfast_marketplace::bookings::Visible;
use holdfast_marketplace::bookings::change::Change;
use holdfast_marketplace::bookings::view::show_booking;

use self::form::ChangeForm;
use self::request::{draft, named_room, operation};
use super::guest_fields::{GuestFields, with_guest};
use super::stay_fields::StayFields;
use super::summary::{Facts, Summary, date_rule, plainly, policy, refusal};
use crate::ledger::expected_fee;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "guest/booking/change.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    booking: &'a BookingView,
    summary: Summary<'a>,
    form: ChangeForm,
    back: String,
    preview: Option<Preview<'a>>,
    /// Whether the form was sent, and asks for what is booked.
    is_unchanged: bool,
}

#[derive(Template)]
#[template(path = "guest/booking/details.html")]
struct GuestPage<'a> {
    ctx: &'a PageContext,
    booking: &'a BookingView,
    summary: Summary<'a>,
    who: GuestFields,
    back: String,
}

/// The booking as it would be.
struct Preview<'a> {
    summary: Summary<'a>,
    money: Facts,
    policy: Vec<String>,
    ends_agreed_price: bool,
    /// With the new total.
    fields: StayFields,
    /// What the hotel keeps besides the new total.
    fee: Amount,
}

/// The caller, as the hotel in the portal and otherwise as the guest; the booking; and its page.
async fn open(
    ctx: &PageContext,
    id: BookingId,
    operation: Operation,
) -> Result<(Arc<Principal>, Visible, String), Problem> {
    if !ctx.is_portal() {
        let caller = ctx.may_as_guest(operation).await?;
        let found = ctx.state.on_behalf_of(&caller).visible_booking(id).await?;
        return Ok((caller, found, format!("/bookings/{id}")));
    }
    let caller = ctx.may(operation).await?;
    let by = ctx.state.on_behalf_of(&caller);
    let found = by.visible_booking(id).await?;
    let back = format!("/partner/hotels/{}/bookings/{id}", by.own_hotel(found.hotel.id)?.id);
    Ok((caller, found, back))
}

pub async fn page(ctx: PageContext, Id(id): Id<BookingId>) -> Answer {
    let fields = StayFields::of_query(&ctx).for_total(None);
    let (caller, found, back) = open(&ctx, id, operation(&fields)).await?;
    let booking = &show_booking(&ctx.state.app, &found.hotel, &found.booking);
    let room = named_room(&found, &fields)?;
    let Some(form) = ChangeForm::of(&ctx, &caller, &found, &booking.lines, room.as_ref()) else {
        return ctx.see(back);
    };
    let dry_run = || {
        let by = ctx.state.on_behalf_of(&caller);
        let draft = draft(&ctx, &caller, &found, &fields).map_err(|it| plainly(&ctx, it))?;
        let change = Change { by, found: &found, version: None, draft: &draft };
        change.preview().map_err(|error| refusal(&ctx, error))
    };
    // The price depends on whose wish it is.
    let is_chosen = if ctx.is_portal() {
        fields.has("/initiated_by")
    } else {
        fields.0.iter().any(|(name, _)| name != "/room")
    };
    let tried = is_chosen.then(dry_run).transpose();
    let (ctx, after) = match tried {
        Ok(after) => (ctx, after),
        // A refused form says the same already.
        Err(_) if ctx.problem().is_some() => (ctx, None),
        Err(problem) => (ctx.with_problem(problem), None),
    };
    let is_unchanged = after.as_ref().is_some_and(|after| {
        after.terms == found.booking.terms && after.price_of_stay() == found.booking.price_of_stay()
    });
    let preview =
        after.filter(|_| !is_unchanged).map(|after| Preview::of(&ctx, &found, &after, fields));
    let summary = Summary::of(&ctx, &found.hotel, &found.booking.terms);
    ctx.render(&Page { ctx: &ctx, booking, summary, form, back, preview, is_unchanged })
}

pub async fn stay(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let fields = StayFields::of_form(&form);
    let (caller, found, back) = open(&ctx, id, operation(&fields)).await?;
    let mut draft = draft(&ctx, &caller, &found, &fields)?;
    draft.cause.expected_fee = Some(expected_fee(&ctx, &form)?);
    submit(&ctx, &caller, &found, &form, &draft).await?;
    ctx.done(
        back,
        if ctx.is_portal() {
            ctx.t("The booking is changed.")
        } else {
            ctx.t("Your booking is changed.")
        },
    )
}

pub async fn guest_page(ctx: PageContext, Id(id): Id<BookingId>) -> Answer {
    let (_, found, back) = open(&ctx, id, Operation::ChangeBooking).await?;
    let booking = &show_booking(&ctx.state.app, &found.hotel, &found.booking);
    let summary = Summary::of(&ctx, &found.hotel, &found.booking.terms);
    let Some(who) = GuestFields::of(&summary, booking).filter(|_| found.is_active()) else {
        return ctx.see(back);
    };
    ctx.render(&GuestPage { ctx: &ctx, booking, summary, who, back })
}

pub async fn guest(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let fields = StayFields::of_form(&form);
    let (caller, found, back) = open(&ctx, id, operation(&fields)).await?;
    let draft = if let Some(room) = named_room(&found, &fields)? {
        let guest_name = Some(form.text("/guest_name").to_owned());
        RoomChangeBody { guest_name, ..RoomChangeBody::default() }.check(room.numbers.start)?
    } else {
        let body = with_guest(&ctx, &form, json!({"requests": form.text("/requests")}));
        form.body::<ChangeBody>(body)?.check()?
    };
    submit(&ctx, &caller, &found, &form, &draft).await?;
    ctx.done(back, ctx.t("The guest's details are saved."))
}

async fn submit(
    ctx: &PageContext,
    caller: &Principal,
    found: &Visible,
    form: &Form,
    draft: &ChangeDraft,
) -> Result<(), Problem> {
    let by = ctx.state.on_behalf_of(caller);
    // A draft may contain the booking's lines, which the first of two clicks has changed.
    let key = form.key(caller, &(StayFields::of_form(form).0, form.text("expected_fee")))?;
    let change = Change { by, found, version: Some(form.version()?), draft };
    Box::pin(change.submit(Some(key))).await.map_err(|error| refusal(ctx, error))?;
    Ok(())
}

impl<'a> Preview<'a> {
    fn of(ctx: &'a PageContext, found: &Visible, changed: &Booking, fields: StayFields) -> Self {
        let amount = |amount: Amount| ctx.amount(amount, changed.terms.currency);
        let before = found.booking.price_of_stay();
        let after = &show_booking(&ctx.state.app, &found.hotel, changed);
        let more = changed.price_of_stay().saturating_sub(before);
        let difference = match more.0 {
            0 => ctx.t("The price stays the same").to_owned(),
            1.. => ctx.t("Costs {0} more").with(amount(more)),
            _ => ctx.t("Costs {0} less").with(amount(more.saturating_neg())),
        };
        let fee_of = |it: &Booking| Money::new(it.balance().retained, it.terms.currency);
        let mut money = Facts::default()
            .row(ctx.t("Total until now"), amount(found.booking.terms.total))
            .unless_zero(ctx, ctx.t("Fee for changes until now"), &fee_of(&found.booking))
            .row(ctx.t("New total"), amount(changed.terms.total))
            .unless_zero(ctx, ctx.t("Fee for changes"), &fee_of(changed))
            .row(ctx.t("Price difference"), difference);
        if let Some(balance) = &after.balance {
            money = money.scheduled(ctx, balance).unless_zero(
                ctx,
                ctx.t("To pay at the hotel"),
                &balance.at_hotel,
            );
            money = match (balance.due.amount, balance.refund.amount) {
                (0, 0) => money.total(ctx.t("To pay or get back now"), ctx.t("Nothing")),
                (0, _) if ctx.is_portal() => {
                    money.total(ctx.t("Back to the guest"), ctx.money(&balance.refund))
                }
                (0, _) => money.total(ctx.t("You get back"), ctx.money(&balance.refund)),
                _ => money.total(ctx.t("To pay now"), ctx.money(&balance.due)),
            };
        }
        let summary = Summary::of(ctx, &found.hotel, &changed.terms);
        let mut policy = policy(ctx, after);
        policy.extend(summary.rooms.iter().find_map(|room| date_rule(ctx, room.date_changes)));
        let fields = fields.for_total(Some(&after.total));
        let ends_agreed_price = ends_agreed_price(&found.booking.terms, &changed.terms);
        Self { summary, money, policy, ends_agreed_price, fields, fee: changed.balance().retained }
    }
}

/// Whether a room with an agreed price gets a night at the calendar's price.
fn ends_agreed_price(before: &Terms, after: &Terms) -> bool {
    after.numbered_rooms().iter().any(|rooms| {
        before.room(rooms.numbers.start).is_some_and(|old| {
            let is_new =
                |date: Night| old.dated_nights().all(|(day, it)| day != date || it.is_agreed);
            old.nights.iter().any(|night| night.is_agreed)
                && rooms.dated_nights().any(|(date, night)| !night.is_agreed && is_new(date))
        })
    })
}

impl Page<'_> {
    /// A name is posted, so that it is in no address.
    fn name_action(&self) -> String {
        self.ctx.path().replace("/change", "/guest")
    }
}
