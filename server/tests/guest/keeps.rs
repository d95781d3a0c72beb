//! What a booking keeps: the prices and taxes of its nights, its party and its deadlines. And what
//! a hotel cannot change while it has bookings.

use holdfast_server::client::Request;
use http::Method;
use serde_json::{Value, json};

use crate::guest::test_node::{Answer, Caller, Hotel, TestNode, booking};

/// Changes the hotel's first rate plan to prices without taxes, and removes its cancellation
/// policy.
async fn without_taxes(app: &TestNode, hotel: &Hotel) {
    let body = json!({"name": {"th": "ราคา", "en": "Rate"}, "tax_inclusive": false});
    let path = format!("/v1/rate-plans/{}", hotel.kinds[0].rate_plan);
    let request = Request::new(Method::PUT, &path).json(&body).if_match("*");
    app.partner("chain").send(request).await.expect(200);
}

async fn price(app: &TestNode, hotel: &Hotel, seq: u32, price: u32) {
    let kind = &hotel.kinds[0];
    let line = json!({
        "seq": seq, "room_type": kind.room_type, "rate_plan": kind.rate_plan,
        "from": "2027-01-10", "to": "2027-03-10", "price": price,
    });
    app.ari(&kind.room_type, &line).await;
}

/// Describes the hotel again as it is, except for `change`.
async fn describe(app: &TestNode, hotel: &Hotel, change: impl FnOnce(&mut Value)) -> Answer {
    let path = format!("/v1/hotels/{}", hotel.id);
    let owner = app.partner("chain");
    let said = owner.get(&path).await.expect(200).body;
    let mut body = json!({});
    for field in ["name", "province", "lat", "lon", "stars", "zone", "currency", "max_stay"] {
        body[field] = said[field].clone();
    }
    change(&mut body);
    owner.send(Request::new(Method::PUT, &path).json(&body).if_match("*")).await
}

async fn change(guest: &Caller, booking: &str, body: &Value) -> Answer {
    let path = format!("/v1/bookings/{booking}");
    guest.send(Request::new(Method::PATCH, &path).json(body).if_match("*")).await.expect(200)
}

fn nightly(answer: &Answer) -> Vec<i64> {
    let nights = answer.body["quote"]["lines"][0]["nights"].as_array().unwrap();
    nights.iter().map(|night| night["total"]["amount"].as_i64().unwrap()).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_party_named_in_another_order_keeps_its_price() {
    let app = TestNode::open().await;
    let bands = json!([{"up_to_age": 17, "charge": "free", "counts_toward_capacity": false}]);
    let hotel = app.hotel("Family", (1, 5), |body| body["age_bands"] = bands).await;
    price(&app, &hotel, 2, 100_000).await;
    let guest = app.guest("ann");
    let mut body = hotel.hold("2027-01-20", "2027-01-22", 1);
    body["lines"][0]["children_ages"] = json!([5, 8]);
    let booked = guest.books("k", &body).await;
    price(&app, &hotel, 3, 300_000).await;
    body["lines"][0]["children_ages"] = json!([8, 5]);
    let same = change(&guest, &booked.id(), &json!({"lines": body["lines"]})).await;
    assert_eq!(same.body["total"]["amount"], 200_000);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nights_that_are_kept_keep_their_taxes_when_the_hotels_profile_changes() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Taxed", (1, 5), |_| {}).await;
    without_taxes(&app, &hotel).await;
    price(&app, &hotel, 2, 100_000).await;
    let guest = app.guest("ann");
    let booked = guest.books("k", &hotel.hold("2027-01-20", "2027-01-22", 1)).await;
    assert_eq!(nightly(&booked), [117_700, 117_700]);
    let none = json!("no_service_charge_no_vat");
    describe(&app, &hotel, |body| body["tax_profile"] = none).await.expect(200);
    let longer = change(&guest, &booked.id(), &json!({"check_out": "2027-01-23"})).await;
    assert_eq!(nightly(&longer), [117_700, 117_700, 100_000]);
    assert_eq!(longer.body["total"]["amount"], 335_400);
    assert_eq!(longer.body["quote"]["vat"]["amount"], 15_400);
    let read = guest.get(&format!("/v1/bookings/{}", booked.id())).await.expect(200);
    assert_eq!(nightly(&read), nightly(&longer));
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_hotel_with_prices_holds_or_bookings_keeps_its_currency_and_zone() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Locked", (1, 5), |_| {}).await;
    let guest = app.guest("ann");
    let booked = guest.books("k", &hotel.hold("2027-01-20", "2027-01-22", 1)).await;
    let hold = guest.holds("h", &hotel.hold("2027-01-24", "2027-01-25", 1)).await;
    for (field, value, code) in
        [("currency", "USD", "hotel.currency_locked"), ("zone", "Asia/Tokyo", "hotel.zone_locked")]
    {
        let refused = describe(&app, &hotel, |body| body[field] = json!(value)).await;
        let refused = refused.refuses(409, code);
        assert_eq!(refused.body["booking_ids"], json!([booked.id()]));
        assert_eq!(refused.body["hold_id"], json!(hold));
        assert_eq!(refused.nights(), [("2027-01-10".to_owned(), "rate.present".to_owned())]);
        let layer = format!("rate_plan:{}", hotel.kinds[0].rate_plan);
        assert_eq!(refused.body["blockers"][0]["layer"], json!(layer));
    }
    // The same zone in other letters is not a change.
    let same = describe(&app, &hotel, |body| body["zone"] = json!("asia/BANGKOK")).await;
    assert_eq!(same.expect(200).body["zone"], "Asia/Bangkok");
    for nothing in ["ZZZ", "XTS", "thb", "BAHT"] {
        let refused = describe(&app, &hotel, |body| body["currency"] = json!(nothing)).await;
        let refused = refused.refuses(422, "currency.unknown");
        assert_eq!(refused.fields()[0].0, "/currency");
        let promo = json!({"code": "SAVE", "discount": {"percent_bp": 1_000}, "currency": nothing});
        let refused = app.partner("chain").post("/v1/promo-codes", nothing, &promo).await;
        assert_eq!(refused.refuses(422, "currency.unknown").fields()[0].0, "/currency");
    }
    // A hotel without prices, holds and bookings can still change its currency.
    let plain = app.draft_hotel("Free", (0, 0), |body| body["currency"] = json!("KWD")).await;
    let changed = describe(&app, &plain, |body| body["currency"] = json!("JPY")).await;
    assert_eq!(changed.expect(200).body["currency"], "JPY");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn free_cancellation_until_says_how_long_the_dry_run_costs_nothing() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Freely", (1, 5), |_| {}).await;
    without_taxes(&app, &hotel).await;
    let guest = app.guest("ann");
    let booked = guest.books("k", &hotel.hold("2027-01-10", "2027-01-12", 1)).await;
    let cancel = format!("/v1/bookings/{}?dry_run=true", booked.id());
    let stay = "check_in=2027-01-10&check_out=2027-01-12";
    let look = || async {
        let offers = format!("/v1/hotels/{}/offers?{stay}", hotel.id);
        let offers = app.nobody().get(&offers).await.expect(200);
        let search = format!("/v1/search?destination=prv_83&{stay}&free_cancellation=true");
        let found = app.nobody().get(&search).await.expect(200);
        let fee = guest.delete(&cancel).await.expect(200);
        (
            offers.body["items"][0]["free_cancellation_until"].clone(),
            found.body["total"].clone(),
            fee.body["cancellation"]["fee"]["amount"].clone(),
        )
    };
    let free = (json!("2027-01-10T23:59:59+07:00"), json!(1), json!(0));
    assert_eq!(look().await, free);
    // Long after check-in time.
    app.wait(10 * 3_600);
    guest.holds("tick", &hotel.hold("2027-02-10", "2027-02-12", 1)).await;
    assert_eq!(look().await, free);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stay_cut_short_when_it_is_not_free_says_what_is_retained() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Retained", (1, 5), |_| {}).await;
    let guest = app.guest("ann");
    // Check-in is in two days: half the price is due.
    let booked = guest.books("k", &hotel.hold("2027-01-12", "2027-01-15", 1)).await;
    assert_eq!(booked.body["balance"]["retained"]["amount"], 0);
    let shorter = change(&guest, &booked.id(), &json!({"check_out": "2027-01-13"})).await;
    let balance = &shorter.body["balance"];
    assert_eq!(shorter.body["total"]["amount"], 150_000);
    assert_eq!(
        balance["retained"]["amount"], 75_000,
        "half of three nights, minus the one that stays"
    );
    assert_eq!(balance["refund"]["amount"], 225_000);
    let path = format!("/v1/bookings/{}", booked.id());
    let given_up = guest.delete(&path).await.expect(200);
    assert_eq!(given_up.body["cancellation"]["fee"]["amount"], 225_000);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_reference_stays_taken_when_its_hold_is_given_back() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Named", (1, 5), |_| {}).await;
    let guest = app.guest("ann");
    let mut body = hotel.hold("2027-01-20", "2027-01-22", 1);
    body["client_reference"] = json!("trip-7");
    let hold = guest.holds("k", &body).await;
    guest.delete(&format!("/v1/holds/{hold}")).await.expect(200);
    let refused = guest.post("/v1/holds", "k2", &body).await;
    let refused = refused.refuses(409, "reference.duplicate");
    assert_eq!(refused.body["link"], format!("/v1/holds/{hold}"));
    app.guest("bob").holds("k", &body).await;
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stay_of_the_hotels_own_maximum_can_be_held_and_booked() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Long", (1, 4), |body| body["max_stay"] = json!(365)).await;
    let kind = &hotel.kinds[0];
    let line = json!({
        "seq": 2, "room_type": kind.room_type, "rate_plan": kind.rate_plan,
        "from": "2027-03-11", "to": "2028-02-01", "allotment": 4, "price": 150_000,
    });
    app.ari(&kind.room_type, &line).await;
    let guest = app.guest("ann");
    // 330 nights, although the quota is 300 room-nights.
    let long = hotel.hold("2027-01-20", "2027-12-16", 1);
    let hold = guest.holds("k", &long).await;
    let refused = guest.post("/v1/holds", "more", &hotel.hold("2027-01-20", "2027-03-20", 1)).await;
    let refused = refused.refuses(429, "hold.quota_exceeded");
    assert_eq!(refused.body["limit"], 365);
    assert!(refused.header("retry-after").is_some(), "the first may end");
    guest.post("/v1/bookings", "k", &booking(&hold, "tok_ok")).await.expect(201);
    // One guest may never hold two rooms for 200 nights, so the refusal does not say when to retry.
    let two = hotel.hold("2027-05-01", "2027-11-17", 2);
    let refused = guest.post("/v1/holds", "two", &two).await;
    let refused = refused.refuses(429, "hold.quota_exceeded");
    assert_eq!((&refused.body["limit"], refused.header("retry-after")), (&json!(365), None));
    app.close().await;
}
