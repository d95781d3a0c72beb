//! A table of fixed size for the state of callers' buckets.
//!
//! A caller has a few possible slots. If all are taken, it replaces the least active caller, whose
//! bucket will be full again first. **Invariant:** a full bucket and an unknown one are equivalent,
//! so nothing is lost while there are fewer active callers than slots.

use std::sync::{Mutex, PoisonError};

use governor::nanos::Nanos;
use governor::state::StateStore;

/// Possible slots per caller.
const WAYS: usize = 8;

/// A caller's hash, and when its bucket is full again. The hash 0 means an empty slot.
type Slot = (u64, u64);

pub struct Buckets {
    sets: Box<[Mutex<[Slot; WAYS]>]>,
}

impl Buckets {
    /// For this many callers.
    pub fn new(callers_max: usize) -> Self {
        let sets = callers_max.div_ceil(WAYS).max(1);
        Self { sets: (0..sets).map(|_| Mutex::new([(0, 0); WAYS])).collect() }
    }
}

impl StateStore for Buckets {
    /// A hash with a secret seed.
    type Key = u64;

    fn measure_and_replace<T, F, E>(&self, key: &u64, measure: F) -> Result<T, E>
    where
        F: Fn(Option<Nanos>) -> Result<(T, Nanos), E>,
    {
        let key = (*key).max(1);
        // The high half selects the set; the whole hash identifies the caller.
        let at = (key >> 32) as usize % self.sets.len();
        let Some(set) = self.sets.get(at) else {
            // Never happens, because a set has slots.
            return measure(None).map(|(answer, _)| answer);
        };
        let mut set = set.lock().unwrap_or_else(PoisonError::into_inner);
        let known = set.iter().position(|slot| slot.0 == key);
        let state = known.and_then(|at| set.get(at)).map(|slot| Nanos::from(slot.1));
        let (answer, full_at) = measure(state)?;
        let slot = match known {
            Some(at) => set.get_mut(at),
            None => set.iter_mut().min_by_key(|slot| slot.1),
        };
        if let Some(slot) = slot {
            *slot = (key, full_at.as_u64());
        }
        Ok(answer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn take(buckets: &Buckets, key: u64, full_at: u64) -> Option<u64> {
        let seen = |state: Option<Nanos>| Ok::<_, ()>((state.map(Nanos::as_u64), full_at.into()));
        buckets.measure_and_replace(&key, seen).unwrap()
    }

    #[test]
    fn a_new_caller_replaces_the_least_active_one() {
        let buckets = Buckets::new(WAYS);
        for key in 1..=WAYS as u64 {
            assert_eq!(take(&buckets, key, 100 + key), None);
        }
        // All slots are taken, and the first one's bucket is full again first.
        assert_eq!(take(&buckets, 2, 102), Some(102));
        assert_eq!(take(&buckets, 99, 500), None);
        assert_eq!(take(&buckets, 99, 500), Some(500));
        assert_eq!(take(&buckets, 2, 102), Some(102));
        assert_eq!(take(&buckets, 1, 101), None);
    }

    #[test]
    fn a_refusal_leaves_the_bucket_as_it_was() {
        let buckets = Buckets::new(WAYS);
        take(&buckets, 7, 70);
        assert!(buckets.measure_and_replace(&7, |_| Err::<((), Nanos), _>(())).is_err());
        assert_eq!(take(&buckets, 7, 71), Some(70));
    }
}
