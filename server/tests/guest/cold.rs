//! Answers and ended holds that have left memory: a guest notices it only in an export.

use holdfast_engine::command::{Cold, Sweep};
use holdfast_engine::ids::HoldId;
use holdfast_engine::{Command, Idempotency, Verb};
use serde_json::json;

use crate::guest::batches;
use crate::guest::test_node::{TestNode, booking};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cold_answer_is_repeated_and_a_cold_hold_is_read_and_revived() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Cold", (1, 9), |_| {}).await;
    let guest = app.guest("ann");
    let stay = hotel.hold("2027-01-20", "2027-01-21", 1);
    let first = guest.post("/v1/holds", "first", &stay).await.expect(201);
    let (hold, other) = (first.id(), guest.holds("other", &stay).await);
    let path = format!("/v1/holds/{hold}");
    app.wait(900);
    let node = app.state.node();
    let sweep = || Verb::Sweep(Sweep::default());
    node.submit(Command::plain(sweep()), None).await.unwrap();
    let expired = guest.get(&path).await.expect(200);
    // These requests leave an answer only under the key of their hold.
    let lost = batches::stay(&hotel, "tok_lost");
    guest.post("/v1/bookings", "lost", &lost).await.refuses(504, "payment.unknown");
    let mut dear = batches::stay(&hotel, "tok_ok");
    dear["expected_total"] = json!({"amount": 1, "currency": "THB"});
    guest.post("/v1/bookings", "dear", &dear).await.refuses(409, "price.changed");
    let exported = async || {
        let export = guest.get("/v1/me/export").await.expect(200).body;
        let is_listed = export["holds"].as_array().unwrap().iter().any(|it| it["id"] == hold);
        (is_listed, export["may_omit_ended_holds"].as_bool().unwrap())
    };
    assert_eq!(exported().await, (true, false));

    // Enough answers to complete a generation, whose file a snapshot waits for.
    let others = (0..80).map(|key| Command::keyed(Idempotency { key, fingerprint: 0 }, sweep()));
    let commands = others.chain([Command::plain(Verb::Cold(Cold::Keep(1)))]).collect();
    node.submit_many(commands).await.unwrap().await.unwrap();
    node.snapshots().take().await.unwrap();
    for id in [&hold, &other] {
        assert!(app.state.reader().hold(id.parse::<HoldId>().unwrap()).is_none());
    }
    assert_eq!(exported().await, (false, true));

    let again = guest.post("/v1/holds", "first", &stay).await.expect(201);
    assert!(again.is_replayed());
    assert_eq!(again.body, first.body);
    let longer = hotel.hold("2027-01-20", "2027-01-22", 1);
    guest.post("/v1/holds", "first", &longer).await.refuses(422, "idempotency.key_reused");
    assert_eq!(guest.get(&path).await.expect(200).body, expired.body);
    app.guest("bob").get(&path).await.expect(404);
    guest.post("/v1/bookings", "1", &booking(&other, "tok_ok")).await.refuses(410, "hold.expired");

    let reused = guest.post("/v1/bookings", "dear", &booking(&other, "tok_ok")).await;
    reused.refuses(422, "idempotency.key_reused");
    guest.post("/v1/bookings", "lost", &lost).await.expect(201);
    assert_eq!(batches::taken(&app.partner("chain"), &hotel).await, [0, 1]);

    let mut body = booking(&hold, "tok_ok");
    body["revive"] = true.into();
    body["expected_total"] = json!({"amount": 100_000_000, "currency": "THB"});
    guest.post("/v1/bookings", "2", &body).await.expect(201);
    guest.post("/v1/bookings", "3", &body).await.refuses(409, "hold.already_confirmed");
    app.close().await;
}
