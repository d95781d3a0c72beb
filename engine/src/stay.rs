//! Stays: whether a stay can be booked, what blocks it, and its price. Only reads cells and rate
//! words.
//!
//! Doors use it to quote, search and explain; apply uses the same code to decide.

mod blockers;
mod change;
mod clock;
mod dates;
mod nights;
mod price;
mod pricing;
mod promo;
mod rooms;
mod running_night;
mod split;
pub(crate) mod supplements;

pub use blockers::{check_lines, find_cell_blockers, find_rate_blockers};
pub(crate) use blockers::{list_cell_blockers, list_rate_blockers};

pub use change::{Change, Changed, Move, RoomChange, StayRequest};
pub(crate) use clock::watching;
pub use clock::{ClockRules, Moment, is_barred_by_clock};
pub(crate) use dates::DateRules;
pub use dates::{check_dates, check_dates_anywhere, check_dates_of_sale};
pub(crate) use nights::{Open, Run, fold};
pub(crate) use price::join;
pub use price::{
    RoomRequest, by_age, list_nights, list_sum, price_line, quote_room, standing_version,
};
pub use pricing::{Pricing, Records, find_records};
pub use promo::find_promo;
pub(crate) use rooms::Rooms;
pub use rooms::{State, state};
pub use running_night::time_of_sale;
pub use split::{PartyRequest, PricedShare, quote_party};
pub use supplements::{Occupant, Supplement};

use crate::civil::Night;
use crate::codec::{Decode, Encode};

/// `[check_in, check_out)`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Encode, Decode)]
pub struct Stay {
    pub check_in: Night,
    pub check_out: Night,
}

impl Stay {
    /// So many nights from a check-in on.
    #[must_use]
    pub fn of(check_in: Night, nights: usize) -> Self {
        Self { check_in, check_out: check_in.plus(nights.try_into().unwrap_or(u16::MAX)) }
    }

    /// The same with those dates that are given.
    #[must_use]
    pub fn with(self, check_in: Option<Night>, check_out: Option<Night>) -> Self {
        Self {
            check_in: check_in.unwrap_or(self.check_in),
            check_out: check_out.unwrap_or(self.check_out),
        }
    }

    /// From the earlier check-in to the later check-out.
    #[must_use]
    pub fn spanning(self, other: Self) -> Self {
        Self {
            check_in: self.check_in.min(other.check_in),
            check_out: self.check_out.max(other.check_out),
        }
    }

    /// The nights that both have, which may be none.
    #[must_use]
    pub fn within(self, other: Self) -> Self {
        let check_in = self.check_in.max(other.check_in);
        Self { check_in, check_out: self.check_out.min(other.check_out).max(check_in) }
    }

    #[must_use]
    pub fn contains(self, night: Night) -> bool {
        (self.check_in..self.check_out).contains(&night)
    }

    /// The date of each night.
    pub fn dates(self) -> impl Iterator<Item = Night> + Clone {
        self.check_in.until(self.check_out)
    }

    /// Nights of the stay; 0 if check-out is not after check-in.
    #[must_use]
    pub const fn nights(self) -> u16 {
        self.check_out.0.saturating_sub(self.check_in.0)
    }
}
