//! Cancelling a booking, with its fee shown first.

use holdfast_api_types::cause::Initiator;
use holdfast_api_types::cause::draft::CauseDraft;
use holdfast_engine::booking::{Settlement, Status};
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;
use holdfast_marketplace::bookings::view::show_booking;

use super::summary::{Facts, Summary, plainly, refusal};
use crate::ledger::{cancellation_costs, expected_fee};
use crate::prelude::*;

#[derive(Template)]
#[template(path = "guest/booking/cancel.html")]
struct Page<'a> {
    ctx: &'a PageContext,
    id: BookingId,
    version: u32,
    summary: Summary<'a>,
    fee: Amount,
    money: Facts,
}

pub async fn page(ctx: PageContext, Id(id): Id<BookingId>) -> Answer {
    let caller = ctx.may_as_guest(Operation::GetBooking).await?;
    let found = ctx.state.on_behalf_of(&caller).visible_booking(id).await?;
    let settled = cancellation_costs(&ctx, &caller, &found, Initiator::Guest);
    let settled = settled.map_err(|problem| plainly(&ctx, problem))?;
    let Some(Settlement { fee, refund, owed, .. }) = settled else {
        return ctx.see(format!("/bookings/{id}"));
    };
    let booking = show_booking(&ctx.state.app, &found.hotel, &found.booking);
    let amount = |amount: Amount| ctx.amount(amount, found.booking.terms.currency);
    let mut money = Facts::default().row(ctx.t("Cancellation fee"), amount(fee));
    if let Some(balance) = &booking.balance {
        money = money.unless_zero(&ctx, ctx.t("Of that, the fee for changes"), &balance.retained);
    }
    let money = match owed {
        Amount::ZERO => money.total(ctx.t("You get back"), amount(refund)),
        _ => money.total(ctx.t("To pay now"), amount(owed)),
    };
    let summary = Summary::of(&ctx, &found.hotel, &found.booking.terms);
    ctx.render(&Page { ctx: &ctx, id, version: booking.version, summary, fee, money })
}

pub async fn cancel(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = ctx.may_as_guest(Operation::CancelBooking).await?;
    let by = ctx.state.on_behalf_of(&caller);
    let found = by.visible_booking(id).await?;
    if !matches!(found.booking.status, Status::Cancelled(_)) {
        let expected_fee = Some(expected_fee(&ctx, &form)?);
        let draft = CauseDraft { expected_fee, ..CauseDraft::default() };
        let done = Box::pin(by.cancel_booking(&found, Some(form.version()?), &draft)).await;
        done.map_err(|error| refusal(&ctx, error))?;
    }
    ctx.done(format!("/bookings/{id}"), ctx.t("Your booking is cancelled."))
}
