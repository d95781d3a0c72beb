//! The names of months and weekdays, and the year of the Buddhist era, for pages, mails and receipts.

use jiff::civil::Date;

use super::Language;

const BUDDHIST_ERA_YEARS: i16 = 543;
const MONTHS: [&str; 2] = [
    "January February March April May June July August September October November December",
    "มกราคม กุมภาพันธ์ มีนาคม เมษายน พฤษภาคม มิถุนายน กรกฎาคม สิงหาคม กันยายน ตุลาคม พฤศจิกายน ธันวาคม",
];
const SHORT_MONTHS: [&str; 2] = [
    "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec",
    "ม.ค. ก.พ. มี.ค. เม.ย. พ.ค. มิ.ย. ก.ค. ส.ค. ก.ย. ต.ค. พ.ย. ธ.ค.",
];
const WEEKDAYS: [&str; 2] = ["Mon Tue Wed Thu Fri Sat Sun", "จ. อ. พ. พฤ. ศ. ส. อา."];

/// The year as Thailand counts it: 2570 for 2027.
pub fn buddhist_year(date: Date) -> i16 {
    date.year() + BUDDHIST_ERA_YEARS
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

    fn nth(self, [english, thai]: [&'static str; 2], number: i8) -> &'static str {
        let at = usize::from(number.unsigned_abs()).saturating_sub(1);
        self.one_of(thai, english).split(' ').nth(at).unwrap_or_default()
    }
}
