//! The values of the audit trail as people read them. A field's name tells its unit.
//!
//! **Invariant:** a value that is not understood is shown as the API gives it.

use holdfast_api_types::cause::Initiator;
use holdfast_api_types::words::{amenities, property_type_word};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::money::{Amount, Currency, iso4217};
use holdfast_marketplace::audit::view::AuditRecord;

use super::entry::name_of;
use super::{fields, words};
use crate::ledger::{initiator_name, step_name};
use crate::prelude::*;

const WEEKDAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

/// Formats the values of one side of a change: before it, or after it.
pub struct Side<'a> {
    ctx: &'a PageContext,
    record: &'a AuditRecord,
    currency: Option<Currency>,
}

impl<'a> Side<'a> {
    pub fn new(ctx: &'a PageContext, record: &'a AuditRecord, values: &Value) -> Self {
        let stated = values["currency"].as_str().or_else(|| values["terms"]["currency"].as_str());
        let currency = stated.and_then(iso4217::find).or_else(|| {
            let hotel = ctx.state.reader().hotel_by_id(record.hotel_id.as_ref()?.parse().ok()?)?;
            Some(hotel.draft.currency)
        });
        Self { ctx, record, currency }
    }

    pub fn show(&self, path: &str, value: &Value) -> String {
        let field = path.rsplit('.').next().unwrap_or(path);
        match value {
            Value::Null => String::new(),
            Value::Bool(true) => self.ctx.t("Yes").to_owned(),
            Value::Bool(false) => self.ctx.t("No").to_owned(),
            Value::String(text) => self.text(field, text).unwrap_or_else(|| text.clone()),
            Value::Array(items) => {
                items.iter().map(|it| self.show(path, it)).collect::<Vec<_>>().join(", ")
            }
            _ => self.number(field, value).unwrap_or_else(|| value.to_string()),
        }
    }

    fn number(&self, field: &str, value: &Value) -> Option<String> {
        let ctx = self.ctx;
        if field == "amenities" {
            let all: Vec<_> = amenities(value.as_u64()?).map(|it| ctx.feature(it)).collect();
            return Some(all.join(", "));
        }
        let number = value.as_i64()?;
        Some(match field {
            "absolute" | "amount" | "extra_adult" | "fee" | "fee_floor" | "fixed" | "money_max"
            | "nightly" | "off" | "owed" | "paid" | "price" | "price_max" | "price_min"
            | "refund" | "total" | "waived" => ctx.amount(Amount(number), self.currency?),
            "province" => ctx.province(u8::try_from(number).ok()?).to_owned(),
            "property_type" => {
                ctx.feature(property_type_word(u8::try_from(number).ok()?)).to_owned()
            }
            _ if field.ends_with("_ms") => ctx.instant(in_thailand(LogTimeMs(value.as_u64()?))),
            _ if field.ends_with("minute") => ctx.time_of_day(u16::try_from(number).ok()?),
            _ if field.ends_with("_bp") => format!("{}%", value.as_f64()? / 100.0),
            _ if field.ends_with("_e6") => (value.as_f64()? / 1e6).to_string(),
            _ => return None,
        })
    }

    fn text(&self, field: &str, text: &str) -> Option<String> {
        let ctx = self.ctx;
        let thing = self.record.kind.split('.').next()?;
        Some(match (field, text) {
            // What somebody typed stays as it is, even if it looks like a date or an id.
            ("en" | "th" | "code" | "reason" | "channel" | "provider_reference", _) => return None,
            ("state", "done") => ctx.t("Done").to_owned(),
            ("status" | "state", _) | ("", "pending" | "approved" | "suspended") => {
                ctx.status(thing, text)
            }
            ("", "guest" | "admin") => words::role(ctx, text).to_owned(),
            ("kind", _) => step_name(ctx, text, self.record.after["by_hand"] == true).to_owned(),
            ("initiator", _) => {
                let initiator = serde_json::from_value::<Initiator>(json!(text)).ok()?;
                initiator_name(ctx, initiator).to_owned()
            }
            ("meal_plan", _) => ctx.meal_plans().into_iter().find(|it| it.0 == text)?.1.to_owned(),
            ("days", _) => {
                let (number, _) = (1_i8..).zip(WEEKDAYS).find(|it| it.1 == text)?;
                ctx.weekday(number).to_owned()
            }
            ("province", "country") => ctx.t("The whole country").to_owned(),
            ("province", _) => {
                ctx.province(text.strip_prefix("TH-")?.parse::<u8>().ok()?).to_owned()
            }
            ("vat_covers", _) => fields::label(ctx, text),
            ("deposit", "whole") => ctx.t("The whole total").to_owned(),
            ("date_changes", "while_free") => ctx.t("Only while cancelling is free").to_owned(),
            (_, "lifted") => ctx.t("No limit").to_owned(),
            _ if text.len() == "2027-04-13".len() => ctx.date(text),
            _ => name_of(ctx, text),
        })
    }
}
