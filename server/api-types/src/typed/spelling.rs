//! Removes the differences between texts that look the same, or that only a keyboard has caused.

use std::borrow::Cow;

use unicode_normalization::UnicodeNormalization;

/// The text with ASCII digits, spaces and dashes, without invisible marks or spaces around it, and
/// without the `'` or `="…"` that makes a spreadsheet keep it as text.
pub fn plain(text: &str) -> Cow<'_, str> {
    if text.chars().all(|symbol| usual(symbol) == Some(symbol)) {
        return Cow::Borrowed(unwrapped(text));
    }
    let text: String = text.chars().filter_map(usual).collect();
    Cow::Owned(unwrapped(&text).to_owned())
}

/// For comparing names and headings: [`plain`], in lower case and **without any spaces**. Thai
/// that was typed in another order of keys gets its correct spelling.
pub fn folded(text: &str) -> String {
    let text = plain(text);
    let lower_case = text.nfkc().flat_map(char::to_lowercase);
    let mut symbols: Vec<char> = lower_case.filter(|it| !it.is_whitespace()).collect();
    for marks in symbols.split_mut(|it| !is_thai_mark(*it)) {
        marks.sort_unstable();
    }
    symbols.dedup_by(|next, before| next == before && is_thai_mark(*next));
    // Normalising has split the vowel sara am into a ring and sara aa, as some people type it.
    String::from_iter(symbols).replace("\u{E4D}\u{E32}", "\u{E33}").replace("\u{E40}\u{E40}", "แ")
}

/// The vowels and tones above and below a letter. Their code points are in the order of spelling.
fn is_thai_mark(symbol: char) -> bool {
    matches!(symbol, '\u{E31}' | '\u{E34}'..='\u{E3A}' | '\u{E47}'..='\u{E4E}')
}

/// `None` for what cannot be seen.
fn usual(symbol: char) -> Option<char> {
    let shifted =
        |from: char, to: char| char::from_u32(u32::from(symbol) - u32::from(from) + u32::from(to));
    match symbol {
        ' '..='~' => Some(symbol),
        '๐'..='๙' => shifted('๐', '0'),
        // The full-width forms of ASCII.
        '\u{FF01}'..='\u{FF5E}' => shifted('\u{FF01}', '!'),
        '\u{2010}'..='\u{2015}' | '\u{2212}' => Some('-'),
        '\u{AD}' | '\u{61C}' | '\u{200B}'..='\u{200F}' | '\u{202A}'..='\u{202E}' => None,
        '\u{2060}'..='\u{2069}' | '\u{FE0E}' | '\u{FE0F}' | '\u{FEFF}' => None,
        _ if symbol.is_whitespace() => Some(' '),
        _ => Some(symbol),
    }
}

fn unwrapped(text: &str) -> &str {
    let text = text.trim_ascii();
    let in_formula = text.strip_prefix("=\"").and_then(|rest| rest.strip_suffix('"'));
    in_formula.or_else(|| text.strip_prefix('\'')).unwrap_or(text).trim_ascii()
}
