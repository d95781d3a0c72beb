//! The bounds of the pages.

/// Fields in one form.
pub const FORM_FIELDS_MAX: usize = 2_000;
/// Bytes of a form with a file that are read before the file begins.
pub const FORM_BYTES_BEFORE_FILE_MAX: usize = 256 * 1024;
/// How long a message about the last action waits for the next page, in seconds.
pub const NOTICE_S_KEPT: u64 = 60;
/// How long a browser's pages wait for its last write on other nodes, in seconds.
pub const WRITE_S_REMEMBERED: u64 = 60;
/// How long a browser keeps its language, and the secret of its forms, in seconds.
pub const COOKIE_S_KEPT: u64 = 365 * 86_400;
/// Hotels, changes or partners in a short list of the console, of each kind.
pub const CONSOLE_SHORT_LIST_MAX: usize = 10;
/// Values that the console shows of one change in the audit trail.
pub const AUDIT_VALUES_SHOWN_MAX: usize = 60;
/// Empty rows for new currencies in the form of exchange rates.
pub const FX_NEW_ROWS: usize = 3;
/// How often the health page asks again, in seconds.
pub const HEALTH_POLL_S: u64 = 5;
/// How long the health page waits for the mirror's database, in seconds.
pub const HEALTH_MIRROR_WAIT_S: u64 = 3;
/// Log entries by which a node may lag before the health page warns.
pub const HEALTH_NODE_LAG_MAX: u64 = 10_000;
/// Log entries by which a reader of the change feed may lag before the health page warns.
pub const HEALTH_READER_LAG_MAX: u64 = 100_000;
/// The age of the backup at which the health page warns, in seconds.
pub const HEALTH_BACKUP_AGE_S_MAX: u64 = 300;
/// The lag of the mirror at which the health page warns, in seconds.
pub const HEALTH_MIRROR_LAG_S_MAX: u64 = 60;
/// How long a mail may wait before the health page warns, in seconds.
pub const HEALTH_MAIL_WAIT_S_MAX: u64 = 900;
