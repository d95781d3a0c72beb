//! The bounds of the mirror's batches and waits.

use std::time::Duration;

/// Bytes of changes at which a batch is full.
pub const BATCH_BYTES: usize = 8 * 1024 * 1024;
/// Changed nights at which a batch is full.
pub const BATCH_NIGHTS: usize = 200_000;
/// The pause between batches when the mirror is up to date.
pub const BATCH_PAUSE: Duration = Duration::from_millis(100);
/// Bytes of a snapshot's rows that are sent together.
pub const CHUNK_BYTES: usize = 4 * 1024 * 1024;
/// Days after a table's latest row for which partitions are made ahead.
pub const PARTITION_DAYS_AHEAD: u16 = 62;
/// After a gap, history is taken from the feed only if that reaches back at least this far.
pub const FEED_SHORT_MS: u64 = 24 * 60 * 60 * 1_000;

/// How often the runner shows that it is alive, and the other nodes try to take over.
pub const LOOK_EVERY: Duration = Duration::from_secs(1);
/// A runner that sends nothing for this long, or hears of no leader, is replaced.
pub const SILENCE_MAX: Duration = Duration::from_secs(5);
/// A holder of the lock that commits nothing for this long is reported as failing.
pub const STALL_MAX: Duration = Duration::from_secs(15);
/// How often the runner confirms its position to the feed.
pub const CONFIRM_EVERY: Duration = Duration::from_secs(2);
/// The pause after a failure. It doubles with each further one.
pub const RETRY_MIN: Duration = Duration::from_millis(200);
/// The longest such pause.
pub const RETRY_MAX: Duration = Duration::from_secs(5);
/// The longest pause after failed resynchronisations, because each writes a snapshot.
pub const RESYNC_RETRY_MAX: Duration = Duration::from_secs(300);

/// How long connecting to one host, or a small query, may take.
pub const QUERY_WAIT_MAX: Duration = Duration::from_secs(10);
/// How long a node waits for the second connection with which it looks for a pooler.
pub const POOLER_PROBE_WAIT_MAX: Duration = Duration::from_secs(2);
/// How long writing one batch may take.
pub const BATCH_WAIT_MAX: Duration = Duration::from_secs(300);
/// How long a migration, a resynchronisation or a verification may take.
pub const RESYNC_WAIT_MAX: Duration = Duration::from_secs(6 * 60 * 60);
/// How long an operator's request waits for a mirror that no node writes.
pub const RUNNER_WAIT_MAX: Duration = Duration::from_secs(30);
/// Differing rows of one table that a verification names.
pub const DIFFERENCES_NAMED_MAX: usize = 20;
