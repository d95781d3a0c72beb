//! Cancelling a booking, with its fee shown first.

use holdfast_api::doors::bookings::view;
use holdfast_app::bookings::cause::CauseDraft;
use holdfast_contract::cause::Initiator;
use holdfast_engine::booking::{Settlement, Status};
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;

use super::summary::{Facts, Summary, plainly, refusal};
use crate::ledger::{cancellation_costs, expected_fee};
use crate::prelude::*;

#[derive(Template)]
#[template(path = "book/cancel.html")]
struct Page<'a> {
    v: &'a Visit,
    id: BookingId,
    version: u32,
    summary: Summary<'a>,
    fee: Amount,
    money: Facts,
}

pub async fn page(v: Visit, Id(id): Id<BookingId>) -> Answer {
    let caller = v.may_as_guest("get /v1/bookings/{id}").await?;
    let found = v.state.on_behalf_of(&caller).visible_booking(id).await?;
    let settled = cancellation_costs(&v, &caller, &found, Initiator::Guest);
    let settled = settled.map_err(|problem| plainly(&v, problem))?;
    let Some(Settlement { fee, refund, owed, .. }) = settled else {
        return v.see(format!("/bookings/{id}"));
    };
    let booking = view(&v.state, &found.hotel, &found.booking);
    let amount = |amount: Amount| v.amount(amount, found.booking.terms.currency);
    let money = Facts::default().row(v.t("Cancellation fee"), amount(fee));
    let kept = booking.balance.iter().map(|balance| &balance.retained);
    let money = kept
        .fold(money, |it, kept| it.unless_zero(&v, v.t("Of that, from an earlier change"), kept));
    let money = match owed {
        Amount::ZERO => money.total(v.t("You get back"), amount(refund)),
        _ => money.total(v.t("To pay now"), amount(owed)),
    };
    let summary = Summary::of_booking(&v, &booking)?;
    v.render(&Page { v: &v, id, version: booking.version, summary, fee, money })
}

pub async fn cancel(v: Visit, Id(id): Id<BookingId>, form: Form) -> Answer {
    let caller = v.may_as_guest("delete /v1/bookings/{id}").await?;
    let by = v.state.on_behalf_of(&caller);
    let found = by.visible_booking(id).await?;
    if !matches!(found.booking.status, Status::Cancelled(_)) {
        let expected_fee = Some(expected_fee(&v, &form)?);
        let draft = CauseDraft { expected_fee, ..CauseDraft::default() };
        let done = Box::pin(by.cancel_booking(&found, Some(form.version()?), &draft)).await;
        done.map_err(|error| refusal(&v, error))?;
    }
    v.done(format!("/bookings/{id}"), v.t("Your booking is cancelled."))
}
