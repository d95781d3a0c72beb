//! Listeners and partners go on after cut connections, killed nodes, and changes that they missed.

use holdfast_marketplace::limits::{LISTENER_BEHIND_MAX, LISTENER_RESUME_MAX};
use holdfast_server::client::{Client, Request};
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::Nodes;
use serde_json::{Value, json};

use super::listener::Listener;
use super::{after, done, events, write};
use crate::api::test_server::{Dir, problem};
use crate::api::watched::{Watched, admin, hold};

fn positions(page: &Value) -> Vec<&str> {
    page["items"].as_array().unwrap().iter().map(|it| it["position"].as_str().unwrap()).collect()
}

/// Adds a room and takes it away again, in `count` changes up to night `to`.
async fn churn(partner: &Client, hotel: &Hotel, to: usize, count: usize) {
    let changes = [1, -1].map(|rooms| json!({"allotment_delta": rooms})).into_iter().cycle();
    for some in changes.take(count).collect::<Vec<_>>().chunks(2_048) {
        write(partner, hotel, [0, to], some).await;
    }
}

#[tokio::test]
#[ignore = "ci: runs a cluster"]
async fn listeners_and_partners_go_on_at_other_nodes_without_gap_or_repeat() {
    let mut nodes = Nodes::new(3);
    (1..=3).for_each(|node| nodes.start(node));
    nodes.all_ready().await;
    let leader = nodes.leader().await;
    let clients =
        [leader, leader % 3 + 1, (leader + 1) % 3 + 1].map(|it| nodes.client(it, "partner"));
    let [first, second, _] = &clients;
    let hotel = Hotel::open(first, &nodes.client(leader, "admin"), &[50], 3).await;
    let start = after(&events(first, "").await);
    let (mut page, mut ids) = (Listener::open(first, &hotel, "").await, Vec::new());
    let holds = async {
        for _ in 0..30 {
            done(first, hold(&hotel, 1)).await;
        }
    };
    let roams = async {
        for client in clients.iter().cycle().take(28) {
            page.resume(client, &hotel).await;
            ids.extend(page.changes(1).await);
        }
    };
    tokio::join!(holds, roams);
    let before = events(first, &start).await;

    nodes.up.remove(&leader).unwrap().kill();
    done(second, hold(&hotel, 1)).await;
    page.resume(second, &hotel).await;
    ids.extend(page.changes(3).await);
    let since = events(second, &after(&before)).await;
    assert_eq!(ids, [positions(&before), positions(&since)].concat());

    // It comes back without the position that the listener brings.
    done(second, hold(&hotel, 1)).await;
    nodes.start(leader);
    page.resume(&nodes.client(leader, "guest"), &hotel).await;
    ids.extend(page.changes(1).await);
    assert_eq!(page.shows(&hotel), [18, 18, 50]);
    let all = events(first, &start).await;
    assert_eq!(ids, positions(&all));
    assert_eq!(all["items"], events(second, &start).await["items"]);
}

#[tokio::test]
async fn after_a_kill_what_was_missed_is_sent_unless_it_is_too_much_or_gone() {
    let dir = Dir::new();
    let node = Watched::start(&dir, "");
    let (hotel, partner) = (node.hotel(5).await, node.client("partner"));
    let mut page = Listener::open(&partner, &hotel, "").await;
    let start = page.last_id.clone();
    churn(&partner, &hotel, 0, LISTENER_RESUME_MAX).await;
    let uncut = page.changes(LISTENER_RESUME_MAX).await;
    node.server.kill();

    let node = Watched::start(&dir, "");
    let partner = node.client("partner");
    page.last_id.clone_from(&start);
    page.resume(&partner, &hotel).await;
    assert_eq!(page.changes(LISTENER_RESUME_MAX).await, uncut);
    done(&partner, hold(&hotel, 1)).await;
    page.changes(1).await;
    page.last_id.clone_from(&start);
    page.resume(&partner, &hotel).await;
    page.expect("snapshot").await;
    assert!(admin(&node.data, &["snapshot"]).status.success());
    node.server.kill();

    std::fs::remove_dir_all(node.data.join("log/feed")).unwrap();
    let node = Watched::start(&dir, "");
    let partner = node.client("partner");
    let reply = partner.send(&Request::get(format!("/v1/events?after={start}"))).await.unwrap();
    let oldest = problem(&reply, 410, "events.gone")["oldest"].as_str().unwrap().to_owned();
    let kept = events(&partner, &format!("after={oldest}")).await;
    assert_eq!(kept, events(&partner, "").await);
    page.last_id.clone_from(&uncut[100]);
    page.resume(&partner, &hotel).await;
    page.expect("snapshot").await;
    assert_eq!(page.shows(&hotel), [4, 4, 5]);
}

#[tokio::test]
async fn a_listener_that_does_not_read_is_told_so_and_holds_nobody_up() {
    /// Events of 1.5 KB: more than the buffers of a connection take.
    const BUFFERED: usize = 8_000;
    let dir = Dir::new();
    let node = Watched::start(&dir, "[http.timeouts]\nstall_ms = 600000\n");
    let (hotel, partner) = (node.hotel(5).await, node.client("partner"));
    let mut slow = Listener::open(&partner, &hotel, "").await;
    let mut other = Listener::open(&partner, &hotel, &format!("from={}", hotel.night(701))).await;
    for (to, count) in [(700, BUFFERED), (0, LISTENER_BEHIND_MAX / 2), (0, LISTENER_BEHIND_MAX / 2)]
    {
        churn(&partner, &hotel, to, count).await;
        write(&partner, &hotel, [701, 701], &[json!({"allotment_delta": 1})]).await;
        other.changes(1).await;
    }
    let mut last = slow.next().await;
    while last.0 == "change" {
        last = slow.next().await;
    }
    assert_eq!(last, ("end".to_owned(), json!({"reason": "too_slow"})));
    assert_eq!(slow.lines.next_line().await.unwrap(), None);
}
