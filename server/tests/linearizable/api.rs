//! One client at the endpoints: it sends requests over HTTP, abandons some, and repeats others with
//! their key.
//!
//! Owns the translation between the specification and the API, and some deliberate faults.

use std::collections::HashSet;
use std::sync::Mutex;
use std::sync::atomic::{AtomicI32, AtomicU8, AtomicU64, AtomicUsize, Ordering::SeqCst};
use std::time::Duration;

use holdfast_server::client::{Client, Error, Reply, Request};
use http::HeaderName;
use jiff::civil::Date;
use serde_json::{Value, json};

use super::history::{Asker, History};
use super::hotel::Hotel;
use super::spec::{CELLS, Number, Op, Ret};

/// How long a client without an answer waits before it asks the next node.
const AGAIN_AFTER: Duration = Duration::from_millis(10);

/// Whether the client adds a fault of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Honesty {
    Honest,
    /// Refuses because of holds that are still in flight, as an endpoint that trusts escrow would.
    RefusesOnEscrow,
    /// Remembers a refusal and repeats it.
    RefusesFromMemory,
    /// Takes a node's old state for the current one.
    ReadsWhatIsThere,
}

/// What happens to a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    Answered,
    /// The client disconnects after so many turns of the scheduler, and never learns the result.
    GivenUp(u8),
    /// The same, but the request is then repeated with its key.
    Repeated(u8),
}

/// The nights of one history at one room type.
pub struct Place<'a> {
    pub hotel: &'a Hotel,
    pub kind: usize,
    pub first: usize,
    pub given: i32,
}

/// What the clients of one history share.
pub struct SharedCaller<'a> {
    /// One per node. Each request starts at another node than the one before, and goes on to the
    /// next if that node does not answer.
    clients: Vec<Client>,
    asked: AtomicUsize,
    pub place: Place<'a>,
    pub history: &'a History,
    pub honesty: Honesty,
    holds: Mutex<Vec<(Number, String)>>,
    bookings: Mutex<Vec<(Number, String)>>,
    numbers: AtomicU8,
    under_way: [AtomicI32; CELLS],
    refused: Mutex<HashSet<(usize, usize)>>,
}

/// A new key, or a new name of a source.
fn unique(what: &str) -> String {
    static NEXT: AtomicU64 = AtomicU64::new(0);
    format!("{what}-{}", NEXT.fetch_add(1, SeqCst))
}

impl<'a> SharedCaller<'a> {
    pub fn new(
        clients: Vec<Client>,
        place: Place<'a>,
        history: &'a History,
        honesty: Honesty,
    ) -> Self {
        Self {
            clients,
            asked: AtomicUsize::new(0),
            place,
            history,
            honesty,
            holds: Mutex::default(),
            bookings: Mutex::default(),
            numbers: AtomicU8::new(0),
            under_way: Default::default(),
            refused: Mutex::default(),
        }
    }

    /// A hold that a client was told of, chosen by a random number.
    pub fn known_hold(&self, roll: usize) -> Option<(Number, String)> {
        let holds = self.holds.lock().unwrap();
        holds.get(roll % holds.len().max(1)).cloned()
    }

    pub fn known_booking(&self, roll: usize) -> Option<(Number, String)> {
        let bookings = self.bookings.lock().unwrap();
        bookings.get(roll % bookings.len().max(1)).cloned()
    }

    fn night(&self, cell: usize) -> Date {
        self.place.hotel.night(self.place.first + cell)
    }

    pub async fn hold(&self, asker: Asker, (from, to): (usize, usize), fate: Fate) -> Asker {
        let number = self.numbers.fetch_add(1, SeqCst);
        let op = Op::Hold { number, from, to, rooms: 1 };
        self.history.asks(asker, op.clone());
        if let Some(refusal) = self.dishonest((from, to)) {
            self.history.hears(asker, refusal);
            return asker;
        }
        let before: Vec<_> =
            (from..to).map(|cell| self.under_way[cell].fetch_add(1, SeqCst)).collect();
        let asker = if self.honesty == Honesty::RefusesOnEscrow
            && before.iter().any(|&under_way| under_way >= self.place.given)
        {
            let named = (from..to).zip(&before).filter(|at| *at.1 >= self.place.given);
            self.history.hears(asker, Ret::Short(named.map(|at| at.0).collect()));
            asker
        } else {
            self.ask_for_hold((asker, number), op, (from, to), fate).await
        };
        for cell in from..to {
            self.under_way[cell].fetch_sub(1, SeqCst);
        }
        asker
    }

    fn dishonest(&self, span: (usize, usize)) -> Option<Ret> {
        let remembers = self.honesty == Honesty::RefusesFromMemory
            && self.refused.lock().unwrap().contains(&span);
        remembers.then(|| Ret::Short((span.0..span.1).collect()))
    }

    async fn ask_for_hold(
        &self,
        (asker, number): (Asker, Number),
        op: Op,
        (from, to): (usize, usize),
        fate: Fate,
    ) -> Asker {
        let kind = &self.place.hotel.room_types[self.place.kind];
        let body = json!({
            "hotel_id": self.place.hotel.id,
            "check_in": self.night(from),
            "check_out": self.night(to),
            "lines": [{
                "room_type_id": kind.id, "rate_plan_id": kind.rate_plan,
                "quantity": 1, "adults": 2,
            }],
        });
        let request = Request::post("/v1/holds").key(unique("hold")).json(&body);
        let node = self.next_node();
        let mut first = None;
        if let Fate::GivenUp(turns) | Fate::Repeated(turns) = fate {
            first = self.answered_within(node, &request, turns).await;
            if first.is_none() && matches!(fate, Fate::GivenUp(_)) {
                return self.history.asker();
            }
        }
        // A refusal for lack of rooms is decided again each time, so an unanswered attempt may
        // succeed after a later one was refused. The history therefore gives the later attempt to
        // another client, and the first one stays in flight.
        let mut other = None;
        let again = || {
            let other = self.history.asker();
            self.history.asks(other, op.clone());
            other
        };
        if first.is_none() && matches!(fate, Fate::Repeated(_)) {
            other = Some(again());
        }
        // The repetition goes to another node.
        let mut attempts = usize::from(first.is_none() && fate != Fate::Answered);
        let reply = loop {
            if let Some(reply) = first {
                break reply;
            }
            match self.attempt(node + attempts, &request).await {
                Attempt::Answered(reply) => first = Some(reply),
                Attempt::Undone => {}
                Attempt::Unknown => _ = other.get_or_insert_with(again),
            }
            attempts += 1;
        };
        match other {
            None => self.hears_of_hold((asker, number), (from, to), &reply),
            Some(other) if reply.status == 201 => {
                self.history.withdraws(other);
                self.hears_of_hold((asker, number), (from, to), &reply);
            }
            Some(other) => {
                self.hears_of_hold((other, number), (from, to), &reply);
                return self.history.asker();
            }
        }
        asker
    }

    fn hears_of_hold(&self, (asker, number): (Asker, Number), span: (usize, usize), reply: &Reply) {
        if reply.status == 201 {
            self.holds.lock().unwrap().push((number, reply.field("id").unwrap()));
            self.history.hears(asker, Ret::Done);
            return;
        }
        assert_eq!((reply.status, reply.code().as_str()), (409, "inventory.insufficient"));
        self.refused.lock().unwrap().insert(span);
        self.history.hears(asker, Ret::Short(self.short_cells(reply)));
    }

    fn short_cells(&self, reply: &Reply) -> Vec<usize> {
        let body: Value = reply.json().unwrap();
        let nights = body["blockers"].as_array().unwrap();
        let cell = |blocker: &Value| {
            let night: Date = blocker["night"].as_str().unwrap().parse().unwrap();
            (0..CELLS).find(|&cell| self.night(cell) == night).unwrap()
        };
        nights.iter().map(cell).collect()
    }

    pub async fn release(&self, asker: Asker, hold: (Number, String), fate: Fate) -> Asker {
        self.history.asks(asker, Op::Release(hold.0));
        let request = Request::delete(format!("/v1/holds/{}", hold.1));
        let Some(reply) = self.send(request, fate).await else {
            return self.history.asker();
        };
        self.history.hears(asker, told(&reply));
        asker
    }

    pub async fn confirm(&self, asker: Asker, hold: (Number, String), fate: Fate) -> Asker {
        self.history.asks(asker, Op::Confirm(hold.0));
        let body = json!({
            "hold_id": hold.1,
            "guest": {"name": "Somchai", "email": "somchai@example.com"},
            "payment": {"method": "mock", "token": "tok_ok"},
        });
        let request = Request::post("/v1/bookings").key(unique("book")).json(&body);
        let Some(reply) = self.send(request, fate).await else {
            return self.history.asker();
        };
        if reply.status == 201 {
            self.bookings.lock().unwrap().push((hold.0, reply.field("id").unwrap()));
        }
        self.history.hears(asker, told(&reply));
        asker
    }

    pub async fn cancel(&self, asker: Asker, booking: (Number, String), fate: Fate) -> Asker {
        self.history.asks(asker, Op::Cancel(booking.0));
        let request = Request::delete(format!("/v1/bookings/{}", booking.1));
        let Some(reply) = self.send(request, fate).await else {
            return self.history.asker();
        };
        self.history.hears(asker, told(&reply));
        asker
    }

    pub async fn allot(&self, asker: Asker, cell: usize, rooms: i32) -> Asker {
        self.history.asks(asker, Op::Allot { cell, rooms });
        let kind = &self.place.hotel.room_types[self.place.kind];
        let line = json!({
            "seq": 1, "room_type": kind.id, "from": self.night(cell), "to": self.night(cell),
            "allotment": rooms,
        });
        let request = Request::post(format!("/v1/ari?source={}", unique("source")))
            .bytes("application/x-ndjson", format!("{line}\n"));
        // Sent only once, because a repeated line gets another result.
        let Ok(reply) = self.client(self.next_node()).send(&request).await else {
            return self.history.asker();
        };
        let text = String::from_utf8_lossy(&reply.body).into_owned();
        if reply.status >= 500 || text.contains("engine.") {
            return self.history.asker();
        }
        assert!(text.contains("\"applied\"") || text.contains("\"unchanged\""), "{text}");
        self.history.hears(asker, Ret::Done);
        asker
    }

    pub async fn look(&self, asker: Asker, cell: usize) -> Asker {
        self.history.asks(asker, Op::Look(cell));
        let (hotel, night) = (self.place.hotel, self.night(cell));
        let path = format!("/v1/hotels/{}/inventory?from={night}&to={night}", hotel.id);
        let request = Request::get(path);
        let fresh = (HeaderName::from_static("engine-read"), "linearizable");
        let stale = self.honesty == Honesty::ReadsWhatIsThere;
        let request = if stale { request } else { request.header(fresh.0, fresh.1) };
        let page: Value = self.answer(self.next_node(), &request).await.ok().unwrap();
        let kind = &hotel.room_types[self.place.kind].id;
        let found = page["items"].as_array().unwrap().iter();
        let cell = found.clone().find(|cell| cell["room_type_id"] == **kind).unwrap();
        let left = cell["available"].as_i64().unwrap();
        self.history.hears(asker, Ret::Left(i32::try_from(left).unwrap()));
        asker
    }

    /// The node to which the next request goes first.
    fn next_node(&self) -> usize {
        self.asked.fetch_add(1, SeqCst)
    }

    fn client(&self, node: usize) -> &Client {
        &self.clients[node % self.clients.len()]
    }

    /// The answer, or `None` if the request was abandoned. The request names no position that the
    /// client has seen, so a lagging node must notice by itself.
    async fn send(&self, request: Request, fate: Fate) -> Option<Reply> {
        let node = self.next_node();
        match fate {
            Fate::Answered => Some(self.answer(node, &request).await),
            Fate::GivenUp(turns) => self.answered_within(node, &request, turns).await,
            Fate::Repeated(turns) => match self.answered_within(node, &request, turns).await {
                Some(reply) => Some(reply),
                // The repetition goes to another node.
                None => Some(self.answer(node + 1, &request).await),
            },
        }
    }

    /// Disconnects after so many turns of the scheduler.
    async fn answered_within(&self, node: usize, request: &Request, turns: u8) -> Option<Reply> {
        let patience = async {
            for _ in 0..u32::from(turns) * 4 {
                tokio::task::yield_now().await;
            }
        };
        tokio::select! {
            biased;
            attempt = self.attempt(node, request) => match attempt {
                Attempt::Answered(reply) => Some(reply),
                Attempt::Undone | Attempt::Unknown => None,
            },
            () = patience => None,
        }
    }

    /// Sends a request until it is answered, to one node after the other.
    async fn answer(&self, node: usize, request: &Request) -> Reply {
        for attempts in 0.. {
            if let Attempt::Answered(reply) = self.attempt(node + attempts, request).await {
                return reply;
            }
        }
        unreachable!("it asks for ever")
    }

    /// Sends a request once. There is no answer while an earlier attempt runs, or if the node does
    /// not know the outcome.
    async fn attempt(&self, node: usize, request: &Request) -> Attempt {
        let attempt = match self.client(node).send(request).await {
            Ok(reply) if reply.code() == "idempotency.in_progress" => Attempt::Undone,
            Ok(reply) if reply.status == 503 && reply.code() != "engine.outcome_unknown" => {
                Attempt::Undone
            }
            Ok(reply) if reply.status >= 500 => Attempt::Unknown,
            Ok(reply) => return Attempt::Answered(reply),
            Err(Error::Connect { .. }) => Attempt::Undone,
            Err(_) => Attempt::Unknown,
        };
        // A single node will answer soon; of several, give the next one some time.
        if self.clients.len() > 1 {
            tokio::time::sleep(AGAIN_AFTER).await;
        } else {
            tokio::task::yield_now().await;
        }
        attempt
    }
}

/// The result of one attempt.
enum Attempt {
    Answered(Reply),
    /// It had no effect, and will have none.
    Undone,
    /// It may have taken effect, or may still do so.
    Unknown,
}

fn told(reply: &Reply) -> Ret {
    match (reply.status, reply.code().as_str()) {
        (200..=299, _) => Ret::Done,
        (409, "hold.released") => Ret::Released,
        (409, "hold.already_confirmed") => Ret::AlreadyConfirmed,
        (409, "hold.confirming") => Ret::Confirming,
        _ => panic!("{}", reply.refusal()),
    }
}
