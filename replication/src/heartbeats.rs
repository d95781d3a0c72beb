//! When this node last heard each leader, so that it does not wait for one that has failed.

use std::collections::BTreeMap;
use std::time::Duration;

use parking_lot::Mutex;

#[derive(Debug, Default)]
pub(crate) struct Heartbeats(Mutex<BTreeMap<u64, Heartbeat>>);

/// A leader's last heartbeat.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Heartbeat {
    pub leader: u64,
    /// Its arrival, as time since this node's start.
    pub at: Duration,
    /// The leader's process seems to have ended since.
    pub is_gone: bool,
}

impl Heartbeats {
    pub fn note(&self, leader: u64, at: Duration) {
        self.0.lock().insert(leader, Heartbeat { leader, at, is_gone: false });
    }

    /// Holds until the leader's next heartbeat.
    pub fn note_gone(&self, leader: u64) {
        self.0.lock().entry(leader).and_modify(|heartbeat| heartbeat.is_gone = true);
    }

    pub fn last_of(&self, leader: u64) -> Option<Heartbeat> {
        self.0.lock().get(&leader).copied()
    }

    /// The last heartbeat of any leader.
    pub fn latest(&self) -> Option<Heartbeat> {
        self.0.lock().values().copied().max_by_key(|heartbeat| heartbeat.at)
    }
}

impl Heartbeat {
    /// When a node with this much patience gives up the leader, unless it hears it again.
    pub fn given_up_at(self, patience: Duration) -> Duration {
        if self.is_gone { self.at } else { self.at + patience }
    }
}
