//! `holdfast admin verify` and `digest`: ask the running node, or read the log directly when no
//! node runs.
//!
//! **Invariant:** a log is read directly only while this process holds the directory's lock.

use std::io::IsTerminal;

use holdfast_api::ops::verify::view::{DigestAt, Line, Report};
use holdfast_client::client::{Client, Request};
use holdfast_replication::verify::{Scope, verify_stopped};
use holdfast_replication::{GroupId, Progress};
use indicatif::{ProgressBar, ProgressStyle};

use super::target::Target;
use crate::cli::output;
use crate::data_dir;

#[derive(Debug, Clone, Copy, clap::Args)]
pub struct Args {
    /// Check from this index on; the log is still replayed from its beginning
    #[arg(long, value_name = "N", default_value_t = 0)]
    from: u64,
    /// Check the whole state after every entry; only for short logs
    #[arg(long)]
    full: bool,
    /// Compare the replayed state with the running node's; writes pause briefly
    #[arg(long)]
    compare: bool,
}

/// `false` if the verification found a problem.
pub async fn verify(target: &Target, args: Args, json: bool) -> anyhow::Result<bool> {
    let held = match target.is_remote() {
        true => None,
        false => data_dir::hold_stopped(&target.directory()?)?,
    };
    let report = match held {
        Some(held) => {
            if args.compare {
                let data_dir = target.directory()?;
                anyhow::bail!("no node runs on {}: nothing to compare with", data_dir.display());
            }
            let scope = Scope { from: args.from, full: args.full };
            tokio::task::spawn_blocking(move || {
                let bar = bar();
                let verified = verify_stopped(&held.log_dir(), GroupId(0), scope, &mut |now| {
                    show(&bar, now);
                    true
                });
                bar.finish_and_clear();
                verified.map(|verified| Report::new(scope, &verified, None))
            })
            .await??
        }
        None => ask(&target.client()?, args).await?,
    };
    let last = report.last_index.unwrap_or(0);
    anyhow::ensure!(
        args.from <= last,
        "nothing was checked: the log ends at entry {last}, before --from"
    );
    let mut answer = serde_json::to_value(&report)?;
    answer["ok"] = (report.found == 0).into();
    output::show(&answer, json, |_| text(&report))?;
    Ok(report.found == 0)
}

pub async fn digest(target: &Target, json: bool) -> anyhow::Result<()> {
    let client = target.client()?;
    let digest: DigestAt = client.send(&Request::get("/v1/ops/digest")).await?.ok()?;
    output::show(&digest, json, |DigestAt { index, parts }| {
        let parts = parts.iter().map(|(part, value)| [part.clone(), value.clone()]);
        output::table(&[], [["index".to_owned(), index.to_string()]].into_iter().chain(parts))
    })
}

/// Follows a verification in the running node. Closing the connection stops it there.
async fn ask(client: &Client, args: Args) -> anyhow::Result<Report> {
    let Args { from, full, compare } = args;
    let path = format!("/v1/ops/verify?from={from}&full={full}&compare={compare}");
    let (upload, mut download) = client.stream(Request::post(path)).await?;
    upload.finish();
    let bar = bar();
    while let Some(line) = download.next_json::<Line>().await? {
        match line {
            Line::Progress { applied, last } => show(&bar, Progress { applied, last }),
            Line::Report(report) => {
                bar.finish_and_clear();
                return Ok(*report);
            }
            Line::Failed(why) => anyhow::bail!(why),
        }
    }
    anyhow::bail!("the node closed the connection before the verification ended")
}

/// Hidden unless standard error is a terminal.
fn bar() -> ProgressBar {
    if !std::io::stderr().is_terminal() {
        return ProgressBar::hidden();
    }
    let style = ProgressStyle::with_template("verifying the log {bar:40} {pos}/{len} {eta}");
    let bar = ProgressBar::new(0);
    bar.set_style(style.unwrap_or_else(|_| ProgressStyle::default_bar()));
    bar
}

fn show(bar: &ProgressBar, now: Progress) {
    bar.set_length(now.last);
    bar.set_position(now.applied);
}

fn text(report: &Report) -> String {
    let rows = report.findings.iter().cloned().map(|it| {
        [it.index.to_string(), it.part, it.id, it.night.unwrap_or_default(), it.expected, it.found]
    });
    let header = ["entry", "part", "what", "night", "expected", "found"];
    let table = if report.findings.is_empty() {
        String::new()
    } else {
        output::table(&header, rows) + "\n"
    };
    let Report { found, commands, checked_from, compared, .. } = *report;
    let span = match (report.first_index, report.last_index) {
        (Some(first), Some(last)) => format!("entries {first} to {last}, {commands} commands"),
        _ => "an empty log".to_owned(),
    };
    let from =
        if checked_from > 0 { format!(", checked from {checked_from}") } else { String::new() };
    let compared = if compared { ", compared with the running node" } else { "" };
    let verdict = match found {
        0 => "no problems found".to_owned(),
        1 => "1 finding".to_owned(),
        many => format!("{many} findings"),
    };
    let behind = report.snapshot.map(|index| format!(", from the snapshot up to entry {index}"));
    let behind = behind.unwrap_or_default();
    format!("{table}{verdict}: {span}{behind}{from}{compared}")
}
