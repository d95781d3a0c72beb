//! A copy of a calendar's words, updated when an event says that they changed.
//!
//! It has the same ring layout as the calendar, and does not know what a word means.

use std::ops::Range;

use crate::Night;
use crate::inventory::{Row, Rows, Word};

/// The words as they should be.
#[derive(Debug, Default)]
pub(super) struct Copied {
    rows: Vec<Box<[u64]>>,
    first: Night,
}

impl Copied {
    /// Copies the first `rows` rows, except the retired nights that may not be zeroed yet: they
    /// count as empty.
    pub fn begin(&mut self, calendar: &Rows<impl Word>, rows: u32, retired: Range<Night>) {
        self.rows.clear();
        self.first = retired.start;
        self.grow(calendar, rows);
        for (row, copied) in (0..rows).zip(&mut self.rows) {
            for (slot, word) in copied.iter_mut().zip(words(calendar, row)) {
                *slot = word;
            }
        }
        self.retire(retired.end);
    }

    /// New rows begin empty.
    pub fn grow(&mut self, calendar: &Rows<impl Word>, rows: u32) {
        for row in u32::try_from(self.rows.len()).unwrap_or(u32::MAX)..rows {
            self.rows.push(words(calendar, row).map(|_| 0).collect());
        }
    }

    /// Empties the nights before `first`.
    pub fn retire(&mut self, first: Night) {
        let nights = first.0.saturating_sub(self.first.0);
        if nights == 0 {
            return;
        }
        for row in &mut self.rows {
            let ring = row.len();
            for night in self.first.until(first).take(ring) {
                if let Some(slot) = row.get_mut(usize::from(night.0) % ring) {
                    *slot = 0;
                }
            }
        }
        self.first = first;
    }

    pub fn get(&self, row: u32, night: Night) -> u64 {
        let found = self.rows.get(row as usize);
        found.and_then(|row| row.get(usize::from(night.0) % row.len().max(1))).copied().unwrap_or(0)
    }

    pub fn set(&mut self, row: u32, night: Night, word: u64) {
        if let Some(row) = self.rows.get_mut(row as usize) {
            let at = usize::from(night.0) % row.len().max(1);
            if let Some(slot) = row.get_mut(at) {
                *slot = word;
            }
        }
    }

    /// Calls `each` for every slot of the calendar with its row, the first kept night that uses it,
    /// the expected word and the actual one. Skips slots of retired nights, from `zeroed` on, that
    /// are not zeroed yet.
    pub fn each(
        &self,
        calendar: &Rows<impl Word>,
        zeroed: Night,
        mut each: impl FnMut(u32, Night, u64, u64),
    ) {
        for (row, copied) in (0u32..).zip(&self.rows) {
            let ring = u16::try_from(copied.len()).unwrap_or(u16::MAX).max(1);
            let begin = self.first.0 % ring;
            for ((slot, word), &expected) in (0..ring).zip(words(calendar, row)).zip(copied) {
                let night = self.first.plus((slot + ring - begin) % ring);
                if night < zeroed.plus(ring) {
                    each(row, night, expected, word);
                }
            }
        }
    }
}

/// The words of a row in the order of its slots.
fn words(calendar: &Rows<impl Word>, row: u32) -> impl Iterator<Item = u64> {
    calendar.row(row).into_iter().flat_map(|row| row.words(Night(0), u16::MAX))
}

/// The word of one night; 0 if there is no such row.
pub(super) fn word(row: Option<Row<'_, impl Word>>, night: Night) -> u64 {
    row.and_then(|row| row.words(night, 1).next()).unwrap_or(0)
}
