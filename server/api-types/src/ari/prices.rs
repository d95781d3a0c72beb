//! The prices that a stream or file has written, so that its sender notices a wrong unit.

use holdfast_engine::money::{Amount, Currency, iso4217};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::Counts;

/// The unit in which prices were read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = AriPriceUnit)]
#[serde(rename_all = "lowercase")]
pub enum PriceUnit {
    /// Baht, for THB.
    Major,
    /// Satang, for THB.
    Minor,
}

/// The prices of all accepted lines in one currency.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = AriPriceRange)]
pub struct PriceRange {
    pub currency: String,
    /// The unit in which prices were read.
    pub unit: PriceUnit,
    /// The lowest price in major units.
    #[schema(example = "1500.00", max_length = 32)]
    pub lowest: String,
    /// The highest price in major units.
    #[schema(example = "4200.00", max_length = 32)]
    pub highest: String,
    /// The lowest price in minor units.
    pub lowest_minor: i64,
    /// The highest price in minor units.
    pub highest_minor: i64,
}

impl Counts {
    /// Widens the range of prices in `currency`.
    pub fn note_price(&mut self, price: Amount, currency: Currency, unit: PriceUnit) {
        let major = || iso4217::decimal(price, currency);
        match self.prices.iter_mut().find(|range| range.currency.as_bytes() == currency.0) {
            Some(range) if price.0 < range.lowest_minor => {
                (range.lowest, range.lowest_minor) = (major(), price.0);
            }
            Some(range) if price.0 > range.highest_minor => {
                (range.highest, range.highest_minor) = (major(), price.0);
            }
            Some(_) => {}
            None => self.prices.push(PriceRange {
                currency: currency.code().to_owned(),
                unit,
                lowest: major(),
                highest: major(),
                lowest_minor: price.0,
                highest_minor: price.0,
            }),
        }
    }
}
