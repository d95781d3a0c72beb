//! Opening a feed: which stored blocks can be used, and what the snapshot has that the files lack.
//!
//! Blocks from before the snapshot were synced before it was written. Later ones may be damaged
//! after a power loss; they are used as far as they are whole, and the replay of the log adds the
//! rest. **Invariant**: after an open, the files hold whole blocks only, and the feed is complete
//! up to the last entry of the snapshot.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::io::{self, Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use holdfast_engine::Reader;
use holdfast_snapshot::feed::Position;
use holdfast_snapshot::feed::block::{HEAD_BYTES, Head, Open, Start};
use holdfast_snapshot::limits::FEED_BLOCK_BYTES;
use holdfast_snapshot::{Input, SyncedFile};

use super::index::{Index, Place, Stored};
use super::spared::Spared;
use super::writer::Recorder;
use super::{FeedOptions, Shared, Source};
use crate::bug::Bug;
use crate::runtime::{FILES, watch};

const EXTENSION: &str = "hffeed";
pub(super) const BLOCK_BYTES: usize = if cfg!(holdfast_sim) { 1_024 } else { FEED_BLOCK_BYTES };

pub(super) fn path_of(dir: &Path, file: u64) -> PathBuf {
    dir.join(format!("{file:020}.{EXTENSION}"))
}

/// Opens the feed and returns its writer.
pub(super) fn open(options: FeedOptions, reader: Reader) -> io::Result<Recorder> {
    let FeedOptions { dir, group, source, lost_after, bytes_max, on_failure, readers } = options;
    let dir = dir.join("feed").join(group.0.to_string());
    FILES.make_dir(&dir)?;
    let through = source.as_ref().map(|source| source.through);
    let start = source.as_ref().map_or_else(Start::default, Source::start);
    let (found, lengths) = scan(&dir, through)?;
    let count = found.len();
    let mut blocks = usable(found, start, lost_after);
    if blocks.is_empty() && count > 0 {
        tracing::warn!(
            blocks = count,
            after = %start.after,
            "the stored change feed does not reach the snapshot that this node starts with, so it \
             is deleted, and the feed begins with what the snapshot contains. Guests are not \
             affected. Nothing to do if the node has just received a snapshot; otherwise check \
             the disk, because the directory `feed` was damaged"
        );
    }
    // The snapshot has what readers still need, even if damage has cut it off here.
    if source.is_some()
        && blocks.front().is_some_and(|first| {
            first.head.number > 0 && readers.values().any(|upto| *upto < first.head.after)
        })
    {
        blocks.clear();
    }
    let is_suspect = (blocks.len() < count).into();
    let is_complete = !blocks.is_empty() || start.number == 0;
    tidy(&dir, &blocks, &lengths)?;
    let unsynced = blocks.iter().filter(|block| Some(block.head.last.index) > through);
    let unsynced: BTreeSet<u64> = unsynced.map(|block| block.place.file).collect();
    let open = Open::begin(blocks.back().map_or(start, |last| last.head.next()), BLOCK_BYTES);
    let newest = watch::Sender::new(open.head().last);
    let index = Index::new(blocks, open, readers);
    // They may reach beyond the feed, which the replay then writes again.
    let end = Position::after_entry(lost_after.unwrap_or(u64::MAX));
    let spared = Spared::open(&dir, index.begin()..=end)?.into();
    let shared = Arc::new(Shared {
        files: FILES,
        dir,
        index: index.into(),
        spared,
        newest,
        is_suspect,
        awaits_earlier: false.into(),
    });
    let recorder = Recorder::new(shared, reader, bytes_max.unwrap_or(0), on_failure);
    let mut recorder = recorder.with_unsynced(unsynced);
    match source {
        Some(Source { path, .. }) if !is_complete => restore(&mut recorder, &path)?,
        Some(Source { carried: Some(carried), .. }) if !Bug::FeedForgetsTheOpenBlock.is_back() => {
            recorder.put(&carried.changes);
        }
        _ => {}
    }
    Ok(recorder)
}

impl Source {
    /// Where the block begins that was not full at the snapshot.
    fn start(&self) -> Start {
        let after = Position::after_entry(self.through);
        let without_feed = || Start { after, ..Start::default() };
        self.carried.as_ref().map_or_else(without_feed, |carried| carried.start)
    }
}

/// Begins the feed with the blocks that a snapshot contains.
fn restore(recorder: &mut Recorder, path: &Path) -> io::Result<()> {
    let mut is_first = true;
    let read = FILES.read_feed(path, |carried| {
        if std::mem::take(&mut is_first) {
            recorder.shared().index.lock().open = Open::begin(carried.start, BLOCK_BYTES);
        }
        recorder.put(&carried.changes);
        Ok::<_, io::Error>(())
    });
    read.map_err(|error| io::Error::other(error.to_string()))
}

/// Finds every whole block, the oldest first, and the length of every file. Blocks up to entry
/// `through` are known to be on disk, so only their heads are read.
fn scan(dir: &Path, through: Option<u64>) -> io::Result<(Vec<Stored>, BTreeMap<u64, u64>)> {
    let (mut blocks, mut lengths) = (Vec::new(), BTreeMap::new());
    for path in FILES.list(dir)? {
        let stem = path.file_stem().and_then(|stem| stem.to_str()?.parse().ok());
        if let Some(file) = stem.filter(|_| path.extension().is_some_and(|it| it == EXTENSION)) {
            lengths.insert(file, 0);
        } else {
            // An unfinished file of `tidy`.
            FILES.remove(&path)?;
        }
    }
    for (&file, length) in &mut lengths {
        let mut input = FILES.open(&path_of(dir, file))?;
        *length = input.seek(SeekFrom::End(0))?;
        let mut offset = 0;
        while let Some(head) = next_block(&mut *input, offset, *length, through)? {
            let place = Place { file, offset };
            offset += head.bytes();
            blocks.push(Stored { head, place, recent: None, is_spared: false });
        }
    }
    Ok((blocks, lengths))
}

/// The head of the block at an offset; `None` if there is no whole block.
pub(super) fn next_block(
    input: &mut dyn Input,
    offset: u64,
    length: u64,
    through: Option<u64>,
) -> io::Result<Option<Head>> {
    if offset + HEAD_BYTES as u64 > length {
        return Ok(None);
    }
    input.seek(SeekFrom::Start(offset))?;
    let mut bytes = vec![0; HEAD_BYTES];
    input.read_exact(&mut bytes)?;
    let Ok(head) = Head::read(&bytes) else { return Ok(None) };
    if offset + head.bytes() > length {
        return Ok(None);
    }
    if Some(head.last.index) > through {
        bytes.clear();
        input.take(head.bytes() - HEAD_BYTES as u64).read_to_end(&mut bytes)?;
        if head.check(&bytes).is_err() {
            return Ok(None);
        }
    }
    Ok(Some(head))
}

/// The consecutive blocks that reach `start`, and those after it. None if no blocks reach it.
fn usable(found: Vec<Stored>, start: Start, lost_after: Option<u64>) -> VecDeque<Stored> {
    let mut blocks = VecDeque::new();
    for block in found {
        let expected = blocks.back().map(|last: &Stored| last.head.next());
        let Head { number, before, after, .. } = block.head;
        match expected {
            Some(expected) if expected == (Start { number, before, after }) => {}
            // An earlier start wrote the same block again.
            Some(expected) if expected.number > number => continue,
            Some(_) if reaches(&blocks, start) => break,
            _ => blocks.clear(),
        }
        blocks.push_back(block);
    }
    if !reaches(&blocks, start) {
        return VecDeque::new();
    }
    let is_lost = |block: &Stored| lost_after.is_some_and(|last| block.head.last.index > last);
    while blocks.back().is_some_and(is_lost) {
        blocks.pop_back();
    }
    blocks
}

/// Whether a block begins or ends at `start`.
fn reaches(blocks: &VecDeque<Stored>, start: Start) -> bool {
    let Some(first) = blocks.front().map(|first| &first.head) else { return false };
    let Some(count) = start.number.checked_sub(first.number) else { return false };
    match usize::try_from(count).ok().and_then(|count| count.checked_sub(1)) {
        None => (first.before, first.after) == (start.before, start.after),
        Some(last) => blocks.get(last).is_some_and(|block| block.head.next() == start),
    }
}

/// Deletes everything in the files that is not in `blocks`.
fn tidy(dir: &Path, blocks: &VecDeque<Stored>, lengths: &BTreeMap<u64, u64>) -> io::Result<()> {
    let end = |block: &Stored| (block.place.file, block.place.offset + block.head.bytes());
    let ends: BTreeMap<u64, u64> = blocks.iter().map(end).collect();
    for (file, length) in lengths {
        let path = path_of(dir, *file);
        match ends.get(file) {
            None => FILES.remove(&path)?,
            Some(end) if end < length => {
                let mut whole = FILES.open(&path)?.take(*end);
                let mut cut = SyncedFile::create(FILES, &path)?;
                io::copy(&mut whole, &mut cut)?;
                cut.commit()?;
            }
            Some(_) => {}
        }
    }
    FILES.sync_dir(dir)
}
