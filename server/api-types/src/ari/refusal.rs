//! Why a line of the bulk stream was refused: a code, the field, and a text for its sender.
//!
//! The engine decides the code; this module adds the field and the text.

use holdfast_engine::ari::LineRefusal;

use crate::language::Message;
use crate::problem::Problem;

/// The refusal of a line before it became part of a command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Refusal {
    pub code: String,
    pub pointer: String,
    pub detail: String,
    /// The `detail`, to translate it.
    pub message: Message,
    /// In CSV: the column, from 1.
    pub column: Option<usize>,
}

impl Refusal {
    pub fn new(code: &str, pointer: &str, detail: impl Into<Message>) -> Self {
        let message = detail.into();
        Self {
            code: code.to_owned(),
            pointer: pointer.to_owned(),
            detail: message.to_string(),
            message,
            column: None,
        }
    }

    #[must_use]
    pub fn in_column(self, column: usize) -> Self {
        Self { column: Some(column), ..self }
    }

    /// The engine's refusal, for a field that the caller knows.
    pub fn at(pointer: &str, refusal: LineRefusal) -> Self {
        Self::new(refusal.name(), pointer, detail(refusal))
    }
}

impl From<&Problem> for Refusal {
    fn from(problem: &Problem) -> Self {
        let pointer = problem.errors.first().map_or("", |error| error.pointer.as_str());
        Self {
            code: problem.code.clone(),
            pointer: pointer.to_owned(),
            detail: problem.detail.clone(),
            message: problem.message.clone(),
            column: None,
        }
    }
}

impl From<LineRefusal> for Refusal {
    fn from(refusal: LineRefusal) -> Self {
        Self::at(pointer(refusal), refusal)
    }
}

/// The field that the refusal is about; empty if there are several.
fn pointer(refusal: LineRefusal) -> &'static str {
    match refusal {
        LineRefusal::UnknownRoomType
        | LineRefusal::NotYours
        | LineRefusal::HotelTakesClosedOnly => "/room_type",
        LineRefusal::UnknownRatePlan | LineRefusal::NeedsRatePlan => "/rate_plan",
        LineRefusal::NothingToWrite
        | LineRefusal::StayLimitOutOfRange
        | LineRefusal::MaxBelowMin
        | LineRefusal::AdvanceOutOfRange
        | LineRefusal::Contradiction
        | LineRefusal::CapacityReached
        | LineRefusal::ShareReached => "",
        LineRefusal::EmptyRange | LineRefusal::BeyondHorizon => "/to",
        LineRefusal::NoWeekday => "/days",
        LineRefusal::PastNight => "/from",
        LineRefusal::TooLarge | LineRefusal::BelowPromised => "/allotment",
        LineRefusal::BelowZero => "/allotment_delta",
        LineRefusal::PriceOutOfRange
        | LineRefusal::PriceOutsideBounds
        | LineRefusal::DerivedPrice => "/price",
        LineRefusal::CutOffOutOfRange => "/release_days",
        LineRefusal::OccupancyInvalid => "/occupancy_prices",
        LineRefusal::UnknownHotel => "/hotel",
        LineRefusal::StaleVersion | LineRefusal::FutureVersion => "/as_of_version",
    }
}

/// The text for people.
fn detail(refusal: LineRefusal) -> &'static str {
    match refusal {
        LineRefusal::UnknownRoomType | LineRefusal::NotYours => "There is no such room type here.",
        LineRefusal::UnknownRatePlan => "The room type has no such rate plan.",
        LineRefusal::NothingToWrite => "The line contains no value to write.",
        LineRefusal::NeedsRatePlan => {
            "Prices and stay restrictions belong to a rate plan; name it."
        }
        LineRefusal::EmptyRange => "`to` is before `from`.",
        LineRefusal::NoWeekday => "The range contains none of these days of the week.",
        LineRefusal::PastNight => {
            "The range begins before today at the hotel. Begin it today or later, or remove it."
        }
        LineRefusal::BeyondHorizon => "The range ends after the last night that can be sold.",
        LineRefusal::TooLarge => "A night can have at most 4,095 rooms, including overbooking.",
        LineRefusal::BelowZero => "The allotment would be negative.",
        LineRefusal::PriceOutOfRange => "The price is out of range.",
        LineRefusal::StayLimitOutOfRange => "A stay limit must be 0 (none) to 62 nights.",
        LineRefusal::MaxBelowMin => "The maximum stay would be below the minimum.",
        LineRefusal::BelowPromised => "More rooms than that are already held or sold.",
        LineRefusal::AdvanceOutOfRange => "Days of advance must be 0 to 1,100.",
        LineRefusal::CutOffOutOfRange => {
            "A cut-off must be 0 to 1,100 days ahead, at a time of day."
        }
        LineRefusal::OccupancyInvalid => {
            "Numbers of adults must be in ascending order from 1, each with one price, 12 at most."
        }
        LineRefusal::DerivedPrice => {
            "The prices of this rate plan are derived; write those of its parent."
        }
        LineRefusal::PriceOutsideBounds => "The price is outside the rate plan's limits.",
        LineRefusal::Contradiction => "The line sets the same field twice to different values.",
        LineRefusal::UnknownHotel => "There is no such hotel here.",
        LineRefusal::HotelTakesClosedOnly => "Without a room type only `closed` can be set.",
        LineRefusal::StaleVersion => "Rooms were held, sold or released after that version.",
        LineRefusal::FutureVersion => {
            "This version does not exist yet; send the one that came with the inventory you read."
        }
        LineRefusal::CapacityReached => {
            "The deployment has reached its limit for nights with restrictions."
        }
        LineRefusal::ShareReached => "You have as many nights with dated rules as one partner may.",
    }
}
