//! A cluster that nobody sets up: `serve --demo`, and a probe that signs its own tokens.

use std::process::{Command, Output};

use holdfast_client::Limits;
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::{free_ports, until};
use holdfast_testkit::server::{Server, binary};
use serde_json::{Value, json};

fn with_keys(words: &[&str]) -> Command {
    let mut command = Command::new(binary());
    command.args(words).env("HOLDFAST_CLUSTER_ID", "0a".repeat(16));
    command.env("HOLDFAST_CLUSTER_SIGNING_KEY", "5e".repeat(32));
    command
}

/// Runs a probe until no request of it is shed, as some are for a while after the demo's load.
async fn round(command: &mut Command) -> Output {
    let mut served = None;
    until("the node sheds nothing", async || {
        let done = command.output().unwrap();
        let is_shed = String::from_utf8_lossy(&done.stderr).contains("engine.busy");
        served = Some(done);
        !is_shed
    })
    .await;
    served.unwrap()
}

/// The line of one round.
async fn probe(server: &Server) -> Value {
    let mut command = with_keys(&["probe", "--own-tokens", "--json", "--url", &server.url()]);
    let done = round(&mut command).await;
    let line: Value = serde_json::from_slice(&done.stdout).unwrap();
    assert_eq!(done.status.success(), line["success"] == 1, "{line}");
    line
}

async fn hotels(server: &Server, status: &str) -> Vec<Value> {
    let admin = server.client("admin", "admin", Limits::default());
    let path = format!("/v1/admin/hotels?status={status}");
    let page: Value = admin.get(path).await.unwrap().ok().unwrap();
    page["items"].as_array().unwrap().clone()
}

#[tokio::test]
async fn a_cluster_with_an_external_issuer_gets_the_demo_and_a_probe_without_an_operator() {
    let dir = tempfile::tempdir().unwrap();
    let ports = free_ports(2);
    let (peers, nobody) = (ports[0], ports[1]);
    let mut command = with_keys(&["serve", "--demo", "10", "--horizon", "30"]);
    command.args(["--http", "127.0.0.1:0", "--ops", "127.0.0.1:0"]).envs([
        ("HOLDFAST_CLUSTER_NODE", "1".to_owned()),
        ("HOLDFAST_CLUSTER_LISTEN", peers.to_string()),
        ("HOLDFAST_CLUSTER_VOTERS", format!("1={peers}")),
        ("HOLDFAST_CLUSTER_DEPLOYMENT_KEY", "d1".repeat(32)),
        ("HOLDFAST_IDENTITY_MODE", "oidc".to_owned()),
        ("HOLDFAST_IDENTITY_ISSUER", format!("http://{nobody}")),
        ("HOLDFAST_IDENTITY_AUDIENCE", "web".to_owned()),
        ("HOLDFAST_MAIL_FROM", "no-reply@test.invalid".to_owned()),
        ("HOLDFAST_MAIL_SMTP", format!("smtp://{nobody}")),
    ]);
    let mut server = Server::spawn(command, dir.path());
    until("it is loaded", async || server.said().contains("the demo's data is loaded")).await;
    let server = server.serving().unwrap_or_else(|ended| panic!("{}", ended.said));
    // The ten, and the resort.
    assert_eq!(hotels(&server, "live").await.len(), 11);
    let owner = server.client("partner", "Andaman Pearl Hospitality", Limits::default());
    let own: Value = owner.get("/v1/hotels").await.unwrap().ok().unwrap();
    let path = format!("/v1/hotels/{}/bookings", own["items"][0]["id"].as_str().unwrap());
    let bookings: Value = owner.get(path).await.unwrap().ok().unwrap();
    assert_eq!(bookings["items"], json!([]), "their mails would bounce");

    for _ in 0..2 {
        let line = probe(&server).await;
        assert!(line["success"] == 1 && line["release_ms"].is_number(), "{line}");
    }
    let minted =
        with_keys(&["token", "--from-variables", "--role", "partner", "--sub", "load"]).output();
    let token = String::from_utf8(minted.unwrap().stdout).unwrap();
    let mut command = Command::new(binary());
    command.args(["probe", "--url", &server.url(), "--token", token.trim()]);
    let refusal = String::from_utf8(round(&mut command).await.stderr).unwrap();
    assert!(refusal.contains("--create"), "it is accepted, and has no test hotel: {refusal}");
    let live = hotels(&server, "live").await;
    assert_eq!(live.len(), 12);

    let test_hotel = live.iter().find(|hotel| hotel["property_type"] == "test").unwrap();
    let path = format!("/v1/admin/hotels/{}/suspend", test_hotel["id"].as_str().unwrap());
    let admin = server.client("admin", "admin", Limits::default());
    admin.post(path, "pause", &json!({})).await.unwrap().ok::<Value>().unwrap();
    let line = probe(&server).await;
    assert!(line["error"].as_str().unwrap().contains("is suspended"), "{line}");
}

#[tokio::test]
async fn the_demo_is_not_loaded_beside_other_hotels() {
    let dir = tempfile::tempdir().unwrap();
    let server = Server::start(dir.path());
    let partner = server.client("partner", "partner", Limits::default());
    let admin = server.client("admin", "admin", Limits::default());
    Hotel::open(&partner, &admin, &[1], 5).await;
    server.kill();

    let started = Server::try_start(dir.path(), &["--demo", "10"]);
    let mut server = started.unwrap_or_else(|ended| panic!("{}", ended.said));
    until("it refuses", async || server.said().contains("there are other hotels")).await;
    assert_eq!(hotels(&server, "live").await.len(), 1);
}
