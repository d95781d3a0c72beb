//! The client's clock, and names that no other run has.

#![expect(clippy::disallowed_methods, reason = "the only place in the client that reads clocks")]

use std::time::{Instant, SystemTime, UNIX_EPOCH};

/// A starting point for measurements.
pub fn instant() -> Instant {
    Instant::now()
}

/// Milliseconds since 1970 by this machine's wall clock.
pub fn wall_clock_ms() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_millis() as u64)
}

/// 32 hexadecimal digits that begin with the time, for idempotency keys.
pub fn unique_name() -> String {
    uuid::Uuid::now_v7().simple().to_string()
}
