//! Parties of several rooms: search, offers and holds agree on how to split a party and on the
//! price.

use serde_json::{Value, json};

use crate::guest::test_node::{Hotel, TestNode};

/// A hotel with rooms for 1,000.00 a night, or 600.00 for one adult.
async fn hotel(app: &TestNode) -> Hotel {
    let hotel = app.draft_hotel("Split", (1, 10), |_| {}).await;
    let kind = &hotel.kinds[0];
    let line = json!({
        "seq": 2, "room_type": kind.room_type, "rate_plan": kind.rate_plan,
        "from": "2027-01-10", "to": "2027-03-10", "price": 100_000,
        "occupancy_prices": [{"adults": 1, "price": 60_000}, {"adults": 2, "price": 100_000}],
    });
    app.ari(&kind.room_type, &line).await;
    let path = format!("/v1/hotels/{}", hotel.id);
    app.partner("chain").post(&format!("{path}/submit"), "submit", &json!({})).await.expect(200);
    let path = format!("/v1/admin/hotels/{}/approve", hotel.id);
    app.admin().post(&path, "approve", &json!({})).await.expect(200);
    hotel
}

const STAY: &str = "check_in=2027-01-20&check_out=2027-01-22";

/// The rooms of a reply as the lines of a hold.
fn lines(hotel: &Hotel, party: &Value) -> Vec<Value> {
    let rooms = party.as_array().unwrap().iter();
    let line = |room: &Value| {
        let mut line = room.clone();
        line["room_type_id"] = json!(hotel.kinds[0].room_type);
        line["rate_plan_id"] = json!(hotel.kinds[0].rate_plan);
        line
    };
    rooms.map(line).collect()
}

async fn found(app: &TestNode, hotel: &Hotel, party: &str) -> Option<(Value, Value)> {
    let path = format!("/v1/search?destination={}&{STAY}&{party}", hotel.id);
    let found = app.nobody().get(&path).await.expect(200).body;
    let offer = found["items"].get(0)?["offer"].clone();
    Some((offer["party"].clone(), offer["total"].clone()))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_party_can_be_held_as_search_splits_it_for_the_same_total() {
    let app = TestNode::open().await;
    let hotel = hotel(&app).await;
    for (at, (party, rooms, total)) in [
        ("rooms=2&adults=3", json!([[1, 2, []], [1, 1, []]]), 2 * 160_000),
        ("rooms=3&adults=4", json!([[1, 2, []], [2, 1, []]]), 2 * 220_000),
        ("rooms=2&adults=4", json!([[2, 2, []]]), 2 * 200_000),
        ("rooms=2&adults=3&children_ages=5", json!([[1, 2, []], [1, 1, [5]]]), 2 * 160_000),
        ("rooms=2&adults=2&children_ages=5,8", json!([[1, 1, [8]], [1, 1, [5]]]), 2 * 120_000),
        ("party=2&party=1-5", json!([[1, 2, []], [1, 1, [5]]]), 2 * 160_000),
        ("party=1-5&party=2", json!([[1, 2, []], [1, 1, [5]]]), 2 * 160_000),
        ("rooms=1&adults=2", json!([[1, 2, []]]), 2 * 100_000),
    ]
    .into_iter()
    .enumerate()
    {
        let rooms = rooms.as_array().unwrap().iter();
        let rooms = rooms
            .map(|room| json!({"quantity": room[0], "adults": room[1], "children_ages": room[2]}));
        let rooms = Value::Array(rooms.collect());
        let total = json!({"amount": total, "currency": "THB"});
        let in_search = found(&app, &hotel, party).await;
        assert_eq!(in_search, Some((rooms.clone(), total.clone())), "{party}");
        let path = format!("/v1/hotels/{}/offers?{STAY}&{party}", hotel.id);
        let offers = app.nobody().get(&path).await.expect(200).body;
        let offer = &offers["items"][0];
        assert_eq!((&offer["party"], &offer["quote"]["total"]), (&rooms, &total), "{party}");
        let path = format!("/v1/hotels/{}/explain?{STAY}&{party}", hotel.id);
        let explained = app.nobody().get(&path).await.expect(200).body;
        assert_eq!(explained["nearest"][0]["total"], total, "{party}");
        let mut lines = lines(&hotel, &rooms);
        for turned in [false, true] {
            if turned {
                lines.reverse();
            }
            let mut body = hotel.hold("2027-01-20", "2027-01-22", 1);
            body["lines"] = json!(lines);
            body["expected_total"] = total.clone();
            let guest = app.guest(&format!("{at}-{turned}"));
            let held = guest.post("/v1/holds", "hold", &body).await.expect(201);
            let quote = &held.body["quote"];
            for part in ["total", "room", "vat", "service_charge", "extras", "deposit"] {
                assert_eq!(quote[part], offer["quote"][part], "{part} of {party}");
            }
            guest.delete(&format!("/v1/holds/{}", held.id())).await;
        }
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_party_that_does_not_fit_is_not_found_and_offers_say_why() {
    let app = TestNode::open().await;
    let hotel = hotel(&app).await;
    // A room takes two adults at most.
    assert_eq!(found(&app, &hotel, "rooms=2&adults=5").await, None);
    let path = format!("/v1/hotels/{}/offers?{STAY}&rooms=2&adults=5", hotel.id);
    let offers = app.nobody().get(&path).await.expect(200).body;
    let offer = &offers["items"][0];
    assert_eq!(offer["state"], "closed");
    assert_eq!(offer["blockers"][0]["code"], "occupancy.too_many", "{offer}");
    assert!(offer.get("party").is_none());
    let path = format!("/v1/search?destination={}&{STAY}&party=2&adults=2", hotel.id);
    app.nobody().get(&path).await.refuses(422, "field.unexpected");
    app.close().await;
}
