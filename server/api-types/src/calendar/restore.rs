//! Restoring a calendar to a past moment, and undoing an import.

use holdfast_engine::Night;
use holdfast_engine::civil::LogTimeMs;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::check::Check;
use crate::desk::check_instant;
use crate::import::CellChange;
use crate::money::Money;
use crate::problem::Problem;
use crate::stay::check_night;

/// The moment whose values some nights get back.
#[derive(Debug, Clone, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CalendarRestoreBody {
    /// A moment of the last 35 days.
    #[schema(format = DateTime)]
    pub as_of: String,
    /// The first night. Default, and at the earliest: today at the hotel.
    pub from: Option<String>,
    /// The last night. Default, and at the latest: the last one that can be sold.
    pub to: Option<String>,
    /// Only says what would happen, like the parameter of the same name.
    #[serde(default)]
    pub dry_run: bool,
}

#[derive(Debug, Clone, Copy)]
pub struct CalendarRestore {
    pub as_of: LogTimeMs,
    pub from: Option<Night>,
    pub to: Option<Night>,
    pub mode: RestoreMode,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RestoreMode {
    DryRun,
    Write,
    /// Only if it writes the same as the dry run with this checksum.
    AsShown(u64),
}

impl RestoreMode {
    pub const fn of(dry_run: bool) -> Self {
        if dry_run { Self::DryRun } else { Self::Write }
    }
}

/// How values are put back.
#[derive(Debug, Clone, Copy, Deserialize, IntoParams, ToSchema)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct RestoreParams {
    /// Only says what would happen.
    #[serde(default)]
    pub dry_run: bool,
}

impl CalendarRestoreBody {
    pub fn check(self, params: RestoreParams) -> Result<CalendarRestore, Problem> {
        Check::one(|check| CalendarRestore {
            as_of: check_instant("/as_of", &self.as_of, check),
            from: self.from.map(|text| check_night("/from", &text, check)),
            to: self.to.map(|text| check_night("/to", &text, check)),
            mode: RestoreMode::of(self.dry_run || params.dry_run),
        })
    }
}

/// Reads the parameter `as_of`.
pub fn parse_as_of(text: &str) -> Result<LogTimeMs, Problem> {
    Check::one(|check| check_instant("?as_of", text, check))
}

/// The values that were put back, or would be.
#[derive(Debug, Clone, Default, Serialize, ToSchema)]
pub struct CalendarRestoreView {
    /// Whether it only says what would happen.
    pub dry_run: bool,
    /// How many values change.
    pub changes_total: u64,
    /// The first hundred of them.
    #[schema(max_items = 100)]
    pub changes: Vec<CellChange>,
    /// How many values of an import stay, because somebody has changed them since.
    pub edited_since: u64,
    /// How many nights of room types are left with fewer rooms than are promised.
    pub overbooked_nights: u64,
    /// How many bookings got a night at one of the prices that are taken back. They all stay valid.
    pub bookings_total: u64,
    /// The newest thousand of them.
    #[schema(max_items = 1000)]
    pub bookings: Vec<MispricedBooking>,
    /// Of all changes.
    #[serde(skip)]
    pub checksum: u64,
}

/// A booking that got a night at a price that is taken back.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct MispricedBooking {
    pub id: String,
    /// The short reference that its guest knows.
    pub reference: String,
    pub check_in: String,
    pub check_out: String,
    /// The price of the whole booking.
    pub total: Money,
}
