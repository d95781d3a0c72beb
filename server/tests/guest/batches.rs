//! Batches of holds and of bookings, bookings of a stay, and minimal replies.

use holdfast_server::client::Request;
use holdfast_testkit::nodes::until;
use http::HeaderName;
use serde_json::{Value, json};

use crate::guest::test_node::{Answer, Caller, Hotel, TestNode, booking};

const HOLDS: &str = "/v1/holds/batch";
const BOOKINGS: &str = "/v1/bookings/batch";

fn item(key: &str, body: &Value) -> Value {
    let mut item = body.clone();
    item["idempotency_key"] = json!(key);
    item
}

fn batch(path: &str, items: &[Value]) -> Request {
    Request::post(path).json(&json!({"items": items}))
}

fn minimal(request: Request) -> Request {
    request.header(HeaderName::from_static("prefer"), "return=minimal")
}

/// For each item its status, its code if it was refused, and whether it was replayed.
fn results(answer: &Answer) -> Vec<String> {
    assert_eq!(answer.status, 200, "{}", answer.body);
    let shown = |item: &Value| {
        let code = item["body"]["code"].as_str().map(|code| format!(" {code}"));
        let again = if item["replayed"] == true { " again" } else { "" };
        format!("{}{}{again}", item["status"], code.unwrap_or_default())
    };
    answer.body["items"].as_array().unwrap().iter().map(shown).collect()
}

fn fields(body: &Value) -> Vec<&str> {
    let mut names: Vec<_> = body.as_object().unwrap().keys().map(String::as_str).collect();
    names.sort_unstable();
    names
}

/// A request to book one room for the night of 20 January.
pub fn stay(hotel: &Hotel, token: &str) -> Value {
    let mut body = booking("", token);
    body.as_object_mut().unwrap().remove("hold_id");
    body["stay"] = hotel.hold("2027-01-20", "2027-01-21", 1);
    body
}

/// The held and the sold rooms of that night.
pub async fn taken(partner: &Caller, hotel: &Hotel) -> [u64; 2] {
    let path = format!("/v1/hotels/{}/inventory?from=2027-01-20&to=2027-01-21", hotel.id);
    let inventory = partner.get(&path).await.expect(200).body;
    ["held", "sold"].map(|name| inventory["items"][0][name].as_u64().unwrap())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_hold_of_a_batch_is_decided_alone_and_shares_its_key_with_the_single_route() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Three Rooms", (1, 3), |_| {}).await;
    let partner = app.partner("chain");
    let one = hotel.hold("2027-01-20", "2027-01-21", 1);
    let two = hotel.hold("2027-01-20", "2027-01-21", 2);
    let earlier = partner.post("/v1/holds", "earlier", &one).await.expect(201);
    let mut unknown = one.clone();
    unknown["colour"] = json!("red");
    let items = [
        item("a", &one),
        item("earlier", &one),
        item("unknown", &unknown),
        item("a", &one),
        item("a", &two),
        one.clone(),
        item("b", &one),
        item("late", &one),
    ];
    let answer = partner.send(batch("/v1/holds/batch?lang=th", &items)).await;
    let expected = [
        "201",
        "201 again",
        "422 field.unknown",
        "201 again",
        "422 idempotency.key_reused",
        "400 idempotency.missing",
        "201",
        "409 inventory.insufficient",
    ];
    assert_eq!(results(&answer), expected);
    let body = |position: usize| &answer.body["items"][position]["body"];
    assert_eq!((body(1), body(3)), (&earlier.body, body(0)));
    assert!(!body(7)["title"].as_str().unwrap().is_ascii(), "{}", body(7));
    assert_eq!(body(7)["trace_id"], answer.header("traceparent").unwrap()[3..35]);
    assert_eq!(taken(&partner, &hotel).await, [3, 0]);

    // Each new hold has its own record, which names the request.
    let admin = app.admin();
    let audit = async || admin.get("/v1/admin/audit?type=hold.created").await.body["items"].clone();
    until("the audit", async || audit().await[2].is_object()).await;
    let records = audit().await;
    let records = records.as_array().unwrap().iter();
    let of_batch: Vec<_> = records.filter(|it| it["trace_id"] == body(7)["trace_id"]).collect();
    assert_eq!(of_batch.len(), 2, "{of_batch:?}");
    for record in of_batch {
        assert_eq!([&record["role"], &record["door"]], ["partner", "post_holds_batch"]);
    }

    let again = partner.post("/v1/holds", "b", &one).await.expect(201);
    assert!(again.is_replayed());
    assert_eq!(&again.body, body(6));

    let short = partner.send(minimal(Request::post("/v1/holds").key("b").json(&one))).await;
    assert_eq!(short.header("preference-applied"), Some("return=minimal"));
    assert_eq!(fields(&short.body), ["expires_at", "id", "quote", "status"]);
    assert_eq!(short.body["quote"]["total"], again.body["quote"]["total"]);
    let in_batch = partner.send(minimal(batch(HOLDS, &[item("b", &one)]))).await;
    assert_eq!(in_batch.body["items"][0]["body"], short.body);
    partner.send(batch(HOLDS, &[])).await.refuses(422, "list.length");

    // More items than a guest may have in flight: only the quota of ten holds refuses some.
    let large = app.hotel("Large", (1, 100), |_| {}).await;
    let room = large.hold("2027-01-20", "2027-01-21", 1);
    let items: Vec<_> = (0..70).map(|number| item(&number.to_string(), &room)).collect();
    let found = results(&app.guest("ann").send(minimal(batch(HOLDS, &items))).await);
    assert_eq!(found[..10], ["201"; 10]);
    assert!(found[10..].iter().all(|it| it.ends_with("hold.quota_exceeded")), "{found:?}");

    // An agent's quota is exact within a batch, and the keys of others are not its own.
    app.state.set_agent_quota(65).await.unwrap();
    let agent = app.agent("ann");
    let found = results(&agent.send(minimal(batch(HOLDS, &items))).await);
    assert_eq!(found[..65], ["201"; 65]);
    assert_eq!(found[65..], ["429 hold.quota_exceeded"; 5]);
    let elsewhere = app.hotel("Elsewhere", (1, 1), |_| {}).await;
    let anothers = booking(&earlier.id(), "tok_ok");
    let items = [item("stay", &stay(&elsewhere, "tok_ok")), item("another's", &anothers)];
    let booked = agent.send(batch(BOOKINGS, &items)).await;
    assert_eq!(results(&booked), ["201", "404 hold.not_found"]);
    assert_eq!(booked.body["items"][0]["body"]["channel"], "agent");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stay_is_booked_once_under_one_key_and_a_declined_one_leaves_no_hold() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Ten Rooms", (1, 10), |_| {}).await;
    let partner = app.partner("chain");
    let guest = app.guest("ann");
    let hold = guest.holds("held", &hotel.hold("2027-01-20", "2027-01-21", 1)).await;
    let mut dear = stay(&hotel, "tok_ok");
    dear["expected_total"] = json!({"amount": 1, "currency": "THB"});
    let items = [
        item("declined", &stay(&hotel, "tok_declined")),
        item("stay", &stay(&hotel, "tok_ok")),
        item("dear", &dear),
        item("hold", &booking(&hold, "tok_ok")),
        item("lost", &stay(&hotel, "tok_lost")),
    ];
    let first = guest.send(batch(BOOKINGS, &items)).await;
    let expected =
        ["402 payment.declined", "201", "409 price.changed", "201", "504 payment.unknown"];
    assert_eq!(results(&first), expected);
    // Only the payment without an answer still has its hold.
    assert_eq!(taken(&partner, &hotel).await, [1, 2]);

    let second = guest.send(batch(BOOKINGS, &items)).await;
    let expected =
        ["402 payment.declined again", "201 again", "409 price.changed again", "201 again", "201"];
    assert_eq!(results(&second), expected);
    assert_eq!(taken(&partner, &hotel).await, [0, 3]);

    let again = guest.post("/v1/bookings", "stay", &stay(&hotel, "tok_ok")).await.expect(201);
    assert!(again.is_replayed());
    assert_eq!(again.body, first.body["items"][1]["body"]);
    for key in ["stay", "dear"] {
        let other = guest.post("/v1/bookings", key, &booking(&hold, "tok_ok")).await;
        other.refuses(422, "idempotency.key_reused");
    }

    let single = Request::post("/v1/bookings").key("single").json(&stay(&hotel, "tok_ok"));
    let single = guest.send(minimal(single)).await.expect(201);
    assert_eq!(fields(&single.body), ["id", "reference", "status", "total", "version"]);
    guest.get(single.header("location").unwrap()).await.expect(200);
    let declined = guest.post("/v1/bookings", "no", &stay(&hotel, "tok_declined")).await;
    declined.refuses(402, "payment.declined");
    assert_eq!(taken(&partner, &hotel).await, [0, 4]);
    app.close().await;
}
