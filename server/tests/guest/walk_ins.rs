//! Bookings that the desk makes: paid at the hotel, and without an e-mail address.

use holdfast_api_types::principal::Principal;
use holdfast_marketplace::privacy::Named;
use holdfast_marketplace::registry::Table;
use holdfast_testkit::nodes::until;
use serde_json::{Value, json};

use crate::guest::cards::{GUEST, amount, steps};
use crate::guest::test_node::TestNode;
use crate::guest::who_pays::{amounts, by_card, open_till};

pub fn walk_in(name: &str) -> Value {
    json!({"guest": {"name": name}, "payment": {"method": "at_hotel"}})
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_staff_book_without_a_payment_or_an_address() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Strict", (1, 20), |_| {}).await;
    let stay = hotel.hold("2027-01-20", "2027-01-21", 1);
    let unpaid = json!({"payment": {"method": "at_hotel"}});
    let unaddressed = json!({"guest": {"name": "Ann"}});
    for caller in [app.guest("ann"), app.agent("siam")] {
        caller.books_with(&stay, &unpaid).await.refuses(403, "auth.forbidden");
        caller.books_with(&stay, &unaddressed).await.refuses(422, "field.missing");
        let path = caller.books("k", &stay).await.location();
        caller.patch(&path, &unaddressed).await.refuses(422, "field.missing");
        app.admin().patch(&path, &unaddressed).await.refuses(422, "field.missing");
    }
    for staff in [app.partner("chain"), app.admin()] {
        let booked = staff.books_with(&stay, &walk_in("Ann")).await.expect(201).body;
        assert_eq!([&booked["status"], &booked["guest"]["email"]], ["confirmed", ""]);
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_walk_in_pays_no_deposit_pays_by_hand_and_gets_no_mail() {
    let mut till = open_till().await;
    till.set_deposit(2_500).await;
    let (desk, stay) = (till.app.partner("chain"), till.hotel.hold("2027-01-10", "2027-01-12", 1));
    let booked = desk.books_with(&stay, &walk_in("Ann")).await.expect(201);
    assert_eq!(amounts(&booked.body["balance"], ["due", "at_hotel"]), [0, 300_000]);
    assert_eq!(steps(&booked.body), "");
    let id = booked.id();
    till.report(&id, "check-in", &json!({})).await.expect(200);
    till.report(&id, "payment/received", &amount(100_000)).await.expect(200);
    let left = till.report(&id, "check-out", &json!({})).await.expect(200).body;
    assert_eq!(left["payment"]["status"], "due");
    until("the debt is listed", async || till.open_payments().await.len() == 1).await;
    till.report(&id, "payment/received", &amount(200_001)).await.refuses(422, "payment.amount");
    till.report(&id, "payment/received", &amount(200_000)).await.expect(200);
    let paid = desk.get(&booked.location()).await.expect(200).body;
    assert_eq!(amounts(&paid["payment"], ["captured", "owed_by_guest"]), [300_000, 0]);
    assert!(till.open_payments().await.is_empty());

    // The feed is mailed in order, and a mail to nobody would be a dead letter.
    by_card(&till, 20).await;
    till.smtp.mail(GUEST, 1).await;
    let registry = till.app.state.reader().registry();
    until("all is sent", async || registry.count(Table::Letters as u8) == 0).await;
    assert_eq!(registry.count(Table::DeadLetters as u8), 0);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_walk_in_is_erased_alone_once_the_stay_is_over_and_paid() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Forgetful", (1, 9), |_| {}).await;
    let (desk, stay) = (app.partner("chain"), hotel.hold("2027-01-10", "2027-01-11", 1));
    let ann = desk.books_with(&stay, &walk_in("Ann")).await.expect(201).location();
    let bob = desk.books_with(&stay, &walk_in("Bob")).await.expect(201).location();
    let addressed = desk.books("k", &stay).await.location();
    desk.delete(&format!("{addressed}/guest")).await.refuses(409, "booking.has_address");
    let guest = format!("{ann}/guest");
    desk.delete(&guest).await.refuses(409, "user.has_bookings");
    for step in ["check-in", "check-out"] {
        desk.post_once(&format!("{ann}/{step}"), &json!({})).await.expect(200);
    }
    desk.delete(&guest).await.refuses(409, "user.has_open_money");
    desk.post_once(&format!("{ann}/payment/received"), &amount(150_000)).await.expect(200);
    app.partner("rival").delete(&guest).await.refuses(404, "booking.not_found");
    desk.delete(&guest).await.expect(204);
    desk.delete(&guest).await.refuses(404, "user.not_found");

    let erased = desk.get(&ann).await.expect(200).body;
    assert!(erased["guest"].is_null() && erased["requests"].is_null(), "{erased}");
    assert_eq!(erased["total"]["amount"], 150_000);
    assert_eq!(desk.get(&bob).await.expect(200).body["guest"]["name"], "Bob");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_walk_in_that_got_an_address_loses_both_keys_with_it() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Late", (1, 9), |_| {}).await;
    let (desk, stay) = (app.partner("chain"), hotel.hold("2027-01-10", "2027-01-11", 1));
    let booked = desk.books_with(&stay, &walk_in("Ann")).await.expect(201);
    let addressed = json!({"guest": {"name": "Ann", "email": GUEST}});
    desk.patch(&booked.location(), &addressed).await.expect(200);
    let own = app.state.own_guest_of(booked.id().parse().unwrap());
    assert_eq!(app.state.reader().guest_key_ids(own).len(), 1);

    let operator = Principal::operator();
    assert!(
        Box::pin(app.state.privacy.erase(&operator, Named::Address(GUEST), true)).await.is_ok()
    );
    assert!(app.state.reader().guest_key_ids(own).is_empty());
    assert!(desk.get(&booked.location()).await.expect(200).body["guest"].is_null());
    app.close().await;
}
