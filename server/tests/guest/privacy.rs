//! Export and erasure: what belongs to a person, when an erasure is refused, and what it leaves.

use holdfast_api_types::principal::Principal;
use holdfast_marketplace::Error;
use holdfast_marketplace::accounts::AccountError;
use holdfast_marketplace::privacy::Named;
use holdfast_marketplace::registry::Table;
use holdfast_testkit::nodes::{free_ports, until};
use serde_json::{Value, json};

use crate::guest::archive::wait_until_archived;
use crate::guest::people::{Device, PASSWORD};
use crate::guest::test_node::{Caller, Hotel, TestNode, booking};

const ANN: &str = "ann@example.com";
const BOB: &str = "bob@example.com";

/// Books a night of January 2027 under an address; returns the booking's path.
async fn book(caller: &Caller, hotel: &Hotel, email: &str, day: u8) -> String {
    let key = holdfast_server::random::bits().to_string();
    let [from, to] = [day, day + 1].map(|day| format!("2027-01-{day}"));
    let mut body = booking(&caller.holds(&key, &hotel.hold(&from, &to, 1)).await, "tok_ok");
    body["guest"]["email"] = json!(email);
    format!("/v1/bookings/{}", caller.post("/v1/bookings", &key, &body).await.expect(201).id())
}

/// The paths of the bookings in an export, sorted.
async fn exported(caller: &Caller) -> Vec<String> {
    let export = caller.get("/v1/me/export").await.expect(200).body;
    let path = |booking: &Value| format!("/v1/bookings/{}", booking["id"].as_str().unwrap());
    sorted(export["bookings"].as_array().unwrap().iter().map(path))
}

fn sorted(paths: impl IntoIterator<Item = impl ToString>) -> Vec<String> {
    let mut paths: Vec<_> = paths.into_iter().map(|path| path.to_string()).collect();
    paths.sort();
    paths
}

async fn read(app: &TestNode, path: &str) -> Value {
    app.admin().get(path).await.expect(200).body
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_verified_address_is_exported_and_erased_whoever_booked_and_facts_stay() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Past", (1, 9), |_| {}).await;
    let (ann, desk) = (app.register(ANN).await.caller, app.partner("chain"));
    let own = book(&ann, &hotel, ANN, 12).await;
    let by_desk = book(&desk, &hotel, "Ann@Example.com", 12).await;
    let for_bob = book(&ann, &hotel, BOB, 12).await;
    let bobs = book(&app.guest("bob"), &hotel, BOB, 12).await;
    assert_eq!(exported(&ann).await, sorted([&own, &for_bob]));
    assert_eq!(exported(&app.guest("bob")).await, sorted([&bobs]));
    app.verify(ANN).await;
    let all = sorted([&own, &by_desk, &for_bob]);
    assert_eq!(exported(&ann).await, all);
    let export = ann.get("/v1/me/export").await;
    assert_eq!(export.header("cache-control"), Some("no-store"));
    assert_eq!(export.body["user"], ann.get("/v1/me").await.body);
    assert_eq!(export.body["sessions"], ann.get("/v1/me/sessions").await.body["items"]);
    assert_eq!(export.body["holds"].as_array().unwrap().len(), 2);
    assert!(export.body["bookings"].as_array().unwrap().contains(&read(&app, &own).await));

    wait_until_archived(&app, 36 * 24, own.rsplit('/').next().unwrap()).await;
    until("the archive has them", async || app.state.reader().leaving_count() == 0).await;
    let ann = app.device(app.sign_in(ANN, PASSWORD).await);
    assert_eq!(exported(&ann.caller).await, all);
    let mut facts = [read(&app, &own).await, read(&app, &by_desk).await];
    ann.caller.delete("/v1/me").await.expect(204);

    for (path, facts) in [&own, &by_desk].into_iter().zip(&mut facts) {
        assert_eq!(facts["guest"].take()["name"], "สมชาย ใจดี");
        facts.as_object_mut().unwrap().remove("requests").unwrap();
        assert_eq!(read(&app, path).await, *facts);
    }
    for path in [&for_bob, &bobs] {
        assert_eq!(read(&app, path).await["guest"]["email"], BOB);
    }
    ann.caller.get("/v1/me").await.refuses(401, "auth.revoked");
    app.refresh(&ann).await.refuses(401, "auth.revoked");
    app.sign_in(ANN, PASSWORD).await.refuses(401, "auth.invalid_credentials");
    // Whoever has the address next inherits nothing.
    let next = app.register(ANN).await.caller;
    app.verify(ANN).await;
    assert_eq!(exported(&next).await, [""; 0]);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn receipts_and_saved_searches_are_exported_and_lose_their_person() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Paper", (1, 9), |_| {}).await;
    let (ann, desk) = (app.register(ANN).await.caller, app.partner("chain"));
    app.verify(ANN).await;
    let mut receipts = Vec::new();
    for (caller, key) in [(&ann, "own"), (&desk, "desk")] {
        let path = format!("{}/receipts", book(caller, &hotel, ANN, 12).await);
        receipts.push(caller.post(&path, key, &json!({})).await.expect(201).body);
    }
    let search =
        json!({"destination": "prv_83", "check_in": "2027-02-01", "check_out": "2027-02-02"});
    let search = json!({"name": "Honeymoon", "search": search, "notify": true});
    let saved = ann.post("/v1/me/saved-searches", "saved", &search).await.expect(201).body;
    let export = ann.get("/v1/me/export").await.expect(200).body;
    // The other receipt may name a buyer who is not Ann.
    assert_eq!(export["receipts"], json!([receipts[0]]));
    assert_eq!(export["saved_searches"], json!([saved]));

    app.wait(5 * 86_400);
    app.device(app.sign_in(ANN, PASSWORD).await).caller.delete("/v1/me").await.expect(204);
    for mut receipt in receipts {
        assert_eq!(receipt["buyer"].take()["name"], "สมชาย ใจดี");
        let path = format!("/v1/receipts/{}", receipt["id"].as_str().unwrap());
        assert_eq!(read(&app, &path).await, receipt);
    }
    for table in [Table::SavedSearches, Table::PriceWatches] {
        assert_eq!(app.state.reader().registry().count(table as u8), 0);
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_unverified_account_neither_exports_nor_erases_the_bookings_of_its_address() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Squat", (1, 9), |_| {}).await;
    let anns = book(&app.guest("ann"), &hotel, ANN, 12).await;
    let stranger = app.register(ANN).await.caller;
    assert_eq!(exported(&stranger).await, [""; 0]);
    stranger.delete("/v1/me").await.expect(204);
    assert_eq!(read(&app, &anns).await["guest"]["email"], ANN);

    // Its own booking shares the key with Ann's, so it can be erased only together with hers.
    let stranger = app.register(ANN).await.caller;
    stranger.delete(&book(&stranger, &hotel, ANN, 12).await).await.expect(200);
    stranger.delete("/v1/me").await.refuses(409, "user.unverified");
    assert_eq!(read(&app, &anns).await["guest"]["email"], ANN);
    app.guest("ann").delete("/v1/me").await.refuses(404, "user.not_found");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_erasure_waits_for_stays_and_payments_and_leaves_waitlists() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Busy", (1, 1), |_| {}).await;
    let (ann, desk) = (app.register(ANN).await.caller, app.partner("chain"));
    app.verify(ANN).await;
    let hold = ann.holds("slow", &hotel.hold("2027-01-20", "2027-01-21", 1)).await;
    ann.post("/v1/bookings", "slow", &booking(&hold, "tok_timeout")).await.expect(504);
    ann.delete("/v1/me").await.refuses(409, "user.has_bookings");
    app.wait(3_600);

    let sign_in = async || app.device(app.sign_in(ANN, PASSWORD).await).caller;
    let ann = sign_in().await;
    book(&ann, &hotel, BOB, 11).await;
    ann.delete("/v1/me").await.refuses(409, "user.has_bookings");
    book(&desk, &hotel, ANN, 12).await;
    book(&desk, &hotel, BOB, 28).await;
    let wish = hotel.hold("2027-01-28", "2027-01-29", 1);
    let entry = ann.post("/v1/waitlist", "wait", &wish).await.expect(201).id();
    assert_eq!(ann.get("/v1/me/export").await.body["waitlist"][0]["id"], entry);
    // The day of the check-out, which the hotel never reports, and the day after it.
    app.wait(3 * 86_400);
    sign_in().await.delete("/v1/me").await.refuses(409, "user.has_bookings");
    app.wait(86_400);
    sign_in().await.delete("/v1/me").await.expect(204);
    assert_eq!(read(&app, &format!("/v1/waitlist/{entry}")).await["status"], "cancelled");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_erasure_waits_for_a_refund_to_a_card_unless_an_operator_forces_it() {
    // This node settles no payments, so the refund stays open.
    let app = TestNode::open().await;
    let hotel = app.hotel("Owing", (1, 9), |_| {}).await;
    let ann = app.register(ANN).await.caller;
    app.verify(ANN).await;
    let path = book(&ann, &hotel, ANN, 25).await;
    ann.delete(&path).await.expect(200);
    ann.delete("/v1/me").await.refuses(409, "user.has_open_money");

    let (privacy, operator) = (&app.state.privacy, Principal::operator());
    let refused = privacy.erase(&operator, Named::Address(ANN), false).await;
    assert!(matches!(refused, Err(Error::Account(AccountError::HasOpenMoney))));
    assert_eq!(read(&app, &path).await["guest"]["email"], ANN);
    assert!(privacy.erase(&operator, Named::Address(ANN), true).await.is_ok());
    assert_eq!(read(&app, &path).await["guest"], Value::Null);
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_last_owner_is_not_erased_and_invitations_end_with_their_sender_or_invitee() {
    let app = TestNode::open().await;
    let (Device { caller: ann, .. }, partner) = app.founder(ANN).await;
    let (operator, id) = (Principal::operator(), partner.parse().unwrap());
    app.state.on_behalf_of(&operator).approve_partner(id, None).await.unwrap();
    ann.delete("/v1/me").await.refuses(409, "partner.last_owner");

    let eve = app.register("eve@example.com").await.caller;
    app.verify("eve@example.com").await;
    app.invite(&ann, "eve@example.com", "staff").await;
    assert_eq!(eve.get("/v1/me/export").await.body["invitations"][0]["partner_id"], partner);
    eve.delete("/v1/me").await.expect(204);
    assert_eq!(ann.get("/v1/partner/invitations").await.body["items"], json!([]));

    let endpoint = app.invite(&ann, "late@example.com", "staff").await;
    let bob = app.colleague(&ann, BOB, "owner").await.caller;
    ann.delete("/v1/me").await.expect(204);
    let accepted = app.nobody().auth(&endpoint, json!({"password": PASSWORD})).await;
    accepted.refuses(404, "invitation.not_found");
    assert_eq!(bob.get("/v1/partner/users").await.body["items"].as_array().unwrap().len(), 1);
    bob.delete("/v1/me").await.refuses(409, "partner.last_owner");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_erasure_removes_the_waiting_mails_of_that_person_alone() {
    let nobody_listens = format!("smtp://{}", free_ports(1)[0]);
    let app =
        TestNode::open_mailing(json!({"from": "desk@example.com", "smtp": nobody_listens})).await;
    let waiting = || app.state.reader().registry().count(Table::Letters as u8);
    let ann = app.register(ANN).await.caller;
    app.register(BOB).await;
    app.nobody().auth("password/forgot", json!({"email": ANN})).await.expect(202);
    until("the mails wait", async || waiting() == 3).await;
    ann.delete("/v1/me").await.expect(204);
    let to = |email| app.state.mailer.letters_to(app.state.sealer().guest_digest(email));
    assert_eq!((waiting(), to(ANN).count(), to(BOB).count()), (1, 0, 1));
    app.close().await;
}
