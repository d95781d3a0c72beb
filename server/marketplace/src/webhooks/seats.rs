//! The right to have a connection open.
//!
//! **Invariant:** neither one organisation nor all failing webhooks together can take every seat.

use std::sync::Arc;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::webhooks::limits::{LOOKUPS_MAX, OUTBOUND_PER_PARTNER_MAX};

/// It is free again when its last copy is dropped.
pub type Seat = Arc<[OwnedSemaphorePermit]>;

/// The seats as one organisation sees them.
#[derive(Clone)]
pub struct Seats {
    count: usize,
    own: Arc<Semaphore>,
    failing: Arc<Semaphore>,
    all: Arc<Semaphore>,
}

impl Seats {
    pub fn new(count: usize) -> Self {
        let of = |count| Arc::new(Semaphore::new(count));
        // A seat may be a lookup that hangs, too.
        Self { count, own: of(0), failing: of(count.min(LOOKUPS_MAX) / 2), all: of(count) }
    }

    /// The same seats, for another organisation.
    pub fn for_another(&self) -> Self {
        let own = Semaphore::new(OUTBOUND_PER_PARTNER_MAX.min(self.count / 4));
        Self { own: Arc::new(own), ..self.clone() }
    }

    /// Waits for one; callers are served in the order in which they came.
    pub async fn take(&self, is_failing: bool) -> Seat {
        let mut permits = Vec::new();
        for (seats, is_needed) in
            [(&self.own, true), (&self.failing, is_failing), (&self.all, true)]
        {
            if is_needed {
                // None of them is ever closed.
                permits.extend(seats.clone().acquire_owned().await);
            }
        }
        permits.into()
    }

    /// A further one, if nobody waits for it.
    pub fn spare(&self) -> Option<Seat> {
        let own = self.own.clone().try_acquire_owned().ok()?;
        Some(Arc::new([own, self.all.clone().try_acquire_owned().ok()?]))
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;

    use super::*;

    #[test]
    fn an_organisation_gets_a_quarter_and_failing_webhooks_half() {
        let all = Seats::new(16);
        let one = all.for_another();
        let of_one: Vec<_> = std::iter::from_fn(|| one.spare()).collect();
        assert!(of_one.len() == 4 && one.take(false).now_or_never().is_none());
        let take = |is_failing| all.for_another().take(is_failing).now_or_never();
        let failing: Vec<_> = std::iter::from_fn(|| take(true)).collect();
        let others: Vec<_> = std::iter::from_fn(|| take(false)).collect();
        assert_eq!((failing.len(), others.len()), (8, 4));
        let large = Seats::new(1_000);
        let failing: Vec<_> =
            std::iter::from_fn(|| large.for_another().take(true).now_or_never()).collect();
        assert_eq!(failing.len(), LOOKUPS_MAX / 2);
        let large = large.for_another();
        let of_large: Vec<_> = std::iter::from_fn(|| large.spare()).collect();
        assert_eq!(of_large.len(), OUTBOUND_PER_PARTNER_MAX);
    }
}
