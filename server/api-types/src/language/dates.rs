//! The names of months and weekdays, and the year of the Buddhist era, for pages, mails and receipts.

use holdfast_engine::civil;
use jiff::civil::Date;

use super::{Language, Message};

const BUDDHIST_ERA_YEARS: i16 = 543;
const MONTHS: &str =
    "January February March April May June July August September October November December";
const SHORT_MONTHS: &str = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec";
const WEEKDAYS: &str = "Mon Tue Wed Thu Fri Sat Sun";

/// The year as Thailand counts it: 2570 for 2027.
pub fn buddhist_year(date: Date) -> i16 {
    date.year() + BUDDHIST_ERA_YEARS
}

/// The engine words why a text is not a date, and knows no catalogue.
impl From<civil::Error> for Message {
    fn from(error: civil::Error) -> Self {
        Self::rendered(error.to_string())
    }
}

impl Language {
    /// `April`.
    pub fn month(self, date: Date) -> &'static str {
        self.nth(MONTHS, date.month())
    }

    /// `Apr`.
    pub fn short_month(self, date: Date) -> &'static str {
        self.nth(SHORT_MONTHS, date.month())
    }

    /// `Mon` for 1, up to `Sun` for 7.
    pub fn weekday(self, number: i8) -> &'static str {
        self.nth(WEEKDAYS, number)
    }

    fn nth(self, names: &'static str, number: i8) -> &'static str {
        let at = usize::from(number.unsigned_abs()).saturating_sub(1);
        self.text(names).split(' ').nth(at).unwrap_or_default()
    }
}
