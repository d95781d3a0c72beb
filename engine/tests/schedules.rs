//! Invariants under a checker that schedules the engine's atomics (`engine/src/sync.rs`).
//!
//! The package `engine/schedules` compiles these tests into the engine with the atomics of loom
//! (every schedule, and the memory model), of shuttle (many schedules of a larger mix) or, by
//! default, of the machine. `./dev schedules` runs them, and again with bugs put back. Atomics
//! inside tables of other crates are not scheduled.

#[cfg(holdfast_sync = "loom")]
mod every;
#[cfg(holdfast_sync = "shuttle")]
mod many;
#[cfg(not(any(holdfast_sync = "loom", holdfast_sync = "shuttle")))]
#[path = "stress.rs"]
mod stress;
mod waiters;

/// Whether `HOLDFAST_BUG` puts this bug back (`engine/src/sync.rs`).
pub fn has_bug(name: &str) -> bool {
    static BUG: std::sync::OnceLock<Option<String>> = std::sync::OnceLock::new();
    BUG.get_or_init(|| std::env::var("HOLDFAST_BUG").ok()).as_deref() == Some(name)
}
