//! Bounds of requests and replies.

/// Largest fixed fee, deposit, promotion budget or expected total, in minor units: the largest
/// integer that every JSON parser keeps exactly.
pub const AMOUNT_MAX: i64 = 9_007_199_254_740_991;

/// Longest name, in grapheme clusters.
pub const NAME_GRAPHEMES_MAX: usize = 200;
/// Longest code of a room type or a rate plan, in grapheme clusters.
pub const CODE_GRAPHEMES_MAX: usize = 40;

/// Combining marks per letter; more than any language uses.
pub const MARKS_PER_CLUSTER_MAX: usize = 8;

/// Code points per visible character, such as a family emoji.
pub const CLUSTER_CHARS_MAX: usize = 32;

/// Bytes of a text per allowed character: a Thai consonant with a vowel and a tone mark has nine.
pub const BYTES_PER_CHARACTER: usize = 9;

/// Longest description, in grapheme clusters.
pub const DESCRIPTION_GRAPHEMES_MAX: usize = 4_000;

/// Bytes of the inverse of a change of the calendar; a larger change cannot be undone.
pub const UNDO_BYTES_MAX: usize = 64 * 1024;

/// Longest list of amenities or beds.
pub const LIST_ITEMS_MAX: usize = 64;

/// Longest code word (amenity, bed kind, property type), in bytes.
pub const WORD_BYTES_MAX: usize = 40;

/// Default page size of a list.
pub const PAGE_DEFAULT: usize = 50;

/// Largest page size of a list.
pub const PAGE_MAX: usize = 200;

/// Longest range of an inventory request, in nights.
pub const INVENTORY_NIGHTS_MAX: usize = 1_100;

/// Default page size of the inventory, in cells: the whole range of all but the largest hotels.
pub const INVENTORY_PAGE_DEFAULT: usize = 20_000;

/// Default page size of a hotel's offers.
pub const OFFERS_PAGE_DEFAULT: usize = PAGE_MAX;

/// Longest query for destinations, in characters.
pub const DESTINATION_QUERY_CHARS_MAX: usize = 100;

/// Longest search in a list of bookings or hotels, in characters.
pub const LIST_SEARCH_CHARS_MAX: usize = 254;

/// Default number of suggested destinations.
pub const DESTINATIONS_DEFAULT: usize = 10;

/// Nodes that the overview lists.
pub const OVERVIEW_NODES_MAX: usize = 256;

/// Longest wait for an event that a partner may ask for, in seconds.
pub const EVENTS_WAIT_S_MAX: u32 = 30;

/// Hotels in one request for availability.
pub const AVAILABILITY_HOTELS_MAX: usize = 250;

/// Default radius of a search near a point, in kilometres.
pub const RADIUS_KM_DEFAULT: f64 = 10.0;

/// Largest radius of a search near a point, in kilometres.
pub const RADIUS_KM_MAX: f64 = 500.0;

/// The parameters of a saved search as JSON, in bytes.
pub const SAVED_QUERY_BYTES_MAX: usize = 2_048;

/// Photos of one hotel, those of its room types and open uploads included.
pub const PHOTOS_PER_HOTEL_MAX: usize = 200;

/// The file of a photo as it is uploaded, in bytes.
pub const PHOTO_BYTES_MAX: u64 = 64 * 1024 * 1024;

/// Longest description of a photo, in grapheme clusters.
pub const PHOTO_ALT_GRAPHEMES_MAX: usize = 150;

/// The same in bytes, so that all photos of a hotel fit in one record.
pub const PHOTO_ALT_BYTES_MAX: usize = 1_000;

/// How long the upload of a photo stays open, by default and at most, in seconds.
pub const PHOTO_UPLOAD_S_MAX: u32 = 3_600;

/// The longer side of each size of a photo, in pixels.
pub const PHOTO_SIDES: [u32; 4] = [320, 640, 1024, 1600];

/// Sizes of the cover that a search result lists: the smallest.
pub const COVER_SIZES_MAX: usize = 2;

/// Reference rates; more than there are currencies.
pub const FX_RATES_MAX: usize = 200;

/// Longest name of the source of reference rates, in grapheme clusters.
pub const FX_SOURCE_GRAPHEMES_MAX: usize = 40;

/// Longest e-mail address, in bytes (RFC 5321).
pub const EMAIL_BYTES_MAX: usize = 254;

/// Longest part of an e-mail address before its `@`, in bytes (RFC 5321).
pub const EMAIL_NAME_BYTES_MAX: usize = 64;

/// Longest telephone number, in characters.
pub const PHONE_CHARS_MAX: usize = 32;

/// Longest free-text request to a hotel, in grapheme clusters.
pub const REQUESTS_GRAPHEMES_MAX: usize = 1_000;

/// Longest text of a problem that may quote the request (`detail`, a pointer), in characters.
pub const PROBLEM_TEXT_CHARS_MAX: usize = 400;

/// Levels of phrases within phrases that are recognised in a finished English text.
pub const PHRASE_DEPTH_MAX: usize = 5;

/// Invalid fields that one problem lists.
pub const PROBLEM_ERRORS_MAX: usize = 100;

/// Hotels whose part of a search result is kept as JSON; further ones take turns with them.
pub const HOTEL_CARDS_MAX: usize = 32_768;

/// Bytes of an imported file, as it is sent and decompressed.
pub const IMPORT_BYTES_MAX: u64 = 256 * 1024 * 1024;
/// Rows of an import that writes all rows or none. A row counts once for each calendar that it
/// writes: a price also for the derived plans, and the closure of a hotel for each room type.
pub const ALL_OR_NONE_ROWS_MAX: u64 = 150_000;
/// Rows that one of them counts in addition if it sets advance days, a release, or prices by adults.
pub const ALL_OR_NONE_DATED_WEIGHT: u64 = 3;
/// Nights that such an import writes, in all calendars together.
pub const ALL_OR_NONE_NIGHTS_MAX: u64 = 2_000_000;

/// Errors, and changes of a dry run, that an import lists without its report.
pub const IMPORT_LISTED_MAX: usize = 100;
/// Days before today that a pace report compares with, unless it is asked for another time.
pub const PACE_DAYS_DEFAULT: u16 = 7;
/// Channels that a summary lists.
pub const REPORT_CHANNELS_MAX: usize = 200;

/// Visible characters of a buyer's address on a receipt.
pub const ADDRESS_GRAPHEMES_MAX: usize = 300;

/// Bytes of the URL to which a guest comes back from a card provider.
pub const RETURN_URL_BYTES_MAX: usize = 2_048;

/// Bytes of the URL of a webhook.
pub const WEBHOOK_URL_BYTES_MAX: usize = 2_048;

/// Types of events, or families of them, that a webhook names.
pub const WEBHOOK_TYPES_MAX: usize = 64;

/// Characters of the reason for a cancellation, a change or a correction of a ledger.
pub const REASON_CHARS_MAX: usize = 500;

/// Bytes of such a reason. Encrypted, it still fits the engine's `REASON_BYTES_MAX`.
pub const REASON_TEXT_BYTES_MAX: usize = 1_920;

/// Maximum distance of a hotel from the nearest known place of its province, in kilometres; no
/// island or reserve is further from its province's towns.
pub const HOTEL_TO_PROVINCE_KM_MAX: f64 = 75.0;

/// Days before check-in on which a hotel may have the balance charged.
pub const BALANCE_DAYS_MAX: u16 = 365;

/// Items in one batch of holds or bookings.
pub const BATCH_ITEMS_MAX: usize = 256;

/// Personal data of one booking before encryption, in bytes.
pub const PERSONAL_BYTES_MAX: usize = 12 * 1024;

/// Shortest password, in characters.
pub const PASSWORD_CHARS_MIN: usize = 8;

/// Longest password, in characters.
pub const PASSWORD_CHARS_MAX: usize = 256;

/// Hotels that one clerk, viewer or API key can be limited to.
pub const ASSIGNED_HOTELS_MAX: usize = 200;

/// Characters of a hotel's address in one language.
pub const STREET_ADDRESS_GRAPHEMES_MAX: usize = 300;

/// Names for the rooms of one booking.
pub const ROOM_GUESTS_MAX: usize = 50;

/// Bytes of the file of a bank's slip.
pub const SLIP_BYTES_MAX: usize = 3_000_000;
