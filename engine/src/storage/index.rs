//! The hash index of a table: finds the place of a record, and grows by one bucket at a time.
//!
//! Linear hashing (Litwin, 1980): about one insertion in three splits one bucket in two, so there
//! is never a large rehash. A bucket is one cache line: seven entries and a link to an overflow
//! bucket. An entry is the hash's lower 32 bits and the record's place, so a split reads no
//! records.
//!
//! **Invariant**: one writer, and readers without locks. An entry that moves is published in its
//! new bucket before the new shape is, and removed from the old bucket afterwards. So a reader that
//! found nothing while the shape stayed the same has looked in the right bucket.

use std::sync::atomic::Ordering;

use super::pages::Pages;
use super::queue::Queue;
use crate::prefetch::prefetch;
use crate::sync::{AtomicU32, AtomicU64};

const ENTRIES: usize = 7;
/// Buckets of an empty table.
const BUCKETS_MIN: u32 = 16;
/// A bucket is split above this ratio of entries to buckets: 7 to 2, half full.
const SPLIT_ABOVE: (usize, usize) = (7, 2);
/// Beyond so many buckets, memory matters more, and they get so many entries each.
const DENSE: (usize, usize) = (1 << 20, 5);

/// How many splits ahead their buckets are prefetched.
const SPLITS_AHEAD: usize = 3;
/// The same for the entries of [`Index::fill`].
const FILL_AHEAD: usize = 16;

/// Tag in the upper half, place plus one in the lower; 0 if empty.
type Entry = u64;

#[repr(align(64))]
#[derive(Debug, Default)]
struct Bucket {
    entries: [AtomicU64; ENTRIES],
    /// Number of the overflow bucket plus one; 0 if there is none.
    link: AtomicU32,
}

/// The index. The writer's part is in [`Growth`].
#[derive(Debug)]
pub struct Index {
    /// Number of buckets in the lower half, of rearrangements in the upper.
    shape: AtomicU64,
    heads: Pages<Bucket>,
    overflow: Pages<Bucket>,
}

/// The part of an index that only the writer uses.
#[derive(Debug, Default)]
pub struct Growth {
    entries: usize,
    overflow: u32,
    /// Overflow buckets that are not in use.
    free: Queue<u32>,
}

#[allow(clippy::cast_possible_truncation)] // Two packed 32-bit halves.
const fn tag_of(entry: Entry) -> u32 {
    (entry >> 32) as u32
}

#[allow(clippy::cast_possible_truncation)] // As above; never of an empty entry.
const fn place_of(entry: Entry) -> u32 {
    entry as u32 - 1
}

/// The bucket of a tag among `buckets`: its lower bits, one fewer if that bucket does not exist.
const fn bucket_of(tag: u32, buckets: u32) -> u32 {
    let mask = buckets.next_power_of_two() - 1;
    let bucket = tag & mask;
    if bucket < buckets { bucket } else { tag & (mask >> 1) }
}

fn buckets_for(entries: usize) -> usize {
    (entries * SPLIT_ABOVE.1).div_ceil(SPLIT_ABOVE.0).min(DENSE.0.max(entries / DENSE.1))
}

impl Bucket {
    /// The entries that `selects` accepts. All seven are tested without a branch, because no
    /// processor can predict which of them are taken.
    #[inline]
    fn select(&self, selects: impl Fn(Entry) -> bool) -> impl Iterator<Item = &AtomicU64> {
        let mut found = 0u32;
        for (at, entry) in self.entries.iter().enumerate() {
            // Acquire: if an entry has moved away, the new shape is visible.
            found |= u32::from(selects(entry.load(Ordering::Acquire))) << at;
        }
        std::iter::from_fn(move || {
            let entry = self.entries.get(found.trailing_zeros() as usize)?;
            found &= found - 1;
            Some(entry)
        })
    }
}

impl Default for Index {
    fn default() -> Self {
        Self {
            shape: AtomicU64::new(u64::from(BUCKETS_MIN)),
            heads: Pages::default(),
            overflow: Pages::default(),
        }
    }
}

impl Index {
    #[allow(clippy::cast_possible_truncation)] // The lower half.
    fn buckets(&self) -> (u64, u32) {
        // Acquire: pairs with the Release in `publish`: the entries are where this shape has them.
        let shape = self.shape.load(Ordering::Acquire);
        (shape, shape as u32)
    }

    /// Publishes the next shape. Writer only.
    fn publish(&self, buckets: u32) {
        // Relaxed: only the writer changes it.
        let shape = self.shape.load(Ordering::Relaxed);
        let next = ((shape >> 32).wrapping_add(1) << 32) | u64::from(buckets);
        // Release: pairs with the Acquire in `buckets`.
        self.shape.store(next, Ordering::Release);
    }

    /// The bucket that continues a chain.
    #[inline]
    fn after(&self, bucket: &Bucket) -> Option<&Bucket> {
        // Acquire: pairs with the Release in `link_overflow`: the linked bucket exists.
        let number = bucket.link.load(Ordering::Acquire).checked_sub(1)?;
        self.overflow.get(number as usize)
    }

    /// The buckets of a chain, the head first.
    fn chain(&self, head: u32) -> impl Iterator<Item = &Bucket> {
        std::iter::successors(self.heads.get(head as usize), |bucket| self.after(bucket))
    }

    fn entries(&self, head: u32) -> impl Iterator<Item = &AtomicU64> {
        self.chain(head).flat_map(|bucket| &bucket.entries)
    }

    /// The first result of `look` for a selected entry of a chain. Two plain loops: every lookup
    /// runs them, and the iterators above take twice as many instructions.
    #[inline]
    fn search<R>(
        &self,
        head: u32,
        selects: impl Fn(Entry) -> bool,
        mut look: impl FnMut(&AtomicU64) -> Option<R>,
    ) -> Option<R> {
        let mut next = self.heads.get(head as usize);
        while let Some(bucket) = next {
            for entry in bucket.select(&selects) {
                let found = look(entry);
                if found.is_some() {
                    return found;
                }
            }
            next = self.after(bucket);
        }
        None
    }

    /// The first result of `look` for a place with this tag. It also gets places of other records.
    #[inline]
    pub fn find<R>(&self, tag: u32, mut look: impl FnMut(u32) -> Option<R>) -> Option<R> {
        let (mut shape, mut buckets) = self.buckets();
        loop {
            let has_tag = |entry| tag_of(entry) == tag;
            let found = self.search(bucket_of(tag, buckets), has_tag, |entry| {
                // Acquire: if the entry has moved away, the new shape is visible; if it is here,
                // its record is.
                let entry = entry.load(Ordering::Acquire);
                if entry != 0 && has_tag(entry) { look(place_of(entry)) } else { None }
            });
            if found.is_some() {
                return found;
            }
            let now = self.buckets();
            if now.0 == shape {
                return None;
            }
            (shape, buckets) = now;
        }
    }

    /// Prefetches the bucket of a tag.
    #[inline]
    pub fn prefetch(&self, tag: u32) {
        if let Some(bucket) = self.heads.get(bucket_of(tag, self.buckets().1) as usize) {
            prefetch(bucket);
        }
    }

    /// Prefetches the overflow bucket of a tag, and returns a place with the tag if its first bucket
    /// has one. That bucket must have been prefetched before.
    #[inline]
    pub fn prefetch_further(&self, tag: u32) -> Option<u32> {
        let bucket = self.prefetch_after(bucket_of(tag, self.buckets().1))?;
        // Relaxed: a hint.
        let entry = bucket.select(|entry| tag_of(entry) == tag).next()?.load(Ordering::Relaxed);
        (entry != 0).then(|| place_of(entry))
    }

    /// Prefetches the second bucket of a chain, and returns the first.
    #[inline]
    fn prefetch_after(&self, head: u32) -> Option<&Bucket> {
        let bucket = self.heads.get(head as usize)?;
        if let Some(next) = self.after(bucket) {
            prefetch(next);
        }
        Some(bucket)
    }

    /// Adds an entry. Writer only. False if the bounds of memory are reached.
    pub fn insert(&self, growth: &mut Growth, tag: u32, place: u32) -> bool {
        let (_, buckets) = self.buckets();
        let entry = u64::from(tag) << 32 | (u64::from(place) + 1);
        if !self.enter(growth, bucket_of(tag, buckets), entry) {
            return false;
        }
        growth.entries += 1;
        if buckets_for(growth.entries) > buckets as usize {
            self.split(growth, buckets);
        }
        true
    }

    /// Fills an empty index without a split. Each tag's position is its place.
    pub fn fill(&self, growth: &mut Growth, tags: &[u32]) {
        debug_assert_eq!(growth.entries, 0, "the entries would be in the wrong buckets");
        let needed = buckets_for(tags.len());
        self.publish(u32::try_from(needed).unwrap_or(u32::MAX / 2).max(BUCKETS_MIN));
        for (place, tag) in (0..).zip(tags) {
            tags.get(place as usize + FILL_AHEAD).inspect(|later| self.prefetch(**later));
            self.insert(growth, *tag, place);
        }
    }

    /// Removes an entry; its overflow bucket stays until its chain is split. Writer only.
    pub fn remove(&self, growth: &mut Growth, tag: u32, place: u32) {
        let (_, buckets) = self.buckets();
        let entry = u64::from(tag) << 32 | (u64::from(place) + 1);
        let is_it = |known| known == entry;
        let removed = self.search(bucket_of(tag, buckets), is_it, |known| {
            // Release: as in `enter`.
            known.store(0, Ordering::Release);
            Some(())
        });
        if removed.is_some() {
            growth.entries -= 1;
        }
    }

    /// Puts an entry into the first gap of a chain.
    fn enter(&self, growth: &mut Growth, head: u32, entry: Entry) -> bool {
        let Some(mut bucket) = self.heads.reach(head as usize) else { return false };
        loop {
            if let Some(gap) = bucket.select(|known| known == 0).next() {
                // Release: pairs with the Acquire in `find`: what was published before is visible.
                gap.store(entry, Ordering::Release);
                return true;
            }
            // Relaxed: only the writer stores links.
            let next = match bucket.link.load(Ordering::Relaxed).checked_sub(1) {
                Some(number) => number,
                None => match self.link_overflow(growth, bucket) {
                    Some(number) => number,
                    None => return false,
                },
            };
            let Some(next) = self.overflow.get(next as usize) else { return false };
            bucket = next;
        }
    }

    fn link_overflow(&self, growth: &mut Growth, bucket: &Bucket) -> Option<u32> {
        let number = match growth.free.pop() {
            Some(number) => number,
            None => {
                self.overflow.reach(growth.overflow as usize)?;
                growth.overflow += 1;
                growth.overflow - 1
            }
        };
        // Release: pairs with the Acquire in `chain`.
        bucket.link.store(number + 1, Ordering::Release);
        Some(number)
    }

    /// Splits the next bucket in turn. Only the entries of its chain move.
    fn split(&self, growth: &mut Growth, buckets: u32) {
        let Some(after) = buckets.checked_add(1) else { return };
        let sibling = bucket_of(buckets, buckets);
        // `bucket_of(tag, after) == buckets`, for the last bucket. Never true of an empty entry.
        let mask = after.next_power_of_two() - 1;
        let moves = |entry: Entry| tag_of(entry) & mask == buckets;
        // Fill the new bucket first, while readers do not look there.
        let failed = self.search(sibling, moves, |known| {
            // Relaxed: only the writer stores entries.
            let entry = known.load(Ordering::Relaxed);
            (!self.enter(growth, buckets, entry)).then_some(())
        });
        if failed.is_some() {
            // No memory for it: continue with fuller buckets.
            self.entries(buckets).for_each(|copied| copied.store(0, Ordering::Relaxed));
            return;
        }
        self.publish(after);
        self.search(sibling, moves, |known| {
            // Release: pairs with the Acquire in `find`: who misses it sees the new shape.
            known.store(0, Ordering::Release);
            None::<()>
        });
        self.close_up(growth, sibling, after);
        // Buckets are split in order, so the next ones are known.
        self.prefetch_after(sibling + 1);
        for head in [sibling, buckets] {
            if let Some(bucket) = self.heads.get(head as usize + SPLITS_AHEAD) {
                prefetch(bucket);
            }
        }
    }

    /// Moves entries from overflow buckets into earlier gaps, and frees buckets that become empty.
    fn close_up(&self, growth: &mut Growth, head: u32, buckets: u32) {
        let Some(first) = self.heads.get(head as usize) else { return };
        // Relaxed, here and below: only the writer stores entries and links.
        if first.link.load(Ordering::Relaxed) == 0 {
            return;
        }
        let filled = |known: &&AtomicU64| known.load(Ordering::Relaxed) != 0;
        let count = self.entries(head).filter(filled).count();
        // Every entry past the first `count` slots has a gap before it: copy first, remove later.
        let late: Vec<&AtomicU64> = self.entries(head).skip(count).filter(filled).collect();
        let gaps = self.entries(head).take(count).filter(|known| !filled(known));
        for (gap, known) in gaps.zip(&late) {
            // Release: as in `enter`.
            gap.store(known.load(Ordering::Relaxed), Ordering::Release);
        }
        self.publish(buckets);
        for known in late {
            // Release: as in `split`.
            known.store(0, Ordering::Release);
        }
        let kept = count.div_ceil(ENTRIES).max(1);
        let Some(last) = self.chain(head).nth(kept - 1) else { return };
        // Release: a reader that misses the rest of the chain sees the new shape.
        let mut link = last.link.swap(0, Ordering::Release);
        while let Some(number) = link.checked_sub(1) {
            let Some(bucket) = self.overflow.get(number as usize) else { return };
            link = bucket.link.swap(0, Ordering::Release);
            growth.free.push(number);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;

    use super::*;
    use proptest::prelude::*;

    fn places(index: &Index, tag: u32) -> Vec<u32> {
        let mut found = Vec::new();
        index.find(tag, |place| {
            found.push(place);
            None::<()>
        });
        found.sort_unstable();
        found
    }

    fn longest(index: &Index) -> usize {
        (0..index.buckets().1).map(|head| index.chain(head).count()).max().unwrap_or(0)
    }

    #[test]
    fn an_insertion_splits_one_bucket_at_most() {
        let (index, mut growth) = (Index::default(), Growth::default());
        let mut dice = 1u64;
        for place in 0..200_000u32 {
            let before = index.buckets().1;
            dice = dice
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1_442_695_040_888_963_407);
            assert!(index.insert(&mut growth, (dice >> 32) as u32, place));
            assert!(index.buckets().1 - before <= 1);
        }
        let buckets = index.buckets().1 as usize;
        assert_eq!(buckets, (growth.entries * 2).div_ceil(7), "half full");
        // So an insertion moves the entries of one chain: a handful, whatever the size.
        assert!(longest(&index) <= 4, "{}", longest(&index));
        assert!((growth.overflow as usize) < buckets / 8, "{} of {buckets}", growth.overflow);
    }

    proptest! {
        /// Tags with few bits, so that chains become long and are shortened again.
        #[test]
        fn it_agrees_with_a_plain_map(
            bits in 3u32..33,
            steps in proptest::collection::vec((any::<u32>(), any::<bool>()), 0..1_500),
        ) {
            let (index, mut growth) = (Index::default(), Growth::default());
            let mut model: HashMap<u32, Vec<u32>> = HashMap::new();
            for (place, (tag, adds)) in (0u32..).zip(steps) {
                // Use the upper bits, so that all tags share one bucket until it has split often.
                let tag = tag.checked_shl(32 - bits).unwrap_or(0);
                if adds || model.is_empty() {
                    prop_assert!(index.insert(&mut growth, tag, place));
                    model.entry(tag).or_default().push(place);
                } else {
                    let tag = *model.keys().min_by_key(|&&known| known ^ tag).unwrap();
                    let places = model.get_mut(&tag).unwrap();
                    index.remove(&mut growth, tag, places.remove(0));
                    if places.is_empty() {
                        model.remove(&tag);
                    }
                }
            }
            for (&tag, expected) in &model {
                prop_assert_eq!(&places(&index, tag), expected);
            }
            let count: usize = model.values().map(Vec::len).sum();
            prop_assert_eq!(growth.entries, count);
            let all: usize = (0..index.buckets().1)
                .map(|head| {
                    index.entries(head).filter(|entry| entry.load(Ordering::Relaxed) != 0).count()
                })
                .sum();
            prop_assert_eq!(all, count, "each entry once");
        }
    }

    #[test]
    fn readers_find_remaining_entries_while_the_writer_splits() {
        const STAYING: u32 = 1_000;
        let spread = |place: u32| place.wrapping_mul(0x9E37_79B9);
        let (index, mut growth) = (Index::default(), Growth::default());
        for place in 0..STAYING {
            index.insert(&mut growth, spread(place), place);
        }
        let done = std::sync::atomic::AtomicBool::new(false);
        std::thread::scope(|scope| {
            for _ in 0..2 {
                scope.spawn(|| {
                    while !done.load(Ordering::Relaxed) {
                        for place in 0..STAYING {
                            let same = |found: u32| (found == place).then_some(());
                            assert!(index.find(spread(place), same).is_some(), "{place}");
                        }
                    }
                });
            }
            for place in STAYING..300_000 {
                index.insert(&mut growth, spread(place), place);
                // Remove every other one, so that overflow buckets come and go.
                if place % 2 == 0 {
                    index.remove(&mut growth, spread(place / 2 + STAYING), place / 2 + STAYING);
                }
            }
            done.store(true, Ordering::Relaxed);
        });
    }
}
