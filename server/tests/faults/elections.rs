//! Disks that stall for a moment cause no election and fail no request, with the default timers.
//!
//! `HOLDFAST_ELECTIONS_MINUTES` sets how long it runs; without it, three seconds.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use holdfast_replication::limits::ELECTION_TIMEOUT_DEFAULT;
use holdfast_server::client::{Client, Reply, Request};
use holdfast_server::clock;
use serde_json::Value;
use tokio::task::JoinSet;
use tokio::time::sleep;

use crate::faults::nodes::Nodes;
use crate::faults::orders::Orders;
use crate::faults::trial::{Trial, alone, say};

const STALL: Duration = Duration::from_millis(140);
/// A sync that begins within this time stalls. It is shorter than the stall, so the next sync of
/// the same thread does not stall too.
const STALLS_BEGIN_WITHIN: Duration = Duration::from_millis(100);
const STALL_EVERY: Duration = Duration::from_secs(3);
/// The nodes whose disks stall together, in turn.
const TURNS: [&[u64]; 4] = [&[1], &[2], &[3], &[1, 2, 3]];
const WRITERS_PER_NODE: u64 = 2;
/// The pause before each write, so that all writers together make a few hundred a second.
const REST: Duration = Duration::from_millis(15);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs an idle machine: a node that gets no processor is rightly replaced"]
async fn stalling_disks_cause_no_election_and_fail_no_request() {
    let _alone = alone().await;
    let mut nodes = Nodes::new(3);
    let orders = Orders::load(&mut nodes, 3);
    for variables in nodes.environment.values_mut() {
        let timeout = ELECTION_TIMEOUT_DEFAULT.as_millis().to_string();
        variables.push(("HOLDFAST_CLUSTER_ELECTION_TIMEOUT_MS".to_owned(), timeout));
    }
    let trial = Trial::begin(nodes, 3).await;
    let first_term = term(&trial.nodes);

    let is_over = Arc::new(AtomicBool::new(false));
    let mut writers = JoinSet::new();
    for number in 0..3 * WRITERS_PER_NODE {
        let client = trial.nodes.client(1 + number % 3, "partner");
        let writer = Writer { client, writes: 0, longest: Duration::ZERO, failures: Vec::new() };
        writers.spawn(writer.run(number, trial.ledger.hotel.stay(5), is_over.clone()));
    }
    let stalls = stall_in_turn(&orders, duration()).await;
    // Relaxed: the join below orders everything else.
    is_over.store(true, Ordering::Relaxed);
    let writers = writers.join_all().await;

    let last_term = term(&trial.nodes);
    let writes: u64 = writers.iter().map(|writer| writer.writes).sum();
    let longest = writers.iter().map(|writer| writer.longest).max().unwrap();
    let failures: Vec<&String> = writers.iter().flat_map(|writer| &writer.failures).collect();
    say(&format!(
        "{stalls} stalls of {STALL:?}, {writes} writes, {} failed, the longest took {longest:?}; \
         term {first_term} at the beginning and {last_term} at the end",
        failures.len()
    ));
    assert_eq!(last_term, first_term, "there was an election");
    assert!(failures.is_empty(), "the first failure: {}", failures[0]);
    assert!(longest >= STALL, "no write has met a stall");
}

fn duration() -> Duration {
    let minutes = std::env::var("HOLDFAST_ELECTIONS_MINUTES");
    let minutes: u64 = minutes.map_or(0, |text| text.parse().unwrap());
    Duration::from_secs((60 * minutes).max(3))
}

/// The highest term of any node.
fn term(nodes: &Nodes) -> u64 {
    let of = |node: &u64| nodes.call(*node, &["status"]).unwrap()["term"].as_u64().unwrap();
    nodes.up.keys().map(of).max().unwrap()
}

/// Returns the number of stalls. Even a short run has every turn.
async fn stall_in_turn(orders: &Orders, time: Duration) -> usize {
    let end = clock::instant() + time;
    let every = STALL_EVERY.min(time / u32::try_from(TURNS.len()).unwrap());
    let mut stalls = 0;
    while stalls < TURNS.len() || clock::instant() < end {
        sleep(every - STALLS_BEGIN_WITHIN).await;
        let stalled = TURNS[stalls % TURNS.len()];
        for node in stalled {
            orders.sync_us(*node, i64::try_from(STALL.as_micros()).unwrap());
        }
        sleep(STALLS_BEGIN_WITHIN).await;
        for node in stalled {
            orders.mend(*node);
        }
        stalls += 1;
    }
    stalls
}

/// Holds a room and releases it, again and again. It never repeats a request.
struct Writer {
    client: Client,
    writes: u64,
    longest: Duration,
    failures: Vec<String>,
}

impl Writer {
    async fn run(mut self, number: u64, stay: Value, is_over: Arc<AtomicBool>) -> Self {
        // Relaxed: an independent flag.
        while !is_over.load(Ordering::Relaxed) {
            let key = format!("{number}-{}", self.writes);
            if let Some(held) = self.write(Request::post("/v1/holds").key(key).json(&stay)).await {
                let hold = held.field("id").unwrap();
                self.write(Request::delete(format!("/v1/holds/{hold}"))).await;
            }
        }
        self
    }

    async fn write(&mut self, request: Request) -> Option<Reply> {
        sleep(REST).await;
        let sent = clock::instant();
        let answer = self.client.send(&request).await;
        self.writes += 1;
        self.longest = self.longest.max(sent.elapsed());
        let error = match answer {
            Ok(reply) if reply.is_success() => return Some(reply),
            Ok(reply) => reply.refusal(),
            Err(error) => error,
        };
        self.failures.push(format!("{}: {error}", request.path()));
        None
    }
}
