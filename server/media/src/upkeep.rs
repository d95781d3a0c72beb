//! Deletes the files that no record names, and fetches those that this node lacks.
//!
//! **Invariant:** a file is deleted only on a state that was confirmed after the file was listed,
//! and only if no request can still record it.

use std::collections::HashSet;

use futures_util::future::join_all;
use holdfast_app::clock;
use holdfast_app::registry::ids_of;
use holdfast_contract::problem::Problem;
use tokio::task::yield_now;

use crate::Media;
use crate::album::Stored;
use crate::files::{Error, Files, Set};
use crate::limits::{
    PHOTO_FETCH_FAILURES_MAX, PHOTO_RETRY_AFTER, PHOTO_SWEEP_EVERY, STRAY_MS_KEPT,
};

impl Media {
    /// Returns once this node has copies of the photos that the members which answer have.
    pub async fn wait_for_copies(&self) {
        if matches!(self.files, Files::Disks(_)) {
            // The sender lives as long as `self`.
            let _ = self.has_copies.subscribe().wait_for(|has| *has).await;
        }
    }

    pub(crate) async fn keep_sweeping(&self) {
        self.app.node().freshness().caught_up().await;
        let mut has_failed = false;
        loop {
            let voters = self.app.node().questions().voters();
            let mut fetched = 0;
            // The cause was logged where it was found.
            let is_done = Box::pin(self.sweep(&mut fetched)).await.is_ok();
            // Only a member that does not answer may have the rest, and it may never come back.
            if is_done || (has_failed && fetched == 0) {
                self.has_copies.send_replace(true);
            }
            has_failed = !is_done;
            let pause = if is_done { PHOTO_SWEEP_EVERY } else { PHOTO_RETRY_AFTER };
            self.app.pause_while_voters_are(&voters, pause).await;
        }
    }

    /// Counts the files that it has `fetched`.
    async fn sweep(&self, fetched: &mut u64) -> Result<(), Problem> {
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
        if is_shared { Ok(()) } else { self.fetch_all_but(&listed, fetched).await }
    }

    /// The newest first, because those that a restore has lost are the oldest.
    async fn fetch_all_but(
        &self,
        listed: &HashSet<String>,
        fetched: &mut u64,
    ) -> Result<(), Problem> {
        let sets: Vec<u128> = ids_of::<Stored>(self.app.reader(), None).collect();
        let mut lost = 0_u64;
        let mut unavailable = None;
        let mut failures = 0;
        for set in sets.into_iter().rev() {
            yield_now().await;
            let Ok(Some(Stored { mut digests, .. })) = self.app.row::<Stored>(set) else {
                continue;
            };
            digests.retain(|(name, _)| !listed.contains(name));
            let copies = join_all(digests.iter().map(|it| self.files.read(&it.0, it.1))).await;
            let mut has_failed = false;
            for copy in copies {
                match copy {
                    Ok(_) => {
                        *fetched += 1;
                        failures = 0;
                    }
                    Err(Error::Lost) => lost += 1,
                    Err(error) => {
                        unavailable = Some(error);
                        has_failed = true;
                    }
                }
            }
            failures += usize::from(has_failed);
            if failures == PHOTO_FETCH_FAILURES_MAX {
                break;
            }
        }
        if lost > 0 {
            tracing::warn!(
                files = lost,
                "no member has these files of photos, for example after a restore of a backup \
                 without them: guests see hotels without them. Copy a saved `photos/files` into \
                 the data directory"
            );
        }
        unavailable.map_or(Ok(()), |error| Err(error.into()))
    }
}
