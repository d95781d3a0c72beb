//! Reads the embedded tables: separated fields, one header line, no quoting.
//!
//! The tables are part of the binary and its tests read every row, so a malformed row is a build
//! defect: reading panics and names the row.

use std::fmt::Display;
use std::str::FromStr;

/// The rows of `text` without its header, with `N` fields each. The text is static, so names are
/// borrowed.
pub fn rows<const N: usize>(text: &'static str) -> impl Iterator<Item = [&'static str; N]> {
    rows_apart(text, ',')
}

/// Like [`rows`], for sentences, where commas are not separators.
pub fn rows_apart<const N: usize>(
    text: &'static str,
    separator: char,
) -> impl Iterator<Item = [&'static str; N]> {
    text.lines().skip(1).filter(|line| !line.is_empty()).map(move |line| {
        let mut fields = line.split(separator);
        let row = std::array::from_fn(|_| {
            fields.next().unwrap_or_else(|| panic!("an embedded row lacks a field: {line}"))
        });
        assert!(fields.next().is_none(), "an embedded row has too many fields: {line}");
        row
    })
}

/// A field as a number.
pub fn number<T: FromStr<Err: Display>>(field: &str) -> T {
    match field.parse() {
        Ok(number) => number,
        Err(error) => panic!("an embedded table has {field:?} for a number: {error}"),
    }
}
