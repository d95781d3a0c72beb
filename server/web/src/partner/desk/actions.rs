//! What hotel staff do with a booking. Each action leads back to the page that it was on.
//!
//! **Invariant:** a cancellation names who wants it, and the fee that its page has shown.

use holdfast_api_types::cause::draft::CauseDraft;
use holdfast_api_types::cause::{Initiator, NoShowBody, Sum};
use holdfast_api_types::error::PaymentError;
use holdfast_api_types::money::Money;
use holdfast_api_types::principal::Principal;
use holdfast_engine::booking::{Booking, Status};
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;
use holdfast_marketplace::mail::resend_confirmation;
use holdfast_marketplace::privacy::Named;
use holdfast_marketplace::{Error, waits};

use super::stays::{address, guest_name};
use crate::guest::booking::summary::refusal;
use crate::ledger::{expected_fee, initiators};
use crate::limits::NOTICE_NAME_CHARS_MAX;
use crate::prelude::*;

pub fn router() -> Router {
    Router::new()
        .route("/partner/bookings/{id}/check-in", post(check_in))
        .route("/partner/bookings/{id}/check-out", post(check_out))
        .route("/partner/bookings/{id}/no-show", post(no_show))
        .route("/partner/bookings/{id}/undo", post(undo))
        .route("/partner/bookings/{id}/erase", post(erase))
        .route("/partner/bookings/{id}/cancel", post(cancel))
        .route("/partner/bookings/{id}/confirmation", post(resend))
}

async fn check_in(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::CheckIn).await?;
    let done = ctx.state.on_behalf_of(&caller).check_in(id, None, form.key(&caller, &())?).await?;
    ctx.done(form.page(), ctx.t("{0} is checked in.").with(short_name(&ctx, &done.made)))
}

async fn check_out(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::CheckOut).await?;
    let done = ctx.state.on_behalf_of(&caller).check_out(id, None, form.key(&caller, &())?).await?;
    ctx.done(form.page(), ctx.t("{0} is checked out.").with(short_name(&ctx, &done.made)))
}

async fn no_show(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::ReportNoShow).await?;
    let by = ctx.state.on_behalf_of(&caller);
    let found = by.visible_booking(id).await?;
    let draft = fee_and_reason(&form, &found.booking)?;
    let key = form.key(&caller, &draft)?;
    let done = Box::pin(by.no_show(id, Some(form.version()?), &draft, key)).await;
    done.map_err(|error| worded(&ctx, error))?;
    ctx.done(address(&found.hotel, id), ctx.t("The no-show is recorded."))
}

async fn undo(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::UndoDeskStep).await?;
    let by = ctx.state.on_behalf_of(&caller);
    let done = by.undo_desk_step(id, Some(form.version()?), form.key(&caller, &())?).await;
    let hotel = ctx.state.hotel_of(&done?.made.terms)?;
    ctx.done(address(&hotel, id), ctx.t("It is undone."))
}

async fn resend(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::ResendConfirmation).await?;
    let key = form.key(&caller, &())?;
    Box::pin(resend_confirmation(ctx.state.on_behalf_of(&caller), id, Some(key))).await?;
    ctx.done(form.page(), ctx.t("The confirmation will be sent again."))
}

async fn erase(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::EraseGuest).await?;
    waits::outside(Box::pin(ctx.state.privacy.erase(&caller, Named::Booking(id), false))).await?;
    ctx.done(form.page(), ctx.t("The guest's data is erased."))
}

async fn cancel(ctx: PageContext, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = ctx.may(Operation::CancelBooking).await?;
    let by = ctx.state.on_behalf_of(&caller);
    let found = by.visible_booking(id).await?;
    by.own_hotel(found.hotel.id)?;
    if !matches!(found.booking.status, Status::Cancelled(_)) {
        let draft = cancellation(&ctx, &caller, &form, &found.booking)?;
        let done = Box::pin(by.cancel_booking(&found, Some(form.version()?), &draft)).await;
        done.map_err(|error| worded(&ctx, error))?;
    }
    ctx.done(address(&found.hotel, id), ctx.t("The booking is cancelled."))
}

fn cancellation(
    ctx: &PageContext,
    caller: &Principal,
    form: &Form,
    booking: &Booking,
) -> Result<CauseDraft, Problem> {
    let chosen =
        initiators(caller).into_iter().find(|it| ctx.code(it) == form.text("/initiated_by"));
    let Some(initiator) = chosen else {
        return Err(ctx.own_fault("/initiated_by", ctx.t("Choose who wants to cancel.")));
    };
    let mut draft = fee_and_reason(form, booking)?;
    draft.initiator = Some(initiator.into());
    // Only the policy's fee can have risen since the page was opened.
    if initiator == Initiator::Guest && draft.fee.is_none() {
        draft.expected_fee = Some(expected_fee(ctx, form)?);
    }
    Ok(draft)
}

/// The fields that a cancellation has in common with a no-show.
fn fee_and_reason(form: &Form, booking: &Booking) -> Result<CauseDraft, Problem> {
    let currency = booking.terms.currency;
    let fee = form.amount("/fee", currency)?;
    let fee = fee.map(|fee| Sum::Money(Money::new(Amount(fee), currency)));
    NoShowBody { fee, reason: form.optional("/reason").map(str::to_owned) }.check()
}

/// The API speaks of minor units, and of its own fields.
fn worded(ctx: &PageContext, error: Error) -> Problem {
    match error {
        Error::Payment(PaymentError::FeeTooHigh { .. }) => refusal(ctx, error),
        Error::Payment(PaymentError::FeeChanged { .. }) => {
            ctx.own_problem(ctx.t("The fee has changed. Nothing was cancelled. Check the new fee."))
        }
        other => other.into(),
    }
}

/// A notice has to fit into a cookie.
fn short_name(ctx: &PageContext, booking: &Booking) -> String {
    guest_name(ctx, booking).chars().take(NOTICE_NAME_CHARS_MAX).collect()
}
