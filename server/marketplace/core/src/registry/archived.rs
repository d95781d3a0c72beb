//! Records that have moved to the archive. They are read on the caller's thread, as cold ones are.
//!
//! **Invariant:** a record that cannot be read is an error, never a missing one.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;

use holdfast_api_types::error::Error;
use holdfast_engine::registry::Record;

use super::{Row, RowId, ids_of};
use crate::App;

impl App {
    /// The ids of a small range, in memory or archived, in order.
    pub fn ids_within<R: Row>(&self, range: &RangeInclusive<u128>) -> Result<Vec<u128>, Error> {
        let after = range.start().checked_sub(1).map(R::Id::from_bits);
        let ids = ids_of::<R>(self.reader(), after).map(RowId::to_bits);
        let mut ids = Vec::from_iter(ids.take_while(|id| range.contains(id)));
        ids.extend(self.old_records(R::TABLE as u8, range)?.into_keys());
        ids.sort_unstable();
        ids.dedup();
        Ok(ids)
    }

    pub(super) fn or_archived<R: Row>(
        &self,
        id: R::Id,
        in_memory: Option<Arc<Record>>,
    ) -> Result<Option<Arc<Record>>, Error> {
        if in_memory.is_some() || !R::IS_ARCHIVED {
            return Ok(in_memory);
        }
        let id = id.to_bits();
        Ok(self.old_records(R::TABLE as u8, &(id..=id))?.remove(&id))
    }

    fn old_records(
        &self,
        table: u8,
        ids: &RangeInclusive<u128>,
    ) -> Result<BTreeMap<u128, Arc<Record>>, Error> {
        self.node().old_records(table, ids).map_err(|error| {
            tracing::error!(
                %error,
                "an old record cannot be read from the archive: a guest or partner got 500 at this \
                 node. Check the disk, and follow the advice in the error"
            );
            Error::Internal
        })
    }
}
