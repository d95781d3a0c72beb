//! Searches per second that additional nodes provide: a leader alone, with a follower, and with a
//! learner too; each node has the same small share of a processor.

use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::ensure;
use holdfast_engine::civil::LogTimeMs;
use holdfast_server::auth::Keys;
use holdfast_server::clock;
use holdfast_server::data_dir::peek_signing;

use super::durable::tomorrow;
use super::{Scale, search};
use crate::child::{Child, free_addresses};
use crate::cpu_share::CpuShare;
use crate::guests::{Guest, Place, Searches, holder};
use crate::http_load::{Done, Maker, Pace, load};
use crate::report::{Includes, big, per_s, row, title};
use crate::tokens::Tokens;

/// The share of a processor for each node, in per cent.
const SHARE_PERCENT: u64 = 20;
/// Holds per second that the leader handles at the same time.
const HOLDS_PER_S: f64 = 50.0;
/// Connections for searches at each node.
const CONNECTIONS: usize = 8;
/// Maximum age of a reply in milliseconds; an older state is refused.
const AGE_MAX_MS: u64 = 3_000;

/// Three nodes, each in its own process, with the same world. The first leads.
pub struct Cluster {
    pub nodes: [Child; 3],
    pub at_leader: Place,
}

pub fn run(scale: Scale, scratch: &Path) -> anyhow::Result<()> {
    title("reads", Includes::Http, &format!(
        "Real nodes of one cluster, each a process with {SHARE_PERCENT} % of one processor (a kernel
         control group): a leader, a follower, a learner. GET /v1/search of the city with {} hotels, first page of 20,
         {CONNECTIONS} connections per node, closed loop, no reply older than {AGE_MAX_MS} ms, while the leader handles {HOLDS_PER_S} holds
         a second (open loop). Nodes without searches still receive the log.",
        search::HOTELS,
    ));
    let shares: Result<Vec<CpuShare>, String> =
        (1..=3).map(|node| CpuShare::make(&node.to_string(), SHARE_PERCENT)).collect();
    let shares = match shares {
        Ok(shares) => shares,
        Err(why) => {
            row("SKIPPED: cannot limit the nodes' processor share", "", &why);
            return Ok(());
        }
    };
    let dir = tempfile::tempdir_in(scratch)?;
    let Cluster { nodes, at_leader } = Cluster::start(dir.path(), 2)?;
    // Limited only now that the world is loaded.
    for (node, share) in nodes.iter().zip(&shares) {
        share.take(node.id())?;
    }
    let time = Duration::from_secs(if scale.quick { 2 } else { 6 });
    let all: Vec<SocketAddr> = nodes.iter().map(|node| node.address).collect();
    // A discarded first round, so that memory and caches are warm.
    measure(&all, &at_leader, time / 3)?;
    for round in 1..=if scale.quick { 1 } else { 2 } {
        let mut alone = None;
        for count in 1..=nodes.len() {
            let asked = &all[..count];
            let (searched, held) = measure(asked, &at_leader, time)?;
            let rates: Vec<f64> = searched.iter().map(Done::rate).collect();
            let sum: f64 = rates.iter().sum();
            let first = *alone.get_or_insert(sum);
            let who =
                ["leader alone", "leader and follower", "leader, follower and learner"][count - 1];
            let each: Vec<String> = rates.iter().map(|rate| big(*rate)).collect();
            row(
                &format!("round {round}: {who}"),
                &per_s(sum),
                &format!(
                    "{:.2} x the leader alone ({} of each node); {} beside",
                    sum / first,
                    each.join(" + "),
                    per_s(held.rate())
                ),
            );
        }
    }
    Ok(())
}

impl Cluster {
    /// With three `voters`, or with two and a learner.
    pub fn start(dir: &Path, voters: usize) -> anyhow::Result<Self> {
        let at = free_addresses(3)?;
        Self::start_at(dir, &at, &at[..voters])
    }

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
        let guest = Guest::New(Arc::new(Tokens::new(Keys::new(&identity.cluster_id, &seed))));
        let world = search::world(tomorrow(LogTimeMs(clock::wall_clock_ms())));
        let at_leader = Place { world, guest, address: first.address };
        Ok(Self { nodes: [first, second, third], at_leader })
    }
}

/// Searches at all these nodes at once, and holds at the first; returns the results of each.
fn measure(
    asked: &[SocketAddr],
    at_leader: &Place,
    time: Duration,
) -> anyhow::Result<(Vec<Done>, Done)> {
    let one = |address, makers: Vec<Maker>, pace| {
        let done = load(address, makers, pace, time)?;
        ensure!(done.failed.is_empty(), "unsuccessful replies, by status: {:?}", done.failed);
        anyhow::Ok(done)
    };
    let failed = || anyhow::anyhow!("a load panicked");
    let searches = Searches { age_max_ms: Some(AGE_MAX_MS), ..Searches::of_city(at_leader.world) };
    std::thread::scope(|scope| {
        let loads: Vec<_> = asked
            .iter()
            .map(|address| {
                let makers = searches.makers(*address, CONNECTIONS);
                scope.spawn(move || one(*address, makers, Pace::Closed))
            })
            .collect();
        let held = one(asked[0], vec![holder(at_leader)], Pace::Open(HOLDS_PER_S))?;
        let searched: anyhow::Result<Vec<Done>> =
            loads.into_iter().map(|load| load.join().map_err(|_| failed())?).collect();
        Ok((searched?, held))
    })
}
