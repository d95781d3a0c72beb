//! Segments of the archive: files of archived bookings that are written once, beside the snapshots
//! that list them (docs/adr/0023-archive-in-segments.md).
//!
//! ```text
//! file   | magic "HFARCH\r\n" | version u16 = 1 | record … |
//! listed | last index u64 | last id u128 | bookings u64 | digest u128 | bytes u64 | BLAKE3 32 |
//! ```
//!
//! **Invariant**: the records alone decide where a segment ends, so all nodes write the same files.

use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};

use holdfast_engine::archive::Archived;
use holdfast_engine::ids::BookingId;

use super::{ArchivedRecord, Malformed};
use crate::backup::Hash;
use crate::format::{Cut, Fields};
use crate::limits::{
    ARCHIVE_SEGMENT_BYTES_MAX, ARCHIVE_SEGMENTS_MAX, COLD_FILE_BYTES_MAX, COLD_FILES_MAX,
};
use crate::{Shelf, SyncedFile, cold};

/// Magic bytes and version.
const START: &[u8] = b"HFARCH\r\n\x01\x00";

/// The place of a record in the archive's order: by the entry that archived it, then by id.
pub type ArchivePosition = (u64, BookingId);

/// A segment as a snapshot lists it. One without bookings is a file of cold records, and `last` is
/// then the log time of its newest record, and its generation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ArchiveSegment {
    /// Its last record. The next segment begins after it.
    pub last: ArchivePosition,
    /// Count and digest of its records.
    pub archived: Archived,
    /// Length and hash of the file.
    pub bytes: u64,
    pub contents: Hash,
}

/// Why a segment cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum ArchiveSegmentError {
    #[error("the file {name} cannot be used: {error}")]
    Io { name: String, error: io::Error },
    #[error("the file {name} is damaged")]
    Damaged { name: String },
}

impl ArchiveSegment {
    /// The name of its file, on a node and in a backup.
    #[must_use]
    pub fn name(&self) -> String {
        let Self { last: (last, _), contents, .. } = self;
        match self.generation() {
            Some(number) => format!("{last:020}-{number:016x}-{contents}.{}", cold::EXTENSION),
            None => format!("{last:020}-{contents}.hfseg"),
        }
    }

    /// Appends a list: its length as `u32`, then the segments.
    pub fn write_list(segments: &[Self], out: &mut Vec<u8>) {
        out.extend(u32::try_from(segments.len()).unwrap_or(u32::MAX).to_le_bytes());
        for Self { last: (index, id), archived, bytes, contents } in segments {
            out.extend(index.to_le_bytes());
            out.extend(id.0.to_le_bytes());
            out.extend(archived.bookings.to_le_bytes());
            out.extend(archived.digest.to_le_bytes());
            out.extend(bytes.to_le_bytes());
            out.extend(contents.0);
        }
    }

    /// Reads what [`Self::write_list`] wrote. Refuses a list or a segment beyond the limits.
    pub fn read_list(fields: &mut Fields<'_>) -> Result<Vec<Self>, Cut> {
        let count = usize::try_from(u32::from_le_bytes(fields.array()?)).map_err(|_| Cut)?;
        if count > ARCHIVE_SEGMENTS_MAX + COLD_FILES_MAX {
            return Err(Cut);
        }
        let segments = (0..count).map(|_| Self::read(fields)).collect::<Result<Vec<_>, _>>()?;
        let of_archive = segments.iter().filter(|it| it.generation().is_none()).count();
        (of_archive <= ARCHIVE_SEGMENTS_MAX).then_some(segments).ok_or(Cut)
    }

    fn read(fields: &mut Fields<'_>) -> Result<Self, Cut> {
        let index = u64::from_le_bytes(fields.array()?);
        let last = (index, BookingId(u128::from_le_bytes(fields.array()?)));
        let bookings = u64::from_le_bytes(fields.array()?);
        let archived = Archived { bookings, digest: u128::from_le_bytes(fields.array()?) };
        let (bytes, contents) = (u64::from_le_bytes(fields.array()?), Hash(fields.array()?));
        let most = if bookings == 0 { COLD_FILE_BYTES_MAX } else { ARCHIVE_SEGMENT_BYTES_MAX };
        let is_possible = bookings < bytes && bytes <= most;
        is_possible.then_some(Self { last, archived, bytes, contents }).ok_or(Cut)
    }

    /// Count and digest of all records in these segments.
    #[must_use]
    pub fn total(segments: &[Self]) -> Archived {
        segments.iter().fold(Archived::default(), |sum, Self { archived, .. }| Archived {
            bookings: sum.bookings.saturating_add(archived.bookings),
            digest: sum.digest.wrapping_add(archived.digest),
        })
    }

    fn check(&self, file: &[u8]) -> Result<(), ArchiveSegmentError> {
        let is_it = Hash::of(file) == self.contents;
        is_it.then_some(()).ok_or_else(|| self.damaged())
    }

    pub(crate) fn damaged(&self) -> ArchiveSegmentError {
        ArchiveSegmentError::Damaged { name: self.name() }
    }

    pub(crate) fn failed(&self, error: io::Error) -> ArchiveSegmentError {
        ArchiveSegmentError::Io { name: self.name(), error }
    }
}

/// The records in a segment's file.
pub(super) fn records_of(file: &[u8]) -> Result<&[u8], Malformed> {
    file.strip_prefix(START).ok_or(Malformed)
}

/// Cuts records into segments. They must come in the order of [`ArchivePosition`].
#[derive(Debug)]
pub struct ArchiveCutter {
    full_bytes: usize,
    file: Vec<u8>,
    archived: Archived,
}

impl ArchiveCutter {
    /// A segment ends with the record that brings it to `full_bytes`.
    #[must_use]
    pub fn new(full_bytes: usize) -> Self {
        Self { full_bytes, file: START.to_vec(), archived: Archived::default() }
    }

    /// Adds a record. Returns the segment that it completes, with its file.
    pub fn push(
        &mut self,
        at: ArchivePosition,
        record: &[u8],
    ) -> Option<(ArchiveSegment, Vec<u8>)> {
        ArchivedRecord { index: at.0, record }.write(&mut self.file);
        self.archived.add(record);
        if self.file.len() < self.full_bytes {
            return None;
        }
        let Self { file, archived, .. } = std::mem::replace(self, Self::new(self.full_bytes));
        let (bytes, contents) = (file.len() as u64, Hash::of(&file));
        Some((ArchiveSegment { last: at, archived, bytes, contents }, file))
    }
}

impl Shelf {
    #[must_use]
    pub fn segment_path(&self, segment: &ArchiveSegment) -> PathBuf {
        self.dir().join(segment.name())
    }

    /// Whether the segment's file exists. It is not read.
    #[must_use]
    pub fn has_segment(&self, segment: &ArchiveSegment) -> bool {
        self.files().open(&self.segment_path(segment)).is_ok()
    }

    /// The whole file of a segment, checked.
    pub fn read_segment(&self, segment: &ArchiveSegment) -> Result<Vec<u8>, ArchiveSegmentError> {
        let mut file = Vec::new();
        let opened = self.files().open(&self.segment_path(segment));
        let read = opened.and_then(|input| input.take(segment.bytes + 1).read_to_end(&mut file));
        read.map_err(|error| segment.failed(error))?;
        segment.check(&file).map(|()| file)
    }

    /// Checks the file of a segment and stores it. On return it is on disk. One caller at a time.
    pub fn put_segment(
        &self,
        segment: &ArchiveSegment,
        file: &[u8],
    ) -> Result<(), ArchiveSegmentError> {
        segment.check(file)?;
        let write = |path: &Path| {
            let mut output = SyncedFile::create(self.files(), path)?;
            output.write_all(file)?;
            output.commit()
        };
        write(&self.segment_path(segment)).map_err(|error| segment.failed(error))
    }
}
