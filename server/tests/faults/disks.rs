//! Disks that are slow, fail, or fill up.

use std::fs::{self, File};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use holdfast_server::client::{Limits, Request};
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::server::{Server, binary};
use http::HeaderName;
use serde_json::json;

use crate::faults::nodes::{Nodes, until};
use crate::faults::orders::Orders;
use crate::faults::trial::{Trial, alone, rounds};

/// Delay of each sync on a very slow disk, in microseconds.
const SLOW_US: i64 = 150_000;
/// Delay of each sync on a disk that hangs, in microseconds.
const HANGS_US: i64 = 4_000_000;
/// How long a node whose disk has failed may take to end.
const END_MAX: Duration = Duration::from_secs(60);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: injects faults"]
async fn slow_and_failing_disks_lose_nothing() {
    let _alone = alone().await;
    let mut nodes = Nodes::new(3);
    let orders = Orders::load(&mut nodes, 3);
    let mut trial = Trial::begin(nodes, 3).await;
    trial.open().await;
    for _ in 0..rounds() {
        for (how, us) in [("slow", SLOW_US), ("hung", HANGS_US)] {
            let (leader, follower) = (trial.nodes.leader().await, trial.nodes.follower().await);
            trial.begin_fault();
            orders.sync_us(follower, us);
            trial.writes_continue(&format!("follower's disk {how}")).await;
            orders.mend(follower);
            trial.nodes.all_ready().await;
            trial.begin_fault();
            orders.sync_us(leader, us);
            trial.writes_continue(&format!("leader's disk {how}")).await;
            orders.mend(leader);
            trial.nodes.all_ready().await;
        }
        for whose in ["follower's", "leader's"] {
            let leader = trial.nodes.leader().await;
            let node = if whose == "leader's" { leader } else { trial.nodes.follower().await };
            trial.begin_fault_under_load().await;
            orders.syncs_fail(node);
            let server = trial.nodes.up.remove(&node).unwrap();
            let ended = tokio::task::spawn_blocking(|| server.ended(END_MAX));
            let said = ended.await.unwrap().said;
            assert!(said.contains("the disk failed: ending the process"), "{said}");
            trial.writes_continue(&format!("{whose} disk failing")).await;
            orders.mend(node);
            trial.nodes.start(node);
            trial.nodes.all_ready().await;
        }
    }
    trial.close().await;
}

/// A small file system for one node's data, and the file that fills it.
struct Small {
    at: PathBuf,
}

/// The size of the file system, the part that a node keeps free, and what is free on a disk that is
/// low.
const SIZE_MIB: u64 = 192;
const RESERVE_MIB: u64 = 48;
const LOW_MIB: u64 = 24;

impl Small {
    fn mount(at: &Path) -> Self {
        fs::create_dir_all(at).unwrap();
        let size = format!("size={SIZE_MIB}m,mode=700");
        let mounted =
            Command::new("mount").args(["-t", "tmpfs", "-o", &size, "tmpfs"]).arg(at).output();
        let mounted = mounted.expect("mount runs");
        assert!(mounted.status.success(), "{}", String::from_utf8_lossy(&mounted.stderr));
        Self { at: at.to_owned() }
    }

    fn free_mib(&self) -> u64 {
        let said =
            Command::new("df").args(["--output=avail", "-BM"]).arg(&self.at).output().unwrap();
        let said = String::from_utf8(said.stdout).unwrap();
        let last = said.lines().last().unwrap().trim().trim_end_matches('M');
        last.parse().unwrap()
    }

    /// Fills the disk until `left` MiB are free.
    fn fill_but(&self, left: u64) {
        let mut ballast = File::options().create(true).append(true).open(self.ballast()).unwrap();
        let block = vec![1; 1 << 20];
        while let missing @ 1.. = self.free_mib().saturating_sub(left) {
            if (0..missing).any(|_| ballast.write_all(&block).is_err()) {
                return;
            }
        }
        if left == 0 {
            // Fill the last pages too.
            while ballast.write_all(&block[..4096]).is_ok() {}
        }
    }

    fn free(&self) {
        fs::remove_file(self.ballast()).unwrap();
    }

    fn ballast(&self) -> PathBuf {
        self.at.join("ballast")
    }
}

impl Drop for Small {
    fn drop(&mut self) {
        // Lazily: a node of a failed test may still be running.
        let _ = Command::new("umount").arg("-l").arg(&self.at).status();
    }
}

async fn says_full(nodes: &Nodes, node: u64) {
    until("a node says that its disk is full", async || {
        let (status, says) = nodes.readyz(node).await;
        status == 503 && says.contains("the disk is full")
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs the right to mount a tmpfs"]
async fn a_full_disk_stops_its_node_or_its_writes_and_loses_nothing() {
    let _alone = alone().await;
    let nodes = Nodes::new(3);
    let mut disks = Vec::new();
    for node in 1..=3 {
        let text = fs::read_to_string(nodes.file(node)).unwrap();
        fs::write(nodes.file(node), format!("disk_reserve_mib = {RESERVE_MIB}\n{text}")).unwrap();
        disks.push(Small::mount(&nodes.data(node)));
    }
    let disk = |node: u64| &disks[usize::try_from(node - 1).unwrap()];
    // Declared after `disks`, so that the nodes end before their disks are unmounted.
    let mut trial = Trial::begin(nodes, 3).await;
    trial.open().await;
    for _ in 0..rounds() {
        // Less free than the reserve: a follower continues, and a leader transfers leadership.
        for whose in ["follower's", "leader's"] {
            let leader = trial.nodes.leader().await;
            let node = if whose == "leader's" { leader } else { trial.nodes.follower().await };
            trial.begin_fault();
            disk(node).fill_but(LOW_MIB);
            says_full(&trial.nodes, node).await;
            trial.writes_continue(&format!("{whose} disk low")).await;
            assert_ne!(trial.nodes.leader().await, node);
            disk(node).free();
            trial.nodes.all_ready().await;
        }
        full_to_the_last_byte(&mut trial, disk).await;
        all_full(&mut trial, disk).await;
    }
    trial.close().await;
    for node in 1..=3 {
        assert_eq!(trial.nodes.up.remove(&node).unwrap().stop(), Some(0));
    }
}

/// Another process fills the disk faster than the node can notice. The node may end; it starts
/// again once there is space.
async fn full_to_the_last_byte<'a>(trial: &mut Trial, disk: impl Fn(u64) -> &'a Small) {
    for whose in ["follower's", "leader's"] {
        let leader = trial.nodes.leader().await;
        let node = if whose == "leader's" { leader } else { trial.nodes.follower().await };
        trial.begin_fault();
        disk(node).fill_but(0);
        let mut server = trial.nodes.up.remove(&node).unwrap();
        // The node continues in the space that its files already have and refuses commands, or it
        // ends.
        until("a node on a full disk says so or ends", async || {
            let says = trial.nodes.try_readyz(node).await;
            !server.runs() || says.is_some_and(|(_, says)| says.contains("the disk is full"))
        })
        .await;
        trial.writes_continue(&format!("{whose} disk full to the last byte")).await;
        assert_ne!(trial.nodes.leader().await, node);
        if server.runs() {
            server.kill();
        } else {
            let said = server.ended(END_MAX).said;
            assert!(said.contains("No space left on device"), "{said}");
        }
        disk(node).free();
        trial.nodes.start(node);
        trial.nodes.all_ready().await;
    }
}

/// No node has space: writes are refused with a reason, and continue by themselves once there is.
async fn all_full<'a>(trial: &mut Trial, disk: impl Fn(u64) -> &'a Small) {
    let nodes: Vec<u64> = trial.nodes.up.keys().copied().collect();
    for node in &nodes {
        disk(*node).fill_but(LOW_MIB);
    }
    for node in &nodes {
        says_full(&trial.nodes, *node).await;
    }
    for node in &nodes {
        let write = Request::post("/v1/hotels").key("full").json(&json!({
            "name": {"th": "โรงแรม", "en": "Hotel"}, "province": "TH-83", "lat": 7.88, "lon": 98.39,
            "stars": 3, "property_type": "hotel", "zone": "Asia/Bangkok", "currency": "THB",
        }));
        let refused = trial.nodes.client(*node, "partner").send(&write).await.unwrap();
        assert_eq!((refused.status, refused.code()), (503, "engine.disk_full".to_owned()));
        assert!(refused.retry_after_s().is_some());
    }
    trial.begin_fault();
    for node in &nodes {
        disk(*node).free();
    }
    trial.writes_continue("all disks low, until there is room again").await;
    trial.nodes.all_ready().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: injects faults"]
async fn a_standalone_node_whose_disk_hangs_acknowledges_nothing_and_answers_all() {
    let mut nodes = Nodes::new(1);
    let orders = Orders::load(&mut nodes, 1);
    let dir = tempfile::tempdir().unwrap();
    let mut command = Command::new(binary());
    command.args(["serve", "--http", "127.0.0.1:0", "--ops", "127.0.0.1:0"]);
    command.envs(nodes.environment[&1].clone());
    let server = Server::run(command, dir.path()).unwrap_or_else(|ended| panic!("{}", ended.said));
    let admin = server.client("admin", "a", Limits::default());
    let partner = server.client("partner", "p", Limits::default());
    let hotel = Hotel::open(&partner, &admin, &[1], 1).await;
    orders.sync_us(1, 100 * HANGS_US);
    let write = Request::post(format!("/v1/admin/hotels/{}/suspend", hotel.id)).key("k");
    assert_eq!(admin.send(&write).await.unwrap().code(), "engine.outcome_unknown");
    let read = Request::get(format!("/v1/hotels/{}", hotel.id));
    assert_eq!(admin.send(&read).await.unwrap().field("status").as_deref(), Some("live"));
    let fresh = read.header(HeaderName::from_static("engine-read"), "linearizable");
    assert_eq!(admin.send(&fresh).await.unwrap().code(), "engine.no_leader");
    server.kill();
}
