//! The story of `docs/start/api-tour.md`, and a booking, on three nodes, each step at another one, with
//! the leader killed in the middle; then what operators do to accounts and keys.

use std::cell::Cell;
use std::path::Path;

use holdfast_server::client::{Client, Limits, Reply, Request};
use holdfast_testkit::{described, outbox};
use http::HeaderName;
use serde_json::{Value, json};

use crate::cluster::hotel::Hotel;
use crate::cluster::nodes::{Nodes, until};

const PASSWORD: &str = "mango and sticky rice";
const GUEST: &str = "somchai.tour@example.com";
const COLLEAGUE: &str = "malee.tour@example.com";
const NAME: &str = "Somchai Tourakit";

struct Tour {
    nodes: Nodes,
    turn: Cell<usize>,
    /// How often the last request was sent.
    attempts: Cell<usize>,
}

fn text(value: &Value) -> String {
    value.as_str().unwrap().to_owned()
}

/// A read that sees everything before it, whichever node answered that.
fn get(path: &str) -> Request {
    Request::get(path).header(HeaderName::from_static("engine-read"), "linearizable")
}

fn post(path: &str, body: &Value) -> Request {
    Request::post(path).key("tour").json(body)
}

impl Tour {
    fn client(&self, node: u64, token: Option<&str>) -> Client {
        let anyone = described::client(&self.nodes.url(node), Limits::default());
        token.map_or_else(|| anyone.clone(), |token| anyone.with_token(token).unwrap())
    }

    /// The next node that runs.
    fn next(&self) -> u64 {
        *self.nodes.up.keys().cycle().nth(self.turn.replace(self.turn.get() + 1)).unwrap()
    }

    /// Repeats a request while there is no leader.
    async fn ask(&self, token: Option<&str>, request: Request) -> Reply {
        let (client, mut last) = (self.client(self.next(), token), None);
        self.attempts.set(0);
        until("a request is decided", async || {
            self.attempts.update(|attempts| attempts + 1);
            last.insert(client.send(&request).await.unwrap()).status < 500
        })
        .await;
        last.unwrap()
    }

    async fn ok(&self, token: Option<&str>, request: Request) -> Value {
        self.ask(token, request).await.ok().unwrap()
    }

    async fn sign_in(&self, email: &str) -> Reply {
        self.ask(None, post("/v1/auth/token", &json!({"email": email, "password": PASSWORD}))).await
    }

    /// The tokens from a request that works once. If an election has lost them, the user signs in.
    async fn tokens(&self, email: &str, request: Request) -> Value {
        let reply = self.ask(None, request).await;
        let is_lost = !reply.is_success() && self.attempts.get() > 1;
        if is_lost { self.sign_in(email).await } else { reply }.ok().unwrap()
    }

    async fn admin(&self, words: &[&str]) {
        self.admin_at(self.next(), words).await;
    }

    async fn admin_at(&self, node: u64, words: &[&str]) {
        until(&words.join(" "), async || self.nodes.call(node, words).is_ok()).await;
    }

    async fn is_refused_everywhere(&self, token: &str, code: &str) {
        for _ in &self.nodes.up {
            let client = self.client(self.next(), Some(token));
            until(code, async || client.send(&get("/v1/bookings")).await.unwrap().code() == code)
                .await;
        }
    }

    /// Registers, searches, holds and books; returns the tokens and the booking's path.
    async fn a_guest_books(&self, hotel: &Hotel) -> (Value, String) {
        let account = json!({"email": GUEST, "password": PASSWORD, "name": NAME});
        let phone = self.tokens(GUEST, post("/v1/auth/register", &account)).await;
        let stay = format!("check_in={}&check_out={}", hotel.night(0), hotel.night(2));
        let found = self.ok(None, get(&format!("/v1/search?bbox=97,5,106,21&{stay}"))).await;
        assert_eq!(found["items"][0]["hotel"]["id"], hotel.id);
        let token = phone["access_token"].as_str();
        let hold = self.ok(token, crate::cluster::hold(hotel, "tour")).await;
        let body = json!({
            "hold_id": hold["id"], "guest": {"name": NAME, "email": GUEST},
            "payment": {"method": "mock", "token": "tok_ok"},
        });
        let booking = self.ok(token, post("/v1/bookings", &body)).await;
        (phone, format!("/v1/bookings/{}", text(&booking["id"])))
    }

    /// Returns the API key that the colleague made and then revoked.
    async fn a_colleague_changes_a_price(&self, hotel: &Hotel, invitation: &str) -> Value {
        let accept = format!("/v1/auth/invitations/{invitation}/accept");
        let colleague = self.tokens(COLLEAGUE, post(&accept, &json!({"password": PASSWORD}))).await;
        let (token, keys) = (colleague["access_token"].as_str(), "/v1/partner/api-keys");
        let key = self.ok(token, post(keys, &json!({"scopes": ["ari:write"]}))).await;
        let line = json!({
            "seq": 1, "room_type": hotel.room_types[0].id, "rate_plan": hotel.room_types[0].rate_plan,
            "from": hotel.night(3), "to": hotel.night(3), "price": 99_000,
        });
        let stream = Request::post("/v1/ari").bytes("application/x-ndjson", format!("{line}\n"));
        until("the line is written", async || {
            let reply = self.ask(key["key"].as_str(), stream.clone()).await;
            String::from_utf8_lossy(&reply.body).contains(r#""last_seq":1"#)
        })
        .await;
        let other = self.next();
        until("another node knows the last use", async || {
            self.nodes.call(other, &["key", "list"]).unwrap()["items"][0]["last_used_at"]
                .is_string()
        })
        .await;
        self.ask(token, Request::delete(format!("{keys}/{}", text(&key["id"])))).await;
        self.is_refused_everywhere(&text(&key["key"]), "auth.revoked").await;
        key
    }

    async fn operators_rotate_keys_and_lock(&self) {
        let tokens: Value = self.sign_in(COLLEAGUE).await.ok().unwrap();
        let (old, printed) = (text(&tokens["access_token"]), self.nodes.up[&1].token("guest", "g"));
        self.admin(&["signing-key", "rotate"]).await;
        assert!(self.ok(None, get("/.well-known/jwks.json")).await["keys"][1].is_object());
        for token in [&old, &printed] {
            self.ok(Some(token), get("/v1/bookings")).await;
        }
        self.admin_at(1, &["signing-key", "rotate", "--revoke"]).await;
        self.ok(Some(&self.nodes.up[&1].token("guest", "g")), get("/v1/bookings")).await;
        for token in [&old, &printed] {
            self.is_refused_everywhere(token, "auth.unknown_key").await;
        }
        let refresh = post("/v1/auth/refresh", &json!({"refresh_token": tokens["refresh_token"]}));
        let new = text(&self.tokens(COLLEAGUE, refresh).await["access_token"]);
        self.ok(Some(&new), get("/v1/me")).await;
        self.admin(&["user", "lock", COLLEAGUE]).await;
        self.is_refused_everywhere(&new, "auth.revoked").await;
        assert_eq!(self.sign_in(COLLEAGUE).await.code(), "auth.disabled");
        self.admin(&["user", "unlock", COLLEAGUE]).await;
        assert_eq!(self.sign_in(COLLEAGUE).await.status, 200);
    }
}

/// Fails if a file outside the outbox contains one of the texts.
fn has_none_of(path: &Path, texts: &regex::bytes::Regex) {
    if path.is_file() {
        assert!(!texts.is_match(&std::fs::read(path).unwrap()), "{}", path.display());
    } else if !path.ends_with("outbox") {
        path.read_dir().unwrap().for_each(|entry| has_none_of(&entry.unwrap().path(), texts));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "ci: runs a cluster"]
async fn accounts_keys_and_the_audit_survive_a_killed_leader_and_leave_no_secret_on_disk() {
    let mut tour = Tour { nodes: Nodes::new(3), turn: Cell::new(0), attempts: Cell::new(0) };
    (1..=3).for_each(|node| tour.nodes.start(node));
    tour.nodes.all_ready().await;
    let partner = tour.nodes.client(1, "partner");
    let hotel = Hotel::open(&partner, &tour.nodes.client(1, "admin"), &[5], 9).await;
    let (phone, booking) = tour.a_guest_books(&hotel).await;
    let invited = json!({"email": COLLEAGUE, "role": "owner"});
    partner.post("/v1/partner/invitations", "tour", &invited).await.unwrap();
    let invitation = outbox::token(&tour.nodes.data(1), COLLEAGUE, "hfi_");

    let leader = tour.nodes.leader().await;
    tour.nodes.call(leader, &["snapshot"]).unwrap();
    tour.nodes.up.remove(&leader).unwrap().kill();
    tour.ok(phone["access_token"].as_str(), get("/v1/me")).await;
    let laptop = tour.sign_in(GUEST).await.field("access_token");
    assert_eq!(tour.ok(laptop.as_deref(), get(&booking)).await["guest"]["name"], NAME);
    assert_eq!(tour.ok(laptop.as_deref(), Request::delete(booking)).await["status"], "cancelled");
    let key = tour.a_colleague_changes_a_price(&hotel, &invitation).await;

    tour.nodes.start(leader);
    tour.nodes.all_ready().await;
    tour.admin(&["user", "role", GUEST, "admin"]).await;
    let admin = tour.sign_in(GUEST).await.field("access_token");
    let price = format!("/v1/admin/audit?rate_plan={}&limit=1", hotel.room_types[0].rate_plan);
    for _ in 0..3 {
        let change = &tour.ok(admin.as_deref(), get(&price)).await["items"][0];
        assert_eq!(["before", "after"].map(|side| &change[side][0]["price"]), [150_000, 99_000]);
        assert_eq!(change["actor"], key["id"]);
    }
    let mut told = tour.ok(admin.as_deref(), get("/v1/admin/audit?limit=200")).await.to_string();
    for action in ["registered", "accepted", "revoked", "role_changed"] {
        assert!(told.contains(action), "{action}");
    }
    tour.operators_rotate_keys_and_lock().await;
    tour.nodes.digests_agree().await;

    let secrets = [text(&key["key"]), text(&phone["refresh_token"]), invitation].join("|");
    let texts = regex::bytes::Regex::new(&[GUEST, COLLEAGUE, NAME, PASSWORD, &secrets].join("|"));
    let texts = texts.unwrap();
    for (node, server) in std::mem::take(&mut tour.nodes.up) {
        server.signal("TERM");
        told += &server.ended(std::time::Duration::from_secs(120)).said;
        has_none_of(&tour.nodes.data(node), &texts);
    }
    assert!(!texts.is_match(told.as_bytes()), "in the audit or in a log");
}
