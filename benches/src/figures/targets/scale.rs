//! Curves over the size of a marketplace: memory, requests, snapshots, starts and copies.
//!
//! One size runs at a time, beside the smallest, with which its requests take turns.

mod data;
mod node;
mod requests;

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, anyhow};
use holdfast_postgres::Postgres;
use holdfast_server::clock;

use self::node::{Node, wait};
use self::requests::{KINDS, Requests, maker};
use super::Setup;
use super::server::RELEASED;
use crate::cpu_share::CpuShare;
use crate::http_load::{Pace, load};
use crate::machine::{available_mib, resident_bytes_of};
use crate::report::{Includes, medians, per_s, row, short, title};
use crate::rounds::until_idle;
use crate::stopwatch::now;

/// Hotels of the demo, and bookings.
type Size = (usize, usize);

/// `--quick` leaves out the last size of each curve.
const OVER_HOTELS: [Size; 3] = [(2_000, 0), (20_000, 0), (200_000, 0)];
const OVER_BOOKINGS: [Size; 3] = [(2_000, 100_000), (2_000, 1_000_000), (2_000, 10_000_000)];
/// The size at which restarts are compared with the last release.
const COMPARED: Size = OVER_HOTELS[1];
/// So many bookings take the mirror about as long as the nights of one hotel.
const BOOKINGS_LIKE_A_HOTEL: usize = 500;
const SHARE_PERCENT: u64 = 20;

pub fn run(setup: &Setup<'_>, group: &str) -> anyhow::Result<()> {
    title(group,
        Includes::Http,
        "One voter with the demo's hotels, loaded through the API. Requests are medians on one connection,
         and their ratios are to 2,000 hotels in alternating rounds. A restart follows a snapshot and a kill.",
    );
    let home = setup.builds.kept_data.as_deref().unwrap_or(setup.scratch);
    let program = setup.builds.first.as_deref();
    println!("\n   the base of the ratios");
    let (base, _) = snapshot_and_restart(loaded(program, &home.join("base"), OVER_HOTELS[0])?)?;
    let of_base = Requests::of(&base)?;
    let sizes = match group {
        "scale-hotels" => OVER_HOTELS,
        "scale-bookings" => OVER_BOOKINGS,
        _ => return reads(base, &of_base, setup.scratch),
    };
    let mut mirrored_hotel = Duration::ZERO;
    for &size in &sizes[..sizes.len() - usize::from(setup.scale.quick)] {
        println!("\n   {} hotels, {} bookings", size.0, size.1);
        let dir = home.join(format!("{}-{}", size.0, size.1));
        let node = loaded(program, &dir, size)?;
        let (node, restart) = snapshot_and_restart(node)?;
        if let Some(released) = setup.builds.released.as_deref().filter(|_| size == COMPARED) {
            println!("   the same with {RELEASED}");
            let (_, before) =
                snapshot_and_restart(loaded(Some(released), &home.join(RELEASED), size)?)?;
            row(
                &format!("restart ÷ that of {RELEASED}"),
                &format!("{:.2}", restart / before),
                "target ≤ 0.35",
            );
        }
        time_requests(&node, &of_base)?;
        let bytes = resident_bytes_of(node.child.id());
        let each = format!(
            "{} bytes for each; targets: 50 kB a hotel, 16 GiB",
            bytes / size.0.max(size.1)
        );
        row("memory after the restart and these requests", &megabytes(bytes as f64), &each);
        if (bytes >> 20) as u64 * 5 / 4 < available_mib() {
            with_learners(&node, 1, setup.scratch, |learners| {
                row("a new node", &short(learners[0].started_in), "");
                Ok(())
            })?;
        } else {
            row("a new node", "SKIPPED", "there is no memory for a second one");
        }
        resynchronise(node, size, &mut mirrored_hotel, setup)?;
        if setup.builds.kept_data.is_none() {
            std::fs::remove_dir_all(dir)?;
        }
    }
    Ok(())
}

fn megabytes(bytes: f64) -> String {
    format!("{:.0} MB", bytes / 1e6)
}

fn loaded(program: Option<&Path>, dir: &Path, size: Size) -> anyhow::Result<Node> {
    let node = Node::start(program, dir, "")?;
    data::hotels(&node, size.0)?;
    data::bookings(&node, size.1)?;
    until_idle(node.child.id());
    Ok(node)
}

/// Returns the median seconds of a restart.
fn snapshot_and_restart(mut node: Node) -> anyhow::Result<(Node, f64)> {
    // The second one, of a later entry, lets the log be cut.
    node.ops("POST", "snapshot", "")?;
    std::thread::sleep(Duration::from_millis(1_100));
    let taken = node.ops("POST", "snapshot", "")?;
    let number = |name| taken[name].as_f64().context("no snapshot");
    row("snapshot", &format!("{:.2} s", number("seconds")?), &megabytes(number("bytes")?));
    row("highest memory so far", &megabytes(node.peak_bytes()?), "");
    let mut rounds = Vec::new();
    for _ in 0..3 {
        node = node.restart("")?;
        rounds.push([node.started_in.as_secs_f64()]);
    }
    let [restart] = medians(&rounds);
    row("restart", &format!("{restart:.2} s"), &format!("{:.2?}", rounds.as_flattened()));
    until_idle(node.child.id());
    Ok((node, restart))
}

fn time_requests(node: &Node, of_base: &Requests) -> anyhow::Result<()> {
    let requests = Requests::of(node)?;
    let mut own = Vec::new();
    let mut base = Vec::new();
    for _ in 0..3 {
        own.push(requests.time()?);
        base.push(of_base.time()?);
    }
    for (at, (own, base)) in medians(&own).into_iter().zip(medians(&base)).enumerate() {
        let target = if at < 3 { "; target ≤ 1.5" } else { "" };
        row(
            KINDS[at],
            &short(Duration::from_secs_f64(own)),
            &format!("{:.2} x{target}", own / base),
        );
    }
    Ok(())
}

fn with_learners(
    voter: &Node,
    count: u64,
    scratch: &Path,
    work: impl FnOnce(&[Node]) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    let dir = tempfile::tempdir_in(scratch)?;
    // An id is never used again, not even by a later run.
    let first = clock::wall_clock_ms();
    let mut ids = first..first + count;
    let learners = ids.clone().map(|id| voter.add_learner(&dir.path().join(id.to_string()), id));
    work(&learners.collect::<Result<Vec<_>, _>>()?)?;
    ids.try_for_each(|id| voter.ops("DELETE", &format!("members/{id}"), "").map(drop))
}

/// Copies the whole state to an empty mirror, unless the time for `each_hotel` at the size before
/// shows that this would take too long.
fn resynchronise(
    node: Node,
    size: Size,
    each_hotel: &mut Duration,
    setup: &Setup<'_>,
) -> anyhow::Result<()> {
    const LABEL: &str = "the mirror's resynchronisation";
    if holdfast_postgres::installed().is_none() || setup.scale.quick {
        row(LABEL, "SKIPPED", "it needs PostgreSQL, and a run without --quick");
        return Ok(());
    }
    let most = Duration::from_secs(60) * setup.minutes;
    let hotels = u32::try_from(size.0 + size.1 / BOOKINGS_LIKE_A_HOTEL)?;
    if *each_hotel * hotels > most {
        let minutes = (*each_hotel * hotels).as_secs() / 60;
        row(LABEL, "SKIPPED", &format!("an estimated {minutes} minutes; see --minutes"));
        return Ok(());
    }
    let postgres = Postgres::start_in(setup.scratch, "");
    let node = node.restart(&postgres.section())?;
    let start = now();
    let is_done = wait(most, || Ok(node.ops("GET", "mirror", "")?["state"] == "following"))?;
    *each_hotel = start.elapsed() / hotels;
    let memory = format!("highest memory {}", megabytes(node.peak_bytes()?));
    row(
        LABEL,
        &format!("{}{}", if is_done { "" } else { "over " }, short(start.elapsed())),
        &memory,
    );
    Ok(())
}

fn reads(voter: Node, requests: &Requests, scratch: &Path) -> anyhow::Result<()> {
    println!("\n   city searches, each node with {SHARE_PERCENT} % of a processor");
    let shares = (0..4).map(|node| CpuShare::make(&node.to_string(), SHARE_PERCENT));
    let shares: Result<Vec<_>, _> = shares.collect();
    let Ok(shares) = shares.inspect_err(|why| row("reads", "SKIPPED", why)) else { return Ok(()) };
    // It must end before its group can be removed.
    let limited = voter;
    shares[0].take(limited.child.id())?;
    let rate = |nodes: &[&Node]| {
        let search = |node: &Node| {
            let makers = (0..8).map(|_| maker(&requests.all[1])).collect();
            let done = load(node.child.address, makers, Pace::Closed, Duration::from_secs(2))?;
            anyhow::ensure!(done.failed.is_empty(), "unsuccessful replies: {:?}", done.failed);
            Ok(done.rate())
        };
        let round = |_| {
            std::thread::scope(|scope| {
                let loads = Vec::from_iter(nodes.iter().map(|node| scope.spawn(|| search(node))));
                let rates =
                    loads.into_iter().map(|load| load.join().map_err(|_| anyhow!("a panic"))?);
                anyhow::Ok([rates.sum::<anyhow::Result<f64>>()?])
            })
        };
        anyhow::Ok(medians(&(0..3).map(round).collect::<Result<Vec<_>, _>>()?)[0])
    };
    // The first rounds in a control group are slower.
    let alone = rate(&[&limited])?.max(rate(&[&limited])?);
    row("the voter alone", &per_s(alone), "");
    with_learners(&limited, 3, scratch, |learners| {
        let mut nodes = vec![&limited];
        for (learner, share) in learners.iter().zip(&shares[1..]) {
            share.take(learner.child.id())?;
            nodes.push(learner);
            let sum = rate(&nodes)?;
            let remark = format!("{:.2} x; target with three ≥ 3.4", sum / alone);
            row(&format!("with {} of the learners", nodes.len() - 1), &per_s(sum), &remark);
        }
        Ok(())
    })
}
