//! Nights: dates as day numbers, and sets of weekdays.
//!
//! A night is a date in the hotel's time zone, not an instant: days since 1970-01-01 in 16 bits, up
//! to 2149-06-06. Instants are log times.

mod log_time;

use std::{fmt, str::FromStr};

use jiff::SignedDuration;
use jiff::civil::Date;

pub use log_time::LogTimeMs;

use crate::codec::{Decode, Encode};

/// Milliseconds of a day without a clock change.
pub const DAY_MS: u64 = 86_400_000;

/// The date of `Night(0)`.
const EPOCH: Date = Date::constant(1970, 1, 1);

/// One night, named by the date on which it begins: days since 1970-01-01.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub struct Night(pub u16);

/// Why a text is not a night.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("expected a date like 2027-01-31")]
    Form,
    #[error("there is no such day in the calendar")]
    NoSuchDay,
    #[error("the year {0} looks like the Buddhist era; write {gregorian}", gregorian = .0 - 543)]
    BuddhistEra(u16),
    #[error("dates from 1970 to 2148 are understood")]
    Range,
}

impl Night {
    /// The night of a date, if the calendar has the date and the year is in range.
    pub fn from_ymd(year: u16, month: u8, day: u8) -> Result<Self, Error> {
        if (2400..=2700).contains(&year) {
            return Err(Error::BuddhistEra(year));
        }
        if !(1970..=2148).contains(&year) {
            return Err(Error::Range);
        }
        let of = |part: u8| i8::try_from(part).map_err(|_| Error::NoSuchDay);
        let date = Date::new(year.cast_signed(), of(month)?, of(day)?);
        let since = date.map_err(|_| Error::NoSuchDay)?.duration_since(EPOCH);
        u16::try_from(since.as_hours() / 24).map(Self).map_err(|_| Error::Range)
    }

    /// The same date as a `jiff` value.
    #[must_use]
    pub fn date(self) -> Date {
        EPOCH.saturating_add(SignedDuration::from_hours(24 * i64::from(self.0)))
    }

    /// 0 is Monday, 6 is Sunday.
    #[must_use]
    pub fn weekday(self) -> u8 {
        // 1970-01-01 was a Thursday.
        ((u32::from(self.0) + 3) % 7) as u8
    }

    /// The night `nights` later, or the last one that 16 bits can represent.
    #[must_use]
    pub fn plus(self, nights: u16) -> Self {
        Self(self.0.saturating_add(nights))
    }

    /// The night `nights` earlier, or 1970-01-01.
    #[must_use]
    pub fn minus(self, nights: u16) -> Self {
        Self(self.0.saturating_sub(nights))
    }

    /// Every night from this one up to, not including, `end`.
    pub fn until(self, end: Self) -> impl Iterator<Item = Self> + Clone {
        (self.0..end.0).map(Self)
    }

    /// `2027-01-31`, in ASCII.
    #[must_use]
    pub fn ascii(self) -> [u8; 10] {
        let date = self.date();
        let mut text = *b"0000-00-00";
        let [thousands, hundreds, tens, ones, _, month_tens, month, _, day_tens, day] = &mut text;
        let year = date.year().unsigned_abs();
        for (digit, value) in [
            // Nights end in 2149, so a year has four digits.
            (thousands, year / 1_000),
            (hundreds, year / 100 % 10),
            (tens, year / 10 % 10),
            (ones, year % 10),
            (month_tens, u16::from(date.month().unsigned_abs() / 10)),
            (month, u16::from(date.month().unsigned_abs() % 10)),
            (day_tens, u16::from(date.day().unsigned_abs() / 10)),
            (day, u16::from(date.day().unsigned_abs() % 10)),
        ] {
            *digit += u8::try_from(value).unwrap_or(0);
        }
        text
    }
}

impl fmt::Display for Night {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(std::str::from_utf8(&self.ascii()).unwrap_or_default())
    }
}

impl FromStr for Night {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        let &[y1, y2, y3, y4, b'-', m1, m2, b'-', d1, d2] = text.as_bytes() else {
            return Err(Error::Form);
        };
        let two = |tens: u8, ones: u8| {
            let are_digits = tens.is_ascii_digit() && ones.is_ascii_digit();
            are_digits.then(|| (tens - b'0') * 10 + (ones - b'0')).ok_or(Error::Form)
        };
        let year = u16::from(two(y1, y2)?) * 100 + u16::from(two(y3, y4)?);
        let (month, day) = (two(m1, m2)?, two(d1, d2)?);
        Self::from_ymd(year, month, day)
    }
}

/// A set of weekdays: bit 0 is Monday, bit 6 Sunday.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Encode, Decode)]
pub struct Weekdays(pub u8);

impl Weekdays {
    /// Every day of the week.
    pub const ALL: Self = Self(0b111_1111);

    #[must_use]
    pub fn contains(self, night: Night) -> bool {
        self.0 & (1 << night.weekday()) != 0
    }

    #[must_use]
    pub const fn is_all(self) -> bool {
        self.0 & Self::ALL.0 == Self::ALL.0
    }

    #[must_use]
    pub const fn is_empty(self) -> bool {
        self.0 & Self::ALL.0 == 0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_night_round_trips_and_follows_the_one_before() {
        let mut weekday = Night(0).weekday();
        for day in 0..u16::MAX - 200 {
            let night = Night(day);
            let date = night.date();
            let [month, day] = [date.month(), date.day()].map(i8::cast_unsigned);
            assert_eq!(Night::from_ymd(date.year().cast_unsigned(), month, day), Ok(night));
            assert_eq!(night.to_string().parse(), Ok(night));
            assert_eq!(night.weekday(), weekday);
            weekday = (weekday + 1) % 7;
        }
    }

    #[test]
    fn leap_days_follow_the_gregorian_rule() {
        assert_eq!(
            "2028-02-29".parse::<Night>().map(|night| night.to_string()),
            Ok("2028-02-29".into())
        );
        assert_eq!("2027-02-29".parse::<Night>(), Err(Error::NoSuchDay));
        assert_eq!("2100-02-29".parse::<Night>(), Err(Error::NoSuchDay));
    }

    #[test]
    fn the_buddhist_era_is_refused_with_a_hint() {
        let refusal = "2569-11-22".parse::<Night>().unwrap_err();
        assert_eq!(refusal, Error::BuddhistEra(2569));
        assert!(refusal.to_string().contains("2026"));
    }

    #[test]
    fn other_forms_are_refused() {
        for text in [
            "",
            "2027",
            "2027-1-31",
            "2027-01-31T00:00",
            "+027-01-31",
            "2027-13-01",
            "１９９９-01-01",
        ] {
            assert!(text.parse::<Night>().is_err(), "{text}");
        }
    }

    #[test]
    fn known_weekdays() {
        assert_eq!("2026-11-22".parse::<Night>().map(Night::weekday), Ok(6));
        assert_eq!("1970-01-01".parse::<Night>().map(Night::weekday), Ok(3));
    }
}
