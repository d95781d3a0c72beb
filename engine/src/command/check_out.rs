//! Check out: the guest of a booking has left. Nights that were not used become available.

use std::sync::Arc;

use crate::booking::{Booking, Departure, Status};
use crate::codec::{Decode, Encode};
use crate::command::{Principal, Steps, Stop};
use crate::ids::BookingId;
use crate::outcome::Outcome;
use crate::refusal::Code;
use crate::state::Writer;

/// After an early departure, the nights from that date at the hotel on become available; the agreed
/// price stays the same. Only for principals that act for the hotel, not for guests.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct CheckOut {
    pub booking: BookingId,
    pub principal: Principal,
    /// The version that the client expects, if it named one.
    pub version: Option<u32>,
}

impl Steps for CheckOut {
    type Valid = (Arc<Booking>, Departure);

    /// Refusals in order: not found (or not allowed for this principal), not `checked_in`, version
    /// mismatch, a room is still to arrive, an inconsistent state.
    fn validate(&self, writer: &Writer) -> Result<(Arc<Booking>, Departure), Stop> {
        let whose = (self.booking, self.principal);
        let (booking, hotel) = writer.booking_to_move(whose, Status::CheckedIn, self.version)?;
        let zone = writer.zone_of(&booking.terms, &hotel);
        if !writer.timing(&booking, &zone).allows_check_out() {
            return Err(Code::BookingState.into());
        }
        if !writer.cells_sold(&booking) {
            return Err(Code::Invariant.into());
        }
        let at_ms = writer.now_ms;
        let on = zone.night_at(at_ms);
        Ok((booking, Departure { at_ms, on }))
    }

    fn apply(&self, (booking, left): (Arc<Booking>, Departure), writer: &mut Writer) -> Outcome {
        writer.move_booking(booking, Status::CheckedOut(left))
    }
}
