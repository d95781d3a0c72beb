//! Changes that come one after the other. Cases that share a server have a hotel each.

use serde_json::json;

use super::prices::wait_for_payment;
use super::{ROUTES, Resort, SUITE, TWIN, bill, column, dates, non_refundable, policy};
use crate::guest::test_node::{TestNode, merged};
use crate::guest::who_pays::amounts;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_card_pays_what_the_guest_adds_but_not_again_what_the_hotel_has_refunded() {
    let app = TestNode::open_paying(json!({"providers": ["mock"]}), json!({})).await;
    let resort = Resort::open(&app).await;
    let Resort { guest, desk, .. } = &resort;
    let path = resort.book(&resort.twins(20, 23, 1)).await;
    wait_for_payment(&resort, &path, "captured", 300_000).await;
    desk.patch(&path, &dates(20, 21)).await.expect(200);
    wait_for_payment(&resort, &path, "refunded", 200_000).await;
    assert_eq!(bill(&desk.patch(&path, &dates(20, 23)).await), [300_000, 0, 0, 200_000]);
    guest.patch(&path, &dates(20, 24)).await.expect(200);
    wait_for_payment(&resort, &path, "captured", 400_000).await;
    assert_eq!(bill(&guest.get(&path).await), [400_000, 0, 0, 200_000]);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_change_is_priced_by_what_the_earlier_ones_have_left() {
    let app = TestNode::open().await;
    Box::pin(a_guest_in_house_takes_a_cheaper_plan_with_its_policy(&app)).await;
    Box::pin(a_stay_that_reaches_the_minimum_again_gets_its_discount_back(&app)).await;
    Box::pin(the_hotel_takes_the_last_room_and_keeps_the_fees_of_the_others(&app)).await;
    Box::pin(the_fee_of_one_room_is_due_beside_the_deposit_of_another(&app)).await;
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_request_that_must_not_change_a_booking_leaves_it_as_it_is() {
    let app = TestNode::open().await;
    Box::pin(rooms_that_are_named_as_they_are_make_no_new_version(&app)).await;
    Box::pin(no_booking_checks_out_while_a_room_is_still_to_arrive(&app)).await;
    Box::pin(a_booking_has_at_most_64_lines(&app)).await;
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_booking_in_one_request_keeps_each_name_with_its_room() {
    let app = TestNode::open().await;
    let resort = Resort::open(&app).await;
    let lines = [TWIN, SUITE, TWIN].map(|kind| resort.line(kind, 1));
    let body = json!({
        "stay": merged(&resort.twins(20, 21, 1), &json!({"lines": lines})),
        "guest": {"name": "Anong", "email": "anong@example.com", "phone": "+66 81 234 5678"},
        "payment": {"method": "mock", "token": "tok_ok"},
        "room_guests": ["Anong", "Boon", "Chai"],
    });
    let path = resort.guest.post_once("/v1/bookings", &body).await.expect(201).location();
    let rooms = resort.rooms(&path, "").await;
    let totals = ["Anong", "Boon", "Chai"].map(|name| {
        let room = rooms.iter().find(|room| room["guest_name"] == name).expect(name);
        amounts(room, ["total"])[0]
    });
    assert_eq!(totals, [100_000, 250_000, 100_000]);
    app.close().await;
}

async fn a_guest_in_house_takes_a_cheaper_plan_with_its_policy(app: &TestNode) {
    let mut resort = Resort::open(app).await;
    resort.set_plan(TWIN, &policy(&json!({"percent_bp": 0}))).await.expect(200);
    resort.set_plan(SUITE, &non_refundable()).await.expect(200);
    resort.set_calendar(SUITE, &json!({"price": 80_000})).await;
    let Resort { guest, desk, .. } = &resort;
    let none = json!({});
    for route in ROUTES {
        let path = resort.book(&resort.twins(10, 13, 1)).await;
        desk.post_once(&format!("{path}/check-in"), &none).await.expect(200);
        let moved = route.change(guest, &path, &resort.product(SUITE), &none).await;
        assert_eq!(bill(&moved), [240_000, 0, 60_000, 0], "{route:?}");
        let shorter = guest.patch(&path, &dates(10, 11)).await;
        assert_eq!(bill(&shorter), [80_000, 160_000, 60_000, 0], "{route:?}");
    }
}

async fn a_stay_that_reaches_the_minimum_again_gets_its_discount_back(app: &TestNode) {
    let resort = Resort::open(app).await;
    let promo = json!({"code": "LONG", "discount": {"percent_bp": 4_000}, "min_nights": 3});
    resort.desk.post_once("/v1/promo-codes", &promo).await.expect(201);
    let path = resort.book(&merged(&resort.twins(20, 23, 1), &json!({"promo_code": "LONG"}))).await;
    for (check_out, nightly) in [(22, vec![90_000; 2]), (23, vec![60_000; 3])] {
        let changed = resort.guest.patch(&path, &dates(20, check_out)).await;
        assert_eq!(bill(&changed), [180_000, 0, 0, 0]);
        let nights = resort.rooms(&path, "/nights").await;
        assert_eq!(column(&nights[0], "/total/amount"), nightly);
    }
}

async fn the_hotel_takes_the_last_room_and_keeps_the_fees_of_the_others(app: &TestNode) {
    let resort = Resort::open(app).await;
    // Only a cancellation of the whole booking gives everything back.
    for (rest, expected) in [("/rooms/1", [50_000, 50_000, 150_000]), ("", [0, 100_000, 200_000])] {
        // Two days before the arrival, half the price is due.
        let path = resort.book(&resort.twins(12, 13, 2)).await;
        let fewer = resort.guest.delete(&format!("{path}/rooms/2")).await;
        assert_eq!(bill(&fewer), [100_000, 50_000, 50_000, 0]);
        for option in ["&dry_run=true", ""] {
            let target = format!("{path}{rest}?initiated_by=hotel{option}");
            let ended = resort.desk.delete(&target).await.expect(200).body;
            assert_eq!(
                amounts(&ended["cancellation"], ["fee", "waived", "refund"]),
                expected,
                "{target}"
            );
        }
    }
}

async fn the_fee_of_one_room_is_due_beside_the_deposit_of_another(app: &TestNode) {
    let resort = Resort::open(app).await;
    let plan = merged(&non_refundable(), &json!({"deposit": {"percent_bp": 2_000}}));
    resort.set_plan(TWIN, &plan).await.expect(200);
    let path = resort.book(&resort.twins(20, 21, 2)).await;
    let fewer = resort.guest.delete(&format!("{path}/rooms/2")).await;
    // The fee and one deposit are 120,000, of which 40,000 are paid.
    assert_eq!(bill(&fewer), [100_000, 100_000, 0, 80_000]);
    assert_eq!(amounts(&fewer.body["balance"], ["at_hotel"]), [80_000]);
}

async fn rooms_that_are_named_as_they_are_make_no_new_version(app: &TestNode) {
    let resort = Resort::open(app).await;
    for route in ROUTES {
        let path = resort.book(&resort.twins(20, 22, 1)).await;
        for (adults, version) in [(2, 1), (1, 2), (1, 2)] {
            let party = json!({"adults": adults});
            let answer = route.change(&resort.guest, &path, &party, &json!({})).await;
            assert_eq!(bill(&answer), [200_000, 0, 0, 0], "{route:?}");
            assert_eq!(answer.body["version"], version, "{route:?}");
        }
    }
}

async fn no_booking_checks_out_while_a_room_is_still_to_arrive(app: &TestNode) {
    let resort = Resort::open(app).await;
    let desk = &resort.desk;
    let none = json!({});
    let path = resort.book(&resort.twins(10, 13, 2)).await;
    let late_room = format!("{path}/rooms/2");
    let check_out = format!("{path}/check-out");
    assert_eq!(bill(&desk.patch(&late_room, &dates(11, 13)).await), [500_000, 0, 100_000, 0]);
    desk.post_once(&format!("{path}/check-in"), &none).await.expect(200);
    desk.post_once(&check_out, &none).await.refuses(409, "booking.state");
    assert_eq!(bill(&desk.delete(&late_room).await), [300_000, 0, 300_000, 0]);
    desk.post_once(&check_out, &none).await.expect(200);
    assert_eq!(resort.rooms(&path, "/status").await, ["checked_out", "cancelled"]);
}

async fn a_booking_has_at_most_64_lines(app: &TestNode) {
    let mut resort = Resort::open(app).await;
    resort.set_calendar(SUITE, &json!({"allotment": 63, "price": 100_000})).await;
    let desk = &resort.desk;
    let path = resort.book(&resort.twins(20, 21, 2)).await;
    let mut lines = vec![resort.line(TWIN, 2)];
    for check_in in 12..21 {
        for check_out in 21..28 {
            lines.push(merged(&resort.line(SUITE, 1), &dates(check_in, check_out)));
        }
    }
    let full = desk.patch(&path, &json!({"lines": lines})).await.expect(200);
    assert_eq!(column(&full.body["lines"], "").len(), 64);
    // The two twins would no longer share a line.
    let single = json!({"adults": 1});
    desk.patch(&format!("{path}/rooms/2"), &single).await.refuses(409, "booking.too_large");
    assert_eq!(desk.get(&path).await.body["version"], full.body["version"]);
}
