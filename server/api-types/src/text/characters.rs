//! Characters that names may not contain: invisible ones, those that change how others are read,
//! and excessive marks.
//!
//! It defines them by Unicode classes, and knows where a joiner is needed: between the parts of an
//! emoji, after a virama, and between letters that join (RFC 5892, appendix A). Thai tones and
//! vowels above and below count as normal letters.

use unicode_normalization::char::{canonical_combining_class, is_combining_mark};
use unicode_segmentation::UnicodeSegmentation;

use crate::limits::{CLUSTER_CHARS_MAX, MARKS_PER_CLUSTER_MAX};

const NON_JOINER: char = '\u{200C}';
const JOINER: char = '\u{200D}';
/// Canonical combining class of a virama.
const VIRAMA: u8 = 9;

/// The first character that is not allowed at its position.
pub fn find_forbidden(text: &str) -> Option<char> {
    let mut before: Option<char> = None;
    let mut symbols = text.chars().peekable();
    while let Some(symbol) = symbols.next() {
        let after = symbols.peek().copied();
        let stands_well = match symbol {
            JOINER => joins(before, after),
            NON_JOINER => is_virama(before) || (is_joining(before) && is_joining(after)),
            // Selects text or emoji presentation.
            '\u{FE0E}' | '\u{FE0F}' => before.is_some_and(|before| {
                is_pictograph(before) || before.is_ascii_digit() || matches!(before, '#' | '*')
            }),
            // Selects a variant of an ideograph.
            '\u{E0100}'..='\u{E01EF}' => before.is_some_and(is_ideograph),
            symbol => !is_hidden(symbol),
        };
        if !stands_well {
            return Some(symbol);
        }
        before = Some(symbol);
    }
    None
}

/// Whether the text has anything other than spaces, marks and joiners.
pub fn shows_something(text: &str) -> bool {
    text.chars().any(|symbol| {
        !symbol.is_whitespace()
            && !is_combining_mark(symbol)
            && !matches!(symbol, JOINER | NON_JOINER)
    })
}

/// Whether one character has more code points or marks than any language uses.
pub fn has_overloaded_cluster(text: &str) -> bool {
    text.graphemes(true).any(|cluster| {
        let marks = cluster.chars().filter(|symbol| is_combining_mark(*symbol)).count();
        marks > MARKS_PER_CLUSTER_MAX || cluster.chars().count() > CLUSTER_CHARS_MAX
    })
}

/// Characters that are letters or symbols by class but look blank; no Unicode property identifies
/// them.
const BLANKS: [char; 4] = [
    // The Braille pattern without dots.
    '\u{2800}',
    // The full and half blanks of hieroglyphs.
    '\u{13441}',
    '\u{13442}',
    // The null notehead of music.
    '\u{1D159}',
];

/// Control and direction characters, line separators, tags, fillers, and characters without width
/// or meaning.
fn is_hidden(symbol: char) -> bool {
    symbol.is_control()
        || BLANKS.contains(&symbol)
        || matches!(symbol,
            '\u{AD}' | '\u{34F}' | '\u{61C}' | '\u{115F}' | '\u{1160}' | '\u{17B4}' | '\u{17B5}'
            | '\u{180B}'..='\u{180F}' | '\u{200B}' | '\u{200E}' | '\u{200F}' | '\u{2028}'..='\u{202E}'
            | '\u{2060}'..='\u{206F}' | '\u{3164}' | '\u{FE00}'..='\u{FE0D}' | '\u{FEFF}'
            | '\u{FFA0}' | '\u{FFF0}'..='\u{FFFC}' | '\u{13430}'..='\u{1343F}' | '\u{1BCA0}'..='\u{1BCA3}'
            | '\u{1D173}'..='\u{1D17A}' | '\u{E0000}'..='\u{E00FF}' | '\u{E01F0}'..='\u{E0FFF}'
            // Private use.
            | '\u{E000}'..='\u{F8FF}' | '\u{F0000}'..='\u{FFFFD}' | '\u{100000}'..='\u{10FFFD}'
            | '\u{FDD0}'..='\u{FDEF}')
        // Noncharacters, in any plane.
        || u32::from(symbol) & 0xFFFE == 0xFFFE
}

/// Whether a joiner is allowed here: between the parts of one emoji, or after a virama.
fn joins(before: Option<char>, after: Option<char>) -> bool {
    let ends_picture = |before| is_pictograph(before) || before == '\u{FE0F}';
    is_virama(before)
        || (before.is_some_and(ends_picture) && after.is_some_and(is_pictograph))
        || (is_joining(before) && is_joining(after))
}

fn is_virama(symbol: Option<char>) -> bool {
    symbol.is_some_and(|symbol| canonical_combining_class(symbol) == VIRAMA)
}

/// Whether it belongs to a script whose letters join: Arabic, Syriac, N'Ko, Mongolian.
fn is_joining(symbol: Option<char>) -> bool {
    symbol.is_some_and(|symbol| {
        matches!(symbol,
            '\u{620}'..='\u{74F}' | '\u{750}'..='\u{77F}' | '\u{7CA}'..='\u{7EA}' | '\u{860}'..='\u{8FF}'
            | '\u{1820}'..='\u{18AA}')
    })
}

/// Emoji and their components.
fn is_pictograph(symbol: char) -> bool {
    matches!(symbol,
        '\u{A9}' | '\u{AE}' | '\u{203C}' | '\u{2049}' | '\u{2122}' | '\u{2139}'
        | '\u{2190}'..='\u{21FF}' | '\u{2300}'..='\u{23FF}' | '\u{24C2}' | '\u{25A0}'..='\u{27BF}'
        | '\u{2900}'..='\u{297F}' | '\u{2B00}'..='\u{2BFF}' | '\u{3030}' | '\u{303D}' | '\u{3297}'
        | '\u{3299}' | '\u{1F000}'..='\u{1FAFF}')
}

fn is_ideograph(symbol: char) -> bool {
    matches!(symbol,
        '\u{3400}'..='\u{4DBF}' | '\u{4E00}'..='\u{9FFF}' | '\u{F900}'..='\u{FAFF}'
        | '\u{20000}'..='\u{3FFFD}')
}

#[cfg(test)]
mod tests {
    use regex::Regex;

    use super::*;

    /// Invisible characters: format characters and default-ignorable ones, except the visible signs
    /// that enclose numbers.
    const UNSEEN: &str =
        r"[[\p{Default_Ignorable_Code_Point}\p{Cf}]--\p{Prepended_Concatenation_Mark}]";

    #[test]
    fn characters_without_a_glyph_are_not_a_name() {
        let all: String = ('\0'..=char::MAX).collect();
        let unseen = Regex::new(UNSEEN).unwrap();
        let unseen = unseen.find_iter(&all).map(|found| found.as_str().to_owned());
        let unseen: Vec<_> = unseen.chain(BLANKS.map(String::from)).collect();
        assert!(unseen.len() > 4_000, "{}", unseen.len());
        for text in unseen {
            assert_eq!(find_forbidden(&text), text.chars().next(), "{text:?}");
        }
    }
}
