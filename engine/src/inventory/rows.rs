//! Calendars: one row of atomics per room type or rate plan, one slot per night, in a ring by date.
//!
//! Eight nights of a row lie together, then the same nights of the next row: a search over
//! neighbouring rows reads memory in order, and a stay touches one or two cache lines. Rows lie in
//! segments that are allocated once and never move, so readers need no lock. The ring is longer
//! than the horizon by [`SPARE_NIGHTS`]: the slot of a retired night is zeroed and reused only that
//! many days later.
//!
//! **Invariant**: only the writer allocates and (for cells and rates) stores; readers only load.

mod capture;
mod restore;
mod words;

use std::sync::OnceLock;
use std::sync::atomic::Ordering;

pub use self::capture::Page;
pub use self::restore::StoredPage;
pub use self::words::Word;
use crate::civil::Night;
use crate::limits::{HORIZON_NIGHTS_MAX, SPARE_NIGHTS};
use crate::prefetch::prefetch;
use crate::storage::{Arena, Aside, Slot};
use crate::sync::{AtomicU32, AtomicU64, SCHEDULED};

/// Rows of one segment. 16,384 × 752 nights × 8 bytes = 99 MB of address space; memory is used one
/// page at a time, as nights are first written.
const SEGMENT_ROWS: usize = if SCHEDULED { 4 } else { 16_384 };

/// Nights of a row that lie together: one cache line of 64-bit words.
const TILE: usize = 8;
/// Unused rows after those of a segment: a page and a line. Without them, all tiles of a row would
/// fall into the same set of the processor's caches.
const PADDING_ROWS: usize = if SCHEDULED { 1 } else { 129 };
/// Slots from a tile to the row's next tile.
const STRIDE: usize = (SEGMENT_ROWS + PADDING_ROWS) * TILE;

/// All calendars of one kind.
pub struct Rows<A> {
    segments: Box<[OnceLock<Segment<A>>]>,
    ring: OnceLock<u16>,
    /// Only rows before this one can exist.
    grown: AtomicU32,
    aside: Aside<Box<[u64]>>,
}

struct Segment<A> {
    slots: Arena<A>,
    /// The words that do not fit their slots.
    wide: OnceLock<Arena<AtomicU64>>,
    /// How many blocks of a snapshot have had pages for it.
    blocks: AtomicU32,
}

/// One row: the nights of one room type or rate plan.
pub struct Row<'a, A> {
    segment: &'a Segment<A>,
    /// From the row's first tile to the end of its segment.
    slots: &'a [A],
    /// Length of the ring in nights, a multiple of `TILE`.
    ring: usize,
}

/// Where some nights lie in every row: computed once to read many rows. See [`Rows::span`].
#[derive(Debug, Clone, Default)]
pub struct Span {
    ring: usize,
    /// For each tile: the offset of its nights from the row's start, and their number.
    parts: Vec<(usize, usize)>,
}

/// Iterates over the slots of some nights in order, as slices: see [`Row::parts`].
pub struct Parts<'a, A> {
    row: Row<'a, A>,
    at: usize,
    left: usize,
}

impl<A> Clone for Parts<'_, A> {
    fn clone(&self) -> Self {
        Self { ..*self }
    }
}

impl<'a, A> Iterator for Parts<'a, A> {
    type Item = &'a [A];

    #[inline]
    fn next(&mut self) -> Option<&'a [A]> {
        if self.left == 0 {
            return None;
        }
        let within = self.at % TILE;
        let count = (TILE - within).min(self.left);
        let start = self.at / TILE * STRIDE + within;
        self.at += count;
        self.left -= count;
        if self.at == self.row.ring {
            self.at = 0;
        }
        self.row.slots.get(start..start + count)
    }
}

impl<A> Clone for Row<'_, A> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<A> Copy for Row<'_, A> {}

impl<A: Slot> Rows<A> {
    /// Has space for `rows_max` rows; allocates no calendar memory yet.
    #[must_use]
    pub fn new(rows_max: u32) -> Self {
        let segments = if SCHEDULED { 1 } else { (rows_max as usize).div_ceil(SEGMENT_ROWS) };
        let segments = (0..segments).map(|_| OnceLock::new()).collect();
        Self { segments, ring: OnceLock::new(), grown: AtomicU32::new(0), aside: Aside::default() }
    }

    /// Sets the length of the ring, once. Later calls change nothing.
    pub fn set_horizon(&self, horizon_nights: u16) {
        let nights = usize::from(horizon_nights) + usize::from(SPARE_NIGHTS);
        self.ring.get_or_init(|| {
            u16::try_from(nights.next_multiple_of(TILE)).unwrap_or(HORIZON_NIGHTS_MAX)
        });
    }

    /// Creates the row. The writer calls it before it publishes the row's number. Returns false if
    /// the number is past the bound or the horizon is not set.
    pub fn grow(&self, row: u32) -> bool {
        let Some(&ring) = self.ring.get() else { return false };
        let Some(segment) = self.segments.get(row as usize / SEGMENT_ROWS) else { return false };
        segment.get_or_init(|| Segment {
            slots: Arena::of(usize::from(ring) / TILE * STRIDE),
            wide: OnceLock::new(),
            blocks: AtomicU32::new(0),
        });
        // Relaxed: for other threads it is only a hint.
        self.grown.fetch_max(row.saturating_add(1), Ordering::Relaxed);
        true
    }

    /// The place of `count` nights from `from` on, in every row of any calendar with the same
    /// horizon. At most one full ring; empty before the horizon is set.
    #[must_use]
    pub fn span(&self, from: Night, count: u16) -> Span {
        let Some(&ring) = self.ring.get() else { return Span::default() };
        let ring = usize::from(ring);
        let first = usize::from(from.0) % ring;
        let (mut at, mut left) = (first, usize::from(count).min(ring));
        let mut parts = Vec::new();
        while left > 0 {
            let count = (TILE - at % TILE).min(left);
            parts.push((at / TILE * STRIDE + at % TILE, count));
            left -= count;
            at = (at + count) % ring;
        }
        Span { ring, parts }
    }

    /// The row, if it exists.
    #[must_use]
    #[inline]
    pub fn row(&self, row: u32) -> Option<Row<'_, A>> {
        let ring = usize::from(*self.ring.get()?);
        self.row_of(row, ring)
    }

    /// The row, if it exists, for reading it over a span.
    #[must_use]
    #[inline]
    pub fn row_for(&self, row: u32, span: &Span) -> Option<Row<'_, A>> {
        self.row_of(row, span.ring)
    }

    #[inline]
    fn row_of(&self, row: u32, ring: usize) -> Option<Row<'_, A>> {
        let segment = self.segments.get(row as usize / SEGMENT_ROWS)?.get()?;
        let slots = segment.slots.get(row as usize % SEGMENT_ROWS * TILE..)?;
        Some(Row { segment, slots, ring })
    }
}

impl<'a, A> Row<'a, A> {
    /// The slot of a night.
    #[must_use]
    #[inline]
    pub fn slot(&self, night: Night) -> Option<&'a A> {
        let at = usize::from(night.0) % self.ring;
        self.slots.get(at / TILE * STRIDE + at % TILE)
    }

    /// The slots of `count` nights from `from` on, in order, as slices of at most eight, for simple
    /// loops. All calendars are split at the same nights.
    #[must_use]
    #[inline]
    pub fn parts(&self, from: Night, count: u16) -> Parts<'a, A> {
        let (at, left) = (usize::from(from.0) % self.ring, usize::from(count).min(self.ring));
        Parts { row: *self, at, left }
    }

    /// Prefetches the slots of `count` nights from `from` on.
    #[inline]
    pub fn prefetch(&self, from: Night, count: u16) {
        for part in self.parts(from, count) {
            prefetch(part.as_ptr());
        }
    }

    /// The slots of the span's nights, in order, as slices of at most eight.
    #[inline]
    pub fn over(&self, span: &Span) -> impl Iterator<Item = &'a [A]> {
        let slots = self.slots;
        span.parts.iter().filter_map(move |&(at, count)| slots.get(at..at + count))
    }

    /// Prefetches the span's nights.
    #[inline]
    pub fn prefetch_over(&self, span: &Span) {
        for (at, _) in &span.parts {
            prefetch(self.slots.as_ptr().wrapping_add(*at));
        }
    }

    /// The slots of `count` nights from `from` on, in order; at most one full ring.
    #[inline]
    pub fn nights(
        &self,
        from: Night,
        count: u16,
    ) -> impl Iterator<Item = &'a A> + Clone + use<'a, A> {
        // Slot by slot: for the few nights of a stay, this is much less work than flattening parts.
        let Self { slots, ring, .. } = *self;
        let first = usize::from(from.0) % ring;
        (first..first + usize::from(count).min(ring)).map_while(move |at| {
            let at = if at < ring { at } else { at - ring };
            slots.get(at / TILE * STRIDE + at % TILE)
        })
    }
}

impl<A> std::fmt::Debug for Rows<A> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let taken = self.segments.iter().filter(|segment| segment.get().is_some()).count();
        f.debug_struct("Rows").field("segments", &taken).field("ring", &self.ring.get()).finish()
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::Ordering;

    use super::*;
    use crate::sync::AtomicU64;

    #[test]
    fn a_row_exists_once_grown_and_stays_where_it_is() {
        let rows = Rows::<AtomicU64>::new(20_000);
        assert!(!rows.grow(0), "no horizon yet");
        rows.set_horizon(30);
        assert!(rows.row(0).is_none());
        assert!(rows.grow(0) && rows.grow(19_999));
        assert!(!rows.grow(32_768), "past the bound");
        let first: *const AtomicU64 = rows.row(0).unwrap().slot(Night(0)).unwrap();
        assert!(rows.grow(9_000));
        assert_eq!(first, std::ptr::from_ref(rows.row(0).unwrap().slot(Night(0)).unwrap()));
    }

    #[test]
    fn a_range_across_the_end_of_the_ring_is_in_date_order() {
        let rows = Rows::<AtomicU64>::new(1);
        rows.set_horizon(30);
        rows.grow(0);
        let row = rows.row(0).unwrap();
        for night in 0..48u16 {
            row.slot(Night(48 * 9 + night)).unwrap().store(u64::from(night), Ordering::Relaxed);
        }
        let seen: Vec<_> =
            row.nights(Night(48 * 9 + 46), 5).map(|slot| slot.load(Ordering::Relaxed)).collect();
        assert_eq!(seen, [46, 47, 0, 1, 2]);
        assert_eq!(row.nights(Night(3), 500).count(), 48, "one full ring at most");
    }

    #[test]
    fn full_segments_are_restored_in_any_order_and_retire_only_past_nights() {
        let count = u32::try_from(SEGMENT_ROWS).unwrap() + 64;
        let rows = Rows::<AtomicU64>::new(count);
        rows.set_horizon(40);
        assert!((0..count).all(|row| rows.grow(row)));
        let places = (0..count).step_by(32).flat_map(|row| (0..5).map(move |tile| (row, 8 * tile)));
        let word = |row: u32, night: u16| 1 + u64::from(row / 32 * 5) + u64::from(night / 8);
        let places =
            Vec::from_iter(places.map(|(row, at)| (row, at, [word(row, at).to_le_bytes()])));
        // All slots of a page repeat its first word.
        let bits: [u8; 32] = std::array::from_fn(|row| u8::from(row == 0));
        let pages = Vec::from_iter(places.iter().map(|(row, at, words)| StoredPage {
            first_row: *row,
            first_slot: *at,
            is_differences: true,
            bits: &bits,
            words,
        }));
        assert!(pages.chunks(333).rev().all(|block| rows.restore(block)));
        rows.end_restore();
        (0..count).for_each(|row| rows.retire(row, Night(0), 17));
        for row in 0..count {
            let expected = (0..48).map(|at| if (17..40).contains(&at) { word(row, at) } else { 0 });
            assert!(rows.row(row).unwrap().words(Night(0), 48).eq(expected), "row {row}");
        }
    }
}
