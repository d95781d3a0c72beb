//! Webhooks from the real binary: what the published libraries say, what is on disk, and failover.

use std::io::Write;
use std::path::Path;
use std::process::{Command, Stdio};

use holdfast_server::client::{Client, Request};
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::{Nodes, until};
use holdfast_testkit::receiver::{Message, Receiver};
use serde_json::{Value, json};

use crate::api::test_server::{Dir, key};
use crate::api::watched::{Watched, hold, scrape};

const PRIVATE: &str = "[webhooks]\nallow_private = true\n";

async fn done(client: &Client, request: Request) -> Value {
    client.settle(&request).await.unwrap().reply.ok().unwrap()
}

/// The path of a new webhook, and its secret.
async fn add(partner: &Client, url: &str, kind: &str) -> (String, Value) {
    let body = json!({"url": url, "types": [kind]});
    let made = done(partner, Request::post("/v1/webhooks").key(key()).json(&body)).await;
    (format!("/v1/webhooks/{}", made["id"].as_str().unwrap()), made["secret"].clone())
}

/// The newest attempt, once there are this many.
async fn logged(partner: &Client, path: &str, attempts: usize) -> Value {
    let log = async || done(partner, Request::get(format!("{path}/deliveries"))).await;
    until("the attempts are logged", async || log().await["items"][attempts - 1].is_object()).await;
    log().await["items"][0].clone()
}

fn verified(language: &str, messages: &Value) -> Value {
    let mut command = Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/receivers/run.sh"));
    command.arg(language).stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut child = command.spawn().unwrap();
    child.stdin.take().unwrap().write_all(messages.to_string().as_bytes()).unwrap();
    serde_json::from_slice(&child.wait_with_output().unwrap().stdout).unwrap()
}

pub fn is_in_a_file(path: &Path, text: &str) -> bool {
    match std::fs::read_dir(path) {
        Ok(entries) => entries.flatten().any(|entry| is_in_a_file(&entry.path(), text)),
        Err(_) => String::from_utf8_lossy(&std::fs::read(path).unwrap_or_default()).contains(text),
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn the_published_libraries_verify_a_webhook_with_either_secret_and_no_file_has_one() {
    let (dir, mut receiver) = (Dir::new(), Receiver::start().await);
    let mut node = Watched::start(&dir, PRIVATE);
    let (hotel, partner) = (node.hotel(5).await, node.client("partner"));
    let url = format!("{}?token=open-sesame", receiver.url);
    let (path, old) = add(&partner, &url, "booking.*").await;
    hotel.book(&partner, "one", 0).await;
    let before = receiver.next().await.answer(200);
    let new = done(&partner, Request::post(format!("{path}/rotate-secret")).key(key())).await;
    hotel.book(&partner, "two", 0).await;
    let (after, new) = (receiver.next().await.answer(200), &new["secret"]);
    assert_eq!(after.target, "/in?token=open-sesame");
    let changed = Message { body: after.body.replace("confirmed", "cancelled"), ..after.clone() };
    let cases = [(&before, &old), (&after, &old), (&after, new), (&before, new), (&changed, new)];
    let cases =
        cases.map(|(it, secret)| json!({"secret": secret, "headers": it.headers, "body": it.body}));
    for language in ["python", "javascript"] {
        let expected = json!([true, true, true, false, false]);
        assert_eq!(verified(language, &json!(cases)), expected, "{language}");
    }

    logged(&partner, &path, 2).await;
    let calls = "holdfast_outbound_calls_total{service=\"webhook\",result=\"ok\"} 2\n";
    assert!(scrape(&node.data).await.contains(calls));
    let audit = Request::get("/v1/admin/audit?type=partner.changed");
    let audit = done(&node.client("admin"), audit).await.to_string();
    assert!(audit.contains("webhook_created") && audit.contains("webhook_rotated"), "{audit}");
    assert!(is_in_a_file(&node.data, "booking.*"));
    for secret in [&old.as_str().unwrap()[6..], &new.as_str().unwrap()[6..], "open-sesame"] {
        assert!(!is_in_a_file(&node.data, secret) && !node.server.said().contains(secret));
    }

    // The check is made for each connection, not only when the webhook is created.
    assert_eq!(node.server.stop(), Some(0));
    let node = Watched::start(&dir, "");
    let partner = node.client("partner");
    hotel.book(&partner, "three", 0).await;
    assert_eq!(logged(&partner, &path, 3).await["error"], "address_forbidden");
    assert!(receiver.waiting().is_none());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: runs a cluster"]
async fn the_next_leader_continues_with_the_first_event_that_was_not_answered() {
    let (mut nodes, mut receiver) = (Nodes::new(3), Receiver::start().await);
    nodes.configure(PRIVATE);
    (1..=3).for_each(|node| nodes.start(node));
    nodes.all_ready().await;
    let follower = nodes.follower().await;
    let partner = nodes.client(follower, "partner");
    let hotel = Hotel::open(&partner, &nodes.client(follower, "admin"), &[9], 5).await;
    let (path, _) = add(&partner, &receiver.url, "hold.created").await;
    let mut holds = vec![done(&partner, hold(&hotel, 1)).await["id"].clone()];
    receiver.next().await.answer(200);
    logged(&partner, &path, 1).await;
    for _ in 0..3 {
        holds.push(done(&partner, hold(&hotel, 1)).await["id"].clone());
    }
    let unanswered = receiver.next().await;
    let leader = nodes.leader().await;
    nodes.up.remove(&leader).unwrap().kill();
    let partner = nodes.client(*nodes.up.keys().next().unwrap(), "partner");
    holds.push(done(&partner, hold(&hotel, 1)).await["id"].clone());

    let mut arrived = vec![receiver.next().await.answer(200)];
    assert_eq!(arrived[0].id(), unanswered.message.id());
    while arrived.len() < 4 {
        let message = receiver.next().await.answer(200);
        // A busy machine can cause another election, and so a repetition.
        if arrived.iter().all(|earlier| earlier.id() != message.id()) {
            arrived.push(message);
        }
    }
    let arrived: Vec<_> = arrived.iter().map(|it| it.json()["data"]["id"].clone()).collect();
    assert_eq!(arrived, holds[1..]);
    logged(&partner, &path, 5).await;
    nodes.digests_agree().await;
}
