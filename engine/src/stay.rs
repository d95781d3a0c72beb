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

pub use blockers::{check_lines, find_cell_blockers, find_rate_blockers};
pub(crate) use blockers::{list_cell_blockers, list_rate_blockers};
pub(crate) use change::check_change_in_log;
pub use change::{StayRequest, check_change};
pub(crate) use clock::watching;
pub use clock::{ClockRules, Moment, is_barred_by_clock};
pub use dates::{check_dates, check_dates_anywhere};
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

use crate::civil::Night;
use crate::codec::{Decode, Encode};

/// `[check_in, check_out)`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Encode, Decode)]
pub struct Stay {
    pub check_in: Night,
    pub check_out: Night,
}

impl Stay {
    /// Nights of the stay; 0 if check-out is not after check-in.
    #[must_use]
    pub const fn nights(self) -> u16 {
        self.check_out.0.saturating_sub(self.check_in.0)
    }
}
