//! The audit trail and the calendar's history are the same after a kill, at a node that joined by a
//! snapshot, and after a restore.

use std::fs;
use std::path::Path;

use holdfast_api_types::instant;
use holdfast_engine::civil::LogTimeMs;
use holdfast_server::client::{Client, Limits, Request};
use holdfast_server::clock::wall_clock_ms;
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::{Nodes, until};
use holdfast_testkit::server::Server;
use http::HeaderName;
use serde_json::{Value, json};

use crate::api::audit::{admin_command, write};
use crate::api::test_server::{Dir, hotel_body, key, problem, shown};

/// A hotel, and then more than a block of the feed, so that no snapshot contains its changes.
async fn old_hotel(partner: &Client, admin: &Client) -> Hotel {
    let hotel = Hotel::open(partner, admin, &[5], 5).await;
    let mut large = hotel_body();
    large["description"] = json!({"th": "ก".repeat(4_000), "en": "ก".repeat(4_000)});
    for _ in 0..4 {
        let request = Request::post("/v1/hotels").key(key()).json(&large);
        assert_eq!(partner.settle(&request).await.unwrap().reply.status, 201);
    }
    hotel
}

/// The first answer about a hotel that is not 503.
async fn trail(admin: &Client, hotel: &Hotel) -> Value {
    let request = Request::get(format!("/v1/admin/audit?hotel={}", hotel.id))
        .header(HeaderName::from_static("engine-read"), "linearizable");
    let mut answer = None;
    until("a node answers for the audit trail", async || {
        answer = admin.send(&request).await.ok().filter(|reply| reply.status != 503);
        answer.is_some()
    })
    .await;
    answer.unwrap().ok().unwrap()
}

/// The path of the calendar as of now, and what it has now.
async fn moment(partner: &Client, hotel: &Hotel) -> (String, String) {
    let [from, to] = [0, 4].map(|night| hotel.night(night));
    let path = format!("/v1/ari?hotel={}&from={from}&to={to}", hotel.id);
    let now = wall_clock_ms();
    let calendar = export(partner, &path).await;
    let is_later = async || wall_clock_ms() > now;
    until("the millisecond is over", is_later).await;
    (format!("{path}&as_of={}", instant::utc(LogTimeMs(now)).replace('+', "%2B")), calendar)
}

async fn export(partner: &Client, path: &str) -> String {
    shown(&partner.settle(&Request::get(path)).await.unwrap().reply)
}

fn damage(folder: &Path) {
    for file in fs::read_dir(folder).unwrap() {
        let path = file.unwrap().path();
        let mut bytes = fs::read(&path).unwrap();
        *bytes.last_mut().unwrap() ^= 1;
        fs::write(path, bytes).unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_joined_by_a_snapshot_fetches_the_audit_before_it_answers() {
    let mut nodes = Nodes::new(1);
    nodes.configure("[snapshots]\nlog_kept = 0\n");
    nodes.start(1);
    nodes.all_ready().await;
    let (partner, first) = (nodes.client(1, "partner"), nodes.client(1, "admin"));
    let hotel = old_hotel(&partner, &first).await;
    let (past, calendar) = moment(&partner, &hotel).await;
    write(&partner, &hotel, [1, 3], json!({"price": 7_000, "allotment": 2})).await;
    until("the log is purged", async || {
        nodes.call(1, &["snapshot"]).unwrap();
        nodes.call(1, &["status"]).unwrap()["first_index"].as_u64() > Some(1)
    })
    .await;
    // Otherwise the new node would fetch the earlier feed, and make its audit trail from that.
    trail(&first, &hotel).await;
    assert_eq!(nodes.up.remove(&1).unwrap().stop(), Some(0));
    fs::remove_dir_all(nodes.data(1).join("log/feed")).unwrap();
    nodes.start(1);
    nodes.ready(1).await;
    let address = nodes.extend(2);
    nodes.start(2);
    nodes.call_until_done(1, &["member", "add", "2", &address]).await;
    nodes.ready(2).await;
    write(&partner, &hotel, [0, 1], json!({"price": 1_000})).await;
    let (wanted, second) = (trail(&first, &hotel).await, nodes.client(2, "admin"));
    assert_eq!(wanted["items"].as_array().unwrap().last().unwrap()["type"], "hotel.added");
    assert_eq!(trail(&second, &hotel).await, wanted);
    assert_eq!(export(&nodes.client(2, "partner"), &past).await, calendar);

    // Its only source is down: it waits, and does not answer with a part.
    nodes.up.remove(&1).unwrap().kill();
    damage(&nodes.data(2).join("log/audit"));
    problem(&second.send(&Request::get("/v1/admin/audit")).await.unwrap(), 503, "engine.behind");
    let server = nodes.up.get_mut(&2).unwrap();
    until("the node asks in vain", async || server.said().contains("could not be fetched")).await;
    nodes.start(1);
    for admin in [first, second] {
        assert_eq!(trail(&admin, &hotel).await, wanted);
    }
    assert_eq!(export(&partner, &past).await, calendar);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restore_brings_back_the_audit_up_to_its_point() {
    let dir = Dir::new();
    let path = |name: &str| dir.path().join(name);
    let [place, keys] = ["backup", "data/keys"].map(|name| path(name).display().to_string());
    let admin = |server: &Server| server.client("admin", "root", Limits::default());
    let call = |data: &str, words: &[&str]| {
        let done = admin_command(&path(data), words);
        assert!(done.status.success(), "{words:?}: {}", String::from_utf8_lossy(&done.stderr));
    };
    let server = Server::start(&path("data"));
    let partner = server.client("partner", "chain", Limits::default());
    let hotel = old_hotel(&partner, &admin(&server)).await;
    let (past, calendar) = moment(&partner, &hotel).await;
    let mut trails = Vec::new();
    call("data", &["backup", "--to", &place]);
    for price in [1_000, 2_000] {
        write(&partner, &hotel, [0, 1], json!({"price": price})).await;
        trails.push(trail(&admin(&server), &hotel).await);
    }
    call("data", &["backup", "--to", &place]);
    call("data", &["backup", "verify", "--from", &place]);

    // A standalone node repairs its files from its feed.
    assert_eq!(server.stop(), Some(0));
    damage(&path("data/log/audit"));
    let server = Server::start(&path("data"));
    assert_eq!(trail(&admin(&server), &hotel).await, trails[1]);

    let restored = async |name: &str, at: &str| {
        call(name, &["restore", "--from", &place, "--keys", &keys, "--at", at]);
        let server = Server::start(&path(name));
        let found = export(&server.client("partner", "chain", Limits::default()), &past).await;
        let is_gone = name == "short" && found.contains("calendar.history_gone");
        assert!(found == calendar || is_gone, "{name}: {found}");
        trail(&admin(&server), &hotel).await
    };
    let position = trails[0]["items"][0]["position"].as_str().unwrap();
    let index = u64::from_str_radix(&position[..16], 16).unwrap();
    assert_eq!(restored("between", &index.to_string()).await, trails[0]);
    assert_eq!(restored("latest", "latest").await, trails[1]);

    // The loss of the folder, of its oldest segment or of its newest is reported.
    let segments = fs::read_dir(path("backup/audit")).unwrap();
    let segments = segments.map(|segment| segment.unwrap().path());
    for lost in segments.chain([path("backup/audit")]).collect::<Vec<_>>() {
        fs::rename(&lost, path("lost")).unwrap();
        let verified = admin_command(&path("data"), &["backup", "verify", "--from", &place]);
        let said = String::from_utf8_lossy(&verified.stdout);
        assert!(!verified.status.success() && said.contains("the audit trail lacks"), "{said}");
        fs::rename(path("lost"), &lost).unwrap();
    }

    // Damage is reported, and does not prevent a restore.
    damage(&path("backup/audit"));
    let verified = admin_command(&path("data"), &["backup", "verify", "--from", &place]);
    assert_eq!(verified.status.code(), Some(1));
    let short = restored("short", "latest").await;
    assert_eq!(short["items"].as_array().unwrap().len(), 2);
    assert!(short["complete_since"].is_string() && trails[1]["complete_since"].is_null());
}
