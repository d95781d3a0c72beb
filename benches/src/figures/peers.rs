//! The same holds in Holdfast, PostgreSQL and Redis, in the same run, rounds interleaved.

use std::path::Path;

use super::http::{Door, Load};
use super::{Scale, durable};
use crate::aims::{self, Aim};
use crate::peers::Peer;
use crate::peers::postgres::{self, Postgres, Way};
use crate::peers::redis::{self, Redis, Sync};
use crate::plot::{self, Bar};
use crate::report::{Includes, medians, per_s, row, title};

const CALLERS: u64 = 64;
const ROOM_TYPES: u32 = 2_500;
const NIGHTS: u32 = 365;

/// One way to make holds.
struct Contender<'a> {
    name: &'static str,
    /// How much faster Holdfast over HTTP should be.
    aim: Option<Aim>,
    /// Runs the round with this number.
    run: Box<dyn Fn(u32) -> anyhow::Result<Peer> + 'a>,
}

pub fn run(scale: Scale, scratch: &Path) -> anyhow::Result<()> {
    title("peers", Includes::Http, &format!(
        "Holds per second with {CALLERS} clients, each waiting for its answer: claim the key, check every night and the
         guest's quota, write the hold, index its expiry. Every answer is on disk first, except with Redis
         everysec. Holdfast over HTTP with authentication, prices and JSON, and in process; PostgreSQL and
         Redis by a socket file, without any of these; 400 rooms of each type, room for all. No server has
         memory reserved in advance; Holdfast in process has.",
    ));
    let runtime = &tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    let (door, holds) = (Door::open(scratch, 0)?, Load::holds(scale));
    let node_dir = tempfile::tempdir_in(scratch)?;
    let node = runtime.block_on(durable::Loaded::open(node_dir.path()))?;
    let start = |_| runtime.block_on(Postgres::start(scratch, ROOM_TYPES, NIGHTS));
    let (postgres, redis) = (postgres::installed().map(start).transpose()?, redis::installed());
    let mut all = vec![
        Contender::new("Holdfast, HTTP", None, |_| {
            let done = holds.run(&door.server, &door.place())?.done;
            Ok(Peer { rate: done.rate(), latencies: done.latencies })
        }),
        Contender::new("Holdfast, in process", None, |_| {
            let done = runtime.block_on(node.load(CALLERS, holds.time))?;
            Ok(Peer { rate: done.rate(), latencies: done.latencies })
        }),
    ];
    if let Some(program) = &redis {
        row(&redis::version(program)?, "", &redis::SETTINGS.join(" "));
        for (name, sync, aim) in [
            ("Redis, Lua, fsync everysec", Sync::EverySecond, aims::REDIS_EVERYSEC),
            ("Redis, Lua, fsync always", Sync::Always, aims::REDIS_ALWAYS),
        ] {
            all.push(Contender::new(name, Some(aim), move |_| {
                let redis = runtime.block_on(Redis::start(program, scratch, sync))?;
                runtime.block_on(redis.load(ROOM_TYPES, NIGHTS, CALLERS, holds.time))
            }));
        }
    } else {
        row("Redis", "SKIPPED", "no redis-server on this machine (or name one with REDIS_SERVER)");
    }
    if let Some(postgres) = &postgres {
        row(&runtime.block_on(postgres.version())?, "", postgres::SETTINGS);
        for (name, way, aim) in [
            ("PostgreSQL, function", Way::Function, Some(aims::POSTGRES)),
            ("PostgreSQL, transaction", Way::Transaction, None),
        ] {
            all.push(Contender::new(name, aim, move |round| {
                let seed = u64::from(round) * 2 + u64::from(way == Way::Function);
                runtime.block_on(postgres.load(way, CALLERS, holds.time, seed))
            }));
        }
    } else {
        row("PostgreSQL", "SKIPPED", "no /usr/lib/postgresql/*/bin/initdb on this machine");
    }
    compare(&all, scale)?;
    drop(all);
    runtime.block_on(node.shutdown());
    Ok(())
}

impl<'a> Contender<'a> {
    fn new(
        name: &'static str,
        aim: Option<Aim>,
        run: impl Fn(u32) -> anyhow::Result<Peer> + 'a,
    ) -> Self {
        Self { name, aim, run: Box::new(run) }
    }
}

/// Runs all in turn, and compares the first with each.
fn compare(all: &[Contender<'_>], scale: Scale) -> anyhow::Result<()> {
    let mut rates = vec![Vec::new(); all.len()];
    for round in scale.rounds() {
        for (Contender { name, run, .. }, rates) in all.iter().zip(&mut rates) {
            let Peer { rate, latencies } = run(round)?;
            row(&format!("round {round}: {name}"), &per_s(rate), &latencies.summary());
            rates.push([rate]);
        }
    }
    let ([ours], mut bars) = (medians(&rates[0]), Vec::new());
    for (Contender { name, aim, .. }, rates) in all.iter().zip(&rates) {
        let [rate] = medians(rates);
        let remark = format!("Holdfast over HTTP does {:.1} x", ours / rate);
        row(&format!("median: {name}"), &per_s(rate), &remark);
        if let Some(aim) = aim {
            aim.measured(ours / rate);
        }
        let bar = if name.starts_with("Holdfast") { Bar::ours } else { Bar::other };
        bars.push(bar(name, rate));
    }
    let unit = "per second, 64 clients; answered when on disk, except with fsync everysec";
    Ok(plot::bars("peers", "Holds beside Redis and PostgreSQL", unit, &bars)?)
}
