//! The change feed on disk: what every applied entry changed, readable by position, the same on
//! every node.
//!
//! It owns the blocks of one group, how long they are kept, and the thread that writes them. The
//! bytes of changes and blocks are defined by `holdfast-snapshot`. Changes are not synced one by
//! one: a start replays the log after its snapshot, and the snapshot contains the block that was
//! not full yet.
//!
//! **Invariant**: a reader gets every change after a position once, in the log's order, or learns
//! that some of them are no longer kept.

mod index;
mod open;
mod read;
mod repair;
mod spared;
mod writer;

use std::collections::BTreeMap;
use std::io;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use holdfast_engine::{Event, Reader};
use holdfast_snapshot::Files;
use holdfast_snapshot::feed::block::Carried;
pub use holdfast_snapshot::feed::block::Wanted;
pub use holdfast_snapshot::feed::{
    By, Change, ChangeError, Kind, Owner, Position, Raw, Role, Value, What, record,
};
use parking_lot::Mutex;
pub use read::{FeedBatch, FeedError, Subscription};
pub(crate) use repair::BlockCopy;

use crate::GroupId;
use crate::disk::OnDiskFailure;
use crate::payload::Payload;
use crate::runtime::watch;
use index::Index;
use writer::{Entry, Writer};

/// What one node keeps of the feed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FeedStatus {
    pub changes: u64,
    pub bytes: u64,
    /// All changes after it are kept.
    pub oldest: Position,
    /// Log time of the oldest change.
    pub oldest_ms: Option<u64>,
    /// The newest change.
    pub newest: Position,
    pub readers: Vec<FeedReader>,
}

/// A registered reader, for which changes are kept.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FeedReader {
    pub name: String,
    /// It has processed everything up to this position.
    pub confirmed: Position,
}

/// The snapshot that a start begins with.
pub(crate) struct Source {
    /// The last entry in it.
    pub through: u64,
    pub path: PathBuf,
    /// The last block in it, which was not full. `None` if it was written without a feed.
    pub carried: Option<Carried>,
}

/// How a feed is opened.
pub(crate) struct FeedOptions {
    /// The node's data directory.
    pub dir: PathBuf,
    pub group: GroupId,
    /// `None` if the log is replayed from its beginning.
    pub source: Option<Source>,
    /// The last entry of a log whose later entries an operator has given up. Their changes are
    /// deleted.
    pub lost_after: Option<u64>,
    /// The size above which the oldest changes are deleted. `None` turns the feed off.
    pub bytes_max: Option<u64>,
    pub on_failure: OnDiskFailure,
    /// What the state says that readers have confirmed.
    pub readers: BTreeMap<String, Position>,
}

/// An open feed. Dropping it ends its thread.
pub(crate) struct Feed {
    shared: Arc<Shared>,
    writer: Writer,
    reader: Reader,
    /// The feed was complete up to the entry before this one when it was opened.
    known: u64,
    /// `None` if the feed is off.
    bytes_max: Option<u64>,
    /// See [`FeedOptions::lost_after`].
    pub lost_after: Option<u64>,
}

/// What the writer and readers share.
struct Shared {
    files: &'static dyn Files,
    dir: PathBuf,
    index: Mutex<Index>,
    spared: Mutex<spared::Spared>,
    /// The newest change that can be read.
    newest: watch::Sender<Position>,
    /// A read or the start has met damage.
    is_suspect: AtomicBool,
    /// Other nodes may have blocks before the first one here.
    awaits_earlier: AtomicBool,
}

impl Shared {
    fn path_of(&self, file: u64) -> PathBuf {
        open::path_of(&self.dir, file)
    }
}

impl Feed {
    /// Opens the feed in a node's data directory, and takes from the snapshot what the files lack.
    /// Blocks.
    pub fn open(options: FeedOptions, reader: Reader) -> io::Result<Self> {
        let FeedOptions { bytes_max, lost_after, .. } = options;
        let recorder = open::open(options, reader.clone())?;
        let shared = recorder.shared().clone();
        let known = shared.index.lock().end().index;
        Ok(Self { shared, writer: Writer::start(recorder)?, reader, known, bytes_max, lost_after })
    }

    /// Hands the events of an entry to the writer; `events` is empty afterwards. Waits only while
    /// too many entries are queued. Fails if the writer has ended.
    pub fn record(
        &self,
        index: u64,
        payload: &Payload,
        events: &mut Vec<Event>,
        ends: &[usize],
    ) -> io::Result<()> {
        // During a replay the feed already has most changes, but not yet what readers have
        // confirmed, nor which partner each hotel has.
        let is_needed =
            |event: &Event| matches!(event, Event::FeedConfirmed { .. } | Event::HotelChanged(_));
        if self.bytes_max.is_none()
            || events.is_empty()
            || index < self.known && !events.iter().any(is_needed)
        {
            return Ok(());
        }
        let next = Vec::with_capacity(events.len());
        let events = std::mem::replace(events, next);
        let (payload, ends, at_ms) = (payload.clone(), ends.to_vec(), self.reader.log_time_ms());
        self.writer.record(Entry { index, at_ms, payload, events, ends })
    }

    /// Waits until all recorded entries can be read. Blocks.
    pub fn flush(&self) -> io::Result<()> {
        self.writer.flush()
    }

    /// Makes no further entry readable until the result is dropped.
    #[cfg(not(holdfast_sim))]
    pub fn stall(&self) -> impl Send + use<> {
        self.writer.stall()
    }

    /// The next changes after a position: those of one block at most. Blocks.
    pub fn read_blocking(&self, after: Position) -> Result<FeedBatch, FeedError> {
        self.shared.read(Some(after), &Wanted::default())
    }

    /// Waits until all recorded entries are written and all full blocks are on disk. Blocks.
    pub fn sync(&self) -> io::Result<()> {
        self.writer.sync()
    }

    /// Calls `visit` with the blocks for a snapshot as of entry `through`, after a [`Self::sync`]:
    /// those with changes after `from`, and always the one that was not full at `through`. Blocks.
    pub fn for_snapshot<E: From<FeedError>>(
        &self,
        from: Option<Position>,
        through: u64,
        mut visit: impl FnMut(&Carried) -> Result<(), E>,
    ) -> Result<(), E> {
        if self.bytes_max.is_none() {
            return Ok(());
        }
        let mut next = self.shared.index.lock().pin(from, through);
        let visited = loop {
            match self.shared.carried(next, through) {
                Err(error) => break Err(error.into()),
                Ok((carried, is_last)) => match visit(&carried) {
                    Ok(()) if !is_last => next += 1,
                    visited => break visited,
                },
            }
        };
        self.shared.index.lock().unpin();
        visited
    }

    /// The position before the newest `changes` changes; a later one if fewer are in memory.
    pub fn before_newest(&self, changes: usize) -> Position {
        self.shared.index.lock().before_newest(changes)
    }

    pub fn status(&self) -> FeedStatus {
        self.shared.index.lock().status()
    }

    /// Writes all recorded entries and ends the thread. The next start restores the block that is
    /// not full.
    pub fn close(&self) {
        self.writer.stop();
    }
}

#[cfg(test)]
mod tests;
