//! Cancels a booking for the fee in its own policy, or calculates what that would cost.

use std::sync::Arc;

use holdfast_engine::booking::{Booking, Settlement, Status, fees};
use holdfast_engine::command::Cancel;
use holdfast_engine::{Code, Command, Outcome, Verb};

use super::Visible;
use crate::app::{App, Done, OnBehalfOf};
use crate::error::Error;

/// The result of a cancellation.
#[derive(Debug, Clone)]
pub enum Cancelled {
    Now(Done<Arc<Booking>>),
    /// It was cancelled earlier and is archived.
    Before,
}

impl OnBehalfOf<'_> {
    /// Cancels a booking; if the caller names a `version`, it must match. A repetition returns the
    /// first answer.
    pub async fn cancel_booking(
        self,
        found: &Visible,
        version: Option<u32>,
    ) -> Result<Cancelled, Error> {
        let booking = &found.booking;
        if found.archived && matches!(booking.status, Status::Cancelled(_)) {
            return Ok(Cancelled::Before);
        }
        found.check_open(self.app)?;
        let verb = Verb::Cancel(Cancel { booking: booking.id, principal: self.acting(), version });
        let applied = self.app.submit(Command::plain(verb), None).await?;
        let cancelled = applied.of_kind(|outcome| match outcome {
            // Without the refund that may have followed the first request.
            Outcome::Cancelled(booking) => Ok(Arc::new(booking.as_changed())),
            other => Err(other),
        });
        cancelled.map(Cancelled::Now)
    }
}

/// What a cancellation would cost now; `None` if the booking is already cancelled.
pub fn settlement(app: &App, found: &Visible) -> Result<Option<Settlement>, Error> {
    let (booking, now) = (&found.booking, app.now_ms());
    let zone = booking.terms.zone(&found.hotel);
    let is_open = zone.night_at(now) <= booking.terms.check_in;
    match booking.status {
        Status::Cancelled(_) => Ok(None),
        Status::Confirmed if is_open => {
            Ok(Some(booking.settle(fees::cancelling(booking, now, &zone), now)))
        }
        _ => Err(Error::judged(Code::BookingState.into(), app.reader())),
    }
}
