//! Turns received bytes into lines, a bounded step at a time.
//!
//! **Invariant:** a line that may have been cut short is never passed on as a line, and an invalid
//! line does not affect the next one.

use std::sync::Arc;

use bytes::Bytes;

use crate::ari::format::charset::not_utf8;
use crate::ari::format::choices::{Choices, Context};
use crate::ari::format::csv::{Column, Doubt, Header, Part, Reading, Scanned, Scanner, Table};
use crate::ari::format::json;
use crate::ari::format::names::check_not_widened;
use crate::ari::format::options::{Format, Numbering, Options};
use crate::ari::format::source::{Ending, Flow, partial_line};
use crate::ari::format::split::Piece;
use crate::ari::format::survey::Surveyed;
use crate::ari::{Line, Refusal};
use crate::import::LineError;

/// Reads one stream or file. Call [`Decoder::step`] until it says [`Step::End`] or
/// [`Step::Broken`].
pub struct Decoder {
    options: Options,
    /// JSON uses only its source of lines.
    scanner: Box<Scanner>,
    header: Option<Arc<Header>>,
    /// Whether the last header has a row below it.
    has_rows: bool,
    /// The next line of the current row.
    next_part: Option<Part>,
    /// Why the rest is refused, and the row to report it for, until that is done.
    refused: Option<(Option<u64>, Refusal)>,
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
    /// From 1. Blank lines and a header count, as in an editor or a spreadsheet. The lines of one
    /// row of a grid share it. In a workbook it counts on through all sheets; see
    /// [`Header::locate`].
    pub number: u64,
    /// Also of an invalid line, if it can be read.
    pub seq: Option<u64>,
    pub line: Result<Line<'a>, Refusal>,
}

impl Decoder {
    /// For a stream in which only ids select.
    pub fn new(options: Options) -> Self {
        Self::with_context(options, &Choices::default(), Context::default())
    }

    /// For a stream. It cannot look ahead, so it takes what has only one reading.
    pub fn with_context(options: Options, choices: &Choices, context: Context) -> Self {
        Self::of(Reading::new(options, choices, context), None)
    }

    /// For a file, from its start.
    pub fn surveyed(surveyed: Surveyed) -> Self {
        Self::of(*surveyed.reading, surveyed.refused)
    }

    fn of(reading: Reading, refused: Option<(u64, Refusal)>) -> Self {
        Self {
            options: reading.options,
            scanner: Box::new(Scanner::new(reading)),
            header: None,
            has_rows: false,
            next_part: None,
            refused: refused.map(|(row, refusal)| (Some(row), refusal)),
        }
    }

    pub fn push(&mut self, bytes: Bytes) {
        self.scanner.records.source.inflate.push(bytes);
    }

    /// The input is complete.
    pub fn finish(&mut self) {
        self.scanner.records.source.inflate.finish();
    }

    /// The input was cut off; to be called after [`Step::NeedInput`].
    pub fn cut(&mut self, why: Refusal) {
        self.scanner.records.source.cut(why);
    }

    /// The headers of CSV, once one was read.
    pub fn header(&self) -> Option<&Arc<Header>> {
        self.header.as_ref()
    }

    /// What was read and not used. At the end of a stream it is too late to ask about it.
    pub fn warnings(&self) -> Vec<LineError> {
        let doubts = self.scanner.reading.doubts.iter();
        let is_listed = |it: &&Doubt| !it.is_question() || self.refused.is_none();
        doubts.filter(is_listed).map(Doubt::as_warning).collect()
    }

    pub fn step(&mut self) -> Step<'_> {
        if self.options.format != Format::Csv {
            return match self.scanner.records.source.step() {
                Flow::Found((piece, ending)) => self.json_line(piece, ending),
                other => without_line(other),
            };
        }
        while self.refused.is_none() && self.next_part.is_none() {
            match self.scanner.step() {
                Flow::Found(Scanned::Row) => return self.first_line_of_row(),
                Flow::Found(Scanned::Header(table)) => self.add_table(table),
                Flow::Found(Scanned::Refused(row, why)) => self.refused = Some((Some(row), why)),
                Flow::Found(Scanned::Sheet | Scanned::Skipped) => {}
                other => return without_line(other),
            }
        }
        let Some((row, why)) = &mut self.refused else { return self.table_line() };
        let Some(number) = row.take() else { return Step::Broken(why.clone()) };
        Step::Line(Parsed { number, seq: None, line: Err(why.clone()) })
    }

    /// A last line without a line feed counts if both the input and the line are complete.
    fn json_line(&self, piece: Piece, ending: Ending) -> Step<'_> {
        let source = &self.scanner.records.source;
        let number = source.splitter.number;
        let bytes = source.bytes(piece);
        let is_complete = match ending {
            Ending::LineEnd => true,
            Ending::InputEnd => bytes.as_ref().ok().is_none_or(|bytes| json::is_complete(bytes)),
            Ending::Cut => false,
        };
        let bytes = if is_complete { bytes } else { Err(partial_line()) };
        let text = match bytes.and_then(|bytes| str::from_utf8(bytes).map_err(|_| not_utf8())) {
            Ok(text) => text,
            Err(refusal) => return Step::Line(Parsed { number, seq: None, line: Err(refusal) }),
        };
        let mut line = Line::default();
        let read = json::read(text, &mut line);
        if let Err(refusal) = read.and_then(|()| complete(&self.options, true, &mut line)) {
            return Step::Line(Parsed { number, seq: json::seq_of(text), line: Err(refusal) });
        }
        Step::Line(Parsed { number, seq: line.seq, line: Ok(line) })
    }

    /// Without a survey, a header is judged by itself. One without rows was only a title.
    fn add_table(&mut self, table: Arc<Table>) {
        let fault = || {
            table
                .first_unknown()
                .or_else(|| table.missing(&self.scanner.reading.caption.scope))
                .or_else(|| table.fault.clone())
        };
        if !self.scanner.reading.has_survey
            && let Some(mut refusal) = fault()
        {
            self.refused = Some((Some(table.place(table.number, &mut refusal)), refusal));
            return;
        }
        let tables = &mut Arc::make_mut(self.header.get_or_insert_default()).tables;
        if !std::mem::take(&mut self.has_rows) {
            tables.pop();
        }
        tables.push(table);
    }

    fn first_line_of_row(&mut self) -> Step<'_> {
        self.has_rows = true;
        let Some((row, reading)) = self.scanner.row() else { return Step::Pause };
        // Each row of a stream answers for its currency.
        let is_open = |it: &&Doubt| {
            it.is_question()
                && (it.refusal.code != "currency.mismatch" || reading.caption.currency.is_none())
        };
        if let Some(doubt) = reading.doubts.iter().find(is_open).filter(|_| !reading.has_survey) {
            self.refused = Some((Some(doubt.row), doubt.refusal.clone()));
            return Step::Pause;
        }
        // Values beside the grid's cells need a line to go with.
        let part = row.first_part();
        let is_value = |at: usize| row.table.roles.get(at).is_some_and(|it| it.is_value());
        if row.table.is_grid()
            && row.fault.is_none()
            && part.cell.is_none()
            && !row.filled().any(is_value)
        {
            return Step::Pause;
        }
        self.next_part = Some(part);
        self.table_line()
    }

    fn table_line(&mut self) -> Step<'_> {
        let mut part = self.next_part.take().unwrap_or_default();
        let Some((row, reading)) = self.scanner.row() else { return Step::Pause };
        let has_seq = self.header.as_ref().is_some_and(|header| header.has_seq());
        let number = row.number;
        let mut line = Line::default();
        let read = row.read(&mut part, reading, &mut line);
        self.next_part = row.part_after(part);
        // A short season may have no weekend.
        if read.is_ok() && part.cell.is_some() && has_no_night(&line) {
            return Step::Pause;
        }
        line.seq = line.seq.filter(|_| has_seq);
        if let Err(refusal) = read.and_then(|()| complete(&self.options, has_seq, &mut line)) {
            let seq = row.field(Column::Seq).parse().ok();
            return Step::Line(Parsed { number, seq, line: Err(refusal) });
        }
        Step::Line(Parsed { number, seq: line.seq, line: Ok(line) })
    }
}

fn has_no_night(line: &Line<'_>) -> bool {
    line.days.as_ref().is_some_and(|days| !days.is_empty())
        && line.nights().is_ok_and(|(from, to, days)| {
            from <= to && !from.until(to.plus(1)).any(|it| days.contains(it))
        })
}

fn without_line<T>(flow: Flow<T>) -> Step<'static> {
    match flow {
        Flow::Found(_) | Flow::Pause => Step::Pause,
        Flow::NeedInput => Step::NeedInput,
        Flow::End(Ok(())) => Step::End,
        Flow::End(Err(why)) => Step::Broken(why),
    }
}

/// Applies the rules and options that concern every line.
fn complete<'a>(options: &'a Options, has_seq: bool, line: &mut Line<'a>) -> Result<(), Refusal> {
    check_not_widened(line)?;
    if let Some(currency) = &options.currency
        && **line.currency.get_or_insert(currency.code().into()) != *currency.code()
    {
        let detail = "The line names another currency than `?currency=`.";
        return Err(Refusal::new("currency.mismatch", "/currency", detail));
    }
    match line.seq {
        _ if options.numbering == Numbering::ByCaller => Ok(()),
        Some(0) => Err(Refusal::new("field.range", "/seq", "must be at least 1")),
        None if has_seq => Err(Refusal::new("field.missing", "/seq", "is missing")),
        None if line.allotment_delta.is_some() => {
            let detail = "`allotment_delta` needs a column `seq`, so that no retry adds twice.";
            Err(Refusal::new("ari.seq_required", "/allotment_delta", detail))
        }
        _ => Ok(()),
    }
}

#[cfg(test)]
pub(crate) mod tests;
