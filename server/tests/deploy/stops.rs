//! What clients see of a node that gives up leadership or stops, without a proxy's help.

use std::net::TcpStream;
use std::time::Duration;

use holdfast_replication::limits::FORMER_LEADER_WAIT_MAX;
use holdfast_server::http::limits::DRAIN_MS_MAX;
use holdfast_server::http::listen::Listener;
use holdfast_testkit::nodes::{free_ports, until};

use crate::deploy::guests::Guests;
use crate::deploy::{cluster, holdfast};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: runs a cluster"]
async fn a_request_that_meets_a_leader_on_its_way_out_waits_for_the_next() {
    let (nodes, hotel) = cluster("").await;
    let mut guests = Guests::of(&hotel);
    for node in 1..=3 {
        let client = nodes.client(node, "partner");
        guests.book_through(&client);
        guests.book_through(&client);
        guests.upload_through(&client);
    }
    for _ in 0..8 {
        guests.some(40).await;
        // A transfer that fails on a busy machine must not hurt guests either.
        let _ = nodes.call(1, &["leader", "transfer"]);
    }
    let mut failures = guests.stop().await.failures;
    assert!(nodes.call(1, &["status"]).unwrap()["term"].as_u64().unwrap() > 4);
    // Waiting has its limits, which a busy machine can reach.
    failures.retain(|(_, took)| *took < FORMER_LEADER_WAIT_MAX);
    assert_eq!(failures, []);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: runs a cluster"]
async fn a_stopping_node_is_not_ready_but_serves_until_a_second_signal() {
    let (mut nodes, hotel) = cluster(&format!("[http]\ndrain_ms = {DRAIN_MS_MAX}\n")).await;
    let node = nodes.leader().await;
    let ops = format!("http://{}", nodes.ops[&node]);
    let health = |url: &str| holdfast(&["health", "--url", url]);
    assert_eq!(health(&ops), (0, "serving\n".into(), String::new()));
    assert!(health(&nodes.url(node)).2.contains("must name the operations listener"));

    nodes.up[&node].signal("TERM");
    let stopping = (1, String::new(), "holdfast: the node is not ready: stopping\n".into());
    until("it says that it stops", async || health(&ops) == stopping).await;
    assert_eq!(holdfast(&["health", "--live", "--url", &ops]), (0, "ok\n".into(), String::new()));
    until("another node leads", async || nodes.leader_of(node).is_some_and(|it| it != node)).await;
    hotel.book(&nodes.client(node, "partner"), "late", 1).await;

    let server = nodes.up.remove(&node).unwrap();
    server.signal("TERM");
    assert_eq!(server.ended(Duration::from_millis(DRAIN_MS_MAX / 2)).code, Some(0));
    assert!(health(&ops).2.contains("no connection"));

    let file = nodes.file(node);
    std::fs::write(&file, format!("[http]\ndrain_ms = {}", DRAIN_MS_MAX + 1)).unwrap();
    let (code, _, said) = holdfast(&["config", "check", file.to_str().unwrap()]);
    assert!(code == 1 && said.contains("must be 0 to 60000"), "{said}");
}

#[tokio::test]
#[ignore = "ci: depends on timing"]
async fn the_public_port_can_refuse_connections_during_a_replay() {
    let address = free_ports(1)[0];
    let listener = Listener::bind(address, 1).await.unwrap();
    let refuses = until("it refuses", async || TcpStream::connect(address).is_err());
    let (_listener, ()) = listener.closed_during(refuses).await;
    TcpStream::connect(address).unwrap();
}
