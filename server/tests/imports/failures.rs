//! What happens in the middle of a job: a crash, a new leader, a suspension, a restore.
//!
//! Every line adds a room, so a line that is applied twice or never shows in the inventory.

use std::path::Path;
use std::process::Command;

use holdfast_server::client::Request;
use holdfast_testkit::nodes::{Nodes, until};
use holdfast_testkit::server::{Server, binary};
use serde_json::{Value, json};

use crate::imports::partner::{CSV, NIGHTS, Partner, ROOMS, alone, chunks, client, key, refused};

const ROUNDS: usize = 400;
/// A round has a line for each night, one that the log rejects, and one that cannot be read.
const ROUND: usize = NIGHTS + 2;

fn long_file(partner: &Partner, query: &str) -> Request {
    let round = (0..NIGHTS).map(|night| (night, "1")).chain([(0, "-4000"), (0, "x")]);
    partner.file(query, CSV, partner.deltas(round.cycle().take(ROUNDS * ROUND)))
}

/// Waits until a job has counted more lines than now, and checks that it is still running.
async fn advances(partner: &Partner, path: &str) {
    let lines = |job: &Value| job["counts"]["lines"].as_u64();
    let before = lines(&partner.job_once(path, |job| lines(job).is_some()).await);
    let job = partner.job_once(path, |job| lines(job) > before).await;
    assert_eq!(job["status"], "running", "the file is too short for this test");
}

/// Checks that every line was applied, counted and reported once.
async fn is_exact(partner: &Partner, path: &str) {
    let job = partner.ended(path).await;
    assert_eq!(job["status"], "done", "{}", job["failure"]);
    assert_eq!(partner.allotments().await, [ROOMS + ROUNDS as u32; NIGHTS]);
    let counts = ["lines", "applied", "rejected"].map(|name| job["counts"][name].clone());
    assert_eq!(counts, [ROUND, NIGHTS, 2].map(|lines| lines * ROUNDS));
    let report = partner.report(&job).await;
    let reported =
        report.iter().map(|row| row.split(',').nth(1).unwrap().parse::<usize>().unwrap());
    assert!(reported.eq((1..=ROUNDS).flat_map(|round| [round * ROUND, round * ROUND + 1])));
}

/// Checks that a job has failed, and counts just the lines that it has applied.
async fn has_failed(partner: &Partner, path: &str, code: &str) {
    let job = partner.ended(path).await;
    assert!(job["status"] == "failed" && job["failure"]["code"] == code, "{}", job["failure"]);
    let added: u32 = partner.allotments().await.iter().map(|rooms| rooms - ROOMS).sum();
    assert_eq!(job["counts"]["applied"], added);
    assert_eq!(job["counts"]["rejected"], partner.report(&job).await.len());
}

fn admin(data: &Path, words: &[&str]) {
    let mut command = Command::new(binary());
    let done = command.arg("admin").args(words).arg("--data-dir").arg(data).output().unwrap();
    assert!(done.status.success(), "{done:?}");
}

#[tokio::test]
async fn a_node_that_is_killed_again_and_again_applies_each_line_once() {
    let (dir, mut server, mut partner) = alone().await;
    let mut counts = Vec::new();
    for (dry_run, kills) in [(true, 1), (false, 3)] {
        let job = partner.begin(&long_file(&partner, &format!("?dry_run={dry_run}"))).await;
        refused(&partner.send(&Request::get(format!("{job}/report"))).await, 409, "import.running");
        for _ in 0..kills {
            advances(&partner, &job).await;
            server.kill();
            // As if a file had been arriving.
            std::fs::write(dir.path().join(format!("imports/{:032x}.0000", 7)), "orphan").unwrap();
            server = Server::start(dir.path());
            partner.turn_to(&server);
        }
        counts.push(partner.ended(&job).await["counts"].take());
        if !dry_run {
            is_exact(&partner, &job).await;
        }
    }
    assert_eq!(counts[0], counts[1]);
    until("only the reports are left", async || chunks(dir.path()) == 2).await;
    admin(dir.path(), &["verify"]);
}

#[tokio::test]
#[ignore = "ci: runs a cluster"]
async fn a_job_goes_on_without_the_leader_that_received_it() {
    let mut nodes = Nodes::new(3);
    (1..=3).for_each(|node| nodes.start(node));
    nodes.all_ready().await;
    let leader = nodes.leader().await;
    let mut partner = Partner::open(&nodes.up[&leader]).await;
    let job = partner.begin(&long_file(&partner, "")).await;
    advances(&partner, &job).await;
    let receiver = nodes.up.remove(&leader).unwrap();
    // Whichever leads next needs a chunk of the other.
    for (node, number) in nodes.up.keys().zip(["0001", "0002"]) {
        let mut files = std::fs::read_dir(nodes.data(*node).join("imports")).unwrap();
        let chunk = files.next().unwrap().unwrap().path().with_extension(number);
        assert!(chunk.exists());
        std::fs::write(chunk, "damaged").unwrap();
    }
    receiver.kill();
    for server in nodes.up.values() {
        partner.turn_to(server);
        is_exact(&partner, &job).await;
    }
    nodes.start(leader);
    nodes.all_ready().await;
    partner.turn_to(&nodes.up[&leader]);
    is_exact(&partner, &job).await;
    until("only the report is left", async || (1..=3).all(|it| chunks(&nodes.data(it)) == 1)).await;
    nodes.digests_agree().await;

    // A file is taken while two disks work, and not with one.
    for (node, status) in [(1, 202), (2, 503)] {
        let dir = nodes.data(node).join("imports");
        std::fs::remove_dir_all(&dir).unwrap();
        std::fs::write(dir, "no directory").unwrap();
        let reply = partner.send(&partner.file("", CSV, partner.deltas([(0, "1")]))).await;
        assert_eq!(reply.status, status, "{:?}", reply.body);
    }
}

#[tokio::test]
async fn bookings_pass_a_running_job_and_a_suspension_ends_it() {
    let (_dir, server, partner) = alone().await;
    let (guest, admin) = (client(&server, "guest"), client(&server, "admin"));
    let id = partner.client.get("/v1/partner").await.unwrap().field("id").unwrap();
    let job = partner.begin(&long_file(&partner, "")).await;
    let next = partner.begin(&partner.file("", CSV, partner.deltas([(0, "1")]))).await;
    advances(&partner, &job).await;
    partner.hotel.book(&guest, "beside", 0).await;
    let suspend = format!("/v1/admin/partners/{id}/suspend");
    assert_eq!(admin.post(suspend, key(), &json!({})).await.unwrap().status, 200);
    let when_suspended = partner.allotments().await;
    has_failed(&partner, &job, "partner.suspended").await;
    assert_eq!(partner.ended(&next).await["counts"]["lines"], 0);
    assert_eq!(partner.allotments().await, when_suspended);
    refused(&partner.send(&partner.file("", CSV, "")).await, 403, "partner.suspended");
}

#[tokio::test]
async fn after_a_restore_a_job_goes_on_or_without_its_file_says_how_far_it_came() {
    let (dir, server, mut partner) = alone().await;
    let other = tempfile::tempdir().unwrap();
    let (backup, keys) = (other.path().join("backup"), dir.path().join("keys"));
    let [backup, keys] = [&backup, &keys].map(|path| path.to_str().unwrap());
    let earlier = partner.import(&partner.file("", CSV, partner.deltas([(0, "x")]))).await;
    let job = partner.begin(&long_file(&partner, "")).await;
    advances(&partner, &job).await;
    admin(dir.path(), &["backup", "--to", backup]);
    server.kill();

    let whole = other.path().join("whole");
    admin(&whole, &["restore", "--from", backup, "--at", "latest", "--keys", keys]);
    let server = Server::start(&whole);
    partner.turn_to(&server);
    let lines = |job: &Value| job["counts"]["lines"].as_u64();
    let before = lines(&partner.job_once(&job, |_| true).await);
    let later = partner.job_once(&job, |job| lines(job) > before || job["status"] != "running");
    assert_ne!(later.await["status"], "failed");
    assert_eq!(partner.report(&earlier).await.len(), 1);
    server.kill();

    std::fs::remove_dir_all(Path::new(backup).join("files")).unwrap();
    let data = other.path().join("data");
    admin(&data, &["restore", "--from", backup, "--at", "latest", "--keys", keys]);
    let server = Server::start(&data);
    partner.turn_to(&server);
    has_failed(&partner, &job, "import.file_lost").await;
    let report = Request::get(earlier["report"]["url"].as_str().unwrap());
    refused(&partner.send(&report).await, 410, "import.file_lost");
}

#[tokio::test]
async fn the_continuous_backup_gets_the_file_of_a_job_that_ends_between_two_rounds() {
    let dir = tempfile::tempdir().unwrap();
    let backup = dir.path().join("backup");
    let mut command = Command::new(binary());
    command.args(["serve", "--http", "127.0.0.1:0", "--ops", "127.0.0.1:0"]);
    command.env("HOLDFAST_BACKUP_TO", format!("file://{}", backup.display()));
    command.env("HOLDFAST_BACKUP_EVERY", "1s");
    let server = Server::run(command, &dir.path().join("data")).unwrap();
    let partner = Partner::open(&server).await;
    partner.import(&partner.file("", CSV, partner.deltas([(0, "x")]))).await;
    let copied = || std::fs::read_dir(backup.join("files")).map_or(0, Iterator::count);
    until("the backup has the file and its report", async || copied() == 2).await;
}
