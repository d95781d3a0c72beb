//! The values that an edit of a calendar writes, and its nights.
//!
//! Every value is a number, so that one piece of code reads, compares, writes and undoes them all.

use holdfast_engine::Night;
use holdfast_engine::ari::{Change, Rules};
use holdfast_engine::civil::Weekdays;
use holdfast_engine::money::Amount;

pub type Values = Vec<(Field, i64)>;

/// No price, or the rate plan's default of a stay limit.
pub const UNSET: i64 = -1;

/// A value that the calendar writes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Field {
    Closed,
    Allotment,
    Price,
    MinStayArrival,
    MaxStayArrival,
    MinStayThrough,
    MaxStayThrough,
    ClosedToArrival,
    ClosedToDeparture,
}

impl Field {
    pub const ALL: [Self; 9] = [
        Self::Allotment,
        Self::Closed,
        Self::Price,
        Self::MinStayArrival,
        Self::MaxStayArrival,
        Self::MinStayThrough,
        Self::MaxStayThrough,
        Self::ClosedToArrival,
        Self::ClosedToDeparture,
    ];

    pub const LIMITS: [Self; 4] =
        [Self::MinStayArrival, Self::MaxStayArrival, Self::MinStayThrough, Self::MaxStayThrough];

    pub const fn is_restriction(self) -> bool {
        !matches!(self, Self::Closed | Self::Allotment | Self::Price)
    }

    /// Its field in the form, which is also its place in a line of the API.
    pub const fn pointer(self) -> &'static str {
        match self {
            Self::Closed => "/closed",
            Self::Allotment => "/allotment",
            Self::Price => "/price",
            Self::MinStayArrival => "/min_stay_arrival",
            Self::MaxStayArrival => "/max_stay_arrival",
            Self::MinStayThrough => "/min_stay_through",
            Self::MaxStayThrough => "/max_stay_through",
            Self::ClosedToArrival => "/closed_to_arrival",
            Self::ClosedToDeparture => "/closed_to_departure",
        }
    }

    pub fn name(self) -> &'static str {
        self.pointer().trim_start_matches('/')
    }

    /// Adds a checked value to a change.
    pub fn write(self, value: i64, change: &mut Change) {
        let mut limit = |rule| {
            if value == UNSET {
                change.clear = change.clear.with(rule);
            }
            u8::try_from(value).ok()
        };
        match self {
            Self::MinStayArrival => change.min_stay_arrival = limit(Rules::MIN_STAY_ARRIVAL),
            Self::MaxStayArrival => change.max_stay_arrival = limit(Rules::MAX_STAY_ARRIVAL),
            Self::MinStayThrough => change.min_stay_through = limit(Rules::MIN_STAY_THROUGH),
            Self::MaxStayThrough => change.max_stay_through = limit(Rules::MAX_STAY_THROUGH),
            Self::Closed => change.closed = Some(value != 0),
            Self::Allotment => change.allotment = u16::try_from(value).ok(),
            Self::Price => change.price = (value != UNSET).then_some(Amount(value)),
            Self::ClosedToArrival => change.closed_to_arrival = Some(value != 0),
            Self::ClosedToDeparture => change.closed_to_departure = Some(value != 0),
        }
    }
}

/// The nights `from..=to` on some days of the week.
#[derive(Debug, Clone, Copy)]
pub struct Nights {
    pub from: Night,
    pub to: Night,
    pub days: Weekdays,
}

impl Nights {
    pub const fn all(from: Night, to: Night) -> Self {
        Self { from, to, days: Weekdays::ALL }
    }

    pub fn iter(self) -> impl Iterator<Item = Night> {
        self.from.until(self.to.plus(1)).filter(move |night| self.days.contains(*night))
    }
}
