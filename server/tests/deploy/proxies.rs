//! A cluster behind the shipped configurations of nginx and HAProxy.
//!
//! `HOLDFAST_TEST_SOAK=1` restarts every node twice under a heavier load; without it, the leader
//! and then a follower are restarted.

use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use holdfast_client::{Client, Request};
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::{Nodes, free_ports, until};
use holdfast_testkit::soak::sized;
use http::HeaderName;
use serde_json::Value;

use crate::deploy::guests::{Guests, price};
use crate::deploy::{Running, adapted, cluster, plain};

const NDJSON: &str = "application/x-ndjson";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs a proxy"]
async fn behind_nginx_streams_flow_and_restarts_fail_no_request() {
    behind(nginx).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs a proxy"]
async fn behind_haproxy_streams_flow_and_restarts_fail_no_request() {
    behind(haproxy).await;
}

fn nginx(nodes: &Nodes, address: SocketAddr, dir: &Path) -> Running {
    nginx_with(format!("listen {address}"), [1, 2, 3].map(|node| public(nodes, node)), dir)
}

/// The shipped configuration with this directive, in front of these addresses.
pub fn nginx_with(listen: String, nodes: [String; 3], dir: &Path) -> Running {
    let paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];
    let paths = paths.map(|name| format!("{name}_temp_path {name};")).concat();
    let mut changes = vec![
        ("listen 80".into(), listen),
        ("/run/".into(), String::new()),
        ("http {".into(), format!("http {{ {paths}")),
    ];
    changes.extend((1..=3).map(|node| format!("10.0.0.{node}:8080")).zip(nodes));
    fs::write(dir.join("nginx.conf"), adapted("proxy/nginx.conf", &changes)).unwrap();
    let words = ["-e", "stderr", "-c", "nginx.conf", "-g", "daemon off; master_process off;", "-p"];
    // It logs every attempt at a node that is down.
    let log = fs::File::create(dir.join("log")).unwrap();
    assert!(
        Running::start(Command::new("nginx").arg("-qt").args(words).arg(dir))
            .0
            .wait()
            .unwrap()
            .success()
    );
    Running::start(Command::new("nginx").args(words).arg(dir).stderr(log))
}

fn haproxy(nodes: &Nodes, address: SocketAddr, dir: &Path) -> Running {
    let mut changes = vec![
        ("bind :80".into(), format!("bind {address}")),
        ("log /dev/log daemon notice".into(), "quiet".into()),
        ("user haproxy".into(), "maxconn 200".into()),
        ("group haproxy".into(), String::new()),
    ];
    changes.extend((1..=3).map(|node| {
        let ours = format!("{} port {}", public(nodes, node), nodes.ops[&node].port());
        (format!("10.0.0.{node}:8080 port 9090"), ours)
    }));
    let file = dir.join("haproxy.cfg");
    fs::write(&file, adapted("proxy/haproxy.cfg", &changes)).unwrap();
    Running::start(Command::new("haproxy").args(["-db", "-f"]).arg(file))
}

fn public(nodes: &Nodes, node: u64) -> String {
    nodes.url(node).replace("http://", "")
}

async fn behind(proxy: fn(&Nodes, SocketAddr, &Path) -> Running) {
    let sections = "[http]\ndrain_ms = 2000\ntrusted_proxies = [\"127.0.0.1\"]\n";
    let (mut nodes, hotel) = cluster(sections).await;
    let (address, dir) = (free_ports(1)[0], tempfile::tempdir().unwrap());
    let _proxy = proxy(&nodes, address, dir.path());
    let client = plain(address).with_token(&nodes.up[&1].token("partner", "partner")).unwrap();
    until("the proxy answers", async || client.send(&Request::get("/")).await.is_ok()).await;
    restarts(&mut nodes, &client, &hotel).await;
    streams(&client, &hotel).await;
    large_import(&client, &hotel).await;
}

async fn restarts(nodes: &mut Nodes, client: &Client, hotel: &Hotel) {
    let (restarts, at_once, between) = sized((2, 3, 30), (6, 16, 2_000));
    let mut guests = Guests::of(hotel);
    guests.rest = sized(Duration::from_millis(100), Duration::ZERO);
    (0..at_once).for_each(|_| guests.book_through(client));
    let mut waiting = Vec::new();
    for restart in 0..restarts {
        guests.some(between).await;
        if waiting.is_empty() {
            waiting = vec![1, 2, 3];
        }
        // Leaders and followers in turn, as far as they are left.
        let leader = nodes.leader().await;
        let next = waiting.iter().position(|node| (*node == leader) == (restart % 2 == 0));
        let node = waiting.remove(next.unwrap_or(0));
        assert_eq!(nodes.up.remove(&node).unwrap().stop(), Some(0));
        guests.some(30).await;
        nodes.start(node);
        nodes.all_ready().await;
    }
    guests.some(between).await;
    let seen = guests.stop().await;
    println!("{restarts} restarts: {} answers, {} failed", seen.answers, seen.failures.len());
    assert_eq!(seen.failures, []);
    // A request that took effect twice would leave a room taken.
    let night = hotel.night(1);
    let cells = Request::get(format!("/v1/hotels/{}/inventory?from={night}&to={night}", hotel.id));
    let cells = cells.header(HeaderName::from_static("engine-read"), "linearizable");
    let cells: Value = client.settle(&cells).await.unwrap().reply.ok().unwrap();
    assert_eq!(cells["items"][0]["available"], hotel.room_types[0].rooms);
}

/// A line of about 2 kB, so that few lines fill the buffers on the way.
fn long_line(hotel: &Hotel, seq: usize) -> String {
    price(hotel, seq).replace('}', &format!("{:2000}}}", ""))
}

/// Results and events arrive while the request is open, and the request may be long.
async fn streams(client: &Client, hotel: &Hotel) {
    const LINES: usize = 4_000;
    let (id, night) = (&hotel.id, hotel.night(4));
    let events = format!("/v1/hotels/{id}/availability/stream?from={night}&to={night}");
    let (nothing, mut events) = client.stream(Request::get(events)).await.unwrap();
    nothing.finish();
    events.next_line().await.unwrap().unwrap();

    let request = Request::post("/v1/ari?source=proxied").content_type(NDJSON);
    let (upload, mut results) = client.stream(request).await.unwrap();
    upload.send(price(hotel, 1)).await.unwrap();
    let mut last: Value = results.next_json().await.unwrap().unwrap();
    assert_eq!(last["status"], "applied");
    let send = async {
        for seq in 2..=LINES {
            upload.send(long_line(hotel, seq)).await.unwrap();
        }
        upload.finish();
    };
    let receive = async {
        while let Some(result) = results.next_json().await.unwrap() {
            last = result;
        }
    };
    tokio::join!(send, receive);
    assert_eq!(last["summary"]["last_seq"], LINES, "{last}");
    assert!(client.get(format!("/v1/ari?hotel={id}")).await.unwrap().is_success());
}

async fn large_import(client: &Client, hotel: &Hotel) {
    let file: String = (1..=600).map(|seq| long_line(hotel, seq)).collect();
    let request = Request::post(format!("/v1/hotels/{}/inventory/import", hotel.id));
    let reply = client.send(&request.key("large").bytes(NDJSON, file)).await.unwrap();
    assert_eq!(reply.status, 202, "{}", reply.refusal());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: runs a cluster"]
async fn streamed_replies_ask_not_to_be_buffered() {
    let (nodes, hotel) = cluster("").await;
    for (role, request) in [
        ("partner", Request::post("/v1/ari").bytes(NDJSON, price(&hotel, 1))),
        ("partner", Request::get("/v1/ari?format=csv")),
        ("admin", Request::get("/v1/admin/audit").header(http::header::ACCEPT, NDJSON)),
    ] {
        let reply = nodes.client(1, role).settle(&request).await.unwrap().reply;
        assert_eq!(reply.header("x-accel-buffering"), Some("no"), "{request:?}: {reply:?}");
    }
}
