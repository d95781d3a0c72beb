//! Edits of a calendar through the API: conflicts on one node and across nodes, warnings, and undo.

use std::time::Duration;

use holdfast_server::auth::Role;
use holdfast_server::client::{Reply, Request};
use serde_json::{Value, json};

use crate::writes::test_cluster::{TestCluster, Who};
use crate::writes::world::{World, partner};

const PATIENCE: Duration = Duration::from_secs(60);

/// Sets a price on three nights.
fn price_edit(world: &World<'_>, price: i64) -> Value {
    json!({"rows": [world.large.1], "from": world.night(10), "to": world.night(12), "price": price})
}

/// The digest of those nights.
async fn digest(world: &World<'_>) -> String {
    let query = format!("hotel={}&from={}&to={}", world.hotel, world.night(10), world.night(12));
    let request = Request::get(format!("/v1/ari/digest?{query}"));
    world.does(&partner(), request).await.field("digest").unwrap()
}

async fn send(world: &World<'_>, node: u64, action: &str, body: &Value) -> Reply {
    let request = Request::post(format!("/v1/hotels/{}/calendar/{action}", world.hotel));
    world.app.send(node, &partner(), &request.json(body)).await
}

async fn succeed(world: &World<'_>, action: &str, body: &Value) -> Value {
    let request = Request::post(format!("/v1/hotels/{}/calendar/{action}", world.hotel));
    world.does(&partner(), request.json(body)).await.json().unwrap()
}

fn assert_refused(reply: &Reply, status: u16, code: &str) {
    assert_eq!((reply.status, reply.code().as_str()), (status, code));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_edit_and_its_undo_overwrite_only_what_their_sender_has_seen() {
    let app = TestCluster::alone().await;
    let world = World::open(&app, 1).await;
    let original = digest(&world).await;
    let mut edit = price_edit(&world, 160_000);
    edit["allotment"] = json!(400);
    edit["min_stay_arrival"] = json!(2);
    edit["expected_digest"] = json!(original);
    let first = succeed(&world, "edit", &edit).await;
    assert_eq!(first["changed"], true);
    let retry = succeed(&world, "edit", &edit).await;
    assert_eq!(retry, json!({"changed": false, "undo": null, "stays_closed": false}));
    edit["price"] = json!(170_000);
    assert_refused(&send(&world, 1, "edit", &edit).await, 412, "precondition.failed");

    edit["expected_digest"] = json!(digest(&world).await);
    let second = succeed(&world, "edit", &edit).await;
    let undo_first = json!({"undo": first["undo"]});
    assert_refused(&send(&world, 1, "undo", &undo_first).await, 412, "precondition.failed");
    let altered = json!({"undo": format!("{}0", second["undo"].as_str().unwrap())});
    assert_refused(&send(&world, 1, "undo", &altered).await, 422, "calendar.undo_invalid");
    succeed(&world, "undo", &json!({"undo": second["undo"]})).await;
    assert_eq!(succeed(&world, "undo", &undo_first).await["changed"], true);
    assert_eq!(succeed(&world, "undo", &undo_first).await["changed"], false);
    assert_eq!(digest(&world).await, original);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_edit_with_a_warning_is_written_only_with_consent() {
    let app = TestCluster::alone().await;
    let world = World::open(&app, 1).await;
    world.hold(&Who(Role::Guest, "ann".to_owned()), 10).await;
    let original = digest(&world).await;
    let mut overbooking = price_edit(&world, 150_000);
    overbooking["allotment"] = json!(0);
    for edit in [&price_edit(&world, 450_001), &overbooking] {
        assert_refused(&send(&world, 1, "edit", edit).await, 422, "calendar.warning");
    }
    assert_eq!(digest(&world).await, original);
    assert_eq!(succeed(&world, "edit", &price_edit(&world, 450_000)).await["changed"], true);
    overbooking["accept_warnings"] = json!(true);
    assert_eq!(succeed(&world, "edit", &overbooking).await["changed"], true);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_log_refuses_an_edit_whose_node_has_not_seen_a_write_through_another() {
    let app = TestCluster::three().await;
    let leader = app.leader();
    let behind = app.follower();
    let world = World::open(&app, leader).await;
    let mut edit = price_edit(&world, 160_000);
    edit["expected_digest"] = json!(digest(&world).await);
    let at_leader = &app.nodes[&leader].state;
    let index = at_leader.reader().applied_index();
    assert!(app.nodes[&behind].state.node().freshness().wait_applied(index, PATIENCE).await);
    let closed = app.nodes[&behind].gate.close();
    world.draft_hotel().await;
    app.nodes[&behind].gate.holds_one().await;
    succeed(&world, "edit", &price_edit(&world, 170_000)).await;
    let theirs = digest(&world).await;

    // The edit passes its node's checks, and the node catches up only once it is in the log.
    let index = at_leader.reader().applied_index();
    let catch_up = async {
        assert!(at_leader.node().freshness().wait_applied(index + 1, PATIENCE).await);
        closed.open();
    };
    let (reply, ()) = tokio::join!(send(&world, behind, "edit", &edit), catch_up);
    assert_refused(&reply, 412, "precondition.failed");
    assert_eq!(digest(&world).await, theirs);
    app.close().await;
}
