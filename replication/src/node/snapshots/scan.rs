//! Reads a snapshot for those who copy the state elsewhere.
//!
//! **Invariant**: holds and bookings are passed on one by one, so they are never in memory twice.

use std::io::BufReader;

use holdfast_engine::booking::Booking;
use holdfast_engine::codec;
use holdfast_engine::hold::Hold;
use holdfast_engine::state::{Part, Sales};
use holdfast_snapshot::ReadError;

use super::SnapshotTaker;
use crate::archive::ArchiveError;
use crate::runtime::FILES;

/// A record of a snapshot.
#[derive(Debug)]
pub enum Scanned<'a> {
    Hold(&'a Hold),
    /// In memory or archived.
    Booking(&'a Booking),
}

/// Why a snapshot was not read to its end.
#[derive(Debug, thiserror::Error)]
pub enum ScanError {
    #[error(transparent)]
    Read(#[from] ReadError),
    #[error(transparent)]
    Record(#[from] codec::Error),
    #[error(transparent)]
    Archive(#[from] ArchiveError),
    /// For the visitor to return.
    #[error("the snapshot is no longer needed")]
    Stopped,
}

impl SnapshotTaker {
    /// Visits every hold and booking of the snapshot that was just taken as of `index`. Blocks.
    pub fn scan(
        &self,
        index: u64,
        mut visit: impl FnMut(Scanned<'_>) -> Result<(), ScanError>,
    ) -> Result<(), ScanError> {
        let file = FILES.open(&self.path_of(index)).map_err(ReadError::Io)?;
        let mut file = holdfast_snapshot::Reader::open(BufReader::new(file))?;
        while let Some(block) = file.next_block()? {
            match block.part {
                Part::Holds => each(&block.bytes, |hold| visit(Scanned::Hold(hold)))?,
                Part::Bookings => each(&block.bytes, |booking| visit(Scanned::Booking(booking)))?,
                Part::Sales => Sales::scan(&block.bytes, |booking, hold| {
                    hold.iter().try_for_each(|hold| visit(Scanned::Hold(hold)))?;
                    visit(Scanned::Booking(booking))
                })?,
                _ => {}
            }
        }
        self.archive.for_each(index, |kept| {
            kept.booking()?.iter().try_for_each(|it| visit(Scanned::Booking(it)))
        })
    }
}

fn each<T: codec::Decode<()>>(
    mut bytes: &[u8],
    mut visit: impl FnMut(&T) -> Result<(), ScanError>,
) -> Result<(), ScanError> {
    while !bytes.is_empty() {
        let (record, read) = codec::decode_first(bytes)?;
        visit(&record)?;
        bytes = bytes.get(read..).unwrap_or_default();
    }
    Ok(())
}
