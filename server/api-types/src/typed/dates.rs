//! Dates in digits or words, in the Common or the Buddhist era.
//!
//! **Invariant:** nothing that is written is ignored: a weekday must be that of the date, and a time
//! must be midnight.

use std::ops::RangeInclusive;

use holdfast_engine::civil::{Error, Night};

use super::plain;
use super::times::is_midnight;
use super::words::{after_one_of, month_at, split_digits, weekday_at};
use crate::ari::{DateOrder, Refusal};

const BUDDHIST_ERA_YEARS: u16 = 543;
const BUDDHIST_YEARS: RangeInclusive<u16> = 2400..=2700;
/// Two-digit years from here on are of the Buddhist era: 2560 was 2017.
const SHORT_BUDDHIST_YEARS_FROM: u16 = 60;

/// The numbers that spreadsheets give the days from 2020 to 2099.
const SERIALS: RangeInclusive<u32> = 43_831..=73_050;
const SERIAL_OF_FIRST_NIGHT: u32 = 25_569;

const BUDDHIST_ERA: &[&str] = &["พศ", "be", "b.e"];
const COMMON_ERA: &[&str] = &["คศ", "ad", "a.d", "ce", "c.e"];
const ORDINALS: &[&str] = &["st", "nd", "rd", "th"];
const FILLERS: &[&str] = &["the", "of", "วัน", "ที่", "เดือน", "ปี"];

/// The night that a date names. Without an order, the date must have only one reading. The number
/// of a day in a spreadsheet, such as `46478`, is read too, so call this only where a date belongs.
pub fn date(text: &str, order: Option<DateOrder>) -> Result<Night, Refusal> {
    if let Ok(night) = text.parse() {
        return Ok(night);
    }
    let text = plain(text);
    let night = match (WrittenDate::parse(&text), order) {
        (Some(written), Some(order)) => written.night(order),
        (Some(written), None) => written.only_night(),
        (None, _) => of_serial(&text).ok_or(DateFault::Calendar(Error::Form)),
    };
    night.map_err(|fault| match fault {
        DateFault::Calendar(error) => Refusal::new("date.invalid", "", error),
        DateFault::Weekday => {
            let detail = "The date is not on the weekday that is written with it.";
            Refusal::new("date.invalid", "", detail)
        }
        DateFault::Ambiguous => {
            let detail = "The date can be read in two ways; write it like 2027-01-31, or add \
                          `?dates=dmy` or `?dates=mdy`.";
            Refusal::new("date.ambiguous", "", detail)
        }
    })
}

/// Whether it is a date in some order. The number of a day is not: it could as well be a price.
pub fn is_date(text: &str) -> bool {
    WrittenDate::parse(&plain(text))
        .is_some_and(|it| it.night(DateOrder::Dmy).is_ok() || it.night(DateOrder::Mdy).is_ok())
}

fn of_serial(text: &str) -> Option<Night> {
    let serial: u32 = text.parse().ok().filter(|_| text.len() == 5)?;
    // `50127` may be 5/01/27 without its slashes.
    let is_safe = SERIALS.contains(&serial) && !(1..=31).contains(&(serial / 100 % 100));
    is_safe.then(|| u16::try_from(serial - SERIAL_OF_FIRST_NIGHT).ok().map(Night))?
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum DateFault {
    Calendar(Error),
    Weekday,
    Ambiguous,
}

#[derive(Clone, Copy)]
enum DatePart<'a> {
    Digits(&'a str),
    Month(u8),
}

/// A date whose three parts have no meaning yet.
pub(super) struct WrittenDate<'a> {
    parts: [DatePart<'a>; 3],
    /// `None` if no era is written.
    is_buddhist: Option<bool>,
    weekday: Option<u8>,
}

impl<'a> WrittenDate<'a> {
    /// `text` is plain.
    pub(super) fn parse(text: &'a str) -> Option<Self> {
        let mut date = Self { parts: [DatePart::Digits(""); 3], is_buddhist: None, weekday: None };
        let mut count = 0;
        let mut has_word = false;
        let mut rest = text;
        loop {
            // Between digits alone, commas make a list or an amount.
            let is_comma_allowed = has_word || count == 3;
            rest = rest.trim_start_matches(|it: char| {
                matches!(it, ' ' | '/' | '.' | '-' | '(' | ')' | '\'' | '’')
                    || (it == ',' && is_comma_allowed)
            });
            let (digits, after_digits) = split_digits(rest);
            if rest.is_empty() || (count == 3 && !digits.is_empty()) {
                break;
            } else if count == 0 && digits.len() == 8 {
                date.parts = [&digits[..4], &digits[4..6], &digits[6..]].map(DatePart::Digits);
                count = 3;
                rest = after_digits;
            } else if !digits.is_empty() {
                date.parts[count] = DatePart::Digits(digits);
                count += 1;
                let has_letter = after_digits.starts_with(char::is_alphabetic);
                let after_ordinal = has_letter.then(|| after_one_of(after_digits, ORDINALS));
                rest = after_ordinal.flatten().unwrap_or(after_digits);
            } else if let Some((month, after_month)) = month_at(rest) {
                *date.parts.get_mut(count)? = DatePart::Month(month);
                count += 1;
                has_word = true;
                rest = after_month;
            } else if let Some(after_word) = date.note_word(rest) {
                has_word = true;
                rest = after_word;
            } else {
                break;
            }
        }
        // `Aug 3-27` is more likely a range of days than a day of 2027.
        let is_range = matches!(date.parts, [DatePart::Month(_), _, DatePart::Digits(last)]
            if last.len() == 2 && text.matches('-').count() == 1);
        (count == 3 && !is_range && (rest.is_empty() || is_midnight(rest))).then_some(date)
    }

    /// The text after an era, a weekday or a filler. There may be one era and one weekday.
    fn note_word(&mut self, text: &'a str) -> Option<&'a str> {
        for (is_buddhist, names) in [(true, BUDDHIST_ERA), (false, COMMON_ERA)] {
            if let Some(rest) = after_one_of(text, names) {
                return self.is_buddhist.replace(is_buddhist).is_none().then_some(rest);
            }
        }
        match weekday_at(text) {
            Some((weekday, rest)) => self.weekday.replace(weekday).is_none().then_some(rest),
            None => after_one_of(text, FILLERS),
        }
    }

    /// The order matters only if the month is in digits, and the year is last.
    pub(super) fn night(&self, order: DateOrder) -> Result<Night, DateFault> {
        use DatePart::{Digits, Month};
        match self.parts {
            [Digits(year), month, Digits(day)] if year.len() == 4 => self.of(year, month, day),
            [month @ Month(_), Digits(day), Digits(year)]
            | [Digits(day), month @ Month(_), Digits(year)] => self.of(year, month, day),
            [Digits(first), Digits(second), Digits(year)] => match order {
                DateOrder::Dmy => self.of(year, Digits(second), first),
                DateOrder::Mdy => self.of(year, Digits(first), second),
            },
            _ => Err(DateFault::Calendar(Error::Form)),
        }
    }

    pub(super) fn only_night(&self) -> Result<Night, DateFault> {
        let may_begin_with_year = matches!(self.parts,
            [DatePart::Digits(year), month @ DatePart::Digits(_), DatePart::Digits(day)]
                if year.len() == 2 && self.of(year, month, day).is_ok());
        match [DateOrder::Dmy, DateOrder::Mdy].map(|order| self.night(order)) {
            [Err(fault), Err(_)] => Err(fault),
            [Ok(one), Ok(other)] if one != other => Err(DateFault::Ambiguous),
            _ if may_begin_with_year => Err(DateFault::Ambiguous),
            [Ok(night), _] | [_, Ok(night)] => Ok(night),
        }
    }

    fn of(&self, year: &str, month: DatePart<'_>, day: &str) -> Result<Night, DateFault> {
        let malformed = DateFault::Calendar(Error::Form);
        let small = |digits: &str| digits.parse::<u8>().ok().filter(|_| digits.len() <= 2);
        let month = match month {
            DatePart::Digits(digits) => small(digits).ok_or(malformed)?,
            DatePart::Month(month) => month,
        };
        let day = small(day).ok_or(malformed)?;
        let year = self.common_year(year).ok_or(malformed)?;
        let night = Night::from_ymd(year, month, day).map_err(DateFault::Calendar)?;
        let is_on_weekday = self.weekday.is_none_or(|weekday| weekday == night.weekday());
        is_on_weekday.then_some(night).ok_or(DateFault::Weekday)
    }

    fn common_year(&self, digits: &str) -> Option<u16> {
        let year: u16 = digits.parse().ok()?;
        match digits.len() {
            2 if self.is_buddhist.unwrap_or(year >= SHORT_BUDDHIST_YEARS_FROM) => {
                Some(2500 + year - BUDDHIST_ERA_YEARS)
            }
            2 => Some(2000 + year),
            4 if self.is_buddhist.unwrap_or(BUDDHIST_YEARS.contains(&year)) => {
                year.checked_sub(BUDDHIST_ERA_YEARS)
            }
            4 => Some(year),
            _ => None,
        }
    }
}
