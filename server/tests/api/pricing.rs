//! Prices as partners and admins define them: derived rate plans, prices by number of adults, age
//! bands, taxes.

use holdfast_server::client::Request;
use serde_json::{Value, json};

use crate::api::test_server::{TestServer, create, hotel_body, problem, rate_plan_body};

#[tokio::test]
async fn rate_plans_return_their_price_source_and_their_prices_by_adults() {
    let app = TestServer::open().await;
    let partner = app.partner("chain-a");
    let hotel = app.hotel(&partner).await;
    let path = format!("/v1/room-types/{}/rate-plans", hotel.room_type);
    let mut body = rate_plan_body();
    body["derived_from"] = json!({"rate_plan": hotel.rate_plan, "percent_bp": -1_000});
    body["occupancy"] = json!([{"adults": 1, "absolute": -20_000}, {"adults": 3, "fixed": 9}]);
    body["base_occupancy"] = json!(2);
    body["extra_adult"] = json!(40_000);
    let id = create(&partner, &path, &body).await;
    let read: Value =
        partner.send(&Request::get(format!("/v1/rate-plans/{id}"))).await.unwrap().ok().unwrap();
    for field in ["derived_from", "occupancy", "base_occupancy", "extra_adult"] {
        assert_eq!(read[field], body[field], "{field}");
    }
    // A rate plan cannot be derived from a plan that is derived from it.
    let mut circle = rate_plan_body();
    circle["derived_from"] = json!({"rate_plan": id, "absolute": 1});
    let put = Request::put(format!("/v1/rate-plans/{}", hotel.rate_plan));
    let refused = partner.send(&put.if_match("\"1\"").json(&circle)).await.unwrap();
    problem(&refused, 422, "rate_plan.cycle");
    app.server.shutdown().await;
}

#[tokio::test]
async fn a_hotel_returns_its_age_bands_and_tax_profile() {
    let app = TestServer::open().await;
    let partner = app.partner("chain-a");
    let mut body = hotel_body();
    body["age_bands"] = json!([
        {"up_to_age": 2, "charge": "free", "counts_toward_capacity": false},
        {"up_to_age": 11, "charge": {"percent_bp": 5_000}, "counts_toward_capacity": true},
    ]);
    body["tax_profile"] = json!("no_service_charge");
    let id = create(&partner, "/v1/hotels", &body).await;
    let path = format!("/v1/hotels/{id}");
    let read: Value = partner.send(&Request::get(&path)).await.unwrap().ok().unwrap();
    assert_eq!(
        [&read["age_bands"], &read["tax_profile"]],
        [&body["age_bands"], &body["tax_profile"]]
    );
    app.server.shutdown().await;
}

#[tokio::test]
async fn taxes_are_set_without_if_match_and_refused_with_a_stale_one() {
    let app = TestServer::open().await;
    let admin = app.admin();
    let put = |fee_bp: u16| {
        Request::put("/v1/admin/taxes/TH-83").json(&json!({"from": "2026-01-01", "fee_bp": fee_bp}))
    };
    let first = admin.send(&put(100)).await.unwrap();
    let second: Value = admin.send(&put(110)).await.unwrap().ok().unwrap();
    assert_eq!([&second["version"], &second["fee_bp"]], [3, 110]);
    let stale = put(120).if_match(first.header("etag").unwrap());
    problem(&admin.send(&stale).await.unwrap(), 412, "precondition.failed");
    app.server.shutdown().await;
}

#[tokio::test]
async fn taxes_are_set_by_admins_and_seen_by_nobody_else() {
    let app = TestServer::open().await;
    let admin = app.admin();
    let bare =
        |path: &str, body: &Value| Request::put(format!("/v1/admin/taxes/{path}")).json(body);
    let put = |path: &str, body: &Value| bare(path, body).if_match("*");
    let body = json!({"from": "2026-01-01", "fee_bp": 100, "vat_covers": ["room"]});
    let set: Value = admin.send(&put("TH-83", &body)).await.unwrap().ok().unwrap();
    assert_eq!([&set["version"], &set["fee_bp"], &set["vat_bp"]], [2, 100, 700]);
    assert_eq!(set["vat_covers"], json!(["room"]));
    let reply = admin.send(&Request::get("/v1/admin/taxes/Phuket")).await.unwrap();
    let read: Value = reply.ok().unwrap();
    assert_eq!(read, set);
    let refused = admin.send(&bare("TH-83", &body).if_match("\"1\"")).await.unwrap();
    problem(&refused, 412, "precondition.failed");
    // Writing the current values again succeeds, with the ETag that was read.
    let tag = reply.header("etag").unwrap();
    assert_eq!(admin.send(&bare("TH-83", &body).if_match(tag)).await.unwrap().status, 200);
    // If two admins change what both have read, one of them is refused.
    let [one, two] = [110, 120].map(|fee| json!({"from": "2026-01-01", "fee_bp": fee}));
    let [one, two] = [one, two].map(|body| bare("TH-10", &body).if_match(tag));
    let (one, two) = tokio::join!(admin.send(&one), admin.send(&two));
    let mut statuses = [one, two].map(|reply| reply.unwrap().status);
    statuses.sort_unstable();
    assert_eq!(statuses, [200, 412]);
    let other: Value =
        admin.send(&Request::get("/v1/admin/taxes/country")).await.unwrap().ok().unwrap();
    assert_eq!([&other["version"], &other["fee_bp"]], [3, 0]);
    let steep = json!({"from": "2026-01-01", "fee_bp": 301});
    assert_eq!(admin.send(&put("TH-83", &steep)).await.unwrap().status, 422);
    assert_eq!(
        admin.send(&put("TH-83", &json!({"from": "2026-01-01"}))).await.unwrap().status,
        422
    );
    problem(&admin.send(&put("Atlantis", &body)).await.unwrap(), 404, "province.not_found");
    let partner = app.partner("chain-a");
    assert_eq!(partner.send(&put("TH-83", &body)).await.unwrap().status, 403);
    app.server.shutdown().await;
}
