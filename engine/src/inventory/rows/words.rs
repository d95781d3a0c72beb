//! The 64-bit words of cells and rates, whatever the width of their slots.
//!
//! A word that does not fit its slot lies at the same place in a second, wide arena, whose other
//! pages are never touched. **Invariant**: a reader gets a whole word, and sees what the writer did
//! before it stored that word.

use std::ptr;
use std::sync::atomic::Ordering;

use super::{PADDING_ROWS, Row, Rows, Span, TILE};
use crate::civil::Night;
use crate::storage::{Arena, Slot};
use crate::sync::AtomicU64;

/// Rows whose past nights return to the system together.
const GROUP_ROWS: usize = 256;

/// A slot for a word. Only the writer stores.
pub trait Word: Slot {
    /// `wide` reads a word that did not fit.
    fn get(&self, wide: impl FnOnce() -> u64) -> u64;

    /// `wide` stores a word that does not fit.
    fn set(&self, word: u64, wide: impl FnOnce());

    /// Whether every word that has only these bits fits a slot.
    fn fits(_bits: u64) -> bool {
        true
    }

    /// A word that fits, as its slot holds it. Zero stays zero.
    fn narrow(word: u64) -> u64 {
        word
    }

    /// Stores a result of [`Self::narrow`].
    fn set_narrow(&self, narrow: u64) {
        self.set(narrow, || ());
    }
}

impl Word for AtomicU64 {
    #[inline]
    fn get(&self, _: impl FnOnce() -> u64) -> u64 {
        // Acquire: pairs with the Release in `set`.
        self.load(Ordering::Acquire)
    }

    #[inline]
    fn set(&self, word: u64, _: impl FnOnce()) {
        // Release: pairs with the Acquire in `get`.
        self.store(word, Ordering::Release);
    }
}

impl<'a, A: Word> Row<'a, A> {
    /// The word in one of this row's slots.
    #[inline]
    pub fn load(&self, slot: &A) -> u64 {
        // Acquire: pairs with the Release in `store`.
        slot.get(|| self.wide(slot).map_or(0, |wide| wide.load(Ordering::Acquire)))
    }

    #[inline]
    pub(crate) fn store(&self, slot: &A, word: u64) {
        slot.set(word, || {
            if let Some(wide) = self.wide(slot) {
                // Release: pairs with the Acquire in `load`.
                wide.store(word, Ordering::Release);
            }
        });
    }

    /// The words of `count` nights from `from` on, in order; at most one full ring.
    #[inline]
    pub fn words(self, from: Night, count: u16) -> impl Iterator<Item = u64> + Clone + use<'a, A> {
        self.nights(from, count).map(move |slot| self.load(slot))
    }

    /// The words of the span's nights, in order.
    #[inline]
    pub fn words_over(&self, span: &Span) -> impl Iterator<Item = u64> {
        self.over(span).flatten().map(|slot| self.load(slot))
    }

    #[cold]
    fn wide(&self, slot: &A) -> Option<&'a AtomicU64> {
        self.segment.wide.get_or_init(|| Arena::of(self.segment.slots.len())).get(self.place(slot))
    }

    /// The position of a slot in its segment.
    pub(super) fn place(&self, slot: &A) -> usize {
        ptr::from_ref(slot).addr().wrapping_sub(self.segment.slots.as_ptr().addr()) / size_of::<A>()
    }
}

impl<A: Word> Rows<A> {
    /// Zeroes past nights, and returns the memory that their group no longer needs. The writer
    /// calls it for one row after the other.
    pub(crate) fn retire(&self, number: u32, from: Night, count: u16) {
        let Some(row) = self.row(number) else { return };
        self.keep(number, from, count);
        let ends_group = (number as usize + 1).is_multiple_of(GROUP_ROWS);
        for slot in row.nights(from, count) {
            // A store would make an unused page take memory.
            if row.load(slot) != 0 {
                row.store(slot, 0);
            }
            let end = row.place(slot) + 1;
            if ends_group && end.is_multiple_of(TILE) {
                let start = end.saturating_sub((GROUP_ROWS + PADDING_ROWS) * TILE);
                row.segment.slots.release(start..end, |it| row.load(it) == 0);
            }
        }
    }
}

#[cfg(all(test, not(holdfast_checked)))]
mod tests {
    use super::*;

    use crate::rates::PackedRate;

    const ROWS: u32 = 512;

    #[test]
    fn a_slot_returns_each_word_whether_or_not_it_fits() {
        let rows = Rows::<PackedRate>::new(ROWS);
        rows.set_horizon(30);
        rows.grow(ROWS - 1);
        let bits = (0..64).map(|bit| 1 << bit);
        let words: Vec<u64> = bits.chain([u64::MAX, 0x1f00_0007_00ff_ffff, 0]).collect();
        for turn in 0..words.len() {
            let word = |row: u32, night: usize| words[(turn + row as usize + night) % words.len()];
            for number in [0, 1, 300] {
                let row = rows.row(number).unwrap();
                for (night, slot) in row.nights(Night(40), 20).enumerate() {
                    row.store(slot, word(number, night));
                }
            }
            for number in [0, 1, 300] {
                let found = rows.row(number).unwrap().words(Night(40), 20);
                assert!(found.eq((0..20).map(|night| word(number, night))), "{turn} {number}");
            }
        }
    }
}
