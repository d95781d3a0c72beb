//! A guest says that a PromptPay code is paid: who is told, how long the rooms wait, and the slip.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use holdfast_api_types::limits::SLIP_BYTES_MAX;
use holdfast_api_types::principal::Principal;
use holdfast_marketplace::limits::SLIPS_PER_HOUR_MAX;
use holdfast_marketplace::privacy::Named;
use holdfast_testkit::nodes::until;
use serde_json::{Value, json};

use crate::api::pages::browser::Browser;
use crate::api::photos::files::jpeg;
use crate::api::test_server::shown;
use crate::guest::archive::wait_until_archived;
use crate::guest::test_node::{Answer, Caller, Hotel, TestNode};
use crate::guest::visitors::visitor;

const ANN: &str = "ann@example.com";
const OWNER: &str = "owner@example.com";
const HOUR_S: u64 = 3_600;

/// A hotel with one room, and an owner.
async fn open() -> (TestNode, Hotel) {
    let payments = json!({"providers": ["promptpay"], "promptpay": {"id": "+66812345678"}});
    let app = TestNode::open_paying_with_pages(payments).await;
    let hotel = app.hotel("Sea", (1, 1), |_| {}).await;
    app.colleague(&app.partner("chain"), OWNER, "owner").await;
    (app, hotel)
}

fn night(hotel: &Hotel) -> Value {
    hotel.hold("2027-02-20", "2027-02-21", 1)
}

async fn ask(guest: &Caller, hotel: &Hotel, email: &str) -> Answer {
    let order =
        json!({"guest": {"name": "Ann", "email": email}, "payment": {"method": "promptpay"}});
    guest.books_with(&night(hotel), &order).await.expect(202)
}

fn slip() -> Value {
    json!({"slip": STANDARD.encode(jpeg(1_500, 2_000))})
}

async fn act(caller: &Caller, code: &Answer, action: &str, body: &Value) -> Answer {
    caller.post_once(&format!("{}/payment/{action}", code.location()), body).await
}

fn mails(app: &TestNode, to: &str, subject: &str) -> usize {
    app.mails(to).iter().filter(|mail| mail.contains(&format!("Subject: {subject}"))).count()
}

async fn is_told(app: &TestNode, to: &str, subject: &str, times: usize) {
    until(subject, async || mails(app, to, subject) == times).await;
}

async fn status(guest: &Caller, code: &Answer) -> Value {
    guest.get(&code.location()).await.expect(200).body["status"].take()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_hotel_is_told_at_once_and_a_claim_keeps_the_room_until_it_confirms() {
    let (app, hotel) = open().await;
    let ann = visitor(&app).await;
    let code = ask(&ann, &hotel, ANN).await;
    is_told(&app, OWNER, "PromptPay transfer expected", 1).await;
    act(&ann, &code, "claim", &json!({})).await.refuses(422, "field.required");
    act(&visitor(&app).await, &code, "claim", &slip()).await.expect(404);
    let claimed = act(&ann, &code, "claim", &slip()).await.expect(200).body;
    assert_eq!(claimed["payment"]["claim"]["has_slip"], true);
    is_told(&app, OWNER, "Please confirm a transfer", 1).await;
    assert!(ann.get("/v1/me/export").await.has("data:image/webp"));
    assert!(!app.guest("bob").get("/v1/me/export").await.has("slips"));

    app.wait(2 * HOUR_S);
    is_told(&app, OWNER, "A guest is waiting", 1).await;
    let again = act(&ann, &code, "claim", &slip()).await.expect(200).body;
    assert_eq!(again["payment"]["expires_at"], claimed["payment"]["expires_at"]);
    app.guest("bob").post_once("/v1/holds", &night(&hotel)).await.expect(409);
    let (desk, slip) = (app.partner("chain"), format!("{}/payment/slip", code.location()));
    app.partner("rival").get(&slip).await.expect(404);
    let image = desk.get(&slip).await.expect(200).text("image").to_owned();
    let image = STANDARD.decode(image.strip_prefix("data:image/webp;base64,").unwrap()).unwrap();
    assert!(image::load_from_memory(&image).unwrap().height() <= 1_280);

    assert_eq!(act(&desk, &code, "confirm", &json!({})).await.body["status"], "confirmed");
    desk.get(&slip).await.expect(404);
    act(&desk, &code, "reject", &json!({})).await.refuses(409, "booking.state");
    act(&ann, &code, "claim", &json!({})).await.refuses(409, "booking.state");
    assert_eq!(app.admin().get("/v1/admin/claims").await.body["items"], json!([]));
    let events = desk.get("/v1/events?type=payment.noted").await.expect(200);
    assert!(events.has("awaited") && events.has("claimed"), "{}", events.body);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_unanswered_claim_frees_the_room_after_a_day_and_stays_where_everybody_finds_it() {
    let (app, hotel) = open().await;
    let ann = visitor(&app).await;
    let code = ask(&ann, &hotel, ANN).await;
    act(&ann, &code, "claim", &slip()).await.expect(200);
    app.wait(23 * HOUR_S);
    assert_eq!(status(&ann, &code).await, "awaiting_payment");
    app.wait(2 * HOUR_S);
    app.guest("bob").post_once("/v1/holds", &night(&hotel)).await.expect(201);
    is_told(&app, ANN, "Transfer not confirmed yet", 1).await;

    app.wait(20 * 24 * HOUR_S);
    let reference = code.text("reference");
    let listed = app.admin().get("/v1/admin/claims").await.body["items"][0].take();
    assert_eq!([&listed["reference"], &listed["status"]], [reference, "expired"]);
    assert_eq!(
        app.admin().get(&format!("/v1/admin/bookings?q={reference}")).await.ids(),
        [code.id()]
    );
    let mut portal = Browser::with(app.client.clone());
    portal.enter("/login", OWNER).await;
    let found = portal.get(&format!("/partner/hotels/{}/bookings?q={reference}", hotel.id)).await;
    let page = portal.get(found.header("location").unwrap()).await;
    assert!(shown(&page).contains("data:image/webp"));
    let lookup = json!({"reference": reference, "email": ANN});
    app.nobody().post_once("/v1/bookings/lookup", &lookup).await.expect(202);
    until("the link", async || app.mails(ANN).concat().contains("hfb_")).await;
    let mut phone = Browser::with(app.client.clone());
    phone.get(&format!("/bookings/open?token={}", app.mailed(ANN, "hfb_"))).await;
    let page = phone.get(&format!("/bookings/{}", code.id())).await;
    assert!(shown(&page).contains("The hotel is checking your transfer"));

    let operator = Principal::operator();
    let erase = |force| Box::pin(app.state.privacy.erase(&operator, Named::Address(ANN), force));
    assert!(erase(false).await.is_err(), "the money may be owed");
    erase(true).await.unwrap();
    app.admin().get(&format!("{}/payment/slip", code.location())).await.expect(404);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn after_a_rejection_that_guests_claims_keep_no_rooms_but_those_of_others_do() {
    let (app, hotel) = open().await;
    let ann = visitor(&app).await;
    let code = ask(&ann, &hotel, ANN).await;
    act(&app.partner("chain"), &code, "reject", &json!({})).await.refuses(409, "booking.state");
    act(&ann, &code, "claim", &slip()).await.expect(200);
    app.wait(2 * HOUR_S);
    act(&app.partner("rival"), &code, "reject", &json!({})).await.expect(404);
    let rejected = act(&app.partner("chain"), &code, "reject", &json!({})).await.expect(200).body;
    assert_eq!(rejected["payment"]["claim"]["rejected"], true);
    is_told(&app, ANN, "Transfer not found", 1).await;
    act(&ann, &code, "claim", &slip()).await.refuses(409, "booking.state");

    let (same_address, other) = (visitor(&app).await, visitor(&app).await);
    for (guest, email, later) in [
        (&ann, "new@example.com", "expired"),
        (&same_address, ANN, "expired"),
        (&other, "bob@example.com", "awaiting_payment"),
    ] {
        let code = ask(guest, &hotel, email).await;
        act(guest, &code, "claim", &slip()).await.expect(200);
        app.wait(HOUR_S);
        assert_eq!(status(guest, &code).await, later, "{email}");
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_verified_guest_needs_no_slip_and_a_late_claim_still_reaches_the_hotel() {
    let (app, hotel) = open().await;
    let ann = app.register(ANN).await.caller;
    let code = ask(&ann, &hotel, ANN).await;
    act(&ann, &code, "claim", &json!({})).await.refuses(422, "field.required");
    app.verify(ANN).await;
    app.wait(HOUR_S);
    let ann = app.device(app.sign_in(ANN, crate::guest::people::PASSWORD).await).caller;
    assert_eq!(act(&ann, &code, "claim", &json!({})).await.expect(200).body["status"], "expired");
    is_told(&app, OWNER, "Please confirm a transfer", 1).await;
    let confirmed = act(&app.partner("chain"), &code, "confirm", &json!({})).await;
    assert_eq!(confirmed.body["status"], "confirmed");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_file_that_is_no_slip_is_refused_and_only_so_often_decoded() {
    let (app, hotel) = open().await;
    let ann = visitor(&app).await;
    let code = ask(&ann, &hotel, ANN).await;
    let send = async |bytes| {
        act(&ann, &code, "claim", &json!({"slip": STANDARD.encode(vec![0; bytes])})).await
    };
    act(&ann, &code, "claim", &json!({"slip": "%"})).await.refuses(422, "field.invalid");
    send(SLIP_BYTES_MAX + 1).await.refuses(422, "field.range");
    send(SLIP_BYTES_MAX).await.refuses(422, "field.invalid");
    for _ in 1..SLIPS_PER_HOUR_MAX {
        send(1).await.refuses(422, "field.invalid");
    }
    send(1).await.refuses(429, "auth.too_often");
    assert!(ann.get(&code.location()).await.body["payment"]["claim"].is_null());
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_guest_without_an_account_finds_an_archived_booking_by_its_reference() {
    let (app, hotel) = open().await;
    let code = ask(&visitor(&app).await, &hotel, ANN).await;
    act(&app.admin(), &code, "confirm", &json!({})).await.expect(200);
    wait_until_archived(&app, 90 * 24, &code.id()).await;
    let lookup = json!({"reference": code.text("reference"), "email": ANN});
    app.nobody().post_once("/v1/bookings/lookup", &lookup).await.expect(202);
    until("the link", async || app.mails(ANN).concat().contains("hfb_")).await;
    let mut phone = Browser::with(app.client.clone());
    let opened = phone.get(&format!("/bookings/open?token={}", app.mailed(ANN, "hfb_"))).await;
    let page = phone.get(opened.header("location").unwrap()).await;
    assert!(page.status == 200 && shown(&page).contains(code.text("reference")));
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn of_a_confirmation_and_a_rejection_at_once_the_money_wins_and_books_the_room() {
    for _ in 0..5 {
        let (app, hotel) = open().await;
        let ann = visitor(&app).await;
        let code = ask(&ann, &hotel, ANN).await;
        act(&ann, &code, "claim", &slip()).await.expect(200);
        let (desk, admin, none) = (app.partner("chain"), app.admin(), json!({}));
        let (confirmed, _) =
            tokio::join!(act(&desk, &code, "confirm", &none), act(&admin, &code, "reject", &none));
        confirmed.expect(200);
        assert_eq!(status(&ann, &code).await, "confirmed");
        assert_eq!(admin.get("/v1/admin/claims").await.body["items"], json!([]));
        app.close().await;
    }
}
