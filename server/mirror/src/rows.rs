//! Rows on their way to PostgreSQL. The modules below say what each column contains.
//!
//! **Invariant:** personal data enters a row only sealed, in a column named `…_sealed`.

mod bookings;
mod calendars;
mod catalogue;
mod history;
mod holds;
mod registry;

use std::collections::BTreeMap;

use holdfast_engine::Night;
use holdfast_engine::ids::{PartnerId, UserId};
use holdfast_replication::feed::{Owner, Role};

pub use self::holds::HoldRow;
use crate::binary::{Fits, Text};
use crate::table::{Action, Table};

/// The tables that show the state. Holds come after the bookings that they name.
pub static STATE: [&Table; 13] = [
    &catalogue::HOTELS,
    &catalogue::ROOM_TYPES,
    &catalogue::RATE_PLANS,
    &calendars::PRICES,
    &calendars::INVENTORY,
    &bookings::BOOKINGS,
    &bookings::ITEMS,
    &bookings::ROOMS,
    &bookings::REVISIONS,
    &bookings::PAYMENTS,
    &holds::HOLDS,
    &registry::USERS,
    &registry::IMPORTS,
];

/// The tables that only grow. A snapshot has nothing for them.
pub static HISTORY: [&Table; 2] = [&history::AUDIT_LOG, &history::KEYS];

/// The first and the last day of each partitioned table, by its name.
pub type Days = BTreeMap<&'static str, (&'static Table, Night, Night)>;

/// Encoded rows.
#[derive(Default)]
pub struct Rows {
    /// The migration whose columns they have.
    pub version: i64,
    /// Whether they are all rows, so that what is absent needs no deletion.
    pub is_snapshot: bool,
    pub parts: BTreeMap<(Action, &'static str), (Table, Vec<u8>)>,
    pub days: Days,
    /// The ids of changed bookings that are old enough to have retired nights.
    pub old_bookings: Vec<String>,
}

impl Rows {
    pub fn new(version: i64) -> Self {
        Self { version, ..Self::default() }
    }

    pub fn bytes(&self) -> usize {
        self.parts.values().map(|(_, bytes)| bytes.len()).sum()
    }

    /// Asks for today's partitions, and so for those ahead, before any row needs them.
    pub fn cover_today(&mut self, today: Night) {
        let state = [&calendars::PRICES, &calendars::INVENTORY, &bookings::BOOKINGS];
        state.into_iter().chain(HISTORY).for_each(|table| self.cover(table, today));
    }

    fn cover(&mut self, table: &'static Table, day: Night) {
        let (_, first, last) = self.days.entry(table.name).or_insert((table, day, day));
        (*first, *last) = (day.min(*first), day.max(*last));
    }

    /// Starts a row; the caller appends its values.
    fn begin(&mut self, table: &'static Table, action: Action) -> &mut Vec<u8> {
        let table = table.at(self.version);
        let (_, out) = self.parts.entry((action, table.name)).or_insert((table, Vec::new()));
        out.extend((table.width(action) as u16).to_be_bytes());
        out
    }
}

impl Fits<Text> for Owner {
    fn put(&self, out: &mut Vec<u8>) {
        match self.role {
            Role::Partner => PartnerId(self.id).put(out),
            _ => UserId(self.id).put(out),
        }
    }
}

/// The API's word for a value of one of its enums.
fn word(value: impl serde::Serialize) -> Option<String> {
    serde_json::to_value(value).and_then(serde_json::from_value).ok()
}
