//! What Stripe adds to cards: its errors, its rate limit, 3-D Secure, and what happens in its dashboard.

mod account;
mod transfers;

use futures_util::future::join_all;
use holdfast_api_types::principal::Principal;
use holdfast_marketplace::privacy::Named;
use holdfast_testkit::nodes::until;
use holdfast_testkit::outside::Running;
use holdfast_testkit::stripe::Stripe;
use serde_json::{Value, json};

use crate::guest::archive::wait_until_archived;
use crate::guest::batches::{stay, taken};
use crate::guest::cards::{GUEST, Till, amount, steps};
use crate::guest::test_node::booking;

const RETURN_URL: &str = "https://app.example/paid";

/// A payment whose guest can be sent to Stripe; without a token, to its Checkout page.
fn with_guest(token: Option<&str>) -> Value {
    json!({"method": "stripe", "token": token, "return_url": RETURN_URL, "later_charges_agreed": true})
}

/// Sends the order, and returns where its guest has to go.
async fn redirect_of(till: &Till, order: &Value) -> Value {
    till.send(order).await.refuses(402, "payment.requires_action").body["redirect_url"].clone()
}

async fn hold_of(till: &Till, order: &Value) -> Value {
    let path = format!("/v1/holds/{}", order["hold_id"].as_str().unwrap());
    till.app.guest("ann").get(&path).await.expect(200).body
}

/// The id of a booking of 3,000.00 that is captured, and the id of its PaymentIntent.
async fn paid_booking(till: &Till) -> (String, Value) {
    let id = till.book(20, "pm_card_visa").await.expect(201).id();
    let payment = till.when(&id, "captured").await["payment"]["reference"].take();
    (id, payment)
}

async fn until_steps(till: &Till, id: &str, wanted: &str) {
    until(wanted, async || {
        till.app.wait(1);
        steps(&till.read(id).await) == wanted
    })
    .await;
}

async fn count(stripe: &Stripe, name: &str) -> Value {
    stripe.control("books", json!({})).await[name].take()
}

#[test]
#[ignore = "ci: needs Python and Node.js"]
fn the_double_has_only_parameters_and_states_that_stripes_sdk_has() {
    let compared = Running::start_in("receivers", "stripe-types");
    assert_eq!(compared.said["differences"], "");
    let planted = "payment_intent parameter capture_method; payment_intent parameter metadata_; \
                   refund status done";
    assert_eq!(compared.said["planted"], planted);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_fault_of_the_account_is_an_alert_and_declines_no_card() {
    let metrics = holdfast_telemetry::recorder::metrics();
    let (till, stripe) = Till::with_stripe().await;
    let order = till.order(20, json!({"method": "stripe", "token": "pm_card_visa"})).await;
    for code in ["testmode_charges_only", "account_invalid", "api_key_expired"] {
        stripe.fault("authorise", "before", code).await;
        till.send(&order).await.refuses(503, "payment.unavailable");
        assert_eq!(hold_of(&till, &order).await["status"], "active");
    }
    let alert = r#"holdfast_payment_provider_errors_total{cause="account"} 3"#;
    assert!(metrics.render().contains(alert));
    till.book(20, "pm_unknown").await.refuses(422, "payment.token_unknown");
    // No later request can book the rooms of such a stay.
    let partner = till.app.partner("chain");
    let before = taken(&partner, &till.hotel).await;
    let mut unknown = stay(&till.hotel, "pm_unknown");
    unknown["payment"]["method"] = "stripe".into();
    partner.post("/v1/bookings", "stay", &unknown).await.refuses(422, "payment.token_unknown");
    assert_eq!(taken(&partner, &till.hotel).await, before);
    till.book(20, "pm_card_chargeDeclined").await.refuses(402, "payment.declined");
    assert_eq!(count(&stripe, "customers").await, 0, "those of failed attempts are deleted");

    let id = till.send(&order).await.expect(201).id();
    stripe.fault("charge", "before", "account_invalid").await;
    till.leave_on(&id, 23).await;
    until_steps(&till, &id, "capture done 300000, charge done 150000").await;
    assert_eq!(count(&stripe, "faults").await, 0);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_guests_call_is_repeated_while_stripe_says_so_and_not_otherwise() {
    let (till, stripe) = Till::with_stripe().await;
    for code in ["rate_limit", "lock_timeout"] {
        stripe.fault("authorise", "before", code).await;
    }
    till.book(20, "pm_card_visa").await.expect(201);
    let fault = |status: u16, should_retry: &str| json!({"on": "authorise", "when": "before", "do": status, "should_retry": should_retry});
    stripe.control("fault", fault(503, "true")).await;
    till.book(20, "pm_card_visa").await.expect(201);
    stripe.control("fault", fault(429, "false")).await;
    till.book(20, "pm_card_visa").await.refuses(504, "payment.unknown");
    till.app.close().await;
}

/// Takes five seconds, which is also longer than a request waits for the mock provider.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn sixty_bookings_at_once_succeed_at_25_requests_a_second() {
    let stripe = Stripe::start();
    stripe.control("limit", json!({"per_second": 25})).await;
    let mut section = stripe.section();
    section.as_object_mut().unwrap().remove("requests_per_second");
    let till = Till::open(json!({"providers": ["stripe"], "stripe": section})).await;
    let mut orders = Vec::new();
    for number in 0..60 {
        let guest = till.app.guest(&format!("guest{number}"));
        let day = 11 + number % 6 * 3;
        let stay = till.hotel.hold(&format!("2027-01-{day}"), &format!("2027-01-{}", day + 2), 1);
        let mut order = booking(&guest.holds("hold", &stay).await, "pm_card_visa");
        order["payment"]["method"] = "stripe".into();
        orders.push((guest, order));
    }
    let sent = orders.iter().map(|(guest, order)| guest.post("/v1/bookings", "book", order));
    for answer in join_all(sent).await {
        answer.expect(201);
    }
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_partial_dispute_holds_back_only_its_amount_and_an_inquiry_nothing() {
    let (till, stripe) = Till::with_stripe().await;
    for (status, amount, kind, refunded) in [
        ("lost", 50_000, "dispute", 250_000),
        ("warning_needs_response", 300_000, "inquiry", 300_000),
    ] {
        let (id, payment) = paid_booking(&till).await;
        let change = json!({"name": payment, "status": status, "amount": amount});
        till.deliver(&stripe.control("change", change).await).await.expect(204);
        let cancelled = till.cancel(&id).await;
        assert_eq!(cancelled["cancellation"]["refund"]["amount"], refunded);
        let step = &cancelled["payment"]["steps"][1];
        assert_eq!((&step["kind"], &step["amount"]["amount"]), (&json!(kind), &json!(amount)));
        let intent = &cancelled["payment"]["intent"];
        until("the refund", async || stripe.books(intent).await == [0, 300_000, refunded]).await;
    }
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_refund_in_the_dashboard_is_neither_charged_again_nor_refunded_twice() {
    let (till, stripe) = Till::with_stripe().await;
    for has_webhook in [true, false] {
        let (id, payment) = paid_booking(&till).await;
        let webhooks = stripe.control("refund", json!({"name": payment, "amount": 300_000})).await;
        if has_webhook {
            for webhook in webhooks.as_array().unwrap() {
                till.deliver(webhook).await.expect(204);
                assert_eq!(steps(&till.read(&id).await), "capture done 300000, refund done 300000");
            }
        }
        till.cancel(&id).await;
        let ended = till.when(&id, "refunded").await;
        assert_eq!(ended["payment"]["refunded"]["amount"], 300_000);
        assert_eq!(stripe.books(&ended["payment"]["intent"]).await, [0, 300_000, 0]);
        until("nothing is open", async || till.open_payments().await.is_empty()).await;
    }
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_refund_is_pending_as_long_as_it_is_at_stripe() {
    let (till, stripe) = Till::with_stripe().await;
    let (id, _) = paid_booking(&till).await;
    stripe.control("lack_funds", json!({"lacks": true})).await;
    till.cancel(&id).await;
    until("the worker asks again", async || {
        till.app.wait(1);
        count(&stripe, "refund_lists").await.as_u64() >= Some(2)
    })
    .await;
    assert_eq!(steps(&till.read(&id).await), "capture done 300000, refund pending 300000");
    stripe.control("lack_funds", json!({"lacks": false})).await;
    until_steps(&till, &id, "capture done 300000, refund done 300000").await;
    assert_eq!(stripe.books(&Value::Null).await, [0, 300_000, 300_000]);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn after_a_challenge_or_checkout_the_same_request_books_and_the_card_can_be_charged_later() {
    let (till, stripe) = Till::with_stripe().await;
    let challenged = Some("pm_card_authenticationRequired");
    for (percent_bp, token, all) in [
        (10_000, challenged, "capture done 300000, charge done 150000"),
        (10_000, None, "capture done 300000, charge done 150000"),
        (0, challenged, "charge done 300000"),
        (0, None, "charge done 300000"),
    ] {
        till.set_deposit(percent_bp).await;
        let order = till.order(if percent_bp == 0 { 10 } else { 20 }, with_guest(token)).await;
        let url = redirect_of(&till, &order).await;
        // Longer than a hold waits for a card without its guest.
        till.app.wait(300);
        assert_eq!(redirect_of(&till, &order).await, url);
        stripe.control("visit", json!({"url": url})).await;
        let id = till.send(&order).await.expect(201).id();
        assert!(till.send(&order).await.expect(201).is_replayed());
        if percent_bp == 0 {
            till.report(&id, "no-show", &json!({})).await.expect(200);
        } else {
            till.leave_on(&id, 23).await;
        }
        until_steps(&till, &id, all).await;
    }
    assert_eq!(stripe.books(&Value::Null).await, [0, 1_500_000, 0]);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_webhook_books_for_a_guest_who_has_paid_and_a_failed_challenge_frees_the_hold() {
    let (till, stripe) = Till::with_stripe().await;
    let order = till.order(20, with_guest(None)).await;
    let webhook = stripe.control("visit", json!({"url": redirect_of(&till, &order).await})).await;
    for _ in 0..2 {
        till.deliver(&webhook).await.expect(204);
    }
    assert_eq!(hold_of(&till, &order).await["status"], "confirmed");
    let booked = till.send(&order).await.expect(201);
    assert_eq!(booked.body["guest"]["name"], order["guest"]["name"]);

    let order = till.order(20, with_guest(Some("pm_card_authenticationRequired"))).await;
    let url = redirect_of(&till, &order).await;
    stripe.control("visit", json!({"url": url, "passes": false})).await;
    till.send(&order).await.refuses(402, "payment.declined");
    assert_eq!(hold_of(&till, &order).await["status"], "active");
    assert_eq!(count(&stripe, "customers").await, 1);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_guest_who_never_comes_back_leaves_no_money_reserved_and_no_page_open() {
    let (till, stripe) = Till::with_stripe().await;
    for token in [None, Some("pm_card_authenticationRequired")] {
        let order = till.order(20, with_guest(token)).await;
        stripe.control("visit", json!({"url": redirect_of(&till, &order).await})).await;
    }
    redirect_of(&till, &till.order(20, with_guest(None)).await).await;
    assert_eq!(stripe.books(&Value::Null).await, [600_000, 0, 0]);
    till.app.wait(20 * 60 + 1);
    // A hold of the same rooms makes the log end the others.
    till.order(20, json!({})).await;
    until("all are cancelled", async || count(&stripe, "customers").await == 0).await;
    assert_eq!(stripe.books(&Value::Null).await, [0, 0, 0]);
    assert_eq!(count(&stripe, "pages").await, 0);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_guest_abandons_stripes_page_and_pays_the_same_hold_in_another_way() {
    let (till, _stripe) = Till::with_stripe().await;
    let mut order = till.order(20, with_guest(None)).await;
    redirect_of(&till, &order).await;
    let path = format!("/v1/holds/{}/payment", order["hold_id"].as_str().unwrap());
    for other in [till.app.guest("bob"), till.app.partner("rival")] {
        other.delete(&path).await.refuses(404, "hold.not_found");
    }
    assert_ne!(hold_of(&till, &order).await["status"], "active");

    let guest = till.app.guest("ann");
    for _ in 0..2 {
        assert_eq!(guest.delete(&path).await.expect(200).body["status"], "active");
    }
    order["payment"] = json!({"method": "stripe", "token": "pm_card_visa"});
    guest.post("/v1/bookings", "another", &order).await.expect(201);
    assert_eq!(guest.delete(&path).await.expect(200).body["status"], "confirmed");
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_return_url_must_be_a_web_address_and_needs_the_agreement_to_later_charges() {
    let (till, _stripe) = Till::with_stripe().await;
    let mut order = till.order(20, with_guest(None)).await;
    let longest = format!("{RETURN_URL}{}", "a".repeat(2_048 - RETURN_URL.len()));
    for url in ["/paid", "javascript:alert(1)", "https://app.example/a b", &format!("{longest}a")] {
        order["payment"]["return_url"] = url.into();
        till.send(&order).await.refuses(422, "field.range");
    }
    order["payment"]["return_url"] = longest.into();
    order["payment"]["later_charges_agreed"] = false.into();
    till.send(&order).await.refuses(422, "field.required");
    order["payment"]["later_charges_agreed"] = true.into();
    redirect_of(&till, &order).await;
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn checkout_and_the_cards_statement_name_the_hotel_and_the_stay() {
    let (till, stripe) = Till::with_stripe().await;
    let url = redirect_of(&till, &till.order(20, with_guest(None)).await).await;
    let form = stripe.control("form", json!({"url": url})).await;
    let name = form["line_items[0][price_data][product_data][name]"].as_str().unwrap();
    assert!(name.starts_with("Andaman Pearl, 2027-01-20 – 2027-01-22 ("), "{name}");
    assert_eq!(form["payment_intent_data[statement_descriptor_suffix]"], "Andaman Pe");
    let expires_s: u64 = form["expires_at"].as_str().unwrap().parse().unwrap();
    assert!((1_800..=3_600).contains(&(expires_s - holdfast_server::clock::wall_clock_s())));
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_refund_waits_for_the_end_of_a_partial_dispute_and_then_goes_to_the_card() {
    let (till, stripe) = Till::with_stripe().await;
    for (has_webhook, end, refunded) in
        [(true, "won", 300_000), (true, "lost", 280_000), (false, "won", 300_000)]
    {
        let (id, payment) = paid_booking(&till).await;
        let change = |status| json!({"name": payment, "status": status, "amount": 20_000});
        let opened = stripe.control("change", change("needs_response")).await;
        if has_webhook {
            till.deliver(&opened).await.expect(204);
            assert_eq!(till.cancel(&id).await["payment"]["status"], "disputed");
        } else {
            let before = count(&stripe, "refund_lists").await;
            till.cancel(&id).await;
            until("the refused refund is tried again", async || {
                till.app.wait(1);
                count(&stripe, "refund_lists").await != before
            })
            .await;
        }
        assert!(till.open_payments().await.is_empty(), "the hotel has nothing to return");
        till.deliver(&stripe.control("change", change(end)).await).await.expect(204);
        let intent = till.read(&id).await["payment"]["intent"].take();
        until("the refund", async || {
            till.app.wait(1);
            stripe.books(&intent).await == [0, 300_000, refunded]
        })
        .await;
        assert!(!steps(&till.read(&id).await).contains("failed"));
    }
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_refund_that_stripe_refuses_after_a_lost_dispute_is_left_to_the_hotel() {
    let (till, stripe) = Till::with_stripe().await;
    let (id, payment) = paid_booking(&till).await;
    let lost = json!({"name": payment, "status": "lost", "amount": 20_000});
    till.deliver(&stripe.control("change", lost).await).await.expect(204);
    stripe.fault("refund", "before", "charge_disputed").await;
    till.cancel(&id).await;
    assert_eq!(till.when(&id, "to_refund").await["payment"]["to_refund"]["amount"], 280_000);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_dispute_reaches_an_archived_ledger_and_its_loss_makes_a_credit_note() {
    let (till, stripe) = Till::with_stripe().await;
    let (id, payment) = paid_booking(&till).await;
    till.app.wait(3 * 24 * 3_600);
    let receipts = format!("/v1/bookings/{id}/receipts");
    let receipt = till.app.guest("ann").post_once(&receipts, &json!({})).await.expect(201);
    assert!(receipt.text("paid_at")[..10] < receipt.text("issued_at")[..10]);
    wait_until_archived(&till.app, 60 * 24, &id).await;
    for (status, result) in [("needs_response", "open"), ("lost", "lost")] {
        let webhook = stripe.control("change", json!({"name": payment, "status": status})).await;
        for _ in 0..2 {
            till.deliver(&webhook).await.expect(204);
        }
        let all = format!("capture done 300000, dispute {result} 300000");
        assert_eq!(steps(&till.read(&id).await), all);
    }
    let documents = async || till.app.guest("ann").get(&receipts).await;
    until("the credit note", async || documents().await.has("credit_note")).await;
    let held = till.app.admin().get("/v1/admin/payments/holdings").await.body["items"][0].take();
    assert_eq!([&held["charged_back"]["amount"], &held["held"]["amount"]], [300_000, 0]);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_refund_that_fails_after_archiving_is_listed_until_the_hotel_has_returned_it() {
    let (till, stripe) = Till::with_stripe().await;
    let (id, _) = paid_booking(&till).await;
    till.cancel(&id).await;
    let refund = till.when(&id, "refunded").await["payment"]["steps"][1]["reference"].take();
    wait_until_archived(&till.app, 60 * 24, &id).await;
    let failed = stripe.control("change", json!({"name": refund, "status": "failed"})).await;
    till.deliver(&failed).await.expect(204);
    assert_eq!(till.open_payments().await[0]["status"], "to_refund");
    let returned = till.report(&id, "payment/refunded", &amount(300_000)).await.expect(200);
    assert_eq!(returned.body["payment"]["status"], "refunded");
    assert!(till.open_payments().await.is_empty());
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn an_erasure_deletes_the_saved_card_once_the_stay_needs_it_no_more() {
    let (till, stripe) = Till::with_stripe().await;
    let (kept, _) = paid_booking(&till).await;
    let (cancelled, _) = paid_booking(&till).await;
    till.cancel(&cancelled).await;
    till.when(&cancelled, "refunded").await;
    let operator = Principal::operator();
    Box::pin(till.app.state.privacy.erase(&operator, Named::Address(GUEST), true)).await.unwrap();
    until("one card is deleted", async || count(&stripe, "customers").await == 1).await;
    till.leave_on(&kept, 23).await;
    until_steps(&till, &kept, "capture done 300000, charge done 150000").await;
    till.app.wait(17 * 24 * 3_600);
    until("both are deleted", async || count(&stripe, "customers").await == 0).await;
    till.app.close().await;
}
