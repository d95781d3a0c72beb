//! How lists grow that have an entry for every hold or booking.
//!
//! Doubling leaves a third of such a list unused on average; these steps leave a tenth.

/// The least that a list grows by.
const STEP_MIN: usize = 8;

/// What to pass to `reserve_exact` before an item is added: a quarter of the last power of two if
/// the list is full, otherwise nothing.
#[inline]
pub fn growth(len: usize, capacity: usize) -> usize {
    if len < capacity { 0 } else { ((len + 1).next_power_of_two() / 8).max(STEP_MIN) }
}
