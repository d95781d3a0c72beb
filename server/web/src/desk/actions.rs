//! What hotel staff do with a booking. Each action leads back to the page that it was on.
//!
//! **Invariant:** a cancellation names who wants it, and the fee that its page has shown.

use holdfast_app::Error;
use holdfast_app::bookings::cause::CauseDraft;
use holdfast_app::error::PaymentError;
use holdfast_app::principal::{Principal, Role};
use holdfast_contract::cause::{Initiator, NoShowBody, Sum};
use holdfast_contract::money::Money;
use holdfast_engine::booking::{Booking, Status};
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;

use super::stays::{address, guest_name};
use crate::ledger::expected_fee;
use crate::limits::NOTICE_NAME_CHARS_MAX;
use crate::prelude::*;

pub fn router() -> Router {
    Router::new()
        .route("/partner/bookings/{id}/check-in", post(check_in))
        .route("/partner/bookings/{id}/check-out", post(check_out))
        .route("/partner/bookings/{id}/no-show", post(no_show))
        .route("/partner/bookings/{id}/cancel", post(cancel))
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
    let by = v.state.on_behalf_of(&caller);
    let found = by.visible_booking(id).await?;
    let draft = fee_and_reason(&form, &found.booking)?;
    let key = form.key(&caller, &draft)?;
    let done = Box::pin(by.no_show(id, Some(form.version()?), &draft, key)).await;
    done.map_err(|error| worded(&v, error))?;
    v.done(address(&found.hotel, id), v.t("The no-show is recorded."))
}

async fn cancel(v: Visit, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = v.may("delete /v1/bookings/{id}").await?;
    let by = v.state.on_behalf_of(&caller);
    let found = by.visible_booking(id).await?;
    by.own_hotel(found.hotel.id)?;
    if !matches!(found.booking.status, Status::Cancelled(_)) {
        let draft = cancellation(&v, &caller, &form, &found.booking)?;
        let done = Box::pin(by.cancel_booking(&found, Some(form.version()?), &draft)).await;
        done.map_err(|error| worded(&v, error))?;
    }
    v.done(address(&found.hotel, id), v.t("The booking is cancelled."))
}

/// For whom this user may cancel.
pub fn initiators(caller: &Principal) -> Vec<Initiator> {
    let marketplace = (caller.role == Role::Admin).then_some(Initiator::Marketplace);
    [Initiator::Guest, Initiator::Hotel].into_iter().chain(marketplace).collect()
}

fn cancellation(
    v: &Visit,
    caller: &Principal,
    form: &Form,
    booking: &Booking,
) -> Result<CauseDraft, Problem> {
    let chosen = initiators(caller).into_iter().find(|it| v.code(it) == form.text("/initiated_by"));
    let Some(initiator) = chosen else {
        return Err(v.own_fault("/initiated_by", v.t("Choose who wants to cancel.")));
    };
    let mut draft = fee_and_reason(form, booking)?;
    draft.initiator = Some(initiator.into());
    // Only the policy's fee can have risen since the page was opened.
    if initiator == Initiator::Guest && draft.fee.is_none() {
        draft.expected_fee = Some(expected_fee(v, form)?);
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
fn worded(v: &Visit, error: Error) -> Problem {
    match error {
        Error::Payment(PaymentError::FeeTooHigh { most, currency }) => {
            let detail = v.t(
                "Enter at most {0}. A fee can only be lowered, and only a guest's own wish costs one.",
            );
            v.own_fault("/fee", detail.with(v.amount(most, currency)))
        }
        Error::Payment(PaymentError::FeeChanged { .. }) => {
            v.own_problem(v.t("The fee has changed. Nothing was cancelled. Check the new fee."))
        }
        other => other.into(),
    }
}

/// A notice has to fit into a cookie.
fn short_name(v: &Visit, booking: &Booking) -> String {
    guest_name(v, booking).chars().take(NOTICE_NAME_CHARS_MAX).collect()
}
