//! Cancels a booking, or calculates what that would cost.

use std::sync::Arc;

use holdfast_api_types::cause::draft::CauseDraft;
use holdfast_api_types::error::Error;
use holdfast_engine::booking::cause::{Cause, Fee};
use holdfast_engine::booking::{Booking, Status, fees};
use holdfast_engine::command::{Act, Cancel};
use holdfast_engine::{Code, Command, Outcome};

use super::Visible;
use super::cause::{check_fee, with_fee};
use crate::app::{App, Done, OnBehalfOf};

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
        draft: &CauseDraft,
    ) -> Result<Cancelled, Error> {
        let booking = &found.booking;
        if found.archived && matches!(booking.status, Status::Cancelled(_)) {
            return Ok(Cancelled::Before);
        }
        found.check_open(self.app)?;
        let (cause, currency) = (self.cause(found, draft)?, booking.terms.currency);
        let act = Act::Cancel(Cancel { booking: booking.id, principal: self.acting(), version });
        let fee = || fee(self.app, found, &cause);
        let verb = self.app.verb((act, cause.clone()), fee(), currency)?;
        let applied = self.app.submit(Command::plain(verb), None).await;
        let applied = applied.map_err(|error| with_fee(error, currency, fee))?;
        let cancelled = applied.of_kind(|outcome| match outcome {
            // Without the refund that may have followed the first request.
            Outcome::Cancelled(booking) => Ok(Arc::new(booking.as_changed())),
            other => Err(other),
        });
        cancelled.map(Cancelled::Now)
    }

    /// The booking as it would be if it were cancelled now; `None` if it already is.
    pub fn preview_cancellation(
        self,
        found: &Visible,
        draft: &CauseDraft,
    ) -> Result<Option<Booking>, Error> {
        let (booking, cause) = (&found.booking, self.cause(found, draft)?);
        if matches!(booking.status, Status::Cancelled(_)) {
            return Ok(None);
        }
        let conflict = || Error::judged(Code::BookingState.into(), self.app.reader());
        let fee = fee(self.app, found, &cause).ok_or_else(conflict)?;
        check_fee(&cause, fee, booking.terms.currency)?;
        let status = Status::Cancelled(booking.settle(fee.charged, self.app.now_ms()));
        Ok(Some(Booking { status, version: booking.version + 1, ..cause.noted(booking, fee) }))
    }
}

/// What a cancellation would cost now; `None` if the booking cannot be cancelled.
fn fee(app: &App, Visible { booking, hotel, .. }: &Visible, cause: &Cause) -> Option<Fee> {
    let (zone, now) = (booking.terms.zone(hotel), app.now_ms());
    let is_open =
        booking.status == Status::Confirmed && zone.night_at(now) <= booking.terms.check_in;
    is_open.then(|| cause.ending(fees::cancelling(booking, now, &zone)))
}
