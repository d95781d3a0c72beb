//! The live holds of each hotel by expiry, to bring its cells up to date without a sweep.
//!
//! An entry is valid if its hold is live and has that expiry; a hold whose expiry was changed and
//! changed back has several. Derived from the holds; not in any digest. **Invariant**: every live
//! hold has a valid entry, and a hotel's published earliest expiry is never later than its first
//! valid entry.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};

use super::Writer;
use super::prefetching::COMMANDS_AHEAD;
use crate::civil::LogTimeMs;
use crate::hold::{Record, Status};
use crate::ids::{HoldId, HotelIx};
use crate::prefetch::prefetch_lines;
use crate::storage::growth;

type Entry = (LogTimeMs, HoldId);

/// The live holds of one hotel, by expiry.
#[derive(Debug, Default)]
pub(crate) struct HotelHolds {
    /// Sorted. Most entries arrive in order, because most holds last equally long.
    run: VecDeque<Entry>,
    /// Entries that arrived too late for `run`.
    strays: BinaryHeap<Reverse<Entry>>,
    live: usize,
}

/// Stale entries are dropped when they outnumber the live holds by this many.
const STALE_ENTRIES: usize = 32;
/// Entries whose holds are prefetched before stale ones are dropped: what fits into the cache.
const STALE_AHEAD: usize = 2_048;
/// How many places before the end of `run` an entry may still be inserted.
const LATE_MAX: usize = 8;
/// Entries of a hotel that are prefetched before they are read.
const ENTRIES_AHEAD: usize = 4;

impl HotelHolds {
    /// In no order.
    pub(super) fn entries(&self) -> impl Iterator<Item = Entry> {
        self.run.iter().copied().chain(self.strays.iter().map(|entry| entry.0))
    }

    pub(super) fn live(&self) -> usize {
        self.live
    }

    #[cfg(test)]
    pub(super) fn lose_entries(&mut self) {
        self.run.clear();
        self.strays.clear();
    }

    fn add(&mut self, entry: Entry) {
        self.run.reserve_exact(growth(self.run.len(), self.run.capacity()));
        if self.run.back().is_none_or(|last| *last <= entry) {
            return self.run.push_back(entry);
        }
        // From the end, by position: an iterator over both halves of the queue costs much more.
        let is_later = |back: &usize| {
            let known = self.run.len().checked_sub(*back).and_then(|at| self.run.get(at));
            known.is_some_and(|known| *known > entry)
        };
        match (1..=LATE_MAX + 1).take_while(is_later).count() {
            0 => self.run.push_back(entry),
            late if late <= LATE_MAX => self.run.insert(self.run.len() - late, entry),
            _ => self.strays.push(Reverse(entry)),
        }
    }

    fn first(&self) -> Option<Entry> {
        let stray = self.strays.peek().map(|entry| entry.0);
        match (self.run.front().copied(), stray) {
            (Some(first), Some(stray)) => Some(first.min(stray)),
            (first, stray) => first.or(stray),
        }
    }

    fn drop_first(&mut self) {
        let stray = self.strays.peek().map(|entry| entry.0);
        if stray.is_some_and(|stray| self.run.front().is_none_or(|first| stray < *first)) {
            self.strays.pop();
        } else {
            self.run.pop_front();
        }
    }

    fn len(&self) -> usize {
        self.run.len() + self.strays.len()
    }

    /// Prefetches the last entry and the place of the next.
    pub(super) fn prefetch_tail(&self) {
        if let Some(last) = self.run.back() {
            prefetch_lines::<[Entry; 2], 1>(std::ptr::from_ref(last).cast());
        }
    }

    /// Prefetches the entries that will be read first.
    pub(super) fn prefetch_front(&self) {
        if let Some(first) = self.run.front() {
            prefetch_lines::<[Entry; ENTRIES_AHEAD], 2>(std::ptr::from_ref(first).cast());
        }
    }

    /// Roughly the entries that will be read first.
    pub(super) fn front(&self) -> impl Iterator<Item = HoldId> {
        self.run.iter().take(ENTRIES_AHEAD).map(|entry| entry.1)
    }
}

impl Writer {
    /// The number of holds that keep rooms.
    #[must_use]
    pub const fn live_holds(&self) -> u64 {
        self.live_holds
    }

    pub(super) fn track(&mut self, hotel: HotelIx, at: LogTimeMs, id: HoldId) {
        self.expiry.add(at, id);
        self.list_live(hotel, at, id);
    }

    /// Adds a live hold to its hotel's.
    pub(super) fn list_live(&mut self, hotel: HotelIx, at: LogTimeMs, id: HoldId) {
        if self.hotel_holds.len() <= hotel.at() {
            self.hotel_holds.resize_with(hotel.at() + 1, HotelHolds::default);
        }
        if let Some(holds) = self.hotel_holds.get_mut(hotel.at()) {
            holds.add((at, id));
            holds.live += 1;
            self.live_holds += 1;
        }
        if at < self.shared.earliest_expiry(hotel) {
            self.shared.set_earliest_expiry(hotel, Some(at));
        }
    }

    pub(super) fn untrack(&mut self, hotel: HotelIx) {
        let Some(holds) = self.hotel_holds.get_mut(hotel.at()) else { return };
        holds.live = holds.live.saturating_sub(1);
        self.live_holds = self.live_holds.saturating_sub(1);
        if holds.len() > 2 * holds.live + STALE_ENTRIES {
            let shared = &self.shared;
            let ahead = || holds.run.iter().take(STALE_AHEAD);
            ahead().for_each(|(_, id)| shared.holds.prefetch(id));
            ahead().for_each(|(_, id)| shared.holds.prefetch_record(id));
            holds.run.retain(|&(at, id)| shared.stands(id, at));
            holds.strays.retain(|&Reverse((at, id))| shared.stands(id, at));
        }
    }

    /// The hotel's first entry, if it has one.
    fn first_to_end(&self, hotel: HotelIx) -> Option<Entry> {
        self.hotel_holds.get(hotel.at())?.first()
    }

    fn drop_first_to_end(&mut self, hotel: HotelIx) {
        if let Some(holds) = self.hotel_holds.get_mut(hotel.at()) {
            holds.drop_first();
        }
    }

    /// Updates the hotel's earliest expiry from its first valid entry. Entries before the last
    /// sweep are stale.
    fn renew_earliest_expiry(&mut self, hotel: HotelIx) {
        while let Some((at, id)) = self.first_to_end(hotel)
            && (at < self.swept_ms || !self.shared.stands(id, at))
        {
            self.drop_first_to_end(hotel);
        }
        let first = self.first_to_end(hotel);
        self.shared.set_earliest_expiry(hotel, first.map(|(at, _)| at));
    }

    /// Expires the hold if it is live and due. Returns whether it was.
    pub(crate) fn expire_if_due(&mut self, id: HoldId) -> bool {
        let now = self.now_ms;
        let is_due = |hold: &Record| hold.is_due(now).then(|| hold.unpack());
        let Some(hold) = self.shared.holds.look(&id, is_due).flatten() else { return false };
        self.end_hold(hold, Status::Expired);
        true
    }

    /// Expires those of the holds that are live and due, and updates the earliest expiry of their
    /// hotels. Returns how many expired.
    pub(crate) fn expire_all(&mut self, holds: &[HoldId]) -> u32 {
        let mut hotels = Vec::new();
        let mut expired = 0;
        for some in holds.chunks(COMMANDS_AHEAD) {
            self.prefetch_holds(some);
            for &id in some {
                let hotel = self.shared.holds.look(&id, |hold| hold.terms.hotel);
                if self.expire_if_due(id) {
                    expired += 1;
                    hotels.extend(hotel);
                }
            }
        }
        hotels.sort_unstable();
        hotels.dedup();
        for some in hotels.chunks(COMMANDS_AHEAD) {
            self.prefetch_queue_fronts(|| some.iter().copied());
            for &hotel in some {
                self.renew_earliest_expiry(hotel);
            }
        }
        expired
    }

    /// Expires every due hold of a hotel, so that its cells are up to date.
    pub(crate) fn expire_due_in(&mut self, hotel: HotelIx) {
        if self.shared.earliest_expiry(hotel) > self.now_ms {
            return;
        }
        while let Some((at, id)) = self.first_to_end(hotel)
            && at <= self.now_ms
        {
            self.drop_first_to_end(hotel);
            // In the order of expiries: an extended hold has its turn at its new expiry, whether or
            // not its old entry is still there.
            if at >= self.swept_ms && self.shared.stands(id, at) {
                self.expire_if_due(id);
            }
        }
        self.renew_earliest_expiry(hotel);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn entries_come_out_in_order_whatever_order_they_came_in(
            steps in proptest::collection::vec(proptest::option::of((0u64..40, 0u128..40)), 0..200),
        ) {
            let (mut holds, mut model) = (HotelHolds::default(), BinaryHeap::new());
            for step in steps {
                match step {
                    Some((at, id)) => {
                        holds.add((LogTimeMs(at), HoldId(id)));
                        model.push(Reverse((LogTimeMs(at), HoldId(id))));
                    }
                    None => {
                        holds.drop_first();
                        model.pop();
                    }
                }
                prop_assert_eq!(holds.first(), model.peek().map(|entry| entry.0));
                prop_assert_eq!(holds.len(), model.len());
                prop_assert_eq!(holds.entries().count(), model.len());
            }
        }
    }
}
