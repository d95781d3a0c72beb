//! The prices that a file has had so far, for those that depend on them: a surcharge, and the prices
//! of the other parties, which a line writes all at once.
//!
//! **Invariant:** no line depends on the calendar, so a second upload changes nothing.

use std::collections::{BTreeMap, HashMap, VecDeque};

use holdfast_engine::catalogue::Adjustment;
use holdfast_engine::money::Amount;
use holdfast_engine::{Night, Weekdays};

use super::scope::Party;
use crate::ari::format::RatePlanEntry;
use crate::ari::format::limits::PRICES_KEPT_MAX;
use crate::ari::{Line, OccupancyPrice, Refusal};

#[derive(Clone, Default)]
pub struct Prices {
    /// A survey has seen a price with a sign, so every price is kept.
    pub has_signs: bool,
    /// By the ids of the room type and the plan, the newest first.
    plans: HashMap<(String, String), VecDeque<Price>>,
}

#[derive(Clone, Copy)]
struct Price {
    nights: (Night, Night, Weekdays),
    party: Party,
    amount: i64,
}

impl Price {
    fn overlaps(&self, other: &Self) -> bool {
        let [(from, to, days), (first, last, others)] = [self.nights, other.nights];
        let mut shared = from.max(first).until(to.min(last).plus(1)).take(7);
        shared.any(|night| days.contains(night) && others.contains(night))
    }

    fn covers(&self, other: &Self) -> bool {
        let [(from, to, days), (first, last, others)] = [self.nights, other.nights];
        let mut week = first.until(last.plus(1)).take(7);
        from <= first
            && last <= to
            && week.all(|night| days.contains(night) || !others.contains(night))
    }
}

impl Prices {
    /// Completes the price of a line of this plan.
    pub fn complete(
        &mut self,
        line: &mut Line<'_>,
        plan: &RatePlanEntry,
        party: Party,
        by: Option<Adjustment>,
    ) -> Result<(), Refusal> {
        let mut price = Price { nights: line.nights()?, party, amount: line.price.unwrap_or(0) };
        let room_type = line.room_type.as_deref().unwrap_or_default().to_owned();
        let earlier = self.plans.entry((room_type, plan.id.clone())).or_default();
        if let Some(by) = by {
            let is_related =
                |it: &&Price| it.overlaps(&price) && (party == Party::ANY || it.party == party);
            let base =
                earlier.iter().find(is_related).filter(|it| it.party == party && it.covers(&price));
            price.amount =
                base.and_then(|base| by.of(Amount(base.amount))).ok_or_else(without_base)?.0;
            line.price = Some(price.amount);
        }
        earlier.push_front(price);
        earlier.truncate(PRICES_KEPT_MAX);
        if party == Party::ANY {
            return Ok(());
        }
        let mut by_adults = BTreeMap::new();
        let mut others = 0;
        for it in earlier.iter().filter(|it| it.overlaps(&price)) {
            if it.covers(&price) {
                it.party
                    .adults()
                    .for_each(|adults| _ = by_adults.entry(adults).or_insert(it.amount));
            } else {
                others |= it.party.0;
            }
        }
        // This line would remove their prices, and nothing suggests that the file has new ones.
        if others != 0 && others & party.0 == 0 && Party(others | party.0).adults().any(|it| it > 2)
        {
            let detail = "The prices for different numbers of adults must be for the same nights.";
            return Err(Refusal::new("ari.occupancy_invalid", "/price", detail));
        }
        // A party without a price pays that of the next larger one, so the base needs none of its own.
        let base = plan.base_adults;
        let usual = by_adults.range(base.min(2)..=base).next_back().map(|(adults, _)| *adults);
        line.price = usual
            .and_then(|it| by_adults.remove(&it))
            .or_else(|| Some(*by_adults.range(base..).next()?.1));
        let prices = by_adults.iter().map(|(&adults, &price)| OccupancyPrice { adults, price });
        line.occupancy_prices = (!by_adults.is_empty()).then(|| prices.collect());
        Ok(())
    }
}

pub fn without_base() -> Refusal {
    let detail = "A number with a sign changes a price, but no one price above it in the file is for all of these nights. Write the whole price.";
    Refusal::new("price.out_of_range", "/price", detail)
}
