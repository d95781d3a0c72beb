//! A live table: records by id, written by the one writer while doors read.
//!
//! A hash index points to the records, which lie in pages, each behind its own small lock: a reader
//! that is delayed blocks the writer for that one record only.
//!
//! **Invariant**: every index entry has a record with that id, and every record has an entry. No
//! call moves more than one bucket of the index, whatever the size of the table.

use std::hash::{BuildHasher, Hash};

use super::aside::{Aside, Marked};
use super::index::{Growth, Index};
use super::pages::Pages;
use super::queue::Queue;
use crate::hash::BuildFolded;
use crate::prefetch::prefetch_lines;
use crate::sync::{Mutex, lock};

/// The table.
pub struct Table<K, V, S = BuildFolded> {
    index: Index,
    records: Pages<Mutex<Option<(K, V)>>>,
    places: Mutex<Places>,
    hasher: S,
    aside: Aside<Option<(K, V)>>,
}

/// Where records lie; only the writer changes it.
#[derive(Debug, Default)]
struct Places {
    growth: Growth,
    /// Places of removed records, the longest empty first, so that neighbours are reused together.
    free: Queue<u32>,
    /// Places from here on were never used.
    fresh: u32,
    /// The tags of the records that [`Table::load`] has added.
    unindexed: Vec<u32>,
}

impl<K, V, S: Default> Default for Table<K, V, S> {
    fn default() -> Self {
        Self {
            index: Index::default(),
            records: Pages::default(),
            places: Mutex::default(),
            hasher: S::default(),
            aside: Aside::default(),
        }
    }
}

impl<K: Eq + Hash, V, S: BuildHasher> Table<K, V, S> {
    #[allow(clippy::cast_possible_truncation)] // The lower half of the hash.
    fn tag(&self, id: &K) -> u32 {
        self.hasher.hash_one(id) as u32
    }

    /// Calls `look` with the place and the record of an id.
    #[inline]
    fn find<R>(&self, id: &K, look: impl FnOnce(u32, &mut Option<(K, V)>) -> R) -> Option<R> {
        let mut look = Some(look);
        self.index.find(self.tag(id), |place| {
            let mut record = lock(self.records.get(place as usize)?);
            let known = record.as_ref().is_some_and(|(known, _)| known == id);
            if known { look.take().map(|look| look(place, &mut record)) } else { None }
        })
    }

    /// Calls `look` with an id's record. Keep it short: the writer waits for this record meanwhile.
    #[inline]
    pub fn look<R>(&self, id: &K, look: impl FnOnce(&V) -> R) -> Option<R> {
        self.find(id, |_, record| record.as_ref().map(|(_, value)| look(value)))?
    }

    /// The record of an id.
    #[must_use]
    pub fn get(&self, id: &K) -> Option<V>
    where
        V: Clone,
    {
        self.look(id, V::clone)
    }

    #[must_use]
    pub fn contains(&self, id: &K) -> bool {
        self.find(id, |_, _| ()).is_some()
    }

    pub(crate) fn place_of(&self, id: &K) -> Option<u32> {
        self.find(id, |place, _| place)
    }

    /// The places of the records whose hashes have this lower half. Some may come twice.
    pub(crate) fn places_with(&self, tag: u32) -> Vec<u32> {
        let mut places = Vec::new();
        self.index.find(tag, |place| {
            places.push(place);
            None::<()>
        });
        places
    }

    /// The id of the record that has a place now.
    pub(crate) fn id_at(&self, place: u32) -> Option<K>
    where
        K: Copy,
    {
        lock(self.records.get(place as usize)?).as_ref().map(|(id, _)| *id)
    }

    /// Number of records. Waits for the writer's current step.
    #[must_use]
    pub fn len(&self) -> usize {
        let places = lock(&self.places);
        places.fresh as usize - places.free.len()
    }

    #[cfg(test)]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Calls `look` with every record, in no meaningful order. Each is read by itself: a record
    /// that is added or removed meanwhile may be seen or not.
    pub fn for_each(&self, mut look: impl FnMut(&K, &V)) {
        let fresh = lock(&self.places).fresh;
        for place in 0..fresh as usize {
            if let Some(record) = self.records.get(place)
                && let Some((id, value)) = &*lock(record)
            {
                look(id, value);
            }
        }
    }

    /// Copies of all records, as [`Self::for_each`] sees them.
    pub fn iter(&self) -> impl Iterator<Item = (K, V)>
    where
        K: Clone,
        V: Clone,
    {
        let fresh = lock(&self.places).fresh;
        (0..fresh as usize).filter_map(|place| lock(self.records.get(place)?).clone())
    }

    /// Prefetches the cache line that tells whether an id is known.
    #[inline]
    pub(crate) fn prefetch(&self, id: &K) {
        self.index.prefetch(self.tag(id));
    }

    /// Prefetches the places of the next `count` records. Writer only.
    pub(crate) fn prefetch_free(&self, count: usize) {
        let places = lock(&self.places);
        let next = places.free.iter().copied().chain(places.fresh..u32::MAX);
        next.take(count).for_each(|place| self.prefetch_place(place));
    }

    /// Prefetches what a lookup reads after the line of [`Self::prefetch`], which comes first.
    #[inline]
    pub(crate) fn prefetch_record(&self, id: &K) {
        if let Some(place) = self.index.prefetch_further(self.tag(id)) {
            self.prefetch_place(place);
        }
    }

    #[inline]
    fn prefetch_place(&self, place: u32) {
        if let Some(record) = self.records.get(place as usize) {
            prefetch_lines::<_, 2>(std::ptr::from_ref(record));
        }
    }
}

/// The writer's part.
impl<K: Eq + Hash + Clone, V: Clone, S: BuildHasher> Table<K, V, S> {
    /// Adds or replaces a record and returns the old one. Past the bounds of memory, which lie past
    /// every bound of the engine, it adds nothing.
    pub(crate) fn insert(&self, id: K, value: V) -> Option<V> {
        let mut value = Some(value);
        let replaced = self.find(&id, |place, record| {
            self.aside.keep(place as usize, || record.clone());
            let (_, known) = record.as_mut()?;
            value.take().map(|value| std::mem::replace(known, value))
        });
        if let Some(value) = value {
            self.add(id, value);
        }
        replaced.flatten()
    }

    /// Adds a record under an id that has none.
    pub(crate) fn add(&self, id: K, value: V) {
        self.add_at(id, value);
    }

    /// The same. Returns its place, which it keeps until it is removed.
    pub(crate) fn add_at(&self, id: K, value: V) -> u32 {
        let mut places = lock(&self.places);
        let tag = self.tag(&id);
        let place = places.free.pop().unwrap_or(places.fresh);
        let Some(record) = self.records.reach(place as usize) else { return place };
        self.aside.keep(place as usize, || None);
        // Store the record before its entry, so that a reader who finds the entry finds the record.
        *lock(record) = Some((id, value));
        if place == places.fresh {
            places.fresh += 1;
        }
        self.index.insert(&mut places.growth, tag, place);
        place
    }

    /// Adds a record to a table that is being loaded, and returns its place. None is found until
    /// [`Self::index_loaded`], which is much faster than indexing each.
    pub(crate) fn load(&self, id: K, value: V) -> u32 {
        let mut places = lock(&self.places);
        let place = places.fresh;
        if let Some(record) = self.records.reach(place as usize) {
            places.unindexed.push(self.tag(&id));
            *lock(record) = Some((id, value));
            places.fresh += 1;
        }
        place
    }

    pub(crate) fn index_loaded(&self) {
        let mut places = lock(&self.places);
        let tags = std::mem::take(&mut places.unindexed);
        self.index.fill(&mut places.growth, &tags);
    }

    /// Removes a record and returns it.
    pub(crate) fn remove(&self, id: &K) -> Option<V> {
        let (place, (_, value)) = self.find(id, |place, record| {
            self.aside.keep(place as usize, || record.clone());
            Some((place, record.take()?))
        })??;
        let mut places = lock(&self.places);
        self.index.remove(&mut places.growth, self.tag(id), place);
        places.free.push(place);
        Some(value)
    }

    /// Changes a record in place, if there is one.
    pub(crate) fn change<R>(&self, id: &K, change: impl FnOnce(&mut V) -> R) -> Option<R> {
        self.find(id, |place, record| {
            self.aside.keep(place as usize, || record.clone());
            record.as_mut().map(|(_, value)| change(value))
        })?
    }
}

/// The capturing thread's part.
impl<K: Clone, V: Clone, S> Table<K, V, S> {
    /// Calls `each` with every record as of the mark, in no order. Only once for each capture.
    pub(crate) fn captured<E>(
        &self,
        capture: u64,
        mut each: impl FnMut(&K, &V) -> Result<(), E>,
    ) -> Result<(), E> {
        for place in 0..self.aside.end() {
            // Copy it rather than read it under the lock: the writer may wait for this record.
            let now = self.records.get(place).and_then(|record| lock(record).clone());
            let then = self.aside.take(capture, place).unwrap_or(now);
            if let Some((id, value)) = &then {
                each(id, value)?;
            }
        }
        self.aside.finish();
        Ok(())
    }
}

impl<K, V, S> Marked for Table<K, V, S> {
    fn mark(&self, capture: u64) {
        let fresh = lock(&self.places).fresh;
        self.aside.begin(capture, fresh as usize);
    }

    fn unmark(&self) {
        self.aside.finish();
    }
}

impl<K, V, S> std::fmt::Debug for Table<K, V, S> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Table").field("fresh", &lock(&self.places).fresh).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;

    use super::*;
    use proptest::prelude::*;

    fn all(table: &Table<u128, u32>) -> HashMap<u128, u32> {
        let mut seen = HashMap::new();
        table.for_each(|&id, &value| assert_eq!(seen.insert(id, value), None, "{id} twice"));
        seen
    }

    proptest! {
        #[test]
        fn it_agrees_with_a_plain_map(
            steps in proptest::collection::vec((0u128..300, any::<Option<u32>>()), 0..2_000),
        ) {
            let table = Table::<u128, u32>::default();
            let mut model = HashMap::new();
            for (id, value) in steps {
                match value {
                    Some(value) => prop_assert_eq!(table.insert(id, value), model.insert(id, value)),
                    None => prop_assert_eq!(table.remove(&id), model.remove(&id)),
                }
                prop_assert_eq!(table.get(&id), model.get(&id).copied());
                prop_assert_eq!(table.contains(&id), model.contains_key(&id));
                let changed = table.change(&id, |value| *value ^= 1);
                prop_assert_eq!(changed, model.get_mut(&id).map(|value| *value ^= 1));
                prop_assert_eq!(table.len(), model.len());
            }
            prop_assert_eq!(all(&table), model);
        }
    }

    #[test]
    fn the_places_of_removed_records_are_reused() {
        let table = Table::<u128, u32>::default();
        for round in 0..100u128 {
            for id in 0..1_000u128 {
                assert_eq!(table.insert(id << 64 | round, 1), None);
            }
            for id in 0..1_000u128 {
                assert_eq!(table.remove(&(id << 64 | round)), Some(1));
            }
        }
        assert_eq!(lock(&table.places).fresh, 1_000);
        assert!(table.is_empty() && all(&table).is_empty());
    }

    #[test]
    fn readers_see_whole_records_while_the_writer_writes() {
        let table = Table::<u128, (u64, u64)>::default();
        let done = std::sync::atomic::AtomicBool::new(false);
        table.add(u128::MAX, (7, 7));
        std::thread::scope(|scope| {
            for _ in 0..2 {
                scope.spawn(|| {
                    let mut id = 0;
                    while !done.load(std::sync::atomic::Ordering::Relaxed) {
                        id = (id + 1) % 5_000;
                        if let Some(pair) = table.get(&id) {
                            assert_eq!(pair.0, pair.1);
                        }
                        assert_eq!(table.get(&u128::MAX), Some((7, 7)), "always visible");
                    }
                });
            }
            for round in 0..100_000u64 {
                table.insert(u128::from(round % 5_000), (round, round));
                table.remove(&u128::from(round * 7 % 5_000));
            }
            done.store(true, std::sync::atomic::Ordering::Relaxed);
        });
    }
}
