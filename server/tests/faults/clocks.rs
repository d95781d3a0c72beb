//! Wall clocks that jump, on the leader and on a follower.

use std::process::Command;

use holdfast_server::clock;
use holdfast_testkit::server::binary;
use jiff::Timestamp;

use crate::faults::nodes::{Nodes, until};
use crate::faults::orders::Orders;
use crate::faults::trial::{Trial, alone, rounds};

const DAY_MS: i64 = 24 * 3_600 * 1_000;
const STEPS: [(&str, i64); 2] = [("ten years ahead", 3_652 * DAY_MS), ("a day behind", -DAY_MS)];
/// Most milliseconds between log time and real time; a change of leader takes a few seconds.
const LOG_OFF_MS_MAX: u64 = 5_000;

/// Waits until a node reports a log time close to real time. A slow node catches up; a log that has
/// followed a wrong clock does not.
async fn log_is_right(nodes: &Nodes, node: u64) {
    until("the log's time is close to real time", async || {
        let status = nodes.call(node, &["status"]).unwrap();
        let log: Timestamp = status["log_time"].as_str().unwrap().parse().unwrap();
        let log_ms = log.as_millisecond().unsigned_abs();
        let real_ms = clock::wall_clock_ms();
        // No wait excuses this: real time would catch up with a log that has jumped ahead.
        assert!(log_ms < real_ms + LOG_OFF_MS_MAX, "node {node}: the log is ahead: {status}");
        real_ms < log_ms + LOG_OFF_MS_MAX
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: injects faults"]
async fn a_jump_of_the_wall_clock_does_not_move_log_time_or_end_holds() {
    let _alone = alone().await;
    let mut nodes = Nodes::new(3);
    let orders = Orders::load(&mut nodes, 3);
    let mut trial = Trial::begin(nodes, 3).await;
    trial.open().await;
    for _ in 0..rounds() {
        for (step, ms) in STEPS {
            let leader = trial.nodes.leader().await;
            trial.begin_fault();
            orders.wall_clock_ms(leader, ms);
            trial.writes_continue(&format!("leader's clock {step}")).await;
            log_is_right(&trial.nodes, leader).await;
            // Nor can a node with such a clock become leader: it transfers leadership again.
            let other = trial.nodes.follower().await;
            trial.nodes.call_until_done(leader, &["leader", "transfer"]).await;
            trial.begin_fault();
            let to = leader.to_string();
            trial.nodes.call_until_done(other, &["leader", "transfer", "--to", &to]).await;
            until("a node with a right clock leads", async || trial.nodes.leader().await != leader)
                .await;
            trial.writes_continue(&format!("lead given to a node whose clock is {step}")).await;
            for node in trial.nodes.up.keys() {
                log_is_right(&trial.nodes, *node).await;
            }
            orders.mend(leader);
        }
        starts_with_a_wrong_clock(&mut trial, &orders).await;
    }
    trial.close().await;
}

/// A node whose clock is ten years ahead refuses to start. One that is a day behind starts and
/// follows the log, and one that is some days ahead is reported.
async fn starts_with_a_wrong_clock(trial: &mut Trial, orders: &Orders) {
    let node = trial.nodes.follower().await;
    trial.nodes.up.remove(&node).unwrap().kill();
    orders.wall_clock_ms(node, STEPS[0].1);
    let ended = trial.nodes.try_start(node).err().expect("a wall clock ten years ahead is refused");
    assert!(ended.said.contains("days ahead of the log's last entry"), "{}", ended.said);
    orders.wall_clock_ms(node, STEPS[1].1);
    trial.nodes.start(node);
    trial.nodes.ready(node).await;
    log_is_right(&trial.nodes, node).await;
    trial.nodes.up.remove(&node).unwrap().kill();
    orders.wall_clock_ms(node, 20 * DAY_MS);
    trial.nodes.start(node);
    until("the doctor names its clock", async || {
        let mut doctor = Command::new(binary());
        doctor.args(["admin", "doctor", "--data-dir"]).arg(trial.nodes.data(node));
        String::from_utf8_lossy(&doctor.output().unwrap().stdout).contains("its clock differs")
    })
    .await;
    orders.mend(node);
}
