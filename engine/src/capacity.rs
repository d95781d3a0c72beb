//! Capacities: the bounds of a deployment that its log can raise.
//!
//! A record of [`CAPACITIES`] has the raised value, so snapshots and digests need nothing else.
//! **Invariant**: a capacity never falls, so whatever fitted once still does.

use std::sync::atomic::Ordering;

use crate::codec;
use crate::limits::{HOTELS_CEILING, RATE_PLANS_CEILING, RECORDS_CEILING, ROOM_TYPES_CEILING};
use crate::refusal::Code;
use crate::registry::{CAPACITIES, Key, Value};
use crate::rules::Feature;
use crate::state::{Bounds, Shared, Writer};

/// One partner may use one in this many of a raised capacity, as of its default. Part of the rules.
const PARTNER_SHARE: usize = 16;
const PARTNER_SHARE_OF_REFERENCES: usize = 4;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Capacity {
    Hotels,
    RoomTypes,
    RatePlans,
    /// Entries of overlays.
    DatedRules,
    /// In memory.
    Bookings,
    References,
    /// Addresses with a key.
    Guests,
    /// Of each table of the registry.
    Records,
    /// Named sources of bulk updates.
    Sources,
    /// Of one table. The server checks it, and the engine raises [`Self::Records`] with it.
    Table(u8),
}

impl Capacity {
    /// The id of its record.
    #[must_use]
    pub const fn id(self) -> u128 {
        match self {
            Self::Table(table) => table as u128,
            Self::Hotels => 256,
            Self::RoomTypes => 257,
            Self::RatePlans => 258,
            Self::DatedRules => 259,
            Self::Bookings => 260,
            Self::References => 261,
            Self::Guests => 262,
            Self::Records => 263,
            Self::Sources => 264,
        }
    }

    fn of(key: Key) -> Option<Self> {
        use Capacity::{
            Bookings, DatedRules, Guests, Hotels, RatePlans, Records, References, RoomTypes,
            Sources,
        };
        let own = [
            Hotels, RoomTypes, RatePlans, DatedRules, Bookings, References, Guests, Records,
            Sources,
        ];
        own.into_iter().chain(u8::try_from(key.id).map(Self::Table)).find(|it| it.id() == key.id)
    }

    /// The value up to which it can be raised.
    #[must_use]
    pub const fn ceiling(self) -> u32 {
        match self {
            Self::Hotels => HOTELS_CEILING,
            Self::RoomTypes => ROOM_TYPES_CEILING,
            Self::RatePlans => RATE_PLANS_CEILING,
            Self::DatedRules => u32::MAX,
            _ => RECORDS_CEILING,
        }
    }
}

impl Bounds {
    /// A partner's share keeps its proportion, except of hotels and sources.
    pub(crate) fn raise(&mut self, capacity: Capacity, to: u32) {
        let raise = |bound: &mut usize, parts: usize| *bound = (*bound).max(to as usize / parts);
        let shares = &mut self.shares;
        match capacity {
            // One record must still name all hotels of a suspended partner.
            Capacity::Hotels => self.hotels = self.hotels.max(to),
            Capacity::Sources => raise(&mut self.sources, 1),
            Capacity::RoomTypes => {
                self.room_types = self.room_types.max(to);
                raise(&mut shares.room_types, PARTNER_SHARE);
            }
            Capacity::RatePlans => {
                self.rate_plans = self.rate_plans.max(to);
                raise(&mut shares.rate_plans, PARTNER_SHARE);
            }
            Capacity::DatedRules => {
                raise(&mut self.overlay_nights, 1);
                raise(&mut shares.overlay_nights, PARTNER_SHARE);
            }
            Capacity::Bookings => {
                raise(&mut self.bookings, 1);
                raise(&mut shares.bookings.organisation, PARTNER_SHARE);
            }
            Capacity::References => {
                raise(&mut self.references, 1);
                raise(&mut self.references_of_partner, PARTNER_SHARE_OF_REFERENCES);
            }
            Capacity::Guests => raise(&mut self.guests, 1),
            Capacity::Records | Capacity::Table(_) => raise(&mut self.registry_records, 1),
        }
    }
}

impl Shared {
    /// The value to which the log has raised a capacity; 0 if it has not.
    #[must_use]
    pub fn raised(&self, capacity: Capacity) -> u32 {
        self.registry().decoded(Key { table: CAPACITIES, id: capacity.id() }).unwrap_or(0)
    }

    /// How much of a capacity is in use.
    #[must_use]
    pub fn used(&self, capacity: Capacity) -> usize {
        let count = |table| self.registry().count(table);
        match capacity {
            Capacity::Hotels => self.hotels.len() as usize,
            Capacity::RoomTypes => self.room_types.len() as usize,
            Capacity::RatePlans => self.rate_plans.len() as usize,
            Capacity::DatedRules => self.overlays.nights_count(),
            Capacity::Bookings => self.bookings.len(),
            // Relaxed: a figure for operators.
            Capacity::References => self.references_count.load(Ordering::Relaxed),
            Capacity::Guests => self.guest_keys.len(),
            Capacity::Sources => self.sources.len(),
            Capacity::Records => (0..=u8::MAX).map(count).max().unwrap_or(0),
            Capacity::Table(table) => count(table),
        }
    }
}

impl Writer {
    /// Whether these writes raise one capacity within its ceiling, or touch none.
    pub(crate) fn keeps_capacities(&self, writes: &[(Key, Option<Value>)]) -> bool {
        let is_raise = |key: Key, value: &Value| {
            let to = codec::decode::<u32>(&value.bytes).ok().filter(|_| value.expires_ms.is_none());
            Capacity::of(key)
                .zip(to)
                .is_some_and(|(it, to)| (self.shared.raised(it)..=it.ceiling()).contains(&to))
        };
        match writes {
            [(key, Some(value))] if key.table == CAPACITIES => {
                self.shared.has(Feature::Capacities) && is_raise(*key, value)
            }
            _ => writes.iter().all(|(key, _)| key.table != CAPACITIES),
        }
    }

    /// Puts a record that was just written or loaded in force, if it is a capacity.
    pub(crate) fn adopt_capacity(&mut self, key: Key) {
        if key.table == CAPACITIES
            && let Some(capacity) = Capacity::of(key)
        {
            self.bounds.raise(capacity, self.shared.raised(capacity).min(capacity.ceiling()));
            self.shared.overlays.set_nights_max(self.bounds.overlay_nights);
        }
    }

    /// Refuses a guest who has no key yet, if there is no room for another.
    pub(crate) fn check_guest(&self, guest: u128) -> Result<(), Code> {
        let keys = &self.shared.guest_keys;
        let is_full = self.shared.has(Feature::Capacities) && keys.len() >= self.bounds.guests;
        if is_full && keys.look(guest, |_| ()).is_none() {
            Err(Code::CapacityReached)
        } else {
            Ok(())
        }
    }
}
