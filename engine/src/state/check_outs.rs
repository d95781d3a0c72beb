//! Bookings in memory by check-out night, so that the archive finds those that are long over.
//!
//! A night's bookings lie in 64 parts by a hash of their id; a part is sorted when its turn comes.
//! So the order (night, part, id) depends on the bookings alone, not on the order of insertion: a
//! node that started from a snapshot archives the same ones as the others. Derived; not in any
//! digest.
//!
//! **Invariant**: every booking in memory is here once, under its check-out. No call sorts or
//! searches more than one part of a night.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use crate::civil::Night;
use crate::ids::BookingId;
use crate::storage::growth;

/// Bits of the hash that select a booking's part of a night.
const PART_BITS: u32 = 6;
const PARTS: usize = 1 << PART_BITS;
/// New bookings of a night that are put into their parts together.
const NEW_MAX: usize = 64;
/// The multiplier of Fibonacci hashing: 2⁶⁴ divided by the golden ratio.
const SPREAD: u64 = 0x9E37_79B9_7F4A_7C15;

/// Bookings by check-out night. It keeps their places in the table, which are smaller than ids.
#[derive(Debug, Default)]
pub(crate) struct CheckOuts {
    nights: BTreeMap<Night, Bookings>,
    /// The part that is sorted, by descending id.
    sorted: Option<(Night, usize)>,
    /// Those that were due while they had open money. They cannot be taken until they change.
    held_back: BTreeMap<BookingId, (Night, u32)>,
    /// Those of them that only wait for another day.
    postponed: Vec<BookingId>,
}

/// The bookings of one night.
#[derive(Debug)]
struct Bookings {
    len: usize,
    /// Not in their parts yet. Each part lies elsewhere in memory, and waiting for many of them
    /// together takes little longer than waiting for one.
    new: Vec<(usize, u32)>,
    parts: Box<[Vec<u32>; PARTS]>,
}

impl Default for Bookings {
    fn default() -> Self {
        Self { len: 0, new: Vec::new(), parts: Box::new([const { Vec::new() }; PARTS]) }
    }
}

impl Bookings {
    /// Moves the new bookings into their parts.
    fn distribute(&mut self) {
        for (part, place) in self.new.drain(..) {
            if let Some(places) = self.parts.get_mut(part) {
                places.reserve_exact(growth(places.len(), places.capacity()));
                places.push(place);
            }
        }
    }
}

/// The part of an id. It decides the order within a night, so it belongs to the replicated rules.
#[allow(clippy::cast_possible_truncation)] // Both halves are used; a part is less than `PARTS`.
const fn part_of(id: BookingId) -> usize {
    let folded = (id.0 >> 64) as u64 ^ id.0 as u64;
    (folded.wrapping_mul(SPREAD) >> (u64::BITS - PART_BITS)) as usize
}

impl CheckOuts {
    pub(crate) fn add(&mut self, night: Night, id: BookingId, place: u32) {
        let bookings = self.nights.entry(night).or_default();
        if bookings.new.len() >= NEW_MAX {
            bookings.distribute();
        }
        bookings.new.push((part_of(id), place));
        bookings.len += 1;
        self.spoil(night, part_of(id));
    }

    /// Keeps a booking that was just taken.
    pub(crate) fn hold_back(&mut self, night: Night, id: BookingId, place: u32) {
        self.held_back.insert(id, (night, place));
    }

    /// The same until [`Self::release_postponed`].
    pub(crate) fn postpone(&mut self, night: Night, id: BookingId, place: u32) {
        self.hold_back(night, id, place);
        self.postponed.push(id);
    }

    /// For every move of the first night that is kept.
    pub(crate) fn release_postponed(&mut self) {
        for id in std::mem::take(&mut self.postponed) {
            self.release(id);
        }
    }

    /// Lets a booking be taken again, if it was held back. Every change of a booking must call it,
    /// because a node that has started from a snapshot holds nothing back.
    pub(crate) fn release(&mut self, id: BookingId) {
        if let Some((night, place)) = self.held_back.remove(&id) {
            self.add(night, id, place);
        }
    }

    /// Removes a booking that no longer checks out on this night.
    pub(crate) fn remove(&mut self, night: Night, id: BookingId, place: u32) {
        self.release(id);
        let Some(bookings) = self.nights.get_mut(&night) else { return };
        bookings.distribute();
        let part = part_of(id);
        let Some(places) = bookings.parts.get_mut(part) else { return };
        let Some(at) = places.iter().position(|&known| known == place) else { return };
        places.swap_remove(at);
        bookings.len -= 1;
        if bookings.len == 0 {
            self.nights.remove(&night);
        }
        self.spoil(night, part);
    }

    fn spoil(&mut self, night: Night, part: usize) {
        if self.sorted == Some((night, part)) {
            self.sorted = None;
        }
    }

    /// The earliest check-out of a booking that is not held back.
    pub(crate) fn first(&self) -> Option<Night> {
        self.nights.first_key_value().map(|(&night, _)| night)
    }

    /// Takes the first booking in order, if it checks out on `last` or earlier.
    pub(crate) fn take_through(
        &mut self,
        last: Night,
        id_at: impl Fn(u32) -> Option<BookingId>,
    ) -> Option<u32> {
        let mut entry = self.nights.first_entry().filter(|entry| *entry.key() <= last)?;
        let night = *entry.key();
        let bookings = entry.get_mut();
        bookings.distribute();
        let (part, places) =
            bookings.parts.iter_mut().enumerate().find(|(_, places)| !places.is_empty())?;
        if self.sorted != Some((night, part)) {
            places.sort_by_cached_key(|place| Reverse(id_at(*place)));
            self.sorted = Some((night, part));
        }
        let place = places.pop()?;
        if places.is_empty() {
            // Frees the memory of the empty part.
            *places = Vec::new();
        }
        bookings.len -= 1;
        if bookings.len == 0 {
            entry.remove();
        }
        Some(place)
    }

    /// In no order.
    pub(crate) fn entries(&self) -> impl Iterator<Item = (Night, u32)> {
        let of = |(&night, bookings): (&Night, _)| (night, bookings);
        let waiting = self.nights.iter().map(of).flat_map(|(night, bookings): (_, &Bookings)| {
            let new = bookings.new.iter().map(|(_, place)| place);
            bookings.parts.iter().flatten().chain(new).map(move |&place| (night, place))
        });
        waiting.chain(self.held_back.values().copied())
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::ids::mint;
    use proptest::prelude::*;

    /// The position of an id is its place.
    fn take(index: &mut CheckOuts, ids: &[u128], last: u16, most: usize) -> Vec<u128> {
        let id_at = |place: u32| Some(BookingId(ids[place as usize]));
        let places = std::iter::from_fn(|| index.take_through(Night(last), id_at));
        places.take(most).map(|place| ids[place as usize]).collect()
    }

    proptest! {
        #[test]
        fn the_order_depends_neither_on_insertion_nor_on_places(
            bookings in proptest::collection::btree_map(any::<u128>(), (0u16..5, 0u16..5), 0..200),
            last in 0u16..6,
        ) {
            let orders = [Vec::from_iter(&bookings), bookings.iter().rev().collect()];
            let [one, two] = orders.map(|order| {
                let mut index = CheckOuts::default();
                let mut ids = vec![7];
                let mut all = BTreeSet::new();
                for (place, (&id, &(before, after))) in (1..).zip(order) {
                    index.add(Night(before), BookingId(id), place);
                    index.remove(Night(before), BookingId(id), place);
                    index.add(Night(after), BookingId(id), place);
                    ids.push(id);
                    all.insert((Night(after), place));
                }
                assert_eq!(BTreeSet::from_iter(index.entries()), all);
                assert_eq!(index.first(), all.first().map(|first| first.0));
                // Take one, then add another while a part is sorted.
                let first = take(&mut index, &ids, last, 1);
                index.add(Night(last), BookingId(7), 0);
                [first, take(&mut index, &ids, last, usize::MAX)].concat()
            });
            prop_assert_eq!(&one, &two);
            let due = bookings.iter().filter(|(_, nights)| nights.1 <= last).map(|(id, _)| *id);
            prop_assert_eq!(BTreeSet::from_iter(one), due.chain([7]).collect());
        }
    }

    #[test]
    fn earlier_nights_come_first() {
        let mut index = CheckOuts::default();
        for (night, id) in [(9, 1), (7, 2), (8, 3), (7, 4)] {
            index.add(Night(night), BookingId(u128::from(id)), id);
        }
        let taken = take(&mut index, &[0, 1, 2, 3, 4], 8, usize::MAX);
        assert_eq!(taken[..2].iter().sum::<u128>(), 6, "both of the first night");
        assert_eq!(taken[2..], [3]);
        assert_eq!(index.first(), Some(Night(9)));
    }

    #[test]
    fn minted_and_sequential_ids_are_spread_over_the_parts() {
        let mut dice = 1u128;
        let minted = |at: u64| {
            dice = dice.wrapping_mul(0x2360_ED05_1FC6_5DA4_4385_DF64_9FCC_F645).wrapping_add(1);
            mint(1_795_000_000_000 + at, 1, dice >> 64)
        };
        let ids: [Vec<u128>; 2] = [(0..64_000).map(minted).collect(), (0..64_000).collect()];
        for ids in ids {
            let mut counts = [0; PARTS];
            ids.iter().for_each(|&id| counts[part_of(BookingId(id))] += 1);
            assert!(counts.iter().all(|&count| (800..1_200).contains(&count)), "{counts:?}");
        }
    }
}
