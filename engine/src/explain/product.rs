//! One offering around a stay: reads its nights once, then decides in constant time whether a
//! shifted stay can be booked.
//!
//! This works only for the shifts in [`super::nearest`]: a stay of another length must begin on or
//! before the requested check-in and end after it. Two lookups then cover all its nights.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use super::Nearest;
use crate::catalogue::{Hotel, Offering, TaxProfile};
use crate::civil::{LogTimeMs, Night};
use crate::ids::RoomTypeIx;
use crate::inventory::Cell;
use crate::limits::{MAX_STAY_MAX, NEAREST_SHIFT_NIGHTS};
use crate::money::Amount;
use crate::promo::Promo;
use crate::quote;
use crate::quote::tax::Table;
use crate::rates::RateWord;
use crate::refusal::{Blocker, Layer};
use crate::state::Shared;
use crate::stay::{Moment, Pricing, Run, Stay, list_cell_blockers, list_rate_blockers, watching};

/// The nights that an answer may include, and the calendars of one offering over them.
#[derive(Debug)]
pub struct Window<'a> {
    moment: Moment<'a>,
    stay: Stay,
    first: Night,
    /// The latest check-out.
    end: Night,
    max_stay: u16,
    province: u8,
    tax_profile: TaxProfile,
    taxes: Arc<Table>,
    /// Applied to every stay.
    pub promo: Option<Promo>,
    room_type: Option<RoomTypeIx>,
    cells: Vec<Cell>,
    /// One more than `cells`, for the departure on [`Self::end`].
    words: Vec<RateWord>,
}

/// What a stay costs and what the promotion takes off, for all rooms, in minor units.
#[derive(Debug, Clone, Copy, Default)]
pub struct Price {
    pub total: Amount,
    pub off: Amount,
}

impl Price {
    /// `None` on overflow.
    pub fn plus(self, other: Self) -> Option<Self> {
        let total = self.total.checked_add(other.total)?;
        Some(Self { total, off: self.off.checked_add(other.off)? })
    }
}

/// One offering over the window.
#[derive(Debug)]
pub struct Product {
    offering: Offering,
    /// Number of rooms, for [`Self::name_blockers`].
    rooms: u16,
    /// How many rooms cost what `nights` says. Then, for rooms with other prices: how many, and for
    /// each night of the window the sum of the prices before it.
    shares: (u16, Vec<(u16, Vec<Amount>)>),
    /// Consider all dates; otherwise only the requested ones.
    meant: bool,
    /// One per night of the window, and one for the latest check-out.
    nights: Vec<Look>,
}

/// What is requested of an offering.
#[derive(Debug, Clone, Copy)]
pub struct ProductRequest<'a> {
    /// Rooms to be paid for.
    pub rooms: u16,
    /// Rooms of this room type over all lines.
    pub wanted: u32,
    /// Consider all dates; otherwise only the requested ones.
    pub meant: bool,
    /// Numbers of rooms with their pricing, unless all cost what the nights list.
    pub pricings: &'a [(u16, Pricing<'a>)],
}

/// A night, prepared for checking stays.
#[derive(Debug, Clone, Copy)]
struct Look {
    word: RateWord,
    /// Sum of the prices of the window's nights before this one.
    before: Amount,
    /// The first night from here on that a stay of the requested length cannot include.
    until: u16,
    /// The nights from the requested check-in to this one, inclusive. Before the check-in: from
    /// this one to the night before the check-in.
    run: Run,
}

impl<'a> Window<'a> {
    pub fn around(shared: &Shared, hotel: &'a Hotel, stay: Stay, now: LogTimeMs) -> Self {
        let (first, end) = shared.window().unwrap_or((stay.check_in, stay.check_out));
        let today = hotel.zone.night_at(now);
        Self {
            moment: Moment::new(stay, hotel, now),
            stay,
            first: stay.check_in.minus(NEAREST_SHIFT_NIGHTS).max(first).max(today),
            end: stay.check_out.plus(NEAREST_SHIFT_NIGHTS).min(end),
            max_stay: hotel.draft.max_stay.min(MAX_STAY_MAX),
            province: hotel.draft.province,
            tax_profile: hotel.draft.tax_profile,
            taxes: shared.taxes(),
            promo: None,
            room_type: None,
            cells: Vec::new(),
            words: Vec::new(),
        }
    }

    /// The stay with its ends shifted by so many nights, if it lies in the window and both the
    /// hotel and the promotion accept it.
    pub fn moved(&self, by: (i16, i16)) -> Option<Stay> {
        let check_in = Night(self.stay.check_in.0.checked_add_signed(by.0)?);
        let check_out = Night(self.stay.check_out.0.checked_add_signed(by.1)?);
        let stay = Stay { check_in, check_out };
        let within = self.first <= check_in && check_out <= self.end;
        let within = within && (1..=self.max_stay).contains(&stay.nights());
        (within && self.promo.as_ref().is_none_or(|promo| promo.takes(stay))).then_some(stay)
    }

    /// Whether the promotion has enough money left for the discount of a stay.
    pub fn affords(&self, price: Price) -> bool {
        self.promo.as_ref().is_none_or(|promo| promo.has_money_for(price.off))
    }

    fn at(&self, night: Night) -> usize {
        usize::from(night.0.saturating_sub(self.first.0))
    }

    fn read(&mut self, shared: &Shared, offering: &Offering) -> Option<()> {
        let nights = self.end.0.saturating_sub(self.first.0);
        if self.room_type != Some(offering.room_type) {
            let row = shared.cells.row(offering.room_type.0)?;
            self.cells.clear();
            // Acquire: pairs with the writer's Release.
            let cells = row.nights(self.first, nights).map(|slot| slot.load(Ordering::Acquire));
            self.cells.extend(cells.map(Cell));
            self.room_type = Some(offering.room_type);
        }
        let row = shared.rates.row(offering.rate_plan.0)?;
        self.words.clear();
        let words = row.words(self.first, nights + 1);
        self.words.extend(words.map(|word| RateWord(word).over(offering.limits)));
        Some(())
    }

    /// Reads the calendars of an offering. That of its room type is not read again for the next
    /// plan.
    pub fn load(
        &mut self,
        shared: &Shared,
        offering: &Offering,
        ProductRequest { rooms, wanted, meant, pricings }: ProductRequest<'_>,
    ) -> Option<Product> {
        self.read(shared, offering)?;
        let mut nights: Vec<Look> = Vec::with_capacity(self.words.len());
        let mut before = Amount::ZERO;
        let (first, further) = match pricings.split_first() {
            Some((first, further)) => (Some(first), further),
            None => (None, pricings),
        };
        let mut others: Vec<_> =
            further.iter().map(|(rooms, _)| (*rooms, vec![Amount::ZERO])).collect();
        for (&listed, night) in self.words.iter().zip((self.first.0..).map(Night)) {
            let mut word = first.map_or(listed, |(_, pricing)| pricing.word(shared, listed, night));
            for ((_, pricing), (_, sums)) in further.iter().zip(&mut others) {
                let other = pricing.word(shared, listed, night);
                let so_far = sums.last().copied().unwrap_or_default();
                sums.push(so_far + other.price().unwrap_or_default());
                // If one of the rooms has no price for a night, none can be booked.
                if other.price().is_none() {
                    word = word.without_price();
                }
            }
            nights.push(Look { word, before, until: 0, run: Run::EMPTY });
            before += word.price().unwrap_or_default();
        }
        let words = self.words.iter().copied();
        if let Some(watched) = watching(shared, offering.rate_plan, words) {
            for (night, look) in self.first.until(self.end.plus(1)).zip(&mut nights) {
                look.word = self.moment.mark(&watched, night, look.word);
            }
        }
        let length = self.stay.nights();
        let mut until = u16::try_from(self.cells.len()).unwrap_or(u16::MAX);
        for (at, (look, cell)) in (0..until).zip(nights.iter_mut().zip(&self.cells)).rev() {
            // A night without enough rooms counts as closed.
            let is_closed = look.word.closed() || cell.available() < wanted;
            look.word = look.word.with_closed(is_closed);
            if !Run::EMPTY.with(look.word).takes(length) {
                until = at;
            }
            look.until = until;
        }
        let (ahead, from) = nights.split_at_mut_checked(self.at(self.stay.check_in))?;
        run_on(from.iter_mut());
        run_on(ahead.iter_mut().rev());
        let shares = (first.map_or(rooms, |(rooms, _)| *rooms), others);
        Some(Product { offering: *offering, rooms, shares, meant, nights })
    }
}

/// Stores in each night the combined rules of all nights up to it.
fn run_on<'a>(nights: impl Iterator<Item = &'a mut Look>) {
    let mut run = Run::EMPTY;
    for look in nights {
        run = run.with(look.word);
        look.run = run;
    }
}

impl Product {
    pub const fn meant(&self) -> bool {
        self.meant
    }

    /// All blockers of the requested stay, from the copy that was just read.
    pub fn name_blockers(&self, shared: &Shared, window: &Window<'_>, blockers: &mut Vec<Blocker>) {
        let from = window.at(window.stay.check_in);
        let words = window.words.iter().skip(from).copied();
        let rate_plan = self.offering.rate_plan;
        list_rate_blockers(Layer::RatePlan(rate_plan), window.stay, words.clone(), blockers);
        window.moment.list_clock_blockers(shared, rate_plan, words, blockers);
        let (layer, wanted) = (Layer::RoomType(self.offering.room_type), u32::from(self.rooms));
        let cells = window.cells.iter().skip(from).copied();
        list_cell_blockers(layer, window.stay, cells, wanted, blockers);
    }

    /// The sum of the nightly prices of a stay from [`Window::moved`], if nothing blocks it.
    fn open_sum(&self, window: &Window<'_>, stay: Stay) -> Option<Amount> {
        let (from, to) = (window.at(stay.check_in), window.at(stay.check_out));
        let (arrival, departure) = (self.nights.get(from)?, self.nights.get(to)?);
        let length = stay.nights();
        let takes = if length == window.stay.nights() {
            usize::from(arrival.until) >= to
        } else {
            // One run before the requested check-in and one from it on: together all nights of the
            // stay.
            let last = self.nights.get(to.checked_sub(1)?)?;
            arrival.run.and(last.run).takes(length)
        };
        let begins = takes && Run::arriving(arrival.word).takes(length);
        let ends = begins && !departure.word.closed_to_departure();
        if ends { departure.before.checked_sub(arrival.before) } else { None }
    }

    /// What the rooms cost for a stay from [`Window::moved`], if it can be booked.
    pub fn price(&self, window: &Window<'_>, stay: Stay) -> Option<Price> {
        let sum = self.open_sum(window, stay)?;
        let (rooms, others) = &self.shares;
        let mut price = self.price_of(window, stay, *rooms, sum)?;
        let (from, to) = (window.at(stay.check_in), window.at(stay.check_out));
        for (rooms, before) in others {
            let sum = before.get(to)?.checked_sub(*before.get(from)?)?;
            price = price.plus(self.price_of(window, stay, *rooms, sum)?)?;
        }
        Some(price)
    }

    /// The price of `rooms` rooms, if the listed nights of one add up to `sum`.
    fn price_of(&self, window: &Window<'_>, stay: Stay, rooms: u16, sum: Amount) -> Option<Price> {
        let off = match &window.promo {
            Some(promo) => promo.draft.discount.of(sum)?,
            None => Amount::ZERO,
        };
        let taxes = window.taxes.now(window.province, stay.check_in).under(window.tax_profile);
        let one = quote::parts(sum - off, self.offering.tax_inclusive, taxes)?.total;
        let rooms = i64::from(rooms);
        Some(Price { total: one.checked_mul(rooms)?, off: off.checked_mul(rooms)? })
    }

    /// The blocker that the promotion has too little money left for the requested stay, if that can
    /// be booked otherwise.
    pub fn find_exhaustion(&self, window: &Window<'_>) -> Vec<Blocker> {
        let (Some(promo), Some(price)) = (&window.promo, self.price(window, window.stay)) else {
            return Vec::new();
        };
        promo.find_exhaustion(window.stay, price.off)
    }

    /// The stay as an answer.
    pub const fn answer(&self, stay: Stay, total: Amount, distance: u16) -> Nearest {
        let (room_type, rate_plan) = (self.offering.room_type, self.offering.rate_plan);
        Nearest { stay, room_type, rate_plan, total, distance }
    }
}
