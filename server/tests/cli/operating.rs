//! What the operator's commands say about a node: histories, the log, hotels, and verdicts.

use std::io::{BufRead, BufReader};
use std::path::PathBuf;
use std::process::{Command, Stdio};

use holdfast_server::client::{Client, Limits, Request};
use holdfast_server::random;
use holdfast_testkit::server::Server;
use serde_json::{Value, json};

use crate::cli::hotel::Hotel;
use crate::cli::{HOLDFAST, Node, text};

pub async fn post(client: &Client, path: &str, body: Value) -> Value {
    client.post(path, random::bits().to_string(), &body).await.unwrap().json().unwrap()
}

/// Asks for a room of one type for one night; returns the hold or the refusal.
pub async fn hold(client: &Client, hotel: &Hotel, kind: usize, night: usize) -> Value {
    let kind = &hotel.room_types[kind];
    let body = json!({
        "hotel_id": hotel.id, "check_in": hotel.night(night), "check_out": hotel.night(night + 1),
        "client_reference": "Somchai",
        "lines": [{"room_type_id": kind.id, "rate_plan_id": kind.rate_plan, "quantity": 1, "adults": 2}],
    });
    post(client, "/v1/holds", body).await
}

/// A node with a hotel that has two room types of one room each.
struct Site {
    _server: Server,
    partner: Client,
    hotel: Hotel,
    dir: tempfile::TempDir,
}

impl Site {
    async fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let config = dir.path().join("node.toml").display().to_string();
        std::fs::write(&config, "snapshots.log_kept = 0").unwrap();
        let server = Server::try_start(&dir.path().join("data"), &["--config", &config]).unwrap();
        let [partner, admin] =
            ["partner", "admin"].map(|it| server.client(it, it, Limits::default()));
        let hotel = Hotel::open(&partner, &admin, &[1, 1], 6).await;
        Self { _server: server, partner, hotel, dir }
    }

    /// The JSON of a command that must end with `code`, or else its error as a text.
    #[track_caller]
    fn admin(&self, code: i32, words: &str) -> Value {
        let mut command = Command::new(HOLDFAST);
        command.current_dir(&self.dir).args(["admin", "--json"]).args(words.split(' '));
        let done = command.output().unwrap();
        assert_eq!(done.status.code(), Some(code), "{words}: {done:?}");
        let said = text(&done.stdout);
        assert!(!["Somchai", "Test Guest"].iter().any(|name| said.contains(name)), "{said}");
        serde_json::from_str(&said).unwrap_or_else(|_| text(&done.stderr).into())
    }

    fn files(&self, folder: &str) -> Vec<PathBuf> {
        let files = std::fs::read_dir(self.dir.path().join(folder)).unwrap();
        files.map(|file| file.unwrap().path()).collect()
    }
}

fn column(items: &Value, name: &str) -> Vec<Value> {
    items.as_array().unwrap().iter().map(|item| item[name].clone()).collect()
}

fn types(found: &Value) -> Vec<Value> {
    column(&found["history"]["changes"], "type")
}

#[tokio::test(flavor = "multi_thread")]
async fn a_history_has_what_touched_the_cell_or_the_stay_and_outlives_the_log() {
    let site = Site::new().await;
    let Site { partner, hotel, .. } = &site;
    let released = hold(partner, hotel, 0, 2).await["id"].as_str().unwrap().to_owned();
    partner.send(&Request::delete(format!("/v1/holds/{released}"))).await.unwrap();
    let booking = hotel.book(partner, "one", 2).await;
    // Another room type; a stay that ends on that day; a refusal for the next night.
    for (kind, night) in [(1, 2), (0, 1), (0, 3)] {
        hold(partner, hotel, kind, night).await;
    }
    let refusal = hold(partner, hotel, 0, 2).await;

    let of_cell = format!("inspect {} --night {}", hotel.room_types[0].id, hotel.night(2));
    let cell = site.admin(0, &of_cell);
    let booked = ["booking.confirmed", "hold.paying", "hold.created"];
    let earlier = ["hold.released", "hold.created", "inventory.changed"];
    let mut happened = types(&cell);
    happened.dedup();
    assert_eq!(happened, [booked, earlier].concat());
    assert_eq!(["sold", "available"].map(|it| cell["history"]["now"][it].clone()), [1, 0]);
    assert_eq!(cell["history"]["changes"][3]["command"], format!("release {released}"));
    assert_eq!(column(&cell["items"], "trace_id"), [refusal["trace_id"].clone()]);
    assert_eq!(types(&site.admin(0, &format!("{of_cell} --limit 2"))), booked[..2]);
    for (id, status, changes) in
        [(&booking, "confirmed", &booked[..]), (&released, "released", &earlier[..2])]
    {
        let found = site.admin(0, &format!("inspect {id}"));
        assert_eq!(found["history"]["now"]["status"], status);
        assert_eq!(types(&found), changes);
    }
    site.admin(1, &format!("inspect bkg_{:026}", 1));

    // A booking that moves away stays in the history; the snapshots purge the log.
    site.admin(0, "snapshot");
    let later = json!({"check_in": hotel.night(4), "check_out": hotel.night(6)});
    let path = format!("/v1/bookings/{booking}");
    let etag = partner.get(&path).await.unwrap().header("etag").unwrap().to_owned();
    let change = Request::new(http::Method::PATCH, path).key("move").if_match(etag).json(&later);
    partner.send(&change).await.unwrap().ok::<Value>().unwrap();
    site.admin(0, "snapshot");
    let is_purged = async || site.admin(0, "status")["first_index"] != 0;
    holdfast_testkit::nodes::until("the log is purged", is_purged).await;
    assert_eq!(
        types(&site.admin(0, &of_cell)),
        [vec![json!("booking.changed")], types(&cell)].concat()
    );
    let refused = site.admin(1, "log --from 1");
    assert!(refused.to_string().contains("entries that the log has"), "{refused}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_booking_is_shown_with_its_payment_steps_and_without_the_reason_of_its_end() {
    let site = Site::new().await;
    let booking = site.hotel.book(&site.partner, "one", 2).await;
    let cancel = Request::delete(format!("/v1/bookings/{booking}?reason=Illness"));
    site.partner.send(&cancel).await.unwrap().ok::<Value>().unwrap();
    holdfast_testkit::hotel::settled(&site.partner, &booking).await;

    let found = site.admin(0, &format!("inspect {booking}"));
    let now = &found["history"]["now"];
    assert_eq!(column(&now["payment_steps"], "kind"), ["capture", "refund"]);
    assert_eq!(column(&now["payment_steps"], "amount"), vec![now["total"].clone(); 2]);
    assert_eq!(now["payment"]["status"], "refunded");
    assert_eq!(now["cancellation"]["initiated_by"], "guest");
    assert!(!now.to_string().contains("Illness"), "{now}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hotel_goes_off_sale_and_back_and_the_log_says_who_did_it() {
    let site = Site::new().await;
    let Site { partner, hotel, .. } = &site;
    let listed =
        |status| column(&site.admin(0, &format!("hotel list --status {status}"))["items"], "id");
    site.admin(0, &format!("hotel suspend {}", hotel.id));
    assert_eq!((listed("live"), listed("suspended")), (vec![], vec![json!(hotel.id)]));
    assert_ne!(hold(partner, hotel, 0, 0).await["status"], "active");
    site.admin(0, &format!("hotel approve {}", hotel.id));
    assert_eq!(hold(partner, hotel, 0, 0).await["status"], "active");
    site.admin(1, &format!("hotel approve htl_{:026}", 1));

    let entries = column(&site.admin(0, "log --limit 1000")["items"], "commands");
    let commands = entries.iter().flat_map(|it| it.as_array().unwrap());
    let ours: Value = commands.filter(|it| it["by"] == "operator").cloned().collect();
    let expected = ["suspended", "live"].map(|it| format!("set hotel {} to {it}", hotel.id));
    assert_eq!(column(&ours, "text"), expected);
    for (words, indexes, next) in [
        ("--from 2 --limit 2", [2, 3], json!(4)),
        ("--to 5 --limit 2", [4, 5], json!(3)),
        ("--from 0 --to 1", [0, 1], Value::Null),
    ] {
        let page = site.admin(0, &format!("log --all {words}"));
        assert_eq!(column(&page["items"], "index"), indexes);
        assert_eq!(page["next"], next);
    }
    site.admin(1, "log --from 3 --to 2");
    site.admin(2, "log --limit 1001");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_is_proved_by_a_restore_and_verdicts_are_in_the_json() {
    let site = Site::new().await;
    let written = site.admin(0, "backup --to backup");
    let verify = "backup verify --from backup --scratch scratch";
    let proof = json!({"index": written["last_index"], "hotels": 1, "keys_checked": false});
    assert_eq!(site.admin(0, verify)["restored"], proof);
    let old = site.admin(1, "restore --from backup --at 1d --keys data/keys --data-dir new");
    assert!(old.to_string().contains("before the first snapshot"), "{old}");

    // Every checksum is right; only a restore notices the keys.
    site.admin(0, "cluster new --dir other --nodes 127.0.0.1:1");
    let report = site.admin(1, &format!("{verify} --keys other/keys"));
    assert!(report["ok"] == false && report["wrong"].to_string().contains("do not belong"));

    let snapshot = site.files("backup/snapshots").pop().unwrap();
    let mut bytes = std::fs::read(&snapshot).unwrap();
    bytes[200] ^= 1;
    std::fs::write(&snapshot, bytes).unwrap();
    for words in [verify, &format!("snapshot verify {}", snapshot.display())] {
        let report = site.admin(1, words);
        assert!(report["ok"] == false && report["restored"].is_null(), "{report}");
    }
    assert!(site.files("scratch").is_empty());
}

#[test]
fn a_watch_follows_a_node_through_a_kill_and_ends_when_nobody_reads() {
    let dir = tempfile::tempdir().unwrap();
    let mut command = Command::new(HOLDFAST);
    command.args(["admin", "status", "--watch", "--json", "--data-dir"]).arg(dir.path());
    let mut watch = Node(command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap());
    let mut lines = BufReader::new(watch.0.stdout.take().unwrap()).lines().take(300);
    for _ in 0..2 {
        assert!(lines.any(|line| line.unwrap().contains("error")));
        let _node = Node::start(dir.path());
        assert!(lines.any(|line| line.unwrap().contains("serving")));
    }
    drop(lines);
    assert_eq!(std::io::read_to_string(watch.0.stderr.take().unwrap()).unwrap(), "");
}
