//! Deletes the files that no record names, and fetches those that this node lacks.
//!
//! **Invariant:** a file is deleted only on a state that was confirmed after the file was listed,
//! and only if no request can still record it.

use std::collections::HashSet;

use holdfast_app::clock;
use holdfast_contract::problem::Problem;
use tokio::task::yield_now;
use tokio::time::sleep;

use crate::Media;
use crate::album::Stored;
use crate::files::{Error, Files, Set};
use crate::limits::{PHOTO_RETRY_AFTER, PHOTO_SWEEP_EVERY, STRAY_MS_KEPT};

impl Media {
    pub(crate) async fn keep_sweeping(&self) {
        self.app.node().freshness().caught_up().await;
        loop {
            // The cause was logged where it was found.
            let is_done = Box::pin(self.sweep()).await.is_ok();
            sleep(if is_done { PHOTO_SWEEP_EVERY } else { PHOTO_RETRY_AFTER }).await;
        }
    }

    async fn sweep(&self) -> Result<(), Problem> {
        let is_shared = matches!(self.files, Files::Store(_));
        if is_shared && !self.app.node().leads() {
            return Ok(());
        }
        let begun_before_ms = u128::from(clock::wall_clock_ms().saturating_sub(STRAY_MS_KEPT));
        let listed: HashSet<String> = self.files.list().await?.into_iter().collect();
        if !listed.is_empty() {
            self.catch_up().await?;
        }
        for name in &listed {
            // A restored cluster shares its bucket with the original, which may still run.
            let own = Set::of(name).filter(|set| !is_shared || set.origin == self.origin);
            if own.is_some_and(|set| {
                set.id >> 80 < begun_before_ms && !self.app.has_row::<Stored>(set.id)
            }) {
                self.files.remove(name).await?;
            }
        }
        if is_shared { Ok(()) } else { self.fetch_all_but(&listed).await }
    }

    async fn fetch_all_but(&self, listed: &HashSet<String>) -> Result<(), Problem> {
        let mut lost = 0_u64;
        for (_, stored) in self.app.rows::<Stored>(None) {
            for (name, digest) in stored.digests {
                if listed.contains(&name) {
                    continue;
                }
                match self.files.read(&name, digest).await {
                    Ok(_) => {}
                    Err(Error::Lost) => lost += 1,
                    Err(error) => return Err(error.into()),
                }
            }
            yield_now().await;
        }
        if lost > 0 {
            tracing::warn!(
                files = lost,
                "no member has these files of photos, for example after a restore: guests see \
                 hotels without them. Copy a saved `photos/files` into the data directory"
            );
        }
        Ok(())
    }
}
