//! The rate word: price, stay limits and closures of one rate plan on one night, in 64 bits.
//!
//! ```text
//!  63        56 55       50 49       44 43       38 37       32 31                0
//! ┌────────────┬───────────┬───────────┬───────────┬───────────┬──────────────────┐
//! │ flags    8 │ max thr 6 │ min thr 6 │ max arr 6 │ min arr 6 │ price, minor  32 │
//! └────────────┴───────────┴───────────┴───────────┴───────────┴──────────────────┘
//! ```
//!
//! A stay limit of 0 is not set (the plan's default applies); 63 lifts the default. Without the
//! `priced` flag, the night cannot be sold: zero is a price.

use super::{Dated, Lengths};
use crate::codec::{Decode, Encode};
use crate::limits::{PRICE_MAX, STAY_LIMIT_MAX};
use crate::money::Amount;

const PRICE_BITS: u32 = 32;
const LIMIT_BITS: u32 = 6;
pub(super) const MIN_ARRIVAL_AT: u32 = PRICE_BITS;
const MAX_ARRIVAL_AT: u32 = MIN_ARRIVAL_AT + LIMIT_BITS;
const MIN_THROUGH_AT: u32 = MAX_ARRIVAL_AT + LIMIT_BITS;
const MAX_THROUGH_AT: u32 = MIN_THROUGH_AT + LIMIT_BITS;
pub(super) const FLAGS_AT: u32 = MAX_THROUGH_AT + LIMIT_BITS;
const FLAGS_BITS: u32 = 8;
const CLOSED: u64 = 1 << FLAGS_AT;
const CLOSED_TO_ARRIVAL: u64 = 1 << (FLAGS_AT + 1);
const CLOSED_TO_DEPARTURE: u64 = 1 << (FLAGS_AT + 2);
const PRICED: u64 = 1 << (FLAGS_AT + 3);
const OVERLAID: u64 = 1 << (FLAGS_AT + 4);
const LIMIT_MASK: u64 = (1 << LIMIT_BITS) - 1;
const LIMITS: [u32; 4] = [MIN_ARRIVAL_AT, MAX_ARRIVAL_AT, MIN_THROUGH_AT, MAX_THROUGH_AT];
/// The value of a limit that lifts the plan's default.
const LIFTED: u8 = STAY_LIMIT_MAX + 1;

const _: () = assert!(FLAGS_AT + FLAGS_BITS == u64::BITS);
const _: () = assert!(LIMIT_MASK == LIFTED as u64);
const _: () = assert!((1 << PRICE_BITS) - 1 == PRICE_MAX);

/// The rate word of one plan-night: a copy, loaded from the calendar and stored back to it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Encode, Decode)]
pub struct RateWord(pub u64);

impl RateWord {
    /// Price of one room for the night in minor units, if there is one.
    #[must_use]
    pub const fn price(self) -> Option<Amount> {
        if self.0 & PRICED == 0 {
            return None;
        }
        Some(Amount((self.0 & (PRICE_MAX as u64)).cast_signed()))
    }

    /// Panics if the price is outside `0..=PRICE_MAX`; the caller has validated it.
    #[must_use]
    pub const fn with_price(self, price: Amount) -> Self {
        assert!(price.is_price(), "a price was written past its width");
        Self((self.0 & !(PRICE_MAX as u64)) | price.0.cast_unsigned() | PRICED)
    }

    /// Without a price, the night cannot be sold.
    #[must_use]
    pub const fn without_price(self) -> Self {
        Self(self.0 & !(PRICE_MAX as u64 | PRICED))
    }

    #[allow(clippy::cast_possible_truncation)] // Six bits remain after the mask.
    const fn limit_bits(self, at: u32) -> u8 {
        ((self.0 >> at) & LIMIT_MASK) as u8
    }

    const fn limit(self, at: u32) -> Dated<u8> {
        match self.limit_bits(at) {
            0 => Dated::Unset,
            LIFTED => Dated::Lifted,
            nights => Dated::Set(nights),
        }
    }

    const fn with_limit(self, at: u32, limit: Dated<u8>) -> Self {
        let bits = match limit {
            Dated::Unset => 0,
            Dated::Lifted => LIFTED,
            Dated::Set(nights) => {
                assert!(nights >= 1 && nights <= STAY_LIMIT_MAX, "a stay limit past its width");
                nights
            }
        };
        Self((self.0 & !(LIMIT_MASK << at)) | ((bits as u64) << at))
    }

    /// The word, with the plan's default for each limit that is not set. `defaults` contains only
    /// limits.
    #[must_use]
    #[inline]
    pub const fn over(self, defaults: Self) -> Self {
        if defaults.0 == 0 {
            return self;
        }
        let mut word = self.0;
        let mut at = 0;
        while at < LIMITS.len() {
            #[allow(clippy::indexing_slicing)] // `at` is below the array's length.
            let mask = LIMIT_MASK << LIMITS[at];
            if word & mask == 0 {
                word |= defaults.0 & mask;
            }
            at += 1;
        }
        Self(word)
    }

    /// The lengths of stays that may begin on this night, by its arrival limits alone.
    #[must_use]
    #[inline]
    pub const fn arrival_lengths(self) -> Lengths {
        self.lengths(MIN_ARRIVAL_AT, MAX_ARRIVAL_AT)
    }

    /// The lengths of stays that may include this night.
    #[must_use]
    #[inline]
    pub const fn through_lengths(self) -> Lengths {
        self.lengths(MIN_THROUGH_AT, MAX_THROUGH_AT)
    }

    /// Without a branch, because the calendar computes it for a whole year.
    #[inline]
    const fn lengths(self, min_at: u32, max_at: u32) -> Lengths {
        // A lifted limit (63) counts like one that is not set: 0. A maximum of 0 becomes
        // `u16::MAX`.
        let (min, max) = (self.limit_bits(min_at) % LIFTED, self.limit_bits(max_at) % LIFTED);
        Lengths { least: min as u16, most: (max as u16).wrapping_sub(1).saturating_add(1) }
    }

    /// Whether the night is open and has no limits for stays that include it, as most nights do.
    #[must_use]
    #[inline]
    pub const fn is_plain(self) -> bool {
        const NONE: u64 = CLOSED | LIMIT_MASK << MIN_THROUGH_AT | LIMIT_MASK << MAX_THROUGH_AT;
        self.0 & NONE == 0
    }

    /// Whether stays may begin on this night without limits on their length.
    #[must_use]
    #[inline]
    pub const fn is_plain_to_arrive(self) -> bool {
        const NONE: u64 =
            CLOSED_TO_ARRIVAL | LIMIT_MASK << MIN_ARRIVAL_AT | LIMIT_MASK << MAX_ARRIVAL_AT;
        self.0 & NONE == 0
    }

    const fn with_flag(self, flag: u64, on: bool) -> Self {
        if on { Self(self.0 | flag) } else { Self(self.0 & !flag) }
    }

    /// Fewest nights of a stay that arrives on this night.
    #[must_use]
    pub const fn min_stay_arrival(self) -> Dated<u8> {
        self.limit(MIN_ARRIVAL_AT)
    }

    /// Most nights of a stay that arrives on this night.
    #[must_use]
    pub const fn max_stay_arrival(self) -> Dated<u8> {
        self.limit(MAX_ARRIVAL_AT)
    }

    /// Fewest nights of a stay that includes this night.
    #[must_use]
    pub const fn min_stay_through(self) -> Dated<u8> {
        self.limit(MIN_THROUGH_AT)
    }

    /// Most nights of a stay that includes this night.
    #[must_use]
    pub const fn max_stay_through(self) -> Dated<u8> {
        self.limit(MAX_THROUGH_AT)
    }

    /// The plan is closed for this night.
    #[must_use]
    pub const fn closed(self) -> bool {
        self.0 & CLOSED != 0
    }

    /// No stay may begin on this night.
    #[must_use]
    pub const fn closed_to_arrival(self) -> bool {
        self.0 & CLOSED_TO_ARRIVAL != 0
    }

    /// No stay may end (check out) on this date.
    #[must_use]
    pub const fn closed_to_departure(self) -> bool {
        self.0 & CLOSED_TO_DEPARTURE != 0
    }

    /// The plan has dated rules for this night in its overlay.
    #[must_use]
    pub const fn overlaid(self) -> bool {
        self.0 & OVERLAID != 0
    }

    #[must_use]
    pub const fn with_overlaid(self, on: bool) -> Self {
        self.with_flag(OVERLAID, on)
    }

    /// Panics if a limit is 0 or does not fit; the caller has validated it.
    #[must_use]
    pub const fn with_min_stay_arrival(self, nights: Dated<u8>) -> Self {
        self.with_limit(MIN_ARRIVAL_AT, nights)
    }

    #[must_use]
    pub const fn with_max_stay_arrival(self, nights: Dated<u8>) -> Self {
        self.with_limit(MAX_ARRIVAL_AT, nights)
    }

    #[must_use]
    pub const fn with_min_stay_through(self, nights: Dated<u8>) -> Self {
        self.with_limit(MIN_THROUGH_AT, nights)
    }

    #[must_use]
    pub const fn with_max_stay_through(self, nights: Dated<u8>) -> Self {
        self.with_limit(MAX_THROUGH_AT, nights)
    }

    #[must_use]
    pub const fn with_closed(self, on: bool) -> Self {
        self.with_flag(CLOSED, on)
    }

    #[must_use]
    pub const fn with_closed_to_arrival(self, on: bool) -> Self {
        self.with_flag(CLOSED_TO_ARRIVAL, on)
    }

    #[must_use]
    pub const fn with_closed_to_departure(self, on: bool) -> Self {
        self.with_flag(CLOSED_TO_DEPARTURE, on)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn limit(bits: u8) -> Dated<u8> {
        match bits & 63 {
            0 => Dated::Unset,
            63 => Dated::Lifted,
            nights => Dated::Set(nights),
        }
    }

    fn with_limits(word: RateWord, limits: [Dated<u8>; 4]) -> RateWord {
        let [min_arrival, max_arrival, min_through, max_through] = limits;
        word.with_max_stay_through(max_through)
            .with_min_stay_through(min_through)
            .with_max_stay_arrival(max_arrival)
            .with_min_stay_arrival(min_arrival)
    }

    fn limits(word: RateWord) -> [Dated<u8>; 4] {
        [
            word.min_stay_arrival(),
            word.max_stay_arrival(),
            word.min_stay_through(),
            word.max_stay_through(),
        ]
    }

    proptest! {
        #[test]
        fn setting_one_restriction_never_changes_another(
            price in 0i64..=PRICE_MAX, bits: [u8; 4], flags: [bool; 4],
        ) {
            let word = RateWord::default()
                .with_closed(flags[0])
                .with_closed_to_arrival(flags[1])
                .with_closed_to_departure(flags[2])
                .with_overlaid(flags[3]);
            let word = with_limits(word, bits.map(limit)).with_price(Amount(price));
            prop_assert_eq!(word.price(), Some(Amount(price)));
            prop_assert_eq!(limits(word), bits.map(limit));
            let seen =
                [word.closed(), word.closed_to_arrival(), word.closed_to_departure(), word.overlaid()];
            prop_assert_eq!(seen, flags);
        }

        #[test]
        fn a_night_without_limits_has_those_of_its_plan(
            bits: [u8; 4], defaults: [u8; 4], nights in 1u16..70, no_arrival: bool,
        ) {
            let plan = with_limits(RateWord::default(), defaults.map(limit));
            let word = with_limits(RateWord::default().with_price(Amount(7)), bits.map(limit));
            let word = word.with_closed_to_arrival(no_arrival).over(plan);
            prop_assert_eq!(word.price(), Some(Amount(7)));
            let effective: Vec<_> = bits
                .iter()
                .zip(defaults)
                .map(|(&own, plan)| limit(own).over(limit(plan).over(None)))
                .collect();
            let short = |limit: Option<u8>| limit.is_some_and(|least| nights < u16::from(least));
            let long = |limit: Option<u8>| limit.is_some_and(|most| nights > u16::from(most));
            let (arrival, through) =
                (short(effective[0]) || long(effective[1]), short(effective[2]) || long(effective[3]));
            prop_assert_eq!(!word.arrival_lengths().contain(nights), arrival);
            prop_assert_eq!(!word.through_lengths().contain(nights), through);
            prop_assert_eq!(word.closed_to_arrival(), no_arrival);
        }
    }

    #[test]
    fn zero_is_a_price_and_an_empty_word_has_none() {
        assert_eq!(RateWord::default().price(), None);
        assert_eq!(RateWord::default().with_price(Amount::ZERO).price(), Some(Amount::ZERO));
    }
}
