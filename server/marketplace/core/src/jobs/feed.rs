//! Follows the change feed for a job: its position, its pace, gaps, and what the feed keeps for it.
//!
//! **Invariant:** reading never moves the position. The job moves it once it has handled a batch,
//! so neither an error nor a dropped future skips a change.

use std::ops::Range;
use std::time::Duration;

use holdfast_replication::feed::{FeedBatch, FeedError, Position, Wanted};
use holdfast_replication::{ChangeFeed, Node};
use tokio::time::{Instant, sleep_until};

use crate::clock;

/// A job as the change feed knows it. The feed keeps what follows its confirmed position.
#[derive(Debug, Clone, Copy)]
pub struct FeedReader {
    pub name: &'static str,
    /// The pause after the newest changes, so that the next ones come as a batch.
    pub pause: Duration,
    pub confirm_every: Duration,
}

impl FeedReader {
    /// Starts to follow after a position.
    pub fn follow(self, node: &Node, position: Position) -> FeedFollower {
        let feed = node.change_feed().clone();
        let now = clock::timer();
        FeedFollower { reader: self, feed, position, read_at: now, confirm_at: now }
    }

    /// The position that the reader has confirmed; `None` if the feed does not know the reader.
    pub fn confirmed(self, feed: &ChangeFeed) -> Option<Position> {
        let readers = feed.status().readers;
        readers.into_iter().find(|it| it.name == self.name).map(|it| it.confirmed)
    }

    /// Lets the feed keep nothing for the reader any more. Returns whether that has succeeded.
    pub async fn unregister(self, feed: &ChangeFeed) -> bool {
        feed.confirm(self.name, None).await.is_ok()
    }
}

/// A reader on its way through the feed.
pub struct FeedFollower {
    reader: FeedReader,
    feed: ChangeFeed,
    position: Position,
    read_at: Instant,
    confirm_at: Instant,
}

impl FeedFollower {
    /// The changes up to here are handled.
    pub fn position(&self) -> Position {
        self.position
    }

    /// Moves past the changes that are no longer kept, if there are any, and returns their range.
    pub fn skip_gap(&mut self) -> Option<Range<Position>> {
        let gap = self.position..self.feed.status().oldest;
        self.position = gap.start.max(gap.end);
        (!gap.is_empty()).then_some(gap)
    }

    /// The next batch as it is now, which may be empty.
    pub async fn read(&self) -> Result<FeedBatch, FeedError> {
        self.feed.after(Some(self.position), Wanted::default()).await
    }

    /// Waits for the end of the reader's pause, and then for a batch with changes.
    pub async fn wait_for_changes(&self) -> Result<FeedBatch, FeedError> {
        if self.read_at > clock::timer() {
            sleep_until(self.read_at).await;
        }
        self.feed.follow(Some(self.position), Wanted::default()).next().await
    }

    /// Moves past a batch that has been handled.
    pub fn advance(&mut self, batch: &FeedBatch) {
        self.position = self.position.max(batch.next_after);
        if batch.is_newest {
            self.read_at = clock::timer() + self.reader.pause;
        }
    }

    pub fn is_confirmation_due(&self, upto: Position) -> bool {
        clock::timer() >= self.confirm_at && self.reader.confirmed(&self.feed) < Some(upto)
    }

    /// Tells the feed that it need not keep the changes up to a position.
    pub async fn confirm(&mut self, upto: Position) {
        // If it fails, the feed keeps more until the next one.
        let _ = self.feed.confirm(self.reader.name, Some(upto)).await;
        self.confirm_at = clock::timer() + self.reader.confirm_every;
    }
}
