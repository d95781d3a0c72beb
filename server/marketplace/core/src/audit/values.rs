//! The values of a change before and after it, as JSON.
//!
//! A record with a field `after` is split into that, `before`, and the rest, which is its subject.
//! Any other record is the state afterwards. So a new kind of change needs nothing here.

use holdfast_engine::Reader;
use holdfast_engine::quote::tax::{Scope, Table, VatOn};
use holdfast_replication::feed::What;
use serde_json::{Value as Json, json};

use crate::events::feed_view;

const DAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

pub(super) struct Values {
    pub subject: Json,
    pub before: Json,
    pub after: Json,
}

pub(super) fn of(what: &What, reader: &Reader) -> Values {
    let record = feed_view::json(what.show());
    let special = match what {
        What::InventoryChanged(written) => Some(nights(&record, written.values.days)),
        What::TaxesChanged(changed) => taxes(&reader.taxes(), changed.version),
        _ => None,
    };
    let mut values = special.unwrap_or_else(|| split(record));
    // The store has emptied these fields; an empty value would be misleading.
    if matches!(what, What::BookingChanged(_)) && values.before["guest"] != values.after["guest"] {
        values.after["guest_changed"] = json!(true);
    }
    values.remove("", "guest");
    values.remove("/terms", "client_reference");
    if values.after["name"] == "" {
        values.remove("", "name");
    }
    values
}

impl Values {
    /// Removes a field from the object at a JSON pointer, before and after.
    pub fn remove(&mut self, pointer: &str, field: &str) {
        for side in [&mut self.before, &mut self.after] {
            if let Some(Json::Object(fields)) = side.pointer_mut(pointer) {
                fields.remove(field);
            }
        }
    }
}

fn split(record: Json) -> Values {
    match record {
        Json::Object(mut fields) if fields.contains_key("after") => {
            let [before, after] =
                ["before", "after"].map(|it| fields.remove(it).unwrap_or_default());
            let subject = if fields.is_empty() { Json::Null } else { fields.into() };
            Values { subject, before, after }
        }
        after => Values { subject: Json::Null, before: Json::Null, after },
    }
}

/// Two lists of the same ranges of nights, with the fields that changed on them.
fn nights(record: &Json, mask: u8) -> Values {
    let [before, after] = ["before", "after"].map(|side| {
        let mut ranges: Vec<Json> = Vec::new();
        for edit in record["values"]["edits"].as_array().into_iter().flatten() {
            let from = &edit["from"];
            let to = &edit["to"];
            let same = ranges.pop_if(|last| last["from"] == *from && last["to"] == *to);
            let mut range = same.unwrap_or_else(|| json!({"from": from, "to": to}));
            range[edit["term"].as_str().unwrap_or_default()] = setting(&edit[side]);
            ranges.push(range);
        }
        Json::from(ranges)
    });
    let subject = json!({
        "room_type_id": record["room_type"], "rate_plan_id": record["rate_plan"],
        "from": record["from"], "to": record["to"],
        "days": days(mask),
    });
    Values { subject, before, after }
}

/// The value of a night's field, without the tag that the feed shows with it.
pub(crate) fn setting(shown: &Json) -> Json {
    match shown {
        Json::Object(tagged) => tagged.values().next().cloned().unwrap_or_default(),
        word if word == "unset" => Json::Null,
        word => word.clone(),
    }
}

/// The names of weekdays; bit 0 is Monday.
pub(crate) fn days(mask: u8) -> Vec<&'static str> {
    (0..).zip(DAYS).filter(|(bit, _)| mask & (1 << bit) != 0).map(|(_, day)| day).collect()
}

/// The rates on the first night of an entry. The table keeps every version, so the feed need not.
fn taxes(table: &Table, version: u32) -> Option<Values> {
    let entry = table.entries().iter().find(|entry| entry.version == version)?;
    let (province, code) = match entry.scope {
        // No province has this code, so only the country's entries cover it.
        Scope::Country => ("country".to_owned(), 0),
        Scope::Province(code) => (format!("TH-{code}"), code),
    };
    let [before, after] = [version.saturating_sub(1), version].map(|version| {
        let rates = match entry.scope {
            Scope::Country if version == table.version() => table.country(entry.from),
            _ => table.at(version, code, entry.from),
        };
        let lines = [
            (VatOn::ROOM, "room"),
            (VatOn::SERVICE, "service_charge"),
            (VatOn::FEE, "provincial_fee"),
        ];
        let covered = lines.iter().filter(|(line, _)| rates.vat_on.covers(*line));
        json!({
            "version": version, "service_bp": rates.service_bp, "vat_bp": rates.vat_bp,
            "fee_bp": rates.fee_bp, "vat_covers": covered.map(|it| it.1).collect::<Vec<_>>(),
        })
    });
    let subject = json!({"province": province, "from": entry.from.to_string()});
    Some(Values { subject, before, after })
}
