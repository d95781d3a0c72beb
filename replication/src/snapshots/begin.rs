//! Loads the newest valid snapshot at a start.
//!
//! A snapshot is valid if it is undamaged, belongs to this cluster and group, and the log continues
//! where it ends. A damaged file is renamed, and an older snapshot or the log alone is used.
//!
//! **Invariant**: the log continues the loaded snapshot without a gap.

use std::io;
use std::path::{Path, PathBuf};

use holdfast_engine::state::LoadError as StateError;
use holdfast_engine::{Able, Lacking, Reader, Writer};
use holdfast_snapshot::feed::block::Carried;
use holdfast_snapshot::{Damage, Kept, LoadError, Loaded, Meta, ReadError, Shelf, Summary};

use super::{Snapshots, head};
use crate::GroupId;
use crate::log::{DiskReader, LogStore};
use crate::raft_types::{LogId, SnapshotFile};
use crate::roster::Roster;
use crate::runtime::FILES;

/// The state from a loaded snapshot.
pub(crate) struct Begin {
    pub writer: Writer,
    pub reader: Reader,
    pub last: LogId,
    pub roster: Roster,
    pub at_ms: u64,
    /// The file, for the parts that are not in memory.
    pub path: PathBuf,
    /// The last block of the change feed, which was not full.
    pub feed: Option<Carried>,
}

/// A file of cold records that a start needs is missing or damaged.
pub(crate) struct UnreadableColdFile {
    /// Names the file.
    pub why: String,
    pub dir: String,
}

/// Why a snapshot is not used.
enum Passed {
    /// The file is damaged.
    Damaged(String),
    /// This start cannot use it, but another build or a later start may.
    Unfit(String),
    /// It is whole, but a file of cold records that it lists is missing or damaged.
    Incomplete(String),
}

impl Snapshots {
    /// Loads the newest valid snapshot, if there is one. Fails if the log needs a snapshot, and a
    /// file of cold records keeps one from being loaded.
    pub fn begin(&self, log: &LogStore) -> Result<Option<Begin>, UnreadableColdFile> {
        let kept = self.shelf.list().unwrap_or_else(|error| {
            tracing::warn!(
                %error,
                "the snapshot directory cannot be read: starting without a snapshot. Guests wait \
                 longer for this node. Check the disk"
            );
            Vec::new()
        });
        let mut incomplete = None;
        for kept in kept {
            let index = kept.index;
            match self.trusted(&kept, log) {
                Ok((begin, bytes)) => {
                    tracing::info!(index, bytes, "begun with a snapshot");
                    return Ok(Some(begin));
                }
                Err(Passed::Unfit(why)) => {
                    tracing::warn!(
                        index,
                        why,
                        "a snapshot does not fit this log: trying an older one. Guests wait \
                         longer for this node. Check that no files were copied from another node"
                    );
                }
                Err(Passed::Incomplete(why)) => {
                    tracing::error!(
                        index,
                        why,
                        "a snapshot needs a file of old answers that cannot be read: trying an \
                         older one. Guests wait longer for this node. If it does not start, copy \
                         that file from another node or the backup"
                    );
                    incomplete.get_or_insert(why);
                }
                Err(Passed::Damaged(why)) => {
                    tracing::error!(
                        index,
                        why,
                        "a snapshot is damaged: it was renamed and an older one is tried. Guests \
                         wait longer for this node. Check the disk"
                    );
                    if let Err(error) = self.shelf.set_aside(&kept) {
                        tracing::warn!(
                            %error,
                            "the damaged snapshot could not be renamed: it will be checked again \
                             at the next start. Guests are not affected. Check the disk and the \
                             directory's permissions"
                        );
                    }
                }
            }
        }
        match incomplete.filter(|_| log.group().purged().is_some()) {
            Some(why) => Err(UnreadableColdFile { why, dir: self.dir.display().to_string() }),
            None => Ok(None),
        }
    }

    /// After a loss, snapshots that the log no longer reaches would be kept in place of new ones.
    pub fn set_aside_beyond(&self, log: &LogStore) -> io::Result<()> {
        let last = log.group().last().map(|last| last.index);
        let mut beyond = self.shelf.list()?.into_iter().filter(|kept| Some(kept.index) > last);
        beyond.try_for_each(|kept| self.shelf.set_aside(&kept))
    }

    fn trusted(&self, kept: &Kept, log: &LogStore) -> Result<(Begin, u64), Passed> {
        // Read the header first: a file that does not fit need not be loaded.
        let meta = FILES.read_meta(&kept.path).map_err(unreadable)?;
        let (last, roster) = self.fits(&meta, log)?;
        let Loaded { meta, summary, writer, reader, feed } =
            FILES.load_able(&kept.path, &self.able).map_err(|error| match error {
                LoadError::Read(error) => unreadable(error),
                LoadError::State(StateError::Lacking(lacking)) => {
                    Passed::Unfit(lacking.to_string())
                }
                LoadError::Segment(error) => Passed::Incomplete(error.to_string()),
                error => Passed::Damaged(error.to_string()),
            })?;
        let (at_ms, path) = (meta.log_time_ms, kept.path.clone());
        let Summary { bytes, checksum, .. } = summary;
        self.cold.add_listed(&meta.segments);
        let file = SnapshotFile {
            path: path.clone(),
            index: kept.index,
            bytes,
            checksum,
            segments: meta.segments,
        };
        self.has(file, last, roster.membership().clone());
        #[cfg(all(test, holdfast_sim))]
        crate::sim::witness::begun(last, &writer);
        Ok((Begin { writer, reader, last, roster, at_ms, path, feed }, bytes))
    }

    /// Checks that a file belongs to this group, and that the log has the snapshot's last entry or
    /// was purged exactly up to it.
    fn fits(&self, meta: &Meta, log: &LogStore) -> Result<(LogId, Roster), Passed> {
        let unfit = |why: &str| Err(Passed::Unfit(why.to_owned()));
        if (meta.cluster, meta.group) != (self.cluster, self.group.0) {
            return unfit("it is of another cluster or group");
        }
        let (last, roster) =
            head::place(meta).map_err(|damage| Passed::Damaged(damage.to_string()))?;
        let found = log.disk().id_at(last.index);
        let found = found.map_err(|damage| Passed::Unfit(damage.to_string()))?;
        if !continues(log.group().purged(), last, || found) {
            return unfit("the log does not go on where it ends");
        }
        Ok((last, roster))
    }
}

/// Loads the newest snapshot that the log continues, and returns its state and index. Used to
/// replay a log beside a running node or without one. Damaged files are not renamed.
pub(crate) fn newest_continued(
    dir: &Path,
    group: GroupId,
    log: &DiskReader,
) -> Option<(Writer, Reader, u64)> {
    let kept = Shelf::at_on(FILES, &super::directory(dir, group)).list().unwrap_or_default();
    kept.into_iter().find_map(|kept| {
        let meta = FILES.read_meta(&kept.path).ok().filter(|meta| meta.group == group.0)?;
        let (last, _) = head::place(&meta).ok()?;
        if !continues(log.ends().ok()?.purged, last, || log.id_at(last.index).ok()?) {
            return None;
        }
        let loaded = FILES.load(&kept.path).ok()?;
        Some((loaded.writer, loaded.reader, last.index))
    })
}

/// The last entry in the newest snapshot whose file is undamaged.
pub(crate) fn newest_intact(dir: &Path, cluster: u128, group: GroupId) -> Option<LogId> {
    let kept = Shelf::at_on(FILES, &super::directory(dir, group)).list().unwrap_or_default();
    let mut heads = kept.iter().filter_map(|kept| Some(FILES.verify(&kept.path).ok()?.0));
    let newest = heads.find(|meta| (meta.cluster, meta.group) == (cluster, group.0))?;
    Some(head::place(&newest).ok()?.0)
}

/// A snapshot that only a later build can read, and why.
pub(crate) fn of_a_later_build(
    dir: &Path,
    group: GroupId,
    able: &Able,
) -> Option<(PathBuf, String)> {
    let kept = Shelf::at_on(FILES, &super::directory(dir, group)).list().unwrap_or_default();
    kept.into_iter().find_map(|kept| match FILES.read_meta(&kept.path) {
        Err(ReadError::Damaged(why @ Damage::Version(_))) => Some((kept.path, why.to_string())),
        Err(_) => None,
        Ok(_) => {
            let lacking = lacking(&kept.path, able)?;
            Some((kept.path, lacking.to_string()))
        }
    })
}

/// A version that the snapshot's state needs and this node lacks. `None` if there is none, or if
/// the file cannot be read.
pub(super) fn lacking(path: &Path, able: &Able) -> Option<Lacking> {
    let named = FILES.read_versions(path).ok()?;
    let (of, version) = named.into_iter().find(|(of, version)| !able.has(*of, *version))?;
    Some(Lacking { of, version, newest: able.newest(of) })
}

/// Whether a log that was purged up to `purged` continues where a snapshot as of `last` ends.
fn continues(purged: Option<LogId>, last: LogId, id_at: impl FnOnce() -> Option<LogId>) -> bool {
    match purged {
        Some(purged) if purged.index > last.index => false,
        Some(purged) if purged.index == last.index => purged == last,
        _ => id_at() == Some(last),
    }
}

/// A file that cannot be read now, or only by a later build, is not damaged.
fn unreadable(error: ReadError) -> Passed {
    match &error {
        ReadError::Io(_) | ReadError::Damaged(Damage::Version(_)) => {
            Passed::Unfit(error.to_string())
        }
        ReadError::Damaged(_) => Passed::Damaged(error.to_string()),
    }
}
