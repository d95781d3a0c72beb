//! Spaces this node's requests to Stripe evenly, and lets those for which a guest waits go first.
//!
//! **Invariant:** at most one background request is ahead of a guest's request, and a request that
//! is given up while it waits uses no turn.

use std::time::Duration;

use tokio::sync::Mutex;
use tokio::time::{Instant, sleep_until};

use crate::clock;

/// Whether a guest waits for a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Priority {
    Guest,
    Background,
}

pub struct Pace {
    interval: Duration,
    /// When the next request may start. Tokio's mutex serves its waiters in order.
    next: Mutex<Instant>,
    /// Held by the only background request that waits for `next`.
    background: Mutex<()>,
}

impl Pace {
    pub fn new(requests_per_second: u32) -> Self {
        let interval = Duration::from_secs(1) / requests_per_second.max(1);
        Self { interval, next: Mutex::new(clock::timer()), background: Mutex::new(()) }
    }

    pub async fn wait_for_turn(&self, priority: Priority) {
        let _background = match priority {
            Priority::Guest => None,
            Priority::Background => Some(self.background.lock().await),
        };
        let mut next = self.next.lock().await;
        let now = clock::timer();
        if now < *next {
            sleep_until(*next).await;
        }
        *next = now.max(*next) + self.interval;
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use futures_util::future::{join, join_all};

    use super::Priority::{Background, Guest};
    use super::*;

    #[tokio::test]
    async fn requests_keep_their_distance_and_guests_overtake_the_background() {
        let started = clock::timer();
        let pace = &Pace::new(1_000);
        let order = &RefCell::new(Vec::new());
        let take_turn = |priority: Priority| async move {
            pace.wait_for_turn(priority).await;
            order.borrow_mut().push(priority);
        };
        // All five wait before the first may start.
        let closed = pace.next.lock().await;
        let requests = [Background, Background, Background, Guest, Guest].map(take_turn);
        join(join_all(requests), async move { drop(closed) }).await;
        assert_eq!(*order.borrow(), [Background, Guest, Guest, Background, Background]);
        assert!(clock::timer() - started >= Duration::from_millis(4));
    }
}
