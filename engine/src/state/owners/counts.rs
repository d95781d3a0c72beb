//! Three counts for each owner, in a hash map that can be prefetched and takes 16 bytes an entry.
//!
//! An owner is a digest already: its lower bits select one of many parts, and the others its place
//! there, by linear probing. Only the writer uses it. **Invariant**: no slot is empty between an
//! entry and its home, and growing moves the entries of one part only.

use super::Kept;
use crate::command::Owner;
use crate::prefetch::prefetch_lines;

/// Bits of an owner that select its part. The other 30 are its name there.
const PART_BITS: u32 = 10;
/// A part grows before more than three in four of its slots are taken.
const FULL: (usize, usize) = (3, 4);
const SLOTS_MIN: usize = 3;

/// The map. An owner whose counts are all zero has no entry.
#[derive(Debug)]
pub(super) struct Counts(Box<[Part]>);

#[derive(Debug, Default)]
struct Part {
    slots: Box<[Slot]>,
    taken: usize,
}

#[derive(Debug, Clone, Copy, Default)]
struct Slot {
    /// 0 if the slot is empty. No name is 0, because an owner's first bit is set.
    name: u32,
    counts: [u32; 3],
}

impl Default for Counts {
    fn default() -> Self {
        Self((0..1 << PART_BITS).map(|_| Part::default()).collect())
    }
}

impl Counts {
    #[inline]
    pub fn get(&self, owner: Owner, kept: Kept) -> u32 {
        let (part, name) = owner.split::<PART_BITS>();
        let slot = self.0.get(part).and_then(|part| part.slots.get(part.place_of(name)));
        slot.and_then(|slot| slot.counts.get(kept.at())).copied().unwrap_or(0)
    }

    pub fn add(&mut self, owner: Owner, kept: Kept) {
        let (part, name) = owner.split::<PART_BITS>();
        let Some(part) = self.0.get_mut(part) else { return };
        if (part.taken + 1) * FULL.1 > part.slots.len() * FULL.0 {
            part.grow();
        }
        let Some(slot) = part.slots.get_mut(part.place_of(name)) else { return };
        part.taken += usize::from(slot.name == 0);
        slot.name = name;
        if let Some(count) = slot.counts.get_mut(kept.at()) {
            *count = count.saturating_add(1);
        }
    }

    pub fn remove(&mut self, owner: Owner, kept: Kept) {
        let (part, name) = owner.split::<PART_BITS>();
        let Some(part) = self.0.get_mut(part) else { return };
        let at = part.place_of(name);
        let Some(slot) = part.slots.get_mut(at).filter(|slot| slot.name != 0) else { return };
        if let Some(count) = slot.counts.get_mut(kept.at()) {
            *count = count.saturating_sub(1);
        }
        if slot.counts == [0; 3] {
            slot.name = 0;
            part.taken -= 1;
            part.close_gap(at);
        }
    }

    /// Prefetches the slots in which an owner most likely is.
    #[inline]
    pub fn prefetch(&self, owner: Owner) {
        let (part, name) = owner.split::<PART_BITS>();
        if let Some(part) = self.0.get(part) {
            let home = part.slots.as_ptr().wrapping_add(part.home_of(name));
            prefetch_lines::<[Slot; 4], 1>(home.cast());
        }
    }
}

impl Part {
    /// Where the search for a name begins. Its lower 28 bits, which are of the digest, are scaled
    /// to the number of slots.
    #[inline]
    fn home_of(&self, name: u32) -> usize {
        ((u64::from(name << 4) * self.slots.len() as u64) >> u32::BITS) as usize
    }

    #[inline]
    fn after(&self, at: usize) -> usize {
        if at + 1 == self.slots.len() { 0 } else { at + 1 }
    }

    /// The slot with this name, or the empty one where it belongs.
    #[inline]
    fn place_of(&self, name: u32) -> usize {
        let mut at = self.home_of(name);
        while self.slots.get(at).is_some_and(|slot| slot.name != name && slot.name != 0) {
            at = self.after(at);
        }
        at
    }

    /// Moves back the entries that a search would no longer reach past a newly emptied slot.
    fn close_gap(&mut self, mut gap: usize) {
        let mut at = self.after(gap);
        while let Some(slot) = self.slots.get(at).filter(|slot| slot.name != 0) {
            // Wrapping keeps the order of distances around the ring.
            if at.wrapping_sub(self.home_of(slot.name)) >= at.wrapping_sub(gap) {
                self.slots.swap(gap, at);
                gap = at;
            }
            at = self.after(at);
        }
    }

    /// Grows to the next of 3, 5, 7, 11, 15 … slots, just below the allocator's sizes.
    #[cold]
    fn grow(&mut self) {
        let len = self.slots.len() + 1;
        let len = if len.is_power_of_two() { len + len / 2 } else { len.next_power_of_two() };
        let empty = vec![Slot::default(); (len - 1).max(SLOTS_MIN)].into();
        let old = std::mem::replace(&mut self.slots, empty);
        for entry in old.iter().filter(|slot| slot.name != 0) {
            if let Some(slot) = self.slots.get_mut(self.place_of(entry.name)) {
                *slot = *entry;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::command::Idempotency;

    proptest! {
        #[test]
        fn it_agrees_with_plain_counts(
            names in proptest::collection::btree_set(0u128..1 << 29, 24),
            steps in proptest::collection::vec((0usize..24, 0usize..3, 0u8..4), 0..600),
        ) {
            // All in one part, so that they collide.
            let owner = |name: u128| Idempotency::owner_of(1 << 127 | name << 98).unwrap();
            let owners: Vec<Owner> = names.into_iter().map(owner).collect();
            let kinds = [Kept::Keys, Kept::Holds, Kept::Bookings];
            let (mut counts, mut model) = (Counts::default(), [[0u32; 3]; 24]);
            for (who, kind, dice) in steps {
                if dice == 0 {
                    counts.add(owners[who], kinds[kind]);
                    model[who][kind] += 1;
                } else {
                    counts.remove(owners[who], kinds[kind]);
                    model[who][kind] = model[who][kind].saturating_sub(1);
                }
                for (&owner, expected) in owners.iter().zip(model) {
                    prop_assert_eq!(kinds.map(|kind| counts.get(owner, kind)), expected);
                }
                prop_assert_eq!(counts.0[0].taken, model.iter().filter(|it| **it != [0; 3]).count());
            }
        }
    }
}
