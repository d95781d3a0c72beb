//! Words for yes and no, weekdays and months: in English, Thai, and the German of its spreadsheets.

use super::plain;
use crate::ari::Day;

const WEEK: [Day; 7] = [Day::Mon, Day::Tue, Day::Wed, Day::Thu, Day::Fri, Day::Sat, Day::Sun];

const WEEKDAYS: [&[&str]; 7] = [
    &["mon", "monday", "mondays", "mo", "montag", "จ", "จันทร์"],
    &["tue", "tuesday", "tuesdays", "tu", "tues", "di", "dienstag", "อ", "อังคาร"],
    &["wed", "wednesday", "wednesdays", "we", "weds", "mi", "mittwoch", "พ", "พุธ"],
    &[
        "thu",
        "thursday",
        "thursdays",
        "th",
        "thur",
        "thurs",
        "do",
        "donnerstag",
        "พฤ",
        "พฤหัส",
        "พฤหัสฯ",
        "พฤหัสบดี",
    ],
    &["fri", "friday", "fridays", "fr", "freitag", "ศ", "ศุกร์"],
    &["sat", "saturday", "saturdays", "sa", "samstag", "ส", "เสาร์"],
    &["sun", "sunday", "sundays", "su", "so", "sonntag", "อา", "อาทิตย์"],
];

const MONTHS: [&[&str]; 12] = [
    &["jan", "january", "januar", "มค", "มกรา", "มกราคม"],
    &["feb", "february", "februar", "กพ", "กุมภา", "กุมภาพันธ์"],
    &["mar", "march", "mrz", "mär", "märz", "มีค", "มีนา", "มีนาคม"],
    &["apr", "april", "เมย", "เมษา", "เมษายน"],
    &["may", "mai", "พค", "พฤษภา", "พฤษภาคม"],
    &["jun", "june", "juni", "มิย", "มิถุนา", "มิถุนายน"],
    &["jul", "july", "juli", "กค", "กรกฎา", "กรกฎาคม", "กรกฏาคม"],
    &["aug", "august", "สค", "สิงหา", "สิงหาคม"],
    &["sep", "sept", "september", "กย", "กันยา", "กันยายน"],
    &["oct", "october", "okt", "oktober", "ตค", "ตุลา", "ตุลาคม"],
    &["nov", "november", "พย", "พฤศจิกา", "พฤศจิกายน"],
    &["dec", "december", "dez", "dezember", "ธค", "ธันวา", "ธันวาคม"],
];

const YES: &[&str] =
    &["true", "yes", "1", "y", "t", "จริง", "ใช่", "wahr", "ja", "✓", "✔", "☑", "✅", "√"];
const NO: &[&str] = &["false", "no", "0", "n", "f", "เท็จ", "ไม่", "ไม่ใช่", "falsch", "nein", "☐"];

const EVERY_DAY: &[&str] = &["all", "all days", "daily", "every day", "everyday", "ทุกวัน"];
const UNTIL: &[&str] = &["to", "through", "thru", "until", "till", "bis", "ถึง"];
const BETWEEN_DAYS: &[&str] = &["and", "every", "und", "และ", "ทุก", "วัน"];

/// Yes or no. A cross is neither: some people tick a box with it, and others mean "no".
pub fn flag(text: &str) -> Option<bool> {
    let text = plain(text);
    if is_one_of(&text, NO) { Some(false) } else { is_one_of(&text, YES).then_some(true) }
}

/// The days of a list such as `Fri, Sat`, `Mon-Thu` or `ศ. ส.`, each once and in the order written.
/// "Weekend" is not read, because hotels differ on whether it begins with Friday's night.
pub fn weekdays(text: &str) -> Option<Vec<Day>> {
    let text = plain(text);
    if is_one_of(&text, EVERY_DAY) {
        return Some(WEEK.to_vec());
    }
    let mut days = Vec::new();
    let mut rest = skip_to_day(&text);
    while !rest.is_empty() {
        let (first, after_first) = weekday_at(rest)?;
        let mut last = first;
        rest = after_first.trim_start_matches(['.', ' ']);
        if let Some(end) = rest.strip_prefix(['-', '~']).or_else(|| after_one_of(rest, UNTIL)) {
            (last, rest) = weekday_at(skip_to_day(end))?;
        }
        for number in first..=first + (last + 7 - first) % 7 {
            let day = WEEK[usize::from(number % 7)];
            if !days.contains(&day) {
                days.push(day);
            }
        }
        rest = skip_to_day(rest);
    }
    (!days.is_empty()).then_some(days)
}

fn skip_to_day(mut text: &str) -> &str {
    loop {
        text = text.trim_start_matches([' ', ',', ';', '|', '/', '&', '+', '.']);
        let Some(rest) = after_one_of(text, BETWEEN_DAYS) else { return text };
        text = rest;
    }
}

/// The weekday that `text` begins with, from 0 for Monday, and the text after it.
pub(super) fn weekday_at(text: &str) -> Option<(u8, &str)> {
    longest_at(text, &WEEKDAYS)
}

/// The month that `text` begins with, from 1, and the text after it.
pub(super) fn month_at(text: &str) -> Option<(u8, &str)> {
    longest_at(text, &MONTHS).map(|(index, rest)| (index + 1, rest))
}

fn longest_at<'a>(text: &'a str, table: &[&[&str]]) -> Option<(u8, &'a str)> {
    let rows = table.iter().zip(0..);
    let found = rows.filter_map(|(words, index)| Some((index, after_one_of(text, words)?)));
    found.min_by_key(|(_, rest)| rest.len())
}

pub(super) fn is_one_of(text: &str, words: &[&str]) -> bool {
    words.iter().any(|word| word.eq_ignore_ascii_case(text))
}

/// The text after the longest of the words that it begins with.
pub(super) fn after_one_of<'a>(text: &'a str, words: &[&str]) -> Option<&'a str> {
    words.iter().filter_map(|word| after(text, word)).min_by_key(|rest| rest.len())
}

/// A Latin word must end there. A Thai one need not, and may have the dots of an abbreviation.
fn after<'a>(text: &'a str, word: &str) -> Option<&'a str> {
    // A label is compared with hundreds of words, and its first byte rules out most.
    if let ([own, ..], [wanted, ..]) = (text.as_bytes(), word.as_bytes())
        && *own | 0x20 != *wanted | 0x20
        && !matches!(own, b'.' | b' ')
    {
        return None;
    }
    if word.starts_with(|first: char| first.is_ascii()) {
        let (start, rest) = text.split_at_checked(word.len())?;
        let is_word = start.eq_ignore_ascii_case(word)
            && !rest.starts_with(|next: char| next.is_ascii_alphabetic());
        return is_word.then_some(rest);
    }
    word.chars().try_fold(text, |rest, it| rest.trim_start_matches(['.', ' ']).strip_prefix(it))
}

/// The digits that `text` begins with, and the text after them.
pub(super) fn split_digits(text: &str) -> (&str, &str) {
    text.split_at(text.bytes().take_while(u8::is_ascii_digit).count())
}
