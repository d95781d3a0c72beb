//! Joins the lines of CSV that a quoted cell spans, and decodes them.
//!
//! **Invariant:** a stray quote spoils its own row only. Lines are joined only if the quote closes
//! properly and soon, and what it encloses does not look like rows.

use std::collections::VecDeque;

use crate::ari::Refusal;
use crate::ari::format::charset::CharsetEvidence;
use crate::ari::format::csv::{Cells, SEPARATORS, SHEET_MARK};
use crate::ari::format::limits::ROW_LINES_MAX;
use crate::ari::format::options::Options;
use crate::ari::format::source::{Ending, Flow, Source, partial_line};
use crate::typed;

/// The text of one row.
#[derive(Default)]
pub struct Record {
    /// From 1, as in a spreadsheet.
    pub number: u64,
    pub text: String,
    pub fault: Option<Refusal>,
    /// It has no line end, so the file may have been cut within it.
    pub is_unterminated: bool,
}

pub struct Records {
    pub source: Source,
    pub charsets: CharsetEvidence,
    /// What the last step has found.
    pub current: Record,
    /// The separator and the number of columns, once a header has shown them.
    pub shape: Option<(u8, usize)>,
    options: Options,
    /// Lines from an open quote on, of which `scanned` are known to continue it.
    held: VecDeque<Record>,
    scanned: usize,
    scanned_bytes: usize,
    /// The line breaks within cells so far.
    breaks: u64,
}

#[derive(PartialEq, Eq)]
enum Quoting {
    Open,
    Closed,
    Broken,
}

impl Records {
    pub fn new(options: Options) -> Self {
        Self {
            source: Source::new(&options),
            charsets: CharsetEvidence::default(),
            current: Record::default(),
            shape: None,
            options,
            held: VecDeque::new(),
            scanned: 0,
            scanned_bytes: 0,
            breaks: 0,
        }
    }

    pub fn step(&mut self) -> Flow<()> {
        loop {
            if self.scanned == self.held.len() {
                match self.read_line() {
                    Flow::Found(()) => {}
                    Flow::End(_) if !self.held.is_empty() => return self.release(1),
                    other => return other,
                }
                if self.held.is_empty() && !self.opens_quote() {
                    self.current.number -= self.breaks;
                    return Flow::Found(());
                }
                self.held.push_back(std::mem::take(&mut self.current));
            }
            let line = &self.held[self.scanned];
            let quoting = self.quoting(&line.text, self.scanned > 0);
            self.scanned += 1;
            self.scanned_bytes += line.text.len();
            // A workbook's quotes are never stray, so no line of it is scanned twice.
            let is_trusted = self.options.is_workbook;
            let may_join = line.fault.is_none()
                && self.scanned_bytes <= self.options.bounds.line_bytes
                && (is_trusted || self.scanned <= ROW_LINES_MAX);
            match quoting {
                Quoting::Open if may_join => {}
                Quoting::Closed if may_join && (is_trusted || !self.encloses_rows()) => {
                    return self.release(self.scanned);
                }
                _ => return self.release(1),
            }
        }
    }

    fn read_line(&mut self) -> Flow<()> {
        let (piece, ending) = match self.source.step() {
            Flow::Found(line) => line,
            Flow::Pause => return Flow::Pause,
            Flow::NeedInput => return Flow::NeedInput,
            Flow::End(end) => return Flow::End(end),
        };
        let line = &mut self.current;
        line.number = self.source.splitter.number;
        line.is_unterminated = ending != Ending::LineEnd;
        line.text.clear();
        line.fault = match self.source.bytes(piece) {
            _ if ending == Ending::Cut => Some(partial_line()),
            Ok(bytes) => self.charsets.decode(bytes, self.source.charset, &mut line.text).err(),
            Err(refusal) => Some(refusal),
        };
        Flow::Found(())
    }

    fn opens_quote(&self) -> bool {
        let text = &self.current.text;
        text.contains('"')
            && !self.options.is_line_by_line
            && !text.starts_with(SHEET_MARK)
            && self.quoting(text, false) == Quoting::Open
    }

    /// How a line ends.
    fn quoting(&self, mut rest: &str, mut is_inside: bool) -> Quoting {
        let is_separator = |symbol: char| match self.shape {
            Some((separator, _)) => symbol == char::from(separator),
            None if self.options.is_workbook => symbol == ',',
            None => SEPARATORS.contains(&symbol),
        };
        loop {
            if is_inside {
                let Some((_, after)) = rest.split_once('"') else { return Quoting::Open };
                if let Some(within) = after.strip_prefix('"') {
                    rest = within;
                    continue;
                }
                rest = after.trim_start_matches(' ');
                if !rest.is_empty() && !rest.starts_with(is_separator) {
                    return Quoting::Broken;
                }
                is_inside = false;
            } else if let Some(within) = rest.trim_start_matches(' ').strip_prefix('"') {
                rest = within;
                is_inside = true;
                continue;
            }
            let Some((_, after)) = rest.split_once(is_separator) else { return Quoting::Closed };
            rest = after;
        }
    }

    fn joined(&self, lines: usize) -> String {
        let lines: Vec<_> = self.held.iter().take(lines).map(|it| it.text.as_str()).collect();
        lines.join("\n")
    }

    /// Whether two stray quotes have paired up around values, rather than around a note.
    fn encloses_rows(&self) -> bool {
        let (separator, width) = self.shape.unwrap_or((b',', usize::MAX));
        let text = self.joined(self.scanned);
        let cells = Cells::new(&text, separator).flatten();
        let separator = char::from(separator);
        let is_short_row = |line: &str| {
            let pieces: Vec<_> = line.split(separator).collect();
            pieces.len() > 2 && pieces.iter().any(|it| !it.starts_with(' ') && typed::is_date(it))
        };
        cells.filter(|cell| cell.contains('\n')).any(|cell| {
            let is_value = |piece: &str| typed::is_number(piece) || typed::is_date(piece);
            let is_wide = cell.split(separator).count() >= width;
            cell.lines().any(is_short_row) || is_wide && cell.split([separator, '\n']).any(is_value)
        })
    }

    /// Makes one record of the first held lines. The others are looked at anew.
    fn release(&mut self, lines: usize) -> Flow<()> {
        let text = self.joined(lines);
        let first = self.held[0].number;
        let last = self.held.drain(..lines).next_back().unwrap_or_default();
        let number = first - self.breaks;
        self.breaks += last.number - first;
        self.current = Record { number, text, ..last };
        self.scanned = 0;
        self.scanned_bytes = 0;
        Flow::Found(())
    }
}
