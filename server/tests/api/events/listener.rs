//! A client of the availability stream, which keeps the numbers as a hotel's page would.

use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_server::client::{Client, Download, Request};
use holdfast_testkit::hotel::Hotel;
use http::HeaderName;
use jiff::ToSpan;
use jiff::civil::Date;
use serde_json::{Value, json};
use tokio::time::timeout;

/// How long an event may take before the test fails.
const PATIENCE: Duration = Duration::from_secs(90);

pub struct Listener {
    pub lines: Download,
    pub last_id: String,
    /// By night; the hotels here have one room type.
    rooms: BTreeMap<Date, u64>,
}

pub fn request(hotel: &Hotel, query: &str) -> Request {
    Request::get(format!("/v1/hotels/{}/availability/stream?{query}", hotel.id))
}

impl Listener {
    /// Returns when it has its snapshot.
    pub async fn open(client: &Client, hotel: &Hotel, query: &str) -> Self {
        let (_, lines) = client.stream(request(hotel, query)).await.unwrap();
        let mut listener = Self { lines, last_id: String::new(), rooms: BTreeMap::new() };
        listener.expect("snapshot").await;
        listener
    }

    /// Cuts the connection, and continues on another one.
    pub async fn resume(&mut self, client: &Client, hotel: &Hotel) {
        let name = HeaderName::from_static("last-event-id");
        self.lines = client.stream(request(hotel, "").header(name, &self.last_id)).await.unwrap().1;
    }

    /// The name and the data of the next event.
    pub async fn next(&mut self) -> (String, Value) {
        let mut fields = BTreeMap::new();
        let read = async {
            while !fields.contains_key("data") {
                let line = self.lines.next_line().await.unwrap().expect("an event");
                let field = str::from_utf8(&line).unwrap().split_once(": ");
                fields.extend(field.map(|(name, value)| (name.to_owned(), value.to_owned())));
            }
            assert_eq!(self.lines.next_line().await.unwrap().unwrap(), "");
        };
        timeout(PATIENCE, read).await.unwrap();
        if let Some(id) = fields.remove("id") {
            assert!(id > self.last_id || fields["event"] == "snapshot", "{id} is a repeat");
            self.last_id = id;
        }
        (fields["event"].clone(), fields["data"].parse().unwrap())
    }

    pub async fn expect(&mut self, name: &str) -> Value {
        let (found, data) = self.next().await;
        assert_eq!(found, name, "{data}");
        for rooms in data["room_types"].as_array().into_iter().flatten() {
            let from: Date = rooms["from"].as_str().unwrap().parse().unwrap();
            let numbers = rooms["available"].as_array().unwrap().iter().filter_map(Value::as_u64);
            self.rooms.extend(from.series(1.day()).zip(numbers));
        }
        data
    }

    /// The ids of the next changes.
    pub async fn changes(&mut self, count: usize) -> Vec<String> {
        let mut ids = Vec::new();
        for _ in 0..count {
            self.expect("change").await;
            ids.push(self.last_id.clone());
        }
        ids
    }

    pub async fn ends(&mut self, reason: &str) {
        assert_eq!(self.expect("end").await, json!({"reason": reason}));
        assert_eq!(self.lines.next_line().await.unwrap(), None);
    }

    /// The available rooms of the hotel's first nights.
    pub fn shows<const N: usize>(&self, hotel: &Hotel) -> [u64; N] {
        std::array::from_fn(|night| self.rooms[&hotel.night(night)])
    }
}
