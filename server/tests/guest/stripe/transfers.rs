//! PromptPay on Stripe's page: it confirms by itself, and leaves no card to charge or money to release.

use holdfast_testkit::nodes::until;
use holdfast_testkit::stripe::Stripe;
use serde_json::{Value, json};

use super::{RETURN_URL, count, redirect_of};
use crate::guest::cards::{Till, steps};

async fn open() -> (Till, Stripe) {
    let stripe = Stripe::start();
    let section = json!({"providers": ["stripe", "stripe_promptpay"], "stripe": stripe.section()});
    (Till::open(section).await, stripe)
}

fn transfer() -> Value {
    json!({"method": "stripe_promptpay", "return_url": RETURN_URL})
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn it_books_by_itself_leaves_a_higher_price_to_the_hotel_and_is_refunded_by_stripe() {
    let (till, stripe) = open().await;
    let order = till.order(20, transfer()).await;
    let webhook = stripe.control("visit", json!({"url": redirect_of(&till, &order).await})).await;
    till.deliver(&webhook).await.expect(204);
    let id = till.send(&order).await.expect(201).id();
    till.when(&id, "captured").await;
    till.leave_on(&id, 23).await;
    assert_eq!(steps(&till.when(&id, "due").await), "capture done 300000");

    till.cancel(&id).await;
    until("Stripe waits for the guest's bank account", async || {
        till.app.wait(1);
        count(&stripe, "refund_lists").await.as_u64() >= Some(1)
    })
    .await;
    assert_eq!(steps(&till.read(&id).await), "capture done 300000, refund pending 300000");
    stripe.control("finish_refunds", json!({})).await;
    till.when(&id, "refunded").await;

    till.set_deposit(0).await;
    till.send(&till.order(20, transfer()).await).await.refuses(422, "payment.method_not_taken");
    let without_url = till.order(20, json!({"method": "stripe_promptpay"})).await;
    till.send(&without_url).await.refuses(422, "field.required");
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_transfer_whose_hold_has_ended_is_refunded_once_and_listed_if_that_fails() {
    let (till, stripe) = open().await;
    let order = till.order(20, transfer()).await;
    let webhook = stripe.control("visit", json!({"url": redirect_of(&till, &order).await})).await;
    till.app.wait(20 * 60 + 1);
    for _ in 0..2 {
        till.deliver(&webhook).await.expect(204);
    }
    until("it is returned", async || count(&stripe, "customers").await == 0).await;
    stripe.control("finish_refunds", json!({})).await;
    assert_eq!(stripe.books(&Value::Null).await, [0, 300_000, 300_000]);

    // After the customer, the page and the payment, it is the double's fourth object.
    let failed = stripe.control("change", json!({"name": "re_4", "status": "failed"})).await;
    till.deliver(&failed).await.expect(204);
    let listed =
        till.app.admin().get("/v1/admin/payments/differences").await.body["items"][0].take();
    assert_eq!(
        [&listed["at_provider"]["amount"], &listed["in_ledger"]],
        [&json!(300_000), &Value::Null]
    );
    till.app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_free_stay_is_booked_without_a_transfer() {
    let (till, stripe) = open().await;
    let kind = &till.hotel.kinds[0];
    let free = json!({
        "seq": 1, "room_type": kind.room_type, "rate_plan": kind.rate_plan,
        "from": "2027-01-20", "to": "2027-01-21", "price": 0,
    });
    till.app.ari("free", &free).await;
    let booked = till.send(&till.order(20, transfer()).await).await.expect(201);
    assert_eq!(booked.body["payment"]["status"], "not_required");
    assert_eq!(count(&stripe, "customers").await, 0);
    till.app.close().await;
}
