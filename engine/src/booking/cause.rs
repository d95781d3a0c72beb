//! Who asks for a cancellation, a change or a no-show, and what that makes it cost.
//!
//! **Invariant**: a guest never pays more than the policy says, and nothing for what the hotel or
//! the marketplace takes away.

use super::{Booking, Sealed};
use crate::codec::{Decode, Encode};
use crate::limits::REASON_BYTES_MAX;
use crate::money::Amount;
use crate::stay::{Changed, StayRequest};
use crate::stored;

/// Whose wish it is. The tags of this and [`Reason`] are stored: append only.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Encode, Decode)]
pub enum Initiator {
    #[default]
    Guest,
    Hotel,
    Marketplace,
}

impl Initiator {
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Guest => "guest",
            Self::Hotel => "hotel",
            Self::Marketplace => "marketplace",
        }
    }
}

/// Why, in the words of whoever sent the request.
#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub enum Reason {
    #[default]
    None,
    /// Of a hotel or an admin. The audit trail shows it.
    Staff(String),
    /// A guest's own words are personal data.
    Guest(Sealed),
}

/// What a request says about who pays. The default is a guest's own wish.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Cause {
    pub initiator: Initiator,
    /// A lower fee than the policy's, minor units. A higher one has no effect.
    pub fee: Option<Amount>,
    /// The fee that the caller was shown.
    pub expected_fee: Option<Amount>,
    pub reason: Reason,
    /// A cancellation names only the last room, so what the others retain stays. Needs
    /// [`crate::Feature::Rooms`].
    pub is_for_last_room: bool,
}

stored!(Cause { initiator, fee, expected_fee } tagged { 1 => is_for_last_room } { reason });

/// The fee of a cancellation or a no-show, or all that is retained after a change. Minor units.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Fee {
    /// If the guest asked, and nothing were waived.
    pub of_policy: Amount,
    /// The most that this initiator's request may cost.
    pub most: Amount,
    pub charged: Amount,
    /// If the change is of one room: what the others retain, which is in none of the amounts above.
    pub of_other_rooms: Amount,
}

impl Fee {
    /// The amount that replies show, and that a caller expects.
    #[must_use]
    pub const fn shown(self) -> Amount {
        self.charged.saturating_add(self.of_other_rooms)
    }
}

/// What a booking keeps of the cause of its last change, or of its end.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Decision {
    /// The version of the booking that it made.
    pub version: u32,
    pub initiator: Initiator,
    /// What the policy would have cost beyond the fee, minor units.
    pub waived: Amount,
    pub reason: Reason,
    /// Staff have passed closures and rules about the stay.
    pub overrides: bool,
    /// Staff have named the price of a room.
    pub agrees_price: bool,
    /// The hotel has moved a room for less than today's price.
    pub is_free_upgrade: bool,
}

stored!(Decision { version, initiator, waived } tagged { 1 => overrides, 2 => agrees_price, 3 => is_free_upgrade } { reason });

impl Cause {
    /// The fee of a cancellation or a no-show that costs `of_policy` by the policy.
    #[must_use]
    pub fn ending(&self, booking: &Booking, of_policy: Amount) -> Fee {
        let rooms =
            booking.terms.stored_rooms().filter(|_| self.is_for_last_room).unwrap_or_default();
        let given_up = rooms.iter().filter(|it| it.is_given_up);
        let of_other_rooms =
            given_up.fold(Amount::ZERO, |sum, it| sum.saturating_add(it.retained()));
        Fee {
            of_other_rooms,
            ..self.lowered(of_policy.saturating_sub(of_other_rooms), Amount::ZERO)
        }
    }

    pub(crate) fn lowered(&self, of_policy: Amount, of_others: Amount) -> Fee {
        let most = if self.initiator == Initiator::Guest { of_policy } else { of_others };
        Fee {
            of_policy,
            most,
            charged: self.fee.map_or(most, |fee| fee.min(most)),
            of_other_rooms: Amount::ZERO,
        }
    }

    /// Whether `fee` is what the caller was shown, if the caller said so.
    #[must_use]
    pub fn expects(&self, fee: Fee) -> bool {
        self.expected_fee.is_none_or(|expected| expected == fee.shown())
    }

    /// The booking with the decision that makes its next version.
    #[must_use]
    pub fn noted(&self, booking: &Booking, fee: Fee) -> Booking {
        self.noted_with(booking, fee, &Decision::default())
    }

    /// The same for a change.
    #[must_use]
    pub fn noted_change(
        &self,
        booking: &Booking,
        wanted: &StayRequest,
        changed: &Changed,
    ) -> Booking {
        let exceptions = Decision {
            overrides: wanted.overrides,
            agrees_price: wanted.agrees_price(),
            is_free_upgrade: changed.is_free_upgrade,
            ..Decision::default()
        };
        self.noted_with(booking, changed.fee, &exceptions)
    }

    fn noted_with(&self, booking: &Booking, fee: Fee, exceptions: &Decision) -> Booking {
        let mut noted = booking.clone();
        noted.payment.ledger_mut().decision = Some(Box::new(Decision {
            version: booking.version + 1,
            initiator: self.initiator,
            waived: fee.of_policy.saturating_sub(fee.charged),
            reason: self.reason.clone(),
            ..*exceptions
        }));
        noted
    }

    pub(crate) fn is_valid(&self) -> bool {
        let reason = match &self.reason {
            Reason::None => 0,
            Reason::Staff(text) => text.len(),
            Reason::Guest(sealed) => sealed.bytes.len(),
        };
        reason <= REASON_BYTES_MAX && self.fee.is_none_or(|fee| fee >= Amount::ZERO)
    }
}

impl Booking {
    /// The decision that made this version; `None` if another command did.
    #[must_use]
    pub fn decision(&self) -> Option<&Decision> {
        self.payment.ledger.as_ref()?.decision.as_deref().filter(|it| it.version == self.version)
    }
}
