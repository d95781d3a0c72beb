//! Rooms that are taken without paying, and payments that fail.

use futures_util::future::join_all;
use holdfast_engine::limits::QUOTA_HOLDS;
use holdfast_marketplace::limits::CODES_PER_GUEST_MAX;

use super::*;
use crate::guest::test_node::booking;
use crate::guest::visitors::visitor;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_thousand_visitors_of_one_address_book_while_another_fills_its_quota_in_one_hotel() {
    let app = TestNode::open().await;
    make_strict(&app);
    let hoarded = night(&app.hotel("Hoarded", (1, 200), |_| {}).await, 1);
    for _ in 0..QUOTA_HOLDS {
        hold(&visitor(&app).await, &hoarded).await.expect(201);
    }
    hold(&visitor(&app).await, &hoarded).await.refuses(429, "hold.quota_exceeded");
    let book_out = async |number: u8| {
        let stay = night(&app.hotel(&format!("Hotel {number}"), (1, 200), |_| {}).await, 1);
        for _ in 0..200 {
            visitor(&app).await.books("k", &stay).await;
        }
    };
    join_all((0..5).map(book_out)).await;
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn made_up_accounts_of_one_address_leave_most_of_a_hotel_on_sale() {
    let app = TestNode::open().await;
    make_strict(&app);
    let stay = night(&app.hotel("Large", (1, 200), |_| {}).await, 20);
    hold(&visitor(&app).await, &stay).await.expect(201);
    hold(&app.register("first@example.com").await.caller, &stay).await.expect(201);
    let ann = app.register(ANN).await.caller;
    let refused = hold(&ann, &stay).await.refuses(429, "hold.quota_exceeded");
    assert_eq!(refused.body["cap"], "network_share");
    prove(&app, &ann, ANN).await;
    hold(&ann, &stay).await.expect(201);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_visitor_cannot_hold_a_guesthouse_for_a_month_but_a_family_gets_the_last_three_rooms() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Small", (1, 3), |_| {}).await;
    let month = hotel.hold("2027-01-20", "2027-02-19", 3);
    let family = visitor(&app).await;
    family.delete(&hold(&family, &month).await.expect(201).location()).await.expect(200);
    make_strict(&app);
    hold(&family, &month).await.refuses(429, "hold.quota_exceeded");
    let fortnight = family.holds("k", &hotel.hold("2027-01-20", "2027-02-03", 3)).await;
    let next = hotel.hold("2027-02-03", "2027-02-17", 3);
    hold(&visitor(&app).await, &next).await.refuses(429, "hold.quota_exceeded");
    family.post_once("/v1/bookings", &booking(&fortnight, "tok_ok")).await.expect(201);
    hold(&visitor(&app).await, &next).await.expect(201);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn bookings_without_a_deposit_count_until_they_end() {
    let app = TestNode::open().await;
    make_strict(&app);
    let hotel = app.hotel("Trusting", (1, 40), |_| {}).await;
    let plan = json!({"name": {"th": "ก", "en": "A"}, "tax_inclusive": true, "deposit": {"percent_bp": 0}});
    app.partner("chain")
        .put(&format!("/v1/rate-plans/{}", hotel.kinds[0].rate_plan), &plan)
        .await
        .expect(200);
    for (caller, rooms) in [(visitor(&app).await, 10), (proved(&app, ANN).await, 20)] {
        let booked = caller.books("k", &night(&hotel, rooms)).await.location();
        hold(&caller, &night(&hotel, 1)).await.refuses(429, "hold.quota_exceeded");
        let larger = json!({"lines": night(&hotel, rooms + 1)["lines"]});
        caller.patch(&booked, &larger).await.refuses(429, "hold.quota_exceeded");
        caller.patch(&booked, &json!({"check_out": "2027-01-22"})).await.expect(200);
        caller.delete(&booked).await.expect(200);
        hold(&caller, &night(&hotel, 1)).await.expect(201);
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn another_click_on_reserve_leaves_one_hold_which_the_hotel_sees_and_releases() {
    let app = TestNode::open_for_browsers(true).await;
    make_strict(&app);
    let hotel = app.hotel("Sea", (2, 3), |_| {}).await;
    let mut browser = Browser::with(app.client.clone());
    let first = reserve(&mut browser, &hotel, 0, "1").await;
    assert_eq!(reserve(&mut browser, &hotel, 0, "1").await, first);
    let (desk, list) = (app.partner("chain"), format!("/v1/hotels/{}/holds", hotel.id));
    for (kind, rooms) in [(1, "1"), (1, "3"), (0, "3")] {
        let chosen = reserve(&mut browser, &hotel, kind, rooms).await;
        assert_eq!(desk.get(&list).await.ids(), [chosen]);
    }
    let held = desk.get(&list).await.ids();
    assert!(reserve(&mut browser, &hotel, 1, "4").await.starts_with("new?"));
    assert_eq!(desk.get(&list).await.ids(), held, "a choice that cannot be had costs no rooms");
    let waiting = app.guest("bob");
    let entry = waiting.post_once("/v1/waitlist", &night(&hotel, 3)).await.expect(201).location();
    assert!(reserve(&mut browser, &hotel, 0, "2").await.starts_with("new?"));
    assert_eq!(desk.get(&list).await.ids(), held, "nor does one that the waitlist would forestall");
    waiting.delete(&entry).await;

    app.partner("rival").get(&list).await.expect(404);
    app.colleague(&desk, ANN, "staff").await;
    let mut portal = signed_in(&app, ANN).await;
    let release = format!("/partner/holds/{}/release", held[0]);
    let page = portal.get(&list.replace("/v1", "/partner")).await;
    assert!(String::from_utf8_lossy(&page.body).contains(&release));
    assert_eq!(portal.submit(&release, &[]).await.status, 303);
    assert!(desk.get(&list).await.ids().is_empty());
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_click_on_reserve_releases_what_an_interrupted_one_or_another_window_has_left() {
    let app = TestNode::open_for_browsers(true).await;
    let hotel = app.hotel("Sea", (1, 9), |_| {}).await;
    let ann = proved(&app, ANN).await;
    let mut browser = signed_in(&app, ANN).await;
    let chosen = reserve(&mut browser, &hotel, 0, "1").await;
    hold(&ann, &night(&hotel, 2)).await.expect(201);
    assert_eq!(reserve(&mut browser, &hotel, 0, "1").await, chosen);
    let held = app.partner("chain").get(&format!("/v1/hotels/{}/holds", hotel.id)).await;
    assert_eq!(held.ids(), [chosen]);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_a_visitors_own_unpaid_codes_keep_it_from_paying() {
    let payments =
        json!({"providers": ["promptpay"], "promptpay": {"id": "+66812345678", "minutes": 10}});
    let app = TestNode::open_paying(payments, json!({"from": "desk@example.com"})).await;
    let stay = night(&app.hotel("Sea", (1, 90), |_| {}).await, 1);
    let (ann, transfer) = (visitor(&app).await, json!({"payment": {"method": "promptpay"}}));
    for _ in 0..CODES_PER_GUEST_MAX {
        let paid = ann.books_with(&stay, &transfer).await.expect(202).location();
        app.admin().post_once(&format!("{paid}/payment/confirm"), &json!({})).await.expect(200);
        ann.books_with(&stay, &transfer).await.expect(202);
        app.wait(1_800);
    }
    ann.books_with(&stay, &transfer).await.refuses(429, "payment.too_many_codes");
    visitor(&app).await.books_with(&stay, &transfer).await.expect(202);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn declined_cards_stop_their_visitor_and_then_new_holds_but_no_other_guests_payment() {
    let app = TestNode::open().await;
    make_strict(&app);
    let stay = night(&app.hotel("Sea", (1, 90), |_| {}).await, 1);
    let pay = async |caller: &Caller, hold: &str, token| {
        caller.post_once("/v1/bookings", &booking(hold, token)).await
    };
    let honest = visitor(&app).await;
    let own = honest.holds("k", &stay).await;
    pay(&honest, &own, "tok_declined").await.refuses(402, "payment.declined");
    for _ in 0..4 {
        let thief = visitor(&app).await;
        let held = thief.holds("k", &stay).await;
        for _ in 0..5 {
            pay(&thief, &held, "tok_declined").await.expect(402);
        }
        pay(&thief, &held, "tok_ok").await.refuses(429, "payment.too_many_failures");
    }
    hold(&visitor(&app).await, &stay).await.refuses(429, "payment.too_many_failures");
    pay(&honest, &own, "tok_ok").await.expect(201);
    hold(&honest, &night(&app.hotel("Hill", (1, 9), |_| {}).await, 1)).await.expect(201);
    app.wait(3_600);
    hold(&honest, &stay).await.expect(201);
    app.close().await;
}
