//! The overlay: rules that only a few nights of a few rate plans have, stored beside the rate
//! words.
//!
//! Each plan with such rules has one sorted list of nights. The writer copies it, changes the copy
//! and swaps it in; a reader keeps the list that it loaded. A flag in the rate word says whether
//! the night has an entry, so the common case loads nothing more. **Invariant**: no entry is empty,
//! and there are at most [`OVERLAY_NIGHTS_MAX`](crate::limits::OVERLAY_NIGHTS_MAX).

use std::sync::atomic::Ordering;
use std::sync::{Arc, OnceLock};

use arc_swap::ArcSwapOption;

use super::{CutOff, Dated};
use crate::civil::Night;
use crate::codec::{Decode, Encode};
use crate::limits::OCCUPANCY_PRICES_MAX;
use crate::money::Amount;
use crate::storage::{Aside, Marked};
use crate::sync::AtomicUsize;

const SEGMENT: usize = 4_096;

type Segment = OnceLock<Box<[ArcSwapOption<DatedNights>]>>;

/// Prices of one night by the number of adults, in place of those of the rate plan.
/// `Occupancies::price` says what other numbers of adults cost.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Encode, Decode)]
pub struct OccupancyPrices {
    count: u8,
    adults: [u8; OCCUPANCY_PRICES_MAX],
    /// Minor units.
    prices: [u32; OCCUPANCY_PRICES_MAX],
}

impl OccupancyPrices {
    /// `None` if there are too many, a number of adults is 0 or repeated, or a price does not fit
    /// in 32 bits.
    #[must_use]
    pub fn new(pairs: impl IntoIterator<Item = (u8, Amount)>) -> Option<Self> {
        let mut sorted: Vec<(u8, Amount)> = pairs.into_iter().collect();
        sorted.sort_unstable();
        let twice = sorted.windows(2).any(|pair| matches!(pair, [a, b] if a.0 == b.0));
        if twice || sorted.first().is_some_and(|first| first.0 == 0) {
            return None;
        }
        let mut made = Self { count: u8::try_from(sorted.len()).ok()?, ..Self::default() };
        if sorted.len() > OCCUPANCY_PRICES_MAX {
            return None;
        }
        let places = made.adults.iter_mut().zip(&mut made.prices);
        for ((at_adults, at_price), (adults, price)) in places.zip(sorted) {
            *at_adults = adults;
            *at_price = u32::try_from(price.0).ok()?;
        }
        Some(made)
    }

    /// Adults and price in minor units, fewest adults first.
    pub fn pairs(&self) -> impl Iterator<Item = (u8, Amount)> + Clone + '_ {
        let pairs = self.adults.iter().zip(&self.prices).take(usize::from(self.count));
        pairs.map(|(&adults, &price)| (adults, Amount(price.into())))
    }

    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.count == 0
    }

    /// Whether [`Self::new`] could have made it: values from a log may be anything.
    #[must_use]
    pub fn is_valid(&self) -> bool {
        usize::from(self.count) <= OCCUPANCY_PRICES_MAX && Self::new(self.pairs()) == Some(*self)
    }
}

/// The rules of one night of a plan that its rate word has no room for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Encode, Decode)]
pub struct DatedRules {
    /// Fewest days from the hotel's today to a check-in on this night.
    pub min_advance: Dated<u16>,
    /// Most days from the hotel's today to a check-in on this night.
    pub max_advance: Dated<u16>,
    /// When this night stops selling.
    pub cut_off: Dated<CutOff>,
    pub occupancy: OccupancyPrices,
}

impl DatedRules {
    /// Whether it has no rule at all.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// The nights of one plan that have an entry, in order. Equal entries that are written together
/// share memory.
#[derive(Debug, Default)]
pub struct DatedNights {
    nights: Vec<(Night, Arc<DatedRules>)>,
}

impl DatedNights {
    /// The entry of a night.
    #[must_use]
    pub fn at(&self, night: Night) -> Option<&DatedRules> {
        let found = self.nights.binary_search_by_key(&night, |entry| entry.0).ok()?;
        self.nights.get(found).map(|entry| entry.1.as_ref())
    }

    /// Every entry, by night.
    pub fn iter(&self) -> impl Iterator<Item = (Night, &DatedRules)> {
        self.nights.iter().map(|(night, rules)| (*night, rules.as_ref()))
    }
}

/// The overlays of all plans.
pub struct Overlays {
    segments: Box<[Segment]>,
    nights: AtomicUsize,
    nights_max: AtomicUsize,
    aside: Aside<Option<Arc<DatedNights>>>,
}

impl Overlays {
    /// For at most this many plans and entries. Lists are allocated with the first entries.
    #[must_use]
    pub fn new(plans_max: u32, nights_max: usize) -> Self {
        let segments = (plans_max as usize).div_ceil(SEGMENT);
        Self {
            segments: (0..segments).map(|_| OnceLock::new()).collect(),
            nights: AtomicUsize::new(0),
            nights_max: AtomicUsize::new(nights_max),
            aside: Aside::default(),
        }
    }

    /// The plan's current entries; `None` if it has none.
    #[must_use]
    pub fn of(&self, plan: u32) -> Option<Arc<DatedNights>> {
        self.slot(plan)?.load_full()
    }

    /// A plan's rules for a night beyond its rate word; empty if it has no entry.
    #[must_use]
    pub fn at(&self, plan: u32, night: Night) -> DatedRules {
        let guard = self.slot(plan).map(ArcSwapOption::load);
        let nights = guard.as_ref().and_then(|guard| guard.as_ref());
        nights.and_then(|nights| nights.at(night)).copied().unwrap_or_default()
    }

    /// Entries of all plans together.
    #[must_use]
    pub fn nights_count(&self) -> usize {
        // Relaxed: only the writer changes it.
        self.nights.load(Ordering::Relaxed)
    }

    /// Whether there is room for `nights` more entries.
    #[must_use]
    pub(crate) fn has_room_for(&self, nights: usize) -> bool {
        // Relaxed: only the writer uses it.
        self.nights_count() + nights <= self.nights_max.load(Ordering::Relaxed)
    }

    pub(crate) fn set_nights_max(&self, nights: usize) {
        // Relaxed: as above.
        self.nights_max.store(nights, Ordering::Relaxed);
    }

    /// Writes entries, sorted by night; an empty one removes the night's entry. Writer only.
    pub(crate) fn put(&self, plan: u32, entries: &[(Night, DatedRules)]) {
        let Some(segment) = self.segments.get(plan as usize / SEGMENT) else { return };
        let slots = segment.get_or_init(|| (0..SEGMENT).map(|_| ArcSwapOption::empty()).collect());
        let Some(slot) = slots.get(plan as usize % SEGMENT) else { return };
        let before = slot.load_full();
        self.aside.keep(plan as usize, || before.clone());
        let old = before.as_deref().map_or(&[][..], |nights| nights.nights.as_slice());
        self.swap(slot, old.len(), merge(old, entries));
    }

    /// Removes the plan's nights before `first`. Returns how many entries it had before. Writer
    /// only.
    pub(crate) fn retire(&self, plan: u32, first: Night) -> usize {
        let Some(slot) = self.slot(plan) else { return 0 };
        let Some(before) = slot.load_full() else { return 0 };
        let kept = before.nights.partition_point(|entry| entry.0 < first);
        if kept > 0 {
            self.aside.keep(plan as usize, || Some(Arc::clone(&before)));
            let nights = before.nights.get(kept..).unwrap_or_default().to_vec();
            self.swap(slot, before.nights.len(), nights);
        }
        before.nights.len()
    }

    /// Calls `each` with every plan's entries as they were when the capture began. Only once per
    /// capture.
    pub(crate) fn captured<E>(
        &self,
        capture: u64,
        mut each: impl FnMut(u32, &DatedNights) -> Result<(), E>,
    ) -> Result<(), E> {
        for plan in 0..u32::try_from(self.aside.end()).unwrap_or(u32::MAX) {
            let now = self.of(plan);
            let then = self.aside.take(capture, plan as usize).unwrap_or(now);
            if let Some(nights) = then {
                each(plan, &nights)?;
            }
        }
        self.aside.finish();
        Ok(())
    }

    fn swap(
        &self,
        slot: &ArcSwapOption<DatedNights>,
        before: usize,
        nights: Vec<(Night, Arc<DatedRules>)>,
    ) {
        let count = self.nights_count().saturating_sub(before) + nights.len();
        slot.store((!nights.is_empty()).then(|| Arc::new(DatedNights { nights })));
        // Relaxed: only the writer changes it and relies on it.
        self.nights.store(count, Ordering::Relaxed);
    }

    fn slot(&self, plan: u32) -> Option<&ArcSwapOption<DatedNights>> {
        self.segments.get(plan as usize / SEGMENT)?.get()?.get(plan as usize % SEGMENT)
    }
}

impl Marked for Overlays {
    fn mark(&self, capture: u64) {
        let segments = self.segments.iter().rposition(|segment| segment.get().is_some());
        self.aside.begin(capture, segments.map_or(0, |last| (last + 1) * SEGMENT));
    }

    fn unmark(&self) {
        self.aside.finish();
    }
}

/// The old entries, replaced by the new ones of the same nights; both lists are sorted by night.
fn merge(
    old: &[(Night, Arc<DatedRules>)],
    new: &[(Night, DatedRules)],
) -> Vec<(Night, Arc<DatedRules>)> {
    let mut merged = Vec::with_capacity(old.len() + new.len());
    let mut rest = old.iter().peekable();
    let mut last: Option<Arc<DatedRules>> = None;
    for (night, rules) in new {
        while let Some(entry) = rest.next_if(|entry| entry.0 < *night) {
            merged.push(entry.clone());
        }
        rest.next_if(|entry| entry.0 == *night);
        if rules.is_empty() {
            continue;
        }
        let shared = match last.take() {
            Some(known) if *known == *rules => known,
            _ => Arc::new(*rules),
        };
        merged.push((*night, Arc::clone(&shared)));
        last = Some(shared);
    }
    merged.extend(rest.cloned());
    merged
}

impl std::fmt::Debug for Overlays {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Overlays").field("nights", &self.nights_count()).finish()
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::limits::OVERLAY_NIGHTS_MAX;

    fn days(days: u16) -> DatedRules {
        DatedRules { min_advance: Dated::Set(days), ..DatedRules::default() }
    }

    proptest! {
        #[test]
        fn what_is_written_last_stands_and_the_count_follows(
            writes in proptest::collection::vec(
                (0u32..3, proptest::collection::btree_map(0u16..40, 0u16..4, 0..12)), 1..20),
            first in 0u16..40,
        ) {
            let overlays = Overlays::new(3, OVERLAY_NIGHTS_MAX);
            let mut model = std::collections::BTreeMap::new();
            for (plan, nights) in writes {
                let entries: Vec<_> = nights
                    .iter()
                    .map(|(&night, &n)| (Night(night), if n == 0 { DatedRules::default() } else { days(n) }))
                    .collect();
                overlays.put(plan, &entries);
                for (night, rules) in entries {
                    model.insert((plan, night), rules);
                }
            }
            for plan in 0..3 {
                overlays.retire(plan, Night(first));
            }
            model.retain(|key, rules| key.1 >= Night(first) && !rules.is_empty());
            prop_assert_eq!(overlays.nights_count(), model.len());
            for plan in 0..3 {
                for night in (0..40).map(Night) {
                    let expected = model.get(&(plan, night)).copied().unwrap_or_default();
                    prop_assert_eq!(overlays.at(plan, night), expected);
                }
                let listed = overlays.of(plan).map_or(0, |nights| nights.iter().count());
                prop_assert_eq!(listed, model.keys().filter(|key| key.0 == plan).count());
            }
        }
    }

    #[test]
    fn equal_nights_written_together_share_one_entry() {
        let overlays = Overlays::new(1, OVERLAY_NIGHTS_MAX);
        overlays.put(0, &[(Night(1), days(2)), (Night(2), days(2)), (Night(3), days(1))]);
        let nights = overlays.of(0).unwrap();
        assert!(Arc::ptr_eq(&nights.nights[0].1, &nights.nights[1].1));
        assert!(!Arc::ptr_eq(&nights.nights[1].1, &nights.nights[2].1));
    }

    #[test]
    fn occupancy_prices_are_sorted_once_each_and_bounded() {
        let prices = OccupancyPrices::new([(2, Amount(150)), (1, Amount(100))]).unwrap();
        assert_eq!(prices.pairs().collect::<Vec<_>>(), [(1, Amount(100)), (2, Amount(150))]);
        assert!(prices.is_valid() && OccupancyPrices::default().is_valid());
        let most = u8::try_from(OCCUPANCY_PRICES_MAX).unwrap();
        assert!(OccupancyPrices::new((1..=most).map(|adults| (adults, Amount(1)))).is_some());
        assert!(OccupancyPrices::new((1..=most + 1).map(|adults| (adults, Amount(1)))).is_none());
        for bad in [vec![(0, 1)], vec![(1, 1), (1, 2)], vec![(1, -1)], vec![(1, 1 << 32)]] {
            let priced = bad.iter().map(|&(adults, price)| (adults, Amount(price)));
            assert_eq!(OccupancyPrices::new(priced), None, "{bad:?}");
        }
    }
}
