//! Edits of a hotel's calendar, and their undoing.

mod values;

use std::collections::{HashMap, HashSet};

use holdfast_engine::catalogue::Adjustment;
use holdfast_engine::{Night, Weekdays};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

pub use self::values::{Field, Nights, UNSET, Values};
use crate::ari::Day;
use crate::check::Check;
use crate::limits::UNDO_BYTES_MAX;
use crate::problem::Problem;
use crate::stay::check_night;

/// Values for some nights of some rows of a calendar. Values that are left out do not change.
#[derive(Debug, Clone, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CalendarEditBody {
    pub rows: Vec<String>,
    /// The first night.
    pub from: String,
    /// The last night.
    pub to: String,
    /// Only these days of the week; default: all.
    pub days: Option<Vec<Day>>,
    /// The rooms of each named room type, and of the room type of each named rate plan.
    #[schema(minimum = 0, maximum = 4_095)]
    pub allotment: Option<i64>,
    /// Whether the named rows are closed for sale.
    pub closed: Option<bool>,
    /// The price of one night of each named rate plan that is not derived, in minor units.
    pub price: Option<i64>,
    /// Minimum nights of a stay that arrives then; 0 for no limit, -1 for the plan's default.
    #[schema(minimum = -1, maximum = 62)]
    pub min_stay_arrival: Option<i64>,
    /// Maximum nights of a stay that arrives then; 0 for no limit, -1 for the plan's default.
    #[schema(minimum = -1, maximum = 62)]
    pub max_stay_arrival: Option<i64>,
    /// Minimum nights of a stay that includes the night; 0 for no limit, -1 for the plan's default.
    #[schema(minimum = -1, maximum = 62)]
    pub min_stay_through: Option<i64>,
    /// Maximum nights of a stay that includes the night; 0 for no limit, -1 for the plan's default.
    #[schema(minimum = -1, maximum = 62)]
    pub max_stay_through: Option<i64>,
    /// Whether stays cannot start on such a day.
    pub closed_to_arrival: Option<bool>,
    /// Whether stays cannot end on such a day.
    pub closed_to_departure: Option<bool>,
    /// The `digest` of `GET /v1/ari/digest` for this hotel, `from` and `to`. If it is another one
    /// now, nothing is written.
    #[schema(pattern = "^[0-9a-f]{16}$")]
    pub expected_digest: Option<String>,
    /// Write the values even if that causes a `calendar.warning`.
    #[serde(default)]
    pub accept_warnings: bool,
}

/// An edit, from the API or from a page. The use case checks its ranges.
#[derive(Debug, Clone)]
pub struct CalendarEdit {
    /// Ids of the hotel, its room types and its rate plans.
    pub rows: HashSet<String>,
    pub nights: Nights,
    /// In the order of [`Field::ALL`].
    pub values: Values,
    /// Raises or lowers the prices of all plans beneath the rows. The price in `values` is then unused.
    pub adjustment: Option<Adjustment>,
    pub precondition: Option<Precondition>,
    pub accept_warnings: bool,
    /// The longest inverse that the sender can keep, in bytes.
    pub undo_bytes_max: usize,
}

/// What the sender of an edit has seen.
#[derive(Debug, Clone)]
pub enum Precondition {
    /// The public digest of the hotel, from the edit's first night to its last.
    Digest(String),
    /// The checksums of the rows that a page has shown on these nights, by the keys of the rows.
    Marks { nights: Nights, marks: HashMap<String, String> },
}

impl CalendarEditBody {
    pub fn check(self) -> Result<CalendarEdit, Problem> {
        let mut check = Check::new();
        let from = check_night("/from", &self.from, &mut check);
        let to = check_night("/to", &self.to, &mut check);
        check.finish()?;
        let days = self.days.as_deref().map_or(Weekdays::ALL, Day::set_of);
        let values = Field::ALL.into_iter().filter_map(|field| Some((field, self.value(field)?)));
        let values = values.collect();
        Ok(CalendarEdit {
            rows: self.rows.into_iter().collect(),
            nights: Nights { from, to, days },
            values,
            adjustment: None,
            precondition: self.expected_digest.map(Precondition::Digest),
            accept_warnings: self.accept_warnings,
            undo_bytes_max: UNDO_BYTES_MAX,
        })
    }

    fn value(&self, field: Field) -> Option<i64> {
        match field {
            Field::Allotment => self.allotment,
            Field::Closed => self.closed.map(i64::from),
            Field::Price => self.price,
            Field::MinStayArrival => self.min_stay_arrival,
            Field::MaxStayArrival => self.max_stay_arrival,
            Field::MinStayThrough => self.min_stay_through,
            Field::MaxStayThrough => self.max_stay_through,
            Field::ClosedToArrival => self.closed_to_arrival.map(i64::from),
            Field::ClosedToDeparture => self.closed_to_departure.map(i64::from),
        }
    }
}

/// The result of an edit of a calendar.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct CalendarEditView {
    /// False if the nights had these values already.
    pub changed: bool,
    /// The token that undoes the edit; `null` if nothing changed, or too much to be undone.
    pub undo: Option<String>,
    /// Whether a night that the edit opens stays closed, because its room type or hotel is.
    pub stays_closed: bool,
}

/// The edit to undo.
#[derive(Debug, Clone, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CalendarUndoBody {
    /// The `undo` of the edit's reply.
    #[schema(max_length = 65_600)]
    pub undo: String,
}

/// The result of undoing an edit of a calendar.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct CalendarUndoView {
    /// False if the nights had their former values already.
    pub changed: bool,
    /// Whether nights that had no price were closed instead, which happens only during an upgrade from 0.2.
    pub closed_unpriced: bool,
    /// A night of the edit, to which a page returns.
    #[serde(skip)]
    pub night: Night,
}
