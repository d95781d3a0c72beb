//! A rate plan's default restrictions: stay limits, advance booking, cut-off, and price limits.

use holdfast_engine::catalogue::StayRules;
use holdfast_engine::limits::{ADVANCE_DAYS_MAX, PRICE_MAX, STAY_LIMIT_MAX};
use holdfast_engine::money::Amount;
use holdfast_engine::rates::CutOff;

use super::check::Check;
use super::rate_plan::RatePlanBody;

impl RatePlanBody {
    /// Checks the restrictions; each error names its field.
    pub(super) fn check_rules(&self, check: &mut Check) -> StayRules {
        let nights = 1..=STAY_LIMIT_MAX;
        let days = 0..=ADVANCE_DAYS_MAX;
        for (pointer, value) in [
            ("/min_stay_arrival", self.min_stay_arrival),
            ("/max_stay_arrival", self.max_stay_arrival),
            ("/min_stay_through", self.min_stay_through),
            ("/max_stay_through", self.max_stay_through),
        ] {
            value.map(|value| check.range(pointer, value, nights.clone()));
        }
        for (pointer, value) in [
            ("/min_advance", self.min_advance),
            ("/max_advance", self.max_advance),
            ("/release_days", self.release_days),
        ] {
            value.map(|value| check.range(pointer, value, days.clone()));
        }
        self.check_order(check);
        StayRules {
            min_stay_arrival: self.min_stay_arrival,
            max_stay_arrival: self.max_stay_arrival,
            min_stay_through: self.min_stay_through,
            max_stay_through: self.max_stay_through,
            min_advance: self.min_advance,
            max_advance: self.max_advance,
            cut_off: self.check_cut_off(check),
        }
    }

    fn check_order(&self, check: &mut Check) {
        let wide = |limit: Option<u8>| limit.map(u16::from);
        for (pointer, max, min) in [
            ("/max_stay_arrival", wide(self.max_stay_arrival), wide(self.min_stay_arrival)),
            ("/max_stay_through", wide(self.max_stay_through), wide(self.min_stay_through)),
            ("/max_advance", self.max_advance, self.min_advance),
        ] {
            if matches!((max, min), (Some(max), Some(min)) if max < min) {
                check.fault(pointer, "field.range", "must not be below the minimum");
            }
        }
    }

    fn check_cut_off(&self, check: &mut Check) -> Option<CutOff> {
        let time = self.release_time.as_deref();
        let minute = time.map_or(0, |time| check.minute_of_day("/release_time", time));
        if self.release_days.is_none() && time.is_some() {
            check.fault("/release_days", "field.required", "required with `release_time`");
        }
        self.release_days.map(|days| CutOff { days, minute })
    }

    /// The lowest and highest allowed price.
    pub(super) fn check_bounds(&self, check: &mut Check) -> (Option<Amount>, Option<Amount>) {
        for (pointer, value) in [("/price_min", self.price_min), ("/price_max", self.price_max)] {
            value.map(|value| check.range(pointer, value, 0..=PRICE_MAX));
        }
        if matches!((self.price_max, self.price_min), (Some(max), Some(min)) if max < min) {
            check.fault("/price_max", "field.range", "must not be below the minimum");
        }
        (self.price_min.map(Amount), self.price_max.map(Amount))
    }
}
