//! A booking's account: what is due after check-out, goodwill, write-offs and reversals.

use holdfast_engine::booking::ledger::{Kind, State};
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;
use holdfast_marketplace::payments::Reported;
use holdfast_marketplace::payments::provider_reports::{refund_failed, reported};
use holdfast_testkit::nodes::until;
use serde_json::{Value, json};

use crate::guest::archive::wait_until_archived;
use crate::guest::cards::{Till, amount, steps};
use crate::guest::test_node::Answer;
use crate::guest::who_pays::{amounts, by_card, by_transfer, cancel, open_till};

/// Captured, refunded, goodwill, written off, owed to the guest and owed by the guest. Fails unless
/// they add up to the price or the fee.
#[track_caller]
fn account(booking: &Value) -> [i64; 6] {
    let names =
        ["captured", "refunded", "goodwill", "written_off", "owed_to_guest", "owed_by_guest"];
    let sums = amounts(&booking["payment"], names);
    let [captured, refunded, goodwill, written_off, to_guest, by_guest] = sums;
    let [charged_back] = amounts(&booking["payment"], ["charged_back"]);
    let [total] = amounts(booking, ["total"]);
    let price = booking["cancellation"]["fee"]["amount"].as_i64().unwrap_or(total);
    let kept = captured - refunded - charged_back;
    assert_eq!(kept, price - goodwill - written_off + to_guest - by_guest, "{booking}");
    sums
}

async fn reverse(till: &Till, id: &str, number: usize) -> Answer {
    let body = json!({"reason": "Mistyped"});
    till.report(id, &format!("payment/steps/{number}/reverse"), &body).await
}

/// Waits until the hotel's list has one row, with these amounts to refund and to collect.
async fn is_listed(till: &Till, status: &str, open: [i64; 2]) {
    until(status, async || {
        let rows = till.open_payments().await;
        rows.len() == 1
            && rows[0]["status"] == status
            && amounts(&rows[0], ["to_refund", "due"]) == open
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn the_rest_after_a_deposit_is_due_from_check_out_until_it_is_paid_or_written_off() {
    let till = open_till().await;
    till.set_deposit(1_000).await;
    let id = by_card(&till, 10).await;
    let arrived = till.report(&id, "check-in", &json!({})).await.expect(200).body;
    assert_eq!(amounts(&arrived["balance"], ["due", "at_hotel"]), [0, 270_000]);
    assert!(till.open_payments().await.is_empty());
    let left = till.report(&id, "check-out", &json!({})).await.expect(200).body;
    assert_eq!(left["payment"]["status"], "due");
    assert_eq!(amounts(&left["balance"], ["due", "at_hotel"]), [270_000, 0]);
    assert_eq!(account(&left), [30_000, 0, 0, 0, 0, 270_000]);
    is_listed(&till, "due", [0, 270_000]).await;

    till.report(&id, "payment/received", &amount(200_000)).await.expect(200);
    is_listed(&till, "due", [0, 70_000]).await;
    for wrong in [0, 70_001] {
        till.report(&id, "payment/write-off", &amount(wrong)).await.refuses(422, "payment.amount");
    }
    let ended = till.report(&id, "payment/write-off", &amount(70_000)).await.expect(200).body;
    assert_eq!(ended["payment"]["status"], "captured");
    assert_eq!(account(&ended), [230_000, 0, 0, 70_000, 0, 0]);
    assert!(ended["balance"].is_null() && till.open_payments().await.is_empty());

    // The guest turns up with the money after all.
    reverse(&till, &id, 2).await.expect(200);
    is_listed(&till, "due", [0, 70_000]).await;
    let paid = till.report(&id, "payment/received", &amount(70_000)).await.expect(200).body;
    assert_eq!(account(&paid), [300_000, 0, 0, 0, 0, 0]);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_mistyped_payment_is_reversed_and_the_card_pays_the_right_balance() {
    let till = open_till().await;
    till.set_deposit(1_000).await;
    let settings = format!("/v1/hotels/{}/payment-settings", till.hotel.id);
    till.put(&settings, &json!({"balance_days": 7})).await.expect(200);
    let id = by_card(&till, 20).await;
    let wrong = till.report(&id, "payment/received", &amount(250_000)).await.expect(200).body;
    assert_eq!(amounts(&wrong["balance"], ["scheduled"]), [20_000]);

    let reversed = reverse(&till, &id, 1).await.expect(200).body;
    assert_eq!(amounts(&reversed["balance"], ["scheduled"]), [270_000]);
    assert_eq!(account(&reversed), [30_000, 0, 0, 0, 0, 270_000]);
    let entries = &reversed["payment"]["steps"];
    assert_eq!(entries[1], wrong["payment"]["steps"][1], "the wrong entry stays as it was");
    assert_eq!((&entries[2]["reverses"], &entries[2]["reason"]), (&json!(1), &json!("Mistyped")));
    // The provider's capture, the same step again, the reversal, and a step that does not exist.
    for number in 0..4 {
        reverse(&till, &id, number).await.refuses(409, "payment.not_reversible");
    }

    till.report(&id, "payment/received", &amount(25_000)).await.expect(200);
    till.app.wait(3 * 86_400);
    let all = "capture done 30000, charge done 250000, reversal done 250000, charge done 25000, \
               charge done 245000";
    until(all, async || steps(&till.read(&id).await) == all).await;
    assert_eq!(account(&till.read(&id).await), [300_000, 0, 0, 0, 0, 0]);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn goodwill_is_refunded_once_and_never_beyond_what_the_guest_has_paid() {
    let till = open_till().await;
    let desk = till.app.partner("chain");
    let id = by_card(&till, 20).await;
    let path = format!("/v1/bookings/{id}/refunds");
    for wrong in [json!(0), json!(300_001), json!({"amount": 100, "currency": "USD"})] {
        desk.post(&path, "k", &json!({"amount": wrong})).await.refuses(422, "payment.amount");
    }
    let body = json!({"amount": 50_000, "reason": "The pool was closed."});
    till.app.guest("ann").post(&path, "k", &body).await.refuses(403, "auth.forbidden");
    till.app.partner("rival").post(&path, "k", &body).await.refuses(404, "booking.not_found");
    for is_replayed in [false, true] {
        assert_eq!(desk.post(&path, "k", &body).await.expect(200).is_replayed(), is_replayed);
    }
    let refunded = till.when(&id, "partly_refunded").await;
    assert_eq!(steps(&refunded), "capture done 300000, goodwill done 50000, refund done 50000");
    assert_eq!(refunded["payment"]["steps"][1]["reason"], "The pool was closed.");
    assert_eq!(account(&refunded), [300_000, 50_000, 50_000, 0, 0, 0]);
    // That would make the card pay the money again.
    reverse(&till, &id, 1).await.refuses(409, "payment.not_reversible");
    till.report(&id, "refunds", &amount(250_001)).await.refuses(422, "payment.amount");

    assert_eq!(amounts(&till.cancel(&id).await["cancellation"], ["refund"]), [250_000]);
    assert_eq!(account(&till.when(&id, "refunded").await), [300_000, 300_000, 0, 0, 0, 0]);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn goodwill_returns_a_fee_and_a_part_of_a_deposit_without_charging_it_again() {
    let till = open_till().await;
    let cancelled = by_card(&till, 10).await;
    till.cancel(&cancelled).await;
    let path = format!("/v1/bookings/{cancelled}/refunds");
    till.app.admin().post(&path, "k", &amount(300_000)).await.expect(200);
    let refunded = till.when(&cancelled, "refunded").await;
    assert_eq!(account(&refunded), [300_000, 300_000, 300_000, 0, 0, 0]);

    till.set_deposit(1_000).await;
    let id = by_card(&till, 20).await;
    till.report(&id, "refunds", &amount(10_000)).await.expect(200);
    let refunded = till.when(&id, "partly_refunded").await;
    assert_eq!(account(&refunded), [30_000, 10_000, 10_000, 0, 0, 270_000]);
    assert_eq!(amounts(&refunded["balance"], ["due", "at_hotel"]), [0, 270_000]);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn every_entry_by_hand_can_be_reversed_in_turn_and_the_list_follows() {
    let till = open_till().await;
    let id = by_transfer(&till, 20).await;
    let promised = till.report(&id, "refunds", &amount(50_000)).await.expect(200).body;
    assert_eq!(account(&promised), [300_000, 0, 50_000, 0, 50_000, 0]);
    is_listed(&till, "to_refund", [50_000, 0]).await;
    till.report(&id, "payment/refunded", &amount(50_000)).await.expect(200);
    assert!(till.open_payments().await.is_empty());

    // Not before the refund that followed them.
    for number in [0, 1] {
        reverse(&till, &id, number).await.refuses(409, "payment.not_reversible");
    }
    reverse(&till, &id, 2).await.expect(200);
    is_listed(&till, "to_refund", [50_000, 0]).await;
    let withdrawn = reverse(&till, &id, 1).await.expect(200).body;
    assert_eq!(account(&withdrawn), [300_000, 0, 0, 0, 0, 0]);
    assert!(till.open_payments().await.is_empty());
    // The transfer has never come.
    let unpaid = reverse(&till, &id, 0).await.expect(200).body;
    assert_eq!(account(&unpaid), [0, 0, 0, 0, 0, 300_000]);
    is_listed(&till, "due", [0, 300_000]).await;
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_declined_charge_is_listed_and_what_is_written_off_is_not_charged_again() {
    let till = open_till().await;
    let order = till.order(20, json!({"method": "mock", "token": "tok_partial"})).await;
    let id = till.send(&order).await.expect(201).id();
    is_listed(&till, "due", [0, 150_000]).await;
    let part = till.report(&id, "payment/write-off", &amount(50_000)).await.expect(200).body;
    assert_eq!(part["payment"]["status"], "failed");
    is_listed(&till, "due", [0, 100_000]).await;
    let ended = till.report(&id, "payment/write-off", &amount(100_000)).await.expect(200).body;
    let all = "capture done 150000, charge failed 150000, write_off done 50000, \
               write_off done 100000";
    assert_eq!(steps(&ended), all);
    assert_eq!(account(&ended), [150_000, 0, 0, 150_000, 0, 0]);
    assert!(till.open_payments().await.is_empty());
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_booking_with_open_money_is_archived_only_once_that_is_settled() {
    let till = open_till().await;
    let owed = by_transfer(&till, 12).await;
    let settled = by_card(&till, 13).await;
    cancel(&till.app.partner("chain"), &owed, "reason=Overbooked").await.expect(200);
    is_listed(&till, "to_refund", [300_000, 0]).await;
    wait_until_archived(&till.app, 40 * 24, &settled).await;
    till.report(&settled, "refunds", &amount(1)).await.refuses(409, "booking.state");

    let ended = till.report(&owed, "payment/refunded", &amount(300_000)).await.expect(200).body;
    assert_eq!(account(&ended), [300_000, 300_000, 0, 0, 0, 0]);
    wait_until_archived(&till.app, 48, &owed).await;
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn the_entry_that_settles_a_debt_removes_its_row_before_the_booking_can_be_archived() {
    let till = open_till().await;
    let app = &till.app.state.app;
    for what in ["payment/received", "payment/write-off"] {
        let order = till.order(20, json!({"method": "mock", "token": "tok_partial"})).await;
        let id = till.send(&order).await.expect(201).id();
        is_listed(&till, "due", [0, 150_000]).await;
        let booking = app.reader().booking(id.parse().unwrap()).unwrap();
        till.report(&id, what, &amount(150_000)).await.expect(200);
        assert_eq!(app.open_payment(&booking).unwrap(), None, "{what}");
    }
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_late_report_that_an_archived_ledger_already_has_asks_nobody_to_refund_again() {
    let till = open_till().await;
    let id = by_card(&till, 12).await;
    cancel(&till.app.partner("chain"), &id, "reason=Overbooked").await.expect(200);
    till.when(&id, "refunded").await;
    let app = &till.app.state.app;
    let booking: BookingId = id.parse().unwrap();
    let report = |reference: &str| Reported {
        reference: reference.to_owned(),
        payment: "first".to_owned(),
        amount: Amount(300_000),
        state: State::Done,
    };
    let (refund, dispute) = (report("refund"), report("dispute"));
    // Our refund fails, and somebody makes it at the provider. The second round repeats both.
    for hours in [40 * 24, 0] {
        Box::pin(refund_failed(app, booking, 1)).await.unwrap();
        Box::pin(reported(app, booking, Kind::ProviderRefund, &refund)).await.unwrap();
        wait_until_archived(&till.app, hours, &id).await;
    }
    Box::pin(reported(app, booking, Kind::Dispute, &dispute)).await.unwrap();
    let noted = async || {
        let page = till.app.partner("chain").get("/v1/events?type=payment.noted").await;
        let items = page.expect(200).body["items"].as_array().unwrap().clone();
        items.iter().map(|item| item["data"]["action"].clone()).collect::<Vec<_>>()
    };
    until("the dispute is noted", async || noted().await.contains(&json!("disputed"))).await;
    assert_eq!(noted().await, ["disputed"]);
    till.app.close().await;
}
