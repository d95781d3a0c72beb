//! The pre-arrival mail, under a clock that the test moves: who gets it when, and only once.

use holdfast_marketplace::registry::Table;
use holdfast_server::client::Request;
use holdfast_testkit::nodes::until;
use holdfast_testkit::smtp::Smtp;
use http::Method;
use serde_json::{Value, json};

use crate::guest::test_node::{Hotel, TestNode, booking};

const HOUR_S: u64 = 3_600;

/// Returns the booking's path. `name` is the guest's, and begins the address.
async fn book(app: &TestNode, hotel: &Hotel, name: &str, day: u8) -> String {
    let (guest, language) = (app.guest(name), if name == "thai" { "th" } else { "en" });
    let [from, to] = [day, day + 1].map(|day| format!("2027-01-{day}"));
    let mut body = booking(&guest.holds("k", &hotel.hold(&from, &to, 1)).await, "tok_ok");
    body["guest"]["email"] = json!(format!("{name}@example.com"));
    let booked = guest.post(&format!("/v1/bookings?lang={language}"), "k", &body).await;
    format!("/v1/bookings/{}", booked.expect(201).id())
}

async fn shift(app: &TestNode, path: &str, day: u8) {
    let [from, to] = [day, day + 1].map(|day| format!("2027-01-{day}"));
    let dates = json!({"check_in": from, "check_out": to});
    app.admin()
        .send(Request::new(Method::PATCH, path).if_match("*").json(&dates))
        .await
        .expect(200);
}

fn reminders(smtp: &mut Smtp, name: &str) -> Vec<Value> {
    let mut mails = smtp.with("to", format!("{name}@example.com"));
    mails.retain(|mail| {
        let subject = mail["subject"].as_str().unwrap();
        subject.starts_with("Your stay is coming up") || subject.starts_with("ใกล้ถึงวันเข้าพัก")
    });
    mails
}

/// Waits until these guests have the mail, and the queue is empty; no other one has it.
async fn have_one(app: &TestNode, smtp: &mut Smtp, names: &[&str]) {
    let waiting = || app.state.reader().registry().count(Table::Letters as u8);
    until("they are mailed", async || {
        names.iter().all(|name| !reminders(smtp, name).is_empty()) && waiting() == 0
    })
    .await;
    // It prints in order, so all mails have been read after this.
    smtp.set("up").await;
    for name in ["thai", "later", "sooner", "gone", "late", "abroad", "again"] {
        assert_eq!(reminders(smtp, name).len(), usize::from(names.contains(&name)), "{name}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_guest_is_reminded_once_by_day_at_the_hotel_for_the_dates_that_the_booking_has_now() {
    let mut smtp = Smtp::start(&[]);
    let server = format!("smtp://127.0.0.1:{}", smtp.port);
    let app = TestNode::open_mailing(json!({"from": "desk@example.com", "smtp": server})).await;
    let hotel = app.hotel("Sea", (1, 9), |_| {}).await;
    let west = app.hotel("West", (1, 9), |body| body["zone"] = json!("Europe/London")).await;
    book(&app, &hotel, "thai", 15).await;
    book(&app, &west, "abroad", 15).await;
    let again = book(&app, &hotel, "again", 15).await;
    shift(&app, &book(&app, &hotel, "later", 15).await, 16).await;
    shift(&app, &book(&app, &hotel, "sooner", 25).await, 14).await;
    app.admin().delete(&book(&app, &hotel, "gone", 15).await).await.expect(200);

    // The 11th, at ten in Bangkok.
    app.wait(24 * HOUR_S);
    have_one(&app, &mut smtp, &["sooner"]).await;
    app.wait(12 * HOUR_S);
    book(&app, &hotel, "late", 14).await;
    // The 12th at ten, and at three in London.
    app.wait(12 * HOUR_S);
    have_one(&app, &mut smtp, &["sooner", "thai", "again"]).await;
    shift(&app, &again, 16).await;
    app.wait(7 * HOUR_S);
    have_one(&app, &mut smtp, &["sooner", "thai", "again", "abroad"]).await;
    app.wait(17 * HOUR_S);
    have_one(&app, &mut smtp, &["sooner", "thai", "again", "abroad", "later", "late"]).await;
    for (name, text) in [("thai", "วันที่ 15 มกราคม พ.ศ. 2570"), ("later", "on Sat 16 January 2027.")]
    {
        let mail = reminders(&mut smtp, name).remove(0);
        for part in [&mail["text"], &mail["html"]].map(|part| part.as_str().unwrap()) {
            assert!(part.contains(text) && part.contains("7.88, 98.39"), "{part}");
        }
    }

    let marks = || app.state.reader().registry().count(Table::ArrivalsMailed as u8);
    assert_eq!(marks(), 6);
    app.admin().delete(&again).await.expect(200);
    app.wait(HOUR_S);
    until("its mark is removed", async || marks() == 5).await;
    app.close().await;
}
