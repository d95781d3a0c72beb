//! Bounds of the bulk stream of rates and inventory.

use std::time::Duration;

/// Lines in one command of the bulk stream.
pub const ARI_BATCH_LINES_MAX: usize = 4_096;

/// The same while guests are booking, because their commands wait behind it.
pub const ARI_BATCH_LINES_BESIDE_GUESTS: usize = 512;

/// How long after a hold or a booking guests count as booking.
pub const ARI_GUESTS_WITHIN: Duration = Duration::from_secs(1);

/// Lines that a bulk stream parses before another one gets its turn.
pub const ARI_TURN_LINES_MAX: usize = 1_024;

/// Nights written by one command of the bulk stream, over all lines except the first, in every
/// calendar that changes (a price also counts for derived plans, a closed hotel for its room
/// types). This keeps one partner's year from delaying all guests.
pub const ARI_BATCH_NIGHTS_MAX: u32 = 65_536;

/// Lines read ahead while a batch is being written.
pub const ARI_AHEAD_LINES_MAX: u32 = 4_096;

/// Streams of a node that hold a workbook or its text in memory; others wait.
pub const ARI_WORKBOOKS_MAX: usize = 4;

/// Longest name of a bulk source, in characters.
pub const ARI_SOURCE_CHARS_MAX: usize = 64;
