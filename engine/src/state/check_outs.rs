//! Bookings in memory by check-out night, so that the archive finds those that are long over.
//!
//! A night's bookings lie in 64 parts by a hash of their id; a part is sorted when its turn comes.
//! So the order (night, part, id) depends on the bookings alone, not on the order of insertion: a
//! node that started from a snapshot archives the same ones as the others. Derived; not in any
//! digest.
//!
//! **Invariant**: every booking in memory is here once, under its check-out. No call sorts or
//! searches more than one part of a night.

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

/// Bookings by check-out night.
#[derive(Debug, Default)]
pub(crate) struct CheckOuts {
    nights: BTreeMap<Night, Bookings>,
    /// The part that is sorted, by descending id.
    sorted: Option<(Night, usize)>,
    /// Those that were due while they had open money. They cannot be taken until they change.
    held_back: BTreeMap<BookingId, Night>,
    /// Those of them that only wait for another day.
    postponed: Vec<BookingId>,
}

/// The bookings of one night.
#[derive(Debug)]
struct Bookings {
    len: usize,
    /// Not in their parts yet. Each part lies elsewhere in memory, and waiting for many of them
    /// together takes little longer than waiting for one.
    new: Vec<BookingId>,
    parts: Box<[Vec<BookingId>; PARTS]>,
}

impl Default for Bookings {
    fn default() -> Self {
        Self { len: 0, new: Vec::new(), parts: Box::new([const { Vec::new() }; PARTS]) }
    }
}

impl Bookings {
    /// Moves the new bookings into their parts.
    fn distribute(&mut self) {
        for id in self.new.drain(..) {
            if let Some(ids) = self.parts.get_mut(part_of(id)) {
                ids.reserve_exact(growth(ids.len(), ids.capacity()));
                ids.push(id);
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
    pub(crate) fn add(&mut self, night: Night, id: BookingId) {
        let bookings = self.nights.entry(night).or_default();
        if bookings.new.len() >= NEW_MAX {
            bookings.distribute();
        }
        bookings.new.push(id);
        bookings.len += 1;
        self.spoil(night, part_of(id));
    }

    /// Keeps a booking that was just taken.
    pub(crate) fn hold_back(&mut self, night: Night, id: BookingId) {
        self.held_back.insert(id, night);
    }

    /// The same until [`Self::release_postponed`].
    pub(crate) fn postpone(&mut self, night: Night, id: BookingId) {
        self.hold_back(night, id);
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
        if let Some(night) = self.held_back.remove(&id) {
            self.add(night, id);
        }
    }

    /// Removes a booking that no longer checks out on this night.
    pub(crate) fn remove(&mut self, night: Night, id: BookingId) {
        self.release(id);
        let Some(bookings) = self.nights.get_mut(&night) else { return };
        bookings.distribute();
        let part = part_of(id);
        let Some(ids) = bookings.parts.get_mut(part) else { return };
        let Some(at) = ids.iter().position(|&known| known == id) else { return };
        ids.swap_remove(at);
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
    pub(crate) fn take_through(&mut self, last: Night) -> Option<BookingId> {
        let mut entry = self.nights.first_entry().filter(|entry| *entry.key() <= last)?;
        let night = *entry.key();
        let bookings = entry.get_mut();
        bookings.distribute();
        let (part, ids) = bookings.parts.iter_mut().enumerate().find(|(_, ids)| !ids.is_empty())?;
        if self.sorted != Some((night, part)) {
            ids.sort_unstable_by(|a, b| b.cmp(a));
            self.sorted = Some((night, part));
        }
        let id = ids.pop()?;
        if ids.is_empty() {
            // Frees the memory of the empty part.
            *ids = Vec::new();
        }
        bookings.len -= 1;
        if bookings.len == 0 {
            entry.remove();
        }
        Some(id)
    }

    /// In no order.
    pub(crate) fn entries(&self) -> impl Iterator<Item = (Night, BookingId)> {
        let of = |(&night, bookings): (&Night, _)| (night, bookings);
        let waiting = self.nights.iter().map(of).flat_map(|(night, bookings): (_, &Bookings)| {
            bookings.parts.iter().flatten().chain(&bookings.new).map(move |&id| (night, id))
        });
        waiting.chain(self.held_back.iter().map(|(&id, &night)| (night, id)))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::ids::mint;
    use proptest::prelude::*;

    fn drain(index: &mut CheckOuts, last: Night) -> Vec<BookingId> {
        std::iter::from_fn(|| index.take_through(last)).collect()
    }

    proptest! {
        #[test]
        fn the_order_does_not_depend_on_the_order_of_insertion(
            bookings in proptest::collection::btree_map(any::<u128>(), (0u16..5, 0u16..5), 0..200),
            last in 0u16..6,
        ) {
            let (mut one, mut two) = (CheckOuts::default(), CheckOuts::default());
            for (&id, &(before, after)) in &bookings {
                one.add(Night(before), BookingId(id));
                one.remove(Night(before), BookingId(id));
                one.add(Night(after), BookingId(id));
            }
            for (&id, &(_, night)) in bookings.iter().rev() {
                two.add(Night(night), BookingId(id));
            }
            let all: BTreeSet<_> =
                bookings.iter().map(|(&id, &(_, night))| (Night(night), BookingId(id))).collect();
            prop_assert_eq!(one.entries().collect::<BTreeSet<_>>(), all.clone());
            prop_assert_eq!(one.first(), all.first().map(|first| first.0));
            // Take one, then add another while a part is sorted.
            let first = one.take_through(Night(last));
            prop_assert_eq!(first, two.take_through(Night(last)));
            one.add(Night(last), BookingId(7));
            two.add(Night(last), BookingId(7));
            let taken = drain(&mut one, Night(last));
            prop_assert_eq!(&taken, &drain(&mut two, Night(last)));
            let taken: BTreeSet<_> = taken.into_iter().chain(first).collect();
            let mut due: BTreeSet<_> =
                all.iter().filter(|one| one.0.0 <= last).map(|one| one.1).collect();
            due.insert(BookingId(7));
            prop_assert_eq!(taken, due);
        }
    }

    #[test]
    fn earlier_nights_come_first() {
        let mut index = CheckOuts::default();
        for (night, id) in [(9, 1), (7, 2), (8, 3), (7, 4)] {
            index.add(Night(night), BookingId(id));
        }
        let taken = drain(&mut index, Night(8));
        assert_eq!(taken[..2].iter().map(|id| id.0).sum::<u128>(), 6, "both of the first night");
        assert_eq!(taken[2..], [BookingId(3)]);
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
