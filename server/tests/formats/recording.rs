//! What a released build answered just before it was killed, and the comparison with what a node
//! answers now.

use std::collections::BTreeMap;
use std::fs;

use holdfast_server::client::{Client, Limits, Request};
use holdfast_testkit::described;
use holdfast_testkit::hotel::{Hotel, RoomType};
use holdfast_testkit::server::Server;
use jiff::civil::Date;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::formats::{fixture, lost};

/// Bearer tokens by the name of their caller.
pub type Tokens = BTreeMap<String, String>;

/// The content of a fixture's `answers.json`.
#[derive(Deserialize)]
pub struct Recording {
    callers: BTreeMap<String, Credential>,
    hotel: SpareHotel,
    /// The recipients of mails that were still in the queue.
    pub waiting_mails: Vec<String>,
    pub exchanges: Vec<Exchange>,
    /// Differences that begin with one of these texts are allowed.
    #[serde(skip)]
    pub intended_differences: Vec<&'static str>,
}

#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum Credential {
    /// The role for `holdfast token`; the subject is the caller's name.
    Role(String),
    ApiKey(String),
    RefreshToken(String),
}

/// A hotel of the partner `spare`. A new booking there changes no recorded answer.
#[derive(Deserialize)]
struct SpareHotel {
    id: String,
    room_type: String,
    rate_plan: String,
    first_night: Date,
}

/// A `GET`, or a `POST` if it has a body, and its answer.
#[derive(Deserialize)]
pub struct Exchange {
    caller: Option<String>,
    pub path: String,
    body: Option<Value>,
    /// The idempotency key of an earlier request, which this one repeats.
    pub key: Option<String>,
    /// Whether the answer comes from files that backups leave out.
    #[serde(default)]
    pub not_in_backup: bool,
    status: u16,
    /// Null if the answer is not JSON.
    answer: Value,
}

impl Recording {
    pub fn of(release: &str) -> Self {
        serde_json::from_slice(&fs::read(fixture(release).join("answers.json")).unwrap()).unwrap()
    }

    /// The bookings that were read, by their paths.
    pub fn bookings(&self) -> BTreeMap<&str, &Value> {
        let answers = self.exchanges.iter().map(|it| (it.path.as_str(), &it.answer));
        answers
            .filter(|(path, answer)| {
                path.strip_prefix("/v1/bookings/").is_some_and(|id| answer["id"] == id)
            })
            .collect()
    }

    /// Gets a token for each caller. Call it once per test, because a refresh token works once.
    pub async fn sign_in(&self, server: &Server) -> Tokens {
        let anonymous = described::client(&server.url(), Limits::default());
        let mut tokens = Tokens::new();
        for (name, credential) in &self.callers {
            let token = match credential {
                Credential::Role(role) => server.token(role, name),
                Credential::ApiKey(key) => key.clone(),
                Credential::RefreshToken(token) => {
                    let body = json!({"refresh_token": token});
                    let request = Request::post("/v1/auth/refresh").json(&body);
                    let reply = anonymous.send(&request).await.unwrap();
                    assert_eq!(reply.status, 200, "{name}: {}", reply.refusal());
                    reply.field("access_token").unwrap()
                }
            };
            tokens.insert(name.clone(), token);
        }
        tokens
    }

    /// Sends every request again, and fails with all differences from the recorded answers.
    pub async fn compare(&self, server: &Server, tokens: &Tokens) {
        let anonymous = described::client(&server.url(), Limits::default());
        let mut differences = Vec::new();
        for exchange in &self.exchanges {
            let client = match &exchange.caller {
                Some(caller) => anonymous.with_token(&tokens[caller]).unwrap(),
                None => anonymous.clone(),
            };
            for difference in exchange.differences(&client).await {
                if !self.intended_differences.iter().any(|start| difference.starts_with(*start)) {
                    differences.push(format!("{} {difference}", exchange.path));
                }
            }
        }
        assert!(differences.is_empty(), "answers have changed:\n{}", differences.join("\n"));
    }

    /// Books a room of the spare hotel, and returns the booking's id.
    pub async fn book(&self, server: &Server) -> String {
        let room_type = RoomType {
            id: self.hotel.room_type.clone(),
            rate_plan: self.hotel.rate_plan.clone(),
            rooms: 20,
        };
        let hotel = Hotel {
            id: self.hotel.id.clone(),
            room_types: vec![room_type],
            first: self.hotel.first_night,
            nights: 2,
        };
        hotel.book(&server.client("partner", "spare", Limits::default()), "new", 0).await
    }
}

impl Exchange {
    async fn differences(&self, client: &Client) -> Vec<String> {
        let mut request = match &self.body {
            Some(body) => Request::post(&self.path).json(body),
            None => Request::get(&self.path),
        };
        if let Some(key) = &self.key {
            request = request.key(key);
        }
        let reply = client.settle(&request).await.unwrap().reply;
        if reply.status != self.status {
            return vec![format!("status {} became {}", self.status, reply.refusal())];
        }
        if self.key.is_some() && reply.header("idempotent-replayed") != Some("true") {
            return vec!["was executed again".to_owned()];
        }
        lost("", &self.answer, &reply.json::<Value>().unwrap_or_default())
    }
}
