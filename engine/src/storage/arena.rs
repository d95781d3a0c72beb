//! Arenas: memory for calendars. It starts as zeros, never moves, and a page of it costs nothing
//! until it is written.
//!
//! Only a start takes huge pages, for nights that most rows are known to have (ADR 0012).
//! **Invariant**: a slot's address is valid and the same for the arena's whole life.
#![allow(unsafe_code)] // Zeroed memory from the system, used as a slice of atomics.

use crate::sync::{AtomicU16, AtomicU64};

/// What a slot can be: an atomic integer that starts at zero.
///
/// # Safety
///
/// Memory that is all zeros must be a valid value, the one [`Slot::zero`] makes.
pub unsafe trait Slot: Send + Sync {
    fn zero() -> Self;
}

// SAFETY: the standard library's atomic integers have the layout of the integer, so zeros are zero.
// The model checkers' atomics are never made from raw memory (see `boxed`).
unsafe impl Slot for AtomicU64 {
    fn zero() -> Self {
        Self::new(0)
    }
}

// SAFETY: as above.
unsafe impl Slot for AtomicU16 {
    fn zero() -> Self {
        Self::new(0)
    }
}

#[cfg(any(not(unix), holdfast_sync = "loom", holdfast_sync = "shuttle"))]
pub use boxed::Arena;
#[cfg(not(any(not(unix), holdfast_sync = "loom", holdfast_sync = "shuttle")))]
pub use mapped::Arena;

/// Slots on the heap, for other systems than Unix and for the atomics of a model checker.
#[cfg(any(not(unix), holdfast_sync = "loom", holdfast_sync = "shuttle"))]
mod boxed {
    use super::Slot;

    pub struct Arena<A>(Box<[A]>);

    impl<A: Slot> Arena<A> {
        pub fn of(slots: usize) -> Self {
            Self((0..slots).map(|_| A::zero()).collect())
        }

        pub fn populate(&self, _: std::ops::Range<usize>) {}

        pub fn use_huge_pages(&self, _: std::ops::Range<usize>) {}

        pub fn use_small_pages(&self) {}

        pub fn release(&self, _: std::ops::Range<usize>, _: impl Fn(&A) -> bool) {}
    }

    impl<A> std::ops::Deref for Arena<A> {
        type Target = [A];

        fn deref(&self) -> &[A] {
            &self.0
        }
    }
}

/// Slots in memory mapped from the system, which provides zeroed pages when they are first touched.
#[cfg(not(any(not(unix), holdfast_sync = "loom", holdfast_sync = "shuttle")))]
mod mapped {
    use std::alloc::{Layout, handle_alloc_error};
    use std::ops::Range;
    use std::ptr::{self, NonNull};

    #[cfg(target_os = "linux")]
    use libc::{MADV_HUGEPAGE, MADV_NOHUGEPAGE, MADV_POPULATE_WRITE};
    // Other systems lack these three, and get advice that changes nothing.
    #[cfg(not(target_os = "linux"))]
    use libc::{
        MADV_NORMAL as MADV_HUGEPAGE, MADV_NORMAL as MADV_NOHUGEPAGE,
        MADV_NORMAL as MADV_POPULATE_WRITE,
    };

    use super::Slot;

    pub struct Arena<A> {
        /// The start of the mapping, and its length in bytes.
        mapping: (NonNull<libc::c_void>, usize),
        slots: NonNull<A>,
        len: usize,
    }

    // SAFETY: it owns its memory as a boxed slice would; `Slot` requires `Send` and `Sync`.
    unsafe impl<A: Slot> Send for Arena<A> {}
    // SAFETY: as above; it gives out only shared references to slots.
    unsafe impl<A: Slot> Sync for Arena<A> {}

    impl<A: Slot> Arena<A> {
        /// Allocates `len` zeroed slots. Ends the process if the system has no memory, as any
        /// allocation does: nodes must not differ by it.
        pub fn of(len: usize) -> Self {
            let length = len.max(1).saturating_mul(size_of::<A>());
            let (access, kind) =
                (libc::PROT_READ | libc::PROT_WRITE, libc::MAP_PRIVATE | libc::MAP_ANONYMOUS);
            // SAFETY: a new anonymous mapping where the system chooses touches nothing else.
            let start = unsafe { libc::mmap(ptr::null_mut(), length, access, kind, -1, 0) };
            let mapping = match NonNull::new(start) {
                Some(mapping) if start != libc::MAP_FAILED => mapping,
                _ => handle_alloc_error(Layout::new::<A>()),
            };
            let arena = Self { mapping: (mapping, length), slots: mapping.cast(), len };
            arena.use_small_pages();
            arena
        }

        /// Asks the system for the pages of these slots at once. Linux before 5.14 ignores that.
        pub fn populate(&self, slots: Range<usize>) {
            self.advise(slots, MADV_POPULATE_WRITE);
        }

        /// Allows the huge pages that lie wholly within these slots.
        pub fn use_huge_pages(&self, slots: Range<usize>) {
            self.advise(slots, MADV_HUGEPAGE);
        }

        /// Allows no further huge pages. They would fill released pages again.
        pub fn use_small_pages(&self) {
            self.advise(0..self.len, MADV_NOHUGEPAGE);
        }

        fn advise(&self, slots: Range<usize>, advice: libc::c_int) {
            let Some(per_page) = page_bytes().map(|bytes| bytes / size_of::<A>()) else { return };
            if let Some(pages) = self.get(slots.start / per_page * per_page..slots.end) {
                let start = pages.as_ptr().cast_mut().cast();
                // SAFETY: pages of this mapping. None of the three callers' advice changes content.
                unsafe { libc::madvise(start, size_of_val(pages), advice) };
            }
        }

        /// Returns each page with one of these slots to the system, if all its slots are zero. Only
        /// for a thread that alone stores to the arena: another one's store could be lost.
        pub fn release(&self, slots: Range<usize>, is_zero: impl Fn(&A) -> bool) {
            let Some(bytes) = page_bytes() else { return };
            let per_page = bytes / size_of::<A>();
            let pages = self.chunks_exact(per_page).take(slots.end.div_ceil(per_page));
            for page in pages.skip(slots.start / per_page).filter(|page| page.iter().all(&is_zero))
            {
                // SAFETY: a whole page of this private mapping. It stays mapped and reads as zeros,
                // which are valid slots.
                unsafe {
                    libc::madvise(page.as_ptr().cast_mut().cast(), bytes, libc::MADV_DONTNEED)
                };
            }
        }
    }

    impl<A> std::ops::Deref for Arena<A> {
        type Target = [A];

        #[inline]
        fn deref(&self) -> &[A] {
            // SAFETY: `len` slots start here, in memory that this value owns. Zeroed pages are
            // valid slots by the contract of `Slot`, which `of`, the only constructor, requires.
            unsafe { std::slice::from_raw_parts(self.slots.as_ptr(), self.len) }
        }
    }

    fn page_bytes() -> Option<usize> {
        // SAFETY: it only reads a constant of the system.
        usize::try_from(unsafe { libc::sysconf(libc::_SC_PAGESIZE) }).ok()
    }

    impl<A> Drop for Arena<A> {
        fn drop(&mut self) {
            let (start, length) = self.mapping;
            // SAFETY: exactly what `of` mapped. Slots own nothing; no reference outlives the arena.
            unsafe { libc::munmap(start.as_ptr(), length) };
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::Ordering;

    use super::*;

    #[test]
    fn an_arena_is_zero_and_keeps_what_is_stored_to_its_last_slot() {
        let arena = Arena::<AtomicU16>::of(100_003);
        assert_eq!(arena.len(), 100_003);
        assert!(arena.iter().all(|slot| slot.load(Ordering::Relaxed) == 0));
        arena[100_002].store(7, Ordering::Relaxed);
        assert_eq!(arena[100_002].load(Ordering::Relaxed), 7);
        assert!(Arena::<AtomicU64>::of(0).is_empty());
    }
}
