//! One cluster under test: nodes, guests, and the ledger that checks them.
//!
//! Owns the order of a trial: all is well, a fault happens, writes continue, the fault is removed,
//! nothing is missing. Only one trial runs at a time, because it measures pauses between writes.

use std::io::Write;
use std::sync::Arc;
use std::time::Duration;

use holdfast_server::client::{Client, Limits};
use tokio::sync::{Mutex, MutexGuard};

use crate::faults::guests::Guests;
use crate::faults::hotel::Hotel;
use crate::faults::ledger::Ledger;
use crate::faults::nodes::Nodes;

/// Rooms of each room type: one is never full, one often, and one nearly always.
pub const ROOMS: [u32; 3] = [4_000, 12, 2];
const NIGHTS: usize = 20;
/// Number of writes that prove that writes continue.
pub const ENOUGH_WRITES: usize = 40;

/// Writes directly to standard error, which the test harness does not capture.
pub fn say(text: &str) {
    let _ = writeln!(std::io::stderr(), "faults: {text}");
}

pub fn rounds() -> usize {
    std::env::var("HOLDFAST_FAULT_ROUNDS").map_or(1, |text| text.parse().unwrap())
}

static ONE_AT_A_TIME: Mutex<()> = Mutex::const_new(());

pub async fn alone() -> MutexGuard<'static, ()> {
    ONE_AT_A_TIME.lock().await
}

pub struct Trial {
    pub nodes: Nodes,
    pub ledger: Arc<Ledger>,
    guests: Option<Guests>,
    runs: usize,
}

impl Trial {
    /// Starts the nodes of a cluster and opens a hotel in it.
    pub async fn begin(mut nodes: Nodes, voters: u64) -> Self {
        for node in 1..=voters {
            nodes.start(node);
        }
        Self::of_running(nodes).await
    }

    /// Opens a hotel in a cluster whose nodes were started.
    pub async fn of_running(nodes: Nodes) -> Self {
        nodes.all_ready().await;
        let (partner, admin) = (nodes.client(1, "partner"), nodes.client(1, "admin"));
        let hotel = Hotel::open(&partner, &admin, &ROOMS, NIGHTS).await;
        Self { nodes, ledger: Arc::new(Ledger::new(hotel)), guests: None, runs: 0 }
    }

    /// A guest's client. Its timeouts are short, because a guest can ask another node.
    pub fn guest(&self, node: u64) -> Client {
        let limits = Limits {
            connect: Duration::from_millis(500),
            request: Duration::from_secs(2),
            ..Limits::default()
        };
        let anyone = *self.nodes.up.keys().next().unwrap();
        let token = self.nodes.up[&anyone].token("partner", "partner");
        self.nodes.anonymous(node, limits).with_token(&token).unwrap()
    }

    /// Starts guests at every running node.
    pub async fn open(&mut self) {
        let clients: Vec<Client> = self.nodes.up.keys().map(|node| self.guest(*node)).collect();
        self.runs += 1;
        self.guests = Some(Guests::start(&clients, &self.ledger, self.runs));
        self.ledger.beat.some(ENOUGH_WRITES).await;
    }

    /// Index of the last entry in a node's log.
    pub fn last_entry(&self, node: u64) -> u64 {
        self.nodes.call(node, &["status"]).unwrap()["last_index"].as_u64().unwrap()
    }

    /// Call before a fault: starts to measure the longest pause between writes.
    pub fn begin_fault(&self) {
        self.ledger.beat.begin();
    }

    /// [`Trial::begin_fault`] once all guests are busy, so that a sudden fault meets their requests.
    pub async fn begin_fault_under_load(&self) {
        self.ledger.beat.some(ENOUGH_WRITES / 2).await;
        self.begin_fault();
    }

    /// Waits until writes continue; returns the longest pause since [`Trial::begin_fault`].
    pub async fn writes_continue(&self, fault: &str) -> Duration {
        self.ledger.beat.some(ENOUGH_WRITES).await;
        let gap = self.ledger.beat.longest();
        say(&format!("{fault}: longest time without a write {gap:?}"));
        gap
    }

    /// Stops the guests and compares every node with the ledger.
    pub async fn close(&mut self) {
        self.guests.take().unwrap().stop().await;
        self.nodes.all_ready().await;
        let checked = self.ledger.check(&self.nodes).await;
        say(&checked);
    }
}
