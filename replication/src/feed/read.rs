//! Reading the feed: a batch after a position, and a subscription that continues with future
//! changes.
//!
//! It owns reading blocks from disk, which readers do not notice. **Invariant**: the next batch
//! begins where the last one ended.

use std::fmt;
use std::io::{self, Read, Seek, SeekFrom};
use std::sync::Arc;
use std::sync::atomic::Ordering;

use bytes::Bytes;
use holdfast_snapshot::feed::block::{Carried, HEAD_BYTES, Start, Wanted, skip_to};
use holdfast_snapshot::feed::{ChangeError, Position, Raw, frames};

use super::index::{Found, Stored};
use super::{Feed, Shared};
use crate::runtime::{self, watch};

/// Why changes cannot be read.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FeedError {
    /// The reader has missed changes. It can continue after `oldest`.
    #[error("changes up to position {oldest} are no longer kept")]
    Gone { oldest: Position },
    #[error("this node is still fetching earlier changes. Read them at another node, or try again")]
    Fetching,
    #[error(
        "the change feed is damaged after position {after}. Read it at another node, or run `holdfast admin scrub`"
    )]
    Damaged { after: Position },
    #[error("the change feed cannot be read: {0}")]
    Io(String),
    #[error(transparent)]
    Change(#[from] ChangeError),
    #[error("the node is stopping")]
    Closed,
}

/// Some changes, in order.
#[derive(Debug, Clone)]
pub struct FeedBatch {
    changes: Bytes,
    wanted: Wanted,
    /// Where the next batch begins: all wanted changes up to this position have been returned.
    pub next_after: Position,
    /// There were no later changes.
    pub is_newest: bool,
}

impl FeedBatch {
    /// The wanted changes. Each record is decoded when [`Raw::change`] is called.
    pub fn iter(&self) -> impl Iterator<Item = Result<Raw<'_>, ChangeError>> {
        let is_wanted =
            |raw: &Result<Raw<'_>, _>| raw.as_ref().map_or(true, |raw| self.wanted.has(raw));
        frames(&self.changes).filter(is_wanted)
    }
}

impl Shared {
    /// The next changes after a position: those of one block at most. Blocks if they are not in
    /// memory.
    pub(super) fn read(
        &self,
        after: Option<Position>,
        wanted: &Wanted,
    ) -> Result<FeedBatch, FeedError> {
        let wanted = *wanted;
        loop {
            let found = self.find(after, &wanted)?;
            let (block, after) = match found {
                Found::Changes { changes, next_after, is_newest } => {
                    return Ok(FeedBatch { changes, wanted, next_after, is_newest });
                }
                Found::Block(block, after) => (block, after),
            };
            // If the block was deleted meanwhile, the index says so.
            let Some(changes) = self.changes_of(&block)? else { continue };
            let changes = changes.slice(skip_to(&changes, after)?..);
            let next_after = block.head.last;
            return Ok(FeedBatch { changes, wanted, next_after, is_newest: false });
        }
    }

    fn find(&self, after: Option<Position>, wanted: &Wanted) -> Result<Found, FeedError> {
        let index = self.index.lock();
        let begin = index.begin();
        let spared = (after < Some(begin)).then(|| self.spared.lock().find(after, wanted, begin));
        spared.flatten().unwrap_or_else(|| index.find(after, wanted))
    }

    /// Like [`Self::read`], if no file has to be read.
    fn read_in_memory(
        &self,
        after: Option<Position>,
        wanted: &Wanted,
    ) -> Option<Result<FeedBatch, FeedError>> {
        let is_in_memory = match self.find(after, wanted) {
            Ok(Found::Block(block, _)) => block.recent.is_some(),
            _ => true,
        };
        is_in_memory.then(|| self.read(after, wanted))
    }

    /// The checked changes of a block; `None` if it was deleted.
    pub(super) fn changes_of(&self, block: &Stored) -> Result<Option<Bytes>, FeedError> {
        if let Some(changes) = block.changes() {
            return Ok(Some(changes));
        }
        let failed = |error: io::Error| FeedError::Io(error.to_string());
        let after = block.head.after;
        let mut file = match self.files.open(&self.path_with(block)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                return if self.keeps(block) { Err(self.damaged(after)) } else { Ok(None) };
            }
            file => file.map_err(failed)?,
        };
        file.seek(SeekFrom::Start(block.place.offset + HEAD_BYTES as u64)).map_err(failed)?;
        let mut bytes = Vec::new();
        let length = block.head.bytes().saturating_sub(HEAD_BYTES as u64);
        file.take(length).read_to_end(&mut bytes).map_err(failed)?;
        let Ok(length) = block.head.check(&bytes).map(<[u8]>::len) else {
            return Err(self.damaged(after));
        };
        bytes.truncate(length);
        Ok(Some(bytes.into()))
    }

    /// A block as a snapshot as of `through` contains it, and whether it is the last one.
    pub(super) fn carried(&self, number: u64, through: u64) -> Result<(Carried, bool), FeedError> {
        let found = {
            let index = self.index.lock();
            index.block(number)?.ok_or_else(|| index.open.clone())
        };
        let is_open = found.is_err();
        let (head, changes) = match found {
            Err(open) => (open.head().clone(), Bytes::copy_from_slice(open.changes())),
            Ok(block) => {
                let changes = self.changes_of(&block)?;
                (block.head.clone(), changes.ok_or(FeedError::Gone { oldest: block.head.after })?)
            }
        };
        let is_last = is_open || head.last.index > through;
        let length = skip_to(&changes, Position::after_entry(through))?;
        let changes = changes.get(..length).unwrap_or_default().to_vec();
        let start = Start { number: head.number, before: head.before, after: head.after };
        Ok((Carried { start, changes }, is_last))
    }
}

impl Feed {
    /// The next changes after a position, or from the oldest one: those of one block at most.
    pub async fn read(
        &self,
        after: Option<Position>,
        wanted: Wanted,
    ) -> Result<FeedBatch, FeedError> {
        read(&self.shared, after, wanted).await
    }

    /// A position before all changes from this log time on, by less than one block.
    pub fn before_time(&self, at_ms: u64) -> Position {
        self.shared.index.lock().before_time(at_ms)
    }

    /// How many changes after a position are kept, and the log time of the first.
    pub async fn backlog(&self, after: Position) -> Result<(u64, Option<u64>), FeedError> {
        let after = after.max(self.shared.index.lock().begin());
        let batch = self.read(Some(after), Wanted::default()).await?;
        let first_ms = batch.iter().next().transpose()?.map(|first| first.at_ms.0);
        let later = self.shared.index.lock().changes_in_blocks_from(batch.next_after);
        Ok((batch.iter().count() as u64 + later, first_ms))
    }

    /// All changes after a position, including future ones.
    pub fn follow(&self, after: Option<Position>, wanted: Wanted) -> Subscription {
        let newest = self.shared.newest.subscribe();
        Subscription { shared: self.shared.clone(), after, wanted, newest }
    }
}

async fn read(
    shared: &Arc<Shared>,
    after: Option<Position>,
    wanted: Wanted,
) -> Result<FeedBatch, FeedError> {
    // Acquire: whoever finds the wait ended also finds the blocks that were fetched.
    if shared.awaits_earlier.load(Ordering::Acquire) && after < Some(shared.index.lock().begin()) {
        return Err(FeedError::Fetching);
    }
    if let Some(read) = shared.read_in_memory(after, &wanted) {
        return read;
    }
    let shared = shared.clone();
    let read = runtime::spawn_blocking(move || shared.read(after, &wanted)).await;
    read.unwrap_or(Err(FeedError::Closed))
}

/// All changes after a position, as they happen.
pub struct Subscription {
    shared: Arc<Shared>,
    after: Option<Position>,
    wanted: Wanted,
    newest: watch::Receiver<Position>,
}

impl fmt::Debug for Subscription {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "Subscription(after {:?})", self.after)
    }
}

impl Subscription {
    /// Waits for the next changes. If the future is dropped, no change is lost.
    pub async fn next(&mut self) -> Result<FeedBatch, FeedError> {
        loop {
            let batch = read(&self.shared, self.after, self.wanted).await?;
            let after = batch.next_after;
            self.after = Some(after);
            if batch.iter().next().is_some() {
                return Ok(batch);
            }
            let newer = self.newest.wait_for(|newest| *newest > after).await;
            newer.map_err(|_| FeedError::Closed).map(drop)?;
        }
    }

    /// Everything up to this position has been returned.
    pub fn position(&self) -> Option<Position> {
        self.after
    }
}
