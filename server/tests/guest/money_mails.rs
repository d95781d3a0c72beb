//! What guests and hotels are told about money, by mail and by event, and what they are spared.

use holdfast_engine::booking::ledger::{Kind, State};
use holdfast_engine::money::Amount;
use holdfast_marketplace::payments::Reported;
use holdfast_marketplace::payments::provider_reports::reported;
use holdfast_marketplace::registry::Table;
use holdfast_server::client::Request;
use holdfast_testkit::nodes::until;
use holdfast_testkit::receiver::Receiver;
use http::Method;
use serde_json::{Value, json};

use crate::guest::cards::{GUEST, Till, amount, steps};
use crate::guest::mail::add_owner;

const OWNER: &str = "owner@example.com";
const LAST: &str = "last@example.com";

/// The hotel has an owner, whose first mail is the invitation.
async fn open() -> Till {
    let mut till = Till::open(json!({})).await;
    add_owner(&till.app, &mut till.smtp, OWNER).await;
    till
}

/// Books two nights for 3,000, and waits for both mails about that.
async fn book(till: &mut Till, day: u8, token: &str) -> String {
    let order = till.order(day, json!({"method": "mock", "token": token})).await;
    let id = till.send(&order).await.expect(201).id();
    mail(till, GUEST, "Booking confirmed").await;
    mail(till, OWNER, "New booking").await;
    id
}

/// The texts of all mails to an address, with plain spaces and without the currency.
fn texts(till: &mut Till, to: &str) -> Vec<String> {
    let plain =
        |mail: &Value| mail["text"].as_str().unwrap().replace('\r', "").replace("THB\u{a0}", "");
    till.smtp.with("to", to).iter().map(plain).collect()
}

/// Waits for the first mail whose subject begins like this.
async fn mail(till: &mut Till, to: &str, subject: &str) -> String {
    let mut found = None;
    until(subject, async || {
        found = texts(till, to).into_iter().find(|text| text.starts_with(subject));
        found.is_some()
    })
    .await;
    found.unwrap()
}

/// Waits until all that has happened is mailed. Returns the beginnings of the guest's subjects and
/// of the owner's, sorted. The owner's invitation and mails about new bookings are left out.
async fn subjects(till: &mut Till) -> [Vec<String>; 2] {
    // The feed is mailed in order.
    let mut order = till.order(28, json!({"method": "mock", "token": "tok_ok"})).await;
    order["guest"]["email"] = json!(LAST);
    till.send(&order).await.expect(201);
    till.smtp.mail(LAST, 1).await;
    let registry = till.app.state.reader().registry();
    until("all is sent", async || registry.count(Table::Letters as u8) == 0).await;
    // It prints in order, so all mails have been read after this.
    till.smtp.set("up").await;
    [(GUEST, 0), (OWNER, 1)].map(|(to, skipped)| {
        let texts = texts(till, to);
        let subjects = texts.iter().skip(skipped).map(|text| text.split(':').next().unwrap());
        // The owner may have joined before the approval was read from the feed.
        let subjects = subjects.filter(|it| *it != "Hotel approved");
        let mut subjects: Vec<_> =
            subjects.filter(|it| *it != "New booking").map(str::to_owned).collect();
        subjects.sort();
        subjects
    })
}

#[track_caller]
fn says(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "{part} is not in {text}");
    }
}

async fn events(till: &Till, types: &str) -> Vec<Value> {
    let page = till.app.partner("chain").get(&format!("/v1/events?type={types}")).await;
    let items = page.expect(200).body["items"].take();
    items.as_array().unwrap().iter().map(|item| item["data"].clone()).collect()
}

/// The provider reports this about 500 of the booking's capture.
async fn provider_reports(till: &Till, id: &str, kind: Kind, state: State) {
    let payment = till.read(id).await["payment"]["reference"].as_str().unwrap().to_owned();
    let report = Reported { reference: "report".into(), payment, amount: Amount(50_000), state };
    Box::pin(reported(&till.app.state.app, id.parse().unwrap(), kind, &report)).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_hotels_change_and_cancellation_say_who_and_why_and_their_refunds_need_no_mail() {
    let mut till = open().await;
    let id = book(&mut till, 11, "tok_ok").await;
    till.when(&id, "captured").await;
    let hotel = till.app.partner("chain");
    let change = json!({"check_out": "2027-01-12", "reason": "Overbooked"});
    let change =
        Request::new(Method::PATCH, format!("/v1/bookings/{id}")).if_match("*").json(&change);
    hotel.send(change).await.expect(200);
    let changed = mail(&mut till, GUEST, "Booking changed").await;
    says(&changed, &["Asked for by: the hotel\n  Reason: Overbooked", "Paid: 3,000.00"]);
    mail(&mut till, OWNER, "Booking changed").await;
    till.when(&id, "partly_refunded").await;

    hotel.delete(&format!("/v1/bookings/{id}?reason=Flood")).await.expect(200);
    let cancelled = mail(&mut till, GUEST, "Booking cancelled").await;
    says(&cancelled, &["Asked for by: the hotel\n  Reason: Flood\n  Fee: 0.00"]);
    let is_under_way =
        cancelled.contains("Refunded: 1,500.00\n  Being refunded to the card: 1,500.00");
    assert!(is_under_way || cancelled.contains("Refunded: 3,000.00"), "{cancelled}");
    till.when(&id, "refunded").await;
    let told = events(&till, "booking.*").await;
    let initiators: Vec<_> = told.iter().map(|it| it["initiated_by"].as_str()).collect();
    assert_eq!(initiators, [None, Some("hotel"), Some("hotel")]);
    let [guest, owner] = subjects(&mut till).await;
    assert_eq!(guest, ["Booking cancelled", "Booking changed", "Booking confirmed"]);
    assert_eq!(owner, ["Booking cancelled", "Booking changed"]);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_partial_capture_a_declined_charge_and_each_entry_by_hand_are_told_once() {
    let mut till = open().await;
    let id = book(&mut till, 20, "tok_partial").await;
    till.when(&id, "failed").await;
    let open = ["Paid: 1,500.00", "Due now, to the hotel: 1,500.00"];
    says(&mail(&mut till, GUEST, "Payment failed").await, &open);
    let declined = mail(&mut till, OWNER, "Payment failed").await;
    says(&declined, &open);
    says(&declined, &["Please collect"]);
    until("it is listed", async || till.open_payments().await.len() == 1).await;
    let row = till.open_payments().await.remove(0);
    assert!(row["booking_id"] == *id && row["due"]["amount"] == 150_000, "{row}");

    till.report(&id, "payment/received", &amount(100_000)).await.expect(200);
    let why = json!({"reason": "Wrong booking"});
    till.report(&id, "payment/steps/2/reverse", &why).await.expect(200);
    let reversed = mail(&mut till, GUEST, "Entry corrected").await;
    says(&reversed, &["Amount: 1,000.00", "taken back: Payment received", "Reason: Wrong booking"]);
    says(&reversed, &open);
    mail(&mut till, OWNER, "Entry corrected").await;
    till.report(&id, "payment/write-off", &json!({"amount": 150_000})).await.expect(200);
    says(&mail(&mut till, GUEST, "Amount written off").await, &["Written off: 1,500.00"]);

    let told = events(&till, "payment.*").await;
    let words = told.iter().map(|it| {
        assert_eq!(it["booking_id"], *id);
        format!("{} {} {} {}", it["number"], it["kind"], it["result"], it["amount"]["amount"])
    });
    let all = "0 capture done 150000, 1 charge pending 150000, 1 charge failed 150000, \
               2 charge done 100000, 3 reversal done 100000, 4 write_off done 150000";
    assert_eq!(words.collect::<Vec<_>>().join(", ").replace('"', ""), all);
    assert!(told[3]["by_hand"] == true && told[4]["reverses"] == 2);
    let [guest, owner] = subjects(&mut till).await;
    let all = "Amount written off, Booking confirmed, Entry corrected, Payment failed, \
               Payment received, Payment received";
    assert_eq!(guest.join(", "), all);
    assert_eq!(owner, ["Entry corrected", "Payment failed"]);
    for text in texts(&mut till, GUEST) {
        assert!(!text.lines().any(|it| it.contains("Paid") && it.contains("3,000")), "{text}");
    }
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn goodwill_is_one_mail_and_the_hotel_learns_what_it_has_to_return_itself() {
    let mut till = open().await;
    till.set_deposit(5_000).await;
    let id = book(&mut till, 20, "tok_ok").await;
    till.when(&id, "captured").await;
    let goodwill = json!({"amount": 50_000, "reason": "Building work"});
    till.report(&id, "refunds", &goodwill).await.expect(200);
    let told = mail(&mut till, GUEST, "Refund as goodwill").await;
    says(&told, &["Amount: 500.00", "Reason: Building work", "To pay at the hotel: 1,500.00"]);
    till.when(&id, "partly_refunded").await;
    let registry = till.app.state.reader().registry();
    until("all is sent", async || registry.count(Table::Letters as u8) == 0).await;
    till.report(&id, "payment/received", &amount(150_000)).await.expect(200);

    // The card gets the rest of its part, and the mails know that before it has.
    till.cancel(&id).await;
    let by_hand = "To be refunded by the hotel: 1,500.00";
    says(&mail(&mut till, GUEST, "Booking cancelled").await, &[by_hand]);
    says(&mail(&mut till, OWNER, "Booking cancelled").await, &[by_hand, "Please return"]);
    till.when(&id, "to_refund").await;
    till.report(&id, "payment/refunded", &amount(150_000)).await.expect(200);
    let returned = mail(&mut till, GUEST, "Refund made").await;
    says(&returned, &["Amount: 1,500.00", "Refunded: 3,000.00"]);
    let [guest, owner] = subjects(&mut till).await;
    let all =
        "Booking cancelled, Booking confirmed, Payment received, Refund as goodwill, Refund made";
    assert_eq!(guest.join(", "), all);
    assert_eq!(owner, ["Booking cancelled"]);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn the_balance_after_a_deposit_is_told_when_it_is_charged() {
    let mut till = open().await;
    till.set_deposit(2_500).await;
    let settings = format!("/v1/hotels/{}/payment-settings", till.hotel.id);
    till.put(&settings, &json!({"balance_days": 9})).await.expect(200);
    let id = book(&mut till, 20, "tok_ok").await;
    let confirmed = mail(&mut till, GUEST, "Booking confirmed").await;
    says(&confirmed, &["To be charged on Mon 11 January 2027: 2,250.00"]);
    till.when(&id, "captured").await;
    till.app.wait(15 * 3_600);
    let charged = mail(&mut till, GUEST, "Payment received").await;
    says(&charged, &["Amount: 2,250.00", "Paid: 3,000.00"]);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_change_during_the_stay_is_mailed_with_its_charge_and_a_check_in_is_not() {
    let mut till = open().await;
    let id = book(&mut till, 10, "tok_ok").await;
    till.when(&id, "captured").await;
    till.report(&id, "check-in", &json!({})).await.expect(200);
    till.leave_on(&id, 13).await;
    let changed = mail(&mut till, GUEST, "Booking changed").await;
    let is_under_way = changed.contains("Paid: 3,000.00\n  Being charged to the card: 1,500.00");
    assert!(is_under_way || changed.contains("Paid: 4,500.00"), "{changed}");
    till.when(&id, "captured").await;
    let [guest, _] = subjects(&mut till).await;
    assert_eq!(guest, ["Booking changed", "Booking confirmed"]);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_no_show_is_mailed_with_its_fee_and_reason() {
    let mut till = open().await;
    till.set_deposit(0).await;
    let id = book(&mut till, 10, "tok_ok").await;
    assert!(!mail(&mut till, GUEST, "Booking confirmed").await.contains("Paid"));
    till.report(&id, "no-show", &json!({"fee": 100_000, "reason": "No call"})).await.expect(200);
    let told = mail(&mut till, GUEST, "No-show").await;
    says(&told, &["Reason: No call\n  Fee: 1,000.00\n  Waived: 2,000.00"]);
    assert_eq!(steps(&till.when(&id, "captured").await), "charge done 100000");
    let [guest, owner] = subjects(&mut till).await;
    assert_eq!(guest, ["Booking confirmed", "No-show"]);
    assert_eq!(owner, ["No-show"]);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_dispute_is_mailed_to_both_and_reaches_only_the_webhook_that_names_payments() {
    let mut till = open().await;
    let (mut payments, mut bookings) = (Receiver::start().await, Receiver::start().await);
    for (url, family) in [(&payments.url, "payment.*"), (&bookings.url, "booking.*")] {
        let webhook = json!({"url": url, "types": [family]});
        till.app.partner("chain").post("/v1/webhooks", &family[..4], &webhook).await.expect(201);
    }
    let id = book(&mut till, 20, "tok_dispute").await;
    let event = payments.next().await.answer(200).json();
    let words = [&event["type"], &event["data"]["kind"], &event["data"]["result"]];
    assert_eq!(words, ["payment.changed", "dispute", "open"]);
    assert_eq!(payments.next().await.answer(200).json()["data"]["kind"], "capture");
    let disputed = ["Amount: 3,000.00", "Taken back by the bank: 3,000.00"];
    says(&mail(&mut till, GUEST, "Payment disputed").await, &disputed);
    says(&mail(&mut till, OWNER, "Payment disputed").await, &["Amount: 3,000.00", "Please send"]);
    till.cancel(&id).await;
    for kind in ["booking.confirmed", "booking.cancelled"] {
        assert_eq!(bookings.next().await.answer(200).json()["type"], kind);
    }
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_chargeback_reaches_the_hotel_as_events_and_mails_and_is_written_off() {
    let mut till = open().await;
    let id = book(&mut till, 20, "tok_ok").await;
    till.when(&id, "captured").await;
    provider_reports(&till, &id, Kind::Dispute, State::Pending).await;
    says(&mail(&mut till, OWNER, "Payment disputed").await, &["Amount: 500.00", "Please send"]);
    provider_reports(&till, &id, Kind::Dispute, State::Done).await;
    for to in [GUEST, OWNER] {
        let told = mail(&mut till, to, "Payment charged back").await;
        says(&told, &["Taken back by the bank: 500.00", "Written off: 500.00"]);
    }
    let told = events(&till, "payment.*").await;
    let disputes = told.iter().filter(|it| it["kind"] == "dispute" && it["booking_id"] == *id);
    let results: Vec<_> = disputes.map(|it| it["result"].as_str().unwrap()).collect();
    assert_eq!(results, ["open", "lost"]);
    assert!(till.open_payments().await.is_empty(), "the guest does not owe it again");
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_refund_at_the_provider_is_mailed_to_the_guest_once() {
    let mut till = open().await;
    let id = book(&mut till, 20, "tok_ok").await;
    till.when(&id, "captured").await;
    for _ in 0..2 {
        provider_reports(&till, &id, Kind::ProviderRefund, State::Done).await;
    }
    let told = mail(&mut till, GUEST, "Refund made").await;
    says(&told, &["Amount: 500.00", "Paid: 3,000.00", "Refunded: 500.00"]);
    let [guest, owner] = subjects(&mut till).await;
    assert_eq!(guest, ["Booking confirmed", "Refund made"]);
    assert!(owner.is_empty(), "{owner:?}");
    till.app.close().await;
}
