//! What a rollout script uses: `member safe-to-stop` before each node, `version switch` at the end.

use std::process::Command;

use serde_json::Value;

use super::nodes::{Nodes, until};
use super::server::binary;

fn variable(name: &str, value: &str) -> (String, String) {
    (name.to_owned(), value.to_owned())
}

/// The verdict of node 1 about a node. The exit code must agree with it.
fn safe_to_stop(nodes: &Nodes, node: &str) -> Value {
    let mut command = Command::new(binary());
    command.args(["admin", "member", "safe-to-stop", "--json", "--node", node, "--data-dir"]);
    let done = command.arg(nodes.data(1)).output().unwrap();
    let verdict: Value = serde_json::from_slice(&done.stdout).unwrap();
    assert_eq!(verdict["ok"], done.status.success(), "{verdict}");
    verdict
}

fn count_waiting(versions: &Value) -> usize {
    versions.as_array().unwrap().iter().filter(|it| it["in_force"] != it["newest"]).count()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: runs a cluster"]
async fn a_rollout_stops_one_node_at_a_time_and_then_switches_the_versions() {
    let mut nodes = Nodes::new(3);
    let hold = variable("HOLDFAST_CLUSTER_HOLD_VERSIONS", "true");
    for node in 1..=3 {
        nodes.environment.insert(node, vec![hold.clone()]);
        nodes.start(node);
    }
    nodes.all_ready().await;
    for node in 1..=3 {
        let verdict = nodes.call(node, &["member", "safe-to-stop", "--wait", "1m"]).unwrap();
        assert_eq!(verdict["node"], node);
        assert_eq!(nodes.up.remove(&node).unwrap().stop(), Some(0));
        if node == 3 {
            until("a second node may not stop", async || {
                safe_to_stop(&nodes, "2")["wrong"].to_string().contains("only 1 of 3 voters")
            })
            .await;
            until("the stopped node is not needed", async || {
                safe_to_stop(&nodes, "3")["ok"] == true
            })
            .await;
            until("the stopped node prevents the switch", async || {
                nodes.call(1, &["version", "switch"]).unwrap_err().contains("node 3 does not say")
            })
            .await;
        }
        let next_build = variable("HOLDFAST_TEST_FORMAT", "next");
        nodes.environment.insert(node, vec![hold.clone(), next_build]);
        nodes.start(node);
        nodes.all_ready().await;
        // Whoever leads, an upgraded node does not report success while others are older.
        assert!(node == 3 || nodes.call(node, &["version", "switch"]).is_err());
    }
    assert_eq!(count_waiting(&nodes.call(1, &["status"]).unwrap()["versions"]), 3);

    // The second time, nothing is left to switch.
    for node in [nodes.follower().await, nodes.leader().await] {
        until("the newest versions are in force", async || {
            let switched = nodes.call(node, &["version", "switch"]);
            switched.is_ok_and(|versions| count_waiting(&versions["items"]) == 0)
        })
        .await;
    }
}
