//! Who asks decides who pays: cancellations, changes and no-shows, their fees and their reasons.
//!
//! A stay from the 10th costs its whole price to cancel, one from the 12th half, one from the 20th
//! nothing.

use holdfast_api_types::limits::{REASON_CHARS_MAX, REASON_TEXT_BYTES_MAX};
use holdfast_server::client::Request;
use holdfast_testkit::nodes::until;
use http::Method;
use serde_json::{Value, json};

use crate::guest::cards::{GUEST, Till, steps};
use crate::guest::test_node::{Answer, Caller, TestNode};

/// With the mock provider and PromptPay.
pub async fn open_till() -> Till {
    let promptpay = json!({"id": "+66812345678"});
    Till::open(json!({"providers": ["mock", "promptpay"], "promptpay": promptpay})).await
}

/// Books two nights from a day of January on, and waits for the capture. Returns the id.
pub async fn by_card(till: &Till, day: u8) -> String {
    let order = till.order(day, json!({"method": "mock", "token": "tok_ok"})).await;
    let id = till.send(&order).await.expect(201).id();
    till.when(&id, "captured").await;
    id
}

/// The same with a transfer that the hotel confirms.
pub async fn by_transfer(till: &Till, day: u8) -> String {
    let order = till.order(day, json!({"method": "promptpay"})).await;
    let id = till.send(&order).await.expect(202).id();
    till.report(&id, "payment/confirm", &json!({})).await.expect(200);
    id
}

/// The minor units of these fields.
#[track_caller]
pub fn amounts<const N: usize>(object: &Value, names: [&str; N]) -> [i64; N] {
    names.map(|name| object[name]["amount"].as_i64().unwrap_or_else(|| panic!("{name}: {object}")))
}

/// Fee, waived, refund and owed.
fn settlement(ended: &Value) -> [i64; 4] {
    amounts(ended, ["fee", "waived", "refund", "owed"])
}

pub async fn cancel(caller: &Caller, id: &str, query: &str) -> Answer {
    caller.delete(&format!("/v1/bookings/{id}?{query}")).await
}

async fn change(caller: &Caller, id: &str, key: &str, body: &Value) -> Answer {
    let request = Request::new(Method::PATCH, format!("/v1/bookings/{id}"));
    caller.send(request.if_match("*").key(key).json(body)).await
}

async fn preview_change(caller: &Caller, id: &str, body: &Value) -> Answer {
    let request = Request::new(Method::PATCH, format!("/v1/bookings/{id}?dry_run=true"));
    caller.send(request.if_match("*").json(body)).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn what_the_hotel_or_the_marketplace_cancels_is_refunded_whatever_the_policy() {
    let till = open_till().await;
    let callers = [(till.app.partner("chain"), "hotel"), (till.app.admin(), "marketplace")];
    for (caller, side) in callers {
        let id = by_card(&till, 10).await;
        let preview = cancel(&caller, &id, "dry_run=true").await.expect(200).body;
        assert_eq!(preview["status"], "confirmed");
        assert_eq!(settlement(&preview["cancellation"]), [0, 300_000, 300_000, 0]);
        let done = cancel(&caller, &id, "reason=A+burst+pipe").await.expect(200).body;
        assert_eq!(settlement(&done["cancellation"]), [0, 300_000, 300_000, 0]);

        let read = till.when(&id, "refunded").await;
        assert_eq!(steps(&read), "capture done 300000, refund done 300000");
        assert_eq!(read["cancellation"]["initiated_by"], side);
        assert_eq!(read["cancellation"]["reason"], "A burst pipe");
        assert_eq!(till.cancel(&id).await, done, "a later request of the guest changes nothing");
    }
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn after_a_deposit_only_the_guests_own_wish_makes_the_card_pay_the_rest() {
    let till = open_till().await;
    let desk = till.app.partner("chain");
    till.set_deposit(1_000).await;
    for (query, status, all) in [
        ("reason=Overbooked", "refunded", "capture done 30000, refund done 30000"),
        ("initiated_by=guest", "captured", "capture done 30000, charge done 270000"),
        ("initiated_by=guest&fee=50000", "captured", "capture done 30000, charge done 20000"),
    ] {
        let id = by_card(&till, 10).await;
        cancel(&desk, &id, query).await.expect(200);
        assert_eq!(steps(&till.when(&id, status).await), all, "{query}");
    }

    // Without a card, the hotel's list has the refund and the fee.
    let by_hotel = by_transfer(&till, 10).await;
    let by_guest = by_transfer(&till, 10).await;
    cancel(&desk, &by_hotel, "reason=Overbooked").await.expect(200);
    till.cancel(&by_guest).await;
    until("both are listed", async || till.open_payments().await.len() == 2).await;
    for row in till.open_payments().await {
        let wanted = if row["booking_id"] == *by_hotel { [30_000, 0] } else { [0, 270_000] };
        assert_eq!(amounts(&row, ["to_refund", "due"]), wanted);
    }
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn whoever_made_a_booking_counts_as_its_guest_unless_staff_say_otherwise() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Sides", (1, 9), |_| {}).await;
    let (guest, desk, admin) = (app.guest("ann"), app.partner("chain"), app.admin());
    let stay = hotel.hold("2027-01-12", "2027-01-14", 1);
    let cases = [
        (&guest, &guest, "", "guest", 150_000),
        (&guest, &guest, "initiated_by=guest", "guest", 150_000),
        (&guest, &admin, "initiated_by=guest", "guest", 150_000),
        (&guest, &admin, "initiated_by=hotel", "hotel", 0),
        (&desk, &desk, "", "guest", 150_000),
        (&desk, &desk, "initiated_by=hotel", "hotel", 0),
        (&desk, &admin, "", "marketplace", 0),
    ];
    for (number, (booker, caller, query, side, fee)) in cases.into_iter().enumerate() {
        let id = booker.books(&number.to_string(), &stay).await.id();
        for dry_run in [true, false] {
            let query = format!("dry_run={dry_run}&{query}");
            let ended = cancel(caller, &id, &query).await.expect(200).body["cancellation"].take();
            assert_eq!(ended["initiated_by"], side, "case {number}");
            assert_eq!(settlement(&ended), [fee, 150_000 - fee, 300_000 - fee, 0], "case {number}");
        }
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_staff_lower_a_fee_and_nobody_raises_it() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Lenient", (1, 9), |_| {}).await;
    let (guest, desk) = (app.guest("ann"), app.partner("chain"));
    let id = guest.books("k", &hotel.hold("2027-01-12", "2027-01-14", 1)).await.id();
    for (caller, query, status, code) in [
        (&guest, "fee=0", 403, "auth.forbidden"),
        (&guest, "initiated_by=hotel", 403, "auth.forbidden"),
        (&desk, "initiated_by=guest&fee=150001", 422, "payment.fee"),
        (&desk, "fee=1", 422, "payment.fee"),
        (&desk, "fee=-1", 422, "field.invalid"),
        (&desk, "initiated_by=weather", 422, "field.invalid"),
    ] {
        for dry_run in [true, false] {
            cancel(caller, &id, &format!("dry_run={dry_run}&{query}")).await.refuses(status, code);
        }
    }
    assert_eq!(cancel(&desk, &id, "fee=1").await.fields()[0].0, "?fee");
    let done = cancel(&desk, &id, "initiated_by=guest&fee=50000").await.expect(200).body;
    assert_eq!(settlement(&done["cancellation"]), [50_000, 100_000, 250_000, 0]);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_fee_that_has_changed_since_it_was_shown_is_refused_with_the_new_one() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Deadline", (1, 9), |_| {}).await;
    let guest = app.guest("ann");
    let stay = hotel.hold("2027-01-20", "2027-01-23", 1);
    let cancelled = guest.books("cancelled", &stay).await.id();
    let changed = guest.books("changed", &stay).await.id();
    let shorter = |fee: Value| json!({"check_out": "2027-01-21", "expected_fee": fee});
    cancel(&guest, &cancelled, "dry_run=true&expected_fee=0").await.expect(200);
    preview_change(&guest, &changed, &shorter(json!(0))).await.expect(200);

    app.wait(4 * 86_400);
    let new_fee = |answer: Answer| amounts(&answer.refuses(409, "price.changed").body, ["fee"]);
    for query in ["dry_run=true&expected_fee=0", "expected_fee=0", "expected_fee=225001"] {
        assert_eq!(new_fee(cancel(&guest, &cancelled, query).await), [225_000]);
    }
    let done = cancel(&guest, &cancelled, "expected_fee=225000").await.expect(200).body;
    assert_eq!(done["version"], 2);

    // Half of three nights, less the one that stays.
    assert_eq!(new_fee(preview_change(&guest, &changed, &shorter(json!(0))).await), [75_000]);
    for _ in 0..2 {
        assert_eq!(new_fee(change(&guest, &changed, "old", &shorter(json!(0))).await), [75_000]);
    }
    let agreed = shorter(json!({"amount": 75_000, "currency": "THB"}));
    let done = change(&guest, &changed, "new", &agreed).await.expect(200).body;
    assert_eq!(done["version"], 2);
    assert_eq!(amounts(&done["balance"], ["retained"]), [75_000]);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn nights_that_the_hotel_takes_away_are_refunded_and_those_that_the_guest_gives_up_are_not() {
    let till = open_till().await;
    let (desk, admin) = (till.app.partner("chain"), till.app.admin());
    for (caller, mut body, side, retained) in [
        (&desk, json!({}), "hotel", 0),
        (&admin, json!({}), "marketplace", 0),
        (&desk, json!({"initiated_by": "guest"}), "guest", 150_000),
        (&desk, json!({"initiated_by": "guest", "fee": 50_000}), "guest", 50_000),
    ] {
        let id = by_card(&till, 10).await;
        body["check_out"] = json!("2027-01-11");
        body["reason"] = json!("One night only");
        let refund = 150_000 - retained;
        let preview = preview_change(caller, &id, &body).await.expect(200);
        let done = change(caller, &id, "k", &body).await.expect(200);
        for shown in [&preview.body, &done.body] {
            assert_eq!(amounts(&shown["balance"], ["retained", "refund"]), [retained, refund]);
            assert_eq!(amounts(&shown["change"], ["waived"]), [refund]);
            assert_eq!(shown["change"]["initiated_by"], side);
            assert_eq!(shown["change"]["reason"], "One night only");
        }
        let status = if refund > 0 { "partly_refunded" } else { "captured" };
        assert_eq!(amounts(&till.when(&id, status).await["payment"], ["refunded"]), [refund]);

        assert!(change(caller, &id, "k", &body).await.expect(200).is_replayed());
        body["fee"] = json!(0);
        change(caller, &id, "k", &body).await.refuses(422, "idempotency.key_reused");
    }
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_change_with_a_fee_that_is_not_allowed_changes_nothing() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Strict", (1, 9), |_| {}).await;
    let (guest, desk) = (app.guest("ann"), app.partner("chain"));
    let id = guest.books("k", &hotel.hold("2027-01-10", "2027-01-12", 1)).await.id();
    let dollar = json!({"amount": 100, "currency": "USD"});
    for (caller, mut body, status, code) in [
        (&guest, json!({"fee": 0}), 403, "auth.forbidden"),
        (&guest, json!({"initiated_by": "marketplace"}), 403, "auth.forbidden"),
        (&desk, json!({"fee": 1}), 422, "payment.fee"),
        (&desk, json!({"initiated_by": "guest", "fee": 150_001}), 422, "payment.fee"),
        (&desk, json!({"initiated_by": "guest", "fee": dollar}), 422, "payment.fee"),
        (&desk, json!({"fee": 0.5}), 422, "field.invalid"),
        (&desk, json!({"fee": "0"}), 422, "field.invalid"),
        (&desk, json!({"fee": [0, "THB"]}), 422, "field.invalid"),
    ] {
        body["check_out"] = json!("2027-01-11");
        preview_change(caller, &id, &body).await.refuses(status, code);
        change(caller, &id, "k", &body).await.refuses(status, code);
    }
    assert_eq!(guest.get(&format!("/v1/bookings/{id}")).await.body["version"], 1);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn staff_lower_or_waive_the_fee_of_a_no_show() {
    let till = open_till().await;
    let desk = till.app.partner("chain");
    for (fee, status) in [(100_000, "partly_refunded"), (0, "refunded")] {
        let id = by_card(&till, 10).await;
        let path = format!("/v1/bookings/{id}/no-show");
        desk.post(&path, "k", &json!({"fee": 300_001})).await.refuses(422, "payment.fee");
        let body = json!({"fee": fee, "reason": "The flight\nwas cancelled."});
        let ended = desk.post(&path, "k", &body).await.expect(200).body["no_show"].take();
        assert_eq!(settlement(&ended), [fee, 300_000 - fee, 300_000 - fee, 0]);
        assert_eq!(ended["initiated_by"], "guest");
        assert_eq!(ended["reason"], "The flight was cancelled.");
        let settled = till.when(&id, status).await;
        assert_eq!(amounts(&settled["payment"], ["refunded"]), [300_000 - fee]);
        assert!(desk.post(&path, "k", &body).await.expect(200).is_replayed());
        desk.post(&path, "k", &json!({})).await.refuses(422, "idempotency.key_reused");
    }
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_guests_reason_is_erased_with_the_guest_and_that_of_staff_stays() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Discreet", (1, 9), |_| {}).await;
    let (guest, desk) = (app.register(GUEST).await.caller, app.partner("chain"));
    let token = app.mailed(GUEST, "hfv_");
    app.nobody().auth("email/verify", json!({"token": token})).await.expect(204);
    let stay = hotel.hold("2027-01-10", "2027-01-12", 1);
    let own = guest.books("own", &stay).await.id();
    let relayed = guest.books("relayed", &stay).await.id();
    cancel(&guest, &own, "reason=I+am+ill").await.expect(200);
    cancel(&desk, &relayed, "initiated_by=guest&reason=By+phone").await.expect(200);
    let reason = async |id: &str| {
        let mut read = desk.get(&format!("/v1/bookings/{id}")).await.expect(200).body;
        read["cancellation"]["reason"].take()
    };
    assert_eq!(reason(&own).await, "I am ill");

    guest.delete("/v1/me").await.expect(204);
    assert_eq!(reason(&own).await, Value::Null);
    assert_eq!(reason(&relayed).await, "By phone");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_longest_reason_of_a_guest_is_kept_and_a_longer_one_is_refused() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Wordy", (1, 9), |_| {}).await;
    let guest = app.guest("ann");
    let id = guest.books("k", &hotel.hold("2027-01-20", "2027-01-22", 1)).await.id();
    // A Thai letter, and a Chinese character of four bytes.
    for (letter, most) in [("ก", REASON_CHARS_MAX), ("\u{20bb7}", REASON_TEXT_BYTES_MAX / 4)] {
        let body = |count: usize| json!({"requests": "late", "reason": letter.repeat(count)});
        let key = most.to_string();
        change(&guest, &id, &key, &body(most + 1)).await.refuses(422, "text.too_long");
        let done = change(&guest, &id, &key, &body(most)).await.expect(200);
        assert_eq!(done.body["change"]["reason"], letter.repeat(most));
    }
    app.close().await;
}
