//! A partner with a hotel, and what it does with files.

use std::path::Path;

use bytes::Bytes;
use holdfast_marketplace::random;
use holdfast_server::client::{Client, Limits, Reply, Request};
use holdfast_testkit::hotel::Hotel;
use holdfast_testkit::nodes::until;
use holdfast_testkit::server::Server;
use serde_json::Value;
use tempfile::TempDir;

pub const CSV: &str = "text/csv";
pub const ROOMS: u32 = 5;
pub const NIGHTS: usize = 120;

pub struct Partner {
    pub client: Client,
    pub hotel: Hotel,
}

/// A standalone node, its data directory, and a partner.
pub async fn alone() -> (TempDir, Server, Partner) {
    let dir = tempfile::tempdir().unwrap();
    let server = Server::start(dir.path());
    let partner = Partner::open(&server).await;
    (dir, server, partner)
}

pub fn client(server: &Server, role: &str) -> Client {
    server.client(role, role, Limits::default())
}

pub fn key() -> String {
    random::bits().to_string()
}

/// The number of chunks in a data directory.
pub fn chunks(data: &Path) -> usize {
    std::fs::read_dir(data.join("imports")).map_or(0, Iterator::count)
}

#[track_caller]
pub fn refused(reply: &Reply, status: u16, code: &str) {
    assert_eq!((reply.status, &*reply.code()), (status, code), "{:?}", reply.body);
}

impl Partner {
    pub async fn open(server: &Server) -> Self {
        let [client, admin] = ["partner", "admin"].map(|role| client(server, role));
        Self { hotel: Hotel::open(&client, &admin, &[ROOMS], NIGHTS).await, client }
    }

    pub fn turn_to(&mut self, server: &Server) {
        self.client = client(server, "partner");
    }

    /// A file that adds rooms to nights.
    pub fn deltas(&self, rows: impl IntoIterator<Item = (usize, &'static str)>) -> String {
        let rows = rows.into_iter().map(|(night, rooms)| {
            let night = self.hotel.night(night);
            format!("{},{night},{night},{rooms}\n", self.hotel.room_types[0].id)
        });
        format!("room_type,from,to,allotment_delta\n{}", rows.collect::<String>())
    }

    /// Without a key and a body.
    pub fn endpoint(&self, query: &str) -> Request {
        Request::post(format!("/v1/hotels/{}/inventory/import{query}", self.hotel.id))
    }

    pub fn file(&self, query: &str, media_type: &str, file: impl Into<Bytes>) -> Request {
        self.endpoint(query).key(key()).bytes(media_type, file)
    }

    pub async fn send(&self, request: &Request) -> Reply {
        self.client.send(request).await.unwrap()
    }

    /// Returns the path of the job.
    pub async fn begin(&self, request: &Request) -> String {
        let reply = self.send(request).await;
        assert_eq!(reply.status, 202, "{:?}", reply.body);
        reply.header("location").unwrap().to_owned()
    }

    pub async fn job_once(&self, path: &str, is_so: impl Fn(&Value) -> bool) -> Value {
        let mut job = Value::Null;
        until("the job gets there", async || {
            job = self.client.get(path).await.unwrap().json().unwrap();
            is_so(&job)
        })
        .await;
        job
    }

    pub async fn ended(&self, path: &str) -> Value {
        self.job_once(path, |job| job["ended_at"].is_string()).await
    }

    pub async fn import(&self, request: &Request) -> Value {
        self.ended(&self.begin(request).await).await
    }

    /// The rows of a job's report, without the header.
    pub async fn report(&self, job: &Value) -> Vec<String> {
        let reply = self.client.get(job["report"]["url"].as_str().unwrap()).await.unwrap();
        let text = str::from_utf8(&reply.body).unwrap();
        assert!(text.starts_with("\u{feff}kind,line,"), "{text}");
        text.lines().skip(1).map(str::to_owned).collect()
    }

    /// By night.
    pub async fn allotments(&self) -> Vec<u32> {
        let cells = self.hotel.inventory(&self.client).await;
        (0..NIGHTS).map(|night| cells[&(0, night)].allotment).collect()
    }
}
