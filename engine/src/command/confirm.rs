//! Confirm: turns a hold into a booking. Log order and log time decide whether the hold expired
//! first.

use std::sync::Arc;

use super::revive::{Revival, WithHold};
use crate::booking::{self, Booking, Payment, Sealed, WrappedKey};
use crate::codec::{Decode, Encode};
use crate::command::{Principal, Steps, Stop};
use crate::event::Event;
use crate::hold::Status;
use crate::ids::{BookingId, HoldId};
use crate::limits::{
    PAYMENT_METHOD_BYTES_MAX, PROVIDER_REFERENCE_BYTES_MAX, SEALED_BYTES_MAX, WRAPPED_KEY_BYTES_MAX,
};
use crate::money::Amount;
use crate::outcome::Outcome;
use crate::refusal::{Code, Refusal};
use crate::state::Writer;

/// The guest has agreed and, where a payment was begun, it was authorised.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Confirm {
    pub hold: HoldId,
    /// Generated at the door.
    pub booking: BookingId,
    pub principal: Principal,
    /// The payment intent; `None` only where no payment was begun.
    pub intent: Option<u128>,
    pub guest: Sealed,
    /// The guest's key, in case the state does not have it yet.
    pub guest_key: Option<WrappedKey>,
    pub payment: Payment,
    /// What the guest agreed to pay, minor units.
    pub expected_total: Option<Amount>,
    /// Renew the hold if it has expired and no payment was begun, for at most `expected_total`,
    /// which is then required.
    pub revive: bool,
}

impl Confirm {
    /// Refusals in order: malformed, not found, then those of [`Steps::validate`].
    pub(crate) fn run(&self, writer: &mut Writer) -> Outcome {
        if !self.is_within_bounds() {
            return Code::Malformed.into();
        }
        match writer.hold_for(self.hold, self.principal) {
            Some(hold) => WithHold { verb: self, hold }.run(writer),
            None => Code::NotFound.into(),
        }
    }

    pub(super) fn is_within_bounds(&self) -> bool {
        !(self.revive && self.expected_total.is_none())
            && fits_sealed(&self.guest)
            && self.guest_key.as_ref().is_none_or(fits_wrapped)
            && self.payment.method.len() <= PAYMENT_METHOD_BYTES_MAX
            && self.payment.provider_reference.len() <= PROVIDER_REFERENCE_BYTES_MAX
            && self.payment.has_valid_ledger()
    }
}

impl Steps for WithHold<'_, Confirm> {
    /// The revival, if the hold has expired.
    type Valid = Option<Revival>;

    /// Refusals in order: the hold has ended (released or confirmed; if it expired and is revived,
    /// the refusals of a revival apply instead), the payment is another one or was not begun, price
    /// changed, the booking's id is taken, capacity, an inconsistent state.
    fn validate(&self, writer: &Writer) -> Result<Option<Revival>, Stop> {
        let Self { verb, hold } = self;
        let terms = &hold.terms;
        let revival = match (hold.status_at(writer.now_ms), verb.intent, verb.expected_total) {
            (Status::Active, None, _) => None,
            (Status::Confirming(payment), Some(intent), _) if payment.intent == intent => None,
            (Status::Active, Some(_), _) => return Err(Code::HoldNotConfirming.into()),
            (Status::Expired, None, Some(expected)) if verb.revive => {
                Some(Revival::check(writer, hold, expected)?)
            }
            (ended, ..) => return Err(writer.ended_hold(ended).into()),
        };
        if revival.is_none() && verb.expected_total.is_some_and(|agreed| agreed != terms.total) {
            return Err(Refusal { total: Some(terms.total), ..Code::PriceChanged.into() }.into());
        }
        self.check_sale(writer, revival)
    }

    fn apply(&self, revival: Option<Revival>, writer: &mut Writer) -> Outcome {
        let verb = self.verb;
        let hold = match revival {
            Some(revival) => revival.take(writer),
            None => self.hold.clone(),
        };
        let booking = Arc::new(Booking {
            id: verb.booking,
            principal: hold.terms.principal,
            terms: Arc::clone(&hold.terms),
            status: booking::Status::Confirmed,
            guest: Arc::new(verb.guest.clone()),
            payment: verb.payment.clone(),
            version: 1,
            fee_floor: Amount::ZERO,
            created_ms: writer.now_ms,
            changed_ms: writer.now_ms,
        });
        writer.keep_guest_key(verb.guest.guest, verb.guest_key.as_ref());
        writer.sell(hold, &booking);
        writer.events.push(Event::Booked(Arc::clone(&booking)));
        Outcome::Booked(booking)
    }
}

impl WithHold<'_, Confirm> {
    /// Refusals in order: the booking's id is taken, capacity, an inconsistent state.
    pub(super) fn check_sale(
        &self,
        writer: &Writer,
        revival: Option<Revival>,
    ) -> Result<Option<Revival>, Stop> {
        let terms = &self.hold.terms;
        if writer.shared.bookings.contains(&self.verb.booking) {
            return Err(Code::StateConflict.into());
        }
        writer.check_bookings(terms.principal)?;
        writer.check_guest(self.verb.guest.guest)?;
        if revival.is_none() && !(writer.cells_hold(terms) && writer.promo_reserved(terms)) {
            return Err(Code::Invariant.into());
        }
        Ok(revival)
    }
}

/// Whether sealed personal data is within its bound.
pub(super) fn fits_sealed(sealed: &Sealed) -> bool {
    sealed.bytes.len() <= SEALED_BYTES_MAX
}

/// Whether a wrapped key is within its bound.
pub(super) fn fits_wrapped(key: &WrappedKey) -> bool {
    key.bytes.len() <= WRAPPED_KEY_BYTES_MAX
}
