//! A guest books a plan without a deposit, and pays at the hotel.

use holdfast_engine::limits::QUOTA_ROOMS;
use serde_json::{Value, json};

use crate::api::pages::browser::Browser;
use crate::api::test_server::shown;
use crate::guest::test_node::{Caller, Hotel, TestNode, merged};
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
    let choice = [
        ("/hotel_id", &*hotel.id),
        ("/check_in", "2027-01-20"),
        ("/check_out", "2027-01-21"),
        ("/lines/0/rate_plan_id", &hotel.kinds[0].rate_plan),
        ("/lines/0/adults", "2"),
        ("/lines/0/quantity", "1"),
    ];
    let mut browser = Browser::with(app.client.clone());
    let first = browser.submit("/holds", &choice).await;
    browser.enter("/login", ANN).await;
    let again = browser.submit("/holds", &choice).await;
    let hold = first.header("location").unwrap();
    assert_eq!(again.header("location"), Some(hold), "an account could not pay at this hotel");
    app.partner("chain").delete(&format!("/v1{hold}")).await.expect(200);

    set(&app, &hotel, json!({"pay_at_hotel": true})).await;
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

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn its_guest_cannot_change_to_a_plan_with_a_deposit_but_the_hotel_can() {
    let (app, hotel, ann) = open().await;
    set(&app, &hotel, json!({"pay_at_hotel": true})).await;
    let stay = hotel.hold("2027-01-20", "2027-01-21", 1);
    let booking = ann.books_with(&stay, &at_hotel()).await.expect(201).location();
    let prepaid = &hotel.kinds[1];
    let moved = json!({"room_type_id": prepaid.room_type, "rate_plan_id": prepaid.rate_plan});
    let added = json!({"lines": [stay["lines"][0], merged(&stay["lines"][0], &moved)]});
    let room = format!("{booking}/rooms/1");
    for (path, change) in [(&room, &moved), (&booking, &added)] {
        ann.patch(path, change).await.refuses(422, "payment.method_not_taken");
    }
    ann.patch(&booking, &json!({"check_out": "2027-01-22"})).await.expect(200);
    app.partner("chain").patch(&room, &moved).await.expect(200);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_search_and_the_offers_have_only_the_plans_that_some_method_can_book() {
    for marketplace in [json!({"id": "+66812345678"}), json!({})] {
        let has_payee = marketplace["id"].is_string();
        let payments = json!({"providers": ["promptpay"], "promptpay": marketplace});
        let app = TestNode::open_paying_with_pages(payments).await;
        let hotel = app.hotel("Sea", (2, 200), |_| {}).await;
        let plan = json!({"name": {"th": "ก", "en": "A"}, "tax_inclusive": true, "deposit": {"percent_bp": 0}});
        let [free, prepaid] = [0, 1].map(|at| hotel.kinds[at].rate_plan.as_str());
        app.partner("chain").put(&format!("/v1/rate-plans/{free}"), &plan).await.expect(200);
        for (settings, plans) in [
            (json!({}), if has_payee { vec![prepaid] } else { vec![] }),
            (json!({"promptpay": "+66898765432"}), vec![prepaid]),
            (json!({"promptpay": "+66898765432", "pay_at_hotel": true}), vec![free, prepaid]),
        ] {
            set(&app, &hotel, settings).await;
            // A search with this filter uses no summaries.
            for filter in ["", "&meal_plan=room_only"] {
                let stay = "check_in=2027-01-20&check_out=2027-01-21&adults=2";
                let found = app
                    .nobody()
                    .get(&format!("/v1/search?destination=prv_83&{stay}{filter}"))
                    .await
                    .expect(200);
                assert_eq!(
                    found.body["items"][0]["offer"]["rate_plan_id"].as_str(),
                    plans.first().copied()
                );
                let path = format!("/v1/hotels/{}/offers?{stay}", hotel.id);
                let offers = app.nobody().get(&path).await.expect(200);
                assert_eq!(
                    Vec::from_iter([free, prepaid].into_iter().filter(|it| offers.has(it))),
                    plans
                );
                assert!(app.partner("chain").get(&path).await.has(free));
                let explained =
                    app.nobody().get(&path.replace("offers", "explain")).await.expect(200);
                assert_eq!(explained.has(free), plans.contains(&free));
            }
            let path = format!("/v1/hotels/{}/calendar?from=2027-01-20&to=2027-01-20", hotel.id);
            assert_eq!(
                app.nobody().get(&path).await.body["days"][0]["can_arrive"],
                !plans.is_empty()
            );
        }
        app.close().await;
    }
}
