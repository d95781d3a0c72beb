//! Installs a received snapshot at a start, before anything else uses the log. The log then
//! begins after it.
//!
//! A crash is safe after each step: sync the file and its name, purge the log up to the snapshot,
//! then move the file to the other snapshots. A running node cannot do this, because readers use
//! the state that would be replaced.
//!
//! **Invariant**: the log is purged only after the snapshot that replaces it is on disk and
//! was checked.

use std::io;
use std::path::Path;

use super::{Snapshots, head};
use crate::log::LogStore;
use crate::runtime::FILES;

impl Snapshots {
    /// Installs the newest received snapshot. Returns whether the log now begins after it. Removes
    /// received files that are no longer useful. Blocks.
    pub fn install(&self, log: &LogStore) -> io::Result<bool> {
        let mut staged = self.staged()?;
        let newest = staged.pop();
        for older in staged {
            FILES.remove(&older)?;
        }
        let taken = newest.map_or(Ok(false), |newest| self.install_one(&newest, log))?;
        if let Some(last) = log.group().last().max(log.group().purged()) {
            self.drop_parts(last.index)?;
        }
        Ok(taken)
    }

    fn install_one(&self, path: &Path, log: &LogStore) -> io::Result<bool> {
        let place = FILES.verify(path).map_err(|error| error.to_string()).and_then(|(meta, _)| {
            let is_ours = (meta.cluster, meta.group) == (self.cluster, self.group.0);
            let place = head::place(&meta).map_err(|damage| damage.to_string())?;
            self.check_segments(&meta.segments).map_err(|error| error.to_string())?;
            if is_ours { Ok(place.0) } else { Err("it is of another cluster or group".to_owned()) }
        });
        let last = match place {
            Ok(last) => last,
            Err(why) => {
                tracing::error!(
                    why,
                    "a received snapshot is invalid and was not installed: the log is unchanged, \
                     and the leader sends another. Guests need another node until then. Check the \
                     disks of both nodes"
                );
                FILES.remove(path)?;
                return Ok(false);
            }
        };
        let purged = log.group().purged().map_or(0, |purged| purged.index);
        let has_it = purged > last.index || log.disk().id_at(last.index)? == Some(last);
        if !has_it {
            // If the process was killed right after the rename, the file's name may not be
            // on disk yet.
            FILES.sync_dir(&self.dir)?;
            log.begin_behind(last)?;
            tracing::info!(last.index, "the log begins behind a snapshot that was received");
            #[cfg(all(test, holdfast_sim))]
            crate::sim::witness::installed(last);
        }
        FILES.rename_synced(path, &self.shelf.path_of(last.index))?;
        Ok(!has_it)
    }
}
