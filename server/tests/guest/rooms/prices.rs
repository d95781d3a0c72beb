//! What a room costs after a change of its guests, its nights or its type.

use holdfast_testkit::nodes::until;
use serde_json::json;

use super::{ROUTES, Resort, SUITE, TWIN, bill, column, dates, day, non_refundable};
use crate::guest::test_node::{TestNode, merged};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn another_party_changes_only_the_supplements_whatever_the_plan_says_by_then() {
    let app = TestNode::open().await;
    let none = json!({});
    let [one, two, three] = [1, 2, 3].map(|adults| json!({"adults": adults}));
    let supplement = |amount: i64| json!({"base_occupancy": 1, "extra_adult": amount});
    for route in ROUTES {
        let mut resort = Resort::open(&app).await;
        let flat = resort.book(&resort.twins(20, 23, 1)).await;
        resort.set_plan(TWIN, &supplement(30_000)).await.expect(200);
        let by_head = resort.book(&resort.twins(20, 22, 1)).await;
        resort.set_plan(TWIN, &merged(&supplement(50_000), &non_refundable())).await.expect(200);
        resort.set_calendar(TWIN, &json!({"price": 200_000, "closed": true})).await;
        for (path, party, expected) in [
            (&flat, &one, [300_000, 0, 0, 0]),
            // The price has always included the second guest.
            (&flat, &two, [300_000, 0, 0, 0]),
            (&by_head, &one, [200_000, 0, 60_000, 0]),
            (&by_head, &two, [300_000, 0, 0, 40_000]),
        ] {
            let changed = route.change(&resort.guest, path, party, &none).await;
            assert_eq!(bill(&changed), expected, "{route:?} {party}");
            assert_eq!(changed.body["lines"][0]["adults"], party["adults"]);
            assert_eq!(resort.cancellation_fee(path).await, 0);
        }
        route.change(&resort.guest, &flat, &three, &none).await.refuses(422, "occupancy.too_many");
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_hotels_wish_costs_the_guest_neither_a_discount_nor_a_dearer_room() {
    let app = TestNode::open().await;
    let mut resort = Resort::open(&app).await;
    let none = json!({});
    let own_wish = json!({"initiated_by": "hotel"});
    let promo = json!({"code": "LONG", "discount": {"percent_bp": 4_000}, "min_nights": 3});
    resort.desk.post_once("/v1/promo-codes", &promo).await.expect(201);
    let discounted = merged(&resort.twins(20, 23, 1), &json!({"promo_code": "LONG"}));
    resort.set_plan(SUITE, &non_refundable()).await.expect(200);
    for route in ROUTES {
        for (caller, check_out, expected) in [
            (&resort.desk, 22, [120_000, 0, 60_000, 0]),
            (&resort.guest, 22, [180_000, 0, 0, 0]),
            (&resort.guest, 21, [100_000, 0, 80_000, 0]),
        ] {
            let path = resort.book(&discounted).await;
            let shorter = route.change(caller, &path, &none, &dates(20, check_out)).await;
            assert_eq!(bill(&shorter), expected, "{route:?}");
            resort.desk.delete(&path).await.expect(200);
        }
        for (price, options, expected, fee) in [
            (250_000, &own_wish, [200_000, 0, 0, 0], 0),
            (80_000, &own_wish, [160_000, 0, 40_000, 0], 0),
            (250_000, &none, [500_000, 0, 0, 300_000], 500_000),
        ] {
            resort.set_calendar(SUITE, &json!({"price": price})).await;
            let path = resort.book(&resort.twins(20, 22, 1)).await;
            let suite = resort.product(SUITE);
            let moved = route.change(&resort.desk, &path, &suite, options).await;
            assert_eq!(bill(&moved), expected, "{route:?} {options}");
            assert_eq!(moved.body["lines"][0]["room_type_id"], suite["room_type_id"]);
            assert_eq!(resort.cancellation_fee(&path).await, fee);
            resort.desk.delete(&path).await.expect(200);
        }
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_guest_in_house_moves_for_the_remaining_nights() {
    let app = TestNode::open().await;
    let resort = Resort::open(&app).await;
    let Resort { guest, desk, .. } = &resort;
    let none = json!({});
    let mut stays = Vec::new();
    for route in ROUTES {
        let path = resort.book(&resort.twins(10, 13, 1)).await;
        desk.post_once(&format!("{path}/check-in"), &none).await.expect(200);
        stays.push((route, path));
    }
    app.wait(86_400);
    let suite = resort.product(SUITE);
    for (route, path) in stays {
        let too_early = merged(&suite, &json!({"from": day(10)}));
        desk.patch(&format!("{path}/rooms/1"), &too_early).await.refuses(422, "stay.in_past");
        route.change(desk, &path, &none, &dates(11, 13)).await.refuses(409, "booking.state");

        let moved = route.change(guest, &path, &suite, &none).await;
        assert_eq!(bill(&moved), [600_000, 0, 0, 300_000], "{route:?}");
        assert_eq!(column(&moved.body["lines"], "/check_in"), [day(10), day(11)]);
        assert_eq!(column(&moved.body["lines"], "/check_out"), [day(11), day(13)]);
        assert_eq!(resort.rooms(&path, "/status").await, ["checked_in"]);
        let nights = resort.rooms(&path, "/nights").await;
        assert_eq!(column(&nights[0], "/total/amount"), [100_000, 250_000, 250_000]);
    }
    // Both twins are on sale again, and two of the five suites are taken.
    desk.post_once("/v1/holds", &resort.twins(11, 13, 5)).await.expect(201);
    let suites = merged(&resort.twins(11, 13, 1), &json!({"lines": [resort.line(SUITE, 4)]}));
    desk.post_once("/v1/holds", &suites).await.refuses(409, "inventory.insufficient");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_card_pays_for_a_dearer_room_and_gets_back_one_that_is_given_up() {
    let app = TestNode::open_paying(json!({"providers": ["mock"]}), json!({})).await;
    let resort = Resort::open(&app).await;
    let guest = &resort.guest;
    let path = resort.book(&resort.twins(20, 21, 2)).await;
    wait_for_payment(&resort, &path, "captured", 200_000).await;
    guest.patch(&format!("{path}/rooms/2"), &resort.product(SUITE)).await.expect(200);
    wait_for_payment(&resort, &path, "captured", 350_000).await;
    guest.delete(&format!("{path}/rooms/1")).await.expect(200);
    wait_for_payment(&resort, &path, "refunded", 100_000).await;
    assert_eq!(bill(&guest.get(&path).await), [250_000, 0, 0, 0]);
    app.close().await;
}

pub(super) async fn wait_for_payment(resort: &Resort<'_>, path: &str, sum: &str, amount: i64) {
    until(sum, async || {
        resort.app.wait(1);
        resort.guest.get(path).await.body["payment"][sum]["amount"] == amount
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nights_keep_their_meals_and_their_order_when_others_move_and_the_stay_shifts() {
    let app = TestNode::open().await;
    let resort = Resort::open(&app).await;
    resort.set_plan(TWIN, &json!({"meal_plan": "breakfast"})).await.expect(200);
    let path = resort.book(&resort.twins(20, 23, 1)).await;
    resort.set_plan(TWIN, &json!({})).await.expect(200);
    let moved = merged(&resort.product(SUITE), &json!({"from": day(22)}));
    for (target, change) in [(format!("{path}/rooms/1"), moved), (path.clone(), dates(25, 28))] {
        resort.guest.patch(&target, &change).await.expect(200);
        let nights = resort.rooms(&path, "/nights").await;
        assert_eq!(column(&nights[0], "/meal_plan"), ["breakfast", "breakfast", "room_only"]);
        assert_eq!(column(&nights[0], "/total/amount"), [100_000, 100_000, 250_000]);
    }
    let upgrade = merged(&resort.product(SUITE), &json!({"initiated_by": "hotel"}));
    resort.desk.patch(&format!("{path}/rooms/1"), &upgrade).await.expect(200);
    resort.guest.patch(&path, &dates(24, 26)).await.expect(200);
    let nights = resort.rooms(&path, "/nights").await;
    assert_eq!(
        column(&nights[0], "/meal_plan"),
        ["room_only", "breakfast"],
        "what each was sold with"
    );
    app.close().await;
}
