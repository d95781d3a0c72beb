//! Whatever interrupts a push, each line is applied once.

use std::io::Write;
use std::process::Stdio;

use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::until;
use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};
use serde_json::{Value, json};

use super::relay::{Cut, Relay};
use super::{Tool, fails_with, line, printed};
use crate::api::test_server::Dir;
use crate::api::watched::Watched;

async fn digest(node: &Watched) -> String {
    node.client("partner").get("/v1/ari/digest").await.unwrap().field("digest").unwrap()
}

async fn allotment(node: &Watched, hotel: &Hotel) -> u32 {
    hotel.inventory(&node.client("partner")).await[&(0, 0)].allotment
}

#[tokio::test]
async fn a_push_that_is_cut_at_a_hundred_places_gives_the_digest_of_an_uncut_one() {
    const LINES: u64 = 8_000;
    let dir = Dir::new();
    let node = Watched::start(&dir, "");
    let (hotel, direct) = (node.hotel(5).await, Tool::of(&node));
    let mut dice = StdRng::seed_from_u64(7);
    let add = |_| {
        let (night, rooms) = (dice.random_range(0..300), dice.random_range(1..9));
        line(&hotel, [night, night + 1], json!({"allotment_delta": rooms}))
    };
    let file: String = (0..LINES).map(add).collect();
    let (before, export) = (digest(&node).await, printed(direct.run("pull --format csv", ""), 0));
    assert_eq!(direct.json("push - --source pms", &file, 0)["applied"], LINES);
    let uncut = digest(&node).await;
    direct.json("push - --source pms", &export, 0);
    assert!(digest(&node).await == before && before != uncut);

    // No connection gets a hundredth of the results through, so all of these happen.
    let cut = |at| match at % 4 {
        0 => Cut::Request(dice.random_range(1_000..12_000)),
        2 => Cut::RequestOnly(dice.random_range(1..12_000)),
        _ => Cut::Reply(dice.random_range(1..4_500)),
    };
    let relay = Relay::to(node.server.url(), (0..100).map(cut).collect());
    let report = Tool { url: relay.url, ..direct }.json("push - --source pms", &file, 0);
    let [applied, lost, retries] =
        ["applied", "result_lost", "retries"].map(|it| report[it].as_u64().unwrap());
    // The first connection may serve only the question for the last `seq`.
    assert!(applied + lost == LINES && lost > 0 && retries >= 99, "{report}");
    assert_eq!(digest(&node).await, uncut);
}

#[tokio::test]
async fn a_push_from_a_pipe_goes_on_after_its_node_was_killed() {
    let dir = Dir::new();
    let node = Watched::start(&dir, "");
    let (hotel, relay) = (node.hotel(5).await, Relay::to(node.server.url(), Vec::new()));
    let mut command =
        Tool { url: relay.url, ..Tool::of(&node) }.command("push - --source pms --json");
    let mut push = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    let lines = line(&hotel, [0, 0], json!({"allotment_delta": 1})).repeat(200);
    let mut feed = || push.stdin.as_mut().unwrap().write_all(lines.as_bytes()).unwrap();
    feed();
    until("lines arrive while the pipe is open", async || allotment(&node, &hotel).await == 205)
        .await;
    feed();
    node.server.kill();
    feed();
    let node = Watched::start(&dir, "");
    *relay.target.lock().unwrap() = node.server.url();
    let report: Value = printed(push.wait_with_output().unwrap(), 0).parse().unwrap();
    assert_eq!(allotment(&node, &hotel).await, 605, "{report}");
}

#[tokio::test]
async fn a_push_that_gave_up_says_how_to_finish_it() {
    let dir = Dir::new();
    let node = Watched::start(&dir, "");
    let (hotel, direct) = (node.hotel(5).await, Tool::of(&node));
    let file = line(&hotel, [0, 0], json!({"allotment_delta": 1})).repeat(500);
    let relay = Relay::to(node.server.url(), vec![Cut::Reply(4_000); 2]);
    let cut = Tool { url: relay.url, ..Tool::of(&node) };
    fails_with(&cut.run("push - --source opening --patience-s 0", &file), "--after-seq 1.");
    assert_ne!(direct.json("push - --source opening --after-seq 1", &file, 0)["stale"], 0);
    assert_eq!(allotment(&node, &hotel).await, 505);
}

#[tokio::test]
async fn a_pull_that_is_cut_writes_all_or_nothing() {
    let dir = Dir::new();
    let node = Watched::start(&dir, "");
    node.hotel(5).await;
    let relay = Relay::to(node.server.url(), vec![Cut::Reply(50_000); 3]);
    let tool = Tool { url: relay.url, ..Tool::of(&node) };
    assert_eq!(printed(tool.run("pull --daily --format csv --patience-s 0", ""), 1), "");
    let whole = node.client("partner").get("/v1/ari?daily=true&format=csv").await.unwrap().body;
    assert!(printed(tool.run("pull --daily --format csv", ""), 0) == whole);
}
