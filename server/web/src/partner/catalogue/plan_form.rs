//! A rate plan as the fields of its form, and back.

use std::cmp::Reverse;

use holdfast_api_types::check::minute_text;
use holdfast_api_types::limits::AMOUNT_MAX;
use holdfast_api_types::rate_plan::{DateChanges, MealPlan};
use holdfast_engine::catalogue::{
    Adjustment, Deposit, Occupancies, OccupancyPrice, Penalty, Policy, RatePlanDraft, StayRules,
    Text, Tier,
};
use holdfast_engine::limits::{
    ADVANCE_DAYS_MAX, MAX_STAY_MAX, OCCUPANCIES_MAX, POLICY_TIERS_MAX, PRICE_MAX, STAY_LIMIT_MAX,
};
use holdfast_engine::money::Currency;

use super::editor::Saved;
use super::typed::{COUNT, Typed, joined};
use crate::prelude::*;

/// The time that a new deadline begins with, as a minute of the day.
const USUAL_DEADLINE: u16 = 18 * 60;

/// What a new plan begins with: free cancellation and other dates until the evening before.
pub fn usual(ctx: &PageContext) -> RatePlanDraft {
    let date_changes =
        if ctx.has_numbered_rooms() { DateChanges::WhileFree } else { DateChanges::Always };
    let free = Tier { until_days: 1, until_minute: USUAL_DEADLINE, penalty: Penalty::PercentBp(0) };
    RatePlanDraft {
        name: Text { th: String::new(), en: String::new() },
        meal_plan: MealPlan::RoomOnly.into(),
        tax_inclusive: false,
        policy: Policy { tiers: vec![free] }.into(),
        deposit: Deposit::Whole,
        rules: StayRules::default(),
        price_min: None,
        price_max: None,
        occupancy: Occupancies::default(),
        derived_from: None,
        date_changes: date_changes.into(),
    }
}

pub fn saved(ctx: &PageContext, draft: &RatePlanDraft, currency: Currency) -> Saved {
    let mut saved = Saved::default();
    let body = ctx.state.rate_plan_body(draft);
    let major = |minor: i64| ctx.major(minor, currency);
    saved.text("/name", &draft.name);
    saved.set("/meal_plan", ctx.code(MealPlan::from(draft.meal_plan)));
    saved.set("/tax_inclusive", draft.tax_inclusive);
    saved.set("/date_changes", ctx.code(DateChanges::from(draft.date_changes)));
    save_policy(&mut saved, &draft.policy, &major);
    let (kind, value) = match draft.deposit {
        Deposit::Whole => ("", String::new()),
        Deposit::PercentBp(share) => penalty(Penalty::PercentBp(share), &major),
        Deposit::Nights(nights) => penalty(Penalty::Nights(nights), &major),
        Deposit::Fixed(amount) => penalty(Penalty::Fixed(amount), &major),
    };
    saved.charge("/deposit", kind, value);
    saved.each("/derived_from/rate_plan", body.derived_from.map(|it| it.rate_plan));
    let by = draft.derived_from.map(|it| adjustment(it.by, &major));
    let (kind, value) = by.unwrap_or(("percent_less", String::new()));
    saved.charge("/derived_from", kind, value);
    for (number, one) in draft.occupancy.prices.iter().enumerate() {
        saved.set(format_args!("/occupancy/{number}/adults"), one.adults);
        let (kind, value) = match one.price {
            OccupancyPrice::Changed(by) => adjustment(by, &major),
            OccupancyPrice::Fixed(price) => ("fixed", major(price.0)),
        };
        saved.charge(&format!("/occupancy/{number}"), kind, value);
    }
    saved.each("/base_occupancy", body.base_occupancy);
    saved.each("/extra_adult", body.extra_adult.map(major));
    saved.each("/min_stay_arrival", body.min_stay_arrival);
    saved.each("/max_stay_arrival", body.max_stay_arrival);
    saved.each("/min_stay_through", body.min_stay_through);
    saved.each("/max_stay_through", body.max_stay_through);
    saved.each("/min_advance", body.min_advance);
    saved.each("/max_advance", body.max_advance);
    saved.each("/release_days", body.release_days);
    saved.each("/release_time", body.release_time);
    saved.each("/price_min", body.price_min.map(major));
    saved.each("/price_max", body.price_max.map(major));
    saved
}

fn save_policy(saved: &mut Saved, policy: &Policy, major: &impl Fn(i64) -> String) {
    for number in 0..POLICY_TIERS_MAX {
        let at = format!("/cancellation/{number}");
        let tier = policy.tiers.get(number);
        let minute = tier.map_or(USUAL_DEADLINE, |tier| tier.until_minute);
        saved.set(format_args!("{at}/until_time"), minute_text(minute));
        if let Some(tier) = tier {
            saved.set(format_args!("{at}/until_days"), tier.until_days);
            let (kind, value) = penalty(tier.penalty, major);
            saved.charge(&at, kind, value);
        }
    }
}

fn penalty(penalty: Penalty, major: &impl Fn(i64) -> String) -> (&'static str, String) {
    match penalty {
        Penalty::PercentBp(0) => ("free", String::new()),
        Penalty::PercentBp(share) => ("percent", percent(share)),
        Penalty::Nights(nights) => ("nights", nights.to_string()),
        Penalty::Fixed(amount) => ("fixed", major(amount.0)),
    }
}

fn adjustment(by: Adjustment, major: &impl Fn(i64) -> String) -> (&'static str, String) {
    match by {
        Adjustment::PercentBp(share @ ..0) => ("percent_less", percent(-i64::from(share))),
        Adjustment::PercentBp(share) => ("percent_more", percent(share)),
        Adjustment::Absolute(amount) if amount.0 < 0 => ("amount_less", major(-amount.0)),
        Adjustment::Absolute(amount) => ("amount_more", major(amount.0)),
    }
}

/// The members of a plan's body that its form has.
pub fn read(typed: &mut Typed<'_>) -> Value {
    let form = typed.form;
    let tiers = typed.rows("/cancellation", POLICY_TIERS_MAX, "until_days", |typed, at| {
        let penalty = typed.charge(at, AMOUNT_MAX);
        let days = typed.whole(&format!("{at}/until_days"), 0..=MAX_STAY_MAX.into());
        let minute = typed.time(&format!("{at}/until_time"));
        let time = minute.map(minute_text);
        let tier = json!({"until_days": days, "until_time": time, "penalty": penalty});
        (days.map(Reverse).zip(minute), tier)
    });
    let occupancy = typed.rows("/occupancy", OCCUPANCIES_MAX, "adults", |typed, at| {
        let adults = typed.whole(&format!("{at}/adults"), 1..=*COUNT.end());
        (adults, joined(json!({"adults": adults}), typed.charge(at, PRICE_MAX)))
    });
    let derived_from = form.optional("/derived_from/rate_plan").map(|parent| {
        joined(json!({"rate_plan": parent}), typed.charge("/derived_from", PRICE_MAX))
    });
    let nights = || 1..=STAY_LIMIT_MAX.into();
    let days = || 0..=ADVANCE_DAYS_MAX.into();
    let release_days = typed.optional("/release_days", days());
    json!({
        "name": typed.text("/name"),
        "code": form.text("/code"),
        "meal_plan": form.text("/meal_plan"),
        "tax_inclusive": form.text("/tax_inclusive") == "true",
        "cancellation": tiers,
        "date_changes": form.optional("/date_changes"),
        "deposit": typed.charge("/deposit", AMOUNT_MAX),
        "derived_from": derived_from,
        "occupancy": occupancy,
        "base_occupancy": typed.optional("/base_occupancy", 1..=*COUNT.end()),
        "extra_adult": typed.price("/extra_adult"),
        "min_stay_arrival": typed.optional("/min_stay_arrival", nights()),
        "max_stay_arrival": typed.optional("/max_stay_arrival", nights()),
        "min_stay_through": typed.optional("/min_stay_through", nights()),
        "max_stay_through": typed.optional("/max_stay_through", nights()),
        "min_advance": typed.optional("/min_advance", days()),
        "max_advance": typed.optional("/max_advance", days()),
        "release_days": release_days,
        "release_time": release_days.and(form.time("/release_time")),
        "price_min": typed.price("/price_min"),
        "price_max": typed.price("/price_max"),
    })
}
