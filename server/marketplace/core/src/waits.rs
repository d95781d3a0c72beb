//! Waiting for something outside this node: a payment provider, a leader, the client's body.
//!
//! The node works on a limited number of requests at once. A request gives up its place while it
//! waits, so that thousands of waiting requests do not block others.

use std::cell::RefCell;
use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::task::yield_now;

use crate::limits::TURNS_MAX;

/// A place among the requests that this node works on.
#[derive(Debug)]
pub struct WorkPermit {
    places: Arc<Semaphore>,
    permit: Option<OwnedSemaphorePermit>,
}

tokio::task_local! {
    static PERMIT: RefCell<WorkPermit>;
}

impl WorkPermit {
    pub fn new(places: Arc<Semaphore>, permit: OwnedSemaphorePermit) -> Self {
        Self { places, permit: Some(permit) }
    }

    /// Runs a request in this place, which is free again when it ends and whenever it waits
    /// [`outside`].
    pub async fn run<F: Future>(self, request: F) -> F::Output {
        PERMIT.scope(RefCell::new(self), request).await
    }
}

/// Waits for something outside this node, without occupying a place.
pub async fn outside<F: Future>(wait: F) -> F::Output {
    let left = PERMIT.try_with(|place| {
        let mut place = place.borrow_mut();
        place.permit.take().map(|_| Arc::clone(&place.places))
    });
    let output = wait.await;
    if let Ok(Some(places)) = left
        && let Ok(permit) = places.acquire_owned().await
    {
        // The place exists, as checked above.
        let _ = PERMIT.try_with(|place| place.borrow_mut().permit = Some(permit));
    }
    output
}

/// Waits for an event that may wake thousands at the same moment: a position, a leader, a payment
/// provider. Only a few of them continue at once, each after everything else that is ready.
pub async fn in_turn<F: Future>(wait: F) -> F::Output {
    static TURNS: Semaphore = Semaphore::const_new(TURNS_MAX);
    let mut wait = pin!(wait);
    let mut waited = false;
    let output = poll_fn(|context| {
        let polled = wait.as_mut().poll(context);
        waited |= polled.is_pending();
        polled
    })
    .await;
    if waited {
        // The semaphore is never closed.
        let _turn = TURNS.acquire().await;
        yield_now().await;
    }
    output
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicUsize, Ordering};

    use futures_util::FutureExt;
    use tokio::task::JoinSet;

    use super::*;

    #[tokio::test]
    async fn after_a_common_wait_other_ready_tasks_run_before_most_waiters() {
        // Relaxed, throughout: one thread.
        let counts: Arc<[AtomicUsize; 2]> = Arc::default();
        let [came, went_on] = [0, 1].map(|at| {
            let counts = Arc::clone(&counts);
            move || counts[at].load(Ordering::Relaxed)
        });
        let (news, heard) = tokio::sync::watch::channel(());
        let waiting = JoinSet::from_iter((0..1_000).map(|_| {
            let mut heard = heard.clone();
            let counts = Arc::clone(&counts);
            async move {
                counts[0].fetch_add(1, Ordering::Relaxed);
                in_turn(heard.changed()).await.unwrap();
                counts[1].fetch_add(1, Ordering::Relaxed);
            }
        }));
        while came() < 1_000 {
            yield_now().await;
        }
        news.send(()).unwrap();
        // A booking waits several times.
        let hands = 8;
        for _ in 0..hands {
            yield_now().await;
        }
        assert!(went_on() <= (hands + 1) * TURNS_MAX, "{}", went_on());
        waiting.join_all().await;
        assert_eq!(went_on(), 1_000);
    }

    #[tokio::test]
    async fn a_result_that_is_ready_needs_no_turn() {
        assert_eq!(in_turn(async { 7 }).now_or_never(), Some(7));
    }

    #[tokio::test]
    async fn waiting_outside_a_request_has_no_place_to_release() {
        assert_eq!(outside(async { 7 }).await, 7);
    }
}
