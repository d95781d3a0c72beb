//! Rooms with dates of their own in events, the audit trail, receipts and a person's export.

use holdfast_testkit::nodes::until;
use serde_json::{Value, json};

use crate::guest::receipts::{issue, parts};
use crate::guest::test_node::{Hotel, TestNode, merged};

/// The path of a booking of three rooms for three nights. The first is given up, the second leaves a
/// night early, and the hotel moves the third to its second room type for the last night.
pub async fn book_and_change(app: &TestNode, hotel: &Hotel) -> String {
    let guest = app.guest("ann");
    let names = json!({
        "guest": {"name": "Ann", "email": "ann@example.com"}, "room_guests": ["Anong", "Boon", "Chai"],
    });
    let stay = hotel.hold("2027-02-01", "2027-02-04", 3);
    let path = guest.books_with(&stay, &names).await.expect(201).location();
    guest.delete(&format!("{path}/rooms/1")).await.expect(200);
    guest.patch(&format!("{path}/rooms/2"), &json!({"check_out": "2027-02-03"})).await.expect(200);
    let kind = &hotel.kinds[1];
    let upgrade = json!({
        "from": "2027-02-03", "room_type_id": kind.room_type, "rate_plan_id": kind.rate_plan,
        "initiated_by": "hotel",
    });
    app.partner("chain").patch(&format!("{path}/rooms/3"), &upgrade).await.expect(200);
    path
}

fn columns(list: &Value, fields: &[&str]) -> Value {
    let row = |item: &Value| fields.iter().map(|field| item[*field].clone()).collect::<Value>();
    list.as_array().unwrap().iter().map(row).collect()
}

/// The values after the only change of this type.
async fn audited(app: &TestNode, kind: &str) -> Value {
    let path = format!("/v1/admin/audit?type={kind}");
    let after = async || app.admin().get(&path).await.expect(200).body["items"][0]["after"].clone();
    until("it is in the audit trail", async || !after().await.is_null()).await;
    after().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn events_and_receipts_have_each_lines_nights_and_the_export_has_every_name() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Sea", (2, 5), |_| {}).await;
    let path = book_and_change(&app, &hotel).await;

    let events = app.partner("chain").get("/v1/events?type=booking.changed").await.expect(200);
    let lines = &events.body["items"][2]["data"]["lines"];
    assert_eq!(
        columns(lines, &["room_numbers", "check_in", "check_out"]),
        json!([[[2, 3], "2027-02-01", "2027-02-03"], [[3], "2027-02-03", "2027-02-04"]])
    );

    let receipt = issue(&app.guest("ann"), &path, &json!({})).await.expect(201);
    assert_eq!(parts(&receipt).iter().sum::<i64>(), 5 * 150_000);
    assert_eq!(
        columns(&receipt.body["lines"], &["rooms_booked", "nights"]),
        json!([[2, 2], [1, 1]])
    );

    let export = app.guest("ann").get("/v1/me/export").await.expect(200);
    assert_eq!(export.body["bookings"][0]["room_guests"], json!(["Anong", "Boon", "Chai"]));
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_audit_trail_has_the_exceptions_of_staff_and_a_change_in_house_is_a_change() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Sea", (1, 5), |_| {}).await;
    let desk = app.partner("chain");
    let overrides = json!({"override_restrictions": true});
    let mut stay = merged(&hotel.hold("2027-01-10", "2027-01-12", 1), &overrides);
    stay["lines"][0]["agreed_total"] = json!({"amount": 200_000, "currency": "THB"});
    let path = desk.books("k", &stay).await.location();
    let held = audited(&app, "hold.created").await;
    assert_eq!(held["terms"]["override_restrictions"], true);
    assert_eq!(held["terms"]["lines"][0]["agreed_price"], true);

    desk.post_once(&format!("{path}/check-in"), &json!({})).await.expect(200);
    let cheaper = json!({"agreed_total": {"amount": 100_000, "currency": "THB"}});
    desk.patch(&format!("{path}/rooms/1"), &merged(&cheaper, &overrides)).await.expect(200);
    let changed = audited(&app, "booking.checked_in").await;
    assert_eq!(changed["status"], "checked_in");
    assert_eq!(changed["decision"]["override_restrictions"], true);
    assert_eq!(changed["decision"]["agreed_price"], true);

    let plan = json!({
        "name": {"th": "ราคา", "en": "Rate"}, "tax_inclusive": true, "cancellation": [],
        "date_changes": "while_free",
    });
    desk.put(&format!("/v1/rate-plans/{}", hotel.kinds[0].rate_plan), &plan).await.expect(200);
    assert_eq!(audited(&app, "rate_plan.changed").await["date_changes"], "while_free");
    app.close().await;
}
