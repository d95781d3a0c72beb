//! The bookings of released builds, which stored no rooms.

use std::collections::BTreeMap;

use holdfast_server::client::{Client, Limits, Request};
use holdfast_testkit::nodes::until;
use http::Method;
use serde_json::{Value, json};

use crate::formats::recording::Recording;
use crate::formats::releases::{start, stop, verify};
use crate::formats::{admin, copied};

/// In the log time of every fixture.
const TODAY: &str = "2080-01-15";

#[tokio::test]
async fn released_bookings_open_as_rooms_and_keep_their_changes_over_a_restart() {
    for release in ["8da6aff", "e0886f9d", "51ed3714"] {
        let dir = copied(&format!("{release}/data"));
        let server = start(dir.path(), "");
        let client = server.client("admin", "root", Limits::default());
        let recording = Recording::of(release);
        let mut changed = BTreeMap::new();
        for (path, booking) in recording.bookings() {
            let rooms = rooms_of(&client, path).await;
            assert_same_amounts(booking, &rooms);
            let is_active = matches!(booking["status"].as_str(), Some("confirmed" | "checked_in"));
            if let [_, .., last] = rooms[0]["nights"].as_array().unwrap().as_slice()
                && is_active
                && last["date"].as_str().unwrap() > TODAY
            {
                let shorter = take_away(&client, path, last).await;
                assert_eq!(total(&shorter), total(booking) - total(last), "{release} {path}");
                changed.insert(path, rooms_of(&client, path).await);
                // The restart reads these changes from a snapshot, and the later ones from the log.
                if changed.len() == 4 {
                    admin(dir.path(), &["snapshot"]);
                }
            }
        }
        assert!(changed.len() > 4, "{release}");
        server.kill();

        let server = start(dir.path(), "");
        let client = server.client("admin", "root", Limits::default());
        for (path, rooms) in changed {
            assert_eq!(rooms_of(&client, path).await, rooms, "{release} {path}");
        }
        verify(dir.path());
        stop(server);
    }
}

fn total(priced: &Value) -> i64 {
    priced["total"]["amount"].as_i64().unwrap()
}

async fn rooms_of(client: &Client, booking: &str) -> Vec<Value> {
    let page: Value = client.get(format!("{booking}/rooms")).await.unwrap().ok().unwrap();
    page["items"].as_array().unwrap().clone()
}

fn assert_same_amounts(booking: &Value, rooms: &[Value]) {
    let mut rooms = rooms.iter();
    for line in booking["lines"].as_array().unwrap() {
        let quantity = line["quantity"].as_i64().unwrap();
        for _ in 0..quantity {
            let room = rooms.next().unwrap();
            let nights = room["nights"].as_array().unwrap();
            assert_eq!(total(room) * quantity, total(line), "{booking}");
            assert_eq!(nights.iter().map(total).sum::<i64>(), total(room), "{booking}");
            assert_eq!(nights[0]["rate_plan_id"], line["rate_plan_id"]);
        }
    }
    assert_eq!(rooms.next(), None);
}

/// Takes the last night away from the first room, and returns the booking.
async fn take_away(client: &Client, booking: &str, night: &Value) -> Value {
    let body =
        json!({"check_out": night["date"], "initiated_by": "hotel", "override_restrictions": true});
    let [preview, change] = [true, false].map(|dry_run| {
        let path = format!("{booking}/rooms/1?dry_run={dry_run}");
        Request::new(Method::PATCH, path).if_match("*").json(&body)
    });
    until("the node has switched", async || client.send(&preview).await.unwrap().status != 503)
        .await;
    client.send(&change).await.unwrap().ok().unwrap()
}
