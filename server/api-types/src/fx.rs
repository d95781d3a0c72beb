//! Reference rates: the table that admins set, and the rate that a search result names.
//!
//! Rates are decimals in strings, never floats (docs/guides/currencies.md).

pub mod ecb;

use holdfast_engine::money::fx::{Conversion, Rate, Rates};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::check::Check;
use crate::limits::{FX_RATES_MAX, FX_SOURCE_GRAPHEMES_MAX};
use crate::message;
use crate::money::check_currency_at;
use crate::problem::Problem;
use crate::stay::check_night;
use crate::text::check_line;
use crate::typed::{self, DecimalMark};

/// The decimal places that a rate may have.
pub const RATE_DECIMALS: u8 = 12;

/// A rate as people or spreadsheets write it.
pub fn typed_rate(text: &str, mark: Option<DecimalMark>) -> Option<Rate> {
    let decimals = usize::from(RATE_DECIMALS);
    let unit = 10_i64.pow(RATE_DECIMALS.into());
    match typed::number(text, RATE_DECIMALS, mark) {
        Ok(scaled) => Rate::parse(&format!("{}.{:0decimals$}", scaled / unit, scaled % unit)),
        // The highest rates need all 64 bits.
        Err(refusal) if refusal.code == "field.range" => Rate::parse(text.trim()),
        Err(_) => None,
    }
}

/// Reference rates that replace all earlier ones.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct FxBody {
    /// The day for which they were published; not in the future.
    #[schema(format = Date)]
    pub date: String,
    /// Who published them, as guests will read it.
    pub source: String,
    /// The currency of which each rate buys one unit.
    pub base: String,
    /// One for each other currency. Without any, no currencies are compared.
    pub rates: Vec<FxRate>,
}

/// The rate of one currency.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct FxRate {
    pub currency: String,
    /// Major units of `currency` for one major unit of the base currency; above 0.
    #[schema(example = "37.683", pattern = r"^[0-9]{1,7}(\.[0-9]{1,12})?$")]
    pub rate: String,
}

/// The current reference rates.
#[derive(Debug, Serialize, ToSchema)]
pub struct FxView {
    /// 0 until rates are set; increases with every change.
    pub version: u32,
    /// The day for which they were published; `null` until rates are set.
    #[schema(format = Date)]
    pub date: Option<String>,
    /// Who published them; `null` until rates are set.
    pub source: Option<String>,
    /// The currency of which each rate buys one unit; `null` until rates are set.
    pub base: Option<String>,
    /// By currency.
    pub rates: Vec<FxRate>,
}

/// The reference rate by which an amount was converted.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct FxUsed {
    /// Major units of the converted amount for one of the original, rounded to 12 decimals.
    #[schema(example = "0.029647321073")]
    pub rate: String,
    /// The day for which it was published.
    #[schema(format = Date)]
    pub date: String,
    /// Who published it.
    #[schema(example = "ECB")]
    pub source: String,
}

impl FxBody {
    /// The rates, sorted by currency and without a version.
    pub fn check(&self) -> Result<Rates, Problem> {
        Check::one(|check| {
            let date = check_night("/date", &self.date, check);
            let source = check_line("/source", &self.source, 1..=FX_SOURCE_GRAPHEMES_MAX, check);
            let base = check_currency_at("/base", &self.base, check);
            if self.rates.len() > FX_RATES_MAX {
                let detail = message!("must have at most {most} items", most = FX_RATES_MAX);
                check.fault("/rates", "list.too_long", detail);
            }
            let mut rates = Vec::new();
            for (at, one) in self.rates.iter().enumerate().take(FX_RATES_MAX) {
                let pointer = format!("/rates/{at}/currency");
                let currency = check_currency_at(&pointer, &one.currency, check);
                if self.rates[..at].iter().any(|earlier| earlier.currency == one.currency) {
                    check.fault(&pointer, "list.duplicate", "is given twice");
                }
                let pointer = format!("/rates/{at}/rate");
                match Rate::parse(&one.rate) {
                    Some(rate) if one.currency != self.base => rates.push((currency, rate)),
                    Some(Rate::ONE) => {}
                    Some(_) => check.fault(&pointer, "fx.rate", "must be 1 for the base currency"),
                    None => {
                        let detail = "must be a decimal above 0 such as `37.683`, with at most 7 \
                            digits before the point and 12 after it";
                        check.fault(&pointer, "fx.rate", detail);
                    }
                }
            }
            rates.sort_unstable_by_key(|(currency, _)| currency.0);
            Rates { version: 0, date, source, base, rates }
        })
    }
}

impl FxView {
    pub fn of(rates: &Rates) -> Self {
        let if_set = |text: &str| (rates.version > 0).then(|| text.to_owned());
        let listed = rates.rates.iter().map(|(currency, rate)| FxRate {
            currency: currency.code().to_owned(),
            rate: rate.to_string(),
        });
        Self {
            version: rates.version,
            date: if_set(&rates.date.to_string()),
            source: if_set(&rates.source),
            base: if_set(rates.base.code()),
            rates: listed.collect(),
        }
    }
}

impl FxUsed {
    pub fn of(rates: &Rates, conversion: &Conversion) -> Self {
        Self { rate: conversion.rate(), date: rates.date.to_string(), source: rates.source.clone() }
    }
}
