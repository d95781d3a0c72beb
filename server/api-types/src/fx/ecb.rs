//! The CSV files in which the European Central Bank publishes the reference rates of the euro.
//!
//! ```text
//! Date, USD, THB,                        Date,USD,CYP,THB,
//! 30 October 2026, 1.1172, 37.683,       2026-10-30,1.1172,N/A,37.683,
//! ```
//!
//! These are `eurofxref.csv` and `eurofxref-hist.csv`, also after a spreadsheet has saved them.
//! **Invariant:** a file that was cut within a line is refused, because each line ends with a comma
//! or a line break. No rate of a current currency is dropped.

use holdfast_engine::money::fx::{Rate, Rates};
use holdfast_engine::money::{Currency, iso4217};
use http::StatusCode;

use super::{RATE_DECIMALS, typed_rate};
use crate::ari::DateOrder;
use crate::language::Message;
use crate::limits::FX_RATES_MAX;
use crate::message;
use crate::problem::Problem;
use crate::saved_text::SavedText;
use crate::typed::{self, DateEvidence, DecimalMark, MarkEvidence};

const EURO: Currency = Currency(*b"EUR");

/// Currencies that the history has columns for, although they no longer exist.
const WITHDRAWN: [&str; 11] =
    ["BGN", "CYP", "EEK", "HRK", "LTL", "LVL", "MTL", "ROL", "SIT", "SKK", "TRL"];

/// One line of the file.
struct Row<'a> {
    line: u64,
    /// Without quotes and spaces, and without the empty cells at the end.
    cells: Vec<&'a str>,
    /// The number of cells, including the empty ones.
    width: usize,
    has_line_end: bool,
}

impl<'a> Row<'a> {
    fn of(line: u64, text: &'a str, separator: u8) -> Self {
        let mut is_quoted = false;
        let cells = text.split(|symbol: char| {
            is_quoted ^= symbol == '"';
            !is_quoted && symbol == char::from(separator)
        });
        let mut cells: Vec<&str> = cells.map(|it| it.trim().trim_matches('"').trim()).collect();
        let width = cells.len();
        cells.truncate(cells.iter().rposition(|cell| !cell.is_empty()).map_or(0, |last| last + 1));
        Self { line, cells, width, has_line_end: text.ends_with('\n') }
    }
}

/// How the whole file writes dates and rates. Where that is unknown, a cell needs one reading.
#[derive(Clone, Copy)]
struct Notation {
    order: Option<DateOrder>,
    mark: Option<DecimalMark>,
}

impl Notation {
    fn of<'a>(rows: impl Iterator<Item = Row<'a>>, separator: u8) -> Self {
        let mut dates = DateEvidence::default();
        let mut marks = MarkEvidence::with_separator(separator);
        let mut has_dots = false;
        for row in rows {
            let Some((date, rates)) = row.cells.split_first() else { continue };
            dates.note(row.line, date);
            has_dots |= date.matches('.').count() == 2;
            for rate in rates {
                marks.note(row.line, rate, RATE_DECIMALS);
            }
        }
        // Spreadsheets that write a date with dots do not begin it with the month.
        let order = dates.settle(has_dots.then_some(DateOrder::Dmy)).ok().flatten();
        Self { order, mark: marks.settle(None).ok().flatten() }
    }

    fn rate(self, cell: &str) -> Option<Rate> {
        // Among decimal commas, `37.683` may be a rate that the spreadsheet has left as text.
        let may_be_text =
            self.mark == Some(DecimalMark::Comma) && cell.contains('.') && !cell.contains(',');
        typed_rate(cell, self.mark).filter(|_| !may_be_text)
    }
}

/// The rates of the newest day in a file, sorted by currency and without a version. Currencies
/// without a rate on that day are left out, and so are withdrawn ones. Case does not matter.
pub fn read(file: &[u8]) -> Result<Rates, Problem> {
    let SavedText { mut text, separator } = SavedText::of(file);
    text.make_ascii_uppercase();
    let rows = (1..).zip(text.split_inclusive('\n'));
    let rows = rows.map(|(number, line)| Row::of(number, line, separator));
    let mut rows = rows.filter(|row| !row.cells.is_empty());
    let header = rows.next().ok_or_else(no_header)?;
    let ["DATE", codes @ ..] = &header.cells[..] else { return Err(no_header()) };
    let is_new = |(at, code): (usize, &&str)| !codes[..at].contains(code);
    if codes.len() > FX_RATES_MAX || !codes.iter().enumerate().all(is_new) {
        return Err(no_header());
    }
    let notation = Notation::of(rows.clone(), separator);
    let mut newest: Option<Rates> = None;
    for row in rows {
        let line = row.line;
        let is_cut = !row.has_line_end && row.width < header.width;
        if is_cut || row.width <= codes.len() || row.cells.len() > header.cells.len() {
            let detail = message!("Line {line} has more or fewer cells than the header.", line);
            return Err(refused(detail));
        }
        let day = day_of(&row, codes, notation)?;
        if newest.as_ref().is_some_and(|it| it.date == day.date && it.rates != day.rates) {
            return Err(refused(message!("Line {line} repeats a day with other rates.", line)));
        }
        if newest.as_ref().is_none_or(|newest| newest.date < day.date) {
            newest = Some(day);
        }
    }
    let none = || refused("The file has no rates; send the whole of `eurofxref.csv`.");
    newest.filter(|day| !day.rates.is_empty()).ok_or_else(none)
}

fn day_of(row: &Row<'_>, codes: &[&str], notation: Notation) -> Result<Rates, Problem> {
    let line = row.line;
    let mut cells = row.cells.iter().copied().chain(std::iter::repeat(""));
    let date =
        typed::date(cells.next().unwrap_or_default(), notation.order).map_err(|refusal| {
            refused(if refusal.code == "date.ambiguous" {
                message!(
                    "The date in line {line} can be read in two ways; write it like 2027-01-31.",
                    line
                )
            } else {
                message!("Line {line} does not begin with a date.", line)
            })
        })?;
    let mut rates = Vec::new();
    for (column, (&code, cell)) in (2_usize..).zip(codes.iter().zip(cells)) {
        let wrong = || refused(message!("Line {line} has no valid rate for {code}.", line, code));
        match iso4217::find(code) {
            _ if cell == "N/A" || cell == "#N/A" => {}
            // Any other rate of the euro shows that the file has another base currency.
            Some(EURO) if notation.rate(cell) == Some(Rate::ONE) => {}
            Some(EURO) => return Err(wrong()),
            Some(currency) => rates.push((currency, notation.rate(cell).ok_or_else(wrong)?)),
            None if cell.is_empty() || WITHDRAWN.contains(&code) => {}
            None => {
                let detail =
                    message!("Column {column} has a rate, but no known currency code.", column);
                return Err(refused(detail));
            }
        }
    }
    rates.sort_unstable_by_key(|(currency, _)| currency.0);
    Ok(Rates { version: 0, date, source: "ECB".to_owned(), base: EURO, rates })
}

fn no_header() -> Problem {
    let detail = "The file must begin with `Date` and the codes of currencies, each once. Unpack \
        the ECB's ZIP file first.";
    refused(detail)
}

fn refused(detail: impl Into<Message>) -> Problem {
    Problem::new(StatusCode::UNPROCESSABLE_ENTITY, "fx.file", detail).of_request()
}

#[cfg(test)]
mod tests {
    use super::*;

    const PUBLISHED: &str = "Date, USD, IDR, THB, \n05 October 2026, 1.1172, 20275.17, 37.683, \n";

    #[test]
    fn a_file_that_a_spreadsheet_has_saved_has_the_published_rates() {
        let wanted = read(PUBLISHED.as_bytes()).unwrap();
        for text in [
            "Date, USD, IDR, THB, \r\n5-Oct-26,1.1172,20275.17,37.683,\r\n",
            "Date,USD,IDR,THB\n2026-10-05 00:00:00,1.1172,\"20,275.17\",37.683",
            "Date,USD,IDR,THB,\r5 ต.ค. 2569,1.1172,20275.17,37.683\r,,,,\r",
            "sep=;\nDate;USD;IDR;THB;;\n05.10.26;1,1172;20.275,17;37,683;;\n",
            "\"Date\",\" USD\",\" IDR\",\" THB\"\n05.10.2026,\"1,1172\",\"20275,17\",\"37,683\"\n",
            "Date\tUSD\tIDR\tTHB\n10/5/2026\t1.1172\t20275.17\t37.683\n9/30/2026\t1\t2\t3\n",
            "\"Date, USD, IDR, THB, \"\n\"05 October 2026, 1.1172, 20275.17, 37.683, \"\n",
        ] {
            let marked = format!("\u{feff}{text}");
            let little: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
            let big: Vec<u8> = text.encode_utf16().flat_map(u16::to_be_bytes).collect();
            for file in [text.as_bytes(), marked.as_bytes(), &little[..], &big[..]] {
                assert_eq!(read(file).unwrap(), wanted, "{text}");
            }
        }
    }

    #[test]
    fn a_file_that_is_cut_or_has_two_readings_is_refused() {
        for (text, wanted) in [
            ("Date,USD,THB\n10/5/2026,1.1172,37.683\n", "two ways"),
            ("Date;THB\n2026-10-05;37.683\n", "no valid rate for THB"),
            ("Date;USD;THB\n2026-10-05;1,1172;37.683\n", "no valid rate for THB"),
            ("Date,USD,THB\n2026-10-05,1.1172,\n", "no valid rate for THB"),
            ("Date,USD,THB\n2026-10-05,1.1172\n", "fewer cells"),
            ("Date,USD,THB,\n2026-10-05,1.1172,37.6", "fewer cells"),
        ] {
            let problem = read(text.as_bytes()).unwrap_err();
            assert!(problem.detail.contains(wanted), "{text}: {}", problem.detail);
        }
    }
}
