//! The rows of a calendar (the hotel, its room types and their rate plans) and what they store.

use std::sync::Arc;

use holdfast_engine::ari::Target;
use holdfast_engine::catalogue::{Hotel, RatePlan, RoomType};
use holdfast_engine::ids::RatePlanIx;
use holdfast_engine::inventory::{Cell, Given};
use holdfast_engine::rates::{Dated, RateWord};
use holdfast_engine::{Night, Reader};

use crate::calendar::edit::{Field, Nights, UNSET};

/// What one row has on one night.
#[derive(Debug, Clone, Copy)]
pub enum Stored {
    Hotel { closed: bool },
    Room(Cell, Given),
    Plan(RateWord),
}

impl Stored {
    pub fn get(self, field: Field) -> i64 {
        let limit = |dated: Dated<u8>| match dated {
            Dated::Unset => UNSET,
            Dated::Lifted => 0,
            Dated::Set(nights) => nights.into(),
        };
        match (self, field) {
            (Self::Hotel { closed }, Field::Closed) => closed.into(),
            (Self::Room(cell, _), Field::Closed) => cell.room_type_closed().into(),
            (Self::Room(_, given), Field::Allotment) => given.rooms.into(),
            (Self::Plan(word), Field::Closed) => word.closed().into(),
            (Self::Plan(word), Field::Price) => word.price().map_or(UNSET, |price| price.0),
            (Self::Plan(word), Field::MinStayArrival) => limit(word.min_stay_arrival()),
            (Self::Plan(word), Field::MaxStayArrival) => limit(word.max_stay_arrival()),
            (Self::Plan(word), Field::MinStayThrough) => limit(word.min_stay_through()),
            (Self::Plan(word), Field::MaxStayThrough) => limit(word.max_stay_through()),
            (Self::Plan(word), Field::ClosedToArrival) => word.closed_to_arrival().into(),
            (Self::Plan(word), Field::ClosedToDeparture) => word.closed_to_departure().into(),
            _ => UNSET,
        }
    }
}

#[derive(Debug, Clone)]
pub enum Row {
    Hotel(Arc<Hotel>),
    Room(Arc<RoomType>),
    Plan(Arc<RoomType>, Arc<RatePlan>),
}

impl Row {
    /// The hotel, then each room type followed by its rate plans.
    pub fn all(reader: &Reader, hotel: &Arc<Hotel>) -> Vec<Self> {
        let mut rows = vec![Self::Hotel(Arc::clone(hotel))];
        let rooms = hotel.room_types.iter().filter_map(|ix| reader.room_type(*ix));
        for room in rooms.filter(|room| !room.removed) {
            rows.push(Self::Room(Arc::clone(&room)));
            let plans = room.rate_plans.iter().filter_map(|ix| reader.rate_plan(*ix));
            let plans = plans.filter(|plan| !plan.removed);
            rows.extend(plans.map(|plan| Self::Plan(Arc::clone(&room), plan)));
        }
        rows
    }

    /// Its name in the API.
    pub fn id(&self) -> String {
        match self {
            Self::Hotel(hotel) => hotel.id.to_string(),
            Self::Room(room) => room.id.to_string(),
            Self::Plan(_, plan) => plan.id.to_string(),
        }
    }

    /// Its name in forms. It is short, because a form may name hundreds of rows.
    pub fn key(&self) -> String {
        match self {
            Self::Hotel(_) => "h".to_owned(),
            Self::Room(room) => format!("r{}", room.ix.0),
            Self::Plan(_, plan) => format!("p{}", plan.ix.0),
        }
    }

    pub const fn kind(&self) -> &'static str {
        match self {
            Self::Hotel(_) => "hotel",
            Self::Room(_) => "room",
            Self::Plan(..) => "plan",
        }
    }

    pub fn fields(&self) -> &'static [Field] {
        match self {
            Self::Hotel(_) => &[Field::Closed],
            Self::Room(_) => &Field::ALL[..2],
            Self::Plan(..) => &Field::ALL[1..],
        }
    }

    /// Whether its prices follow those of another plan.
    pub fn is_derived(&self) -> bool {
        matches!(self, Self::Plan(_, plan) if plan.draft.derived_from.is_some())
    }

    /// Whether `other` is this row or lies beneath it.
    pub fn covers(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Hotel(_), _) => true,
            (Self::Room(room), Self::Room(its) | Self::Plan(its, _)) => room.ix == its.ix,
            (Self::Plan(_, plan), Self::Plan(_, its)) => plan.ix == its.ix,
            _ => false,
        }
    }

    pub fn target(&self) -> (Target, Option<RatePlanIx>) {
        match self {
            Self::Hotel(hotel) => (Target::Hotel(hotel.ix), None),
            Self::Room(room) => (Target::RoomType(room.ix), None),
            Self::Plan(room, plan) => (Target::RoomType(room.ix), Some(plan.ix)),
        }
    }

    /// Those of the nights that the engine has.
    pub fn read(&self, reader: &Reader, nights: Nights) -> Vec<(Night, Stored)> {
        let Nights { from, to, days } = nights;
        let mut found: Vec<_> = match self {
            Self::Hotel(hotel) => {
                // The cells of every room type repeat the hotel's closures.
                let cells = hotel.room_types.first().map(|any| reader.cells(*any, from, to));
                let closed = |cell: Cell| Stored::Hotel { closed: cell.hotel_closed() };
                cells.into_iter().flatten().map(|(night, cell)| (night, closed(cell))).collect()
            }
            Self::Room(room) => {
                let withdrawn = reader.out_of_order(room.ix);
                let of = |(night, cell)| (night, Stored::Room(cell, withdrawn.given(night, cell)));
                reader.cells(room.ix, from, to).into_iter().map(of).collect()
            }
            Self::Plan(_, plan) => {
                let words = reader.rates(plan.ix, from, to).into_iter();
                words.map(|(night, word)| (night, Stored::Plan(word))).collect()
            }
        };
        found.retain(|(night, _)| days.contains(*night));
        found
    }

    /// A checksum of what partners have written on these nights; holds and bookings do not change
    /// it. The calendar's script computes the same.
    pub fn mark(&self, reader: &Reader, nights: Nights) -> u32 {
        let stored = self.read(reader, nights).into_iter();
        let values = stored.flat_map(|(_, it)| self.fields().iter().map(move |of| it.get(*of)));
        values.fold(1, mix)
    }
}

/// One step of a checksum, over the low 32 bits of a value.
pub fn mix(sum: u32, value: i64) -> u32 {
    (sum ^ value as u32).wrapping_mul(0x9e37_79b1).rotate_left(13)
}
