//! The figures that the project aims at, and the table of them that ends a run.
//!
//! A missed aim is printed like one that is met, and does not fail the run.

use std::sync::{Mutex, MutexGuard, PoisonError};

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

pub const SINGLE_REDIS: Aim = Aim("single holds ÷ the faster of Redis and Valkey", AtLeast(1.5));
pub const SINGLE_CPU: Aim = Aim("processor time of a single hold ÷ bare handler", AtMost(2.5));
pub const SINGLE_BY_WRK: Aim = Aim("single holds ÷ bare handler, by wrk", AtLeast(0.45));
pub const TAIL: Aim = Aim("p99 at half of the peak ÷ bare handler's", AtMost(2.5));
pub const BATCH_RELEASED: Aim = Aim("holds in batches ÷ single holds of e0886f9d", AtLeast(5.0));
pub const BATCH_REDIS: Aim = Aim("holds in batches ÷ pipelined Redis or Valkey", AtLeast(2.0));
pub const BATCH_POSTGRES: Aim = Aim("holds in batches ÷ pipelined PostgreSQL", AtLeast(10.0));
pub const BATCH_BOOKINGS: Aim = Aim("bookings in batches ÷ Redis's hold and confirm", AtLeast(2.0));
pub const AVAILABILITY: Aim = Aim("250 hotels in one request ÷ in 250 requests", AtLeast(20.0));
pub const AVAILABILITY_OFFERS: Aim = Aim("the same ÷ 250 requests for offers", AtLeast(20.0));
pub const FLASH_COMMANDS: Aim = Aim("flash sale: commands in the log", AtMost(150.0));
pub const FLASH_REFUSALS: Aim = Aim("flash sale: refusals ÷ bare handler", AtLeast(0.7));
pub const LASTING_503: Aim = Aim("lasting peak: replies with 503", AtMost(0.0));
pub const LASTING_RATE: Aim = Aim("lasting peak: last ten minutes ÷ first ten", AtLeast(0.9));
pub const LASTING_GIB: Aim = Aim("lasting peak: highest resident memory, GiB", AtMost(8.0));

pub const TRACED: Aim = Aim("time per hold with 1 % traced ÷ with none", AtMost(1.02));
pub const HOT: Aim = Aim("holds of one room type and week ÷ of any", AtLeast(0.9));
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

static ROWS: Mutex<Vec<String>> = Mutex::new(Vec::new());

impl Aim {
    /// Keeps the value for [`print()`].
    pub fn measured(self, value: f64) {
        self.compared(&[value]);
    }

    /// The same with a value for each build.
    pub fn compared(self, values: &[f64]) {
        rows().push(self.row(values));
    }

    pub fn skipped(self, reason: &str) {
        rows().push(format!("{:<46} {:>10}  {} {reason}", self.0, "skipped", self.bound()));
    }

    pub fn is_met(self, value: f64) -> bool {
        match self.1 {
            AtLeast(bound) => value >= bound,
            AtMost(bound) => value <= bound,
        }
    }

    fn bound(self) -> String {
        match self.1 {
            AtLeast(bound) => format!("≥ {:<9}", big(bound)),
            AtMost(bound) => format!("≤ {:<9}", big(bound)),
        }
    }

    fn row(self, values: &[f64]) -> String {
        let mut row = format!("{:<46}", self.0);
        for (nth, value) in values.iter().enumerate() {
            let verdict = if self.is_met(*value) { "met" } else { "missed" };
            row += &match nth {
                0 => format!(" {:>10}  {} {verdict:<6}", big(*value), self.bound()),
                _ => format!(" | {:>8} {verdict:<6}", big(*value)),
            };
        }
        row.trim_end().to_owned()
    }
}

fn rows() -> MutexGuard<'static, Vec<String>> {
    ROWS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Adds a row without a bound, with a value for each build; none without values.
pub fn remark(name: &str, values: &[f64]) {
    if let [first, others @ ..] = values {
        let others = others.iter().map(|value| format!("{:21}| {:>8}", "", big(*value)));
        rows().push(format!("{name:<46} {:>10}{}", big(*first), String::from_iter(others)));
    }
}

/// Puts a line above the rows that follow, unless the table has it already.
pub fn heading(text: String) {
    let mut rows = rows();
    if !rows.contains(&text) {
        rows.push(text);
    }
}

/// Prints those that this run has measured.
pub fn print() {
    let rows = rows();
    if !rows.is_empty() {
        println!(
            "\n== aims  [medians of the rounds above; docs/reference/performance.md explains them]"
        );
    }
    for row in &*rows {
        println!("   {row}");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_aim_is_met_only_by_a_number_on_the_right_side_of_its_bound() {
        for (aim, value, verdict) in [
            (SINGLE_BY_WRK, 0.45, "met"),
            (SINGLE_BY_WRK, 0.449, "missed"),
            (TAIL, 2.5, "met"),
            (TAIL, 2.51, "missed"),
            (TAIL, f64::NAN, "missed"),
        ] {
            assert!(aim.row(&[value]).ends_with(verdict), "{}", aim.row(&[value]));
        }
        let both = TAIL.row(&[2.0, 3.0]);
        let words: Vec<&str> = both.split_whitespace().collect();
        assert!(words.ends_with(&["2.00", "≤", "2.50", "met", "|", "3.00", "missed"]), "{both}");
    }
}
