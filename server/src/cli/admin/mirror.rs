//! `holdfast admin mirror`: the copy in PostgreSQL, from any node.

use holdfast_client::Request;
use holdfast_mirror::{Status, Verified};
use serde::de::DeserializeOwned;
use serde_json::json;

use super::node;
use super::target::Target;
use super::watch::Watch;
use crate::cli::output;
use crate::cli::progress::Progress;

#[derive(Debug, clap::Subcommand)]
pub enum Call {
    /// Show which node writes the mirror, and its lag in changes and seconds
    Status(Watch),
    /// Make the tables equal to a new snapshot, even if another deployment wrote them
    Resync,
    /// Compare the tables with a new snapshot, and name rows that differ
    Verify,
}

pub async fn run(target: &Target, call: Call, json: bool) -> anyhow::Result<bool> {
    match call {
        Call::Status(watch) => {
            let read = async || node::get(&target.client()?, "mirror", &()).await;
            watch.show(json, read, status).await?;
        }
        Call::Resync => {
            let done = wait_for(target, "resync", "resynchronising the mirror").await?;
            output::show(&done, json, |it| {
                format!("{}\nthe mirror is resynchronised", status(it))
            })?;
        }
        Call::Verify => {
            let verified = wait_for(target, "verify", "comparing the mirror").await?;
            output::show(&verified, json, verdict)?;
            return Ok(verified.ok);
        }
    }
    Ok(true)
}

async fn wait_for<T: DeserializeOwned>(
    target: &Target,
    call: &str,
    step: &str,
) -> anyhow::Result<T> {
    let _progress = Progress::start(step, None);
    node::ask_patiently(target, Request::post(format!("/v1/ops/mirror/{call}")), drop).await
}

fn status(status: &Status) -> String {
    let rows = [
        ("state", status.state.clone()),
        ("runner", status.runner.map_or("none".to_owned(), |node| format!("node {node}"))),
        ("schema", status.schema.clone()),
        ("position", status.position.clone()),
        ("lag", format!("{} changes, {:.1} s", status.lag_changes, status.lag_seconds)),
    ];
    let rows = rows.into_iter().chain(status.error.clone().map(|error| ("error", error)));
    output::table(&[], rows.map(|(name, value)| [name.to_owned(), value]))
}

fn verdict(verified: &Verified) -> String {
    let columns = ["table", "rows", "skipped", "differing", "engine_digest", "mirror_digest"];
    let tables = output::items(&json!({"items": verified.tables}), &columns);
    if verified.ok {
        return format!("{tables}\nthe mirror equals the engine as of entry {}", verified.index);
    }
    let rows = output::items(&json!({"items": verified.differences}), &["table", "key", "problem"]);
    format!(
        "{tables}\n\n{rows}\nthe mirror differs; to repair it, run `holdfast admin mirror resync`"
    )
}
