//! Collects the cells of one sheet after another, fills merged ranges, and writes the text.
//!
//! **Invariant:** only cells with a value are kept, and each is counted before it is, so neither
//! empty rows nor the distance between two cells cost memory.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use calamine::Dimensions;
use holdfast_api_types::ari::Refusal;
use holdfast_api_types::ari::format::csv::{HIDDEN_MARK, UNSEEN_ZERO};
use holdfast_api_types::typed::is_date;

use super::hidden::Hidden;
use super::refusals::Limit;
use crate::limits::{
    MERGED_RANGES_MAX, PADDED_COLUMNS_MAX, SHEET_COLUMNS_MAX, SHEET_NAME_CHARS_MAX, SHEET_ROWS_MAX,
};

/// A row and a column, from 0.
pub type Position = (u32, u32);

#[derive(Default)]
pub struct Sheets {
    text: Vec<u8>,
    /// Where in `values` the cells of the current sheet are.
    cells: BTreeMap<Position, Range<u32>>,
    values: String,
    /// Where in `values` those begin that are struck through.
    struck: BTreeSet<u32>,
    merged: Vec<Dimensions>,
    cell_count: usize,
    value_bytes: usize,
    merged_count: usize,
}

impl Sheets {
    pub fn set(&mut self, (row, column): Position, value: &str) -> Result<(), Refusal> {
        if value.is_empty() {
            return Ok(());
        }
        Limit::Structure(SHEET_ROWS_MAX - 1).check(row as usize)?;
        Limit::Structure(SHEET_COLUMNS_MAX - 1).check(column as usize)?;
        Limit::Cells.add(&mut self.cell_count, 1)?;
        Limit::Text.add(&mut self.value_bytes, value.len())?;
        if !value.trim().is_empty() {
            let start = self.values.len() as u32;
            self.values.push_str(value);
            self.cells.insert((row, column), start..self.values.len() as u32);
        }
        Ok(())
    }

    /// Marks a cell that was set as struck through.
    pub fn strike(&mut self, position: Position) {
        self.struck.extend(self.cells.get(&position).map(|span| span.start));
    }

    pub fn merge(&mut self, first: Position, last: Position) -> Result<(), Refusal> {
        Limit::Structure(MERGED_RANGES_MAX).add(&mut self.merged_count, 1)?;
        self.merged.push(Dimensions::new(first, last));
        Ok(())
    }

    /// Writes the cells that were set since the last sheet.
    pub fn end_sheet(&mut self, name: &str, hidden: Hidden) -> Result<(), Refusal> {
        let zero = if hidden.zeros { UNSEEN_ZERO } else { "0" };
        let is_hidden = hidden.into_test();
        self.fill_merged()?;
        let name: String = name.chars().take(SHEET_NAME_CHARS_MAX).collect();
        self.text.extend(format!("\x0C{}\n", name.replace(char::is_control, " ")).bytes());
        let cells = std::mem::take(&mut self.cells);
        let widest = cells.keys().map(|(_, column)| *column).max().unwrap_or(0);
        let padded = widest.min(PADDED_COLUMNS_MAX - 1);
        let mut at = (0, 0);
        let mut cells = cells.into_iter().peekable();
        while let Some(((row, column), span)) = cells.next() {
            repeat(&mut self.text, b'\n', row - at.0);
            repeat(&mut self.text, b',', column - at.1);
            let value = &self.values[span.start as usize..span.end as usize];
            let value = if value == "0" { zero } else { value };
            if is_hidden((row, column)) || self.struck.contains(&span.start) {
                push_field(&mut self.text, &format!("{HIDDEN_MARK}{value}"));
            } else {
                push_field(&mut self.text, value);
            }
            at = (row, column);
            if cells.peek().is_none_or(|((next_row, _), _)| *next_row > row) {
                repeat(&mut self.text, b',', padded.saturating_sub(column));
                self.text.push(b'\n');
                at = (row + 1, 0);
            }
            Limit::Text.check(self.text.len())?;
        }
        self.values.clear();
        self.struck.clear();
        Ok(())
    }

    pub fn into_text(self) -> Vec<u8> {
        self.text
    }

    /// Repeats the value of each merged range in its cells. Rows and columns without any value of
    /// their own only make others look larger, and stay empty.
    fn fill_merged(&mut self) -> Result<(), Refusal> {
        let merged = std::mem::take(&mut self.merged);
        if merged.is_empty() {
            return Ok(());
        }
        let mut rows = BTreeSet::new();
        let mut columns = BTreeSet::new();
        for (row, column) in self.cells.keys() {
            rows.insert(*row);
            columns.insert(*column);
        }
        for &Dimensions { start, end } in &merged {
            let value = self.cells.get(&start).cloned();
            for &row in rows.range(start.0..=end.0) {
                Limit::Cells.add(&mut self.cell_count, 1)?;
                // LibreOffice keeps what a merged range hides.
                let hidden = self.cells.range((row, start.1)..=(row, end.1));
                let hidden: Vec<Position> = hidden.map(|(position, _)| *position).collect();
                for position in hidden {
                    self.cells.remove(&position);
                }
                self.cells.extend(value.clone().map(|value| ((row, start.1), value)));
            }
        }
        for &Dimensions { start, end } in &merged {
            for &row in rows.range(start.0..=end.0) {
                let Some(value) = self.value_to_spread((row, start.1)) else { continue };
                for &column in columns.range(start.1..=end.1) {
                    Limit::Cells.add(&mut self.cell_count, 1)?;
                    self.cells.insert((row, column), value.clone());
                }
            }
        }
        Ok(())
    }

    /// The value of a merged cell, unless it is a title or a label such as "Total": the first
    /// value of its row. A date before other values is no label, but both ends of a range.
    fn value_to_spread(&self, position: Position) -> Option<Range<u32>> {
        let span = self.cells.get(&position)?;
        let mut row = self.cells.range((position.0, 0)..=(position.0, u32::MAX));
        let is_first = row.next().is_some_and(|(first, _)| *first == position);
        let value = &self.values[span.start as usize..span.end as usize];
        let is_label = is_first && (row.next().is_none() || !is_date(value));
        (!is_label).then(|| span.clone())
    }
}

fn repeat(text: &mut Vec<u8>, byte: u8, times: u32) {
    text.resize(text.len() + times as usize, byte);
}

/// Quotes as RFC 4180 says. No control character of a cell may pass for the start of a sheet.
fn push_field(text: &mut Vec<u8>, value: &str) {
    let is_quoted = value.contains([',', '"', '\n', '\r']);
    text.extend(is_quoted.then_some(b'"'));
    for byte in value.bytes() {
        match byte {
            b'"' => text.extend(b"\"\""),
            b'\n' | b'\r' => text.push(byte),
            _ if byte.is_ascii_control() => text.push(b' '),
            _ => text.push(byte),
        }
    }
    text.extend(is_quoted.then_some(b'"'));
}
