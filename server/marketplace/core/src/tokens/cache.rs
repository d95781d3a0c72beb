//! Verified tokens, by the hash of their bytes.
//!
//! A fixed table: each hash has one slot, and a newer token replaces an older one. So it needs no
//! eviction and allocates nothing, and a lost entry only costs one more check. Each slot has its own
//! lock, which is held for a few instructions.

use std::sync::Arc;

use holdfast_api_types::principal::Principal;
use parking_lot::Mutex;

use crate::tokens::limits::TOKEN_CACHE_SLOTS;

struct Entry<T> {
    digest: blake3::Hash,
    bearer: Arc<T>,
}

pub struct TokenCache<T = Principal> {
    slots: Box<[Mutex<Option<Entry<T>>>]>,
}

impl<T> TokenCache<T> {
    pub fn new() -> Self {
        Self { slots: (0..TOKEN_CACHE_SLOTS).map(|_| Mutex::new(None)).collect() }
    }

    pub fn get(&self, digest: &blake3::Hash) -> Option<Arc<T>> {
        let entry = self.slots.get(slot(digest))?.lock();
        let entry = entry.as_ref()?;
        (entry.digest == *digest).then(|| entry.bearer.clone())
    }

    pub fn put(&self, digest: blake3::Hash, bearer: Arc<T>) {
        if let Some(place) = self.slots.get(slot(&digest)) {
            let older = place.lock().replace(Entry { digest, bearer });
            // After the lock is released.
            drop(older);
        }
    }
}

impl<T> Default for TokenCache<T> {
    fn default() -> Self {
        Self::new()
    }
}

fn slot(digest: &blake3::Hash) -> usize {
    let [first, second, third, fourth, ..] = *digest.as_bytes();
    u32::from_le_bytes([first, second, third, fourth]) as usize % TOKEN_CACHE_SLOTS
}
