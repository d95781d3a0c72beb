//! Infers the decimal mark from all numbers of a file.
//!
//! **Invariant:** one mark holds for the whole file, and no number of the file contradicts it.

use super::numeral::{Marks, Numeral};
use super::{DecimalMark, plain};
use crate::ari::Refusal;
use crate::message;

/// The first row of each kind of number.
#[derive(Debug, Clone, Default)]
pub struct MarkEvidence {
    /// The mark that goes with the file's separator.
    usual: Option<DecimalMark>,
    needs_point: Option<u64>,
    needs_comma: Option<u64>,
    /// It cannot be read without a mark.
    ambiguous: Option<u64>,
    /// The mark that a number shows beyond doubt.
    shown: Option<DecimalMark>,
    /// The usual mark, once a number has relied on it.
    implied: Option<DecimalMark>,
}

impl MarkEvidence {
    /// For a text file, whose separator decides where no number does: see [`DecimalMark::implied`].
    /// Between semicolons, THB `1.500` is 1500 too.
    pub fn with_separator(separator: u8) -> Self {
        Self { usual: DecimalMark::usual(separator), ..Self::default() }
    }

    /// `decimals` are those of the number's unit. What is no number says nothing; its row is
    /// rejected later.
    pub fn note(&mut self, row: u64, text: &str, decimals: u8) {
        if text.bytes().all(|byte| byte.is_ascii_digit()) {
            return;
        }
        let text = plain(text);
        let Some(numeral) = Numeral::parse(&text) else { return };
        match numeral.marks() {
            Marks::Any | Marks::Malformed => {}
            Marks::Only(mark) => self.note_shown(row, mark),
            Marks::Doubtful(sign) if decimals >= 3 => self.note_doubtful(row, sign),
            Marks::Doubtful(DecimalMark::Comma) => self.note_shown(row, DecimalMark::Point),
            Marks::Doubtful(DecimalMark::Point) => {
                self.note_doubtful(row, DecimalMark::Comma);
                // `98.125` is more likely a price that was not rounded, and only its row's fault.
                if numeral.ends_with_zero() {
                    self.needs_comma = self.needs_comma.or(Some(row));
                }
            }
        }
    }

    fn note_shown(&mut self, row: u64, mark: DecimalMark) {
        self.shown = Some(mark);
        match mark {
            DecimalMark::Point => self.needs_point = self.needs_point.or(Some(row)),
            DecimalMark::Comma => self.needs_comma = self.needs_comma.or(Some(row)),
        }
    }

    fn note_doubtful(&mut self, row: u64, likely: DecimalMark) {
        if self.usual == Some(likely) {
            self.implied = self.usual;
        } else {
            self.ambiguous = self.ambiguous.or(Some(row));
        }
    }

    /// The mark with which to read the file; `None` if none is declared, shown or needed.
    pub fn settle(&self, declared: Option<DecimalMark>) -> Result<Option<DecimalMark>, Refusal> {
        let conflict = match (self.needs_point, self.needs_comma, declared) {
            (Some(one), Some(other), _) => message!(
                "Row {one} has a number in the style of 1,500.00, but row {other} has one in the \
                 style of 1.500,00. Write all numbers in one style.",
                one,
                other
            ),
            (_, Some(row), Some(DecimalMark::Point)) => message!(
                "You chose the decimal point, but row {row} has a number in the style of 1.500,00. \
                 Choose the comma, or correct the row.",
                row
            ),
            (Some(row), _, Some(DecimalMark::Comma)) => message!(
                "You chose the decimal comma, but row {row} has a number in the style of 1,500.00. \
                 Choose the point, or correct the row.",
                row
            ),
            _ => return self.mark_if_needed(declared.or(self.shown)),
        };
        Err(Refusal::new("csv.decimal_conflict", "", conflict))
    }

    fn mark_if_needed(&self, mark: Option<DecimalMark>) -> Result<Option<DecimalMark>, Refusal> {
        let (None, Some(row)) = (mark, self.ambiguous) else { return Ok(mark.or(self.implied)) };
        let detail = message!(
            "A number in row {row} can be read in two ways, and no other number shows the decimal \
             mark. Choose `point` or `comma`, or write numbers without thousands separators.",
            row
        );
        Err(Refusal::new("csv.thousands_separator", "", detail))
    }
}
