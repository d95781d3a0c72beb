//! Measures acknowledged writes: their number, and the longest pause between two.
//!
//! A pause that has not ended counts with its current length.

use std::time::{Duration, Instant};

use holdfast_marketplace::clock;
use tokio::sync::watch;

/// How long writes may pause before the test fails.
const PATIENCE: Duration = Duration::from_secs(60);

pub struct Beat(watch::Sender<Done>);

#[derive(Clone, Copy)]
struct Done {
    writes: usize,
    /// The highest number of writes that somebody has waited for.
    wanted: usize,
    /// The time of the last write, or the start of the measurement.
    last: Option<Instant>,
    longest: Duration,
}

impl Default for Beat {
    fn default() -> Self {
        Self::new()
    }
}

impl Beat {
    /// The first pause starts with the first write.
    pub fn new() -> Self {
        Self(watch::Sender::new(Done { writes: 0, wanted: 0, last: None, longest: Duration::ZERO }))
    }

    /// Records an acknowledged write.
    pub fn acknowledged(&self) {
        self.0.send_modify(|done| {
            let now = clock::instant();
            let pause = done.last.map_or(Duration::ZERO, |last| now.duration_since(last));
            done.longest = done.longest.max(pause);
            (done.writes, done.last) = (done.writes + 1, Some(now));
        });
    }

    /// Forgets earlier pauses and starts a new measurement.
    pub fn begin(&self) {
        self.0.send_modify(|done| {
            (done.last, done.longest) = (Some(clock::instant()), Duration::ZERO);
        });
    }

    /// Waits for `count` more writes.
    pub async fn some(&self, count: usize) {
        let mut done = self.0.subscribe();
        let wanted = done.borrow().writes + count;
        self.0.send_modify(|done| done.wanted = done.wanted.max(wanted));
        let enough = done.wait_for(|done| done.writes >= wanted);
        tokio::time::timeout(PATIENCE, enough).await.expect("writes go on").unwrap();
    }

    /// Lets a writer pause for this long, or until somebody waits for writes.
    pub async fn rest(&self, longest: Duration) {
        let mut done = self.0.subscribe();
        let wanted = done.wait_for(|done| done.writes < done.wanted);
        let _ = tokio::time::timeout(longest, wanted).await;
    }

    pub fn longest(&self) -> Duration {
        let done = *self.0.borrow();
        let still = done.last.map_or(Duration::ZERO, |last| clock::instant().duration_since(last));
        done.longest.max(still)
    }
}
