//! Counts late and failed replies, so that a load can end as soon as it cannot last.

use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Duration;

/// A hundredth of the requests, and a margin because their number is random.
const LATE_SHARE_MAX: f64 = 0.011;
/// In a small load, that margin would be less than a request.
const MARGIN_MIN: i64 = 2;

#[derive(Debug, Clone, Copy)]
pub enum Kind {
    Read,
    Write,
}

impl Kind {
    /// The bound of their latency.
    pub const fn p99(self) -> Duration {
        Duration::from_millis(match self {
            Self::Read => 50,
            Self::Write => 100,
        })
    }
}

/// How many more replies of a load may be late. Relaxed throughout: they are only counts.
pub struct Tolerance {
    reads: AtomicI64,
    writes: AtomicI64,
}

impl Tolerance {
    /// For a load that will have about so many requests.
    pub fn new(reads: f64, writes: f64) -> Self {
        let late_max = |requests: f64| ((requests * LATE_SHARE_MAX) as i64 + MARGIN_MIN).into();
        Self { reads: late_max(reads), writes: late_max(writes) }
    }

    pub fn record(&self, kind: Kind, status: u16, latency: Duration) {
        let left = match kind {
            Kind::Read => &self.reads,
            Kind::Write => &self.writes,
        };
        if status >= 500 {
            left.store(-1, Ordering::Relaxed);
        } else if latency > kind.p99() {
            left.fetch_sub(1, Ordering::Relaxed);
        }
    }

    /// Whether the load fails even if all further replies are prompt.
    pub fn is_exceeded(&self) -> bool {
        [&self.reads, &self.writes].into_iter().any(|left| left.load(Ordering::Relaxed) < 0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_load_is_given_up_after_a_failure_or_more_than_a_hundredth_of_late_replies() {
        for (count, kind, status, ms, is_exceeded) in [
            (5_000, Kind::Read, 200, 50, false),
            (100, Kind::Read, 200, 51, false),
            (120, Kind::Read, 200, 51, true),
            (1, Kind::Read, 503, 1, true),
            (500, Kind::Write, 409, 100, false),
            (10, Kind::Write, 201, 101, false),
            (20, Kind::Write, 201, 101, true),
            (1, Kind::Write, 503, 1, true),
        ] {
            let tolerance = Tolerance::new(10_000.0, 1_000.0);
            (0..count).for_each(|_| tolerance.record(kind, status, Duration::from_millis(ms)));
            let exceeded = tolerance.is_exceeded();
            assert_eq!(exceeded, is_exceeded, "{count} × {kind:?} with {status} in {ms} ms");
        }
    }
}
