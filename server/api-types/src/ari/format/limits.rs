//! The bounds of ARI input, in a stream or in a file.

/// Longest line, in bytes, without its line feed.
pub const LINE_BYTES_MAX: usize = 64 * 1024;

/// Consecutive blank lines of JSON.
pub const BLANK_LINES_MAX: u64 = 1_024;

/// Consecutive empty rows of a table: as many as a sheet has.
pub const EMPTY_ROWS_MAX: u64 = 1_048_576;

/// Lines of text that the quoted cells of one row may span.
pub const ROW_LINES_MAX: usize = 100;

/// Rows with content above a header.
pub const TITLE_ROWS_MAX: usize = 100;

/// Different headers in one file, in all of its sheets.
pub const TABLES_MAX: usize = 1_000;

/// Columns with a heading: a grid of all nights that can be sold fits.
pub const COLUMNS_MAX: usize = 2_048;

/// Longest heading, and longest name beside the cells of a grid, in bytes.
pub const LABEL_BYTES_MAX: usize = 1_024;

/// Sheets that a survey lists.
pub const SHEETS_LISTED_MAX: usize = 256;

/// Columns that a survey lists.
pub const COLUMNS_LISTED_MAX: usize = 64;

/// Skipped rows that a survey lists.
pub const SKIPPED_LISTED_MAX: usize = 20;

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

/// Characters of a heading or a cell that a refusal or a survey repeats.
pub const COLUMN_NAME_CHARS_MAX: usize = 64;

/// The factor by which a write raises or lowers a price without a warning.
pub const PRICE_FACTOR_MAX: i64 = 3;

/// Warnings that a stream or a job lists.
pub const WARNINGS_LISTED_MAX: usize = 20;

/// Questions that a survey lists.
pub const QUESTIONS_LISTED_MAX: usize = 20;

/// Rows that make one header.
pub const HEADER_ROWS_MAX: usize = 4;

/// Labels whose meaning is kept, because most are repeated in many rows.
pub const LABELS_KEPT_MAX: usize = 1_024;

/// The last prices of each rate plan that a surcharge or another party's price can refer to.
pub const PRICES_KEPT_MAX: usize = 4_096;

/// Values that a survey compares for overlaps: as many as a workbook has cells.
pub const OVERLAPS_CHECKED_MAX: usize = 2_000_000;

/// The same in text whose headings are the names of the fields, which programs write.
pub const OVERLAPS_CHECKED_OF_PROGRAMS: usize = 2_000;

/// Bytes of the cells that a survey shows.
pub const PREVIEW_BYTES_MAX: usize = 12 * 1024;

/// Columns that it shows.
pub const PREVIEW_COLUMNS_MAX: usize = 14;

/// Consecutive rows of values that it shows.
pub const PREVIEW_RUN_MAX: usize = 6;

/// Titles that a survey keeps to tell overlapping rows apart.
pub const OVERLAP_TITLES_MAX: usize = 20_000;
