//! Copies a snapshot with a new head, so that another cluster can use the state.
//!
//! **Invariant**: the copy gets its final name only after the whole source file was checked.

use std::path::Path;

use crate::file::SyncedFile;
use crate::read;
use crate::{ArchiveSegmentError, Kept, Meta, ReadError, Shelf, Summary, WriteError, Writer};

/// Why a snapshot is not copied.
#[derive(Debug, thiserror::Error)]
pub enum CopyError {
    #[error(transparent)]
    Read(#[from] ReadError),
    #[error(transparent)]
    Write(#[from] WriteError),
    #[error(transparent)]
    Segment(#[from] ArchiveSegmentError),
}

impl Shelf {
    /// Copies a snapshot and its segments here. `head` makes the new head from the old one; the
    /// index must stay the same. On return the copy is on disk under its final name.
    pub fn adopt(
        &self,
        from: &Path,
        head: impl FnOnce(&Meta) -> Meta,
    ) -> Result<(Kept, Summary), CopyError> {
        let mut reader = read::open(self.files(), from)?;
        let Meta { segments, is_next_format, .. } = reader.meta().clone();
        let meta = Meta { segments, is_next_format, ..head(reader.meta()) };
        let (index, found) = (meta.index, reader.meta().index);
        if index != found {
            return Err(WriteError::AnotherIndex { index, found }.into());
        }
        let source = Self::around(self.files(), from);
        for segment in &meta.segments {
            self.put_segment(segment, &source.read_segment(segment)?)?;
        }
        let path = self.path_of(index);
        let file = SyncedFile::create(self.files(), &path).map_err(WriteError::Io)?;
        let mut writer = Writer::begin(file, &meta)?;
        while let Some(block) = reader.next_block()? {
            writer.put_block(&block)?;
        }
        let (file, summary) = writer.finish()?;
        file.commit().map_err(WriteError::Io)?;
        Ok((Kept { index, path }, summary))
    }
}
