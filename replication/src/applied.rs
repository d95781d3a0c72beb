//! How far this node has applied its log.
//!
//! Only the state machine raises these numbers, and they never decrease.

mod recent;
mod waits;

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

pub(crate) use self::recent::Recent;
use self::waits::Waits;
use crate::clock::TimeSource;

/// The applied position. `next` is the applied index plus one; zero if nothing is applied.
pub(crate) struct AppliedLog {
    time: Arc<dyn TimeSource>,
    next: AtomicU64,
    waits: Waits,
    at_ms: AtomicU64,
    /// When an entry with log time was last applied, in microseconds of the monotonic clock.
    grew_us: AtomicU64,
    /// Bytes of the entries that were applied.
    bytes: AtomicU64,
    invariant_refusals: AtomicU64,
    live_holds: AtomicU64,
    /// Log time of the newest entry with a hold or a booking, in milliseconds.
    sale_ms: AtomicU64,
}

impl AppliedLog {
    pub fn new(time: Arc<dyn TimeSource>) -> Self {
        Self {
            grew_us: AtomicU64::new(micros(time.elapsed())),
            time,
            next: AtomicU64::new(0),
            waits: Waits::default(),
            at_ms: AtomicU64::new(0),
            bytes: AtomicU64::new(0),
            invariant_refusals: AtomicU64::new(0),
            live_holds: AtomicU64::new(0),
            sale_ms: AtomicU64::new(0),
        }
    }

    /// Records that the entry at `index` is applied. `at_ms` is its log time, if it has commands.
    pub fn advance(&self, index: u64, at_ms: Option<u64>) {
        if let Some(at_ms) = at_ms {
            // Relaxed: `next` below publishes it to those who wait; others accept any recent value.
            self.at_ms.fetch_max(at_ms, Ordering::Relaxed);
            // Relaxed: only for status and readiness.
            self.grew_us.store(micros(self.time.elapsed()), Ordering::Relaxed);
        }
        let next = index.saturating_add(1);
        // Release: pairs with the load in `index`. Whoever sees this index also sees the
        // entry's effects.
        if self.next.fetch_max(next, Ordering::Release) < next {
            self.waits.wake(index);
        }
    }

    /// Adds to the number of applied bytes.
    pub fn count_bytes(&self, bytes: usize) {
        // Relaxed: an independent counter.
        self.bytes.fetch_add(u64::try_from(bytes).unwrap_or(u64::MAX), Ordering::Relaxed);
    }

    /// Bytes of all commands that this process has applied, including the replay at its start.
    pub fn bytes(&self) -> u64 {
        // Relaxed: as above.
        self.bytes.load(Ordering::Relaxed)
    }

    /// Counts a command that was refused because the state was inconsistent.
    pub fn count_invariant_refusal(&self) {
        // Relaxed: an independent counter.
        self.invariant_refusals.fetch_add(1, Ordering::Relaxed);
    }

    pub fn invariant_refusals(&self) -> u64 {
        // Relaxed: as above.
        self.invariant_refusals.load(Ordering::Relaxed)
    }

    pub fn set_live_holds(&self, holds: u64) {
        // Relaxed: only for status.
        self.live_holds.store(holds, Ordering::Relaxed);
    }

    pub fn live_holds(&self) -> u64 {
        // Relaxed: as above.
        self.live_holds.load(Ordering::Relaxed)
    }

    pub fn note_sale(&self, at_ms: u64) {
        // Relaxed: only a hint for bulk work.
        self.sale_ms.store(at_ms, Ordering::Relaxed);
    }

    pub fn since_sale(&self) -> Duration {
        // Relaxed: as above.
        Duration::from_millis(self.at_ms().saturating_sub(self.sale_ms.load(Ordering::Relaxed)))
    }

    pub fn index(&self) -> Option<u64> {
        // Acquire: pairs with the release in `advance`.
        self.next.load(Ordering::Acquire).checked_sub(1)
    }

    /// The log time of the newest applied entry that carried one, in milliseconds; zero for none.
    pub fn at_ms(&self) -> u64 {
        // Relaxed: a single number that only grows.
        self.at_ms.load(Ordering::Relaxed)
    }

    /// How long ago this node last applied an entry that carried log time.
    pub fn quiet(&self) -> Duration {
        // Relaxed: see `advance`.
        let grew = Duration::from_micros(self.grew_us.load(Ordering::Relaxed));
        self.time.elapsed().saturating_sub(grew)
    }

    /// Waits until `index` is applied.
    pub async fn reached(&self, index: u64) {
        self.waits.until(index, || self.index() >= Some(index)).await;
    }
}

impl fmt::Debug for AppliedLog {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "AppliedLog({:?})", self.index())
    }
}

/// 64 bits are enough for more than half a million years.
fn micros(elapsed: Duration) -> u64 {
    u64::try_from(elapsed.as_micros()).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::AtomicUsize;
    use std::task::{Context, Wake, Waker};

    use super::*;

    #[derive(Default)]
    struct Wakes(AtomicUsize);

    impl Wake for Wakes {
        fn wake(self: Arc<Self>) {
            self.0.fetch_add(1, Ordering::Relaxed);
        }
    }

    #[test]
    fn an_applied_entry_wakes_only_those_who_wait_for_it() {
        let applied = AppliedLog::new(crate::fixture::time());
        applied.advance(0, None);
        let wakes = Arc::new(Wakes::default());
        let waker = Waker::from(wakes.clone());
        let mut context = Context::from_waker(&waker);
        let mut polled = |index| {
            let mut wait = Box::pin(applied.reached(index));
            let ready = wait.as_mut().poll(&mut context).is_ready();
            (ready, wait)
        };
        assert!(polled(0).0);
        let later: Vec<_> = (0..5_000).map(|nth| polled(1_000 + nth)).collect();
        let (ready, next) = polled(2);
        assert!(!ready && later.iter().all(|(ready, _)| !ready));
        let woken = || wakes.0.load(Ordering::Relaxed);
        applied.advance(1, None);
        assert_eq!(woken(), 0);
        // A later entry wakes it too.
        applied.advance(3, None);
        assert_eq!(woken(), 1);
        assert!(polled(2).0);
        drop(next);
        // A wait that was dropped is removed from the table.
        assert_eq!(applied.waits.len(), 5_000);
        drop(later);
        assert_eq!(applied.waits.len(), 0);
    }
}
