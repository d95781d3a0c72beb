//! Archived bookings: they can be read as they were, but no longer changed or listed.

use holdfast_engine::command::Tick;
use holdfast_engine::ids::BookingId;
use holdfast_engine::{Command, Verb};
use holdfast_server::client::Request;
use http::Method;
use serde_json::{Value, json};

use crate::guest::test_node::{Answer, Caller, TestNode};

const HOUR_S: u64 = 3_600;
/// Most ticks until a finished booking must have left memory.
const TICKS_MAX: usize = 50;

/// Moves the clock on until a booking has left memory.
pub async fn wait_until_archived(app: &TestNode, hours: u64, booking: &str) {
    let id: BookingId = booking.parse().unwrap();
    app.wait(hours * HOUR_S);
    for _ in 0..TICKS_MAX {
        app.wait(1);
        // Add an entry: a tick that is due comes with it or before it.
        app.state.node().submit(Command::plain(Verb::Tick(Tick)), None).await.unwrap();
        if app.state.reader().booking(id).is_none() {
            return;
        }
    }
    panic!("{booking} is in memory still");
}

fn same(one: &Answer, other: &Answer) {
    assert_eq!(one.body, other.body);
    assert_eq!(one.header("etag"), other.header("etag"));
}

async fn listed(caller: &Caller, path: &str) -> Vec<String> {
    let page = caller.get(path).await.expect(200);
    let items = page.body["items"].as_array().unwrap().clone();
    items.iter().map(|item| item["id"].as_str().unwrap().to_owned()).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_archived_booking_can_be_read_but_not_changed() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Past", (1, 9), |_| {}).await;
    let (guest, desk, admin) = (app.guest("ann"), app.partner("chain"), app.admin());
    let stay = hotel.hold("2027-01-12", "2027-01-13", 1);
    let slept = guest.books("slept", &stay).await.id();
    // Cancelling tonight's stay costs all that was paid, so no refund holds it back.
    let gone = guest.books("gone", &hotel.hold("2027-01-10", "2027-01-11", 1)).await.id();
    let ahead = guest.books("ahead", &hotel.hold("2027-03-01", "2027-03-02", 1)).await.id();
    let at = |id: &str| format!("/v1/bookings/{id}");
    let cancelled = guest.delete(&at(&gone)).await.expect(200);
    let before = guest.get(&at(&slept)).await.expect(200);
    assert_eq!(before.body["guest"]["name"], "สมชาย ใจดี");

    wait_until_archived(&app, 36 * 24, &slept).await;
    for caller in [&guest, &desk, &admin] {
        same(&caller.get(&at(&slept)).await.expect(200), &before);
    }
    for stranger in [app.guest("bob"), app.partner("rival")] {
        stranger.get(&at(&slept)).await.refuses(404, "booking.not_found");
        stranger.delete(&at(&slept)).await.refuses(404, "booking.not_found");
    }
    let unknown = BookingId(7).to_string();
    guest.get(&at(&unknown)).await.refuses(404, "booking.not_found");
    assert_eq!(listed(&guest, "/v1/bookings").await, std::slice::from_ref(&ahead));
    assert_eq!(listed(&desk, &format!("/v1/hotels/{}/bookings", hotel.id)).await, [ahead]);

    guest.delete(&at(&slept)).await.refuses(409, "booking.state");
    let told = format!("{}?dry_run=true", at(&slept));
    guest.delete(&told).await.refuses(409, "booking.state");
    same(&guest.delete(&at(&gone)).await.expect(200), &cancelled);
    let patch =
        |tag: &str, body: &Value| Request::new(Method::PATCH, at(&slept)).json(body).if_match(tag);
    let longer = json!({"check_out": "2027-01-14"});
    guest.send(patch("*", &longer)).await.refuses(409, "booking.state");
    guest.send(patch("\"7\"", &longer)).await.refuses(412, "precondition.failed");
    for verb in ["check-in", "check-out", "no-show"] {
        let path = format!("{}/{verb}", at(&slept));
        desk.post(&path, verb, &json!({})).await.refuses(409, "booking.state");
    }
    same(&guest.get(&at(&slept)).await.expect(200), &before);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_key_keeps_its_answer_after_the_booking_is_archived() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Late", (1, 9), |_| {}).await;
    let (guest, desk) = (app.guest("ann"), app.partner("chain"));
    let id = guest.books("k", &hotel.hold("2027-01-10", "2027-01-11", 1)).await.id();
    let arrival = format!("/v1/bookings/{id}/check-in");
    // The hotel reports the arrival 31 days late, which is still allowed. It is 23:00 UTC, an
    // hour before the booking leaves memory.
    app.wait((31 * 24 + 20) * HOUR_S);
    let first = desk.post(&arrival, "in", &json!({})).await.expect(200);
    wait_until_archived(&app, 2, &id).await;
    let again = desk.post(&arrival, "in", &json!({})).await.expect(200);
    assert!(again.is_replayed());
    assert_eq!(again.body, first.body);
    desk.post(&arrival, "anew", &json!({})).await.refuses(409, "booking.state");
    app.close().await;
}
