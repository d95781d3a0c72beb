//! Exponential backoff for a job that never gives up.

use std::time::Duration;

use holdfast_engine::civil::LogTimeMs;

use crate::outbound::{Breaker, Retries};

/// Counts a job's failures in a row, and says when the next attempt is due.
#[derive(Debug)]
pub struct Backoff {
    retries: Retries,
    breaker: Option<Breaker>,
}

impl Backoff {
    pub fn new(pause_first_ms: u64, pause_max_ms: u64) -> Self {
        let retries = Retries { pause_first_ms, pause_max_ms, patience_ms: u64::MAX };
        Self { retries, breaker: None }
    }

    /// Whether the last attempt has failed.
    pub fn is_failing(&self) -> bool {
        self.breaker.is_some()
    }

    pub fn is_due(&self, now: LogTimeMs) -> bool {
        self.breaker.is_none_or(|breaker| breaker.retry_ms <= now)
    }

    /// Returns the pause before the next attempt.
    pub fn record_failure(&mut self, now: LogTimeMs) -> Duration {
        let breaker = Breaker::failed(self.breaker, self.retries, now, 0);
        self.breaker = Some(breaker);
        Duration::from_millis(breaker.retry_ms.since(now))
    }

    /// Returns whether the attempt before had failed.
    pub fn record_success(&mut self) -> bool {
        self.breaker.take().is_some()
    }
}
