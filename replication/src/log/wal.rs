//! The only writer of the log's RocksDB: writes a batch, syncs once, then runs the
//! callbacks in order.
//!
//! Entries and votes of all groups take this path. Requests that arrive during a sync go into
//! the next batch.
//!
//! **Invariant**: a callback runs only after the sync that covers its request, and the guard
//! records only what was synced.

#[cfg(holdfast_sim)]
#[path = "wal/task.rs"]
mod driver;
#[cfg(not(holdfast_sim))]
#[path = "wal/thread.rs"]
mod driver;

use std::io;
use std::sync::Arc;

use crossbeam_channel::{Receiver, Sender, bounded};
use driver::Driver;
use openraft::storage::IOFlushed;
use tokio::sync::oneshot;

use super::database::Database;
use super::group::Group;
use super::guard::Guard;
use super::rocks::WriteBatch;
use super::tail::weight;
use super::{keys, record, rocks};
use crate::bug::Bug;
use crate::disk::{DiskFailure, OnDiskFailure};
use crate::limits::{WAL_BYTES_SOFT_MAX, WAL_INLINE_BYTES_MAX, WAL_QUEUE_MAX, WAL_REQUESTS_MAX};
use crate::observer::Observer;
use crate::raft_types::{Entry, LogId, TypeConfig, Vote};

/// Smaller in the simulation, because every start allocates the queue.
const QUEUE_MAX: usize = if cfg!(holdfast_sim) { 1_024 } else { WAL_QUEUE_MAX };

pub(crate) type Done = oneshot::Sender<io::Result<()>>;

pub(crate) enum Request {
    Append {
        group: Arc<Group>,
        entries: Vec<Entry>,
        flushed: IOFlushed<TypeConfig>,
    },
    Vote {
        group: Arc<Group>,
        vote: Vote,
        done: Done,
    },
    /// Not synced and not answered. If it is lost, the next start applies fewer entries at first.
    Committed {
        group: Arc<Group>,
        upto: LogId,
    },
    Truncate {
        group: Arc<Group>,
        after: Option<LogId>,
        done: Done,
    },
    Purge {
        group: Arc<Group>,
        upto: LogId,
        done: Done,
    },
    Stop,
}

pub(crate) struct Wal {
    requests: Sender<Request>,
    driver: Driver,
    /// As in [`LogOptions`](super::LogOptions).
    standalone: bool,
}

impl Wal {
    pub fn start(
        db: Arc<Database>,
        guard: Arc<Guard>,
        on_failure: OnDiskFailure,
        standalone: bool,
        observer: Option<Arc<dyn Observer>>,
    ) -> io::Result<Self> {
        let (requests, inbox) = bounded(QUEUE_MAX);
        let writer =
            Writer { db, guard, on_failure, observer, inbox, failed: None, value: Vec::new() };
        Ok(Self { requests, driver: Driver::start(writer)?, standalone })
    }

    /// Queues `request` for the writer. Fails only if that has stopped.
    pub fn send(&self, request: Request) -> io::Result<()> {
        let is_small =
            |entries: &[Entry]| entries.iter().map(weight).sum::<usize>() <= WAL_INLINE_BYTES_MAX;
        let write: fn(&Driver) = match &request {
            Request::Append { entries, .. } if self.standalone && is_small(entries) => {
                Driver::write_here
            }
            // Written with the next request: a standalone node commits its whole log at a start.
            Request::Committed { .. } if self.standalone => |_| {},
            _ => Driver::wake,
        };
        self.requests.send(request).map_err(|_| stopped())?;
        write(&self.driver);
        Ok(())
    }

    /// Writes all pending requests, then ends the thread.
    pub fn stop(&self) {
        // An error means that the thread has ended already.
        let _ = self.requests.send(Request::Stop);
        self.driver.stop();
    }
}

impl Drop for Wal {
    fn drop(&mut self) {
        self.stop();
    }
}

pub(crate) fn stopped() -> io::Error {
    io::Error::other("the log's writer has stopped")
}

struct Writer {
    db: Arc<Database>,
    guard: Arc<Guard>,
    on_failure: OnDiskFailure,
    observer: Option<Arc<dyn Observer>>,
    inbox: Receiver<Request>,
    /// The first failure. After it nothing is written, and every request fails.
    failed: Option<DiskFailure>,
    /// Buffer for the value that is being encoded.
    value: Vec<u8>,
}

/// Requests that share one write, and the callbacks to run after it.
#[derive(Default)]
struct Round {
    batch: WriteBatch,
    bytes: usize,
    entries: usize,
    needs_sync: bool,
    after: Vec<After>,
    stop: bool,
}

enum After {
    Appended { group: Arc<Group>, last: Option<LogId>, flushed: IOFlushed<TypeConfig> },
    Voted { group: Arc<Group>, vote: Vote, done: Done },
    Done(Done),
}

impl Writer {
    /// Collects the requests that are waiting, up to the limits of one batch.
    fn next_round(&mut self) -> Option<Round> {
        let first = self.inbox.try_recv().ok()?;
        let mut round = Round::default();
        self.take(first, &mut round);
        for _ in 1..WAL_REQUESTS_MAX {
            if round.stop || round.bytes >= WAL_BYTES_SOFT_MAX {
                break;
            }
            let Ok(request) = self.inbox.try_recv() else { break };
            self.take(request, &mut round);
        }
        Some(round)
    }

    fn take(&mut self, request: Request, round: &mut Round) {
        match request {
            Request::Append { group, entries, flushed } => {
                let last = entries.last().map(|entry| entry.log_id);
                for entry in &entries {
                    let key = keys::entry(group.id, entry.log_id.index);
                    record::put_entry(&key, entry, &mut self.value);
                    self.put_value(&group, &key, round);
                    round.bytes += weight(entry);
                }
                round.entries += entries.len();
                round.needs_sync |= last.is_some();
                round.after.push(After::Appended { group, last, flushed });
            }
            Request::Vote { group, vote, done } => {
                let key = keys::vote(group.id);
                record::put_vote(&key, &vote, &mut self.value);
                self.put_value(&group, &key, round);
                round.needs_sync = true;
                round.after.push(After::Voted { group, vote, done });
            }
            Request::Committed { group, upto } => {
                let key = keys::committed(group.id);
                record::put_log_id(&key, &upto, &mut self.value);
                self.put_value(&group, &key, round);
            }
            Request::Truncate { group, after, done } => self.truncate(&group, after, done, round),
            Request::Purge { group, upto, done } => {
                let key = keys::purged(group.id);
                record::put_log_id(&key, &upto, &mut self.value);
                self.put_value(&group, &key, round);
                let from = keys::entry(group.id, 0);
                let to = keys::entry(group.id, upto.index.saturating_add(1));
                round.batch.delete_range(from, to);
                round.needs_sync = true;
                round.after.push(After::Done(done));
            }
            Request::Stop => round.stop = true,
        }
    }

    /// Adds the encoded value to the batch, in the format that its group has in force.
    fn put_value(&mut self, group: &Group, key: &[u8], round: &mut Round) {
        record::convert(group.rules(), key, &mut self.value);
        round.batch.put(key, &self.value);
    }

    /// Writes earlier requests first: their callbacks would raise the guard again after it
    /// was lowered.
    fn truncate(&mut self, group: &Group, after: Option<LogId>, done: Done, round: &mut Round) {
        self.flush(std::mem::take(round));
        if self.failed.is_none()
            && let Err(error) = self.guard.lower(group.id, after)
        {
            self.fail(DiskFailure::Guard(error.to_string()));
        }
        let from = keys::entry(group.id, super::tail::next(after));
        round.batch.delete_range(from.as_slice(), keys::entries_end(group.id).as_slice());
        round.needs_sync = true;
        round.after.push(After::Done(done));
    }

    fn flush(&mut self, round: Round) {
        let Round { batch, entries, needs_sync, after, .. } = round;
        if self.failed.is_none() && !batch.is_empty() {
            let is_synced = needs_sync && !Bug::AcknowledgeBeforeSync.is_back();
            let options = if is_synced { rocks::synced() } else { rocks::unsynced() };
            let observer = self.observer.as_ref().filter(|_| entries > 0);
            let observed = observer.map(|observer| (observer, observer.now()));
            let written = match self.db.get() {
                Some(db) => db.write_opt(batch, &options).map_err(rocks::Error::into_string),
                // Should not happen: the database is closed after this thread has ended. Nothing
                // was written.
                None => Err("the log is closed".to_owned()),
            };
            if let Some((observer, began)) = observed {
                observer.synced(began, entries);
            }
            if let Err(error) = written {
                self.fail(DiskFailure::Log(error));
            }
        }
        for after in after {
            self.tell(after);
        }
    }

    fn tell(&self, after: After) {
        let result = match &self.failed {
            None => Ok(()),
            Some(failure) => Err(io::Error::other(failure.clone())),
        };
        let synced = result.is_ok();
        match after {
            After::Appended { group, last, flushed } => {
                if synced && let Some(last) = last {
                    group.mark_written(last.index);
                    self.guard.note_last(group.id, last);
                }
                flushed.io_completed(result);
            }
            After::Voted { group, vote, done } => {
                if synced {
                    self.guard.note_vote(group.id, vote);
                }
                // The caller may be gone. The vote is stored all the same.
                let _ = done.send(result);
            }
            After::Done(done) => {
                let _ = done.send(result);
            }
        }
    }

    fn fail(&mut self, failure: DiskFailure) {
        (self.on_failure)(&failure);
        self.failed.get_or_insert(failure);
    }
}
