//! What works, and what has to wait, while the log of a cluster still has the first rules.

use holdfast_server::client::Request;
use holdfast_testkit::receiver::Receiver;
use serde_json::json;

use crate::guest::cards::amount;
use crate::guest::test_node::TestNode;
use crate::guest::who_pays::{amounts, cancel};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn under_the_first_rules_a_guest_cancels_and_what_needs_the_second_waits_for_them() {
    let app = TestNode::open_upgrading().await;
    let hotel = app.hotel("Patient", (1, 9), |_| {}).await;
    assert!(!app.state.reader().knows_who_pays());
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
