//! Guests' encryption keys in the model: a key that was destroyed never comes back.

use holdfast_engine::Reader;
use holdfast_engine::booking::WrappedKey;

use super::Model;

impl Model {
    pub(super) fn keep_guest_key(&mut self, guest: u128, key: Option<&WrappedKey>) {
        let Some(key) = key else { return };
        let keys = self.guest_keys.entry(guest).or_default();
        if keys.iter().all(|known| known.key != key.key) {
            keys.push(key.clone());
        }
    }

    pub(super) fn destroy_guest_keys(&mut self, guest: u128, ids: &[u128]) {
        let Some(keys) = self.guest_keys.get_mut(&guest) else { return };
        for key in keys.iter_mut().filter(|key| ids.contains(&key.key)) {
            key.bytes.clear();
        }
    }

    pub(super) fn compare_guest_keys(&self, reader: &Reader) -> Result<(), String> {
        for (&guest, keys) in &self.guest_keys {
            let usable = keys.iter().filter(|key| !key.bytes.is_empty());
            let expected: Vec<_> = usable.map(|key| key.key).collect();
            let seen = reader.guest_key_ids(guest);
            if seen != expected {
                return Err(format!("guest {guest} has the keys {seen:?}, expected {expected:?}"));
            }
        }
        Ok(())
    }
}
