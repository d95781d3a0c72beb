//! Counts the requests that stay open, in all and by caller.
//!
//! Such a request keeps a connection that cannot be closed to make room for another one.

use std::collections::HashMap;
use std::hash::Hash;
use std::sync::Arc;

use holdfast_api_types::error::events::EventError;
use parking_lot::Mutex;

pub(super) struct Seats<K> {
    all_max: usize,
    each_max: usize,
    /// In all, and by caller.
    taken: Mutex<(usize, HashMap<K, usize>)>,
}

/// Free again when it is dropped.
pub(super) struct Seat<K: Copy + Eq + Hash> {
    seats: Arc<Seats<K>>,
    caller: K,
}

impl<K: Copy + Eq + Hash> Seats<K> {
    pub fn new(all_max: usize, each_max: usize) -> Arc<Self> {
        Arc::new(Self { all_max, each_max, taken: Mutex::default() })
    }

    pub fn take(self: &Arc<Self>, caller: K) -> Result<Seat<K>, EventError> {
        let (all, each) = &mut *self.taken.lock();
        if each.get(&caller).is_some_and(|own| *own >= self.each_max) {
            return Err(EventError::TooMany);
        }
        if *all >= self.all_max {
            return Err(EventError::Full);
        }
        *all += 1;
        *each.entry(caller).or_default() += 1;
        Ok(Seat { seats: Arc::clone(self), caller })
    }

    pub fn taken(&self) -> usize {
        self.taken.lock().0
    }
}

impl<K: Copy + Eq + Hash> Drop for Seat<K> {
    fn drop(&mut self) {
        let (all, each) = &mut *self.seats.taken.lock();
        *all -= 1;
        match each.get_mut(&self.caller) {
            Some(own) if *own > 1 => *own -= 1,
            _ => drop(each.remove(&self.caller)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seats_are_limited_by_caller_and_in_all_until_they_are_dropped() {
        let seats = Seats::new(3, 2);
        let taken = ['a', 'a', 'b'].map(|caller| seats.take(caller).unwrap());
        assert!(matches!(seats.take('a'), Err(EventError::TooMany)));
        assert!(matches!(seats.take('b'), Err(EventError::Full)));
        drop(taken);
        assert_eq!(*seats.taken.lock(), (0, HashMap::new()));
    }
}
