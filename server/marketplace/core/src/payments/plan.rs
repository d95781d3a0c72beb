//! What is to be done about a booking's money, decided from the booking alone.
//!
//! Nothing remembers that a change or a cancellation has happened: the booking says what the guest
//! should have paid, and its ledger what was paid. Refunds are decided in `refunds.rs`.
//! **Invariant:** at most one of our steps is pending.

use holdfast_api_types::payment::PaymentStatus;
use holdfast_api_types::payment::payee::{PROMPTPAY, STRIPE_PROMPTPAY};
use holdfast_engine::Night;
use holdfast_engine::booking::ledger::{Kind, State, Step};
use holdfast_engine::booking::{AT_HOTEL, Booking, Payment, Status};
use holdfast_engine::money::Amount;

use super::refunds::{refund_by_provider, to_refund};
use crate::limits::CHARGE_STEPS_MAX;

/// The next thing that the provider is needed for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Next {
    /// The confirmation is its intent, so only its end is recorded.
    Capture,
    /// Record this intent.
    Begin(Step),
    /// Give the provider the step with this number, and record its end.
    Finish(usize),
    /// Nothing until this date at the hotel.
    Wait(Night),
    /// A refund is due, but a provider makes none of a payment while it is disputed.
    AwaitDispute(Step),
    Nothing,
}

/// `today` is the date at the hotel.
pub fn next(booking: &Booking, today: Night) -> Next {
    let steps = booking.payment.steps();
    let is_pending = |step: &Step| {
        step.state == State::Pending && matches!(step.kind, Kind::Charge | Kind::Refund)
    };
    if let Some(number) = steps.iter().position(is_pending) {
        return Next::Finish(number);
    }
    if [PROMPTPAY, AT_HOTEL].contains(&booking.payment.method.as_str()) {
        return Next::Nothing;
    }
    if booking.payment.authorised() > Amount::ZERO && !booking.payment.is_captured() {
        return Next::Capture;
    }
    let due_on = booking.balance_due_on();
    let owed = booking.owed(due_on.is_some_and(|on| on <= today));
    let step = if owed > Amount::ZERO {
        charge(booking, owed)
    } else {
        refund_by_provider(&booking.payment, owed)
    };
    match (step, due_on) {
        (Some(step), _) if has_dispute(booking, &step, State::Pending) => Next::AwaitDispute(step),
        (Some(step), _) => Next::Begin(step),
        (None, Some(on)) if on > today && booking.owed(true) > owed => Next::Wait(on),
        _ => Next::Nothing,
    }
}

/// Whether the step is a refund of a payment whose dispute is in this state.
pub(super) fn has_dispute(booking: &Booking, step: &Step, state: State) -> bool {
    let is_it = |it: &Step| it.kind == Kind::Dispute && it.state == state && it.of == step.of;
    step.kind == Kind::Refund && booking.payment.steps().iter().any(is_it)
}

/// A charge that was declined is not repeated: the guest was told to pay at the hotel.
fn charge(booking: &Booking, owed: Amount) -> Option<Step> {
    let payment = &booking.payment;
    let amount = chargeable(booking, owed);
    let has_room = payment.steps().len() < CHARGE_STEPS_MAX;
    let has_card = payment.method != STRIPE_PROMPTPAY;
    (amount > Amount::ZERO && declined(payment) != amount && has_room && has_card)
        .then(|| Step::new(Kind::Charge, State::Pending, amount))
}

/// The part of `owed` that the guest has agreed to.
fn chargeable(booking: &Booking, owed: Amount) -> Amount {
    let agreed = booking.payment.ledger.as_ref().and_then(|ledger| ledger.agreed);
    let Some(agreed) = agreed else { return owed };
    // What was given back or charged back must not make room for more.
    let account = booking.expected_account();
    let used = account.price.saturating_sub(account.owed_by_guest);
    owed.min(agreed.saturating_sub(used))
}

/// What is left of the last charge, if it was declined.
fn declined(payment: &Payment) -> Amount {
    let Some((number, failed)) = last_failure(payment, Kind::Charge) else { return Amount::ZERO };
    let later = || payment.entries().filter(|(at, _)| *at > number).map(|(_, step)| step);
    let written_off = later().filter(|step| step.kind == Kind::WriteOff).map(|step| step.amount);
    let settled = written_off.fold(by_hand(later()).max(Amount::ZERO), Amount::saturating_add);
    failed.amount.saturating_sub(settled).max(Amount::ZERO)
}

fn by_hand<'a>(steps: impl Iterator<Item = &'a Step>) -> Amount {
    steps.filter(|step| step.by_hand).map(Step::movement).fold(Amount::ZERO, Amount::saturating_add)
}

/// What the hotel has got outside any provider, less what it has returned that way.
pub(super) fn in_hand(payment: &Payment) -> Amount {
    by_hand(payment.entries().map(|(_, step)| step))
}

/// The provider's last payment or refund and its number, if it is of this kind and has failed.
pub(super) fn last_failure(payment: &Payment, kind: Kind) -> Option<(usize, &Step)> {
    let mut steps = payment.steps().iter().enumerate();
    let last = steps.rfind(|(_, it)| (it.kind.takes() || it.kind.refunds()) && !it.by_hand);
    last.filter(|(_, step)| step.kind == kind && step.state == State::Failed)
}

/// Whether the provider has nothing to do before the date of a balance.
pub(super) fn is_idle(booking: &Booking) -> bool {
    match next(booking, Night(0)) {
        Next::Wait(_) | Next::Nothing => true,
        // A balance that was declined includes what is missing of the deposit.
        Next::Begin(_) => booking.balance_due_on().is_some() && is_declined(booking, true),
        Next::Capture | Next::Finish(_) | Next::AwaitDispute(_) => false,
    }
}

/// What the guest should have paid by now and no card will pay, so that the hotel must collect it.
pub fn due(booking: &Booking) -> Amount {
    due_when(booking, matches!(booking.status, Status::CheckedOut(_)))
}

/// The same for a stay that is over, or is not.
pub(super) fn due_when(booking: &Booking, is_over: bool) -> Amount {
    if !is_idle(booking) {
        return Amount::ZERO;
    }
    let has_left = is_over && scheduled(booking).is_none();
    let is_declined = booking.balance_due_on().is_some() && is_declined(booking, true);
    booking.owed(has_left || is_declined).max(Amount::ZERO)
}

/// Whether all that the card should pay is a charge that was declined.
fn is_declined(booking: &Booking, is_balance_due: bool) -> bool {
    let declined = declined(&booking.payment);
    declined > Amount::ZERO && chargeable(booking, booking.owed(is_balance_due)) == declined
}

/// When the card will be charged the balance, and how much that adds to what is due now.
pub fn scheduled(booking: &Booking) -> Option<(Night, Amount)> {
    let on = booking.balance_due_on()?;
    let later = charge(booking, booking.owed(true))?.amount;
    let later = later.saturating_sub(booking.owed(false).max(Amount::ZERO));
    (later > Amount::ZERO).then_some((on, later))
}

/// The state of a booking's money in one word. Reads no clock, so that a stored reply stays the same.
pub fn status(booking: &Booking) -> PaymentStatus {
    let payment = &booking.payment;
    let has_failed =
        is_declined(booking, false) || is_declined(booking, booking.balance_due_on().is_some());
    match next(booking, Night(0)) {
        Next::Capture => PaymentStatus::Authorised,
        _ if has_failed => PaymentStatus::Failed,
        Next::Begin(_) | Next::Finish(_) => PaymentStatus::Pending,
        _ if to_refund(booking) > Amount::ZERO => PaymentStatus::ToRefund,
        _ if due(booking) > Amount::ZERO => PaymentStatus::Due,
        _ if payment.disputed() > Amount::ZERO => PaymentStatus::Disputed,
        _ if booking.account().owed_to_guest > Amount::ZERO => PaymentStatus::Pending,
        _ if payment.captured() == Amount::ZERO => PaymentStatus::NotRequired,
        _ if payment.refunded() == Amount::ZERO => PaymentStatus::Captured,
        _ if payment.amount > Amount::ZERO => PaymentStatus::PartlyRefunded,
        _ => PaymentStatus::Refunded,
    }
}
