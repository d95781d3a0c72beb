//! Bounds of `holdfast ari`, `holdfast probe` and `holdfast health`.

use std::time::Duration;

/// Bytes of unanswered lines at which `ari push` waits; it keeps them to send them again.
pub const PUSH_UNANSWERED_BYTES_MAX: usize = 512 * 1024;

/// Lines that `ari push` reads ahead, and sends at once.
pub const PUSH_AHEAD_LINES_MAX: usize = 512;

/// Silence of its input after which `ari push` ends its request; the next line starts another.
pub const PUSH_IDLE_MAX: Duration = Duration::from_secs(5);

/// Rejected lines that a report lists.
pub const ARI_ERRORS_LISTED_MAX: usize = 100;

/// Hotels of a partner up to which `ari push` and `ari diff` fetch their names without `--hotel`.
pub const ARI_HOTELS_KNOWN_MAX: usize = 10;

/// Hotels that `ari diff` fetches by name; for a file with more, it fetches the whole organisation.
pub const DIFF_HOTELS_NAMED_MAX: usize = 50;

/// How long `holdfast health` waits for the node.
pub const HEALTH_WAIT_MAX: Duration = Duration::from_secs(4);

/// How long a step of the probe may take, and a request for its metrics.
pub const PROBE_STEP_MAX: Duration = Duration::from_secs(10);

/// How long a token lasts that the probe signs for one round, in seconds.
pub const PROBE_TOKEN_TTL_S: u64 = 300;

/// Connections that the probe serves its metrics on at once.
pub const PROBE_CONNECTIONS_MAX: usize = 16;
