//! Stores the pages of a snapshot in calendars. This is the largest part of a start.

use super::{GROUP_ROWS, Rows, STRIDE, TILE, Word};

/// More than a page has, and a power of two, so that a remainder replaces the check of bounds.
type Values = [u64; 512];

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

    /// Writes the value of each slot that has a word, after the first of `values`, which stays zero.
    fn decode(&self, values: &mut Values, mut convert: impl FnMut(u64) -> u64) {
        let kept = if self.is_differences { u64::MAX } else { 0 };
        let [_, values @ ..] = values;
        let mut value = 0;
        for (converted, word) in values.iter_mut().zip(self.words) {
            value = (value & kept) ^ u64::from_le_bytes(*word);
            *converted = convert(value);
        }
    }

    /// Gives each slot its one of the `values`, without a branch that depends on its bit.
    #[inline]
    fn spread<A>(&self, values: &Values, slots: &[A], store: impl Fn(&A, u64)) {
        let value = |at: usize| values.get(at % values.len()).copied().unwrap_or(0);
        let mut at = 0;
        for (row, &bits) in slots.as_chunks::<TILE>().0.iter().zip(self.bits) {
            // A store would make an unused page take memory.
            if bits == 0 && (!self.is_differences || value(at) == 0) {
                continue;
            }
            for (night, slot) in row.iter().enumerate() {
                let bit = usize::from(bits >> night & 1);
                at = at.wrapping_add(bit);
                store(slot, value(if self.is_differences { at } else { at.wrapping_mul(bit) }));
            }
        }
    }
}

impl<A: Word> Rows<A> {
    /// Returns false if a row does not exist or a page does not fit the ring.
    pub(crate) fn restore(&self, pages: &[StoredPage<'_>]) -> bool {
        let mut values = [0; _];
        let mut runs =
            pages.chunk_by(|a, b| (a.first_row, a.tile() + 1) == (b.first_row, b.tile()));
        runs.all(|run| {
            self.populate(run);
            run.iter().all(|page| page.words.is_empty() || self.store(page, &mut values).is_some())
        })
    }

    /// The first rows of a group show which nights it has. One call for their memory is much faster
    /// than a fault for each page.
    fn populate(&self, run: &[StoredPage<'_>]) {
        if let Some(first) = run.first()
            && (first.first_row as usize).is_multiple_of(GROUP_ROWS)
            && let Some(row) = self.row(first.first_row)
            && let Some(slot) = row.slots.get(first.tile() * STRIDE)
        {
            let start = row.place(slot);
            row.segment.slots.populate(start..start + run.len() * STRIDE);
        }
    }

    fn store(&self, page: &StoredPage<'_>, values: &mut Values) -> Option<()> {
        let fits = usize::from(page.first_slot).is_multiple_of(TILE)
            && page.words.len() < values.len()
            && page.first_row as usize % GROUP_ROWS + page.bits.len() <= GROUP_ROWS;
        let row = self.row(page.first_row).filter(|row| fits && page.tile() < row.ring / TILE)?;
        let slots = row.slots.get(page.tile() * STRIDE..)?;
        let mut are_narrow = true;
        page.decode(values, |word| {
            let narrow = A::narrow(word);
            are_narrow &= narrow.is_some();
            narrow.unwrap_or(0)
        });
        if are_narrow {
            page.spread(values, slots, A::set_narrow);
        } else {
            page.decode(values, |word| word);
            page.spread(values, slots, |slot, word| row.store(slot, word));
        }
        Some(())
    }
}
