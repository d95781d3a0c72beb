//! Three voters, each in its own process, with the same world.

use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;

use holdfast_engine::civil::LogTimeMs;
use holdfast_server::auth::Keys;
use holdfast_server::clock;
use holdfast_server::data_dir::peek_signing;

use crate::child::Child;
use crate::figures::durable::tomorrow;
use crate::guests::Place;
use crate::tokens::Tokens;
use crate::world::World;

/// The first node leads.
pub struct Cluster {
    pub nodes: [Child; 3],
    pub at_leader: Place,
}

impl Cluster {
    /// The nodes listen `at` these addresses, and reach the voters at those of `voters`.
    pub fn start_at(dir: &Path, at: &[SocketAddr], voters: &[SocketAddr]) -> anyhow::Result<Self> {
        let keys = dir.join("keys");
        std::fs::create_dir(&keys)?;
        for name in ["signing.key", "deployment.key"] {
            std::fs::write(keys.join(name), "5a".repeat(32))?;
        }
        let data = |node: usize| dir.join(format!("node-{node}"));
        // The first one starts last: it needs the second one's vote, and copies its data to the third.
        let second = Child::node(&data(2), (2, at[1]), voters, None)?;
        let third = Child::node(&data(3), (3, at[2]), voters, None)?;
        let first = Child::node(&data(1), (1, at[0]), voters, Some((3, at[2])))?;
        let (identity, seed) = peek_signing(&data(1))?;
        let tokens = Arc::new(Tokens::new(Keys::new(&identity.cluster_id, &seed)));
        let world = World::served(tomorrow(LogTimeMs(clock::wall_clock_ms())));
        let at_leader = Place { world, tokens, address: first.address };
        Ok(Self { nodes: [first, second, third], at_leader })
    }
}
