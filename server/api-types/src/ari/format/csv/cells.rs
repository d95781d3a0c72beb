//! Splits a row into its cells, by RFC 4180.
//!
//! The `csv` crate reads `"15"00` as 1500 and accepts a quote that never closes; this refuses both.

use crate::ari::Refusal;

/// The cells of a row, without their quotes and surrounding spaces. A doubled quote stays doubled:
/// only names have quotes, and they are compared without them.
pub struct Cells<'a> {
    rest: Option<&'a str>,
    separator: u8,
}

/// A quoted cell does not end with its quote.
pub struct BadQuote;

impl From<BadQuote> for Refusal {
    fn from(BadQuote: BadQuote) -> Self {
        Self::new("csv.quote", "", "A quoted cell must end with a quote.")
    }
}

impl<'a> Cells<'a> {
    pub fn new(row: &'a str, separator: u8) -> Self {
        Self { rest: Some(row), separator }
    }

    /// `text` begins after the opening quote.
    fn quoted(&mut self, text: &'a str) -> Result<&'a str, BadQuote> {
        let mut after = text;
        loop {
            after = after.split_once('"').ok_or(BadQuote)?.1;
            let Some(within) = after.strip_prefix('"') else { break };
            after = within;
        }
        let rest = after.trim_start_matches(' ');
        if !rest.is_empty() {
            self.rest = Some(rest.strip_prefix(char::from(self.separator)).ok_or(BadQuote)?);
        }
        let cell = text[..text.len() - after.len() - 1].trim_ascii();
        // The formula `="…"` keeps a spreadsheet from converting a value.
        Ok(cell.strip_prefix("=\"\"").and_then(|it| it.strip_suffix("\"\"")).unwrap_or(cell))
    }
}

impl<'a> Iterator for Cells<'a> {
    type Item = Result<&'a str, BadQuote>;

    fn next(&mut self) -> Option<Self::Item> {
        let text = self.rest.take()?.trim_start_matches(' ');
        if let Some(text) = text.strip_prefix('"') {
            return Some(self.quoted(text));
        }
        let end = memchr::memchr(self.separator, text.as_bytes());
        self.rest = end.map(|end| &text[end + 1..]);
        Some(Ok(text[..end.unwrap_or(text.len())].trim_ascii()))
    }
}
