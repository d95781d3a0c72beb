//! Followers that were away until the log entries they need were purged. They receive a snapshot
//! while guests book, restart to install it, and are killed at every stage.
//!
//! The tests read a follower's progress from its files and from the nodes' logs; nothing depends on
//! timing.

use std::collections::BTreeSet;
use std::path::PathBuf;

use holdfast_server::client::Request;
use serde_json::{Value, json};
use tokio::task::JoinSet;

use crate::faults::nodes::{Nodes, until};
use crate::faults::orders::Orders;
use crate::faults::relay::Relays;
use crate::faults::server::Server;
use crate::faults::trial::{ENOUGH_WRITES, Trial, alone, rounds, say};

/// Bytes of a snapshot that are sent at a time.
const PIECE: u64 = 1024 * 1024;
/// Number of hotels whose texts make a snapshot of several pieces, and the letters per text, with
/// three bytes each.
const HOTELS: usize = 200;
const LETTERS: usize = 4_000;
/// Logged when the restarted process installs the snapshot.
const INSTALLS: &str = "the log begins behind a snapshot that was received";
/// More than the syncs of a start that installs a snapshot.
const LIVES_MAX: i64 = 200;

/// Purges the log behind the older of two snapshots, and keeps no entries for slow followers.
pub const PURGE_AT_ONCE: &str = "[snapshots]\nlog_kept = 0\n";

/// Makes the state so large that its snapshot has several pieces.
async fn fill(nodes: &Nodes) {
    let client = nodes.client(nodes.leader().await, "partner");
    let (name, text) = (json!({"th": "โรงแรม", "en": "Hotel"}), "ก".repeat(LETTERS));
    let mut made = JoinSet::new();
    for number in 0..HOTELS {
        let request = Request::post("/v1/hotels").key(format!("large-{number}")).json(&json!({
            "name": name, "description": {"th": text, "en": text}, "province": "TH-83",
            "lat": 7.88, "lon": 98.39, "stars": 3, "property_type": "hotel", "zone": "Asia/Bangkok",
            "currency": "THB",
        }));
        let client = client.clone();
        made.spawn(async move { client.settle(&request).await.unwrap().reply });
    }
    for reply in made.join_all().await {
        assert_eq!(reply.status, 201, "{}", reply.refusal());
    }
}

/// Makes every running node take snapshots until it has purged `entry` and the entry after it.
pub async fn purge_up_to(nodes: &Nodes, entry: u64) {
    for node in nodes.up.keys() {
        until("the log is purged", async || {
            nodes.call(*node, &["snapshot"]).unwrap();
            nodes.call(*node, &["status"]).unwrap()["first_index"].as_u64() > Some(entry + 1)
        })
        .await;
    }
}

/// Kills a follower, and returns once the others have only a snapshot for it.
pub async fn leave_behind(trial: &mut Trial, node: u64) {
    follows(trial, node).await;
    trial.nodes.up.remove(&node).unwrap().kill();
    // The killed node has no entry after the leader's last one.
    let last = trial.last_entry(trial.nodes.leader().await);
    trial.ledger.beat.some(ENOUGH_WRITES).await;
    purge_up_to(&trial.nodes, last).await;
}

/// Waits until the leader knows that a node has everything that the leader has now; a ready node
/// may still lack some of it. Until then, the leader may keep a snapshot and log entries for that
/// node.
pub async fn follows(trial: &Trial, node: u64) {
    let last = Some(trial.last_entry(trial.nodes.leader().await));
    until("the leader knows that a node follows", async || {
        let leader = trial.nodes.leader().await;
        let Ok(members) = trial.nodes.call(leader, &["member", "list"]) else { return false };
        let has_it =
            |member: &Value| member["node"] == node && member["matched_index"].as_u64() >= last;
        members["items"].as_array().unwrap().iter().any(has_it)
    })
    .await;
}

async fn left_behind(trial: &mut Trial) -> u64 {
    let node = trial.nodes.follower().await;
    leave_behind(trial, node).await;
    node
}

/// Waits until a node has installed the received snapshot and is ready again, in the same process.
pub async fn restarts_itself(nodes: &mut Nodes, node: u64) {
    until("a node installs a snapshot", async || {
        let server = nodes.up.get_mut(&node).unwrap();
        assert!(server.runs(), "it ended:\n{}", server.said());
        server.said().contains(INSTALLS)
    })
    .await;
    nodes.ready(node).await;
    let server = nodes.up.get_mut(&node).unwrap();
    let (id, said) = (server.id(), server.said());
    assert!(server.runs(), "process {id} ended:\n{said}");
    assert!(said.contains("restarting to install a snapshot"), "{said}");
}

/// The files of a node's snapshots.
fn files(nodes: &Nodes, node: u64) -> Vec<PathBuf> {
    let found = std::fs::read_dir(nodes.data(node).join("log/snapshots/0"));
    found.map(|files| files.flatten().map(|file| file.path()).collect()).unwrap_or_default()
}

fn with_ending(nodes: &Nodes, node: u64, ending: &str) -> Option<PathBuf> {
    let mut files = files(nodes, node).into_iter();
    files.find(|path| path.extension().is_some_and(|has| has == ending))
}

/// A complete snapshot that is not in `before`.
fn new_snapshot(nodes: &Nodes, node: u64, before: &[PathBuf]) -> Option<PathBuf> {
    let is_one = |path: &PathBuf| path.extension().is_some_and(|ending| ending == "hfsnap");
    files(nodes, node).into_iter().find(|path| is_one(path) && !before.contains(path))
}

/// How many bytes of a snapshot a node has received so far.
fn received(nodes: &Nodes, node: u64) -> Option<u64> {
    Some(std::fs::metadata(with_ending(nodes, node, "part")?).ok()?.len())
}

/// The offsets from which snapshots were sent, according to the logs of all running nodes.
fn sent_from(nodes: &mut Nodes) -> BTreeSet<u64> {
    let said: Vec<String> = nodes.up.values_mut().map(Server::said).collect();
    let sent = said.iter().flat_map(|said| said.lines());
    let sent = sent.filter(|line| line.contains("a snapshot is sent"));
    let from = sent.map(|line| {
        let (_, rest) = line.split_once("\"from\":").unwrap();
        rest.split(|letter: char| !letter.is_ascii_digit()).next().unwrap().parse().unwrap()
    });
    from.collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: injects faults"]
async fn a_follower_killed_while_it_is_sent_a_snapshot_loses_nothing() {
    let _alone = alone().await;
    let (nodes, ways) = Nodes::behind_relays(3);
    nodes.configure(PURGE_AT_ONCE);
    let relays = Relays::start(&ways).await;
    let mut trial = Trial::begin(nodes, 3).await;
    fill(&trial.nodes).await;
    trial.open().await;
    for _ in 0..rounds() {
        let node = left_behind(&mut trial).await;
        trial.begin_fault();
        trial.nodes.start(node);
        restarts_itself(&mut trial.nodes, node).await;
        trial.writes_continue("follower installs a snapshot").await;
        for pieces in [0, 2] {
            receiver_killed((&mut trial, &relays), pieces).await;
        }
        killed_during_install(&mut trial).await;
        sender_killed((&mut trial, &relays)).await;
    }
    trial.close().await;
}

/// Starts a follower that receives `pieces` pieces of a snapshot; the relay holds back the rest.
async fn half_way((trial, relays): (&mut Trial, &Relays), pieces: u64) -> u64 {
    let node = left_behind(trial).await;
    relays.hold_snapshots_behind(pieces * PIECE + PIECE / 2);
    trial.begin_fault();
    trial.nodes.start(node);
    until("a part of a snapshot has arrived", async || {
        received(&trial.nodes, node) == Some(pieces * PIECE)
    })
    .await;
    node
}

async fn receiver_killed((trial, relays): (&mut Trial, &Relays), pieces: u64) {
    let node = half_way((trial, relays), pieces).await;
    trial.nodes.up.remove(&node).unwrap().kill();
    relays.let_snapshots_through();
    trial.nodes.start(node);
    restarts_itself(&mut trial.nodes, node).await;
    let from = sent_from(&mut trial.nodes);
    assert!(from.contains(&(pieces * PIECE)), "not from where it broke off: {from:?}");
    trial.writes_continue(&format!("follower killed with {pieces} MiB of a snapshot")).await;
    trial.nodes.all_ready().await;
}

/// The next leader sends a different file, so the partial one is useless and is deleted.
async fn sender_killed((trial, relays): (&mut Trial, &Relays)) {
    let node = half_way((trial, relays), 2).await;
    let leader = trial.nodes.leader().await;
    trial.nodes.up.remove(&leader).unwrap().kill();
    relays.let_snapshots_through();
    restarts_itself(&mut trial.nodes, node).await;
    trial.writes_continue("leader killed while it sends a snapshot").await;
    assert_eq!(received(&trial.nodes, node), None, "{:?}", files(&trial.nodes, node));
    trial.nodes.start(leader);
    trial.nodes.all_ready().await;
}

async fn killed_during_install(trial: &mut Trial) {
    let node = left_behind(trial).await;
    let before = files(&trial.nodes, node);
    trial.begin_fault();
    trial.nodes.start(node);
    let mut seen = "";
    until("a snapshot is received", async || {
        seen = match with_ending(&trial.nodes, node, "staged") {
            Some(_) => "received",
            None if new_snapshot(&trial.nodes, node, &before).is_some() => "in its place",
            None => "",
        };
        !seen.is_empty()
    })
    .await;
    trial.nodes.up.remove(&node).unwrap().kill();
    trial.nodes.start(node);
    trial.nodes.ready(node).await;
    assert_eq!(with_ending(&trial.nodes, node, "staged"), None);
    trial.writes_continue(&format!("follower killed with a snapshot that is {seen}")).await;
    trial.nodes.all_ready().await;
}

/// A node that dies at the first sync of its first start, at the second of its second start, and so
/// on until one start succeeds. So it dies once between any two steps to the disk.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: injects faults"]
async fn a_follower_that_dies_at_every_sync_of_an_install_loses_nothing() {
    let _alone = alone().await;
    let mut nodes = Nodes::new(3);
    nodes.configure(PURGE_AT_ONCE);
    let orders = Orders::load(&mut nodes, 3);
    let mut trial = Trial::begin(nodes, 3).await;
    trial.open().await;
    for _ in 0..rounds() {
        let node = left_behind(&mut trial).await;
        let before: Vec<PathBuf> = files(&trial.nodes, node);
        trial.begin_fault();
        let mut found = BTreeSet::new();
        let mut lives = 0;
        loop {
            lives += 1;
            assert!(lives < LIVES_MAX, "it never gets through: {found:?}");
            orders.dies_at_sync(node, lives);
            if gets_through(&mut trial, node, &before).await {
                break;
            }
            let left = files(&trial.nodes, node).into_iter();
            let new = left.filter(|file| !before.contains(file));
            let endings = new.filter_map(|file| Some(file.extension()?.to_str()?.to_owned()));
            found.insert(endings.collect::<Vec<_>>().join(" and "));
        }
        // It may be about to die at its next sync, which cannot be seen from outside.
        trial.nodes.up.remove(&node).unwrap().kill();
        orders.mend(node);
        trial.nodes.start(node);
        trial.nodes.all_ready().await;
        say(&format!("{lives} lives of an install, which left behind {found:?}"));
        assert!(found.contains("staged"), "no death between receiving and installing: {found:?}");
        trial.writes_continue("follower dies at every sync of an install").await;
    }
    trial.close().await;
}

/// Starts a node that may die; returns whether it lives until it serves with a new snapshot.
async fn gets_through(trial: &mut Trial, node: u64, before: &[PathBuf]) -> bool {
    let Ok(server) = trial.nodes.try_start(node) else { return false };
    trial.nodes.up.insert(node, server);
    let mut lives = true;
    until("a node installs a snapshot, or dies", async || {
        let server = trial.nodes.up.get_mut(&node).unwrap();
        lives = server.runs();
        let begun = server.said().contains("begun with a snapshot");
        !lives || begun && new_snapshot(&trial.nodes, node, before).is_some()
    })
    .await;
    if lives {
        return true;
    }
    trial.nodes.up.remove(&node).unwrap().kill();
    false
}
