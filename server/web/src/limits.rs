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
/// Room types and rate plans on one page of a hotel's calendar.
pub const CALENDAR_ROWS_MAX: usize = 200;
/// Nights, in all rows, that one change of the calendar writes.
pub const CALENDAR_CELLS_CHANGED_MAX: usize = 250_000;
/// Nights that a warning of the calendar names.
pub const CALENDAR_NIGHTS_NAMED_MAX: usize = 3;
/// Bytes of the inverse of a change of the calendar; a larger change cannot be undone.
pub const UNDO_BYTES_MAX: usize = 64 * 1024;
/// The same without JavaScript, where the inverse travels in the page's address.
pub const UNDO_BYTES_IN_ADDRESS_MAX: usize = 2_000;
/// A hotel's imports that its page lists.
pub const IMPORTS_LISTED_MAX: usize = 10;
/// Changes on one page of a dry run.
pub const IMPORT_CHANGES_SHOWN_MAX: usize = 100;
/// How long an action waits for the end of an import before it shows its progress, in milliseconds.
pub const IMPORT_WAIT_MS_MAX: u64 = 1_000;
