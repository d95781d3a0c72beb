//! Abandoned payments: their hold expired while they were in progress, and no request continued
//! them.
//!
//! It follows the log's events and voids each payment at the providers. Every node does so, and
//! again after each start, because voiding twice, or voiding an unknown payment, changes nothing.
//! Principals with abandoned payments take turns, one payment each. **Invariant:** the thread that
//! applies the log never waits for a provider, and one principal's payments never displace
//! another's.

use std::collections::{BTreeSet, HashMap, VecDeque};
use std::sync::{Arc, Mutex, PoisonError};

use holdfast_engine::ids::BookingId;
use holdfast_engine::visitor::quota_holder;
use holdfast_engine::{Event, Principal};
use holdfast_replication::Follower;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep_until};

use crate::jobs::Job;
use crate::limits::{LAPSED_PAYMENTS_MAX, LAPSED_PER_PRINCIPAL_MAX, VOID_PAUSES};
use crate::{App, clock};

/// Intents to void. Clones share them.
#[derive(Debug, Clone, Default)]
pub struct Lapsed(Arc<Inner>);

#[derive(Debug, Default)]
struct Inner {
    waiting: Mutex<Waiting>,
    woken: Notify,
}

/// Intents by principal; there are no empty entries.
#[derive(Debug, Default)]
struct Waiting {
    of: HashMap<Principal, VecDeque<u128>>,
    /// The order of turns.
    turns: VecDeque<Principal>,
    count: usize,
}

impl Waiting {
    fn add(&mut self, principal: Principal, intent: u128) {
        let principal = match principal {
            Principal::Guest(id) => Principal::Guest(quota_holder(id)),
            other => other,
        };
        let intents = self.of.entry(principal).or_default();
        if intents.is_empty() {
            self.turns.push_back(principal);
        }
        intents.push_back(intent);
        self.count += 1;
        if intents.len() > LAPSED_PER_PRINCIPAL_MAX {
            // The principal's own oldest one.
            intents.pop_front();
            self.count -= 1;
            tracing::warn!(
                "one guest has too many unfinished payments: the oldest is forgotten and may stay \
                 authorised. Compare with the payment provider's records"
            );
        } else if self.count > LAPSED_PAYMENTS_MAX {
            // A long log may contain many at a start; an earlier run has already voided them.
            self.next();
            tracing::warn!(
                "too many unfinished payments: the oldest is forgotten and may stay authorised, \
                 which keeps a guest's money reserved. Compare with the payment provider's \
                 records"
            );
        }
    }

    /// The oldest intent of the next principal.
    fn next(&mut self) -> Option<u128> {
        let principal = self.turns.pop_front()?;
        let intents = self.of.get_mut(&principal)?;
        let intent = intents.pop_front()?;
        if intents.is_empty() {
            self.of.remove(&principal);
        } else {
            self.turns.push_back(principal);
        }
        self.count -= 1;
        Some(intent)
    }
}

impl Lapsed {
    /// The function that the node calls with the events of each entry.
    pub fn follower(&self) -> Follower {
        let lapsed = self.clone();
        Box::new(move |entry| {
            for event in entry.events {
                if let Event::PaymentLapsed { principal, intent, .. } = event {
                    lapsed.add(*principal, *intent);
                }
            }
        })
    }

    fn add(&self, principal: Principal, intent: u128) {
        self.0.waiting.lock().unwrap_or_else(PoisonError::into_inner).add(principal, intent);
        self.0.woken.notify_one();
    }

    fn next(&self) -> Option<u128> {
        self.0.waiting.lock().unwrap_or_else(PoisonError::into_inner).next()
    }

    /// Voids abandoned payments one after the other until the server stops.
    pub fn job(self, app: App) -> Job {
        Job::on_every_node("lapsed_payments", async move { self.keep_voiding(&app).await })
    }

    async fn keep_voiding(&self, app: &App) {
        // When, which intent, and after how many tries.
        let mut again: BTreeSet<(Instant, u128, usize)> = BTreeSet::new();
        loop {
            let due = again.first().map(|it| it.0);
            let next = match due {
                Some(at) if at <= clock::timer() => again.pop_first().map(|it| (it.1, it.2)),
                _ => self.next().map(|intent| (intent, 0)),
            };
            let Some((intent, tries)) = next else {
                tokio::select! {
                    biased;
                    () = self.0.woken.notified() => {}
                    () = sleep_until(due.unwrap_or_else(clock::timer)), if due.is_some() => {}
                }
                continue;
            };
            if !void(app, BookingId(intent)).await
                && let Some(pause) = VOID_PAUSES.get(tries)
                && again.len() < LAPSED_PAYMENTS_MAX
            {
                again.insert((clock::timer() + *pause, intent, tries + 1));
            }
            tokio::task::yield_now().await;
        }
    }
}

/// Returns whether it is sure that nothing is left of the payment.
async fn void(app: &App, id: BookingId) -> bool {
    if let Ok(Some(checkout)) = app.checkout(id) {
        return app.cancel_checkout(&checkout).await;
    }
    // No provider has heard of a transfer.
    matches!(app.transfer(id), Ok(Some(_))) || app.payments().void(id.0).await
}

#[cfg(test)]
mod tests {
    use super::*;

    const GUEST: Principal = Principal::Guest(1);

    fn all(lapsed: &Lapsed) -> Vec<u128> {
        std::iter::from_fn(|| lapsed.next()).collect()
    }

    #[test]
    fn one_principals_abandoned_payments_do_not_delay_others() {
        let lapsed = Lapsed::default();
        (0..3).for_each(|intent| lapsed.add(GUEST, intent));
        lapsed.add(Principal::Guest(2), 10);
        lapsed.add(Principal::Guest(3), 20);
        assert_eq!(all(&lapsed), [0, 10, 20, 1, 2]);
        let waiting = lapsed.0.waiting.lock().unwrap();
        assert!(waiting.of.is_empty() && waiting.turns.is_empty() && waiting.count == 0);
    }

    #[test]
    fn above_its_limit_a_principal_loses_its_own_oldest_payment() {
        let lapsed = Lapsed::default();
        lapsed.add(Principal::Guest(2), u128::MAX);
        for intent in 0..=LAPSED_PER_PRINCIPAL_MAX as u128 {
            lapsed.add(GUEST, intent);
        }
        let left = all(&lapsed);
        assert_eq!(left[..3], [u128::MAX, 1, 2]);
        assert_eq!(left.len(), LAPSED_PER_PRINCIPAL_MAX + 1);
    }

    #[test]
    fn abandoned_payments_are_bounded_and_the_oldest_is_dropped() {
        let lapsed = Lapsed::default();
        for intent in 0..=LAPSED_PAYMENTS_MAX as u128 {
            lapsed.add(Principal::Guest(intent), intent);
        }
        let left = all(&lapsed);
        assert_eq!((left[0], left.len()), (1, LAPSED_PAYMENTS_MAX));
    }
}
