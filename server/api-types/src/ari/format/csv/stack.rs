//! A header of several rows, such as seasons above `Single` and `Double`.
//!
//! **Invariant:** each of the last rows is either a part of the header, or a title.

use super::caption::Caption;
use super::headings::meaning;
use super::table::SheetStart;
use super::{Cells, Column, HIDDEN_MARK, Reading, Role, Table};
use crate::ari::format::limits::{COLUMNS_MAX, HEADER_ROWS_MAX, LABEL_BYTES_MAX};
use crate::typed;

/// The last rows without values, each with its number and what the titles above it had said.
#[derive(Default)]
pub struct Stack(Vec<(u64, String, Caption)>);

impl Stack {
    pub fn clear(&mut self) {
        self.0.clear();
    }

    pub fn push(&mut self, number: u64, text: &str, reading: &Reading) {
        if self.0.last().is_some_and(|last| last.0 + 1 != number) || reading.options.is_line_by_line
        {
            self.clear();
        } else if self.0.len() == HEADER_ROWS_MAX {
            self.0.remove(0);
        }
        self.0.push((number, text.to_owned(), reading.caption.clone()));
    }

    /// The best header that ends with the last row, and the caption that it would have.
    pub fn header(
        &self,
        separator: u8,
        sheet: Option<&SheetStart>,
        reading: &mut Reading,
    ) -> Option<(Table, Caption)> {
        let rows: Vec<_> = self.0.iter().map(|(_, text, _)| cells(text, separator)).collect();
        let (number, _, now) = self.0.last()?;
        let mut best: Option<(Table, Caption)> = None;
        for top in (0..rows.len()).rev().take_while(|top| is_heading(&rows[*top..])) {
            reading.set_caption(self.0[0].2.clone());
            for ((number, ..), row) in self.0.iter().zip(&rows).take(top) {
                reading.note_title(&title(row), sheet, *number);
            }
            let headings = joined(&rows[top..], reading);
            let headings: Vec<_> = headings.iter().map(String::as_str).collect();
            let mut table = Table::read(&headings, separator, *number, sheet.cloned(), reading);
            table.rows = rows.len() - top;
            let found = (table, reading.caption.clone());
            if best.as_ref().is_none_or(|best| is_better(&found, best)) {
                best = Some(found);
            }
        }
        reading.set_caption(now.clone());
        best
    }
}

fn is_better(
    (taller, caption): &(Table, Caption),
    (lower, lower_caption): &(Table, Caption),
) -> bool {
    let is_clear = |table: &Table| {
        table.is_header() && table.fault.is_none() && table.first_unknown().is_none()
    };
    let is_whole = |table: &Table, caption: &Caption| {
        table.is_header() && table.fault.is_none() && table.missing(&caption.scope).is_none()
    };
    let is_list = lower.has_dated_rows() && lower.has_part("room_type") && lower.has_values();
    if is_list && !taller.has_dated_rows() {
        return false;
    }
    // An upper row that names the room type's column is no title.
    let adds_headings = taller.known() > lower.known();
    if is_whole(lower, lower_caption) && !adds_headings {
        return taller.is_grid()
            && is_clear(taller)
            && is_whole(taller, caption)
            && (!lower.has_nights_across()
                || taller.labels.values().any(|it| it.scope.parts().count() > 1));
    }
    taller.is_header() && (adds_headings || !taller.labels.is_empty())
}

/// Whether the first of these rows can be a part of their header. A title is one cell at the left.
fn is_heading(rows: &[Vec<&str>]) -> bool {
    let first = |row: &Vec<&str>| row.iter().position(|cell| !cell.is_empty());
    let last = |row: &Vec<&str>| row.iter().rposition(|cell| !cell.is_empty());
    let margin = rows.iter().filter_map(first).min();
    let is_title = |row: &Vec<&str>| last(row) == margin;
    let is_corner = |row: &Vec<&str>| margin.is_some_and(|at| meaning(row[at]).0.is_target());
    let fits = |row: &Vec<&str>| (!is_title(row) || is_corner(row)) && !has_amount(row);
    rows.len() == 1 || !is_title(&rows[0]) && rows.iter().all(fits)
}

/// Whether a cell is a number that is neither a day, a party nor a year.
pub fn has_amount(cells: &[impl AsRef<str>]) -> bool {
    cells.iter().map(AsRef::as_ref).any(|cell| {
        !matches!(cell.parse(), Ok(1..=31 | 2021..2050 | 2564..2590))
            && typed::is_number(cell)
            && !typed::is_date(cell)
    })
}

pub fn cells(text: &str, separator: u8) -> Vec<&str> {
    let cells = Cells::new(text, separator).map(|cell| cell.unwrap_or(text));
    let cells = cells.map(|cell| cell.trim_start_matches(HIDDEN_MARK));
    cells.map(|cell| if typed::plain(cell).is_empty() { "" } else { cell }).collect()
}

/// The text of a row. Two dates side by side are a range.
pub fn title(cells: &[&str]) -> String {
    join(cells.iter().copied(), " ")
}

fn join<'a>(texts: impl Iterator<Item = &'a str>, between: &str) -> String {
    let mut joined = String::new();
    let mut last = "";
    for text in texts.filter(|text| !text.is_empty()) {
        if text != last && joined.len() <= LABEL_BYTES_MAX {
            if !last.is_empty() {
                joined +=
                    if typed::is_date(last) && typed::is_date(text) { " - " } else { between };
            }
            joined += text;
        }
        last = text;
    }
    joined
}

/// One heading for each column. A merged cell that was saved as text is followed by empty ones.
fn joined(rows: &[Vec<&str>], reading: &mut Reading) -> Vec<String> {
    if let [row] = rows {
        let mut dates = reading.caption.month.dates(row).into_iter();
        return row
            .iter()
            .map(|cell| dates.next().flatten().unwrap_or_else(|| (*cell).to_owned()))
            .collect();
    }
    let width = rows.iter().map(Vec::len).max().unwrap_or(0).min(COLUMNS_MAX + 1);
    let mut left = vec![""; rows.len()];
    let heading = |at: usize| {
        let mut column: Vec<_> =
            rows.iter().map(|row| row.get(at).copied().unwrap_or("")).collect();
        if let Some(own) = of_labels(&column, reading) {
            left.fill("");
            return own.to_owned();
        }
        // A workbook repeats some merged cells, and a new text ends those above it.
        let is_new = |row: &usize| !column[*row].is_empty() && column[*row] != left[*row];
        let first_new = (0..rows.len()).find(is_new).unwrap_or(0);
        column[..first_new].copy_from_slice(&left[..first_new]);
        left.copy_from_slice(&column);
        join(column.into_iter().map(|it| &it[..it.floor_char_boundary(LABEL_BYTES_MAX)]), "\n")
    };
    (0..width).map(heading).collect()
}

/// The heading of a column that has no values, if nothing else in it says anything.
fn of_labels<'a>(column: &[&'a str], reading: &mut Reading) -> Option<&'a str> {
    let role = |text: &str| meaning(text).0;
    let is_own = |text: &&str| {
        !role(text).is_value()
            && !matches!(role(text), Role::Unknown | Role::Weekday(_) | Role::Field(Column::Days))
    };
    let own: Vec<_> = column.iter().copied().filter(is_own).collect();
    let is_empty = |text: &&str| {
        let label = reading.label(text, true);
        label.is_understood()
            && label.scope.is_empty()
            && label.name.is_empty()
            && label.currency.is_none()
    };
    if !column.iter().filter(|it| !is_own(it)).all(is_empty) {
        return None;
    }
    let target = own.iter().find(|it| role(it).is_target());
    // `From` above `To` names the rows of the header.
    target.copied().or_else(|| {
        Some(
            if own
                .iter()
                .filter(|it| matches!(role(it), Role::Field(_)))
                .any(|it| it != &own[own.len() - 1])
            {
                "Date"
            } else {
                own.last()?
            },
        )
    })
}
