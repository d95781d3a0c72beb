//! Why an edit of the calendar, or its undoing, was refused.

use std::ops::RangeInclusive;

use holdfast_contract::calendar_edit::{Field, Nights};
use holdfast_engine::ari::LineRefusal;

use super::rows::Row;
use super::warnings::Warning;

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
    PartlySaved,
    /// The token is not this caller's for this hotel, or one of its rows is gone.
    UndoInvalid,
    /// The nights were changed again after the edit.
    UndoStale,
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
