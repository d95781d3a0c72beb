//! What is stored, as the lines that would write it. Exports and digests are both made from these.
//!
//! **Invariant:** a line has every value of its calendar that a partner can write, and no other.

use std::sync::Arc;

use holdfast_engine::catalogue::{Hotel, RatePlan, RoomType};
use holdfast_engine::ids::RoomTypeIx;
use holdfast_engine::inventory::{Cell, Given};
use holdfast_engine::rates::{Dated, DatedRules, RateWord};
use holdfast_engine::{Night, Reader};

use crate::ari::{Clear, Line, OccupancyPrice};
use crate::calendar::past::{CalendarCopy, RowCopy};
use crate::check::minute_text;

/// Hotels, or one room type of them, on the nights `from..=to`.
pub struct Selection {
    pub reader: Reader,
    pub hotels: Vec<Arc<Hotel>>,
    pub room_type: Option<RoomTypeIx>,
    pub from: Night,
    pub to: Night,
    /// The same hotels and nights at an earlier moment, if that was selected.
    pub past: Option<Vec<CalendarCopy>>,
}

/// The selected nights of a rate plan; without one, of a room type; without either, of a hotel.
pub struct Calendar<'a> {
    selection: &'a Selection,
    pub(crate) hotel: &'a Hotel,
    pub(crate) room_type: Option<Arc<RoomType>>,
    pub(crate) rate_plan: Option<Arc<RatePlan>>,
    past: Option<&'a RowCopy>,
}

/// The first and last night of a run.
pub(crate) type Nights = (Night, Night);

impl Selection {
    /// By hotel: its closures, then each room type followed by its rate plans.
    pub fn calendars(&self) -> Box<dyn Iterator<Item = Calendar<'_>> + Send + '_> {
        match &self.past {
            Some(past) => Box::new(past.iter().flat_map(|copy| self.calendars_in(copy))),
            None => Box::new(self.hotels.iter().flat_map(|hotel| self.calendars_of(hotel))),
        }
    }

    fn calendars_in<'a>(&'a self, copy: &'a CalendarCopy) -> Vec<Calendar<'a>> {
        let calendar = |row: &'a RowCopy| Calendar {
            selection: self,
            hotel: &copy.hotel,
            room_type: Some(Arc::clone(&row.room_type)),
            rate_plan: row.rate_plan.clone(),
            past: Some(row),
        };
        let closures = copy.rows.first().filter(|_| self.room_type.is_none());
        let closures = closures.map(|row| Calendar { room_type: None, ..calendar(row) });
        let rows = copy.existing().map(|(_, row)| row);
        let rows = rows.filter(|row| self.room_type.is_none_or(|it| it == row.room_type.ix));
        closures.into_iter().chain(rows.map(calendar)).collect()
    }

    fn calendars_of<'a>(&'a self, hotel: &'a Hotel) -> Vec<Calendar<'a>> {
        let calendar = |room_type, rate_plan| Calendar {
            selection: self,
            hotel,
            room_type,
            rate_plan,
            past: None,
        };
        let mut found = Vec::from_iter(self.room_type.is_none().then(|| calendar(None, None)));
        let selected =
            hotel.room_types.iter().filter(|ix| self.room_type.is_none_or(|it| it == **ix));
        for room_type in
            selected.filter_map(|ix| self.reader.room_type(*ix)).filter(|it| !it.removed)
        {
            let plans = room_type.rate_plans.iter().filter_map(|ix| self.reader.rate_plan(*ix));
            let plans = std::iter::once(None).chain(plans.filter(|it| !it.removed).map(Some));
            found.extend(plans.map(|plan| calendar(Some(Arc::clone(&room_type)), plan)));
        }
        found
    }
}

impl Calendar<'_> {
    /// Visits each run of equal nights, with its values as a line without ids and dates. Of a hotel
    /// it visits only closed nights.
    pub(crate) fn runs(&self, mut visit: impl FnMut(Nights, Line<'static>)) {
        if let Some(plan) = &self.rate_plan {
            let is_derived =
                self.past.map_or(plan.draft.derived_from.is_some(), |it| it.is_derived);
            let own = |(word, rules): (RateWord, _)| {
                (if is_derived { word.without_price() } else { word }, rules)
            };
            for (nights, (word, rules)) in runs(self.rates(plan), own) {
                let mut line = rate_line(word, rules.as_deref().unwrap_or(&DatedRules::default()));
                line.occupancy_prices.take_if(|_| is_derived);
                visit(nights, line);
            }
        } else if let Some(room_type) = &self.room_type {
            let own = |(cell, given): (Cell, _)| (given, cell.overbook(), cell.room_type_closed());
            for (nights, (given, overbook, closed)) in runs(self.rooms(room_type.ix), own) {
                let line = Line {
                    allotment: Some(given.rooms.into()),
                    overbook: Some(overbook.into()),
                    out_of_order: Some(given.out_of_order.into()),
                    closed: Some(closed),
                    ..Line::default()
                };
                visit(nights, line);
            }
        } else if let Some(any) = self.hotel.room_types.first() {
            let all = runs(self.rooms(*any), |(cell, _)| cell.hotel_closed());
            for (nights, _) in all.filter(|(_, closed)| *closed) {
                visit(nights, Line { closed: Some(true), ..Line::default() });
            }
        }
    }

    fn rooms(&self, room_type: RoomTypeIx) -> Vec<(Night, (Cell, Given))> {
        let Selection { ref reader, from, to, .. } = *self.selection;
        if let Some(row) = self.past {
            return from
                .until(to.plus(1))
                .zip(row.nights.iter().map(|it| (it.cell, it.given())))
                .collect();
        }
        let cells = reader.cells(room_type, from, to).into_iter();
        let withdrawn = reader.out_of_order(room_type);
        cells.map(|(night, cell)| (night, (cell, withdrawn.given(night, cell)))).collect()
    }

    fn rates(&self, plan: &RatePlan) -> Vec<(Night, Rate)> {
        let Selection { ref reader, from, to, .. } = *self.selection;
        if let Some(row) = self.past {
            return from
                .until(to.plus(1))
                .zip(row.nights.iter().map(|it| (it.word, it.rules.clone())))
                .collect();
        }
        let rules = |night| Box::new(reader.dated_rules(plan.ix, night));
        let words = reader.rates(plan.ix, from, to).into_iter();
        words.map(|(night, word)| (night, (word, word.overlaid().then(|| rules(night))))).collect()
    }
}

type Rate = (RateWord, Option<Box<DatedRules>>);

/// Joins consecutive nights whose `values` are equal.
fn runs<W, T: PartialEq>(
    nights: Vec<(Night, W)>,
    values: impl Fn(W) -> T,
) -> impl Iterator<Item = (Nights, T)> {
    let mut nights = nights.into_iter().map(move |(night, it)| (night, values(it))).peekable();
    std::iter::from_fn(move || {
        let (from, first) = nights.next()?;
        let equal = std::iter::from_fn(|| nights.next_if(|(_, next)| *next == first));
        let to = equal.last().map_or(from, |(night, _)| night);
        Some(((from, to), first))
    })
}

fn rate_line(word: RateWord, rules: &DatedRules) -> Line<'static> {
    let mut clear = Vec::with_capacity(8);
    let mut nights = |limit, rule| own(limit, rule, &mut clear).map(|it| it.map_or(0, i64::from));
    let min_stay_arrival = nights(word.min_stay_arrival(), Clear::MinStayArrival);
    let max_stay_arrival = nights(word.max_stay_arrival(), Clear::MaxStayArrival);
    let min_stay_through = nights(word.min_stay_through(), Clear::MinStayThrough);
    let max_stay_through = nights(word.max_stay_through(), Clear::MaxStayThrough);
    let mut days = |limit, rule| own(limit, rule, &mut clear).map(|it| it.map(i64::from));
    let min_advance = days(rules.min_advance, Clear::MinAdvance);
    let max_advance = days(rules.max_advance, Clear::MaxAdvance);
    let release = own(rules.cut_off, Clear::Release, &mut clear);
    let prices = rules.occupancy.pairs().map(|(adults, it)| OccupancyPrice { adults, price: it.0 });
    Line {
        price: word.price().map(|price| price.0),
        min_stay_arrival,
        max_stay_arrival,
        min_stay_through,
        max_stay_through,
        min_advance,
        max_advance,
        release_days: release.map(|release| release.map(|it| it.days.into())),
        release_time: release.flatten().map(|it| minute_text(it.minute).into()),
        occupancy_prices: Some(prices.collect()),
        clear: Some(clear),
        closed_to_arrival: Some(word.closed_to_arrival()),
        closed_to_departure: Some(word.closed_to_departure()),
        closed: Some(word.closed()),
        ..Line::default()
    }
}

/// What a night says about a rule. If it says nothing, the rule is added to `clear`.
fn own<T: Copy>(dated: Dated<T>, rule: Clear, clear: &mut Vec<Clear>) -> Option<Option<T>> {
    clear.extend(dated.is_unset().then_some(rule));
    (!dated.is_unset()).then(|| dated.over(None))
}
