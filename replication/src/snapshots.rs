//! The snapshots of a node. They are written while apply continues, two are kept, and a start loads
//! the newest valid one.
//!
//! Decides what a snapshot contains besides the state (archive, change feed, position in the log),
//! and which one is valid. `node::snapshots` decides when to take one. `holdfast-snapshot` defines the file format.
//!
//! **Invariant**: a snapshot and the rest of the log give the same state as the whole log.

pub(crate) mod begin;
mod cold;
mod damage;
pub(crate) mod head;
pub(crate) mod incoming;
mod install;
mod pace;
mod segments;
mod sending;

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use holdfast_engine::archive::Archived;
use holdfast_engine::cold::Generations;
use holdfast_engine::digest::Digest;
use holdfast_engine::state::Capture;
use holdfast_engine::{Able, Rules};
use holdfast_snapshot::feed::Position;
use holdfast_snapshot::limits::SNAPSHOTS_KEPT;
use holdfast_snapshot::{ArchiveSegment, LoadError, Loaded, Meta, Shelf, Summary, WriteError};
use parking_lot::Mutex;

use crate::GroupId;
use crate::archive::{Archive, ArchiveError};
use crate::clock::TimeSource;
use crate::feed::{Feed, FeedError};
use crate::raft_types::{LogId, SnapshotFile, SnapshotMeta, StoredMembership};
use crate::roster::Roster;
use crate::runtime::{FILES, watch};
pub(crate) use begin::{Begin, of_a_later_build};
use cold::ColdFiles;
use head::Head;
pub(crate) use sending::Progress;
use sending::Sending;

/// A snapshot that was written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SnapshotTaken {
    /// The last entry in it.
    pub index: u64,
    /// Size of the file.
    pub bytes: u64,
    /// Time until it was on disk.
    pub took: Duration,
}

/// The newest snapshot that this node has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SnapshotStatus {
    /// The last entry in it.
    pub index: u64,
    pub bytes: u64,
    /// Time since it was on disk, or since the start if that loaded it.
    pub age: Duration,
}

/// Why no snapshot was written.
#[derive(Debug, thiserror::Error)]
pub enum SnapshotError {
    #[error("a snapshot is being written already")]
    Running,
    #[error("nothing is applied yet")]
    Nothing,
    #[error("the snapshot cannot be written: {0}")]
    Write(#[from] WriteError),
    #[error("the snapshots' directory cannot be used: {0}")]
    Io(#[from] io::Error),
    #[error("writing the snapshot panicked")]
    Panicked,
    #[error("the node stopped meanwhile: {0}")]
    NodeStopped(String),
}

/// A captured state, with its position in the log.
pub(crate) struct Marked {
    pub capture: Capture,
    pub last: LogId,
    pub roster: Roster,
    pub at_ms: u64,
    /// Readers of the change feed still need the changes after this position.
    pub feed_from: Option<Position>,
    /// What the state has archived.
    pub archived: Archived,
    /// The files of cold records that it needs.
    pub generations: Generations,
    /// The rules in force, which choose the format of the file.
    pub rules: Rules,
}

/// The snapshots of one group.
pub(crate) struct Snapshots {
    dir: PathBuf,
    shelf: Shelf,
    cluster: u128,
    group: GroupId,
    time: Arc<dyn TimeSource>,
    /// The versions that this node supports.
    able: Able,
    newest: Mutex<Option<Newest>>,
    sending: Sending,
    cold: ColdFiles,
    hints: Mutex<damage::Hints>,
    /// Held while a snapshot is written, from the capture until openraft knows the file. The
    /// capture itself ends earlier.
    pub(crate) writing: Arc<tokio::sync::Mutex<()>>,
    /// Held while a snapshot is received.
    receiving: Arc<tokio::sync::Mutex<()>>,
    /// Held while a segment of the archive is stored.
    storing_segment: Mutex<()>,
    /// Number of senders so far. Only the latest one may send.
    senders: watch::Sender<u64>,
}

/// The newest snapshot on disk.
#[derive(Debug, Clone)]
struct Newest {
    file: SnapshotFile,
    meta: SnapshotMeta,
    /// When it was written or loaded, on the monotonic clock.
    at: Duration,
}

impl Snapshots {
    /// Opens the directory of a group's snapshots. Only the process that has the log
    /// open may do so.
    pub fn open(
        dir: &Path,
        cluster: u128,
        group: GroupId,
        time: Arc<dyn TimeSource>,
    ) -> io::Result<Self> {
        let dir = directory(dir, group);
        let shelf = Shelf::open_on(FILES, &dir)?;
        let (newest, sending, senders) =
            (Mutex::default(), Sending::default(), watch::Sender::new(0));
        let (writing, receiving) = (Arc::default(), Arc::default());
        let able = Able::default();
        #[rustfmt::skip]
        let opened = Self {
            dir, shelf, cluster, group, time, able,
            newest, sending, writing, receiving, senders, storing_segment: Mutex::default(),
            cold: ColdFiles::default(), hints: Mutex::default(),
        };
        Ok(opened)
    }

    /// Sets the versions that this node supports, if they differ from this build's.
    pub fn with(self, able: Able) -> Self {
        Self { able, ..self }
    }

    /// The newest snapshot that this process has written or loaded.
    pub fn status(&self) -> Option<SnapshotStatus> {
        let newest = self.newest.lock();
        let Newest { file, at, .. } = newest.as_ref()?;
        let age = self.time.elapsed().saturating_sub(*at);
        Some(SnapshotStatus { index: file.index, bytes: file.bytes, age })
    }

    /// The same, in openraft's types.
    pub fn current(&self) -> Option<(SnapshotMeta, SnapshotFile)> {
        let newest = self.newest.lock();
        newest.as_ref().map(|newest| (newest.meta.clone(), newest.file.clone()))
    }

    /// The snapshot for a node that needs one: the one that others are receiving already,
    /// otherwise the newest.
    pub fn to_send(&self) -> Option<(SnapshotMeta, SnapshotFile)> {
        self.held().or_else(|| self.current())
    }

    fn held(&self) -> Option<(SnapshotMeta, SnapshotFile)> {
        self.sending.held(self.time.elapsed())
    }

    /// Records that node `to` is receiving a snapshot. It is kept until that node has all of it.
    pub fn is_taken(&self, meta: &SnapshotMeta, file: &SnapshotFile, to: u64, progress: Progress) {
        self.sending.heard(meta, file, to, progress, self.time.elapsed());
    }

    /// Keeps no snapshot for others any more: its file is gone, or this node does not lead.
    pub fn hold_nothing(&self) {
        self.sending.drop_held();
    }

    /// Keeps the snapshot that is being sent only for nodes that still need it. `needs` takes the
    /// node and the snapshot's index.
    pub fn hold_for(&self, needs: impl Fn(u64, u64) -> bool) {
        self.sending.hold_for(needs);
    }

    /// Records that node `to` no longer needs a snapshot.
    pub fn was_sent(&self, to: u64) {
        self.sending.ended(to);
    }

    /// The path of the snapshot as of an entry.
    pub fn path_of(&self, index: u64) -> PathBuf {
        self.shelf.path_of(index)
    }

    fn has(&self, file: SnapshotFile, last: LogId, membership: StoredMembership) {
        let meta = SnapshotMeta { last_log_id: Some(last), last_membership: membership };
        *self.newest.lock() = Some(Newest { file, meta, at: self.time.elapsed() });
    }

    /// The size of the newest snapshot if it is as of `last`. Writing the same state again would
    /// make another file, and a node that is receiving the first one could never complete it.
    fn written(&self, last: LogId) -> Option<u64> {
        let (_, file) = self.current().filter(|(meta, _)| meta.last_log_id == Some(last))?;
        FILES.read_meta(&file.path).ok()?;
        Some(file.bytes)
    }

    /// Writes a captured state, with the archive and the change feed as of its index, unless the
    /// newest snapshot already has that index. The file is on disk on return. Blocks.
    pub fn write(
        &self,
        marked: Marked,
        archive: &Archive,
        feed: &Feed,
        segment_bytes: usize,
    ) -> Result<SnapshotTaken, SnapshotError> {
        let begun = self.time.elapsed();
        let Marked { capture, last, roster, at_ms, feed_from, archived, generations, rules } =
            marked;
        // Bookings that were leaving memory at the capture are then written, and can be read.
        archive.settle().map_err(WriteError::Io)?;
        let mut segments = self.cut_segments(archive, last.index, segment_bytes)?;
        let in_segments = segments.last().map(|it| it.last);
        segments.extend(self.cold_files(&generations)?);
        if let Some(bytes) = self.written(last) {
            let took = self.time.elapsed().saturating_sub(begun);
            return Ok(SnapshotTaken { index: last.index, bytes, took });
        }
        let (cluster, group) = (self.cluster, self.group);
        let meta = Head { cluster, group, last, roster: &roster, at_ms }.encode();
        let meta = Meta { segments, is_next_format: rules.is_next_format(), ..meta };
        let mut pace = pace::Pace::begin();
        let pause = |bytes| pace.after_record(bytes);
        let (kept, summary) = self.shelf.put_slowly(&meta, capture, pause, |file| {
            let mut found = ArchiveSegment::total(&meta.segments);
            archive.in_order(in_segments, last.index, |kept| {
                found.add(kept.record);
                file.put_archived(kept.index, kept.record).map_err(Stopped::Write)
            })?;
            // Such a file would not load, and must not replace one that does.
            crate::archive::compare(last.index, archived, found).map_err(Stopped::Archive)?;
            archive.skip_at_start(&meta.segments).map_err(Stopped::Archive)?;
            feed.sync()?;
            feed.for_snapshot(feed_from, last.index, |carried| {
                file.put_feed(carried).map_err(Stopped::Write)
            })?;
            Ok(())
        })?;
        let Summary { bytes, checksum, .. } = summary;
        let file = SnapshotFile {
            path: kept.path,
            index: kept.index,
            bytes,
            checksum,
            segments: meta.segments,
        };
        self.has(file, last, roster.membership().clone());
        self.shelf.tidy(self.held().map(|held| held.1.index))?;
        self.tidy_cold(&generations)?;
        let took = self.time.elapsed().saturating_sub(begun);
        Ok(SnapshotTaken { index: kept.index, bytes, took })
    }

    /// The index to which the log must reach back. Normally that of the older of the two kept
    /// snapshots, so that a start can use either; less if a still older one is being sent. `None`
    /// if there is only one.
    pub fn older(&self) -> io::Result<Option<u64>> {
        let kept = self.shelf.list()?;
        let older = kept.get(SNAPSHOTS_KEPT - 1).map(|older| older.index);
        Ok(older.map(|older| self.held().map_or(older, |held| older.min(held.1.index))))
    }

    /// Removes every file with a state from before entry `index`, which [`Self::older`] must have
    /// reached. Blocks.
    pub fn remove_before(&self, index: u64) -> io::Result<()> {
        self.drop_parts(index.saturating_sub(1))?;
        self.shelf.remove_before(index)
    }
}

/// The contents of a snapshot file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SnapshotInFile {
    pub head: Meta,
    pub bytes: u64,
    pub blocks: u64,
    pub records: u64,
    /// Bookings in the archive.
    pub archived: u64,
    /// Digest of the state.
    pub digest: Digest,
}

/// Reads and checks a snapshot file and the segments beside it, and builds its state. Blocks, and
/// needs as much memory as the state.
pub fn verify_snapshot_file(path: &Path) -> Result<SnapshotInFile, LoadError> {
    let Loaded { meta: head, summary, writer, reader, .. } = FILES.load(path)?;
    for segment in &head.segments {
        Shelf::around(FILES, path).read_segment(segment)?;
    }
    let Summary { blocks, records, bytes, .. } = summary;
    let archived = writer.archived().bookings.saturating_sub(reader.old_records_count());
    let digest = writer.digest();
    Ok(SnapshotInFile { head, bytes, blocks, records, archived, digest })
}

/// Why the archive or the change feed could not be written.
enum Stopped {
    Archive(ArchiveError),
    Feed(FeedError),
    Write(WriteError),
}

impl From<ArchiveError> for Stopped {
    fn from(error: ArchiveError) -> Self {
        Self::Archive(error)
    }
}

impl From<FeedError> for Stopped {
    fn from(error: FeedError) -> Self {
        Self::Feed(error)
    }
}

impl From<Stopped> for WriteError {
    fn from(stopped: Stopped) -> Self {
        match stopped {
            Stopped::Archive(error) => Self::Archive(error.to_string()),
            Stopped::Feed(error) => Self::Feed(error.to_string()),
            Stopped::Write(error) => error,
        }
    }
}

/// The directory of a group's snapshots in a node's data directory.
pub(crate) fn directory(dir: &Path, group: GroupId) -> PathBuf {
    dir.join("snapshots").join(group.0.to_string())
}
