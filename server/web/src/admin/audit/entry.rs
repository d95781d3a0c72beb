//! One change of the audit trail as the console shows it: names for ids, and the values that differ.

use std::collections::BTreeMap;

use holdfast_engine::money::Amount;
use holdfast_marketplace::audit::view::AuditRecord;

use super::{narrowed, words};
use crate::ledger::step_name;
use crate::limits::AUDIT_VALUES_SHOWN_MAX;
use crate::prelude::*;

pub struct Entry {
    pub when: String,
    pub title: String,
    pub role: &'static str,
    /// The address of the search for only this hotel or partner, and its name.
    pub about: Option<(String, String)>,
    /// The same for who did it.
    pub by: Option<(String, String)>,
    /// What was changed, and by which request. Fields are named as in the API.
    pub facts: Vec<(String, String)>,
    /// The field, and its value before and after.
    pub values: Vec<(String, String, String)>,
    pub values_left_out: usize,
}

impl Entry {
    pub fn of(ctx: &PageContext, record: &AuditRecord) -> Self {
        let link = |filter, id: &Option<String>| {
            id.as_deref().map(|id| (narrowed(ctx, filter, id), name_of(ctx, id)))
        };
        let request = json!({"door": record.door, "trace_id": record.trace_id});
        let facts = flat(&record.subject).into_iter().chain(flat(&request));
        let mut values = differences(&record.before, &record.after);
        let values_left_out = values.len().saturating_sub(AUDIT_VALUES_SHOWN_MAX);
        values.truncate(AUDIT_VALUES_SHOWN_MAX);
        let hotel = record
            .hotel_id
            .as_ref()
            .and_then(|id| ctx.state.reader().hotel_by_id(id.parse().ok()?));
        let is_money = |field: &str| field.ends_with(".price") || field.ends_with("waived");
        let prices = values.iter_mut().filter(|(field, ..)| is_money(field));
        for side in prices.flat_map(|(_, before, after)| [before, after]) {
            if let (Some(hotel), Ok(minor)) = (&hotel, side.parse()) {
                *side = ctx.amount(Amount(minor), hotel.draft.currency);
            }
        }
        let mut title = words::title(ctx, &record.kind, record.subject["action"].as_str());
        if let ("hotel.status_changed", Some(status)) =
            (&*record.kind, record.after["status"].as_str())
        {
            title = format!("{title} ({})", ctx.status("hotel", status));
        }
        if let ("payment.changed", Some(kind)) = (&*record.kind, record.after["kind"].as_str()) {
            title = format!("{title} ({})", step_name(ctx, kind, record.after["by_hand"] == true));
        }
        Self {
            when: ctx.moment(&record.at),
            title,
            role: words::role(ctx, &record.role),
            about: link("hotel", &record.hotel_id).or_else(|| link("partner", &record.partner_id)),
            by: link("principal", &record.actor),
            facts: facts.take(AUDIT_VALUES_SHOWN_MAX).collect(),
            values: values
                .into_iter()
                .map(|(field, before, after)| words::value(ctx, field, before, after))
                .collect(),
            values_left_out,
        }
    }
}

/// The name of a hotel or partner, or a user's e-mail address; otherwise the id itself.
pub fn name_of(ctx: &PageContext, id: &str) -> String {
    let reader = ctx.state.reader();
    let hotel = || Some(ctx.name(&reader.hotel_by_id(id.parse().ok()?)?.draft.name).to_owned());
    let partner = || Some(reader.partner(id.parse().ok()?)?.name.clone());
    let user = || Some(ctx.state.accounts.account(id.parse().ok()?).ok()?.profile.email);
    hotel().or_else(partner).or_else(user).unwrap_or_else(|| id.to_owned())
}

fn differences(before: &Value, after: &Value) -> Vec<(String, String, String)> {
    let mut sides = BTreeMap::<String, (String, String)>::new();
    for (field, value) in flat(before) {
        sides.entry(field).or_default().0 = value;
    }
    for (field, value) in flat(after) {
        sides.entry(field).or_default().1 = value;
    }
    // A range of nights says where the other values changed.
    let is_range = |field: &str| field.ends_with(".from") || field.ends_with(".to");
    let sides = sides.into_iter().filter(|(field, (old, new))| old != new || is_range(field));
    sides.map(|(field, (old, new))| (field, old, new)).collect()
}

/// Every value with its path, such as `name.en`.
fn flat(value: &Value) -> Vec<(String, String)> {
    let below = |name: &str, inner: &Value| {
        let leaves = flat(inner).into_iter();
        let path =
            |rest: String| if rest.is_empty() { name.into() } else { format!("{name}.{rest}") };
        leaves.map(|(rest, text)| (path(rest), text)).collect::<Vec<_>>()
    };
    match value {
        Value::Null => Vec::new(),
        Value::String(text) => vec![(String::new(), text.clone())],
        Value::Object(fields) => fields.iter().flat_map(|(name, it)| below(name, it)).collect(),
        Value::Array(items) if items.iter().any(Value::is_object) => {
            items.iter().zip(1..).flat_map(|(it, at)| below(&at.to_string(), it)).collect()
        }
        other => vec![(String::new(), other.to_string())],
    }
}
