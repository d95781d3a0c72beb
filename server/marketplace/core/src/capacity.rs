//! The capacities of a deployment: their names and defaults, their use, and how they are raised.
//!
//! **Invariant:** all nodes have the capacities of the log, whatever their own configurations say.

use bincode::{Decode, Encode};
use holdfast_api_types::error::Error;
use holdfast_engine::Feature;
pub use holdfast_engine::capacity::Capacity;
use holdfast_engine::limits::{
    BOOKINGS_MAX, GUESTS_MAX, HOTELS_MAX, OVERLAY_NIGHTS_MAX, RATE_PLANS_MAX, REFERENCES_MAX,
    REGISTRY_RECORDS_MAX, ROOM_TYPES_MAX, SOURCES_MAX,
};
use holdfast_engine::registry;

use crate::App;
use crate::jobs::{Job, OnLoss};
use crate::limits::{
    CAPACITIES_LOOK_EVERY, CHECKOUTS_MAX, PHOTOS_MAX, PRICE_WATCHES_MAX, RECEIPTS_MAX,
    SAVING_USERS_MAX, TRANSFERS_MAX, WEBHOOKS_MAX,
};
use crate::registry::{Row, Table};

/// Each with its name in the configuration and in metrics, and its default.
pub const CAPACITIES: [(&str, Capacity, usize); 16] = [
    ("hotels", Capacity::Hotels, HOTELS_MAX as usize),
    ("room_types", Capacity::RoomTypes, ROOM_TYPES_MAX as usize),
    ("rate_plans", Capacity::RatePlans, RATE_PLANS_MAX as usize),
    ("dated_rules", Capacity::DatedRules, OVERLAY_NIGHTS_MAX),
    ("bookings", Capacity::Bookings, BOOKINGS_MAX),
    ("references", Capacity::References, REFERENCES_MAX),
    ("guests", Capacity::Guests, GUESTS_MAX),
    ("sources", Capacity::Sources, SOURCES_MAX),
    ("records", Capacity::Records, REGISTRY_RECORDS_MAX),
    ("receipts", of(Table::Receipts), RECEIPTS_MAX),
    ("photos", of(Table::PhotoFiles), PHOTOS_MAX),
    ("transfers", of(Table::Transfers), TRANSFERS_MAX),
    ("checkouts", of(Table::Checkouts), CHECKOUTS_MAX),
    ("webhooks", of(Table::Webhooks), WEBHOOKS_MAX),
    ("saving_users", of(Table::SavedSearches), SAVING_USERS_MAX),
    ("price_watches", of(Table::PriceWatches), PRICE_WATCHES_MAX),
];

const fn of(table: Table) -> Capacity {
    Capacity::Table(table as u8)
}

#[derive(Encode, Decode)]
struct Raised(u32);

impl Row for Raised {
    type Id = u128;
    const TABLE: Table = Table::Capacities;
}

const _: () = assert!(Table::Capacities as u8 == registry::CAPACITIES);

impl App {
    /// The value in force.
    #[must_use]
    pub fn capacity(&self, capacity: Capacity) -> usize {
        let counts = |other| {
            other == capacity
                || matches!((capacity, other), (Capacity::Records, Capacity::Table(_)))
        };
        let all = CAPACITIES.into_iter().filter(|(_, other, _)| counts(*other));
        let values =
            all.map(|(_, other, default)| default.max(self.reader().raised(other) as usize));
        values.max().unwrap_or(REGISTRY_RECORDS_MAX)
    }

    /// The records that a table may have.
    #[must_use]
    pub fn capacity_of(&self, table: Table) -> usize {
        self.capacity(of(table))
    }

    /// Raises the capacities to these values while this node leads, once the log has rules 2.
    pub fn capacities_job(&self, wanted: Vec<(Capacity, u32)>) -> Job {
        let app = self.clone();
        let round = move || app.clone().raise_capacities(wanted.clone());
        Job::on_leader("capacities", CAPACITIES_LOOK_EVERY, OnLoss::FinishStep, round)
    }

    async fn raise_capacities(self, wanted: Vec<(Capacity, u32)>) {
        for (capacity, to) in wanted {
            if self.reader().has(Feature::Capacities) && self.capacity(capacity) < to as usize {
                let raise = self.transact(|transaction| {
                    transaction.put(capacity.id(), &Raised(to));
                    Ok::<_, Error>(())
                });
                // The next round repeats it.
                let _ = raise.await;
            }
        }
    }
}
