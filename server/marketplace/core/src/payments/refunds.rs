//! Decides a refund: which payment the provider returns, and what the hotel returns by hand.
//!
//! How much a guest gets back follows from the booking's account in the engine. **Invariant:** the
//! provider never refunds more of a payment than it took.

use holdfast_engine::booking::ledger::{Kind, State, Step};
use holdfast_engine::booking::{Booking, Payment};
use holdfast_engine::money::Amount;

use super::plan::{in_hand, is_idle, last_failure};
use crate::limits::REFUND_STEPS_MAX;

/// From the latest payment of which something is left, and only what the hotel does not have.
/// `owed` is negative if the guest has paid too much.
pub fn refund_by_provider(payment: &Payment, owed: Amount) -> Option<Step> {
    let steps = payment.steps();
    if last_failure(payment, Kind::Refund).is_some() || steps.len() >= REFUND_STEPS_MAX {
        return None;
    }
    let wanted = owed.saturating_neg().saturating_sub(in_hand(payment).max(Amount::ZERO));
    steps.iter().enumerate().rev().find_map(|(number, paid)| {
        let of = u8::try_from(number).ok();
        let returned = payment.entries().map(|(_, step)| step).filter(|step| step.of == of);
        let left = returned.map(Step::movement).fold(paid.amount, Amount::saturating_add);
        let has_money = paid.kind.takes() && paid.state == State::Done && !paid.by_hand;
        let amount = left.min(wanted);
        (has_money && amount > Amount::ZERO)
            .then(|| Step { of, ..Step::new(Kind::Refund, State::Pending, amount) })
    })
}

/// What the guest gets back and no provider will return, so that somebody must do it by hand.
pub fn to_refund(booking: &Booking) -> Amount {
    if is_idle(booking) { booking.expected_account().owed_to_guest } else { Amount::ZERO }
}
