//! An archived booking, read at a node that received it only in a snapshot.

use holdfast_server::client::{Client, Limits};
use serde_json::Value;

use crate::faults::described;
use crate::faults::hotel::Hotel;
use crate::faults::nodes::{Nodes, until};
use crate::faults::orders::Orders;
use crate::faults::snapshots::{PURGE_AT_ONCE, purge_up_to, restarts_itself};
use crate::faults::trial::{alone, say};

const DAY_MS: i64 = 24 * 3_600 * 1_000;
/// Longer than the stays and the days for which a booking stays in memory after them.
const LATER_DAYS: i64 = 40;
const TOKEN_TTL_S: u64 = 400 * 86_400;
const BOOKINGS: usize = 5;
const JOINS: u64 = 4;

/// A client whose token stays valid although the test moves the clocks.
fn client(nodes: &Nodes, node: u64, role: &str) -> Client {
    let anyone = described::client(&nodes.url(node), Limits::default());
    anyone.with_token(&nodes.up[&node].token_for(role, role, TOKEN_TTL_S)).unwrap()
}

/// Moves all wall clocks forty days ahead and changes the leader, so that log time follows them.
async fn days_pass(nodes: &Nodes, orders: &Orders) {
    for node in 1..=JOINS {
        orders.wall_clock_ms(node, LATER_DAYS * DAY_MS);
    }
    let leader = nodes.leader().await;
    nodes.call_until_done(leader, &["leader", "transfer"]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: injects faults"]
async fn an_archived_booking_is_read_at_a_node_that_has_it_from_a_snapshot() {
    let _alone = alone().await;
    let mut nodes = Nodes::new(3);
    nodes.configure(&format!("{PURGE_AT_ONCE}[archive]\nafter_days = 3\n"));
    let orders = Orders::load(&mut nodes, JOINS);
    for node in 1..=3 {
        nodes.start(node);
    }
    nodes.all_ready().await;
    let (partner, admin) = (client(&nodes, 1, "partner"), client(&nodes, 1, "admin"));
    let hotel = Hotel::open(&partner, &admin, &[10], 5).await;
    let mut told = Vec::new();
    for number in 0..BOOKINGS {
        let path = format!("/v1/bookings/{}", hotel.book(&partner, &number.to_string(), 0).await);
        let body: Value = partner.get(&path).await.unwrap().json().unwrap();
        told.push((path, body));
    }

    days_pass(&nodes, &orders).await;
    let listed = format!("/v1/hotels/{}/bookings", hotel.id);
    until("all bookings have left memory", async || {
        let page: Value = partner.get(&listed).await.unwrap().json().unwrap();
        page["items"].as_array().is_some_and(Vec::is_empty)
    })
    .await;
    let status = nodes.call(1, &["status"]).unwrap();
    purge_up_to(&nodes, status["last_index"].as_u64().unwrap()).await;

    let address = nodes.extend(JOINS);
    nodes.start(JOINS);
    let by = nodes.leader().await;
    let id = JOINS.to_string();
    nodes.call_until_done(by, &["member", "add", &id, &address]).await;
    restarts_itself(&mut nodes, JOINS).await;
    let there = client(&nodes, JOINS, "partner");
    for (path, body) in &told {
        let reply = there.get(path).await.unwrap();
        assert_eq!(reply.status, 200, "{path}: {}", reply.refusal());
        assert_eq!(reply.json::<Value>().unwrap(), *body, "{path}");
    }
    nodes.digests_agree().await;
    let report = nodes.call(JOINS, &["verify"]).unwrap();
    assert_eq!(report["found"], 0, "{report}");
    say(&format!("{BOOKINGS} archived bookings are read at a node that joined by snapshot"));
}
