//! Bookings: who may see and change them.

pub mod cancel;
pub mod cause;
pub mod change;
pub mod desk;
mod exceptions;
pub mod keys;
pub mod list;
pub mod options;
pub mod ownership;
pub mod personal;
pub mod purchase;
mod rooms;
pub mod view;

use std::sync::Arc;

use holdfast_api_types::error::{Error, Thing};
use holdfast_engine::booking::{Booking, Status};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::BookingId;
use holdfast_engine::{Code, Outcome};

use crate::app::{App, Applied, Done, OnBehalfOf};
use crate::payments::late_steps::with_late_steps;

/// A booking that the caller may see.
#[derive(Debug, Clone)]
pub struct Visible {
    pub booking: Arc<Booking>,
    pub hotel: Arc<Hotel>,
    /// Whether it is archived; then it cannot change any more.
    pub archived: bool,
}

impl Visible {
    /// Whether the stay lies ahead or goes on, so that it can be changed.
    pub fn is_active(&self) -> bool {
        !self.archived && matches!(self.booking.status, Status::Confirmed | Status::CheckedIn)
    }

    /// Refuses an archived booking.
    pub fn check_open(&self, app: &App) -> Result<(), Error> {
        if self.archived {
            return Err(Error::judged(Code::BookingState.into(), app.reader()));
        }
        Ok(())
    }

    /// Refuses if the caller saw another version.
    pub fn check_version(&self, version: Option<u32>) -> Result<(), Error> {
        let is_old = version.is_some_and(|version| version != self.booking.version);
        if is_old { Err(Error::VersionMismatch) } else { Ok(()) }
    }
}

impl OnBehalfOf<'_> {
    /// The booking and its hotel, if the caller made it or manages the hotel; also archived ones.
    pub async fn visible_booking(self, id: BookingId) -> Result<Visible, Error> {
        let reader = self.app.reader();
        let (found, archived) = match reader.booking(id) {
            Some(booking) => (Some(booking), false),
            None => (self.app.any_booking(id).await?, true),
        };
        found
            .and_then(|booking| {
                let hotel = reader.hotel(booking.terms.hotel)?;
                Some(Visible { booking, hotel, archived })
            })
            .filter(|Visible { booking, hotel, .. }| self.may_see(booking, hotel))
            .ok_or(Error::NotFound(Thing::Booking))
    }
}

impl App {
    /// A booking in memory or in the archive, with its ledger as it is now.
    pub async fn any_booking(&self, id: BookingId) -> Result<Option<Arc<Booking>>, Error> {
        if let Some(booking) = self.reader().booking(id) {
            return Ok(Some(booking));
        }
        let archived = self.node().archived(id).await.map_err(unreadable)?;
        Ok(archived.map(|booking| with_late_steps(self.reader(), booking)))
    }
}

pub(crate) fn unreadable(error: impl std::fmt::Display) -> Error {
    tracing::error!(
        %error,
        "an archived booking cannot be read: its guest gets 500 at this node. Check the disk \
         that holds the archive"
    );
    Error::Internal
}

/// The outcome of a command that changed a booking, except cancellations.
pub(crate) fn changed(applied: Applied) -> Result<Done<Arc<Booking>>, Error> {
    applied.of_kind(|outcome| match outcome {
        Outcome::BookingChanged(booking) => Ok(booking),
        other => Err(other),
    })
}
