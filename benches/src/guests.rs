//! What the clients of the HTTP benchmarks send: holds, releases, bookings and searches, by one guest
//! after the other.

use std::fmt::Write as _;
use std::io::Write as _;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread::available_parallelism;
use std::time::Duration;

use holdfast_engine::command::Hold;
use holdfast_engine::ids::{HotelId, HotelIx, RatePlanId, RatePlanIx, RoomTypeId, RoomTypeIx};

use crate::dice::Dice;
use crate::http_load::Maker;
use crate::tokens::Tokens;
use crate::world::{CITY, Requests, World};

/// Holds per guest; below the limit of ten.
pub const HOLDS_OF_A_GUEST: usize = 8;
/// The rate of holds for which tokens are signed before a load.
const HOLDS_PER_S_PREPARED: usize = 100_000;
/// More rooms in one line than any room type here has.
const TOO_MANY_ROOMS: u16 = 1_000;
/// Nights from which hot holds choose their stays.
const WEEK: u16 = 7;

/// What a guest does with each hold.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Then {
    Keep,
    Release,
    Book,
}

/// What a guest holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum What {
    /// Any room type on any nights.
    Any,
    /// One room type in one week: all requests meet in the same cells.
    Hot,
    /// More rooms than there are.
    TooMuch,
}

/// Where the guests are, and who they are.
#[derive(Clone)]
pub struct Place {
    pub world: World,
    pub guest: Guest,
    pub address: SocketAddr,
}

/// Who comes after a guest.
#[derive(Clone)]
pub enum Guest {
    /// One whom the server has not seen yet.
    New(Arc<Tokens>),
    /// Always this token; for a server that does not read it.
    Same(String),
}

impl Place {
    /// Signs the tokens for a load of this length.
    pub fn prepare(&self, time: Duration) {
        if let Guest::New(tokens) = &self.guest {
            tokens.prepare(guests_within(time));
        }
    }

    /// The token of the next guest.
    pub fn token(&self) -> String {
        match &self.guest {
            Guest::New(tokens) => tokens.take(),
            Guest::Same(token) => token.clone(),
        }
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
    guests(place, What::Any, Then::Keep)
}

/// Holds, and what comes after each.
pub fn guests(place: &Place, what: What, then: Then) -> Maker {
    let mut guests = Guests::new(place);
    let mut held = false;
    Box::new(move |out, reply| {
        held = !held;
        if then == Then::Keep || held {
            guests.hold(out, what);
            return;
        }
        let hold = hold_in(reply);
        match then {
            Then::Book => guests.book(out, hold),
            Then::Release | Then::Keep => guests.release(out, hold),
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
            token: place.token(),
            body: String::new(),
        }
    }

    fn hold(&mut self, out: &mut Vec<u8>, what: What) {
        if self.held.is_multiple_of(HOLDS_OF_A_GUEST) {
            self.token = self.place.token();
        }
        self.held += 1;
        let mut hold = self.requests.draw();
        match what {
            What::Any => {}
            What::Hot => self.heat(&mut hold),
            What::TooMuch => hold.lines[0].quantity = TOO_MANY_ROOMS,
        }
        self.body.clear();
        write_body(&mut self.body, &hold);
        self.send(out, "POST /v1/holds");
    }

    fn heat(&mut self, hold: &mut Hold) {
        let nights = hold.stay.check_out.0 - hold.stay.check_in.0;
        let latest = u32::from(WEEK.saturating_sub(nights)) + 1;
        let from = u16::try_from(self.dice.below(latest)).unwrap_or(0);
        hold.stay.check_in = self.place.world.first.plus(2 + from);
        hold.stay.check_out = hold.stay.check_in.plus(nights);
        hold.hotel = HotelIx(0);
        (hold.lines[0].room_type, hold.lines[0].rate_plan) = (RoomTypeIx(0), RatePlanIx(0));
    }

    fn release(&mut self, out: &mut Vec<u8>, hold: &str) {
        self.body.clear();
        self.send(out, &format!("DELETE /v1/holds/{hold}"));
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

/// Searches of one province, each for another stay.
#[derive(Debug, Clone, Copy)]
pub struct Searches {
    pub world: World,
    pub province: u8,
    /// The maximum age of a reply.
    pub age_max_ms: Option<u64>,
}

impl Searches {
    pub fn of_city(world: World) -> Self {
        Self { world, province: CITY, age_max_ms: None }
    }

    /// One generator per connection.
    pub fn makers(self, address: SocketAddr, connections: usize) -> Vec<Maker> {
        (0..connections).map(|nth| self.maker(address, nth)).collect()
    }

    pub fn maker(self, address: SocketAddr, nth: usize) -> Maker {
        let Self { world, province, age_max_ms } = self;
        let age = age_max_ms.map_or(String::new(), |ms| format!("max-engine-age: {ms}\r\n"));
        let mut requests = Requests::new(world, 3_000 + nth as u64, 1);
        Box::new(move |out, _| {
            let stay = requests.draw().stay;
            // Writing to memory cannot fail.
            let _ = write!(
                out,
                "GET /v1/search?destination=prv_{province}&check_in={}&check_out={}&rooms=1&adults=2&limit=20 \
                 HTTP/1.1\r\nhost: {address}\r\n{age}\r\n",
                stay.check_in, stay.check_out,
            );
        })
    }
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
