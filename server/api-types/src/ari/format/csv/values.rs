//! Reads the value of one cell, by the parsers of [`typed`] and the words that only tables have.

use serde::de::DeserializeOwned;
use serde::de::value::{Error, StrDeserializer};

use super::NONE;
use super::headings::key;
use crate::ari::{DateOrder, Refusal, Word};
use crate::language::Message;
use crate::shape::{UNREADABLE, worded};
use crate::typed::{self, DecimalMark};

/// A date as `YYYY-MM-DD`. One that has this form is checked later, like those of JSON.
pub fn date(text: &str, order: Option<DateOrder>) -> Result<Word<'_>, Refusal> {
    if matches!(text.as_bytes(), [b'2', b'0', _, b'0'..=b'9', b'-', _, _, b'-', _, _]) {
        return Ok(text.into());
    }
    Ok(typed::date(text, order)?.to_string().into())
}

/// The first and the last date of a cell that has one date or a range.
pub fn date_range(text: &str) -> [&str; 2] {
    if text.len() <= "2027-01-31".len() {
        return [text; 2];
    }
    let halves = [" - ", "–", "—", " to ", "ถึง", "~", "-"].map(|it| text.split_once(it));
    let mut halves = halves.into_iter().flatten().map(|(from, to)| [from.trim(), to.trim()]);
    halves.find(|both| both.iter().all(|it| typed::is_date(it))).unwrap_or([text; 2])
}

pub fn whole(text: &str, mark: Option<DecimalMark>) -> Result<i64, Refusal> {
    text.parse().or_else(|_| typed::number(text, 0, mark))
}

/// A price as programs write it, such as `1500.00`, which need not pass the general parser.
pub fn plain_hundredths(text: &str) -> Option<i64> {
    let [whole @ .., b'.', tenths, hundredths] = text.as_bytes() else { return None };
    let append =
        |sum: i64, digit: &u8| digit.is_ascii_digit().then(|| sum * 10 + i64::from(digit - b'0'));
    let fits = (1..=12).contains(&whole.len());
    fits.then(|| whole.iter().chain([tenths, hundredths]).try_fold(0, append))?
}

/// A price in minor units. `1500.00` is refused: its writer surely meant major units.
pub fn minor(text: &str, mark: Option<DecimalMark>) -> Result<i64, Refusal> {
    text.parse().or_else(|_| {
        let plain = typed::plain(text);
        let has_decimals = plain.rsplit_once(['.', ',']).is_some_and(|(_, last)| last.len() != 3);
        if typed::is_number(text) && (has_decimals || plain.contains(|it: char| !it.is_ascii())) {
            let detail =
                "Minor units have no decimal places; use the column `price` for major units.";
            return Err(Refusal::new("csv.number", "", detail));
        }
        typed::number(text, 0, mark)
    })
}

/// Anything but a time of day stays, and is refused later.
pub fn time(text: &str) -> Word<'_> {
    typed::time(text).map_or(text.into(), |(hour, minute)| format!("{hour:02}:{minute:02}").into())
}

pub fn is_none(text: &str) -> bool {
    [NONE, "null", "no limit", "ไม่มี", "ไม่จำกัด"].iter().any(|word| word.eq_ignore_ascii_case(text))
}

/// What people write in a cell that they mean to leave empty.
pub fn is_placeholder(text: &str) -> bool {
    matches!(text, "-" | "--" | "–" | "—" | "n/a" | "N/A")
}

/// A word that says the same under `Closed` and under `Open`.
pub fn is_closed(text: &str) -> Option<bool> {
    match key(text).as_str() {
        "closed" | "close" | "stop" | "stopsell" | "stopsale" | "ปิด" | "ปิดขาย" => {
            Some(true)
        }
        "open" | "opened" | "เปิด" | "เปิดขาย" => Some(false),
        _ => None,
    }
}

/// Whether sales are closed, in a column in which "yes" means `yes_means`.
pub fn closed(text: &str, yes_means: bool) -> Result<bool, Refusal> {
    let is_plain = matches!(text, "true" | "false" | "yes" | "no" | "0" | "1");
    let said = if is_plain { None } else { is_closed(text) };
    said.map_or_else(|| flag(text).map(|is_yes| is_yes == yes_means), Ok)
}

pub fn flag(text: &str) -> Result<bool, Refusal> {
    let detail = "Write `true` or `false`, `yes` or `no`, 1 or 0.";
    typed::flag(text).ok_or_else(|| Refusal::new("field.invalid", "", detail))
}

pub fn words<T: DeserializeOwned>(text: &str) -> Result<Vec<T>, Refusal> {
    text.split([' ', ',', ';', '|']).filter(|it| !it.is_empty()).map(word).collect()
}

/// One of the words that JSON has for `T`, in any case.
pub fn word<T: DeserializeOwned>(text: &str) -> Result<T, Refusal> {
    T::deserialize(StrDeserializer::<Error>::new(&text.to_ascii_lowercase())).map_err(|error| {
        let detail =
            worded(&error.to_string()).map_or_else(|| UNREADABLE.into(), Message::rendered);
        Refusal::new("field.invalid", "", detail)
    })
}
