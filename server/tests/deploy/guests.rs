//! Guests who search, hold, book and cancel, and never repeat a request.

use std::sync::Arc;
use std::time::Duration;

use holdfast_client::{Client, Reply, Request};
use holdfast_marketplace::{clock, random};
use holdfast_testkit::hotel::Hotel;
use http::HeaderName;
use serde_json::json;
use tokio::sync::watch;
use tokio::task::JoinSet;

#[derive(Debug, Default, Clone)]
pub struct Seen {
    pub answers: usize,
    /// What went wrong, and after how long.
    pub failures: Vec<(String, Duration)>,
    is_over: bool,
}

pub struct Guests {
    /// The pause between two visits of a guest, which is none at first.
    pub rest: Duration,
    tasks: JoinSet<()>,
    seen: watch::Sender<Seen>,
    hotel: Arc<Hotel>,
}

struct Guest {
    client: Client,
    seen: watch::Sender<Seen>,
    hotel: Arc<Hotel>,
}

impl Guests {
    pub fn of(hotel: &Hotel) -> Self {
        let seen = watch::Sender::default();
        Self { rest: Duration::ZERO, tasks: JoinSet::new(), seen, hotel: Arc::new(hotel.clone()) }
    }

    pub fn book_through(&mut self, client: &Client) {
        let (guest, rest) = (self.guest(client), self.rest);
        self.tasks.spawn(async move {
            while !guest.seen.borrow().is_over {
                guest.visit().await;
                if !rest.is_zero() {
                    tokio::time::sleep(rest).await;
                }
            }
        });
    }

    /// Adds a partner who sends one price after the other.
    pub fn upload_through(&mut self, client: &Client) {
        let guest = self.guest(client);
        self.tasks.spawn(async move {
            let source = format!("/v1/ari?source=s{}", random::bits() % 1_000_000_000);
            for seq in (1..).take_while(|_| !guest.seen.borrow().is_over) {
                let line = price(&guest.hotel, seq);
                guest.send(Request::post(&source).bytes("application/x-ndjson", line)).await;
            }
        });
    }

    fn guest(&self, client: &Client) -> Guest {
        Guest { client: client.clone(), seen: self.seen.clone(), hotel: self.hotel.clone() }
    }

    /// Waits for `count` more answers.
    pub async fn some(&mut self, count: usize) {
        let mut seen = self.seen.subscribe();
        let goal = seen.borrow().answers + count;
        tokio::select! {
            _ = seen.wait_for(|seen| seen.answers >= goal) => {}
            ended = self.tasks.join_next() => panic!("a guest has left: {ended:?}"),
        }
    }

    /// Lets every guest finish its visit.
    pub async fn stop(self) -> Seen {
        self.seen.send_modify(|seen| seen.is_over = true);
        self.tasks.join_all().await;
        self.seen.borrow().clone()
    }
}

/// A line of the bulk stream, for a night that no guest asks for.
pub fn price(hotel: &Hotel, seq: usize) -> String {
    let (kind, night) = (&hotel.room_types[0], hotel.night(4));
    let line = json!({"seq": seq, "room_type": kind.id, "rate_plan": kind.rate_plan,
        "from": night, "to": night, "price": 100_000 + seq});
    format!("{line}\n")
}

impl Guest {
    async fn visit(&self) -> Option<Reply> {
        let (from, to) = (self.hotel.night(1), self.hotel.night(3));
        let search = format!("/v1/search?bbox=98,7,99,8&check_in={from}&check_out={to}&adults=2");
        let read = HeaderName::from_static("engine-read");
        self.send(Request::get(search).header(read, "linearizable")).await?;
        let post = |path| Request::post(path).key(random::bits().to_string());
        let hold = self.send(post("/v1/holds").json(&self.hotel.stay(1))).await?;
        let body = json!({"hold_id": hold.field("id"), "payment": {"method": "mock", "token": "tok_ok"},
            "guest": {"name": "Malee", "email": "malee@test.invalid"}});
        let booking = self.send(post("/v1/bookings").json(&body)).await?.field("id").unwrap();
        self.send(Request::delete(format!("/v1/bookings/{booking}"))).await
    }

    async fn send(&self, request: Request) -> Option<Reply> {
        let began = clock::instant();
        let reply = self.client.send(&request).await;
        // A stream has status 200 whatever happens to its lines.
        let has_error = |reply: &Reply| {
            let text = String::from_utf8_lossy(&reply.body);
            let is_whole = text.contains(r#""rejected":0,"complete":true"#);
            !reply.is_success() || (request.path().starts_with("/v1/ari") && !is_whole)
        };
        let reply = reply.and_then(|it| if has_error(&it) { Err(it.refusal()) } else { Ok(it) });
        self.seen.send_modify(|seen| {
            seen.answers += 1;
            if let Err(error) = &reply {
                let what = format!("{} {}: {error}", request.method(), request.path());
                seen.failures.push((what, clock::instant() - began));
            }
        });
        reply.ok()
    }
}
