//! mimalloc, by its short path for ordinary alignments.
//!
//! The crate `mimalloc` always asks for an aligned block. That takes more instructions, and
//! sometimes a larger block.

#![allow(unsafe_code)] // An allocator.

use std::alloc::{GlobalAlloc, Layout};

use libmimalloc_sys::{mi_malloc, mi_realloc};
use mimalloc::MiMalloc;

/// Every block of mimalloc is aligned at least to a word.
const ALIGNED_TO: usize = size_of::<usize>();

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
