//! Finds the sheets, headers and rows of values among the records of a file.
//!
//! **Invariant:** a survey and a decoder find the same in the same file, because both use this.

use std::ops::Range;
use std::sync::Arc;

use super::caption::{Caption, looks_like_values};
use super::grid::Kind;
use super::headings::shortened;
use super::month::TitledMonth;
use super::table::{SheetStart, without_dates};
use super::{Across, Cells, Column, Reading, Row, SEPARATORS, SHEET_MARK, Table};
use crate::ari::Refusal;
use crate::ari::format::limits::{TABLES_MAX, TITLE_ROWS_MAX};
use crate::ari::format::records::Records;
use crate::ari::format::source::Flow;
use crate::{message, typed};

/// What a record is.
pub enum Scanned {
    Sheet,
    Header(Arc<Table>),
    /// [`Scanner::row`] has it.
    Row,
    Skipped,
    /// The file cannot be read beyond this row of its sheet.
    Refused(u64, Refusal),
}

pub struct Scanner {
    pub records: Records,
    pub reading: Reading,
    pub sheet: Option<SheetStart>,
    /// The row that is most like a header without being one, and the text of the row below it.
    pub candidate: Option<(Table, String)>,
    table: Option<Arc<Table>>,
    tables: usize,
    titles: usize,
    is_sheet_skipped: bool,
    has_chosen_sheet: bool,
    /// The separator of Excel's line `sep=`.
    hinted: Option<u8>,
    has_short_rows: bool,
    /// Of the current record, as in [`Row`].
    spans: Vec<Range<usize>>,
    kind: Option<Kind>,
    fault: Option<Refusal>,
}

impl Scanner {
    pub fn new(reading: Reading) -> Self {
        Self {
            records: Records::new(reading.options),
            reading,
            sheet: None,
            candidate: None,
            table: None,
            tables: 0,
            titles: 0,
            is_sheet_skipped: false,
            has_chosen_sheet: false,
            hinted: None,
            has_short_rows: false,
            spans: Vec::new(),
            kind: None,
            fault: None,
        }
    }

    pub fn step(&mut self) -> Flow<Scanned> {
        loop {
            match self.records.step() {
                Flow::Found(()) => {}
                Flow::Pause => return Flow::Pause,
                Flow::NeedInput => return Flow::NeedInput,
                Flow::End(Ok(())) if self.tables == 0 => return Flow::Found(self.no_header()),
                Flow::End(end) => return Flow::End(end),
            }
            if let Some(scanned) = self.classify() {
                return Flow::Found(scanned);
            }
        }
    }

    /// The current record, if it is below a header.
    pub fn row(&mut self) -> Option<(Row<'_>, &mut Reading)> {
        let row = Row {
            table: self.table.as_deref()?,
            number: self.records.current.number,
            text: &self.records.current.text,
            spans: &self.spans,
            kind: self.kind,
            fault: self.fault.as_ref(),
        };
        Some((row, &mut self.reading))
    }

    /// The current record's row in its sheet.
    pub fn row_number(&self) -> u64 {
        self.records.current.number - self.sheet.as_ref().map_or(0, |sheet| sheet.number)
    }

    /// `None` for a record that is of no interest.
    fn classify(&mut self) -> Option<Scanned> {
        let record = &self.records.current;
        if self.reading.options.is_workbook
            && let Some(name) = record.text.strip_prefix(SHEET_MARK)
        {
            self.begin_sheet(SheetStart { name: name.trim().to_owned(), number: record.number });
            return Some(Scanned::Sheet);
        }
        if self.is_sheet_skipped {
            return None;
        }
        match self.table.as_ref().map(|table| table.separator) {
            Some(separator) => self.below_header(separator),
            None => self.above_header(),
        }
    }

    fn begin_sheet(&mut self, sheet: SheetStart) {
        let is_it = |chosen: &String| chosen.trim().eq_ignore_ascii_case(&sheet.name);
        self.is_sheet_skipped = !self.reading.sheet.as_ref().is_none_or(is_it);
        self.has_chosen_sheet |= !self.is_sheet_skipped;
        self.reading.caption = Caption::default();
        // A room type's name says nothing about the values.
        if !self.reading.is_room_type(&sheet.name) {
            self.reading.note_title(&sheet.name);
        }
        self.sheet = Some(sheet);
        self.table = None;
        self.titles = 0;
    }

    fn below_header(&mut self, separator: u8) -> Option<Scanned> {
        self.kind = None;
        let split = self.split(separator);
        self.fault = self.records.current.fault.take().or(split.err());
        if self.fault.is_some() {
            return Some(Scanned::Row);
        }
        let (row, reading) = self.row()?;
        if row.table.across.is_some() {
            self.kind = row.find_kind(reading);
        }
        if !self.reading.options.is_line_by_line {
            self.row()?.0.filled().next()?;
            if let Some(other) = self.other_than_values() {
                return Some(other);
            }
        }
        let may_be_cut = self.records.current.is_unterminated && !self.has_short_rows;
        let (row, reading) = self.row()?;
        let is_short = row.spans.len() < row.table.roles.len();
        self.fault = row.check_shape(may_be_cut, reading).err();
        self.has_short_rows |= is_short;
        Some(Scanned::Row)
    }

    /// What a record below a header is, unless it is a row of values.
    fn other_than_values(&mut self) -> Option<Scanned> {
        let (row, reading) = self.row()?;
        let is_dated = row.has_values_for_sure();
        let is_foreign_header = row.is_foreign_header(reading);
        if !is_dated || is_foreign_header {
            if row.repeats_header() {
                return Some(Scanned::Skipped);
            }
            let is_grid = row.table.across == Some(Across::Dates);
            let separator = row.table.separator;
            let next = self.read_table(separator);
            // In a list, dates side by side are more likely a row that has lost its other cells.
            let is_labelled = next.known() > next.cells.len();
            if next.is_header() && (is_grid || is_labelled) {
                return Some(self.begin_table(next));
            }
        }
        let (row, reading) = self.row()?;
        if is_foreign_header {
            let mut refusal = without_dates();
            return Some(Scanned::Refused(row.table.place(row.number, &mut refusal), refusal));
        }
        if !row.is_skipped(is_dated, reading) {
            return None;
        }
        if row.filled().nth(1).is_none() && !reading.is_room_type(row.cell(row.filled().next()?)) {
            reading.note_title(row.text);
        }
        // A row of units below the header.
        let unit = typed::currency(row.field(Column::Price));
        reading.caption.currency = unit.or(reading.caption.currency);
        Some(Scanned::Skipped)
    }

    fn above_header(&mut self) -> Option<Scanned> {
        if let Some(fault) = self.records.current.fault.take() {
            return Some(Scanned::Refused(self.row_number(), fault));
        }
        let text = self.records.current.text.clone();
        if let Some(hint) = text.trim_start_matches('"').strip_prefix("sep=") {
            self.hinted = hint.bytes().next().filter(u8::is_ascii_punctuation);
            return None;
        }
        text.find(|it: char| !matches!(it, '"' | ' ') && !SEPARATORS.contains(&it))?;
        // Of equally good separators the last one counts.
        let is_text = !self.reading.options.is_workbook;
        let others = self.hinted.into_iter().chain(*b"|\t;").filter(|_| is_text);
        let mut tables = Vec::new();
        for separator in others.chain(*b",") {
            if self.split(separator).is_ok() {
                tables.push(self.read_table(separator));
            }
        }
        let best = tables.into_iter().max_by_key(|it| (it.is_header(), likeness(it)));
        match best {
            Some(table) if table.is_header() => Some(self.begin_table(table)),
            other => Some(self.title(other, text)),
        }
    }

    fn title(&mut self, table: Option<Table>, text: String) -> Scanned {
        let start = self.sheet.as_ref().map_or(0, |sheet| sheet.number);
        let is_values = looks_like_values(&text);
        self.reading.note_title(&text);
        self.titles += 1;
        let mut is_better = true;
        if let Some((best, below)) = &mut self.candidate {
            let is_near = best.number > start;
            let is_attempt = is_near && best.known() >= 2 && best.is_about_rooms();
            if is_near && below.is_empty() {
                *below = text;
            }
            if is_attempt && is_values {
                return self.no_header();
            }
            let is_rival =
                |it: &Table| likeness(it) > likeness(best) || !is_near && it.known() >= 2;
            is_better = table.as_ref().is_some_and(is_rival);
        }
        if is_better && !is_values {
            self.candidate = table.map(|table| (table, String::new()));
        }
        if self.titles > TITLE_ROWS_MAX {
            if !self.reading.options.is_workbook {
                return self.no_header();
            }
            self.is_sheet_skipped = true;
        }
        Scanned::Skipped
    }

    fn begin_table(&mut self, table: Table) -> Scanned {
        self.tables += 1;
        if self.tables > TABLES_MAX {
            let detail = message!("A file has at most {most} headers.", most = TABLES_MAX);
            return Scanned::Refused(
                self.row_number(),
                Refusal::new("request.too_large", "", detail),
            );
        }
        self.records.shape = Some((table.separator, table.roles.len()));
        self.candidate = None;
        self.reading.caption.month = TitledMonth::default();
        let table = Arc::new(table);
        self.table = Some(Arc::clone(&table));
        Scanned::Header(table)
    }

    fn no_header(&self) -> Scanned {
        if let (Some(name), false) = (&self.reading.sheet, self.has_chosen_sheet) {
            let detail = message!("The workbook has no sheet `{name}`.", name = shortened(name));
            return Scanned::Refused(1, Refusal::new("csv.unknown_sheet", "", detail));
        }
        let empty = || {
            let detail = "The file is empty; its first row must name the columns.";
            Refusal::new("csv.empty", "", detail).in_column(1)
        };
        let missing = || {
            let detail = message!("The header lacks the column `{name}`.", name = "room_type");
            Refusal::new("csv.missing_header", "/room_type", detail).in_column(1)
        };
        let Some((table, _)) = &self.candidate else {
            return Scanned::Refused(1, if self.titles == 0 { empty() } else { missing() });
        };
        let refusal = table.first_unknown().or_else(|| table.fault.clone());
        let mut refusal = refusal.unwrap_or_else(missing);
        Scanned::Refused(table.place(table.number, &mut refusal), refusal)
    }

    /// The current record as a header.
    fn read_table(&mut self, separator: u8) -> Table {
        let record = &self.records.current;
        let mut cells: Vec<_> = self.spans.iter().map(|span| &record.text[span.clone()]).collect();
        let dates = self.reading.caption.month.dates(&cells);
        for (cell, date) in cells.iter_mut().zip(&dates) {
            if let Some(date) = date {
                *cell = date.as_str();
            }
        }
        Table::read(&cells, separator, record.number, self.sheet.clone(), &mut self.reading)
    }

    fn split(&mut self, separator: u8) -> Result<(), Refusal> {
        let text = self.records.current.text.as_str();
        self.spans.clear();
        for cell in Cells::new(text, separator) {
            let cell =
                cell.map_err(|quote| Refusal::from(quote).in_column(self.spans.len() + 1))?;
            let start = cell.as_ptr().addr() - text.as_ptr().addr();
            let is_invisible = cell.bytes().next().is_some_and(|byte| !byte.is_ascii())
                && typed::plain(cell).is_empty();
            self.spans.push(start..if is_invisible { start } else { start + cell.len() });
        }
        Ok(())
    }
}

/// How much a row is like a header.
fn likeness(table: &Table) -> (usize, usize) {
    (table.known(), table.headings.iter().filter(|it| !it.is_empty()).count())
}
