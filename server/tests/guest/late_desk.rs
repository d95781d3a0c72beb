//! What the desk does late: after midnight, and after a stay that it has forgotten.

use holdfast_engine::command::Archive;
use holdfast_engine::{Command, Verb};
use serde_json::{Value, json};

use crate::guest::archive::wait_until_archived;
use crate::guest::cards::amount;
use crate::guest::test_node::{Caller, Hotel, TestNode};
use crate::guest::walk_ins::walk_in;

const HOUR_S: u64 = 3_600;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn staff_sell_and_change_the_running_night_until_six() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Night Owl", (2, 2), |_| {}).await;
    let night = hotel.hold("2027-01-10", "2027-01-11", 1);
    let offers =
        format!("/v1/hotels/{}/offers?check_in=2027-01-10&check_out=2027-01-11&adults=2", hotel.id);
    let late = app.guest("ann").books("late", &night).await.location();
    let other = &hotel.kinds[1];
    let moved = json!({"lines": [{"room_type_id": other.room_type, "rate_plan_id": other.rate_plan, "adults": 2}]});

    // From 10:00 to 01:30.
    app.wait(15 * HOUR_S + 1_800);
    let desk = app.partner("chain");
    let booked = desk.books_with(&night, &walk_in("Lek")).await.expect(201);
    assert_eq!(booked.body["total"]["amount"], 150_000);
    desk.post_once(&format!("{}/check-in", booked.location()), &json!({})).await.expect(200);
    desk.post_once("/v1/holds", &night).await.refuses(409, "inventory.insufficient");
    let earlier = hotel.hold("2027-01-09", "2027-01-11", 1);
    desk.post_once("/v1/holds", &earlier).await.refuses(422, "stay.in_past");
    for other in [app.guest("ann"), app.agent("siam")] {
        other.post_once("/v1/holds", &night).await.refuses(422, "stay.in_past");
    }
    app.partner("rival").get(&offers).await.refuses(422, "stay.in_past");
    app.guest("ann").patch(&late, &moved).await.refuses(409, "booking.state");
    desk.patch(&format!("{late}?dry_run=true"), &moved).await.expect(200);
    desk.patch(&late, &moved).await.expect(200);

    app.wait(4 * HOUR_S + 1_799);
    assert_eq!(desk.get(&offers).await.expect(200).body["items"][0]["available"], 1);
    desk.get(&offers.replace("/offers", "/explain")).await.expect(200);
    app.wait(1);
    desk.post_once("/v1/holds", &night).await.refuses(422, "stay.in_past");
    app.close().await;
}

async fn archive_now(app: &TestNode) {
    app.state.node().submit(Command::plain(Verb::Archive(Archive::after(30))), None).await.unwrap();
}

/// The amounts on the hotel's list of open payments, which is read row by row.
async fn debts(desk: &Caller, hotel: &Hotel) -> Vec<Value> {
    let first = format!("/v1/hotels/{}/payments?limit=1", hotel.id);
    let mut next = Some(first.clone());
    let mut debts = Vec::new();
    while let Some(path) = next {
        let page = desk.get(&path).await.expect(200).body;
        debts
            .extend(page["items"].as_array().unwrap().iter().map(|it| it["due"]["amount"].clone()));
        next = page["next_cursor"].as_str().map(|cursor| format!("{first}&cursor={cursor}"));
    }
    debts
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_forgotten_stay_is_listed_and_not_archived_until_the_desk_closes_it() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Forgetful", (1, 9), |_| {}).await;
    let desk = app.partner("chain");
    let stay = hotel.hold("2027-01-10", "2027-01-11", 1);
    let slept = desk.books_with(&stay, &walk_in("Lek")).await.expect(201);
    let absent = desk.books_with(&stay, &walk_in("Noi")).await.expect(201);
    let prepaid = app.guest("ann").books("k", &hotel.hold("2027-01-10", "2027-01-12", 1)).await;
    app.wait(24 * HOUR_S);
    assert!(debts(&desk, &hotel).await.is_empty(), "they may still pay at check-out");
    app.guest("ann").delete(&prepaid.location()).await.refuses(409, "booking.state");

    wait_until_archived(&app, 40 * 24, &prepaid.id()).await;
    assert_eq!(debts(&desk, &hotel).await, [150_000, 150_000]);
    desk.delete(&format!("{}?dry_run=true", prepaid.location()))
        .await
        .refuses(409, "booking.state");
    desk.delete(&format!("{}/guest", slept.location())).await.refuses(409, "user.has_open_money");
    // The desk picks the wrong row first.
    let wrong = format!("{}/payment", absent.location());
    desk.post_once(&format!("{wrong}/received"), &amount(150_000)).await.expect(200);
    archive_now(&app).await;
    desk.post_once(&format!("{wrong}/steps/0/reverse"), &json!({})).await.expect(200);
    for step in ["check-in", "undo", "check-in", "check-out"] {
        desk.post_once(&format!("{}/{step}", slept.location()), &json!({})).await.expect(200);
    }
    desk.post_once(&format!("{}/payment/received", slept.location()), &amount(150_000))
        .await
        .expect(200);
    assert_eq!(debts(&desk, &hotel).await, [150_000]);
    let costs = desk.delete(&format!("{}?dry_run=true", absent.location())).await.expect(200);
    assert_eq!(costs.body["cancellation"]["fee"]["amount"], 150_000);
    desk.delete(&format!("{}?fee=0", absent.location())).await.expect(200);
    assert!(debts(&desk, &hotel).await.is_empty());
    archive_now(&app).await;
    assert_eq!(desk.get("/v1/bookings").await.ids().len(), 2, "their mails need them");
    for closed in [slept, absent] {
        wait_until_archived(&app, 48, &closed.id()).await;
    }
    app.close().await;
}
