//! Stores the pages of a snapshot in calendars. This is the largest part of a start.

use std::sync::OnceLock;
use std::sync::atomic::Ordering;

use super::{Rows, SEGMENT_ROWS, STRIDE, TILE, Word};
use crate::prefetch::prefetch;

/// More than a page has, and a power of two, so that a remainder replaces the check of bounds.
const WORDS: usize = 512;
/// Any byte is a valid offset from any word.
type Values = [u64; WORDS + 256];

/// For each byte of a page's bitmap: how many of its bits are set, up to each of them.
#[allow(clippy::indexing_slicing, clippy::cast_possible_truncation)] // At compile time; at most 8.
static RANKS: [[u8; TILE]; 256] = {
    let mut ranks = [[0; TILE]; 256];
    let mut at = 0;
    while at < 256 * TILE {
        let (bits, night) = (at / TILE, at % TILE);
        ranks[bits][night] = (bits & ((2 << night) - 1)).count_ones() as u8;
        at += 1;
    }
    ranks
};

/// A [`super::Page`] as a snapshot has it.
#[derive(Debug, Clone, Copy)]
pub struct StoredPage<'a> {
    pub first_row: u32,
    pub first_slot: u16,
    /// Whether a slot without a word repeats the one before it, instead of being zero.
    pub is_differences: bool,
    /// A byte for each row, with a bit for each slot that has one of the `words`.
    pub bits: &'a [u8],
    pub words: &'a [[u8; 8]],
}

impl StoredPage<'_> {
    fn tile(&self) -> usize {
        usize::from(self.first_slot) / TILE
    }

    fn segment(&self) -> usize {
        self.first_row as usize / SEGMENT_ROWS
    }

    /// Writes the value of each slot that has a word, after the first of `values`, which stays zero.
    /// Returns the bits that any of them had.
    fn decode(&self, values: &mut Values, convert: impl Fn(u64) -> u64) -> u64 {
        let kept = if self.is_differences { u64::MAX } else { 0 };
        let [_, values @ ..] = values;
        let mut value = 0;
        let mut any = 0;
        for (whole, word) in values.iter_mut().zip(self.words) {
            value = (value & kept) ^ u64::from_le_bytes(*word);
            *whole = value;
        }
        // This loop is separate, so that the compiler can vectorise it.
        for value in values.get_mut(..self.words.len()).unwrap_or_default() {
            any |= *value;
            *value = convert(*value);
        }
        any
    }

    /// Gives each slot its one of the `values`.
    #[allow(clippy::indexing_slicing)] // See `Values`.
    fn spread<A>(&self, values: &Values, slots: &[A], store: impl Fn(&A, u64)) {
        let mut at = 0;
        for (row, &bits) in slots.as_chunks::<TILE>().0.iter().zip(self.bits) {
            prefetch(row.as_ptr().wrapping_add(STRIDE));
            let ranks = &RANKS[usize::from(bits)];
            let values = &values[at % WORDS..];
            let fill = |night: usize| store(&row[night], values[usize::from(ranks[night])]);
            // A store of zeros would make an unused page take memory.
            if !self.is_differences {
                (0..TILE).filter(|night| bits >> night & 1 == 1).for_each(fill);
            } else if u64::from(bits) | values[0] != 0 {
                (0..TILE).for_each(fill);
            }
            at += usize::from(ranks[TILE - 1]);
        }
    }
}

impl<A: Word> Rows<A> {
    /// Returns false if a row does not exist or a page does not fit the ring.
    pub(crate) fn restore(&self, pages: &[StoredPage<'_>]) -> bool {
        let mut values = [0; _];
        pages.chunk_by(|a, b| a.segment() == b.segment()).all(|pages| {
            self.populate(pages);
            pages
                .iter()
                .all(|page| page.words.is_empty() || self.store(page, &mut values).is_some())
        })
    }

    /// Called after the last page.
    pub(crate) fn end_restore(&self) {
        self.segments.iter().filter_map(OnceLock::get).for_each(|it| it.slots.use_small_pages());
    }

    /// Asks for the memory of the nights that most of these pages' rows have, which is much faster
    /// than a fault for each page. The first rows that a full segment gets stand for all of them.
    fn populate(&self, pages: &[StoredPage<'_>]) -> Option<()> {
        let (first, last) = (pages.first()?, pages.last()?);
        let row = self.row(first.first_row)?;
        let arena = &row.segment.slots;
        let start = first.first_row as usize % SEGMENT_ROWS;
        let end = last.first_row as usize % SEGMENT_ROWS + last.bits.len();
        let mut rows = vec![0; row.ring / TILE];
        for page in pages {
            *rows.get_mut(page.tile())? += page.bits.len();
        }
        let is_dense = |(_, rows): &(usize, usize)| 2 * rows > end.saturating_sub(start);
        let mut dense =
            Vec::from_iter(rows.into_iter().enumerate().filter(is_dense).map(|it| it.0));
        // Relaxed: both are hints.
        let block = row.segment.blocks.fetch_add(1, Ordering::Relaxed);
        let is_full = self.grown.load(Ordering::Relaxed) as usize / SEGMENT_ROWS > first.segment();
        if block == 0 && is_full {
            for run in dense.chunk_by(|a, b| a + 1 == *b) {
                arena.use_huge_pages(run.first()? * STRIDE..(run.last()? + 1) * STRIDE);
            }
        }
        // Otherwise two threads would clear the same huge pages at the same time.
        if block % 2 == 1 {
            dense.reverse();
        }
        for tile in dense {
            arena.populate(tile * STRIDE + start * TILE..tile * STRIDE + end * TILE);
        }
        Some(())
    }

    fn store(&self, page: &StoredPage<'_>, values: &mut Values) -> Option<()> {
        let fits = usize::from(page.first_slot).is_multiple_of(TILE)
            && page.words.len() < WORDS
            && page.first_row as usize % SEGMENT_ROWS + page.bits.len() <= SEGMENT_ROWS;
        let row = self.row(page.first_row).filter(|row| fits && page.tile() < row.ring / TILE)?;
        let slots = row.slots.get(page.tile() * STRIDE..)?;
        if A::fits(page.decode(values, A::narrow)) {
            page.spread(values, slots, A::set_narrow);
        } else {
            page.decode(values, |word| word);
            page.spread(values, slots, |slot, word| row.store(slot, word));
        }
        Some(())
    }
}
