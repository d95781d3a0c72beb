//! What admins do for callers: find a booking, lock a user, and tell a hotel of their decisions.

use holdfast_marketplace::accounts::users::Affiliation;
use holdfast_testkit::nodes::until;
use serde_json::json;

use crate::guest::archive::wait_until_archived;
use crate::guest::mail::{add_owner, open, says};
use crate::guest::people::PASSWORD;
use crate::guest::test_node::TestNode;

const ANN: &str = "ann@example.com";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_admin_finds_a_booking_by_reference_address_or_phone_even_in_the_archive() {
    let app = TestNode::open().await;
    let first = app.hotel("First", (1, 9), |_| {}).await;
    let second = app.hotel("Second", (1, 9), |_| {}).await;
    let (guest, admin) = (app.guest("ann"), app.admin());
    let old = guest.books("old", &first.hold("2027-01-12", "2027-01-13", 1)).await;
    wait_until_archived(&app, 36 * 24, &old.id()).await;
    until("the archive has it", async || app.state.reader().leaving_count() == 0).await;
    let stay = second.hold("2027-03-01", "2027-03-02", 1);
    let new = guest.books("new", &stay).await;
    let other = json!({"guest": {"name": "Ann", "email": ANN, "phone": "089 999 0000"}});
    let other = guest.books_with(&stay, &other).await.expect(201);
    for (query, expected) in [
        (old.text("reference").to_lowercase().as_str(), vec![old.id()]),
        (new.text("id"), vec![new.id()]),
        ("Somchai@Example.com", vec![new.id(), old.id()]),
        ("081-234-5678", vec![new.id(), old.id()]),
        ("%2B66899990000", vec![other.id()]),
        ("nobody@example.com", vec![]),
    ] {
        assert_eq!(
            admin.get(&format!("/v1/admin/bookings?q={query}")).await.ids(),
            expected,
            "{query}"
        );
    }
    let path = "/v1/admin/bookings?q=5678&limit=1";
    let page = admin.get(path).await;
    assert_eq!(page.ids(), [new.id()]);
    let next = admin.get(&format!("{path}&cursor={}", page.text("next_cursor"))).await;
    assert_eq!(next.ids(), [old.id()]);
    app.partner("chain").get(path).await.refuses(403, "auth.forbidden");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_locked_user_is_signed_out_and_stays_out_until_an_admin_unlocks_them() {
    let app = TestNode::open().await;
    let (ann, admin, none) = (app.register(ANN).await, app.admin(), json!({}));
    let id = ann.user["id"].as_str().unwrap();
    let [lock, unlock] = ["lock", "unlock"].map(|verb| format!("/v1/admin/users/{id}/{verb}"));
    assert_eq!(admin.post(&lock, "k", &none).await.expect(200).body["locked"], true);
    ann.caller.get("/v1/me").await.refuses(401, "auth.revoked");
    app.sign_in(ANN, PASSWORD).await.refuses(403, "auth.disabled");
    assert_eq!(admin.post_once(&unlock, &none).await.expect(200).body["locked"], false);
    // A late retry does not lock again.
    assert!(admin.post(&lock, "k", &none).await.expect(200).is_replayed());
    app.sign_in(ANN, PASSWORD).await.expect(200);

    app.state.accounts.set_role(id.parse().unwrap(), Affiliation::Admin).await.unwrap();
    let herself = app.device(app.sign_in(ANN, PASSWORD).await).caller;
    herself.post_once(&lock, &none).await.refuses(403, "auth.forbidden");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs Python and Node.js"]
async fn a_returned_hotel_is_submitted_again_and_its_owner_is_mailed_each_decision() {
    let (app, mut smtp) = open().await;
    add_owner(&app, &mut smtp, ANN).await;
    let hotel = app.draft_hotel("Sea", (1, 1), |_| {}).await;
    let (desk, admin, none) = (app.partner("chain"), app.admin(), json!({}));
    let path = format!("/v1/hotels/{}", hotel.id);
    let decide = |verb: &str| format!("/v1/admin/hotels/{}/{verb}", hotel.id);
    let why = json!({"reason": "The name is misleading"});
    admin.post_once(&decide("return"), &why).await.refuses(409, "hotel.state");
    desk.post_once(&format!("{path}/submit"), &none).await.expect(200);
    admin
        .post_once(&decide("return"), &json!({"reason": " "}))
        .await
        .refuses(422, "text.too_short");
    assert_eq!(admin.post_once(&decide("return"), &why).await.expect(200).body["status"], "draft");
    assert_eq!(desk.get(&path).await.expect(200).body["return_reason"], why["reason"]);
    says(&smtp.mail(ANN, 2).await, &["Please correct", "The name is misleading"]);

    let again = desk.post_once(&format!("{path}/submit"), &none).await.expect(200).body;
    assert!(again["status"] == "pending" && again["return_reason"].is_null(), "{again}");
    let take_down = format!("/v1/admin/additions/{}/take-down", hotel.kinds[0].room_type);
    for (number, path, body, subject) in [
        (3, decide("approve"), &none, "Hotel approved: Sea"),
        (4, take_down, &why, "Room type taken down: Sea"),
        (5, decide("suspend"), &none, "Hotel suspended: Sea"),
    ] {
        admin.post_once(&path, body).await.expect(200);
        assert_eq!(smtp.mail(ANN, number).await["subject"], subject);
        admin.post_once(&decide("return"), &why).await.refuses(409, "hotel.state");
    }
    app.close().await;
}
