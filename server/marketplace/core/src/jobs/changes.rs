//! What applied entries have changed, for a leader's job that stores no position.
//!
//! **Invariant:** the thread that applies the log never waits for the job. If the job falls behind,
//! the list is dropped, and the job looks at everything instead.

use std::sync::Arc;

use holdfast_engine::Event;
use holdfast_replication::Follower;
use parking_lot::Mutex;

/// Clones share the list: `None` while nobody takes it, or if it grew too long.
#[derive(Debug, Clone)]
pub struct Changes<T>(Arc<Mutex<Option<Vec<T>>>>);

impl<T> Default for Changes<T> {
    fn default() -> Self {
        Self(Arc::default())
    }
}

impl<T: Send + 'static> Changes<T> {
    /// The function that the node calls with the events of each entry. It calls `other` too.
    pub fn follower(
        &self,
        length_max: usize,
        change_of: fn(&Event) -> Option<T>,
        mut other: Follower,
    ) -> Follower {
        let shared = Arc::clone(&self.0);
        Box::new(move |entry| {
            other(entry);
            let mut changes = entry.events.iter().filter_map(change_of).peekable();
            if changes.peek().is_some() {
                let mut list = shared.lock();
                list.take_if(|all| all.len() >= length_max);
                if let Some(all) = list.as_mut() {
                    all.extend(changes);
                }
            }
        })
    }

    /// The changes since the last call; `None` if anything may have changed.
    pub fn take(&self) -> Option<Vec<T>> {
        self.0.lock().replace(Vec::new())
    }

    /// Collects nothing until the next [`Self::take`].
    pub fn stop_collecting(&self) {
        *self.0.lock() = None;
    }
}
