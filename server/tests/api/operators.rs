//! The operations listener, and the data directory of a running server.

use holdfast_server::client::{Client, Limits, Request};
use holdfast_server::data_dir;
use holdfast_server::serve;
use serde_json::{Value, json};

use crate::api::described;
use crate::api::test_server::{Dir, TestServer, config, problem};

fn ops(app: &TestServer) -> Client {
    described::client(&format!("http://{}", app.server.ops()), Limits::default())
}

#[tokio::test]
async fn health_readiness_and_metrics_are_open_and_calls_need_the_operators_token() {
    let app = TestServer::open().await;
    let client = ops(&app);
    assert_eq!(client.send(&Request::get("/healthz")).await.unwrap().status, 200);
    assert_eq!(client.send(&Request::get("/readyz")).await.unwrap().status, 200);
    app.anyone().send(&Request::get("/v1/nothing")).await.unwrap();
    let metrics = client.send(&Request::get("/metrics")).await.unwrap();
    let text = String::from_utf8(metrics.body.to_vec()).unwrap();
    assert!(text.contains("holdfast_http_requests_total{"), "{text}");

    let status = Request::get("/v1/ops/status");
    problem(&client.send(&status).await.unwrap(), 401, "auth.invalid");
    // Without the token, no reply says what else is wrong with the request.
    let unknown = Request::get("/v1/ops/status?colour=red");
    problem(&client.send(&unknown).await.unwrap(), 401, "auth.invalid");
    let admin = client.with_token(&app.token(holdfast_server::auth::Role::Admin, "r")).unwrap();
    problem(&admin.send(&status).await.unwrap(), 401, "auth.invalid");
    let (addresses, token) = data_dir::peek_operator(app.dir.path()).unwrap();
    assert_eq!((addresses.http, addresses.ops), (app.server.http(), app.server.ops()));
    let operator = client.with_token(&token).unwrap();
    problem(&operator.send(&unknown).await.unwrap(), 422, "field.unknown");
    let found: Value = operator.send(&status).await.unwrap().ok().unwrap();
    assert_eq!((&found["phase"], &found["role"]), (&"serving".into(), &"leader".into()));
    // The public listener does not have this operation.
    let public = app.anyone().with_token(&token).unwrap();
    problem(&public.send(&status).await.unwrap(), 404, "route.not_found");
    app.server.shutdown().await;
}

#[tokio::test]
async fn operators_read_the_change_feed_by_position_and_type() {
    let app = TestServer::open().await;
    let hotel = app.hotel(&app.partner("p1")).await;
    let (_, token) = data_dir::peek_operator(app.dir.path()).unwrap();
    let operator = ops(&app).with_token(&token).unwrap();
    let read = async |query: &str| {
        let reply = operator.send(&Request::get(format!("/v1/ops/feed?{query}"))).await;
        reply.unwrap().ok::<Value>().unwrap()
    };
    let start = "after=000000000000000000000000&limit=1000";
    // The feed is written a moment after apply.
    let added = loop {
        let plans = read(&format!("{start}&type=rate_plan.added")).await;
        if plans["items"][0]["data"]["after"]["id"] == hotel.rate_plan {
            break read(&format!("{start}&type=hotel.added")).await;
        }
        tokio::task::yield_now().await;
    };
    let added = &added["items"][0];
    assert_eq!((&added["hotel_id"], &added["by"]["role"]), (&json!(hotel.id), &json!("partner")));
    assert_eq!(added["data"]["after"]["name"]["en"], "Test Hotel");
    let position = added["position"].as_str().unwrap();
    let later = read(&format!("after={position}&limit=1000")).await;
    let kinds: Vec<_> = later["items"].as_array().unwrap().iter().map(|it| &it["type"]).collect();
    assert_eq!(kinds[..2], ["room_type.added", "rate_plan.added"]);
    assert_eq!(later["is_newest"], true);
    let newest = read("limit=1").await;
    assert_eq!(newest["items"].as_array().unwrap().len(), 1);
    for wrong in ["after=7", "type=hotel", "limit=0", "limit=1001"] {
        let request = Request::get(format!("/v1/ops/feed?{wrong}"));
        assert_eq!(operator.send(&request).await.unwrap().status, 422, "{wrong}");
    }
    let gone = Request::new(http::Method::DELETE, "/v1/ops/feed/readers/nobody");
    assert_eq!(operator.send(&gone).await.unwrap().status, 404);
    app.server.shutdown().await;
}

#[tokio::test]
#[ignore = "ci: reads the metrics of its process"]
async fn a_removed_reader_of_the_change_feed_has_no_lag() {
    let app = TestServer::open().await;
    app.hotel(&app.partner("p1")).await;
    let (_, token) = data_dir::peek_operator(app.dir.path()).unwrap();
    let operator = ops(&app).with_token(&token).unwrap();
    let lag = async || {
        let metrics = operator.send(&Request::get("/metrics")).await.unwrap();
        let text = String::from_utf8(metrics.body.to_vec()).unwrap();
        let shown = text.lines().find(|line| line.starts_with("holdfast_feed_reader_lag_entries{"));
        shown.and_then(|line| line.rsplit(' ').next()?.parse::<f64>().ok())
    };
    assert_eq!(lag().await, None);
    let start = "000000000000000000000000".parse().unwrap();
    let feed = app.server.state().node().change_feed();
    feed.confirm("mirror", Some(start)).await.unwrap();
    // The feed's thread counts readers a moment after apply.
    while lag().await.is_none_or(|entries| entries == 0.0) {
        tokio::task::yield_now().await;
    }
    let gone = Request::new(http::Method::DELETE, "/v1/ops/feed/readers/mirror");
    assert_eq!(operator.send(&gone).await.unwrap().status, 200);
    while lag().await != Some(0.0) {
        tokio::task::yield_now().await;
    }
    app.server.shutdown().await;
}

#[tokio::test]
async fn a_demo_is_ready_only_once_its_data_is_there() {
    let dir = Dir::new();
    let demo = holdfast_server::config::Config { ready_after_load: true, ..config(&dir) };
    let server = serve::start(demo, None).await.unwrap();
    let app = TestServer { server, dir };
    assert_eq!(ops(&app).send(&Request::get("/readyz")).await.unwrap().status, 503);
    app.server.state().readiness.set_loaded();
    assert_eq!(ops(&app).send(&Request::get("/readyz")).await.unwrap().status, 200);
    app.server.shutdown().await;
}

#[tokio::test]
async fn two_servers_cannot_share_a_directory_and_a_horizon_stays() {
    let app = TestServer::open().await;
    let second = serve::start(config(&app.dir), None).await;
    assert!(matches!(second, Err(serve::Error::DataDir(data_dir::Error::Locked { .. }))));
    let TestServer { server, dir } = app;
    server.shutdown().await;
    let other = holdfast_server::config::Config { horizon_nights: Some(400), ..config(&dir) };
    let refused = serve::start(other, None).await.err().unwrap().to_string();
    assert!(refused.contains("--horizon 730"), "{refused}");
}
