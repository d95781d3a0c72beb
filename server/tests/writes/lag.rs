//! A lagging node refuses no write because of entries that it does not have yet. If no leader can
//! confirm its state, it says that it cannot tell.

use std::pin::Pin;
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use holdfast_server::auth::Role;
use holdfast_server::client::{Reply, Request};
use http::Method;
use serde_json::{Value, json};

use crate::writes::cases::{BEGIN_VISIT, Case, case, operations};
use crate::writes::test_cluster::{TestCluster, Who};
use crate::writes::world::{World, unique};

/// How long to wait for answers that use old state. A slow machine finds fewer of them, but reports
/// no false ones.
const WATCHED: Duration = Duration::from_millis(1_500);

type Sent<'a> = FuturesUnordered<Pin<Box<dyn Future<Output = (&'a Case, Reply)> + 'a>>>;

/// Sends all requests to `node` at once.
fn send<'a>(app: &'a TestCluster, node: u64, cases: &'a [Case]) -> Sent<'a> {
    let sent = cases.iter().map(|case| {
        let keyed = case.operation.starts_with("POST");
        let request = case.request();
        let request = if keyed { request.key(unique("behind")) } else { request };
        let future = async move { (case, app.send(node, &case.who, &request).await) };
        Box::pin(future) as Pin<Box<dyn Future<Output = _> + 'a>>
    });
    sent.collect()
}

fn text(reply: &Reply) -> String {
    format!("{} {}", reply.status, String::from_utf8_lossy(&reply.body))
}

/// Checks that no request is answered while the node applies nothing, and that all succeed
/// afterwards.
async fn wait_and_succeed(mut sent: Sent<'_>, release: impl FnOnce()) {
    if let Ok(early) = tokio::time::timeout(WATCHED, sent.next()).await {
        let (case, reply) = early.unwrap();
        panic!("{} was answered out of old state: {}", case.operation, text(&reply));
    }
    release();
    while let Some((case, reply)) = sent.next().await {
        assert_eq!(reply.status, case.status, "{}: {}", case.operation, text(&reply));
        // A line of a stream, or an item of a batch.
        let refusals = ["\"status\":\"rejected\"", "urn:holdfast:problem:"];
        let refused = refusals.iter().any(|refusal| text(&reply).contains(refusal));
        assert!(!refused, "{}: {}", case.operation, text(&reply));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_lagging_node_refuses_no_write_because_of_missing_entries() {
    let app = TestCluster::three().await;
    let (leader, behind) = (app.leader(), app.follower());
    let closed = app.nodes[&behind].gate.close();
    // Everything is created while the node applies nothing.
    let world = World::open(&app, leader).await;
    let mut cases = Vec::new();
    for operation in operations(&["POST", "PUT", "PATCH", "DELETE"]) {
        cases.push(case(&world, &operation).await);
    }
    cases.retain(|case| case.operation != BEGIN_VISIT);
    app.nodes[&behind].gate.holds_one().await;
    wait_and_succeed(send(&app, behind, &cases), || closed.open()).await;
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_lagging_node_refuses_no_write_because_of_an_old_version() {
    let app = TestCluster::three().await;
    let (leader, behind) = (app.leader(), app.follower());
    let world = World::open(&app, leader).await;
    let mut cases = Vec::new();
    for operation in operations(&["PUT", "PATCH"]) {
        cases.push(case(&world, &operation).await);
    }
    // The node has the current versions, but will not have the next ones.
    let index = app.nodes[&leader].state.reader().applied_index();
    assert!(
        app.nodes[&behind]
            .state
            .node()
            .freshness()
            .wait_applied(index, Duration::from_secs(60))
            .await
    );
    let closed = app.nodes[&behind].gate.close();
    for case in &mut cases {
        let changed = app.send(leader, &case.who, &case.request()).await;
        assert_eq!(changed.status, case.status, "{}: {}", case.operation, text(&changed));
        case.if_match = changed.header("etag").map(ToOwned::to_owned);
    }
    app.nodes[&behind].gate.holds_one().await;
    // The requests name versions that the node has not applied yet.
    wait_and_succeed(send(&app, behind, &cases), || closed.open()).await;
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_change_through_a_lagging_node_keeps_newer_fields() {
    let app = TestCluster::three().await;
    let (leader, behind) = (app.leader(), app.follower());
    let world = World::open(&app, leader).await;
    let guest = Who(Role::Guest, unique("guest"));
    let booking = world.booking(&guest, world.nights()).await;
    let path = format!("/v1/bookings/{booking}");
    let version = world.etag(&guest, &path).await;
    let index = app.nodes[&leader].state.reader().applied_index();
    assert!(
        app.nodes[&behind]
            .state
            .node()
            .freshness()
            .wait_applied(index, Duration::from_secs(60))
            .await
    );
    let closed = app.nodes[&behind].gate.close();
    let change = |version: &str, body| {
        Request::new(Method::PATCH, &path).if_match(version).key(unique("change")).json(&body)
    };
    let guest_now = json!({"name": "Somsri", "email": "somsri@example.com"});
    let changed = world.does(&guest, change(&version, json!({"guest": guest_now}))).await;
    let version = changed.header("etag").unwrap();
    app.nodes[&behind].gate.holds_one().await;
    let later = change(version, json!({"requests": "late arrival"}));
    let mut later = Box::pin(app.send(behind, &guest, &later));
    assert!(tokio::time::timeout(WATCHED, &mut later).await.is_err(), "out of old state");
    closed.open();
    let changed = later.await;
    assert_eq!(changed.status, 200, "{}", text(&changed));
    let changed: Value = changed.json().unwrap();
    assert_eq!(changed["guest"]["email"], "somsri@example.com");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_write_can_be_read_at_once_on_the_same_node() {
    let app = TestCluster::three().await;
    let (leader, here) = (app.leader(), app.follower());
    let world = World::open(&app, leader).await;
    let mut read_back = 0;
    for operation in operations(&["POST", "PUT", "PATCH", "DELETE"]) {
        let case = case(&world, &operation).await;
        let told = app.send(here, &case.who, &case.request().key(unique("read"))).await;
        assert_eq!(told.status, case.status, "{operation}: {}", text(&told));
        let path = told.header("location").unwrap_or(&case.path).to_owned();
        let read = app.send(here, &case.who, &Request::get(path)).await;
        match (read.status, told.header("etag")) {
            // There is nothing to read at this path.
            (405, _) => continue,
            // These are read with new tokens.
            _ if ["POST /v1/auth/register", "POST /v1/partner"].contains(&&*operation) => continue,
            (401, _) => assert_eq!(operation, "DELETE /v1/me"),
            (404, _) => assert!(operation.starts_with("DELETE"), "{operation}: {}", text(&read)),
            (status, etag) => {
                assert_eq!(status, 200, "{operation}: {}", text(&read));
                // A write may return less than the whole page, but with the same version.
                let version = |etag: &str| etag.split('-').next().map(str::to_owned);
                let shown = read.header("etag").and_then(version);
                assert_eq!(shown, etag.and_then(version), "{operation}: {}", text(&read));
            }
        }
        read_back += 1;
    }
    assert!(read_back >= 20, "{read_back}");

    // A follower answers for availability too.
    let hold = world.hold_body(&world.large, 20, 1);
    let question = json!({
        "hotel_ids": [world.hotel], "check_in": hold["check_in"], "check_out": hold["check_out"],
        "adults": 2,
    });
    let question = Request::post("/v1/availability").json(&question);
    let found: Value = app.send_with(here, None, &question).await.json().unwrap();
    assert_eq!(found["items"][0]["hotel_id"], world.hotel.as_str(), "{found}");
    assert!(found["items"][0]["offer"].is_object(), "{found}");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn any_node_answers_not_found_once_a_leader_has_confirmed_it() {
    let mut app = TestCluster::three().await;
    let (leader, other) = (app.leader(), app.follower());
    let guest = Who(Role::Guest, "ann".to_owned());
    let nothing = || Request::delete("/v1/holds/hold_06f2k9d0c5xk7v8zq1m3n4p5r6");
    let misshapen = || Request::post("/v1/holds").key("k").json(&json!({"hotel": 1}));
    for node in [leader, other] {
        let refused = app.send(node, &guest, &nothing()).await;
        assert_eq!((refused.status, refused.code()), (404, "hold.not_found".into()));
    }
    let third = *app.nodes.keys().find(|node| ![leader, other].contains(node)).unwrap();
    // The leader stops last, or the other two would replace it at once.
    app.stop(third).await;
    app.stop(leader).await;
    // No leader can confirm that the hold does not exist. Errors in the request itself are reported
    // as before.
    let unknown = json!({
        "idempotency_key": "k", "hold_id": "hold_06f2k9d0c5xk7v8zq1m3n4p5r6",
        "guest": {"name": "Ann", "email": "ann@example.com"},
        "payment": {"method": "mock", "token": "tok_ok"},
    });
    let batch = Request::post("/v1/bookings/batch").json(&json!({"items": [unknown, {"hold": 1}]}));
    let single = nothing();
    let (refused, batch) =
        tokio::join!(app.send(other, &guest, &single), app.send(other, &guest, &batch));
    assert_eq!((refused.status, refused.code()), (503, "engine.no_leader".into()));
    assert_eq!(refused.header("retry-after"), Some("1"));
    let batch: Value = batch.json().unwrap();
    let codes = [0_usize, 1].map(|item| batch["items"][item]["body"]["code"].as_str());
    assert_eq!(codes, [Some("engine.no_leader"), Some("field.unknown")], "{batch}");
    let refused = app.send(other, &guest, &misshapen()).await;
    assert_eq!(refused.status, 422, "{}", text(&refused));
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_lags_for_a_second_does_not_accept_a_revoked_session() {
    let app = TestCluster::three().await;
    let (leader, behind) = (app.leader(), app.follower());
    let world = World::open(&app, leader).await;
    let ((user, _), me) = (world.user("ann@example.com").await, Request::get("/v1/me"));
    assert_eq!(app.send(behind, &user, &me).await.status, 200);
    let closed = app.nodes[&behind].gate.close();
    world.draft_hotel().await;
    app.nodes[&behind].gate.holds_one().await;
    world.does(&user, Request::post("/v1/auth/logout")).await;
    // The promised time itself: a slower machine only makes it longer.
    tokio::time::sleep(holdfast_marketplace::accounts::limits::REVOCATION_DELAY_MAX).await;
    assert_eq!(app.send(behind, &user, &me).await.code(), "engine.no_leader");
    closed.open();
    assert_eq!(app.send(behind, &user, &me).await.code(), "auth.revoked");
    app.close().await;
}
