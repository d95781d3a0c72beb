//! Atomics and locks: the standard library's, or a model checker's.
//!
//! Built with `--cfg holdfast_sync="loom"` or `"shuttle"`, the same source runs under every thread
//! schedule, or under many. **Invariant**: every atomic that two threads of the engine share comes
//! from here. Those inside other crates (`arc-swap`, `dashmap`, `papaya`) are not scheduled.

use std::sync::PoisonError;

/// Whether a model checker schedules this build. It creates each atomic anew for every schedule, so
/// tables are only as large as its tests need.
pub const SCHEDULED: bool = cfg!(any(holdfast_sync = "loom", holdfast_sync = "shuttle"));

#[cfg(holdfast_sync = "loom")]
pub use loom::sync::atomic::{AtomicU16, AtomicU32, AtomicU64, AtomicUsize};
#[cfg(holdfast_sync = "shuttle")]
pub use shuttle::sync::atomic::{AtomicU16, AtomicU32, AtomicU64, AtomicUsize};
#[cfg(not(any(holdfast_sync = "loom", holdfast_sync = "shuttle")))]
pub use std::sync::atomic::{AtomicU16, AtomicU32, AtomicU64, AtomicUsize};

// Shuttle schedules locks too, because threads may switch while one is held: code that holds a lock
// uses atomics. Under loom, threads share no such lock.
#[cfg(holdfast_sync = "shuttle")]
pub use shuttle::sync::{Mutex, MutexGuard};
#[cfg(not(holdfast_sync = "shuttle"))]
pub use std::sync::{Mutex, MutexGuard};

// A lock that threads share under loom too.
#[cfg(not(holdfast_sync = "loom"))]
pub use self::{Mutex as ScheduledMutex, MutexGuard as ScheduledMutexGuard};
#[cfg(holdfast_sync = "loom")]
pub use loom::sync::{Mutex as ScheduledMutex, MutexGuard as ScheduledMutexGuard};

/// Locks a mutex, even a poisoned one. Only a panic of the writer poisons it, and that ends the
/// node; other threads continue until then.
pub fn lock<T: ?Sized>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

// Whether a known bug is put back, to prove that the checkers find it. Other builds have none.
#[cfg(all(test, holdfast_checked))]
pub use crate::checked::schedules::has_bug;
#[cfg(not(all(test, holdfast_checked)))]
#[inline]
pub const fn has_bug(_name: &str) -> bool {
    false
}
