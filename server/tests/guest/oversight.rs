//! What admins decide: organisations, changes of listings, and who has a hotel.

use holdfast_server::client::Request;
use serde_json::{Value, json};

use crate::guest::test_node::{Answer, Caller, Hotel, TestNode};

/// Calls `/v1/admin/{path}` with a new key.
async fn decide(app: &TestNode, path: &str, body: Value) -> Answer {
    let key = app.state.app.mint(0).to_string();
    app.admin().post(&format!("/v1/admin/{path}"), &key, &body).await
}

async fn page(caller: &Caller, hotel: &Hotel) -> Answer {
    caller.get(&format!("/v1/hotels/{}", hotel.id)).await
}

async fn rename(caller: &Caller, hotel: &Hotel, name: &str, stars: u8) -> Answer {
    let body = json!({
        "name": {"th": format!("{name} ไทย"), "en": name}, "province": "TH-83",
        "lat": 7.88, "lon": 98.39, "stars": stars,
    });
    caller.send(Request::put(format!("/v1/hotels/{}", hotel.id)).if_match("*").json(&body)).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_name_waits_for_the_admin_who_approves_exactly_what_they_read() {
    let app = TestNode::open().await;
    let (hotel, partner) = (app.hotel("Sea", (1, 5), |_| {}).await, app.partner("chain"));
    let propose = async |name| {
        let answer = rename(&partner, &hotel, name, 4).await.expect(200);
        format!("changes/{}", answer.body["change"]["id"].as_str().unwrap())
    };
    let first = propose("Sand").await;
    assert_eq!([propose("Sand").await, propose("Sea").await], [&*first; 2], "it keeps its place");
    let shown = page(&app.nobody(), &hotel).await.body;
    assert_eq!(
        (&shown["name"]["en"], &shown["stars"], shown.get("change")),
        (&json!("Sea"), &json!(4), None)
    );
    let second = propose("Cheap").await;
    decide(&app, &format!("{first}/approve"), json!({})).await.refuses(404, "change.not_found");
    let waiting = &app.admin().get("/v1/admin/changes").await.body["items"][0];
    assert_eq!(["current", "proposed"].map(|side| &waiting[side]["name"]["en"]), ["Sea", "Cheap"]);
    decide(&app, &format!("{second}/return"), json!({"reason": "No slogans."})).await.expect(200);
    assert_eq!(page(&partner, &hotel).await.body["change"]["reason"], "No slogans.");
    assert_eq!(app.admin().get("/v1/admin/changes").await.body["items"], json!([]));
    let third = propose("Shore").await;
    rename(&partner, &hotel, "Sea", 5).await.expect(200);
    decide(&app, &format!("{third}/approve"), json!({})).await.expect(200);
    let own = page(&partner, &hotel).await.body;
    assert_eq!(
        (&own["name"]["en"], &own["stars"], own.get("change")),
        (&json!("Shore"), &json!(5), None)
    );
    assert_eq!(rename(&app.admin(), &hotel, "Bay", 5).await.body["name"]["en"], "Bay");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_partner_withdraws_its_change_before_an_admin_decides() {
    let app = TestNode::open().await;
    let hotel = app.hotel("Sea", (1, 5), |_| {}).await;
    let partner = app.partner("chain");
    rename(&partner, &hotel, "Sand", 3).await.expect(200);
    let path = format!("/v1/hotels/{}/change", hotel.id);
    app.partner("rival").delete(&path).await.refuses(404, "hotel.not_found");
    let stale = Request::delete(&path).if_match("\"999\"");
    partner.send(stale).await.refuses(412, "precondition.failed");
    assert!(page(&partner, &hotel).await.body["change"].is_object());

    for _ in 0..2 {
        let own = partner.delete(&path).await.expect(200).body;
        assert_eq!((&own["name"]["en"], own.get("change")), (&json!("Sea"), None));
    }
    assert_eq!(app.admin().get("/v1/admin/changes").await.body["items"], json!([]));
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_admin_finds_hotels_by_name_by_organisation_and_by_a_waiting_change() {
    let app = TestNode::open().await;
    let sea = app.hotel("SeaView", (1, 5), |_| {}).await;
    app.hotel("Hill", (1, 5), |_| {}).await;
    let partner = app.partner("chain");
    rename(&partner, &sea, "Sand", 3).await.expect(200);
    let own = format!("partner_id={}", partner.get("/v1/partner").await.id());
    let (_, rival) = app.founder("rival@example.com").await;
    let rivals = format!("partner_id={rival}");
    for (query, wanted) in [
        ("q=sea%20v", json!(["SeaView"])),
        ("changed=true", json!(["SeaView"])),
        ("changed=false", json!(["Hill"])),
        ("changed=true&q=hill", json!([])),
        (own.as_str(), json!(["SeaView", "Hill"])),
        (rivals.as_str(), json!([])),
    ] {
        let found = app.admin().get(&format!("/v1/admin/hotels?{query}")).await.expect(200).body;
        let names = found["items"].as_array().unwrap().iter().map(|it| it["name"]["en"].clone());
        assert_eq!(names.collect::<Value>(), wanted, "{query}");
    }
    partner.get("/v1/admin/hotels?q=sea").await.refuses(403, "auth.forbidden");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_suspended_organisation_sells_nothing_but_serves_its_guests() {
    let app = TestNode::open().await;
    let (sea, bad) =
        (app.hotel("Sea", (1, 5), |_| {}).await, app.hotel("Bad", (1, 5), |_| {}).await);
    let (partner, guest) = (app.partner("chain"), app.guest("ann"));
    let stay = sea.hold("2027-01-10", "2027-01-11", 1);
    let booking = guest.books("stay", &stay).await.id();
    let organisation = format!("partners/{}", partner.get("/v1/partner").await.id());
    for _ in 0..2 {
        decide(&app, &format!("{organisation}/suspend"), json!({})).await.expect(200);
    }
    assert_eq!(partner.get("/v1/partner").await.body["status"], "suspended");
    guest.post("/v1/holds", "more", &stay).await.refuses(409, "stay.closed");
    rename(&partner, &sea, "Sea", 1).await.refuses(403, "partner.suspended");
    partner.post(&format!("/v1/bookings/{booking}/check-in"), "in", &json!({})).await.expect(200);
    decide(&app, &format!("hotels/{}/approve", sea.id), json!({}))
        .await
        .refuses(409, "partner.state");
    decide(&app, &format!("hotels/{}/suspend", bad.id), json!({})).await.expect(200);
    decide(&app, &format!("{organisation}/approve"), json!({})).await.expect(200);
    guest.holds("again", &stay).await;
    assert_eq!(page(&partner, &bad).await.body["status"], "suspended");
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn organisations_are_found_by_a_part_of_their_name() {
    let app = TestNode::open().await;
    let (_, id) = app.founder("owner@example.com").await;
    let admin = app.admin();
    let found = admin.get("/v1/admin/partners?q=DA%20man").await.expect(200).body;
    assert_eq!(found["items"][0]["id"], id);
    for query in ["q=gulf", "q=daman&status=approved"] {
        let found = admin.get(&format!("/v1/admin/partners?{query}")).await.expect(200).body;
        assert_eq!(found["items"], json!([]), "{query}");
    }
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_hotel_goes_to_an_approved_organisation_with_its_bookings() {
    let app = TestNode::open().await;
    let (hotel, seller) = (app.hotel("Sea", (1, 5), |_| {}).await, app.partner("chain"));
    let booking = app.guest("ann").books("stay", &hotel.hold("2027-02-01", "2027-02-02", 1)).await;
    let (buyer, id) = app.founder("buyer@example.com").await;
    let pending = app.admin().get("/v1/admin/partners?status=pending").await.body;
    assert_eq!(pending["items"], json!([buyer.caller.get("/v1/partner").await.body]));
    rename(&seller, &hotel, "Last word", 3).await.expect(200);
    let transfer = format!("hotels/{}/transfer", hotel.id);
    decide(&app, &transfer, json!({"partner": id})).await.refuses(409, "partner.state");
    decide(&app, &format!("partners/{id}/approve"), json!({})).await.expect(200);
    let moved = decide(&app, &transfer, json!({"partner": id})).await.expect(200).body;
    assert_eq!((&moved["partner_id"], moved.get("change")), (&json!(id), None));
    for (caller, status) in [(&seller, 404), (&buyer.caller, 200)] {
        caller.get(&format!("/v1/bookings/{}", booking.id())).await.expect(status);
        rename(caller, &hotel, "Sea", 2).await.expect(status);
    }
    assert_eq!(seller.get("/v1/hotels").await.body["items"], json!([]));
    app.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_admin_who_names_a_version_approves_no_later_one() {
    let app = TestNode::open().await;
    let (hotel, partner) = (app.draft_hotel("Sea", (1, 5), |_| {}).await, app.partner("chain"));
    let read = partner.post(&format!("/v1/hotels/{}/submit", hotel.id), "k", &json!({})).await;
    let swapped = rename(&partner, &hotel, "Cheap", 3).await;
    for (seen, status) in [(read, 412), (swapped, 200)] {
        let body = json!({"version": seen.body["version"]});
        decide(&app, &format!("hotels/{}/approve", hotel.id), body).await.expect(status);
    }
    app.close().await;
}
