//! Finds records by id, where another table has the records: the catalogue's.
//!
//! An [`Index`] without ids of its own. Whoever looks for a record reads it anyway, and compares the
//! id there: one cache line more than the record's own, and no lock.

use std::hash::{BuildHasher, Hash};

use super::index::{Growth, Index};
use crate::hash::BuildFolded;
use crate::sync::{Mutex, lock};

/// The positions of records, by id.
#[derive(Debug, Default)]
pub struct Ids {
    index: Index,
    growth: Mutex<Growth>,
}

#[allow(clippy::cast_possible_truncation)] // The lower half of the hash.
fn tag(id: &impl Hash) -> u32 {
    BuildFolded::default().hash_one(id) as u32
}

impl Ids {
    /// The first result of `look` for a position that may be this id's. `look` compares the ids.
    #[inline]
    pub fn find<R>(&self, id: &impl Hash, look: impl FnMut(u32) -> Option<R>) -> Option<R> {
        self.index.find(tag(id), look)
    }

    /// Prefetches the cache line that [`Self::find`] reads first.
    pub(crate) fn prefetch(&self, id: &impl Hash) {
        self.index.prefetch(tag(id));
    }

    /// The position that this id most likely has, without reading a record.
    pub(crate) fn guess(&self, id: &impl Hash) -> Option<u32> {
        self.index.prefetch_further(tag(id))
    }

    /// Adds the position of a new record. Writer only.
    pub(crate) fn add(&self, id: &impl Hash, at: u32) {
        self.index.insert(&mut lock(&self.growth), tag(id), at);
    }

    /// Forgets a record, which only a defect could do, to test the check that finds it.
    #[cfg(test)]
    pub(crate) fn plant_lost(&self, id: &impl Hash, at: u32) {
        self.index.remove(&mut lock(&self.growth), tag(id), at);
    }
}
