//! What hotel staff do with a booking. Each action leads back to the page that it was on.
//!
//! **Invariant:** a cancellation is refused if its fee is no longer the one that the page showed.

use holdfast_api::doors::bookings;
use holdfast_app::Error;
use holdfast_app::bookings::cancel::settlement;
use holdfast_app::error::PaymentError;
use holdfast_app::holds::Expected;
use holdfast_app::principal::Principal;
use holdfast_contract::money::Money;
use holdfast_contract::payment::AmountBody;
use holdfast_engine::booking::Booking;
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;

use super::stays::{address, guest_name};
use crate::limits::NOTICE_NAME_CHARS_MAX;
use crate::prelude::*;

pub fn router() -> Router {
    Router::new()
        .route("/partner/bookings/{id}/check-in", post(check_in))
        .route("/partner/bookings/{id}/check-out", post(check_out))
        .route("/partner/bookings/{id}/no-show", post(no_show))
        .route("/partner/bookings/{id}/cancel", post(cancel))
        .route("/partner/bookings/{id}/transfer", post(transfer))
        .route("/partner/bookings/{id}/received", post(received))
        .route("/partner/bookings/{id}/refunded", post(refunded))
}

async fn check_in(v: Visit, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = v.may("post /v1/bookings/{id}/check-in").await?;
    let done = v.state.on_behalf_of(&caller).check_in(id, None, form.key(&caller, &())?).await?;
    v.done(form.page(), v.t("{0} is checked in.").with(short_name(&v, &done.made)))
}

async fn check_out(v: Visit, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = v.may("post /v1/bookings/{id}/check-out").await?;
    let done = v.state.on_behalf_of(&caller).check_out(id, None, form.key(&caller, &())?).await?;
    v.done(form.page(), v.t("{0} is checked out.").with(short_name(&v, &done.made)))
}

async fn no_show(v: Visit, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = v.may("post /v1/bookings/{id}/no-show").await?;
    let (version, key) = (Some(form.version()?), form.key(&caller, &())?);
    let done = v.state.on_behalf_of(&caller).no_show(id, version, key).await?;
    let hotel = v.state.app().hotel_of(&done.made.terms)?;
    v.done(address(&hotel, id), v.t("The no-show is recorded."))
}

async fn cancel(v: Visit, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = v.may("delete /v1/bookings/{id}").await?;
    let by = v.state.on_behalf_of(&caller);
    let found = by.visible_booking(id).await?;
    by.own_hotel(found.hotel.id)?;
    if let Some(costs) = settlement(v.state.app(), &found)? {
        if form.number("fee")? != Some(costs.fee.0) {
            return Err(v.own_problem(
                v.t("The fee has changed. Nothing was cancelled. Check the new fee."),
            ));
        }
        by.cancel_booking(&found, Some(form.version()?)).await?;
    }
    v.done(address(&found.hotel, id), v.t("The booking is cancelled."))
}

async fn transfer(v: Visit, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = v.may("post /v1/bookings/{id}/payment/confirm").await?;
    Box::pin(v.state.on_behalf_of(&caller).confirm_transfer(id, form.key(&caller, &())?)).await?;
    let notice = match v.state.reader().booking(id) {
        Some(_) => v.t("The transfer is recorded, and the booking is made."),
        None => v.t("The transfer is recorded, but the rooms are gone. Refund the guest."),
    };
    v.done(form.page(), notice)
}

async fn received(v: Visit, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = v.may("post /v1/bookings/{id}/payment/received").await?;
    let amount = amount(&v, &caller, id, &form).await?;
    let key = form.key(&caller, &amount.meaning())?;
    let done = v.state.on_behalf_of(&caller).record_received(id, &amount, key).await;
    done.map_err(|error| worded(&v, error))?;
    v.done(form.page(), v.t("The payment is recorded."))
}

async fn refunded(v: Visit, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = v.may("post /v1/bookings/{id}/payment/refunded").await?;
    let amount = amount(&v, &caller, id, &form).await?;
    let key = form.key(&caller, &amount.meaning())?;
    let done = v.state.on_behalf_of(&caller).record_refunded(id, &amount, key).await;
    done.map_err(|error| worded(&v, error))?;
    v.done(form.page(), v.t("The refund is recorded."))
}

/// The typed amount, in the booking's currency.
async fn amount(
    v: &Visit,
    caller: &Principal,
    id: BookingId,
    form: &Form,
) -> Result<Expected, Problem> {
    let currency = bookings::current(&v.state, caller, id).await?.1.terms.currency;
    let typed = form.amount("/amount", currency)?.unwrap_or(0).max(0);
    AmountBody { amount: Money::new(Amount(typed), currency) }.check()
}

/// The API speaks of minor units.
fn worded(v: &Visit, error: Error) -> Problem {
    match error {
        Error::Payment(PaymentError::NotOpen { most, currency }) => {
            let detail = v.t("Enter an amount above zero and up to {0}.");
            v.own_fault("/amount", detail.with(v.amount(most, currency)))
        }
        other => other.into(),
    }
}

/// A notice has to fit into a cookie.
fn short_name(v: &Visit, booking: &Booking) -> String {
    guest_name(v, booking).chars().take(NOTICE_NAME_CHARS_MAX).collect()
}
