//! Price rules in the API: prices by number of adults, derivation from another plan, age bands.

use holdfast_engine::catalogue::{
    Adjustment, AgeBand as EngineAgeBand, AgeBands, ChildCharge as EngineCharge, Derivation,
    Occupancies, Occupancy as EngineOccupancy, OccupancyPrice,
};
use holdfast_engine::limits::{ADJUSTMENT_BP_MAX, ADULT_AGE, AGE_BANDS_MAX, PRICE_MAX};
use holdfast_engine::money::{Amount, WHOLE_BP};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::check::Check;
use crate::message;

/// The rate plan that prices are derived from, with exactly one of `percent_bp` and `absolute`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct DerivedFrom {
    /// The id of a rate plan of the same hotel.
    #[schema(example = "rp_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub rate_plan: String,
    /// Basis points added to the price, -10,000 to 100,000; rounded half up.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(example = -1_000)]
    pub percent_bp: Option<i32>,
    /// Minor units added to the price.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub absolute: Option<i64>,
}

/// The price for a number of adults, with exactly one of `percent_bp`, `absolute` and `fixed`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Occupancy {
    #[schema(example = 1, minimum = 1)]
    pub adults: u8,
    /// Basis points added to the night's price, -10,000 to 100,000; rounded half up.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(example = -1_500)]
    pub percent_bp: Option<i32>,
    /// Minor units added to the night's price.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub absolute: Option<i64>,
    /// The price in minor units, independent of the night's price.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fixed: Option<i64>,
}

/// Children up to an age. Children older than the last band count as adults.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AgeBand {
    /// In years, inclusive.
    #[schema(example = 5, maximum = 17)]
    pub up_to_age: u8,
    pub charge: ChildCharge,
    /// Whether such a child counts toward the room's occupancy.
    pub counts_toward_capacity: bool,
}

/// The price of one child per night.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ChildCharge {
    Free,
    /// Minor units.
    Fixed(i64),
    /// Basis points of the plan's `extra_adult` price, 0 to 10,000.
    PercentBp(u16),
}

fn check_adjustment(
    at: &str,
    given: (Option<i32>, Option<i64>),
    check: &mut Check,
) -> Option<Adjustment> {
    let adjustment = match given {
        (Some(share), None) => Adjustment::PercentBp(share),
        (None, Some(amount)) => Adjustment::Absolute(Amount(amount)),
        _ => return None,
    };
    if !adjustment.is_valid() {
        let detail = message!(
            "percent_bp must be between -{low} and {high}, absolute within \
             {most}",
            low = WHOLE_BP,
            high = ADJUSTMENT_BP_MAX,
            most = PRICE_MAX
        );
        check.fault(at, "field.range", detail);
    }
    Some(adjustment)
}

impl DerivedFrom {
    /// `parent` finds a plan by its id. Returns it with the change of its prices.
    pub fn check<P>(
        &self,
        parent: impl Fn(&str) -> Option<P>,
        check: &mut Check,
    ) -> Option<(P, Adjustment)> {
        let by = check_adjustment("/derived_from", (self.percent_bp, self.absolute), check);
        if by.is_none() {
            let detail = "requires exactly one of `percent_bp` and `absolute`";
            check.fault("/derived_from", "field.one_of", detail);
        }
        let found = parent(&self.rate_plan);
        if found.is_none() {
            let detail = "must be a rate plan of this hotel";
            check.fault_of_state("/derived_from/rate_plan", "rate_plan.parent_unknown", detail);
        }
        found.zip(by)
    }

    pub fn of(derivation: Derivation, rate_plan: String) -> Self {
        let (percent_bp, absolute) = split(derivation.by);
        Self { rate_plan, percent_bp, absolute }
    }
}

const fn split(adjustment: Adjustment) -> (Option<i32>, Option<i64>) {
    match adjustment {
        Adjustment::PercentBp(share) => (Some(share), None),
        Adjustment::Absolute(amount) => (None, Some(amount.0)),
    }
}

impl Occupancy {
    fn check(&self, at: &str, check: &mut Check) -> EngineOccupancy {
        let price = match (self.fixed, (self.percent_bp, self.absolute)) {
            (Some(fixed), (None, None)) => Some(OccupancyPrice::Fixed(Amount(fixed))),
            (None, given) => check_adjustment(at, given, check).map(OccupancyPrice::Changed),
            _ => None,
        };
        if price.is_none() {
            let detail = "requires exactly one of `percent_bp`, `absolute` and `fixed`";
            check.fault(at, "field.one_of", detail);
        }
        EngineOccupancy {
            adults: self.adults,
            price: price.unwrap_or(OccupancyPrice::Fixed(Amount::ZERO)),
        }
    }

    fn of(occupancy: EngineOccupancy) -> Self {
        let none = Self { adults: occupancy.adults, percent_bp: None, absolute: None, fixed: None };
        match occupancy.price {
            OccupancyPrice::Fixed(price) => Self { fixed: Some(price.0), ..none },
            OccupancyPrice::Changed(by) => {
                let (percent_bp, absolute) = split(by);
                Self { percent_bp, absolute, ..none }
            }
        }
    }
}

/// Converts the list to the engine's type; adds an error if it is invalid.
pub fn check_occupancy(
    base: Option<u8>,
    given: &[Occupancy],
    extra_adult: Option<i64>,
    check: &mut Check,
) -> Occupancies {
    let prices = given.iter().enumerate();
    let prices = prices.map(|(at, one)| one.check(&format!("/occupancy/{at}"), check)).collect();
    let occupancies = Occupancies { base, prices, extra_adult: extra_adult.map(Amount) };
    if !occupancies.is_valid() {
        let detail = "must have at most 16 numbers of adults, in ascending order from 1, with prices in range";
        check.fault("/occupancy", "occupancy.invalid", detail);
    }
    occupancies
}

pub fn occupancy_of(occupancies: &Occupancies) -> Vec<Occupancy> {
    occupancies.prices.iter().copied().map(Occupancy::of).collect()
}

/// Converts the bands to the engine's type; adds an error if they are invalid.
pub fn check_age_bands(given: &[AgeBand], check: &mut Check) -> AgeBands {
    let bands = given.iter().map(|band| EngineAgeBand {
        up_to_age: band.up_to_age,
        charge: match band.charge {
            ChildCharge::Free => EngineCharge::Free,
            ChildCharge::Fixed(amount) => EngineCharge::Fixed(Amount(amount)),
            ChildCharge::PercentBp(share) => EngineCharge::PercentBp(share),
        },
        counts: band.counts_toward_capacity,
    });
    let bands = AgeBands(bands.collect());
    if !bands.is_valid() {
        let last = ADULT_AGE - 1;
        let detail = message!(
            "must have at most {most} bands, in ascending order up to {age}, with \
             charges in range",
            most = AGE_BANDS_MAX,
            age = last
        );
        check.fault("/age_bands", "age_bands.invalid", detail);
    }
    bands
}

pub fn age_bands_of(bands: &AgeBands) -> Vec<AgeBand> {
    let one = |band: &EngineAgeBand| AgeBand {
        up_to_age: band.up_to_age,
        charge: match band.charge {
            EngineCharge::Free => ChildCharge::Free,
            EngineCharge::Fixed(amount) => ChildCharge::Fixed(amount.0),
            EngineCharge::PercentBp(share) => ChildCharge::PercentBp(share),
        },
        counts_toward_capacity: band.counts,
    };
    bands.0.iter().map(one).collect()
}
