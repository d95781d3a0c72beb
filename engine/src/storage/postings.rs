//! A secondary index: the ids of the records that have a key, in order.
//!
//! **Invariant**: a reader holds the lock for a bounded number of ids, so the writer waits little.

use std::ops::Bound;

use super::Sorted;
use crate::sync::{Mutex, lock};

/// Ids that are read under the lock.
const AT_ONCE: usize = 256;

#[derive(Debug)]
pub struct Postings<K, I>(Mutex<Sorted<(K, I)>>);

impl<K, I> Default for Postings<K, I> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<K: Ord + Copy, I: Ord + Copy> Postings<K, I> {
    pub fn set(&self, key: K, id: I, is_in: bool) {
        let mut all = lock(&self.0);
        if is_in {
            all.insert((key, id));
        } else {
            all.remove((key, id));
        }
    }

    /// Replaces all entries, much faster than [`Self::set`] adds them.
    pub fn fill(&self, entries: Vec<(K, I)>) {
        *lock(&self.0) = entries.into();
    }

    /// The ids of a key from `first` on. Those that come or go meanwhile may be missed.
    pub fn ids(&self, key: K, first: I) -> impl Iterator<Item = I> {
        let some = move |from: Bound<(K, I)>| -> Vec<I> {
            let all = lock(&self.0);
            let entries = all.starting(from).take_while(|entry| entry.0 == key);
            entries.take(AT_ONCE).map(|entry| entry.1).collect()
        };
        let next = move |ids: &Vec<I>| Some(some(Bound::Excluded((key, *ids.get(AT_ONCE - 1)?))));
        std::iter::successors(Some(some(Bound::Included((key, first)))), next).flatten()
    }
}

#[cfg(all(test, not(holdfast_checked)))]
mod tests {
    use super::*;

    #[test]
    fn a_key_has_its_own_ids_however_many_there_are() {
        let counts = [0, 1, AT_ONCE, AT_ONCE + 1, 3 * AT_ONCE];
        let postings = Postings::default();
        postings.fill(counts.iter().flat_map(|&key| (0..=key).map(move |id| (key, id))).collect());
        for key in counts {
            postings.set(key, key, false);
            assert!(postings.ids(key, 0).eq(0..key) && postings.ids(key, 2).eq(2..key), "{key}");
        }
    }
}
