//! A booking that the front desk makes, for a guest who stands there or calls. It is paid at the hotel.
//!
//! The page opens with tonight's cheapest free room and its price, so a name is enough to book.

use std::sync::Arc;

use holdfast_api_types::booking::BookingBody;
use holdfast_api_types::offer::OfferState;
use holdfast_api_types::principal::Principal;
use holdfast_api_types::quote::Priced;
use holdfast_engine::Night;
use holdfast_engine::block::{Block, Status};
use holdfast_engine::booking::AT_HOTEL;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;
use holdfast_engine::offers::OffersRequest;
use holdfast_engine::party::Party;
use holdfast_engine::stay::{Stay, time_of_sale};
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
    /// The block that the rooms are taken from.
    block: Option<Block>,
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
    let by = ctx.state.on_behalf_of(&caller);
    let hotel = by.own_hotel(id)?;
    let mut fields = StayFields::of_query(&ctx);
    if fields.0.is_empty() {
        return ctx.see(format!("{}?{}", ctx.path(), tonight(&ctx, &caller, &hotel)?));
    }
    fields.0.insert(0, ("/hotel_id".to_owned(), id.to_string()));
    let mut choice = LineFields::new(&ctx, &hotel, &[], COMBINED_LINES)
        .with_exceptions(by, hotel.draft.currency);
    let block = fields.text("/block_id").and_then(|id| ctx.state.reader().block(id.parse().ok()?));
    let block = block.filter(|block| block.hotel == hotel.ix);
    if let Some(block) = &block {
        let plans = plans_of(&ctx, &hotel, block);
        choice.plans.retain(|(id, _)| plans.contains(id));
    }
    let (shown, offer) = match offer(&ctx, &caller, &hotel, fields) {
        Ok(offer) => (ctx.clone(), offer),
        // A refused form says the same already.
        Err(_) if ctx.problem().is_some() => (ctx.clone(), None),
        Err(problem) => (ctx.with_problem(plainly(&ctx, problem)), None),
    };
    shown.render(&Page { ctx: &shown, hotel: &hotel, choice, block, offer })
}

/// This page for a room of a block; `None` if the user cannot book from it.
pub fn address_for_block(ctx: &PageContext, hotel: &Hotel, block: &Block) -> Option<String> {
    let Stay { check_in, check_out } = block.draft.stay;
    let caller = ctx.user.as_ref()?.principal.acting();
    let sold_ms = time_of_sale(ctx.state.reader(), hotel, caller, check_in, ctx.state.now_ms());
    let check_in = check_in.max(hotel.zone.night_at(sold_ms));
    let plan = plans_of(ctx, hotel, block).into_iter().next()?;
    let query = format!(
        "/check_in={check_in}&/check_out={check_out}&/lines/0/adults=2&/lines/0/rate_plan_id={plan}"
    );
    let is_open = block.status == Status::Definite && check_in < check_out;
    (is_open && ctx.can(Operation::CreateBooking)).then(|| {
        format!("/partner/hotels/{}/bookings/new?/block_id={}&{query}", hotel.id, block.id)
    })
}

/// The ids of the rate plans of a block's room types.
fn plans_of(ctx: &PageContext, hotel: &Hotel, block: &Block) -> Vec<String> {
    let mut products = ctx.state.reader().products_of(hotel);
    products.retain(|(room, _)| block.draft.lines.iter().any(|line| line.room_type == room.ix));
    products.iter().map(|(_, plan)| plan.id.to_string()).collect()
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
fn offer<'a>(
    ctx: &'a PageContext,
    caller: &Principal,
    hotel: &Arc<Hotel>,
    fields: StayFields,
) -> Result<Option<Offer<'a>>, Problem> {
    let body = fields.hold(ctx)?;
    if body.lines.is_empty() {
        return Ok(None);
    }
    let draft = body.check()?;
    let lines = ctx.state.on_behalf_of(caller).preview_sale(&draft)?;
    let priced = Priced {
        check_in: draft.stay.check_in,
        lines: &lines,
        currency: hotel.draft.currency,
        tax_version: ctx.state.reader().tax_version(),
    };
    let summary = Summary::of_lines(ctx, hotel, draft.stay, priced, &hotel.zone);
    let price = summary.price().ok_or_else(Problem::internal)?;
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
