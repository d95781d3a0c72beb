//! What the mirror costs guests: holds at half of the peak rate, on a server with one and without.

use std::path::Path;
use std::time::Duration;

use anyhow::{anyhow, ensure};
use holdfast_postgres::Postgres;

use super::{Door, Load};
use crate::child::Child;
use crate::cpu_time::CpuTime;
use crate::figures::Scale;
use crate::figures::mirror::{PATIENCE, SETTINGS};
use crate::http_load::Pace;
use crate::report::{figure, medians, row};
use crate::stopwatch::now;
use crate::world::World;

/// The last transaction was a sign of life, not a batch.
const IS_IDLE: &str = "SELECT written_at - changed_at > '1 s' AND now() - written_at > '0.5 s'
    AND NOT EXISTS (SELECT FROM pg_stat_activity WHERE usename = 'holdfast' AND state <> 'idle')
    FROM mirror_position";

pub fn run(scale: Scale, scratch: &Path) -> anyhow::Result<()> {
    let postgres = in_background(scratch)?;
    let mirrored = || open(scratch, &postgres.section());
    let [tail, rate, added_us] =
        beside(scale, scratch, "mirror", mirrored, || wait_until_idle(&postgres))?;
    let remark = "in the node, until the mirror has caught up; here PostgreSQL runs at nice 19";
    row("processor time added to a hold", &format!("{added_us:.1} µs"), remark);
    figure("hold p99 with the mirror ÷ without", tail);
    figure("holds/s with the mirror ÷ without", rate);
    Ok(())
}

/// Holds at half of the peak rate, on a plain server and on one that has `name`. Returns the ratios
/// of p99 and of the rate, and the microseconds that it adds to a hold until `settle` returns.
pub(super) fn beside(
    scale: Scale,
    scratch: &Path,
    name: &str,
    start: impl FnOnce() -> anyhow::Result<Door>,
    settle: impl Fn() -> anyhow::Result<()>,
) -> anyhow::Result<[f64; 3]> {
    let half = Load::holds(scale);
    let door = open(scratch, "")?;
    let peak = half.run(&door.server, &door.place())?.show(1, "holds at the peak");
    let half = Load { pace: Pace::Open(peak / 2.0), ..half };
    drop(door);
    let (plain, other) = (open(scratch, "")?, start()?);
    settle()?;
    let mut rounds = Vec::new();
    for round in scale.rounds() {
        let measure = |door: &Door, name: String| {
            let before = CpuTime::of(door.server.id());
            let measured = half.run(&door.server, &door.place())?;
            settle()?;
            let latencies = &measured.done.latencies;
            let cpu_us = CpuTime::of(door.server.id()).since(&before).each_us(latencies.count());
            anyhow::Ok((latencies.at(0.99).as_secs_f64(), measured.show(round, &name), cpu_us))
        };
        let without = measure(&plain, format!("half, no {name}"))?;
        let with = measure(&other, format!("half, {name}"))?;
        rounds.push([with.0 / without.0, with.1 / without.1, with.2 - without.2]);
    }
    Ok(medians(&rounds))
}

/// With the lowest priority, as docs/operating/mirror.md advises for a database on a node's machine.
fn in_background(scratch: &Path) -> anyhow::Result<Postgres> {
    let scratch = scratch.to_owned();
    // On Linux, priority is per thread, and processes inherit it.
    let start = std::thread::spawn(move || {
        rustix::process::nice(19)?;
        Ok(Postgres::start_in(&scratch, SETTINGS))
    });
    start.join().map_err(|_| anyhow!("PostgreSQL did not start"))?
}

/// A server with these further sections in its configuration.
pub(super) fn open(scratch: &Path, section: &str) -> anyhow::Result<Door> {
    Door::with_world(
        scratch,
        |first| World::of(100, first),
        |dir| {
            let file = dir.join("holdfast.toml");
            let listeners = "http = \"127.0.0.1:0\"\nops = \"127.0.0.1:0\"";
            std::fs::write(&file, format!("data_dir = {dir:?}\n{listeners}\n{section}"))?;
            Child::member(&file)
        },
    )
}

fn wait_until_idle(postgres: &Postgres) -> anyhow::Result<()> {
    let start = now();
    while postgres.try_psql(IS_IDLE).as_deref() != Ok("t") {
        ensure!(start.elapsed() < PATIENCE, "the mirror does not catch up");
        std::thread::sleep(Duration::from_millis(200));
    }
    Ok(())
}
