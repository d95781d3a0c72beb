//! Loads a state from a file on all processors. One thread reads and checks blocks, several decode
//! them in turn and store the calendars, and the caller's puts the other records into the state.
//! Blocks keep their order.

use std::io::Read;
use std::sync::mpsc::{SyncSender, sync_channel};
use std::thread;

use holdfast_engine::archive::Archived;
use holdfast_engine::state::{Decoded, LoadError as StateError, Loading, Part};
use holdfast_engine::{Able, Reader as StateReader, State, Versioned, Writer as StateWriter};

use crate::archived::{self, Malformed};
use crate::feed::block::Carried;
use crate::limits::{BLOCKS_AHEAD, LOAD_THREADS_MAX};
use crate::read::Block;
use crate::{ArchiveSegment, ArchiveSegmentError, Meta, ReadError, Reader, Summary};

/// Why a file cannot be loaded.
#[derive(Debug, thiserror::Error)]
pub enum LoadError {
    #[error(transparent)]
    Read(#[from] ReadError),
    #[error("the snapshot does not make a state: {0}")]
    State(#[from] StateError),
    #[error("the snapshot's head says entry {index}, its state stands at {found}")]
    AnotherIndex { index: u64, found: u64 },
    #[error("a record of the archive or of the change feed is malformed")]
    Archive(#[from] Malformed),
    #[error("the state has archived {expected} bookings, the snapshot carries {found} or others")]
    AnotherArchive { expected: u64, found: u64 },
    #[error(transparent)]
    Segment(#[from] ArchiveSegmentError),
    #[error("reading the snapshot panicked")]
    Panicked,
}

/// A state that was loaded from a file.
#[derive(Debug)]
pub struct Loaded {
    pub meta: Meta,
    pub summary: Summary,
    pub writer: StateWriter,
    pub reader: StateReader,
    /// The last block of the change feed, which is not full.
    pub feed: Option<Carried>,
}

/// Like [`crate::load()`], for a file that is already open. The state does not know the cold
/// records that are in other files, so it must not apply commands.
pub fn load_from<R: Read + Send>(mut reader: Reader<R>, able: Able) -> Result<Loaded, LoadError> {
    let meta = reader.meta().clone();
    let loading = State::load_able(able);
    let state = &loading.state();
    let (summary, loading) = thread::scope(|scope| {
        let decoders = (0..threads()).map(|_| {
            let (blocks, checked) = sync_channel(BLOCKS_AHEAD);
            // The decoders go on while the caller's thread places the hotels.
            let (pieces, incoming) = sync_channel(4 * BLOCKS_AHEAD);
            // If loading has stopped, this thread stops too. The reading thread continues alone.
            scope.spawn(move || {
                checked.iter().try_for_each(|block| pieces.send(Piece::of(block, state)).ok())
            });
            (blocks, incoming)
        });
        let (blocks, incoming): (Vec<_>, Vec<_>) = decoders.unzip();
        let reading = scope.spawn(move || read_all(&mut reader, &blocks));
        let begun = (loading, ArchiveSegment::total(&meta.segments), None);
        let loading =
            incoming.iter().cycle().map_while(|next| next.recv().ok()).try_fold(begun, put);
        drop(incoming);
        let summary = reading.join().map_err(|_| LoadError::Panicked)?;
        // Report damage first: it may have caused the other error.
        Ok::<_, LoadError>((summary?, loading?))
    })?;
    let (loading, archived, feed) = loading;
    let (writer, reader) = loading.finish_with(|tasks| {
        thread::scope(|scope| tasks.into_iter().for_each(|task| drop(scope.spawn(task))));
    })?;
    let (index, found) = (meta.index, reader.applied_index());
    if index != found {
        return Err(LoadError::AnotherIndex { index, found });
    }
    let expected = writer.archived();
    if expected != archived {
        let (expected, found) = (expected.bookings, archived.bookings);
        return Err(LoadError::AnotherArchive { expected, found });
    }
    Ok(Loaded { meta, summary, writer, reader, feed })
}

pub(crate) fn threads() -> usize {
    thread::available_parallelism().map_or(1, usize::from).min(LOAD_THREADS_MAX)
}

/// The versions that the log named for the state in a file. Empty if it named none. Reads only the
/// first two blocks.
pub(crate) fn versions<R: Read>(mut reader: Reader<R>) -> Result<Vec<(Versioned, u32)>, LoadError> {
    reader.next_block()?;
    let Some(block) = reader.next_block()?.filter(|block| block.part == Part::Versions) else {
        return Ok(Vec::new());
    };
    Ok(Decoded::versions(&block.bytes)?)
}

type Made = (Loading, Archived, Option<Carried>);

/// The contents of a block, for the state that is being loaded.
enum Piece {
    Decoded(Decoded),
    Archived(Vec<u8>),
    Feed(Vec<u8>),
}

impl Piece {
    fn of(block: Block, state: &StateReader) -> Result<Self, LoadError> {
        Ok(match block.part {
            Part::Archived => Self::Archived(block.bytes),
            Part::Feed => Self::Feed(block.bytes),
            part => Self::Decoded(Decoded::for_state(part, block.bytes, state)?),
        })
    }
}

fn put(
    (mut loading, mut archived, mut feed): Made,
    piece: Result<Piece, LoadError>,
) -> Result<Made, LoadError> {
    match piece? {
        Piece::Decoded(records) => loading.put(records)?,
        Piece::Archived(bytes) => {
            for record in archived::records(&bytes) {
                archived.add(record?.record);
            }
        }
        Piece::Feed(bytes) => {
            for carried in Carried::all(&bytes) {
                feed = Some(carried?);
            }
        }
    }
    Ok((loading, archived, feed))
}

fn read_all<R: Read>(
    reader: &mut Reader<R>,
    decoders: &[SyncSender<Block>],
) -> Result<Summary, ReadError> {
    for decoder in decoders.iter().cycle() {
        let Some(block) = reader.next_block()? else { break };
        // If loading has stopped, still read the rest, to report whether the file is damaged.
        let _ = decoder.send(block);
    }
    Ok(reader.summary())
}
