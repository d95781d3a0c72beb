//! The rooms as a program meets them: versions, retries, pages, older clients and older nodes.

use holdfast_server::client::Request;
use http::Method;
use serde_json::json;

use super::{Resort, SUITE, TWIN, bill, column, dates, day};
use crate::guest::test_node::{TestNode, merged};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_room_changes_once_and_sending_the_lines_back_changes_nothing() {
    let app = TestNode::open().await;
    let mut resort = Resort::open(&app).await;
    let guest = app.guest("ann");
    let path = resort.book(&resort.twins(20, 23, 3)).await;
    let room = |rest: &str| format!("{path}/rooms/{rest}");
    let body = json!({"room_type_id": resort.hotel.kinds[SUITE].room_type, "from": day(22)});
    let patch = |rest: &str| Request::new(Method::PATCH, room(rest)).json(&body);
    guest.send(patch("2")).await.refuses(428, "precondition.required");
    guest.send(patch("2").if_match("\"7\"")).await.refuses(412, "precondition.failed");
    for number in ["0", "4", "65535", "65536", "-1", "x"] {
        guest.patch(&room(number), &body).await.refuses(404, "room.not_found");
        guest.delete(&room(number)).await.refuses(404, "room.not_found");
    }
    for (fields, status, code) in [
        (json!({"from": day(23)}), 422, "field.range"),
        (json!({"room_type_id": null}), 422, "field.unexpected"),
        (json!({"room_type_id": "x"}), 404, "room_type.not_found"),
        (json!({"rate_plan_id": resort.hotel.kinds[TWIN].rate_plan}), 404, "rate_plan.not_found"),
        (json!({"adults": 0}), 422, "field.range"),
        (json!({"expected_total": {"amount": 900_000, "currency": "THB"}}), 409, "price.changed"),
        (json!({"expected_fee": 1}), 409, "price.changed"),
    ] {
        guest.patch(&room("2"), &merged(&body, &fields)).await.refuses(status, code);
    }
    let preview = guest.patch(&room("2?dry_run=true"), &body).await;
    assert_eq!(bill(&preview), [1_050_000, 0, 0, 150_000]);
    for is_retry in [false, true] {
        let moved = guest.send(patch("2").if_match("\"1\"").key("move")).await;
        assert_eq!(bill(&moved), bill(&preview));
        assert_eq!(moved.is_replayed(), is_retry);
    }
    let changed = guest.patch(&room("1"), &dates(21, 23)).await;
    assert_eq!(bill(&changed), [950_000, 0, 0, 50_000]);

    resort.set_calendar(TWIN, &json!({"price": 200_000, "closed": true})).await;
    let rooms = resort.rooms(&path, "").await;
    let dated = column(&changed.body["lines"], "");
    let mut undated = dated.clone();
    for line in &mut undated {
        line.as_object_mut().unwrap().retain(|name, _| !name.starts_with("check_"));
    }
    for lines in [dated, undated] {
        assert_eq!(bill(&guest.patch(&path, &json!({"lines": lines})).await), bill(&changed));
        assert_eq!(resort.rooms(&path, "").await, rooms);
    }

    let first = guest.get(&format!("{path}/rooms?limit=2")).await.expect(200);
    assert_eq!(column(&first.body["items"], "/number"), [1, 2]);
    let next = format!("{path}/rooms?limit=2&cursor={}", first.text("next_cursor"));
    let second = guest.get(&next).await.expect(200).body;
    assert_eq!(column(&second["items"], "/number"), [3]);
    assert!(second["next_cursor"].is_null());
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rooms_are_listed_at_once_and_changed_when_the_cluster_has_switched() {
    let app = TestNode::open_upgrading().await;
    let resort = Resort::open(&app).await;
    let desk = &resort.desk;
    let hold = resort.twins(20, 22, 1);
    let path = resort.book(&resort.twins(20, 23, 2)).await;
    resort.guest.patch(&path, &dates(20, 22)).await.expect(200);
    assert_eq!(resort.rooms(&path, "/total/amount").await, [200_000, 200_000]);

    let patch = |path: &str| Request::new(Method::PATCH, path).if_match("*");
    let overriding = json!({"override_restrictions": true});
    let agreed =
        json!({"lines": [merged(&resort.line(TWIN, 1), &json!({"agreed_total": 50_000}))]});
    let dated = json!({"lines": [merged(&resort.line(TWIN, 1), &dates(20, 21))]});
    let requests = [
        patch(&format!("{path}/rooms/1")).json(&json!({"adults": 1})),
        Request::delete(format!("{path}/rooms/2")),
        patch(&path).json(&overriding),
        patch(&path).json(&dated),
        patch(&path).json(&agreed),
        Request::post("/v1/holds").key("overriding").json(&merged(&hold, &overriding)),
        Request::post("/v1/holds").key("agreed").json(&merged(&hold, &agreed)),
    ];
    for request in &requests {
        desk.send(request.clone()).await.refuses(503, "engine.upgrading");
    }
    let while_free = json!({"date_changes": "while_free"});
    resort.set_plan(TWIN, &while_free).await.refuses(503, "engine.upgrading");

    app.state.node().raise_versions().await;
    for request in requests {
        let answer = desk.send(request).await;
        assert!(answer.status < 300, "{}", answer.body);
    }
    resort.set_plan(TWIN, &while_free).await.expect(200);
    assert_eq!(resort.rooms(&path, "/total/amount").await, [50_000, 0]);
    app.close().await;
}
