//! How the pages write texts, dates, times and amounts in the request's language.
//!
//! A Thai date has the year of the Buddhist era, with the Gregorian one beside it.

use std::borrow::Borrow;
use std::fmt::Display;

use holdfast_api_types::gazetteer::{Gazetteer, Province};
use holdfast_api_types::instant;
use holdfast_api_types::language::states::label;
use holdfast_api_types::language::{Language, buddhist_year};
use holdfast_api_types::limits::PASSWORD_CHARS_MIN;
use holdfast_api_types::moderation::Review;
use holdfast_api_types::money::Money;
use holdfast_api_types::organisation::Rank;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::money::{Amount, Currency, iso4217};
use holdfast_engine::zone::{self, Zone};
use jiff::Timestamp;
use jiff::civil::{Date, DateTime};
use serde::Serialize;

use crate::context::OWN;
use crate::prelude::*;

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

impl Bilingual for holdfast_api_types::text::Text {
    fn in_language(&self, language: Language) -> &str {
        language.one_of(&self.th, &self.en)
    }
}

impl<T: Bilingual> Bilingual for &T {
    fn in_language(&self, language: Language) -> &str {
        T::in_language(self, language)
    }
}

impl PageContext {
    /// A text of the catalogue. The argument is always a literal, so that a test can find it.
    pub fn t(&self, english: &'static str) -> &'static str {
        self.language.text(english)
    }

    pub fn is_thai(&self) -> bool {
        self.language == Language::Th
    }

    /// `th` or `en`.
    pub fn lang(&self) -> &'static str {
        self.language.tag()
    }

    /// In the other language if the partner gave only that.
    pub fn name<'t>(&self, text: &'t impl Bilingual) -> &'t str {
        text.in_language(self.language)
    }

    /// The name of a province; empty for a code that is none.
    pub fn province(&self, code: impl Borrow<u8>) -> &'static str {
        let province = Gazetteer::get().province(*code.borrow());
        province.map_or("", |it| self.language.one_of(it.name_th, it.name_en))
    }

    /// All provinces with their names, in the order of a dictionary.
    pub fn provinces(&self) -> Vec<(&'static Province, &'static str)> {
        let all = Gazetteer::get().provinces().iter();
        let mut all: Vec<_> = all.map(|it| (it, self.province(it.code))).collect();
        // Thai is sorted by the first consonant, not by a vowel that is written before it.
        all.sort_by_key(|(_, name)| name.trim_start_matches(['เ', 'แ', 'โ', 'ใ', 'ไ']));
        all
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

    /// The name of the hotel with this id; empty for none.
    pub fn hotel_name(&self, id: &str) -> String {
        let hotel = id.parse().ok().and_then(|id| self.state.reader().hotel_by_id(id));
        hotel.map(|it| self.name(&it.draft.name).to_owned()).unwrap_or_default()
    }

    pub fn rank(&self, rank: impl Borrow<Rank>) -> &'static str {
        match rank.borrow() {
            Rank::Owner => self.t("Owner"),
            Rank::Staff => self.t("Staff"),
            Rank::FrontDesk => self.t("Front desk"),
            Rank::Viewer => self.t("Viewer"),
        }
    }

    /// What admins make of a photo or a room type, in a sentence.
    pub fn review(&self, review: &Review) -> String {
        match review {
            Review { reason: Some(reason), waiting: false, .. } => {
                self.t("Taken down: {0}").with(reason)
            }
            Review { reason: Some(reason), .. } => {
                self.t("Corrected, and awaits approval. It was taken down: {0}").with(reason)
            }
            Review { withheld: true, .. } => {
                self.t("Guests see it once the marketplace has approved it.").to_owned()
            }
            Review { .. } => {
                self.t("Guests see it. The marketplace has not reviewed it yet.").to_owned()
            }
        }
    }

    pub fn password_hint(&self) -> String {
        self.t("At least {0} characters.").with(PASSWORD_CHARS_MIN)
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
        iso4217::decimal(Amount(*minor.borrow()), *currency.borrow())
    }

    /// `Tue 13 Apr 2027`, from anything that displays as `2027-04-13`, with or without a time.
    pub fn date(&self, date: impl Display) -> String {
        dated(date, |date| format!("{} {}", self.day(date), self.year(date)))
    }

    /// `Tue 13 Apr`.
    pub fn day(&self, date: impl Display) -> String {
        dated(date, |date| {
            let month = self.language.short_month(date);
            format!(
                "{} {} {month}",
                self.weekday(date.weekday().to_monday_one_offset()),
                date.day()
            )
        })
    }

    /// `April 2027`.
    pub fn month(&self, date: impl Display) -> String {
        dated(date, |date| format!("{} {}", self.language.month(date), self.year(date)))
    }

    /// `Mon` for 1, up to `Sun` for 7.
    pub fn weekday(&self, number: impl Borrow<i8>) -> &'static str {
        self.language.weekday(*number.borrow())
    }

    /// `Tue 13 Apr – Thu 15 Apr 2027`, or with both years if they differ.
    pub fn stay(&self, check_in: impl Display, check_out: impl Display) -> String {
        let is_one_year = check_in.to_string().get(..4) == check_out.to_string().get(..4);
        let first = if is_one_year { self.day(check_in) } else { self.date(check_in) };
        format!("{first} – {}", self.date(check_out))
    }

    /// `Tue 13 Apr 2027, 14:00`, from RFC 3339: the clock at that offset, which is named if it is UTC.
    pub fn instant(&self, instant: impl Display) -> String {
        let text = instant.to_string();
        let zone = if text.ends_with("+00:00") { " UTC" } else { "" };
        format!("{}, {}{zone}", self.date(&text), self.clock(&text))
    }

    /// The same on Thailand's clock, for what belongs to no hotel.
    pub fn moment(&self, instant: impl Display) -> String {
        let text = instant.to_string();
        let at = text.parse::<Timestamp>().ok().and_then(|it| it.as_millisecond().try_into().ok());
        at.map_or(text, |at| self.instant(in_thailand(LogTimeMs(at))))
    }

    /// `14:00`, from RFC 3339.
    pub fn clock(&self, instant: impl Display) -> String {
        let text = instant.to_string();
        let clock = |at: DateTime| self.t("{0}:{1}").with(at.hour()).with(at.strftime("%M"));
        text.parse().map_or(text.clone(), clock)
    }

    /// The same from the minutes after midnight.
    pub fn time_of_day(&self, minute: u16) -> String {
        self.t("{0}:{1}").with(minute / 60).with(format_args!("{:02}", minute % 60))
    }

    fn year(&self, date: Date) -> String {
        match self.language {
            Language::En => date.year().to_string(),
            Language::Th => format!("{} ({})", buddhist_year(date), date.year()),
        }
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
                "Somebody changed this after you opened the page. Nothing was saved. See what it is now, and make your change again.",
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

/// RFC 3339, on Thailand's clock.
pub fn in_thailand(at: LogTimeMs) -> String {
    Zone::find(zone::DEFAULT).map_or_else(|| instant::utc(at), |zone| instant::local(at, &zone))
}

/// `12.5` for 1,250 basis points, which are not negative.
pub fn percent(basis_points: impl Into<i64>) -> String {
    let basis_points = basis_points.into();
    let text = format!("{}.{:02}", basis_points / 100, basis_points % 100);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}

fn dated(date: impl Display, write: impl FnOnce(Date) -> String) -> String {
    let text = date.to_string();
    text.get(.."2027-04-13".len()).and_then(|date| date.parse().ok()).map_or(text.clone(), write)
}
