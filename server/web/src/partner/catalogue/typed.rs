//! Reads the numbers and rows of a form in the units that people type, and reports all faults.
//!
//! Rows are sorted and unused ones dropped, so they are checked here: the API's pointers would
//! name other rows.

use std::ops::RangeInclusive;

use holdfast_api_types::check::parse_minute;
use holdfast_api_types::problem::FieldError;
use holdfast_engine::limits::{ADJUSTMENT_BP_MAX, PRICE_MAX};
use holdfast_engine::money::{Amount, Currency, WHOLE_BP};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::prelude::*;

/// The values of a count that the API has as one byte.
pub const COUNT: RangeInclusive<i64> = 0..=u8::MAX as i64;

pub struct Typed<'a> {
    ctx: &'a PageContext,
    pub form: &'a Form,
    currency: Currency,
    faults: Vec<FieldError>,
}

impl<'a> Typed<'a> {
    pub fn new(ctx: &'a PageContext, form: &'a Form, currency: Currency) -> Self {
        Self { ctx, form, currency, faults: Vec::new() }
    }

    /// A field shows only its first fault.
    pub fn fault(&mut self, name: &str, detail: impl std::fmt::Display) {
        if self.faults.iter().all(|fault| fault.pointer != name) {
            self.faults.append(&mut self.ctx.own_fault(name, detail).errors);
        }
    }

    /// A text in Thai and English.
    pub fn text(&self, name: &str) -> Value {
        let one = |language| self.form.text(&format!("{name}/{language}"));
        json!({"th": one("th"), "en": one("en")})
    }

    /// `None` if it is empty or at fault.
    pub fn optional(&mut self, name: &str, bounds: RangeInclusive<i64>) -> Option<i64> {
        self.form.optional(name).and_then(|_| self.whole(name, bounds))
    }

    /// `None` if it is at fault.
    pub fn whole(&mut self, name: &str, bounds: RangeInclusive<i64>) -> Option<i64> {
        let number = self.form.number(name).ok().flatten().filter(|it| bounds.contains(it));
        if number.is_none() {
            let detail = self.ctx.t("Enter a whole number from {0} to {1}.");
            self.fault(name, detail.with(bounds.start()).with(bounds.end()));
        }
        number
    }

    /// Minor units; `None` if it is empty or at fault.
    pub fn price(&mut self, name: &str) -> Option<i64> {
        self.form.optional(name).and_then(|_| self.amount(name, PRICE_MAX))
    }

    /// The minute of the day.
    pub fn time(&mut self, name: &str) -> Option<u16> {
        let minute = self.form.time(name).and_then(|text| parse_minute(&text));
        if minute.is_none() {
            self.fault(name, self.ctx.t("Enter a time such as 18:00."));
        }
        minute
    }

    /// A choice and its number as the API has them, such as `{"percent_bp": 5000}`; `null` if
    /// nothing is chosen. A fixed amount may be up to `most` minor units.
    pub fn charge(&mut self, at: &str, most: i64) -> Value {
        let name = &format!("{at}/value");
        match self.form.text(&format!("{at}/kind")) {
            "free" => json!({"percent_bp": 0}),
            "percent" => json!({"percent_bp": self.share(name, WHOLE_BP)}),
            "nights" => json!({"nights": self.whole(name, COUNT)}),
            "fixed" => json!({"fixed": self.amount(name, most)}),
            "percent_less" => json!({"percent_bp": self.share(name, WHOLE_BP).map(|it| -it)}),
            "percent_more" => json!({"percent_bp": self.share(name, ADJUSTMENT_BP_MAX.into())}),
            "amount_less" => json!({"absolute": self.amount(name, PRICE_MAX).map(|it| -it)}),
            "amount_more" => json!({"absolute": self.amount(name, PRICE_MAX)}),
            _ => Value::Null,
        }
    }

    /// The rows of `list` that are in use, sorted by the key that `read` gives each. Two with the
    /// same key are a fault of the later one's `key_field`.
    pub fn rows<K: Ord>(
        &mut self,
        list: &str,
        most: usize,
        key_field: &str,
        read: impl Fn(&mut Self, &str) -> (Option<K>, Value),
    ) -> Vec<Value> {
        let mut rows = std::collections::BTreeMap::new();
        for at in (0..most).map(|number| format!("{list}/{number}")) {
            if self.form.flag(&format!("{at}/kind"))
                && let (Some(key), row) = read(self, &at)
                && rows.insert(key, row).is_some()
            {
                self.fault(
                    &format!("{at}/{key_field}"),
                    self.ctx.t("Another row has this already."),
                );
            }
        }
        rows.into_values().collect()
    }

    /// The body `saved` with the members of `changes` in place of its own, or all faults.
    pub fn finish<T: DeserializeOwned>(
        self,
        saved: impl Serialize,
        changes: Value,
    ) -> Result<T, Problem> {
        if !self.faults.is_empty() {
            let mut problem = self.ctx.own_problem("");
            problem.errors = self.faults;
            return Err(problem);
        }
        self.form.body(joined(json!(saved), changes))
    }

    fn amount(&mut self, name: &str, most: i64) -> Option<i64> {
        let detail = self.ctx.t("Enter an amount from 0 to {0}.");
        let detail = detail.with(self.ctx.amount(Amount(most), self.currency));
        self.within(name, self.form.amount(name, self.currency), most, &detail)
    }

    /// Basis points, from a percentage.
    fn share(&mut self, name: &str, most: i64) -> Option<i64> {
        let detail = self.ctx.t("Enter a percentage from 0 to {0}.").with(percent(most));
        self.within(name, self.form.percent(name), most, &detail)
    }

    fn within(
        &mut self,
        name: &str,
        read: Result<Option<i64>, Problem>,
        most: i64,
        detail: &str,
    ) -> Option<i64> {
        match read {
            Ok(Some(number)) if (0..=most).contains(&number) => return Some(number),
            Ok(_) => self.fault(name, detail),
            Err(mut problem) => self.faults.append(&mut problem.errors),
        }
        None
    }
}

/// The members of both objects; of two with the same name, the second.
pub fn joined(first: Value, second: Value) -> Value {
    let members = [first, second].into_iter().filter_map(|value| match value {
        Value::Object(members) => Some(members),
        _ => None,
    });
    Value::Object(members.flatten().collect())
}
