//! The figures that the project aims at, and the table of them that ends a run.
//!
//! A missed aim is printed like one that is met, and does not fail the run.

use std::sync::{Mutex, PoisonError};

use self::Bound::{AtLeast, AtMost};
use crate::report::big;

/// A figure, and the value that it should reach.
#[derive(Debug, Clone, Copy)]
pub struct Aim(&'static str, Bound);

#[derive(Debug, Clone, Copy)]
enum Bound {
    AtLeast(f64),
    AtMost(f64),
}

pub const HOLD: Aim = Aim("hold over HTTP ÷ empty handler", AtLeast(0.55));
pub const HOLD_BY_WRK: Aim = Aim("the same with wrk as the client", AtLeast(0.55));
pub const HOLD_CPU: Aim = Aim("server's processor time per hold, µs", AtMost(25.0));
pub const TRACED: Aim = Aim("time per hold with 1 % traced ÷ with none", AtMost(1.02));
pub const TAIL: Aim = Aim("p99 at half of the peak ÷ empty handler's", AtMost(2.5));
pub const HOT: Aim = Aim("holds of one room type and week ÷ of any", AtLeast(0.9));
pub const REFUSED: Aim = Aim("refused hold ÷ empty handler", AtLeast(0.75));
pub const BOOKED: Aim = Aim("hold and book, per request ÷ empty handler", AtLeast(0.5));
pub const SAGA: Aim = Aim("hold, book and capture ÷ authorise only", AtLeast(0.8));
pub const SAGA_FLOOR: Aim = Aim("the same, per request ÷ empty handler", AtLeast(0.4));
pub const CITY: Aim = Aim("search of 500 hotels, own time, µs", AtMost(70.0));
pub const TOWN: Aim = Aim("search of 100 hotels, own time, µs", AtMost(25.0));
pub const SEARCHES: Aim = Aim("searches of 500 hotels ÷ empty handler", AtLeast(0.5));
pub const THREE_NODES: Aim = Aim("three nodes on this machine ÷ one", AtLeast(0.5));
pub const AFTER_KILL: Aim = Aim("writes resume after the leader is killed, s", AtMost(0.3));
pub const AFTER_FREEZE: Aim = Aim("writes resume after the leader freezes, s", AtMost(0.7));
pub const AFTER_PARTITION: Aim = Aim("writes resume after the leader is cut off, s", AtMost(0.7));
pub const SIGN_INS: Aim = Aim("sign-ins per second and core", AtLeast(15.0));
pub const BESIDE_SIGN_INS: Aim = Aim("hold p99 beside 5 sign-ins/s ÷ without", AtMost(2.0));
pub const PHOTOS: Aim = Aim("photos of 12 megapixels per minute and core", AtLeast(15.0));
pub const PHOTOS_MB: Aim = Aim("memory of their worker, MB", AtMost(150.0));
pub const LISTENERS_MB: Aim = Aim("10,000 idle listeners, MB", AtMost(200.0));
pub const LISTENER_DELAY: Aim = Aim("from a hold to its listener, p99, ms", AtMost(20.0));
pub const LISTENERS_DELAY: Aim = Aim("the same with 10,000 listeners", AtMost(20.0));
pub const ARI_LINES: Aim = Aim("single-night lines/s in one stream", AtLeast(450e3));
pub const ARI_RANGES: Aim = Aim("room-nights/s as ranges of a year", AtLeast(30e6));
pub const ARI_CSV: Aim = Aim("CSV ÷ NDJSON", AtLeast(0.7));
pub const ARI_POSTGRES: [Aim; 2] =
    [Aim("lines ÷ PostgreSQL", AtLeast(4.0)), Aim("ranges ÷ PostgreSQL", AtLeast(250.0))];
pub const ARI_REDIS: [Aim; 2] =
    [Aim("lines ÷ Redis", AtLeast(1.4)), Aim("ranges ÷ Redis", AtLeast(90.0))];
pub const ARI_MEMORY: Aim = Aim("growth during a long upload, MiB", AtMost(64.0));
pub const BESIDE_UPLOAD: Aim = Aim("hold p99 beside an upload ÷ without", AtMost(3.0));
pub const MIRROR_CELLS: Aim = Aim("inventory changes/s into the mirror", AtLeast(100e3));
pub const MIRROR_BOOKINGS: Aim = Aim("bookings/s into the mirror", AtLeast(10e3));
pub const MIRROR_PEER_CELLS: Aim = Aim("inventory: mirror ÷ logical replication", AtLeast(3.0));
pub const MIRROR_PEER_BOOKINGS: Aim = Aim("bookings: mirror ÷ logical replication", AtLeast(3.0));
pub const MIRROR_LAG: Aim = Aim("mirror's lag at 2,000 bookings/s, p99, s", AtMost(1.0));
pub const MIRROR_BACKLOG: Aim = Aim("ten minutes of them caught up, s", AtMost(240.0));
pub const BESIDE_MIRROR: Aim = Aim("hold p99 with the mirror ÷ without", AtMost(1.5));
pub const RATE_BESIDE_MIRROR: Aim = Aim("holds/s with the mirror ÷ without", AtLeast(0.99));
pub const REDIS_ALWAYS: Aim = Aim("hold over HTTP ÷ Redis, fsync always", AtLeast(2.7));
pub const REDIS_EVERYSEC: Aim = Aim("hold over HTTP ÷ Redis, fsync everysec", AtLeast(2.2));
pub const POSTGRES: Aim = Aim("hold over HTTP ÷ PostgreSQL function", AtLeast(5.5));
pub const ONE_CALLER: Aim = Aim("one caller, p50 ÷ fdatasync", AtMost(1.6));
pub const DURABLE_64: Aim = Aim("durable holds/s in process, 64 callers", AtLeast(120e3));
pub const DURABLE_1024: Aim = Aim("durable holds/s in process, 1,024 callers", AtLeast(350e3));
pub const ENGINE_HOLDS: Aim = Aim("holds/s in the engine", AtLeast(1.2e6));
pub const ENGINE_BOOKINGS: Aim = Aim("holds confirmed per second in the engine", AtLeast(0.6e6));
pub const ARI: Aim = Aim("ARI cells/s in the engine", AtLeast(200e6));
pub const HOLD_BYTES: Aim = Aim("resident bytes of a live hold with its key", AtMost(600.0));
pub const BOOKING_BYTES: Aim = Aim("further bytes of a booking with its key", AtMost(900.0));
pub const BESIDE_OUTBOX: Aim = Aim("hold p99 with mail and webhooks ÷ without", AtMost(1.5));
pub const MAIL_LAG: Aim = Aim("mail's lag at 1,000 bookings/s, p99, s", AtMost(1.0));
pub const WEBHOOK_LAG: Aim = Aim("webhook's lag at 1,000 bookings/s, p99, s", AtMost(1.0));
pub const SEARCH_PAGE_P50: Aim = Aim("search page at 200/s, p50, ms", AtMost(3.0));
pub const SEARCH_PAGE_P99: Aim = Aim("search page at 200/s, p99, ms", AtMost(15.0));
pub const CALENDAR_PAGE: Aim = Aim("calendar page + nights, 20 room types, ms", AtMost(150.0));

static MEASURED: Mutex<Vec<(Aim, f64)>> = Mutex::new(Vec::new());

impl Aim {
    /// Keeps the value for [`print()`].
    pub fn measured(self, value: f64) {
        MEASURED.lock().unwrap_or_else(PoisonError::into_inner).push((self, value));
    }

    fn row(self, value: f64) -> String {
        let (sign, bound, is_met) = match self.1 {
            AtLeast(bound) => ('≥', bound, value >= bound),
            AtMost(bound) => ('≤', bound, value <= bound),
        };
        let verdict = if is_met { "met" } else { "missed" };
        format!("{:<46} {:>10}  {sign} {:<9} {verdict}", self.0, big(value), big(bound))
    }
}

/// Prints those that this run has measured.
pub fn print() {
    let measured = MEASURED.lock().unwrap_or_else(PoisonError::into_inner);
    if !measured.is_empty() {
        println!(
            "\n== aims  [medians of the rounds above; docs/reference/performance.md explains them]"
        );
    }
    for (aim, value) in &*measured {
        println!("   {}", aim.row(*value));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_aim_is_met_only_by_a_number_on_the_right_side_of_its_bound() {
        for (aim, value, verdict) in [
            (HOLD, 0.55, "met"),
            (HOLD, 0.549, "missed"),
            (TAIL, 2.5, "met"),
            (TAIL, 2.51, "missed"),
            (TAIL, f64::NAN, "missed"),
        ] {
            assert!(aim.row(value).ends_with(verdict), "{}", aim.row(value));
        }
    }
}
