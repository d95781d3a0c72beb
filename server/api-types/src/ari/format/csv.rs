//! CSV as people and their spreadsheets write it.
//!
//! A row is one line of text: no value has a line break, so a stray quote spoils one row only.
//! **Invariant:** a value that can be read in two ways is refused, never guessed.

mod cells;
mod column;
mod date;
mod header;
mod number;
mod order;
mod row;
mod sheet;

use std::borrow::Cow;

pub(crate) use self::column::Column;
pub use self::header::Header;
pub(crate) use self::order::DateEvidence;
pub(crate) use self::sheet::Sheet;

/// Without it, Excel reads UTF-8 in the system's code page, which garbles Thai.
pub const BYTE_ORDER_MARK: &str = "\u{feff}";

/// In a cell: the rule does not apply on these nights (JSON's `null`, or an empty list).
pub(crate) const NONE: &str = "none";
/// In a cell: the rate plan's default applies again (JSON's `clear`).
pub(crate) const DEFAULT: &str = "default";

/// Free text for a cell, with an apostrophe before what a spreadsheet would run as a formula.
pub fn inert(text: &str) -> Cow<'_, str> {
    let is_formula = text.starts_with(['\t', '\r', '\n'])
        || text.trim_start().starts_with(['=', '+', '-', '@', '＝', '＋', '－', '＠']);
    if is_formula { format!("'{text}").into() } else { text.into() }
}

/// Whether a line is Excel's hint before the header. The header itself shows the separator.
pub fn is_separator_hint(text: &str) -> bool {
    matches!(text.trim_matches('"'), "sep=," | "sep=;" | "sep=\t")
}

#[cfg(test)]
mod tests;
