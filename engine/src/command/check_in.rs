//! Check in: the guest of a booking has arrived.

use std::sync::Arc;

use crate::booking::{Booking, Status};
use crate::codec::{Decode, Encode};
use crate::command::{Principal, Steps, Stop};
use crate::ids::BookingId;
use crate::outcome::Outcome;
use crate::refusal::Code;
use crate::state::Writer;

/// Only for principals that act for the hotel, not for guests.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct CheckIn {
    pub booking: BookingId,
    pub principal: Principal,
    /// The version that the client expects, if it named one.
    pub version: Option<u32>,
}

impl Steps for CheckIn {
    type Valid = Arc<Booking>;

    /// Refusals in order: not found (or not allowed for this principal), not `confirmed`, version
    /// mismatch, too early or too late.
    fn validate(&self, writer: &Writer) -> Result<Arc<Booking>, Stop> {
        let whose = (self.booking, self.principal);
        let (booking, hotel) = writer.booking_to_move(whose, Status::Confirmed, self.version)?;
        let zone = writer.zone_of(&booking.terms, &hotel);
        if !writer.timing(&booking, &zone).allows_check_in(&hotel) {
            return Err(Code::BookingState.into());
        }
        Ok(booking)
    }

    fn apply(&self, booking: Arc<Booking>, writer: &mut Writer) -> Outcome {
        writer.move_booking(booking, Status::CheckedIn)
    }
}
