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
/// Bookings on one page of a guest's list.
pub const OWN_BOOKINGS_PER_PAGE: usize = 20;
/// A guest's waitlist entries that are listed: the open ones first, then the newest.
pub const OWN_WAITLIST_SHOWN_MAX: usize = 50;
/// Rooms of a stay up to which a link to its hotel's page names the guests.
pub const LINKED_ROOMS_MAX: usize = 8;
