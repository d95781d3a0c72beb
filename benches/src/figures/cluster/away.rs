//! A follower that was away catches up, from the others' log or by snapshot, while the others are
//! idle or writing.
//!
//! Defines when it has caught up: it is never quite level with a leader that keeps writing.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use holdfast_replication::{FatalError, Node};

use super::{LOOK, PATIENCE, Three};
use crate::figures::durable::Load;
use crate::report::{big, per_s, row};
use crate::stopwatch::{now, rate};

/// How long the others write while the follower is away.
const AWAY: Duration = Duration::from_secs(2);
/// How long they keep writing after it is back.
const GOES_ON: Duration = Duration::from_secs(4);
/// Clients during that time.
const CALLERS: u64 = 64;
/// How many entries behind still counts as caught up.
const LEVEL: u64 = 8;

pub async fn run(three: &mut Three<'_>) -> anyhow::Result<()> {
    by_log(three, 0, "the others idle").await?;
    by_log(three, CALLERS, "the others writing").await?;
    by_snapshot(three).await
}

fn applied(node: &Node) -> u64 {
    node.status().applied.unwrap_or(0)
}

/// Waits until one node has nearly everything that the other has; returns the time and its last
/// entry.
async fn level(behind: &Node, ahead: &Node) -> anyhow::Result<(Instant, u64)> {
    let give_up = now() + PATIENCE;
    loop {
        let (has, wanted) = (applied(behind), applied(ahead));
        if has.saturating_add(LEVEL) >= wanted {
            return Ok((now(), has));
        }
        ensure!(now() < give_up, "the follower does not catch up: {has} of {wanted} entries");
        tokio::time::sleep(LOOK).await;
    }
}

/// Holds in this many entries of a load.
fn holds(entries: u64, load: &Load) -> f64 {
    entries.min(load.entries()) as f64 * load.commands() as f64 / load.entries().max(1) as f64
}

async fn by_log(three: &mut Three<'_>, callers: u64, how: &str) -> anyhow::Result<()> {
    let (leader, away) = three.one_goes().await?;
    let missed = three.loaded.load(1_024, AWAY).await?;
    three.comes_back(away).await?;
    let (ahead, behind) = (three.nodes[leader].clone(), three.nodes[away].clone());
    let (first, wanted, start) = (applied(&behind), applied(&ahead), now());
    let (meanwhile, caught) =
        tokio::join!(three.loaded.load(callers, GOES_ON), level(&behind, &ahead));
    let (meanwhile, (end, last)) = (meanwhile?, caught?);
    let (time, entries) = (end - start, last.saturating_sub(first));
    let all = missed.commands() as f64 + holds(last.saturating_sub(wanted), &meanwhile);
    let beside = match callers {
        0 => String::new(),
        _ => format!(", beside {} of {callers} callers", per_s(meanwhile.rate())),
    };
    row(
        &format!("a follower catches up from the log, {how}"),
        &per_s(all / time.as_secs_f64()),
        &format!(
            "{} holds in {} entries ({}), level {time:.2?} after it had read its own log{beside}",
            big(all),
            big(entries as f64),
            per_s(rate(entries, time)),
        ),
    );
    Ok(())
}

async fn by_snapshot(three: &mut Three<'_>) -> anyhow::Result<()> {
    let (leader, away) = three.one_goes().await?;
    let ahead = three.nodes[leader].clone();
    let last = applied(&ahead);
    let missed = three.loaded.load(1_024, AWAY).await?;
    ahead.snapshots().take().await?;
    three.loaded.load(CALLERS, AWAY / 8).await?;
    let taken = ahead.snapshots().take().await?;
    let give_up = now() + PATIENCE;
    while ahead.status().purged < Some(last) {
        ensure!(now() < give_up, "the leader does not purge its log");
        tokio::time::sleep(LOOK).await;
    }
    let (loaded, start) = (three.loaded.clone(), now());
    let back = async {
        three.comes_back(away).await?;
        let began = arrives(&three.snapshots_of(away), start).await?;
        let FatalError::SnapshotReceived { .. } = three.nodes[away].fatal().await else {
            anyhow::bail!("the follower ended otherwise")
        };
        let received = now();
        three.nodes[away].shutdown().await;
        three.comes_back(away).await?;
        let begun = now();
        let (end, _) = level(&three.nodes[away], &ahead).await?;
        anyhow::Ok((began, received, begun, end))
    };
    let (meanwhile, back) = tokio::join!(loaded.load(CALLERS, GOES_ON), back);
    let (meanwhile, (began, received, begun, end)) = (meanwhile?, back?);
    let bytes = taken.bytes as f64;
    row(
        "a snapshot sent, checked and synced",
        &format!("{}B/s", big(bytes / (received - began).as_secs_f64())),
        &format!("{}B in {:.2?}", big(bytes), received - began),
    );
    row(
        "a follower catches up by snapshot",
        &format!("{:.2?}", end - start),
        &format!(
            "from its start until it is level: receives for {:.2?}, restarts for {:.2?}; it missed \
             {} holds, the others continue with {}",
            received - start,
            begun - received,
            big(missed.commands() as f64),
            per_s(meanwhile.rate()),
        ),
    );
    Ok(())
}

/// When the first part of a snapshot arrives on the receiving node's disk.
async fn arrives(dir: &Path, start: Instant) -> anyhow::Result<Instant> {
    let give_up = now() + PATIENCE;
    loop {
        let names: Vec<PathBuf> = match std::fs::read_dir(dir) {
            Ok(files) => files.flatten().map(|file| file.path()).collect(),
            Err(_) => Vec::new(),
        };
        let has = |ending: &str| {
            names.iter().any(|name| name.extension().is_some_and(|found| found == ending))
        };
        match (has("part"), has("staged")) {
            (true, _) => return Ok(now()),
            // It arrived completely between two checks.
            (_, true) => return Ok(start),
            _ => {}
        }
        (now() < give_up).then_some(()).context("no snapshot is sent")?;
        tokio::time::sleep(LOOK).await;
    }
}
