//! When this node last heard each leader, so that it does not wait for one that has failed.

use std::collections::BTreeMap;
use std::time::Duration;

use parking_lot::Mutex;

/// The arrival of each leader's last heartbeat, as time since this node's start.
#[derive(Debug, Default)]
pub(crate) struct Heartbeats(Mutex<BTreeMap<u64, Duration>>);

impl Heartbeats {
    pub fn note(&self, leader: u64, now: Duration) {
        self.0.lock().insert(leader, now);
    }

    pub fn last_of(&self, leader: u64) -> Option<Duration> {
        self.0.lock().get(&leader).copied()
    }

    /// The leader that was heard last, and when.
    pub fn latest(&self) -> Option<(u64, Duration)> {
        self.0.lock().iter().map(|(leader, at)| (*leader, *at)).max_by_key(|(_, at)| *at)
    }
}
