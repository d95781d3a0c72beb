//! The one writer of the archive. It writes the queued steps in one batch, and only then removes
//! their bookings from memory.
//!
//! **Invariant**: a record is readable here before the state drops it. After a failed write nothing
//! more is written, and no booking leaves memory.

#[cfg(holdfast_sim)]
#[path = "writer/inline.rs"]
mod driver;
#[cfg(not(holdfast_sim))]
#[path = "writer/thread.rs"]
mod driver;

use std::io;
use std::sync::Arc;

pub(super) use driver::Writer;
use holdfast_engine::Reader;
use holdfast_engine::archive::Item;

use super::record::{self, Key};
use crate::GroupId;
use crate::disk::{DiskFailure, OnDiskFailure};
use crate::log::Database;
use crate::log::rocks::{self, WriteBatch};

/// Does the writer's work.
struct End {
    db: Arc<Database>,
    group: GroupId,
    reader: Reader,
    on_failure: OnDiskFailure,
    failed: Option<DiskFailure>,
}

/// Archiving steps that are written in one batch.
#[derive(Default)]
struct Round {
    batch: WriteBatch,
    items: Vec<Item>,
    steps: usize,
}

impl End {
    fn new(db: Arc<Database>, group: GroupId, reader: Reader, on_failure: OnDiskFailure) -> Self {
        Self { db, group, reader, on_failure, failed: None }
    }

    /// `value` is a buffer that is reused.
    fn add(&self, round: &mut Round, index: u64, items: Vec<Item>, value: &mut Vec<u8>) {
        for item in &items {
            let key = Key { group: self.group, id: item.id() };
            record::put(key, index, &item.bytes(), value);
            round.batch.put(key.bytes(), &value);
            super::index::put(&mut round.batch, self.group, index, item);
        }
        round.items.extend(items);
        round.steps += 1;
    }

    fn write(&mut self, round: Round) {
        let Round { batch, items, .. } = round;
        if self.failed.is_some() || items.is_empty() {
            return;
        }
        let written = match self.db.get() {
            Some(db) => db.write_opt(batch, &rocks::unsynced()).map_err(rocks::Error::into_string),
            // Cannot happen: the database is closed after this thread has ended.
            None => Err("the archive is closed".to_owned()),
        };
        match written {
            Ok(()) => items.iter().for_each(|item| self.reader.item_has_left(item)),
            Err(error) => self.fail(error),
        }
    }

    fn sync(&mut self) -> io::Result<()> {
        if self.failed.is_none() {
            let synced = self.db.get().map_or(Ok(()), |db| db.flush_wal(true));
            if let Err(error) = synced {
                self.fail(error.into_string());
            }
        }
        match &self.failed {
            None => Ok(()),
            Some(failure) => Err(io::Error::other(failure.clone())),
        }
    }

    fn fail(&mut self, error: String) {
        let failure = DiskFailure::Archive(error);
        (self.on_failure)(&failure);
        self.failed.get_or_insert(failure);
    }
}
