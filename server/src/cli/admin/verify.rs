//! `holdfast admin verify` and `digest`: ask the running node, or read the log directly when no
//! node runs.
//!
//! **Invariant:** a log is read directly only while this process holds the directory's lock.

use holdfast_api::ops::verify::view::{DigestAt, Line, Report};
use holdfast_client::{Client, Request};
use holdfast_replication::GroupId;
use holdfast_replication::verify::{Scope, verify_stopped};

use super::node;
use super::target::Target;
use crate::cli::output;
use crate::cli::progress::{log_bar, show_entry};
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
                let bar = log_bar("verifying");
                let verified = verify_stopped(&held.log_dir(), GroupId(0), scope, &mut |now| {
                    show_entry(&bar, now.applied, now.last);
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
    let digest = node::ask(&target.client()?, Request::get("/v1/ops/digest")).await?;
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
    let bar = log_bar("verifying");
    while let Some(line) = download.next_json::<Line>().await? {
        match line {
            Line::Progress { applied, last } => show_entry(&bar, applied, last),
            Line::Report(report) => {
                bar.finish_and_clear();
                return Ok(*report);
            }
            Line::Failed(why) => anyhow::bail!(why),
        }
    }
    anyhow::bail!("the node closed the connection before the verification ended")
}

fn text(report: &Report) -> String {
    let rows = report.findings.iter().cloned().map(|it| {
        [it.index.to_string(), it.part, it.id, it.night.unwrap_or_default(), it.expected, it.found]
    });
    let header = ["entry", "part", "what", "night", "expected", "found"];
    let Report { found, commands, checked_from, compared, .. } = *report;
    let span = match (report.first_index, report.last_index) {
        (Some(first), Some(last)) => format!("entries {first} to {last}, {commands} commands"),
        _ => "an empty log".to_owned(),
    };
    let mut text = match found {
        0 => format!("no problems found: {span}"),
        1 => format!("1 finding: {span}"),
        many => format!("{many} findings: {span}"),
    };
    text.extend(report.snapshot.map(|index| format!(", from the snapshot up to entry {index}")));
    text.extend((checked_from > 0).then(|| format!(", checked from {checked_from}")));
    text.extend(compared.then_some(", compared with the running node"));
    if report.findings.is_empty() {
        text
    } else {
        format!("{}\n{text}", output::table(&header, rows))
    }
}
