//! What a hotel decides: exceptions to its rules and prices, fixed dates, and blocks.

use serde_json::json;

use super::{ROUTES, Resort, SUITE, TWIN, bill, dates, day, non_refundable};
use crate::guest::test_node::{TestNode, merged};
use crate::guest::walk_ins::walk_in;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn staff_override_their_rules_but_not_the_count_and_clerks_agree_no_price() {
    let app = TestNode::open().await;
    let none = json!({});
    let overriding = json!({"override_restrictions": true});
    let agreed = json!({"agreed_total": {"amount": 150_000, "currency": "THB"}});
    for route in ROUTES {
        let mut resort = Resort::open(&app).await;
        let path = resort.book(&resort.twins(20, 21, 1)).await;
        resort.set_calendar(TWIN, &json!({"from": day(21), "closed": true})).await;
        let Resort { guest, desk, hotel, .. } = &resort;
        let key = json!({"name": "Desk", "scopes": ["bookings:read", "bookings:write"], "hotels": [hotel.id]});
        let key = desk.post_once("/v1/partner/api-keys", &key).await.expect(201);
        let clerk = &app.bearer(key.text("key"));

        let all = resort.twins(22, 23, 5);
        desk.post_once("/v1/holds", &all).await.refuses(409, "stay.closed");
        let all = merged(&all, &overriding);
        guest.post_once("/v1/holds", &all).await.refuses(403, "auth.forbidden");
        clerk.post_once("/v1/holds", &all).await.expect(201);
        desk.post_once("/v1/holds", &all).await.refuses(409, "inventory.insufficient");
        let dollars = json!({"agreed_total": {"amount": 100, "currency": "USD"}});
        for (caller, fields, options, status, code) in [
            (desk, &dates(20, 22), &none, 409, "stay.closed"),
            (guest, &dates(20, 22), &overriding, 403, "auth.forbidden"),
            (desk, &dates(20, 23), &overriding, 409, "inventory.insufficient"),
            (guest, &agreed, &none, 403, "auth.forbidden"),
            (clerk, &agreed, &none, 403, "auth.forbidden"),
            (desk, &dollars, &none, 422, "currency.mismatch"),
        ] {
            route.change(caller, &path, fields, options).await.refuses(status, code);
        }
        let longer = route.change(clerk, &path, &dates(20, 22), &overriding).await;
        assert_eq!(bill(&longer), [200_000, 0, 0, 100_000], "{route:?}");
        assert_eq!(bill(&route.change(desk, &path, &agreed, &none).await), [150_000, 0, 0, 50_000]);
        assert_eq!(resort.rooms(&path, "/agreed").await, [true]);
        for other in [dates(19, 22), dates(19, 21)] {
            route.change(clerk, &path, &other, &none).await.refuses(403, "auth.forbidden");
        }
        let shorter = route.change(clerk, &path, &dates(20, 21), &none).await;
        assert_eq!(bill(&shorter), [75_000, 0, 25_000, 0]);

        let lines = json!({"lines": [merged(&resort.line(SUITE, 2), &agreed)]});
        let hold = merged(&resort.twins(20, 22, 1), &lines);
        for caller in [guest, clerk, &app.agent("siam")] {
            caller.post_once("/v1/holds", &hold).await.refuses(403, "auth.forbidden");
        }
        let path = desk.books_with(&hold, &walk_in("Lek")).await.expect(201).location();
        assert_eq!(resort.rooms(&path, "/total/amount").await, [150_000, 150_000]);
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_plan_can_fix_the_dates_once_cancelling_is_no_longer_free() {
    let app = TestNode::open().await;
    let none = json!({});
    let later = dates(24, 26);
    for route in ROUTES {
        let resort = Resort::open(&app).await;
        let Resort { guest, desk, .. } = &resort;
        let hold = resort.twins(20, 22, 1);
        resort.set_plan(TWIN, &non_refundable()).await.expect(200);
        let sold_before = resort.book(&hold).await;
        resort.set_plan(TWIN, &json!({"date_changes": "while_free"})).await.expect(200);
        let free = resort.book(&hold).await;
        // A program that does not know the field leaves it as it is.
        let plan = resort.set_plan(TWIN, &non_refundable()).await.expect(200);
        assert_eq!(plan.body["date_changes"], "while_free");
        let fixed = resort.book(&hold).await;

        for path in [&sold_before, &free] {
            assert_eq!(bill(&route.change(guest, path, &none, &later).await), [200_000, 0, 0, 0]);
        }
        route.change(guest, &fixed, &none, &later).await.refuses(409, "booking.dates_fixed");
        route.change(guest, &fixed, &none, &dates(20, 23)).await.expect(200);
        let mut relayed = json!({"initiated_by": "guest"});
        route.change(desk, &fixed, &later, &relayed).await.refuses(409, "booking.dates_fixed");
        relayed["override_restrictions"] = json!(true);
        route.change(desk, &fixed, &later, &relayed).await.expect(200);
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_booking_from_a_block_takes_from_it_and_gives_back_to_it() {
    let app = TestNode::open().await;
    let resort = Resort::open(&app).await;
    let Resort { guest, desk, hotel, .. } = &resort;
    let block = json!({
        "name": "Wedding", "from": day(20), "to": day(22), "status": "definite",
        "lines": [{"room_type_id": hotel.kinds[TWIN].room_type, "rooms": 5}],
    });
    let block =
        desk.post_once(&format!("/v1/hotels/{}/blocks", hotel.id), &block).await.expect(201).id();
    let path = resort.book(&merged(&resort.twins(20, 21, 1), &json!({"block_id": block}))).await;
    let twins = |quantity| json!({"lines": [resort.line(TWIN, quantity)]});
    guest.patch(&path, &twins(6)).await.refuses(409, "inventory.insufficient");
    for (rest, body, total, picked_up) in [
        ("", twins(3), 300_000, 3_u32),
        ("", twins(2), 200_000, 2),
        // The night before the block, and the suite, come from the rooms on sale.
        ("/rooms/1", dates(19, 21), 300_000, 2),
        ("/rooms/2", resort.product(SUITE), 450_000, 1),
    ] {
        assert_eq!(bill(&guest.patch(&format!("{path}{rest}"), &body).await)[0], total);
        let read = desk.get(&format!("/v1/blocks/{block}")).await.expect(200).body;
        let night = &read["lines"][0]["nights"][0];
        assert_eq!(night["picked_up"], picked_up, "{body}");
        assert_eq!(night["blocked"], 5 - picked_up, "{body}");
    }
    app.close().await;
}
