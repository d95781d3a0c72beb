//! One atomic number per record, such as quote versions. Grows in segments that never move.

use std::sync::OnceLock;
use std::sync::atomic::Ordering;

use crate::prefetch::prefetch;
use crate::sync::{AtomicU64, SCHEDULED};

const SEGMENT: usize = if SCHEDULED { 8 } else { 4_096 };

/// Numbers by position, 0 until written.
pub struct Marks {
    segments: Box<[OnceLock<Box<[AtomicU64]>>]>,
}

impl Marks {
    #[must_use]
    pub fn new(marks_max: u32) -> Self {
        let segments = if SCHEDULED { 1 } else { (marks_max as usize).div_ceil(SEGMENT) };
        let marks = Self { segments: (0..segments).map(|_| OnceLock::new()).collect() };
        if SCHEDULED {
            // Loom does not see that a `OnceLock` publishes a new segment.
            marks.set(0, 0);
        }
        marks
    }

    /// The number at a position.
    #[must_use]
    #[inline]
    pub fn get(&self, at: u32) -> u64 {
        // Acquire: pairs with the Release in `set`: what was written before is visible.
        self.mark(at).map_or(0, |mark| mark.load(Ordering::Acquire))
    }

    /// Prefetches the number at a position.
    #[inline]
    pub(crate) fn prefetch(&self, at: u32) {
        if let Some(mark) = self.mark(at) {
            prefetch(mark);
        }
    }

    #[inline]
    fn mark(&self, at: u32) -> Option<&AtomicU64> {
        self.segments.get(at as usize / SEGMENT)?.get()?.get(at as usize % SEGMENT)
    }

    /// Writer only.
    pub(crate) fn set(&self, at: u32, value: u64) {
        let Some(segment) = self.segments.get(at as usize / SEGMENT) else { return };
        let marks = segment.get_or_init(|| (0..SEGMENT).map(|_| AtomicU64::new(0)).collect());
        if let Some(mark) = marks.get(at as usize % SEGMENT) {
            // Release: pairs with the Acquire in `get`.
            mark.store(value, Ordering::Release);
        }
    }
}

impl std::fmt::Debug for Marks {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Marks").finish_non_exhaustive()
    }
}
