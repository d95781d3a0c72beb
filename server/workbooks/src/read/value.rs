//! Writes the value of a cell as text that has one reading in every locale.
//!
//! Dates are ISO 8601, and a fraction has an exponent instead of a decimal mark. **Invariant:** what
//! a number's format says about its meaning stays with it: a percentage, a currency, a whole month.

use std::borrow::Cow;

use calamine::Data;
use holdfast_api_types::ari::format::csv::UNSEEN_ZERO;
use jiff::Span;
use jiff::civil::{Date, date};

use super::style::{Meaning, Style};

/// Stands for a formula whose value was never computed, as `#REF!` stands for a broken one.
pub const UNCALCULATED: &str = "#UNCALCULATED!";

const SECONDS_PER_DAY: i64 = 86_400;

/// The text of a cell of Excel. Dates count from 1900, or from 1904 as on old Macs.
pub fn text<'a>(data: &'a Data, style: &Style, is_1904: bool) -> Cow<'a, str> {
    let meaning = &style.meaning;
    let numeric = |value: f64| match meaning {
        _ if value == 0.0 && style.hides_zero => UNSEEN_ZERO.to_owned(),
        Meaning::Signed if value >= 0.0 => format!("+{}", number(value)),
        Meaning::Plain | Meaning::Signed => number(value),
        Meaning::Percent => percent(value),
        Meaning::Unit(sign) => format!("{} {sign}", number(value)),
        Meaning::Date | Meaning::Month => serial(value, meaning, is_1904),
    };
    match data {
        Data::Empty => "".into(),
        Data::String(text) | Data::DurationIso(text) => text.into(),
        Data::DateTimeIso(text) => iso_date(text).into(),
        Data::Bool(flag) => flag.to_string().into(),
        Data::Error(error) => format!("#{}", error.to_string().trim_start_matches('#')).into(),
        Data::Int(value) => numeric(*value as f64).into(),
        Data::Float(value) => numeric(*value).into(),
        Data::DateTime(value) => serial(value.as_f64(), meaning, is_1904).into(),
    }
}

/// To the 15 digits that spreadsheets show, which drops a float's noise.
pub fn number(value: f64) -> String {
    if value.fract() == 0.0 && value.abs() < 1e18 {
        return (value as i64).to_string();
    }
    let rounded = format!("{value:.14e}");
    let Some((mantissa, exponent)) = rounded.split_once('e') else { return "#NUM!".to_owned() };
    let digits = mantissa.replace('.', "");
    let significant = digits.trim_end_matches('0');
    let zeros = (digits.len() - significant.len()) as i32;
    match exponent.parse::<i32>().unwrap_or(0) - 14 + zeros {
        exponent @ 0..=18 => format!("{significant}{}", "0".repeat(exponent as usize)),
        exponent => format!("{significant}E{exponent}"),
    }
}

pub fn percent(value: f64) -> String {
    format!("{}%", number(value * 100.0))
}

/// A number of days as a date, or as a time if it is less than one.
fn serial(value: f64, meaning: &Meaning, is_1904: bool) -> String {
    let seconds = (value * SECONDS_PER_DAY as f64).round() as i64;
    let days = seconds / SECONDS_PER_DAY;
    let time = time(seconds % SECONDS_PER_DAY);
    let epoch = if is_1904 { date(1904, 1, 1) } else { EPOCH_1900 };
    let day = Span::new().try_days(days).and_then(|span| epoch.checked_add(span));
    match day {
        _ if seconds < 0 => "#NUM!".to_owned(),
        _ if days == 0 => time,
        Ok(day) if seconds % SECONDS_PER_DAY != 0 => format!("{day} {time}"),
        Ok(day) if *meaning == Meaning::Month && day.day() == 1 => {
            format!("{}-{:02}", day.year(), day.month())
        }
        Ok(day) => day.to_string(),
        Err(_) => "#NUM!".to_owned(),
    }
}

/// Day 0 for all dates after February 1900, to which Excel gives a leap day.
pub const EPOCH_1900: Date = date(1899, 12, 30);

/// `HH:MM`, with seconds only if there are any.
pub fn time(seconds: i64) -> String {
    let minutes = format!("{:02}:{:02}", seconds / 3_600, seconds / 60 % 60);
    if seconds % 60 == 0 { minutes } else { format!("{minutes}:{:02}", seconds % 60) }
}

/// An ISO date with a space before its time, and without a time at midnight.
pub fn iso_date(text: &str) -> String {
    match text.split_once('T') {
        Some((day, time)) if time.chars().all(|it| "0:.Z".contains(it)) => day.to_owned(),
        _ => text.replacen('T', " ", 1),
    }
}
