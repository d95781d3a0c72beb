//! Upgrades a cluster node by node while guests book: from the last release to this build, and from
//! this build to the next one.
//!
//! The next build is this binary with `HOLDFAST_TEST_FORMAT=next`. It has the next file format,
//! newer time zone rules, the next command encoding, and newer rules of apply. The older build must
//! open its files until the switch, and refuse them afterwards.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::UNIX_EPOCH;

use holdfast_server::client::Request;
use serde_json::{Value, json};

use crate::faults::hotel::Hotel;
use crate::faults::ledger::Stay;
use crate::faults::nodes::{Nodes, until};
use crate::faults::snapshots::{
    PURGE_AT_ONCE, follows, leave_behind, purge_up_to, restarts_itself,
};
use crate::faults::trial::{Trial, alone};

/// This build's versions of the command encoding, the time zone rules and the rules of apply.
const OLD: [&str; 3] = ["2", "2026f", "3"];
/// The same of the last release.
const RELEASED: [&str; 3] = ["2", "2026f", "2"];
/// The same of the next build.
const NEW: [&str; 3] = ["3", "2099a", "4"];
/// How often a hold can be extended by the rules of each build.
const EXTENSIONS: [usize; 2] = [2, 3];

/// The versions in force, as a node reports them.
fn versions(trial: &Trial, node: u64) -> Vec<String> {
    let status = trial.nodes.call(node, &["status"]).unwrap();
    let versions = status["versions"].as_array().unwrap().iter();
    versions.map(|version| version["in_force"].as_str().unwrap().to_owned()).collect()
}

/// Waits until every node has applied the switch to these versions.
async fn switches_to(trial: &Trial, expected: [&str; 3]) {
    until("the versions of all members are in force", async || {
        trial.nodes.up.keys().all(|node| versions(trial, *node) == expected)
    })
    .await;
}

/// Checks that every node reports these versions and applies their rules.
async fn keeps_versions(trial: &Trial, expected: [&str; 3]) {
    let extensions = if expected == NEW { EXTENSIONS[1] } else { EXTENSIONS[0] };
    for node in trial.nodes.up.keys() {
        assert_eq!(versions(trial, *node), expected, "node {node}");
        assert_eq!(extensions_of_a_hold(trial, *node).await, extensions, "at node {node}");
    }
}

/// Extends a hold until a node refuses; returns how often it succeeded.
async fn extensions_of_a_hold(trial: &Trial, node: u64) -> usize {
    let (client, ledger) = (trial.guest(node), &trial.ledger);
    let (stay, kind) = (Stay { room_type: 0, nights: 0..1 }, &ledger.hotel.room_types[0]);
    // Guests write all the time, so the last entry makes the key unique.
    let key = format!("extended-{node}-{}", trial.last_entry(node));
    let held = Request::post("/v1/holds").key(key).json(&json!({
        "hotel_id": ledger.hotel.id, "ttl_s": 60,
        "check_in": ledger.hotel.night(0), "check_out": ledger.hotel.night(1),
        "lines": [{"room_type_id": kind.id, "rate_plan_id": kind.rate_plan, "adults": 2}],
    }));
    ledger.asks(&stay);
    let held = client.settle(&held).await.unwrap().reply;
    ledger.is_held(&stay);
    let hold: String = held.field("id").unwrap();
    let mut extensions = 0;
    let refused = loop {
        let extend = Request::post(format!("/v1/holds/{hold}/extend"))
            .key(format!("{hold}-{extensions}"))
            .json(&json!({"ttl_s": 120 * (extensions + 1)}));
        let reply = client.settle(&extend).await.unwrap().reply;
        if !reply.is_success() {
            break reply;
        }
        extensions += 1;
    };
    assert_eq!(refused.code(), "hold.extension_limit");
    ledger.is_ending(&stay);
    let released = client.settle(&Request::delete(format!("/v1/holds/{hold}"))).await.unwrap();
    assert!(released.reply.is_success(), "{}", released.reply.refusal());
    ledger.is_over(&stay);
    extensions
}

/// Stops a node in order, and starts it with the program and the environment that it has now.
async fn restart(trial: &mut Trial, node: u64) {
    assert_eq!(trial.nodes.up.remove(&node).unwrap().stop(), Some(0));
    trial.nodes.start(node);
    trial.nodes.all_ready().await;
}

/// Restarts a node as the next build, which holds the versions.
async fn upgrade(trial: &mut Trial, node: u64) {
    let next_format = ("HOLDFAST_TEST_FORMAT".to_owned(), "next".to_owned());
    let hold = ("HOLDFAST_CLUSTER_HOLD_VERSIONS".to_owned(), "true".to_owned());
    trial.nodes.environment.insert(node, vec![next_format, hold]);
    restart(trial, node).await;
}

/// Lets a node lead, and waits until writes continue.
async fn lead(trial: &Trial, node: u64) {
    let leader = trial.nodes.leader().await;
    if leader != node {
        let to = node.to_string();
        trial.nodes.call_until_done(leader, &["leader", "transfer", "--to", &to]).await;
    }
    trial.writes_continue(&format!("node {node} leads")).await;
}

/// The partner of a second hotel, which the trial's guests do not book.
const INN: &str = "inn";

/// Books a stay there that a guest could cancel only for its whole price. Returns the hotel's
/// request to cancel it.
async fn cancellation_by_a_hotel(nodes: &Nodes) -> Request {
    let partner = nodes.client_as(1, "partner", INN);
    let hotel = Hotel::open(&partner, &nodes.client(1, "admin"), &[1], 2).await;
    let plan = json!({
        "name": {"th": "ราคา", "en": "Rate"}, "tax_inclusive": false,
        "cancellation": [{"until_days": 7, "until_time": "18:00", "penalty": {"percent_bp": 0}}],
    });
    let path = format!("/v1/rate-plans/{}", hotel.room_types[0].rate_plan);
    let replace = Request::put(path).if_match("*").json(&plan);
    partner.settle(&replace).await.unwrap().reply.ok::<Value>().unwrap();
    let booking = hotel.book(&partner, INN, 0).await;
    Request::delete(format!("/v1/bookings/{booking}?initiated_by=hotel"))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs a released binary: ./dev soak upgrade"]
async fn a_cluster_of_the_last_release_is_upgraded_node_by_node_under_load() {
    let released = std::env::var_os("HOLDFAST_RELEASED_BUILD")
        .expect("HOLDFAST_RELEASED_BUILD names the binary of the last release");
    // Release 0.1.1 calls itself 0.1.0.
    let version = Command::new(&released).arg("--version").output().unwrap().stdout;
    let has_first_rules = version.starts_with(b"holdfast 0.1.");
    let _alone = alone().await;
    let mut nodes = Nodes::new(3);
    nodes.configure(PURGE_AT_ONCE);
    nodes.programs.extend((1..=3).map(|node| (node, PathBuf::from(&released))));
    nodes.has_older_build = true;
    let mut trial = Trial::begin(nodes, 3).await;
    if !has_first_rules {
        switches_to(&trial, RELEASED).await;
    }
    let cancellation = cancellation_by_a_hotel(&trial.nodes).await;
    trial.open().await;
    // Each node is upgraded with the release's snapshots, and its log after them.
    purge_up_to(&trial.nodes, 0).await;
    trial.begin_fault();
    for node in 1..=3 {
        trial.nodes.programs.remove(&node);
        restart(&mut trial, node).await;
        // While the cluster is mixed, each build follows the other: node 3 is upgraded last.
        lead(&trial, node).await;
        lead(&trial, 3).await;
        if node < 3 && has_first_rules {
            // The release would charge the guest the fee.
            let partner = trial.nodes.client_as(node, "partner", INN);
            let reply = partner.send(&cancellation).await.unwrap();
            assert_eq!((reply.status, reply.code().as_str()), (503, "engine.upgrading"));
        } else if node < 3 {
            keeps_versions(&trial, RELEASED).await;
            // Until the switch, a node can go back, with the log and the snapshots of this build.
            purge_up_to(&trial.nodes, trial.last_entry(node)).await;
            trial.nodes.programs.insert(node, PathBuf::from(&released));
            restart(&mut trial, node).await;
            lead(&trial, node).await;
            trial.nodes.programs.remove(&node);
            restart(&mut trial, node).await;
        }
    }
    switches_to(&trial, OLD).await;
    let partner = trial.nodes.client_as(1, "partner", INN);
    let cancelled: Value = partner.settle(&cancellation).await.unwrap().reply.ok().unwrap();
    assert_eq!(cancelled["cancellation"]["initiated_by"], "hotel");
    assert_eq!(cancelled["cancellation"]["refund"], cancelled["total"]);
    assert_eq!(cancelled["cancellation"]["waived"], cancelled["total"]);
    trial.writes_continue("the rules of this build are in force").await;
    trial.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: injects faults"]
async fn a_cluster_is_upgraded_to_another_file_format_while_guests_book() {
    let _alone = alone().await;
    let nodes = Nodes::new(3);
    nodes.configure(PURGE_AT_ONCE);
    let mut trial = Trial::begin(nodes, 3).await;
    trial.open().await;
    switches_to(&trial, OLD).await;
    keeps_versions(&trial, OLD).await;
    // Begin with files of the first version: snapshots, and the log after them.
    purge_up_to(&trial.nodes, 0).await;
    trial.begin_fault();
    let leader = trial.nodes.leader().await;
    let mut followers = trial.nodes.up.keys().copied().filter(|node| *node != leader);
    let (first, second) = (followers.next().unwrap(), followers.next().unwrap());

    upgrade(&mut trial, first).await;
    trial.writes_continue("one of three is upgraded").await;
    keeps_versions(&trial, OLD).await;
    mixed(&mut trial, first, second).await;

    upgrade(&mut trial, second).await;
    trial.writes_continue("two of three are upgraded").await;
    keeps_versions(&trial, OLD).await;
    let leader =
        *trial.nodes.up.keys().find(|node| !trial.nodes.environment.contains_key(node)).unwrap();
    upgrade(&mut trial, leader).await;
    trial.writes_continue("all are upgraded").await;
    keeps_versions(&trial, OLD).await;
    old_build_opens_held_files(&mut trial, first).await;

    until("the operator's switch is accepted", async || {
        trial.nodes.call(first, &["version", "switch"]).is_ok()
    })
    .await;
    switches_to(&trial, NEW).await;
    trial.writes_continue("commands in the next encoding, by the next zone rules and rules").await;
    // First only the node's log has the next version, later its snapshots too.
    old_build_leaves_new_files_alone(&mut trial, first, "the log is of").await;
    purge_up_to(&trial.nodes, trial.last_entry(first)).await;
    trial.writes_continue("snapshots of the next version").await;
    // The next build then starts with a snapshot that names the versions of its state.
    old_build_leaves_new_files_alone(&mut trial, first, ".hfsnap is of").await;
    keeps_versions(&trial, NEW).await;
    trial.close().await;
}

/// Both builds lead for a while. Then the older one installs a snapshot of the newer one.
async fn mixed(trial: &mut Trial, new: u64, old: u64) {
    for to in [new, old, new] {
        lead(trial, to).await;
    }
    leave_behind(trial, old).await;
    trial.nodes.start(old);
    restarts_itself(&mut trial.nodes, old).await;
    trial.nodes.all_ready().await;
}

/// The older build starts on the snapshots and the log that the next one wrote before the switch.
async fn old_build_opens_held_files(trial: &mut Trial, node: u64) {
    purge_up_to(&trial.nodes, trial.last_entry(node)).await;
    lead(trial, node).await;
    trial.nodes.environment.remove(&node);
    restart(trial, node).await;
    lead(trial, node).await;
    keeps_versions(trial, OLD).await;
    upgrade(trial, node).await;
}

/// The older build refuses an upgraded data directory with a reason, and leaves it unchanged.
async fn old_build_leaves_new_files_alone(trial: &mut Trial, node: u64, reason: &str) {
    // Before that, the node may not have written anything yet that the older build cannot read.
    follows(trial, node).await;
    let environment = trial.nodes.environment.remove(&node).unwrap();
    assert_eq!(trial.nodes.up.remove(&node).unwrap().stop(), Some(0));
    let before = files(&trial.nodes.data(node).join("log"));
    let ended = trial.nodes.try_start(node).err().expect("the older build refuses");
    assert_eq!(ended.code, Some(1), "{}", ended.said);
    for words in [reason, "a later build", "format version ", "reads up to ", "Nothing was changed"]
    {
        assert!(ended.said.contains(words), "{words}: {}", ended.said);
    }
    assert!(!ended.said.contains("accept-loss"), "{}", ended.said);
    assert_eq!(
        files(&trial.nodes.data(node).join("log")),
        before,
        "the refused start changed files"
    );
    trial.nodes.environment.insert(node, environment);
    trial.nodes.start(node);
    trial.nodes.all_ready().await;
    trial.writes_continue("the build before is refused on upgraded files").await;
}

/// All files below a folder, with their length and time of modification.
fn files(folder: &Path) -> BTreeMap<PathBuf, (u64, u128)> {
    let mut found = BTreeMap::new();
    for entry in std::fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        let about = std::fs::metadata(&path).unwrap();
        if about.is_dir() {
            found.extend(files(&path));
        } else {
            let changed = about.modified().unwrap().duration_since(UNIX_EPOCH).unwrap();
            found.insert(path, (about.len(), changed.as_nanos()));
        }
    }
    found
}
