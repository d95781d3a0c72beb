//! CSV as people and their spreadsheets write it.
//!
//! A `Scanner` finds headers and rows among titles and totals. A header makes a `Table`, which
//! reads the rows below it.
//! **Invariant:** a value that can be read in two ways is refused, never guessed.

mod caption;
mod cells;
mod column;
mod doubt;
mod grid;
mod header;
mod headings;
mod label;
mod month;
mod place;
mod prices;
mod reading;
mod role;
mod row;
mod scanner;
mod scope;
mod shape;
mod sheet;
mod stack;
mod table;
mod title;
mod values;

use std::borrow::Cow;

pub(crate) use self::cells::Cells;
pub(crate) use self::column::Column;
pub(crate) use self::doubt::{Doubt, HIDDEN, NUMBERS, REPEATED, WEEKEND};
pub use self::header::Header;
pub(crate) use self::headings::{is_condition, meaning, nearest_fields, shortened};
pub(crate) use self::place::Part;
pub(crate) use self::reading::Reading;
pub(crate) use self::role::Role;
pub(crate) use self::row::{Row, is_blank};
pub(crate) use self::scanner::{Scanned, Scanner};
pub(crate) use self::scope::Party;
pub(crate) use self::sheet::Sheet;
pub(crate) use self::table::Table;
pub(crate) use self::title::Title;
pub(crate) use self::values::{date_range, is_closed};

/// Without it, Excel reads UTF-8 in the system's code page, which garbles Thai.
pub const BYTE_ORDER_MARK: &str = "\u{feff}";

/// What may separate cells.
pub(crate) const SEPARATORS: [char; 4] = [',', ';', '\t', '|'];

/// In the text of a workbook, it begins the line that names a sheet.
pub(crate) const SHEET_MARK: char = '\x0c';

/// In the text of a workbook, it begins a cell that is hidden or struck through.
pub const HIDDEN_MARK: char = '\u{2063}';
/// There, a zero that is shown as a dash or as nothing. It is no price.
pub const UNSEEN_ZERO: &str = "0\u{2064}";

/// In a cell: the rule does not apply on these nights (JSON's `null`, or an empty list).
pub(crate) const NONE: &str = "none";
/// In a cell: the rate plan's default applies again (JSON's `clear`).
pub(crate) const DEFAULT: &str = "default";

/// A spreadsheet that splits at semicolons or tabs ignores our quotes, and begins a cell after each of these.
const CELL_ENDS: [char; 4] = [';', '\t', '\r', '\n'];

/// Free text for a cell, with an apostrophe before what a spreadsheet would run as a formula.
pub fn inert(text: &str) -> Cow<'_, str> {
    let parts = text.split_inclusive(CELL_ENDS);
    if !parts.clone().any(is_formula) {
        return text.into();
    }
    parts.flat_map(|part| [if is_formula(part) { "'" } else { "" }, part]).collect()
}

/// Text without the apostrophes of [`inert`].
pub fn original(text: &str) -> String {
    text.split_inclusive(CELL_ENDS)
        .map(|part| part.strip_prefix('\'').filter(|rest| is_formula(rest)).unwrap_or(part))
        .collect()
}

fn is_formula(cell: &str) -> bool {
    cell.trim_start_matches(|it: char| it.is_whitespace() || it == '"')
        .starts_with(['=', '+', '-', '@', '＝', '＋', '－', '＠'])
}

#[cfg(test)]
mod tests;
