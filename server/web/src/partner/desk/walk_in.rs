//! A booking that the front desk makes, for a guest who stands there or calls. It is paid at the hotel.
//!
//! The page opens with tonight's cheapest free room and its price, so a name is enough to book.

use holdfast_api_types::booking::BookingBody;
use holdfast_api_types::offer::OfferState;
use holdfast_api_types::principal::Principal;
use holdfast_engine::Night;
use holdfast_engine::booking::AT_HOTEL;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;
use holdfast_engine::offers::OffersRequest;
use holdfast_engine::party::Party;
use holdfast_engine::stay::Stay;
use holdfast_marketplace::bookings::purchase::{Purchase, PurchaseOutcome};
use holdfast_marketplace::search::offers::offers_view;

use super::stays::address;
use crate::guest::booking::guest_fields::{GuestFields, with_guest};
use crate::guest::booking::line_fields::LineFields;
use crate::guest::booking::stay_fields::StayFields;
use crate::guest::booking::summary::{Summary, plainly};
use crate::limits::COMBINED_LINES;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "partner/desk/walk_in.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    hotel: &'a Hotel,
    choice: LineFields,
    offer: Option<Offer<'a>>,
}

/// The chosen rooms, which can be had.
struct Offer<'a> {
    summary: Summary<'a>,
    /// With their total.
    fields: StayFields,
    total: String,
    who: GuestFields,
}

pub async fn page(ctx: PageContext, Id(id): Id<HotelId>) -> Answer {
    let caller = ctx.may(Operation::ListPaymentMethods).await?;
    let hotel = ctx.state.on_behalf_of(&caller).own_hotel(id)?;
    let mut fields = StayFields::of_query(&ctx);
    if fields.0.is_empty() {
        return ctx.see(format!("{}?{}", ctx.path(), tonight(&ctx, &caller, &hotel)?));
    }
    fields.0.insert(0, ("/hotel_id".to_owned(), id.to_string()));
    let choice = LineFields::new(&ctx, &hotel, &[], COMBINED_LINES);
    let (shown, offer) = match offer(&ctx, fields) {
        Ok(offer) => (ctx.clone(), offer),
        // A refused form says the same already.
        Err(_) if ctx.problem().is_some() => (ctx.clone(), None),
        Err(problem) => (ctx.with_problem(plainly(&ctx, problem)), None),
    };
    shown.render(&Page { ctx: &shown, hotel: &hotel, choice, offer })
}

/// The query for the first night that the desk can sell, in the cheapest room for two if one is free.
fn tonight(ctx: &PageContext, caller: &Principal, hotel: &Hotel) -> Result<String, Problem> {
    let party = Party::alike(1, 2, &[]);
    let offers_on = |check_in: Night| {
        let stay = Stay { check_in, check_out: check_in.plus(1) };
        let offers = ctx
            .state
            .offers(Some(caller), OffersRequest { hotel, stay, party: &party, code: None })?;
        let page = offers.page(hotel.offerings.len(), |_| false);
        Ok::<_, Problem>(offers_view(&offers, &page, None, ctx.state.reader(), ctx.language).items)
    };
    let today = hotel.zone.night_at(ctx.state.now_ms());
    let (check_in, all) = match offers_on(today.minus(1)) {
        Ok(all) if all.iter().any(|it| it.state != OfferState::Closed) => (today.minus(1), all),
        _ => (today, offers_on(today)?),
    };
    let free = all.into_iter().filter(|it| it.state == OfferState::Available);
    let cheapest =
        free.filter_map(|it| Some((it.quote?.amounts.total.amount, it.rate_plan_id))).min();
    let plan = cheapest.map(|(_, id)| id).unwrap_or_default();
    Ok(format!(
        "/check_in={check_in}&/check_out={}&/lines/0/adults=2&/lines/0/rate_plan_id={plan}",
        check_in.plus(1)
    ))
}

/// `None` while no room is chosen.
fn offer(ctx: &PageContext, fields: StayFields) -> Result<Option<Offer<'_>>, Problem> {
    let body = fields.hold(ctx)?;
    if body.lines.is_empty() {
        return Ok(None);
    }
    let (summary, state) = Summary::of_wish(ctx, &body.check()?)?;
    let Some(price) = summary.price().filter(|_| state == OfferState::Available) else {
        return Err(ctx.own_problem(match state {
            OfferState::Closed => ctx
                .t("This room is not on sale for this stay or this party. The calendar shows why."),
            _ => ctx.t("Not enough rooms are free on these nights."),
        }));
    };
    let total = &price.amounts.total;
    let who = GuestFields::new(&summary, &[]);
    Ok(Some(Offer { summary, fields: fields.for_total(Some(total)), total: ctx.money(total), who }))
}

pub async fn book(ctx: PageContext, Id(id): Id<HotelId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::CreateBooking).await?;
    let by = ctx.state.on_behalf_of(&caller);
    let hotel = by.own_hotel(id)?;
    let body = json!({
        "stay": StayFields::of_form(&form).hold(&ctx)?,
        "requests": form.optional("/requests"),
        "payment": {"method": AT_HOTEL},
    });
    let mut draft = form.body::<BookingBody>(with_guest(&ctx, &form, body))?.check()?;
    draft.personal.reads_thai = ctx.is_thai();
    let purchase =
        Purchase { by, draft: &draft, idempotency: form.key(&caller, &draft.meaning())? };
    let done = Box::pin(purchase.run()).await.map_err(|error| plainly(&ctx, error.into()))?;
    let PurchaseOutcome::Booked(booking) = done.made else { return Err(Problem::internal()) };
    ctx.done(
        address(&hotel, booking.id),
        ctx.t("The booking is made. The guest pays at the hotel."),
    )
}
