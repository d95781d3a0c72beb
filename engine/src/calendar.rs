//! The calendar of a hotel: for each day the cheapest price, the available rooms, and whether a
//! stay may begin or end.
//!
//! Reads row by row and each word once; allocates only the days and a few scratch rows. A day says
//! nothing about the nights after it: for a whole stay, use offers or explain.

use std::ops::Range;
use std::sync::atomic::Ordering;

use crate::catalogue::{Hotel, HotelStatus, Offering};
use crate::civil::{LogTimeMs, Night};
use crate::ids::{HotelIx, RoomTypeIx};
use crate::inventory::Cell;
use crate::limits::CALENDAR_DAYS_MAX;
use crate::money::Amount;
use crate::quote::{self, Taxes};
use crate::rates::RateWord;
use crate::refusal::{Code, Refusal};
use crate::state::Reader;
use crate::stay::{self, Moment, Run, State, Stay, watching};

/// The hotel, days and guests that a calendar is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Span {
    pub hotel: HotelIx,
    pub from: Night,
    /// The last day, inclusive.
    pub to: Night,
    /// Adults in one room, at least 1.
    pub adults: u8,
}

/// One day of a calendar.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Day {
    pub night: Night,
    /// The cheapest available room for this night alone, with taxes, minor units.
    pub price: Option<Amount>,
    /// Rooms that can be sold this night, over all room types that fit the guests.
    pub available: u32,
    /// A stay of `min_stay` to `max_stay` nights may begin on this day.
    pub can_arrive: bool,
    /// A stay may end on this day.
    pub can_depart: bool,
    /// The lowest minimum of all offerings, at least 1. 0 if nobody can arrive.
    pub min_stay: u16,
    /// The highest maximum of all offerings. 0 if nobody can arrive.
    pub max_stay: u16,
    /// Why nobody can arrive: the mildest reason among all offerings.
    pub reason: Option<DayBlocker>,
}

/// Why nobody can arrive, the mildest reason first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum DayBlocker {
    /// Also if every minimum stay is longer than the hotel's maximum.
    ClosedToArrival,
    /// No rooms are left, but some are only held.
    HeldOut,
    SoldOut,
    NoPrice,
    Closed,
    TooManyGuests,
    BeyondHorizon,
    InPast,
    HotelNotLive,
}

impl DayBlocker {
    /// The code of this reason in the API.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::ClosedToArrival => "stay.closed_to_arrival",
            Self::HeldOut | Self::SoldOut => "inventory.insufficient",
            Self::NoPrice => "rate.missing",
            Self::Closed => "stay.closed",
            Self::TooManyGuests => "occupancy.too_many",
            Self::BeyondHorizon => "stay.beyond_horizon",
            Self::InPast => "stay.in_past",
            Self::HotelNotLive => "hotel.not_live",
        }
    }
}

impl Reader {
    /// The days `from..=to`, at most [`CALENDAR_DAYS_MAX`]. Days before the hotel's today or beyond
    /// the horizon have that as their reason.
    ///
    /// Refused: an unknown hotel, and a span that ends before it begins or is too long.
    pub fn calendar(&self, span: Span, now: LogTimeMs) -> Result<Vec<Day>, Refusal> {
        let guard = self.shared.hotels.get(span.hotel.0);
        let Some(hotel) = guard.as_ref().and_then(|guard| guard.as_ref()) else {
            return Err(Code::NotFound.into());
        };
        self.calendar_of(hotel, span, now)
    }

    /// The same for the span's hotel, which may lack some of its offerings.
    pub fn calendar_of(
        &self,
        hotel: &Hotel,
        span: Span,
        now: LogTimeMs,
    ) -> Result<Vec<Day>, Refusal> {
        let Some((first, end)) = self.window() else { return Err(Code::NotConfigured.into()) };
        let count = u32::from(span.to.0) + 1;
        let days = count.saturating_sub(u32::from(span.from.0));
        if !(1..=u32::from(CALENDAR_DAYS_MAX)).contains(&days) {
            return Err(Code::Malformed.into());
        }
        let today = hotel.zone.night_at(now).max(first);
        let known = Night(span.from.0.clamp(today.0, end.0))
            ..Night(span.to.plus(1).0.clamp(today.0, end.0));
        let mut sums = self.sum_up(hotel, span.adults, known, now);
        let mut sums = sums.drain(..);
        let mut calendar = Vec::with_capacity(days as usize);
        let table = self.shared.taxes();
        let taxes = |night| table.now(hotel.draft.province, night).under(hotel.draft.tax_profile);
        for night in span.from.until(span.to.plus(1)) {
            let day = match () {
                () if hotel.status != HotelStatus::Live => nothing(night, DayBlocker::HotelNotLive),
                () if night < today => nothing(night, DayBlocker::InPast),
                () if night >= end => nothing(night, DayBlocker::BeyondHorizon),
                () => match sums.next() {
                    Some(sum) => sum.day(night, taxes(night)),
                    None => nothing(night, DayBlocker::Closed),
                },
            };
            calendar.push(day);
        }
        Ok(calendar)
    }

    /// Summarises the nights `from..end` over all offerings that fit the guests.
    fn sum_up(
        &self,
        hotel: &Hotel,
        adults: u8,
        Range { start: from, end }: Range<Night>,
        now: LogTimeMs,
    ) -> Vec<Sum> {
        let moment = Moment::new(Stay { check_in: from, check_out: end }, hotel, now);
        let count = end.0.saturating_sub(from.0);
        let mut sums = vec![Sum::none(hotel.draft.max_stay); usize::from(count)];
        let mut rooms: Vec<Rooms> = Vec::with_capacity(usize::from(count));
        let mut words: Vec<RateWord> = Vec::with_capacity(usize::from(count));
        let mut offerings = hotel.offerings.iter().filter(|one| one.takes(adults, 0)).peekable();
        self.prefetch_days(offerings.peek(), None, from, count);
        while let Some(offering) = offerings.next() {
            self.prefetch_days(offerings.peek(), Some(offering.room_type), from, count);
            if rooms.is_empty() {
                let Some(row) = self.shared.cells.row(offering.room_type.0) else { continue };
                for part in row.parts(from, count) {
                    // Acquire: pairs with the writer's Release.
                    let cells = part.iter().map(|slot| Cell(slot.load(Ordering::Acquire)));
                    rooms.extend(cells.map(Rooms::of));
                }
            }
            if let Some(row) = self.shared.rates.row(offering.rate_plan.0) {
                words.clear();
                for part in row.parts(from, count) {
                    let part = part.iter().map(|slot| RateWord(row.load(slot)));
                    words.extend(part.map(|word| word.over(offering.limits)));
                }
                let records = stay::find_records(&self.shared, hotel, offering, false);
                let pricing = records.as_ref().map(|found| found.pricing(hotel, (adults, &[])));
                let plan = offering.rate_plan;
                let watched = watching(&self.shared, plan, words.iter().copied());
                let marked = pricing.is_some() || watched.is_some();
                for (word, night) in words.iter_mut().zip(from.until(end)).filter(|_| marked) {
                    if let Some(pricing) = &pricing {
                        *word = pricing.word(&self.shared, *word, night);
                    }
                    if let Some(watched) = &watched {
                        *word = moment.mark(watched, night, *word);
                    }
                }
                let inclusive = offering.tax_inclusive;
                for ((sum, rooms), word) in sums.iter_mut().zip(&mut rooms).zip(&words) {
                    sum.add(rooms, *word, inclusive);
                }
            }
            let same = |next: &&&Offering| next.room_type == offering.room_type;
            if offerings.peek().filter(|next| same(next)).is_none() {
                // The last plan of its room type: rooms count once, however many plans there are.
                for (sum, rooms) in sums.iter_mut().zip(rooms.drain(..)) {
                    sum.available += if rooms.sold_by_some { rooms.left } else { 0 };
                }
            }
        }
        sums
    }

    /// Prefetches the nights of the next offering, and those of its room type if that is a new one.
    /// The cache lines of a row are far apart.
    fn prefetch_days(
        &self,
        next: Option<&&Offering>,
        before: Option<RoomTypeIx>,
        from: Night,
        count: u16,
    ) {
        let Some(next) = next else { return };
        if let Some(row) = self.shared.cells.row(next.room_type.0)
            && before != Some(next.room_type)
        {
            row.prefetch(from, count);
        }
        if let Some(row) = self.shared.rates.row(next.rate_plan.0) {
            row.prefetch(from, count);
        }
    }
}

fn nothing(night: Night, obstacle: DayBlocker) -> Day {
    Day {
        night,
        price: None,
        available: 0,
        can_arrive: false,
        can_depart: false,
        min_stay: 0,
        max_stay: 0,
        reason: Some(obstacle),
    }
}

/// A room type on one night.
#[derive(Debug, Clone, Copy)]
struct Rooms {
    left: u32,
    /// Why no plan can sell the night.
    obstacle: Option<DayBlocker>,
    sold_by_some: bool,
}

impl Rooms {
    #[inline]
    fn of(cell: Cell) -> Self {
        let (left, obstacle) = match stay::Rooms::EMPTY.with(cell).state(1) {
            State::Available(left) => (left, None),
            State::HeldOut => (0, Some(DayBlocker::HeldOut)),
            State::SoldOut => (0, Some(DayBlocker::SoldOut)),
            State::Closed => (0, Some(DayBlocker::Closed)),
        };
        Self { left, obstacle, sold_by_some: false }
    }
}

/// The summary of one night so far.
#[derive(Debug, Clone, Copy)]
struct Sum {
    /// The lowest price that includes taxes, and the lowest that does not.
    inclusive: Amount,
    exclusive: Amount,
    available: u32,
    /// The mildest reason so far; `None` before any offering.
    obstacle: Option<DayBlocker>,
    can_arrive: bool,
    can_depart: bool,
    min_stay: u16,
    max_stay: u16,
    /// The longest stay that the hotel takes.
    longest: u16,
}

impl Sum {
    /// Before any offering, at a hotel that takes stays of up to `longest` nights.
    const fn none(longest: u16) -> Self {
        Self {
            inclusive: Amount::MAX,
            exclusive: Amount::MAX,
            available: 0,
            obstacle: None,
            can_arrive: false,
            can_depart: false,
            min_stay: u16::MAX,
            max_stay: 0,
            longest,
        }
    }

    /// Adds the night of one offering.
    #[inline]
    fn add(&mut self, rooms: &mut Rooms, word: RateWord, inclusive: bool) {
        self.can_depart |= !word.closed_to_departure();
        let obstacle = match word.price() {
            _ if word.closed() => Some(DayBlocker::Closed),
            None => rooms.obstacle.max(Some(DayBlocker::NoPrice)),
            Some(_) => rooms.obstacle,
        };
        if obstacle.is_none()
            && let Some(price) = word.price()
        {
            rooms.sold_by_some = true;
            let least = if inclusive { &mut self.inclusive } else { &mut self.exclusive };
            *least = price.min(*least);
            let Run { sells, lengths } = Run::arriving(word);
            let most = lengths.most.min(self.longest);
            if sells && lengths.least <= most {
                self.can_arrive = true;
                self.min_stay = self.min_stay.min(lengths.least);
                self.max_stay = self.max_stay.max(most);
                return;
            }
        }
        let obstacle = obstacle.unwrap_or(DayBlocker::ClosedToArrival);
        self.obstacle = Some(self.obstacle.map_or(obstacle, |known| known.min(obstacle)));
    }

    fn day(self, night: Night, taxes: Taxes) -> Day {
        let total = |price: Amount, inclusive: bool| match price {
            Amount::MAX => None,
            price => quote::parts(price, inclusive, taxes).map(|parts| parts.total),
        };
        let prices = [total(self.inclusive, true), total(self.exclusive, false)];
        Day {
            night,
            price: prices.into_iter().flatten().min(),
            available: self.available,
            can_arrive: self.can_arrive,
            can_depart: self.can_depart,
            min_stay: if self.can_arrive { self.min_stay } else { 0 },
            max_stay: self.max_stay,
            reason: (!self.can_arrive).then(|| self.obstacle.unwrap_or(DayBlocker::TooManyGuests)),
        }
    }
}
