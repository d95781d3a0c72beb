//! Translates English that has lost its id, by finding the id whose fixed text it has.
//!
//! Serde's errors carry only a string, and imports store their errors in English. Such a text may
//! quote a request, so matching never backtracks.

use super::catalogue::Catalogue;
use super::message::{fill, pieces};
use crate::limits::PHRASE_DEPTH_MAX;

/// What a text has in the place of a gap.
struct Part<'a> {
    gap: &'a str,
    text: &'a str,
    /// It stands between backticks, so it may contain anything.
    is_quoted: bool,
}

pub fn translate(catalogue: &Catalogue, english: &str) -> Option<String> {
    translate_nested(catalogue, english, PHRASE_DEPTH_MAX)
}

fn translate_nested(catalogue: &Catalogue, english: &str, depth: usize) -> Option<String> {
    let below = depth.checked_sub(1)?;
    if let Some(translation) = catalogue.get(english) {
        return Some(translation.to_owned());
    }
    catalogue.patterns.iter().find_map(|id| {
        let parts = split(id, english)?;
        fill(catalogue.get(id)?, &|gap| {
            let part = parts.iter().find(|part| part.gap == gap)?;
            if part.is_quoted || is_value(part.text) {
                Some(part.text.to_owned())
            } else if gap.starts_with('@') {
                translate_nested(catalogue, part.text, below)
            } else {
                None
            }
        })
    })
}

/// What fills each gap of `id`, if `english` has its fixed text.
fn split<'a>(id: &'a str, english: &'a str) -> Option<Vec<Part<'a>>> {
    let mut pieces = pieces(id).peekable();
    let mut before = pieces.next()?.text;
    let mut rest = english.strip_prefix(before)?;
    let mut parts = Vec::new();
    while let Some(piece) = pieces.next() {
        let (text, after) = match pieces.peek() {
            Some(_) => rest.split_once(piece.text)?,
            None => (rest.strip_suffix(piece.text)?, ""),
        };
        parts.push(Part { gap: piece.gap?, text, is_quoted: before.ends_with('`') });
        before = piece.text;
        rest = after;
    }
    Some(parts)
}

/// Whether a text is the same in every language: a number, a date, a path, a name in backticks, or
/// a list of names. English words are not.
fn is_value(text: &str) -> bool {
    let is_word = text.bytes().all(|byte| byte.is_ascii_lowercase());
    !is_word && text.split(", ").all(|item| !item.contains(' '))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::language::catalogue::THAI;

    fn thai(english: &str) -> Option<String> {
        translate(&THAI, english)
    }

    #[test]
    fn no_id_is_hidden_by_another() {
        let filled = |template: &str, word: &str| {
            let filling = |gap: &str| {
                Some(if gap.starts_with('@') { word.to_owned() } else { gap.to_uppercase() })
            };
            fill(template, &filling).unwrap()
        };
        for id in &THAI.patterns {
            let wanted = filled(THAI.get(id).unwrap(), "คุณ");
            assert_eq!(thai(&filled(id, "you")), Some(wanted), "{id}");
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
