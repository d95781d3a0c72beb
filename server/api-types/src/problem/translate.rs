//! Puts the texts of errors into the language of the reply, just before they are sent.
//!
//! Codes, pointers and all other members stay as they are. **Invariant:** a Thai reply has no
//! English sentence: a detail that the catalogue lacks gives way to the title of its code.

use super::{Blocker, Problem, codes};
use crate::language::{Language, Message};

/// For a code without a title.
const REFUSED: &str = "The request cannot be processed";

impl Problem {
    /// The problem with its title, detail, field errors and blockers in `language`.
    #[must_use]
    pub fn in_language(mut self, language: Language) -> Self {
        if language == Language::En {
            return self;
        }
        let problem = &mut *self;
        problem.title = title(language, &problem.code);
        let pointer = problem.errors.first().map_or("", |error| &error.pointer);
        detail(language, &problem.code, pointer, &problem.message, &mut problem.detail);
        for error in &mut problem.errors {
            detail(language, &error.code, &error.pointer, &error.message, &mut error.detail);
        }
        for blocker in &mut problem.blockers {
            detail(language, &blocker.code, "", &blocker.message, &mut blocker.detail);
        }
        self
    }
}

impl Blocker {
    /// The blocker with its detail in `language`.
    #[must_use]
    pub fn in_language(mut self, language: Language) -> Self {
        detail(language, &self.code, "", &self.message, &mut self.detail);
        self
    }
}

/// The title of a code of any table.
pub(crate) fn title(language: Language, code: &str) -> String {
    let within = || [codes::BLOCKERS, codes::LINES].iter().find_map(|it| codes::find(it, code));
    match codes::problem(code).or_else(within) {
        Some(known) => language.text_in("title", known.title).to_owned(),
        None if language == Language::En => code.to_owned(),
        None => language.text(REFUSED).to_owned(),
    }
}

/// Replaces `text`, the English of `message`, which may begin with the pointer of its field.
pub(crate) fn detail(
    language: Language,
    code: &str,
    pointer: &str,
    message: &Message,
    text: &mut String,
) {
    if language == Language::En {
        return;
    }
    // What was too long in English would be too long in any language.
    if text.ends_with('…') {
        return stored_detail(language, code, pointer, text);
    }
    let translated = message.translate(language).unwrap_or_else(|| title(language, code));
    let start = pointer_bytes(pointer, text);
    text.replace_range(start.., &translated);
}

/// The same for a detail of which only the English was kept.
pub(crate) fn stored_detail(language: Language, code: &str, pointer: &str, text: &mut String) {
    let start = pointer_bytes(pointer, text);
    let english = Message::rendered(text.split_off(start));
    text.push_str(&english.translate(language).unwrap_or_else(|| title(language, code)));
}

/// The length of the pointer and the colon with which `text` begins; 0 if it has none.
fn pointer_bytes(pointer: &str, text: &str) -> usize {
    let rest = text.strip_prefix(pointer).and_then(|rest| rest.strip_prefix(": "));
    rest.map_or(0, |rest| text.len() - rest.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_title_is_translated() {
        let tables =
            codes::PROBLEMS.into_iter().chain([codes::FIELDS, codes::BLOCKERS, codes::LINES]);
        for known in tables.flatten() {
            assert!(!Language::Th.text_in("title", known.title).is_ascii(), "{}", known.title);
        }
    }

    #[test]
    fn the_pointer_before_a_detail_is_kept() {
        let detail = crate::message!("must be between {low} and {high}", low = 3_u8, high = 7_u8);
        let problem = Problem::field("/a: b", "field.range", detail);
        let problem = problem.in_language(Language::Th);
        assert_eq!(problem.detail, "/a: b: ต้องอยู่ระหว่าง 3 ถึง 7");
        assert_eq!(problem.errors[0].detail, "ต้องอยู่ระหว่าง 3 ถึง 7");
    }

    #[test]
    fn a_detail_that_the_catalogue_lacks_gives_way_to_the_title() {
        let said = |code| Problem::conflict(code, "Not in the table.").in_language(Language::Th);
        assert_eq!(said("hold.expired").detail, "หมดเวลากันห้องแล้ว");
        assert_eq!(said("unheard_of").detail, "ไม่สามารถดำเนินการตามคำขอได้");
    }
}
