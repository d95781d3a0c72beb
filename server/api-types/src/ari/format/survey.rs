//! A first pass over a stored file, for what only the whole of it shows.
//!
//! **Invariant:** after a survey has succeeded, the decoder either reads the file to its end or
//! refuses it before its first line.

mod columns;
mod overlap;
mod preview;

use std::sync::Arc;

use bytes::Bytes;
use holdfast_engine::money::iso4217;

use self::columns::Columns;
use self::overlap::Overlaps;
use self::preview::Preview;
use crate::ari::format::choices::{Choices, Context};
use crate::ari::format::csv::{
    Column, Doubt, HIDDEN, NUMBERS, REPEATED, Reading, Role, Row, Scanned, Scanner, Table, WEEKEND,
    date_range, shortened,
};
use crate::ari::format::limits::{QUESTIONS_LISTED_MAX, SHEETS_LISTED_MAX, SKIPPED_LISTED_MAX};
use crate::ari::format::options::{Format, Options};
use crate::ari::format::source::Flow;
use crate::ari::{PriceUnit, Refusal};
use crate::import::{Question, SheetView, SkippedRow, Understood};
use crate::typed::{self, DateEvidence, MarkEvidence, Period};

/// Checks a file's size and compression. Of a table it also settles the encoding, the order of
/// dates, the decimal mark, and what the columns mean.
pub struct Survey {
    scanner: Box<Scanner>,
    /// As it was before the first row.
    declared: Box<Reading>,
    /// The last header, and whether a row below it was seen.
    table: Option<(Arc<Table>, bool)>,
    evidence: Box<Evidence>,
    understood: Understood,
}

#[derive(Default)]
struct Evidence {
    dates: DateEvidence,
    marks: MarkEvidence,
    columns: Columns,
    overlaps: Overlaps,
    preview: Preview,
    has_signs: bool,
}

#[derive(Debug)]
pub enum SurveyStep {
    /// A turn's work is done: let other work run, then go on.
    Pause,
    /// Call [`Survey::push`] or [`Survey::finish`].
    NeedInput,
    End(Surveyed),
}

/// How to decode a file.
#[derive(Clone)]
pub struct Surveyed {
    pub(super) reading: Box<Reading>,
    /// A fault of a header or a column, with its row. The decoder reports it as a line.
    pub(super) refused: Option<(u64, Refusal)>,
}

impl std::fmt::Debug for Surveyed {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("Surveyed").field(&self.reading.options).field(&self.refused).finish()
    }
}

impl Survey {
    pub fn new(options: Options, choices: &Choices, context: Context) -> Self {
        let mut reading = Reading::new(options, choices, context);
        reading.has_survey = true;
        Self {
            scanner: Box::new(Scanner::new(reading.clone())),
            declared: Box::new(reading),
            table: None,
            evidence: Box::default(),
            understood: Understood::default(),
        }
    }

    pub fn push(&mut self, bytes: Bytes) {
        self.scanner.records.source.inflate.push(bytes);
    }

    /// The input is complete.
    pub fn finish(&mut self) {
        self.scanner.records.source.inflate.finish();
    }

    /// What it has found so far, also after it has refused the file.
    pub fn understood(&self) -> Understood {
        let options = &self.declared.options;
        let records = &self.scanner.records;
        let charset = records.source.charset.unwrap_or_else(|| records.charsets.shown());
        let candidate = self.scanner.candidate.as_ref().map(|(table, _)| table.separator);
        let separator = records.shape.map(|(separator, _)| separator).or(candidate);
        let is_text = !options.is_workbook;
        let Reading { doubts, answered, .. } = &self.scanner.reading;
        let (questions, warnings): (Vec<_>, Vec<_>) =
            doubts.iter().partition(|it| it.is_question());
        let answered =
            answered.iter().filter(|(it, _)| questions.iter().all(|open| open.subject != **it));
        let answered = answered
            .take(QUESTIONS_LISTED_MAX)
            .map(|(subject, answer)| as_answered(subject, answer));
        Understood {
            questions: questions.iter().map(|it| it.as_question()).chain(answered).collect(),
            warnings: warnings.iter().map(|it| it.as_warning()).collect(),
            preview: self.evidence.preview.rows.clone(),
            charset: is_text.then_some(charset),
            separator: separator.filter(|_| is_text).map(|it| char::from(it).to_string()),
            dates: self.evidence.dates.settle(options.dates).unwrap_or(options.dates),
            decimal: self.evidence.marks.settle(options.decimal).unwrap_or(options.decimal),
            columns: self.evidence.columns.listed.clone(),
            ..self.understood.clone()
        }
    }

    /// An error refuses the whole file.
    pub fn step(&mut self) -> Result<SurveyStep, Refusal> {
        loop {
            let flow = if self.declared.options.format == Format::Csv {
                self.scanner.step()
            } else {
                match self.scanner.records.source.step() {
                    Flow::Found(_) => continue,
                    Flow::Pause => Flow::Pause,
                    Flow::NeedInput => Flow::NeedInput,
                    Flow::End(end) => Flow::End(end),
                }
            };
            if let Flow::Found(scanned) = &flow {
                self.evidence.preview.note(scanned, &mut self.scanner);
            }
            match flow {
                Flow::Found(Scanned::Row) => self.note_row(),
                Flow::Found(Scanned::Skipped) => self.note_skipped(),
                Flow::Found(Scanned::Sheet) => self.note_sheet(),
                Flow::Found(Scanned::Header(table)) => self.table = Some((table, false)),
                Flow::Found(Scanned::Refused(row, refusal)) => {
                    return self.end(Some((row, refusal)));
                }
                Flow::Pause => return Ok(SurveyStep::Pause),
                Flow::NeedInput => return Ok(SurveyStep::NeedInput),
                Flow::End(end) => return end.and_then(|()| self.end(None)),
            }
        }
    }

    fn note_sheet(&mut self) {
        let sheets = &mut self.understood.sheets;
        if let Some(sheet) =
            self.scanner.sheet.as_ref().filter(|_| sheets.len() < SHEETS_LISTED_MAX)
        {
            sheets.push(SheetView { name: shortened(&sheet.name), is_read: false });
        }
    }

    fn note_skipped(&mut self) {
        self.understood.skipped_count += 1;
        if self.understood.skipped_rows.len() < SKIPPED_LISTED_MAX {
            let text = self.scanner.records.current.text.trim_matches([',', ';', '\t', '|']);
            self.understood.skipped_rows.push(SkippedRow {
                sheet: self.scanner.sheet.as_ref().map(|sheet| shortened(&sheet.name)),
                row: self.scanner.row_number(),
                text: shortened(text),
            });
        }
    }

    /// A header counts once it has a row: without one it may have been a title.
    fn note_table(&mut self, table: &Table) {
        let start = table.sheet.as_ref().map_or(0, |sheet| sheet.number);
        if self.understood.header_row.is_none() && table.sheet.is_none() {
            self.evidence.marks = MarkEvidence::with_separator(table.separator);
        }
        self.understood.header_row.get_or_insert(table.number - start);
        self.understood.is_grid |= table.is_grid();
        if let Some(sheet) = &table.sheet {
            let name = shortened(&sheet.name);
            let listed = self.understood.sheets.iter_mut().filter(|it| it.name == name);
            listed.for_each(|it| it.is_read = true);
        }
        for label in table.labels.values() {
            self.evidence.note_periods(table.number - start, &label.scope.periods);
        }
        let reading = &mut self.scanner.reading;
        if let Some(fault) = table.missing(&reading.caption.scope) {
            self.evidence.columns.refuse(table, table.number, fault);
            if let Some(sheet) = table.sheet.as_ref().filter(|_| self.understood.sheets.len() > 1) {
                reading.doubt(sheet.question().at(Some(sheet), table.number));
            }
        }
        self.evidence.columns.begin(table, reading);
    }

    fn note_row(&mut self) {
        if let Some((table, has_rows @ false)) = &mut self.table {
            *has_rows = true;
            let table = Arc::clone(table);
            self.note_table(&table);
            if let Some((row, reading)) = self.scanner.row() {
                let asides =
                    table.remarks.iter().chain(&table.cells).filter(|at| row.cell(**at).is_empty());
                asides.for_each(|at| reading.note_aside(&table, *at));
            }
        }
        let number = self.scanner.row_number();
        let Some((row, reading)) = self.scanner.row().filter(|(row, _)| row.fault.is_none()) else {
            return;
        };
        self.evidence.columns.note(&row, reading);
        for &at in &row.table.fields {
            self.evidence.note_cell(number, &row, at, row.table.roles[at], reading);
        }
        for at in std::iter::successors(row.next_cell(0), |at| row.next_cell(at + 1)) {
            match row.role_of_cell(at, reading) {
                Ok(role) => {
                    self.evidence.note_cell(number, &row, at, role, reading);
                }
                Err(refusal) if row.kind.is_none() && !row.table.has_nights_across() => {
                    let doubt = Doubt {
                        subject: NUMBERS.to_owned(),
                        answers: Role::NUMBERS,
                        row: 0,
                        refusal,
                    };
                    return reading.doubt(doubt.at(row.table.sheet.as_ref(), row.number));
                }
                Err(question) => return self.evidence.columns.ask_about_grid(&row, at, question),
            }
        }
        if !row.table.has_dated_rows() && !row.table.has_part("date") {
            self.evidence.note_periods(number, &reading.caption.scope.periods);
        }
        self.evidence.overlaps.note(&row, reading);
    }

    fn end(&mut self, refused: Option<(u64, Refusal)>) -> Result<SurveyStep, Refusal> {
        if let Some((table, below)) = self.scanner.candidate.as_ref().filter(|_| refused.is_some())
        {
            self.evidence.columns.list_candidate(table, below);
        } else if let Some((table, _)) = self.table.clone()
            && self.understood.header_row.is_none()
            && !self.scanner.reading.caption.is_skipping()
        {
            self.note_table(&table);
        }
        let mut reading = self.declared.clone();
        let options = &mut reading.options;
        // A job that has begun must go on, so what contradicts itself is left to each row.
        let is_lenient = options.is_line_by_line;
        let records = &self.scanner.records;
        let charset = records.source.charset.unwrap_or_else(|| records.charsets.shown());
        match records.charsets.check(charset) {
            Ok(()) => options.charset = Some(charset),
            Err(_) if is_lenient => {}
            Err(refusal) => return Err(refusal),
        }
        let mut refused = refused.or_else(|| self.evidence.columns.refused());
        if refused.is_none() {
            options.dates = self.evidence.dates.settle(options.dates)?;
            match self.evidence.marks.settle(options.decimal) {
                Ok(mark) => options.decimal = mark,
                Err(_) if is_lenient => {}
                Err(refusal) => return Err(refusal),
            }
            let found = &mut self.scanner.reading;
            let checked = self.evidence.overlaps.check(options.dates, found);
            let question = found.doubts.iter().find(|it| it.is_question());
            refused = question.map(|it| (it.row, it.refusal.clone()));
            if refused.is_none() {
                checked?;
            }
        }
        reading.doubts.clone_from(&self.scanner.reading.doubts);
        reading.prices.has_signs = self.evidence.has_signs;
        Ok(SurveyStep::End(Surveyed { reading, refused }))
    }
}

fn as_answered(subject: &str, answer: &str) -> Question {
    let answers = match subject {
        WEEKEND if Role::named(answer).is_none_or(|it| matches!(it, Role::Weekday(_))) => {
            Doubt::weekend().answers
        }
        NUMBERS => Role::NUMBERS,
        HIDDEN => Doubt::IGNORE_OR_SKIP,
        REPEATED => Doubt::IGNORE,
        _ => Doubt::ANY,
    };
    let answers = answers.iter().map(|it| (*it).to_owned()).collect();
    Question { subject: subject.to_owned(), answers, answer: Some(shortened(answer)), cause: None }
}

impl Evidence {
    fn note_periods(&mut self, number: u64, periods: &[Period]) {
        periods.iter().flat_map(|it| &it.ends).for_each(|end| self.dates.note(number, end));
    }

    fn note_cell(
        &mut self,
        number: u64,
        row: &Row<'_>,
        at: usize,
        role: Role,
        reading: &mut Reading,
    ) {
        let text = row.cell(at);
        match role {
            _ if text.bytes().all(|byte| byte.is_ascii_digit()) => {}
            Role::Date | Role::Label if let Ok(Some(label)) = row.label_in(at, reading) => {
                self.note_periods(number, &label.scope.periods);
            }
            Role::Date => date_range(text).into_iter().for_each(|it| self.dates.note(number, it)),
            _ if role.is_date() => self.dates.note(number, text),
            Role::Field(column) if column.unit() == Some(PriceUnit::Major) => {
                self.has_signs |= typed::is_signed(text);
                let Some(decimals) = row.currency(reading).ok().and_then(iso4217::exponent) else {
                    return;
                };
                for price in text.split('|') {
                    let price = price.split_once('=').map_or(price, |(_, price)| price);
                    self.marks.note(number, price, decimals);
                }
            }
            Role::Field(Column::Allotment | Column::AllotmentDelta | Column::Available) => {
                self.marks.note(number, text, 0);
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::ari::DateOrder;

    use super::*;
    use crate::ari::format::decoder::tests::compress;
    use crate::ari::format::{Bounds, Encoding};

    fn survey(options: Options, file: &[u8]) -> Result<Option<DateOrder>, String> {
        let mut survey = Survey::new(options, &Choices::default(), Context::default());
        let mut pieces = file.chunks(7);
        loop {
            match survey.step().map_err(|why| why.code)? {
                SurveyStep::Pause => {}
                SurveyStep::NeedInput => match pieces.next() {
                    Some(piece) => survey.push(piece.to_vec().into()),
                    None => survey.finish(),
                },
                SurveyStep::End(_) => return Ok(survey.understood().dates),
            }
        }
    }

    #[test]
    fn the_order_of_dates_is_that_of_the_whole_file() {
        let dmy = Some(DateOrder::Dmy);
        let mdy = Some(DateOrder::Mdy);
        for (rows, dates, wanted) in [
            ("4/2/2027,4/5/2027|4/13/2027,4/13/2027", None, Ok(mdy)),
            ("4/2/2027,13.5.2027", None, Ok(dmy)),
            ("4/2/27,4/13/27", None, Ok(mdy)),
            ("4/2/2027,4/5/2027", mdy, Ok(mdy)),
            ("2027-04-13,2027/4/13|4/4/2027,13-Apr-2027|31/2/2027,soon", None, Ok(None)),
            ("4/2/2027,4/5/2027|2027-04-13,13-Apr-2027", None, Err("date.ambiguous")),
            ("28/04/27,29/04/27", None, Err("date.ambiguous")),
            ("4/2/2027,4/5/2027|4/13/2027,4/13/2027", dmy, Err("date.order_conflict")),
            ("4/2/27,28/04/27", mdy, Err("date.order_conflict")),
            ("13/4/2027,13/4/2027|4/13/2027,4/13/2027", None, Err("date.order_conflict")),
        ] {
            let file = format!("sep=,\r\nroom_type,from,to\r\nx,{}", rows.replace('|', "\r\nx,"));
            let options = Options { format: Format::Csv, dates, ..Options::default() };
            assert_eq!(survey(options, file.as_bytes()), wanted.map_err(str::to_owned), "{rows}");
        }
    }

    #[test]
    fn a_file_that_inflates_past_its_limit_is_refused() {
        let text = "{}\n".repeat(100);
        for encoding in [Encoding::Gzip, Encoding::Zstd] {
            for (stream_bytes, wanted) in [(300, Ok(None)), (299, Err("request.too_large"))] {
                let bounds = Bounds { stream_bytes, ..Bounds::default() };
                let options = Options { encoding, bounds, ..Options::default() };
                let found = survey(options, &compress(encoding, &text));
                assert_eq!(found, wanted.map_err(str::to_owned));
            }
        }
    }
}
