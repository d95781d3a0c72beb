//! `holdfast admin audit`: searches and exports the audit trail.

use holdfast_api_types::limits::{PAGE_DEFAULT, PAGE_MAX};
use holdfast_client::Client;
use holdfast_marketplace::audit::view::{AuditPage, AuditRecord};
use jiff::Timestamp;
use serde_json::Value;

use super::{node, time};
use crate::cli::output::{self, say};

#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(flatten)]
    filters: Filters,
    /// Print at most this many changes [default: 50; with --json, all]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    limit: Option<u32>,
}

/// Named like the parameters of the request.
#[derive(Debug, clap::Args, serde::Serialize)]
struct Filters {
    /// Changes in this hotel
    #[arg(long, value_name = "ID")]
    hotel: Option<String>,
    /// Changes about this partner or its hotels
    #[arg(long, value_name = "ID")]
    partner: Option<String>,
    /// Changes of this booking
    #[arg(long, value_name = "ID")]
    booking: Option<String>,
    /// Changes of this hold, and of the booking made from it
    #[arg(long, value_name = "ID")]
    hold: Option<String>,
    /// Changes of this room type, its rate plans and its nights
    #[arg(long, value_name = "ID")]
    room_type: Option<String>,
    /// Changes of this rate plan and its nights
    #[arg(long, value_name = "ID")]
    rate_plan: Option<String>,
    /// Writes of rooms, prices or restrictions that changed this night
    #[arg(long, value_name = "DATE")]
    night: Option<String>,
    /// Changes by this user, organisation or API key
    #[arg(long, value_name = "ID")]
    principal: Option<String>,
    /// Changes through this operation, such as post_ari
    #[arg(long, value_name = "OPERATION")]
    door: Option<String>,
    /// Changes of this type, such as booking.cancelled
    #[arg(long = "type", value_name = "TYPE")]
    #[serde(rename = "type")]
    kind: Option<String>,
    /// Changes by requests of this trace
    #[arg(long, value_name = "ID")]
    trace_id: Option<String>,
    /// Changes at this time or later: 2026-11-22T10:00:00Z, or an age such as 15m, 2h, 3d
    #[arg(long, value_name = "TIME", value_parser = time::parse)]
    since: Option<Timestamp>,
    /// Changes at this time or earlier
    #[arg(long, value_name = "TIME", value_parser = time::parse)]
    until: Option<Timestamp>,
    /// Which changes come first
    #[arg(long, value_parser = ["newest", "oldest"], default_value = "newest")]
    order: String,
}

pub async fn run(client: &Client, args: &Args, json: bool) -> anyhow::Result<()> {
    let default = if json { usize::MAX } else { PAGE_DEFAULT };
    let mut left = args.limit.map_or(default, |limit| limit as usize);
    let mut query = serde_json::to_value(&args.filters)?;
    let mut rows = Vec::new();
    let last = loop {
        query["limit"] = left.min(PAGE_MAX).into();
        let page: AuditPage = node::get(client, "audit", &query).await?;
        for record in &page.items {
            if json {
                say(serde_json::to_string(record)?)?;
            } else {
                rows.push(row(record));
            }
        }
        left = left.saturating_sub(page.items.len());
        if left == 0 || page.next_cursor.is_none() {
            break page;
        }
        query["cursor"] = page.next_cursor.into();
    };
    if !json {
        say(output::table(&["time", "type", "role", "actor", "door", "about", "change"], rows))?;
        if last.next_cursor.is_some() {
            eprintln!("there may be more: raise --limit, or export all with --json");
        }
    }
    if let Some(since) = last.complete_since {
        eprintln!("the audit trail is complete since {since}");
    }
    Ok(())
}

pub fn row(record: &AuditRecord) -> [String; 7] {
    let AuditRecord { at, kind, role, subject, before, after, .. } = record;
    let ids =
        [&subject["rate_plan_id"], &subject["room_type_id"], &after["id"], &after["terms"]["hold"]];
    let about = ids.into_iter().find_map(Value::as_str);
    let about = about.or(after["booking"].as_str().filter(|_| kind == "payment.changed"));
    let about = about.or_else(|| subject.as_object()?.values().rev().find_map(Value::as_str));
    let about = about.or(record.hotel_id.as_deref()).or(record.partner_id.as_deref());
    let mut changes = Vec::from_iter(subject["action"].as_str().map(str::to_owned));
    if !before.is_null() {
        differences("", before, after, &mut changes);
    }
    if kind == "payment.changed" {
        let names = ["step", "kind", "state", "amount", "reverses", "reason"].into_iter();
        let given = names.filter(|name| !after[*name].is_null());
        changes.extend(given.map(|name| format!("{name} {}", after[name])));
    }
    if let Some(days) = subject["days"].as_array().filter(|days| (1..7).contains(&days.len())) {
        let days: Vec<_> = days.iter().filter_map(Value::as_str).collect();
        changes.push(format!("only on {}", days.join(", ")));
    }
    let [actor, door, about] =
        [record.actor.as_deref(), record.door.as_deref(), about].map(|it| it.unwrap_or("-"));
    [at.as_str(), kind, role, actor, door, about, &changes.join("\n")].map(str::to_owned)
}

/// One line for each value that differs. Texts stay JSON, so they cannot control the terminal.
fn differences(path: &str, before: &Value, after: &Value, lines: &mut Vec<String>) {
    match (before, after) {
        (Value::Object(_), Value::Object(fields)) => {
            let path = match (after["from"].as_str(), after["to"].as_str()) {
                (Some(from), Some(to)) => format!("{from} to {to} "),
                _ => path.to_owned(),
            };
            if fields.contains_key("unlisted") {
                lines.push(format!("{path}further changes, not listed"));
            }
            for (name, value) in fields.iter().filter(|(name, _)| *name != "version") {
                differences(&format!("{path}{name} "), &before[name], value, lines);
            }
        }
        (Value::Array(old), Value::Array(new)) if old.len() == new.len() => {
            old.iter().zip(new).for_each(|(old, new)| differences(path, old, new, lines));
        }
        _ if before == after => {}
        _ => lines.push(format!("{path}{before} → {after}")),
    }
}
