//! Fetches the copies that this node lacks, and says when it has all that it can get.

use futures_util::future::join_all;
use tokio::task::yield_now;

use super::{Blob, Error, Files};
use crate::limits::FILE_FETCH_FAILURES_MAX;

/// The progress of the current sweep.
#[derive(Default)]
pub struct Sweep {
    follows_failure: bool,
    has_fetched: bool,
    /// The number of files that no member has.
    pub lost: u64,
}

impl<B: Blob> Files<B> {
    /// Returns once this node has copies of the files that the members which answer have.
    pub async fn wait_for_copies(&self) {
        if let Self::Disks(disks) = self {
            // The sender lives as long as `self`.
            let _ = disks.has_copies.subscribe().wait_for(|has| *has).await;
        }
    }

    /// Fetches what is `missing` of one item after the other, until too many fail in a row.
    pub async fn fetch_missing<T>(
        &self,
        items: Vec<T>,
        missing: impl Fn(T) -> Vec<B>,
        sweep: &mut Sweep,
    ) -> Result<(), Error> {
        let mut result = Ok(());
        let mut failures = 0;
        for item in items {
            yield_now().await;
            let copies = join_all(missing(item).into_iter().map(|blob| self.read(blob))).await;
            let mut has_failed = false;
            for copy in copies {
                match copy {
                    Ok(_) => {
                        sweep.has_fetched = true;
                        failures = 0;
                    }
                    Err(Error::Lost) => sweep.lost += 1,
                    Err(error) => {
                        result = Err(error);
                        has_failed = true;
                    }
                }
            }
            failures += usize::from(has_failed);
            if failures == FILE_FETCH_FAILURES_MAX {
                break;
            }
        }
        result
    }

    /// Ends a sweep, and resets `sweep` for the next one.
    pub fn end_sweep(&self, sweep: &mut Sweep, is_done: bool) {
        // Only a member that does not answer may have the rest, and it may never come back.
        let is_stuck = sweep.follows_failure && !sweep.has_fetched;
        if let Self::Disks(disks) = self
            && (is_done || is_stuck)
        {
            disks.has_copies.send_replace(true);
        }
        *sweep = Sweep { follows_failure: !is_done, ..Sweep::default() };
    }
}
