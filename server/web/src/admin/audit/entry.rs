//! One change of the audit trail as the console shows it: names for ids, and the values that differ.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use holdfast_marketplace::audit::view::AuditRecord;
use holdfast_marketplace::permissions::{operation_id, operator_calls};

use super::values::Side;
use super::{fields, narrowed, words};
use crate::ledger::step_name;
use crate::limits::AUDIT_VALUES_SHOWN_MAX;
use crate::prelude::*;

/// `PUT /v1/hotels/{id}` for `put_hotels_by_id`.
static REQUESTS: LazyLock<BTreeMap<String, String>> = LazyLock::new(|| {
    let public = Operation::ALL.iter().map(|it| (it.method(), it.path()));
    let operators = operator_calls::CALLS.iter().map(|(path, method, _)| (method.clone(), *path));
    let all = public.chain(operators);
    all.map(|(method, path)| (operation_id(method.as_str(), path), format!("{method} {path}")))
        .collect()
});

pub struct Entry {
    pub when: String,
    pub title: String,
    pub role: &'static str,
    /// The address of the search for only this hotel or partner, and its name.
    pub about: Option<(String, String)>,
    /// The same for who did it.
    pub by: Option<(String, String)>,
    /// What was changed: labels and values.
    pub facts: Vec<(String, String)>,
    /// The field, and its value before and after.
    pub values: Vec<(String, String, String)>,
    pub values_left_out: usize,
    /// The request, and ids and versions under the names that the API gives them.
    pub technical: Vec<(String, String)>,
}

impl Entry {
    pub fn of(ctx: &PageContext, record: &AuditRecord) -> Self {
        let link = |filter, id: &Option<String>| {
            id.as_deref().map(|id| (narrowed(ctx, filter, id), name_of(ctx, id)))
        };
        let old = Side::new(ctx, record, &record.before);
        let new = Side::new(ctx, record, &record.after);
        let facts = flat(&record.subject)
            .into_iter()
            .filter(|(path, _)| path != "action")
            .map(|(path, value)| (fields::label(ctx, &path), new.show(&path, &value)));
        let changed = differences(&record.before, &record.after);
        let values = changed.iter().take(AUDIT_VALUES_SHOWN_MAX).map(|(path, (before, after))| {
            (fields::label(ctx, path), old.show(path, before), new.show(path, after))
        });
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
            values: values.collect(),
            values_left_out: changed.len().saturating_sub(AUDIT_VALUES_SHOWN_MAX),
            technical: technical(ctx, record),
        }
    }
}

/// The name of what an id stands for, or a user's e-mail address; otherwise the id itself.
pub fn name_of(ctx: &PageContext, id: &str) -> String {
    let reader = ctx.state.reader();
    let hotel = || Some(ctx.name(&reader.hotel_by_id(id.parse().ok()?)?.draft.name).to_owned());
    let partner = || Some(reader.partner(id.parse().ok()?)?.name.clone());
    let user = || Some(ctx.state.accounts.account(id.parse().ok()?).ok()?.profile.email);
    let room = || Some(ctx.name(&reader.room_type_by_id(id.parse().ok()?)?.draft.name).to_owned());
    let plan = || Some(ctx.name(&reader.rate_plan_by_id(id.parse().ok()?)?.draft.name).to_owned());
    let name = hotel().or_else(partner).or_else(user).or_else(room).or_else(plan);
    name.unwrap_or_else(|| id.to_owned())
}

fn technical(ctx: &PageContext, record: &AuditRecord) -> Vec<(String, String)> {
    let mut all = Vec::new();
    if let Some(door) = &record.door {
        all.push((ctx.t("API operation").to_owned(), REQUESTS.get(door).unwrap_or(door).clone()));
    }
    if let Some(trace) = &record.trace_id {
        all.push((ctx.t("Trace id").to_owned(), trace.clone()));
    }
    for (path, value) in flat(&record.after) {
        if fields::is_technical(&path) {
            all.push((path, value.as_str().map_or_else(|| value.to_string(), str::to_owned)));
        }
    }
    all
}

fn differences(before: &Value, after: &Value) -> BTreeMap<String, (Value, Value)> {
    let mut sides = BTreeMap::<String, (Value, Value)>::new();
    for (path, value) in flat(before) {
        sides.entry(path).or_default().0 = value;
    }
    for (path, value) in flat(after) {
        sides.entry(path).or_default().1 = value;
    }
    // A status with details, such as a cancellation with its fee, is an object with one member.
    for (at, side) in [before, after].into_iter().enumerate() {
        if let Some(status) = side["status"].as_object().and_then(|it| it.keys().next()) {
            let (old, new) = sides.entry("status".to_owned()).or_default();
            let value = if at == 0 { old } else { new };
            *value = json!(status);
        }
    }
    sides.retain(|path, (old, new)| old != new && !fields::is_technical(path));
    sides
}

/// Every value with its path, such as `name.en`.
fn flat(value: &Value) -> Vec<(String, Value)> {
    let below = |name: &str, inner: &Value| {
        let leaves = flat(inner).into_iter();
        let path =
            |rest: String| if rest.is_empty() { name.into() } else { format!("{name}.{rest}") };
        leaves.map(|(rest, leaf)| (path(rest), leaf)).collect::<Vec<(String, Value)>>()
    };
    match value {
        Value::Null => Vec::new(),
        Value::Object(members) => members.iter().flat_map(|(name, it)| below(name, it)).collect(),
        Value::Array(items) if items.iter().all(Value::is_object) => {
            items.iter().zip(1..).flat_map(|(it, at)| below(&item_name(it, at), it)).collect()
        }
        other => vec![(String::new(), other.clone())],
    }
}

/// A range of nights is named by its dates, and any other item of a list by its number.
fn item_name(item: &Value, number: usize) -> String {
    match (item["from"].as_str(), item["to"].as_str()) {
        (Some(first), Some(last)) => format!("{first}/{last}"),
        _ => number.to_string(),
    }
}
