//! The table of phrases: every English text of an error, with its Thai (ADR 0031).
//!
//! Code words its errors in English; a reply in Thai looks them up here. In a row, `{name}` is a
//! value that is copied, such as a number or a date, and `{@name}` is another phrase.
//! **Invariant:** a text is translated as a whole or not at all.

mod accounts;
mod fields;
mod imports;
mod issuer;
mod lines;
mod parts;
mod payments;
mod photos;
mod receipts;
mod refusals;
mod requests;
mod searches;
mod titles;
mod webhooks;

use std::cmp::Reverse;
use std::collections::HashMap;
use std::sync::LazyLock;

use super::pattern::{Pattern, is_value};
use crate::limits::PHRASE_DEPTH_MAX;

/// Rows of the table. `xtask/src/tidy/phrases.rs` compares the same text with the sources.
macro_rules! phrases {
    ($($english:literal => $thai:literal;)*) => {
        pub const ROWS: &[(&str, &str)] = &[$(($english, $thai)),*];
    };
}
use phrases;

const TABLE: &[&[(&str, &str)]] = &[
    accounts::ROWS,
    fields::ROWS,
    imports::ROWS,
    issuer::ROWS,
    lines::ROWS,
    parts::ROWS,
    payments::ROWS,
    photos::ROWS,
    receipts::ROWS,
    refusals::ROWS,
    requests::ROWS,
    searches::ROWS,
    titles::ROWS,
    webhooks::ROWS,
];

static INDEX: LazyLock<Index> = LazyLock::new(Index::new);

/// The Thai of an English text; `None` if the table lacks it, or a part of it.
pub fn thai(english: &str) -> Option<String> {
    INDEX.thai(english, PHRASE_DEPTH_MAX)
}

/// The table, prepared for lookups.
struct Index {
    fixed: HashMap<&'static str, &'static str>,
    /// English and Thai; the most specific first.
    patterns: Vec<(Pattern, Pattern)>,
}

impl Index {
    fn new() -> Self {
        let (patterns, fixed): (Vec<_>, Vec<_>) = rows().partition(|row| row.0.contains('{'));
        let mut patterns: Vec<_> =
            patterns.into_iter().map(|(en, th)| (Pattern::new(en), Pattern::new(th))).collect();
        patterns.sort_by_key(|(english, _)| Reverse(english.fixed_bytes()));
        Self { fixed: fixed.into_iter().collect(), patterns }
    }

    fn thai(&self, text: &str, depth: usize) -> Option<String> {
        let below = depth.checked_sub(1)?;
        if let Some(thai) = self.fixed.get(text) {
            return Some((*thai).to_owned());
        }
        self.patterns.iter().find_map(|(english, thai)| {
            let found = english.read(text)?;
            thai.write(|name| {
                let (gap, part) = found.iter().find(|(gap, _)| gap.name == name)?;
                if gap.is_quoted || is_value(part) {
                    Some((*part).to_owned())
                } else if gap.is_phrase() {
                    self.thai(part, below)
                } else {
                    None
                }
            })
        })
    }
}

fn rows() -> impl Iterator<Item = (&'static str, &'static str)> {
    TABLE.iter().copied().flatten().copied()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use regex::Regex;

    use super::super::pattern::is_thai;
    use super::*;

    #[test]
    fn every_row_is_thai_and_keeps_the_gaps_numbers_and_names_of_its_english() {
        let specific = Regex::new(r"\{[^}]*\}|`[^`]*`|[0-9]+").unwrap();
        let specifics =
            |text| specific.find_iter(text).map(|it| it.as_str()).collect::<BTreeSet<_>>();
        for (english, thai) in rows() {
            assert!(thai.contains(is_thai), "{english}");
            assert_eq!(specifics(english), specifics(thai), "{english}");
        }
    }

    #[test]
    fn no_row_is_repeated_or_hidden_by_another() {
        let mut seen = BTreeSet::new();
        let filled = |row| Pattern::new(row).write(|name| Some(name.to_uppercase())).unwrap();
        for (english, wanted) in rows() {
            assert!(seen.insert(english), "{english}");
            assert_eq!(thai(&filled(english)), Some(filled(wanted)), "{english}");
        }
    }

    #[test]
    fn phrases_within_phrases_are_translated_and_values_are_copied() {
        for (english, wanted) in [
            ("1 room is available, 3 are requested.", "มีห้องว่าง 1 ห้อง แต่คุณต้องการ 3 ห้อง"),
            ("must be a whole number from 0 to 255", "ต้องเป็นจำนวนเต็มตั้งแต่ 0 ถึง 255"),
            ("must be `th` or `en`", "ต้องเป็น `th` หรือ `en`"),
            ("must be an id that begins with `htl_`", "ต้องเป็นรหัสที่ขึ้นต้นด้วย `htl_`"),
            ("is not a token of `a guest`", "ไม่ใช่โทเค็นของ `a guest`"),
            ("is not a token of `{method}`", "ไม่ใช่โทเค็นของ `{method}`"),
            (
                "The body must be an object with `a`, `b` and `c`.",
                "เนื้อหาคำขอต้องเป็นออบเจ็กต์ที่มี `a`, `b` และ `c`",
            ),
        ] {
            assert_eq!(thai(english).as_deref(), Some(wanted));
        }
    }

    #[test]
    fn a_text_with_an_unknown_part_is_not_translated() {
        for english in ["", "must be purple", "must be a prime", "must be between you and me"] {
            assert_eq!(thai(english), None, "{english}");
        }
    }

    #[test]
    fn phrases_nest_up_to_the_limit() {
        let nested = |depth: usize| thai(&("a guest or ".repeat(depth - 1) + "an admin"));
        assert!(nested(PHRASE_DEPTH_MAX).is_some());
        assert_eq!(nested(PHRASE_DEPTH_MAX + 1), None);
    }
}
