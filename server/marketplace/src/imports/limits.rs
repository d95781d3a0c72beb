//! The bounds of imports, their files and their reports.

use std::time::Duration;

/// Files of one partner that wait or are being imported. As many may be arriving at one node.
pub const FILES_PER_PARTNER_MAX: usize = 4;
/// The same for all partners together.
pub const FILES_MAX: usize = 256;
/// The bytes of those files.
pub const FILES_BYTES_MAX: u64 = 4 * 1024 * 1024 * 1024;
/// Bytes of one chunk of a stored file. Part of the format.
pub const CHUNK_BYTES: usize = 1024 * 1024;
/// How long it may take to receive and store a file.
pub const RECEIVE_TIMEOUT: Duration = Duration::from_secs(30 * 60);

/// Presigned uploads of one partner that are neither imported nor expired.
pub const UPLOADS_PER_PARTNER_MAX: usize = 32;
/// The same for all partners together.
pub const UPLOADS_MAX: usize = 1_024;
/// Files of one partner that pages keep between a dry run and the import; the oldest gives way.
pub const KEPT_PER_PARTNER_MAX: usize = 2;
/// How long a presigned upload can be sent and imported, in milliseconds.
pub const UPLOAD_MS_KEPT: u64 = 60 * 60 * 1_000;

/// How long a poll of the inbox's queue waits for a message, in seconds; SQS allows no more.
pub const INBOX_POLL_S: u64 = 20;
/// Timeout of one call to that queue.
pub const INBOX_CALL_TIMEOUT: Duration = Duration::from_secs(30);
/// The pause after the first failed call, in milliseconds; it doubles with each further one.
pub const INBOX_PAUSE_FIRST_MS: u64 = 100;
/// The longest pause between such calls, in milliseconds.
pub const INBOX_PAUSE_MAX_MS: u64 = 30 * 1_000;
/// How long a file in the inbox waits when there is no room or no storage for it, in seconds.
pub const INBOX_DELAY_S: u64 = 30;
/// How often it waits like that before it is left for the dead-letter queue: for a day.
pub const INBOX_DELAYS_MAX: u64 = 2_880;
/// How long an imported version is remembered, in milliseconds; SQS keeps a message for 14 days.
pub const INBOX_MS_KEPT: u64 = 30 * 24 * 60 * 60 * 1_000;

/// Jobs that take turns; at most one of each partner.
pub const JOBS_RUNNING_MAX: usize = 4;
/// Workbooks that jobs read, and reports that become workbooks, at the same time on one node.
pub const CONVERSIONS_MAX: usize = 2;
/// Bytes at the start of a file by which its format is recognised.
pub const START_BYTES: usize = 256;
/// Nights before today that the import page leaves out of a row instead of rejecting it.
pub const PASSED_NIGHTS_MAX: u16 = 31;
/// Lines in one command of a job.
pub const STEP_LINES_MAX: usize = 512;
/// Nights, in all calendars, after which a command of a job takes no further line.
pub const STEP_NIGHTS_MAX: u32 = 32_768;
/// How long an action waits for the end of an import before it shows its progress, in milliseconds.
pub const IMPORT_WAIT_MS_MAX: u64 = 3_000;

/// How often the leader looks for new jobs.
pub const JOBS_LOOK_EVERY: Duration = Duration::from_millis(100);
/// The pause after a job was interrupted.
pub const IMPORT_RETRY_AFTER: Duration = Duration::from_secs(1);
/// Age at which a job fails if its storage cannot be reached, in milliseconds.
pub const JOB_PATIENCE_MS: u64 = 24 * 60 * 60 * 1_000;

/// Rejected lines that a report lists.
pub const REPORT_ERRORS_MAX: usize = 10_000;
/// Bytes that are kept of the pointer and of the text of such an error.
pub const ERROR_TEXT_BYTES_MAX: usize = 300;
/// The size at which a report takes no further row, in bytes.
pub const REPORT_BYTES_MAX: u64 = 32 * 1024 * 1024;
/// Reports that one node sends at once.
pub const REPORTS_SENT_MAX: usize = 64;
/// Of those, to one partner.
pub const REPORTS_SENT_PER_PARTNER_MAX: usize = 8;

/// How long an ended job and its report are kept, in milliseconds.
pub const ENDED_MS_KEPT: u64 = 7 * 24 * 60 * 60 * 1_000;
/// Ended jobs of one partner; beyond this and the next three bounds, the oldest are forgotten.
pub const ENDED_PER_PARTNER_MAX: usize = 256;
/// The bytes of their reports.
pub const ENDED_BYTES_PER_PARTNER_MAX: u64 = 128 * 1024 * 1024;
/// Ended jobs of all partners.
pub const ENDED_MAX: usize = 4_096;
/// The bytes of all reports.
pub const ENDED_BYTES_MAX: u64 = 2 * 1024 * 1024 * 1024;

/// How often a node deletes chunks that nothing needs, and fetches those that it lacks.
pub const SWEEP_EVERY: Duration = Duration::from_secs(60);
/// Age at which a file without a record is deleted, in milliseconds; a younger one may be arriving.
pub const ORPHAN_MS_KEPT: u64 = 60 * 60 * 1_000;
/// The pause after a sweep of chunks has failed.
pub const SWEEP_RETRY_AFTER: Duration = Duration::from_secs(10);
/// How long the file of an ended job stays beyond two rounds of the backup, in milliseconds.
pub const BACKUP_GRACE_EXTRA_MS: u64 = 60 * 1_000;
