//! Archived bookings in a snapshot: the older ones in segments that it lists, the rest in its file.
//!
//! ```text
//! record | index u64 of the archiving entry | length u32 | the engine's record: length bytes |
//! ```
//!
//! **Invariant**: a loaded file lists or contains exactly the bookings that its state has archived,
//! by number and digest.

pub(crate) mod segment;

use std::io::Read;

use holdfast_engine::state::Part;

use crate::feed::block::Carried;
use crate::format::Fields;
use crate::{ArchiveSegmentError, ReadError, Reader, Shelf};

/// An archived booking in a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ArchivedRecord<'a> {
    /// Index of the entry that archived it.
    pub index: u64,
    /// The engine's record. The archive's digest covers these bytes.
    pub record: &'a [u8],
}

impl ArchivedRecord<'_> {
    pub(crate) fn write(self, out: &mut Vec<u8>) {
        out.extend(self.index.to_le_bytes());
        // No record is that long: a log entry is not.
        out.extend(u32::try_from(self.record.len()).unwrap_or(u32::MAX).to_le_bytes());
        out.extend_from_slice(self.record);
    }
}

/// A record that is truncated or invalid.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("it is cut short or malformed")]
pub struct Malformed;

/// Reads the records of a block. Stops after the first malformed one.
pub(crate) fn records(bytes: &[u8]) -> impl Iterator<Item = Result<ArchivedRecord<'_>, Malformed>> {
    let mut fields = Fields(bytes);
    std::iter::from_fn(move || {
        if fields.0.is_empty() {
            return None;
        }
        let record = first(&mut fields);
        if record.is_none() {
            fields.0 = &[];
        }
        Some(record.ok_or(Malformed))
    })
}

fn first<'a>(fields: &mut Fields<'a>) -> Option<ArchivedRecord<'a>> {
    let index = u64::from_le_bytes(fields.array().ok()?);
    let length = usize::try_from(u32::from_le_bytes(fields.array().ok()?)).ok()?;
    let record = fields.take(length).ok()?;
    Some(ArchivedRecord { index, record })
}

/// Why the archived bookings or the change feed of a file could not be read to the end.
#[derive(Debug, thiserror::Error)]
pub enum ArchivedError<E> {
    #[error(transparent)]
    Read(#[from] ReadError),
    #[error(transparent)]
    Segment(#[from] ArchiveSegmentError),
    #[error("a record is malformed")]
    Malformed(#[from] Malformed),
    /// The visitor returned an error.
    #[error(transparent)]
    Stopped(E),
}

/// Implements [`crate::read_archived`] for an open file.
pub(crate) fn read<R: Read, E>(
    mut reader: Reader<R>,
    shelf: &Shelf,
    mut visit: impl FnMut(ArchivedRecord<'_>) -> Result<(), E>,
) -> Result<(), ArchivedError<E>> {
    let mut visit_all = |bytes: &[u8]| {
        records(bytes).try_for_each(|record| visit(record?).map_err(ArchivedError::Stopped))
    };
    for listed in reader.meta().segments.iter().filter(|it| it.generation().is_none()) {
        visit_all(segment::records_of(&shelf.read_segment(listed)?)?)?;
    }
    while let Some(block) = reader.next_block()? {
        if block.part == Part::Archived {
            visit_all(&block.bytes)?;
        }
    }
    Ok(())
}

/// The same for the blocks of the change feed.
pub(crate) fn read_feed<R: Read, E>(
    mut reader: Reader<R>,
    mut visit: impl FnMut(Carried) -> Result<(), E>,
) -> Result<(), ArchivedError<E>> {
    while let Some(block) = reader.next_block()? {
        if block.part == Part::Feed {
            for carried in Carried::all(&block.bytes) {
                visit(carried?).map_err(ArchivedError::Stopped)?;
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reading_records_stops_at_a_truncated_one() {
        let one = [&7u64.to_le_bytes()[..], &2u32.to_le_bytes(), b"hi"].concat();
        let two = [&one[..], &8u64.to_le_bytes(), &0u32.to_le_bytes()].concat();
        let read: Result<Vec<_>, _> = records(&two).collect();
        let expected = [(7, &b"hi"[..]), (8, &b""[..])];
        let expected = expected.map(|(index, record)| ArchivedRecord { index, record });
        assert_eq!(read.unwrap(), expected);
        for cut in 1..one.len() {
            let read: Vec<_> = records(&one[..cut]).collect();
            assert_eq!(read, [Err(Malformed)], "cut {cut}");
        }
    }
}
