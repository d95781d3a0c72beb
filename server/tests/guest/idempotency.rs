//! Idempotency keys: a repeated request gets the first answer, another request is refused, and
//! every POST needs a key.

use holdfast_server::client::Request;
use serde_json::{Value, json};

use crate::guest::test_node::{Answer, Caller, TestNode, booking};

/// Sends a request twice; the second answer must be the first one, marked as replayed.
async fn same_twice(caller: &Caller, path: &str, key: &str, body: &Value) -> Answer {
    let first = caller.post(path, key, body).await;
    assert!(!first.is_replayed(), "{}", first.body);
    let again = caller.post(path, key, body).await;
    assert_eq!(again.status, first.status, "{}", again.body);
    assert!(again.is_replayed(), "{path}: {}", again.body);
    let plain = |answer: &Answer| {
        let mut body = answer.body.clone();
        // Each request has its own trace.
        body.as_object_mut().unwrap().remove("trace_id");
        body
    };
    assert_eq!(plain(&again), plain(&first));
    first
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_post_answers_a_repetition_with_its_first_answer() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Keyed", (1, 5), |_| {}).await;
    let guest = app.guest("ann");
    let body = hotel.hold("2027-01-20", "2027-01-22", 1);
    let hold = same_twice(&guest, "/v1/holds", "k", &body).await.expect(201).id();

    let extend = format!("/v1/holds/{hold}/extend");
    app.wait(60);
    same_twice(&guest, &extend, "k", &json!({"ttl_s": 900})).await.expect(200);

    let declined = booking(&hold, "tok_declined");
    same_twice(&guest, "/v1/bookings", "no", &declined).await.refuses(402, "payment.declined");
    let good = booking(&hold, "tok_ok");
    let booked = same_twice(&guest, "/v1/bookings", "k", &good).await.expect(201);

    // The stored answer does not change with what has happened since.
    app.wait(3_600);
    let path = format!("/v1/bookings/{}", booked.id());
    guest.delete(&path).await.expect(200);
    let later = guest.post("/v1/bookings", "k", &good).await.expect(201);
    assert_eq!(later.body, booked.body);
    let later = guest.post("/v1/holds", "k", &body).await.expect(201);
    assert_eq!((later.id(), &later.body["status"]), (hold.clone(), &json!("active")));
    let later = guest.post(&extend, "k", &json!({"ttl_s": 900})).await.expect(200);
    assert_eq!(later.body["status"], "active");

    // A refusal that reached the log is an answer like any other.
    let other = booking(&hold, "tok_ok");
    let again = same_twice(&guest, "/v1/bookings", "late", &other).await;
    let again = again.refuses(409, "hold.already_confirmed");
    assert_eq!(again.body["booking_id"], booked.id());
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_key_means_one_request_of_one_caller_at_one_door() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Scoped", (1, 9), |_| {}).await;
    let guest = app.guest("ann");
    let body = hotel.hold("2027-01-20", "2027-01-22", 1);
    let hold = guest.holds("k", &body).await;
    let extend = format!("/v1/holds/{hold}/extend");
    app.wait(60);
    guest.post(&extend, "k", &json!({"ttl_s": 900})).await.expect(200);
    guest.post("/v1/bookings", "k", &booking(&hold, "tok_ok")).await.expect(201);

    let reused = "idempotency.key_reused";
    let other = hotel.hold("2027-01-20", "2027-01-22", 2);
    guest.post("/v1/holds", "k", &other).await.refuses(422, reused);
    guest.post(&extend, "k", &json!({"ttl_s": 899})).await.refuses(422, reused);
    let other = booking(&hold, "tok_declined");
    guest.post("/v1/bookings", "k", &other).await.refuses(422, reused);

    // Spaces, the order of fields and explicit defaults do not make another request.
    let text = format!(
        r#"{{ "lines": [{{"adults":2, "quantity":1, "children_ages":[], "rate_plan_id":"{}",
            "room_type_id":"{}"}}], "check_out":"2027-01-22", "check_in":"2027-01-20",
            "hotel_id":"{}", "ttl_s": null }}"#,
        hotel.kinds[0].rate_plan, hotel.kinds[0].room_type, hotel.id
    );
    let request = Request::post("/v1/holds").key("k").bytes("application/json", text);
    let same = guest.send(request).await.expect(201);
    assert!(same.is_replayed() && same.id() == hold);

    // Keys of different callers are independent.
    let bobs = app.guest("bob").post("/v1/holds", "k", &body).await.expect(201);
    assert!(!bobs.is_replayed() && bobs.id() != hold);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_post_needs_a_key() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Keyless", (1, 9), |_| {}).await;
    let guest = app.guest("ann");
    let body = hotel.hold("2027-01-20", "2027-01-22", 1);
    let hold = guest.holds("k", &body).await;
    for (path, body) in [
        ("/v1/holds".to_owned(), body),
        (format!("/v1/holds/{hold}/extend"), json!({})),
        ("/v1/bookings".to_owned(), booking(&hold, "tok_ok")),
    ] {
        let answer = guest.send(Request::post(&path).json(&body)).await;
        answer.refuses(400, "idempotency.missing");
    }
    app.close().await;
}

/// Sends variants of one request under one key; all but the first must be replays.
async fn all_the_same(caller: &Caller, path: &str, said: &[Value]) -> Answer {
    let first = caller.post(path, "said", &said[0]).await;
    assert!(first.status < 300 && !first.is_replayed(), "{path}: {}", first.body);
    for other in &said[1..] {
        let again = caller.post(path, "said", other).await;
        assert_eq!(again.status, first.status, "{other}: {}", again.body);
        assert!(again.is_replayed(), "{other}");
        assert_eq!(again.id(), first.id());
    }
    first
}

/// The body with one field replaced, or removed if `value` is null.
fn with(body: &Value, field: &str, value: Value) -> Value {
    let mut body = body.clone();
    match value {
        Value::Null => drop(body.as_object_mut().unwrap().remove(field)),
        value => body[field] = value,
    }
    body
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn equivalent_requests_get_the_same_answer_at_the_guests_doors() {
    let app = TestNode::open().await;
    let bands = json!([{"up_to_age": 17, "charge": "free", "counts_toward_capacity": false}]);
    let hotel = app.hotel("Worded", (2, 9), |body| body["age_bands"] = bands).await;
    let promo = json!({"code": "save", "discount": {"percent_bp": 1_000}});
    app.partner("chain").post("/v1/promo-codes", "p", &promo).await.expect(201);
    let guest = app.guest("ann");
    let line = |at: usize, quantity: u32, ages: Value| {
        let kind = &hotel.kinds[at];
        json!({
            "room_type_id": kind.room_type, "rate_plan_id": kind.rate_plan,
            "quantity": quantity, "adults": 1, "children_ages": ages,
        })
    };
    let mut plain = hotel.hold("2027-01-20", "2027-01-22", 1);
    plain["lines"] = json!([line(0, 2, json!([5, 8])), line(1, 1, json!([]))]);
    plain["promo_code"] = json!("SAVE");
    plain["client_reference"] = json!("trip");
    let split = [line(1, 1, json!([])), line(0, 1, json!([8, 5])), line(0, 1, json!([5, 8]))];
    let said = [
        plain.clone(),
        with(&plain, "ttl_s", json!(900)),
        with(&plain, "promo_code", json!("Save")),
        with(&plain, "client_reference", json!("trip ")),
        with(&plain, "lines", json!(split)),
    ];
    let hold = all_the_same(&guest, "/v1/holds", &said).await.id();
    for other in [with(&plain, "ttl_s", json!(899)), with(&plain, "promo_code", Value::Null)] {
        let refused = guest.post("/v1/holds", "said", &other).await;
        refused.refuses(422, "idempotency.key_reused");
    }

    app.wait(60);
    let extend = format!("/v1/holds/{hold}/extend");
    all_the_same(&guest, &extend, &[json!({}), json!({"ttl_s": 900}), json!({"ttl_s": null})])
        .await;

    let plain = with(&booking(&hold, "tok_ok"), "requests", Value::Null);
    let mut spaced = plain.clone();
    spaced["guest"]["name"] = json!(" สมชาย ใจดี ");
    spaced["guest"]["email"] = json!("somchai@example.com ");
    let said = [
        plain.clone(),
        spaced,
        with(&plain, "revive", json!(false)),
        with(&plain, "requests", json!("")),
    ];
    let booked = all_the_same(&guest, "/v1/bookings", &said).await.id();

    let path = format!("/v1/bookings/{booked}");
    let swap = |lines: Value| {
        let request = Request::new(http::Method::PATCH, &path).json(&json!({ "lines": lines }));
        guest.send(request.if_match("*").key("said"))
    };
    let lines = json!([line(0, 2, json!([5, 8])), line(1, 1, json!([3]))]);
    assert!(!swap(lines).await.expect(200).is_replayed());
    let lines =
        json!([line(1, 1, json!([3])), line(0, 1, json!([8, 5])), line(0, 1, json!([5, 8]))]);
    assert!(swap(lines).await.expect(200).is_replayed());

    // All rooms of the first type are held on this night, so a guest can wait for one.
    let mut wish = hotel.hold("2027-02-01", "2027-02-02", 9);
    app.partner("chain").holds("all", &wish).await;
    wish["lines"][0]["quantity"] = json!(1);
    let said = [wish.clone(), with(&wish, "ttl_s", json!(7_200))];
    all_the_same(&guest, "/v1/waitlist", &said).await;
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn equivalent_requests_get_the_same_answer_at_the_partners_doors() {
    let app = TestNode::open().await;
    let owner = app.partner("chain");
    let plain = json!({
        "name": {"th": "บ้าน", "en": "House"}, "province": "TH-83", "lat": 7.88, "lon": 98.39,
        "stars": 3, "amenities": ["pool", "wifi"],
    });
    let every_child = json!({"up_to_age": 17, "charge": "free", "counts_toward_capacity": true});
    let said = [
        plain.clone(),
        with(&plain, "province", json!("Phuket")),
        with(&plain, "name", json!({"th": "บ้าน ", "en": " House"})),
        with(&plain, "currency", json!("THB")),
        with(&plain, "zone", json!("asia/bangkok")),
        with(&plain, "age_bands", json!([every_child])),
        with(&plain, "amenities", json!(["wifi", "pool"])),
    ];
    let hotel = all_the_same(&owner, "/v1/hotels", &said).await.id();

    let plain = json!({
        "name": {"th": "ห้อง", "en": "Room"}, "max_adults": 2, "max_children": 1, "max_occupancy": 3,
    });
    let said = [plain.clone(), with(&plain, "name", json!({"th": "ห้อง", "en": "Room "}))];
    let path = format!("/v1/hotels/{hotel}/room-types");
    let room_type = all_the_same(&owner, &path, &said).await.id();
    let other = owner.post(&path, "other", &plain).await.expect(201).id();

    let plain = json!({"name": {"th": "ราคา", "en": "Rate"}, "tax_inclusive": true});
    let said = [
        plain.clone(),
        with(&plain, "meal_plan", json!("room_only")),
        with(&plain, "cancellation", json!([])),
        with(&plain, "deposit", json!({"percent_bp": 10_000})),
        with(&plain, "name", json!({"th": " ราคา", "en": "Rate"})),
    ];
    let path = format!("/v1/room-types/{room_type}/rate-plans");
    all_the_same(&owner, &path, &said).await;

    let line = |room_type: &str| json!({"room_type_id": room_type, "rooms": 1});
    let plain = json!({
        "name": "Wedding", "from": "2027-01-20", "to": "2027-01-22", "status": "tentative",
        "lines": [line(&room_type), line(&other)],
    });
    let said = [
        plain.clone(),
        with(&plain, "name", json!("Wedding ")),
        with(&plain, "lines", json!([line(&other), line(&room_type)])),
    ];
    all_the_same(&owner, &format!("/v1/hotels/{hotel}/blocks"), &said).await;

    let plain = json!({"code": "save", "discount": {"percent_bp": 1_000}});
    for (at, body) in [
        plain.clone(),
        with(&plain, "code", json!("SAVE")),
        with(&plain, "min_nights", json!(1)),
        with(&plain, "currency", json!("THB")),
    ]
    .iter()
    .enumerate()
    {
        let answer = owner.post("/v1/promo-codes", "said", body).await.expect(201);
        assert_eq!(answer.is_replayed(), at > 0, "{body}");
    }
    app.close().await;
}
