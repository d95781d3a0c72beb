//! Checks the feed's files, and takes other nodes' copies of blocks that are damaged or missing.
//!
//! **Invariant**: a copy is taken only if its checksums hold, and it fits the blocks that are here.

use std::io::{self, Read, SeekFrom, Write};
use std::path::PathBuf;
use std::sync::atomic::Ordering;

use bytes::Bytes;
use holdfast_snapshot::SyncedFile;
use holdfast_snapshot::feed::block::{HEAD_BYTES, Head, Start};

use super::index::{BLOCKS_PER_FILE, Place, Stored};
use super::{Feed, FeedError, Position, Shared, spared};
use crate::bug::Bug;

/// A whole block whose checksums hold.
pub(crate) struct BlockCopy {
    pub head: Head,
    bytes: Bytes,
}

impl BlockCopy {
    pub fn checked(bytes: Bytes) -> Option<Self> {
        let head = Head::read(&bytes).ok().filter(|head| head.bytes() == bytes.len() as u64)?;
        head.check(bytes.get(HEAD_BYTES..)?).ok()?;
        Some(Self { head, bytes })
    }

    pub fn precedes(&self, next: &Head) -> bool {
        self.head.next() == Start { number: next.number, before: next.before, after: next.after }
    }
}

/// Some or all blocks of one file.
pub(crate) struct FeedFile {
    pub path: PathBuf,
    blocks: Vec<Stored>,
}

impl FeedFile {
    /// The blocks of which a repair needs copies.
    pub fn wanted(&self) -> Vec<Head> {
        self.blocks
            .iter()
            .filter(|it| it.recent.is_none() && !it.is_spared)
            .map(|it| it.head.clone())
            .collect()
    }
}

impl Shared {
    pub(super) fn path_with(&self, block: &Stored) -> PathBuf {
        if block.is_spared {
            spared::path_of(&self.dir, block.place.file)
        } else {
            self.path_of(block.place.file)
        }
    }

    pub(super) fn keeps(&self, block: &Stored) -> bool {
        if block.is_spared {
            self.spared.lock().has(block)
        } else {
            self.index.lock().block(block.head.number).is_ok()
        }
    }

    pub(super) fn damaged(&self, after: Position) -> FeedError {
        // Relaxed: only a hint.
        self.is_suspect.store(true, Ordering::Relaxed);
        FeedError::Damaged { after }
    }

    fn on_disk(&self, block: &Stored) -> Option<Bytes> {
        let mut file = self.files.open(&self.path_with(block)).ok()?;
        file.seek(SeekFrom::Start(block.place.offset)).ok()?;
        let mut bytes = vec![0; usize::try_from(block.head.bytes()).ok()?];
        file.read_exact(&mut bytes).ok()?;
        BlockCopy::checked(bytes.into())
            .filter(|copy| copy.head == block.head)
            .map(|copy| copy.bytes)
    }

    fn replace(&self, file: u64, bytes: &[u8]) -> io::Result<()> {
        self.files.make_dir(&self.dir)?;
        let mut new = SyncedFile::create(self.files, &self.path_of(file))?;
        new.write_all(bytes)?;
        new.commit()
    }
}

impl Feed {
    pub fn suspects_damage(&self) -> bool {
        // Relaxed: only a hint.
        self.shared.is_suspect.load(Ordering::Relaxed)
    }

    /// All files, with the blocks that are written. Blocks.
    pub fn files(&self) -> io::Result<Vec<FeedFile>> {
        // Relaxed: only a hint.
        self.shared.is_suspect.store(false, Ordering::Relaxed);
        let mut all = Vec::from(self.shared.spared.lock().blocks().clone());
        all.extend(self.shared.index.lock().blocks().iter().cloned());
        self.flush()?;
        let files = all.chunk_by(|one, next| {
            (one.is_spared, one.place.file) == (next.is_spared, next.place.file)
        });
        Ok(files
            .filter_map(|blocks| {
                Some(FeedFile {
                    path: self.shared.path_with(blocks.first()?),
                    blocks: blocks.to_vec(),
                })
            })
            .collect())
    }

    /// The damaged blocks of a file, if it has any. Blocks.
    pub fn damaged_part(&self, mut file: FeedFile) -> Option<FeedFile> {
        file.blocks
            .retain(|block| self.shared.on_disk(block).is_none() && self.shared.keeps(block));
        (!file.blocks.is_empty()).then_some(file)
    }

    /// A block for another node. Blocks.
    pub fn copy_of(&self, number: u64) -> Option<Bytes> {
        let block = self.shared.index.lock().block(number).ok()??;
        block.recent.clone().or_else(|| self.shared.on_disk(&block))
    }

    /// Writes a file again with copies in place of its `damaged` blocks. Returns whether it had all. Blocks.
    pub fn repair(&self, damaged: &FeedFile, copies: &[BlockCopy]) -> io::Result<bool> {
        let Some(first) = damaged.blocks.first() else { return Ok(true) };
        if first.is_spared {
            // Each node spares by itself, so there is no copy. Readers learn that these changes are gone.
            self.shared.spared.lock().give_up(&self.shared.dir, first.place.file);
            return Ok(false);
        }
        self.shared.index.lock().closed_file = Some(first.place.file);
        self.flush()?;
        let mut blocks = self.shared.index.lock().blocks().clone();
        blocks.retain(|block| block.place.file == first.place.file);
        let mut bytes = Vec::new();
        if let Ok(mut old) = self.shared.files.open(&damaged.path) {
            // What cannot be read is damaged.
            let _ = old.read_to_end(&mut bytes);
        }
        let mut is_whole = true;
        for block in blocks.iter().filter(|block| self.shared.on_disk(block).is_none()) {
            let copy = copies.iter().find(|copy| copy.head == block.head).map(|copy| &copy.bytes);
            let remembered =
                damaged.blocks.iter().find(|it| it.head == block.head).unwrap_or(block);
            let Some(copy) = copy.or(remembered.recent.as_ref()) else {
                is_whole = false;
                continue;
            };
            let at = usize::try_from(block.place.offset).map_err(io::Error::other)?;
            if Bug::RepairDropsIntactBlocks.is_back() {
                bytes.clear();
            }
            bytes.resize(bytes.len().max(at + copy.len()), 0);
            bytes.splice(at..at + copy.len(), copy.iter().copied());
        }
        if !blocks.is_empty() {
            self.shared.replace(first.place.file, &bytes)?;
        }
        Ok(is_whole)
    }

    /// The first block here, and how many before it belong in one file. `None` if there are none.
    pub fn lacking(&self) -> Option<(Head, u64)> {
        let first = self.shared.index.lock().first().clone();
        let count = first.number.checked_sub(1)? % BLOCKS_PER_FILE + 1;
        self.bytes_max.map(|_| (first, count))
    }

    /// While this is set, a reader who wants changes before the first block gets [`FeedError::Fetching`].
    pub fn set_awaits_earlier(&self, awaits: bool) {
        // Release: pairs with the load of readers.
        self.shared.awaits_earlier.store(awaits, Ordering::Release);
    }

    /// Puts consecutive blocks, the newest first, before the first one. Returns whether they are kept. Blocks.
    pub fn add_earlier(&self, copies: Vec<BlockCopy>) -> io::Result<bool> {
        let (Some(last), Some(first)) = (copies.first(), copies.last()) else { return Ok(false) };
        let file = first.head.number;
        let index = self.shared.index.lock();
        let newest = index.blocks().back().map_or(&last.head, |newest| &newest.head);
        if index.is_due(&first.head, &last.head, newest, self.bytes_max.unwrap_or(0)).is_some() {
            return Ok(false);
        }
        drop(index);
        let bytes = Vec::from_iter(copies.iter().rev().map(|copy| &copy.bytes[..])).concat();
        self.shared.replace(file, &bytes)?;
        let mut index = self.shared.index.lock();
        if !last.precedes(index.first()) {
            return Ok(false);
        }
        let before = first.head.before;
        for BlockCopy { head, .. } in copies {
            let place = Place { file, offset: head.before - before };
            index.add_earlier(Stored { head, place, recent: None, is_spared: false });
        }
        Ok(true)
    }
}
