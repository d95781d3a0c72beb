//! Amounts in the API: minor units and a currency, never a float.

mod display;

use compact_str::CompactString;
use holdfast_engine::money::{Amount, Currency, iso4217};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::check::Check;
use crate::limits::AMOUNT_MAX;

/// An amount in minor units (satang for THB).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Money {
    #[schema(example = 123_456)]
    pub amount: i64,
    // Needs no allocation, and a reply has dozens of amounts.
    #[schema(example = "THB", value_type = String)]
    pub currency: CompactString,
}

/// An amount in a request, in minor units (satang for THB).
#[derive(ToSchema)]
#[expect(dead_code, reason = "the form of a `Money` that is sent")]
pub struct MoneyBody {
    #[schema(example = 123_456, minimum = 0, maximum = 9_007_199_254_740_991_i64)]
    amount: i64,
    #[schema(example = "THB")]
    currency: String,
}

impl Money {
    pub fn new(amount: Amount, currency: Currency) -> Self {
        Self { amount: amount.0, currency: CompactString::new(currency.code()) }
    }
}

/// Reads an ISO 4217 currency that has minor units; adds an error and returns the baht if there is
/// none.
pub fn check_currency(text: &str, check: &mut Check) -> Currency {
    check_currency_at("/currency", text, check)
}

/// As [`check_currency`], for a field with another name.
pub fn check_currency_at(pointer: &str, text: &str, check: &mut Check) -> Currency {
    iso4217::find(text).unwrap_or_else(|| {
        check.fault(pointer, "currency.unknown", "must be an ISO 4217 code such as `THB`");
        Currency::THB
    })
}

/// The total that a guest agreed to pay. Its currency is checked later, where the hotel's is known.
pub fn check_expected(expected: Option<&Money>, check: &mut Check) -> Option<Expected> {
    let expected = expected?;
    check.range("/expected_total/amount", expected.amount, 0..=AMOUNT_MAX);
    Some(Expected { amount: Amount(expected.amount), currency: expected.currency.to_string() })
}

/// The total that the caller agreed to pay.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Expected {
    /// Minor units.
    pub amount: Amount,
    /// As sent; compared when the hotel is known.
    pub currency: String,
}

impl Expected {
    pub fn meaning(&self) -> (Amount, String) {
        (self.amount, self.currency.clone())
    }
}
