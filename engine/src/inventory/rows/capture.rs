//! Calendars in pages, as a capture reads them.

use std::sync::atomic::Ordering;

use super::{Rows, STRIDE, TILE, Word};
use crate::civil::Night;
use crate::storage::Marked;
use crate::sync::SCHEDULED;

/// Rows of a page, which a capture copies as a whole: eight nights of each row.
const PAGE_ROWS: usize = if SCHEDULED { 2 } else { 32 };

/// Some nights of neighbouring rows, as they were at the mark of a capture.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Page {
    pub first_row: u32,
    /// The slot of the first night in the ring.
    pub first_slot: u16,
    /// [`Rows::RING_PART`] slots of each row, row after row.
    pub words: Box<[u64]>,
}

impl<A: Word> Rows<A> {
    /// Nights of a row that lie in one [`Page`].
    pub const RING_PART: u16 = 8;

    /// Saves `count` nights from `from` on if a capture needs them. Called before storing there.
    #[inline]
    pub(crate) fn keep(&self, row: u32, from: Night, count: u16) {
        if self.aside.is_marked() {
            self.keep_pages(row, from, count);
        }
    }

    #[cold]
    #[inline(never)]
    fn keep_pages(&self, row: u32, from: Night, count: u16) {
        let Some(&ring) = self.ring.get() else { return };
        let (ring, tile) = (usize::from(ring), TILE);
        let first = usize::from(from.0) % ring;
        let count = usize::from(count).min(ring);
        let rows = row as usize / PAGE_ROWS * (ring / tile);
        let mut at = first;
        while at < first + count {
            let page = rows + at % ring / tile;
            self.aside.keep(page, || self.copy(page).unwrap_or_default());
            at = at / tile * tile + tile;
        }
    }

    /// The current words of a page.
    fn copy(&self, page: usize) -> Option<Box<[u64]>> {
        let (row, slot) = self.place(page)?;
        let row = self.row(u32::try_from(row).ok()?)?;
        let slots = row.slots.get(slot / TILE * STRIDE..)?.get(..PAGE_ROWS * TILE)?;
        // Whoever loads a word from after the mark also sees the page that was saved before it.
        Some(slots.iter().map(|slot| row.load(slot)).collect())
    }

    /// The first row and slot of a page.
    fn place(&self, page: usize) -> Option<(usize, usize)> {
        let tiles = usize::from(*self.ring.get()?) / TILE;
        Some((page / tiles * PAGE_ROWS, page % tiles * TILE))
    }

    /// Calls `each` with every page that was not all zeros at the mark. Only once for each capture.
    pub(crate) fn captured<E>(
        &self,
        capture: u64,
        mut each: impl FnMut(Page) -> Result<(), E>,
    ) -> Result<(), E> {
        for page in 0..self.aside.end() {
            let now = self.copy(page);
            let words = self.aside.take(capture, page).or(now).unwrap_or_default();
            let Some((row, slot)) = self.place(page) else { continue };
            let (Ok(first_row), Ok(first_slot)) = (u32::try_from(row), u16::try_from(slot)) else {
                continue;
            };
            if words.iter().any(|&word| word != 0) {
                each(Page { first_row, first_slot, words })?;
            }
        }
        self.aside.finish();
        Ok(())
    }
}

impl<A: Word> Marked for Rows<A> {
    fn mark(&self, capture: u64) {
        let tiles = self.ring.get().map_or(0, |&ring| usize::from(ring) / TILE);
        // Relaxed: only the writer stores it.
        let rows = self.grown.load(Ordering::Relaxed) as usize;
        self.aside.begin(capture, rows.div_ceil(PAGE_ROWS) * tiles);
    }

    fn unmark(&self) {
        self.aside.finish();
    }
}
