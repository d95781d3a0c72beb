//! Finds the sheets, headers and rows of values among the records of a file.
//!
//! **Invariant:** a survey and a decoder find the same in the same file, because both use this.

use std::ops::Range;
use std::sync::Arc;

use super::caption::{Caption, looks_like_values};
use super::grid::Kind;
use super::headings::shortened;
use super::month::TitledMonth;
use super::stack::{self, Stack};
use super::table::{SheetStart, without_dates};
use super::title::Place;
use super::{Cells, Doubt, HIDDEN, HIDDEN_MARK, Reading, Role, Row, SEPARATORS, SHEET_MARK, Table};
use crate::ari::Refusal;
use crate::ari::format::Choices;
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
    stack: Stack,
    tables: usize,
    titles: usize,
    is_sheet_skipped: bool,
    has_chosen_sheet: bool,
    /// The separator of Excel's line `sep=`.
    hinted: Option<u8>,
    has_short_rows: bool,
    /// Of the current record, as in [`Row`].
    spans: Vec<Range<usize>>,
    hidden: Vec<usize>,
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
            stack: Stack::default(),
            hidden: Vec::new(),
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
                Flow::End(end) => {
                    self.settle_footers();
                    return Flow::End(end);
                }
            }
            if let Some(scanned) = self.classify() {
                return Flow::Found(scanned);
            }
        }
    }

    /// The current record, if it is below a header.
    pub fn row(&mut self) -> Option<(Row<'_>, &mut Reading)> {
        let row = Row {
            table: self.table.as_ref()?,
            number: self.records.current.number,
            text: &self.records.current.text,
            spans: &self.spans,
            hidden: &self.hidden,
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

    fn settle_footers(&mut self) {
        let table = self.table.as_deref().filter(|_| self.reading.caption.has_rows);
        self.reading.settle_titles(table.map_or(Place::Alone, Place::Below));
        self.stack.clear();
    }

    /// The cells of the current record.
    pub fn cells(&self) -> impl Iterator<Item = &str> {
        self.spans.iter().map(|span| &self.records.current.text[span.clone()])
    }

    fn note_title(&mut self) {
        let text = stack::title(&Vec::from_iter(self.cells()));
        self.reading.note_title(&text, self.sheet.as_ref(), self.records.current.number);
        if self.reading.caption.pending.len() > TITLE_ROWS_MAX + 1 {
            self.settle_footers();
        }
    }

    fn begin_sheet(&mut self, sheet: SheetStart) {
        self.settle_footers();
        let is_it = |chosen: &String| chosen.trim().eq_ignore_ascii_case(&sheet.name);
        self.is_sheet_skipped = !self.reading.sheet.as_ref().is_none_or(is_it);
        self.has_chosen_sheet |= !self.is_sheet_skipped;
        self.reading.set_caption(Caption::default());
        if self.reading.sheet.is_none()
            && self.reading.answer(&shortened(&sheet.name), &[Choices::SKIP]).is_some()
        {
            self.is_sheet_skipped = true;
        } else if !self.is_sheet_skipped {
            self.reading.note_title(&sheet.name, Some(&sheet), sheet.number);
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
        if row.table.is_grid() {
            self.kind = row.find_kind(reading);
        }
        if !self.reading.options.is_line_by_line {
            self.row()?.0.filled().next()?;
            if let Some(other) = self.other_than_values() {
                return Some(other);
            }
        }
        self.stack.clear();
        if let Some(table) =
            self.table.as_deref().filter(|_| !self.reading.caption.pending.is_empty())
        {
            self.reading.settle_titles(Place::Above(table));
        }
        self.reading.caption.has_rows = true;
        if self.reading.caption.is_skipping() {
            return Some(Scanned::Skipped);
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
            // Under a new title, the same headings may be other dates.
            let is_repeated = row.repeats_header()
                && (!row.table.is_grid() || reading.caption.pending.is_empty());
            if is_repeated
                || row.table.has_nights_across()
                    && row.next_cell(0).is_some()
                    && row.has_only_weekdays()
            {
                return Some(Scanned::Skipped);
            }
            let is_grid = !row.table.has_dated_rows();
            let separator = row.table.separator;
            self.stack.push(self.records.current.number, &self.records.current.text, &self.reading);
            let (next, caption) =
                self.stack.header(separator, self.sheet.as_ref(), &mut self.reading)?;
            // In a list, dates side by side are more likely a row that has lost its other cells.
            let is_labelled = next.known() > next.cells.len() || !next.has_nights_across();
            let (row, reading) = self.row()?;
            if next.is_header() && (is_grid || is_labelled) && !row.is_named(reading) {
                return Some(self.begin_table(next, caption));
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
        if !is_dated && row.is_title(reading) {
            self.note_title();
        } else {
            self.stack.clear();
        }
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
        self.stack.push(self.records.current.number, &text, &self.reading);
        for separator in others.chain(*b",") {
            if self.split(separator).is_ok() {
                tables.extend(self.stack.header(separator, self.sheet.as_ref(), &mut self.reading));
            }
        }
        let best = tables
            .into_iter()
            .max_by_key(|(it, _)| (it.is_header(), likeness(it), it.headings.len()));
        if best.as_ref().is_none_or(|(table, _)| self.split(table.separator).is_err()) {
            self.spans = Vec::from_iter(Some(0..text.len()));
        }
        match best {
            Some((table, caption)) if table.is_header() => Some(self.begin_table(table, caption)),
            other => Some(self.title(other.map(|(table, _)| table), text)),
        }
    }

    fn title(&mut self, table: Option<Table>, text: String) -> Scanned {
        let start = self.sheet.as_ref().map_or(0, |sheet| sheet.number);
        let is_values = looks_like_values(&text);
        self.note_title();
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
        let has_prices = table.as_ref().is_some_and(|it| stack::has_amount(&it.headings));
        if is_better && !is_values && !(has_prices && self.candidate.is_some()) {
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

    fn begin_table(&mut self, table: Table, caption: Caption) -> Scanned {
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
        self.reading.set_caption(caption);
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
            let detail = "No row is a header. Name the columns above the values, as in `Room Type, From, To, Rate`.";
            Refusal::new("csv.missing_header", "/room_type", detail).in_column(1)
        };
        let Some((table, _)) = &self.candidate else {
            return Scanned::Refused(1, if self.titles == 0 { empty() } else { missing() });
        };
        let refusal = table
            .first_unknown()
            .or_else(|| table.missing(&self.reading.caption.scope))
            .or_else(|| table.fault.clone());
        let mut refusal = refusal.unwrap_or_else(missing);
        Scanned::Refused(table.place(table.number, &mut refusal), refusal)
    }

    fn split(&mut self, separator: u8) -> Result<(), Refusal> {
        let text = self.records.current.text.as_str();
        self.spans.clear();
        self.hidden.clear();
        for cell in Cells::new(text, separator) {
            let mut cell =
                cell.map_err(|quote| Refusal::from(quote).in_column(self.spans.len() + 1))?;
            if self.reading.options.is_workbook
                && let Some(hidden) = cell.strip_prefix(HIDDEN_MARK)
            {
                cell = hidden.trim_ascii();
                match self.reading.answer(HIDDEN, Doubt::IGNORE_OR_SKIP) {
                    // Without its label, a visible value would apply to more.
                    Some(Role::Skipped)
                        if self.table.as_ref().is_some_and(|it| it.is_value(self.spans.len())) =>
                    {
                        cell = &cell[..0];
                    }
                    Some(_) => {}
                    None => self.hidden.push(self.spans.len()),
                }
            }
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
