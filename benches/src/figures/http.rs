//! Benchmarks of single features over HTTP.
//!
//! This file has what they share: a server with a world and one measured load.

pub mod ari;
pub mod listeners;
pub mod mirrored;
pub mod outbox;
pub mod pages;
pub mod sign_ins;
pub mod traces;

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use holdfast_engine::Night;
use holdfast_replication::{Node, Options};
use holdfast_server::auth::{Keys, org_of};
use holdfast_server::data_dir::DataDir;

use super::{Scale, durable};
use crate::child::Child;
use crate::cpu_time::CpuTime;
use crate::guests::{Place, Then, guests};
use crate::http_load::{Done, Maker, Pace, load};
use crate::machine::available_mib;
use crate::report::{per_s, row};
use crate::tokens::{PARTNER, Tokens};
use crate::world::World;

pub const CONNECTIONS: usize = 64;

/// A server with a world, and the clients' data.
pub struct Door {
    pub server: Child,
    pub world: World,
    tokens: Arc<Tokens>,
    _dir: tempfile::TempDir,
}

impl Door {
    /// Loads the world into a fresh data directory, then starts the server on it, with this
    /// `memory_reserve_mib`.
    pub fn open(scratch: &Path, reserve_mib: u64) -> anyhow::Result<Self> {
        Self::served_by(scratch, |dir| Child::server(dir, reserve_mib))
    }

    fn served_by(
        scratch: &Path,
        start: impl FnOnce(&Path) -> anyhow::Result<Child>,
    ) -> anyhow::Result<Self> {
        Self::with_world(scratch, World::served, start)
    }

    fn with_world(
        scratch: &Path,
        world: fn(Night) -> World,
        start: impl FnOnce(&Path) -> anyhow::Result<Child>,
    ) -> anyhow::Result<Self> {
        let dir = tempfile::tempdir_in(scratch)?;
        let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
        let (world, keys) = runtime.block_on(async {
            let data_dir = DataDir::open(dir.path())?;
            let node = Node::open(Options::alone(data_dir.log_dir())).await?;
            let world = world(durable::world_of(&node).first);
            let world = World { partner: org_of(PARTNER).0, ..world };
            durable::load(&node, world).await?;
            node.shutdown().await;
            let keys = Keys::new(&data_dir.identity().cluster_id, &data_dir.secrets().signing_seed);
            anyhow::Ok((world, keys))
        })?;
        drop(runtime);
        let server = start(dir.path())?;
        Ok(Self { server, world, tokens: Arc::new(Tokens::new(keys)), _dir: dir })
    }

    /// Where this door's guests are.
    pub fn place(&self) -> Place {
        Place { world: self.world, tokens: Arc::clone(&self.tokens), address: self.server.address }
    }
}

/// The memory that a server under load reserves, in MiB: at most a sixth of what is available.
pub fn reserve_mib(scale: Scale) -> u64 {
    (available_mib() / 6).clamp(64, if scale.quick { 1_024 } else { 2_048 })
}

/// A load of [`CONNECTIONS`] guests at a time.
#[derive(Clone, Copy)]
pub struct Load {
    then: Then,
    pace: Pace,
    pub time: Duration,
}

impl Load {
    /// Holds as fast as they are answered.
    pub fn holds(scale: Scale) -> Self {
        let time = Duration::from_secs(if scale.quick { 2 } else { 4 });
        Self { then: Then::Keep, pace: Pace::Closed, time }
    }

    /// Fails unless every request succeeds.
    pub fn run(self, server: &Child, place: &Place) -> anyhow::Result<Measured> {
        place.prepare(self.time);
        let makers = (0..CONNECTIONS).map(|_| guests(place, self.then)).collect();
        let measured = Measured::of(server, makers, self.pace, self.time)?;
        measured.done.check()?;
        Ok(measured)
    }

    /// Runs it, prints its row, and returns its p99 in seconds.
    fn p99_s(
        self,
        server: &Child,
        place: &Place,
        (round, name): (u32, &str),
    ) -> anyhow::Result<f64> {
        let measured = self.run(server, place)?;
        measured.show(round, name);
        Ok(measured.done.latencies.at(0.99).as_secs_f64())
    }
}

/// The result of a load, and what it cost the server.
pub struct Measured {
    pub done: Done,
    cpu: CpuTime,
}

impl Measured {
    fn of(server: &Child, makers: Vec<Maker>, pace: Pace, time: Duration) -> anyhow::Result<Self> {
        let before = CpuTime::of(server.id());
        let done = load(server.address, makers, pace, time)?;
        Ok(Self { done, cpu: CpuTime::of(server.id()).since(&before) })
    }

    /// Prints a row, and returns the requests per second.
    fn show(&self, round: u32, name: &str) -> f64 {
        let (rate, latencies) = (self.done.rate(), &self.done.latencies);
        let remark =
            format!("{}; server {}", latencies.summary(), self.cpu.each(latencies.count()));
        row(&format!("round {round}: {name}"), &per_s(rate), &remark);
        rate
    }
}
