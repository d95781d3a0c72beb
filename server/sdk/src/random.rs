//! Idempotency keys and jitter.

#![expect(clippy::disallowed_methods, reason = "the only place here that draws random numbers")]

use std::time::Duration;

/// 128 random bits as hexadecimal digits.
pub fn key() -> String {
    format!("{:032x}", rand::random::<u128>())
}

/// Between half of `wait` and all of it.
pub fn jittered(wait: Duration) -> Duration {
    wait.mul_f64(0.5 + rand::random::<f64>() / 2.0)
}
