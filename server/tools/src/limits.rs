//! Bounds of `holdfast ari`.

use std::time::Duration;

/// Bytes of unanswered lines at which `ari push` waits; it keeps them to send them again.
pub const PUSH_UNANSWERED_BYTES_MAX: usize = 512 * 1024;

/// Lines that `ari push` reads ahead, and sends at once.
pub const PUSH_AHEAD_LINES_MAX: usize = 512;

/// Silence of its input after which `ari push` ends its request; the next line starts another.
pub const PUSH_IDLE_MAX: Duration = Duration::from_secs(5);

/// Rejected lines that a report lists.
pub const ARI_ERRORS_LISTED_MAX: usize = 100;

/// Hotels that `ari diff` fetches by name; for a file with more, it fetches the whole organisation.
pub const DIFF_HOTELS_NAMED_MAX: usize = 50;
