//! Counts late and failed replies, so that a load can end as soon as it cannot last.

use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Duration;

/// A hundredth of the requests, and a margin because their number is random.
const LATE_SHARE_MAX: f64 = 0.011;
/// In a small load, that margin would be less than a request.
const MARGIN_MIN: i64 = 2;

/// What the reads or the writes of a load may still get wrong.
pub struct Tolerance {
    p99: Duration,
    /// So many more replies may be late. Relaxed: it is only a count.
    left: AtomicI64,
}

impl Tolerance {
    /// For a load that will have about so many requests.
    pub fn new(p99: Duration, requests: f64) -> Self {
        Self { p99, left: AtomicI64::new((requests * LATE_SHARE_MAX) as i64 + MARGIN_MIN) }
    }

    pub fn record(&self, status: u16, latency: Duration) {
        if status >= 500 {
            self.left.store(-1, Ordering::Relaxed);
        } else if latency > self.p99 {
            self.left.fetch_sub(1, Ordering::Relaxed);
        }
    }

    /// Whether the load fails even if all further replies are prompt.
    pub fn is_exceeded(&self) -> bool {
        self.left.load(Ordering::Relaxed) < 0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_load_is_given_up_after_a_failure_or_more_than_a_hundredth_of_late_replies() {
        for (count, status, ms, is_exceeded) in [
            (5_000, 200, 50, false),
            (5_000, 409, 1, false),
            (100, 200, 51, false),
            (120, 200, 51, true),
            (1, 503, 1, true),
        ] {
            let tolerance = Tolerance::new(Duration::from_millis(50), 10_000.0);
            (0..count).for_each(|_| tolerance.record(status, Duration::from_millis(ms)));
            assert_eq!(tolerance.is_exceeded(), is_exceeded, "{count} × {status} in {ms} ms");
        }
    }
}
