//! Cancel: ends a booking before the guest has checked in, for the fee of its policy.

use std::sync::Arc;

use crate::booking::{Booking, Status, fees};
use crate::codec::{Decode, Encode};
use crate::command::{Principal, Steps, Stop};
use crate::event::{Before, Event};
use crate::ids::BookingId;
use crate::money::Amount;
use crate::outcome::Outcome;
use crate::refusal::Code;
use crate::state::Writer;

/// Cancels a booking.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Cancel {
    pub booking: BookingId,
    pub principal: Principal,
    /// The version that the client expects, if it named one.
    pub version: Option<u32>,
}

impl Steps for Cancel {
    /// The booking and the fee.
    type Valid = (Arc<Booking>, Amount);

    /// Refusals in order: not found, not `confirmed`, version mismatch, too late,
    /// an inconsistent state. Cancelling again returns the cancelled booking.
    fn validate(&self, writer: &Writer) -> Result<(Arc<Booking>, Amount), Stop> {
        let found = writer.booking_for(self.booking, self.principal);
        let (booking, hotel) = found.ok_or(Code::NotFound)?;
        match booking.status {
            Status::Confirmed => {}
            Status::Cancelled(_) => return Err(Outcome::Cancelled(booking).into()),
            _ => return Err(Code::BookingState.into()),
        }
        if self.version.is_some_and(|version| version != booking.version) {
            return Err(Code::VersionMismatch.into());
        }
        let zone = writer.zone_of(&booking.terms, &hotel);
        if !writer.timing(&booking, &zone).allows_cancelling(self.principal) {
            return Err(Code::BookingState.into());
        }
        if !writer.cells_sold(&booking) || !writer.promo_committed(&booking.terms) {
            return Err(Code::Invariant.into());
        }
        let cancelling = if writer.is_legacy { fees::legacy_cancelling } else { fees::cancelling };
        let fee = cancelling(&booking, writer.now_ms, &zone);
        Ok((booking, fee))
    }

    fn apply(&self, (booking, fee): (Arc<Booking>, Amount), writer: &mut Writer) -> Outcome {
        let settlement = writer.settlement(&booking, fee);
        let cancelled = writer.change_status(&booking, Status::Cancelled(settlement));
        writer.events.push(Event::Before(Before::Booking(booking)));
        writer.events.push(Event::BookingCancelled(Arc::clone(&cancelled)));
        Outcome::Cancelled(cancelled)
    }
}
