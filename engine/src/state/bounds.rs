//! Bounds of the tables that only a full deployment fills. The commands decide what happens there.
//!
//! **Invariant**: a log is always applied under the bounds of [`crate::limits`], as far as it has
//! not raised them ([`crate::capacity`]). Smaller bounds are for tests,
//! which could not reach the real ones.

use crate::command::Principal;
use crate::limits::{
    BOOKINGS_MAX, BOOKINGS_PER_GUEST_MAX, BOOKINGS_PER_ORGANISATION_MAX, COLD_BLOCKS_KEPT,
    COLD_BLOCKS_MAX, DRAFTS_PER_PARTNER_MAX, GUESTS_MAX, HOLDS_MAX, HOLDS_PER_GUEST_MAX,
    HOLDS_PER_ORGANISATION_MAX, HOTELS_MAX, HOTELS_PER_PARTNER_MAX, KEYS_MAX, KEYS_PER_GUEST_MAX,
    KEYS_PER_ORGANISATION_MAX, OVERLAY_NIGHTS_MAX, OVERLAY_NIGHTS_PER_PARTNER_MAX, RATE_PLANS_MAX,
    RATE_PLANS_PER_PARTNER_MAX, REFERENCES_MAX, REFERENCES_PER_GUEST_MAX,
    REFERENCES_PER_PARTNER_MAX, REGISTRY_RECORDS_MAX, ROOM_TYPES_MAX, ROOM_TYPES_PER_PARTNER_MAX,
    SOURCES_MAX, SOURCES_PER_PARTNER_MAX,
};

/// The greatest number of records in each table.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Bounds {
    /// Idempotency keys with their answers.
    pub keys: usize,
    /// Holds, live and ended.
    pub holds: usize,
    /// Blocks of cold records in one lane, and how many of them are kept for a day.
    pub cold_blocks: usize,
    pub cold_blocks_kept: usize,
    /// Bookings in memory.
    pub bookings: usize,
    /// Client references of holds and bookings.
    pub references: usize,
    /// Client references of one guest, and of one partner or admin.
    pub references_of_guest: usize,
    pub references_of_partner: usize,
    /// Guests with a key, from rules 2 on.
    pub guests: usize,
    /// ARI sources.
    pub sources: usize,
    /// Hotels, of all partners.
    pub hotels: u32,
    pub room_types: u32,
    pub rate_plans: u32,
    /// Overlay entries of all plans: nights with rules that do not fit into the rate word.
    pub overlay_nights: usize,
    /// Records in each table of the registry.
    pub registry_records: usize,
    /// What one principal or one partner may use of these.
    pub shares: Shares,
}

/// A share of a bound: for a guest, and for a partner or an admin, who act for many.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Share {
    pub guest: usize,
    pub organisation: usize,
}

/// How much of the bounds one principal or one partner may use.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Shares {
    pub keys: Share,
    pub holds: Share,
    pub bookings: Share,
    pub sources: usize,
    pub hotels: usize,
    /// Hotels that are drafts or wait for approval.
    pub drafts: usize,
    pub room_types: usize,
    pub rate_plans: usize,
    /// Overlay entries of a partner's plans.
    pub overlay_nights: usize,
}

impl Default for Shares {
    fn default() -> Self {
        let share = |guest, organisation| Share { guest, organisation };
        Self {
            keys: share(KEYS_PER_GUEST_MAX, KEYS_PER_ORGANISATION_MAX),
            holds: share(HOLDS_PER_GUEST_MAX, HOLDS_PER_ORGANISATION_MAX),
            bookings: share(BOOKINGS_PER_GUEST_MAX, BOOKINGS_PER_ORGANISATION_MAX),
            sources: SOURCES_PER_PARTNER_MAX,
            hotels: HOTELS_PER_PARTNER_MAX,
            drafts: DRAFTS_PER_PARTNER_MAX,
            room_types: ROOM_TYPES_PER_PARTNER_MAX,
            rate_plans: RATE_PLANS_PER_PARTNER_MAX,
            overlay_nights: OVERLAY_NIGHTS_PER_PARTNER_MAX,
        }
    }
}

impl Default for Bounds {
    fn default() -> Self {
        Self {
            keys: KEYS_MAX,
            holds: HOLDS_MAX,
            cold_blocks: COLD_BLOCKS_MAX,
            cold_blocks_kept: COLD_BLOCKS_KEPT,
            bookings: BOOKINGS_MAX,
            references: REFERENCES_MAX,
            references_of_guest: REFERENCES_PER_GUEST_MAX,
            references_of_partner: REFERENCES_PER_PARTNER_MAX,
            guests: GUESTS_MAX,
            sources: SOURCES_MAX,
            hotels: HOTELS_MAX,
            room_types: ROOM_TYPES_MAX,
            rate_plans: RATE_PLANS_MAX,
            overlay_nights: OVERLAY_NIGHTS_MAX,
            registry_records: REGISTRY_RECORDS_MAX,
            shares: Shares::default(),
        }
    }
}

impl Bounds {
    /// The greatest number of client references of one principal.
    pub(super) const fn names_of(&self, principal: Principal) -> usize {
        if principal.is_guest() { self.references_of_guest } else { self.references_of_partner }
    }
}
