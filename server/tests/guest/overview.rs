//! The numbers in the admins' overview, and when their day begins.

use holdfast_testkit::nodes::until;
use serde_json::{Value, json};

use crate::guest::test_node::TestNode;

async fn overview(app: &TestNode) -> Value {
    app.admin().get("/v1/admin/overview").await.expect(200).body
}

fn day(date: &str, [holds, bookings, cancellations]: [u64; 3]) -> Value {
    json!({
        "date": date, "holds": holds, "bookings": bookings, "cancellations": cancellations,
        "complete": true, "refusals": {},
    })
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_overview_counts_each_change_once_and_begins_anew_at_midnight_in_thailand() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Counted", (1, 1_000), |_| {}).await;
    app.draft_hotel("Unfinished", (1, 1), |_| {}).await;
    let (guest, stay) = (app.guest("ann"), hotel.hold("2027-02-01", "2027-02-03", 1));
    guest.books("kept", &stay).await;
    let cancelled = guest.books("cancelled", &stay).await.id();
    guest.delete(&format!("/v1/bookings/{cancelled}")).await.expect(200);
    guest.holds("open", &stay).await;
    let read = overview(&app).await;
    assert_eq!(read["hotels"], json!({"draft": 1, "pending": 0, "live": 1, "suspended": 0}));
    assert_eq!((&read["live_holds"], &read["backup_age_s"]), (&json!(1), &Value::Null));
    assert_eq!(read["today"], day("2027-01-10", [3, 2, 1]));

    // 23:59 and 00:01, each with more holds than one block of the feed takes.
    let partner = app.partner("chain");
    for (seconds, date, counts) in
        [(14 * 3_600 - 60, "2027-01-10", [303, 2, 1]), (120, "2027-01-11", [300, 0, 0])]
    {
        app.wait(seconds);
        for nth in 0..300 {
            partner.holds(&format!("{date}-{nth}"), &stay).await;
        }
        assert_eq!(overview(&app).await["today"], day(date, counts));
    }
    // The guest's hold has expired.
    until("600 holds are live", async || overview(&app).await["live_holds"] == 600).await;
    app.close().await;
}
