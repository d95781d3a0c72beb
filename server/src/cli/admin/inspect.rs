//! `holdfast admin inspect`: which requests were refused and why, and what happened to a hold, a
//! booking or a cell.

mod history;

use holdfast_api_types::inspect::{Inspection, RefusalView, RequestView, Unanswered};
use holdfast_api_types::problem::codes;
use holdfast_client::Client;
use holdfast_engine::Night;
use holdfast_telemetry::ids;
use holdfast_telemetry::limits::{INSPECT_ITEMS_DEFAULT, INSPECT_ITEMS_MAX};
use jiff::Timestamp;
use serde_json::json;

use super::{node, time};
use crate::cli::output::{self, say};

#[derive(Debug, clap::Args)]
pub struct Args {
    /// A trace id, or the id of a user, partner, hotel, … for its refusals on all nodes. A hold or
    /// a booking is shown with its state and history too
    #[arg(value_parser = id)]
    id: Option<String>,
    /// With the id of a room type: show its rooms on this night, and their history
    #[arg(long, value_name = "DATE", requires = "id")]
    night: Option<Night>,
    /// Only refusals with this error code, such as inventory.insufficient
    #[arg(long, value_parser = code)]
    code: Option<String>,
    /// From this time on: 2027-04-13T14:00:00+07:00, or an age such as 15m, 2h, 3d
    #[arg(long, value_name = "TIME", value_parser = time::parse)]
    since: Option<Timestamp>,
    /// Up to this time
    #[arg(long, value_name = "TIME", value_parser = time::parse)]
    until: Option<Timestamp>,
    /// How many of the newest refusals, and of the newest changes, to show
    #[arg(long, default_value_t = INSPECT_ITEMS_DEFAULT as u16)]
    #[arg(value_parser = clap::value_parser!(u16).range(1..=INSPECT_ITEMS_MAX as i64))]
    limit: u16,
}

fn code(text: &str) -> Result<String, &'static str> {
    let known = codes::problem(text).or_else(|| codes::find(codes::FIELDS, text));
    known.map(|_| text.to_owned()).ok_or("no such error code; docs/reference/errors.md lists them")
}

/// `false` if a node did not answer.
pub async fn run(client: &Client, args: Args, json: bool) -> anyhow::Result<bool> {
    let is_reversed = args.since.zip(args.until).is_some_and(|(since, until)| until < since);
    anyhow::ensure!(!is_reversed, "--until must not be before --since");
    let history = history::read(client, &args).await?;
    let found = refusals(client, &args).await?;
    if let Some((history, id)) = history.as_ref().zip(args.id) {
        let is_known = history.now.is_some() || history.changes.len() + found.items.len() > 0;
        anyhow::ensure!(
            is_known || !found.unanswered.is_empty(),
            "found nothing about {id}: check the id and the dates"
        );
    }
    if json {
        let mut answer = json!(found);
        answer["history"] = json!(history);
        output::json(&answer)?;
    } else {
        if let Some(history) = &history {
            say(history::text(history) + "\n")?;
        }
        say(if found.items.is_empty() { "no refusals match".into() } else { table(&found.items) })?;
        if found.more {
            say("there are older refusals: use --until or --limit")?;
        }
    }
    for Unanswered { node, reason } in &found.unanswered {
        eprintln!("holdfast: the refusals of node {node} are missing: {reason}");
    }
    Ok(found.unanswered.is_empty())
}

fn id(text: &str) -> Result<String, &'static str> {
    let expected = "expected a trace id of 32 hexadecimal digits, or an id such as htl_…";
    ids::searched(text).map(|_| text.to_owned()).ok_or(expected)
}

async fn refusals(client: &Client, args: &Args) -> anyhow::Result<Inspection> {
    let limit = usize::from(args.limit);
    let [since, until] = [args.since, args.until].map(|at| at.map(Timestamp::as_millisecond));
    let query = json!({
        "id": args.id, "code": args.code, "since_ms": since, "until_ms": until,
        // Nodes do not search by night.
        "limit": args.night.map_or(limit, |_| INSPECT_ITEMS_MAX),
    });
    let mut found: Inspection = node::get(client, "refusals", &query).await?;
    if let night @ Some(_) = args.night.map(|night| night.to_string()) {
        found.items.retain(|it| it.request.check_in <= night && night < it.request.check_out);
        found.more |= found.items.len() > limit;
        found.items.truncate(limit);
    }
    Ok(found)
}

fn table(items: &[RefusalView]) -> String {
    let rows = items.iter().map(|item| {
        let caller = item.principal.as_ref();
        let caller =
            caller.map_or("anonymous".to_owned(), |who| format!("{} {}", who.role, who.id));
        let origin = format!("{}\n{}\n{caller}\n", item.at, item.trace_id);
        [origin, item.node.to_string(), request(&item.request), reason(item)]
    });
    output::table(&["time, trace, caller", "node", "request", "refusal"], rows)
}

fn request(request: &RequestView) -> String {
    let mut lines = vec![format!("{} {}", request.method, request.path)];
    lines.extend(request.hotel_id.iter().chain(&request.hold_id).cloned());
    let stay = request.check_in.as_ref().zip(request.check_out.as_ref());
    lines.extend(stay.map(|(from, to)| format!("{from} to {to}")));
    lines.extend(request.lines.iter().map(|it| format!("{} × {}", it.quantity, it.room_type_id)));
    lines.join("\n")
}

fn reason(item: &RefusalView) -> String {
    let mut lines = vec![format!("{} {}", item.status, item.code)];
    for blocker in &item.blockers {
        lines.push(format!("{}: {}", blocker.night.as_deref().unwrap_or("stay"), blocker.code));
    }
    if item.more_blockers > 0 {
        lines.push(format!("and {} more", item.more_blockers));
    }
    lines.join("\n")
}
