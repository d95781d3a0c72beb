//! Prefetch: loads memory into the processor's cache before it is needed.
//!
//! Owns the one instruction for it. A prefetch only affects timing, so any address is allowed, even
//! one without a value.
#![allow(unsafe_code)] // One intrinsic, which reads nothing.

use std::sync::Arc;

/// Loads the cache line with the first byte of `value`.
#[inline(always)]
pub fn prefetch<T: ?Sized>(value: *const T) {
    #[cfg(target_arch = "x86_64")]
    {
        use std::arch::x86_64::{_MM_HINT_T0, _mm_prefetch};
        // SAFETY: a prefetch reads and writes nothing and never faults, whatever the address.
        unsafe { _mm_prefetch::<_MM_HINT_T0>(value.cast::<i8>()) };
    }
    #[cfg(not(target_arch = "x86_64"))]
    let _ = value;
}

/// Loads the reference count of a shared value, which lies two words before the value.
#[inline(always)]
pub fn prefetch_count<T>(value: &Arc<T>) {
    prefetch(Arc::as_ptr(value).cast::<usize>().wrapping_sub(2));
}

/// Bytes of a cache line.
const LINE: usize = 64;

/// Loads the cache lines with the first `LINES` × 64 bytes of a value, or all of a smaller value.
/// That is one line more if the value does not begin at a line's boundary.
#[inline(always)]
pub fn prefetch_lines<T, const LINES: usize>(value: *const T) {
    let bytes = size_of::<T>().min(LINES * LINE);
    let first = value.cast::<u8>();
    // The last byte separately, so that the number of steps does not depend on the address.
    for line in 0..bytes.div_ceil(LINE) {
        prefetch(first.wrapping_add(line * LINE));
    }
    prefetch(first.wrapping_add(bytes.saturating_sub(1)));
}
