//! A directory with the snapshots of one Raft group.
//!
//! **Invariant**: an older snapshot is removed only after a newer one is on disk under its final
//! name.

use std::io;
use std::path::{Path, PathBuf};

use holdfast_engine::state::Capture;

use crate::file::{SyncedFile, UNFINISHED};
use crate::files::{Files, MACHINE};
use crate::limits::{DAMAGED_KEPT, SNAPSHOTS_KEPT};
use crate::{Meta, Summary, WriteError, Writer};

/// Extension of a snapshot.
const FINISHED: &str = "hfsnap";
/// Extension of a file that was found damaged.
pub(crate) const DAMAGED: &str = "damaged";

/// A directory of snapshots.
#[derive(Debug, Clone)]
pub struct Shelf {
    files: &'static dyn Files,
    dir: PathBuf,
}

/// A snapshot in the directory, known by its name. Its contents were not checked.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Kept {
    /// Index of the last entry in it.
    pub index: u64,
    pub path: PathBuf,
}

impl Shelf {
    /// Opens a directory, creates it if necessary, and removes incomplete files. Only one process
    /// may use it at a time.
    pub fn open(dir: &Path) -> io::Result<Self> {
        Self::open_on(MACHINE, dir)
    }

    /// As [`Self::open`], on other files than the machine's.
    pub fn open_on(files: &'static dyn Files, dir: &Path) -> io::Result<Self> {
        files.make_dir(dir)?;
        files.sync_name(dir)?;
        for path in files.list(dir)? {
            if path.extension().is_some_and(|ending| ending == UNFINISHED) {
                files.remove(&path)?;
            }
        }
        Ok(Self::at_on(files, dir))
    }

    /// Opens a directory only for reading.
    #[must_use]
    pub fn at(dir: &Path) -> Self {
        Self::at_on(MACHINE, dir)
    }

    /// As [`Self::at`], on other files than the machine's.
    #[must_use]
    pub fn at_on(files: &'static dyn Files, dir: &Path) -> Self {
        Self { files, dir: dir.to_owned() }
    }

    /// The directory that a snapshot is in, and so its segments. Only for reading.
    #[must_use]
    pub fn around(files: &'static dyn Files, snapshot: &Path) -> Self {
        Self::at_on(files, snapshot.parent().unwrap_or(snapshot))
    }

    pub(crate) fn dir(&self) -> &Path {
        &self.dir
    }

    pub(crate) fn files(&self) -> &'static dyn Files {
        self.files
    }

    /// The path of the snapshot as of this entry.
    #[must_use]
    pub fn path_of(&self, index: u64) -> PathBuf {
        self.dir.join(format!("{index:020}.{FINISHED}"))
    }

    /// All snapshots, newest first.
    pub fn list(&self) -> io::Result<Vec<Kept>> {
        self.with_ending(FINISHED)
    }

    fn with_ending(&self, ending: &str) -> io::Result<Vec<Kept>> {
        let mut kept = Vec::new();
        for path in self.files.list(&self.dir)? {
            let is_one = path.extension().is_some_and(|has| has == ending);
            let stem = path.file_stem().and_then(|stem| stem.to_str());
            if let Some(index) = stem.and_then(|stem| stem.parse().ok()).filter(|_| is_one) {
                kept.push(Kept { index, path });
            }
        }
        kept.sort_unstable_by_key(|kept: &Kept| std::cmp::Reverse(kept.index));
        Ok(kept)
    }

    /// The newest snapshot.
    pub fn newest(&self) -> io::Result<Option<Kept>> {
        Ok(self.list()?.into_iter().next())
    }

    /// Writes a capture, and what `rest` adds, as a snapshot. On return it is on disk under its
    /// final name.
    pub fn put(
        &self,
        meta: &Meta,
        capture: Capture,
        rest: impl FnOnce(&mut Writer<SyncedFile>) -> Result<(), WriteError>,
    ) -> Result<(Kept, Summary), WriteError> {
        self.put_slowly(meta, capture, drop, rest)
    }

    /// The same, and calls `pause` with the length of each record of the capture.
    pub fn put_slowly(
        &self,
        meta: &Meta,
        capture: Capture,
        pause: impl FnMut(usize),
        rest: impl FnOnce(&mut Writer<SyncedFile>) -> Result<(), WriteError>,
    ) -> Result<(Kept, Summary), WriteError> {
        let path = self.path_of(meta.index);
        let file = SyncedFile::create(self.files, &path)?;
        let (file, summary) = Writer::capture_slowly(file, meta, capture, pause, rest)?;
        file.commit()?;
        Ok((Kept { index: meta.index, path }, summary))
    }

    /// Renames a snapshot that was found damaged. It no longer counts, but can be investigated.
    pub fn set_aside(&self, kept: &Kept) -> io::Result<()> {
        self.files.rename_synced(&kept.path, &kept.path.with_extension(DAMAGED))
    }

    /// Removes the snapshots from before entry `index`, damaged ones too. The caller has checked
    /// that newer ones are on disk.
    pub fn remove_before(&self, index: u64) -> io::Result<()> {
        let all = self.list()?.into_iter().chain(self.with_ending(DAMAGED)?);
        for gone in all.filter(|kept| kept.index < index) {
            self.files.remove(&gone.path)?;
        }
        self.files.sync_dir(&self.dir)
    }

    /// Removes old snapshots, except the newest few and the one as of entry `held`, and old damaged
    /// ones. Returns the newest few, newest first.
    pub fn tidy(&self, held: Option<u64>) -> io::Result<Vec<Kept>> {
        let mut kept = self.list()?;
        let mut old = kept.split_off(kept.len().min(SNAPSHOTS_KEPT));
        old.retain(|old| Some(old.index) != held);
        let damaged = self.with_ending(DAMAGED)?.into_iter().skip(DAMAGED_KEPT);
        for gone in old.into_iter().chain(damaged) {
            self.files.remove(&gone.path)?;
        }
        Ok(kept)
    }
}
