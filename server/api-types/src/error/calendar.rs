//! Why an edit of the calendar, or its undoing, was refused.

use std::ops::RangeInclusive;

use holdfast_engine::Night;
use holdfast_engine::ari::LineRefusal;
use holdfast_engine::civil::LogTimeMs;

use super::refused::Decided;
use crate::ari::PriceChange;
use crate::calendar::edit::{Field, Nights};
use crate::calendar::rows::Row;

/// Nothing was written, except with [`Self::PartlySaved`].
#[derive(Debug, Clone)]
pub enum CalendarError {
    /// The night in this field is not one of those that can be sold.
    NightOutside {
        pointer: &'static str,
        sellable: Nights,
    },
    /// The last night is before the first.
    NightsReversed,
    NoWeekday,
    NoValue,
    OutOfRange {
        field: Field,
        range: RangeInclusive<i64>,
    },
    UnknownRow,
    /// None of the chosen rows takes this value.
    Unused {
        field: Field,
        why: UnusedValue,
    },
    TooManyCells,
    /// Somebody has changed this row since the sender saw it.
    Stale(Row),
    /// The sender has not accepted these.
    Warned(Vec<Warning>),
    /// The engine would refuse the value of this field.
    ValueRefused {
        field: Field,
        refusal: LineRefusal,
    },
    Refused(LineRefusal),
    /// The engine wrote some rows and refused others, because rooms were sold or the catalogue
    /// changed after the check.
    PartlySaved(Decided),
    /// The token is not this caller's for this hotel, or one of its rows is gone.
    UndoInvalid,
    /// The nights were changed again after the edit.
    UndoStale,
    /// The history has no changes before this moment.
    HistoryGone(LogTimeMs),
    /// The moment in this field has not come yet.
    Future(&'static str),
    /// The past of so many hotels and nights cannot be read at once.
    HistoryTooLarge,
    /// None of the nights has a price to raise or lower.
    NoPriceToChange,
}

/// Why no chosen row takes a value.
#[derive(Debug, Clone, Copy)]
pub enum UnusedValue {
    NeedsRoomType,
    DerivedPrice,
    /// It needs a rate plan, and the edit has a number of rooms too.
    NeedsRatePlanBesideRooms,
    NeedsRatePlan,
}

#[derive(Debug, Clone)]
pub enum Warning {
    /// The edit leaves fewer rooms than are promised.
    Overbooked(Vec<Shortage>),
    /// A price is suspect, or is computed from one that the sender has not seen.
    PriceJump(PriceChange),
    /// On this night, prices by occupancy take the place of the one that is set.
    OccupancyPrices(Night),
    TooLargeToUndo,
}

#[derive(Debug, Clone)]
pub struct Shortage {
    pub row: Row,
    pub night: Night,
    /// Rooms that are sold, held or blocked.
    pub promised: u32,
}
