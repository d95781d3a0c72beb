//! Moves records of the registry out of memory, as `archive.rs` moves bookings.
//!
//! **Invariant**: each move writes the key's [`Key::archive_count`]. A transaction that expects that
//! record is outdated if the key was written and archived again since it read the archive.

use std::sync::Arc;

use super::{Reader, Shared, Writer};
use crate::archive::{Item, OldRecord};
use crate::limits::ARCHIVE_MAX;
use crate::refusal::Code;
use crate::registry::{AGENT_QUOTA, ARCHIVE_COUNTS, CAPACITIES, Key, Value, WITHHELD};
use crate::{Event, Outcome, codec};

impl Writer {
    /// Passes over keys without a record in memory. Refuses the tables that apply itself reads.
    pub(crate) fn archive_records(&mut self, keys: &[Key]) -> Outcome {
        let own = [AGENT_QUOTA.table, WITHHELD, CAPACITIES, ARCHIVE_COUNTS];
        if keys.len() > ARCHIVE_MAX as usize || keys.iter().any(|key| own.contains(&key.table)) {
            return Code::Malformed.into();
        }
        for &key in keys {
            let Some(record) = self.shared.registry.get(key) else { continue };
            let old = Arc::new(OldRecord { key, record });
            self.archived.add(&Item::Record(Arc::clone(&old)).bytes());
            // Insert first: readers look in the registry, then here, and must find it.
            self.shared.leaving_records.insert(key, Arc::clone(&old));
            let count = self.shared.count_at(key.archive_count()).saturating_add(1);
            let count = Value { bytes: codec::encode(&count), expires_ms: None };
            self.write_registry(&[(key, None), (key.archive_count(), Some(count))]);
            self.events.push(Event::RecordArchived(old));
        }
        Outcome::Done
    }
}

impl Shared {
    fn count_at(&self, key: Key) -> u64 {
        self.registry.decoded(key).unwrap_or(0)
    }
}

impl Reader {
    /// How many of the archive's items are no bookings.
    #[must_use]
    pub fn old_records_count(&self) -> u64 {
        let ids = self.registry().ids(ARCHIVE_COUNTS, None, usize::MAX).into_iter();
        ids.map(|id| self.count_at(Key { table: ARCHIVE_COUNTS, id })).fold(0, u64::saturating_add)
    }

    /// The archived records that the archive has not confirmed yet.
    #[must_use]
    pub fn leaving_records(&self) -> Vec<Arc<OldRecord>> {
        self.shared.leaving_records.iter().map(|old| Arc::clone(old.value())).collect()
    }

    /// As [`Self::has_left`], for any item.
    pub fn item_has_left(&self, item: &Item) {
        match item {
            Item::Booking(booking) => self.has_left(booking.id),
            Item::Record(old) => {
                _ = self.shared.leaving_records.remove_if(&old.key, |_, it| it == old);
            }
        }
    }
}
