//! Parsers of what people type into cells and form fields: dates, times, numbers and words.
//!
//! **Invariant:** a text with two readings is refused, and no number is rounded. Every parser takes
//! a text as it was typed, and needs time in proportion to its length. A refusal has no pointer.
//! JSON never comes here.

mod currencies;
mod date_evidence;
mod dates;
mod mark_evidence;
mod numbers;
mod numeral;
mod periods;
mod spelling;
mod times;
mod words;

pub use currencies::{currency, currency_near, is_currency};
pub use date_evidence::DateEvidence;
pub use dates::{date, is_date};
pub use mark_evidence::MarkEvidence;
pub use numbers::{DecimalMark, is_number, is_signed, money, number, percent};
pub use periods::Period;
pub use spelling::{folded, plain};
pub use times::time;
pub use words::{flag, weekdays};

#[cfg(test)]
mod tests;
