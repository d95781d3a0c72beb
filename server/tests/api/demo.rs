//! What `holdfast demo` gives somebody new: accounts, and something to see with each.

use std::fs;
use std::io::{BufRead, BufReader};
use std::os::unix::fs::MetadataExt;
use std::process::{Child, Command, Stdio};

use holdfast_server::client::{Client, Limits, Request};
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::until;
use holdfast_testkit::outbox;
use holdfast_testkit::server::binary;
use serde_json::{Value, json};

use crate::api::described;
use crate::api::test_server::Dir;

const ROLES: [&str; 3] = ["guest", "partner", "admin"];

struct Demo {
    process: Child,
    said: Vec<String>,
}

impl Demo {
    fn start(dir: &Dir, http: &str, flags: &[&str]) -> Self {
        let mut command = Command::new(binary());
        command.args(["demo", "--hotels", "10", "--horizon", "45", "--ops", "127.0.0.1:0"]);
        command.args(["--http", http]).args(flags).arg("--data-dir").arg(dir.path());
        let mut process = command.stdout(Stdio::piped()).spawn().unwrap();
        let lines = BufReader::new(process.stdout.take().unwrap()).lines().map(Result::unwrap);
        let said = lines.take_while(|it| !it.contains("Ctrl-C")).skip_while(String::is_empty);
        Self { process, said: said.collect() }
    }

    /// What is printed after the address of an account.
    fn password(&self, role: &str) -> Option<String> {
        let email = format!("{role}@demo.example");
        self.said.iter().find_map(|line| Some(line.split_once(&email)?.1.trim().to_owned()))
    }

    /// The word that follows `start` at the beginning of a line.
    fn word_after(&self, start: &str) -> &str {
        let rest = self.said.iter().find_map(|line| line.strip_prefix(start));
        rest.and_then(|rest| rest.split_whitespace().next()).expect(start)
    }

    fn anyone(&self) -> Client {
        described::client(self.word_after("Open "), Limits::default())
    }

    fn with_example_token(&self, variable: &str) -> Client {
        let path = self.word_after("  curl ");
        assert_eq!(fs::metadata(path).unwrap().mode() & 0o077, 0);
        let script = fs::read_to_string(path).unwrap();
        let token = script.lines().find_map(|line| line.strip_prefix(variable)).unwrap();
        self.anyone().with_token(token).unwrap()
    }

    /// The path of the first link in a mail, as an editor shows it.
    fn link_in(&self, mail: &str) -> String {
        let (_, rest) = mail.split_once(self.word_after("Open ")).expect(mail);
        rest.lines().next().unwrap().to_owned()
    }

    async fn sign_in(&self, role: &str, password: &str) -> Option<Client> {
        let anyone = self.anyone();
        let body = json!({"email": format!("{role}@demo.example"), "password": password});
        let reply = anyone.send(&Request::post("/v1/auth/token").json(&body)).await.unwrap();
        Some(anyone.with_token(&reply.field("access_token")?).unwrap())
    }
}

impl Drop for Demo {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

async fn items(client: &Client, path: &str) -> Vec<Value> {
    let page: Value = client.get(path).await.unwrap().ok().unwrap();
    page["items"].as_array().unwrap().clone()
}

#[tokio::test]
async fn passwords_are_made_only_for_loopback_and_are_shown_once() {
    let dir = Dir::new();
    assert_eq!(Demo::start(&dir, "0.0.0.0:0", &[]).password("admin"), None);

    let demo = Demo::start(&dir, "127.0.0.1:0", &[]);
    let passwords = ROLES.map(|role| demo.password(role).unwrap());
    let mut clients = Vec::new();
    for (role, password) in ROLES.iter().zip(&passwords) {
        let client = demo.sign_in(role, password).await.unwrap();
        let me: Value = client.get("/v1/me").await.unwrap().ok().unwrap();
        assert_eq!((&me["role"], &me["email_verified"]), (&json!(role), &json!(true)));
        clients.push(client);
    }
    // One each, although this is the second start.
    assert_eq!(items(&clients[2], "/v1/admin/hotels?status=pending").await.len(), 1);
    let [hotel] = &items(&clients[1], "/v1/hotels").await[..] else { panic!("not one hotel") };
    let path = format!("/v1/hotels/{}/bookings?limit=200", hotel["id"].as_str().unwrap());
    let bookings = items(&clients[1], &path).await;
    for status in ["confirmed", "checked_in", "cancelled"] {
        assert!(bookings.iter().any(|booking| booking["status"] == status), "{status}");
    }
    drop(demo);

    let demo = Demo::start(&dir, "127.0.0.1:0", &[]);
    assert_eq!(demo.password("admin").unwrap(), "(as before)");
    assert!(demo.sign_in("admin", &passwords[2]).await.is_some());
    drop(demo);

    let demo = Demo::start(&dir, "127.0.0.1:0", &["--new-passwords"]);
    assert!(demo.sign_in("admin", &passwords[2]).await.is_none());
    assert!(demo.sign_in("admin", &demo.password("admin").unwrap()).await.is_some());
}

#[tokio::test]
async fn the_short_greeting_names_the_tokens_and_the_outbox_whose_mails_link_to_the_demo() {
    let dir = Dir::new();
    let demo = Demo::start(&dir, "127.0.0.1:0", &[]);
    assert_eq!(demo.word_after("  mails "), dir.path().join("outbox").to_str().unwrap());
    assert!(demo.said[0].starts_with("Open http://127.0.0.1:"), "{:?}", demo.said);
    assert!(demo.said.len() < 23, "{:?}", demo.said);
    let partner = demo.with_example_token("PARTNER=");
    let admin = demo.with_example_token("ADMIN=");
    let hotel = Hotel::open(&partner, &admin, &[1], 5).await;
    let booking = hotel.book(&partner, "mailed", 1).await;
    let mails = || outbox::mails(dir.path(), "guest@test.invalid").concat();
    until("the confirmation is written", async || mails().contains("booking.ics")).await;
    assert_eq!(demo.link_in(&mails()), format!("/bookings/{booking}"));

    // The tour of the API reads a token from its file as soon as the request is answered.
    let account = json!({"email": "ann@example.com", "password": "mango and sticky rice"});
    let registered = demo.anyone().post("/v1/auth/register", "ann", &account).await.unwrap();
    assert!(registered.is_success(), "{}", registered.refusal());
    let token = outbox::token(dir.path(), "ann@example.com", "hfv_");
    let link = demo.link_in(&outbox::mails(dir.path(), "ann@example.com")[0]);
    assert_eq!(link, format!("/verify?token={token}"));
    assert_eq!(demo.anyone().get(link).await.unwrap().status, 200);
}

#[test]
#[ignore = "ci: needs curl and jq"]
fn the_commands_of_the_readme_and_of_the_demo_book_a_room() {
    let dir = Dir::new();
    let demo = Demo::start(&dir, "127.0.0.1:0", &[]);
    let (_, section) = include_str!("../../../README.md").split_once("# Book a room").unwrap();
    let block = section.split("```").nth(1).unwrap().strip_prefix("sh").unwrap();
    assert!(block.contains("http://127.0.0.1:8080"));
    let of_readme = block.replace("http://127.0.0.1:8080", demo.word_after("Open "));
    let of_demo = fs::read_to_string(demo.word_after("  curl ")).unwrap();
    for (shell, script) in [("bash", of_readme), ("sh", of_demo)] {
        let done = Command::new(shell).args(["-ec", &script]).output().unwrap();
        let output = String::from_utf8_lossy(&done.stdout);
        assert!(done.status.success() && output.contains("confirmed"), "{script}\n{done:?}");
        assert!(!output.contains("urn:holdfast:problem"), "{output}");
    }
}
