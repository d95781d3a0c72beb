//! `holdfast admin feed`: reads the change feed, and lists or removes its readers.

use holdfast_client::{Client, Request};
use holdfast_marketplace::events::feed_view::{ChangeView, Changes, Feed};
use serde_json::json;

use super::node;
use crate::cli::output::{self, say};

#[derive(Debug, clap::Subcommand)]
pub enum Call {
    /// Print the newest changes, or those after a position; with --json, one object per line
    Tail(Tail),
    /// Show how much is kept, and how far each reader is
    Readers,
    /// Remove a reader that will not come back, so that nothing is kept for it
    Forget {
        /// Its name, as `feed readers` shows it
        reader: String,
    },
}

#[derive(Debug, clap::Args)]
pub struct Tail {
    /// Start after this position
    #[arg(long, value_name = "POSITION")]
    after: Option<String>,
    /// Only changes of this type, such as booking.confirmed
    #[arg(long = "type", value_name = "TYPE")]
    kind: Option<String>,
    /// Wait for further changes, until Ctrl-C
    #[arg(long, short)]
    follow: bool,
}

pub async fn run(client: &Client, call: Call, json: bool) -> anyhow::Result<()> {
    let request = match call {
        Call::Tail(args) => return tail(client, args, json).await,
        Call::Readers => Request::get("/v1/ops/feed/readers"),
        Call::Forget { reader } => {
            let reader: String = form_urlencoded::byte_serialize(reader.as_bytes()).collect();
            // In a path, `+` is not a space.
            Request::delete(format!("/v1/ops/feed/readers/{}", reader.replace('+', "%20")))
        }
    };
    output::show(&node::ask(client, request).await?, json, table)
}

async fn tail(client: &Client, args: Tail, json: bool) -> anyhow::Result<()> {
    let mut after = args.after;
    loop {
        let wait = args.follow && after.is_some();
        let query = json!({"after": after, "type": args.kind, "wait": wait});
        let changes: Changes = node::get(client, "feed", &query).await?;
        for change in &changes.items {
            say(if json { serde_json::to_string(change)? } else { line(change) })?;
        }
        if changes.is_newest && !args.follow {
            return Ok(());
        }
        after = Some(changes.next_after);
    }
}

fn line(change: &ChangeView) -> String {
    let ChangeView { position, kind, at, hotel_id, by, data, .. } = change;
    let hotel = hotel_id.as_deref().unwrap_or("-");
    format!("{position}  {at}  {kind:<24} {:<8} {hotel}  {data}", by.role)
}

fn table(feed: &Feed) -> String {
    let mut rows = vec![
        ["changes".to_owned(), feed.changes.to_string()],
        ["bytes".to_owned(), feed.bytes.to_string()],
        ["kept after".to_owned(), feed.oldest.clone()],
        ["oldest".to_owned(), feed.oldest_at.as_deref().unwrap_or("-").to_owned()],
        ["newest".to_owned(), feed.newest.clone()],
    ];
    for reader in &feed.readers {
        let behind = format!("{}, {} entries behind", reader.confirmed, reader.behind_entries);
        rows.push([format!("reader {}", reader.name), behind]);
    }
    output::table(&[], rows)
}
