//! A hotel's figures from memory: rooms and revenue by night, pace, its arrivals and their earnings.
//!
//! Only sums are made here; ratios are for the caller. A report is read while the writer continues:
//! each booking and each night is consistent, the whole is not of one instant. **Invariant**: the
//! sums equal those of the mirror's views, which docs/guides/reports.md defines.

mod earnings;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::AddAssign;
use std::sync::Arc;

pub use self::earnings::Earnings;
use crate::booking::{Booking, Status};
use crate::catalogue::Hotel;
use crate::civil::{LogTimeMs, Night};
use crate::stored;

use crate::hold::Terms;
use crate::ids::{RoomTypeId, RoomTypeIx};
use crate::limits::ROOMS_PER_CELL_MAX;
use crate::money::Amount;
use crate::state::Reader;
use crate::state::arrivals::{Dates, On};

/// An instant that every change lies before.
const NOW: LogTimeMs = LogTimeMs(u64::MAX);

/// Room-nights that are sold, and what they earn.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Sales {
    pub sold: u64,
    /// The part of `sold` that is free of charge.
    pub complimentary: u64,
    /// The part of `sold` that was kept for no-shows, unless it is complimentary. It has no revenue,
    /// because the guest pays a fee instead.
    pub no_show_nights: u64,
    /// After discounts, without service charge and taxes, in the hotel's currency.
    pub revenue: Amount,
}

impl AddAssign for Sales {
    fn add_assign(&mut self, more: Self) {
        self.sold += more.sold;
        self.complimentary += more.complimentary;
        self.no_show_nights += more.no_show_nights;
        self.revenue = self.revenue.saturating_add(more.revenue);
    }
}

/// The rooms of one room type on one night, or the sum of several.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Figures {
    /// Including those that are out of order, without overbooking.
    pub rooms: u64,
    pub out_of_order: u64,
    pub blocked: u64,
    pub available: u64,
    pub sales: Sales,
}

impl AddAssign for Figures {
    fn add_assign(&mut self, more: Self) {
        self.rooms += more.rooms;
        self.out_of_order += more.out_of_order;
        self.blocked += more.blocked;
        self.available += more.available;
        self.sales += more.sales;
    }
}

/// A row of the daily report.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Daily {
    pub room_type: (RoomTypeIx, RoomTypeId),
    pub night: Night,
    pub figures: Figures,
}

/// What a booking puts on the books.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OnTheBooks {
    pub check_in: Night,
    /// The most on any night.
    pub rooms: u16,
    /// The rooms of each night; empty if all have `rooms`.
    pub nightly_rooms: Vec<u16>,
    /// The room revenue of each night.
    pub nightly: Vec<Amount>,
}

// Releases wrote `rooms` with four bytes, of which the last two were zero.
stored!(OnTheBooks { check_in, rooms } tagged { 1 => nightly_rooms } zero u16, { nightly });

impl OnTheBooks {
    pub(crate) fn of(terms: &Terms) -> Self {
        let mut nights = vec![(0u16, Amount::ZERO); usize::from(terms.nights())];
        for line in &terms.lines {
            for ((rooms, sum), night) in
                nights.iter_mut().skip(line.delay.into()).zip(line.nightly_room())
            {
                *rooms = rooms.saturating_add(line.quantity);
                *sum = sum.saturating_add(night);
            }
        }
        let (mut nightly_rooms, nightly): (Vec<_>, _) = nights.into_iter().unzip();
        let rooms = nightly_rooms.iter().copied().max().unwrap_or_default();
        if nightly_rooms.iter().all(|it| *it == rooms) {
            nightly_rooms.clear();
        }
        Self { check_in: terms.check_in, rooms, nightly_rooms, nightly }
    }
}

/// Bookings, whatever has become of them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Cohort {
    pub bookings: u64,
    pub cancelled: u64,
    pub no_shows: u64,
    /// The sum of the days from booking to check-in, over those that are not cancelled.
    pub lead_days: u64,
    /// The sum of their booked nights.
    pub nights: u64,
}

impl AddAssign for Cohort {
    fn add_assign(&mut self, more: Self) {
        self.bookings += more.bookings;
        self.cancelled += more.cancelled;
        self.no_shows += more.no_shows;
        self.lead_days += more.lead_days;
        self.nights += more.nights;
    }
}

/// The reports of one hotel for the nights `from..=to`.
#[derive(Debug, Clone)]
pub struct Report {
    pub reader: Reader,
    pub hotel: Arc<Hotel>,
    /// Figures are complete only from [`crate::state::Shared::first_reported`] on.
    pub from: Night,
    pub to: Night,
}

impl Report {
    /// By room type and night. Leaves out nights without any rooms, and those of removed room types
    /// on which nothing is sold.
    #[must_use]
    pub fn daily(&self) -> Vec<Daily> {
        let mut sales = BTreeMap::<_, Sales>::new();
        self.each_sale(|_, place, more| *sales.entry(place).or_default() += more);
        let (first, _) = self.reader.window().unwrap_or_default();
        let mut rows = Vec::new();
        for kind in self.hotel.room_types.iter().filter_map(|ix| self.reader.room_type(*ix)) {
            let cells = self.reader.cells_ever(kind.ix, self.from, self.to);
            let out_of_order = self.reader.out_of_order(kind.ix);
            for (night, mut cell) in self.nights().zip(cells) {
                let sales = sales.get(&(kind.ix, night)).copied().unwrap_or_default();
                if night < first {
                    let sold = u32::try_from(sales.sold).unwrap_or(u32::MAX);
                    cell = cell.with_sold(sold.min(ROOMS_PER_CELL_MAX));
                }
                let given = out_of_order.given(night, cell);
                let figures = Figures {
                    rooms: given.rooms.into(),
                    out_of_order: given.withdrawn().into(),
                    blocked: cell.blocked().into(),
                    available: cell.available().into(),
                    sales,
                };
                if sales.sold > 0 || !(kind.removed || figures == Figures::default()) {
                    rows.push(Daily { room_type: (kind.ix, kind.id), night, figures });
                }
            }
        }
        rows
    }

    /// What is sold, by channel.
    #[must_use]
    pub fn channels(&self) -> BTreeMap<String, Sales> {
        let mut channels = BTreeMap::<_, Sales>::new();
        self.each_sale(|terms, _, more| {
            *channels.entry(terms.channel().to_owned()).or_default() += more;
        });
        channels
    }

    /// For each night, what was on the books just before `instant`, and what is now.
    #[must_use]
    pub fn pace(&self, instant: LogTimeMs) -> Vec<(Night, [Sales; 2])> {
        let mut nights: Vec<_> = self.nights().map(|it| (it, [Sales::default(); 2])).collect();
        // A booking may have had these nights before a change.
        for booking in self.bookings(Dates::ALL) {
            for (side, instant) in [instant, NOW].into_iter().enumerate() {
                let Some(books) = self.books_before(&booking, instant) else { continue };
                let stay = books.check_in.until(Night(u16::MAX));
                let rooms = books.nightly_rooms.into_iter().chain(std::iter::repeat(books.rooms));
                for ((night, revenue), rooms) in stay.zip(books.nightly).zip(rooms) {
                    let at = night.0.checked_sub(self.from.0).map(usize::from);
                    if let Some(sum) = at.and_then(|at| nights.get_mut(at)?.1.get_mut(side)) {
                        *sum += self.sales(&booking, instant, rooms.into(), revenue);
                    }
                }
            }
        }
        nights
    }

    /// The bookings that arrive on these dates, by the date at the hotel on which they were made.
    #[must_use]
    pub fn arrivals(&self) -> BTreeMap<Night, Cohort> {
        let mut cohorts = BTreeMap::<_, Cohort>::new();
        for booking in self.bookings(Dates { on: On::Arrival, from: self.from, to: self.to }) {
            let (terms, booked_on) = (&booking.terms, self.hotel.zone.night_at(booking.created_ms));
            *cohorts.entry(booked_on).or_default() += match booking.status {
                Status::Cancelled(_) => Cohort { bookings: 1, cancelled: 1, ..Cohort::default() },
                status => Cohort {
                    bookings: 1,
                    cancelled: 0,
                    no_shows: matches!(status, Status::NoShow(_)).into(),
                    lead_days: terms.check_in.0.saturating_sub(booked_on.0).into(),
                    nights: terms.nights().into(),
                },
            };
        }
        cohorts
    }

    /// What the bookings that arrive on these dates have earned, with all their nights.
    #[must_use]
    pub fn earnings(&self) -> Earnings {
        let mut sum = Earnings::default();
        for booking in self.bookings(Dates { on: On::Arrival, from: self.from, to: self.to }) {
            if self.has_own_currency(&booking.terms) {
                sum += Earnings::of(&booking);
            }
        }
        sum
    }

    fn nights(&self) -> impl Iterator<Item = Night> + use<> {
        self.from.until(self.to.plus(1))
    }

    /// Each one once, even if it moves meanwhile.
    fn bookings(&self, dates: Dates) -> impl Iterator<Item = Arc<Booking>> {
        let listed = self.reader.bookings_of_hotel(self.hotel.ix, dates, None);
        let ids: BTreeSet<_> = listed.map(|(_, id)| id).collect();
        let found = ids.into_iter().filter_map(|id| self.reader.booking(id));
        found.filter(move |booking| dates.meet(booking.terms.stay()))
    }

    /// Visits each sold night of each line.
    fn each_sale(&self, mut visit: impl FnMut(&Terms, (RoomTypeIx, Night), Sales)) {
        for booking in self.bookings(Dates { on: On::Stay, from: self.from, to: self.to }) {
            let terms = &booking.terms;
            for (sold, line) in booking.sold_lines() {
                let nights = sold.dates().zip(line.nightly_room());
                for (night, revenue) in nights.filter(|it| (self.from..=self.to).contains(&it.0)) {
                    let sales = self.sales(&booking, NOW, line.quantity.into(), revenue);
                    visit(terms, (line.room_type, night), sales);
                }
            }
        }
    }

    fn books_before(&self, booking: &Booking, instant: LogTimeMs) -> Option<OnTheBooks> {
        if booking.created_ms >= instant {
            return None;
        }
        let mut revisions = self.reader.revisions(booking).into_iter();
        if let Some(revision) = revisions.find(|it| it.until_ms >= instant) {
            return Some(revision.books);
        }
        let mut books = OnTheBooks::of(&booking.terms);
        if booking.ended_ms().is_some_and(|ended_ms| ended_ms < instant) {
            books.nightly.truncate(booking.sold_stay().nights().into());
        }
        Some(books)
    }

    /// One night of `booking`, as it counted just before `instant`.
    fn sales(&self, booking: &Booking, instant: LogTimeMs, rooms: u32, revenue: Amount) -> Sales {
        let is_free = booking.terms.is_complimentary();
        let is_no_show = matches!(booking.status, Status::NoShow(ended) if ended.at_ms < instant);
        let has_revenue = !is_no_show && self.has_own_currency(&booking.terms);
        Sales {
            sold: rooms.into(),
            complimentary: if is_free { rooms.into() } else { 0 },
            no_show_nights: if is_no_show && !is_free { rooms.into() } else { 0 },
            revenue: if has_revenue { revenue } else { Amount::ZERO },
        }
    }

    /// A hotel may change its currency once its stays are over.
    fn has_own_currency(&self, terms: &Terms) -> bool {
        terms.currency == self.hotel.draft.currency
    }
}
