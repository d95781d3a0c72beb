//! Puts the texts of errors into the language of the reply, just before they are sent.
//!
//! Codes, pointers and all other members stay as they are. **Invariant:** a Thai reply has no
//! English sentence: a detail that the table of phrases lacks gives way to the title of its code.

use super::{Blocker, Problem, codes};
use crate::language::{Language, thai};

/// For a code without a title: "The request cannot be processed".
const REFUSED_TH: &str = "ไม่สามารถดำเนินการตามคำขอได้";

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
        detail(language, &problem.code, pointer, &mut problem.detail);
        for error in &mut problem.errors {
            detail(language, &error.code, &error.pointer, &mut error.detail);
        }
        for blocker in &mut problem.blockers {
            detail(language, &blocker.code, "", &mut blocker.detail);
        }
        self
    }
}

impl Blocker {
    /// The blocker with its detail in `language`.
    #[must_use]
    pub fn in_language(mut self, language: Language) -> Self {
        detail(language, &self.code, "", &mut self.detail);
        self
    }
}

/// The title of a code of any table.
pub(crate) fn title(language: Language, code: &str) -> String {
    let within = || [codes::BLOCKERS, codes::LINES].iter().find_map(|it| codes::find(it, code));
    let english = codes::problem(code).or_else(within).map_or(code, |known| known.title);
    match language {
        Language::En => english.to_owned(),
        Language::Th => thai(english).unwrap_or_else(|| REFUSED_TH.to_owned()),
    }
}

/// Translates the English detail of `code`, which may begin with the pointer of its field.
pub(crate) fn detail(language: Language, code: &str, pointer: &str, text: &mut String) {
    if language == Language::En {
        return;
    }
    let english = text.strip_prefix(pointer).and_then(|rest| rest.strip_prefix(": "));
    let english = english.unwrap_or(text);
    let translated = thai(english).unwrap_or_else(|| title(language, code));
    text.replace_range(text.len() - english.len().., &translated);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_pointer_before_a_detail_is_kept() {
        let problem = Problem::field("/a: b", "field.range", "must be between 3 and 7");
        let problem = problem.in_language(Language::Th);
        assert_eq!(problem.detail, "/a: b: ต้องอยู่ระหว่าง 3 ถึง 7");
        assert_eq!(problem.errors[0].detail, "ต้องอยู่ระหว่าง 3 ถึง 7");
    }

    #[test]
    fn a_detail_that_the_table_lacks_gives_way_to_the_title() {
        let said = |code| Problem::conflict(code, "Not in the table.").in_language(Language::Th);
        assert_eq!(said("hold.expired").detail, "หมดเวลากันห้องแล้ว");
        assert_eq!(said("unheard_of").detail, REFUSED_TH);
    }
}
