//! What guests and hotels send.

use std::fmt::Write as _;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use super::opening::{PARTNERS, partner};
use crate::dice::{Dice, IS_TRAINING};
use crate::figures::Scale;
use crate::figures::targets::node::Node;
use crate::figures::targets::{get, post, text_field};
use crate::http_load::{Maker, text_of};
use crate::market::Market;

const GUESTS: usize = 200_000;
const TTL_S: u32 = 60;
pub const GZIP: &str = "accept-encoding: gzip\r\n";

/// Requests of each kind among a thousand.
#[derive(Debug, Clone, Copy)]
pub struct Mix {
    searches: u32,
    offers: u32,
    holds: u32,
    bookings: u32,
    rates: u32,
}

pub fn mix() -> Mix {
    if *IS_TRAINING {
        Mix { searches: 450, offers: 250, holds: 180, bookings: 90, rates: 30 }
    } else {
        Mix { searches: 700, offers: 200, holds: 75, bookings: 15, rates: 10 }
    }
}

impl Mix {
    /// The shares of reads, of guests' writes and of hotels' writes.
    pub fn shares(self) -> [f64; 3] {
        [self.searches + self.offers, self.holds + self.bookings, self.rates]
            .map(|it| f64::from(it) / 1e3)
    }
}

impl std::fmt::Display for Mix {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { searches, offers, holds, bookings, rates } = self;
        write!(
            f,
            "Of 1,000, {searches} are searches, {offers} a hotel's offers, {holds} holds of {TTL_S} s, {bookings} bookings of \
             those, and {rates} a week of a hotel's prices."
        )
    }
}

/// Whether a status says that the rooms are gone, or that a restriction bars the stay.
pub const fn is_refusal(status: u16) -> bool {
    matches!(status, 409 | 422)
}

pub struct Demand {
    pub market: Arc<Market>,
    guests: Arc<[String]>,
    partners: Vec<String>,
    /// The last bulk line of any partner. Relaxed: the numbers only need to rise.
    seq: Arc<AtomicU64>,
}

impl Demand {
    pub fn new(node: &Node, market: &Arc<Market>, scale: Scale) -> anyhow::Result<Self> {
        let partners = (0..PARTNERS).map(|it| partner(node, it)).collect::<Result<_, _>>()?;
        let guests = node.guests(scale.of(GUESTS))?;
        Ok(Self { market: Arc::clone(market), guests, partners, seq: Arc::default() })
    }

    /// Anonymous searches and offers.
    pub fn reader(&self, mut dice: Dice) -> Maker {
        let (market, mix) = (Arc::clone(&self.market), mix());
        Box::new(move |out, _| {
            let trip = market.trip(&mut dice);
            let path = if dice.below(mix.searches + mix.offers) < mix.searches {
                market.search(trip)
            } else {
                trip.offers(&market.hotels[trip.hotel].id)
            };
            out.extend(get(&path, GZIP).as_bytes());
        })
    }

    /// Holds of one guest after the other, some of whom then book.
    pub fn buyer(&self, mut dice: Dice) -> Maker {
        let (market, guests, mix) = (Arc::clone(&self.market), Arc::clone(&self.guests), mix());
        let mut guest = 0;
        Box::new(move |out, reply| {
            let reply = (dice.below(mix.holds) < mix.bookings).then(|| text_of(reply));
            let made = reply.as_deref().and_then(|reply| text_field(reply, "id"));
            let (path, body) = if let Some(hold) = made.filter(|id| id.starts_with("hold_")) {
                let body = format!(
                    r#"{{"hold_id":"{hold}","guest":{{"name":"Somchai Jaidee","email":"guest-{guest}@example.com"}},"payment":{{"method":"mock","token":"tok_ok"}}}}"#
                );
                ("/v1/bookings", body)
            } else {
                guest = dice.below(guests.len() as u32) as usize;
                ("/v1/holds", hold(&market, &mut dice))
            };
            let (token, key) = (&guests[guest], dice.wide());
            let headers =
                format!("{GZIP}authorization: Bearer {token}\r\nidempotency-key: {key:x}\r\n");
            out.extend(post(path, &headers, &body).as_bytes());
        })
    }

    /// A stream for each partner, which changes all prices of a hotel for a week by up to a fifth.
    pub fn hoteliers(&self, dice: &mut Dice) -> Vec<Maker> {
        let hotelier = |(number, token): (usize, &String)| {
            let (market, seq, mut dice) =
                (Arc::clone(&self.market), Arc::clone(&self.seq), Dice::new(dice.next()));
            let own = Vec::from_iter(
                (0..market.hotels.len())
                    .filter(|at| market.hotels[*at].number % PARTNERS == number),
            );
            let headers = format!("{GZIP}authorization: Bearer {token}\r\n");
            Box::new(move |out: &mut Vec<u8>, _: &[u8]| {
                let hotel = &market.hotels[own[dice.below(own.len() as u32) as usize]];
                let from = market.trip(&mut dice).check_in;
                let (to, percent) = (from.plus(6), i64::from(80 + dice.below(41)));
                let mut lines = String::new();
                for room in &hotel.rooms {
                    for plan in &room.plans {
                        // Writing to a string cannot fail.
                        let _ = writeln!(
                            lines,
                            r#"{{"seq":{},"room_type":"{}","rate_plan":"{}","from":"{from}","to":"{to}","price":{}}}"#,
                            seq.fetch_add(1, Ordering::Relaxed) + 1,
                            room.id,
                            plan.id,
                            plan.price * percent / 100,
                        );
                    }
                }
                let request = post("/v1/ari?source=prices", &headers, &lines);
                out.extend(request.replacen("/json", "/x-ndjson", 1).as_bytes());
            }) as Maker
        };
        self.partners.iter().enumerate().map(hotelier).collect()
    }
}

fn hold(market: &Market, dice: &mut Dice) -> String {
    let (trip, room, plan) = market.choice(dice);
    let hotel = &market.hotels[trip.hotel];
    let room = &hotel.rooms[room];
    format!(
        r#"{{"hotel_id":"{}","check_in":"{}","check_out":"{}","ttl_s":{TTL_S},"lines":[{{"room_type_id":"{}","rate_plan_id":"{}","quantity":1,"adults":{}}}]}}"#,
        hotel.id,
        trip.check_in,
        trip.check_out(),
        room.id,
        room.plans[plan].id,
        trip.adults,
    )
}
