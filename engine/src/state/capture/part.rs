//! The parts of a captured state, and the encoding of a calendar page.

use crate::inventory::Page;

macro_rules! parts {
    ($($(#[$doc:meta])* $name:ident = $tag:literal,)*) => {
        /// A part of a captured state. Its tag is stored. Records come in order, except versions.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[repr(u8)]
        pub enum Part {
            $($(#[$doc])* $name = $tag,)*
        }

        impl Part {
            /// Every part, in order.
            pub const ALL: &[Self] = &[$(Self::$name,)*];

            /// The tag that is stored.
            #[must_use]
            pub const fn tag(self) -> u8 {
                self as u8
            }

            #[must_use]
            pub fn of_tag(tag: u8) -> Option<Self> {
                Self::ALL.iter().copied().find(|part| part.tag() == tag)
            }
        }
    };
}

parts! {
    /// One record, with everything that exists once.
    Head = 1,
    Partners = 2,
    /// By position, like the next two parts.
    Hotels = 3,
    /// Each with the log index at which its rooms were last held, sold, blocked or returned.
    RoomTypes = 4,
    /// Each with the version of its quotes.
    RatePlans = 5,
    /// Lists of nights with their rules, by plan.
    Overlays = 6,
    /// Lists of closed hotels, by night.
    Closures = 7,
    /// Pages; see `encode_page`.
    Cells = 8,
    Rates = 9,
    Holds = 10,
    /// Each key with its stored answer.
    Keys = 11,
    Bookings = 12,
    /// Lists by principal and position of the first entry, in the order the bookings were made.
    BookingsOf = 13,
    Blocks = 15,
    /// Lists by hotel, in the order the blocks were added.
    BlocksOf = 16,
    Waitlist = 17,
    /// What each guest has in live holds.
    Usage = 18,
    References = 19,
    Sources = 20,
    GuestKeys = 21,
    /// One list, oldest first.
    KeysByAge = 22,
    /// Lists of client references, by the night after which they may be forgotten.
    ReferencesUntil = 23,
    /// One list: when holds expire, stale entries included.
    Expiries = 24,
    /// One list, oldest first.
    EndedHolds = 25,
    /// One list: when blocks are released, stale entries included.
    BlockReleases = 26,
    /// One list, oldest first.
    EndedWaiting = 27,
    Promos = 28,
    /// Not in memory: captures have none, loading refuses them, and the archive's owner adds them.
    Archived = 29,
    /// Directly after the head: the versions that the log names, if any.
    Versions = 30,
    /// The position that each reader of the change feed has confirmed.
    FeedReaders = 31,
    /// The change feed, which is not part of the state; added by its owner, as the archive is.
    Feed = 32,
    /// Each key with its record.
    Registry = 33,
    /// By room type.
    OutOfOrder = 34,
    /// The rooms of retired nights, by room type.
    PastNights = 35,
    /// By booking.
    Revisions = 36,
    /// One record, once a booking is archived: the latest check-out of those.
    ArchivedUntil = 37,
    /// What the state keeps of cold records, and those that are in no complete generation.
    Cold = 38,
}

/// Bytes before a page's bitmap.
const PAGE_HEAD: usize = 4 + 2 + 2;
/// The bit in the number of words that marks a page of differences.
const DIFFERENCES: u16 = 1 << 15;

/// Encodes a page, little-endian: first row `u32`, first slot `u16`, number of words `u16`, one bit
/// for each word that is not zero (the lowest of the first byte first), then those words.
///
/// With `as_differences`, each word is first combined with the one before it by exclusive or, so
/// that a repetition takes one bit. Only builds with rules 2 read that.
pub fn encode_page(mut page: Page, as_differences: bool, bytes: &mut Vec<u8>) {
    if as_differences {
        let mut before = 0;
        for word in &mut page.words {
            *word ^= std::mem::replace(&mut before, *word);
        }
    }
    let words = &page.words;
    bytes.extend_from_slice(&page.first_row.to_le_bytes());
    bytes.extend_from_slice(&page.first_slot.to_le_bytes());
    let count = u16::try_from(words.len()).unwrap_or(u16::MAX);
    let count = if as_differences { count | DIFFERENCES } else { count };
    bytes.extend_from_slice(&count.to_le_bytes());
    for eight in words.chunks(8) {
        let bit = |(at, &word): (usize, &u64)| u8::from(word != 0) << at;
        bytes.push(eight.iter().enumerate().map(bit).fold(0, |bits, bit| bits | bit));
    }
    for word in words.iter().filter(|word| **word != 0) {
        bytes.extend_from_slice(&word.to_le_bytes());
    }
}

/// Decodes what [`encode_page`] wrote at the start of `bytes`: the page and its length in bytes.
#[must_use]
pub fn decode_page(bytes: &[u8]) -> Option<(Page, usize)> {
    let head: [u8; PAGE_HEAD] = bytes.get(..PAGE_HEAD)?.try_into().ok()?;
    let [a, b, c, d, e, f, g, h] = head;
    let count = u16::from_le_bytes([g, h]);
    let is_differences = count & DIFFERENCES != 0;
    let count = usize::from(count & !DIFFERENCES);
    let words_at = PAGE_HEAD + count.div_ceil(8);
    let bits = bytes.get(PAGE_HEAD..words_at)?;
    let mut words = vec![0u64; count].into_boxed_slice();
    let mut rest = bytes.get(words_at..)?.chunks_exact(8);
    let mut taken = 0;
    for (eight, mut bits) in words.chunks_mut(8).zip(bits.iter().copied()) {
        while bits != 0 {
            *eight.get_mut(bits.trailing_zeros() as usize)? =
                u64::from_le_bytes(rest.next()?.try_into().ok()?);
            taken += 8;
            bits &= bits - 1;
        }
    }
    if is_differences {
        let mut before = 0;
        for word in &mut words {
            *word ^= before;
            before = *word;
        }
    }
    let page = Page {
        first_row: u32::from_le_bytes([a, b, c, d]),
        first_slot: u16::from_le_bytes([e, f]),
        words,
    };
    Some((page, words_at + taken))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn a_decoded_page_equals_the_encoded_one(
            words in proptest::collection::vec(prop_oneof![Just(0u64), any::<u64>()], 0..300),
            first_row: u32,
            first_slot: u16,
            behind in proptest::collection::vec(any::<u8>(), 0..20),
        ) {
            let page = Page { first_row, first_slot, words: words.into() };
            let mut bytes = Vec::new();
            encode_page(page.clone(), page.first_row.is_multiple_of(2), &mut bytes);
            let length = bytes.len();
            bytes.extend(behind);
            prop_assert_eq!(decode_page(&bytes), Some((page, length)));
            prop_assert_eq!(decode_page(&bytes[..length.saturating_sub(1)]), None);
        }
    }

    #[test]
    fn every_part_is_found_by_its_tag() {
        assert!(Part::ALL.iter().all(|part| Part::of_tag(part.tag()) == Some(*part)));
        assert!(Part::ALL.is_sorted());
        assert_eq!((Part::of_tag(0), Part::of_tag(255)), (None, None));
    }
}
