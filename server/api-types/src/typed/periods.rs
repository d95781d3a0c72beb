//! Ranges of nights as rate sheets write them, such as `1 May - 31 Oct 2027` or `May 2027`.
//!
//! **Invariant:** a year is never assumed. It comes from the other end, or from a longer period
//! that has the range exactly once.

use holdfast_engine::Night;

use super::words::{after_one_of, month_at, split_digits, weekday_at};
use super::{date, is_date};
use crate::ari::{DateOrder, Refusal};

const UNTIL: [&str; 8] = ["-", "~", "ถึง", " to ", " until ", " till ", " through ", " thru "];
const JOINING: &[&str] = &["to", "until", "till", "through", "thru", "st", "nd", "rd", "th", "of"];

/// The ends stay text until the whole file has shown the order of day and month.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Period {
    pub ends: [String; 2],
    /// The first night has the year of the last, unless it would then come after it.
    borrows_year: bool,
}

impl Period {
    /// `text` is plain, and has a year.
    pub fn parse(text: &str) -> Option<Self> {
        if let Some(ends) = day_or_month(text) {
            return Some(Self { ends, borrows_year: false });
        }
        let text = text.to_ascii_lowercase();
        let mut marks = UNTIL.iter().flat_map(|word| text.match_indices(word));
        marks
            .find_map(|(at, word)| Self::between(text[..at].trim(), text[at + word.len()..].trim()))
    }

    /// Whether it would be a period with a year after it.
    pub fn lacks_year(text: &str) -> bool {
        let is_day = |end: &str| end.trim_end_matches([' ', '.']).matches(['.', '/']).count() == 1;
        let has_numeric_ends = text.split_once('-').is_some_and(|it| is_day(it.0) && is_day(it.1));
        // A leap year has every day.
        (text.contains(char::is_alphabetic) || has_numeric_ends)
            && Self::parse(&format!("{text} 2028")).is_some()
    }

    /// For a text that lacks its year.
    pub fn within(text: &str, [first, last]: [Night; 2]) -> Option<Self> {
        let years = (first.date().year()..=last.date().year()).take(4);
        let all = years.filter_map(|year| Self::parse(&format!("{text} {year}")));
        let mut inside = all.filter(|it| it.is_within([first, last]));
        // `Aug-27` may be a day or a month.
        let may_be_month =
            month_at(text).is_some_and(|(_, rest)| rest.len() == 3 && rest.starts_with('-'));
        inside.next().filter(|_| inside.next().is_none() && !may_be_month)
    }

    /// Whether a run of letters can be a part of one.
    pub fn may_have(word: &str) -> bool {
        !word.is_ascii()
            || month_at(word).or(weekday_at(word)).is_some()
            || after_one_of(word, JOINING).is_some()
    }

    fn between(from: &str, to: &str) -> Option<Self> {
        let month_of_from = || Some(&from[..from.len() - month_at(from)?.1.len()]);
        let [_, last] = day_or_month(to).or_else(|| {
            day_or_month(&format!("{} {to}", month_of_from()?))
                .filter(|[first, last]| first == last)
        })?;
        if let Some([first, _]) = day_or_month(from) {
            return Some(Self { ends: [first, last], borrows_year: false });
        }
        let (day, rest) = split_digits(from);
        if rest.is_empty() || JOINING.contains(&rest) {
            let first =
                date(&last, None).ok()?.date().with().day(day.parse().ok()?).build().ok()?;
            return Some(Self { ends: [first.to_string(), last], borrows_year: false });
        }
        let any = [DateOrder::Dmy, DateOrder::Mdy]
            .into_iter()
            .find_map(|it| date(&last, Some(it)).ok())?;
        let [first, _] = day_or_month(&format!("{from} {}", any.date().year()))?;
        Some(Self { ends: [first, last], borrows_year: true })
    }

    /// The first and the last night.
    pub fn nights(&self, order: Option<DateOrder>) -> Result<[Night; 2], Refusal> {
        let [first, last] = [date(&self.ends[0], order)?, date(&self.ends[1], order)?];
        // Within one month, the days are more likely swapped.
        if self.borrows_year && first.date().month() > last.date().month() {
            let day = first.date();
            return Ok([
                date(&format!("{}-{}-{}", day.year() - 1, day.month(), day.day()), None)?,
                last,
            ]);
        }
        Ok([first, last])
    }

    /// Whatever the order of day and month turns out to be.
    pub fn is_within(&self, [first, last]: [Night; 2]) -> bool {
        let readings = [DateOrder::Dmy, DateOrder::Mdy].map(|it| self.nights(Some(it)).ok());
        let mut valid = readings.into_iter().flatten().peekable();
        valid.peek().is_some() && valid.all(|[from, to]| first <= from && to <= last)
    }

    /// Whether `outer` is only its heading: it has all of it, or is a month that has some of it.
    pub fn is_part_of(&self, outer: &Self) -> bool {
        [DateOrder::Dmy, DateOrder::Mdy].map(Some).into_iter().any(|order| {
            let (Ok([from, to]), Ok([first, last])) = (self.nights(order), outer.nights(order))
            else {
                return false;
            };
            let is_month = first.date().day() == 1 && first.date().last_of_month() == last.date();
            let is_larger = from <= first && last <= to;
            first <= from && to <= last || is_month && !is_larger && from < last && first < to
        })
    }

    pub fn is_one_night(&self) -> bool {
        self.ends[0] == self.ends[1]
    }
}

/// The ends of a date, or of a month such as `May 2027` or `2027-05`.
fn day_or_month(text: &str) -> Option<[String; 2]> {
    if is_date(text) {
        return Some([text.to_owned(), text.to_owned()]);
    }
    let first = match text.as_bytes() {
        [b'2', _, _, _, b'-', _, _] => format!("{text}-01"),
        _ => {
            let year = month_at(text)?.1.rsplit(|it: char| !it.is_ascii_digit()).next()?;
            year.parse::<u16>().ok().filter(|year| *year > 31).map(|_| format!("1 {text}"))?
        }
    };
    let first = date(&first, None).ok()?.date();
    Some([first.to_string(), first.last_of_month().to_string()])
}
