//! Groups and the waitlist: blocks of rooms that a group picks up, and rooms that are offered to
//! waiting guests.

use holdfast_server::client::Request;
use serde_json::json;

use crate::guest::test_node::{TestNode, booking};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_block_is_set_aside_picked_up_changed_and_given_back() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Wedding", (1, 3), |_| {}).await;
    let owner = app.partner("chain");
    let room_type = hotel.kinds[0].room_type.clone();
    let body = |rooms: u32, status: &str| {
        json!({
            "name": "Wedding", "from": "2027-01-20", "to": "2027-01-22", "status": status,
            "lines": [{"room_type_id": room_type, "rooms": rooms}],
        })
    };
    let path = format!("/v1/hotels/{}/blocks", hotel.id);
    owner
        .post(&path, "too many", &body(4, "definite"))
        .await
        .refuses(409, "inventory.insufficient");
    let block = owner.post(&path, "b", &body(3, "definite")).await.expect(201).id();
    let guest = app.guest("guest");
    let mut hold = hotel.hold("2027-01-20", "2027-01-22", 1);
    guest.post("/v1/holds", "none free", &hold).await.refuses(409, "inventory.insufficient");
    hold["block_id"] = json!(block);
    let held = guest.post("/v1/holds", "pickup", &hold).await.expect(201);
    assert_eq!(held.body["block_id"], json!(block));
    let booked = guest.post("/v1/bookings", "book", &booking(&held.id(), "tok_ok")).await;
    assert_eq!(booked.expect(201).body["block_id"], json!(block));
    let place = format!("/v1/blocks/{block}");
    let read = owner.get(&place).await.expect(200);
    let night = &read.body["lines"][0]["nights"][0];
    assert_eq!((&night["blocked"], &night["picked_up"]), (&json!(2), &json!(1)));
    guest.get(&place).await.expect(403);
    let patch = || Request::new(http::Method::PATCH, &place).json(&json!({"status": "tentative"}));
    owner.send(patch()).await.refuses(428, "precondition.required");
    owner.send(patch().if_match("\"9\"")).await.refuses(412, "precondition.failed");
    let changed = owner.send(patch().if_match("\"1\"")).await.expect(200);
    assert_eq!(changed.body["status"], "tentative");
    guest.post("/v1/holds", "tentative", &hold).await.refuses(409, "block.state");
    let released = owner.delete(&place).await.expect(200);
    assert_eq!(released.body["status"], "released");
    let listed = owner.get(&path).await.expect(200);
    assert_eq!(listed.body["items"][0]["id"], json!(block));
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_patch_can_remove_a_blocks_release_date_and_keeps_other_fields() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Fair", (1, 3), |_| {}).await;
    let owner = app.partner("chain");
    let body = json!({
        "name": "Fair", "from": "2027-01-20", "to": "2027-01-22", "status": "definite",
        "lines": [{"room_type_id": hotel.kinds[0].room_type, "rooms": 2}],
        "release_at": "2027-01-15",
    });
    let path = format!("/v1/hotels/{}/blocks", hotel.id);
    let place = format!("/v1/blocks/{}", owner.post(&path, "b", &body).await.expect(201).id());
    let patch = |version: u32, body: serde_json::Value| {
        let request = Request::new(http::Method::PATCH, &place).json(&body);
        owner.send(request.if_match(format!("\"{version}\"")))
    };
    let renamed = patch(1, json!({"name": "Book fair"})).await.expect(200);
    assert_eq!(renamed.body["release_at"], "2027-01-15");
    let kept = patch(2, json!({"release_at": null})).await.expect(200);
    assert_eq!(kept.body.get("release_at"), None);
    assert_eq!(kept.body["name"], "Book fair");
    let again = patch(3, json!({"release_at": "2027-01-16"})).await.expect(200);
    assert_eq!(again.body["release_at"], "2027-01-16");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn released_rooms_are_offered_to_waiting_guests() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Full", (1, 1), |_| {}).await;
    let (first, second) = (app.guest("first"), app.guest("second"));
    let body = hotel.hold("2027-01-20", "2027-01-22", 1);
    second.post("/v1/waitlist", "early", &body).await.refuses(409, "waitlist.not_needed");
    let held = first.post("/v1/holds", "h", &body).await.expect(201).id();
    let entry = second.post("/v1/waitlist", "w", &body).await.expect(201);
    assert_eq!(entry.body["status"], "waiting");
    let line = &entry.body["lines"][0];
    assert_eq!(line["room_type_id"], json!(hotel.kinds[0].room_type));
    assert_eq!((&line["quantity"], &line["adults"]), (&json!(1), &json!(2)));
    assert_eq!(entry.body["ttl_s"], 7_200);
    let place = format!("/v1/waitlist/{}", entry.id());
    first.get(&place).await.expect(404);
    let extend = format!("/v1/holds/{held}/extend");
    first.post(&extend, "x", &json!({})).await.refuses(409, "hold.waitlist_waiting");
    first.delete(&format!("/v1/holds/{held}")).await.expect(200);
    let offered = second.get(&place).await.expect(200);
    assert_eq!(offered.body["status"], "offered");
    let hold = offered.body["hold_id"].as_str().unwrap();
    let booked = second.post("/v1/bookings", "b", &booking(hold, "tok_ok")).await.expect(201);
    let used = second.get(&place).await.expect(200);
    assert_eq!(
        (&used.body["status"], &used.body["booking_id"]),
        (&json!("used"), &booked.body["id"])
    );
    second.delete(&place).await.refuses(409, "waitlist.state");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_guest_lists_their_own_waitlist_entries_with_the_newest_open_one_first() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Full", (1, 1), |_| {}).await;
    app.guest("bob").holds("h", &hotel.hold("2027-01-20", "2027-01-23", 1)).await;
    let ann = app.guest("ann");
    let mut entries = Vec::new();
    for check_out in ["2027-01-21", "2027-01-22", "2027-01-23"] {
        let wish = hotel.hold("2027-01-20", check_out, 1);
        entries.push(ann.post("/v1/waitlist", check_out, &wish).await.expect(201).id());
        app.wait(1);
    }
    ann.delete(&format!("/v1/waitlist/{}", entries[2])).await.expect(200);

    let first = ann.get("/v1/waitlist?limit=2").await.expect(200).body;
    assert_eq!(first["items"][0]["id"], json!(entries[1]));
    assert_eq!(first["items"][1]["id"], json!(entries[0]));
    let cursor = first["next_cursor"].as_str().unwrap();
    let last = ann.get(&format!("/v1/waitlist?cursor={cursor}")).await.expect(200).body;
    assert_eq!(last["items"][0]["id"], json!(entries[2]));
    for other in [app.guest("bob"), app.partner("rival")] {
        assert_eq!(other.get("/v1/waitlist").await.expect(200).body["items"], json!([]));
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_hotel_lists_its_own_waitlist_in_pages_with_open_entries_first() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Full", (1, 1), |_| {}).await;
    let other = app.hotel("Empty", (1, 1), |_| {}).await;
    let body = hotel.hold("2027-01-20", "2027-01-22", 1);
    let guest = app.guest("guest");
    guest.post("/v1/holds", "h", &body).await.expect(201);
    let mut entries = Vec::new();
    for name in ["first", "second", "third"] {
        entries.push(app.guest(name).post("/v1/waitlist", "w", &body).await.expect(201).id());
    }
    let owner = app.partner("chain");
    owner.delete(&format!("/v1/waitlist/{}", entries[0])).await.expect(200);

    let path = format!("/v1/hotels/{}/waitlist", hotel.id);
    let first = owner.get(&format!("{path}?limit=2")).await.expect(200).body;
    assert_eq!(first["items"][0]["id"], json!(entries[1]));
    assert_eq!(first["items"][1]["id"], json!(entries[2]));
    assert_eq!(first["items"][1]["status"], "waiting");
    let cursor = first["next_cursor"].as_str().unwrap();
    let last = owner.get(&format!("{path}?limit=2&cursor={cursor}")).await.expect(200).body;
    assert_eq!(last["items"].as_array().unwrap().len(), 1);
    assert_eq!(last["items"][0]["id"], json!(entries[0]));
    assert_eq!(last["items"][0]["status"], "cancelled");
    assert!(last["next_cursor"].is_null());

    let none = owner.get(&format!("/v1/hotels/{}/waitlist", other.id)).await.expect(200);
    assert_eq!(none.body["items"], json!([]));
    owner.get(&format!("{path}?cursor=x")).await.expect(422);
    app.partner("rival").get(&path).await.refuses(404, "hotel.not_found");
    guest.get(&path).await.expect(403);
    app.close().await;
}
