//! The table of the values that an import, an undo or a restore would change.

use askama::filters::HtmlSafe;
use holdfast_api_types::import::CellChange;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::money::Amount;
use holdfast_marketplace::inventory;

use super::labels::label;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "partner/calendar/changes.html")]
pub struct Changes<'a> {
    pub ctx: &'a PageContext,
    pub hotel: &'a Hotel,
    pub changes: &'a [CellChange],
}

impl HtmlSafe for Changes<'_> {}

impl Changes<'_> {
    fn place(&self, change: &CellChange) -> String {
        let ctx = self.ctx;
        let reader = self.ctx.state.reader();
        let room = change.room_type.parse().ok().and_then(|id| reader.room_type_by_id(id));
        let plan =
            change.rate_plan.as_ref().and_then(|id| reader.rate_plan_by_id(id.parse().ok()?));
        let names =
            [room.as_ref().map(|it| &it.draft.name), plan.as_ref().map(|it| &it.draft.name)];
        names.into_iter().flatten().map(|name| ctx.name(name)).collect::<Vec<_>>().join(" – ")
    }

    fn what<'c>(&self, change: &'c CellChange) -> &'c str {
        label(self.ctx, &change.field)
    }

    fn shortage(&self, change: &CellChange) -> Option<u32> {
        inventory::shortage_after(self.ctx.state.reader(), change, self.changes)
    }

    /// By the changes on this page.
    pub fn overbooks(&self) -> bool {
        self.changes.iter().any(|change| self.shortage(change).is_some())
    }

    /// The value before and after, in words.
    fn values(&self, change: &CellChange) -> (String, String) {
        (self.value(&change.field, &change.before), self.value(&change.field, &change.after))
    }

    fn value(&self, field: &str, value: &Value) -> String {
        let ctx = self.ctx;
        let currency = self.hotel.draft.currency;
        let price = |minor: &Value| ctx.amount(Amount(minor.as_i64().unwrap_or(0)), currency);
        match value {
            Value::Null if field == "price_minor" => ctx.t("No price").to_owned(),
            Value::Null if field == "occupancy_prices" => "–".to_owned(),
            Value::Null => ctx.t("As in the rate plan").to_owned(),
            Value::String(_) => ctx.t("No limit").to_owned(),
            Value::Bool(true) => ctx.t("Yes").to_owned(),
            Value::Bool(false) => ctx.t("No").to_owned(),
            Value::Number(_) if field == "price_minor" => price(value),
            Value::Number(nights) if field.contains("_stay_") => ctx.nights(nights),
            Value::Number(number) => number.to_string(),
            Value::Array(prices) if prices.is_empty() => "–".to_owned(),
            Value::Array(prices) => {
                let one =
                    |it: &Value| format!("{}: {}", ctx.adults(&it["adults"]), price(&it["price"]));
                prices.iter().map(one).collect::<Vec<_>>().join(", ")
            }
            Value::Object(_) => {
                let time = value["time"].as_str().unwrap_or_default();
                ctx.t("Days before: {0}, at {1}").with(&value["days"]).with(time)
            }
        }
    }
}
