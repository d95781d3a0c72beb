//! The rules of `Idempotency-Key` at every endpoint that takes one, according to the description.

use std::time::Duration;

use futures_util::future::select;
use holdfast_server::auth::Role;
use holdfast_server::client::Reply;
use serde_json::{Value, json};

use crate::writes::cases::{Case, KEYLESS_POSTS, case, operations};
use crate::writes::test_cluster::{TestCluster, Who};
use crate::writes::world::{World, hotel_body, unique};
use holdfast_server::client::Request;

/// How long an answer is stored.
const KEPT: Duration = Duration::from_secs(24 * 3_600);

/// A request and its first answer.
struct Told {
    case: Case,
    key: String,
    first: Reply,
}

fn text(reply: &Reply) -> String {
    format!("{} {}", reply.status, String::from_utf8_lossy(&reply.body))
}

fn is_replayed(reply: &Reply) -> bool {
    reply.header("idempotent-replayed") == Some("true")
}

fn keyed_posts() -> Vec<String> {
    let mut posts = operations(&["POST"]);
    posts.retain(|operation| !KEYLESS_POSTS.iter().any(|start| operation.starts_with(start)));
    assert!(posts.len() >= 14, "{posts:?}");
    posts
}

impl Told {
    async fn ask(app: &TestCluster, node: u64, case: Case) -> Self {
        let key = unique("told");
        let first = app.send(node, &case.who, &case.request().key(&key)).await;
        assert_eq!(first.status, case.status, "{}: {}", case.operation, text(&first));
        assert!(!is_replayed(&first), "{}", case.operation);
        Self { case, key, first }
    }

    /// Checks that a repetition gets the first answer, and that another request with this key is
    /// refused.
    async fn is_kept(&self, app: &TestCluster, node: u64) {
        let Self { case, key, first } = self;
        // A payment by hand or a correction is repeated with the booking as it is then, which it
        // does not change.
        let of_payment = case.path.split_once("/payment/").map(|(booking, _)| booking);
        let current = match of_payment.or(case.path.strip_suffix("/refunds")) {
            Some(booking) => Some(app.send(node, &case.who, &Request::get(booking)).await),
            None => None,
        };
        let first = current.as_ref().unwrap_or(first);
        let again = app.send(node, &case.who, &case.request().key(key)).await;
        assert_eq!(again.status, first.status, "{}: {}", case.operation, text(&again));
        assert!(is_replayed(&again), "{}: {}", case.operation, text(&again));
        if first.status != 204 {
            assert_eq!(again.json::<Value>().unwrap(), first.json::<Value>().unwrap());
        }
        for header in ["etag", "location"] {
            assert_eq!(again.header(header), first.header(header), "{}", case.operation);
        }
        if let Some(other) = case.other_request() {
            let refused = app.send(node, &case.who, &other.key(key)).await;
            let told = (refused.status, refused.code());
            assert_eq!(told, (422, "idempotency.key_reused".into()), "{}", case.operation);
        }
    }

    /// Checks that the same key of another principal is independent.
    async fn is_one_principals(&self, app: &TestCluster, node: u64) {
        let Self { case, key, .. } = self;
        let others = app.send(node, &case.other, &case.request().key(key)).await;
        assert!(!is_replayed(&others), "{}: {}", case.operation, text(&others));
        assert_ne!(others.code(), "idempotency.key_reused", "{}", case.operation);
        assert_ne!(others.status, 403, "{}: {}", case.operation, text(&others));
    }
}

/// Sends a request twice at the same time, with one key: one of the two is told to retry.
async fn one_runs_at_a_time(app: &TestCluster, node: u64, case: Case) -> Told {
    let closed = app.nodes[&node].gate.close();
    let stopper = Who(Role::Partner, "stopper".to_owned());
    let write = Request::post("/v1/hotels").key(unique("stopper")).json(&hotel_body(3));
    let key = unique("told");
    let request = case.request().key(&key);
    let together = async {
        app.nodes[&node].gate.holds_one().await;
        let one = Box::pin(app.send(node, &case.who, &request));
        let two = Box::pin(app.send(node, &case.who, &request));
        let (told, other) = select(one, two).await.factor_first();
        let refused = (told.status, told.code());
        let wanted = (409, "idempotency.in_progress".to_owned());
        assert_eq!(refused, wanted, "{}: {}", case.operation, text(&told));
        assert!(told.retry_after_s().is_some_and(|s| s > 0), "{}", case.operation);
        closed.open();
        other.await
    };
    let (stopped, first) = tokio::join!(app.send(node, &stopper, &write), together);
    assert!(stopped.is_success(), "{}", text(&stopped));
    assert_eq!(first.status, case.status, "{}: {}", case.operation, text(&first));
    Told { case, key, first }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_post_keeps_the_rules_of_its_key_over_a_restart_and_until_it_expires() {
    let mut app = TestCluster::alone().await;
    let mut told = Vec::new();
    {
        let world = World::open(&app, 1).await;
        for operation in keyed_posts() {
            let case = case(&world, &operation).await;
            let keyless = app.send(1, &case.who, &case.request()).await;
            let refused = (keyless.status, keyless.code());
            assert_eq!(refused, (400, "idempotency.missing".into()), "{operation}");
            let asked = one_runs_at_a_time(&app, 1, case).await;
            asked.is_kept(&app, 1).await;
            told.push(asked);
        }
        for asked in &told {
            asked.is_one_principals(&app, 1).await;
        }
    }
    app.stop(1).await;
    app.start(1).await;
    for asked in &told {
        asked.is_kept(&app, 1).await;
    }
    // The log forgets the keys with its next tick.
    let index = app.nodes[&1].state.reader().applied_index();
    app.time.as_ref().unwrap().advance(KEPT + Duration::from_secs(60));
    assert!(app.nodes[&1].state.node().freshness().wait_applied(index + 1, KEPT * 2).await);
    for Told { case, key, .. } in &told {
        let anew = app.send(1, &case.who, &case.request().key(key)).await;
        assert!(!is_replayed(&anew), "{}: {}", case.operation, text(&anew));
        assert_ne!(anew.code(), "idempotency.key_reused", "{}", case.operation);
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_post_keeps_its_answer_when_the_node_that_gave_it_is_gone() {
    let mut app = TestCluster::three().await;
    let leader = app.leader();
    let mut told = Vec::new();
    {
        let world = World::open(&app, leader).await;
        for operation in keyed_posts() {
            told.push(Told::ask(&app, leader, case(&world, &operation).await).await);
        }
    }
    app.stop(leader).await;
    for node in app.nodes.keys().copied() {
        for asked in &told {
            asked.is_kept(&app, node).await;
        }
    }
    app.close().await;
}

#[test]
fn the_description_requires_a_key_for_every_post_that_takes_one() {
    let document = serde_json::to_value(holdfast_api::document()).unwrap();
    for operation in keyed_posts() {
        let path = operation.split(' ').nth(1).unwrap();
        let parameters = document["paths"][path]["post"]["parameters"].as_array().unwrap();
        let key = parameters.iter().find(|parameter| parameter["name"] == "Idempotency-Key");
        assert_eq!(key.unwrap()["required"], json!(true), "{operation}");
    }
}
