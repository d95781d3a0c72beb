//! Payments by card from booking to their end, with a double of Stripe and with the mock provider.

use holdfast_marketplace::registry::Table;
use holdfast_server::client::Request;
use holdfast_testkit::nodes::until;
use holdfast_testkit::smtp::Smtp;
use holdfast_testkit::stripe::Stripe;
use http::{HeaderName, Method};
use serde_json::{Value, json};

use crate::guest::test_node::{Answer, Hotel, TestNode, booking};

pub const GUEST: &str = "somchai@example.com";

/// A hotel whose nights cost 1,500.00: free to cancel until 7 days before, then half.
pub struct Till {
    pub app: TestNode,
    pub hotel: Hotel,
    pub smtp: Smtp,
}

pub fn amount(satang: i64) -> Value {
    json!({"amount": {"amount": satang, "currency": "THB"}})
}

/// Kind, result and amount of each step.
pub fn steps(booking: &Value) -> String {
    let steps = booking["payment"]["steps"].as_array().unwrap().iter();
    let words =
        steps.map(|it| format!("{} {} {}", it["kind"], it["result"], it["amount"]["amount"]));
    words.collect::<Vec<_>>().join(", ").replace('"', "")
}

impl Till {
    pub async fn open(payments: Value) -> Self {
        let smtp = Smtp::start(&[]);
        let mail =
            json!({"from": "desk@example.com", "smtp": format!("smtp://127.0.0.1:{}", smtp.port)});
        let app = TestNode::open_paying(payments, mail).await;
        let registry = app.state.reader().registry();
        until("mail", async || registry.count(Table::LettersFollowed as u8) == 1).await;
        let hotel = app.hotel("Andaman Pearl", (1, 20), |_| {}).await;
        Self { app, hotel, smtp }
    }

    pub async fn with_stripe() -> (Self, Stripe) {
        let stripe = Stripe::start();
        (Self::open(json!({"providers": ["stripe"], "stripe": stripe.section()})).await, stripe)
    }

    /// The body that books two nights from a day of January on.
    pub async fn order(&self, day: u8, payment: Value) -> Value {
        let (check_in, check_out) = (format!("2027-01-{day}"), format!("2027-01-{}", day + 2));
        let key = holdfast_server::random::bits().to_string();
        let hold =
            self.app.guest("ann").holds(&key, &self.hotel.hold(&check_in, &check_out, 1)).await;
        let mut body = booking(&hold, "");
        body["payment"] = payment;
        body
    }

    pub async fn send(&self, order: &Value) -> Answer {
        self.app.guest("ann").post("/v1/bookings", order["hold_id"].as_str().unwrap(), order).await
    }

    pub async fn book(&self, day: u8, token: &str) -> Answer {
        let method = if token.starts_with("pm_") { "stripe" } else { "mock" };
        self.send(&self.order(day, json!({"method": method, "token": token})).await).await
    }

    pub async fn read(&self, id: &str) -> Value {
        self.app.guest("ann").get(&format!("/v1/bookings/{id}")).await.expect(200).body
    }

    /// Waits until the payment has a status; time passes meanwhile, so that steps are retried.
    pub async fn when(&self, id: &str, status: &str) -> Value {
        until(status, async || {
            self.app.time.advance(std::time::Duration::from_millis(200));
            self.read(id).await["payment"]["status"] == status
        })
        .await;
        self.read(id).await
    }

    pub async fn leave_on(&self, id: &str, day: u8) {
        let change = Request::new(Method::PATCH, format!("/v1/bookings/{id}")).if_match("*");
        let change = change.json(&json!({"check_out": format!("2027-01-{day}")}));
        self.app.guest("ann").send(change).await.expect(200);
    }

    pub async fn cancel(&self, id: &str) -> Value {
        self.app.guest("ann").delete(&format!("/v1/bookings/{id}")).await.expect(200).body
    }

    /// What the hotel says of a booking.
    pub async fn report(&self, id: &str, what: &str, body: &Value) -> Answer {
        let key = holdfast_server::random::bits().to_string();
        self.app.partner("chain").post(&format!("/v1/bookings/{id}/{what}"), &key, body).await
    }

    pub async fn open_payments(&self) -> Vec<Value> {
        let path = format!("/v1/hotels/{}/payments", self.hotel.id);
        let page = self.app.partner("chain").get(&path).await.expect(200).body;
        page["items"].as_array().unwrap().clone()
    }

    pub async fn put(&self, path: &str, body: &Value) -> Answer {
        self.app.partner("chain").send(Request::put(path).if_match("*").json(body)).await
    }

    pub async fn set_deposit(&self, percent_bp: u16) {
        let body = json!({
            "name": {"th": "ราคา", "en": "Rate"}, "tax_inclusive": true,
            "deposit": {"percent_bp": percent_bp},
            "cancellation": [{"until_days": 1, "until_time": "18:00", "penalty": {"percent_bp": 0}}],
        });
        self.put(&format!("/v1/rate-plans/{}", self.hotel.kinds[0].rate_plan), &body)
            .await
            .expect(200);
    }

    /// The text of the guest's mail whose subject begins like this.
    pub async fn mail(&mut self, subject: &str) -> String {
        let mut found = None;
        until(subject, async || {
            let is_it = |mail: &Value| mail["subject"].as_str().unwrap().starts_with(subject);
            found = self.smtp.with("to", GUEST).into_iter().find(is_it);
            found.is_some()
        })
        .await;
        found.unwrap()["text"].as_str().unwrap().to_owned()
    }

    pub async fn deliver(&self, webhook: &Value) -> Answer {
        let [body, signature] =
            ["body", "signature"].map(|it| webhook[it].as_str().unwrap().to_owned());
        let request = Request::post("/v1/payments/webhooks/stripe").bytes("application/json", body);
        let request = request.header(HeaderName::from_static("stripe-signature"), signature);
        self.app.nobody().send(request).await
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_change_charges_or_refunds_the_difference_and_a_cancellation_refunds_all_but_the_fee() {
    let (till, stripe) = Till::with_stripe().await;
    let booked = till.book(20, "pm_card_visa").await.expect(201);
    let (id, intent) = (booked.id(), &booked.body["payment"]["intent"]);
    assert_eq!(booked.body["payment"]["status"], "authorised");
    assert_eq!(till.when(&id, "captured").await["version"], 1);
    till.leave_on(&id, 24).await;
    till.when(&id, "captured").await;
    till.leave_on(&id, 23).await;
    till.when(&id, "partly_refunded").await;
    assert_eq!(stripe.books(intent).await, [0, 600_000, 150_000]);

    till.app.wait(5 * 86_400);
    let cancelled = till.cancel(&id).await;
    assert_eq!(cancelled["cancellation"]["refund"]["amount"], 225_000);
    let ended = till.when(&id, "partly_refunded").await;
    // The second payment cannot give back more than is left of it.
    let all = "capture done 300000, charge done 300000, refund done 150000, refund done 150000, \
               refund done 75000";
    assert_eq!(steps(&ended), all);
    assert_eq!(stripe.books(intent).await, [0, 600_000, 375_000]);
    assert_eq!(ended["payment"]["refunded"]["amount"], 375_000);
    assert_eq!(till.cancel(&id).await, cancelled, "the first answer");
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn no_failure_of_the_provider_moves_money_twice_even_after_it_has_forgotten_our_keys() {
    let (till, stripe) = Till::with_stripe().await;
    let faults = [json!("drop"), json!(500), json!(429), json!(503)];
    for (when, how) in
        ["before", "after"].iter().flat_map(|it| faults.iter().map(move |how| (it, how)))
    {
        for on in ["capture", "charge", "refund"] {
            stripe.fault(on, when, how.clone()).await;
        }
        let settled = async |id: &str, status: &str| {
            until(status, async || {
                till.app.wait(1);
                stripe.control("forget", json!({})).await;
                till.read(id).await["payment"]["status"] == status
            })
            .await;
        };
        let booked = till.book(25, "pm_card_visa").await.expect(201);
        let id = booked.id();
        // Without waiting for the capture.
        till.leave_on(&id, 28).await;
        settled(&id, "captured").await;
        till.leave_on(&id, 26).await;
        settled(&id, "partly_refunded").await;
        let books = stripe.books(&booked.body["payment"]["intent"]).await;
        assert_eq!(books, [0, 450_000, 300_000], "{how} {when}");
        assert_eq!(stripe.control("books", json!({})).await["faults"], 0);
    }
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_lost_authorisation_is_continued_by_a_retry_or_else_voided() {
    let (till, stripe) = Till::with_stripe().await;
    for token in ["pm_card_chargeDeclined", "pm_card_authenticationRequired"] {
        till.book(20, token).await.refuses(402, "payment.declined");
    }
    let card = json!({"method": "stripe", "token": "pm_card_visa"});
    let (retried, abandoned) = (till.order(20, card.clone()).await, till.order(20, card).await);
    for order in [&retried, &abandoned] {
        stripe.fault("authorise", "after", "drop").await;
        till.send(order).await.refuses(504, "payment.unknown");
    }
    till.when(&till.send(&retried).await.expect(201).id(), "captured").await;
    assert_eq!(stripe.books(&Value::Null).await, [300_000, 300_000, 0]);
    till.app.wait(121);
    // A hold of the same rooms makes the log end the other one.
    till.order(20, json!({})).await;
    until("the void", async || stripe.books(&Value::Null).await == [0, 300_000, 0]).await;
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_deposit_is_taken_at_booking_and_the_balance_on_its_date() {
    let (till, stripe) = Till::with_stripe().await;
    till.set_deposit(2_500).await;
    let at_hotel = till.book(20, "pm_card_visa").await.expect(201);
    let settings = format!("/v1/hotels/{}/payment-settings", till.hotel.id);
    till.put(&settings, &json!({"balance_days": 366})).await.refuses(422, "field.range");
    till.put(&settings, &json!({"balance_days": 7})).await.expect(200);
    let order = till.order(20, json!({"method": "stripe", "token": "pm_card_visa"})).await;
    let hold = format!("/v1/holds/{}", order["hold_id"].as_str().unwrap());
    assert_eq!(till.app.guest("ann").get(&hold).await.body["balance_due_on"], "2027-01-13");
    let id = till.send(&order).await.expect(201).id();
    till.put(&settings, &json!({})).await.expect(200);
    let balance = till.when(&id, "captured").await["balance"].take();
    assert_eq!(
        (&balance["scheduled"]["amount"], &balance["at_hotel"]["amount"]),
        (&json!(225_000), &json!(0))
    );

    // Ten minutes before midnight at the hotel. The worker has seen that time once it has captured
    // another booking.
    till.app.wait((2 * 24 + 13) * 3_600 + 50 * 60);
    till.when(&till.book(20, "pm_card_visa").await.expect(201).id(), "captured").await;
    assert_eq!(steps(&till.read(&id).await), "capture done 75000");
    till.app.wait(600);
    until("the balance", async || steps(&till.read(&id).await).ends_with("charge done 225000"))
        .await;
    assert_eq!(stripe.books(&at_hotel.body["payment"]["intent"]).await, [0, 75_000, 0]);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_no_show_is_charged_its_fee_although_nothing_was_due_at_booking() {
    let (till, stripe) = Till::with_stripe().await;
    till.set_deposit(0).await;
    till.book(10, "pm_card_authenticationRequired").await.refuses(402, "payment.declined");
    let booked = till.book(10, "pm_card_visa").await.expect(201);
    assert_eq!(booked.body["payment"]["status"], "not_required");
    till.report(&booked.id(), "no-show", &json!({})).await.expect(200);
    assert_eq!(steps(&till.when(&booked.id(), "captured").await), "charge done 300000");
    assert_eq!(stripe.books(&Value::Null).await, [0, 300_000, 0]);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_declined_charge_is_mailed_and_paid_at_the_hotel_which_also_returns_that_part() {
    let (mut till, stripe) = Till::with_stripe().await;
    let id = till.book(20, "pm_card_once").await.expect(201).id();
    till.leave_on(&id, 23).await;
    assert_eq!(till.when(&id, "failed").await["balance"]["due"]["amount"], 150_000);
    assert!(till.mail("Payment failed").await.contains("1,500.00"));
    for wrong in [0, 150_001] {
        till.report(&id, "payment/received", &amount(wrong)).await.refuses(422, "payment.amount");
    }
    let path = format!("/v1/bookings/{id}/payment/received");
    till.app.partner("rival").post(&path, "k", &amount(1)).await.refuses(404, "booking.not_found");
    // A part does not make the card pay the rest.
    let part = till.report(&id, "payment/received", &amount(50_000)).await.expect(200);
    assert_eq!(part.body["payment"]["status"], "failed");
    let paid = till.report(&id, "payment/received", &amount(100_000)).await.expect(200);
    assert_eq!(paid.body["payment"]["status"], "captured");
    till.report(&id, "payment/confirm", &json!({})).await.refuses(409, "booking.state");

    till.cancel(&id).await;
    assert_eq!(till.when(&id, "to_refund").await["payment"]["to_refund"]["amount"], 150_000);
    until("it is listed", async || till.open_payments().await.len() == 1).await;
    till.report(&id, "payment/refunded", &amount(150_001)).await.refuses(422, "payment.amount");
    let ended = till.report(&id, "payment/refunded", &amount(150_000)).await.expect(200).body;
    let all = "capture done 300000, charge failed 150000, charge done 50000, charge done 100000, \
               refund done 300000, refund done 150000";
    assert_eq!((steps(&ended), &ended["payment"]["status"]), (all.to_owned(), &json!("refunded")));
    assert!(till.open_payments().await.is_empty());
    assert_eq!(stripe.books(&Value::Null).await, [0, 300_000, 300_000]);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_dispute_stops_refunds_until_it_is_won_and_a_refund_can_fail_later() {
    let (till, stripe) = Till::with_stripe().await;
    let id = till.book(20, "pm_card_visa").await.expect(201).id();
    let name = till.when(&id, "captured").await["payment"]["reference"].take();
    let change = async |name: &Value, status: &str, age_s: u32| {
        stripe.control("change", json!({"name": name, "status": status, "age_s": age_s})).await
    };
    till.deliver(&change(&name, "needs_response", 600).await)
        .await
        .refuses(400, "payment.signature");
    let opened = change(&name, "needs_response", 0).await;
    let mut forged = opened.clone();
    forged["body"] = format!("{} ", opened["body"].as_str().unwrap()).into();
    till.deliver(&forged).await.refuses(400, "payment.signature");
    for _ in 0..2 {
        till.deliver(&opened).await.expect(204);
    }
    assert_eq!(till.cancel(&id).await["payment"]["status"], "disputed");

    // The earlier webhook comes last.
    for webhook in [&change(&name, "won", 0).await, &opened] {
        till.deliver(webhook).await.expect(204);
    }
    let refunded = till.when(&id, "refunded").await;
    assert_eq!(steps(&refunded), "capture done 300000, dispute won 300000, refund done 300000");
    till.deliver(&change(&refunded["payment"]["steps"][2]["reference"], "failed", 0).await)
        .await
        .expect(204);
    assert_eq!(till.when(&id, "to_refund").await["payment"]["refunded"]["amount"], 0);
    let listed = async || till.app.admin().get("/v1/admin/refunds").await.body["items"].take();
    until("the admin sees it", async || listed().await[0]["booking_id"] == *id).await;
    let part = till.report(&id, "payment/refunded", &amount(100_000)).await.expect(200);
    assert_eq!(part.body["payment"]["to_refund"]["amount"], 200_000, "the card stays out of it");
    let unknown = Request::post("/v1/payments/webhooks/promptpay").json(&json!({}));
    till.app.nobody().send(unknown).await.refuses(404, "payment.provider_unknown");
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn each_token_of_the_mock_provider_has_its_end() {
    let till = Till::open(json!({})).await;
    let lost = till.order(20, json!({"method": "mock", "token": "tok_lost"})).await;
    till.send(&lost).await.refuses(504, "payment.unknown");
    let booked = [
        (till.book(20, "tok_slow").await, "captured", "capture done 300000"),
        (till.send(&lost).await, "captured", "capture done 300000"),
        (till.book(20, "tok_partial").await, "failed", "capture done 150000, charge failed 150000"),
        (
            till.book(20, "tok_dispute").await,
            "disputed",
            "dispute open 300000, capture done 300000",
        ),
    ];
    for (answer, status, all) in booked {
        let id = answer.expect(201).id();
        till.when(&id, status).await;
        until(all, async || steps(&till.read(&id).await) == all).await;
    }
    let refused = till.send(&till.order(20, json!({"method": "promptpay"})).await).await;
    refused.refuses(422, "payment.method_unknown");
    till.send(&till.order(20, json!({"method": "mock"})).await)
        .await
        .refuses(422, "field.required");
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_hotels_change_does_not_reach_the_card_and_what_it_took_it_returns_itself() {
    let till = Till::open(json!({})).await;
    let id = till.book(20, "tok_ok").await.expect(201).id();
    let change = Request::new(Method::PATCH, format!("/v1/bookings/{id}")).if_match("*");
    till.app
        .partner("chain")
        .send(change.json(&json!({"check_out": "2027-01-24"})))
        .await
        .expect(200);
    assert_eq!(steps(&till.when(&id, "due").await), "capture done 300000");
    till.report(&id, "payment/received", &amount(300_000)).await.expect(200);
    till.app.wait(5 * 86_400);
    assert_eq!(till.cancel(&id).await["payment"]["to_refund"]["amount"], 300_000);
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn the_balance_includes_the_fee_that_a_shorter_stay_has_retained() {
    let till = Till::open(json!({})).await;
    till.set_deposit(2_500).await;
    let settings = format!("/v1/hotels/{}/payment-settings", till.hotel.id);
    till.put(&settings, &json!({"balance_days": 0})).await.expect(200);
    let id = till.book(11, "tok_ok").await.expect(201).id();
    // Past the deadline, and before midnight.
    till.app.wait(9 * 3_600);
    till.leave_on(&id, 12).await;
    assert_eq!(till.when(&id, "captured").await["balance"]["scheduled"]["amount"], 225_000);
    till.app.wait(5 * 3_600);
    until("all", async || till.read(&id).await["payment"]["captured"]["amount"] == 300_000).await;
    till.app.close().await;
}
