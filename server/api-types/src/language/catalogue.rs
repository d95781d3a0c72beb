//! The translations of one language, read from its gettext file in `locales/` (ADR 0064).
//!
//! The English text is the id of a message. Each `msgctxt`, `msgid` and `msgstr` is on one line.

use std::cmp::Reverse;
use std::collections::HashMap;
use std::sync::LazyLock;

use super::message::pieces;

pub static THAI: LazyLock<Catalogue> =
    LazyLock::new(|| Catalogue::parse(include_str!("../../locales/th.po")));

#[derive(Default)]
pub struct Catalogue {
    /// By id.
    translations: HashMap<String, String>,
    /// By context and id, for the few English texts that have several translations.
    exceptions: Vec<(String, String, String)>,
    /// The ids that have named gaps, those with the most fixed text first.
    pub patterns: Vec<String>,
}

impl Catalogue {
    fn parse(file: &str) -> Self {
        let mut catalogue = Self::default();
        let mut context = None;
        let mut id = String::new();
        for (keyword, quoted) in file.lines().filter_map(|line| line.split_once(' ')) {
            // JSON has the same escapes for quotes, backslashes and line breaks.
            let Ok(text) = serde_json::from_str::<String>(quoted) else { continue };
            match keyword {
                "msgctxt" => context = Some(text),
                "msgid" => id = text,
                "msgstr" => catalogue.insert(context.take(), std::mem::take(&mut id), text),
                _ => {}
            }
        }
        catalogue.patterns.sort_by_key(|id| Reverse(fixed_bytes(id)));
        catalogue
    }

    fn insert(&mut self, context: Option<String>, id: String, translation: String) {
        // The file's header has no id.
        if id.is_empty() || translation.is_empty() {
            return;
        }
        if let Some(context) = context {
            self.exceptions.push((context, id, translation));
            return;
        }
        // The gaps of pages are numbered.
        if id.contains('{') && !id.contains("{0}") {
            self.patterns.push(id.clone());
        }
        self.translations.insert(id, translation);
    }

    pub fn get(&self, id: &str) -> Option<&str> {
        self.translations.get(id).map(String::as_str)
    }

    /// The translation for this context, or else the general one.
    pub fn get_in(&self, context: &str, id: &str) -> Option<&str> {
        let exception = self.exceptions.iter().find(|entry| entry.0 == context && entry.1 == id);
        exception.map(|entry| entry.2.as_str()).or_else(|| self.get(id))
    }
}

/// The length of an id without its gaps.
fn fixed_bytes(id: &str) -> usize {
    pieces(id).map(|piece| piece.text.len()).sum()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use regex::Regex;

    use super::*;

    #[test]
    fn every_translation_is_thai_and_keeps_the_numbers_and_names_of_its_english() {
        let specific = Regex::new(r"`[^`]*`|[0-9]+").unwrap();
        let specifics = |text: &str| -> BTreeSet<String> {
            specific.find_iter(text).map(|it| it.as_str().to_owned()).collect()
        };
        let exceptions = THAI.exceptions.iter().map(|(_, english, thai)| (english, thai));
        for (english, thai) in THAI.translations.iter().chain(exceptions) {
            assert!(!thai.is_ascii() || matches!(thai.as_str(), "API" | "Wi-Fi"), "{english}");
            assert!(specifics(english).is_subset(&specifics(thai)), "{english}");
        }
    }

    #[test]
    fn a_file_has_a_header_comments_escapes_and_contexts() {
        let catalogue = Catalogue::parse(
            r#"msgid ""
msgstr "Language: de\n"

# "A comment"
msgctxt "mail"
msgid "Now"
msgstr "Neu"

msgid "Now"
msgstr "Jetzt"

msgid "A \"b\"\nc"
msgstr "D\ne"
"#,
        );
        assert_eq!(catalogue.get(""), None);
        assert_eq!(catalogue.get("Now"), Some("Jetzt"));
        assert_eq!(catalogue.get_in("mail", "Now"), Some("Neu"));
        assert_eq!(catalogue.get_in("title", "Now"), Some("Jetzt"));
        assert_eq!(catalogue.get("A \"b\"\nc"), Some("D\ne"));
    }
}
