//! Erasure as the disks show it: the files of three nodes, the mirror, snapshots and backups.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use holdfast_server::client::{Client, Limits, Request};
use holdfast_server::config::Config;
use holdfast_server::serve;
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::{Nodes, until};
use holdfast_testkit::postgres::Postgres;
use holdfast_testkit::server::{Server, binary};
use serde_json::{Value, json};

use crate::api::described;
use crate::api::test_server::{Dir, TestServer, config, key};
use crate::api::watched::{admin, hold};

const NAME: &str = "Kanokwan Zetterlund";
const EMAIL: &str = "zetterlund@example.com";
const PASSWORD: &str = "mango and sticky rice";
/// Parts of this guest's data that occur nowhere else.
const PIECES: [&str; 5] = ["Kanokwan", "Zetterlund", "zetterlund", "812345699", "wheelchair"];

/// Books under an address; returns the booking's path.
async fn book(client: &Client, hotel: &Hotel, (name, email): (&str, &str)) -> String {
    let body = json!({
        "hold_id": client.send(&hold(hotel, 1)).await.unwrap().field("id").unwrap(),
        "guest": {"name": name, "email": email, "phone": "0066 812345699"},
        "booker_name": name, "room_guests": [name],
        "requests": if name == NAME { "wheelchair" } else { "quiet" },
        "payment": {"method": "mock", "token": "tok_ok"},
    });
    let booked: Value = client.post("/v1/bookings", key(), &body).await.unwrap().ok().unwrap();
    assert_eq!(booked["guest"]["phone_e164"], "+66812345699");
    format!("/v1/bookings/{}", booked["id"].as_str().unwrap())
}

async fn guest_of(admin: &Client, path: &str) -> Value {
    admin.get(path).await.unwrap().ok::<Value>().unwrap()["guest"].take()
}

fn sign(endpoint: &str) -> Request {
    let mut body = json!({"email": EMAIL, "password": PASSWORD});
    if endpoint == "register" {
        body["name"] = json!(NAME);
    }
    Request::post(format!("/v1/auth/{endpoint}")).json(&body)
}

/// The files below `path` that contain one of these byte strings.
fn files_with(path: &Path, pieces: &[impl AsRef<[u8]>]) -> Vec<PathBuf> {
    if let Ok(entries) = fs::read_dir(path) {
        return entries.flatten().flat_map(|entry| files_with(&entry.path(), pieces)).collect();
    }
    let escaped = |piece: &[u8]| piece.iter().map(|byte| format!("\\x{byte:02x}")).collect();
    let choices: Vec<String> = pieces.iter().map(|piece| escaped(piece.as_ref())).collect();
    let pattern = regex::bytes::Regex::new(&format!("(?-u){}", choices.join("|"))).unwrap();
    let has = pattern.is_match(&fs::read(path).unwrap_or_default());
    has.then(|| path.to_owned()).into_iter().collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: needs PostgreSQL"]
async fn an_erased_guest_is_in_no_file_of_three_nodes_nor_in_the_mirror() {
    let (mut nodes, mirror) = (Nodes::new(3), Postgres::start());
    nodes.configure(&format!("[mail]\nfrom = \"desk@example.com\"\n{}", mirror.section()));
    (1..=3).for_each(|node| nodes.start(node));
    nodes.all_ready().await;
    let everywhere = |nodes: &Nodes, pieces: &[&str]| -> Vec<PathBuf> {
        (1..=3).flat_map(|node| files_with(&nodes.data(node), pieces)).collect()
    };
    let anyone = described::client(&nodes.url(1), Limits::default());
    let partner = nodes.client(1, "partner");
    let hotel = Hotel::open(&partner, &nodes.client(1, "admin"), &[5], 5).await;
    // The hotel's owner gets mails with the guest's name.
    let owner = json!({"email": "owner@example.com", "password": PASSWORD});
    anyone.send(&Request::post("/v1/auth/register").json(&owner)).await.unwrap();
    let organisation = partner.get("/v1/partner").await.unwrap().field("id").unwrap();
    let role = ["user", "role", "owner@example.com", "owner", "--partner", &organisation];
    nodes.call_until_done(1, &role).await;
    let token = anyone.send(&sign("register")).await.unwrap().field("access_token").unwrap();
    let guest = anyone.with_token(&token).unwrap();
    let own = book(&guest, &hotel, (NAME, EMAIL)).await;
    let other = book(&partner, &hotel, ("Somsri Jaidee", "somsri@example.com")).await;
    let users = || mirror.try_psql("SELECT count(*) FROM users").unwrap_or_default();
    until("the mirror has both users", async || users().trim() == "2").await;
    // The verification, and a confirmation each for the guest and the owner.
    until("the mails are written", async || everywhere(&nodes, &PIECES[..3]).len() >= 3).await;
    until("so are the others", async || everywhere(&nodes, &["Somsri"]).len() >= 2).await;
    (1..=3).for_each(|node| drop(nodes.call(node, &["snapshot"]).unwrap()));
    let backup = Dir::new();
    let to = backup.path().to_str().unwrap();
    let before = nodes.call(1, &["backup", "--to", to]).unwrap()["last_index"].to_string();

    // The leader has written mails. It misses the erasure, and learns of it after its restart.
    let killed = nodes.leader().await;
    nodes.up.remove(&killed).unwrap().kill();
    let leader = nodes.leader().await;
    let refused = nodes.call(leader, &["user", "erase", EMAIL]).unwrap_err();
    assert!(refused.contains("not over") && refused.contains("--force"), "{refused}");
    let erased = nodes.call(leader, &["user", "erase", EMAIL, "--force"]).unwrap();
    assert_eq!(erased["keys_destroyed"], 1);
    assert!(nodes.call(leader, &["user", "erase", EMAIL]).unwrap_err().contains("user"));
    nodes.start(killed);
    nodes.all_ready().await;
    nodes.digests_agree().await;

    until("no file names the guest", async || everywhere(&nodes, &PIECES).is_empty()).await;
    assert!(everywhere(&nodes, &["Somsri"]).len() >= 2);
    until("the mirror has lost the user", async || users().trim() == "1").await;
    for node in 1..=3 {
        let admin = nodes.client(node, "admin");
        assert_eq!(guest_of(&admin, &own).await, Value::Null);
        assert_eq!(guest_of(&admin, &other).await["name"], "Somsri Jaidee");
        assert!(!nodes.up.get_mut(&node).unwrap().said().contains("etterlund"));
    }
    assert_eq!(guest.get("/v1/me").await.unwrap().code(), "auth.revoked");
    // A new key under the same address opens no old booking, and the state stays consistent.
    let again = book(&partner, &hotel, ("Somebody Else", EMAIL)).await;
    assert_eq!(guest_of(&partner, &again).await["name"], "Somebody Else");
    assert_eq!(guest_of(&partner, &own).await, Value::Null);
    assert_eq!(nodes.call(1, &["verify"]).unwrap()["ok"], true);

    nodes.call(leader, &["backup", "--to", to]).unwrap();
    let restored = restore_cluster(nodes, &["--from", to, "--at", &before]).await;
    for node in 1..=3 {
        let admin = restored.client(node, "admin");
        assert_eq!(guest_of(&admin, &own).await, Value::Null);
        assert_eq!(guest_of(&admin, &other).await["name"], "Somsri Jaidee");
    }
    restored.digests_agree().await;
}

/// Replaces a cluster by one from its backup.
async fn restore_cluster(lost: Nodes, flags: &[&str]) -> Nodes {
    let mut new = Nodes::new(3);
    for name in ["keys/signing.key", "keys/deployment.key"] {
        let [from, to] = [&lost, &new].map(|nodes| nodes.file(1).with_file_name(name));
        fs::copy(from, to).unwrap();
    }
    drop(lost);
    let mut command = Command::new(binary());
    command.args(["admin", "restore"]).args(flags);
    for node in 1..=3 {
        command.arg("--config").arg(new.file(node));
    }
    let done = command.output().unwrap();
    assert!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
    (1..=3).for_each(|node| new.start(node));
    new.all_ready().await;
    new
}

/// Runs an admin command for a node in this process; returns its JSON.
fn call(app: &TestServer, words: &[&str]) -> Value {
    let done =
        tokio::task::block_in_place(|| admin(app.dir.path(), &[words, &["--json"]].concat()));
    assert!(done.status.success(), "{words:?}: {}", String::from_utf8_lossy(&done.stderr));
    serde_json::from_slice(&done.stdout).unwrap()
}

/// Books under an address, takes a snapshot, and erases the guest. Returns the encrypted key.
async fn book_and_erase(app: &TestServer, hotel: &Hotel, email: &str) -> Vec<u8> {
    book(&app.partner("inn"), hotel, (NAME, email)).await;
    let state = app.server.state();
    let key = state.reader().guest_key_newest(state.sealer().guest_digest(email));
    let wrapped = key.unwrap().bytes;
    call(app, &["snapshot"]);
    assert!(files_with(app.dir.path(), &[&wrapped]).len() >= 2, "the log and the snapshot");
    call(app, &["user", "erase", email, "--force"]);
    wrapped
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_quiet_node_purges_erased_keys_from_all_files_even_across_a_restart() {
    let is_purged = |app: &TestServer, count: &str| {
        fs::read_to_string(app.dir.path().join("erasures.purged")).is_ok_and(|it| it == count)
    };
    let app = TestServer::open().await;
    let hotel = Hotel::open(&app.partner("inn"), &app.admin(), &[5], 5).await;
    let before_restart = book_and_erase(&app, &hotel, EMAIL).await;
    let TestServer { server, dir } = app;
    server.shutdown().await;
    assert!(!files_with(dir.path(), &[&before_restart]).is_empty());

    let soon = Config { purge_within: Duration::from_secs(1), ..config(&dir) };
    let app = TestServer { server: serve::start(soon, None).await.unwrap(), dir };
    until("the first key is purged", async || is_purged(&app, "1")).await;
    assert_eq!(files_with(app.dir.path(), &[&before_restart]), Vec::<PathBuf>::new());

    let stays = book(&app.partner("inn"), &hotel, ("Stays", "stays@example.com")).await;
    let while_running = book_and_erase(&app, &hotel, "second@example.com").await;
    until("the second key is purged", async || is_purged(&app, "2")).await;
    assert_eq!(files_with(app.dir.path(), &[&while_running]), Vec::<PathBuf>::new());

    let app = app.reopen().await;
    assert_eq!(guest_of(&app.admin(), &stays).await["name"], "Stays");
    app.server.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_operator_erases_one_guest_without_an_address_by_the_reference() {
    let app = TestServer::open().await;
    let partner = app.partner("inn");
    let hotel = Hotel::open(&partner, &app.admin(), &[5], 5).await;
    let mut bookings = Vec::new();
    for email in [None, None, Some(EMAIL)] {
        let body = json!({
            "stay": hotel.stay(0), "guest": {"name": NAME, "email": email},
            "payment": {"method": "at_hotel"},
        });
        let booked = partner.post("/v1/bookings", key(), &body).await.unwrap();
        assert_eq!(booked.status, 201, "{}", booked.refusal());
        bookings.push(["id", "reference"].map(|name| booked.field(name).unwrap()));
    }
    call(&app, &["user", "erase", &bookings[0][1].to_lowercase(), "--force"]);
    let words = ["user", "erase", bookings[2][1].as_str(), "--force"];
    let refused = tokio::task::block_in_place(|| admin(app.dir.path(), &words));
    assert!(
        String::from_utf8_lossy(&refused.stderr).contains("has an e-mail address"),
        "{refused:?}"
    );
    for ([id, _], is_erased) in bookings.iter().zip([true, false, false]) {
        assert_eq!(guest_of(&partner, &format!("/v1/bookings/{id}")).await.is_null(), is_erased);
    }
    app.server.shutdown().await;
}

/// Restores the test server's backup to `to`; the error is what the command said.
fn restore(app: &TestServer, to: &Path, flags: &[&str]) -> Result<(), String> {
    let mut command = Command::new(binary());
    command.args(["admin", "restore", "--keys"]).arg(app.dir.path().join("keys"));
    let done = command.args(flags).arg("--data-dir").arg(to).output().unwrap();
    done.status.success().then_some(()).ok_or_else(|| String::from_utf8_lossy(&done.stderr).into())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restore_of_an_earlier_state_erases_again_and_later_copies_lack_the_key() {
    let (app, dir) = (TestServer::open().await, Dir::new());
    let at = |name: &str| dir.path().join(name);
    let [old, kept, new] = ["old", "kept", "new"].map(|name| at(name).display().to_string());
    let hotel = Hotel::open(&app.partner("inn"), &app.admin(), &[5], 5).await;
    assert_eq!(app.anyone().send(&sign("register")).await.unwrap().status, 201);
    let people =
        [(NAME, EMAIL), ("No Account", "none@example.com"), ("Stays", "stays@example.com")];
    let mut paths = Vec::new();
    for person in people {
        paths.push(book(&app.partner("inn"), &hotel, person).await);
    }
    let state = app.server.state();
    let wrapped = state.reader().guest_key_newest(state.sealer().guest_digest(EMAIL));
    let wrapped = [wrapped.unwrap().bytes];
    call(&app, &["backup", "--to", &old]);
    let before = call(&app, &["backup", "--to", &kept])["last_index"].to_string();
    for (_, email) in &people[..2] {
        call(&app, &["user", "erase", email, "--force"]);
        call(&app, &["backup", "--to", &kept]);
    }
    call(&app, &["backup", "--to", &new]);

    // The encrypted key is left in the log and in earlier backups, and nowhere else.
    let left = files_with(app.dir.path(), &wrapped);
    let log = app.dir.path().join("log/raft-log");
    assert!(!left.is_empty() && left.iter().all(|file| file.starts_with(&log)), "{left:?}");
    assert!(!files_with(&at("old"), &wrapped).is_empty());
    restore(&app, &at("clean"), &["--from", &new, "--at", "latest"]).unwrap();
    assert!(["new", "clean"].iter().all(|name| files_with(&at(name), &wrapped).is_empty()));

    for (name, flags, is_erased) in [
        ("earlier", &["--from", &kept, "--at", &before][..], true),
        ("told", &["--from", &old, "--at", "latest", "--erasures-from", &new], true),
        ("untold", &["--from", &old, "--at", "latest"], false),
    ] {
        restore(&app, &at(name), flags).unwrap();
        let server = Server::start(&at(name));
        let admin = server.client("admin", "root", Limits::default());
        for (path, is_erased) in paths.iter().zip([is_erased, is_erased, false]) {
            assert_eq!(guest_of(&admin, path).await.is_null(), is_erased, "{name}");
        }
        let anyone = described::client(&server.url(), Limits::default());
        let status = anyone.send(&sign("token")).await.unwrap().status;
        assert_eq!(status, if is_erased { 401 } else { 200 }, "{name}");
        assert!(!at(name).join("erasures.pending").exists());
    }

    let mut lists: Vec<_> = fs::read_dir(at("kept/erasures")).unwrap().flatten().collect();
    lists.sort_by_key(fs::DirEntry::path);
    let earlier = ["--from", &kept, "--at", &before];
    fs::remove_file(lists[0].path()).unwrap();
    assert!(restore(&app, &at("lacking"), &earlier).unwrap_err().contains("lacks 1 of 2"));
    fs::write(lists[1].path(), "HFERASE1").unwrap();
    assert!(restore(&app, &at("lacking"), &earlier).unwrap_err().contains("is damaged"));
    restore(&app, &at("lacking"), &[&earlier[..], &["--accept-lost-erasures"]].concat()).unwrap();
    app.server.shutdown().await;
}
