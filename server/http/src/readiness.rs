//! Whether the node should get traffic.

use std::sync::atomic::{AtomicU8, Ordering};

/// The phase that `/readyz` reports.
pub struct Readiness {
    phase: AtomicU8,
}

const LOADING: u8 = 0;
const SERVING: u8 = 1;
const STOPPING: u8 = 2;
/// The cluster's settings are missing, or no leader has confirmed this node's state yet.
const STARTING: u8 = 3;
const STARTING_THEN_LOADING: u8 = 4;

impl Readiness {
    pub fn new(in_cluster: bool, after_load: bool) -> Self {
        let phase = match (in_cluster, after_load) {
            (false, false) => SERVING,
            (false, true) => LOADING,
            (true, false) => STARTING,
            (true, true) => STARTING_THEN_LOADING,
        };
        Self { phase: AtomicU8::new(phase) }
    }

    /// The log has the cluster's settings, and this node's state is confirmed.
    pub fn set_settled(&self) {
        for (from, to) in [(STARTING, SERVING), (STARTING_THEN_LOADING, LOADING)] {
            // Relaxed: an independent flag; it publishes nothing.
            let _ = self.phase.compare_exchange(from, to, Ordering::Relaxed, Ordering::Relaxed);
        }
    }

    /// The demo's data is loaded.
    pub fn set_loaded(&self) {
        // Relaxed: an independent flag; it publishes nothing.
        let _ = self.phase.compare_exchange(LOADING, SERVING, Ordering::Relaxed, Ordering::Relaxed);
    }

    pub fn set_stopping(&self) {
        // Relaxed: as above.
        self.phase.store(STOPPING, Ordering::Relaxed);
    }

    pub fn name(&self) -> &'static str {
        // Relaxed: as above.
        match self.phase.load(Ordering::Relaxed) {
            LOADING => "loading",
            SERVING => "serving",
            STARTING | STARTING_THEN_LOADING => "starting",
            _ => "stopping",
        }
    }

    pub fn is_ready(&self) -> bool {
        // Relaxed: as above.
        self.phase.load(Ordering::Relaxed) == SERVING
    }
}
