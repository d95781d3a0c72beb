//! Disaster drill: kills a cluster of real processes under load, deletes its disks, restores a new
//! cluster from the backup, and compares it with what guests were told.
//!
//! Only the guests record which bookings were acknowledged.

use std::io::Write;
use std::path::Path;
use std::process::Command;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use holdfast_server::client::{Client, Request};
use holdfast_server::clock;
use holdfast_testkit::soak::sized;
use serde_json::{Value, json};
use tokio::task::JoinSet;

use crate::backup::hotel::Hotel;
use crate::backup::nodes::{Nodes, until};
use crate::backup::server::binary;

/// How much time before the loss may be missing, with the backup's default settings.
const LOST_MAX: Duration = Duration::from_secs(60);
/// The same with a backup every second, on a machine that is busy with other work.
const LOST_HERE_MAX: Duration = Duration::from_secs(20);

/// How long a guest waits after a booking that failed.
const REST: Duration = Duration::from_millis(20);
/// How long a guest waits after every booking, in the short form of the test.
const PACE: Duration = Duration::from_millis(200);

/// Acknowledged bookings: the time of the answer, and the booking's id.
type Record = Arc<Mutex<Vec<(Instant, String)>>>;

fn say(text: &str) {
    let _ = writeln!(std::io::stderr(), "drill: {text}");
}

fn seconds() -> u64 {
    std::env::var("HOLDFAST_DRILL_SECONDS").map_or(3, |text| text.parse().unwrap())
}

/// Starts guests who book until the test stops them.
fn guests(nodes: &Nodes, hotel: &Arc<Hotel>, record: &Record) -> JoinSet<()> {
    let mut guests = JoinSet::new();
    for number in 0..8_u64 {
        let client = nodes.client(number % 3 + 1, "partner");
        let (hotel, record) = (hotel.clone(), record.clone());
        guests.spawn(async move {
            for story in 0.. {
                let (key, night) = (format!("{number}-{story}"), story % hotel.nights);
                match book(&client, &hotel, &key, night).await {
                    Some(booking) => record.lock().unwrap().push((clock::instant(), booking)),
                    // The node is down. Pause, so that the other processes get CPU time.
                    None => tokio::time::sleep(REST).await,
                }
                tokio::time::sleep(sized(PACE, Duration::ZERO)).await;
            }
        });
    }
    guests
}

/// Holds and books one night; returns the booking's id if both requests succeeded.
async fn book(client: &Client, hotel: &Hotel, key: &str, night: usize) -> Option<String> {
    let kind = &hotel.room_types[0];
    let hold = Request::post("/v1/holds").key(format!("hold-{key}")).json(&json!({
        "hotel_id": hotel.id,
        "check_in": hotel.night(night),
        "check_out": hotel.night(night + 1),
        "lines": [{
            "room_type_id": kind.id, "rate_plan_id": kind.rate_plan,
            "quantity": 1, "adults": 2, "children_ages": [],
        }],
    }));
    let held = client.send(&hold).await.ok()?.ok::<Value>().ok()?;
    let book = Request::post("/v1/bookings").key(format!("book-{key}")).json(&json!({
        "hold_id": held["id"],
        "guest": {"name": "Test Guest", "email": format!("{key}@test.invalid")},
        "payment": {"method": "mock", "token": "tok_ok"},
    }));
    let booked = client.send(&book).await.ok()?.ok::<Value>().ok()?;
    Some(booked["id"].as_str().unwrap().to_owned())
}

fn with_backup(nodes: &Nodes, place: &Path) {
    for node in 1..=3 {
        let mut file = std::fs::OpenOptions::new().append(true).open(nodes.file(node)).unwrap();
        let place = place.display();
        write!(file, "\n[backup]\nto = \"file://{place}\"\nevery = \"1s\"\n").unwrap();
    }
}

fn admin(words: &[&str]) -> (bool, String) {
    let done = Command::new(binary()).arg("admin").args(words).output().unwrap();
    let said = [done.stdout, done.stderr].concat();
    (done.status.success(), String::from_utf8_lossy(&said).into_owned())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "ci: runs a cluster"]
async fn a_lost_cluster_is_restored_with_all_but_the_newest_bookings() {
    let place = tempfile::tempdir().unwrap();
    let from = place.path().to_str().unwrap().to_owned();
    let mut lost = Nodes::new(3);
    with_backup(&lost, place.path());
    (1..=3).for_each(|node| lost.start(node));
    lost.all_ready().await;
    let (partner, operator) = (lost.client(1, "partner"), lost.client(1, "admin"));
    let hotel = Arc::new(Hotel::open(&partner, &operator, &[4_000], 30).await);
    let record = Record::default();
    let mut guests = guests(&lost, &hotel, &record);
    tokio::time::sleep(Duration::from_secs(seconds())).await;
    // Kill the leader, which writes the backup; the next leader continues it.
    let leader = lost.leader().await;
    lost.up.remove(&leader).unwrap().kill();
    let before = record.lock().unwrap().len();
    until("guests book on", async || record.lock().unwrap().len() > before + 20).await;
    lost.start(leader);
    until("enough is booked to tell", async || record.lock().unwrap().len() > 50).await;
    tokio::time::sleep(Duration::from_secs(seconds())).await;

    let begun = clock::instant();
    for (_, node) in std::mem::take(&mut lost.up) {
        node.kill();
    }
    let gone = clock::instant();
    guests.shutdown().await;
    (1..=3).for_each(|node| std::fs::remove_dir_all(lost.data(node)).unwrap());
    let keys = lost.file(1).with_file_name("keys");

    let mut new = Nodes::new(3);
    for name in ["signing.key", "deployment.key"] {
        std::fs::copy(keys.join(name), new.file(1).with_file_name("keys").join(name)).unwrap();
    }
    let files: Vec<String> = (1..=3).map(|node| new.file(node).display().to_string()).collect();
    let mut words = vec!["restore", "--from", &from, "--at", "latest"];
    files.iter().for_each(|file| words.extend(["--config", file]));
    let (is_done, said) = admin(&words);
    assert!(is_done, "{said}");
    say(said.lines().find(|line| line.starts_with("restored up to")).unwrap());
    let restored = begun.elapsed();
    (1..=3).for_each(|node| new.start(node));
    new.all_ready().await;
    let took = begun.elapsed();

    let acknowledged = record.lock().unwrap().clone();
    check(&new, &hotel, (&acknowledged, gone)).await;
    say(&format!("directories after {restored:?}, serving after {took:?} from the loss"));
    let (is_good, said) = admin(&["backup", "verify", "--from", &from]);
    assert!(is_good && said.contains("no damage found"), "{said}");

    // The original cluster's id is refused, because old and new nodes could connect to each other.
    let old = lost.file(1).display().to_string();
    let (is_done, said) = admin(&["restore", "--from", &from, "--at", "latest", "--config", &old]);
    assert!(!is_done && said.contains("a new cluster.id"), "{said}");
    // A second restore to the same directories is refused, because they are not empty.
    let (is_done, said) = admin(&words);
    assert!(!is_done && said.contains("is not empty"), "{said}");
}

/// Checks that every booking acknowledged before the last moments exists, and that guests can book
/// again.
async fn check(new: &Nodes, hotel: &Hotel, (record, gone): (&[(Instant, String)], Instant)) {
    let client = new.client(2, "partner");
    let mut missing = Vec::new();
    for (at, booking) in record {
        let reply = client.get(&format!("/v1/bookings/{booking}")).await.unwrap();
        match reply.status {
            200 => assert_eq!(reply.field("status").unwrap(), "confirmed"),
            404 => missing.push(gone.saturating_duration_since(*at)),
            _ => panic!("{}", reply.refusal()),
        }
    }
    let oldest = missing.iter().max().copied().unwrap_or_default();
    say(&format!(
        "{} bookings acknowledged, {} lost, the oldest {oldest:?} before the end",
        record.len(),
        missing.len()
    ));
    assert!(record.len() > 50, "too few to tell: {}", record.len());
    assert!(oldest <= LOST_HERE_MAX && oldest <= LOST_MAX, "{oldest:?} are lost");
    new.digests_agree().await;
    let guest = new.client(3, "partner");
    until("guests book again", async || book(&guest, hotel, "after", 0).await.is_some()).await;
}
