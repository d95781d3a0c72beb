//! Dates and times of day as spreadsheets write them, converted to ISO 8601.

use holdfast_engine::civil::{Error, Night};

use crate::ari::{DateOrder, Refusal, Word};

const MONTHS: [&str; 12] =
    ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];

/// Two-digit years from here on are of the Buddhist era: 2560 was 2017.
const SHORT_BUDDHIST_YEARS_FROM: u16 = 60;

/// A date as `YYYY-MM-DD`. Without a declared order, it must have only one reading.
pub fn iso(text: &str, order: Option<DateOrder>) -> Result<Word<'_>, Refusal> {
    if is_iso(text) {
        return Ok(text.into());
    }
    match night(text, order) {
        Ok(Some(night)) => Ok(night.to_string().into()),
        Ok(None) => {
            let detail = "The date can be read in two ways; write it like 2027-01-31, or add \
                          `?dates=dmy` or `?dates=mdy`.";
            Err(Refusal::new("date.ambiguous", "", detail))
        }
        Err(error) => Err(Refusal::new("date.invalid", "", error)),
    }
}

pub fn is_iso(text: &str) -> bool {
    matches!(text.as_bytes(), [_, _, _, _, b'-', _, _, b'-', _, _])
}

/// `None` if it is ambiguous.
pub fn night(text: &str, order: Option<DateOrder>) -> Result<Option<Night>, Error> {
    let mut parts = text.split(['/', '.', '-', ' ']);
    let [Some(first), Some(second), Some(third), None] = [(); 4].map(|()| parts.next()) else {
        return Err(Error::Form);
    };
    let named = MONTHS.iter().zip(1..).find(|(name, _)| name.eq_ignore_ascii_case(second));
    let second = named.map_or_else(|| digits(second), |(_, month)| Ok(month))?;
    if first.len() == 4 {
        return Night::from_ymd(digits(first)?, second, digits(third)?).map(Some);
    }
    let first: u8 = digits(first)?;
    let year = match (third.len(), digits(third)?) {
        (4, year) => year,
        (2, year @ SHORT_BUDDHIST_YEARS_FROM..) => 2500 + year,
        (2, year) => 2000 + year,
        _ => return Err(Error::Form),
    };
    let is_month_first = order.map_or(second > 12, |order| order == DateOrder::Mdy);
    let (day, month) =
        if is_month_first && named.is_none() { (second, first) } else { (first, second) };
    let night = Night::from_ymd(year, month, day)?;
    // A year of two digits could also be the day.
    let is_plain = third.len() == 4 && (day > 12 || day == month || named.is_some());
    Ok((order.is_some() || is_plain).then_some(night))
}

fn digits<T: std::str::FromStr>(text: &str) -> Result<T, Error> {
    let is_plain = text.bytes().all(|byte| byte.is_ascii_digit());
    text.parse().ok().filter(|_| is_plain).ok_or(Error::Form)
}

/// `9:30`, `09:30:00` and `09:30:00 AM` as `HH:MM`. Anything else stays, and is refused later.
pub fn time(text: &str) -> Word<'_> {
    let converted = || {
        let (clock, half) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
        let (hour, rest) = clock.split_once(':')?;
        let hour = match (digits::<u8>(hour).ok()?, half) {
            (hour, "") => hour,
            (hour @ 1..=12, "AM") => hour % 12,
            (hour @ 1..=12, "PM") => hour % 12 + 12,
            _ => return None,
        };
        Some(format!("{hour:02}:{}", rest.strip_suffix(":00").unwrap_or(rest)))
    };
    converted().map_or(text.into(), Word::from)
}
