//! Bounds of the audit trail.

use std::time::Duration;

/// How long the audit trail keeps a change, in milliseconds of log time: 400 days.
pub const AUDIT_KEPT_MS: u64 = 400 * 24 * 3_600 * 1_000;
/// The size of the audit trail above which its oldest changes are deleted, in bytes.
pub const AUDIT_BYTES_DEFAULT: u64 = 16_384 * 1024 * 1024;
/// The least size limit of an audit trail, in bytes.
pub const AUDIT_BYTES_MIN: u64 = 64 * 1024 * 1024;
/// Bytes of changes, before compression, at which a segment of the audit trail is written.
pub const AUDIT_SEGMENT_BYTES: usize = 4 * 1024 * 1024;
/// The longest part of a segment that is read, in bytes.
pub const AUDIT_SEGMENT_BYTES_MAX: usize = 2 * AUDIT_SEGMENT_BYTES;
/// The age of its first change at which a segment is written although it is not full, in
/// milliseconds of log time: 6 hours.
pub const AUDIT_SEGMENT_MS: u64 = 6 * 3_600 * 1_000;
/// Words of 64 bits in the Bloom filter of a full segment; a power of two.
pub const AUDIT_FILTER_WORDS: usize = 8_192;
/// How often the audit trail takes new changes from the feed. A query does not wait for that.
pub const AUDIT_FOLLOW_EVERY: Duration = Duration::from_millis(100);
/// The pause before a failed write or fetch of the audit trail is tried again.
pub const AUDIT_RETRY_AFTER: Duration = Duration::from_secs(2);
/// How long a query waits for the entry that is being applied.
pub const AUDIT_APPLY_WAIT: Duration = Duration::from_secs(2);
/// Searches of the audit trail that run at once. Others wait.
pub const AUDIT_SEARCHES_MAX: usize = 2;
/// Searches of the audit trail that run or wait. Others get 503.
pub const AUDIT_SEARCHES_WAITING_MAX: usize = 256;
/// Segments whose filter is read for one page of the audit trail.
pub const AUDIT_PAGE_FILTERS_MAX: usize = 4_096;
/// Bytes of changes after which the search for one page of the audit trail ends.
pub const AUDIT_PAGE_SEARCHED_BYTES: usize = 128 * 1024 * 1024;
/// Bytes of changes at which a page of the audit trail is full.
pub const AUDIT_PAGE_BYTES: usize = 256 * 1024;
/// How far back a calendar can be shown or restored, in milliseconds of log time: 35 days.
pub const HISTORY_KEPT_MS: u64 = 35 * 24 * 3_600 * 1_000;
/// Compressed bytes of one topic of history for all hotels of a partner, which get equal shares.
pub const HISTORY_PARTNER_BYTES: u64 = 2 * 1024 * 1024 * 1024;
/// The largest share of a hotel, in bytes.
pub const HISTORY_HOTEL_BYTES_MAX: u64 = 32 * 1024 * 1024;
/// Bytes of changes that wait in memory before they are appended to the files of their hotels.
pub const INDEX_WAITING_BYTES: usize = 8 * 1024 * 1024;
/// Segments that an index which is behind reads in one turn.
pub const INDEX_SEGMENTS_A_TURN: usize = 8;
/// Files of the index that the scrub reads between two rests.
pub const INDEX_FILES_A_TURN: usize = 16;
