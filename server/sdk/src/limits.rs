//! Bounds of the client, and the defaults of those that a caller can set.

use std::time::Duration;

/// Items in one batch, as the server allows.
pub const GATHERED_ITEMS_MAX: usize = 256;

/// Bytes of the items of one batch with their commas. The whole body then has at most 256 KiB like
/// any other request, so that no proxy needs a higher limit for batches.
pub const GATHERED_BYTES_MAX: usize = 256 * 1024 - 12;

/// Holds that wait for a batch, and as many bookings. Further calls wait for a place.
pub const QUEUE_ITEMS_MAX: usize = 4_096;

/// Batches of holds in flight at once, and as many batches of bookings.
pub const BATCHES_IN_FLIGHT_DEFAULT: usize = 4;

/// Requests outside batches that are in flight at once. Further calls wait.
pub const REQUESTS_IN_FLIGHT_MAX: usize = 64;

/// Characters of an idempotency key, as the server allows.
pub const KEY_CHARS_MAX: usize = 255;

/// Bytes of a reply.
pub const REPLY_BYTES_MAX: usize = 64 << 20;

/// How long a node may take to accept a connection.
pub const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);

/// How long one attempt may take.
pub const ATTEMPT_TIMEOUT_DEFAULT: Duration = Duration::from_secs(15);

/// How long a call may take with all its attempts.
pub const DEADLINE_DEFAULT: Duration = Duration::from_secs(60);

/// Longer deadlines are cut to this: the shortest time for which the server remembers a key.
pub const DEADLINE_MAX: Duration = Duration::from_secs(3_600);

/// The longest wait before the second attempt; it doubles with each further one.
pub const BACKOFF_FIRST: Duration = Duration::from_millis(20);

/// The longest wait between two attempts, besides `Retry-After`.
pub const BACKOFF_MAX: Duration = Duration::from_secs(1);
