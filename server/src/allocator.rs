//! mimalloc, by its short path for ordinary alignments, and its one setting.
//!
//! The crate `mimalloc` always asks for an aligned block. That takes more instructions, and
//! sometimes a larger block.

#![allow(unsafe_code)] // An allocator.

use std::alloc::{GlobalAlloc, Layout};
use std::ffi::c_long;

use libmimalloc_sys::{mi_malloc, mi_option_set_default, mi_option_t, mi_realloc};
use mimalloc::MiMalloc;

/// Every block of mimalloc is aligned at least to a word.
const ALIGNED_TO: usize = size_of::<usize>();
/// `mi_option_purge_delay` in `mimalloc.h`, which the bindings do not name.
const PURGE_DELAY: mi_option_t = 15;
/// With mimalloc's one second, a busy node returns the buffers of each file to the kernel, which
/// then clears them again for the next file.
const PURGE_DELAY_MS: c_long = 10_000;

/// Keeps freed memory for reuse before it returns to the kernel, unless `MIMALLOC_PURGE_DELAY` is set.
///
/// # Safety
///
/// The process must not have a second thread yet.
pub unsafe fn keep_freed_memory() {
    // SAFETY: no other thread reads the options, and this one takes any number.
    unsafe { mi_option_set_default(PURGE_DELAY, PURGE_DELAY_MS) }
}

/// The global allocator of `holdfast`, and of the benchmarks that its optimised build is trained on.
#[derive(Debug)]
pub struct Allocator;

// SAFETY: all blocks are mimalloc's, which frees and resizes them however they were asked for, and
// the short path is taken only for alignments that every block has.
unsafe impl GlobalAlloc for Allocator {
    #[inline]
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        // SAFETY: the caller's promises are passed on.
        unsafe {
            if layout.align() <= ALIGNED_TO {
                mi_malloc(layout.size()).cast()
            } else {
                MiMalloc.alloc(layout)
            }
        }
    }

    #[inline]
    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        // SAFETY: as above.
        unsafe { MiMalloc.alloc_zeroed(layout) }
    }

    #[inline]
    unsafe fn realloc(&self, block: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        // SAFETY: as above.
        unsafe {
            if layout.align() <= ALIGNED_TO {
                mi_realloc(block.cast(), size).cast()
            } else {
                MiMalloc.realloc(block, layout, size)
            }
        }
    }

    #[inline]
    unsafe fn dealloc(&self, block: *mut u8, layout: Layout) {
        // SAFETY: as above.
        unsafe { MiMalloc.dealloc(block, layout) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_purge_delay_has_the_same_number_in_this_version_of_mimalloc() {
        let set = std::env::var("MIMALLOC_PURGE_DELAY");
        let expected: c_long = set.map_or(1_000, |ms| ms.parse().unwrap());
        // SAFETY: mimalloc sets its options when the process is loaded, and no test changes one.
        assert_eq!(unsafe { libmimalloc_sys::mi_option_get(PURGE_DELAY) }, expected);
    }
}
