//! Calls to other systems: their timeouts, metrics, retries and circuit breaker.
//!
//! It knows no protocol and keeps no queue. A [`Breaker`] is a value that reads no clock, so its
//! owner can replicate it. **Invariant:** every call ends within its service's timeout.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec::{Decode, Encode};
use metrics::{Counter, Histogram};
use tokio::time::timeout;

use crate::{clock, random};

/// A kind of system that a node calls.
#[derive(Debug, Clone, Copy)]
pub struct Service {
    /// Its label in the metrics.
    pub name: &'static str,
    /// For one call, from looking up the name to the answer.
    pub timeout: Duration,
}

/// The call was abandoned. It may have had its effect.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("no answer in time")]
pub struct TimedOut;

impl Service {
    /// Makes one call, and counts it.
    pub async fn call<T, E: From<TimedOut>>(
        self,
        call: impl Future<Output = Result<T, E>>,
    ) -> Result<T, E> {
        let began = clock::timer();
        let (result, answer) = match timeout(self.timeout, call).await {
            Ok(Ok(answer)) => ("ok", Ok(answer)),
            Ok(Err(error)) => ("failed", Err(error)),
            Err(_) => ("timeout", Err(TimedOut.into())),
        };
        self.count(result, clock::timer() - began);
        answer
    }

    fn count(self, result: &'static str, took: Duration) {
        thread_local! {
            /// Every booking makes two calls, and the recorder is slow to find metrics with labels.
            static METRICS: RefCell<BTreeMap<[&'static str; 2], (Counter, Histogram)>> = RefCell::default();
        }
        let service = self.name;
        METRICS.with_borrow_mut(|known| {
            let (calls, seconds) = known.entry([service, result]).or_insert_with(|| {
                let labels = [("service", service), ("result", result)];
                let calls = metrics::counter!("holdfast_outbound_calls_total", &labels);
                (calls, metrics::histogram!("holdfast_outbound_call_seconds", "service" => service))
            });
            calls.increment(1);
            seconds.record(took);
        });
    }
}

/// When failed calls are repeated: the pause doubles, and a random part of up to half is left out.
#[derive(Debug, Clone, Copy)]
pub struct Retries {
    pub pause_first_ms: u64,
    pub pause_max_ms: u64,
    /// How long calls may fail before the caller gives up.
    pub patience_ms: u64,
}

impl Retries {
    fn pause_ms(self, failures: u32, random: u128) -> u64 {
        let doubled = 2u64.saturating_pow(failures.saturating_sub(1));
        let whole = self.pause_first_ms.saturating_mul(doubled).min(self.pause_max_ms);
        whole - u64::try_from(random % u128::from(whole / 2 + 1)).unwrap_or(0)
    }
}

/// An open circuit breaker: the calls to one peer fail. Its owner makes no call before `retry_ms`,
/// then one at a time, and drops the breaker when one succeeds. The layout is stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Breaker {
    pub since_ms: LogTimeMs,
    /// Calls that failed in a row.
    pub failures: u32,
    pub retry_ms: LogTimeMs,
}

impl Breaker {
    /// After a call that failed `now`. The peer may have asked for a longer pause.
    pub fn failed(before: Option<Self>, retries: Retries, now: LogTimeMs, asked_ms: u64) -> Self {
        let (since_ms, failures) = before.map_or((now, 0), |it| (it.since_ms, it.failures));
        let failures = failures.saturating_add(1);
        let pause_ms = retries.pause_ms(failures, random::bits());
        let retry_ms = now + pause_ms.max(asked_ms.min(retries.pause_max_ms));
        Self { since_ms, failures, retry_ms }
    }

    /// Whether a call that fails `now` is the last.
    pub fn is_exhausted(self, retries: Retries, now: LogTimeMs) -> bool {
        self.since_ms + retries.patience_ms <= now
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const RETRIES: Retries = Retries { pause_first_ms: 100, pause_max_ms: 500, patience_ms: 9_000 };

    #[test]
    fn pauses_double_up_to_their_bound_and_lose_at_most_half() {
        for (failures, whole) in [(1, 100), (2, 200), (3, 400), (4, 500), (u32::MAX, 500)] {
            let pauses = || (0..1_000).map(|random| RETRIES.pause_ms(failures, random));
            assert_eq!((pauses().min(), pauses().max()), (Some(whole / 2), Some(whole)));
        }
    }

    #[test]
    fn a_breaker_counts_from_its_first_failure_and_bounds_the_pause_that_a_peer_asks_for() {
        let first = Breaker::failed(None, RETRIES, LogTimeMs(1_000), 300);
        assert_eq!(first.retry_ms.0, 1_300);
        let second = Breaker::failed(Some(first), RETRIES, LogTimeMs(2_000), u64::MAX);
        assert_eq!((second.since_ms.0, second.failures, second.retry_ms.0), (1_000, 2, 2_500));
        let is_exhausted = |now| second.is_exhausted(RETRIES, LogTimeMs(now));
        assert!(!is_exhausted(9_999) && is_exhausted(10_000));
    }

    #[tokio::test]
    async fn a_call_without_an_answer_ends() {
        let service = Service { name: "silent", timeout: Duration::from_millis(1) };
        assert_eq!(service.call(std::future::pending::<Result<(), _>>()).await, Err(TimedOut));
    }
}
