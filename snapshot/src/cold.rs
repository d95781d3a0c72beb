//! The files of cold records: one for each generation, written once, beside the snapshots. A
//! snapshot lists them like segments of the archive, so they are sent and backed up like those.
//!
//! ```text
//! file   | magic "HFCOLD\r\n" | version u16 | entry × 64 | frame × 64 |
//! entry  | length of the frame u64 | its XXH3-64, seeded with the block's number, u64 |
//! frame  | zstd of: preface | group … |
//! preface| length u64 | the digest of each name, u128 … |      from version 2 on
//! group  | length u64 | rows u64 | the first byte of each row, then the second of each, … |
//! row    | names | the engine's row |
//! ```
//!
//! A group has the rows of one length. Most of their bytes are equal, so their columns compress to
//! little more than the ids and digests in them. A start unpacks only the prefaces.
//!
//! **Invariant**: no byte of a frame is used before its checksum was verified.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Read, SeekFrom};
use std::panic::resume_unwind;
use std::thread;

use holdfast_engine::Feature;
use holdfast_engine::Writer as StateWriter;
use holdfast_engine::archive::Archived;
use holdfast_engine::codec::{self, Cut, Fields};
use holdfast_engine::cold::{Generation, Generations, Name, Names, Row, blocks_of};
use holdfast_engine::ids::BookingId;
use holdfast_engine::limits::{COLD_BLOCK_ANSWERS, COLD_GENERATION_BLOCKS};
use xxhash_rust::xxh3::xxh3_64_with_seed;

use crate::backup::Hash;
use crate::limits::{BLOCK_BYTES, COLD_BLOCK_BYTES_MAX};
use crate::shelf::DAMAGED;
use crate::{ArchiveSegment, ArchiveSegmentError, Input, Shelf, load};

/// Magic bytes and version.
const START: &[u8] = b"HFCOLD\r\n\x01\x00";
const START_WITH_PREFACES: &[u8] = b"HFCOLD\r\n\x02\x00";
/// Bytes before the first frame.
const HEAD_BYTES: u64 = START.len() as u64 + 16 * COLD_GENERATION_BLOCKS;
/// Rows of a block: its answers, and twice as many ended holds.
const ROWS_MAX: usize = 3 * COLD_BLOCK_ANSWERS;
/// The level of zstd. Readers do not depend on it.
const LEVEL: i32 = 2;
/// Extension of a generation's file.
pub(crate) const EXTENSION: &str = "hfcold";

impl ArchiveSegment {
    /// The generation of cold records in it. `None` for a segment of archived bookings.
    #[must_use]
    pub fn generation(&self) -> Option<u64> {
        let (_, id) = self.last;
        (self.archived.bookings == 0).then(|| u64::try_from(id.0).unwrap_or(u64::MAX))
    }

    /// The file of a generation, and how a snapshot lists it.
    pub fn of_generation(generation: &Generation) -> io::Result<(Self, Vec<u8>)> {
        let mut compressor = zstd::bulk::Compressor::new(LEVEL)?;
        let has_prefaces = generation.rules.has(Feature::PackedFiles);
        let mut file = if has_prefaces { START_WITH_PREFACES } else { START }.to_vec();
        let mut frames = Vec::new();
        for (block, rows) in blocks_of(generation.number).zip(&generation.blocks) {
            let frame = compressor.compress(&contents_of(rows, has_prefaces))?;
            file.extend((frame.len() as u64).to_le_bytes());
            file.extend(xxh3_64_with_seed(&frame, block).to_le_bytes());
            frames.extend_from_slice(&frame);
        }
        file.extend_from_slice(&frames);
        let segment = Self {
            last: (generation.newest_ms.0, BookingId(generation.number.into())),
            archived: Archived::default(),
            bytes: file.len() as u64,
            contents: Hash::of(&file),
        };
        Ok((segment, file))
    }

    fn checked<T>(&self, read: io::Result<Option<T>>) -> Result<T, ArchiveSegmentError> {
        read.map_err(|error| self.failed(error))?.ok_or_else(|| self.damaged())
    }

    /// Each block of a generation, with the digests of its names.
    fn read_digests(
        &self,
        file: &mut dyn Input,
        generation: u64,
    ) -> Result<Vec<(u64, Vec<u128>)>, ArchiveSegmentError> {
        let of_block = |block| Ok((block, self.checked(digests_in(file, block))?));
        blocks_of(generation).map(of_block).collect()
    }
}

fn contents_of(rows: &[Row], has_preface: bool) -> Vec<u8> {
    let mut by_length: BTreeMap<usize, Vec<u8>> = BTreeMap::new();
    let mut encoded = Vec::new();
    for row in rows {
        encoded.clear();
        codec::encode_into(&(row.names(), row), &mut encoded);
        by_length.entry(encoded.len()).or_default().extend_from_slice(&encoded);
    }
    let of_groups: usize = by_length.values().map(|rows| 16 + rows.len()).sum();
    let mut contents = Vec::with_capacity(8 + 32 * rows.len() + of_groups);
    if has_preface {
        let names = rows.iter().flat_map(|row| row.names().each());
        let preface: Vec<_> = names.map(|name| name.digest().to_le_bytes()).collect();
        contents.extend((preface.as_flattened().len() as u64).to_le_bytes());
        contents.extend(preface.as_flattened());
    }
    for (length, rows) in by_length {
        contents.extend((length as u64).to_le_bytes());
        contents.extend(((rows.len() / length) as u64).to_le_bytes());
        for column in 0..length {
            contents
                .extend(rows.chunks_exact(length).map(|row| row.get(column).map_or(0, |it| *it)));
        }
    }
    contents
}

/// A frame whose checksum is right.
struct Frame {
    preface: Option<Vec<u8>>,
    groups: io::Take<zstd::Decoder<'static, io::Cursor<Vec<u8>>>>,
}

impl Frame {
    /// `None` if the file is damaged.
    fn read(file: &mut dyn Input, block: u64, bytes_max: u64) -> io::Result<Option<Self>> {
        let mut read_at = |offset: u64, length: u64| {
            let mut bytes =
                Vec::with_capacity(usize::try_from(length).unwrap_or_default().min(BLOCK_BYTES));
            file.seek(SeekFrom::Start(offset))?;
            Read::take(&mut *file, length).read_to_end(&mut bytes)?;
            io::Result::Ok(bytes)
        };
        let head = read_at(0, HEAD_BYTES)?;
        let Ok([offset, length, sum]) = entry_of(&head, block) else {
            return Ok(None);
        };
        let frame = read_at(offset, length.min(bytes_max))?;
        if xxh3_64_with_seed(&frame, block) != sum {
            return Ok(None);
        }
        let mut groups = zstd::Decoder::with_buffer(io::Cursor::new(frame))?.take(bytes_max + 1);
        let mut preface = head.starts_with(START_WITH_PREFACES).then(Vec::new);
        if let Some(preface) = &mut preface {
            let mut length = [0; 8];
            groups.read_exact(&mut length)?;
            groups.by_ref().take(u64::from_le_bytes(length)).read_to_end(preface)?;
        }
        Ok(Some(Self { preface, groups }))
    }

    fn into_block(mut self) -> io::Result<Option<ColdBlock>> {
        let mut groups = Vec::new();
        self.groups.read_to_end(&mut groups)?;
        Ok(if self.groups.limit() == 0 { None } else { ColdBlock::of(groups) })
    }
}

fn digests_in(file: &mut dyn Input, block: u64) -> io::Result<Option<Vec<u128>>> {
    let Some(frame) = Frame::read(file, block, COLD_BLOCK_BYTES_MAX)? else { return Ok(None) };
    Ok(match &frame.preface {
        Some(preface) => {
            Some(preface.as_chunks().0.iter().copied().map(u128::from_le_bytes).collect())
        }
        None => frame.into_block()?.map(|rows| rows.names().map(Name::digest).collect()),
    })
}

/// A block that was read from its file and checked.
#[derive(Debug)]
pub struct ColdBlock {
    groups: Vec<u8>,
    rows: Vec<(Names, Place)>,
}

/// Where the bytes of a row are in the groups.
#[derive(Debug, Clone, Copy)]
struct Place {
    first: usize,
    /// The distance between two of its bytes: the number of rows in its group.
    step: usize,
    length: usize,
}

impl Place {
    fn bytes(self, groups: &[u8]) -> impl Iterator<Item = u8> {
        (0..self.length).map(move |at| groups.get(self.first + at * self.step).map_or(0, |it| *it))
    }
}

impl ColdBlock {
    /// `None` if the file is damaged, or the block has more than `bytes_max` bytes.
    pub fn read(file: &mut dyn Input, block: u64, bytes_max: u64) -> io::Result<Option<Self>> {
        Frame::read(file, block, bytes_max)?.map_or(Ok(None), Frame::into_block)
    }

    fn of(groups: Vec<u8>) -> Option<Self> {
        let mut fields = Fields(&groups);
        let mut rows: Vec<(Names, Place)> = Vec::new();
        let mut start = Vec::new();
        while !fields.0.is_empty() {
            let mut size = || usize::try_from(u64::from_le_bytes(fields.array().ok()?)).ok();
            let length = size().filter(|length| *length > 0)?;
            let step = size().filter(|step| *step <= ROWS_MAX - rows.len())?;
            let begin = groups.len() - fields.0.len();
            fields.take(length.checked_mul(step)?).ok()?;
            for first in begin..begin + step {
                let place = Place { first, step, length };
                start.clear();
                start.extend(place.bytes(&groups).take(Names::BYTES_MAX));
                rows.push((codec::decode_first::<Names>(&start).ok()?.0, place));
            }
        }
        Some(Self { groups, rows })
    }

    /// The names of all its rows.
    pub fn names(&self) -> impl Iterator<Item = Name> {
        self.rows.iter().flat_map(|(names, _)| names.each())
    }

    /// The row with this name, if the block has it.
    pub fn row(&self, name: Name) -> Result<Option<Row>, codec::Error> {
        let found = self.rows.iter().find(|(names, _)| names.each().any(|has| has == name));
        let Some((_, place)) = found else { return Ok(None) };
        let bytes: Vec<u8> = place.bytes(&self.groups).collect();
        codec::decode_body::<(Names, Row)>(&bytes).map(|(_, row)| Some(row))
    }
}

/// Offset, length and checksum of a block's frame.
fn entry_of(head: &[u8], block: u64) -> Result<[u64; 3], Cut> {
    let mut fields = Fields(
        head.strip_prefix(START).or_else(|| head.strip_prefix(START_WITH_PREFACES)).ok_or(Cut)?,
    );
    let mut entry = [HEAD_BYTES, 0, 0];
    for _ in 0..=block % COLD_GENERATION_BLOCKS {
        let [offset, length, _] = entry;
        let offset = offset.checked_add(length).ok_or(Cut)?;
        entry = [offset, u64::from_le_bytes(fields.array()?), u64::from_le_bytes(fields.array()?)];
    }
    Ok(entry)
}

impl Shelf {
    /// Reads one block from the file of its generation.
    pub fn read_cold_block(
        &self,
        segment: &ArchiveSegment,
        block: u64,
    ) -> Result<ColdBlock, ArchiveSegmentError> {
        let opened = self.files().open(&self.segment_path(segment));
        segment.checked(
            opened.and_then(|mut file| ColdBlock::read(&mut *file, block, COLD_BLOCK_BYTES_MAX)),
        )
    }

    /// Derives the index of a loaded state's cold records from the files that its snapshot lists.
    pub(crate) fn index_cold(
        &self,
        writer: &StateWriter,
        listed: &[ArchiveSegment],
    ) -> Result<(), ArchiveSegmentError> {
        let generations = Vec::from_iter(writer.generations().numbers());
        let threads = load::threads();
        for some in generations.chunks(4 * threads) {
            thread::scope(|scope| {
                let mut readers = Vec::new();
                for &generation in some {
                    let segment = listed.iter().find(|it| it.generation() == Some(generation));
                    let unlisted =
                        || ArchiveSegmentError::Damaged { name: format!("{generation:016x}") };
                    let segment = segment.ok_or_else(unlisted)?;
                    let opened = self.files().open(&self.segment_path(segment));
                    let mut file = opened.map_err(|error| segment.failed(error))?;

                    readers.push(scope.spawn(move || {
                        let blocks = segment.read_digests(&mut *file, generation)?;
                        writer
                            .index_cold_blocks(&blocks)
                            .then_some(())
                            .ok_or_else(|| segment.damaged())
                    }));
                }
                readers.into_iter().try_for_each(|reader| {
                    reader.join().unwrap_or_else(|panic| resume_unwind(panic))
                })
            })?;
        }
        thread::scope(|scope| {
            for number in (0..threads).filter(|_| !generations.is_empty()) {
                scope.spawn(move || writer.finish_cold_index(number, threads));
            }
        });
        Ok(())
    }

    /// Removes the files of forgotten generations, damaged ones too, except those that a snapshot
    /// here lists. Removes nothing while the head of a snapshot cannot be read.
    pub fn remove_forgotten(&self, generations: &Generations) -> io::Result<()> {
        let mut forgotten = BTreeSet::new();
        for path in self.files().list(self.dir())? {
            let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
            // In the name of another damaged file, no number follows a hyphen.
            let is_one = name.ends_with(EXTENSION) || name.ends_with(DAMAGED);
            let number = name.split('-').nth(1).filter(|_| is_one);
            let number = number.and_then(|digits| u64::from_str_radix(digits, 16).ok());
            if number.is_some_and(|number| generations.has_forgotten(number)) {
                forgotten.insert(path);
            }
        }
        if forgotten.is_empty() {
            return Ok(());
        }
        for kept in self.list()? {
            let Ok(meta) = self.files().read_meta(&kept.path) else { return Ok(()) };
            for segment in &meta.segments {
                forgotten.remove(&self.segment_path(segment));
            }
        }
        forgotten.iter().try_for_each(|path| self.files().remove(path))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Reads block 0 of a file with right checksums. It has `rows` rows of two bytes, without names.
    fn rows_read(rows: usize, bytes_max: u64) -> Option<usize> {
        let mut groups = [2, rows as u64].map(u64::to_le_bytes).concat();
        groups.resize(16 + 2 * rows, 0);
        let frame = zstd::bulk::compress(&groups, LEVEL).unwrap();
        let mut file = START.to_vec();
        file.extend((frame.len() as u64).to_le_bytes());
        file.extend(xxh3_64_with_seed(&frame, 0).to_le_bytes());
        file.resize(usize::try_from(HEAD_BYTES).unwrap(), 0);
        file.extend(frame);
        let block = ColdBlock::read(&mut io::Cursor::new(file), 0, bytes_max).unwrap();
        block.map(|block| block.rows.len())
    }

    #[test]
    fn a_small_frame_cannot_expand_beyond_the_limits() {
        assert_eq!(rows_read(ROWS_MAX, COLD_BLOCK_BYTES_MAX), Some(ROWS_MAX));
        assert_eq!(rows_read(ROWS_MAX + 1, COLD_BLOCK_BYTES_MAX), None);
        assert_eq!(rows_read(1_000, 2_016), Some(1_000));
        assert_eq!(rows_read(1_000, 2_015), None);
    }
}
