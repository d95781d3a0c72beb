//! The handle for the change feed: read, follow, confirm.
//!
//! A confirmation is a command, so every node learns of it.

use std::sync::Arc;

use holdfast_engine::command::ConfirmFeed;
use holdfast_engine::{Code, Command, Verb};

use super::submitter::Submitter;
use crate::feed::{Feed, FeedBatch, FeedError, FeedStatus, Position, Subscription, Wanted};
use crate::runtime::spawn_blocking;
use crate::submit::SubmitError;

/// Why a confirmation had no effect.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ConfirmError {
    #[error("refused: {}", .0.name())]
    Refused(Code),
    #[error(transparent)]
    Submit(#[from] SubmitError),
}

/// The change feed, as this node has it.
#[derive(Clone)]
pub struct ChangeFeed {
    pub(super) feed: Arc<Feed>,
    pub(super) submitter: Submitter,
}

impl ChangeFeed {
    /// The next changes after a position, or from the oldest one that is kept; one block at most.
    /// Returns [`FeedError::Gone`] if changes after the position are no longer kept.
    pub async fn after(
        &self,
        after: Option<Position>,
        wanted: Wanted,
    ) -> Result<FeedBatch, FeedError> {
        self.feed.read(after, wanted).await
    }

    /// As [`Self::after`] for all changes, on a thread that may block.
    pub fn after_blocking(&self, after: Position) -> Result<FeedBatch, FeedError> {
        self.feed.read_blocking(after)
    }

    /// If this start has accepted a loss: the last entry that was kept. Later positions are used again.
    pub fn lost_after(&self) -> Option<u64> {
        self.feed.lost_after
    }

    /// Waits until the changes of all applied entries can be read. Blocks.
    pub fn flush(&self) -> Result<(), FeedError> {
        self.feed.flush().map_err(|error| FeedError::Io(error.to_string()))
    }

    /// [`Self::flush`] for a task.
    pub async fn flushed(&self) -> Result<(), FeedError> {
        let feed = self.clone();
        spawn_blocking(move || feed.flush()).await.unwrap_or(Err(FeedError::Closed))
    }

    /// For tests: the feed falls behind the state, as on a slow disk, until the result is dropped.
    #[cfg(not(holdfast_sim))]
    #[must_use]
    pub fn stall(&self) -> impl Send + use<> {
        self.feed.stall()
    }

    /// All changes after a position, including future ones.
    pub fn follow(&self, after: Option<Position>, wanted: Wanted) -> Subscription {
        self.feed.follow(after, wanted)
    }

    /// The position before the newest `changes` changes; a later one if fewer are in memory.
    pub fn before_newest(&self, changes: usize) -> Position {
        self.feed.before_newest(changes)
    }

    /// A position before all changes from this log time on, by less than one block.
    pub fn before_time(&self, at_ms: u64) -> Position {
        self.feed.before_time(at_ms)
    }

    /// How many changes after a position are kept, and the log time of the first.
    pub async fn backlog(&self, after: Position) -> Result<(u64, Option<u64>), FeedError> {
        self.feed.backlog(after).await
    }

    /// What this node keeps of the change feed.
    pub fn status(&self) -> FeedStatus {
        self.feed.status()
    }

    /// Records on all nodes that a reader has processed everything up to a position. Later changes
    /// are kept for it, within the feed's size limit. The first confirmation registers the reader;
    /// `None` removes it.
    pub async fn confirm(&self, reader: &str, upto: Option<Position>) -> Result<(), ConfirmError> {
        let confirm = ConfirmFeed { reader: reader.to_owned(), upto };
        let applied = self.submitter.one(Command::plain(Verb::ConfirmFeed(confirm)), None).await?;
        match applied.outcome.refusal() {
            None => Ok(()),
            Some(refusal) => Err(ConfirmError::Refused(refusal.code)),
        }
    }
}
