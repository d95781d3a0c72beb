//! Requests over HTTP, each kind compared with an empty handler with the same sizes.
//!
//! This file has what they share: a server with a world, its floor, and one measured load.

pub mod ari;
pub mod cluster;
pub mod listeners;
pub mod mirrored;
pub mod mixed;
pub mod outbox;
pub mod pages;
pub mod saga;
pub mod searches;
pub mod sign_ins;
pub mod traces;

use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::ensure;
use holdfast_engine::Night;
use holdfast_replication::{Node, Options};
use holdfast_server::auth::{Keys, org_of};
use holdfast_server::data_dir::DataDir;

use super::{Scale, durable, search};
use crate::child::Child;
use crate::cpu_time::CpuTime;
use crate::guests::{Guest, Place, Then, What, guests, holder};
use crate::http_load::{Done, Maker, Pace, Wire, load};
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
        Self::with_world(scratch, search::world, start)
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

    /// A guest's token.
    pub fn token(&self, subject: &str) -> String {
        self.tokens.of(subject)
    }

    /// Where this door's guests are.
    pub fn place(&self) -> Place {
        self.place_at(self.server.address, Guest::New(Arc::clone(&self.tokens)))
    }

    /// An empty handler whose replies are as long as this door's to `maker`, and its guests.
    fn floor_of(&self, mut maker: Maker) -> anyhow::Result<(Child, Place)> {
        const SAMPLES: usize = 32;
        let mut bytes = 0;
        for _ in 0..SAMPLES {
            let mut request = Vec::new();
            maker(&mut request, &[]);
            let (status, body) = Wire::once(self.server.address, &request)?;
            ensure!((200..300).contains(&status), "{status}: {body}");
            bytes += body.len();
        }
        let bare = Child::bare(bytes / SAMPLES)?;
        let place = self.place_at(bare.address, Guest::Same(self.tokens.take()));
        Ok((bare, place))
    }

    /// The floor of holds.
    fn floor(&self) -> anyhow::Result<(Child, Place)> {
        self.floor_of(holder(&self.place()))
    }

    fn place_at(&self, address: SocketAddr, guest: Guest) -> Place {
        Place { world: self.world, guest, address }
    }
}

/// The memory that a server under load reserves, in MiB: at most a sixth of what is available.
pub fn reserve_mib(scale: Scale) -> u64 {
    (available_mib() / 6).clamp(64, if scale.quick { 1_024 } else { 2_048 })
}

/// A load of [`CONNECTIONS`] guests at a time.
#[derive(Clone, Copy)]
pub struct Load {
    what: What,
    then: Then,
    pace: Pace,
    pub time: Duration,
}

impl Load {
    /// Holds as fast as they are answered.
    pub fn holds(scale: Scale) -> Self {
        let time = Duration::from_secs(if scale.quick { 2 } else { 4 });
        Self { what: What::Any, then: Then::Keep, pace: Pace::Closed, time }
    }

    /// Fails unless every reply has the status that it should.
    pub fn run(self, server: &Child, place: &Place) -> anyhow::Result<Measured> {
        place.prepare(self.time);
        let makers = (0..CONNECTIONS).map(|_| guests(place, self.what, self.then)).collect();
        let measured = Measured::of(server, makers, self.pace, self.time)?;
        let Done { failed, latencies, .. } = &measured.done;
        let refused =
            Vec::from_iter((self.what == What::TooMuch).then(|| (409, latencies.count())));
        ensure!(*failed == refused, "unsuccessful replies, by status: {failed:?}");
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
