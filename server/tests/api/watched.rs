//! A node in a process of its own, so that its logs and metrics are those of one test.

use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use holdfast_server::client::{Client, Limits, Request};
use holdfast_server::data_dir;
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::server::{LOAD, Server, binary};
use serde_json::{Value, json};

use crate::api::described;
use crate::api::test_server::{Dir, key, shown};

pub struct Watched {
    pub server: Server,
    pub data: PathBuf,
}

impl Watched {
    /// Starts it in `dir`, with these sections in its configuration.
    pub fn start(dir: &Dir, sections: &str) -> Self {
        let (config, data) = (dir.path().join("node.toml"), dir.path().join("data"));
        std::fs::write(&config, format!("{LOAD}{sections}")).unwrap();
        let server = Server::try_start(&data, &["--config", config.to_str().unwrap()]).unwrap();
        Self { server, data }
    }

    pub fn client(&self, role: &str) -> Client {
        self.server.client(role, role, Limits::default())
    }

    /// A hotel with one room type.
    pub async fn hotel(&self, rooms: u32) -> Hotel {
        Hotel::open(&self.client("partner"), &self.client("admin"), &[rooms], 5).await
    }
}

/// A request to hold the hotel's first two nights.
pub fn hold(hotel: &Hotel, rooms: u32) -> Request {
    let kind = &hotel.room_types[0];
    Request::post("/v1/holds").key(key()).json(&json!({
        "hotel_id": hotel.id, "check_in": hotel.night(0), "check_out": hotel.night(2),
        "lines": [{
            "room_type_id": kind.id, "rate_plan_id": kind.rate_plan, "quantity": rooms, "adults": 2,
        }],
    }))
}

/// The metrics of the node that runs on `data`.
pub async fn scrape(data: &Path) -> String {
    let (addresses, _) = data_dir::peek_operator(data).unwrap();
    let client = described::client(&format!("http://{}", addresses.ops), Limits::default());
    shown(&client.get("/metrics").await.unwrap())
}

/// The commands that it has applied, its own ticks included.
pub async fn commands(data: &Path) -> usize {
    let metrics = scrape(data).await;
    let name = "holdfast_log_entry_commands_sum ";
    metrics.lines().find_map(|line| line.strip_prefix(name)).unwrap().parse().unwrap()
}

/// Runs `holdfast admin` for the node that runs on `data`.
pub fn admin(data: &Path, words: &[&str]) -> Output {
    Command::new(binary()).arg("admin").args(words).arg("--data-dir").arg(data).output().unwrap()
}

/// The exit code and the JSON of `holdfast admin inspect`.
pub fn inspect(data: &Path, words: &[&str]) -> (i32, Value) {
    let done = admin(data, &[&["inspect", "--json"], words].concat());
    (done.status.code().unwrap(), serde_json::from_slice(&done.stdout).unwrap_or_default())
}
