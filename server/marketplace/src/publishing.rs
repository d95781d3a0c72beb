//! Publishes the events of all partners to SQS and EventBridge (`docs/guides/events.md`, ADR 0061).
//!
//! Each target is a reader of the change feed, and its confirmation is all the progress that is
//! stored. **Invariant:** a position is confirmed only when every event up to it was accepted by
//! the target, or was logged as lost.

mod event;
pub mod limits;
mod target;

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, anyhow};
use holdfast_replication::feed::{FeedError, Position};
use tokio::task::yield_now;
use tokio::time::sleep;

use self::event::Event;
use self::limits::{
    PUBLISH_BATCH_BYTES_MAX, PUBLISH_BATCH_EVENTS_MAX, PUBLISH_CONFIRM_EVERY, PUBLISH_LOOK_EVERY,
    PUBLISH_PAUSE_FIRST_MS, PUBLISH_PAUSE_MAX_MS,
};
use self::target::Fate;
pub use self::target::Target;
use crate::App;
use crate::jobs::feed::{FeedFollower, FeedReader};
use crate::jobs::{Backoff, Job, OnLoss};

pub struct Publisher {
    app: App,
    target: Target,
    reader: FeedReader,
}

struct Progress {
    /// The events up to its position are published or waiting.
    follower: FeedFollower,
    /// Oldest first; those of one block of the feed at most.
    waiting: Vec<Event>,
}

/// Makes the lag of every target 0, so that dashboards and alerts find it on any node.
pub fn describe_lag() {
    target::NAMES.into_iter().for_each(|name| set_lag(name, 0));
}

fn set_lag(name: &'static str, lag_ms: u64) {
    metrics::gauge!("holdfast_events_publish_lag_seconds", "target" => name)
        .set(Duration::from_millis(lag_ms).as_secs_f64());
}

impl Publisher {
    pub fn new(app: App, target: Target) -> Self {
        let reader = FeedReader {
            name: target.name(),
            pause: PUBLISH_LOOK_EVERY,
            confirm_every: PUBLISH_CONFIRM_EVERY,
        };
        Self { app, target, reader }
    }

    /// Publishes while this node leads.
    pub fn job(self) -> Job {
        let name = self.target.name();
        let publisher = Arc::new(self);
        let term = move || publisher.clone().keep_publishing();
        Job::on_leader(name, PUBLISH_LOOK_EVERY, OnLoss::FinishStep, term)
    }

    /// A new cluster's log takes no other command before its settings.
    fn leads(&self) -> bool {
        self.app.node().leads() && self.app.reader().settings().is_some()
    }

    async fn keep_publishing(self: Arc<Self>) {
        let name = self.target.name();
        let mut progress = None;
        let mut backoff = Backoff::new(PUBLISH_PAUSE_FIRST_MS, PUBLISH_PAUSE_MAX_MS);
        while self.leads() {
            let result = Box::pin(self.step(&mut progress)).await;
            let now = self.app.now_ms();
            let oldest = progress.as_ref().and_then(|it| it.waiting.first());
            set_lag(name, oldest.map_or(0, |event| now.since(event.at_ms)));
            match result {
                Ok(is_newest) => {
                    if backoff.record_success() {
                        tracing::info!(to = name, "events are being published again");
                    }
                    if is_newest { sleep(self.reader.pause).await } else { yield_now().await }
                }
                Err(error) => {
                    if !backoff.is_failing() && self.leads() {
                        tracing::warn!(
                            to = name,
                            error = format!("{error:#}"),
                            "events cannot be published, and wait: their consumers get them late. \
                             Guests are not affected. Check [events] and the node's permissions; \
                             the node keeps trying"
                        );
                    }
                    sleep(backoff.record_failure(now)).await;
                }
            }
        }
        set_lag(name, 0);
    }

    /// Publishes what waits, or else the next block. Returns whether the feed had nothing later.
    async fn step(&self, progress: &mut Option<Progress>) -> anyhow::Result<bool> {
        // After `admin feed forget`, the backlog is given up.
        let progress = match progress {
            Some(progress) if self.confirmed().is_some() => progress,
            _ => {
                let position = self.register().await?;
                let follower = self.reader.follow(self.app.node(), position);
                *progress = Some(Progress { follower, waiting: Vec::new() });
                return Ok(false);
            }
        };
        let is_newest = progress.waiting.is_empty() && self.read(progress).await?;
        if !progress.waiting.is_empty() {
            self.target.check().await?;
        }
        while !progress.waiting.is_empty() {
            self.send_first(&mut progress.waiting).await?;
        }
        let published = progress.follower.position();
        if progress.follower.is_confirmation_due(published) {
            progress.follower.confirm(published).await;
        }
        Ok(is_newest)
    }

    fn confirmed(&self) -> Option<Position> {
        self.reader.confirmed(self.app.node().change_feed())
    }

    /// Where to continue. A target that is new begins at the end of the feed.
    async fn register(&self) -> anyhow::Result<Position> {
        self.catch_up().await?;
        if let Some(confirmed) = self.confirmed() {
            return Ok(confirmed);
        }
        let end = Position::after_entry(self.app.reader().applied_index());
        let feed = self.app.node().change_feed();
        feed.confirm(self.target.name(), Some(end)).await.context("cannot follow the feed")?;
        self.catch_up().await?;
        tracing::info!(to = self.target.name(), after = %end, "events are published from now on");
        Ok(end)
    }

    /// Returns once this node's feed shows every confirmation that is in the log.
    async fn catch_up(&self) -> anyhow::Result<()> {
        self.app.catch_up().await.map_err(|error| anyhow!("{error:?}"))?;
        Ok(self.app.node().change_feed().flushed().await?)
    }

    /// Makes the events of the next block wait. Returns whether the feed had nothing later.
    async fn read(&self, progress: &mut Progress) -> Result<bool, FeedError> {
        let batch = match progress.follower.read().await {
            Err(FeedError::Gone { .. }) => {
                let Some(gap) = progress.follower.skip_gap() else { return Ok(false) };
                tracing::error!(
                    to = self.target.name(), after = %gap.start, upto = %gap.end,
                    "changes are no longer kept that were not published: consumers get `feed.gap` \
                     and must read the current state again. Guests are not affected. Raise \
                     feed.max_mib"
                );
                progress.waiting = vec![Event::gap(gap.start, gap.end, self.app.now_ms())];
                return Ok(false);
            }
            batch => batch?,
        };
        let mut events = Vec::new();
        for raw in batch.iter() {
            let raw = raw?;
            if raw.kind().is_some_and(Event::is_published) {
                events.extend(Event::of(&raw.change()?));
            }
        }
        progress.waiting = events;
        progress.follower.advance(&batch);
        Ok(batch.is_newest)
    }

    /// Sends one batch. Its events that may succeed later stay first, and that is an error.
    async fn send_first(&self, waiting: &mut Vec<Event>) -> anyhow::Result<()> {
        let fates = match waiting.get(..batch_length(waiting)).unwrap_or_default() {
            [] => vec![Fate::Dropped("it is too large".to_owned())],
            batch => self.target.send(batch).await?,
        };
        let name = self.target.name();
        let mut fates = fates.into_iter();
        let mut failure = None;
        waiting.retain(|event| match fates.next() {
            None => true,
            Some(Fate::Published) => {
                metrics::counter!("holdfast_events_published_total", "target" => name).increment(1);
                false
            }
            Some(Fate::Failed(cause)) => {
                failure = Some(cause);
                true
            }
            Some(Fate::Dropped(cause)) => {
                metrics::counter!("holdfast_events_dropped_total", "target" => name).increment(1);
                tracing::error!(
                    to = name, id = %event.id, kind = event.kind, %cause,
                    "an event can never be published and is left out, which is a bug: its \
                     consumers do not get it. Guests are not affected. Report it"
                );
                false
            }
        });
        failure.map_or(Ok(()), |cause| Err(anyhow!(cause)))
    }
}

/// How many of the first events fit in one call.
fn batch_length(events: &[Event]) -> usize {
    let mut bytes = 0;
    let fits = |event: &&Event| {
        bytes += event.body.len();
        bytes <= PUBLISH_BATCH_BYTES_MAX
    };
    events.iter().take(PUBLISH_BATCH_EVENTS_MAX).take_while(fits).count()
}

#[cfg(test)]
mod tests {
    use holdfast_engine::civil::LogTimeMs;

    use super::*;

    #[test]
    fn a_batch_is_filled_exactly_to_either_bound() {
        let length = |sizes: &[usize]| {
            let event = |bytes: &usize| Event {
                body: "x".repeat(*bytes),
                ..Event::gap(Position::START, Position::START, LogTimeMs(0))
            };
            batch_length(&sizes.iter().map(event).collect::<Vec<_>>())
        };
        assert_eq!(length(&[1; PUBLISH_BATCH_EVENTS_MAX + 1]), PUBLISH_BATCH_EVENTS_MAX);
        assert_eq!(length(&[PUBLISH_BATCH_BYTES_MAX - 1, 1, 1]), 2);
        assert_eq!(length(&[PUBLISH_BATCH_BYTES_MAX + 1, 1]), 0);
    }
}
