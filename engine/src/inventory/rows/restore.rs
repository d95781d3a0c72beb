//! Stores the pages of a snapshot in calendars. This is most of the work of a start.

use super::{GROUP_ROWS, Rows, STRIDE, TILE, Word};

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

    /// Zero, and then the value of each slot that has a word.
    fn values(&self) -> impl Iterator<Item = u64> {
        let kept = if self.is_differences { u64::MAX } else { 0 };
        let mut value = 0;
        std::iter::once(0).chain(self.words.iter().map(move |word| {
            value = (value & kept) ^ u64::from_le_bytes(*word);
            value
        }))
    }

    /// Gives each slot its one of the `values`, without a branch that depends on its bit.
    fn spread<A>(&self, values: &[u64], slots: &[A], store: impl Fn(&A, u64)) {
        let repeats = usize::from(self.is_differences);
        let mut at = 0;
        for (row, bits) in slots.as_chunks::<TILE>().0.iter().zip(self.bits) {
            let mut words = [0; TILE];
            for (night, word) in words.iter_mut().enumerate() {
                let bit = usize::from(bits >> night & 1);
                at = usize::wrapping_add(at, bit);
                *word = values.get(at.wrapping_mul(bit | repeats)).copied().unwrap_or(0);
            }
            // A store would make an unused page take memory.
            if words.iter().fold(0, |all, word| all | word) != 0 {
                row.iter().zip(words).for_each(|(slot, word)| store(slot, word));
            }
        }
    }
}

impl<A: Word> Rows<A> {
    /// Returns false if a row does not exist or a page does not fit the ring.
    pub(crate) fn restore(&self, pages: &[StoredPage<'_>]) -> bool {
        let mut values = Vec::new();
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

    fn store(&self, page: &StoredPage<'_>, values: &mut Vec<u64>) -> Option<()> {
        let fits = usize::from(page.first_slot).is_multiple_of(TILE)
            && page.first_row as usize % GROUP_ROWS + page.bits.len() <= GROUP_ROWS;
        let row = self.row(page.first_row).filter(|row| fits && page.tile() < row.ring / TILE)?;
        let slots = row.slots.get(page.tile() * STRIDE..)?;
        let mut are_narrow = true;
        values.clear();
        values.extend(page.values().map(A::narrow).map(|narrow| {
            are_narrow &= narrow.is_some();
            narrow.unwrap_or(0)
        }));
        if are_narrow {
            page.spread(values, slots, A::set_narrow);
        } else {
            page.spread(&Vec::from_iter(page.values()), slots, |slot, word| row.store(slot, word));
        }
        Some(())
    }
}
