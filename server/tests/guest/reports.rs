//! A hotel's reports at the endpoints, with figures worked out by hand.

use serde_json::{Value, json};

use crate::guest::test_node::TestNode;

fn pick(from: &Value, pointers: &str) -> Value {
    pointers.split(' ').map(|pointer| from.pointer(pointer).expect(pointer).clone()).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_reports_count_rooms_out_of_order_channels_and_complimentary_stays() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Counted", (1, 10), |_| {}).await;
    let (guest, desk) = (app.guest("ann"), app.partner("chain"));
    let (night, nights) = ("from=2027-01-20&to=2027-01-20", "from=2027-01-20&to=2027-01-21");
    let get = async |what: &str| desk.get(&format!("/v1/hotels/{}/{what}", hotel.id)).await;
    let room_type =
        get(&format!("inventory?{night}")).await.body["items"][0]["room_type_id"].take();
    let broken = json!({"seq": 1, "room_type": room_type, "from": "2027-01-20", "to": "2027-01-20", "out_of_order": 2});
    app.ari("repairs", &broken).await;

    let paid = guest.books("paid", &hotel.hold("2027-01-20", "2027-01-22", 3)).await;
    assert_eq!(pick(&paid.body, "/channel /complimentary"), json!(["direct", false]));
    // 3,000.00 with taxes are 2,548.85 without; the first night has the odd satang.
    assert_eq!(paid.body["quote"]["room"]["amount"], 3 * 254_885);
    app.wait(86_400);
    let (guest, desk) = (app.guest("ann"), app.partner("chain"));
    let get = async |what: &str| desk.get(&format!("/v1/hotels/{}/{what}", hotel.id)).await;
    let mut gift = hotel.hold("2027-01-20", "2027-01-21", 1);
    gift["complimentary"] = json!(true);
    guest.post("/v1/holds", "gift", &gift).await.refuses(403, "auth.forbidden");
    gift["channel"] = json!("Walk in");
    desk.post("/v1/holds", "gift", &gift).await.refuses(422, "field.invalid");
    gift["channel"] = json!("walk_in");
    let free = desk.books("gift", &gift).await;
    assert_eq!(
        pick(&free.body, "/channel /complimentary /total/amount"),
        json!(["walk_in", true, 0])
    );

    let cell = get(&format!("inventory?{night}")).await.expect(200);
    assert_eq!(
        pick(&cell.body["items"][0], "/allotment /out_of_order /available"),
        json!([8, 2, 4])
    );
    let daily = get(&format!("reports/daily?{nights}&limit=1")).await.expect(200).body;
    assert_eq!(
        pick(
            &daily["items"][0],
            "/rooms /sold /occupancy /occupancy_sellable /adr/amount /revpar/amount"
        ),
        json!([10, 4, 0.4, 0.5, 127_443, 38_233])
    );
    let cursor = daily["next_cursor"].as_str().unwrap();
    let next = get(&format!("reports/daily?{nights}&cursor={cursor}")).await.expect(200).body;
    assert_eq!(
        pick(&next, "/items/0/night /items/0/sold /next_cursor"),
        json!(["2027-01-21", 3, null])
    );

    let summary = get(&format!("reports/summary?{nights}")).await.expect(200).body;
    assert_eq!(
        pick(
            &summary,
            "/rooms /sold /room_revenue/amount /channels/1/channel /channels/1/adr /arrivals/length_of_stay_nights"
        ),
        json!([20, 7, 3 * 254_885, "walk_in", null, 1.5])
    );
    let booked_at = paid.body["created_at"].as_str().unwrap();
    for as_of in [&booked_at[..10], &booked_at.replace('+', "%2B")] {
        let pace = get(&format!("reports/pace?{nights}&as_of={as_of}")).await.expect(200).body;
        assert_eq!(
            pick(&pace, "/total/sold_earlier /total/pickup /items/1/pickup"),
            json!([6, 1, 0]),
            "{as_of}"
        );
    }

    get("reports/summary?from=2020-01-01&to=2020-01-31").await.refuses(422, "field.range");
    get(&format!("reports/pace?{nights}&as_of=yesterday")).await.refuses(422, "date.invalid");
    let path = format!("/v1/hotels/{}/reports/summary?{nights}", hotel.id);
    app.partner("rival").get(&path).await.refuses(404, "hotel.not_found");
    guest.get(&path).await.refuses(403, "auth.forbidden");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_summary_adds_up_to_what_the_bookings_cost() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Earning", (1, 10), |_| {}).await;
    let guest = app.guest("ann");
    let night = hotel.hold("2027-01-11", "2027-01-12", 1);
    let mut paths = Vec::new();
    for key in ["stays", "leaves", "absent", "cancels"] {
        paths.push(format!("/v1/bookings/{}", guest.books(key, &night).await.id()));
    }
    // Half of 1,500.00.
    guest.delete(&paths[3]).await.expect(200);
    app.wait(86_400);
    let desk = app.partner("chain");
    desk.post(&format!("{}/check-in", paths[1]), "in", &json!({})).await.expect(200);
    desk.post(&format!("{}/check-out", paths[1]), "out", &json!({})).await.expect(200);
    let lowered = json!({"fee": 20_000});
    desk.post(&format!("{}/no-show", paths[2]), "no-show", &lowered).await.expect(200);

    let path = format!("/v1/hotels/{}/reports/summary?from=2027-01-11&to=2027-01-11", hotel.id);
    let summary = desk.get(&path).await.expect(200).body;
    assert_eq!(
        pick(&summary, "/sold /no_show_nights /room_revenue/amount /adr/amount"),
        json!([2, 1, 127_443, 127_443])
    );
    for (line, amount) in [
        ("room_revenue", 127_443),
        ("service_and_taxes", 22_557),
        ("retained_nights", 150_000),
        ("cancellation_fees", 75_000),
        ("no_show_fees", 20_000),
        ("earned", 395_000),
        ("waived_fees", 130_000),
    ] {
        assert_eq!(summary["earnings"][line]["amount"], amount, "{line}");
    }
    app.close().await;
}
