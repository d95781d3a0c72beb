//! Compares the server's table of phrases with the texts in its sources.
//!
//! Texts are compared by their words, without the gaps that are filled at run time. Invariant: every
//! text that a client of the public listener can read has a row, and every row has its text.

use std::collections::BTreeSet;
use std::path::PathBuf;

use proc_macro2::{Delimiter, TokenStream, TokenTree};

use super::{error_codes, style};

const TABLE: &str = "server/contract/src/language/phrases/";
const CODES: &str = "server/contract/src/problem/codes/";

/// Here every literal of two words or more counts as a text for clients.
const WORDED_IN: [&str; 4] =
    ["server/api/src/", "server/ari/src/", "server/contract/src/", "server/http/src/"];

/// Except in these modules of theirs, which write for operators, for the API description or for
/// protocols.
const NOT_FOR_CLIENTS: &[&str] = &[
    "browser", "caching", "describe", "docs", "language", "meanings", "ops", "recorder",
    "settings", "tls", "words",
];

/// Except in the arguments of these macros and functions.
const NOT_SENT: &[&str] = &[
    "debug",
    "info",
    "warn",
    "error",
    "assert",
    "expect",
    "from_static",
    "other",
    "quoted",
    "split",
    "starts_with",
    "strptime",
];

/// Except for texts that begin like this: serde's messages, and a reply written by hand.
const NOT_OURS: &[&str] = &["invalid ", "unknown variant", "HTTP/1.1 "];

/// Complaints about texts without a row, and about rows without a text.
#[must_use]
pub fn untranslated(files: &[(PathBuf, String)]) -> Vec<String> {
    let (mut rows, mut texts, mut written) = (Vec::new(), Vec::new(), BTreeSet::new());
    for (path, source) in files {
        let place = path.to_string_lossy().into_owned();
        let is_ours = place.starts_with("server/") || place.starts_with("engine/");
        if !is_ours || place.contains("/tests") {
            continue;
        }
        let mut found = Vec::new();
        literals(style::before_tests(source).parse().unwrap_or_default(), Use::Sent, &mut found);
        let placed = |text| (place.clone(), text);
        if place.starts_with(TABLE) {
            let sides = found.into_iter().filter(|(_, used)| *used == Use::Sent);
            rows.extend(sides.step_by(2).map(|(english, _)| placed(english)));
            continue;
        }
        written.extend(found.iter().map(|(text, _)| words(text)));
        if place.starts_with(CODES) {
            texts.extend(error_codes::titles(source).into_iter().map(placed));
        } else {
            found.retain(|(text, used)| is_for_clients(&place, text, *used));
            texts.extend(found.into_iter().map(|(text, _)| placed(text)));
        }
    }
    let known: BTreeSet<_> = rows.iter().map(|(_, english)| words(english)).collect();
    let lacking = texts.iter().filter(|(_, text)| !known.contains(&words(text)));
    let lacking = lacking.map(|(place, text)| format!("{place}: \"{text}\" has no row in {TABLE}"));
    // Parts are put together at run time.
    let whole = rows.iter().filter(|(place, _)| !place.ends_with("/parts.rs"));
    let unused = whole.filter(|(_, english)| !written.contains(&words(english)));
    let unused = unused.map(|(place, english)| format!("{place}: no source says \"{english}\""));
    lacking.chain(unused).collect()
}

/// What a literal is used for.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Use {
    Sent,
    /// In `#[error(…)]`. Errors for clients are sentences; those for operators have no full stop.
    Error,
    Other,
}

fn is_for_clients(place: &str, text: &str, used: Use) -> bool {
    let module = WORDED_IN.iter().find_map(|folder| place.strip_prefix(folder));
    let begins = |text: &str, starts: &[&str]| starts.iter().any(|start| text.starts_with(start));
    match used {
        Use::Sent => {
            let words = words(text);
            module.is_some_and(|module| !begins(module, NOT_FOR_CLIENTS))
                && words.split(' ').filter(|word| word.contains(char::is_alphabetic)).count() > 1
                && !begins(text, NOT_OURS)
        }
        Use::Error => text.starts_with(char::is_uppercase) && text.ends_with('.'),
        Use::Other => false,
    }
}

/// Collects the string literals, with continued lines joined.
fn literals(tokens: TokenStream, used: Use, found: &mut Vec<(String, Use)>) {
    let mut before = String::new();
    for token in tokens {
        match &token {
            TokenTree::Group(group) => {
                let is_call = group.delimiter() == Delimiter::Parenthesis;
                let within = match before.as_str() {
                    "#" => Use::Other,
                    "error" if used == Use::Other => Use::Error,
                    name if is_call && NOT_SENT.contains(&name) => Use::Other,
                    _ => used,
                };
                literals(group.stream(), within, found);
                before.clear();
            }
            TokenTree::Literal(literal) => {
                let literal = literal.to_string();
                let text = literal.strip_prefix('"').and_then(|text| text.strip_suffix('"'));
                let joined = |text: &str| text.split("\\\n").map(str::trim_start).collect();
                found.extend(text.map(|text| (joined(text), used)));
            }
            TokenTree::Punct(mark) if mark.as_char() == '!' => {}
            TokenTree::Punct(_) | TokenTree::Ident(_) => before = token.to_string(),
        }
    }
}

/// A text without its gaps. A gap at its end may have been written together with the full stop.
fn words(text: &str) -> String {
    let fixed: String = text.split(['{', '}']).step_by(2).collect();
    fixed.trim_end_matches(" .").trim().to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn complaints(source: &str) -> usize {
        let table = "//! Rows.\nphrases! { \"at most {most} rooms\" => \"ไม่เกิน {most} ห้อง\"; }";
        let files = [(format!("{TABLE}a.rs"), table), ("server/http/src/a.rs".to_owned(), source)];
        untranslated(&files.map(|(path, text)| (path.into(), text.to_owned()))).len()
    }

    #[test]
    fn a_text_without_a_row_and_a_row_without_a_text_are_complaints() {
        let said = "format!(\"at most \\\n  {MAX} rooms\");";
        assert_eq!(complaints(said), 0);
        assert_eq!(complaints(""), 1);
        for (more, count) in [
            (r#"fault("too many beds");"#, 1),
            (r#"#[error("The token is odd.")]"#, 1),
            (r#"#[error("cannot listen here")]"#, 0),
            (r#"tracing::error!("The disk is slow.");"#, 0),
            ("/// A comment for readers.\nstruct A;", 0),
        ] {
            assert_eq!(complaints(&format!("{said} {more}")), count, "{more}");
        }
    }
}
