//! Bookings: confirmed holds.

pub mod account;
pub mod cause;
pub mod fees;
pub mod ledger;
pub(crate) mod packed;
pub mod rooms;
pub mod timing;

use std::sync::Arc;

use crate::civil::{LogTimeMs, Night};
use crate::codec::{Decode, Encode};
use crate::command::Principal;
use crate::hold::{Line, Terms};
use crate::ids::BookingId;
use crate::money::Amount;
use crate::stay::Stay;
use crate::stored;

/// The status of a booking.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Status {
    Confirmed,
    CheckedIn,
    CheckedOut(Departure),
    Cancelled(Settlement),
    NoShow(Settlement),
}

impl Status {
    /// The status before the front desk's last step; `None` if there is no such step to undo.
    #[must_use]
    pub const fn undone(self) -> Option<Self> {
        match self {
            Self::CheckedIn | Self::NoShow(_) => Some(Self::Confirmed),
            Self::CheckedOut(_) => Some(Self::CheckedIn),
            Self::Confirmed | Self::Cancelled(_) => None,
        }
    }
}

/// How a stay ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Departure {
    pub at_ms: LogTimeMs,
    /// The date at the hotel. Nights of the stay from this one on are available again.
    pub on: Night,
}

/// What remained to be settled at a cancellation or no-show. Without goodwill, chargebacks and
/// write-offs, `paid + owed = fee + refund`, and `refund` or `owed` is 0.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Settlement {
    pub at_ms: LogTimeMs,
    pub fee: Amount,
    /// For the guest: what was paid beyond the fee.
    pub refund: Amount,
    /// From the guest: the part of the fee that was not paid.
    pub owed: Amount,
}

/// What remains to be paid or refunded for a booking that was not cancelled.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Balance {
    /// To be paid now: the part of the deposit that was not paid yet.
    pub due: Amount,
    /// For the guest: what was paid beyond the total or, if that was higher, beyond the
    /// cancellation fee at the time of the last change.
    pub refund: Amount,
    /// To be paid by the guest at the hotel.
    pub at_hotel: Amount,
    /// The part of that cancellation fee that exceeds the total, for nights that the booking no
    /// longer has. Cancelling costs at most this plus the total.
    pub retained: Amount,
}

/// Personal data of a guest, encrypted by the server and opaque here. Deleting the key makes it
/// unreadable.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Sealed {
    /// Identifies the guest: a digest that only the deployment can compute.
    pub guest: u128,
    /// Which of the guest's keys decrypts it.
    pub key: u128,
    pub bytes: Vec<u8>,
}

/// A guest's key, encrypted with the deployment's key.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct WrappedKey {
    pub key: u128,
    /// Empty once it is destroyed.
    pub bytes: Vec<u8>,
}

impl WrappedKey {
    #[must_use]
    pub const fn is_destroyed(&self) -> bool {
        self.bytes.is_empty()
    }
}

/// The method of a booking that is paid at the hotel's desk, without a deposit. Exists from rules
/// 2 on.
pub const AT_HOTEL: &str = "at_hotel";

/// What was paid, and how.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Payment {
    /// The payment intent that was recorded first; 0 if none was needed.
    pub intent: u128,
    /// The provider's name, e.g. `mock`.
    pub method: String,
    /// The provider's own reference.
    pub provider_reference: String,
    /// What the guest has paid and not got back: see [`ledger::Ledger::paid`].
    pub amount: Amount,
    /// `None` until there is something to keep in it.
    pub ledger: Option<Box<ledger::Ledger>>,
}

/// A booking in its current state. The archive's records contain the same bytes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Booking {
    pub id: BookingId,
    /// Who may read and change it.
    pub principal: Principal,
    pub terms: Arc<Terms>,
    pub status: Status,
    pub guest: Arc<Sealed>,
    pub payment: Payment,
    pub version: u32,
    /// The least that cancelling costs, minor units: the fee at the time of the last change. A
    /// change does not reduce a fee that was already due. With stored rooms, the sum of theirs.
    pub fee_floor: Amount,
    pub created_ms: LogTimeMs,
    /// When it last changed.
    pub changed_ms: LogTimeMs,
}

stored!(Booking { id, principal, terms } tagged {} { status, guest, payment, version, fee_floor, created_ms, changed_ms });

// With the counts of its `Arc`, a booking fits into 256 bytes. The allocator's next size is 320.
const _: () = assert!(size_of::<Booking>() <= 240);

impl Booking {
    /// The nights whose rooms are sold to it: the whole stay while it is active, the first night
    /// after a no-show, the nights before the departure after check-out, and none after a
    /// cancellation.
    #[must_use]
    pub fn sold_stay(&self) -> Stay {
        let Terms { check_in, check_out, .. } = *self.terms;
        let until = match self.status {
            Status::Confirmed | Status::CheckedIn => check_out,
            Status::CheckedOut(departure) => departure.on.clamp(check_in, check_out),
            Status::Cancelled(_) => check_in,
            Status::NoShow(_) => check_in.plus(1).min(check_out),
        };
        Stay { check_in, check_out: until }
    }

    /// Each line with those of its nights that are sold to the booking. They begin with its first.
    pub fn sold_lines(&self) -> impl Iterator<Item = (Stay, &Line)> {
        let sold = self.sold_stay();
        self.terms.dated_lines().map(move |(stay, line)| (stay.within(sold), line))
    }

    /// When it was checked out, cancelled or marked as a no-show.
    #[must_use]
    pub const fn ended_ms(&self) -> Option<LogTimeMs> {
        match self.status {
            Status::Confirmed | Status::CheckedIn => None,
            Status::CheckedOut(Departure { at_ms, .. })
            | Status::Cancelled(Settlement { at_ms, .. })
            | Status::NoShow(Settlement { at_ms, .. }) => Some(at_ms),
        }
    }
}
