//! What the clients of the HTTP benchmarks send: holds and bookings, by one guest after the other.

use std::fmt::Write as _;
use std::io::Write as _;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread::available_parallelism;
use std::time::Duration;

use holdfast_engine::command::Hold;
use holdfast_engine::ids::{HotelId, RatePlanId, RoomTypeId};

use crate::dice::Dice;
use crate::http_load::Maker;
use crate::tokens::Tokens;
use crate::world::{Requests, World};

/// Holds per guest; below the limit of ten.
const HOLDS_OF_A_GUEST: usize = 8;
/// The rate of holds for which tokens are signed before a load.
const HOLDS_PER_S_PREPARED: usize = 100_000;

/// What a guest does with each hold.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Then {
    Keep,
    Book,
}

/// Where the guests are, and who they are.
#[derive(Clone)]
pub struct Place {
    pub world: World,
    pub tokens: Arc<Tokens>,
    pub address: SocketAddr,
}

impl Place {
    /// Signs the tokens for a load of this length.
    pub fn prepare(&self, time: Duration) {
        self.tokens.prepare(guests_within(time));
    }
}

/// How many guests a load of this length is expected to need at most. Faster machines mostly have
/// more cores.
pub fn guests_within(time: Duration) -> usize {
    let pairs = available_parallelism().map_or(1, |cores| cores.get().div_ceil(2).min(4));
    time.as_secs().max(1) as usize * pairs * HOLDS_PER_S_PREPARED / HOLDS_OF_A_GUEST
}

/// One connection's guests, one after the other.
struct Guests {
    place: Place,
    host: String,
    requests: Requests,
    dice: Dice,
    held: usize,
    token: String,
    body: String,
}

/// Holds by one guest after the other, each kept until it expires.
pub fn holder(place: &Place) -> Maker {
    guests(place, Then::Keep)
}

/// Holds, and what comes after each.
pub fn guests(place: &Place, then: Then) -> Maker {
    let mut guests = Guests::new(place);
    let mut held = false;
    Box::new(move |out, reply| {
        held = !held;
        if then == Then::Keep || held {
            guests.hold(out);
        } else {
            guests.book(out, hold_in(reply));
        }
    })
}

impl Guests {
    fn new(place: &Place) -> Self {
        static SEED: AtomicU64 = AtomicU64::new(1_000);
        // Relaxed: only needs to be unique.
        let seed = SEED.fetch_add(1, Ordering::Relaxed);
        Self {
            place: place.clone(),
            host: place.address.to_string(),
            requests: Requests::new(place.world, seed, 1),
            dice: Dice::new(!seed),
            // Connections change their guests at different moments.
            held: seed as usize % HOLDS_OF_A_GUEST,
            token: place.tokens.take(),
            body: String::new(),
        }
    }

    fn hold(&mut self, out: &mut Vec<u8>) {
        if self.held.is_multiple_of(HOLDS_OF_A_GUEST) {
            self.token = self.place.tokens.take();
        }
        self.held += 1;
        let hold = self.requests.draw();
        self.body.clear();
        write_body(&mut self.body, &hold);
        self.send(out, "POST /v1/holds");
    }

    fn book(&mut self, out: &mut Vec<u8>, hold: &str) {
        self.body.clear();
        // Writing to a string cannot fail.
        let _ = write!(
            self.body,
            r#"{{"hold_id":"{hold}","guest":{{"name":"Somchai Jaidee","email":"somchai@example.com"}},"payment":{{"method":"mock","token":"tok_ok"}}}}"#,
        );
        self.send(out, "POST /v1/bookings");
    }

    fn send(&mut self, out: &mut Vec<u8>, call: &str) {
        let Self { token, body, dice, host, .. } = self;
        // Writing to memory cannot fail.
        let _ = write!(
            out,
            "{call} HTTP/1.1\r\nhost: {host}\r\ncontent-type: application/json\r\n\
             authorization: Bearer {token}\r\nidempotency-key: {:032x}\r\n\
             content-length: {}\r\n\r\n{body}",
            dice.wide(),
            body.len(),
        );
    }
}

/// The id of the hold in a reply; an empty one is refused by the server.
fn hold_in(reply: &[u8]) -> &str {
    let text = std::str::from_utf8(reply).unwrap_or_default();
    let id = text.split_once(r#""id":""#).and_then(|(_, rest)| rest.split_once('"'));
    id.map_or("", |(id, _)| id)
}

/// The body of a request to hold.
pub fn write_body(out: &mut String, hold: &Hold) {
    let line = &hold.lines[0];
    // Writing to a string cannot fail.
    let _ = write!(
        out,
        r#"{{"hotel_id":"{}","check_in":"{}","check_out":"{}","lines":[{{"room_type_id":"{}","rate_plan_id":"{}","quantity":{},"adults":2,"children_ages":[]}}]}}"#,
        HotelId(World::hotel_id(hold.hotel)),
        hold.stay.check_in,
        hold.stay.check_out,
        RoomTypeId(World::room_type_id(line.room_type)),
        RatePlanId(World::rate_plan_id(line.rate_plan)),
        line.quantity,
    );
}
