//! Summaries: what a search needs to know first of a hotel's night, in one 64-bit word.
//!
//! ```text
//!  63      62        58 57      56                            32 31                           0
//! ┌───────┬────────────┬───────┬────────────────────────────────┬──────────────────────────────┐
//! │ known │ cheapest 5 │ taxes │ offerings without conditions 25 │ lowest price of the night 32 │
//! └───────┴────────────┴───────┴────────────────────────────────┴──────────────────────────────┘
//! ```
//!
//! A city is scanned by reading one word per hotel and night, instead of a cell for each room type
//! and a rate word for each plan. Each number of adults has its own words. Searches make them, and
//! every write to a calendar or to the catalogue makes them unknown again.
//!
//! **Invariant**: a search that begins after a write never uses a summary made from what was there
//! before.
//!
//! An unknown word is the number of the change that made it so. A search notes it, reads the
//! calendars, and replaces exactly that word: if there was a change in between, it fails.
//! Before the first search a word is 0, and the writer leaves it so: its page takes no memory.

use std::sync::Arc;
use std::sync::atomic::{Ordering, fence};

use crate::catalogue::{Hotel, HotelStatus};
use crate::civil::Night;
use crate::few::Few;
use crate::ids::{HotelIx, RatePlanIx, RoomTypeIx};
use crate::inventory::{Row, Rows, Span};
use crate::limits::{HOTELS_CEILING, PRICE_MAX};
use crate::money::Amount;
use crate::state::Shared;
use crate::sync::{AtomicU64, SCHEDULED, lock};

/// Rooms for more adults are searched without summaries.
const ADULTS_MAX: usize = 4;
const KNOWN: u64 = 1 << 63;
/// An unknown word that a search is about to fill for the first time.
const WANTED: u64 = KNOWN - 1;
const CHEAPEST_AT: u32 = 58;
const FLAGS_AT: u32 = 32;
/// Offerings of a hotel that a summary can name; the others are looked up in the calendars.
const OFFERINGS: u8 = 25;
/// Taxes are added to every price.
const TAXES: u32 = 1 << OFFERINGS;
/// The cheapest offering has conditions, or is another one on each night.
const NONE: u8 = 31;
/// The cheapest offering before the first night.
const ANY: u8 = 30;
/// The lowest price if nothing can be sold.
const NOTHING: u64 = PRICE_MAX.cast_unsigned();

const _: () = assert!(FLAGS_AT + OFFERINGS as u32 + 1 == CHEAPEST_AT && OFFERINGS < ANY);

/// The summaries of all hotels.
pub(crate) struct Summaries {
    /// For one adult, for two, and so on.
    by_adults: [Rows<AtomicU64>; ADULTS_MAX],
    /// The number of the last change.
    changes: AtomicU64,
    /// Odd while a hotel's new description is being published.
    catalogue: AtomicU64,
}

/// One night, or several nights of a stay together.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Summary {
    /// A bit for each offering, by position, that can be booked for every stay that includes the
    /// nights; and [`TAXES`].
    flags: u32,
    /// The offering, one of them, that has the lowest total on every night; the first of equal ones.
    cheapest: u8,
    /// No stay costs less before taxes. `None` if a night has nothing to sell.
    least: Option<Amount>,
}

/// An offering on one night.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Offered {
    /// Its position among the hotel's offerings.
    pub at: usize,
    pub price: Amount,
    pub tax_inclusive: bool,
    /// It can be booked for every stay that includes the night.
    pub is_free: bool,
}

impl Summary {
    /// A night without offerings.
    pub const EMPTY: Self = Self { flags: TAXES, cheapest: NONE, least: None };
    /// No nights yet.
    const NO_NIGHTS: Self = Self { flags: u32::MAX, cheapest: ANY, least: Some(Amount::ZERO) };

    /// Adds an offering to a night.
    pub fn add(&mut self, offered: Offered) {
        let Offered { at, price, tax_inclusive, is_free } = offered;
        let position = u8::try_from(at).ok().filter(|at| is_free && *at < OFFERINGS);
        if let Some(position) = position {
            self.flags |= 1 << position;
        }
        // Beside prices with taxes, the lowest one without them need not give the lowest total.
        if tax_inclusive && self.adds_taxes() {
            self.flags &= !TAXES;
            self.cheapest = NONE;
        }
        if self.least.is_none_or(|least| price < least) {
            self.least = Some(price);
            // A price past the word's width is cut, so it is only a lower bound.
            let is_exact = price < Amount(PRICE_MAX) && (tax_inclusive || self.adds_taxes());
            self.cheapest = position.filter(|_| is_exact).unwrap_or(NONE);
        }
    }

    /// Both together.
    #[inline]
    fn and(self, night: Self) -> Self {
        let is_same = self.cheapest == night.cheapest || self.cheapest == ANY;
        Self {
            flags: self.flags & night.flags,
            cheapest: if is_same { night.cheapest } else { NONE },
            least: self.least.zip(night.least).map(|(sum, price)| sum + price),
        }
    }

    /// The positions of the offerings that can certainly be booked.
    pub fn sure(self) -> impl Iterator<Item = usize> {
        (0..usize::from(OFFERINGS)).filter(move |at| self.flags & (1 << at) != 0)
    }

    /// Whether taxes are added to every price.
    pub const fn adds_taxes(self) -> bool {
        self.flags & TAXES != 0
    }

    /// The lowest sum of listed prices that a stay can have; `None` if there is nothing to book.
    pub const fn least(self) -> Option<Amount> {
        self.least
    }

    /// The position of the offering that certainly has this sum and the lowest total, if known.
    pub fn cheapest(self) -> Option<usize> {
        (self.cheapest < OFFERINGS).then_some(usize::from(self.cheapest))
    }

    #[inline]
    #[allow(clippy::cast_possible_truncation)] // 26 and 5 bits remain.
    const fn read(word: u64) -> Option<Self> {
        if word & KNOWN == 0 {
            return None;
        }
        let price = word & NOTHING;
        let least = if price == NOTHING { None } else { Some(Amount(price.cast_signed())) };
        let flags = (word >> FLAGS_AT) as u32 & (TAXES | (TAXES - 1));
        Some(Self { flags, cheapest: (word >> CHEAPEST_AT) as u8 & NONE, least })
    }

    fn word(self) -> u64 {
        // A lower price than the true one is still a lower bound.
        let price = self.least.map_or(NOTHING, |least| least.0.cast_unsigned().min(NOTHING - 1));
        KNOWN | u64::from(self.cheapest) << CHEAPEST_AT | u64::from(self.flags) << FLAGS_AT | price
    }
}

impl Default for Summaries {
    fn default() -> Self {
        Self {
            by_adults: std::array::from_fn(|_| Rows::new(HOTELS_CEILING)),
            changes: AtomicU64::new(0),
            catalogue: AtomicU64::new(0),
        }
    }
}

/// For the writer.
impl Summaries {
    pub fn set_horizon(&self, horizon_nights: u16) {
        self.by_adults.iter().for_each(|rows| rows.set_horizon(horizon_nights));
    }

    /// Publishes a hotel's description by `publish`. Its summaries refer to the positions of its
    /// offerings, so searches that began before do not use them.
    fn publish(&self, hotel: HotelIx, was_on_sale: bool, publish: impl FnOnce()) {
        // Relaxed: only the writer changes it.
        let version = self.catalogue.load(Ordering::Relaxed);
        // Release: whoever sees the description, or a summary made from it, sees an odd version.
        self.catalogue.store(version + 1, Ordering::Release);
        publish();
        // Searches make no summaries of a hotel that is not on sale.
        if was_on_sale {
            self.forget(hotel, Night(0), u16::MAX);
        } else if !SCHEDULED {
            // Without a row, as under a model checker, searches read the calendars.
            for rows in &self.by_adults {
                rows.grow(hotel.0);
            }
        }
        // Release: whoever sees it sees the description, and no summary from before.
        self.catalogue.store(version + 2, Ordering::Release);
    }

    /// Makes these nights of a hotel unknown. The caller has changed what they are made from.
    fn forget(&self, hotel: HotelIx, from: Night, count: u16) {
        let mut rows = self.by_adults.iter().filter_map(|rows| rows.row(hotel.0)).peekable();
        if rows.peek().is_none() {
            return;
        }
        // Relaxed: only the writer changes it.
        let change = self.changes.load(Ordering::Relaxed) + 1;
        self.changes.store(change, Ordering::Relaxed);
        // SeqCst: pairs with the fence in `fill`. Either this thread sees that a word is wanted, or
        // the search sees what has changed.
        fence(Ordering::SeqCst);
        for part in rows.flat_map(|row| row.parts(from, count)) {
            // Relaxed: ordered by the fence.
            for slot in part.iter().filter(|slot| slot.load(Ordering::Relaxed) != 0) {
                // Release: pairs with the Acquire in `get`, so that whoever sees the number sees
                // the change.
                slot.store(change, Ordering::Release);
            }
        }
    }
}

/// For the writer.
impl Shared {
    /// Puts a new hotel where searches find it.
    pub(crate) fn place(&self, hotel: &Hotel) {
        self.summaries.publish(hotel.ix, false, || self.places.place(hotel, None));
        lock(&self.directory).note(hotel, None);
    }

    /// The same for all hotels of a state that was just loaded.
    pub(crate) fn place_all(&self) {
        let hotels: Vec<_> =
            (0..self.hotels.len()).filter_map(|at| self.hotels.get_full(at)).collect();
        self.places.place_all(&hotels);
        for hotel in &hotels {
            self.summaries.publish(hotel.ix, false, || ());
            lock(&self.directory).note(hotel, None);
        }
    }

    /// Replaces a hotel's record and places it. Both are one change for the summaries, because a
    /// search by id takes the offerings from the record.
    pub(crate) fn replace_hotel(&self, hotel: &Arc<Hotel>, before: Option<&Hotel>) {
        let was_on_sale = before.is_some_and(|before| before.status == HotelStatus::Live);
        self.summaries.publish(hotel.ix, was_on_sale, || {
            self.hotels.replace(hotel.ix.0, Arc::clone(hotel));
            self.places.place(hotel, before);
        });
        lock(&self.directory).note(hotel, before);
    }

    /// Called after cells were stored: a room type can be sold now on these nights, or no longer.
    pub(crate) fn forget_rooms(&self, room_type: RoomTypeIx, from: Night, count: u16) {
        if let Some(room_type) =
            self.room_types.get(room_type.0).as_deref().and_then(Option::as_ref)
        {
            self.summaries.forget(room_type.hotel, from, count);
        }
    }

    /// Called after rate words or their overlays were stored. The summary of the night before
    /// depends on them too: a stay may end here, or not.
    pub(crate) fn forget_rates(&self, rate_plan: RatePlanIx, from: Night, count: u16) {
        if let Some(rate_plan) =
            self.rate_plans.get(rate_plan.0).as_deref().and_then(Option::as_ref)
        {
            self.forget_rooms(rate_plan.room_type, from.minus(1), count.saturating_add(1));
        }
    }
}

/// The summaries of some nights, for one search.
pub(crate) struct NightSummaries<'a> {
    summaries: &'a Summaries,
    span: Span,
    /// The catalogue's version when the search began.
    version: u64,
}

impl Summaries {
    /// The summaries of a span, to be taken before the search reads the catalogue. `None` while the
    /// catalogue changes.
    pub fn over(&self, span: Span) -> Option<NightSummaries<'_>> {
        // Acquire: pairs with the Releases in `publish`.
        let version = self.catalogue.load(Ordering::Acquire);
        version.is_multiple_of(2).then_some(NightSummaries { summaries: self, span, version })
    }
}

impl NightSummaries<'_> {
    /// Whether the catalogue is unchanged, so that all summaries read until now refer to the
    /// offerings that the search knows.
    pub fn are_current(&self) -> bool {
        // Acquire: as above.
        self.summaries.catalogue.load(Ordering::Acquire) == self.version
    }

    #[inline]
    fn row(&self, hotel: HotelIx, adults: u8) -> Option<Row<'_, AtomicU64>> {
        let rows = self.summaries.by_adults.get(usize::from(adults).checked_sub(1)?)?;
        rows.row_for(hotel.0, &self.span)
    }

    #[inline]
    pub fn prefetch(&self, hotel: HotelIx, adults: u8) {
        if let Some(row) = self.row(hotel, adults) {
            row.prefetch_over(&self.span);
        }
    }

    /// All nights of a hotel together, for a room with so many adults. `make` reads the calendars if
    /// the summary of a night is unknown, and returns those of all nights. `None` if there are no such
    /// summaries.
    #[inline]
    pub fn get(
        &self,
        hotel: HotelIx,
        adults: u8,
        make: impl FnOnce() -> Few<Summary, 8>,
    ) -> Option<Summary> {
        let row = self.row(hotel, adults)?;
        let mut nights = Summary::NO_NIGHTS;
        for slot in row.over(&self.span).flatten() {
            // Acquire: pairs with the Releases in `forget` and `fill`: what the summary was made
            // from is visible.
            let Some(night) = Summary::read(slot.load(Ordering::Acquire)) else {
                return Some(self.fill(row, make));
            };
            nights = nights.and(night);
        }
        Some(nights)
    }

    #[cold]
    #[inline(never)]
    fn fill(&self, row: Row<'_, AtomicU64>, make: impl FnOnce() -> Few<Summary, 8>) -> Summary {
        let slots = || row.over(&self.span).flatten();
        // Before the calendars are read. Acquire: pairs with the Release in `forget`: whoever sees
        // the number of a change sees the change.
        let want = |slot: &AtomicU64| {
            slot.compare_exchange(0, WANTED, Ordering::Acquire, Ordering::Acquire)
        };
        let words: Few<u64, 8> = slots().map(|slot| want(slot).err().unwrap_or(WANTED)).collect();
        // SeqCst: pairs with the fence in `forget`.
        fence(Ordering::SeqCst);
        let made = make();
        // Otherwise the calendars may have been read by an older list of offerings.
        if self.are_current() {
            for ((slot, word), made) in slots().zip(&words).zip(&made) {
                if *word & KNOWN == 0 {
                    // If it fails, there was a change, or somebody else was faster. Release: pairs
                    // with the Acquire in `get`. Relaxed: nobody looks at the word after a failure.
                    let (done, failed) = (Ordering::Release, Ordering::Relaxed);
                    let _ = slot.compare_exchange(*word, made.word(), done, failed);
                }
            }
        }
        made.into_iter().fold(Summary::NO_NIGHTS, Summary::and)
    }
}
