//! The undoing of a check-in, a check-out and a no-show: its rooms and its money.

use holdfast_testkit::nodes::until;
use serde_json::{Value, json};

use crate::guest::cards::amount;
use crate::guest::test_node::{Caller, Hotel, TestNode, merged};
use crate::guest::walk_ins::walk_in;
use crate::guest::who_pays::{amounts, by_card, open_till};

/// The rooms that are sold on the first three nights.
async fn sold(desk: &Caller, hotel: &Hotel) -> Value {
    let path = format!("/v1/hotels/{}/inventory?from=2027-01-10&to=2027-01-12", hotel.id);
    let cells = desk.get(&path).await.expect(200).body;
    cells["items"].as_array().unwrap().iter().map(|cell| cell["sold"].clone()).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_step_of_the_desk_is_undone_with_its_rooms() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Hasty", (1, 2), |_| {}).await;
    let (guest, desk, none) = (app.guest("ann"), app.partner("chain"), json!({}));
    let path = guest.books("k", &hotel.hold("2027-01-10", "2027-01-13", 2)).await.location();
    let undo = format!("{path}/undo");
    desk.post_once(&undo, &none).await.refuses(409, "booking.state");
    app.wait(86_400);
    for (key, step, status, rooms) in [
        ("a", "no-show", "no_show", [2, 0, 0]),
        ("b", "undo", "confirmed", [2, 2, 2]),
        ("c", "check-in", "checked_in", [2, 2, 2]),
        ("d", "check-out", "checked_out", [2, 0, 0]),
        ("e", "undo", "checked_in", [2, 2, 2]),
        // A retry does not undo another step.
        ("e", "undo", "checked_in", [2, 2, 2]),
        ("f", "undo", "confirmed", [2, 2, 2]),
    ] {
        let moved = desk.post(&format!("{path}/{step}"), key, &none).await.expect(200);
        assert_eq!(moved.body["status"], status, "{key}");
        assert_eq!(sold(&desk, &hotel).await, json!(rooms), "{key}");
    }
    guest.post_once(&undo, &none).await.refuses(403, "auth.forbidden");
    app.partner("rival").post_once(&undo, &none).await.refuses(404, "booking.not_found");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_step_is_not_undone_while_one_of_its_nights_is_resold() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Full", (1, 1), |_| {}).await;
    let (guest, desk, none) = (app.guest("ann"), app.partner("chain"), json!({}));
    let path = guest.books("first", &hotel.hold("2027-01-10", "2027-01-13", 1)).await.location();
    desk.post_once(&format!("{path}/no-show"), &none).await.expect(200);
    let resold = guest.books("next", &hotel.hold("2027-01-12", "2027-01-13", 1)).await.location();
    let undo = format!("{path}/undo");
    let nights = desk.post_once(&undo, &none).await.refuses(409, "inventory.insufficient").nights();
    assert_eq!(nights, [("2027-01-12".to_owned(), "inventory.insufficient".to_owned())]);
    assert_eq!(sold(&desk, &hotel).await, json!([1, 0, 1]));
    guest.delete(&resold).await.expect(200);
    desk.post_once(&format!("{resold}/undo"), &none).await.refuses(409, "booking.state");
    desk.post_once(&undo, &none).await.expect(200);
    assert_eq!(sold(&desk, &hotel).await, json!([1, 1, 1]));
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_card_pays_again_what_an_undone_no_show_has_refunded() {
    let till = open_till().await;
    let id = by_card(&till, 10).await;
    till.report(&id, "no-show", &json!({"fee": 100_000})).await.expect(200);
    till.when(&id, "partly_refunded").await;
    let undone = till.report(&id, "undo", &json!({})).await.expect(200).body;
    assert!(undone["no_show"].is_null(), "{undone}");
    until("the stay is paid again", async || {
        till.app.wait(1);
        till.read(&id).await["payment"]["owed_by_guest"]["amount"] == 0
    })
    .await;
    let path =
        format!("/v1/hotels/{}/reports/summary?from=2027-01-10&to=2027-01-10", till.hotel.id);
    let earnings = till.app.partner("chain").get(&path).await.expect(200).body["earnings"].take();
    assert_eq!(amounts(&earnings, ["earned", "received", "refunded"]), [300_000, 500_000, 200_000]);
    assert_eq!(amounts(&earnings, ["no_show_fees", "waived_fees", "owed_to_guest"]), [0; 3]);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn forgiving_the_fee_of_a_no_show_does_not_forgive_the_stay_after_an_undo() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Kind", (1, 2), |_| {}).await;
    let desk = app.partner("chain");
    let stay = hotel.hold("2027-01-10", "2027-01-12", 1);
    let path = desk.books_with(&stay, &walk_in("Lek")).await.expect(201).location();
    let goodwill = merged(&amount(100_000), &json!({"reason": "The flight was cancelled."}));
    for (step, body, owed) in [
        ("payment/received", amount(100_000), 200_000),
        // This one is about the stay, and remains.
        ("payment/write-off", amount(10_000), 190_000),
        ("no-show", json!({}), 190_000),
        ("payment/write-off", amount(190_000), 0),
        ("refunds", goodwill, 0),
        ("payment/refunded", amount(100_000), 0),
        ("undo", json!({}), 290_000),
        ("check-in", json!({}), 290_000),
        ("check-out", json!({}), 290_000),
        ("payment/write-off", amount(90_000), 200_000),
        ("undo", json!({}), 200_000),
    ] {
        let booking = desk.post_once(&format!("{path}/{step}"), &body).await.expect(200).body;
        assert_eq!(amounts(&booking["payment"], ["owed_by_guest"]), [owed], "{step}");
    }
    app.close().await;
}
