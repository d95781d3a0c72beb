//! The Rust client against a real node, with the example of its guide.

use futures_util::future::join_all;
use holdfast_sdk::{
    AvailabilityRequest, Booking, BookingRequest, Client, Error, ErrorKind, Guest, HoldRequest,
    Line, Payment, Request,
};
use holdfast_server::auth::Role;
use holdfast_testkit::hotel::Hotel;
use serde_json::json;

use crate::api::test_server::TestServer;

async fn book(url: &str, token: &str, hotel: &str, from: &str, to: &str) -> Result<Booking, Error> {
    let client = Client::builder([url]).token(token).build()?;

    let wanted = AvailabilityRequest::new(vec![hotel.to_owned()], from, to, 2);
    let hotels = client.availability(&wanted).await?;
    let offer = hotels[0].offer.as_ref().expect("the hotel has a room");

    let mut stay = HoldRequest::new(hotel, from, to, offer.lines());
    stay.expected_total = Some(offer.total.clone());
    let hold = client.hold(&stay).await?;

    let guest = Guest::new("Somchai Jaidee", "somchai@example.com");
    let booking = BookingRequest::for_hold(hold.id, guest, Payment::with_token("mock", "tok_ok"));
    client.book_with_key("order-1042", &booking).await
}

#[test]
fn the_example_of_the_guide_is_the_one_that_runs_here() {
    let guide = include_str!("../../../docs/guides/rust-client.md");
    let example = guide.split("```rust\n").nth(1).unwrap().split("```").next().unwrap();
    assert!(example.contains("async fn book") && include_str!("sdk.rs").contains(example));
}

#[tokio::test]
async fn the_client_holds_books_and_cancels_and_each_call_has_its_own_result() {
    let server = TestServer::open().await;
    let hotel = Hotel::open(&server.partner("owner"), &server.admin(), &[3], 12).await;
    let url = format!("http://{}", server.server.http());
    let token = server.token(Role::Partner, "owner");
    let night = |night: usize| hotel.night(night).to_string();
    let stay = |from: usize| {
        let line = Line::new(&hotel.room_types[0].id, &hotel.room_types[0].rate_plan, 2);
        HoldRequest::new(&hotel.id, night(from), night(from + 2), vec![line])
    };

    let booking = book(&url, &token, &hotel.id, &night(2), &night(4)).await.unwrap();
    let client = Client::builder([url]).token(token).minimal_replies(true).build().unwrap();
    let read = client.get_booking(&booking.id).await.unwrap();
    assert_eq!(read.status, "confirmed");
    assert_eq!(read.payment.unwrap().qr_payload, None);

    let contested = stay(5);
    let results = join_all((0..5).map(|_| client.hold(&contested))).await;
    let holds: Vec<_> = results.iter().flatten().collect();
    assert_eq!(holds.len(), 3, "{results:?}");
    for error in results.iter().filter_map(|result| result.as_ref().err()) {
        assert_eq!(error.kind(), ErrorKind::Refused);
        assert_eq!(error.code(), Some("inventory.insufficient"));
    }
    let extend = Request::post(format!("/v1/holds/{}/extend", holds[0].id));
    let extended = client.send(extend.json(&json!({"ttl_s": 900})).unwrap()).await.unwrap();
    assert_eq!(extended.status(), 200);
    client.release(&holds[0].id).await.unwrap();
    let read = client.get_hold(&holds[0].id).await.unwrap();
    assert_eq!(read.status, "released");

    let guest = Guest::new("Test Guest", "guest@test.invalid");
    let at_once = BookingRequest::for_stay(stay(8), guest, Payment::with_token("mock", "tok_ok"));
    let booking = client.book_with_key("at once", &at_once).await.unwrap();
    assert_eq!(client.book_with_key("at once", &at_once).await.unwrap().id, booking.id);
    let cancelled = client.cancel(&booking.id).await.unwrap();
    assert_eq!(cancelled.status, "cancelled");
    server.server.shutdown().await;
}
