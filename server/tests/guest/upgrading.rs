//! What works, and what has to wait, while the log of a cluster still has the first rules.

use holdfast_engine::Feature;
use holdfast_server::client::Request;
use holdfast_testkit::receiver::Receiver;
use http::Method;
use serde_json::{Value, json};

use crate::guest::cards::amount;
use crate::guest::people::PASSWORD;
use crate::guest::test_node::{TestNode, booking, hotel_body, merged};
use crate::guest::who_pays::{amounts, cancel};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn under_the_first_rules_a_guest_cancels_and_what_needs_the_second_waits_for_them() {
    let app = TestNode::open_upgrading().await;
    let hotel = app.hotel("Patient", (1, 9), |_| {}).await;
    assert!(!app.state.reader().has(Feature::WhoPays));
    let (guest, desk) = (app.guest("ann"), app.partner("chain"));
    let stay = hotel.hold("2027-01-12", "2027-01-14", 1);
    let (own, id) = (guest.books("own", &stay).await.id(), guest.books("other", &stay).await.id());
    let cancelled = cancel(&guest, &own, "expected_fee=150000").await.expect(200).body;
    assert_eq!(amounts(&cancelled["cancellation"], ["fee", "refund"]), [150_000, 150_000]);

    for query in ["reason=Flood", "initiated_by=guest&fee=50000"] {
        cancel(&desk, &id, query).await.refuses(503, "engine.upgrading");
    }
    for (what, body) in [
        ("refunds", amount(10_000)),
        ("payment/write-off", amount(10_000)),
        ("payment/steps/0/reverse", json!({"reason": "Mistyped"})),
    ] {
        let path = format!("/v1/bookings/{id}/{what}");
        desk.post(&path, "k", &body).await.refuses(503, "engine.upgrading");
    }
    for (query, file) in
        [("?all_or_none=true", "hotel"), ("?decimal=comma", "hotel"), ("", "PK\x03\x04")]
    {
        let request = Request::post(format!("/v1/hotels/{}/inventory/import{query}", hotel.id));
        desk.send(request.key("k").bytes("text/csv", file)).await.refuses(503, "engine.upgrading");
    }
    let receiver = Receiver::start().await;
    let webhook = json!({"url": receiver.url, "types": ["payment.*"]});
    desk.post("/v1/webhooks", "hook", &webhook).await.refuses(503, "engine.upgrading");
    let room_types = format!("/v1/hotels/{}/room-types", hotel.id);
    let coded = json!({
        "name": {"th": "ก", "en": "A"}, "code": "A",
        "max_adults": 1, "max_children": 0, "max_occupancy": 1,
    });
    desk.post(&room_types, "coded", &coded).await.refuses(503, "engine.upgrading");
    let unchanged = desk.get(&format!("/v1/bookings/{id}")).await.expect(200).body;
    assert_eq!(unchanged["version"], 1);
    assert_eq!(unchanged["payment"]["steps"], json!([]));

    app.state.node().raise_versions().await;
    let cancelled = cancel(&desk, &id, "reason=Flood").await.expect(200).body;
    assert_eq!(amounts(&cancelled["cancellation"], ["fee", "refund"]), [0, 300_000]);
    desk.post("/v1/webhooks", "hook", &webhook).await.expect(201);
    assert_eq!(desk.post(&room_types, "coded", &coded).await.expect(201).body["code"], "A");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn visitors_walk_ins_roles_and_reviews_wait_for_the_second_rules() {
    let app = TestNode::open_upgrading().await;
    let hotel = app.hotel("Patient", (1, 9), |_| {}).await;
    let pending = app.draft_hotel("Pending", (1, 1), |_| {}).await.id;
    let (nobody, desk, admin) = (app.nobody(), app.partner("chain"), app.admin());
    desk.post_once(&format!("/v1/hotels/{pending}/submit"), &json!({})).await.expect(200);
    let staff = app.colleague(&desk, "ann@example.com", "staff").await;
    let stay = hotel.hold("2027-01-10", "2027-01-11", 1);
    let booked = desk.books("k", &stay).await.location();
    desk.post_once(&format!("{booked}/check-in"), &json!({})).await.expect(200);

    let post = |path: &str, body: &Value| {
        Request::post(path).key(holdfast_server::random::bits().to_string()).json(body)
    };
    let patch =
        |path: &str, body: &Value| Request::new(Method::PATCH, path).if_match("*").json(body);
    let arrival = json!({"arrival_time": "21:45"});
    let mut requests = Vec::new();
    for (key, fields) in [
        ("unpaid", &json!({"payment": {"method": "at_hotel"}})),
        ("unaddressed", &json!({"guest": {"name": "Ann"}})),
        ("late", &arrival),
    ] {
        let order = merged(&booking(&desk.holds(key, &stay).await, "tok_ok"), fields);
        requests.push((&desk, post("/v1/bookings", &order)));
    }
    let (none, why) = (json!({}), json!({"reason": "Untrue"}));
    let lookup = json!({"reference": "7K2M9Q4TXB", "email": "bob@example.com"});
    let contact = merged(&hotel_body("Patient"), &json!({"phone": "076 123 456"}));
    let viewer = json!({"role": "viewer", "hotels": [hotel.id]});
    let invitation = merged(&viewer, &json!({"email": "bob@example.com"}));
    let key = merged(&viewer, &json!({"name": "Kiosk", "scopes": ["bookings:read"]}));
    let member = format!("/v1/partner/users/{}", staff.user["id"].as_str().unwrap());
    let addition = format!("/v1/admin/additions/{}", hotel.kinds[0].room_type);
    requests.extend([
        (&nobody, post("/v1/auth/guest", &none)),
        (&nobody, post("/v1/bookings/lookup", &lookup)),
        (&staff.caller, post("/v1/me/totp", &json!({"password": PASSWORD}))),
        (&desk, post("/v1/hotels", &contact)),
        (&desk, Request::put(format!("/v1/hotels/{}", hotel.id)).if_match("*").json(&contact)),
        (&desk, post(&format!("{booked}/undo"), &none)),
        (&desk, patch(&booked, &arrival)),
        (&desk, post("/v1/partner/invitations", &invitation)),
        (&desk, post("/v1/partner/api-keys", &key)),
        (&desk, patch(&member, &viewer)),
        (&admin, post(&format!("/v1/admin/hotels/{pending}/return"), &why)),
        (&admin, post(&format!("{addition}/take-down"), &why)),
        (&admin, post(&format!("{addition}/approve"), &none)),
    ]);
    for (caller, request) in &requests {
        caller.send(request.clone()).await.refuses(503, "engine.upgrading");
    }
    app.state.node().raise_versions().await;
    for (caller, request) in requests {
        let answer = caller.send(request).await;
        assert!(answer.status < 300, "{}", answer.body);
    }
    app.close().await;
}
