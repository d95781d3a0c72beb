//! Turns received bytes into lines, a bounded step at a time.
//!
//! **Invariant:** a line that may have been cut short is never passed on as a line, and an invalid
//! line does not affect the next one.

use std::sync::Arc;

use bytes::Bytes;

use crate::ari::format::csv::{self, Header};
use crate::ari::format::inflate::{Inflate, Inflated};
use crate::ari::format::json;
use crate::ari::format::names::check_not_widened;
use crate::ari::format::options::{Format, Numbering, Options};
use crate::ari::format::split::{Piece, Splitter};
use crate::ari::{Line, Refusal};
use crate::message;

/// Reads one stream or file. Call [`Decoder::step`] until it says [`Step::End`] or
/// [`Step::Broken`].
pub struct Decoder {
    options: Options,
    inflate: Inflate,
    splitter: Splitter,
    header: Option<Arc<Header>>,
    state: State,
}

enum State {
    Reading,
    /// No more text follows, but a last line without a line feed may be left.
    Ending(Result<(), Refusal>),
    Ended(Result<(), Refusal>),
}

#[derive(Debug)]
#[expect(clippy::large_enum_variant, reason = "nearly every step is a line")]
pub enum Step<'a> {
    Line(Parsed<'a>),
    /// A turn's work is done: let other work run, then go on.
    Pause,
    /// Call [`Decoder::push`], [`Decoder::finish`] or [`Decoder::cut`].
    NeedInput,
    End,
    /// The rest of the input cannot be read.
    Broken(Refusal),
}

/// A line as its sender wrote it, with prices in minor units.
#[derive(Debug)]
pub struct Parsed<'a> {
    /// From 1. Blank lines and a header count, as in an editor or a spreadsheet.
    pub number: u64,
    /// Also of an invalid line, if it can be read.
    pub seq: Option<u64>,
    pub line: Result<Line<'a>, Refusal>,
}

impl Decoder {
    pub fn new(options: Options) -> Self {
        Self {
            options,
            inflate: Inflate::new(options.encoding, options.bounds),
            splitter: Splitter::new(options.format, options.bounds),
            header: None,
            state: State::Reading,
        }
    }

    pub fn push(&mut self, bytes: Bytes) {
        self.inflate.push(bytes);
    }

    /// The input is complete.
    pub fn finish(&mut self) {
        self.inflate.finish();
    }

    /// The input was cut off; to be called after [`Step::NeedInput`].
    pub fn cut(&mut self, why: Refusal) {
        self.state = State::Ending(Err(why));
    }

    /// The header of CSV, once it was read.
    pub fn header(&self) -> Option<&Arc<Header>> {
        self.header.as_ref()
    }

    pub fn step(&mut self) -> Step<'_> {
        match &self.state {
            State::Reading => {}
            State::Ending(end) => return self.last_line(end.clone()),
            State::Ended(Err(why)) => return Step::Broken(why.clone()),
            State::Ended(Ok(())) if self.lacks_header() => {
                let detail = "The file is empty; its first row must name the columns.";
                return self.refuse_file(Refusal::new("csv.empty", "", detail).in_column(1));
            }
            State::Ended(Ok(())) => return Step::End,
        }
        match self.splitter.next_line() {
            Ok(Some(piece)) => return self.line(piece),
            Ok(None) => match self.inflate.step(self.splitter.buffer()) {
                Ok(Inflated::Some) => {}
                Ok(Inflated::NeedInput) => return Step::NeedInput,
                Ok(Inflated::End) => self.state = State::Ending(self.splitter.check_end()),
                Err(why) => self.state = State::Ended(Err(why)),
            },
            Err(why) => self.state = State::Ended(Err(why)),
        }
        Step::Pause
    }

    fn lacks_header(&self) -> bool {
        self.options.format == Format::Csv && self.header.is_none()
    }

    /// A last line without a line feed counts if both the input and the line are complete.
    fn last_line(&mut self, end: Result<(), Refusal>) -> Step<'_> {
        let is_regular = end.is_ok();
        self.state = State::Ended(end);
        let Some(piece) = self.splitter.rest() else { return Step::Pause };
        // A row of CSV that lacks cells is refused like any other.
        let is_complete = match &piece {
            Piece::Text(at) if self.options.format != Format::Csv => {
                json::is_complete(self.splitter.text(at.clone()))
            }
            _ => true,
        };
        if is_regular && is_complete {
            return self.line(piece);
        }
        let detail = "The line was cut short; it was not applied.";
        self.refuse_line(Refusal::new("ari.partial_line", "", detail))
    }

    fn line(&mut self, piece: Piece) -> Step<'_> {
        if self.lacks_header() {
            return self.read_header(piece);
        }
        let text = match self.text(piece) {
            Ok(text) => text,
            Err(refusal) => return self.refuse_line(refusal),
        };
        let number = self.splitter.number;
        let mut line = Line::default();
        let read = match &self.header {
            Some(header) => header.read_row(text, &mut line),
            None => json::read(text, &mut line),
        };
        if let Err(refusal) = read.and_then(|()| self.complete(&mut line)) {
            let seq = self.header.as_ref().map_or_else(|| json::seq_of(text), |it| it.seq_of(text));
            return Step::Line(Parsed { number, seq, line: Err(refusal) });
        }
        Step::Line(Parsed { number, seq: line.seq, line: Ok(line) })
    }

    fn text(&self, piece: Piece) -> Result<&str, Refusal> {
        let Piece::Text(at) = piece else {
            let detail =
                message!("A line has at most {most} bytes.", most = self.options.bounds.line_bytes);
            return Err(Refusal::new("ari.line_too_long", "", detail));
        };
        let bytes = self.splitter.text(at);
        str::from_utf8(bytes.strip_suffix(b"\r").unwrap_or(bytes)).map_err(|_| {
            let detail = "The line is not UTF-8; convert TIS-620 or Windows-874 text first.";
            Refusal::new("text.not_utf8", "", detail)
        })
    }

    /// Applies the rules and options that concern every line.
    fn complete<'a>(&'a self, line: &mut Line<'a>) -> Result<(), Refusal> {
        check_not_widened(line)?;
        if let Some(currency) = &self.options.currency
            && **line.currency.get_or_insert(currency.code().into()) != *currency.code()
        {
            let detail = "The line names another currency than `?currency=`.";
            return Err(Refusal::new("currency.mismatch", "/currency", detail));
        }
        match line.seq {
            _ if self.options.numbering == Numbering::ByCaller => Ok(()),
            Some(0) => Err(Refusal::new("field.range", "/seq", "must be at least 1")),
            None if self.header.as_ref().is_none_or(|header| header.has_seq()) => {
                Err(Refusal::new("field.missing", "/seq", "is missing"))
            }
            None if line.allotment_delta.is_some() => {
                let detail = "`allotment_delta` needs a column `seq`, so that no retry adds twice.";
                Err(Refusal::new("ari.seq_required", "/allotment_delta", detail))
            }
            _ => Ok(()),
        }
    }

    fn read_header(&mut self, piece: Piece) -> Step<'_> {
        let header = match self.text(piece) {
            Ok(text) if self.splitter.number == 1 && csv::is_separator_hint(text) => {
                return Step::Pause;
            }
            text => text.and_then(|text| Header::read(text, &self.options)),
        };
        match header {
            Ok(header) => self.header = Some(Arc::new(header)),
            Err(refusal) => return self.refuse_file(refusal),
        }
        Step::Pause
    }

    /// Refuses the current line, and ends with the same reason.
    fn refuse_file(&mut self, refusal: Refusal) -> Step<'static> {
        self.state = State::Ended(Err(refusal.clone()));
        self.refuse_line(refusal)
    }

    fn refuse_line(&self, refusal: Refusal) -> Step<'static> {
        Step::Line(Parsed { number: self.splitter.number.max(1), seq: None, line: Err(refusal) })
    }
}

#[cfg(test)]
pub(crate) mod tests;
