//! Pay: the steps of a payment that go with a transaction on the registry.
//!
//! **Invariant**: a step is recorded only on the booking that its sender saw, so two leaders cannot
//! both decide to move the same money.

use std::sync::Arc;

use super::confirm::fits_wrapped;
use super::revive::{Revival, WithHold};
use crate::booking::ledger::{Kind, Ledger, Step};
use crate::booking::{Booking, WrappedKey};
use crate::codec::{Decode, Encode};
use crate::command::{Confirm, Steps, Stop};
use crate::event::Event;
use crate::hold::{Hold, Status};
use crate::ids::{BookingId, HoldId};
use crate::limits::{CLAIM_WINDOW_S_MAX, PAYMENT_STEPS_MAX, TRANSFER_WINDOW_S_MAX};
use crate::outcome::Outcome;
use crate::refusal::Code;
use crate::rules::Feature;
use crate::state::Writer;
use crate::stored;

/// The server has checked permissions. The tags are part of the log's format: append only.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum Pay {
    Record(RecordStep),
    Await(AwaitTransfer),
    /// The transfer has arrived. An expired hold is renewed at its own price if its rooms are free.
    Arrive(Box<Confirm>),
    /// Sets [`Ledger::agreed`] to what the booking costs now, unless it is set.
    Agreed(BookingId),
}

impl Pay {
    pub(super) fn hold(&self) -> Option<HoldId> {
        match self {
            Self::Await(wait) => Some(wait.hold),
            Self::Arrive(confirm) => Some(confirm.hold),
            Self::Record(_) | Self::Agreed(_) => None,
        }
    }

    pub(super) fn run(&self, writer: &mut Writer) -> Outcome {
        match self {
            Self::Record(record) => record.run(writer),
            Self::Await(wait) => wait.run(writer),
            &Self::Agreed(id) => {
                let Some(before) = writer.shared.bookings.get(&id) else {
                    return Code::NotFound.into();
                };
                let cost = before.price_of_stay();
                write(writer, &before, |ledger| _ = ledger.agreed.get_or_insert(cost));
                Outcome::Done
            }
            Self::Arrive(confirm) if !confirm.is_within_bounds() => Code::Malformed.into(),
            Self::Arrive(verb) => match writer.hold_for(verb.hold, verb.principal) {
                Some(hold) => Arrived(WithHold { verb, hold }).run(writer),
                None => Code::NotFound.into(),
            },
        }
    }
}

/// Adds a step to a booking's ledger, or replaces one by its later state. The booking keeps its
/// version: a client that changes it need not know of this.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RecordStep {
    pub booking: BookingId,
    /// The version of the booking and the revision of its ledger that the sender saw.
    pub seen: (u32, u32),
    /// Of an existing step, or the next one.
    pub number: u8,
    pub step: Step,
}

impl RecordStep {
    /// Adds a step to the booking as it is.
    #[must_use]
    pub fn next(booking: &Booking, step: Step) -> Self {
        Self::at(booking, booking.payment.steps().len(), step)
    }

    /// Replaces a step of the booking as it is.
    #[must_use]
    pub fn at(booking: &Booking, number: usize, step: Step) -> Self {
        let seen = (booking.version, booking.payment.revision());
        Self { booking: booking.id, seen, number: number.try_into().unwrap_or(u8::MAX), step }
    }

    /// Writes a step that is valid, and returns the booking with it.
    pub(super) fn record(&self, before: &Booking, writer: &mut Writer) -> Arc<Booking> {
        let version = before.version;
        let step = Step { at_ms: writer.now_ms, last_version: version, ..self.step.clone() };
        let booking = write(writer, before, |ledger| {
            if let Some(earlier) = ledger.steps.get_mut(usize::from(self.number)) {
                *earlier = Step { first_version: earlier.first_version, ..step };
            } else {
                // Most bookings have one step.
                ledger.steps.reserve_exact(1);
                ledger.steps.push(Step { first_version: version, ..step });
            }
        });
        writer.events.push(Event::Paid { booking: Arc::clone(&booking), step: self.number });
        booking
    }
}

impl Steps for RecordStep {
    type Valid = Arc<Booking>;

    /// Refusals in order: malformed, not found, version mismatch, the ledger is full, then a
    /// conflict: a gap in the numbers, another kind than the step had, a second capture, a change of
    /// a correction, or a reversal of what cannot be reversed.
    fn validate(&self, writer: &Writer) -> Result<Arc<Booking>, Stop> {
        let is_known = self.step.kind.is_of_first_rules() || writer.shared.has(Feature::FullLedger);
        if !is_known || !self.step.is_valid() {
            return Err(Code::Malformed.into());
        }
        let booking = writer.shared.bookings.get(&self.booking).ok_or(Code::NotFound)?;
        if self.seen != (booking.version, booking.payment.revision()) {
            return Err(Code::VersionMismatch.into());
        }
        let (steps, number) = (booking.payment.steps(), usize::from(self.number));
        if number >= PAYMENT_STEPS_MAX {
            return Err(Code::CapacityReached.into());
        }
        let Step { kind, amount, of, .. } = self.step;
        let fits = match (steps.get(number), kind) {
            (Some(earlier), _) => earlier.kind == kind && !kind.is_correction(),
            _ if number != steps.len() => false,
            (None, Kind::Capture) => !booking.payment.is_captured(),
            (None, Kind::Reversal) => of
                .and_then(|of| booking.payment.reversible(of.into()))
                .is_some_and(|reversed| reversed.amount == amount),
            (None, _) => true,
        };
        if fits { Ok(booking) } else { Err(Code::StateConflict.into()) }
    }

    fn apply(&self, before: Arc<Booking>, writer: &mut Writer) -> Outcome {
        Outcome::BookingChanged(self.record(&before, writer))
    }
}

/// Stores the booking with a changed ledger.
fn write(writer: &mut Writer, before: &Booking, change: impl FnOnce(&mut Ledger)) -> Arc<Booking> {
    let mut booking = before.clone();
    let ledger = booking.payment.ledger_mut();
    change(ledger);
    ledger.revision = ledger.revision.wrapping_add(1);
    booking.payment.amount = ledger.paid();
    writer.check_outs.release(booking.id);
    let booking = Arc::new(booking);
    writer.shared.replace_booking(before, &booking);
    booking
}

/// The payment in flight is a bank transfer: its hold waits longer than for a card.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AwaitTransfer {
    pub hold: HoldId,
    pub intent: u128,
    /// From now on, 1 to 3,600, or to 86,400 for a claim.
    pub window_s: u32,
    /// The guest, whose data the server keeps until the money arrives.
    pub guest: u128,
    /// The guest's key, in case the state does not have it yet.
    pub guest_key: Option<WrappedKey>,
    /// The guest says that the money is sent. Needs [`Feature::PaymentClaims`].
    pub is_claimed: bool,
}

stored!(AwaitTransfer { hold, intent, window_s, guest } tagged { 1 => is_claimed } { guest_key });

impl Steps for AwaitTransfer {
    type Valid = Hold;

    /// Refusals in order: malformed, not found, this payment is not in flight.
    fn validate(&self, writer: &Writer) -> Result<Hold, Stop> {
        let longest_s = if self.is_claimed { CLAIM_WINDOW_S_MAX } else { TRANSFER_WINDOW_S_MAX };
        if !(1..=longest_s).contains(&self.window_s)
            || (self.is_claimed && !writer.shared.has(Feature::PaymentClaims))
            || !self.guest_key.as_ref().is_none_or(fits_wrapped)
        {
            return Err(Code::Malformed.into());
        }
        writer.check_guest(self.guest)?;
        let hold = writer.shared.hold(self.hold).ok_or(Code::NotFound)?;
        match hold.status_at(writer.now_ms) {
            Status::Confirming(payment) if payment.intent == self.intent => Ok(hold),
            Status::Active => Err(Code::HoldNotConfirming.into()),
            other => Err(writer.ended_hold(other).into()),
        }
    }

    fn apply(&self, mut hold: Hold, writer: &mut Writer) -> Outcome {
        hold.expires_ms = writer.now_ms + u64::from(self.window_s) * 1_000;
        writer.put_live_hold(&hold);
        writer.keep_guest_key(self.guest, self.guest_key.as_ref());
        let hold = Arc::new(hold);
        writer.events.push(Event::HoldChanged(Arc::clone(&hold)));
        Outcome::HoldChanged(hold)
    }
}

struct Arrived<'a>(WithHold<'a, Confirm>);

impl Steps for Arrived<'_> {
    type Valid = Option<Revival>;

    /// Refusals in order: the hold is released, confirmed or waits for another payment, price
    /// changed (the hold was renewed meanwhile), those of a renewal, then those of any sale.
    fn validate(&self, writer: &Writer) -> Result<Option<Revival>, Stop> {
        let WithHold { verb, hold } = &self.0;
        let is_expired = match hold.status_at(writer.now_ms) {
            Status::Confirming(payment) if Some(payment.intent) == verb.intent => false,
            Status::Active => false,
            Status::Expired => true,
            other => return Err(writer.ended_hold(other).into()),
        };
        if verb.expected_total != Some(hold.terms.total) {
            return Err(Code::PriceChanged.into());
        }
        let revival = is_expired.then(|| Revival::check_frozen(writer, &hold.terms)).transpose()?;
        self.0.check_sale(writer, revival)
    }

    fn apply(&self, revival: Option<Revival>, writer: &mut Writer) -> Outcome {
        self.0.apply(revival, writer)
    }
}
