//! Undo: takes back a check-in, a check-out or a no-show. The nights that the step has freed are
//! sold to the booking again, all of them or none.

use std::sync::Arc;

use crate::admission::Demand;
use crate::booking::ledger::{Kind, State, Step};
use crate::booking::{Booking, Status};
use crate::codec::{Decode, Encode};
use crate::command::{Due, Principal, RecordStep, Steps, Stop};
use crate::ids::BookingId;
use crate::limits::PAYMENT_STEPS_MAX;
use crate::outcome::Outcome;
use crate::refusal::Code;
use crate::rules::Feature;
use crate::state::Writer;
use crate::stay::Stay;

/// Only for principals that act for the hotel. Needs [`Feature::FrontDesk`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Undo {
    pub booking: BookingId,
    pub principal: Principal,
    /// The version that the client expects, if it named one.
    pub version: Option<u32>,
}

impl Steps for Undo {
    /// The booking, its earlier status, and the rooms that it gets back.
    type Valid = (Arc<Booking>, Status, Vec<Demand>);

    /// Refusals in order: malformed, not found (or not allowed for this principal), nothing to undo,
    /// version mismatch, too late or a full ledger, too few rooms. Closed nights and restrictions do
    /// not count, because the stay was sold before.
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
        let steps = booking.payment.steps().len() + reversals(writer, &booking).len();
        if !writer.timing(&booking, &writer.zone_of(terms, &hotel)).allows_undo()
            || steps > PAYMENT_STEPS_MAX
        {
            return Err(Code::BookingState.into());
        }
        writer.check_settled(Due::Hotel(hotel.ix))?;
        let freed = Stay { check_in: booking.sold_stay().check_out, check_out: terms.check_out };
        let demands = terms.demands(freed);
        writer.check_retaking(terms.block(), &demands)?;
        Ok((booking, status, demands))
    }

    fn apply(&self, (mut booking, status, demands): Self::Valid, writer: &mut Writer) -> Outcome {
        for reversal in reversals(writer, &booking) {
            booking = RecordStep::next(&booking, reversal).record(&booking, writer);
        }
        demands.iter().for_each(|demand| writer.retake(booking.terms.block(), demand));
        writer.move_booking(booking, status)
    }
}

/// Takes back what staff have forgiven since a no-show: they gave up its fee, and not the stay.
fn reversals(writer: &Writer, booking: &Booking) -> Vec<Step> {
    if !matches!(booking.status, Status::NoShow(_)) || !writer.shared.has(Feature::UndoRestoresDebt)
    {
        return Vec::new();
    }
    let forgiven = booking.payment.entries().filter(|(_, step)| {
        matches!(step.kind, Kind::WriteOff | Kind::Goodwill)
            && step.first_version == booking.version
    });
    let reversal = |(number, step): (usize, &Step)| Step {
        of: number.try_into().ok(),
        ..Step::new(Kind::Reversal, State::Done, step.amount)
    };
    forgiven.map(reversal).collect()
}
