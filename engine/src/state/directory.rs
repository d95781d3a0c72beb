//! The directory of hotels: by status, and by when their listing has last changed. It is derived
//! from the records, and lets the console and the suggestions do without reading them all.

use std::collections::{BTreeMap, BTreeSet};

use super::Reader;
use crate::catalogue::{Hotel, HotelStatus};
use crate::ids::HotelIx;
use crate::sync::lock;

#[derive(Debug, Default)]
pub(crate) struct Directory {
    by_status: BTreeMap<u8, BTreeSet<HotelIx>>,
    /// Each hotel once, by the number of its last change.
    changes: BTreeMap<u64, HotelIx>,
    numbers: BTreeMap<HotelIx, u64>,
}

impl Directory {
    /// Called after the record was published.
    pub fn note(&mut self, hotel: &Hotel, before: Option<&Hotel>) {
        if let Some(before) = before {
            self.by_status.entry(before.status as u8).or_default().remove(&hotel.ix);
        }
        self.by_status.entry(hotel.status as u8).or_default().insert(hotel.ix);
        let number = self.changes.last_key_value().map_or(1, |last| last.0 + 1);
        self.changes.insert(number, hotel.ix);
        if let Some(earlier) = self.numbers.insert(hotel.ix, number) {
            self.changes.remove(&earlier);
        }
    }
}

impl Reader {
    #[must_use]
    pub fn count_hotels(&self, status: HotelStatus) -> usize {
        lock(&self.directory).by_status.get(&(status as u8)).map_or(0, BTreeSet::len)
    }

    /// The hotels with a status from a position on, oldest first.
    pub fn hotels_with(
        &self,
        status: HotelStatus,
        first: HotelIx,
    ) -> impl Iterator<Item = HotelIx> {
        let from = move |first| {
            lock(&self.directory).by_status.get(&(status as u8))?.range(first..).next().copied()
        };
        std::iter::successors(from(first), move |last| from(HotelIx(last.0 + 1)))
    }

    /// The next hotel that was added or changed after the change with this number, and its own
    /// number. Numbers begin after 0, and hold for this process only.
    #[must_use]
    pub fn hotel_changed_after(&self, number: u64) -> Option<(u64, HotelIx)> {
        lock(&self.directory)
            .changes
            .range(number + 1..)
            .next()
            .map(|(number, hotel)| (*number, *hotel))
    }
}
