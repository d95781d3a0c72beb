//! Completes headings such as `3-Aug`, or `1` to `31`, by a title such as "August 2027".
//!
//! **Invariant:** a heading becomes a date only in the one month that all titles above it name.

use holdfast_engine::civil::Night;

use super::SEPARATORS;
use crate::typed;

/// Fewer numbers in a header may be guests or nights.
const SHORTEST_MONTH_DAYS: usize = 28;

/// A leap year, so that every day and month is a date in it.
const ANY_YEAR: &str = "2028";

/// What the titles since the last header have said.
#[derive(Debug, Clone, Copy, Default)]
pub struct TitledMonth {
    month: Option<i8>,
    /// Its first night, once a title has given the year.
    first: Option<Night>,
    is_contradicted: bool,
}

impl TitledMonth {
    pub fn note(&mut self, title: &str) {
        let title = typed::plain(title).replace("เดือน", " ").replace("พ.ศ.", " ");
        let is_gap = |it: char| SEPARATORS.contains(&it) || " -/:()\"".contains(it);
        let words: Vec<_> = title.split(is_gap).filter(|it| !it.is_empty()).collect();
        for (at, word) in words.iter().enumerate().filter(|(_, it)| !it.contains(char::is_numeric))
        {
            let first_in = |year: &str| typed::date(&format!("1 {word} {year}"), None).ok();
            let Some(month) = first_in(ANY_YEAR).map(|it| it.date().month()) else { continue };
            self.is_contradicted |= *self.month.get_or_insert(month) != month;
            // "Printed on 27 December 2026" is not about that month.
            let has_day = words[..at].last().is_some_and(|it| it.starts_with(char::is_numeric));
            let year = words.get(at + 1).copied().filter(|it| it.len() == 4 && !has_day);
            if let Some(first) = year.and_then(first_in) {
                self.is_contradicted |= *self.first.get_or_insert(first) != first;
            }
        }
    }

    /// The date that each cell of a header stands for, or nothing if it is no such header.
    pub fn dates(self, cells: &[&str]) -> Vec<Option<String>> {
        let Some(first) = self.first.filter(|_| !self.is_contradicted) else { return Vec::new() };
        let numbers: Vec<u16> = cells.iter().filter_map(|it| it.parse().ok()).collect();
        let is_whole_month = numbers.len() >= SHORTEST_MONTH_DAYS
            && numbers.iter().zip(1_u16..).all(|(number, day)| *number == day);
        let date = |cell: &&str| {
            let night = match cell.parse::<u16>() {
                Ok(day) if is_whole_month && day <= 31 => first.plus(day - 1),
                _ if !cell.contains(char::is_alphabetic) => return None,
                _ => typed::date(&format!("{cell} {}", first.date().year()), None).ok()?,
            };
            (night.date().month() == first.date().month()).then(|| night.to_string())
        };
        let dates: Vec<_> = cells.iter().map(date).collect();
        // Alone, `Aug-27` is more likely a month.
        if dates.iter().flatten().count() > 1 { dates } else { Vec::new() }
    }
}

/// Whether it is a day and a month.
pub fn lacks_year(text: &str) -> bool {
    !typed::is_number(text)
        && !typed::is_date(text)
        && typed::is_date(&format!("{text} {ANY_YEAR}"))
}
