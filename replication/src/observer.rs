//! What a node reports about its log while it runs, for metrics and traces.
//!
//! The observer owns the clock, so a node without one reads none. **Invariant**: the state does not
//! depend on an observer, and the replay at a start is not reported.

use std::time::Instant;

use holdfast_engine::Command;

/// Called on the threads that write and apply the log. It must be quick, and must not block.
pub trait Observer: Send + Sync {
    /// The beginning of a step that will be reported.
    fn now(&self) -> Instant;

    /// This many entries were written with one sync.
    fn synced(&self, began: Instant, entries: usize);

    /// The entry at `index` was applied. Nobody has learned its outcomes yet.
    fn applied(&self, began: Instant, index: u64, commands: &[Command]);
}
