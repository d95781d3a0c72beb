//! The bounds of the pages.

/// Fields in one form.
pub const FORM_FIELDS_MAX: usize = 2_000;
/// Parameters of a page's query that are read.
pub const QUERY_PARAMS_MAX: usize = 200;
/// Bytes of a form with a file that are read before the file begins.
pub const FORM_BYTES_BEFORE_FILE_MAX: usize = 256 * 1024;
/// Characters of a file's name that an error repeats.
pub const FILE_NAME_CHARS_SHOWN_MAX: usize = 80;
/// How long a message about the last action waits for the next page, in seconds.
pub const NOTICE_S_KEPT: u64 = 60;
/// How long a browser's pages wait for its last write on other nodes, in seconds.
pub const WRITE_S_REMEMBERED: u64 = 60;
/// How long a browser remembers its last hold, in seconds.
pub const HOLD_S_REMEMBERED: u64 = 86_400;
/// How long a browser keeps its language, and the secret of its forms, in seconds.
pub const COOKIE_S_KEPT: u64 = 365 * 86_400;
/// How long a browser keeps a session of an external issuer after its last renewal, in seconds.
pub const ISSUER_SESSION_S_KEPT: u64 = 30 * 86_400;
/// Bytes in each of the three cookies of such a session. Browsers take 4,096 with the name.
pub const COOKIE_PART_BYTES_MAX: usize = 3_000;
/// Adults in a search on the pages.
pub const SEARCH_ADULTS_MAX: u16 = 20;
/// Children in a search on the pages.
pub const SEARCH_CHILDREN_MAX: u16 = 10;
/// Rooms in a search on the pages.
pub const SEARCH_ROOMS_MAX: u16 = 10;
/// Places that are suggested for a typed name.
pub const SUGGESTIONS_MAX: usize = 8;
/// Hotels on one page of results.
pub const RESULTS_PER_PAGE: usize = 20;
/// Other dates that are proposed when a search finds nothing.
pub const OTHER_DATES_MAX: usize = 3;
/// Hotels on the map.
pub const MAP_HOTELS_MAX: usize = 200;
/// Names of places on the map.
pub const MAP_NAMES_MAX: usize = 14;
/// Room types on one page of a hotel.
pub const ROOM_TYPES_PER_PAGE: usize = 12;
/// The longest stay whose offers list the price of each night.
pub const OFFER_NIGHTS_LISTED_MAX: usize = 14;
/// Hotels in one part of the sitemap.
pub const SITEMAP_HOTELS_MAX: u32 = 2_000;
/// Bookings on one page of a guest's list.
pub const OWN_BOOKINGS_PER_PAGE: usize = 20;
/// Rooms on one page of a booking. Each costs a dry run.
pub const BOOKING_ROOMS_PER_PAGE: u16 = 25;
/// A guest's waitlist entries that are listed: the open ones first, then the newest.
pub const OWN_WAITLIST_SHOWN_MAX: usize = 50;
/// Rooms of a stay up to which a link to its hotel's page names the guests.
pub const LINKED_ROOMS_MAX: usize = 8;
/// Room types on one page of a partner's list.
pub const ROOM_TYPES_SHOWN_MAX: usize = 20;
/// Kinds of beds that can be added to a room type before it is saved.
pub const BEDS_ADDED_MAX: usize = 4;
/// Nights from today in which the checklist and the example quote look for a price.
pub const PRICE_NIGHTS_SOUGHT: u16 = 366;
/// Room types and rate plans on one page of a hotel's calendar.
pub const CALENDAR_ROWS_MAX: usize = 200;
/// Nights that a warning of the calendar names.
pub const CALENDAR_NIGHTS_NAMED_MAX: usize = 3;
/// Bytes of the inverse of a change of the calendar without JavaScript, where it travels in the
/// page's address.
pub const UNDO_BYTES_IN_ADDRESS_MAX: usize = 2_000;
/// A hotel's imports that its page lists.
pub const IMPORTS_LISTED_MAX: usize = 10;
/// Changes on one page of a dry run.
pub const IMPORT_CHANGES_SHOWN_MAX: usize = 100;
/// Nights on one page of reports.
pub const REPORT_PAGE_NIGHTS_MAX: u16 = 366;
/// Rows in each list of a hotel's day.
pub const DESK_ROWS_MAX: usize = 200;
/// Changes that the page of a booking shows.
pub const BOOKING_HISTORY_ROWS_MAX: usize = 200;
/// Characters of a guest's name in the message about the last action.
pub const NOTICE_NAME_CHARS_MAX: usize = 80;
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

/// A visitor whose session has less than three hours left renews it to reserve; in seconds.
pub const VISIT_S_LEFT_MIN: u64 = 3 * 3_600;

/// Lines of a form in which a guest or a clerk combines different rooms.
pub const COMBINED_LINES: usize = 4;
