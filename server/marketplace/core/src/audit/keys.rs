//! The keys by which a change is found, and the Bloom filter of a segment's keys.
//!
//! **Invariant**: keys are part of the stored format. A query may use a key only for kinds of
//! changes that have always had it.

use holdfast_engine::ids::{BookingId, RatePlanId, RoomTypeId};
use holdfast_snapshot::feed::{Kind, Raw, What};
use xxhash_rust::xxh3::xxh3_64;

use crate::audit::limits::AUDIT_FILTER_WORDS;

/// The ids of what a change is about, besides its hotel and partner; 0 for none.
pub fn subjects(what: &What) -> [u128; 2] {
    match what {
        What::RoomTypeAdded(it) | What::RoomTypeChanged(it) | What::RoomTypeRemoved(it) => {
            [it.after.id.0, 0]
        }
        What::RatePlanAdded(it) | What::RatePlanChanged(it) | What::RatePlanRemoved(it) => {
            [it.after.id.0, it.after.room_type.0]
        }
        What::InventoryChanged(it) => of_calendar(it.room_type, it.rate_plan),
        What::InventoryOversubscribed(it) => [it.room_type.0, 0],
        What::HoldCreated(it) => [it.terms.hold.0, 0],
        What::HoldExtended(it)
        | What::HoldReleased(it)
        | What::HoldExpired(it)
        | What::HoldPaying(it)
        | What::HoldDeclined(it) => [it.id.0, 0],
        What::PaymentLapsed(it) => [it.hold.0, 0],
        What::BookingConfirmed(it)
        | What::BookingChanged(it)
        | What::BookingCancelled(it)
        | What::BookingCheckedIn(it)
        | What::BookingCheckedOut(it)
        | What::BookingNoShow(it) => [it.after.id.0, it.after.terms.hold.0],
        What::PaymentChanged(it) => [it.booking.0, 0],
        What::PaymentNoted(it) => [it.subject.parse().map_or(0, |id: BookingId| id.0), 0],
        _ => [0, 0],
    }
}

pub fn of_calendar(room_type: RoomTypeId, rate_plan: Option<RatePlanId>) -> [u128; 2] {
    [room_type.0, rate_plan.map_or(0, |plan| plan.0)]
}

/// All keys of one change; 0 for none.
pub type OfChange = [u128; 9];

pub fn of_change(raw: &Raw<'_>, [first, second]: [u128; 2]) -> OfChange {
    [
        raw.hotel.map_or(0, |hotel| hotel.0),
        raw.partner.map_or(0, |partner| partner.0),
        raw.by.principal,
        raw.by.actor,
        raw.by.door.into(),
        u128::from_be_bytes(raw.by.trace),
        raw.kind().map_or(0, of_kind),
        first,
        second,
    ]
}

pub fn of_kind(kind: Kind) -> u128 {
    kind.tag().into()
}

/// A Bloom filter with four bits of one word for each key. Its length is a power of two.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Keys(Vec<u64>);

impl Keys {
    pub fn new() -> Self {
        Self(vec![0; AUDIT_FILTER_WORDS])
    }

    pub fn add(&mut self, key: u128) {
        if key != 0 {
            let (word, bits) = self.place(key);
            self.0[word] |= bits;
        }
    }

    pub fn may_have(&self, key: u128) -> bool {
        let (word, bits) = self.place(key);
        self.0[word] & bits == bits
    }

    fn place(&self, key: u128) -> (usize, u64) {
        let hash = xxh3_64(&key.to_le_bytes());
        let bits = (0..4).fold(0, |bits, nth| bits | (1 << ((hash >> (6 * nth)) & 63)));
        ((hash >> 32) as usize & (self.0.len() - 1), bits)
    }

    /// Folded to the least length at which a quarter of the bits is set, at most.
    pub fn to_bytes(&self) -> Vec<u8> {
        let set: usize = self.0.iter().map(|word| word.count_ones() as usize).sum();
        let length = set.div_ceil(16).next_power_of_two().min(self.0.len());
        let folded = |at| self.0.iter().skip(at).step_by(length).fold(0u64, |all, word| all | word);
        (0..length).map(folded).flat_map(u64::to_le_bytes).collect()
    }

    pub fn of_bytes(bytes: &[u8]) -> Option<Self> {
        let (words, rest) = bytes.as_chunks();
        let is_valid = rest.is_empty() && words.len().is_power_of_two();
        is_valid.then(|| Self(words.iter().copied().map(u64::from_le_bytes).collect()))
    }
}
