//! What operators see of the mirror and ask of it, at any node.
//!
//! Nodes learn of each other through the database. Without it, the lag is counted from the position
//! that was last confirmed to the feed.

use std::sync::atomic::Ordering;

use holdfast_marketplace::clock;
use holdfast_replication::feed::Position;
use serde::{Deserialize, Serialize};
use tokio::time::sleep;

use crate::database::Database;
use crate::error::within;
use crate::limits::{
    BATCH_PAUSE, LOOK_EVERY, QUERY_WAIT_MAX, RESYNC_WAIT_MAX, RUNNER_WAIT_MAX, STALL_MAX,
};
use crate::position::Stored;
use crate::{Error, Mirror, READER};

/// The data of `holdfast admin mirror status`.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Status {
    /// `following`, `resynchronising`, `waiting` (for a runner) or `failing`.
    pub state: String,
    /// The node that writes the mirror.
    pub runner: Option<u64>,
    pub schema: String,
    /// Every change up to this position is written.
    pub position: String,
    /// Later changes in this node's feed.
    pub lag_changes: u64,
    /// The age of the oldest of them.
    pub lag_seconds: f64,
    /// Why this node cannot reach or write the mirror, or why nothing arrives.
    pub error: Option<String>,
}

impl Mirror {
    pub async fn status(&self) -> Result<Status, Error> {
        let read = within(QUERY_WAIT_MAX, async {
            let database = self.connect_for_operator().await?;
            let stored = self.own_position(&database).await?;
            Ok((stored, database.runner().await?, self.stall(&database).await?))
        });
        let (is_due, position, runner, error) = match read.await {
            Ok((stored, runner, stall)) => (
                stored.as_ref().is_none_or(|it| it.awaits_resync(self.schema_version())),
                stored.map(|it| it.progress.position),
                runner,
                self.failure.borrow().clone().or_else(|| stall.map(|it| it.to_string())),
            ),
            Err(error) => (false, self.confirmed(), None, Some(error.to_string())),
        };
        let may_migrate = self.may_migrate();
        let state = match (runner, &error) {
            (Some(_), _) if is_due && may_migrate => "resynchronising",
            (_, Some(_)) => "failing",
            (Some(_), None) => "following",
            (None, None) => "waiting",
        };
        let error = error.or_else(|| (!may_migrate).then(|| Error::Upgrading.to_string()));
        let position = position.unwrap_or_default();
        let (lag_changes, lag_seconds) = self.lag(position).await?;
        Ok(Status {
            state: state.into(),
            runner,
            schema: self.settings.schema.clone(),
            position: position.to_string(),
            lag_changes,
            lag_seconds,
            error,
        })
    }

    /// Asks the runner for a resynchronisation, and waits for it. It goes on if the caller leaves.
    pub async fn resync(&self) -> Result<Status, Error> {
        within(RESYNC_WAIT_MAX, async {
            let database = self.connect_for_operator().await?;
            if database.stored().await?.is_none() {
                self.wait_until(&database, |_| true).await?;
            }
            let asked = database.ask_for_resync(&self.cluster_id).await?.resyncs_asked;
            self.wait_until(&database, |it| it.progress.resyncs_done >= asked).await
        })
        .await?;
        self.status().await
    }

    /// Gives up once there was no runner for [`RUNNER_WAIT_MAX`] in all.
    pub(crate) async fn wait_until(
        &self,
        database: &Database,
        is_reached: impl Fn(&Stored) -> bool,
    ) -> Result<(), Error> {
        let mut patience = RUNNER_WAIT_MAX;
        while !self.own_position(database).await?.as_ref().is_some_and(&is_reached) {
            let start = clock::instant();
            sleep(BATCH_PAUSE).await;
            if database.runner().await?.is_none() {
                patience = patience.checked_sub(start.elapsed()).ok_or_else(|| {
                    if !self.may_migrate() {
                        return Error::Upgrading;
                    }
                    let failure = self.failure.borrow().clone();
                    Error::Stalled(failure.unwrap_or_else(|| "no node takes over".to_owned()))
                })?;
            }
        }
        Ok(())
    }

    /// Through a pooler in transaction mode, a lock that nobody uses would pass for a runner.
    pub(crate) async fn connect_for_operator(&self) -> Result<Database, Error> {
        // Relaxed: it guards no other data.
        if self.is_pooled.load(Ordering::Relaxed) {
            return Err(Error::Pooled);
        }
        Database::connect(self).await
    }

    /// Finds a holder of the lock that does not write. A runner commits every second, even without
    /// changes, unless it migrates or resynchronises.
    pub(crate) async fn stall(&self, database: &Database) -> Result<Option<Error>, Error> {
        let Some(stored) = database.stored().await? else { return Ok(None) };
        let is_resyncing = stored.progress.resyncs_done < stored.resyncs_asked
            || (stored.awaits_resync(self.schema_version()) && self.may_migrate());
        if is_resyncing || stored.silence < STALL_MAX {
            return Ok(None);
        }
        Ok(database.holding_process().await?.map(|process| Error::NoProgress { process }))
    }

    /// Refuses the schema of another deployment.
    pub(crate) async fn own_position(&self, database: &Database) -> Result<Option<Stored>, Error> {
        match database.stored().await? {
            Some(it) if it.cluster_id != self.cluster_id => Err(Error::Foreign(it.cluster_id)),
            stored => Ok(stored),
        }
    }

    pub(crate) fn confirmed(&self) -> Option<Position> {
        READER.confirmed(self.node.change_feed())
    }

    pub(crate) async fn keep_measuring(&self) {
        metrics::counter!("holdfast_mirror_changes_total").increment(0);
        metrics::counter!("holdfast_mirror_failures_total").increment(0);
        metrics::counter!("holdfast_mirror_resyncs_total").increment(0);
        loop {
            let running = *self.running.lock();
            metrics::gauge!("holdfast_mirror_running").set(u8::from(running.is_some()));
            metrics::gauge!("holdfast_mirror_failing")
                .set(u8::from(self.failure.borrow().is_some()));
            let position = running.or_else(|| self.confirmed()).unwrap_or_default();
            if let Ok((changes, seconds)) = self.lag(position).await {
                metrics::gauge!("holdfast_mirror_lag_changes").set(changes as f64);
                metrics::gauge!("holdfast_mirror_lag_seconds").set(seconds);
            }
            sleep(LOOK_EVERY).await;
        }
    }

    async fn lag(&self, position: Position) -> Result<(u64, f64), Error> {
        let (changes, first_ms) = self.node.change_feed().backlog(position).await?;
        let age_ms = first_ms.map_or(0, |at| self.node.now_ms().0.saturating_sub(at));
        Ok((changes, age_ms as f64 / 1e3))
    }
}
