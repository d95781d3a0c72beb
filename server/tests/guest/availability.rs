//! The availability of hotels that the caller names.

use holdfast_api_types::limits::AVAILABILITY_HOTELS_MAX;
use holdfast_server::client::Request;
use serde_json::{Value, json};

use crate::guest::test_node::{Answer, Caller, TestNode};

const PATH: &str = "/v1/availability";
const STAY: &str = "check_in=2027-01-20&check_out=2027-01-22";
const UNKNOWN: &str = "htl_00000000000000000000000000";

fn question(ids: &[&str], more: &Value) -> Request {
    let mut body = json!({"hotel_ids": ids, "check_in": "2027-01-20", "check_out": "2027-01-22"});
    for (name, value) in more.as_object().unwrap() {
        body[name] = value.clone();
    }
    Request::post(PATH).json(&body)
}

async fn ask(caller: &Caller, ids: &[&str], more: &Value) -> Answer {
    caller.send(question(ids, more)).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn named_hotels_have_the_offers_of_a_search_in_the_order_asked_and_within_bounds() {
    let app = TestNode::open().await;
    let large = app.hotel("Large", (2, 5), |_| {}).await;
    let small = app.hotel("Small", (1, 1), |_| {}).await;
    let draft = app.draft_hotel("Draft", (1, 5), |_| {}).await;
    let nobody = app.nobody();
    let ids = [small.id.as_str(), UNKNOWN, large.id.as_str(), draft.id.as_str(), small.id.as_str()];
    for (party, query, offered) in [
        (json!({"adults": 2}), "adults=2", 3),
        (json!({"adults": 3}), "adults=3", 0),
        (
            json!({"rooms": 2, "adults": 3, "children_ages": [5, 8]}),
            "rooms=2&adults=3&children_ages=5,8",
            1,
        ),
    ] {
        let answer = ask(&nobody, &ids, &party).await.expect(200).body;
        let found = nobody.get(&format!("/v1/search?destination=prv_83&{STAY}&{query}")).await;
        let found = found.expect(200).body;
        let expected = ids.map(|id| {
            let item = found["items"].as_array().unwrap().iter().find(|it| it["hotel"]["id"] == id);
            json!({"hotel_id": id, "offer": item.map(|it| &it["offer"])})
        });
        assert_eq!(answer, json!({"items": expected}), "{query}");
        assert_eq!(expected.iter().filter(|it| !it["offer"].is_null()).count(), offered, "{query}");
    }

    // The offer is the hotel's cheapest, and it goes with the last room.
    let usual = json!({});
    let answer = ask(&nobody, &[large.id.as_str()], &usual).await.expect(200).body;
    let offers = nobody.get(&format!("/v1/hotels/{}/offers?{STAY}", large.id)).await.body;
    assert_eq!(answer["items"][0]["offer"]["total"], offers["items"][0]["quote"]["total"]);
    app.guest("ann").holds("last", &small.hold("2027-01-21", "2027-01-22", 1)).await;
    // Not even its owner gets an offer of a draft.
    let gone = [small.id.as_str(), draft.id.as_str()];
    let answer = ask(&app.partner("chain"), &gone, &usual).await.expect(200).body;
    assert_eq!(answer["items"], json!(gone.map(|id| json!({"hotel_id": id, "offer": null}))));

    let many = vec![large.id.as_str(); AVAILABILITY_HOTELS_MAX + 1];
    let answer = ask(&nobody, &many[1..], &usual).await.expect(200).body;
    assert_eq!(answer["items"].as_array().unwrap().len(), AVAILABILITY_HOTELS_MAX);
    for (more, code, pointer) in [
        (json!({"hotel_ids": many}), "list.length", "/hotel_ids"),
        (json!({"hotel_ids": []}), "list.length", "/hotel_ids"),
        (json!({"hotel_ids": [UNKNOWN, "phuket"]}), "field.invalid", "/hotel_ids/1"),
        (json!({"check_in": "2027-02-30"}), "date.invalid", "/check_in"),
        (json!({"rooms": 0}), "field.range", "/rooms"),
        (json!({"rooms": 2, "adults": 1}), "occupancy.too_few", "/adults"),
        (json!({"children_ages": [17, 18]}), "field.range", "/children_ages/1"),
    ] {
        let refused = ask(&nobody, &ids, &more).await.refuses(422, code);
        assert_eq!(refused.body["errors"][0]["pointer"], pointer);
    }
    app.wait(2 * 86_400);
    let past = json!({"check_in": "2027-01-10", "check_out": "2027-01-11"});
    ask(&nobody, &ids, &past).await.refuses(422, "stay.in_past");
    ask(&app.bearer("a.b.c"), &ids, &usual).await.refuses(401, "auth.invalid");
    let ahead = question(&ids, &usual).header(holdfast_http::middleware::ENGINE_READ, "soon");
    nobody.send(ahead).await.refuses(400, "engine.read");
    app.close().await;
}
