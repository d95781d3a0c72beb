//! Each hotel has one "today": search, offers, explain, calendar and holds agree on it, in any time
//! zone at any hour.

use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use serde_json::{Value, json};

use crate::guest::test_node::{Hotel, NOW_MS, TestNode};

const ZONES: [&str; 6] = [
    "Pacific/Kiritimati",
    "Pacific/Auckland",
    "Asia/Bangkok",
    "Europe/London",
    "America/St_Johns",
    "Pacific/Pago_Pago",
];
const HOUR_S: u64 = 3_600;

/// Whether each endpoint, by its name, accepts one night from `check_in` on.
async fn takes(
    app: &TestNode,
    hotel: &Hotel,
    check_in: Date,
    at: u64,
) -> Vec<(&'static str, bool)> {
    let nobody = app.nobody();
    let check_out = check_in.tomorrow().unwrap();
    let stay = format!("check_in={check_in}&check_out={check_out}");
    let path = format!("/v1/search?destination={}&{stay}", hotel.id);
    let found = nobody.get(&path).await;
    let found = match found.status {
        200 => {
            let items = found.body["items"].as_array().unwrap().clone();
            items.iter().any(|item| item["hotel"]["id"] == hotel.id.as_str())
        }
        _ => {
            found.refuses(422, "stay.in_past");
            false
        }
    };
    let path = format!("/v1/hotels/{}/offers?{stay}", hotel.id);
    let offers = nobody.get(&path).await;
    let offered = offers.status == 200 && offers.body["items"][0]["state"] == "available";
    assert!(offered || offers.body["code"] == "stay.in_past", "{}", offers.body);
    let path = format!("/v1/hotels/{}/explain?{stay}", hotel.id);
    let explained = nobody.get(&path).await;
    let open = explained.status == 200 && explained.body["nearest"][0]["distance_nights"] == 0;
    assert!(open || explained.body["code"] == "stay.in_past", "{}", explained.body);
    let path = format!("/v1/hotels/{}/calendar?from={check_in}&to={check_in}", hotel.id);
    let calendar = nobody.get(&path).await.expect(200).body;
    let arrives = calendar["days"][0]["can_arrive"] == true;
    // A new guest each time, because one guest's holds are limited.
    let guest = app.guest(&format!("{}-{check_in}-{at}", hotel.id));
    let body = hotel.hold(&check_in.to_string(), &check_out.to_string(), 1);
    let held = guest.post("/v1/holds", "hold", &body).await;
    let holds = held.status == 201;
    assert!(holds || held.body["code"] == "stay.in_past", "{}", held.body);
    vec![
        ("search", found),
        ("offers", offered),
        ("explain", open),
        ("calendar", arrives),
        ("hold", holds),
    ]
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_endpoint_has_the_hotels_own_today_in_any_zone_at_any_hour() {
    let app = TestNode::open().await;
    let mut hotels = Vec::new();
    for (at, zone) in ZONES.iter().enumerate() {
        // Each at a place of its own, because a search looks around the hotel.
        let change = |body: &mut Value| {
            body["zone"] = json!(zone);
            body["lat"] = json!(7.7 + 0.1 * f64::from(u8::try_from(at).unwrap()));
        };
        hotels.push((*zone, app.hotel(zone, (1, 200), change).await));
    }
    // Two days later, yesterday has rooms and a price in every time zone.
    let start_s = 48 * HOUR_S;
    app.wait(start_s);
    let mut now_s = NOW_MS / 1_000 + start_s;
    let mut days = 0;
    for _ in 0..9 {
        let now = Timestamp::from_second(i64::try_from(now_s).unwrap()).unwrap();
        for (zone, hotel) in &hotels {
            let today = now.to_zoned(TimeZone::get(zone).unwrap()).date();
            for (day, ahead) in [
                (today.yesterday().unwrap(), false),
                (today, true),
                (today.tomorrow().unwrap(), true),
            ] {
                for (endpoint, taken) in takes(&app, hotel, day, now_s).await {
                    assert_eq!(taken, ahead, "{endpoint}: {day} in {zone} at {now}");
                    days += 1;
                }
            }
        }
        app.wait(3 * HOUR_S);
        now_s += 3 * HOUR_S;
    }
    assert_eq!(days, 9 * ZONES.len() * 3 * 5);
    app.close().await;
}
