//! The bounds of ARI input, in a stream or in a file.

/// Longest line, in bytes, without its line feed.
pub const LINE_BYTES_MAX: usize = 64 * 1024;

/// Consecutive blank lines.
pub const BLANK_LINES_MAX: u64 = 1_024;

/// Decompressed bytes without a complete, non-blank line.
pub const NO_LINE_BYTES_MAX: u64 = 1024 * 1024;

/// Decompressed bytes of one stream.
pub const STREAM_BYTES_MAX: u64 = 8 * 1024 * 1024 * 1024;

/// Maximum compression ratio, beyond [`INFLATE_FREE_BYTES`]. With zstd, a spreadsheet that has a
/// row for each night reaches more than 200.
pub const INFLATE_RATIO_MAX: u64 = 500;

/// Decompressed bytes before the ratio applies.
pub const INFLATE_FREE_BYTES: u64 = 1024 * 1024;

/// Bytes of gzip that are decompressed at once, which limits their text to half a MiB.
pub const GZIP_STEP_BYTES: usize = 512;

/// Largest window of a zstd frame, as a power of two: the 8 MiB of RFC 9659.
pub const ZSTD_WINDOW_LOG_MAX: u32 = 23;

/// Bytes that are decompressed and parsed before other work gets a turn.
pub const TURN_BYTES: usize = 32 * 1024;

/// Characters of an unknown column's name that a refusal repeats.
pub const COLUMN_NAME_CHARS_MAX: usize = 64;
