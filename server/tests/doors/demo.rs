//! What `holdfast demo` gives somebody new: accounts, and something to see with each.

use std::io::{BufRead, BufReader};
use std::process::{Child, Command, Stdio};

use holdfast_server::client::{Client, Limits, Request};
use holdfast_testkit::server::binary;
use serde_json::{Value, json};

use crate::doors::described;
use crate::doors::house::Dir;

const ROLES: [&str; 3] = ["guest", "partner", "admin"];

struct Demo {
    process: Child,
    said: Vec<String>,
}

impl Demo {
    fn start(dir: &Dir, http: &str, flags: &[&str]) -> Self {
        let mut command = Command::new(binary());
        command.args(["demo", "--hotels", "10", "--horizon", "30", "--ops", "127.0.0.1:0"]);
        command.args(["--http", http]).args(flags).arg("--data-dir").arg(dir.path());
        let mut process = command.stdout(Stdio::piped()).spawn().unwrap();
        let lines = BufReader::new(process.stdout.take().unwrap()).lines().map(Result::unwrap);
        let said = lines.take_while(|it| !it.contains("Ctrl-C")).filter(|it| !it.is_empty());
        Self { process, said: said.collect() }
    }

    /// What is printed after the address of an account.
    fn password(&self, role: &str) -> Option<String> {
        let email = format!("{role}@demo.example");
        self.said.iter().find_map(|line| Some(line.split_once(&email)?.1.trim().to_owned()))
    }

    async fn sign_in(&self, role: &str, password: &str) -> Option<Client> {
        let url = self.said.iter().find_map(|line| line.strip_prefix("Open ")?.split(' ').next());
        let anyone = described::client(url.unwrap(), Limits::default());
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
