//! Loads the demo data into a real node.

use holdfast_testkit::described;
use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;

use holdfast_server::auth::Role;
use holdfast_server::client::Limits;
use holdfast_server::clock;
use holdfast_server::config::{Config, Shares};
use holdfast_server::demo::load::{Clients, Loaded, load};
use holdfast_server::demo::{Demo, Settings};
use holdfast_server::serve::{self, Server};
use serde_json::Value;

/// A server on `data_dir`, and the clients that load the demo data.
async fn node(data_dir: &Path) -> (Server, Clients) {
    let any = SocketAddr::from(([127, 0, 0, 1], 0));
    let config = Config {
        data_dir: data_dir.to_owned(),
        http: any,
        ops: any,
        limits: Shares::LOAD,
        ..Config::default()
    };
    let server = serve::start(config, None).await.unwrap();
    let client = described::client(&format!("http://{}", server.http()), Limits::default());
    let holder = |role, subject| {
        let token = server.state().accounts.keys().mint(role, subject, 3_600).unwrap();
        client.with_token(&token).unwrap()
    };
    let partners = vec![holder(Role::Partner, "north"), holder(Role::Partner, "south")];
    let admin = holder(Role::Admin, "admin");
    let owner = holder(Role::Partner, "owner");
    let applicant = holder(Role::Partner, "applicant");
    (server, Clients { partners, admin, owner, applicant, guests: Vec::new() })
}

#[tokio::test(flavor = "multi_thread")]
async fn a_real_node_takes_every_line_and_sells_the_rooms() {
    let data_dir = tempfile::tempdir().unwrap();
    let (server, clients) = node(data_dir.path()).await;
    let now = jiff::Timestamp::from_second(clock::wall_clock_s().try_into().unwrap()).unwrap();
    let today = now.to_zoned(jiff::tz::offset(7).to_time_zone()).date();
    let demo = Arc::new(Demo::new(Settings { seed: 1, hotels: 77, today, nights: 365 }));
    let loaded = load(Arc::clone(&demo), &clients, true).await.unwrap();
    assert_eq!((loaded.found, loaded.added), (0, 77));
    assert_eq!(load(Arc::clone(&demo), &clients, true).await.unwrap().found, 77);

    let live = clients.admin.get("/v1/admin/hotels?status=live&limit=200").await.unwrap();
    let live: Value = live.ok().unwrap();
    assert_eq!(live["items"].as_array().unwrap().len(), 77);
    let id = live["items"][0]["id"].as_str().unwrap();
    let last = today.saturating_add(jiff::ToSpan::days(364));
    let path = format!("/v1/hotels/{id}/inventory?from={last}&to={last}");
    let rooms: Value = clients.admin.get(path).await.unwrap().ok().unwrap();
    assert!(rooms["items"][0]["allotment"].as_u64().unwrap() >= 2, "{rooms}");
    server.shutdown().await;

    let (server, clients) = node(data_dir.path()).await;
    let again = load(demo, &clients, true).await.unwrap();
    assert_eq!(again, Loaded { found: 77, added: 0, lines: 0 });
    server.shutdown().await;
}
