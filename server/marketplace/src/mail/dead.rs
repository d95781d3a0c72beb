//! Dead letters as admins see them, and their return to the queue.
//!
//! Handlers check that the caller is an admin. **Invariant:** no token or text of a mail is shown.

use holdfast_api_types::instant;
use holdfast_api_types::mail::{DeadLetterView, RetriedView};
use holdfast_api_types::page::{Page, Paging, cut};
use holdfast_api_types::principal::Principal;
use holdfast_engine::Idempotency;

use super::Mailer;
use super::letter::{Content, Dead, Event, Fault, Letter};
use crate::limits::MAILS_WAITING_MAX;
use crate::mail::limits::DEAD_LETTERS_RETRIED_MAX;
use crate::registry::ids_of;
use crate::{Done, Error};

impl Mailer {
    /// Oldest first.
    pub fn dead_letters(&self, paging: &Paging) -> Result<Page<DeadLetterView>, Error> {
        let (after, most) = paging.by_id()?;
        let dead = self.app.rows::<Dead>(after);
        Ok(cut(most, dead.map(|(id, dead)| (id.to_be_bytes(), self.view(id, &dead)))))
    }

    /// Queues the oldest ones again.
    pub async fn retry_dead_letters(
        &self,
        caller: &Principal,
        key: Idempotency,
    ) -> Result<Done<RetriedView>, Error> {
        let applied = self.app.on_behalf_of(caller).transact(Some(key), |transaction| {
            transaction.check_room::<Letter>(MAILS_WAITING_MAX)?;
            let mut queued = 0u32;
            for id in ids_of::<Dead>(self.app.reader(), None).take(DEAD_LETTERS_RETRIED_MAX) {
                if let Some(dead) = transaction.get::<Dead>(id)? {
                    transaction.put(id, &Letter { breaker: None, ..dead.letter });
                    queued += 1;
                }
                transaction.remove::<Dead>(id);
            }
            transaction.answer(&queued);
            Ok::<_, Error>(())
        });
        let done = applied.await?.answer()?;
        Ok(done.with(RetriedView { queued: done.made }))
    }

    fn view(&self, id: u128, Dead { letter, fault, at_ms }: &Dead) -> DeadLetterView {
        let kind = match letter.content {
            Content::Account(_) | Content::Notice(_) => "account",
            Content::Decision { .. } => "hotel_decision",
            Content::Arrival(_) => "pre_arrival",
            Content::Offer { .. } => "waitlist_offer",
            Content::Payment { .. }
            | Content::Transfer { .. }
            | Content::Step { .. }
            | Content::Note { .. } => "payment",
            Content::PriceFall { .. } => "price_fall",
            Content::SuspectPrice(_) => "suspect_price",
            Content::Booking { event: Event::Confirmed, .. } => "booking_confirmed",
            Content::Booking { event: Event::Changed | Event::Upgraded, .. }
            | Content::AddressChanged { .. } => "booking_changed",
            Content::Booking { event: Event::Cancelled, .. } => "booking_cancelled",
            Content::Booking { event: Event::NoShow, .. } => "booking_no_show",
        };
        let (reason, smtp_status) = match *fault {
            Fault::Refused(status) => ("refused", Some(status)),
            Fault::Interrupted => ("interrupted", None),
            Fault::Address => ("address", None),
            Fault::Unreadable => ("unreadable", None),
        };
        DeadLetterView {
            id: format!("{id:032x}"),
            kind,
            booking_id: letter.content.booking().map(|id| id.to_string()),
            recipient: self.page(id, &letter.content).ok().flatten().map(|page| page.to),
            reason,
            smtp_status,
            attempts: letter.breaker.map_or(0, |breaker| breaker.failures),
            created_at: instant::utc(letter.queued_ms),
            failed_at: instant::utc(*at_ms),
        }
    }
}
