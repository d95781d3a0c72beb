//! Today's holds, bookings and cancellations, counted from the change feed.
//!
//! It reads only when somebody asks, and continues where it stopped. So it costs a hold nothing,
//! survives a restart without a file, and gives the same numbers on every node.

use holdfast_engine::civil::LogTimeMs;
use holdfast_replication::ChangeFeed;
use holdfast_replication::feed::{FeedError, Kind, Position, Wanted};
use tokio::sync::Mutex;

/// The count so far.
#[derive(Default)]
pub struct Tally(Mutex<Option<Counts>>);

#[derive(Debug, Clone, Copy)]
pub struct Counts {
    pub holds: u64,
    pub bookings: u64,
    pub cancellations: u64,
    /// The feed still had all changes of the day.
    pub is_complete: bool,
    since: LogTimeMs,
    /// Where the feed began at the first count.
    oldest: Position,
    /// All changes up to it are counted.
    after: Position,
}

impl Tally {
    /// Counts the changes from `since` on. May read much of the feed: not for a request thread.
    pub async fn count(&self, feed: &ChangeFeed, since: LogTimeMs) -> Result<Counts, FeedError> {
        let mut counted = self.0.lock().await;
        // So that an admin finds a booking that was just made.
        feed.flushed().await?;
        let status = feed.status();
        // A new node fetches the earlier changes after its start.
        counted.take_if(|counts| counts.since != since || status.oldest < counts.oldest);
        let counts = counted.get_or_insert_with(|| {
            let is_complete = status.oldest == Position::default()
                || status.oldest_ms.is_some_and(|oldest| oldest < since.0);
            let after = feed.before_time(since.0);
            let oldest = status.oldest;
            Counts { holds: 0, bookings: 0, cancellations: 0, is_complete, since, oldest, after }
        });
        while counts.after < status.newest {
            let batch = match feed.after(Some(counts.after), Wanted::default()).await {
                Err(FeedError::Gone { oldest }) => {
                    counts.after = oldest;
                    counts.is_complete = false;
                    continue;
                }
                batch => batch?,
            };
            let mut next = Counts { after: batch.next_after, ..*counts };
            for change in batch.iter() {
                let change = change?;
                match change.kind().filter(|_| change.at_ms >= since) {
                    Some(Kind::HoldCreated) => next.holds += 1,
                    Some(Kind::BookingConfirmed) => next.bookings += 1,
                    Some(Kind::BookingCancelled) => next.cancellations += 1,
                    _ => {}
                }
            }
            *counts = next;
        }
        Ok(*counts)
    }
}
