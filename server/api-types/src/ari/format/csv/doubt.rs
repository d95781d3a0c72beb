//! What the reader asks or warns about, besides the meaning of a column.
//!
//! **Invariant:** each answer that a question offers lets the reader go on.

use super::table::{SheetStart, place};
use crate::ari::Refusal;
use crate::ari::format::choices::Choices;
use crate::import::{LineError, Question};
use crate::language::Message;
use crate::message;

/// The subjects of the questions that are about no text of the file.
pub const WEEKEND: &str = "Weekend";
pub const HIDDEN: &str = "#hidden";
pub const REPEATED: &str = "#repeated";
pub const NUMBERS: &str = "#numbers";

#[derive(Debug, Clone)]
pub struct Doubt {
    /// The text by which it is answered, and the answers. A warning has none.
    pub subject: String,
    pub answers: &'static [&'static str],
    pub row: u64,
    pub refusal: Refusal,
}

impl Doubt {
    pub const IGNORE: &[&str] = &[Choices::IGNORE];
    pub const IGNORE_OR_SKIP: &[&str] = &[Choices::IGNORE, Choices::SKIP];
    pub const APPLY_OR_IGNORE: &[&str] = &["label", Choices::IGNORE];
    pub const ANY: &[&str] = &["label", Choices::IGNORE, Choices::SKIP];

    pub fn question(
        subject: &str,
        answers: &'static [&'static str],
        detail: impl Into<Message>,
    ) -> Self {
        Self {
            subject: subject.to_owned(),
            answers,
            row: 0,
            refusal: Refusal::new("csv.unclear", "", detail),
        }
    }

    pub fn warning(code: &str, detail: impl Into<Message>) -> Self {
        Self {
            subject: String::new(),
            answers: &[],
            row: 0,
            refusal: Refusal::new(code, "", detail),
        }
    }

    pub fn unused(text: &str) -> Self {
        Self::warning("csv.unused", message!("`{text}` was not used, and changes no value.", text))
    }

    pub fn weekend() -> Self {
        let detail = "Hotels differ on which nights are the weekend. Choose them, or write the days, such as `Fri-Sat`.";
        Self::question(WEEKEND, &["fri sat", "sat sun", "fri sat sun", "sat"], detail)
    }

    /// For the record with this number.
    #[must_use]
    pub fn at(mut self, sheet: Option<&SheetStart>, number: u64) -> Self {
        self.row = place(sheet, number, &mut self.refusal).max(1);
        self
    }

    pub fn is_question(&self) -> bool {
        !self.answers.is_empty()
    }

    pub fn as_warning(&self) -> LineError {
        LineError::of(self.row, self.refusal.clone())
    }

    pub fn as_question(&self) -> Question {
        Question {
            subject: self.subject.clone(),
            answers: self.answers.iter().map(|it| (*it).to_owned()).collect(),
            answer: None,
            cause: Some(self.as_warning()),
        }
    }
}
