//! Rate plans: the ways to sell a room type.

use std::sync::Arc;

use super::stay_rules::is_below;
use super::{
    Adjustment, Deposit, Derivation, Occupancies, Occupancy, OccupancyPrice, Penalty, Policy,
    StayRules, Text, Tier,
};
use crate::codec::{Decode, Encode};
use crate::ids::{RatePlanId, RatePlanIx, RoomTypeIx};
use crate::money::Amount;
use crate::rules::{Feature, Rules};
use crate::stored;

/// What meals a plan includes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Encode, Decode)]
pub enum MealPlan {
    RoomOnly,
    Breakfast,
    HalfBoard,
    FullBoard,
    AllInclusive,
}

/// When a guest may move a stay to other dates. The tags are stored: append only.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Encode, Decode)]
pub enum DateChanges {
    #[default]
    Always,
    /// Only while cancelling the room is free.
    WhileFree,
}

/// A rate plan as its partner describes it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RatePlanDraft {
    pub name: Text,
    pub meal_plan: MealPlan,
    /// Prices include service charge and taxes.
    pub tax_inclusive: bool,
    /// Shared with every hold and booking that was made under it.
    pub policy: Arc<Policy>,
    pub deposit: Deposit,
    /// Defaults for nights without rules of their own.
    pub rules: StayRules,
    /// Bounds for the prices that may be written, minor units, inclusive.
    pub price_min: Option<Amount>,
    pub price_max: Option<Amount>,
    /// Prices by number of adults, if they differ.
    pub occupancy: Occupancies,
    /// If set, prices are computed from another plan's and cannot be written.
    pub derived_from: Option<Derivation>,
    /// Any but the default needs [`Feature::Rooms`].
    pub date_changes: DateChanges,
}

stored!(RatePlanDraft {
    name, meal_plan, tax_inclusive, policy, deposit, rules, price_min, price_max, occupancy,
} tagged { 1 => date_changes } { derived_from });

impl RatePlanDraft {
    /// Whether all bounds hold.
    #[must_use]
    pub fn is_valid(&self) -> bool {
        let fits = |price: Option<Amount>| price.is_none_or(Amount::is_price);
        self.name.fits()
            && self.policy.is_valid()
            && self.deposit.is_valid()
            && self.rules.is_valid()
            && self.occupancy.is_valid()
            && self.derived_from.is_none_or(|derivation| derivation.by.is_valid())
            && fits(self.price_min)
            && fits(self.price_max)
            && !is_below(self.price_max, self.price_min)
    }

    /// Whether a log with these rules can have it.
    #[must_use]
    pub fn is_known_to(&self, rules: Rules) -> bool {
        self.date_changes == DateChanges::Always || rules.has(Feature::Rooms)
    }

    /// Whether it contains an amount of money, apart from the prices of its nights.
    #[must_use]
    pub fn names_amounts(&self) -> bool {
        let is_amount =
            |by: Adjustment| matches!(by, Adjustment::Absolute(amount) if amount != Amount::ZERO);
        let penalty =
            |tier: &Tier| matches!(tier.penalty, Penalty::Fixed(amount) if amount != Amount::ZERO);
        let occupancy = |one: &Occupancy| match one.price {
            OccupancyPrice::Fixed(_) => true,
            OccupancyPrice::Changed(by) => is_amount(by),
        };
        self.price_min.is_some()
            || self.price_max.is_some()
            || self.policy.tiers.iter().any(penalty)
            || matches!(self.deposit, Deposit::Fixed(amount) if amount != Amount::ZERO)
            || self.occupancy.extra_adult.is_some()
            || self.occupancy.prices.iter().any(occupancy)
            || self.derived_from.is_some_and(|derivation| is_amount(derivation.by))
    }

    /// Whether a night's price lies within the plan's bounds.
    #[must_use]
    pub fn admits_price(&self, price: Amount) -> bool {
        self.price_min.is_none_or(|least| price >= least)
            && self.price_max.is_none_or(|most| price <= most)
    }
}

/// A rate plan in its current state.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RatePlan {
    pub ix: RatePlanIx,
    pub id: RatePlanId,
    pub room_type: RoomTypeIx,
    pub version: u32,
    pub draft: RatePlanDraft,
    /// Plans whose prices are derived from this one's, in the order in which they were added.
    pub derived: Vec<RatePlanIx>,
    /// Not sold any more; shown only where it was booked.
    pub removed: bool,
}
