//! The log of a node during an orderly stop: nothing that would alarm an operator. Also a stop to copy a disk.

use std::process::Command;
use std::time::Duration;

use holdfast_testkit::soak::sized;
use serde_json::Value;

use super::nodes::Nodes;
use super::three;
use super::writes::Writes;
use crate::cluster::server::{Ended, Server};

const STOP_MAX: Duration = Duration::from_secs(60);

fn stop(server: Server) -> Ended {
    server.signal("TERM");
    server.ended(STOP_MAX)
}

/// Lines of a log that have one of these levels.
fn lines<'a>(said: &'a str, levels: &[&str]) -> Vec<&'a str> {
    let at = |line: &&str| {
        let line: Value = serde_json::from_str(line).unwrap_or(Value::Null);
        line["level"].as_str().is_some_and(|level| levels.contains(&level))
    };
    said.lines().filter(at).collect()
}

#[track_caller]
fn is_quiet(ended: &Ended) {
    assert_eq!(ended.code, Some(0), "{}", ended.said);
    assert!(!lines(&ended.said, &["INFO"]).is_empty(), "its lines are read: {}", ended.said);
    let loud = lines(&ended.said, &["ERROR"]);
    assert!(loud.is_empty(), "{loud:#?}");
    // Libraries may log warnings while the node runs, but not during an orderly stop.
    let stopped = ended.said.split("\"stopping\"").nth(1).unwrap_or_default();
    let loud = lines(stopped, &["WARN"]);
    assert!(loud.is_empty(), "{loud:#?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: runs a cluster"]
async fn no_orderly_stop_logs_an_error() {
    let mut nodes = three().await;
    for round in 0..sized(1, 3) {
        // Stop a follower and then the leader while the others accept writes; each one is
        // restarted.
        let follower = nodes.follower().await;
        for node in [follower, nodes.leader().await] {
            let writes = through_others(&nodes, node, round * 10 + usize::try_from(node).unwrap());
            writes.some(20).await;
            is_quiet(&stop(nodes.up.remove(&node).unwrap()));
            writes.some(5).await;
            writes.stop().await;
            nodes.start(node);
            nodes.all_ready().await;
        }
    }
    // The other nodes must not log errors about these stops either.
    for server in nodes.up.values_mut() {
        let said = server.said();
        let loud = lines(&said, &["ERROR"]);
        assert!(loud.is_empty(), "{loud:#?}");
    }
}

fn through_others(nodes: &Nodes, but: u64, run: usize) -> Writes {
    let others = nodes.up.keys().filter(|node| **node != but);
    Writes::start(others.map(|node| nodes.client(*node, "partner")).collect(), 5_000 + run)
}

#[test]
#[ignore = "ci: runs a cluster"]
fn no_orderly_stop_of_a_standalone_node_logs_an_error() {
    let data = tempfile::tempdir().unwrap();
    is_quiet(&stop(Server::start(data.path())));
    is_quiet(&stop(Server::start(data.path())));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: runs a cluster"]
async fn a_follower_that_is_put_back_from_an_older_copy_of_its_disk_catches_up() {
    let mut nodes = three().await;
    let node = nodes.follower().await;
    let (data, copy) = (nodes.data(node), nodes.data(node).with_extension("copy"));
    let writes = through_others(&nodes, node, 0);
    stop(nodes.up.remove(&node).unwrap());
    assert!(Command::new("cp").arg("-a").args([&data, &copy]).status().unwrap().success());
    nodes.start(node);
    writes.some(20).await;
    writes.stop().await;
    nodes.digests_agree().await;

    stop(nodes.up.remove(&node).unwrap());
    std::fs::remove_dir_all(&data).unwrap();
    std::fs::rename(&copy, &data).unwrap();
    nodes.start(node);
    nodes.all_ready().await;
    nodes.digests_agree().await;
}
