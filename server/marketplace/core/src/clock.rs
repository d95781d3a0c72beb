//! The process's clocks: wall clock for tokens, file dates and new ids, elapsed time for metrics.
//!
//! Nothing here affects stays: "today", expiry and deadlines use log time, which the node provides.
#![expect(clippy::disallowed_methods, reason = "the only place in the server that reads clocks")]

use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

/// Milliseconds since 1970 by this machine's wall clock.
pub fn wall_clock_ms() -> u64 {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .map_or(0, |since| u64::try_from(since.as_millis()).unwrap_or(u64::MAX))
}

/// This machine's wall clock at its full precision.
pub fn wall_clock() -> SystemTime {
    SystemTime::now()
}

/// Seconds since 1970 by this machine's wall clock.
pub fn wall_clock_s() -> u64 {
    wall_clock_ms() / 1_000
}

/// Processor time that this process has used.
pub fn cpu() -> Duration {
    let used = rustix::time::clock_gettime(rustix::time::ClockId::ProcessCPUTime);
    used.try_into().unwrap_or_default()
}

/// A starting point for measurements.
pub fn instant() -> Instant {
    Instant::now()
}

/// The time as timers see it; tests can pause it.
pub fn timer() -> tokio::time::Instant {
    tokio::time::Instant::now()
}

/// Whole milliseconds, rounded up, so that the value remains an upper bound.
pub fn millis_up(age: Duration) -> u64 {
    u64::try_from(age.as_nanos().div_ceil(1_000_000)).unwrap_or(u64::MAX)
}
