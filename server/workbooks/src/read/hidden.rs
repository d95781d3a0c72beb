//! The rows and columns of a sheet that nobody sees: hidden, folded away or left out by a filter.

use std::ops::Range;

use super::sheets::Position;

#[derive(Default)]
pub struct Hidden {
    pub rows: Lines,
    pub columns: Lines,
    /// The sheet is set to show every zero as an empty cell.
    pub zeros: bool,
}

/// Rows or columns. Each range takes less memory than the file needs to name it.
#[derive(Default)]
pub struct Lines(Vec<Range<u32>>);

impl Lines {
    pub fn add(&mut self, first: u32, count: u32) {
        let end = first.saturating_add(count);
        match self.0.last_mut() {
            Some(last) if (last.start..=last.end).contains(&first) => last.end = last.end.max(end),
            _ => self.0.push(first..end),
        }
    }

    fn into_test(mut self) -> impl Fn(u32) -> bool {
        self.0.sort_unstable_by_key(|range| range.start);
        move |line| {
            let before = &self.0[..self.0.partition_point(|range| range.start <= line)];
            before.last().is_some_and(|range| line < range.end)
        }
    }
}

impl Hidden {
    /// Tells whether a cell is hidden.
    pub fn into_test(self) -> impl Fn(Position) -> bool {
        let (has_row, has_column) = (self.rows.into_test(), self.columns.into_test());
        move |(row, column)| has_row(row) || has_column(column)
    }
}
