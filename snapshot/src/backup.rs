//! The objects of a backup besides snapshots: segments of the log, and manifests, which mark a
//! snapshot as complete.
//!
//! Defines their bytes (docs/internals/backup-format.md), their names, and which segments belong together. It
//! knows neither where objects are stored nor what an entry means.
//!
//! **Invariant**: a segment contains the hash of the previous one. So a gap, a swap or another
//! cluster's segment is found without reading an entry.

mod chain;
mod manifest;
mod segment;

use std::fmt;

use holdfast_engine::limits::KEY_MS_KEPT;

pub use chain::{Broken, Chain, Chains};
pub use manifest::Manifest;
pub use segment::{HEAD_BYTES, Sealed, Segment, SegmentHead, SegmentWriter, Start};

use crate::ArchiveSegment;
use crate::format::Cut;

/// Folder of the log segments.
pub const LOG: &str = "log";
/// Folder of the snapshots.
pub const SNAPSHOTS: &str = "snapshots";
/// Folder of the archive's segments.
pub const ARCHIVE: &str = "archive";
/// Folder of the manifests.
pub const MANIFESTS: &str = "manifests";

/// A BLAKE3 hash.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Default)]
pub struct Hash(pub [u8; HASH_BYTES]);

pub(crate) const HASH_BYTES: usize = 32;

impl Hash {
    /// The `previous` hash of a segment that follows no other.
    pub const NONE: Self = Self([0; HASH_BYTES]);

    #[must_use]
    pub fn of(bytes: &[u8]) -> Self {
        Self(*blake3::hash(bytes).as_bytes())
    }
}

impl fmt::Display for Hash {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|byte| write!(out, "{byte:02x}"))
    }
}

impl fmt::Debug for Hash {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, out)
    }
}

/// Computes a BLAKE3 hash of bytes that arrive in parts.
#[derive(Debug, Clone, Default)]
pub struct Hashing(blake3::Hasher);

impl Hashing {
    pub fn update(&mut self, bytes: &[u8]) {
        self.0.update(bytes);
    }

    #[must_use]
    pub fn hash(&self) -> Hash {
        Hash(*self.0.finalize().as_bytes())
    }
}

/// The name of the segment that begins with this entry. The first node that writes it takes the
/// name.
#[must_use]
pub fn segment_name(first: u64) -> String {
    format!("{LOG}/{first:020}.hflog")
}

/// The name of a snapshot's manifest.
#[must_use]
pub fn manifest_name(index: u64) -> String {
    format!("{MANIFESTS}/{index:020}.hfman")
}

/// A name for a snapshot. `tag` distinguishes two that were made at the same time.
#[must_use]
pub fn snapshot_name(index: u64, tag: u64) -> String {
    format!("{SNAPSHOTS}/{index:020}-{tag:016x}.hfsnap")
}

/// The name of a segment of the archive.
#[must_use]
pub fn archive_name(segment: &ArchiveSegment) -> String {
    format!("{ARCHIVE}/{}", segment.name())
}

/// Whether an object is a file of cold records that no snapshot from this log time on lists.
#[must_use]
pub fn is_forgotten(name: &str, log_time_ms: u64) -> bool {
    let newest_ms = index_of(name).filter(|_| name.ends_with(crate::cold::EXTENSION));
    newest_ms.is_some_and(|newest_ms| newest_ms.saturating_add(KEY_MS_KEPT) <= log_time_ms)
}

/// The index in the name of a segment, manifest or snapshot.
#[must_use]
pub fn index_of(name: &str) -> Option<u64> {
    let file = name.rsplit('/').next()?;
    let digits = file.get(..20)?;
    let is_ours = file.get(20..).is_some_and(|rest| rest.starts_with(['.', '-']));
    digits.parse().ok().filter(|_| is_ours)
}

/// What is wrong with an object.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ObjectDamage {
    #[error("it is something else")]
    Magic,
    #[error("its format version {0} is not readable by this build")]
    Version(u16),
    #[error("its head is damaged")]
    Head,
    #[error("it is cut short")]
    Cut,
    #[error("its contents are not those that were written")]
    Contents,
    #[error("its entries are not those that its head names")]
    Entries,
}

impl From<Cut> for ObjectDamage {
    fn from(_: Cut) -> Self {
        Self::Cut
    }
}
