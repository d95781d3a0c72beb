//! How lists grow that have an entry for every hold or booking.
//!
//! Doubling leaves a third of such a list unused on average; these steps leave a tenth.

/// The least that a list grows by.
const STEP_MIN: usize = 8;

/// What to pass to `reserve_exact` before an item is added: nothing unless the list is full. Then
/// it grows by about a fifth, to just below a round number, which the allocator would round up.
#[inline]
pub fn growth(len: usize, capacity: usize) -> usize {
    if len < capacity {
        return 0;
    }
    let step = ((len + 2).next_power_of_two() / 8).max(STEP_MIN);
    (len + 2).next_multiple_of(step) - 1 - len
}
