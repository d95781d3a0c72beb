//! `holdfast probe` and its test hotel.

use std::net::SocketAddr;
use std::process::{Command, Stdio};

use holdfast_client::{Limits, Request};
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::{free_ports, until};
use holdfast_testkit::server::{Server, binary};
use serde_json::{Value, json};

use crate::deploy::{Running, holdfast, plain};

fn probe(server: &Server, flags: &[&str]) -> (i32, String, String) {
    let (url, token) = (server.url(), server.token("partner", "probe"));
    holdfast(&[&["probe", "--url", &url, "--token", &token], flags].concat())
}

async fn approve(server: &Server, id: &str) {
    let admin = server.client("admin", "admin", Limits::default());
    let path = format!("/v1/admin/hotels/{}/approve", id.trim());
    admin.post(path, "probe", &json!({})).await.unwrap().ok::<Value>().unwrap();
}

/// A probe with a round a second, and the address of its metrics.
pub async fn running(server: &Server) -> (Running, SocketAddr) {
    approve(server, &probe(server, &["--create"]).1).await;
    let address = free_ports(1)[0];
    let mut command = Command::new(binary());
    command.args(["probe", "--every-s", "1", "--url", &server.url(), "--listen"]);
    command.arg(address.to_string()).env("HOLDFAST_TOKEN", server.token("partner", "probe"));
    (Running::start(command.stderr(Stdio::null())), address)
}

#[tokio::test]
async fn the_probe_uses_only_its_test_hotel_which_guests_do_not_find() {
    let dir = tempfile::tempdir().unwrap();
    let server = Server::start(dir.path());
    let partner = server.client("partner", "probe", Limits::default());
    let admin = server.client("admin", "admin", Limits::default());
    let real = Hotel::open(&partner, &admin, &[3], 10).await;
    let fails_with = |advice: &str| {
        let (code, metrics, said) = probe(&server, &[]);
        assert!(code == 1 && said.contains(advice), "{said}");
        assert!(metrics.contains("holdfast_probe_success 0"), "{metrics}");
    };
    fails_with("run `holdfast probe --create`");
    let (code, id, said) = probe(&server, &["--create"]);
    assert_eq!(code, 0, "{said}");
    assert_eq!(probe(&server, &["--create"]).1, id);
    let id = id.trim();
    fails_with(&format!("admin hotel approve {id}"));
    approve(&server, id).await;
    let (code, metrics, said) = probe(&server, &[]);
    assert!(code == 0 && metrics.contains("\nholdfast_probe_success 1"), "{said}");

    let text =
        async |path: String| partner.get(path).await.unwrap().ok::<Value>().unwrap().to_string();
    until("the hold is released", async || {
        text("/v1/events".into()).await.contains("hold.released")
    })
    .await;
    let mut found = 0;
    for night in 4..9 {
        let (from, to) = (real.night(night), real.night(night + 1));
        let search = format!("/v1/search?bbox=97,5,106,21&check_in={from}&check_out={to}&adults=2");
        found += usize::from(text(format!("{search}&property_type=test")).await.contains(id));
        let usual = text(search).await;
        assert!(usual.contains(&real.id) && !usual.contains(id), "{usual}");
    }
    assert_eq!(found, 1);
    assert!(!text("/v1/destinations?q=holdfast".into()).await.contains(id));
}

#[tokio::test]
async fn a_running_probe_reports_an_outage() {
    let dir = tempfile::tempdir().unwrap();
    let server = Server::start(dir.path());
    let (_probe, address) = running(&server).await;
    let shows = async |line| {
        let page = plain(address).send(&Request::get("/metrics")).await;
        page.is_ok_and(|page| String::from_utf8_lossy(&page.body).contains(line))
    };
    until("a round succeeds", async || shows("\nholdfast_probe_success 1").await).await;
    server.kill();
    until("a round fails", async || shows("\nholdfast_probe_success 0").await).await;
}
