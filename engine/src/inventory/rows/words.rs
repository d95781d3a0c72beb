//! The 64-bit words of cells and rates, whatever the width of their slots.
//!
//! A word that does not fit its slot lies at the same place in a second, wide arena, whose other
//! pages are never touched. **Invariant**: a reader gets a whole word, and sees what the writer did
//! before it stored that word.

use std::ptr;
use std::sync::atomic::Ordering;

use super::{GROUP_ROWS, Row, Rows, STRIDE, Span, TILE};
use crate::civil::Night;
use crate::storage::{Arena, Slot};
use crate::sync::AtomicU64;

/// A slot for a word. Only the writer stores.
pub trait Word: Slot {
    /// `wide` reads a word that did not fit.
    fn get(&self, wide: impl FnOnce() -> u64) -> u64;

    /// `wide` stores a word that does not fit.
    fn set(&self, word: u64, wide: impl FnOnce());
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
    fn place(&self, slot: &A) -> usize {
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
                row.segment.slots.release(end.saturating_sub(STRIDE)..end, |it| row.load(it) == 0);
            }
        }
    }
}

#[cfg(all(test, target_os = "linux", not(holdfast_checked)))]
mod tests {
    use super::*;
    use crate::money::Amount;
    use crate::rates::{PackedRate, RateWord};

    const ROWS: u32 = 512;

    /// Bytes of the narrow arena that have memory of their own, by the kernel's page map.
    fn resident(rows: &Rows<PackedRate>) -> usize {
        use std::os::unix::fs::FileExt;
        const EXCLUSIVE: u64 = 1 << 56;
        let said = std::process::Command::new("getconf").arg("PAGESIZE").output().unwrap().stdout;
        let page: usize = String::from_utf8(said).unwrap().trim().parse().unwrap();
        let slots = &*rows.row(0).unwrap().segment.slots;
        let mut entries = vec![0; size_of_val(slots) / page * 8];
        let map = std::fs::File::open("/proc/self/pagemap").unwrap();
        map.read_exact_at(&mut entries, (slots.as_ptr().addr() / page * 8) as u64).unwrap();
        let entries = entries.as_chunks().0.iter().map(|entry| u64::from_ne_bytes(*entry));
        entries.filter(|entry| entry & EXCLUSIVE != 0).count() * page
    }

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

    #[test]
    fn only_nights_with_a_price_take_memory_and_past_ones_return_it() {
        let rows = Rows::<PackedRate>::new(ROWS);
        rows.set_horizon(730);
        rows.grow(ROWS - 1);
        let word = RateWord(0).with_price(Amount(15_000_000)).0;
        for row in (0..ROWS).map(|row| rows.row(row).unwrap()) {
            row.nights(Night(0), 360).for_each(|slot| row.store(slot, word));
        }
        let per_night = |nights: usize| resident(&rows) / nights / ROWS as usize;
        assert_eq!(per_night(360), 4);
        assert!(rows.row(0).unwrap().segment.wide.get().is_none());
        for night in (600..752).chain(0..100) {
            (0..ROWS).for_each(|row| rows.retire(row, Night(night), 1));
        }
        assert_eq!(per_night(260), 4);
        for row in (0..ROWS).map(|row| rows.row(row).unwrap()) {
            let expected = (0..360).map(|night| if night < 100 { 0 } else { word });
            assert!(row.words(Night(0), 360).eq(expected));
        }
    }
}
