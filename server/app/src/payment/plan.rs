//! What is to be done about a booking's money, decided from the booking alone.
//!
//! Nothing remembers that a change or a cancellation has happened: the booking says what the guest
//! should have paid, and its ledger what was paid. **Invariant:** at most one step is pending, and
//! the provider never refunds more of a payment than it took.

use holdfast_engine::Night;
use holdfast_engine::booking::Booking;
use holdfast_engine::booking::ledger::{Kind, State, Step};
use holdfast_engine::money::Amount;

use super::promptpay;
use crate::limits::{CHARGE_STEPS_MAX, REFUND_STEPS_MAX};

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
    Nothing,
}

/// The state of a booking's money in one word.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Standing {
    NotRequired,
    Authorised,
    Pending,
    Captured,
    PartlyRefunded,
    Refunded,
    Due,
    Failed,
    ToRefund,
    Disputed,
}

/// `today` is the date at the hotel.
pub fn next(booking: &Booking, today: Night) -> Next {
    let steps = booking.payment.steps();
    let is_pending = |step: &Step| step.state == State::Pending && step.kind != Kind::Dispute;
    if let Some(number) = steps.iter().position(is_pending) {
        return Next::Finish(number);
    }
    if booking.payment.method == promptpay::METHOD {
        return Next::Nothing;
    }
    if booking.payment.authorised() > Amount::ZERO
        && steps.iter().all(|step| step.kind != Kind::Capture)
    {
        return Next::Capture;
    }
    // The bank has the money, or may give it to the guest: neither return it nor take it again.
    if is_disputed(booking) {
        return Next::Nothing;
    }
    let due_on = booking.balance_due_on();
    let owed = booking.owed(due_on.is_some_and(|on| on <= today));
    let step = if owed > Amount::ZERO { charge(booking, owed) } else { refund(steps, owed) };
    match (step, due_on) {
        (Some(step), _) => Next::Begin(step),
        (None, Some(on)) if on > today && booking.owed(true) > owed => Next::Wait(on),
        _ => Next::Nothing,
    }
}

/// A charge that was declined is not repeated: the guest was told to pay at the hotel.
fn charge(booking: &Booking, owed: Amount) -> Option<Step> {
    let (steps, amount) = (booking.payment.steps(), chargeable(booking, owed));
    (amount > Amount::ZERO && declined(steps) != amount && steps.len() < CHARGE_STEPS_MAX)
        .then(|| Step::new(Kind::Charge, State::Pending, amount))
}

/// The part of `owed` that the guest has agreed to.
fn chargeable(booking: &Booking, owed: Amount) -> Amount {
    let agreed = booking.payment.ledger.as_ref().and_then(|ledger| ledger.agreed);
    agreed.map_or(owed, |agreed| owed.min(agreed.saturating_sub(booking.payment.amount)))
}

/// What is left of the last charge, if it was declined.
fn declined(steps: &[Step]) -> Amount {
    let Some([failed, later @ ..]) = since_failure(steps, Kind::Charge) else {
        return Amount::ZERO;
    };
    failed.amount.saturating_sub(in_hand(later)).max(Amount::ZERO)
}

/// What the hotel has got outside any provider, and not returned.
fn in_hand(steps: &[Step]) -> Amount {
    let signed = |it: &Step| if it.kind.takes() { it.amount } else { it.amount.saturating_neg() };
    let all = steps.iter().filter(|step| step.by_hand).map(signed);
    all.fold(Amount::ZERO, Amount::saturating_add).max(Amount::ZERO)
}

/// From the latest payment of which something is left, and only what the hotel does not have.
fn refund(steps: &[Step], owed: Amount) -> Option<Step> {
    if since_failure(steps, Kind::Refund).is_some() || steps.len() >= REFUND_STEPS_MAX {
        return None;
    }
    let wanted = owed.saturating_neg().saturating_sub(in_hand(steps));
    steps.iter().enumerate().rev().find_map(|(number, paid)| {
        let of = u8::try_from(number).ok();
        let refunds = steps.iter().filter(|it| it.of == of && it.state != State::Failed);
        let left = refunds.fold(paid.amount, |left, it| left.saturating_sub(it.amount));
        let has_money = paid.kind.takes() && paid.state == State::Done && !paid.by_hand;
        let amount = left.min(wanted);
        (has_money && amount > Amount::ZERO)
            .then(|| Step { of, ..Step::new(Kind::Refund, State::Pending, amount) })
    })
}

/// The provider's last step and those after it, if it is of this kind and has failed.
fn since_failure(steps: &[Step], kind: Kind) -> Option<&[Step]> {
    let last = steps.iter().rposition(|step| step.kind != Kind::Dispute && !step.by_hand)?;
    let since = steps.get(last..)?;
    since.first().filter(|step| step.kind == kind && step.state == State::Failed).map(|_| since)
}

fn is_disputed(booking: &Booking) -> bool {
    booking.payment.steps().iter().any(|it| it.kind == Kind::Dispute && it.state != State::Failed)
}

/// What the guest gets back and no provider will return, so that somebody must do it by hand.
pub fn to_refund(booking: &Booking) -> Amount {
    let is_left = !is_disputed(booking) && next(booking, Night(0)) == Next::Nothing;
    if is_left { booking.owed(false).saturating_neg().max(Amount::ZERO) } else { Amount::ZERO }
}

/// When the card will be charged the balance, and how much that adds to what is due now.
pub fn scheduled(booking: &Booking) -> Option<(Night, Amount)> {
    let on = booking.balance_due_on().filter(|_| !is_disputed(booking))?;
    let later = charge(booking, booking.owed(true))?.amount;
    let later = later.saturating_sub(booking.owed(false).max(Amount::ZERO));
    (later > Amount::ZERO).then_some((on, later))
}

/// Reads no clock, so that a stored reply stays the same.
pub fn standing(booking: &Booking) -> Standing {
    let payment = &booking.payment;
    let declined = declined(payment.steps());
    let is_declined =
        |is_balance_due| chargeable(booking, booking.owed(is_balance_due)) == declined;
    let has_failed = declined > Amount::ZERO
        && (is_declined(false) || is_declined(booking.balance_due_on().is_some()));
    match next(booking, Night(0)) {
        _ if is_disputed(booking) => Standing::Disputed,
        Next::Capture => Standing::Authorised,
        _ if has_failed => Standing::Failed,
        Next::Begin(_) | Next::Finish(_) => Standing::Pending,
        _ if booking.owed(false) > Amount::ZERO => Standing::Due,
        _ if booking.owed(false) < Amount::ZERO => Standing::ToRefund,
        _ if payment.captured() == Amount::ZERO => Standing::NotRequired,
        _ if payment.refunded() == Amount::ZERO => Standing::Captured,
        _ if payment.amount > Amount::ZERO => Standing::PartlyRefunded,
        _ => Standing::Refunded,
    }
}
