//! Nobody keeps rooms off sale for free: the quota on changes and waitlists, and locked guests.

use holdfast_testkit::nodes::until;
use serde_json::{Value, json};

use crate::guest::test_node::{Hotel, TestNode};
use crate::guest::visitors::visitor;

/// A change to this many rooms from 1 February on.
fn enlarged(hotel: &Hotel, rooms: u32, check_out: &str) -> Value {
    json!({"check_out": check_out, "lines": hotel.hold("2027-02-01", check_out, rooms)["lines"]})
}

/// No charge is made on this node, as if every card were declined.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn changes_that_are_not_paid_take_no_more_than_the_quota() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Large", (2, 200), |_| {}).await;
    let night = hotel.hold("2027-02-01", "2027-02-02", 1);
    let ann = visitor(&app).await;
    let path = ann.books("k", &night).await.location();
    for path in [format!("{path}?dry_run=true"), path.clone()] {
        let refused = ann.patch(&path, &enlarged(&hotel, 200, "2027-03-03")).await;
        assert_eq!(refused.refuses(429, "hold.quota_exceeded").body["limit"], 20);
    }
    // Neither step by step, nor with another session of the same network.
    ann.patch(&path, &enlarged(&hotel, 10, "2027-03-03")).await.expect(200);
    let refused = ann.patch(&path, &enlarged(&hotel, 11, "2027-03-03")).await;
    assert_eq!(refused.refuses(429, "hold.quota_exceeded").body["limit"], 300);
    let bob = visitor(&app).await;
    let longer = json!({"check_out": "2027-02-03"});
    let second = bob.books("k", &night).await.location();
    bob.patch(&second, &longer).await.refuses(429, "hold.quota_exceeded");
    let suite = &hotel.kinds[1];
    let dearer = json!({"lines": [{"room_type_id": suite.room_type, "rate_plan_id": suite.rate_plan, "adults": 2}]});
    bob.patch(&second, &dearer).await.refuses(429, "hold.quota_exceeded");

    let other = app.hotel("Other", (1, 5), |_| {}).await;
    let elsewhere = bob.books("other", &other.hold("2027-02-01", "2027-02-02", 1)).await;
    bob.patch(&elsewhere.location(), &longer).await.expect(200);
    app.partner("chain").patch(&path, &enlarged(&hotel, 100, "2027-03-03")).await.expect(200);
    ann.patch(&path, &enlarged(&hotel, 99, "2027-03-03")).await.expect(200);
    ann.delete(&path).await.expect(200);
    bob.patch(&second, &longer).await.expect(200);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_booking_grows_beyond_the_quota_if_each_change_is_paid() {
    let app = TestNode::open_paying(json!({"providers": ["mock"]}), json!({})).await;
    let hotel = app.hotel("Large", (1, 200), |_| {}).await;
    let guest = app.guest("ann");
    let path = guest.books("k", &hotel.hold("2027-02-01", "2027-02-02", 1)).await.location();
    for rooms in [21, 41] {
        guest.patch(&path, &enlarged(&hotel, rooms, "2027-02-02")).await.expect(200);
        until("the change is paid", async || {
            app.wait(1);
            guest.get(&path).await.body["payment"]["captured"]["amount"] == rooms * 150_000
        })
        .await;
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn offers_from_the_waitlist_stay_within_the_quota() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Full", (1, 200), |_| {}).await;
    let desk = app.partner("chain");
    let guest = app.guest("ann");
    let month = |rooms| hotel.hold("2027-02-01", "2027-03-03", rooms);
    let all = desk.holds("all", &month(200)).await;
    let refused = guest.post_once("/v1/waitlist", &month(200)).await;
    assert_eq!(refused.refuses(429, "hold.quota_exceeded").header("retry-after"), None);
    let mut entries = Vec::new();
    for caller in [&guest, &guest, &app.guest("bob")] {
        entries.push(caller.post_once("/v1/waitlist", &month(10)).await.expect(201).location());
    }
    desk.delete(&format!("/v1/holds/{all}")).await.expect(200);
    for (entry, status) in entries.iter().zip(["offered", "waiting", "offered"]) {
        assert_eq!(desk.get(entry).await.body["status"], status);
    }
    guest.delete(&entries[0]).await.expect(200);
    assert_eq!(guest.get(&entries[1]).await.body["status"], "offered");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_locked_or_erased_guest_neither_holds_rooms_nor_waits() {
    let app = TestNode::open().await;
    for end in ["locked", "erased"] {
        let hotel = app.hotel(end, (1, 1), |_| {}).await;
        let night = hotel.hold("2027-02-01", "2027-02-02", 1);
        let account =
            json!({"email": format!("{end}@example.com"), "password": "mango and sticky rice"});
        let guest =
            app.device(app.nobody().post_once("/v1/auth/register", &account).await.expect(201));
        guest.caller.holds("k", &night).await;
        let entry = guest.caller.post_once("/v1/waitlist", &night).await.expect(201).location();
        if end == "locked" {
            let lock = format!("/v1/admin/users/{}/lock", guest.user["id"].as_str().unwrap());
            app.admin().post_once(&lock, &json!({})).await.expect(200);
        } else {
            guest.caller.delete("/v1/me").await.expect(204);
        }
        assert_eq!(app.admin().get(&entry).await.body["status"], "cancelled");
        app.guest("bob").holds(end, &night).await;
    }
    app.close().await;
}
