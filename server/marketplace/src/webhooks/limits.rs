//! Bounds of webhooks.

use std::time::Duration;

/// Webhooks of one organisation.
pub const WEBHOOKS_PER_PARTNER_MAX: usize = 32;

/// Tests and redeliveries of one webhook that wait.
pub const WEBHOOK_REQUESTS_MAX: usize = 16;

/// How long a retry of the request that made a secret gets it again, in milliseconds.
pub const SECRET_REPLAY_MS: u64 = 60 * 60 * 1_000;

/// How long a secret still signs after its rotation, in milliseconds.
pub const SECRET_OVERLAP_MS: u64 = 24 * 60 * 60 * 1_000;

/// Timeout of one attempt, from looking up the name to the head of the answer.
pub const DELIVERY_TIMEOUT: Duration = Duration::from_secs(10);

/// The pause after the first failure, in milliseconds; it doubles with each further one.
pub const DELIVERY_PAUSE_FIRST_MS: u64 = 1_000;

/// The longest pause between attempts, in milliseconds.
pub const DELIVERY_PAUSE_MAX_MS: u64 = 60 * 60 * 1_000;

/// How long a webhook may fail before it is disabled, in milliseconds.
pub const DELIVERY_PATIENCE_MS: u64 = 3 * 24 * 60 * 60 * 1_000;

/// Attempts in one record of a delivery log. Part of the format.
pub const LOG_PAGE_ATTEMPTS: u64 = 16;

/// Records of one delivery log; a new one replaces the oldest. Part of the format.
pub const LOG_PAGES: u64 = 8;

/// Of those, to one organisation; never more than a quarter.
pub const OUTBOUND_PER_PARTNER_MAX: usize = 32;

/// Of those, to one webhook, each for other hotels.
pub const OUTBOUND_PER_WEBHOOK_MAX: usize = 8;

/// Names that are being looked up; each takes a thread. Failing webhooks and tests get at most half of
/// these, and half of the connections.
pub const LOOKUPS_MAX: usize = 256;

/// Addresses of one name that are tried.
pub const ADDRESSES_TRIED_MAX: usize = 4;

/// How long one of them may take to connect, unless it is the last.
pub const CONNECT_WAIT_MAX: Duration = Duration::from_secs(2);

/// Bytes that are read from one connection, TLS included.
pub const RECEIVED_BYTES_MAX: u64 = 256 * 1024;

/// Events that a webhook sends in one turn.
pub const TURN_EVENTS_MAX: usize = 64;

/// Their size at which a turn takes no further one, in bytes.
pub const TURN_BYTES_MAX: usize = 128 * 1024;

/// Blocks of the change feed that a turn searches.
pub const TURN_BLOCKS_MAX: usize = 64;

/// The pause of a webhook whose events cannot be read, in milliseconds.
pub const UNREADABLE_PAUSE_MS: u64 = 10_000;

/// How often a node checks whether it has to send, and which retries are due.
pub const WEBHOOKS_LOOK_EVERY: Duration = Duration::from_millis(100);

/// The pause between two reads of the newest changes, so that each finds several.
pub const WEBHOOKS_READ_PAUSE: Duration = Duration::from_millis(10);

/// How often progress is stored. What was sent since is sent again after a change of leader.
pub const PROGRESS_STORE_EVERY: Duration = Duration::from_millis(250);

/// Webhooks whose progress one transaction stores.
pub const PROGRESS_AT_ONCE: usize = 128;

/// Age up to which undelivered events are put into snapshots, in milliseconds.
pub const BACKLOG_CARRIED_MS: u64 = 5 * 60 * 1_000;
