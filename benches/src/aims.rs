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

pub const MARKETPLACE: Aim = Aim("marketplace ÷ PostgreSQL", AtLeast(10.0));
pub const MARKETPLACE_CACHED: Aim = Aim("marketplace ÷ PostgreSQL with a cache", AtLeast(3.0));
pub const STALE: Aim = Aim("marketplace: pages with an offer that was gone", AtMost(0.0));
pub const SEARCH: Aim = Aim("searches ÷ PostgreSQL's bare query", AtLeast(12.0));
pub const SEARCH_GZIP: Aim = Aim("the same with gzip", AtLeast(10.0));
pub const SINGLE: Aim = Aim("single holds ÷ the faster of Redis and Valkey", AtLeast(1.05));
pub const TAIL: Aim = Aim("p99 of holds ÷ the lower of theirs", AtMost(1.5));
pub const BATCH_HOLDS: Aim = Aim("holds in batches ÷ pipelined Redis or Valkey", AtLeast(2.5));
pub const BATCH_BOOKINGS: Aim = Aim("bookings in batches ÷ Redis's hold and confirm", AtLeast(1.3));
pub const FOLLOWER: Aim = Aim("processor time through a follower ÷ at the leader", AtMost(1.15));
pub const MIRROR_FIRST: Aim = Aim("filling an empty mirror ÷ COPY and indexes", AtMost(1.5));
pub const MIRROR_AGAIN: Aim = Aim("resynchronising a full one ÷ the same", AtMost(1.5));
pub const LASTING_MEMORY: Aim = Aim("memory after two hours ÷ after 90 minutes", AtMost(1.03));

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
        rows().push(format!("{:<50} {:>10}  {} {reason}", self.0, "skipped", self.bound()));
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
        let mut row = format!("{:<50}", self.0);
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
        rows().push(format!("{name:<50} {:>10}{}", big(*first), String::from_iter(others)));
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
            (SINGLE, 1.05, "met"),
            (SINGLE, 1.049, "missed"),
            (TAIL, 1.5, "met"),
            (TAIL, 1.51, "missed"),
            (TAIL, f64::NAN, "missed"),
        ] {
            assert!(aim.row(&[value]).ends_with(verdict), "{}", aim.row(&[value]));
        }
        let both = TAIL.row(&[1.0, 3.0]);
        let words: Vec<&str> = both.split_whitespace().collect();
        assert!(words.ends_with(&["1.00", "≤", "1.50", "met", "|", "3.00", "missed"]), "{both}");
    }
}
