//! The one rule for prices that are probably mistakes. Edits, streams, imports and mails all use it.

use holdfast_engine::ari::Line;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::ids::RatePlanIx;
use holdfast_engine::money::{Amount, Currency, iso4217};
use holdfast_engine::rates::OccupancyPrices;
use holdfast_engine::{Night, Reader};

use super::format::limits::{PRICE_FACTOR_MAX, WARNINGS_LISTED_MAX};
use super::{Counts, Refusal};
use crate::import::LineError;
use crate::message;

/// Mails that wait to be sent store it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct PriceChange {
    pub night: Night,
    pub old: Option<Amount>,
    pub new: Amount,
}

impl PriceChange {
    /// Whether the room becomes free, or a digit may be missing or one too many.
    #[inline]
    pub fn is_suspect(&self) -> bool {
        let Some(Amount(old)) = self.old else { return self.new.0 == 0 };
        old > 0 && old.max(self.new.0) > old.min(self.new.0).saturating_mul(PRICE_FACTOR_MAX)
    }

    /// The first price of a night, which may be a drop from the earliest price of its plan.
    pub fn first(reader: &Reader, plan: RatePlanIx, night: Night, new: Amount) -> Self {
        let (first, _) = reader.window().unwrap_or_default();
        let earliest = reader.slots_of_rates(plan, first..night).find_map(|(_, word)| word.price());
        Self { night, old: earliest.filter(|old| *old > new), new }
    }

    /// The first suspect price of a line. `usual` is what a night without a price is compared with.
    pub fn first_suspect(
        reader: &Reader,
        line: &Line,
        mut usual: impl FnMut() -> Option<Amount>,
    ) -> Option<Self> {
        let plan = line.rate_plan?;
        line.change.prices().next()?;
        reader.find_in_rates(line, |night, word| {
            let old = word.price().or_else(&mut usual);
            let of_night = line.change.price.map(|new| match old {
                Some(_) => Self { night, old, new },
                None => Self::first(reader, plan, night, new),
            });
            let parties = line.change.occupancy.iter().flat_map(OccupancyPrices::pairs);
            let of_parties = parties.map(|(adults, new)| {
                let rules = reader.dated_rules(plan, night);
                let own = rules.occupancy.pairs().find(|it| it.0 == adults).map(|it| it.1);
                Self { night, old: own.or(line.change.price).or(old), new }
            });
            of_night.into_iter().chain(of_parties).find(Self::is_suspect)
        })
    }

    /// As a stream or a job reports it.
    pub fn warning(self, currency: Currency) -> Refusal {
        let night = self.night;
        let new = iso4217::text(self.new, currency);
        let detail = match self.old.map(|old| iso4217::text(old, currency)) {
            Some(old) => {
                message!("The price for {night} is `{new}` instead of `{old}`.", night, new, old)
            }
            None => message!("The room costs nothing on {night}.", night),
        };
        Refusal::new("price.suspect", "/price", detail)
    }
}

impl Counts {
    /// The warning is worded only if it is among the first.
    pub fn warn(&mut self, warning: impl FnOnce() -> LineError) {
        *self.warnings_total.get_or_insert(0) += 1;
        if self.warnings.len() < WARNINGS_LISTED_MAX {
            self.warnings.push(warning());
        }
    }
}
