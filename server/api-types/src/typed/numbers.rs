//! Numbers, amounts and percentages, read exactly.
//!
//! One point or comma before three digits may group thousands or begin a fraction:
//!
//! | written | unit | no mark | `Point` | `Comma` |
//! |---|---|---|---|---|
//! | `1,500` | up to 2 decimals | 1500 | 1500 | refused |
//! | `1.500` | up to 2 decimals | refused | refused | 1500 |
//! | `1,500` | 3 or more | refused | 1500 | 1.5 |
//! | `1.500` | 3 or more | refused | 1.5 | 1500 |
//!
//! The first two rows differ because programs write fractions of any length, and with a point.

use std::iter::{repeat, repeat_n};

use holdfast_engine::money::{Currency, iso4217};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::currencies::may_stand_for;
use super::numeral::{Marks, Numeral};
use super::plain;
use crate::ari::Refusal;
use crate::message;

/// So many zeros or nines after the last decimal place show that the rest is a float's noise.
const NOISE_DIGITS: usize = 6;

/// What stands before the fraction in numbers such as `1,500.00` and `1.500,00`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum DecimalMark {
    Point,
    Comma,
}

impl DecimalMark {
    /// The mark that a file's separator implies for a number that has two readings without one.
    ///
    /// Released builds read KWD `1.250` between commas, and `1,250` between semicolons, as one and
    /// a quarter. To keep that, a stream without a declared mark reads each number with
    /// `DecimalMark::implied(separator, text, decimals)`, and a survey begins with
    /// [`super::MarkEvidence::with_separator`].
    pub fn implied(separator: u8, text: &str, decimals: u8) -> Option<Self> {
        let usual = Self::usual(separator).filter(|_| decimals >= 3)?;
        (Numeral::parse(&plain(text))?.marks() == Marks::Doubtful(usual)).then_some(usual)
    }

    /// Files with tabs have no usual mark.
    pub(super) fn usual(separator: u8) -> Option<Self> {
        match separator {
            b',' => Some(Self::Point),
            b';' => Some(Self::Comma),
            _ => None,
        }
    }

    pub(super) fn symbol(self) -> char {
        match self {
            Self::Point => '.',
            Self::Comma => ',',
        }
    }

    pub(super) fn other(self) -> Self {
        match self {
            Self::Point => Self::Comma,
            Self::Comma => Self::Point,
        }
    }
}

/// A number without a currency, in units of 10^-`decimals`. It must not contradict `mark`; without
/// a mark, it must have only one reading.
pub fn number(text: &str, decimals: u8, mark: Option<DecimalMark>) -> Result<i64, Refusal> {
    read(text, decimals, mark, None)
}

/// An amount that is written in major units, in minor units. Another currency's sign is refused.
pub fn money(text: &str, currency: Currency, mark: Option<DecimalMark>) -> Result<i64, Refusal> {
    let decimals = iso4217::exponent(currency).ok_or_else(|| {
        let detail = "Name the hotel's currency by its ISO 4217 code, such as THB.";
        Refusal::new("currency.mismatch", "", detail)
    })?;
    read(text, decimals, mark, Some(currency))
}

/// A percentage, with or without its sign, in basis points.
pub fn percent(text: &str) -> Result<i64, Refusal> {
    let text = plain(text);
    let bare = ["%", "percent", "เปอร์เซ็นต์"].iter().find_map(|it| text.strip_suffix(it));
    number(bare.unwrap_or(&text), 2, None)
}

/// Whether it is a number under some mark, with or without a currency.
pub fn is_number(text: &str) -> bool {
    Numeral::parse(&plain(text)).is_some_and(|it| it.marks() != Marks::Malformed)
}

/// Whether a plus or a minus stands before its digits.
pub fn is_signed(text: &str) -> bool {
    let is_digit = |it: char| it.is_ascii_digit();
    !text.starts_with(is_digit)
        && plain(text).split_once(is_digit).is_some_and(|it| it.0.contains(['+', '-']))
}

fn read(
    text: &str,
    decimals: u8,
    mark: Option<DecimalMark>,
    currency: Option<Currency>,
) -> Result<i64, Refusal> {
    if let Ok(whole) = text.parse::<i64>() {
        let unit = 10_i64.checked_pow(decimals.into());
        return unit.and_then(|unit| whole.checked_mul(unit)).ok_or_else(too_large);
    }
    let text = plain(text);
    let numeral = Numeral::parse(&text).ok_or_else(no_number)?;
    for sign in numeral.currencies.into_iter().filter(|it| !it.is_empty()) {
        let currency = currency.ok_or_else(no_number)?;
        if !may_stand_for(sign, currency) {
            let code = currency.code();
            let detail = message!("The amount has another currency than {code}.", code);
            return Err(Refusal::new("currency.mismatch", "", detail));
        }
    }
    let (whole, fraction) =
        numeral.split(mark_of(&numeral, decimals, mark)?).ok_or_else(no_number)?;
    let value = scaled(whole, fraction, numeral.exponent.unwrap_or(0), decimals)?;
    Ok(if numeral.is_negative { -value } else { value })
}

/// The mark under which to read a number.
fn mark_of(
    numeral: &Numeral<'_>,
    decimals: u8,
    given: Option<DecimalMark>,
) -> Result<DecimalMark, Refusal> {
    let refused = |detail: &'static str| Err(Refusal::new("csv.thousands_separator", "", detail));
    match (numeral.marks(), given) {
        (Marks::Any, _) => Ok(DecimalMark::Point),
        (Marks::Only(mark), _) if given != Some(mark.other()) => Ok(mark),
        (Marks::Only(_), _) => {
            let detail = "The number has another decimal mark than the one that was chosen.";
            Err(Refusal::new("csv.number", "", detail))
        }
        (Marks::Doubtful(sign), Some(mark)) if decimals >= 3 || mark != sign => Ok(mark),
        (Marks::Doubtful(DecimalMark::Comma), None) if decimals < 3 => Ok(DecimalMark::Point),
        (Marks::Doubtful(_), _) => {
            refused("The number can be read in two ways; write it without a thousands separator.")
        }
        (Marks::Malformed, _) if numeral.separator_count() > 1 => {
            refused("The number has a thousands separator in the wrong place.")
        }
        (Marks::Malformed, _) => Err(no_number()),
    }
}

fn scaled(whole: &str, fraction: &str, exponent: i16, decimals: u8) -> Result<i64, Refusal> {
    let whole = whole.bytes().filter(u8::is_ascii_digit);
    // Zeros in front leave room to move the decimal mark to the left.
    let zeros = usize::from(exponent.min(0).unsigned_abs());
    let shift = usize::from(exponent.max(0).unsigned_abs()) + usize::from(decimals);
    let kept = whole.clone().count() + shift;
    let mut digits = repeat_n(b'0', zeros).chain(whole).chain(fraction.bytes());
    let append = |sum: i64, digit: u8| sum.checked_mul(10)?.checked_add((digit - b'0').into());
    let value = digits.by_ref().chain(repeat(b'0')).take(kept).try_fold(0, append);
    let value = value.ok_or_else(too_large)?;
    let beyond = digits.chain(repeat(b'0')).take(NOISE_DIGITS);
    if beyond.clone().all(|digit| digit == b'0') {
        Ok(value)
    } else if beyond.clone().all(|digit| digit == b'9') {
        value.checked_add(1).ok_or_else(too_large)
    } else {
        let detail =
            message!("The number may have at most {most} decimal places.", most = decimals);
        Err(Refusal::new("csv.number", "", detail))
    }
}

fn no_number() -> Refusal {
    Refusal::new("csv.number", "", "Write a plain number, such as 10 or 1500.00.")
}

fn too_large() -> Refusal {
    Refusal::new("field.range", "", "The number is too large.")
}
