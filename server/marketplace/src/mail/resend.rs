//! Staff send a guest the confirmation again.
//!
//! **Invariant:** it queues the same letter as a new booking does, which every release can read.

use holdfast_api_types::error::Thing;
use holdfast_api_types::problem::Problem;
use holdfast_engine::ids::BookingId;
use holdfast_engine::search::Filters;
use holdfast_engine::{Code, Idempotency};

use super::letter::{Content, Event, Followed, Letter};
use crate::accounts::tally::{self, Counted};
use crate::limits::MAILS_WAITING_MAX;
use crate::{Done, Error, OnBehalfOf};

/// Mails the booking as it is now. Like a booking, it queues nothing for a test hotel, or in a
/// deployment without mail.
pub async fn resend_confirmation(
    by: OnBehalfOf<'_>,
    booking: BookingId,
    key: Option<Idempotency>,
) -> Result<Done<()>, Error> {
    let app = by.app;
    let found = by.visible_booking(booking).await?;
    if !by.principal.manages(&found.hotel) {
        return Err(Thing::Booking.into());
    }
    let applied = by.transact(key, |transaction| {
        if !found.is_active() {
            return Err(Error::judged(Code::BookingState.into(), app.reader()));
        }
        if app.personal_of(&found.booking).is_none_or(|it| it.guest.email.is_empty()) {
            return Err(Problem::field(
                "/guest/email",
                "field.missing",
                "the booking has no e-mail address",
            )
            .into());
        }
        tally::count(app, transaction, Counted::Confirmations(booking))?;
        let is_test = found.hotel.draft.property_type == Filters::TEST_HOTEL;
        if app.has_row::<Followed>(()) && !is_test {
            transaction.check_room::<Letter>(MAILS_WAITING_MAX)?;
            let content = Content::Booking { id: booking, event: Event::Confirmed, owner: None };
            transaction.put(app.mint(0), &Letter::new(content, app.now_ms()));
        }
        Ok::<_, Error>(())
    });
    Ok(applied.await?.with(()))
}
