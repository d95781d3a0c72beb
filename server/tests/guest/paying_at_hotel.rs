//! A guest books a plan without a deposit, and pays at the hotel.

use holdfast_engine::limits::QUOTA_ROOMS;
use serde_json::{Value, json};

use crate::api::pages::browser::Browser;
use crate::api::test_server::shown;
use crate::guest::test_node::{Caller, Hotel, TestNode};
use crate::guest::visitors::visitor;

const ANN: &str = "ann@example.com";

/// Only the hotel's first plan has no deposit. The guest's address is verified.
async fn open() -> (TestNode, Hotel, Caller) {
    let payments = json!({"providers": ["promptpay"], "promptpay": {"id": "+66812345678"}});
    let app = TestNode::open_paying_with_pages(payments).await;
    let hotel = app.hotel("Sea", (2, 200), |_| {}).await;
    let plan = json!({"name": {"th": "ก", "en": "A"}, "tax_inclusive": true, "deposit": {"percent_bp": 0}});
    let path = format!("/v1/rate-plans/{}", hotel.kinds[0].rate_plan);
    app.partner("chain").put(&path, &plan).await.expect(200);
    let ann = app.register(ANN).await.caller;
    app.verify(ANN).await;
    (app, hotel, ann)
}

async fn set(app: &TestNode, hotel: &Hotel, settings: Value) -> Value {
    let path = format!("/v1/hotels/{}/payment-settings", hotel.id);
    app.partner("chain").put(&path, &settings).await.expect(200).body
}

fn at_hotel() -> Value {
    json!({"payment": {"method": "at_hotel"}})
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn it_needs_the_hotels_consent_a_plan_without_a_deposit_and_a_verified_address() {
    let (app, hotel, ann) = open().await;
    let stay = hotel.hold("2027-01-20", "2027-01-21", 1);
    ann.books_with(&stay, &at_hotel()).await.expect(403);
    set(&app, &hotel, json!({"pay_at_hotel": true})).await;
    assert_eq!(set(&app, &hotel, json!({"balance_days": 7})).await["pay_at_hotel"], true);

    for unverified in [visitor(&app).await, app.register("bob@example.com").await.caller] {
        unverified.books_with(&stay, &at_hotel()).await.refuses(422, "payment.method_not_taken");
    }
    app.agent("tours").books_with(&stay, &at_hotel()).await.expect(403);
    let mut prepaid = stay.clone();
    prepaid["lines"][0]["room_type_id"] = hotel.kinds[1].room_type.clone().into();
    prepaid["lines"][0]["rate_plan_id"] = hotel.kinds[1].rate_plan.clone().into();
    ann.books_with(&prepaid, &at_hotel()).await.expect(403);

    let booked = ann.books_with(&stay, &at_hotel()).await.expect(201).body;
    assert_eq!(booked["balance"]["at_hotel"], booked["total"]);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn such_a_booking_counts_against_the_quota_without_the_strict_rules() {
    let (app, hotel, ann) = open().await;
    set(&app, &hotel, json!({"pay_at_hotel": true})).await;
    let rooms = |rooms| hotel.hold("2027-01-20", "2027-01-21", rooms);
    let booked = ann.books_with(&rooms(QUOTA_ROOMS), &at_hotel()).await.expect(201);
    ann.post_once("/v1/holds", &rooms(1)).await.refuses(429, "hold.quota_exceeded");
    ann.delete(&booked.location()).await.expect(200);
    ann.post_once("/v1/holds", &rooms(1)).await.expect(201);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_visitor_is_led_to_sign_in_and_then_has_one_hold_that_can_be_paid_at_the_hotel() {
    let (app, hotel, _) = open().await;
    set(&app, &hotel, json!({"pay_at_hotel": true})).await;
    let choice = [
        ("/hotel_id", &*hotel.id),
        ("/check_in", "2027-01-20"),
        ("/check_out", "2027-01-21"),
        ("/lines/0/rate_plan_id", &hotel.kinds[0].rate_plan),
        ("/lines/0/adults", "2"),
        ("/lines/0/quantity", "1"),
    ];
    let mut browser = Browser::with(app.client.clone());
    let held = browser.submit("/holds", &choice).await;
    let page = shown(&browser.get(held.header("location").unwrap()).await);
    assert!(page.contains("To pay at the hotel, reserve with") && !page.contains("at_hotel"));
    browser.enter("/login", ANN).await;
    let held = browser.submit("/holds", &choice).await;
    let path = held.header("location").unwrap();
    assert!(shown(&browser.get(path).await).contains("value=\"at_hotel\""));
    let holds = app.partner("chain").get(&format!("/v1/hotels/{}/holds", hotel.id)).await.ids();
    assert_eq!(holds, [path.trim_start_matches("/holds/")]);
    let order = [
        ("/hold_id", &*holds[0]),
        ("/guest/name", "Ann"),
        ("/guest/email", ANN),
        ("/payment/method", "at_hotel"),
    ];
    let booked = browser.submit("/bookings", &order).await;
    assert!(booked.header("location").unwrap().starts_with("/bookings/bkg_"));
    app.close().await;
}
