//! Data directories in other versions of the file formats. Every build must start on version 1; it
//! must refuse a later version with a reason and leave it unchanged.
//!
//! Owns the fixture: a node's directory in version 1, and what that node had answered.

use holdfast_testkit::{hotel, server};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use holdfast_server::client::{Client, Limits};
use serde_json::Value;
use tempfile::TempDir;

use crate::formats::hotel::Hotel;
use crate::formats::server::{Ended, Server, binary};

/// The fixture grows older and older, so log time must be allowed to jump ahead.
const FLAGS: [&str; 1] = ["--accept-clock"];
/// Bookings made before the first snapshot, between the two, and after the second.
const BOOKINGS: [usize; 3] = [4, 4, 4];

fn fixture() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/version-1")
}

/// A copy of the fixture's data directory, to start a node on.
fn copied() -> TempDir {
    let dir = tempfile::tempdir().unwrap();
    copy(&fixture().join("data"), dir.path());
    dir
}

fn copy(from: &Path, to: &Path) {
    for (name, bytes) in files(from) {
        let path = to.join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, bytes).unwrap();
    }
}

/// All files below a folder, by their relative path.
fn files(folder: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let mut found = BTreeMap::new();
    for entry in fs::read_dir(folder).unwrap() {
        let entry = entry.unwrap();
        let name = PathBuf::from(entry.file_name());
        if entry.file_type().unwrap().is_dir() {
            found.extend(files(&entry.path()).into_iter().map(|(at, it)| (name.join(at), it)));
        } else {
            found.insert(name, fs::read(entry.path()).unwrap());
        }
    }
    found
}

fn client(server: &Server, role: &str) -> Client {
    server.client(role, role, Limits::default())
}

#[tokio::test]
async fn a_data_directory_of_version_1_starts_with_all_its_bookings() {
    let dir = copied();
    let told: Vec<Value> =
        serde_json::from_slice(&fs::read(fixture().join("told.json")).unwrap()).unwrap();
    // Start twice: the second start reads files that this build has written.
    for _ in 0..2 {
        let server = Server::try_start(dir.path(), &FLAGS).unwrap_or_else(|ended| {
            panic!(
                "{}\nBefore the first release the fixture may be written anew: cargo test -p \
                 holdfast-server --test formats -- --ignored",
                ended.said
            )
        });
        let partner = client(&server, "partner");
        for body in &told {
            let path = format!("/v1/bookings/{}", body["id"].as_str().unwrap());
            let reply = partner.get(&path).await.unwrap();
            assert_eq!(reply.status, 200, "{path}: {}", reply.refusal());
            let now = reply.json::<Value>().unwrap();
            assert_eq!(lost(body, &now), None, "{path}\nnow: {now}");
        }
        assert_eq!(told.len(), BOOKINGS.iter().sum::<usize>());
        assert_eq!(server.stop(), Some(0));
    }
    let report = admin(dir.path(), &["verify"]);
    assert_eq!(report["found"], 0, "{report}");
    assert!(report["first_index"].as_u64() > Some(1), "its log begins behind a snapshot: {report}");
}

/// The first field of an old answer that is missing or different now. A later build may add fields.
fn lost(then: &Value, now: &Value) -> Option<String> {
    match (then, now) {
        (Value::Object(then), Value::Object(now)) => then.iter().find_map(|(name, then)| {
            let lost = lost(then, now.get(name).unwrap_or(&Value::Null));
            lost.map(|lost| format!("{name}: {lost}"))
        }),
        (Value::Array(then), Value::Array(now)) if then.len() == now.len() => {
            then.iter().zip(now).find_map(|(then, now)| lost(then, now))
        }
        _ => (then != now).then(|| format!("{then} became {now}")),
    }
}

fn admin(dir: &Path, words: &[&str]) -> Value {
    let mut command = std::process::Command::new(binary());
    let done = command.arg("admin").args(words).args(["--json", "--data-dir"]).arg(dir).output();
    let done = done.unwrap();
    assert!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
    serde_json::from_slice(&done.stdout).unwrap()
}

/// A start that must be refused without changing the log's files.
fn refused(dir: &Path) -> Ended {
    let before = files(&dir.join("log"));
    let ended = Server::try_start(dir, &FLAGS).err().expect("a later version is refused");
    assert_eq!(files(&dir.join("log")), before, "the refused start changed files");
    assert_eq!(ended.code, Some(1), "{}", ended.said);
    assert!(ended.said.contains("Nothing was changed"), "{}", ended.said);
    assert!(!ended.said.contains("accept-loss"), "{}", ended.said);
    ended
}

#[test]
fn files_of_a_later_version_are_refused_and_left_unchanged() {
    let dir = copied();
    let names: Vec<PathBuf> = files(dir.path()).into_keys().collect();
    let newest = names.iter().filter(|name| name.extension().is_some_and(|it| it == "hfsnap"));
    let newest = dir.path().join(newest.max().unwrap());
    let whole = fs::read(&newest).unwrap();
    let mut later = whole.clone();
    later[8] = 200;
    fs::write(&newest, &later).unwrap();
    let said = refused(dir.path()).said;
    let says = "format version 200 is not readable by this build, which reads up to ";
    assert!(said.contains(says) && said.contains(newest.to_str().unwrap()), "{said}");
    fs::write(&newest, whole).unwrap();

    let identity = dir.path().join("identity.json");
    let text = fs::read_to_string(&identity).unwrap();
    assert!(text.contains("\"format\": 1"), "{text}");
    fs::write(&identity, text.replace("\"format\": 1", "\"format\": 2")).unwrap();
    let said = refused(dir.path()).said;
    assert!(said.contains("has layout 2") && said.contains("reads layout 1"), "{said}");
    fs::write(&identity, text).unwrap();
    assert_eq!(Server::try_start(dir.path(), &FLAGS).unwrap().stop(), Some(0));
}

#[tokio::test]
#[ignore = "rewrites the fixture, which is allowed only before the first release"]
async fn the_fixture_is_written() {
    let dir = tempfile::tempdir().unwrap();
    let config = dir.path().join("node.toml");
    fs::write(&config, "[snapshots]\nlog_kept = 0\n").unwrap();
    let data = dir.path().join("data");
    let server = Server::try_start(&data, &["--config", config.to_str().unwrap()]).unwrap();
    let (partner, operator) = (client(&server, "partner"), client(&server, "admin"));
    let hotel = Hotel::open(&partner, &operator, &[30, 5], 10).await;
    let mut booked = Vec::new();
    for (round, count) in BOOKINGS.iter().enumerate() {
        for number in 0..*count {
            booked.push(hotel.book(&partner, &format!("{round}-{number}"), number).await);
        }
        if round < 2 {
            admin(&data, &["snapshot"]);
        }
    }
    let mut told = Vec::new();
    for id in booked {
        let reply = partner.get(format!("/v1/bookings/{id}")).await.unwrap();
        told.push(reply.json::<Value>().unwrap());
    }
    assert_eq!(server.stop(), Some(0));
    let _ = fs::remove_dir_all(fixture());
    copy(&data, &fixture().join("data"));
    // A start does not read RocksDB's logs and options, or the lock file.
    for name in files(&fixture()).keys() {
        let file = name.file_name().unwrap().to_str().unwrap();
        if file == "lock" || file.starts_with("LOG") || file.starts_with("OPTIONS") {
            fs::remove_file(fixture().join(name)).unwrap();
        }
    }
    fs::write(fixture().join("told.json"), serde_json::to_vec_pretty(&told).unwrap()).unwrap();
}
