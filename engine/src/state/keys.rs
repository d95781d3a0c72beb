//! Idempotency keys and their answers in memory, kept for a day and limited in number.
//!
//! Doors read the table while apply writes it. **Invariant**: an answer is kept for at least
//! [`KEY_MS_SURE`]; a command that needs its place sooner is refused.

mod answer;

pub(crate) use answer::Answer;

use std::sync::atomic::Ordering;

use super::Shared;
use super::owners::{Kept as Share, Owners};
use super::prefetching::COMMANDS_AHEAD;
use crate::civil::LogTimeMs;
use crate::codec::{Decode, Encode, encoded_as};
use crate::command::Idempotency;
use crate::limits::{KEY_MS_KEPT, KEY_MS_SURE};
use crate::outcome::Outcome;
use crate::storage::{Kept, Queue, Table};

/// A stored answer.
#[derive(Debug, Clone, Encode, Decode)]
pub struct Stored {
    /// Digest of the request that got it.
    pub fingerprint: u128,
    pub outcome: Outcome,
    pub at_ms: LogTimeMs,
}

/// An idempotency key, aligned like an id so that records and queue entries have no padding.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
#[repr(C, packed(8))]
pub(crate) struct Key(pub u128);

encoded_as!(Key, u128, |key| key.0, |bits| Some(Self(bits)));

/// The part that doors read.
pub(crate) type Keys = Table<Key, Answer>;

/// The writer's part: which keys to forget, oldest first.
#[derive(Debug, Default)]
pub struct Forgetting {
    by_age: Queue<(LogTimeMs, Key)>,
}

impl Forgetting {
    /// Makes room for one more key if all `places` are taken. False if every answer is too young.
    pub(crate) fn make_room(
        &mut self,
        keys: &Keys,
        owners: &mut Owners,
        now: LogTimeMs,
        places: usize,
    ) -> bool {
        if self.by_age.len() < places {
            return true;
        }
        self.forget_older(keys, owners, now.saturating_sub(KEY_MS_SURE), 1) == 1
    }

    /// Stores the answer to a new key.
    pub(crate) fn store(&mut self, keys: &Keys, owners: &mut Owners, key: u128, stored: Stored) {
        if let Some(owner) = Idempotency::owner_of(key) {
            owners.add(owner, Share::Keys);
        }
        self.by_age.push((stored.at_ms, Key(key)));
        keys.add(Key(key), stored.into());
    }

    /// When each answer was given, and its key, oldest first.
    pub fn by_age(&self) -> impl Iterator<Item = (LogTimeMs, u128)> {
        self.by_age.iter().map(|&(at, key)| (at, key.0))
    }

    pub(super) const fn count(&self) -> usize {
        self.by_age.len()
    }

    /// The key at a position, counted from the oldest.
    pub(super) fn key_at(&self, at: usize) -> Option<Key> {
        self.by_age.get(at).map(|&(_, key)| key)
    }

    /// Takes the oldest key. The caller removes its answer.
    pub(super) fn pop(&mut self) -> Option<Key> {
        self.by_age.pop().map(|(_, key)| key)
    }

    /// The current order of ages, for a capture.
    pub(super) fn keep(&mut self) -> Kept<(LogTimeMs, Key)> {
        self.by_age.keep()
    }

    /// Adds the next oldest key while a state is loaded.
    pub(super) fn load(&mut self, owners: &mut Owners, at: LogTimeMs, key: u128) {
        if let Some(owner) = Idempotency::owner_of(key) {
            owners.add(owner, Share::Keys);
        }
        self.by_age.push((at, Key(key)));
    }

    /// Forgets at most `max` answers that are old enough. Returns how many.
    pub(crate) fn forget(
        &mut self,
        keys: &Keys,
        owners: &mut Owners,
        now: LogTimeMs,
        max: u32,
    ) -> u32 {
        self.forget_older(keys, owners, now.saturating_sub(KEY_MS_KEPT), max)
    }

    /// Prefetches the answers that are forgotten next.
    fn prefetch_oldest(&self, keys: &Keys, owners: &Owners) {
        let next = || self.by_age.iter().take(COMMANDS_AHEAD);
        next().for_each(|(_, key)| keys.prefetch(key));
        next().for_each(|(_, key)| keys.prefetch_record(key));
        for (_, key) in next() {
            keys.look(key, Answer::prefetch);
            if let Some(owner) = Idempotency::owner_of(key.0) {
                owners.prefetch(owner);
            }
        }
    }

    fn forget_older(&mut self, keys: &Keys, owners: &mut Owners, than: LogTimeMs, max: u32) -> u32 {
        let mut forgotten = 0;
        while let Some(&(at, key)) = self.by_age.first() {
            if at > than || forgotten >= max {
                break;
            }
            if max > 1 && (forgotten as usize).is_multiple_of(COMMANDS_AHEAD) {
                self.prefetch_oldest(keys, owners);
            }
            keys.remove(&key);
            if let Some(owner) = Idempotency::owner_of(key.0) {
                owners.remove(owner, Share::Keys);
            }
            self.by_age.pop();
            forgotten += 1;
        }
        forgotten
    }
}

impl Shared {
    /// Whether the release `8da6aff`, whose keys name no owner, may have given an answer that is
    /// less than a day old. Otherwise doors need not look for such keys.
    #[must_use]
    pub fn may_have_legacy_keys(&self) -> bool {
        // Relaxed: it is set before the answer is published.
        self.legacy_keys_until.load(Ordering::Relaxed) != 0
    }

    /// Called before an answer is stored. Any under rules 1 or from a snapshot may be a legacy one.
    pub(super) fn note_answer(&self, now: LogTimeMs, may_be_legacy: bool) {
        let until = &self.legacy_keys_until;
        // Relaxed: only the writer stores it.
        if may_be_legacy {
            until.store(now.saturating_add(KEY_MS_KEPT).0, Ordering::Relaxed);
        } else if (1..now.0).contains(&until.load(Ordering::Relaxed)) {
            until.store(0, Ordering::Relaxed);
        }
    }
}
