//! `holdfast admin log`: entries of the replicated log, in words.

use holdfast_api::limits::{LOG_PAGE_ENTRIES_MAX, LOG_PAGE_WORK_MAX};
use holdfast_api::ops::log::{Entries, LogQuery};
use holdfast_client::Client;

use super::node;
use crate::cli::output;

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Begin at this index [default: show the newest entries]
    #[arg(long, value_name = "N")]
    from: Option<u64>,
    /// End at this index
    #[arg(long, value_name = "N")]
    to: Option<u64>,
    /// Show at most this many entries; one may have many commands
    #[arg(long, value_name = "N", default_value_t = 20,
        value_parser = clap::value_parser!(u64).range(1..=LOG_PAGE_ENTRIES_MAX as u64))]
    limit: u64,
    /// Also show ticks of the clock, and the progress of the feed's readers
    #[arg(long)]
    all: bool,
}

pub async fn run(client: &Client, args: Args, json: bool) -> anyhow::Result<()> {
    let Args { from, to, limit, all } = args;
    let mut query = LogQuery { from, to, limit: usize::try_from(limit)?, all };
    let mut items = Vec::new();
    // An idle log has whole pages of ticks.
    let next = loop {
        let page: Entries = node::get(client, "log", &query).await?;
        query.limit = query.limit.saturating_sub(page.items.len());
        items.extend(page.items);
        let commands: usize = items.iter().map(|entry| entry.commands.len()).sum();
        if page.next.is_none() || query.limit == 0 || commands >= LOG_PAGE_WORK_MAX {
            break page.next;
        }
        *(if from.is_some() { &mut query.from } else { &mut query.to }) = page.next;
    };
    items.sort_unstable_by_key(|entry| entry.index);
    output::show(&Entries { items, next }, json, table)?;
    if let Some(next) = next.filter(|_| !json) {
        eprintln!("continue with --{} {next}", if from.is_some() { "from" } else { "to" });
    }
    Ok(())
}

fn table(entries: &Entries) -> String {
    let rows = entries.items.iter().flat_map(|entry| {
        entry.commands.iter().map(|command| {
            let at = entry.at.as_deref().unwrap_or("-");
            [&entry.index.to_string(), at, &command.by, &command.text].map(str::to_owned)
        })
    });
    output::table(&["entry", "time", "by", "command"], rows)
}
