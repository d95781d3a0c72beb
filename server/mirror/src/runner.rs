//! The node that writes the mirror: how it takes over, follows the feed, and starts again.
//!
//! **Invariant:** after any failure it disconnects, and continues from what the database says.

mod resync;

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use holdfast_marketplace::clock;
use holdfast_replication::feed::FeedError;
use tokio::time::sleep;
use tokio_postgres::error::SqlState;

use self::resync::Reason;
use crate::batch::Batch;
use crate::database::Database;
use crate::error::within;
use crate::limits::{
    BATCH_WAIT_MAX, LOOK_EVERY, QUERY_WAIT_MAX, RESYNC_WAIT_MAX, RETRY_MAX, RETRY_MIN, SILENCE_MAX,
};
use crate::position::{Progress, Stored};
use crate::{Error, Mirror, READER};

/// The pause before the next attempt.
struct BackOff {
    pause: Duration,
    /// The bound for the kind of work that failed.
    most: Duration,
}

/// One term of this node as the runner.
struct Runner<'a> {
    mirror: &'a Arc<Mirror>,
    database: Database,
    stored: Stored,
    back_off: &'a mut BackOff,
}

impl Mirror {
    pub(crate) async fn keep_trying(self: &Arc<Self>) {
        self.node.freshness().caught_up().await;
        let mut pause = RETRY_MIN;
        loop {
            let mut back_off = BackOff { pause, most: RETRY_MAX };
            let Err(error) = self.take_over(&mut back_off).await;
            self.failed(&error);
            pause = back_off.pause.min(back_off.most);
            sleep(pause).await;
            pause *= 2;
        }
    }

    /// Tells the feed which changes it need not keep for the mirror any more.
    pub(crate) async fn keep_confirming(&self) {
        loop {
            sleep(READER.confirm_every).await;
            let position = *self.running.lock();
            if position > self.confirmed() {
                // The next round repeats it.
                let _ = self.node.change_feed().confirm(READER.name, position).await;
            }
        }
    }

    async fn take_over(self: &Arc<Self>, back_off: &mut BackOff) -> Result<Infallible, Error> {
        let connected = self.connect_unpooled().await;
        // Relaxed: it guards no other data.
        self.is_pooled.store(matches!(connected, Err(Error::Pooled)), Ordering::Relaxed);
        let mut database = connected?;
        while !within(QUERY_WAIT_MAX, self.try_lock(&mut database)).await? {
            match within(QUERY_WAIT_MAX, self.stall(&database)).await? {
                Some(error) => self.report(&error),
                None => drop(self.failure.send_replace(None)),
            }
            sleep(LOOK_EVERY).await;
        }
        let stored = within(RESYNC_WAIT_MAX, async {
            database.prepare(self).await?;
            database.claim(&self.cluster_id).await
        })
        .await?;
        // Otherwise this node could overwrite its predecessor's rows with older ones.
        database.alive_during(self.catch_up()).await??;
        tracing::info!(position = %stored.progress.position, "this node writes the mirror");
        Runner { mirror: self, database, stored, back_off }.run().await
    }

    async fn connect_unpooled(&self) -> Result<Database, Error> {
        let database = Database::connect(self).await?;
        within(QUERY_WAIT_MAX, database.check_not_pooled(self)).await?;
        Ok(database)
    }

    async fn try_lock(&self, database: &mut Database) -> Result<bool, Error> {
        self.check_in_touch()?;
        database.check_same_session().await?;
        database.check_writable().await?;
        self.own_position(database).await?;
        Ok(self.may_migrate() && database.try_lock().await?)
    }

    fn check_in_touch(&self) -> Result<(), Error> {
        let is_fresh = self.node.freshness().age().is_some_and(|age| age < SILENCE_MAX);
        (is_fresh || !self.node.in_cluster()).then_some(()).ok_or(Error::CutOff)
    }

    fn failed(&self, error: &Error) {
        let was_running = self.running.lock().take().is_some();
        if was_running && error.is(&SqlState::UNIQUE_VIOLATION) {
            // Relaxed: only the runner's task uses it.
            self.is_suspect.store(true, Ordering::Relaxed);
        }
        metrics::counter!("holdfast_mirror_failures_total").increment(1);
        self.report(error);
    }

    /// Shows it in the status, and logs it once.
    fn report(&self, error: &Error) {
        let text = Some(error.to_string());
        if self.failure.send_replace(text.clone()) != text {
            tracing::warn!(
                %error,
                "this node cannot write the mirror and keeps trying: reports from PostgreSQL may \
                 fall behind. Guests are not affected. Run `holdfast admin mirror status`"
            );
        }
    }
}

impl Runner<'_> {
    async fn run(mut self) -> Result<Infallible, Error> {
        let mut due = self.reason_at_start().await?;
        loop {
            if let Some(reason) = due {
                within(RESYNC_WAIT_MAX, self.resync(reason)).await?;
            }
            due = Some(match self.follow().await {
                Ok(()) if self.database.version < self.mirror.schema_version() => {
                    within(RESYNC_WAIT_MAX, self.database.prepare(self.mirror)).await?;
                    Reason::Migrated
                }
                Ok(()) => Reason::Requested,
                Err(Error::Feed(FeedError::Gone { .. })) => Reason::FeedGone,
                Err(error) => return Err(error),
            });
        }
    }

    /// Returns when a resynchronisation is requested, or the log allows another migration.
    async fn follow(&mut self) -> Result<(), Error> {
        let mirror = self.mirror;
        *mirror.running.lock() = Some(self.stored.progress.position);
        let mut ahead = None;
        let mut heartbeat = clock::timer();
        let read = |from| {
            let mirror = Arc::clone(mirror);
            tokio::spawn(async move { mirror.batch_after(from).await })
        };
        while !self.stored.awaits_resync(mirror.schema_version()) {
            mirror.check_in_touch()?;
            let reading = ahead.unwrap_or_else(|| read(self.stored.progress));
            let batch = within(BATCH_WAIT_MAX, self.database.alive_during(reading)).await???;
            // With a backlog, the next batch is read while this one is written.
            ahead = batch.is_full.then(|| read(batch.progress));
            let next = clock::timer() + READER.pause;
            if !batch.rows.parts.is_empty() || clock::timer() >= heartbeat {
                within(BATCH_WAIT_MAX, self.write(batch)).await?;
                heartbeat = clock::timer() + LOOK_EVERY;
            }
            if ahead.is_none() {
                tokio::time::sleep_until(next).await;
            }
        }
        Ok(())
    }

    async fn write(&mut self, batch: Batch) -> Result<(), Error> {
        self.database.partition("", &batch.rows.days).await?;
        self.database.run("BEGIN").await?;
        let state = self.mirror.node.reader();
        let first_night = self.stored.progress.first_night;
        self.database.merge(batch.rows, first_night, state).await?;
        self.database.close_nights("", first_night..batch.progress.first_night, state).await?;
        self.commit(batch.progress).await?;
        metrics::counter!("holdfast_mirror_changes_total").increment(batch.changes);
        // Not after a resynchronisation alone, which could then repeat without a pause.
        *self.back_off = BackOff { pause: RETRY_MIN, most: RETRY_MAX };
        Ok(())
    }

    async fn commit(&mut self, to: Progress) -> Result<(), Error> {
        self.stored = self.database.commit(&self.stored, to).await?;
        *self.mirror.running.lock() = Some(to.position);
        if self.mirror.failure.send_replace(None).is_some() {
            tracing::info!("the mirror is being written again");
        }
        Ok(())
    }
}
