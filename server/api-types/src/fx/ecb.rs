//! The CSV files in which the European Central Bank publishes the reference rates of the euro.
//!
//! ```text
//! Date, USD, THB,                        Date,USD,CYP,THB,
//! 30 October 2026, 1.1172, 37.683,       2026-10-30,1.1172,N/A,37.683,
//! ```
//!
//! These are `eurofxref.csv` and `eurofxref-hist.csv`. **Invariant:** a file that was cut within a
//! line is refused, because each line ends with a comma. No rate of a current currency is dropped.

use holdfast_engine::Night;
use holdfast_engine::money::fx::{Rate, Rates};
use holdfast_engine::money::{Currency, iso4217};
use http::StatusCode;
use jiff::civil::Date;

use crate::language::Message;
use crate::limits::FX_RATES_MAX;
use crate::message;
use crate::problem::Problem;

const EURO: Currency = Currency(*b"EUR");

/// Currencies that the history has columns for, although they no longer exist.
const WITHDRAWN: [&str; 11] =
    ["BGN", "CYP", "EEK", "HRK", "LTL", "LVL", "MTL", "ROL", "SIT", "SKK", "TRL"];

/// The rates of the newest day in a file, sorted by currency and without a version. Currencies
/// without a rate on that day are left out, and so are withdrawn ones. Case does not matter.
pub fn read(file: &[u8]) -> Result<Rates, Problem> {
    let text = str::from_utf8(file).map_err(|_| no_header())?.trim_start_matches('\u{feff}');
    let text = text.to_ascii_uppercase();
    let lines = (1..).zip(text.lines()).filter(|(_, line)| !line.trim().is_empty());
    let mut rows = lines.map(|(number, line)| (number, line.split(',').map(str::trim).collect()));
    let (_, header): (usize, Vec<&str>) = rows.next().ok_or_else(no_header)?;
    let ["DATE", codes @ ..] = &header[..] else { return Err(no_header()) };
    let is_new = |(at, code): (usize, &&str)| !codes[..at].contains(code);
    if codes.len() > FX_RATES_MAX || !codes.iter().enumerate().all(is_new) {
        return Err(no_header());
    }
    let mut newest: Option<Rates> = None;
    for (line, cells) in rows {
        let day = day_of(line, codes, &cells)?;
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

fn day_of(line: usize, codes: &[&str], cells: &[&str]) -> Result<Rates, Problem> {
    let Some((date, cells)) = cells.split_first().filter(|it| it.1.len() == codes.len()) else {
        return Err(refused(message!(
            "Line {line} has more or fewer cells than the header.",
            line
        )));
    };
    let undated = || refused(message!("Line {line} does not begin with a date.", line));
    let date = night_of(date).ok_or_else(undated)?;
    let mut rates = Vec::new();
    for (column, (&code, &cell)) in (2_usize..).zip(codes.iter().zip(cells)) {
        let wrong = || refused(message!("Line {line} has no valid rate for {code}.", line, code));
        match iso4217::find(code) {
            _ if cell == "N/A" => {}
            // Any other rate of the euro shows that the file has another base currency.
            Some(EURO) if Rate::parse(cell) == Some(Rate::ONE) => {}
            Some(EURO) => return Err(wrong()),
            Some(currency) => rates.push((currency, Rate::parse(cell).ok_or_else(wrong)?)),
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

fn night_of(text: &str) -> Option<Night> {
    let in_words = || Date::strptime("%d %B %Y", text).ok();
    text.parse().ok().or_else(|| in_words()?.to_string().parse().ok())
}

fn no_header() -> Problem {
    let detail = "The file must begin with `Date` and the codes of currencies, each once. Unpack \
        the ECB's ZIP file first.";
    refused(detail)
}

fn refused(detail: impl Into<Message>) -> Problem {
    Problem::new(StatusCode::UNPROCESSABLE_ENTITY, "fx.file", detail).of_request()
}
