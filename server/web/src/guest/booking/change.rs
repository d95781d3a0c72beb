//! Changing a booking: other dates or rooms, with the difference shown first, and the guest's details.
//!
//! Guests and the front desk have the same pages, each under their own addresses.
//! The preview is the page's query, so it changes nothing and can be reloaded.

use std::sync::Arc;

use holdfast_api_types::booking::BookingView;
use holdfast_api_types::cause::Initiator;
use holdfast_api_types::change::{ChangeBody, ChangeDraft};
use holdfast_api_types::money::Money;
use holdfast_api_types::principal::Principal;
use holdfast_engine::Night;
use holdfast_engine::booking::Booking;
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;
use holdfast_marketplace::bookings::Visible;
use holdfast_marketplace::bookings::change::Change;
use holdfast_marketplace::bookings::view::show_booking;

use super::guest_fields::{GuestFields, with_guest};
use super::line_fields::LineFields;
use super::stay_fields::StayFields;
use super::summary::{Facts, Summary, plainly, policy, refusal};
use crate::ledger::expected_fee;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "guest/booking/change.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    booking: &'a BookingView,
    summary: Summary<'a>,
    choice: LineFields,
    back: String,
    preview: Option<Preview<'a>>,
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
    /// With the new total.
    fields: StayFields,
    /// What the hotel keeps besides the new total.
    fee: Amount,
}

/// The caller, as the hotel in the portal and otherwise as the guest; the booking; and its page.
async fn open(
    ctx: &PageContext,
    id: BookingId,
) -> Result<(Arc<Principal>, Visible, String), Problem> {
    if !ctx.is_portal() {
        let caller = ctx.may_as_guest(Operation::ChangeBooking).await?;
        let found = ctx.state.on_behalf_of(&caller).visible_booking(id).await?;
        return Ok((caller, found, format!("/bookings/{id}")));
    }
    let caller = ctx.may(Operation::ChangeBooking).await?;
    let by = ctx.state.on_behalf_of(&caller);
    let found = by.visible_booking(id).await?;
    let back = format!("/partner/hotels/{}/bookings/{id}", by.own_hotel(found.hotel.id)?.id);
    Ok((caller, found, back))
}

pub async fn page(ctx: PageContext, Id(id): Id<BookingId>) -> Answer {
    let (caller, found, back) = open(&ctx, id).await?;
    let booking = &show_booking(&ctx.state.app, &found.hotel, &found.booking);
    if !found.is_active() {
        return ctx.see(back);
    }
    let fields = StayFields::of_query(&ctx).for_total(None);
    let dry_run = || {
        let by = ctx.state.on_behalf_of(&caller);
        let draft = draft(&ctx, &fields)?;
        Change { by, found: &found, version: None, draft: &draft }.preview().map_err(Problem::from)
    };
    let tried = (!fields.0.is_empty()).then(dry_run).transpose();
    let (ctx, after) = match tried {
        Ok(after) => (ctx, after),
        // A refused form says the same already.
        Err(_) if ctx.problem().is_some() => (ctx, None),
        Err(problem) => (ctx.with_problem(plainly(&ctx, problem)), None),
    };
    let preview = after.map(|after| Preview::of(&ctx, &found, &after, fields)).transpose()?;
    let choice = LineFields::new(&ctx, &found.hotel, &booking.lines, 1);
    let summary = Summary::of_booking(&ctx, booking)?;
    ctx.render(&Page { ctx: &ctx, booking, summary, choice, back, preview })
}

fn draft(ctx: &PageContext, fields: &StayFields) -> Result<ChangeDraft, Problem> {
    let body = ChangeBody {
        check_in: fields.date(ctx, "/check_in")?,
        check_out: fields.date(ctx, "/check_out")?,
        lines: fields.lines(ctx)?,
        expected_total: fields.total(ctx)?,
        initiated_by: ctx.is_portal().then_some(if fields.text("/by_hotel").is_some() {
            Initiator::Hotel
        } else {
            Initiator::Guest
        }),
        ..ChangeBody::default()
    };
    body.check()
}

pub async fn stay(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let (caller, found, back) = open(&ctx, id).await?;
    let mut draft = draft(&ctx, &StayFields::of_form(&form))?;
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
    let (_, found, back) = open(&ctx, id).await?;
    let booking = &show_booking(&ctx.state.app, &found.hotel, &found.booking);
    let summary = Summary::of_booking(&ctx, booking)?;
    let Some(who) = GuestFields::of(&summary, booking).filter(|_| found.is_active()) else {
        return ctx.see(back);
    };
    ctx.render(&GuestPage { ctx: &ctx, booking, summary, who, back })
}

pub async fn guest(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let (caller, found, back) = open(&ctx, id).await?;
    let body = with_guest(&ctx, &form, json!({"requests": form.text("/requests")}));
    submit(&ctx, &caller, &found, &form, &form.body::<ChangeBody>(body)?.check()?).await?;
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
    let key = form.key(caller, &draft.meaning())?;
    let change = Change { by, found, version: Some(form.version()?), draft };
    Box::pin(change.submit(Some(key))).await.map_err(|error| refusal(ctx, error))?;
    Ok(())
}

impl<'a> Preview<'a> {
    fn of(
        ctx: &'a PageContext,
        found: &Visible,
        changed: &Booking,
        fields: StayFields,
    ) -> Result<Self, Problem> {
        let before = Money::new(found.booking.terms.total, found.booking.terms.currency);
        let after = &show_booking(&ctx.state.app, &found.hotel, changed);
        let more = after.total.amount.saturating_sub(before.amount);
        let difference = Money { amount: more.saturating_abs(), ..after.total.clone() };
        let difference = match more {
            0 => ctx.t("The price stays the same").to_owned(),
            1.. => ctx.t("Costs {0} more").with(ctx.money(&difference)),
            _ => ctx.t("Costs {0} less").with(ctx.money(&difference)),
        };
        let mut money = Facts::default()
            .row(ctx.t("Total until now"), ctx.money(&before))
            .row(ctx.t("New total"), ctx.money(&after.total))
            .row(ctx.t("Price difference"), difference);
        if let Some(balance) = &after.balance {
            money = money.scheduled_and_retained(ctx, balance).unless_zero(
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
        let summary = Summary::of_booking(ctx, after)?;
        let policy = policy(ctx, &after.policy);
        let fields = fields.for_total(Some(&after.total));
        Ok(Self { summary, money, policy, fields, fee: changed.balance().retained })
    }
}

impl Page<'_> {
    fn earlier(&self) -> String {
        let stay = self.summary.stay;
        self.moved(stay.check_in.minus(1), stay.check_out.minus(1))
    }

    fn later(&self) -> String {
        let stay = self.summary.stay;
        self.moved(stay.check_in.plus(1), stay.check_out.plus(1))
    }

    fn moved(&self, check_in: Night, check_out: Night) -> String {
        format!("{}?/check_in={check_in}&/check_out={check_out}", self.ctx.path())
    }
}
