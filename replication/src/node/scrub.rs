//! Checks every file of a running node's log directory, and replaces those that are damaged (ADR 0084).
//!
//! **Invariant**: a node asks for a restart only if the start can replace what is damaged.

mod earlier_feed;
mod pace;

use holdfast_snapshot::ArchiveSegment;

pub use self::pace::Pace;
use super::others::Others;
use super::{FatalError, Inner, Node};
use crate::log::LogError;
use crate::runtime::spawn_blocking;
use crate::snapshots::SnapshotError;
use crate::suspect::{Suspect, is_damage};

/// A file that was damaged or missing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DamagedFile {
    pub name: String,
    /// For the log and the archive: [`Node::restart_to_repair`] will replace it.
    pub is_repaired: bool,
}

impl DamagedFile {
    pub const LOG: &str = "raft-log";
    pub const ARCHIVE: &str = "archive";

    /// Whether only a start can replace it.
    pub fn needs_restart(&self) -> bool {
        [Self::LOG, Self::ARCHIVE].contains(&self.name.as_str())
    }
}

type Found = Result<Vec<DamagedFile>, SnapshotError>;

impl Node {
    /// Whether something has hinted at damage since the last scrub began.
    pub fn suspects_damage(&self) -> bool {
        self.0.snapshots.files.suspects_damage()
            || self.0.snapshots.feed.suspects_damage()
            || self.0.archive.suspects_damage()
    }

    /// The feed comes first, because a new snapshot reads it.
    pub async fn scrub(&self, pace: &mut Pace) -> Found {
        let mut found = self.scrub_feed(pace).await?;
        let of_snapshots = self.scrub_snapshots(pace).await?;
        let can_start = self.in_cluster() || of_snapshots.iter().all(|file| file.is_repaired);
        found.extend(of_snapshots);
        if self.is_archive_damaged(pace).await? {
            let is_repaired = can_start
                && self.note(Suspect::Archive).await?
                && self.may_stop(DamagedFile::ARCHIVE).await;
            found.push(DamagedFile { name: DamagedFile::ARCHIVE.to_owned(), is_repaired });
        }
        if self.check_log(pace).await?.is_err_and(|error| error.is_damage()) {
            // Whatever becomes of the log, this has its entries. The regular snapshots report a failure.
            let _ = self.snapshots().take().await;
            let is_repaired = self.0.replica.autopilot.is_some()
                && self.may_stop(DamagedFile::LOG).await
                && self.note(Suspect::Log).await?;
            found.push(DamagedFile { name: DamagedFile::LOG.to_owned(), is_repaired });
        }
        self.fetch_earlier_feed(pace).await?;
        Ok(found)
    }

    /// Ends the node with [`FatalError::Damaged`] if a scrub has left a repair to the next start.
    pub async fn restart_to_repair(&self, found: &[DamagedFile]) {
        for name in [DamagedFile::LOG, DamagedFile::ARCHIVE] {
            if found.iter().any(|file| file.is_repaired && file.name == name)
                && self.may_stop(name).await
            {
                self.0.alarm.raise(FatalError::Damaged(name));
            }
        }
    }

    /// A start reads only the entries after its snapshot, but Raft may have failed on an earlier one.
    pub(super) fn suspect_log_after(&self, fatal: FatalError) -> FatalError {
        if matches!(&fatal, FatalError::Raft(why) if is_damage(why) || why.contains("damaged")) {
            // Without the note, the next scrub finds the damage.
            let _ = Suspect::Log.note(&self.0.verification.dir);
        }
        fatal
    }

    /// With fewer than three voters no stop is ever safe, but one for the archive is short.
    async fn may_stop(&self, damaged: &str) -> bool {
        (damaged == DamagedFile::ARCHIVE && self.questions().voters().len() < 3)
            || self.membership().safe_to_stop(None).await.is_ok()
    }

    async fn note(&self, suspect: Suspect) -> Result<bool, SnapshotError> {
        self.blocking(move |node| suspect.note(&node.verification.dir).is_ok()).await
    }

    /// A listed file is copied. A snapshot is written again, and so is a segment of the archive without a copy.
    async fn scrub_snapshots(&self, pace: &mut Pace) -> Found {
        let snapshots = self.blocking(|node| node.snapshots.files.damaged_snapshots()).await??;
        let mut needs_snapshot = !snapshots.is_empty();
        let has_lost = |segment| self.blocking(move |node| node.snapshots.files.has_lost(&segment));
        let mut segments = Vec::new();
        for segment in self.blocking(|node| node.snapshots.files.needed_segments()).await? {
            if has_lost(segment).await? {
                segments.push(segment);
                needs_snapshot |= !self.copy(segment).await? && segment.generation().is_none();
            } else if !needs_snapshot {
                pace.rest().await;
            }
        }
        let is_repaired = needs_snapshot && self.snapshots().take().await.is_ok();
        let mut found =
            Vec::from_iter(snapshots.into_iter().map(|name| DamagedFile { name, is_repaired }));
        for segment in segments {
            found
                .push(DamagedFile { name: segment.name(), is_repaired: !has_lost(segment).await? });
        }
        Ok(found)
    }

    /// Returns whether a copy was found and stored.
    async fn copy(&self, segment: ArchiveSegment) -> Result<bool, SnapshotError> {
        let Some(file) =
            self.others().copy_of(segment, self.0.snapshots.copy_in_backup.as_ref()).await
        else {
            return Ok(false);
        };
        self.blocking(move |node| node.snapshots.files.put_segment(&segment, &file).is_ok()).await
    }

    async fn scrub_feed(&self, pace: &mut Pace) -> Found {
        let mut found = Vec::new();
        for file in self.blocking(|node| node.snapshots.feed.files()).await?? {
            pace.rest().await;
            let _alone = self.0.repairing.lock().await;
            let Some(damaged) =
                self.blocking(|node| node.snapshots.feed.damaged_part(file)).await?
            else {
                continue;
            };
            let mut others = self.others();
            let mut copies = Vec::new();
            for head in damaged.wanted() {
                let copy = others.feed_block(head.number, |copy| copy.head == head).await;
                copies.extend(copy.ok().flatten());
            }
            let name = damaged.path.file_name().unwrap_or_default().display().to_string();
            let repaired =
                self.blocking(move |node| node.snapshots.feed.repair(&damaged, &copies)).await?;
            found.push(DamagedFile { name, is_repaired: repaired.unwrap_or(false) });
        }
        Ok(found)
    }

    async fn is_archive_damaged(&self, pace: &mut Pace) -> Result<bool, SnapshotError> {
        let mut next = Ok(Some(vec![0]));
        while let Ok(Some(from)) = next {
            pace.rest().await;
            next = self.blocking(move |node| node.archive.check_from(&from)).await?;
        }
        Ok(next.is_err_and(|error| error.is_of_files() || error.is_of_records()))
    }

    async fn check_log(&self, pace: &mut Pace) -> Result<Result<(), LogError>, SnapshotError> {
        let last = self.0.replica.applied.index().unwrap_or(0);
        let mut next = self
            .blocking(|node| node.log.check_files(&node.verification.dir))
            .await?
            .map(|()| Some(0));
        while let Ok(Some(from)) = next {
            pace.rest().await;
            next = self.blocking(move |node| node.backup_log.store.check_from(from, last)).await?;
        }
        Ok(next.map(drop))
    }

    fn others(&self) -> Others {
        let replica = &self.0.replica;
        Others::of(&replica.peers, replica.group, &replica.membership())
    }

    async fn blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Inner) -> T + Send + 'static,
    ) -> Result<T, SnapshotError> {
        let node = self.clone();
        spawn_blocking(move || work(&node.0)).await.map_err(|_| SnapshotError::Panicked)
    }
}
