//! `holdfast admin inspect`: which requests were refused, and why.

use std::io::Write;

use comfy_table::Table;
use comfy_table::presets::NOTHING;
use holdfast_app::clock;
use holdfast_contract::inspect::{Inspection, RefusalView, RequestView, Unanswered};
use holdfast_telemetry::ids;
use holdfast_telemetry::limits::{INSPECT_ITEMS_DEFAULT, INSPECT_ITEMS_MAX};
use holdfast_tools::client::{Client, Request};
use jiff::{Span, SpanRelativeTo, Timestamp};

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Only refusals with this trace id, or this id of a user, partner, hotel, hold, booking, …
    #[arg(value_parser = id)]
    id: Option<String>,
    /// Only refusals with this error code, such as inventory.insufficient
    #[arg(long)]
    code: Option<String>,
    /// From this time on: 2027-04-13T14:00:00+07:00, or an age such as 15m, 2h, 3d
    #[arg(long, value_name = "TIME", value_parser = time_ms)]
    since: Option<u64>,
    /// Up to this time
    #[arg(long, value_name = "TIME", value_parser = time_ms)]
    until: Option<u64>,
    /// How many to show, newest first
    #[arg(long, default_value_t = INSPECT_ITEMS_DEFAULT as u64)]
    #[arg(value_parser = clap::value_parser!(u64).range(1..=INSPECT_ITEMS_MAX as u64))]
    limit: u64,
}

/// `false` if a node did not answer.
pub async fn run(client: &Client, args: Args, json: bool) -> anyhow::Result<bool> {
    let given = [
        ("id", args.id),
        ("code", args.code),
        ("since_ms", args.since.map(|ms| ms.to_string())),
        ("until_ms", args.until.map(|ms| ms.to_string())),
        ("limit", Some(args.limit.to_string())),
    ];
    let given = given.into_iter().filter_map(|(name, value)| Some((name, value?)));
    let query = form_urlencoded::Serializer::new(String::new()).extend_pairs(given).finish();
    let found: Inspection =
        client.send(&Request::get(format!("/v1/ops/refusals?{query}"))).await?.ok()?;
    let mut out = std::io::stdout().lock();
    if json {
        writeln!(out, "{}", serde_json::to_string_pretty(&found)?)?;
    } else if found.items.is_empty() {
        writeln!(out, "no refusals match")?;
    } else {
        writeln!(out, "{}", table(&found.items).trim_fmt())?;
        if found.more {
            writeln!(out, "older refusals match too: use --until or --limit")?;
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

/// Milliseconds since 1970.
fn time_ms(text: &str) -> Result<u64, &'static str> {
    if let Ok(at) = text.parse::<Timestamp>() {
        return Ok(u64::try_from(at.as_millisecond()).unwrap_or(0));
    }
    let age =
        text.parse::<Span>().and_then(|it| it.to_duration(SpanRelativeTo::days_are_24_hours()));
    let age = age.or(Err("expected a time such as 2027-04-13T14:00:00Z, or an age such as 2h"))?;
    Ok(clock::wall_clock_ms().saturating_sub(age.unsigned_abs().as_millis() as u64))
}

fn table(items: &[RefusalView]) -> Table {
    let mut table = Table::new();
    table.load_style(NOTHING).set_header(["time, trace, caller", "node", "request", "refusal"]);
    for item in items {
        let caller = item.principal.as_ref();
        let caller =
            caller.map_or("anonymous".to_owned(), |who| format!("{} {}", who.role, who.id));
        let origin = format!("{}\n{}\n{caller}\n", item.at, item.trace_id);
        table.add_row([origin, item.node.to_string(), request(&item.request), reason(item)]);
    }
    table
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
