//! The bounds of receipts.

/// Receipts of all hotels that are kept. At the limit, no new one is issued.
pub const RECEIPTS_MAX: usize = 4_000_000;
/// Receipts of one booking, voided ones included.
pub const RECEIPTS_PER_BOOKING_MAX: usize = 16;
/// How long a receipt is kept after its issue, in milliseconds: five years and a margin.
pub const RECEIPT_MS_KEPT: u64 = 2_000 * 24 * 60 * 60 * 1_000;
/// How much longer a seller's details are kept than their last receipt, in milliseconds.
pub const LETTERHEAD_MS_LONGER: u64 = 24 * 60 * 60 * 1_000;
