//! A node: the facade of this crate, which the server uses.
//!
//! Starts and stops the tasks of one Raft group, and hides how the log is stored.
//!
//! **Invariant**: when [`Node::open`] returns, the node has applied all entries that it knows to be
//! committed, and a standalone node leads. Its state follows from the log alone.

mod admission;
mod assemble;
pub(crate) mod autopilot;
mod backup_log;
mod copies;
mod failover;
mod feed;
mod fork;
mod forward;
mod freshness;
mod join;
mod leadership;
mod lobby;
pub(crate) mod members;
mod membership;
mod others;
mod questions;
mod raft_log;
mod recover;
mod repair;
mod replay;
mod scrub;
mod snapshots;
mod start;
mod status;
mod submitter;
mod tasks;
#[cfg(test)]
mod tests;
mod verification;
pub(crate) mod versions;

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::io;
use std::ops::RangeInclusive;
use std::sync::Arc;

use holdfast_engine::booking::Booking;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::cold::{Name, Row};
use holdfast_engine::ids::BookingId;
use holdfast_engine::lookup::Lookup;
use holdfast_engine::registry::Record;
use holdfast_engine::{Command, Reader, Ticket};
use openraft::async_runtime::WatchReceiver;
use parking_lot::Mutex;
use tokio::sync::mpsc;

pub use admission::AdmissionDeadline;
pub use backup_log::BackupLog;
pub use feed::{ChangeFeed, ConfirmError};
pub use fork::PendingFork;
pub use freshness::Freshness;
pub use membership::Membership;
pub use questions::{NoAnswer, Question, Questions, Topic};
pub use repair::discard_log;
pub use scrub::{DamagedFile, Pace};
pub use snapshots::{ScanError, Scanned, SnapshotTaker};
pub use start::OpenError;
pub use status::{FatalError, Role, Status, Stuck};
use submitter::Submitter;
pub use verification::Verification;
pub use versions::VersionStatus;

use crate::archive::{Archive, ArchiveError};
use crate::limits::{FOLLOWER_AHEAD_MS_MAX, SHUTDOWN_WAIT_MAX};
use crate::log::Log;
use crate::options::Options;
use crate::replica::Replica;
use crate::runtime::{self, JoinHandle, Runtime};
use crate::submit::{ManySubmission, Submission, SubmitError};

/// A running node. Clones refer to the same node, which runs until [`Node::shutdown`].
///
/// It has what every user needs. The rest is on handles, one for each concern.
#[derive(Clone)]
pub struct Node(Arc<Inner>);

#[allow(unsafe_code, reason = "the compiler would prove this again for every future: ADR 0053")]
const _: () = {
    const fn is_shareable<T: Send + Sync>() {}
    is_shareable::<Arc<Inner>>();
    // SAFETY: its only field is `Send`, as checked above.
    unsafe impl Send for Node {}
    // SAFETY: its only field is `Sync`, as checked above.
    unsafe impl Sync for Node {}
};

struct Inner {
    replica: Arc<Replica>,
    log: Log,
    archive: Arc<Archive>,
    submitter: Submitter,
    membership: Membership,
    freshness: Freshness,
    snapshots: Arc<SnapshotTaker>,
    backup_log: BackupLog,
    verification: Verification,
    change_feed: ChangeFeed,
    questions: Questions,
    alarm: tasks::Alarm,
    tasks: Mutex<Option<Tasks>>,
    runtime: Mutex<Option<Runtime>>,
    /// Held while a scrub writes files of the feed.
    repairing: tokio::sync::Mutex<()>,
}

struct Tasks {
    proposer: JoinHandle<()>,
    completer: JoinHandle<()>,
    others: Vec<JoinHandle<()>>,
    /// Closes when no task is left that answers another node.
    answered: mpsc::Receiver<Infallible>,
}

impl Node {
    /// Opens the log and applies it. When this returns, a standalone node leads; a node of a
    /// cluster may still wait for the others, see [`Node::status`]. With autopilot, a node without
    /// a log first waits until the cluster has given it an id.
    pub async fn open(options: Options) -> Result<Self, OpenError> {
        start::open(options).await
    }

    pub fn reader(&self) -> &Reader {
        &self.0.replica.reader
    }

    /// Log time now, in milliseconds since the Unix epoch. Never less than the applied log time. On
    /// a node that does not lead, at most [`FOLLOWER_AHEAD_MS_MAX`] more than that, whatever its
    /// wall clock says.
    pub fn now_ms(&self) -> LogTimeMs {
        let replica = &self.0.replica;
        let (now, applied) = (replica.clock.now_ms(), replica.applied.at_ms());
        let most = match (replica.in_cluster, replica.leads()) {
            (true, false) => applied.saturating_add(FOLLOWER_AHEAD_MS_MAX),
            _ => u64::MAX,
        };
        LogTimeMs(now.min(most).max(applied))
    }

    /// Queues `command` at once. The future returns its outcome. If it is dropped, the command
    /// still runs and its ticket is still returned.
    pub fn submit(&self, command: Command, ticket: Option<Ticket>) -> Submission {
        self.0.submitter.one(command, ticket)
    }

    /// Like [`Node::submit`], for commands of one principal that share one entry, in order. The
    /// `tickets` are returned with their outcomes. At most
    /// [`MANY_COMMANDS_MAX`](crate::limits::MANY_COMMANDS_MAX) commands and 1 MiB.
    pub fn submit_together(&self, commands: Vec<Command>, tickets: Vec<Ticket>) -> ManySubmission {
        self.0.submitter.together(commands, tickets)
    }

    /// Queues commands that share one entry, in order. Waits until the queue has room for them.
    ///
    /// For streams of bulk changes: calls of one client keep their order, and a slow log slows the
    /// stream down instead of refusing it. At most
    /// [`MANY_COMMANDS_MAX`](crate::limits::MANY_COMMANDS_MAX) commands and 1 MiB.
    pub async fn submit_many(&self, commands: Vec<Command>) -> Result<ManySubmission, SubmitError> {
        self.0.submitter.many(commands).await
    }

    /// Submits a command again after [`SubmitError::NotLeader`]. A leader refuses commands while it
    /// transfers leadership; this call waits for the next one.
    pub fn resubmit(&self, command: Command) -> Submission {
        self.0.submitter.again(command)
    }

    /// Whether this node has a cluster configuration, even if it is the only member so far.
    pub fn in_cluster(&self) -> bool {
        self.0.replica.in_cluster
    }

    /// Whether this node leads and is ready to take commands.
    pub fn leads(&self) -> bool {
        self.0.replica.leads()
    }

    /// A booking that has left memory, as it was then. Ask the reader first and this second: then
    /// every booking is found in one of the two. Reads the disk.
    pub async fn archived(&self, id: BookingId) -> Result<Option<Arc<Booking>>, ArchiveError> {
        let archive = self.0.archive.clone();
        if let Some(booking) = archive.leaving(id) {
            return Ok(Some(booking));
        }
        let read = runtime::spawn_blocking(move || archive.get(id)).await;
        read.unwrap_or(Err(ArchiveError::Closed))
    }

    /// As [`Self::archived`], on a thread that may block.
    pub fn archived_blocking(&self, id: BookingId) -> Result<Option<Arc<Booking>>, ArchiveError> {
        self.0.archive.leaving(id).map_or_else(|| self.0.archive.get(id), |it| Ok(Some(it)))
    }

    /// Visits every booking that the archive has written. Reads all of it, and blocks.
    pub fn for_each_archived(
        &self,
        mut visit: impl FnMut(Arc<Booking>),
    ) -> Result<(), ArchiveError> {
        self.0
            .archive
            .for_each(u64::MAX, |kept| kept.booking().map(|it| it.into_iter().for_each(&mut visit)))
    }

    /// Visits the bookings of a lookup, in memory or archived. One may come twice. Blocks.
    pub fn look_up_bookings(
        &self,
        lookup: Lookup,
        mut visit: impl FnMut(Arc<Booking>),
    ) -> Result<(), ArchiveError> {
        // In the direction in which bookings move, so that none is missed.
        self.reader().look_up_bookings(lookup, &mut visit);
        self.0.archive.look_up(lookup, visit)
    }

    /// The archived records of a table in a range of ids, which the caller keeps small. Ask the
    /// registry first and this second. Blocks.
    pub fn old_records(
        &self,
        table: u8,
        ids: &RangeInclusive<u128>,
    ) -> Result<BTreeMap<u128, Arc<Record>>, ArchiveError> {
        self.0.archive.old_records(table, ids)
    }

    /// A cold record, with the number of its block. Ask the reader first and this second. Blocks
    /// while one block of a file is read, but only for a name that the index has.
    pub fn cold_row(&self, name: Name) -> io::Result<Option<(u64, Row)>> {
        let Some(block) = self.reader().cold_block(name) else { return Ok(None) };
        let row = match self.reader().cold_row(block, name) {
            None => self.0.snapshots.files.read_cold(block, name)?,
            row => row,
        };
        Ok(row.map(|row| (block, row)))
    }

    /// The members of the group, and changes to them.
    pub fn membership(&self) -> &Membership {
        &self.0.membership
    }

    /// How old this node's state may be, and linearizable reads.
    pub fn freshness(&self) -> &Freshness {
        &self.0.freshness
    }

    /// This node's snapshots.
    pub fn snapshots(&self) -> &SnapshotTaker {
        &self.0.snapshots
    }

    /// Takes the next step to remove the entries up to `index`, and the snapshots before it, from
    /// this node's files. Call it with pauses until it returns `true`: it takes two snapshots with
    /// an entry between them, and waits until the backup has those entries.
    pub async fn purge(&self, index: u64) -> io::Result<bool> {
        if !self.0.snapshots.purge_up_to(index).await.map_err(io::Error::other)? {
            return Ok(false);
        }
        let node = self.clone();
        let scrubbed = runtime::spawn_blocking(move || {
            node.0.snapshots.files.remove_before(index)?;
            node.0.log.compact().map_err(io::Error::other)
        });
        scrubbed.await.unwrap_or_else(|_| Err(io::Error::other("scrubbing the log panicked")))
    }

    /// The log, for a backup.
    pub fn backup_log(&self) -> &BackupLog {
        &self.0.backup_log
    }

    /// Checks of the state and the log.
    pub fn verification(&self) -> &Verification {
        &self.0.verification
    }

    /// What happened, for other systems.
    pub fn change_feed(&self) -> &ChangeFeed {
        &self.0.change_feed
    }

    /// Questions between nodes.
    pub fn questions(&self) -> &Questions {
        &self.0.questions
    }

    pub fn status(&self) -> Status {
        status::status(self)
    }

    /// Resolves when this node cannot continue. The process must then end.
    pub async fn fatal(&self) -> FatalError {
        tokio::select! {
            biased;
            fatal = self.0.alarm.raised() => fatal,
            fatal = self.core_ended() => self.suspect_log_after(fatal),
        }
    }

    async fn core_ended(&self) -> FatalError {
        let metrics = self.0.replica.raft.metrics();
        // `metrics` changes with every entry. `server_metrics` changes rarely, and ends with
        // the core too.
        let mut changes = self.0.replica.raft.server_metrics();
        loop {
            if let Err(fatal) = &metrics.borrow_watched().running_state {
                return FatalError::Raft(fatal.to_string());
            }
            if changes.changed().await.is_err() {
                let ended = &metrics.borrow_watched().running_state;
                return match ended {
                    Err(fatal) => FatalError::Raft(fatal.to_string()),
                    Ok(()) => FatalError::Stopped,
                };
            }
        }
    }

    /// Refuses new commands, finishes those in flight, and closes the log. A second call
    /// does nothing.
    pub async fn shutdown(&self) {
        let Some(mut tasks) = self.0.tasks.lock().take() else { return };
        self.0.replica.queue.close();
        let in_flight = async {
            // Both end once the queue is closed and empty. An error means that one panicked.
            let _ = tasks.proposer.await;
            let _ = tasks.completer.await;
        };
        tokio::select! {
            biased;
            () = in_flight => {}
            () = self.0.replica.time.sleep(SHUTDOWN_WAIT_MAX) => {
                tracing::warn!(
                    "stopping with commands still in flight: guests and partners get no outcome, \
                     and must repeat them with the same key. Check the disk and the other members \
                     if this happens at every stop"
                );
            }
        }
        // End everything that calls openraft before openraft itself, or its end would look
        // like a failure.
        self.0.replica.read_index.close();
        self.0.replica.peers.stop();
        for task in &tasks.others {
            task.abort();
        }
        for task in tasks.others {
            // It was aborted, or had ended before.
            let _ = task.await;
        }
        // The listener's end aborts its connections and their calls, but does not wait for them.
        tasks.answered.recv().await;
        if let Err(error) = self.0.replica.raft.shutdown().await {
            tracing::error!(
                %error,
                "Raft did not stop cleanly: the next start recovers from the log. Guests are not \
                 affected. Report it if it happens again"
            );
        }
        let node = self.clone();
        let close = move || {
            if let Err(error) = node.0.archive.close() {
                tracing::error!(
                    %error,
                    "the archive did not close cleanly: the next start recovers it. Guests are \
                     not affected. Check the disk"
                );
            }
            node.0.snapshots.files.close_cold();
            node.0.change_feed.feed.close();
            node.0.log.close()
        };
        let closed = runtime::spawn_blocking(close).await;
        match closed {
            Ok(Ok(())) => tracing::info!("the log is closed"),
            Ok(Err(error)) => tracing::error!(
                %error,
                "the log did not close cleanly: the next start recovers it. Guests are not \
                 affected. Check the disk"
            ),
            Err(error) => tracing::error!(
                %error,
                "closing the log panicked, which is a bug: the next start recovers it. Guests are \
                 not affected. Report it"
            ),
        }
        drop(self.0.runtime.lock().take());
    }
}
