//! Bounds of operators' requests, long polls and availability streams.

use std::time::Duration;

/// Entries that `admin log` shows at most.
pub const LOG_PAGE_ENTRIES_MAX: usize = 1_000;

/// Entries and commands after which one request of `admin log` stops reading.
pub const LOG_PAGE_WORK_MAX: usize = 10_000;

/// Changes in one reply to an operator who reads the change feed, by default.
pub const FEED_ITEMS_DEFAULT: usize = 20;

/// Most changes in such a reply.
pub const FEED_ITEMS_MAX: usize = 1_000;

/// Blocks of the change feed that are searched for one such reply.
pub const FEED_BATCHES_READ_MAX: usize = 256;

/// How long such a call waits for the next change.
pub const FEED_WAIT_MAX: Duration = Duration::from_secs(10);

/// How long `/metrics` waits for data from other nodes.
pub const METRICS_WAIT: Duration = Duration::from_secs(1);

/// Interval of progress lines of a verification in a running node.
pub const VERIFY_TELL_EVERY: Duration = Duration::from_millis(250);

/// The part of a request's timeout that a long poll for events leaves for its reply.
pub const POLL_REPLY_TIME: Duration = Duration::from_millis(500);

/// Longest silence of an availability stream; at most half of the timeout of idle connections.
pub const HEARTBEAT_EVERY: Duration = Duration::from_secs(15);

/// How long a browser waits before it resumes an availability stream.
pub const RECONNECT_AFTER: Duration = Duration::from_secs(2);

/// Bytes of an availability stream's events after which other streams get a turn.
pub const EVENTS_PIECE_BYTES: usize = 16 * 1024;
