//! Writes the runner's progress to the registry, and tells the change feed what to keep.
//!
//! **Invariant:** the floor is written with or after the progress of all webhooks as of that floor,
//! and only while this runner's claim stands.

use holdfast_api_types::webhook::WebhookId;
use holdfast_replication::feed::Position;
use tokio::time::sleep;

use super::READER;
use crate::App;
use crate::interrupted::Error;
use crate::registry::Transaction;
use crate::webhooks::endpoint::Endpoint;
use crate::webhooks::limits::{BACKLOG_CARRIED_MS, PROGRESS_AT_ONCE, PROGRESS_STORE_EVERY};
use crate::webhooks::log::{self, Attempt};
use crate::webhooks::progress::{Floor, Progress};

/// What is new about one webhook.
pub struct Changed {
    pub id: u128,
    pub progress: Progress,
    pub attempts: Vec<Attempt>,
}

/// What is new about all of them, as of one moment.
pub struct Store {
    pub app: App,
    pub floor: Floor,
    pub changed: Vec<Changed>,
    pub confirm: Option<Position>,
}

impl Store {
    pub async fn run(self) -> Result<(), Error> {
        let mut rest = self.changed.as_slice();
        loop {
            let (some, later) = rest.split_at(rest.len().min(PROGRESS_AT_ONCE));
            let write = |it: &mut Transaction<'_>| self.write(it, some, later.is_empty());
            match self.app.transact(write).await {
                Ok(_) if later.is_empty() => break,
                Ok(_) => rest = later,
                // Writing the same again does no harm, whatever became of this attempt.
                Err(Error::App(crate::Error::Unavailable(_))) => {
                    sleep(PROGRESS_STORE_EVERY).await;
                }
                Err(error) => return Err(error),
            }
        }
        if self.confirm.is_some() {
            // If it fails, the feed keeps more until the next one.
            let _ = self.app.node().change_feed().confirm(READER.name, self.confirm).await;
        }
        Ok(())
    }

    fn write(
        &self,
        transaction: &mut Transaction<'_>,
        changed: &[Changed],
        is_last: bool,
    ) -> Result<(), Error> {
        check_claim(transaction, self.floor)?;
        for Changed { id, progress, attempts } in changed {
            if transaction.get::<Endpoint>(WebhookId(*id))?.is_some() {
                transaction.put(WebhookId(*id), progress);
                log::append(transaction, *id, attempts)?;
            }
        }
        if is_last {
            transaction.put((), &self.floor);
        }
        Ok(())
    }
}

/// What the feed must keep. Snapshots contain all of that, so a dead receiver counts only for a while.
pub fn needed_after(app: &App, floor: Floor, slowest: Option<Position>) -> Position {
    let since_ms = app.now_ms().0.saturating_sub(BACKLOG_CARRIED_MS);
    let carried = app.node().change_feed().before_time(since_ms);
    slowest.map_or(floor.position, |slowest| slowest.max(carried).min(floor.position))
}

/// Leaves nothing behind after the last webhook. One that is being created has no progress yet, and
/// so needs no floor.
pub async fn retire(app: &App, floor: Floor) -> Result<(), Error> {
    if READER.unregister(app.node().change_feed()).await {
        let removed = app.transact(|transaction| {
            check_claim(transaction, floor).map(|()| transaction.remove::<Floor>(()))
        });
        removed.await?;
    }
    Ok(())
}

fn check_claim(transaction: &mut Transaction<'_>, ours: Floor) -> Result<(), Error> {
    let stored = transaction.get::<Floor>(())?;
    stored.filter(|it| it.runner == ours.runner).map(drop).ok_or(Error::Replaced)
}
