//! Undo: takes back a check-in, a check-out or a no-show. The nights that the step has freed are
//! sold to the booking again, all of them or none.

use std::sync::Arc;

use crate::admission::Demand;
use crate::booking::{Booking, Status};
use crate::codec::{Decode, Encode};
use crate::command::{Due, Principal, Steps, Stop};
use crate::ids::BookingId;
use crate::limits::NO_SHOW_MS_MAX;
use crate::outcome::Outcome;
use crate::refusal::Code;
use crate::rules::Feature;
use crate::state::Writer;
use crate::stay::Stay;

/// Allowed as long as a no-show is, and only for principals that act for the hotel.
/// Exists from rules 2 on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Undo {
    pub booking: BookingId,
    pub principal: Principal,
    /// The version that the client expects, if it named one.
    pub version: Option<u32>,
}

impl Steps for Undo {
    /// The booking, its earlier status, and the rooms that it gets back.
    type Valid = (Arc<Booking>, Status, Demand);

    /// Refusals in order: malformed, not found (or not allowed for this principal), nothing to undo,
    /// version mismatch, too late, too few rooms. Closed nights and restrictions do not count,
    /// because the stay was sold before.
    fn validate(&self, writer: &Writer) -> Result<Self::Valid, Stop> {
        if !writer.shared.has(Feature::FrontDesk) {
            return Err(Code::Malformed.into());
        }
        let found = writer.booking_of_hotel(self.booking, self.principal);
        let (booking, hotel) = found.ok_or(Code::NotFound)?;
        let status = booking.status.undone().ok_or(Code::BookingState)?;
        if self.version.is_some_and(|version| version != booking.version) {
            return Err(Code::VersionMismatch.into());
        }
        let terms = &booking.terms;
        // Later, no step of the desk could end the booking again.
        if writer.now_ms
            > writer.zone_of(terms, &hotel).instant(terms.check_out, 0) + NO_SHOW_MS_MAX
        {
            return Err(Code::BookingState.into());
        }
        writer.check_settled(Due::Hotel(hotel.ix))?;
        let freed = Stay { check_in: booking.sold_stay().check_out, check_out: terms.check_out };
        let rooms = terms.lines.iter().map(|line| (line.room_type, u32::from(line.quantity)));
        let demand = Demand::of(freed, rooms);
        writer.check_retaking(terms.block(), &demand)?;
        Ok((booking, status, demand))
    }

    fn apply(&self, (booking, status, demand): Self::Valid, writer: &mut Writer) -> Outcome {
        writer.retake(booking.terms.block(), &demand);
        writer.move_booking(booking, status)
    }
}
