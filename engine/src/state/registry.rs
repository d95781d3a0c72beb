//! The records of the registry, their order, and their expiry.
//!
//! One record is read without a lock on the others. **Invariant**: the writer holds the lock of the
//! order for all writes of a transaction, so whoever takes it sees all of them or none.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::RandomState;
use std::ops::Bound;
use std::sync::Arc;

use super::{Shared, Writer};
use crate::civil::LogTimeMs;
use crate::codec;
use crate::limits::FORGET_MAX;
use crate::registry::{Key, Record, Value, Version, WITHHELD};
use crate::storage::Table;
use crate::sync::{Mutex, lock};

/// The registry as readers see it.
#[derive(Debug, Default)]
pub struct Registry {
    pub(crate) records: Table<Key, Arc<Record>, RandomState>,
    order: Mutex<Order>,
    /// The ids of [`WITHHELD`]. Every hold asks, and so small a table stays in the processor's cache.
    pub(crate) withheld: Table<u128, ()>,
}

/// Derived from the records.
#[derive(Debug, Default)]
struct Order {
    ids: BTreeMap<u8, BTreeSet<u128>>,
    expiries: BTreeSet<(LogTimeMs, Key)>,
}

impl Registry {
    /// The record, even if it has expired and is not removed yet.
    #[must_use]
    pub fn get(&self, key: Key) -> Option<Arc<Record>> {
        self.records.get(&key)
    }

    #[must_use]
    pub fn version(&self, key: Key) -> Option<Version> {
        self.records.look(&key, |record| record.version)
    }

    /// The value of a record that apply itself reads; `None` if there is none of this type.
    pub(crate) fn decoded<T: codec::Decode<()>>(&self, key: Key) -> Option<T> {
        codec::decode(&self.get(key)?.value.bytes).ok()
    }

    /// Whether these records have these versions between two transactions; `None` is no record.
    #[must_use]
    pub fn has_versions(&self, expected: &[(Key, Option<Version>)]) -> bool {
        let _between = lock(&self.order);
        expected.iter().all(|&(key, version)| self.version(key) == version)
    }

    /// The first `limit` ids of a table after `after`. Keep it small: transactions wait meanwhile.
    #[must_use]
    pub fn ids(&self, table: u8, after: Option<u128>, limit: usize) -> Vec<u128> {
        let range = (after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded);
        let first = |ids: &BTreeSet<u128>| ids.range(range).take(limit).copied().collect();
        lock(&self.order).ids.get(&table).map(first).unwrap_or_default()
    }

    /// The number of records in a table.
    #[must_use]
    pub fn count(&self, table: u8) -> usize {
        lock(&self.order).ids.get(&table).map_or(0, BTreeSet::len)
    }

    /// Stores or removes records. Writer only.
    pub(super) fn write(&self, writes: impl IntoIterator<Item = (Key, Option<Record>)>) {
        let mut order = lock(&self.order);
        for (key, record) in writes {
            let expiry = |record: &Record| record.value.expires_ms.map(|at| (at, key));
            let expires = record.as_ref().and_then(expiry);
            if key.table == WITHHELD {
                _ = if record.is_some() {
                    self.withheld.insert(key.id, ())
                } else {
                    self.withheld.remove(&key.id)
                };
            }
            let ids = order.ids.entry(key.table).or_default();
            let before = if let Some(record) = record {
                ids.insert(key.id);
                self.records.insert(key, Arc::new(record))
            } else {
                ids.remove(&key.id);
                self.records.remove(&key)
            };
            if let Some(stale) = before.as_deref().and_then(expiry) {
                order.expiries.remove(&stale);
            }
            order.expiries.extend(expires);
        }
    }

    /// Removes a bounded number of expired records; returns how many.
    pub(super) fn forget(&self, now_ms: LogTimeMs) -> u32 {
        let due: Vec<Key> = {
            let order = lock(&self.order);
            let due = order.expiries.iter().take_while(|(at, _)| *at <= now_ms);
            due.take(FORGET_MAX as usize).map(|(_, key)| *key).collect()
        };
        self.write(due.iter().map(|key| (*key, None)));
        u32::try_from(due.len()).unwrap_or(FORGET_MAX)
    }
}

impl Shared {
    #[must_use]
    pub const fn registry(&self) -> &Registry {
        &self.registry
    }
}

impl Writer {
    /// Writes records with the version of the current command.
    pub(crate) fn write_registry(&self, writes: &[(Key, Option<Value>)]) {
        let version = Version { index: self.index, command: self.ends.len() as u64 };
        let record = |value| Record { version, value };
        self.shared.registry.write(writes.iter().cloned().map(|(key, it)| (key, it.map(record))));
    }
}
