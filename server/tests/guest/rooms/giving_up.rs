//! Giving up one room of several: its fee, and what the others keep.

use holdfast_server::client::Request;
use serde_json::json;

use super::{ROUTES, Resort, SUITE, TWIN, bill, day, non_refundable, policy};
use crate::guest::test_node::{TestNode, merged};
use crate::guest::who_pays::amounts;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_room_keeps_its_own_policy_and_its_name() {
    let app = TestNode::open().await;
    let mut resort = Resort::open(&app).await;
    resort.set_calendar(SUITE, &json!({"price": 100_000})).await;
    resort.set_plan(SUITE, &non_refundable()).await.expect(200);
    let guest = &resort.guest;
    let both = [resort.line(TWIN, 1), resort.line(SUITE, 1)];
    for route in ROUTES {
        let path = resort.book(&merged(&resort.twins(20, 21, 1), &json!({"lines": both}))).await;
        let fewer = route.give_up(guest, &path, 2, &both[..1]).await;
        assert_eq!(bill(&fewer), [100_000, 100_000, 0, 0], "{route:?}");
        assert_eq!(resort.rooms(&path, "/total/amount").await, [100_000, 0]);
        assert_eq!(resort.rooms(&path, "/retained/amount").await, [0, 100_000]);
        assert_eq!(resort.cancellation_fee(&path).await, 100_000);

        let three = json!({"lines": [resort.line(TWIN, 2), resort.line(SUITE, 1)]});
        let hold = merged(&resort.twins(22, 23, 1), &three);
        let names = json!({"room_guests": ["Anong", "Boon", "Chai"]});
        let path = guest.books_with(&hold, &names).await.expect(201).location();
        let fewer = route.give_up(guest, &path, 2, &both).await;
        assert_eq!(bill(&fewer), [200_000, 0, 100_000, 0], "{route:?}");
        assert_eq!(fewer.body["room_guests"], json!(["Anong", "Chai"]));
        assert_eq!(resort.rooms(&path, "/status").await, ["confirmed", "cancelled", "confirmed"]);

        // Names follow the lines of their request, and the new room gets a new number.
        let more = json!({
            "lines": [resort.line(SUITE, 1), resort.line(TWIN, 2)],
            "room_guests": ["Chai", "Anong", "Dao"],
        });
        guest.patch(&path, &more).await.expect(200);
        guest.patch(&format!("{path}/rooms/3"), &json!({"guest_name": "Ek"})).await.expect(200);
        assert_eq!(resort.rooms(&path, "/guest_name").await, ["Anong", "Boon", "Ek", "Dao"]);
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn giving_up_all_rooms_one_by_one_costs_one_cancellation() {
    let app = TestNode::open().await;
    let resort = Resort::open(&app).await;
    let guest = &resort.guest;
    resort.set_plan(TWIN, &policy(&json!({"fixed": 100_000}))).await.expect(200);
    for route in ROUTES {
        let path = resort.book(&resort.twins(20, 21, 3)).await;
        for (number, expected) in
            [(3, [200_000, 33_333, 66_667, 0]), (2, [100_000, 66_666, 133_334, 0])]
        {
            let left = [resort.line(TWIN, number - 1)];
            let fewer = route.give_up(guest, &path, number, &left).await;
            assert_eq!(bill(&fewer), expected, "{route:?}");
            assert_eq!(resort.cancellation_fee(&path).await, 100_000);
            let again = guest.delete(&format!("{path}/rooms/{number}")).await;
            assert_eq!(bill(&again), expected);
            assert_eq!(again.body["version"], fewer.body["version"]);
        }
        for (query, status) in [
            ("dry_run=true", "confirmed"),
            ("expected_fee=100000", "cancelled"),
            ("expected_fee=100000", "cancelled"),
        ] {
            let last = guest.delete(&format!("{path}/rooms/1?{query}")).await.expect(200).body;
            assert_eq!(last["status"], status);
            assert_eq!(amounts(&last["cancellation"], ["fee", "refund"]), [100_000, 200_000]);
        }
    }
    resort.desk.post_once("/v1/holds", &resort.twins(20, 21, 5)).await.expect(201);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_room_is_given_up_at_the_fee_that_was_shown_and_only_staff_lower_it() {
    let app = TestNode::open().await;
    let resort = Resort::open(&app).await;
    let Resort { guest, desk, .. } = &resort;
    // Two days before the arrival, half the price is due.
    let path = resort.book(&resort.twins(12, 13, 4)).await;
    let room = |rest: &str| format!("{path}/rooms/{rest}");
    let preview = guest.delete(&room("1?dry_run=true")).await;
    assert_eq!(bill(&preview), [300_000, 50_000, 50_000, 0]);
    assert_eq!(preview.body["dry_run"], true);
    for (caller, rest, status, code) in [
        (guest, "1?expected_fee=0", 409, "price.changed"),
        (guest, "1?expected_total=400000", 409, "price.changed"),
        (guest, "1?fee=0", 403, "auth.forbidden"),
        (guest, "1?initiated_by=hotel", 403, "auth.forbidden"),
        (desk, "1?initiated_by=guest&fee=50001", 422, "payment.fee"),
    ] {
        caller.delete(&format!("{}&dry_run=true", room(rest))).await.refuses(status, code);
        caller.delete(&room(rest)).await.refuses(status, code);
    }
    let stale = Request::delete(room("1")).if_match("\"7\"");
    guest.send(stale).await.refuses(412, "precondition.failed");
    assert_eq!(guest.get(&path).await.body["version"], 1);

    for (caller, rest, expected) in [
        (guest, "1?expected_fee=50000&expected_total=300000", bill(&preview)),
        (desk, "2?initiated_by=guest&fee=20000&expected_fee=70000", [200_000, 70_000, 130_000, 0]),
        (desk, "3?initiated_by=hotel", [100_000, 70_000, 230_000, 0]),
    ] {
        assert_eq!(bill(&caller.delete(&room(rest)).await), expected, "{rest}");
    }
    guest.patch(&room("1"), &json!({"adults": 1})).await.refuses(409, "booking.state");
    let last = desk.delete(&room("4?initiated_by=guest&fee=0")).await.expect(200).body;
    assert_eq!(amounts(&last["cancellation"], ["fee"]), [70_000]);

    // A room in house keeps the night that is over, also when the request is repeated.
    let path = resort.book(&resort.twins(10, 13, 2)).await;
    desk.post_once(&format!("{path}/check-in"), &json!({})).await.expect(200);
    app.wait(86_400);
    for _ in 0..2 {
        assert_eq!(bill(&desk.delete(&format!("{path}/rooms/2")).await), [400_000, 0, 200_000, 0]);
    }
    assert_eq!(resort.rooms(&path, "/check_out").await, [day(13), day(11)]);
    assert_eq!(resort.rooms(&path, "/status").await, ["checked_in", "checked_out"]);
    app.close().await;
}
