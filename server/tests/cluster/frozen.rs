//! Requests to a node that has just woken up from a freeze, from guests who do not say which
//! position they have seen.

use serde_json::{Value, json};

use super::{Client, Hotel, Request, hold, three};
use holdfast_server::client::Reply;

fn booking(hold: &str, key: &str) -> Request {
    Request::post("/v1/bookings").key(key).json(&json!({
        "hold_id": hold, "guest": {"name": "Test Guest", "email": "guest@test.invalid"},
        "payment": {"method": "mock", "token": "tok_ok"},
    }))
}

/// Sends a request that must succeed; returns the new id.
async fn makes(client: &Client, request: &Request) -> String {
    let reply = client.settle(request).await.unwrap().reply;
    assert_eq!(reply.status, 201, "{}", reply.refusal());
    reply.field("id").unwrap()
}

fn is_first_answer(reply: &Reply, id: &str) {
    assert_eq!(reply.status, 201, "{}", reply.refusal());
    assert_eq!(reply.header("idempotent-replayed"), Some("true"));
    assert_eq!(reply.field("id").as_deref(), Some(id));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: runs a cluster"]
async fn a_frozen_node_does_not_refuse_what_was_created_meanwhile() {
    let nodes = three().await;
    let (leader, frozen) = (nodes.leader().await, nodes.follower().await);
    let there = nodes.client(leader, "partner");
    let woken = nodes.client(frozen, "partner");
    let hotel = Hotel::open(&there, &nodes.client(leader, "admin"), &[90], 5).await;
    for round in 0..8 {
        let key = |what: &str| format!("{what}-{round}");
        nodes.up[&frozen].signal("STOP");
        let held = makes(&there, &hold(&hotel, &key("held"))).await;
        let unbooked = makes(&there, &hold(&hotel, &key("unbooked"))).await;
        let unwanted = makes(&there, &hold(&hotel, &key("unwanted"))).await;
        let booked = makes(&there, &booking(&held, &key("book"))).await;
        let cancelled = makes(&there, &booking(&unwanted, &key("cancel"))).await;
        nodes.up[&frozen].signal("CONT");
        let (hold_again, book_again) = (hold(&hotel, &key("held")), booking(&held, &key("book")));
        let book = booking(&unbooked, &key("book here"));
        let cancel = Request::delete(format!("/v1/bookings/{cancelled}"));
        let (hold_again, book_again, book, cancel) = tokio::join!(
            woken.send(&hold_again),
            woken.send(&book_again),
            woken.send(&book),
            woken.send(&cancel)
        );
        is_first_answer(&hold_again.unwrap(), &held);
        is_first_answer(&book_again.unwrap(), &booked);
        book.unwrap().ok::<Value>().unwrap();
        let cancelled: Value = cancel.unwrap().ok().unwrap();
        assert_eq!(cancelled["status"], "cancelled");
    }
    nodes.digests_agree().await;
}
