//! A copy of a hotel's calendar, which its history can turn back to an earlier moment.

use std::sync::Arc;

use holdfast_engine::catalogue::{Hotel, RatePlan, RoomType};
use holdfast_engine::inventory::{Cell, Given};
use holdfast_engine::rates::{DatedRules, RateWord};
use holdfast_engine::{Night, Reader};

use super::edit::Nights;
use super::rows::Row;

/// What a room type or a rate plan has on one night. The fields of the other are empty.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct NightValues {
    pub cell: Cell,
    /// The two parts of the rooms out of order: those that exist, and any more.
    pub withdrawn: u32,
    pub excess: u32,
    pub word: RateWord,
    /// `None` if it has none.
    pub rules: Option<Box<DatedRules>>,
}

/// The nights of a rate plan, or without one those of a room type.
#[derive(Debug, Clone)]
pub struct RowCopy {
    pub room_type: Arc<RoomType>,
    pub rate_plan: Option<Arc<RatePlan>>,
    pub exists: bool,
    pub is_derived: bool,
    pub nights: Vec<NightValues>,
}

#[derive(Debug, Clone)]
pub struct CalendarCopy {
    pub hotel: Arc<Hotel>,
    pub nights: Nights,
    /// Each room type followed by its rate plans, also those that were removed. The cells of the
    /// first have the hotel's closures.
    pub rows: Vec<RowCopy>,
}

impl NightValues {
    pub const fn given(&self) -> Given {
        Given {
            rooms: self.cell.allotment() + self.withdrawn,
            out_of_order: self.withdrawn + self.excess,
        }
    }
}

impl RowCopy {
    /// The rate plan's, or else the room type's.
    pub fn id(&self) -> u128 {
        self.rate_plan.as_ref().map_or(self.room_type.id.0, |plan| plan.id.0)
    }

    pub fn row(&self) -> Row {
        let room_type = Arc::clone(&self.room_type);
        match self.rate_plan.clone() {
            Some(plan) => Row::Plan(room_type, plan),
            None => Row::Room(room_type),
        }
    }
}

impl CalendarCopy {
    /// Retired nights are empty.
    pub fn of(reader: &Reader, hotel: Arc<Hotel>, nights: Nights) -> Self {
        let range = || nights.from..nights.to.plus(1);
        let mut rows = Vec::new();
        for room_type in hotel.room_types.iter().filter_map(|ix| reader.room_type(*ix)) {
            let out_of_order = reader.out_of_order(room_type.ix);
            let rooms = reader.slots_of_rooms(room_type.ix, range()).map(|(night, cell)| {
                let given = out_of_order.given(night, cell);
                NightValues {
                    cell,
                    withdrawn: given.withdrawn(),
                    excess: given.excess().0,
                    ..NightValues::default()
                }
            });
            rows.push(RowCopy {
                room_type: Arc::clone(&room_type),
                rate_plan: None,
                exists: !room_type.removed,
                is_derived: false,
                nights: rooms.collect(),
            });
            for plan in room_type.rate_plans.iter().filter_map(|ix| reader.rate_plan(*ix)) {
                let rates = reader.slots_of_rates(plan.ix, range()).map(|(night, word)| {
                    let rules =
                        word.overlaid().then(|| Box::new(reader.dated_rules(plan.ix, night)));
                    NightValues { word, rules, ..NightValues::default() }
                });
                rows.push(RowCopy {
                    room_type: Arc::clone(&room_type),
                    exists: !plan.removed,
                    is_derived: plan.draft.derived_from.is_some(),
                    nights: rates.collect(),
                    rate_plan: Some(plan),
                });
            }
        }
        Self { hotel, nights, rows }
    }

    /// The rows that exist, with their positions. The plans of a removed room type do not.
    pub fn existing(&self) -> impl Iterator<Item = (usize, &RowCopy)> {
        let mut has_room_type = false;
        self.rows.iter().enumerate().filter(move |(_, row)| {
            if row.rate_plan.is_none() {
                has_room_type = row.exists;
            }
            has_room_type && row.exists
        })
    }

    /// The position of one of its nights in each row.
    pub fn position(&self, night: Night) -> usize {
        usize::from(night.0 - self.nights.from.0)
    }
}
