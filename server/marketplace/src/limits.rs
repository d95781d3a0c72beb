//! The bounds that several features share.

use std::time::Duration;

pub use holdfast_marketplace_core::limits::*;

/// Connections to receivers, if there are enough descriptors.
pub const OUTBOUND_CONNECTIONS_MAX: usize = 4_096;
/// The same if there are none to spare; they are part of `DESCRIPTORS_RESERVED`.
pub const OUTBOUND_CONNECTIONS_MIN: usize = 32;
/// How long the body of an answer is read so that its connection can be used again.
pub const ANSWER_BODY_WAIT_MAX: Duration = Duration::from_millis(100);

/// Age at which a turn begins no further attempt.
pub const TURN_TIME_MAX: Duration = Duration::from_secs(2);

/// How often a sender's progress is stored if nothing was sent, and confirmed to the change feed.
pub const PROGRESS_CONFIRM_EVERY: Duration = Duration::from_secs(5);

/// Mails that wait. At the limit, those about bookings wait in the feed, and others are not sent.
pub const MAILS_WAITING_MAX: usize = 1_000_000;

/// Bookings in one file for spreadsheets.
pub const SHEET_BOOKINGS_MAX: usize = 50_000;

/// Pixels of the longer side of a slip as it is kept.
pub const SLIP_SIDE: u32 = 1_280;

/// Bytes of a slip as it is kept.
pub const SLIP_STORED_BYTES_MAX: usize = 64 * 1_024;

/// Files that can be sent in an hour as the slip of one code.
pub const SLIPS_PER_HOUR_MAX: u16 = 10;
/// Nights of room types and rate plans whose past one request reads.
pub const HISTORY_NIGHTS_MAX: usize = 2_000_000;
/// How far a caller's clock may be ahead when it names the present as a moment, in milliseconds.
pub const HISTORY_CLOCK_AHEAD_MS: u64 = 60 * 1_000;
/// How often a calendar is copied before a request gives up because the hotel keeps changing.
pub const HISTORY_ATTEMPTS_MAX: usize = 16;
/// Lines of one command that puts values back. With all nights, they are within the engine's limit.
pub const RESTORE_LINES_MAX: usize = 512;
/// Bookings that an undo or a restore lists.
pub const RESTORE_BOOKINGS_MAX: usize = 1_000;
