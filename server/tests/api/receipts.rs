//! The numbers of receipts and credit notes on a cluster of real processes, while its leader is killed.

use std::collections::BTreeSet;

use futures_util::future::join_all;
use holdfast_server::client::{Client, Reply};
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::{Nodes, until};
use serde_json::{Value, json};

use crate::api::webhooks::is_in_a_file;

const BOOKINGS: usize = 12;
const BUYER: [&str; 3] = ["Zetterlund Trading", "7 Kanokwan Road", "0105500000003"];

/// Repeats the request with its key until the answer is final.
async fn issue(desk: &Client, booking: &str, key: &str) -> Reply {
    let body = json!({"buyer": {"name": BUYER[0], "address": BUYER[1], "tax_id": BUYER[2]}});
    let (path, mut last) = (format!("/v1/bookings/{booking}/receipts"), None);
    until("it is answered", async || {
        last = desk.post(path.clone(), key, &body).await.ok();
        last.as_ref().is_some_and(|it| it.status == 201 || it.code() == "receipt.nothing_new")
    })
    .await;
    last.unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: runs a cluster"]
async fn receipts_are_numbered_without_a_gap_through_rivals_retries_and_a_killed_leader() {
    let mut nodes = Nodes::new(3);
    (1..=3).for_each(|node| nodes.start(node));
    nodes.all_ready().await;
    let leader = nodes.leader().await;
    let others: Vec<u64> = (1..=3).filter(|node| *node != leader).collect();
    let desks: Vec<_> = others.iter().map(|node| nodes.client(*node, "partner")).collect();
    let hotel = Hotel::open(&desks[0], &nodes.client(others[0], "admin"), &[20], 5).await;
    let mut bookings = Vec::new();
    for at in 0..BOOKINGS {
        bookings.push(hotel.book(&desks[0], &at.to_string(), 0).await);
    }

    // Two nodes compete for each booking, and all for the numbers. The first answer kills the leader.
    let victim = std::sync::Mutex::new(nodes.up.remove(&leader));
    let asked = bookings.iter().flat_map(|booking| [(booking, 0), (booking, 1)]);
    let answers = join_all(asked.map(async |(booking, desk)| {
        let first = issue(&desks[desk], booking, &format!("k{desk}")).await;
        if let Some(leader) = victim.lock().unwrap().take() {
            leader.kill();
        }
        let again = issue(&desks[1 - desk], booking, &format!("k{desk}")).await;
        assert_eq!(again.status, first.status);
        (first.status == 201).then(|| {
            assert_eq!(again.body, first.body);
            first.json::<Value>().unwrap()
        })
    }));
    let mut issued: Vec<Value> = answers.await.into_iter().flatten().collect();
    issued.sort_by_key(|it| it["number"].as_u64());
    let numbers: Vec<_> = issued.iter().map(|it| it["number"].as_u64().unwrap()).collect();
    assert_eq!(numbers, Vec::from_iter(1..=BOOKINGS as u64));
    let stated: BTreeSet<_> = issued.iter().map(|it| it["booking_id"].to_string()).collect();
    assert_eq!(stated.len(), BOOKINGS);

    nodes.start(leader);
    nodes.all_ready().await;
    nodes.digests_agree().await;
    let list =
        nodes.client(leader, "partner").get(format!("/v1/hotels/{}/receipts", hotel.id)).await;
    assert_eq!(list.unwrap().json::<Value>().unwrap()["items"], json!(issued));
    for (node, text) in (1..=3).flat_map(|node| BUYER.map(|text| (node, text))) {
        assert!(!is_in_a_file(&nodes.data(node), text), "{text}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: runs a cluster"]
async fn each_refund_gets_one_credit_note_through_a_killed_leader() {
    let mut nodes = Nodes::new(3);
    (1..=3).for_each(|node| nodes.start(node));
    nodes.all_ready().await;
    let leader = nodes.leader().await;
    let other = leader % 3 + 1;
    let desk = nodes.client(other, "partner");
    let hotel = Hotel::open(&desk, &nodes.client(other, "admin"), &[20], 5).await;
    let mut bookings = Vec::new();
    for at in 0..4 {
        let booking = hotel.book(&desk, &at.to_string(), 0).await;
        issue(&desk, &booking, &booking).await;
        bookings.push(booking);
    }

    for (at, booking) in bookings.iter().enumerate() {
        let path = format!("/v1/bookings/{booking}/refunds");
        until("it is accepted", async || {
            let reply =
                desk.post(path.clone(), format!("refund-{at}"), &json!({"amount": 700})).await;
            reply.is_ok_and(|it| it.is_success())
        })
        .await;
        if at == 1 {
            nodes.up.remove(&leader).unwrap().kill();
        }
    }
    let mut all = Vec::new();
    until("all are credited", async || {
        let list = desk.get(format!("/v1/hotels/{}/receipts", hotel.id)).await.ok();
        let list = list.and_then(|it| it.ok::<Value>().ok());
        all = list.and_then(|it| it["items"].as_array().cloned()).unwrap_or_default();
        all.len() >= 8
    })
    .await;
    let numbers: Vec<_> = all.iter().map(|it| it["number"].as_u64().unwrap()).collect();
    assert_eq!(numbers, Vec::from_iter(1..=8_u64));
    let notes = all.iter().filter(|it| it["total"]["amount"] == -700);
    let corrected: BTreeSet<_> = notes.map(|it| it["corrects"]["number"].as_u64()).collect();
    assert_eq!(corrected, BTreeSet::from([1, 2, 3, 4].map(Some)));
}
