//! Curves over the size of a marketplace: memory, requests, snapshots, starts and copies.
//!
//! One size runs at a time, beside the smallest, with which its requests take turns.

pub(super) mod data;
mod reads;
mod requests;

use std::path::Path;
use std::time::Duration;

use anyhow::Context;
use holdfast_postgres::Postgres;
use holdfast_server::clock;

use self::requests::{KINDS, Requests, WITH_TARGET};
use super::Setup;
use super::node::{Node, wait};
use super::server::RELEASED;
use crate::machine::{available_mib, resident_bytes_of};
use crate::report::{Includes, medians, row, short, title};
use crate::rounds::until_idle;
use crate::stopwatch::now;

/// Hotels of the demo, and bookings.
type Size = (usize, usize);

/// `--quick` leaves out the last size of each curve.
const OVER_HOTELS: [Size; 3] = [(2_000, 0), (20_000, 0), (200_000, 0)];
const OVER_BOOKINGS: [Size; 3] = [(2_000, 100_000), (2_000, 1_000_000), (2_000, 10_000_000)];
/// The size at which restarts are compared with the last release.
const COMPARED: Size = OVER_HOTELS[1];
/// A guess: so many bookings take the mirror as long as the nights of one hotel.
const BOOKINGS_LIKE_A_HOTEL: usize = 500;

pub fn run(setup: &Setup<'_>, group: &str) -> anyhow::Result<()> {
    title(group,
        Includes::Http,
        "One voter with the demo's hotels, loaded through the API. Requests are medians on one connection,
         and their ratios are to 2,000 hotels in alternating rounds. A restart follows a snapshot and a kill.",
    );
    let home = setup.builds.kept_data.as_deref().unwrap_or(setup.scratch);
    let program = setup.builds.first.as_deref();
    println!("\n   the base of the ratios");
    let base = snapshot_and_restart(loaded(program, &home.join("base"), OVER_HOTELS[0])?)?;
    let of_base = Requests::of(&base)?;
    let sizes = match group {
        "restart" => return Ok(()),
        "scale-hotels" => OVER_HOTELS,
        "scale-bookings" => OVER_BOOKINGS,
        _ => return reads::run(base, &of_base, setup.scratch),
    };
    let mut mirrored_hotel = Duration::ZERO;
    for &size in &sizes[..sizes.len() - usize::from(setup.scale.quick)] {
        println!("\n   {} hotels, {} bookings", size.0, size.1);
        let dir = home.join(format!("{}-{}", size.0, size.1));
        let mut node = snapshot_and_restart(loaded(program, &dir, size)?)?;
        time_requests(&node, &of_base, KINDS.len(), 1.5)?;
        let bytes = resident_bytes_of(node.child.id());
        let each = format!(
            "{} bytes for each; targets: 50 kB a hotel, 16 GiB",
            bytes / size.0.max(size.1)
        );
        row("memory after the restart and these requests", &megabytes(bytes as f64), &each);
        if let Some(other) = setup.builds.beside.as_deref().filter(|_| size.1 > 0) {
            compare_alone(node, other, size, setup)?;
            continue;
        }
        if (bytes >> 20) as u64 * 5 / 4 < available_mib() {
            with_learners(&node, 1, setup.scratch, |learners| {
                row("a new node", &short(learners[0].started_in), "");
                Ok(())
            })?;
        } else {
            row("a new node", "SKIPPED", "there is no memory for a second one");
        }
        if let Some(released) = setup.builds.released.as_deref().filter(|_| size == COMPARED) {
            println!("   the same with {RELEASED}");
            node = compare(node, loaded(Some(released), &home.join(RELEASED), size)?)?;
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

fn snapshot_and_restart(mut node: Node) -> anyhow::Result<Node> {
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
    node.started_in = Duration::from_secs_f64(restart);
    until_idle(node.child.id());
    Ok(node)
}

fn time_requests(node: &Node, of_base: &Requests, kinds: usize, target: f64) -> anyhow::Result<()> {
    let requests = Requests::of(node)?;
    let mut own = Vec::new();
    let mut base = Vec::new();
    for _ in 0..5 {
        own.push(requests.time(kinds)?);
        base.push(of_base.time(kinds)?);
    }
    for (at, (own, base)) in medians(&own).into_iter().zip(medians(&base)).enumerate().take(kinds) {
        let target =
            if at < WITH_TARGET { format!("; target ≤ {target}") } else { String::new() };
        row(
            KINDS[at],
            &short(Duration::from_secs_f64(own)),
            &format!("{:.2} x{target}", own / base),
        );
    }
    Ok(())
}

/// Restarts a node and one of the last release in turns, and times their requests.
fn compare(mut node: Node, released: Node) -> anyhow::Result<Node> {
    let mut released = snapshot_and_restart(released)?;
    node.ops("POST", "snapshot", "")?;
    let mut rounds = Vec::new();
    for _ in 0..7 {
        node = node.restart("")?;
        until_idle(node.child.id());
        released = released.restart("")?;
        until_idle(released.child.id());
        rounds.push([&node, &released].map(|it| it.started_in.as_secs_f64()));
    }
    let [own, before] = medians(&rounds);
    println!("   this build, with ratios to {RELEASED}");
    row("restart", &format!("{own:.2} s"), &format!("{:.2} x; target ≤ 0.35", own / before));
    // That release sheds a lone client who searches the whole country.
    time_requests(&node, &Requests::of(&released)?, WITH_TARGET, 1.0)?;
    Ok(node)
}

/// Measures another build after this one, because there may be no memory for both.
fn compare_alone(node: Node, other: &Path, size: Size, setup: &Setup<'_>) -> anyhow::Result<()> {
    let own = node.started_in;
    let dirs = [node.dir.clone(), node.dir.with_extension("beside")];
    drop(node);
    println!("   the same with {}", other.display());
    let before = snapshot_and_restart(loaded(Some(other), &dirs[1], size)?)?.started_in;
    row(
        "restart of the first build ÷ this one",
        &format!("{:.2} x", own.div_duration_f64(before)),
        "",
    );
    Ok(dirs
        .iter()
        .filter(|_| setup.builds.kept_data.is_none())
        .try_for_each(std::fs::remove_dir_all)?)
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
