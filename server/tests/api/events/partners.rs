//! Which events a partner gets, page by page and by waiting.

use holdfast_marketplace::events::Access;
use holdfast_marketplace::events::view::EventView;
use holdfast_marketplace::limits::POLLS_PER_PARTNER_MAX;
use holdfast_server::client::{Client, Limits, Request};
use holdfast_snapshot::feed::frames;
use holdfast_testkit::described::{Seen, check};
use holdfast_testkit::hotel::Hotel;
use serde_json::{Value, json};
use tokio::task::JoinSet;

use super::{BEYOND_THE_LOG, after, done, events, gauge, types, write};
use crate::api::test_server::{Dir, create, hotel_body, key, problem};
use crate::api::watched::{Watched, hold};

async fn refused(client: &Client, query: &str, status: u16, code: &str) {
    problem(
        &client.send(&Request::get(format!("/v1/events?{query}"))).await.unwrap(),
        status,
        code,
    );
}

#[tokio::test]
async fn a_partner_reads_each_of_its_own_events_once_and_no_others() {
    let dir = Dir::new();
    let node = Watched::start(&dir, "");
    let (hotel, partner) = (node.hotel(5).await, node.client("partner"));
    let start = after(&events(&partner, "").await);
    let [rival, admin] =
        ["partner", "admin"].map(|it| node.server.client(it, "b", Limits::default()));
    let theirs = Hotel::open(&rival, &admin, &[1], 2).await;
    let booking = hotel.book(&node.client("guest"), "one", 0).await;
    done(&partner, Request::delete(format!("/v1/bookings/{booking}"))).await;
    write(&partner, &hotel, [1, 2], &[json!({"allotment": 7})]).await;
    let second = create(&partner, "/v1/hotels", &hotel_body()).await;

    // The steps of the payment come whenever the provider has answered.
    let only = "type=hold.*,booking.*,inventory.*,hotel.*";
    let all = events(&partner, &format!("{start}&{only}")).await;
    let stay = ["hold.created", "booking.confirmed", "booking.cancelled"];
    assert_eq!(types(&all), [&stay[..], &["inventory.changed", "hotel.added"]].concat());
    assert_eq!(
        [&all["items"][2]["data"]["id"], &all["items"][2]["hotel_id"]],
        [&booking, &hotel.id]
    );
    let (from, to) = (hotel.night(1), hotel.night(2));
    let edit = json!({"from": from, "to": to, "field": "allotment", "before": 5, "after": 7});
    assert_eq!(all["items"][3]["data"]["edits"], json!([edit]));
    let mut query = start.clone();
    for (at, item) in all["items"].as_array().unwrap().iter().enumerate() {
        let page = events(&partner, &format!("{query}&{only}&limit=1")).await;
        assert_eq!((&page["items"], &page["has_more"]), (&json!([item]), &json!(at < 4)));
        query = after(&page);
    }
    assert_eq!(events(&partner, &format!("{query}&{only}&wait_s=1")).await["items"], json!([]));
    assert_eq!(types(&events(&partner, "type=booking.*,hold.created").await), stay);
    assert_eq!(types(&events(&partner, &format!("hotel={second}")).await), ["hotel.added"]);

    refused(&partner, &format!("hotel={}", theirs.id), 404, "hotel.not_found").await;
    refused(&partner, "type=api_key.changed", 422, "word.unknown").await;
    refused(&partner, "wait_s=31", 422, "field.range").await;
    refused(&partner, "after=0.7", 422, "field.invalid").await;
    refused(&partner, &format!("after={BEYOND_THE_LOG}"), 410, "events.gone").await;
}

#[tokio::test]
async fn an_api_key_reads_only_the_events_of_its_scopes() {
    let dir = Dir::new();
    let node = Watched::start(&dir, "");
    let (hotel, partner) = (node.hotel(5).await, node.client("partner"));
    done(&partner, hold(&hotel, 1)).await;
    let with = async |scope: &str| {
        let request = Request::post("/v1/partner/api-keys").key(key());
        let made = done(&partner, request.json(&json!({"name": "PMS", "scopes": [scope]}))).await;
        partner.with_token(made["key"].as_str().unwrap()).unwrap()
    };
    let (held, written) = ("hold.created", "inventory.changed");
    for (scope, own, other) in [("ari:read", written, held), ("bookings:read", held, written)] {
        let system = with(scope).await;
        let page = events(&system, "").await;
        assert_eq!(
            ["hotel.added", own, other].map(|it| types(&page).contains(&it)),
            [true, true, false]
        );
        refused(&system, &format!("type={own},{other}"), 403, "auth.forbidden").await;
    }
    events(&with("bookings:read").await, "type=payment.*").await;
    refused(&with("ari:read").await, "type=payment.*", 403, "auth.forbidden").await;
    refused(&with("ari:write").await, "", 403, "auth.forbidden").await;
}

#[tokio::test]
async fn long_polls_wait_beside_other_reads_for_their_event_or_the_nodes_stop() {
    let dir = Dir::new();
    let node = Watched::start(&dir, "");
    let (hotel, partner) = (node.hotel(5).await, node.client("partner"));
    let polls = async |query: &'static str, count| -> JoinSet<Value> {
        let clients = std::iter::repeat_n(node.client("partner"), count);
        let polls = clients.map(|client| async move { events(&client, query).await }).collect();
        gauge(&node, "event_polls", count).await;
        polls
    };
    let waiting = polls("wait_s=30&type=hold.*", POLLS_PER_PARTNER_MAX).await;
    refused(&partner, "wait_s=30&type=hold.*", 429, "events.too_many").await;
    write(&partner, &hotel, [0, 0], &[json!({"allotment": 7})]).await;
    assert_eq!(types(&events(&partner, "wait_s=30").await).last(), Some(&"inventory.changed"));
    done(&partner, hold(&hotel, 1)).await;
    for page in waiting.join_all().await {
        assert_eq!(types(&page), ["hold.created"]);
    }
    let waiting = polls("wait_s=30&type=booking.*", 1).await;
    assert_eq!(node.server.stop(), Some(0));
    assert_eq!(waiting.join_all().await[0]["items"], json!([]));
}

#[test]
fn every_type_of_event_is_described_documented_and_free_of_personal_data() {
    let samples = include_str!("../../../../snapshot/tests/fixtures/changes.hex");
    let documented = include_str!("../../../../docs/guides/events.md");
    let mut items = Vec::new();
    for (name, hex) in samples.lines().skip(1).filter_map(|line| line.split_once(' ')) {
        let byte = |at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap();
        let bytes: Vec<u8> = (0..hex.len()).step_by(2).map(byte).collect();
        let change = frames(&bytes).next().unwrap().unwrap().change().unwrap();
        let event = EventView::of(&change);
        assert_eq!(event.is_some(), Access::of(change.what.kind()).is_some(), "{name}");
        assert_eq!(event.is_some(), documented.contains(&format!("`{name}`")), "{name}");
        items.extend(event);
    }
    assert!(items.len() > 30);
    let page = json!({"items": items, "next_after": BEYOND_THE_LOG, "has_more": false}).to_string();
    for word in
        ["guest\":", "owner", "name", "_reference", "intent", "reason", "children", "usr_", "ptn_"]
    {
        assert!(!page.contains(word), "{word}");
    }
    let (headers, body) = (vec![("content-type", "application/json")], page.as_bytes());
    check(&Seen { method: "GET", target: "/v1/events", asked: None, status: 200, headers, body });
}
