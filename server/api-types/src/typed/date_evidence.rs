//! Infers the order of day and month from all dates of a file.
//!
//! **Invariant:** one order holds for the whole file, and no date of the file contradicts it.

use super::dates::{DateFault, WrittenDate};
use super::plain;
use crate::ari::{DateOrder, Refusal};
use crate::message;

const CONFLICT: &str = "date.order_conflict";

/// The first row of each kind of date.
#[derive(Debug, Clone, Default)]
pub struct DateEvidence {
    day_first: Option<u64>,
    month_first: Option<u64>,
    /// It cannot be read without an order.
    ambiguous: Option<u64>,
    /// The order that a date shows beyond doubt. `28/04/27` does not: it may begin with the year.
    shown: Option<DateOrder>,
}

impl DateEvidence {
    /// What is no date in either order says nothing; its row is rejected later.
    pub fn note(&mut self, row: u64, text: &str) {
        if matches!(text.as_bytes(), [_, _, _, _, b'-', _, _, b'-', _, _]) {
            return;
        }
        let text = plain(text);
        let Some(written) = WrittenDate::parse(&text) else { return };
        let is_ambiguous = written.only_night() == Err(DateFault::Ambiguous);
        if is_ambiguous {
            self.ambiguous = self.ambiguous.or(Some(row));
        }
        match [DateOrder::Dmy, DateOrder::Mdy].map(|it| written.night(it).is_ok()) {
            [true, false] => {
                self.day_first = self.day_first.or(Some(row));
                self.shown = self.shown.or((!is_ambiguous).then_some(DateOrder::Dmy));
            }
            [false, true] => {
                self.month_first = self.month_first.or(Some(row));
                self.shown = self.shown.or((!is_ambiguous).then_some(DateOrder::Mdy));
            }
            _ => {}
        }
    }

    /// The order in which to read the file; `None` if none is declared, shown or needed.
    pub fn settle(&self, declared: Option<DateOrder>) -> Result<Option<DateOrder>, Refusal> {
        let conflict = match (self.day_first, self.month_first, declared) {
            (Some(one), Some(other), _) => message!(
                "Row {one} has the day before the month, but row {other} has the month before the \
                 day. Write all dates in one order.",
                one,
                other
            ),
            (_, Some(row), Some(DateOrder::Dmy)) => message!(
                "You chose dates with the day first, but row {row} has the month first. Choose \
                 the other order, or correct the row.",
                row
            ),
            (Some(row), _, Some(DateOrder::Mdy)) => message!(
                "You chose dates with the month first, but row {row} has the day first. Choose \
                 the other order, or correct the row.",
                row
            ),
            _ => return self.order_if_needed(declared.or(self.shown)),
        };
        Err(Refusal::new(CONFLICT, "", conflict))
    }

    fn order_if_needed(&self, order: Option<DateOrder>) -> Result<Option<DateOrder>, Refusal> {
        let (None, Some(row)) = (order, self.ambiguous) else { return Ok(order) };
        let detail = message!(
            "A date in row {row} can be read in two ways, and no other date shows the order. \
             Choose day first (`dmy`) or month first (`mdy`), or write dates like 2027-01-31.",
            row
        );
        Err(Refusal::new("date.ambiguous", "", detail))
    }
}
