//! The slot of a rate word: 32 bits, which are enough for most nights.
//!
//! ```text
//!  31      27 26       24 23                0
//! ┌──────────┬───────────┬──────────────────┐
//! │ flags  5 │ min arr 3 │ price, minor  24 │
//! └──────────┴───────────┴──────────────────┘
//! ```
//!
//! All bits are set for a word with more: a price above 167,772 baht, or another stay limit.
//! Snapshots and digests have whole words, so any build may change this layout.

use std::sync::atomic::Ordering;

use super::word::{FLAGS_AT, MIN_ARRIVAL_AT};
use crate::inventory::Word;
use crate::storage::Slot;
use crate::sync::AtomicU32;

const PRICE: u64 = (1 << STAY_AT) - 1;
const STAY: u64 = 7;
const STAY_AT: u32 = 24;
const PACKED_FLAGS_AT: u32 = 27;
const WIDE: u32 = u32::MAX;

#[derive(Debug, Default)]
#[repr(transparent)]
pub struct PackedRate(AtomicU32);

#[allow(unsafe_code, reason = "arenas make their slots from zeroed memory")]
// SAFETY: it is a transparent atomic integer, for which zeros are zero.
unsafe impl Slot for PackedRate {
    fn zero() -> Self {
        Self::default()
    }
}

#[inline]
const fn unpack(packed: u32) -> u64 {
    let bits = packed as u64;
    bits & PRICE | (bits >> STAY_AT & STAY) << MIN_ARRIVAL_AT | bits >> PACKED_FLAGS_AT << FLAGS_AT
}

#[inline]
#[allow(clippy::cast_possible_truncation)] // The fields of a word that fits have 32 bits.
fn pack(word: u64) -> u32 {
    if word & !unpack(WIDE) == 0 { PackedRate::narrow(word) as u32 } else { WIDE }
}

impl Word for PackedRate {
    #[inline]
    fn get(&self, wide: impl FnOnce() -> u64) -> u64 {
        // Acquire: pairs with the Release in `set`.
        match self.0.load(Ordering::Acquire) {
            WIDE => wide(),
            packed => unpack(packed),
        }
    }

    #[inline]
    fn set(&self, word: u64, wide: impl FnOnce()) {
        let packed = pack(word);
        if packed == WIDE {
            wide();
        }
        // Release: whoever sees the mark finds the wide word.
        self.0.store(packed, Ordering::Release);
    }

    #[inline]
    fn fits(bits: u64) -> bool {
        pack(bits) != WIDE
    }

    #[inline]
    fn narrow(word: u64) -> u64 {
        word & PRICE
            | (word >> MIN_ARRIVAL_AT & STAY) << STAY_AT
            | word >> FLAGS_AT << PACKED_FLAGS_AT
    }

    #[inline]
    #[allow(clippy::cast_possible_truncation)] // It has come from 32 bits.
    fn set_narrow(&self, narrow: u64) {
        // Release: as in `set`.
        self.0.store(narrow as u32, Ordering::Release);
    }
}
