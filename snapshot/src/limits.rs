//! Bounds of the stored formats, and of the memory for reading and writing them.

use std::time::Duration;

/// Bytes of records in one block, unless a single record is longer.
pub const BLOCK_BYTES: usize = 1 << 20;
/// Longest block of records, in bytes. A record is never longer than a log entry.
pub const BLOCK_BYTES_MAX: usize = 64 << 20;
/// Longest head, in bytes. It contains the membership and the list of segments.
pub const HEAD_BYTES_MAX: usize = 2 << 20;
/// Blocks that are read and checked ahead of each thread that decodes.
pub const BLOCKS_AHEAD: usize = 4;
/// Threads that decode a snapshot: one for each processor, up to this.
pub const LOAD_THREADS_MAX: usize = 32;
/// Bytes after which written data is synced. The log's own syncs wait behind them on the disk.
pub const SYNC_BYTES: usize = 2 << 20;
/// Bytes from which a removed file is freed in steps. The log's syncs wait for each step.
pub const FREE_SLOWLY_FROM_BYTES: u64 = 32 << 20;
/// Bytes of one such step.
pub const FREE_STEP_BYTES: u64 = 4 << 20;
/// The pause before each step.
pub const FREE_PAUSE: Duration = Duration::from_millis(10);
/// Removed files that wait for those steps, each with a descriptor. Any further one is freed at once.
pub const FREE_WAITING_MAX: usize = 2;
/// Snapshots kept on disk: the newest, and the one before it, which may still be read.
pub const SNAPSHOTS_KEPT: usize = 2;
/// Longest segment of a backed-up log, in bytes of entries: `SEGMENT_BYTES` and one more entry.
pub const SEGMENT_BYTES_MAX: usize = SEGMENT_BYTES + (64 << 20);
/// Bytes of entries after which a segment of a backed-up log is closed.
pub const SEGMENT_BYTES: usize = 16 << 20;
/// Bytes at which a segment of the archive is full. A snapshot contains less than this of the
/// archive.
pub const ARCHIVE_SEGMENT_BYTES: usize = 16 << 20;
/// Longest segment of the archive, in bytes: `ARCHIVE_SEGMENT_BYTES` and one more record.
pub const ARCHIVE_SEGMENT_BYTES_MAX: u64 = 80 << 20;
/// Segments of the archive that a snapshot lists. It contains any further records itself.
pub const ARCHIVE_SEGMENTS_MAX: usize = 10_000;
/// Files of cold records that a snapshot lists: more than both lanes of the engine can have.
pub const COLD_FILES_MAX: usize = 10_000;
/// Longest file of cold records, in bytes: twice a generation of the longest answers.
pub const COLD_FILE_BYTES_MAX: u64 = 64 << 30;
/// Longest block of cold records before compression, in bytes: twice a block of the longest answers.
pub const COLD_BLOCK_BYTES_MAX: u64 = 1 << 30;
/// Longest object name in a manifest, in bytes.
pub const NAME_BYTES_MAX: usize = 1_024;
/// Bytes of changes at which a block of the change feed is full. All nodes must use the same value.
pub const FEED_BLOCK_BYTES: usize = 64 * 1024;
/// Runs of equal nights in one change that joins ARI lines for neighbouring nights: a month of
/// allotments and prices. All nodes must use the same value.
pub const FEED_JOINED_RUNS_MAX: usize = 64;
/// Damaged snapshots kept for investigation.
pub const DAMAGED_KEPT: usize = 2;
