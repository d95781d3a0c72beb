//! The archive's newest records in the order in which they were archived, for snapshots.
//!
//! The database is sorted by id. So the positions of records that no segment contains yet are kept
//! in memory: the first snapshot of a process finds them by a scan, and apply adds later ones.

use holdfast_snapshot::ArchivePosition;
use parking_lot::Mutex;

use super::record::{Kept, Key};
use super::{Archive, ArchiveError, storage};

#[derive(Default)]
pub(super) struct Order {
    /// Archived since the last snapshot. Apply takes only this lock.
    added: Mutex<Vec<ArchivePosition>>,
    known: Mutex<Option<Known>>,
}

/// Together with [`Order::added`], the positions of all records after `after`.
struct Known {
    after: Option<ArchivePosition>,
    sorted: Vec<ArchivePosition>,
}

impl Order {
    pub fn add(&self, positions: impl Iterator<Item = ArchivePosition>) {
        self.added.lock().extend(positions);
    }
}

impl Archive {
    /// Visits, in order, the records after a position that were archived at `through` or before.
    /// Scans the whole archive only the first time, or if `after` goes back. Blocks.
    pub fn in_order<E: From<ArchiveError>>(
        &self,
        after: Option<ArchivePosition>,
        through: u64,
        mut visit: impl FnMut(Kept<'_>) -> Result<(), E>,
    ) -> Result<(), E> {
        let mut known = self.order.known.lock();
        let mut sorted = match known.take() {
            Some(known) if known.after <= after => known.sorted,
            _ => self.scan(after)?,
        };
        let added = std::mem::take(&mut *self.order.added.lock());
        sorted.extend(added);
        sorted.retain(|position| Some(*position) > after);
        sorted.sort_unstable();
        sorted.dedup();
        sorted.shrink_to_fit();
        let sorted = &known.insert(Known { after, sorted }).sorted;
        for (_, id) in sorted.iter().take_while(|(index, _)| *index <= through) {
            let key = Key { group: self.group, id: *id };
            let db = self.db.get().ok_or(ArchiveError::Closed)?;
            let value = db.get_pinned(key.bytes()).map_err(storage)?;
            // A missing record is reported as damaged.
            visit(Kept::read(key, value.as_deref().unwrap_or_default())?)?;
        }
        Ok(())
    }

    fn scan(&self, after: Option<ArchivePosition>) -> Result<Vec<ArchivePosition>, ArchiveError> {
        let mut found = Vec::new();
        self.for_each(u64::MAX, |kept| {
            found.extend(Some(kept.position()).filter(|position| Some(*position) > after));
            Ok::<_, ArchiveError>(())
        })?;
        Ok(found)
    }
}
