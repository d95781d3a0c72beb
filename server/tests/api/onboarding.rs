//! What a hotel needs before guests can see it, where it may be located, and what guests see of it.

use holdfast_server::client::{Client, Request};
use http::Method;
use serde_json::{Value, json};

use crate::api::test_server::{
    TestServer, create, hotel_body, key, problem, rate_plan_body, room_type_body, shown,
};

async fn post(client: &Client, path: &str) -> holdfast_server::client::Reply {
    client.send(&Request::post(path).key(key()).json(&json!({}))).await.unwrap()
}

fn codes(document: &Value) -> Vec<&str> {
    document["errors"].as_array().unwrap().iter().map(|e| e["code"].as_str().unwrap()).collect()
}

#[tokio::test]
async fn a_hotel_without_anything_to_book_is_not_submitted() {
    let app = TestServer::open().await;
    let (partner, admin) = (app.partner("chain-a"), app.admin());
    let id = create(&partner, "/v1/hotels", &hotel_body()).await;
    let submit = format!("/v1/hotels/{id}/submit");
    let refused = problem(&post(&partner, &submit).await, 409, "hotel.incomplete");
    assert_eq!(codes(&refused), ["hotel.room_type_missing"]);
    let path = format!("/v1/hotels/{id}/room-types");
    let room_type = create(&partner, &path, &room_type_body()).await;
    let refused = problem(&post(&partner, &submit).await, 409, "hotel.incomplete");
    assert_eq!(codes(&refused), ["hotel.rate_plan_missing"]);
    let path = format!("/v1/room-types/{room_type}/rate-plans");
    let rate_plan = create(&partner, &path, &rate_plan_body()).await;
    assert_eq!(post(&partner, &submit).await.status, 200);
    // The approval reports what was removed since the submission.
    let path = format!("/v1/rate-plans/{rate_plan}");
    let delete = Request::delete(&path).if_match("*");
    assert!(partner.send(&delete).await.unwrap().status < 300);
    let approve = format!("/v1/admin/hotels/{id}/approve");
    let refused = problem(&post(&admin, &approve).await, 409, "hotel.incomplete");
    assert_eq!(codes(&refused), ["hotel.rate_plan_missing"]);
    let path = format!("/v1/room-types/{room_type}/rate-plans");
    let only = create(&partner, &path, &rate_plan_body()).await;
    assert_eq!(post(&admin, &approve).await.status, 200);
    // A live hotel must keep something that guests can book.
    for path in [format!("/v1/rate-plans/{only}"), format!("/v1/room-types/{room_type}")] {
        let refused = partner.send(&Request::delete(&path)).await.unwrap();
        problem(&refused, 409, "hotel.incomplete");
    }
    create(&partner, &path, &rate_plan_body()).await;
    let removed = partner.send(&Request::delete(format!("/v1/rate-plans/{only}"))).await.unwrap();
    assert_eq!(removed.status, 200);
    app.server.shutdown().await;
}

#[tokio::test]
async fn a_repeated_submission_gets_its_first_answer_whatever_was_removed_since() {
    let app = TestServer::open().await;
    let partner = app.partner("chain-a");
    let hotel = app.hotel(&partner).await;
    let submit =
        Request::post(format!("/v1/hotels/{}/submit", hotel.id)).key(key()).json(&json!({}));
    assert_eq!(partner.send(&submit).await.unwrap().status, 200);
    let delete = Request::delete(format!("/v1/rate-plans/{}", hotel.rate_plan)).if_match("*");
    assert!(partner.send(&delete).await.unwrap().status < 300);
    let again = partner.send(&submit).await.unwrap();
    assert_eq!((again.status, again.header("idempotent-replayed")), (200, Some("true")));
    app.server.shutdown().await;
}

#[tokio::test]
async fn a_hotel_lies_in_its_province_or_near_it() {
    let app = TestServer::open().await;
    let partner = app.partner("chain-a");
    let at = |province: &str, lat: f64, lon: f64| {
        let mut body = hotel_body();
        (body["province"], body["lat"], body["lon"]) = (json!(province), json!(lat), json!(lon));
        body
    };
    for (body, taken) in [
        // Bangkok given as Phuket; the Similan Islands, off the coast of Phang-nga; Paris given as
        // Bangkok; Phuket.
        (at("TH-83", 13.75, 100.5), false),
        (at("TH-82", 8.65, 97.65), true),
        (at("TH-10", 48.85, 2.35), false),
        (at("TH-83", 7.88, 98.39), true),
    ] {
        let reply =
            partner.send(&Request::post("/v1/hotels").key(key()).json(&body)).await.unwrap();
        if taken {
            assert_eq!(reply.status, 201, "{}", shown(&reply));
        } else {
            let refused = problem(&reply, 422, "hotel.outside_province");
            assert_eq!(refused["errors"][0]["pointer"], "/lat");
        }
    }
    let id = create(&partner, "/v1/hotels", &hotel_body()).await;
    let moved =
        Request::put(format!("/v1/hotels/{id}")).if_match("*").json(&at("TH-50", 7.88, 98.39));
    problem(&partner.send(&moved).await.unwrap(), 422, "hotel.outside_province");
    app.server.shutdown().await;
}

#[tokio::test]
async fn provinces_are_understood_as_people_write_them_at_every_endpoint() {
    let app = TestServer::open().await;
    let (partner, admin) = (app.partner("chain-a"), app.admin());
    for (text, code, lat, lon) in [
        ("กรุงเทพฯ", 10, 13.75, 100.5),
        ("กรุงเทพ", 10, 13.75, 100.5),
        ("Ayutthaya", 14, 14.35, 100.57),
        ("Buriram", 31, 14.99, 103.1),
        ("Phangnga", 82, 8.45, 98.53),
        ("th-83", 83, 7.88, 98.39),
    ] {
        let mut body = hotel_body();
        (body["province"], body["lat"], body["lon"]) = (json!(text), json!(lat), json!(lon));
        let made = partner.send(&Request::post("/v1/hotels").key(key()).json(&body)).await.unwrap();
        let made: Value = made.ok().unwrap();
        assert_eq!(made["province"], format!("TH-{code}"), "{text}");
        let encoded: String = text.bytes().map(|byte| format!("%{byte:02X}")).collect();
        let taxes = admin.send(&Request::get(format!("/v1/admin/taxes/{encoded}"))).await.unwrap();
        assert_eq!(taxes.status, 200, "{text}: {}", shown(&taxes));
        let path = format!("/v1/destinations?q={encoded}");
        let found: Value = app.anyone().send(&Request::get(&path)).await.unwrap().ok().unwrap();
        assert_eq!(found["items"][0]["id"], format!("prv_{code}"), "{text}: {found}");
        let path =
            format!("/v1/search?destination={encoded}&check_in=2099-01-01&check_out=2099-01-02");
        let reply = app.anyone().send(&Request::new(Method::GET, &path)).await.unwrap();
        problem(&reply, 422, "stay.beyond_horizon");
    }
    app.server.shutdown().await;
}

#[tokio::test]
async fn guests_do_not_see_a_partners_price_limits() {
    let app = TestServer::open().await;
    let (partner, admin) = (app.partner("chain-a"), app.admin());
    let hotel = app.hotel(&partner).await;
    let path = format!("/v1/room-types/{}/rate-plans", hotel.room_type);
    let mut body = rate_plan_body();
    (body["price_min"], body["price_max"]) = (json!(100_000), json!(900_000));
    let plan = create(&partner, &path, &body).await;
    assert_eq!(post(&partner, &format!("/v1/hotels/{}/submit", hotel.id)).await.status, 200);
    assert_eq!(post(&admin, &format!("/v1/admin/hotels/{}/approve", hotel.id)).await.status, 200);
    let page = app.anyone().send(&Request::get(format!("/v1/hotels/{}", hotel.id))).await.unwrap();
    let text = shown(&page);
    assert!(text.contains(&plan));
    for internal in ["price_min", "price_max", "derived_from", "partner_id", "\"version\""] {
        assert!(!text.contains(internal), "{internal} in {text}");
    }
    // The partner itself can read them.
    let own = partner.send(&Request::get(format!("/v1/rate-plans/{plan}"))).await.unwrap();
    assert_eq!(own.ok::<Value>().unwrap()["price_max"], 900_000);
    app.server.shutdown().await;
}
