//! Checks the snapshots and the files that they list, and replaces those that are damaged or missing.
//!
//! A listed file is copied from another member or the backup. A snapshot is written again, and so is a
//! segment of the archive of which there is no copy.

use std::path::Path;

use holdfast_snapshot::{ArchiveSegment, Shelf};

use super::SnapshotTaker;
use crate::GroupId;
use crate::network::peers::Peers;
use crate::node::others::Others;
use crate::options::CopyInBackup;
use crate::roster::Roster;
use crate::runtime::{FILES, spawn_blocking};
use crate::snapshots::{self, SnapshotError, Snapshots, head};

/// A file that was damaged or missing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DamagedFile {
    pub name: String,
    pub is_repaired: bool,
}

impl SnapshotTaker {
    /// Whether something has hinted at damage since the last scrub began.
    pub fn suspects_damage(&self) -> bool {
        self.files.suspects_damage()
    }

    /// After each listed file, it rests `rest` times as long as that has taken.
    pub async fn scrub(&self, rest: u32) -> Result<Vec<DamagedFile>, SnapshotError> {
        let time = &self.replica.time;
        let snapshots = self.with_files(Snapshots::damaged_snapshots).await??;
        let mut needs_snapshot = !snapshots.is_empty();
        let mut segments = Vec::new();
        for segment in self.with_files(Snapshots::needed_segments).await? {
            let began = time.elapsed();
            if self.with_files(move |files| files.has_lost(&segment)).await? {
                segments.push(segment);
                needs_snapshot |= !self.copy(segment).await? && segment.generation().is_none();
            } else if rest > 0 && !needs_snapshot && !self.suspects_damage() {
                time.sleep(time.elapsed().saturating_sub(began) * rest).await;
            }
        }
        let is_repaired = needs_snapshot && self.take().await.is_ok();
        let mut found =
            Vec::from_iter(snapshots.into_iter().map(|name| DamagedFile { name, is_repaired }));
        for segment in segments {
            let is_repaired = !self.with_files(move |files| files.has_lost(&segment)).await?;
            found.push(DamagedFile { name: segment.name(), is_repaired });
        }
        Ok(found)
    }

    /// Returns whether a copy was found and stored.
    async fn copy(&self, segment: ArchiveSegment) -> Result<bool, SnapshotError> {
        let others =
            Others::of(&self.replica.peers, self.replica.group, &self.replica.membership());
        let Some(file) = others.copy_of(segment, self.copy_in_backup.as_ref()).await else {
            return Ok(false);
        };
        self.with_files(move |files| files.put_segment(&segment, &file).is_ok()).await
    }

    async fn with_files<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Snapshots) -> T + Send + 'static,
    ) -> Result<T, SnapshotError> {
        let files = self.files.clone();
        spawn_blocking(move || work(&files)).await.map_err(|_| SnapshotError::Panicked)
    }
}

/// Copies the files of cold records that a start lacks. Returns whether it has stored any.
pub(in crate::node) async fn restore_cold_files(
    dir: &Path,
    group: GroupId,
    peers: &Peers,
    backup: Option<&CopyInBackup>,
) -> bool {
    let shelf = Shelf::at_on(FILES, &snapshots::directory(dir, group));
    let searched = shelf.clone();
    let Ok(Some((roster, lost))) = spawn_blocking(move || lost_cold_files(&searched)).await else {
        return false;
    };
    let others = Others::of(peers, group, roster.membership());
    let mut has_stored = false;
    for segment in lost {
        let shelf = shelf.clone();
        if let Some(file) = others.copy_of(segment, backup).await
            && let Ok(Ok(())) = spawn_blocking(move || shelf.put_segment(&segment, &file)).await
        {
            tracing::info!(name = segment.name(), "a file of old answers was replaced by a copy");
            has_stored = true;
        }
    }
    has_stored
}

/// Those of the newest snapshot, with the members that it knows.
fn lost_cold_files(shelf: &Shelf) -> Option<(Roster, Vec<ArchiveSegment>)> {
    let mut meta = FILES.read_meta(&shelf.newest().ok()??.path).ok()?;
    meta.segments.retain(|it| it.generation().is_some() && shelf.read_segment(it).is_err());
    Some((head::place(&meta).ok()?.1, meta.segments))
}
