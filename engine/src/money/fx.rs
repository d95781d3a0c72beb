//! Reference rates: what an amount is worth in another currency, for comparison and display.
//!
//! Rates are exact decimals, and a conversion rounds once, half-up. **Invariant**: no command reads
//! a rate, so nothing is ever charged or refunded by one.

use std::fmt;

use super::{Amount, Currency, iso4217, wide_ratio};
use crate::civil::Night;
use crate::codec::{Decode, Encode};

/// Digits of a rate before the point. With the next, they fit 64 bits.
const WHOLE_DIGITS: usize = 7;
/// Digits of a rate after the point. Part of the format.
const DECIMALS: usize = 12;
const ONE: u64 = 1_000_000_000_000;
/// The largest result of a conversion: the largest integer that every JSON parser keeps exactly.
const CONVERTED_MAX: Amount = Amount((1 << 53) - 1);

/// Major units of a currency for one major unit of the base currency, in 10⁻¹². Above 0.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Rate(u64);

/// The rates of one day. The server stores these bytes.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Rates {
    /// From 1; 0 for [`Rates::NONE`].
    pub version: u32,
    /// The day for which they were published.
    pub date: Night,
    /// Who published them.
    pub source: String,
    pub base: Currency,
    /// Without the base currency.
    pub rates: Vec<(Currency, Rate)>,
}

/// From one currency to another.
#[derive(Debug, Clone, Copy)]
pub struct Conversion {
    from: Rate,
    to: Rate,
    /// The ratio of minor units.
    numerator: i128,
    denominator: i128,
}

impl Rate {
    pub const ONE: Self = Self(ONE);

    /// Reads a decimal above 0 such as `37.683`: at most 7 digits before the point and 12 after it,
    /// without sign, exponent or separators.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let (whole, part) = text.split_once('.').unwrap_or((text, "0"));
        let fits = |digits: &str, most| {
            (1..=most).contains(&digits.len()) && digits.bytes().all(|it| it.is_ascii_digit())
        };
        if !fits(whole, WHOLE_DIGITS) || !fits(part, DECIMALS) {
            return None;
        }
        format!("{whole}{part:0<DECIMALS$}").parse().ok().filter(|it| *it > 0).map(Self)
    }
}

impl fmt::Display for Rate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&decimal(self.0.into()))
    }
}

impl Rates {
    /// Before any are set.
    pub const NONE: Self = Self {
        version: 0,
        date: Night(0),
        source: String::new(),
        base: Currency::THB,
        rates: Vec::new(),
    };

    /// Through the base currency. `None` if either currency has no rate.
    #[must_use]
    pub fn conversion(&self, from: Currency, to: Currency) -> Option<Conversion> {
        let (from_digits, to_digits) = (iso4217::exponent(from)?, iso4217::exponent(to)?);
        let (from, to) = (self.rate(from)?, self.rate(to)?);
        let scaled = |rate: Rate, digits: u8| i128::from(rate.0) * 10i128.pow(digits.into());
        let numerator = scaled(to, to_digits.saturating_sub(from_digits));
        let denominator = scaled(from, from_digits.saturating_sub(to_digits));
        Some(Conversion { from, to, numerator, denominator })
    }

    fn rate(&self, currency: Currency) -> Option<Rate> {
        let listed = || self.rates.iter().find(|it| it.0 == currency).map(|it| it.1);
        if currency == self.base { Some(Rate::ONE) } else { listed() }
    }
}

impl Conversion {
    /// Minor units for minor units. `None` if the result is above 2⁵³ − 1.
    #[must_use]
    pub fn of(&self, amount: Amount) -> Option<Amount> {
        let product = i128::from(amount.0).checked_mul(self.numerator)?;
        wide_ratio(product, self.denominator).filter(|it| *it <= CONVERTED_MAX)
    }

    /// Major units for one major unit, rounded half-up to 12 decimals. [`Self::of`] does not round it.
    #[must_use]
    pub fn rate(&self) -> String {
        let (from, to) = (u128::from(self.from.0.max(1)), u128::from(self.to.0));
        decimal((to * u128::from(ONE) + from / 2) / from)
    }
}

/// A number of 10⁻¹², without trailing zeros.
fn decimal(units: u128) -> String {
    let one = u128::from(ONE);
    let text = format!("{}.{:0DECIMALS$}", units / one, units % one);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}
