//! Rate plan requests and replies, including the cancellation policy.

use holdfast_engine::catalogue::{
    Adjustment, DateChanges as EngineDateChanges, Deposit as EngineDeposit, Derivation,
    MealPlan as EngineMealPlan, Penalty as EnginePenalty, Policy, RatePlanDraft,
    Tier as EngineTier,
};
use holdfast_engine::codec::Encode;
use holdfast_engine::ids::{RatePlanId, RatePlanIx};
use holdfast_engine::limits::{MAX_STAY_MAX, POLICY_TIERS_MAX};
use holdfast_engine::money::{Amount, WHOLE_BP};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::check::{Check, minute_text};
use super::own_code::{check_code, with_code};
use super::pricing::{DerivedFrom, Occupancy, check_occupancy, occupancy_of};
use super::text::{Name, Text};
use crate::limits::AMOUNT_MAX;
use crate::message;
use crate::problem::Problem;
use crate::variants::same_variants;

/// The data of a rate plan that its partner sets.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RatePlanBody {
    /// In Thai and English.
    #[schema(value_type = Name)]
    pub name: Text,
    /// The hotel's own code, by which its files may name it: up to 40 characters, and unique among
    /// the plans of its room type, whatever its case, spaces, hyphens, slashes, quotes and brackets.
    /// Guests do not see it. A change without this field keeps the code; an empty text removes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub code: Option<String>,
    #[serde(default)]
    pub meal_plan: MealPlan,
    /// Whether prices include service charge and taxes.
    pub tax_inclusive: bool,
    /// Tiers sorted from the earliest deadline to the latest; empty means free until check-in.
    #[serde(default)]
    pub cancellation: Vec<Tier>,
    /// The part that is paid at booking. Default: everything. The rest is paid at the hotel.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deposit: Option<Deposit>,
    /// When a guest may move a stay to other dates. Default: `always`. A change without this field keeps it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub date_changes: Option<DateChanges>,
    /// Default minimum nights, 1 to 62, of a stay that arrives on a given night.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub min_stay_arrival: Option<u8>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_stay_arrival: Option<u8>,
    /// Default minimum nights, 1 to 62, of a stay that includes a given night.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub min_stay_through: Option<u8>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_stay_through: Option<u8>,
    /// Default minimum days from today at the hotel to check-in; 0 means zero days.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub min_advance: Option<u16>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_advance: Option<u16>,
    /// By default, sales of a night end this many days before it, at `release_time`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub release_days: Option<u16>,
    /// Local time at the hotel. Default: midnight.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(example = "18:00")]
    pub release_time: Option<String>,
    /// Lowest price that may be written, in minor units.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub price_min: Option<i64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub price_max: Option<i64>,
    /// Derives the prices from another plan of the hotel, through at most three levels.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub derived_from: Option<DerivedFrom>,
    /// Prices by number of adults, in ascending order; a missing number costs the same as the next
    /// higher one.
    #[serde(default)]
    pub occupancy: Vec<Occupancy>,
    /// The number of adults that a night's price includes. Default: the maximum for the room.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub base_occupancy: Option<u8>,
    /// Minor units per night for each adult beyond the highest number with a price.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub extra_adult: Option<i64>,
}

/// When a guest may move a stay to other dates. Its departure can always change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum DateChanges {
    Always,
    /// Only while cancelling the room is free.
    WhileFree,
}

same_variants!(DateChanges, EngineDateChanges: Always, WhileFree);

/// The meals that the price includes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum MealPlan {
    #[default]
    RoomOnly,
    Breakfast,
    HalfBoard,
    FullBoard,
    AllInclusive,
}

same_variants!(MealPlan, EngineMealPlan: RoomOnly, Breakfast, HalfBoard, FullBoard, AllInclusive);

/// Cancelling until `until_time` (local to the hotel) on the day `until_days` before check-in costs
/// `penalty`; the earliest deadline that has not passed applies. After the last deadline the whole
/// total is due. Without tiers cancelling is free. For free cancellation, make the first tier 0
/// percent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Tier {
    #[schema(example = 7)]
    pub until_days: u16,
    #[schema(example = "18:00")]
    pub until_time: String,
    pub penalty: Penalty,
}

/// Exactly one of the three; never more than the total.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Deposit {
    /// Basis points of the total including taxes, 0 to 10,000.
    PercentBp(u16),
    /// The price of the first nights.
    Nights(u8),
    /// Minor units per line of the booking.
    Fixed(i64),
}

/// Exactly one of the three.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Penalty {
    /// Basis points of the total including taxes, 0 to 10,000.
    PercentBp(u16),
    /// The price of the first nights.
    Nights(u8),
    /// Minor units per line of the booking.
    Fixed(i64),
}

impl From<EnginePenalty> for Penalty {
    fn from(penalty: EnginePenalty) -> Self {
        match penalty {
            EnginePenalty::PercentBp(share) => Self::PercentBp(share),
            EnginePenalty::Nights(nights) => Self::Nights(nights),
            EnginePenalty::Fixed(amount) => Self::Fixed(amount.0),
        }
    }
}

impl Deposit {
    /// `None` if everything is due at booking.
    pub fn of(deposit: EngineDeposit) -> Option<Self> {
        Some(match deposit {
            EngineDeposit::Whole => return None,
            EngineDeposit::PercentBp(share) => Self::PercentBp(share),
            EngineDeposit::Nights(nights) => Self::Nights(nights),
            EngineDeposit::Fixed(amount) => Self::Fixed(amount.0),
        })
    }
}

impl RatePlanBody {
    /// The meaning of the request, independent of the parent plan's state; equal if and only if two
    /// requests ask for the same.
    pub fn meaning(&self) -> Result<impl Encode + use<>, Problem> {
        // The parent counts as found, and by its id: `None` if the text is not a valid one.
        let (mut draft, derivation) = self.check_parts(|id| Some(id.parse::<RatePlanId>().ok()))?;
        // The whole total, given as a share or by default.
        if matches!(draft.deposit, EngineDeposit::PercentBp(share) if i64::from(share) == WHOLE_BP)
        {
            draft.deposit = EngineDeposit::Whole;
        }
        Ok(with_code((draft, derivation), self.code.as_deref()))
    }

    /// `parent` finds a plan of the hotel by its id.
    pub fn check(
        &self,
        parent: impl Fn(&str) -> Option<RatePlanIx>,
    ) -> Result<RatePlanDraft, Problem> {
        let (draft, derivation) = self.check_parts(parent)?;
        let derived_from = derivation.map(|(parent, by)| Derivation { parent, by });
        Ok(RatePlanDraft { derived_from, ..draft })
    }

    /// The draft without its derivation, and the parent plan with the change of its prices.
    fn check_parts<P>(
        &self,
        parent: impl Fn(&str) -> Option<P>,
    ) -> Result<(RatePlanDraft, Option<(P, Adjustment)>), Problem> {
        let mut check = Check::new();
        let derivation = self.derived_from.as_ref().and_then(|it| it.check(parent, &mut check));
        let extra = self.extra_adult;
        let (price_min, price_max) = self.check_bounds(&mut check);
        let draft = RatePlanDraft {
            name: self.name.check_name("/name", &mut check),
            meal_plan: self.meal_plan.into(),
            tax_inclusive: self.tax_inclusive,
            rules: self.check_rules(&mut check),
            price_min,
            price_max,
            policy: check_policy(&self.cancellation, &mut check).into(),
            deposit: check_deposit(self.deposit, &mut check),
            occupancy: check_occupancy(self.base_occupancy, &self.occupancy, extra, &mut check),
            derived_from: None,
            date_changes: self.date_changes.map(Into::into).unwrap_or_default(),
        };
        check_code(self.code.as_deref(), &mut check);
        check.finish()?;
        Ok((draft, derivation))
    }

    /// `parent` is the id of the plan it derives from.
    pub fn of(draft: &RatePlanDraft, parent: Option<String>) -> Self {
        let rules = draft.rules;
        Self {
            name: Text::from(&draft.name),
            code: None,
            meal_plan: draft.meal_plan.into(),
            tax_inclusive: draft.tax_inclusive,
            cancellation: tiers(&draft.policy),
            deposit: Deposit::of(draft.deposit),
            date_changes: Some(draft.date_changes.into()),
            derived_from: draft.derived_from.zip(parent).map(|(it, id)| DerivedFrom::of(it, id)),
            occupancy: occupancy_of(&draft.occupancy),
            base_occupancy: draft.occupancy.base,
            extra_adult: draft.occupancy.extra_adult.map(|price| price.0),
            min_stay_arrival: rules.min_stay_arrival,
            max_stay_arrival: rules.max_stay_arrival,
            min_stay_through: rules.min_stay_through,
            max_stay_through: rules.max_stay_through,
            min_advance: rules.min_advance,
            max_advance: rules.max_advance,
            release_days: rules.cut_off.map(|cut_off| cut_off.days),
            release_time: rules.cut_off.map(|cut_off| minute_text(cut_off.minute)),
            price_min: draft.price_min.map(|price| price.0),
            price_max: draft.price_max.map(|price| price.0),
        }
    }
}

fn check_deposit(deposit: Option<Deposit>, check: &mut Check) -> EngineDeposit {
    match deposit {
        None => EngineDeposit::Whole,
        Some(Deposit::PercentBp(bp)) => {
            EngineDeposit::PercentBp(check_share("/deposit", bp, check))
        }
        Some(Deposit::Nights(nights)) => EngineDeposit::Nights(nights),
        Some(Deposit::Fixed(amount)) => {
            EngineDeposit::Fixed(check_fixed("/deposit", amount, check))
        }
    }
}

fn check_share(at: &str, bp: u16, check: &mut Check) -> u16 {
    if i64::from(bp) > WHOLE_BP {
        check.fault(&format!("{at}/percent_bp"), "field.range", "must be at most 10000");
    }
    bp
}

fn check_fixed(at: &str, amount: i64, check: &mut Check) -> Amount {
    Amount(check.range(&format!("{at}/fixed"), amount, 0..=AMOUNT_MAX))
}

fn check_policy(tiers: &[Tier], check: &mut Check) -> Policy {
    if tiers.len() > POLICY_TIERS_MAX {
        let detail = message!("must have at most {most} tiers", most = POLICY_TIERS_MAX);
        check.fault("/cancellation", "list.too_long", detail);
    }
    let mut policy = Policy::default();
    for (position, tier) in tiers.iter().take(POLICY_TIERS_MAX).enumerate() {
        let at = format!("/cancellation/{position}");
        let until_days =
            check.range(&format!("{at}/until_days"), tier.until_days, 0..=MAX_STAY_MAX);
        let until_minute = check.minute_of_day(&format!("{at}/until_time"), &tier.until_time);
        let field = format!("{at}/penalty");
        let penalty = match tier.penalty {
            Penalty::PercentBp(bp) => EnginePenalty::PercentBp(check_share(&field, bp, check)),
            Penalty::Nights(nights) => EnginePenalty::Nights(nights),
            Penalty::Fixed(amount) => EnginePenalty::Fixed(check_fixed(&field, amount, check)),
        };
        let tier = EngineTier { until_days, until_minute, penalty };
        let follows = policy.tiers.last().is_none_or(|before| {
            (before.until_days, tier.until_minute) > (tier.until_days, before.until_minute)
        });
        if !follows {
            let detail = "its deadline must be later than that of the previous tier";
            check.fault(&at, "policy.order", detail);
        }
        policy.tiers.push(tier);
    }
    policy
}

/// The tiers of a policy, as the API shows them.
pub fn tiers(policy: &Policy) -> Vec<Tier> {
    let one = |tier: &EngineTier| Tier {
        until_days: tier.until_days,
        until_time: minute_text(tier.until_minute),
        penalty: tier.penalty.into(),
    };
    policy.tiers.iter().map(one).collect()
}

/// A rate plan as its partner sees it.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct RatePlanView {
    #[schema(example = "rp_06f2k9d0c5xk7v8zq1m3n4p5r6")]
    pub id: String,
    pub room_type_id: String,
    pub version: u32,
    #[serde(flatten)]
    pub body: RatePlanBody,
}

#[cfg(test)]
mod tests {
    use super::*;

    fn body(cancellation: serde_json::Value) -> Result<RatePlanBody, serde_json::Error> {
        serde_json::from_value(serde_json::json!({
            "name": {"th": "ก", "en": "A"}, "tax_inclusive": false, "cancellation": cancellation
        }))
    }

    #[test]
    fn policies_in_order_are_taken_and_read_back_the_same() {
        let draft = body(serde_json::json!([
            {"until_days": 7, "until_time": "18:00", "penalty": {"percent_bp": 5000}},
            {"until_days": 1, "until_time": "12:00", "penalty": {"nights": 1}},
            {"until_days": 1, "until_time": "18:00", "penalty": {"fixed": 100_000}},
        ]))
        .unwrap()
        .check(|_| None)
        .unwrap();
        assert!(draft.is_valid());
        assert_eq!(RatePlanBody::of(&draft, None).check(|_| None).unwrap(), draft);
    }

    #[test]
    fn policies_out_of_order_or_range_are_refused() {
        let free = serde_json::json!({"percent_bp": 0});
        let tier = |days: u16, time: &str, penalty: &serde_json::Value| {
            let until_days = days;
            let until_time = time;
            serde_json::json!({
                "until_days": until_days, "until_time": until_time, "penalty": penalty
            })
        };
        for tiers in [
            serde_json::json!([tier(1, "00:00", &free), tier(7, "00:00", &free)]),
            serde_json::json!([tier(1, "00:00", &free), tier(1, "00:00", &free)]),
            serde_json::json!([tier(1, "24:00", &free)]),
            serde_json::json!([tier(1, "00:00", &serde_json::json!({"percent_bp": 10_001}))]),
            serde_json::json!([tier(1, "00:00", &serde_json::json!({"fixed": -1}))]),
            serde_json::json!([tier(1, "00:00", &serde_json::json!({"fixed": AMOUNT_MAX + 1}))]),
            serde_json::json!([tier(1, "00:00", &serde_json::json!({"fixed": i64::MAX}))]),
        ] {
            assert!(body(tiers.clone()).unwrap().check(|_| None).is_err(), "{tiers}");
        }
        let both = serde_json::json!({"percent_bp": 0, "nights": 1});
        assert!(body(serde_json::json!([tier(1, "00:00", &both)])).is_err());
    }

    #[test]
    fn deposits_in_range_are_taken_and_read_back_the_same() {
        let with = |deposit: &serde_json::Value| {
            let mut value = serde_json::json!({
                "name": {"th": "ก", "en": "A"}, "tax_inclusive": false
            });
            value["deposit"] = deposit.clone();
            serde_json::from_value::<RatePlanBody>(value).unwrap().check(|_| None)
        };
        for deposit in [
            serde_json::Value::Null,
            serde_json::json!({"percent_bp": 10_000}),
            serde_json::json!({"nights": 1}),
            serde_json::json!({"fixed": 0}),
            serde_json::json!({"fixed": AMOUNT_MAX}),
        ] {
            let draft = with(&deposit).unwrap();
            assert_eq!(RatePlanBody::of(&draft, None).check(|_| None).unwrap(), draft);
        }
        for deposit in [
            serde_json::json!({"percent_bp": 10_001}),
            serde_json::json!({"fixed": -1}),
            serde_json::json!({"fixed": AMOUNT_MAX + 1}),
        ] {
            assert!(with(&deposit).is_err(), "{deposit}");
        }
    }
}
