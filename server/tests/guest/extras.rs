//! The booker's name, the names for the rooms and the time of arrival, which are personal data.

use holdfast_api_types::limits::ROOM_GUESTS_MAX;
use holdfast_engine::codec;
use serde_json::{Value, json};

use crate::guest::cards::GUEST;
use crate::guest::test_node::TestNode;

fn extras() -> Value {
    json!({"booker_name": "Malee Booker", "room_guests": ["", "Niran Sleeper"], "arrival_time": "21:45"})
}

fn extras_of(booking: &Value) -> Value {
    let names = ["booker_name", "room_guests", "arrival_time"].into_iter();
    names.filter_map(|name| Some((name, booking.get(name)?.clone()))).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn extras_stay_if_a_change_leaves_them_out_and_go_with_an_empty_value() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Named", (1, 9), |_| {}).await;
    let (ann, stay) = (app.guest("ann"), hotel.hold("2027-01-20", "2027-01-21", 2));
    let path = ann.books_with(&stay, &extras()).await.expect(201).location();
    for change in [
        json!({"check_out": "2027-01-22"}),
        json!({"guest": {"name": "Ann", "email": "ann@example.com"}, "requests": "A cot"}),
    ] {
        assert_eq!(extras_of(&ann.patch(&path, &change).await.expect(200).body), extras());
    }
    let names = |count: usize| json!({"room_guests": vec!["Niran"; count]});
    ann.patch(&path, &names(ROOM_GUESTS_MAX)).await.expect(200);
    ann.patch(&path, &names(ROOM_GUESTS_MAX + 1)).await.refuses(422, "list.too_long");
    ann.patch(&path, &json!({"arrival_time": "25:00"})).await.refuses(422, "field.time");
    let fewer = ann.patch(&path, &json!({"booker_name": "", "room_guests": []})).await.expect(200);
    assert_eq!(extras_of(&fewer.body), json!({"arrival_time": "21:45"}));
    assert_eq!([&fewer.body["guest"]["name"], &fewer.body["requests"]], ["Ann", "A cot"]);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn extras_are_sealed_exported_and_erased() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Sealed", (1, 9), |_| {}).await;
    let guest = app.register(GUEST).await.caller;
    app.verify(GUEST).await;
    let stay = hotel.hold("2027-01-10", "2027-01-11", 2);
    let booked = guest.books_with(&stay, &extras()).await.expect(201);
    let stored = app.state.reader().booking(booked.id().parse().unwrap()).unwrap();
    let stored = String::from_utf8_lossy(&codec::encode(&*stored)).into_owned();
    assert!(["Booker", "Sleeper", "21:45"].iter().all(|text| !stored.contains(text)));
    let export = guest.get("/v1/me/export").await.expect(200).body;
    assert_eq!(extras_of(&export["bookings"][0]), extras());

    // Tonight's stay is not refunded, so no money stays open.
    guest.delete(&booked.location()).await.expect(200);
    guest.delete("/v1/me").await.expect(204);
    assert_eq!(extras_of(&app.admin().get(&booked.location()).await.expect(200).body), json!({}));
    app.close().await;
}
