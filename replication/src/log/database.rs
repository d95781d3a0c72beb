//! A RocksDB handle that can be closed while others still hold a reference to it, so that its files
//! are freed at once.

use parking_lot::{MappedRwLockReadGuard, RwLock, RwLockReadGuard};

use super::rocks::{DB, Error};
use crate::limits::LOG_REOPEN_WAIT_MAX;

pub(crate) struct Database(RwLock<Option<DB>>);

impl Database {
    pub fn new(db: DB) -> Self {
        Self(RwLock::new(Some(db)))
    }

    /// The database, or `None` if it is closed. It stays open while the returned guard exists.
    pub fn get(&self) -> Option<MappedRwLockReadGuard<'_, DB>> {
        RwLockReadGuard::try_map(self.0.read(), Option::as_ref).ok()
    }

    /// Flushes and closes the database, and opens it again; its users wait meanwhile. Returns
    /// `false` if it is closed, or if a long read uses it. If `open` fails, it stays closed.
    pub fn reopen(&self, open: impl FnOnce() -> Result<DB, Error>) -> Result<bool, Error> {
        let Some(mut slot) = self.0.try_write_for(LOG_REOPEN_WAIT_MAX) else { return Ok(false) };
        let Some(db) = slot.as_ref() else { return Ok(false) };
        // Then nothing depends on the recovery of a recycled WAL file.
        db.flush()?;
        *slot = None;
        *slot = Some(open()?);
        Ok(true)
    }

    pub fn close(&self) {
        drop(self.0.write().take());
    }
}
