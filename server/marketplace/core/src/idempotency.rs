//! Requests with idempotency keys: one at a time per key, and the first answer for all repetitions.
//!
//! It owns the keys in flight on this node. The log stores the answers.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use dashmap::DashMap;
use dashmap::mapref::entry::Entry;
use holdfast_api_types::error::{Error, KeyError, Unavailable};
use holdfast_engine::limits::KEY_MS_KEPT;
use holdfast_engine::state::keys::Stored;
use holdfast_engine::{Command, Idempotency, Outcome, Owner, Verb};

use crate::app::{App, Applied};
use crate::limits::{IN_FLIGHT_PER_GUEST_MAX, IN_FLIGHT_PER_ORGANISATION_MAX, KEYS_IN_FLIGHT_MAX};

/// Keys whose first request is in flight on this node.
pub struct InFlight {
    running: Arc<Running>,
}

#[derive(Default)]
struct Running {
    keys: DashMap<u128, ()>,
    /// Their number; counting the table would lock all of it for every request.
    count: AtomicUsize,
    of_owners: DashMap<Owner, usize>,
}

/// How many keys one principal may have in flight.
fn share_of(owner: Owner) -> usize {
    if owner.is_guest() { IN_FLIGHT_PER_GUEST_MAX } else { IN_FLIGHT_PER_ORGANISATION_MAX }
}

/// Reserves a key until the request ends.
pub struct Claim {
    running: Arc<Running>,
    key: u128,
}

impl Drop for Claim {
    fn drop(&mut self) {
        self.running.keys.remove(&self.key);
        if let Some(owner) = Idempotency::owner_of(self.key)
            && let Entry::Occupied(mut count) = self.running.of_owners.entry(owner)
        {
            *count.get_mut() -= 1;
            if *count.get() == 0 {
                count.remove();
            }
        }
        // Relaxed: an independent limit; it publishes nothing.
        self.running.count.fetch_sub(1, Ordering::Relaxed);
    }
}

impl InFlight {
    pub fn new() -> Self {
        Self { running: Arc::default() }
    }

    /// Refuses if another request has the key, if the principal has too many in flight, or if there
    /// are too many in total.
    pub fn claim(&self, key: u128) -> Result<Claim, Error> {
        // Relaxed: as in `drop`. A few concurrent requests may exceed the limit slightly.
        if self.running.count.load(Ordering::Relaxed) >= KEYS_IN_FLIGHT_MAX {
            return Err(Error::Unavailable(Unavailable::Busy { retry_after_s: 1 }));
        }
        match self.running.keys.entry(key) {
            Entry::Occupied(_) => Err(KeyError::InProgress.into()),
            Entry::Vacant(place) => {
                self.claim_share(key)?;
                place.insert(());
                // Relaxed: as in `drop`.
                self.running.count.fetch_add(1, Ordering::Relaxed);
                Ok(Claim { running: self.running.clone(), key })
            }
        }
    }
}

impl InFlight {
    fn claim_share(&self, key: u128) -> Result<(), Error> {
        let Some(owner) = Idempotency::owner_of(key) else { return Ok(()) };
        let mut count = self.running.of_owners.entry(owner).or_insert(0);
        if *count >= share_of(owner) {
            return Err(KeyError::ShareRunning.into());
        }
        *count += 1;
        Ok(())
    }
}

impl Default for InFlight {
    fn default() -> Self {
        Self::new()
    }
}

/// The state of a request's key.
pub enum Begun {
    /// The key is new: continue, and keep the claim until the answer is known.
    First(Claim),
    /// The first answer.
    Stored(Applied),
}

impl App {
    /// Claims the key and looks for a stored answer.
    pub fn begin(&self, idempotency: Idempotency) -> Result<Begun, Error> {
        let claim = self.in_flight().claim(idempotency.key)?;
        let reader = self.reader();
        // After the guaranteed time, the log decides whether the key is available again.
        let counts = |stored: &Stored| self.now_ms() < stored.at_ms.saturating_add(KEY_MS_KEPT);
        match reader.stored(idempotency.key).filter(counts) {
            None => Ok(Begun::First(claim)),
            Some(stored) if !idempotency.repeats(stored.fingerprint) => {
                Err(KeyError::Reused.into())
            }
            Some(stored) => {
                let outcome = Outcome::Replayed(Arc::new(stored.outcome));
                self.settle(outcome, reader.applied_index()).map(Begun::Stored)
            }
        }
    }
}

impl App {
    /// Returns the stored answer if there is one, whatever the current state is; otherwise submits
    /// the command that `verb` makes.
    pub async fn submit_keyed<E: From<Error>>(
        &self,
        idempotency: Idempotency,
        verb: impl FnOnce() -> Result<Verb, E>,
    ) -> Result<Applied, E> {
        let _claim = match self.begin(idempotency)? {
            Begun::Stored(applied) => return Ok(applied),
            Begun::First(claim) => claim,
        };
        let command = Command::keyed(idempotency, verb()?);
        Ok(self.submit(command, None).await?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use holdfast_engine::Principal;

    #[test]
    fn one_request_per_key_runs_at_a_time() {
        let in_flight = InFlight::new();
        let claim = in_flight.claim(1).unwrap();
        let refused = in_flight.claim(1).err().unwrap();
        assert!(matches!(refused, Error::Key(KeyError::InProgress)));
        assert!(in_flight.claim(2).is_ok());
        drop(claim);
        assert!(in_flight.claim(1).is_ok());
    }

    #[test]
    fn one_principal_cannot_use_all_requests_in_flight() {
        for (one, other, share) in [
            (Principal::Guest(1), Principal::Guest(2), IN_FLIGHT_PER_GUEST_MAX),
            (Principal::Partner(1), Principal::Admin(1), IN_FLIGHT_PER_ORGANISATION_MAX),
        ] {
            let in_flight = InFlight::new();
            let key = |whose, number: usize| Idempotency::of(whose, (number as u128) << 64, 0).key;
            let mut claims: Vec<_> =
                (0..share).map(|number| in_flight.claim(key(one, number)).unwrap()).collect();
            let refused = in_flight.claim(key(one, share)).err().unwrap();
            assert!(matches!(refused, Error::Key(KeyError::ShareRunning)));
            assert!(in_flight.claim(key(other, 0)).is_ok());
            claims.pop();
            assert!(in_flight.claim(key(one, share)).is_ok());
            drop(claims);
            assert!(in_flight.running.of_owners.is_empty());
        }
    }
}
