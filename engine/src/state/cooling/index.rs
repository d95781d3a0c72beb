//! The index of cold records: for each name, 75 bits of its digest and its block, in 12 bytes.
//!
//! Twelve bits select a part, and the others a slot there, by linear probing. The entries of
//! forgotten blocks stay until their part is rebuilt. **Invariant**: what is found depends only on
//! the blocks that are not forgotten, so an index that was derived from files answers the same.

use std::sync::OnceLock;
use std::sync::atomic::Ordering;

use crate::cold::{Block, Lane, Name, Row};
use crate::prefetch::prefetch_lines;
use crate::state::Shared;
use crate::state::shared::Live;
use crate::sync::{AtomicU64, Mutex, lock};

const PARTS: usize = 4_096;
/// A part is rebuilt before more than five in six of its slots are taken.
const FULL: (usize, usize) = (5, 6);
/// Afterwards seven in ten are.
const REBUILT: (usize, usize) = (7, 10);
/// Slots of one allocation, 16 KiB. All parts grow alike, so none could reuse another's memory as a whole.
const CHUNK: usize = if cfg!(test) { 7 } else { 1_365 };
/// Names whose slots are prefetched together.
const AHEAD: usize = 32;

/// What readers see of the cold records.
pub(crate) struct ColdIndex {
    /// Made for the first block, so that a state without one pays nothing.
    parts: OnceLock<Box<[Mutex<Part>]>>,
    /// The first block of each lane that is not forgotten.
    first: [AtomicU64; 2],
    /// The blocks that are in no file yet.
    pub(crate) blocks: Live<u64, Block>,
}

#[derive(Default)]
struct Part {
    chunks: Box<[Box<[Slot]>]>,
    slots: usize,
    taken: usize,
    /// Entries from files that have no slots yet, in chunks.
    loaded: Vec<Vec<Slot>>,
}

#[derive(Clone, Copy, Default)]
#[repr(C, packed(4))]
struct Slot {
    /// Odd, or 0 if the slot is empty.
    mark: u64,
    /// See [`tag_of`].
    tag: u32,
}

const _: () = assert!(size_of::<Slot>() == 12);

impl Slot {
    #[inline]
    const fn has(self, mark: u64) -> bool {
        self.mark == mark
    }
}

/// The lower 31 bits of a block's number, then its lane.
#[allow(clippy::cast_possible_truncation)] // Far fewer than 2³⁰ blocks exist at once.
fn tag_of(block: u64) -> u32 {
    ((block as u32) << 1) | Lane::of_block(block).pick(0, 1)
}

/// The block with this tag, unless it is before the first one of its lane.
fn block_of([common, bulk]: [u64; 2], tag: u32) -> Option<u64> {
    let first = if tag & 1 == 0 { common } else { bulk };
    let ahead = tag.wrapping_sub(tag_of(first)) >> 1;
    (ahead < 1 << 30).then(|| first.saturating_add(u64::from(ahead)))
}

/// The part and the mark of a name's digest.
#[allow(clippy::cast_possible_truncation)] // Both halves are taken.
const fn split(digest: u128) -> (usize, u64) {
    ((digest >> 64) as usize % PARTS, digest as u64 | 1)
}

impl Default for ColdIndex {
    fn default() -> Self {
        let first = Lane::ALL.map(|lane| AtomicU64::new(lane.start()));
        Self { parts: OnceLock::new(), first, blocks: Live::default() }
    }
}

impl ColdIndex {
    /// Whether it has ever had a block.
    #[inline]
    pub(crate) fn is_used(&self) -> bool {
        self.parts.get().is_some()
    }

    fn firsts(&self) -> [u64; 2] {
        // Relaxed: they publish nothing. A reader that sees an old value finds a block a moment
        // after it was forgotten.
        self.first.each_ref().map(|first| first.load(Ordering::Relaxed))
    }

    /// Forgets the blocks of a lane before this one.
    pub(super) fn set_first(&self, block: u64) {
        let [common, bulk] = &self.first;
        // Relaxed: see `firsts`.
        Lane::of_block(block).pick(common, bulk).store(block, Ordering::Relaxed);
    }

    #[inline]
    fn find(&self, name: Name) -> Option<u64> {
        let parts = self.parts.get()?;
        let (part, mark) = split(name.digest());
        let part = lock(parts.get(part)?);
        let taken =
            part.probe(mark).map_while(|at| part.slot(at).copied().filter(|slot| !slot.has(0)));
        taken.filter(|slot| slot.has(mark)).find_map(|slot| block_of(self.firsts(), slot.tag))
    }

    /// Prefetches the slots in which a name most likely is.
    #[inline]
    pub(crate) fn prefetch(&self, name: Name) {
        if self.is_used() {
            self.prefetch_digest(name.digest());
        }
    }

    fn prefetch_digest(&self, digest: u128) {
        let (part, mark) = split(digest);
        if let Some(part) = self.parts.get().and_then(|parts| parts.get(part)) {
            lock(part).prefetch(mark);
        }
    }

    /// Adds names of a block. Returns the sum of their digests.
    pub(super) fn add(&self, block: u64, names: impl Iterator<Item = Name>) -> u128 {
        let parts = self.parts.get_or_init(|| (0..PARTS).map(|_| Mutex::default()).collect());
        let digests: Vec<u128> = names.map(Name::digest).collect();
        let firsts = self.firsts();
        for some in digests.chunks(AHEAD) {
            some.iter().for_each(|digest| self.prefetch_digest(*digest));
            for (part, mark) in some.iter().copied().map(split) {
                if let Some(part) = parts.get(part) {
                    lock(part).add(Slot { mark, tag: tag_of(block) }, firsts);
                }
            }
        }
        digests.into_iter().fold(0, u128::wrapping_add)
    }

    /// Collects blocks with the digests of their names. They are found after [`Self::place_loaded`].
    pub(super) fn load(&self, blocks: &[&(u64, Vec<u128>)]) {
        let parts = self.parts.get_or_init(|| (0..PARTS).map(|_| Mutex::default()).collect());
        let count: usize = blocks.iter().map(|(_, digests)| digests.len()).sum();
        let mut by_part = Vec::from_iter((0..PARTS).map(|_| Vec::with_capacity(2 * count / PARTS)));
        for (block, digests) in blocks {
            let tag = tag_of(*block);
            for (part, mark) in digests.iter().copied().map(split) {
                if let Some(slots) = by_part.get_mut(part) {
                    slots.push(Slot { mark, tag });
                }
            }
        }
        for (part, slots) in parts.iter().zip(by_part) {
            let loaded = &mut lock(part).loaded;
            match loaded.last_mut() {
                Some(last) if last.len() + slots.len() <= CHUNK => last.extend(slots),
                Some(_) => {
                    let mut next = Vec::with_capacity(CHUNK);
                    next.extend(slots);
                    loaded.push(next);
                }
                None => loaded.push(slots),
            }
        }
    }

    /// Builds one part after the other, so that each is in the processor's cache meanwhile.
    pub(super) fn place_loaded(&self, thread: usize, threads: usize) {
        let parts = self.parts.get().into_iter().flatten().skip(thread).step_by(threads);
        parts.for_each(|part| lock(part).rebuild(0, self.firsts()));
    }

    /// Frees its memory. For when every block is forgotten.
    pub(super) fn clear(&self) {
        for part in self.parts.get().into_iter().flatten() {
            *lock(part) = Part::default();
        }
    }
}

impl Part {
    #[inline]
    #[allow(clippy::cast_possible_truncation)] // Less than the number of slots.
    fn home_of(&self, mark: u64) -> usize {
        ((u128::from(mark) * self.slots as u128) >> u64::BITS) as usize
    }

    /// All positions, in the order in which a mark is looked for.
    #[inline]
    fn probe(&self, mark: u64) -> impl Iterator<Item = usize> + use<> {
        let home = self.home_of(mark);
        (home..self.slots).chain(0..home)
    }

    #[inline]
    fn slot(&self, at: usize) -> Option<&Slot> {
        self.chunks.get(at / CHUNK)?.get(at % CHUNK)
    }

    #[inline]
    fn prefetch(&self, mark: u64) {
        if let Some(home) = self.slot(self.home_of(mark)) {
            prefetch_lines::<[Slot; 10], 2>(std::ptr::from_ref(home).cast());
        }
    }

    fn add(&mut self, slot: Slot, firsts: [u64; 2]) {
        if (self.taken + 1) * FULL.1 > self.slots * FULL.0 {
            // Parts differ in size, so that they are not all rebuilt in the same second.
            self.rebuild(8 + usize::try_from(slot.mark % 16).unwrap_or(0), firsts);
        }
        self.put(slot);
    }

    fn put(&mut self, slot: Slot) {
        let free = self.probe(slot.mark).find(|at| self.slot(*at).is_some_and(|it| it.has(0)));
        if let Some(free) = free.and_then(|at| self.chunks.get_mut(at / CHUNK)?.get_mut(at % CHUNK))
        {
            *free = slot;
            self.taken += 1;
        }
    }

    /// Drops the entries of forgotten blocks, and makes room for more than `spare` others.
    #[cold]
    fn rebuild(&mut self, spare: usize, firsts: [u64; 2]) {
        let Self { chunks, loaded, .. } = std::mem::take(self);
        let counts = |slot: &Slot| !slot.has(0) && block_of(firsts, slot.tag).is_some();
        let kept =
            || chunks.iter().flatten().chain(loaded.iter().flatten()).copied().filter(counts);
        self.slots = (kept().count() + spare) * REBUILT.1 / REBUILT.0;
        let chunk = |first: usize| vec![Slot::default(); CHUNK.min(self.slots - first)].into();
        self.chunks = (0..self.slots).step_by(CHUNK).map(chunk).collect();
        kept().for_each(|slot| self.put(slot));
    }
}

impl Shared {
    /// Whether any block is not forgotten.
    #[must_use]
    pub fn has_cold_blocks(&self) -> bool {
        self.cold.parts.get().into_iter().flatten().any(|part| lock(part).taken > 0)
    }

    /// The block that has a cold record. Look in the table first: then a record that leaves it
    /// meanwhile is not missed. With the index at its fullest, one in 10¹³ other names gets a
    /// block too, which does not have it.
    #[inline]
    #[must_use]
    pub fn cold_block(&self, name: Name) -> Option<u64> {
        self.cold.find(name)
    }

    /// The row with this name, if its block is in no file yet.
    #[must_use]
    pub fn cold_row(&self, block: u64, name: Name) -> Option<Row> {
        let rows = Block::clone(self.cold.blocks.get(&block)?.value());
        rows.iter().find(|row| row.names().each().any(|has| has == name)).cloned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_found_until_their_block_is_forgotten_also_where_tags_wrap() {
        let index = ColdIndex::default();
        let names = |block: u64| (0..500).map(move |at| Name::Key((u128::from(block) << 16) | at));
        let blocks = |lane: Lane| (0..100).map(move |at| lane.start() + (1 << 31) - 50 + at);
        for lane in Lane::ALL {
            for (nth, block) in (0u64..).zip(blocks(lane)) {
                index.set_first(block - nth.min(59));
                index.add(block, names(block));
            }
        }
        for (nth, block) in Lane::ALL.into_iter().flat_map(|lane| blocks(lane).enumerate()) {
            let expected = (nth >= 40).then_some(block);
            assert!(names(block).all(|name| index.find(name) == expected), "block {block}");
        }
        index.clear();
        assert!(blocks(Lane::Bulk).flat_map(names).all(|name| index.find(name).is_none()));
    }
}
