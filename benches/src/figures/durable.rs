//! Holds per second that are on disk before they are answered, in process.

use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::{Admission, Command, Night, Verb, codec};
use holdfast_replication::{Node, Options};
use tokio::task::JoinSet;

use super::Scale;
use crate::machine::sync_latency;
use crate::report::{Includes, Latencies, figure, medians, per_s, row, short, title};
use crate::stopwatch::{now, rate};
use crate::world::{self, Requests, World};

/// Commands per `submit_many` while the world is loaded.
const LOAD_AT_ONCE: usize = 512;

/// A node with a world.
#[derive(Clone)]
pub struct Loaded {
    node: Node,
    world: World,
}

impl Loaded {
    pub async fn open(dir: &Path) -> anyhow::Result<Self> {
        Self::of(Node::open(Options::alone(dir.join("log"))).await?).await
    }

    /// Loads a world into the log of a leading node.
    pub async fn of(node: Node) -> anyhow::Result<Self> {
        let world = world_of(&node);
        load(&node, world).await?;
        Ok(Self { node, world })
    }

    /// Holds from `callers` tasks, each waiting for its outcome before it continues.
    pub async fn load(&self, callers: u64, time: Duration) -> anyhow::Result<Load> {
        callers_load(&self.node, self.world, callers, time).await
    }

    pub async fn shutdown(self) {
        self.node.shutdown().await;
    }
}

pub async fn run(scale: Scale, scratch: &Path) -> anyhow::Result<()> {
    let dir = tempfile::tempdir_in(scratch)?;
    let loaded = Loaded::open(dir.path()).await?;
    title("durable", Includes::Fsync, &format!(
        "One node in this process: openraft, RocksDB log, synced to disk before the answer. Each client is a
         task that admits, prices and submits one hold at a time and waits for its outcome; every hold
         has its own key and guest; {} room types. Clients, log and disk share this machine's cores.
         Floor: the same bytes per sync, written and fdatasync'ed to a preallocated file.",
        loaded.world.room_types_count(),
    ));
    let time = Duration::from_secs(if scale.quick { 1 } else { 4 });
    let bytes = hold_bytes(&loaded.node, loaded.world);
    let mut rounds = Vec::new();
    for round in scale.rounds() {
        let measure = async |callers| {
            let load = loaded.load(callers, time).await?;
            let name = format!("round {round}: {callers} callers");
            row(&name, &per_s(load.rate()), &load.latencies.summary());
            let batch = usize::try_from(load.commands / load.entries.max(1)).unwrap_or(1).max(1);
            let sync = sync_latency(scratch, batch * bytes, scale.of(1_000))?.at(0.5);
            let floor = rate(batch as u64, sync);
            let remark = format!(
                "{batch} holds of {bytes} bytes a sync, p50 {}; the node reaches {:.2} of it",
                short(sync),
                load.rate() / floor,
            );
            row("  floor: fdatasync of the same bytes", &per_s(floor), &remark);
            anyhow::Ok((load, sync))
        };
        let (alone, sync) = measure(1).await?;
        let syncs = alone.latencies.at(0.5).div_duration_f64(sync);
        rounds.push([syncs, measure(64).await?.0.rate(), measure(1_024).await?.0.rate()]);
    }
    let names =
        ["one caller, p50 ÷ fdatasync", "holds/s of 64 callers", "holds/s of 1,024 callers"];
    names.into_iter().zip(medians(&rounds)).for_each(|(name, value)| figure(name, value));
    loaded.shutdown().await;
    Ok(())
}

/// A world that starts on the log's current day.
pub fn world_of(node: &Node) -> World {
    World::of(500, tomorrow(node.now_ms()))
}

/// The day after a timestamp of log time.
pub fn tomorrow(now_ms: LogTimeMs) -> Night {
    now_ms.night().plus(1)
}

/// Loads a world into a node's log.
pub async fn load(node: &Node, world: World) -> anyhow::Result<()> {
    for commands in world.commands() {
        let mut commands = commands.into_iter().peekable();
        while commands.peek().is_some() {
            let some = commands.by_ref().take(LOAD_AT_ONCE).collect();
            let applied = node.submit_many(some).await?.await?;
            let refused = applied.outcomes.iter().find_map(|outcome| outcome.refusal().cloned());
            anyhow::ensure!(refused.is_none(), "the world was refused: {refused:?}");
        }
    }
    Ok(())
}

fn hold_bytes(node: &Node, world: World) -> usize {
    let mut requests = Requests::new(world, 9, 1 << 30);
    codec::encode(&priced(node, &mut requests)).len()
}

fn priced(node: &Node, requests: &mut Requests) -> Command {
    let mut hold = requests.draw();
    world::quote(node.reader(), &mut hold);
    requests.keyed(Verb::Hold(hold))
}

/// The result of a load.
pub struct Load {
    commands: u64,
    entries: u64,
    time: Duration,
    pub latencies: Latencies,
}

impl Load {
    pub fn rate(&self) -> f64 {
        rate(self.commands, self.time)
    }

    pub fn commands(&self) -> u64 {
        self.commands
    }
}

async fn callers_load(
    node: &Node,
    world: World,
    callers: u64,
    time: Duration,
) -> anyhow::Result<Load> {
    static SEED: AtomicU64 = AtomicU64::new(100);
    let first = node.status().applied.unwrap_or(0);
    let start = now();
    let until = start + time;
    let mut tasks = JoinSet::new();
    for _ in 0..callers {
        // Relaxed: only needs to be unique.
        let seed = SEED.fetch_add(1, Ordering::Relaxed);
        tasks.spawn(caller(node.clone(), Requests::new(world, seed, 1 << 30), until));
    }
    let mut latencies = Latencies::new();
    while let Some(done) = tasks.join_next().await {
        latencies.add(&done??);
    }
    let entries = node.status().applied.unwrap_or(0) - first;
    Ok(Load { commands: latencies.count(), entries, time: start.elapsed(), latencies })
}

async fn caller(node: Node, mut requests: Requests, until: Instant) -> anyhow::Result<Latencies> {
    let mut latencies = Latencies::new();
    let mut start = now();
    while start < until {
        let mut hold = requests.draw();
        let admission = node.reader().admit(hold.hotel, hold.demand(), node.now_ms());
        let Admission::Admitted(ticket) = admission else {
            anyhow::bail!("a world with room for all refused: {admission:?}");
        };
        world::quote(node.reader(), &mut hold);
        let applied = node.submit(requests.keyed(Verb::Hold(hold)), Some(ticket)).await?;
        anyhow::ensure!(applied.outcome.refusal().is_none(), "refused: {:?}", applied.outcome);
        let end = now();
        latencies.record(end - start);
        start = end;
    }
    Ok(latencies)
}

/// Writes a log with `entries` entries of `batch` holds.
pub async fn write_log(dir: &Path, entries: usize, batch: usize) -> anyhow::Result<()> {
    let node = Node::open(Options::alone(dir)).await?;
    let world = world_of(&node);
    load(&node, world).await?;
    let mut requests = Requests::new(world, 17, 1 << 30);
    for _ in 0..entries {
        let commands = (0..batch).map(|_| priced(&node, &mut requests)).collect();
        node.submit_many(commands).await?.await?;
    }
    node.shutdown().await;
    Ok(())
}
