//! Splits text into numbered lines of bounded length, or a JSON list into its items.
//!
//! **Invariant:** the lines do not depend on the pieces in which the text arrives, and no byte is
//! searched twice.

use std::ops::Range;

use crate::ari::Refusal;
use crate::ari::format::json::List;
use crate::ari::format::limits::EMPTY_ROWS_MAX;
use crate::ari::format::options::{Bounds, Format, Options};
use crate::message;

const BYTE_ORDER_MARK: &[u8] = crate::ari::format::csv::BYTE_ORDER_MARK.as_bytes();

/// A line that is not blank.
pub enum Piece {
    /// Where it is in [`Splitter::text`], without its line feed.
    Text(Range<usize>),
    /// Its text was dropped.
    TooLong,
}

pub struct Splitter {
    bounds: Bounds,
    /// The bytes that a blank line may have.
    fillers: &'static [u8],
    is_csv: bool,
    /// Whether a carriage return ends a line by itself, and whether one ended the last line.
    ends_at_return: bool,
    follows_return: bool,
    list: Option<List>,
    has_begun: bool,
    text: Vec<u8>,
    /// Where the current line starts, and up to where its end was searched for.
    start: usize,
    searched: usize,
    /// Bytes of the current line, including dropped ones.
    length: usize,
    /// The number of the last line, from 1.
    pub number: u64,
    /// Lines and bytes since the last line that was not blank.
    blank_lines: u64,
    no_line_bytes: u64,
}

impl Splitter {
    pub fn new(options: &Options) -> Self {
        let Options { format, mut bounds, is_line_by_line, .. } = *options;
        let is_csv = format == Format::Csv;
        if is_csv {
            bounds.blank_lines = EMPTY_ROWS_MAX;
        }
        let fillers: &[u8] = match format {
            Format::Csv if is_line_by_line => b" \t\r\n\x0c,;",
            Format::Csv => b" \t\r\n,;|",
            _ => b" \t\r\n\x0c",
        };
        Self {
            bounds,
            fillers,
            is_csv,
            ends_at_return: is_csv && !is_line_by_line,
            follows_return: false,
            list: (format == Format::JsonArray).then(List::default),
            has_begun: false,
            text: Vec::new(),
            start: 0,
            searched: 0,
            length: 0,
            number: 0,
            blank_lines: 0,
            no_line_bytes: 0,
        }
    }

    /// Drops what was returned, and gives the buffer to append more text to.
    pub fn buffer(&mut self) -> &mut Vec<u8> {
        let done = if self.length > self.bounds.line_bytes { self.searched } else { self.start };
        self.text.drain(..done);
        (self.start, self.searched) = (0, self.searched - done);
        &mut self.text
    }

    pub fn text(&self, range: Range<usize>) -> &[u8] {
        &self.text[range]
    }

    /// The next complete line; `None` if that takes more text.
    pub fn next_line(&mut self) -> Result<Option<Piece>, Refusal> {
        if !self.has_begun && !self.begin()? {
            return Ok(None);
        }
        loop {
            if self.follows_return && self.searched < self.text.len() {
                self.follows_return = false;
                self.searched += usize::from(self.text[self.searched] == b'\n');
                self.start = self.searched;
            }
            let rest = &self.text[self.searched..];
            let end = match &mut self.list {
                Some(list) => list.find_delimiter(rest),
                None if self.ends_at_return => memchr::memchr2(b'\n', b'\r', rest),
                None => memchr::memchr(b'\n', rest),
            };
            self.advance(end.unwrap_or(rest.len()))?;
            if end.is_none() {
                return Ok(None);
            }
            let piece = self.take();
            let delimiter = self.text[self.searched];
            self.follows_return = delimiter == b'\r';
            self.searched += 1;
            self.start = self.searched;
            match &mut self.list {
                Some(list) => list.pass(delimiter, piece.is_some())?,
                None if piece.is_none() => self.count_blank()?,
                None => {}
            }
            if piece.is_some() {
                return Ok(piece);
            }
        }
    }

    /// What follows the last line feed, when no more text will come.
    pub fn rest(&mut self) -> Option<Piece> {
        self.searched = self.text.len();
        self.take()
    }

    /// Refuses a JSON list that was not closed.
    pub fn check_end(&self) -> Result<(), Refusal> {
        self.list.as_ref().map_or(Ok(()), List::check_end)
    }

    /// Looks at the first bytes; false if there are too few to tell.
    fn begin(&mut self) -> Result<bool, Refusal> {
        match self.text[..] {
            [0xFF, 0xFE, ..] | [0xFE, 0xFF, ..] | [0, 1..=255, ..] | [1..=255, 0, ..] => {
                let detail = "The text is UTF-16; save it as UTF-8.";
                return Err(Refusal::new("text.not_utf8", "", detail));
            }
            [] | [_] | [0xEF, 0xBB] => return Ok(false),
            _ if self.text.starts_with(BYTE_ORDER_MARK) => self.start = BYTE_ORDER_MARK.len(),
            _ => {}
        }
        (self.searched, self.has_begun) = (self.start, true);
        Ok(true)
    }

    fn advance(&mut self, bytes: usize) -> Result<(), Refusal> {
        self.searched += bytes;
        self.length += bytes;
        self.no_line_bytes += bytes as u64;
        let most = self.bounds.no_line_bytes;
        if self.no_line_bytes > most {
            let detail = message!("No line with content ended within {most} bytes.", most);
            return Err(Refusal::new("ari.no_line", "", detail));
        }
        Ok(())
    }

    /// Ends the current line; `None` if it is blank.
    fn take(&mut self) -> Option<Piece> {
        let range = std::mem::replace(&mut self.start, self.searched)..self.searched;
        let is_filler = |byte: &u8| self.fillers.contains(byte);
        let piece = if std::mem::take(&mut self.length) > self.bounds.line_bytes {
            Piece::TooLong
        } else if self.text[range.clone()].iter().all(is_filler) {
            return None;
        } else {
            Piece::Text(range)
        };
        self.number += 1;
        (self.blank_lines, self.no_line_bytes) = (0, 0);
        Some(piece)
    }

    fn count_blank(&mut self) -> Result<(), Refusal> {
        self.number += 1;
        self.blank_lines += 1;
        // A spreadsheet writes all of its formatted, empty rows. Only their number counts.
        if self.is_csv {
            self.no_line_bytes = 0;
        }
        let most = self.bounds.blank_lines;
        if self.blank_lines > most {
            let detail = message!("More than {most} blank lines came in a row.", most);
            return Err(Refusal::new("ari.blank_lines", "", detail));
        }
        Ok(())
    }
}
