//! The engine as openraft's state machine. It applies entries in log order and gives the outcomes
//! to those who wait for them. Snapshots are taken beside it and installed by a start; openraft
//! knows only their place in the log and their files.
//!
//! **Invariant**: every entry is applied exactly once, in order, and nobody learns its outcome
//! before.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

use futures_util::{Stream, StreamExt};
use holdfast_engine::archive::Archived;
use holdfast_engine::digest::Digest;
use holdfast_engine::event::Position;
use holdfast_engine::{Code, Event, Outcome, Reader, Rules, Verb, Writer};
use openraft::storage::{EntryResponder, RaftStateMachine};
use openraft::{OptionalSend, RaftSnapshotBuilder};

use crate::applied::{AppliedLog, Recent};
use crate::archive::Archive;
use crate::feed::Feed;
use crate::limits::APPLY_COMMANDS_PER_TURN;
use crate::observer::Observer;
use crate::raft_types::{
    Entry, EntryPayload, LogId, Reply, Snapshot, SnapshotFile, SnapshotMeta, StoredMembership,
    TypeConfig,
};
use crate::roster::Roster;
use crate::runtime;
use crate::snapshots::{Marked, SnapshotError, Snapshots};

/// What one applied entry did, for code that follows the log, such as live streams.
#[derive(Debug)]
pub struct AppliedEntry<'a> {
    pub index: u64,
    pub at_ms: u64,
    pub events: &'a [Event],
}

/// Called on the applying thread with each entry that has events, in log order. It must be quick.
pub type Follower = Box<dyn FnMut(&AppliedEntry<'_>) + Send + Sync>;

/// The handle of a group's Raft, with which its log is written and its members are changed.
pub(crate) type Raft = openraft::Raft<TypeConfig, StateMachine>;

pub(crate) struct StateMachine {
    writer: Writer,
    reader: Option<Reader>,
    applied: Arc<AppliedLog>,
    follower: Option<Follower>,
    observer: Option<Arc<dyn Observer>>,
    recent: Arc<Recent>,
    archive: Option<Arc<Archive>>,
    feed: Option<Arc<Feed>>,
    snapshots: Option<Arc<Snapshots>>,
    last: Option<LogId>,
    roster: Roster,
    outcomes: Vec<Outcome>,
    events: Vec<Event>,
    /// How often the writer found damage for which an alarm was raised.
    damage_told: u64,
}

impl StateMachine {
    pub fn new(writer: Writer, applied: Arc<AppliedLog>, follower: Option<Follower>) -> Self {
        applied.set_live_holds(writer.live_holds());
        Self {
            writer,
            reader: None,
            applied,
            follower,
            observer: None,
            recent: Arc::default(),
            archive: None,
            feed: None,
            snapshots: None,
            last: None,
            roster: Roster::default(),
            outcomes: Vec::new(),
            events: Vec::new(),
            damage_told: 0,
        }
    }

    /// Continues after the entry `last`, because the state is that of a snapshot.
    #[must_use]
    pub fn after(mut self, last: LogId, roster: Roster) -> Self {
        (self.last, self.roster) = (Some(last), roster);
        self
    }

    pub fn roster(&self) -> &Roster {
        &self.roster
    }

    /// Sets the reader of this state, whose rules choose the format of snapshots.
    #[must_use]
    pub fn with_reader(mut self, reader: Reader) -> Self {
        self.reader = Some(reader);
        self
    }

    /// Sets where archived bookings go. Without an archive they stay in memory.
    #[must_use]
    pub fn with_archive(mut self, archive: Arc<Archive>) -> Self {
        self.archive = Some(archive);
        self
    }

    /// Records every applied entry in the change feed.
    #[must_use]
    pub fn with_feed(mut self, feed: Arc<Feed>) -> Self {
        self.feed = Some(feed);
        self
    }

    /// Sets where openraft finds this node's snapshots. Without it, there are none.
    #[must_use]
    pub fn with_snapshots(mut self, snapshots: Arc<Snapshots>) -> Self {
        self.snapshots = Some(snapshots);
        self
    }

    /// Reports every entry that is applied from now on.
    #[must_use]
    pub fn with_observer(mut self, observer: Option<Arc<dyn Observer>>) -> Self {
        self.observer = observer;
        self
    }

    fn current(&self) -> Option<Snapshot> {
        let (meta, snapshot) = self.snapshots.as_ref()?.current()?;
        Some(Snapshot { meta, snapshot })
    }

    /// The index of the last applied entry, and what was archived up to it.
    pub fn archived(&self) -> (Option<u64>, Archived) {
        (self.last.map(|last| last.index), self.writer.archived())
    }

    /// Applies one entry and returns how many commands it had. With `keep_recent`, its outcomes are
    /// kept for those who forwarded the commands; otherwise they are in `self.outcomes` afterwards.
    pub fn apply_entry(&mut self, entry: &Entry, keep_recent: bool) -> io::Result<usize> {
        self.outcomes.clear();
        let index = entry.log_id.index;
        let mut stamp = None;
        match &entry.payload {
            EntryPayload::Blank => self.writer.skip(index),
            EntryPayload::Membership(membership) => {
                self.writer.skip(index);
                let membership = StoredMembership::new(Some(entry.log_id), membership.clone());
                self.roster.change(membership);
            }
            EntryPayload::Normal(payload) => {
                let began = self.observer.as_ref().map(|observer| observer.now());
                let stored = payload.stored().map_err(|error| {
                    // Its checksum was right, so this build cannot read what another one wrote.
                    let text = format!("entry {index} cannot be decoded: {error}");
                    io::Error::new(io::ErrorKind::InvalidData, text)
                })?;
                let batch = &stored.batch;
                self.events.clear();
                self.writer.apply_stored(index, stored, &mut self.outcomes, &mut self.events);
                if let Some(lacking) = self.writer.lacking() {
                    // Stop before anybody learns an outcome, because other builds would get a
                    // different state.
                    let text = format!("entry {index}: {lacking}");
                    return Err(io::Error::new(io::ErrorKind::Unsupported, text));
                }
                stamp = Some(batch.at_ms.0);
                self.applied.count_bytes(payload.bytes().len());
                self.applied.set_live_holds(self.writer.live_holds());
                if batch
                    .commands
                    .iter()
                    .any(|it| matches!(it.verb, Verb::Hold(_) | Verb::Confirm(_)))
                {
                    self.applied.note_sale(batch.at_ms.0);
                }
                self.raise_alarms(index);
                if let Some(archive) = &self.archive {
                    archive.keep(index, &self.events)?;
                }
                for generation in self.writer.take_generations() {
                    if let Some(snapshots) = &self.snapshots {
                        snapshots.keep_cold(generation)?;
                    }
                }
                self.follow(index, batch.at_ms.0);
                if let Some(feed) = &self.feed {
                    // Last, because it takes the events.
                    feed.record(index, payload, &mut self.events, self.writer.event_ends())?;
                }
                if let Some((observer, began)) = self.observer.as_ref().zip(began) {
                    observer.applied(began, index, &batch.commands);
                }
            }
        }
        #[cfg(all(test, holdfast_sim))]
        crate::sim::witness::applied(
            entry,
            &self.outcomes,
            &self.writer,
            self.archive.as_deref().map(Archive::reader),
        );
        self.last = Some(entry.log_id);
        let commands = self.outcomes.len();
        if keep_recent && commands > 0 {
            // Before the index is published, so that those who wait for it find them.
            self.recent.keep(index, std::mem::take(&mut self.outcomes));
        }
        self.applied.advance(index, stamp);
        Ok(commands)
    }

    /// The last applied entry.
    pub fn last(&self) -> Option<LogId> {
        self.last
    }

    /// The position that each reader of the change feed has confirmed.
    pub fn feed_readers(&self) -> BTreeMap<String, Position> {
        self.writer.feed_readers().clone()
    }

    /// The highest id that any member ever had, as of the applied entries.
    pub fn highest_member(&self) -> u64 {
        self.roster.highest()
    }

    /// Begins to capture the state after the last applied entry.
    pub fn mark(&mut self) -> Result<Marked, SnapshotError> {
        let last = self.last.ok_or(SnapshotError::Nothing)?;
        let capture = self.writer.capture().ok_or(SnapshotError::Running)?;
        #[cfg(all(test, holdfast_sim))]
        crate::sim::witness::marked(last, &self.writer);
        let roster = self.roster.clone();
        // The snapshot contains the changes that the slowest reader still needs.
        let feed_from = self.writer.feed_readers().values().min().copied();
        Ok(Marked {
            capture,
            last,
            roster,
            at_ms: self.applied.at_ms(),
            feed_from,
            archived: self.writer.archived(),
            generations: self.writer.generations(),
            rules: self.reader.as_ref().map_or(Rules::BASE, |state| state.rules()),
        })
    }

    /// The outcomes of commands that were not proposed here.
    pub fn recent(&self) -> Arc<Recent> {
        self.recent.clone()
    }

    /// The index of the last applied entry, and the digest of the state after it.
    pub fn digest(&self) -> (u64, Digest) {
        (self.last.map_or(0, |last| last.index), self.writer.digest())
    }

    /// Raises alarms for an inconsistent state, on every node and at every replay, not only where a
    /// client would see the refusal.
    fn raise_alarms(&mut self, index: u64) {
        for (ordinal, outcome) in self.outcomes.iter().enumerate() {
            if matches!(outcome, Outcome::Refused(refusal) if refusal.code == Code::Invariant) {
                tracing::error!(
                    index,
                    ordinal,
                    "a command found an inconsistent state and was refused, which is a bug or \
                     damaged memory. A guest's request may have failed. Keep the log, run \
                     `holdfast admin verify` and report it"
                );
                self.applied.count_invariant_refusal();
            }
        }
        let damage = self.writer.damage();
        for _ in self.damage_told..damage {
            tracing::error!(
                index,
                "a room counter would have fallen below zero: the state is inconsistent, by a bug \
                 or damaged memory. Guests may see wrong availability. Keep the log, run \
                 `holdfast admin verify` and report it"
            );
            self.applied.count_invariant_refusal();
        }
        self.damage_told = damage;
    }

    fn follow(&mut self, index: u64, at_ms: u64) {
        if let Some(follower) = &mut self.follower
            && !self.events.is_empty()
        {
            follower(&AppliedEntry { index, at_ms, events: &self.events });
        }
    }
}

impl RaftStateMachine<TypeConfig> for StateMachine {
    type SnapshotData = SnapshotFile;
    type SnapshotBuilder = Written;

    async fn applied_state(&mut self) -> Result<(Option<LogId>, StoredMembership), io::Error> {
        Ok((self.last, self.roster.membership().clone()))
    }

    async fn apply<Strm>(&mut self, mut entries: Strm) -> Result<(), io::Error>
    where
        Strm: Stream<Item = Result<EntryResponder<TypeConfig>, io::Error>> + Unpin + OptionalSend,
    {
        let mut commands = 0;
        while let Some(item) = entries.next().await {
            let (entry, responder) = item?;
            commands += self.apply_entry(&entry, responder.is_none())?.max(1);
            if let Some(responder) = responder {
                responder.send(Reply { outcomes: std::mem::take(&mut self.outcomes) });
            }
            // Those who were just answered may need this thread.
            if commands >= APPLY_COMMANDS_PER_TURN {
                commands = 0;
                runtime::yield_now().await;
            }
        }
        Ok(())
    }

    async fn try_create_snapshot_builder(&mut self, _force: bool) -> Option<Written> {
        self.current().map(|snapshot| Written(Some(snapshot)))
    }

    async fn get_snapshot_builder(&mut self) -> Written {
        Written(self.current())
    }

    /// Never called by openraft: readers hold the current state, so it cannot be replaced, and only
    /// a start installs a received snapshot.
    async fn install_snapshot(
        &mut self,
        _meta: &SnapshotMeta,
        _snapshot: SnapshotFile,
    ) -> Result<(), io::Error> {
        let text = "a snapshot is taken in by a start alone";
        Err(io::Error::new(io::ErrorKind::Unsupported, text))
    }

    /// The snapshot to send to a node that needs one.
    async fn get_current_snapshot(&mut self) -> Result<Option<Snapshot>, io::Error> {
        let to_send = self.snapshots.as_ref().and_then(|snapshots| snapshots.to_send());
        Ok(to_send.map(|(meta, snapshot)| Snapshot { meta, snapshot }))
    }
}

/// What openraft takes for the building of a snapshot. It only returns the newest one, which is on
/// disk already. So if the disk fails, the snapshot fails, and not the node.
#[derive(Debug)]
pub(crate) struct Written(Option<Snapshot>);

impl RaftSnapshotBuilder<TypeConfig> for Written {
    type SnapshotData = SnapshotFile;

    async fn build_snapshot(&mut self) -> Result<Snapshot, io::Error> {
        let none = || io::Error::new(io::ErrorKind::NotFound, "no snapshot was written yet");
        self.0.take().ok_or_else(none)
    }
}
