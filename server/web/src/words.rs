//! How the pages write texts, dates, times and amounts in the visit's language.
//!
//! A Thai date has the year of the Buddhist era, with the Gregorian one beside it.

use std::borrow::Borrow;
use std::fmt::Display;

use holdfast_contract::language::Language;
use holdfast_contract::language::states::label;
use holdfast_contract::money::Money;
use holdfast_engine::money::{Amount, Currency, iso4217};
use jiff::civil::{Date, DateTime};
use serde::Serialize;

use crate::catalogue;
use crate::prelude::*;
use crate::visit::OWN;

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

/// Fills the gaps `{0}`, `{1}`, … of a text, one with each call.
pub trait With {
    fn with(&self, value: impl Display) -> String;
}

impl With for str {
    fn with(&self, value: impl Display) -> String {
        let gap = (0..10).map(|number| format!("{{{number}}}")).find(|gap| self.contains(gap));
        gap.map_or_else(|| self.to_owned(), |gap| self.replace(&gap, &value.to_string()))
    }
}

/// A name or description in Thai and English.
pub trait Bilingual {
    fn in_language(&self, language: Language) -> &str;
}

impl Bilingual for holdfast_engine::catalogue::Text {
    fn in_language(&self, language: Language) -> &str {
        language.of(self)
    }
}

impl Bilingual for holdfast_contract::text::Text {
    fn in_language(&self, language: Language) -> &str {
        language.one_of(&self.th, &self.en)
    }
}

impl<T: Bilingual> Bilingual for &T {
    fn in_language(&self, language: Language) -> &str {
        T::in_language(self, language)
    }
}

impl Visit {
    /// A text of the catalogue. The argument is always a literal, so that a test can find it.
    pub fn t(&self, english: &'static str) -> &'static str {
        if self.is_thai() { catalogue::thai(english) } else { english }
    }

    pub fn is_thai(&self) -> bool {
        self.language == Language::Th
    }

    /// `th` or `en`.
    pub fn lang(&self) -> &'static str {
        self.language.one_of("th", "en")
    }

    /// In the other language if the partner gave only that.
    pub fn name<'t>(&self, text: &'t impl Bilingual) -> &'t str {
        text.in_language(self.language)
    }

    /// The value of an enum as the API writes it, such as `checked_in`.
    pub fn code(&self, value: impl Serialize) -> String {
        json!(value).as_str().unwrap_or_default().to_owned()
    }

    /// The label of a status, by the kinds of `GET /v1/states`, such as `booking`.
    pub fn status(&self, kind: &str, value: impl Serialize) -> String {
        label(self.language, kind, &self.code(value)).to_owned()
    }

    /// `one` or `many`, with the number in its gap.
    pub fn plural(&self, number: impl Display, one: &str, many: &str) -> String {
        let number = number.to_string();
        (if number == "1" { one } else { many }).with(number)
    }

    pub fn nights(&self, number: impl Display) -> String {
        self.plural(number, self.t("{0} night"), self.t("{0} nights"))
    }

    pub fn rooms(&self, number: impl Display) -> String {
        self.plural(number, self.t("{0} room"), self.t("{0} rooms"))
    }

    pub fn adults(&self, number: impl Display) -> String {
        self.plural(number, self.t("{0} adult"), self.t("{0} adults"))
    }

    pub fn children(&self, number: impl Display) -> String {
        self.plural(number, self.t("{0} child"), self.t("{0} children"))
    }

    /// `฿1,234.50`, by CLDR.
    pub fn money(&self, money: &Money) -> String {
        money.display(self.language)
    }

    pub fn amount(&self, amount: impl Borrow<Amount>, currency: impl Borrow<Currency>) -> String {
        self.money(&Money::new(*amount.borrow(), *currency.borrow()))
    }

    /// `1234.50`: minor units as the value of a field.
    pub fn major(&self, minor: impl Borrow<i64>, currency: impl Borrow<Currency>) -> String {
        let text = iso4217::text(Amount(*minor.borrow()), *currency.borrow());
        text.split(' ').next().unwrap_or_default().replace(',', "")
    }

    /// `Tue 13 Apr 2027`, from anything that displays as `2027-04-13`, with or without a time.
    pub fn date(&self, date: impl Display) -> String {
        dated(date, |date| format!("{} {}", self.day(date), self.year(date)))
    }

    /// `Tue 13 Apr`.
    pub fn day(&self, date: impl Display) -> String {
        dated(date, |date| {
            let month = self.nth(SHORT_MONTHS, date.month());
            format!(
                "{} {} {month}",
                self.weekday(date.weekday().to_monday_one_offset()),
                date.day()
            )
        })
    }

    /// `April 2027`.
    pub fn month(&self, date: impl Display) -> String {
        dated(date, |date| format!("{} {}", self.nth(MONTHS, date.month()), self.year(date)))
    }

    /// `Mon` for 1, up to `Sun` for 7.
    pub fn weekday(&self, number: impl Borrow<i8>) -> &'static str {
        self.nth(WEEKDAYS, *number.borrow())
    }

    /// `Tue 13 Apr – Thu 15 Apr 2027`.
    pub fn stay(&self, check_in: impl Display, check_out: impl Display) -> String {
        format!("{} – {}", self.day(check_in), self.date(check_out))
    }

    /// `Tue 13 Apr 2027, 14:00`, from RFC 3339: the clock at that offset, which is named if it is UTC.
    pub fn instant(&self, instant: impl Display) -> String {
        let text = instant.to_string();
        let zone = if text.ends_with("+00:00") { " UTC" } else { "" };
        format!("{}, {}{zone}", self.date(&text), self.clock(&text))
    }

    /// `14:00`, from RFC 3339.
    pub fn clock(&self, instant: impl Display) -> String {
        let text = instant.to_string();
        let clock = |at: DateTime| self.t("{0}:{1}").with(at.hour()).with(at.strftime("%M"));
        text.parse().map_or(text.clone(), clock)
    }

    fn year(&self, date: Date) -> String {
        match self.language {
            Language::En => date.year().to_string(),
            Language::Th => format!("{} ({})", date.year() + BUDDHIST_ERA_YEARS, date.year()),
        }
    }

    fn nth(&self, [english, thai]: [&'static str; 2], number: i8) -> &'static str {
        let at = usize::from(number.unsigned_abs()).saturating_sub(1);
        self.language.one_of(thai, english).split(' ').nth(at).unwrap_or_default()
    }

    /// The problem for people: in their language, and without the API's terms where we can.
    pub(crate) fn worded(&self, problem: Problem) -> Problem {
        if problem.code == OWN {
            return problem;
        }
        let mut problem = problem.in_language(self.language);
        let detail = match problem.code.as_str() {
            "route.not_found" => self.t("There is no page at this address."),
            "auth.forbidden" => self.t("Your account may not do this."),
            "auth.missing" | "auth.revoked" => self.t("Your session has ended. Sign in again."),
            "precondition.failed" => self.t(
                "Somebody changed this after you opened the page. Nothing was saved. Check it, and send it again.",
            ),
            "request.timeout" | "payment.unknown" | "idempotency.in_progress" => {
                self.t("We do not know yet whether this worked. Send it again: it will count only once.")
            }
            _ => &problem.detail,
        };
        problem.detail = detail.replace('`', "");
        for error in &mut problem.errors {
            let mut letters = error.detail.chars().filter(|it| *it != '`');
            error.detail =
                letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).collect();
        }
        problem
    }
}

fn dated(date: impl Display, write: impl FnOnce(Date) -> String) -> String {
    let text = date.to_string();
    text.get(.."2027-04-13".len()).and_then(|date| date.parse().ok()).map_or(text.clone(), write)
}
