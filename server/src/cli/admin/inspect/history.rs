//! The state and the history of a hold, a booking or a cell.

use holdfast_api::ops::history::{History, Step};
use holdfast_api_types::limits::PAGE_MAX;
use holdfast_client::Client;
use holdfast_engine::ids::{BookingId, HoldId};
use serde_json::json;

use super::Args;
use crate::cli::admin::{audit, node};
use crate::cli::output;

/// `None` if the arguments name nothing that has a history.
pub async fn read(client: &Client, args: &Args) -> anyhow::Result<Option<History>> {
    let kind = match &args.id {
        Some(_) if args.night.is_some() => "room_type",
        Some(id) if id.parse::<HoldId>().is_ok() => "hold",
        Some(id) if id.parse::<BookingId>().is_ok() => "booking",
        _ => return Ok(None),
    };
    let night = args.night.map(|night| night.to_string());
    let mut query =
        json!({kind: args.id, "night": night, "since": args.since, "until": args.until});
    let mut changes = Vec::new();
    let limit = usize::from(args.limit);
    loop {
        query["limit"] = (limit - changes.len()).min(PAGE_MAX).into();
        let mut page: History = node::get(client, "history", &query).await?;
        changes.append(&mut page.changes);
        if changes.len() >= limit || page.next_cursor.is_none() {
            return Ok(Some(History { changes, ..page }));
        }
        query["cursor"] = page.next_cursor.into();
    }
}

/// The state, then the changes in the order in which they happened.
pub fn text(history: &History) -> String {
    let gone = || "not in the node's present state".to_owned();
    let mut parts = vec![history.now.as_ref().map_or_else(gone, output::fields)];
    if history.next_cursor.is_some() {
        parts.push("there may be older changes: use --until or --limit".to_owned());
    } else if let Some(since) = &history.complete_since {
        parts.push(format!("the history is complete since {since}"));
    }
    let rows = history.changes.iter().rev().map(row);
    parts.push(output::table(&["entry", "time", "type", "by", "what"], rows));
    parts.join("\n\n")
}

fn row(Step { entry, command, record }: &Step) -> [String; 5] {
    let [at, kind, role, actor, _, about, changes] = audit::row(record);
    let what = match command {
        Some(command) if command.contains(&about) => format!("{command}\n{changes}"),
        Some(command) => format!("{about}: {command}\n{changes}"),
        None => format!("{about}\n{changes}"),
    };
    [entry.to_string(), at, kind, format!("{role} {actor}"), what.trim_end().to_owned()]
}
