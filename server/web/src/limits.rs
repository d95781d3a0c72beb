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
/// Room types on one page of a partner's list.
pub const ROOM_TYPES_SHOWN_MAX: usize = 20;
/// Kinds of beds that can be added to a room type before it is saved.
pub const BEDS_ADDED_MAX: usize = 4;
/// Nights from today in which the checklist and the example quote look for a price.
pub const PRICE_NIGHTS_SOUGHT: u16 = 366;
