//! The parts of a captured state, and the encoding of a calendar page.

use crate::inventory::{Page, StoredPage};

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
    /// In place of `Bookings`, with [`crate::Feature::PackedFiles`].
    Sales = 39,
}

impl Part {
    /// The part whose place in the order it has. Holds, answers and bookings may take turns.
    pub(super) const fn rank(self) -> Self {
        match self {
            Self::Keys | Self::Bookings | Self::Sales => Self::Holds,
            other => other,
        }
    }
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
pub fn decode_page(bytes: &[u8]) -> Option<(StoredPage<'_>, usize)> {
    let (&[a, b, c, d, e, f, g, h], rest) = bytes.split_first_chunk::<PAGE_HEAD>()?;
    let count = u16::from_le_bytes([g, h]);
    let (bits, rest) = rest.split_at_checked(usize::from(count & !DIFFERENCES).div_ceil(8))?;
    // No bit may name a word beyond the count.
    if !count.is_multiple_of(8) && bits.last()? >> (count % 8) != 0 {
        return None;
    }
    let (eights, others) = bits.as_chunks();
    let eights = eights.iter().map(|bits| u64::from_le_bytes(*bits).count_ones());
    let stored = eights.chain(others.iter().map(|bits| bits.count_ones())).sum::<u32>() as usize;
    let page = StoredPage {
        first_row: u32::from_le_bytes([a, b, c, d]),
        first_slot: u16::from_le_bytes([e, f]),
        is_differences: count & DIFFERENCES != 0,
        bits,
        words: rest.as_chunks().0.get(..stored)?,
    };
    Some((page, PAGE_HEAD + bits.len() + 8 * stored))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::civil::Night;
    use crate::inventory::Rows;
    use crate::rates::PackedRate;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn a_restored_page_equals_the_encoded_one(
            words in proptest::collection::vec(prop_oneof![0..3u64, any::<u64>()], 16),
            narrow: bool,
            as_differences: bool,
            tile in 0..4u16,
            behind in proptest::collection::vec(any::<u8>(), 0..20),
        ) {
            let words = Vec::from_iter(words.iter().map(|it| if narrow { it % 3 } else { *it }));
            let page = Page { first_row: 2, first_slot: tile * 8, words: words.clone().into() };
            let mut bytes = Vec::new();
            encode_page(page, as_differences, &mut bytes);
            let length = bytes.len();
            bytes.extend(behind);
            prop_assert!(decode_page(&bytes[..length - 1]).is_none());
            let (page, read) = decode_page(&bytes).unwrap();
            let rows = Rows::<PackedRate>::new(4);
            rows.set_horizon(30);
            prop_assert!(rows.grow(3) && rows.restore(&[page]));
            let found = [2, 3].map(|row| rows.row(row).unwrap().words(Night(tile * 8), 8));
            prop_assert_eq!((Vec::from_iter(found.into_iter().flatten()), read), (words, length));
        }
    }

    #[test]
    fn a_page_keeps_its_place_and_has_no_word_beyond_its_count() {
        let page = Page { first_row: 0x0102_0304, first_slot: 0x0506, words: vec![7; 259].into() };
        let mut bytes = Vec::new();
        encode_page(page, false, &mut bytes);
        let (read, length) = decode_page(&bytes).unwrap();
        assert_eq!((read.first_row, read.first_slot, length), (0x0102_0304, 0x0506, bytes.len()));
        assert_eq!(read.words, [7u64.to_le_bytes(); 259]);
        // The low byte of the count.
        bytes[6] -= 1;
        assert!(decode_page(&bytes).is_none());
    }

    #[test]
    fn every_part_is_found_by_its_tag() {
        assert!(Part::ALL.iter().all(|part| Part::of_tag(part.tag()) == Some(*part)));
        assert!(Part::ALL.is_sorted());
        assert_eq!((Part::of_tag(0), Part::of_tag(255)), (None, None));
    }
}
