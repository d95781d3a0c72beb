//! Bounds of the watch on prices.

use std::time::Duration;

/// The least fall of a saved search's lowest price that is mailed, in basis points.
pub const PRICE_FALL_BP_MIN: u16 = 100;

/// The pause between two mails about prices to one user, in milliseconds.
pub const PRICE_MAIL_PAUSE_MS: u64 = 24 * 60 * 60 * 1_000;

/// The shortest pause between two rounds of checks of saved searches.
pub const PRICE_ROUND_PAUSE_MIN: Duration = Duration::from_millis(250);

/// After a round, the leader pauses this many times as long as the round took.
pub const PRICE_ROUND_PAUSE_FACTOR: u32 = 4;
