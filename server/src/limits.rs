//! Bounds of the process.
//!
//! The engine's own bounds (rooms per cell, nights per stay) live in the engine. A bound here is
//! checked before a command exists, so passing one never costs a log entry.

use std::time::Duration;

/// Connections open at once on the public listener, if there are enough descriptors. At the limit,
/// a new connection replaces the one that has been idle longest; it waits if every connection has a
/// request in flight.
pub const CONNECTIONS_MAX: usize = 16_000;

/// Fewest connections on the public listener with which the node starts.
pub const CONNECTIONS_MIN: usize = 64;

/// File descriptors reserved for the log, the archive, snapshots, backups, a few webhooks and the
/// process itself.
pub const DESCRIPTORS_RESERVED: usize = 320;

/// Open files where there is no hard limit, as on macOS. This is its `OPEN_MAX`: it may refuse more,
/// or grant less than it reports. Linux always has a hard limit.
pub const DESCRIPTORS_IF_UNLIMITED: u64 = 10_240;

/// How often the node checks whether the HTTP listeners' certificate files have changed.
pub const TLS_LOOK_EVERY: Duration = Duration::from_secs(5);

/// Connections open at once on the operations listener, and as many on the one with TLS.
pub const OPS_CONNECTIONS_MAX: usize = 64;

/// The size of a configuration file, and of a file with a secret.
pub const CONFIG_FILE_BYTES_MAX: u64 = 1024 * 1024;

/// How often a starting node checks whether the cluster's settings are in its log.
pub const SETTLE_LOOK_EVERY: Duration = Duration::from_millis(250);

/// The pause after which `serve --demo` continues a load that has failed.
pub const DEMO_RETRY_EVERY: Duration = Duration::from_secs(10);

/// Segments of a backed-up log that a restore fetches in advance.
pub const BACKUP_SEGMENTS_AHEAD: usize = 4;

/// How often the progress of long work is drawn on a terminal.
pub const PROGRESS_DRAW_EVERY: Duration = Duration::from_millis(200);

/// How often it is printed without a terminal.
pub const PROGRESS_LINE_EVERY: Duration = Duration::from_secs(5);

/// How long `admin backup` and `admin snapshot` wait for the node to write one.
pub const BACKUP_CALL_MAX: Duration = Duration::from_secs(6 * 60 * 60);

/// The pause between two questions of `admin member safe-to-stop --wait`.
pub const SAFE_TO_STOP_ASK_EVERY: Duration = Duration::from_millis(250);

/// The largest share of a machine's memory that a node may reserve at startup, in per cent.
pub const MEMORY_RESERVE_PERCENT_MAX: u64 = 80;

/// How much reserved memory a thread touches at a time.
pub const MEMORY_TOUCH_BYTES: usize = 32 * 1024 * 1024;

/// Threads that touch reserved memory; never more than the machine has cores.
pub const MEMORY_TOUCH_THREADS_MAX: usize = 4;
