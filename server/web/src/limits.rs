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
/// Nights on one page of reports.
pub const REPORT_PAGE_NIGHTS_MAX: u16 = 366;
/// Rows in each list of a hotel's day.
pub const DESK_ROWS_MAX: usize = 200;
/// Characters that are read of a search for bookings.
pub const BOOKING_SEARCH_CHARS_MAX: usize = 254;
/// Changes that the page of a booking shows.
pub const BOOKING_HISTORY_ROWS_MAX: usize = 200;
/// Characters of a guest's name in the message about the last action.
pub const NOTICE_NAME_CHARS_MAX: usize = 80;
