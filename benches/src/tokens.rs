//! Tokens for the guests of a load.
//!
//! They are signed before the load begins: the client shares the processors with the server, and a
//! signature costs it more than several requests.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};

use holdfast_server::auth::{Keys, Role};

/// The subject of the partner whose hotels a door has.
pub const PARTNER: &str = "benches";
const TTL_S: u64 = 86_400;

/// Gives each token out once, and each is of another guest.
pub struct Tokens {
    keys: Keys,
    ready: Mutex<Vec<String>>,
    signed: AtomicU64,
}

impl Tokens {
    pub fn new(keys: Keys) -> Self {
        Self { keys, ready: Mutex::default(), signed: AtomicU64::new(0) }
    }

    /// Signs tokens until `count` are ready.
    pub fn prepare(&self, count: usize) {
        let mut ready = self.ready.lock().unwrap_or_else(PoisonError::into_inner);
        let count = count.max(ready.len());
        ready.resize_with(count, || self.sign());
    }

    /// The token of a new guest; signed now if none is ready.
    pub fn take(&self) -> String {
        let ready = self.ready.lock().unwrap_or_else(PoisonError::into_inner).pop();
        ready.unwrap_or_else(|| self.sign())
    }

    /// The token of the guest with this name.
    pub fn of(&self, subject: &str) -> String {
        self.keys.mint(Role::Guest, subject, TTL_S).expect("a short name")
    }

    pub fn of_partner(&self) -> String {
        self.keys.mint(Role::Partner, PARTNER, TTL_S).expect("a short name")
    }

    fn sign(&self) -> String {
        // Relaxed: only needs to be unique.
        self.of(&format!("guest-{:020}", self.signed.fetch_add(1, Ordering::Relaxed)))
    }
}
