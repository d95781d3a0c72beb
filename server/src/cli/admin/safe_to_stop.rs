//! `holdfast admin member safe-to-stop`: tells a rollout script whether it may stop a node.
//!
//! **Invariant:** only a node's own yes ends with exit code 0.

use std::time::Duration;

use holdfast_api::ops::members::SafeToStop;
use holdfast_backup::settings::parse_duration;
use holdfast_client::Error;
use holdfast_marketplace::clock;
use serde_json::json;

use super::node;
use super::target::Target;
use crate::cli::output;
use crate::data_dir;
use crate::limits::SAFE_TO_STOP_ASK_EVERY;

#[derive(Debug, clap::Args)]
pub struct Args {
    /// The id of the node that is to stop [default: the node that is asked]
    #[arg(long, value_name = "NODE")]
    node: Option<u64>,
    /// Ask again until it is safe, for at most this long, such as 90s or 5m
    #[arg(long, value_name = "DURATION", value_parser = duration)]
    wait: Option<Duration>,
}

fn duration(text: &str) -> Result<Duration, &'static str> {
    parse_duration(text).ok_or("expected a number and a unit, such as 90s or 5m")
}

/// `false` if it is not safe.
pub async fn run(target: &Target, args: Args, json: bool) -> anyhow::Result<bool> {
    let started = clock::instant();
    let answer = loop {
        let answer = ask(target, args.node).await;
        let is_final = match &answer {
            Ok(answer) => answer.ok,
            Err(error) => !may_pass(error),
        };
        if is_final || clock::instant().duration_since(started) >= args.wait.unwrap_or_default() {
            break answer?;
        }
        tokio::time::sleep(SAFE_TO_STOP_ASK_EVERY).await;
    };
    output::show(&answer, json, |SafeToStop { ok, node, wrong }| match ok {
        true => format!("node {node} is safe to stop"),
        false => format!("node {node} is not safe to stop: {}", wrong.join("; ")),
    })?;
    Ok(answer.ok)
}

/// Makes a new client each time, because a restarted node may have another port.
async fn ask(target: &Target, id: Option<u64>) -> anyhow::Result<SafeToStop> {
    node::get(&target.client()?, "safe-to-stop", &json!({"node": id})).await
}

/// Whether a node that is just restarting would cause this error. Waiting does not mend the others.
fn may_pass(error: &anyhow::Error) -> bool {
    match error.downcast_ref::<Error>() {
        Some(Error::Refused { status, .. }) => *status >= 500,
        Some(Error::Connect { .. } | Error::Timeout(_) | Error::Broken(_)) => true,
        Some(_) => false,
        None => matches!(
            error.downcast_ref::<data_dir::Error>(),
            Some(data_dir::Error::NotRunning { .. })
        ),
    }
}
