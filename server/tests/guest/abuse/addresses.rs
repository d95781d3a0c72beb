//! Which bookings an account reaches, and changes of its address.

use holdfast_api_types::principal::Principal;
use holdfast_marketplace::privacy::Named;

use super::*;
use crate::guest::archive::wait_until_archived;
use crate::guest::second_factor::code;
use crate::guest::visitors::visitor;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stranger_gets_nothing_from_a_guests_click_and_the_guest_gets_the_account() {
    let app = TestNode::open().await;
    let stay = night(&app.hotel("Sea", (1, 9), |_| {}).await, 1);
    let booked = visitor(&app).await.books_with(&stay, &guest(ANN)).await.expect(201);
    let stranger = app.register(ANN).await.caller;
    app.nobody().auth("email/verify", json!({"token": app.mailed(ANN, "hfv_")})).await.expect(204);
    assert!(!stranger.get("/v1/me/export").await.expect(200).has(&booked.id()));
    stranger.get(&booked.location()).await.expect(404);
    stranger.delete("/v1/me").await.refuses(409, "user.unverified");
    let begun = stranger.post_once("/v1/me/totp", &json!({"password": PASSWORD})).await;
    stranger
        .post_once("/v1/me/totp/enable", &code(&app, begun.text("totp_secret")))
        .await
        .expect(204);

    reset(&app, ANN).await;
    let ann = app.device(app.sign_in(ANN, PASSWORD).await).caller;
    assert!(ann.get("/v1/me/export").await.has(&booked.id()));
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_page_and_a_strict_api_verify_only_with_the_accounts_credential() {
    let app = TestNode::open_for_browsers(true).await;
    let ann = app.register(ANN).await.caller;
    let token = app.mailed(ANN, "hfv_");
    let mut browser = Browser::with(app.client.clone());
    assert_eq!(browser.submit("/verify", &[("/token", &token)]).await.status, 422);
    make_strict(&app);
    let other = app.register("bob@example.com").await.caller;
    other.auth("email/verify", json!({"token": token})).await.refuses(422, "field.required");
    assert_eq!(ann.get("/v1/me").await.body["email_verified"], false);
    assert_eq!(
        browser.submit("/verify", &[("/token", &token), ("/password", PASSWORD)]).await.status,
        303
    );
    assert_eq!(ann.get("/v1/me").await.body["email_verified"], true);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_account_has_what_was_booked_for_its_proved_address_without_an_account() {
    let app = TestNode::open().await;
    let stay = night(&app.hotel("Sea", (1, 9), |_| {}).await, 2);
    let earlier = visitor(&app).await;
    let booked = earlier.books_with(&stay, &guest(ANN)).await;
    let for_another = earlier.books("k", &stay).await.location();
    let of_an_agent = app.agent("tours").books_with(&stay, &guest(ANN)).await.location();
    let ann = proved(&app, ANN).await;
    let own = ann.books("k", &stay).await.id();
    let first = ann.get("/v1/bookings?limit=1").await;
    let rest = ann.get(&format!("/v1/bookings?cursor={}", first.text("next_cursor"))).await;
    assert_eq!([first.ids(), rest.ids()].concat(), [own, booked.id()]);
    for path in [for_another, of_an_agent] {
        ann.get(&path).await.expect(404);
    }
    let path = booked.location();
    let receipt = ann.post_once(&format!("{path}/receipts"), &json!({})).await.expect(201).id();
    ann.get(&format!("/v1/receipts/{receipt}")).await.expect(200);
    ann.patch(&path, &json!({"check_out": "2027-01-22"})).await.expect(200);
    ann.delete(&format!("{path}/rooms/2")).await.expect(200);
    assert_eq!(ann.delete(&path).await.body["status"], "cancelled");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_guest_who_signs_in_between_reserving_and_paying_has_the_booking_on_every_device() {
    let app = TestNode::open_for_browsers(true).await;
    let hotel = app.hotel("Sea", (1, 9), |_| {}).await;
    let phone = app.register(ANN).await.caller;
    let mut browser = Browser::with(app.client.clone());
    let held = reserve(&mut browser, &hotel, 0, "1").await;
    browser.enter("/login", ANN).await;
    let fields = [
        ("/hold_id", &*held),
        ("/guest/name", "Mother"),
        ("/guest/email", "mother@example.com"),
        ("/payment/method", "mock"),
        ("/payment/token", "tok_ok"),
    ];
    assert_eq!(browser.submit("/bookings", &fields).await.status, 303);
    assert_eq!(phone.get("/v1/bookings").await.ids().len(), 1);
    assert!(phone.get("/v1/me/export").await.has("Mother"));
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_address_needs_the_password_and_its_mail_and_the_old_one_is_told() {
    const NEW: &str = "new@example.com";
    let app = TestNode::open().await;
    let stay = night(&app.hotel("Sea", (1, 9), |_| {}).await, 1);
    let earlier = visitor(&app).await.books_with(&stay, &guest(ANN)).await.id();
    let change = async |caller: &Caller, email: &str, password: &str| {
        caller.post_once("/v1/me/email", &json!({"email": email, "password": password})).await
    };
    let thief = proved(&app, ANN).await;
    change(&thief, NEW, "a wrong guess").await.refuses(401, "auth.invalid_credentials");
    change(&thief, "eve@example.com", PASSWORD).await.expect(202);
    reset(&app, ANN).await;
    let token = json!({"token": app.mailed("eve@example.com", "hfv_")});
    app.nobody().auth("email/verify", token).await.refuses(422, "token.invalid");

    let ann = app.device(app.sign_in(ANN, PASSWORD).await).caller;
    app.register("bob@example.com").await;
    change(&ann, "Bob@example.com", PASSWORD).await.refuses(409, "auth.email_taken");
    change(&ann, NEW, PASSWORD).await.expect(202);
    for _ in 0..4 {
        ann.auth("email/resend", json!({})).await.expect(202);
    }
    change(&ann, NEW, PASSWORD).await.refuses(429, "auth.too_often");
    app.sign_in(NEW, PASSWORD).await.expect(401);
    prove(&app, &ann, NEW).await;
    app.sign_in(NEW, PASSWORD).await.expect(200);
    is_told(&app, ANN, "another e-mail address").await;
    app.wait(1);
    let later = visitor(&app).await.books_with(&stay, &guest(ANN)).await.expect(201);
    assert_eq!(ann.get("/v1/bookings").await.ids(), [&*earlier]);

    let successor = proved(&app, ANN).await;
    assert_eq!(successor.get("/v1/bookings").await.ids(), [later.id()]);
    assert!(!successor.get("/v1/me/export").await.expect(200).has(&earlier));
    successor.delete(&later.location()).await.expect(200);
    successor.delete("/v1/me").await.refuses(409, "user.has_open_money");
    let account = Named::User(successor.get("/v1/me").await.id().parse().unwrap());
    app.state.privacy.erase(&Principal::operator(), account, true).await.unwrap();
    assert!(!app.admin().get(&later.location()).await.expect(200).has("A Guest"));
    assert!(ann.get("/v1/bookings").await.has("A Guest"));
    app.close().await;
}

async fn move_to(app: &TestNode, caller: &Caller, email: &str) {
    let change = json!({"email": email, "password": PASSWORD});
    caller.post_once("/v1/me/email", &change).await.expect(202);
    prove(app, caller, email).await;
    app.wait(1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_corrected_booking_belongs_to_whoever_had_the_address_at_the_correction() {
    let app = TestNode::open().await;
    let stay = night(&app.hotel("Sea", (1, 9), |_| {}).await, 1);
    let former = proved(&app, ANN).await;
    let (booker, typo) = (visitor(&app).await, guest("typo@example.com"));
    let early = booker.books_with(&stay, &typo).await.expect(201);
    let late = booker.books_with(&stay, &typo).await.expect(201);
    booker.patch(&early.location(), &guest(ANN)).await.expect(200);
    move_to(&app, &former, "new@example.com").await;
    booker.patch(&late.location(), &guest(ANN)).await.expect(200);

    let successor = proved(&app, ANN).await;
    for (account, own, other) in [(&former, &early, &late), (&successor, &late, &early)] {
        assert_eq!(account.get("/v1/bookings").await.ids(), [own.id()]);
        let exported = account.get("/v1/me/export").await.expect(200);
        assert!(exported.has(&own.id()) && !exported.has(&other.id()));
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_receipt_stays_with_its_booking_when_the_address_gets_another_owner() {
    let app = TestNode::open().await;
    let stay = app.hotel("Sea", (1, 9), |_| {}).await.hold("2027-01-12", "2027-01-13", 1);
    let booked = visitor(&app).await.books_with(&stay, &guest(ANN)).await.expect(201);
    let former = proved(&app, ANN).await;
    move_to(&app, &former, "new@example.com").await;
    let path = booked.location();
    let buyer = json!({"buyer": {"name": "Ann", "address": "1 Beach Road"}});
    let receipt = former.post_once(&format!("{path}/receipts"), &buyer).await.expect(201);
    proved(&app, ANN).await;
    wait_until_archived(&app, 36 * 24, &booked.id()).await;
    for (email, status) in [("new@example.com", 200), (ANN, 404)] {
        let account = app.device(app.sign_in(email, PASSWORD).await).caller;
        account.get(&receipt.location()).await.expect(status);
    }
    app.close().await;
}
