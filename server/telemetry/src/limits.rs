//! Bounds of traces and of the record of refusals.

use std::time::Duration;

/// Requests per second that a node samples because their `traceparent` asks for it, from all
/// callers together. Further ones are sampled like any other request.
pub const SAMPLES_ASKED_PER_S_MAX: u32 = 10;
/// Finished spans that wait for the collector. Further ones are dropped.
pub const SPANS_QUEUED_MAX: usize = 16_384;
/// Spans in one request to the collector.
pub const SPANS_PER_EXPORT_MAX: usize = 512;
/// How long spans gather before they are sent.
pub const EXPORT_EVERY: Duration = Duration::from_millis(500);
/// How long one request to the collector may take, and how long it is retried.
pub const EXPORT_WAIT_MAX: Duration = Duration::from_secs(10);
/// How long a stopping node tries to send its last spans.
pub const EXPORT_AT_STOP_MAX: Duration = Duration::from_secs(2);

/// Refusals that a node keeps. A file is deleted when the newer ones have this many.
pub const REFUSALS_KEPT: usize = 1_000_000;
/// How long a refusal is kept, in milliseconds: 7 days.
pub const REFUSALS_KEPT_MS: u64 = 7 * 24 * 3_600 * 1_000;
/// Refusals in one file.
pub const REFUSALS_PER_FILE_MAX: usize = 10_000;
/// The size of one refusal on disk, in bytes.
pub const REFUSAL_BYTES_MAX: usize = 1_536;
/// Blockers that are kept with a refusal. Further ones are only counted.
pub const REFUSAL_BLOCKERS_MAX: usize = 8;
/// Bytes of refusals that wait to be written. Further ones are dropped.
pub const REFUSALS_QUEUED_BYTES_MAX: usize = 8 * 1024 * 1024;
/// How often refusals are written to their file.
pub const REFUSALS_WRITE_EVERY: Duration = Duration::from_millis(200);
/// Refusals by a rate limit or by overload that are kept per second, so that a flood does not
/// displace all others at once.
pub const FLOOD_REFUSALS_PER_S_MAX: u32 = 20;
/// Refusals that `admin inspect` shows by default.
pub const INSPECT_ITEMS_DEFAULT: usize = 50;
/// Refusals that `admin inspect` shows at most.
pub const INSPECT_ITEMS_MAX: usize = 1_000;

/// How often the samples of histograms are sorted into their buckets. Until then each takes memory.
pub const METRICS_UPKEEP_EVERY: Duration = Duration::from_secs(1);

/// Log lines that wait to be written.
pub const OUTPUT_LINES_QUEUED_MAX: usize = 8_192;

/// How long an ending process waits for them.
pub const OUTPUT_FLUSH_WAIT_MAX: Duration = Duration::from_secs(2);
