//! No-show: the guest of a booking did not come. The first night stays sold, and later nights
//! become available. The fee is that of cancelling at the check-in time that the stay was booked
//! with, no matter when the no-show is reported.

use std::sync::Arc;

use crate::booking::{Booking, Status, fees};
use crate::codec::{Decode, Encode};
use crate::command::{Principal, Steps, Stop};
use crate::ids::BookingId;
use crate::money::Amount;
use crate::outcome::Outcome;
use crate::refusal::Code;
use crate::state::Writer;

/// Only for principals that act for the hotel, not for guests.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct NoShow {
    pub booking: BookingId,
    pub principal: Principal,
    /// The version that the client expects, if it named one.
    pub version: Option<u32>,
}

impl Steps for NoShow {
    /// The booking and the fee.
    type Valid = (Arc<Booking>, Amount);

    /// Refusals in order: not found (or not allowed for this principal), not `confirmed`, version
    /// mismatch, too early or too late, an inconsistent state.
    fn validate(&self, writer: &Writer) -> Result<(Arc<Booking>, Amount), Stop> {
        let whose = (self.booking, self.principal);
        let (booking, hotel) = writer.booking_to_move(whose, Status::Confirmed, self.version)?;
        let zone = writer.zone_of(&booking.terms, &hotel);
        if !writer.timing(&booking, &zone).allows_no_show() {
            return Err(Code::BookingState.into());
        }
        if !writer.cells_sold(&booking) {
            return Err(Code::Invariant.into());
        }
        let fee = if writer.is_legacy {
            fees::legacy_no_show(&booking, writer.now_ms, &zone)
        } else {
            fees::no_show(&booking, &hotel, &zone)
        };
        Ok((booking, fee))
    }

    fn apply(&self, (booking, fee): (Arc<Booking>, Amount), writer: &mut Writer) -> Outcome {
        let settlement = writer.settlement(&booking, fee);
        writer.move_booking(booking, Status::NoShow(settlement))
    }
}
