//! The bounds of receipts.

use std::time::Duration;

/// Receipts of one booking, voided ones included.
pub const RECEIPTS_PER_BOOKING_MAX: usize = 16;
/// Void credit notes of one booking. At the limit, no further one can be voided alone.
pub const VOID_CREDIT_NOTES_MAX: usize = 16;
/// How long a receipt is kept after its issue, in milliseconds: five years and a margin.
pub const RECEIPT_MS_KEPT: u64 = 2_000 * 24 * 60 * 60 * 1_000;
/// How much longer a seller's details are kept than their last receipt, in milliseconds.
pub const LETTERHEAD_MS_LONGER: u64 = 24 * 60 * 60 * 1_000;
/// How often the leader looks whether a booking needs a credit note.
pub const CREDIT_NOTES_LOOK_EVERY: Duration = Duration::from_millis(50);
/// How long it waits before it tries a credit note again that it could not issue.
pub const CREDIT_NOTES_AGAIN_AFTER: Duration = Duration::from_secs(5);
/// Changes that wait for that look. Beyond it, the leader looks at all bookings with receipts.
pub const CREDIT_CHANGES_MAX: usize = 262_144;
/// Bookings with receipts that it checks at each look while it goes through all of them.
pub const CREDIT_BOOKINGS_PER_LOOK: usize = 512;
/// One in this many places of `capacity.receipts` is kept for credit notes.
pub const CREDIT_NOTES_SHARE: usize = 16;
