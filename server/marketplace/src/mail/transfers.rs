//! The mails about a PromptPay code that waits for a person: to its hotel, and to a guest whose claim
//! is rejected.
//!
//! **Invariant:** a reminder is queued in one transaction with its count, and so once.

use bincode::{Decode, Encode};
use holdfast_api_types::instant::Local;
use holdfast_api_types::money::Money;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::{BookingId, UserId};
use holdfast_replication::feed::record::Noted;

use super::Mailer;
use super::letter::{Content, Letter};
use super::page::{Page, Section};
use super::stays::{closing, row};
use super::words::Words;
use crate::Error;
use crate::limits::MAILS_WAITING_MAX;
use crate::mail::limits::CLAIM_REMINDERS_AFTER_MS;
use crate::payments::by_hand::Open;
use crate::payments::claims::{AWAITED, CLAIMED, Claim, REJECTED};
use crate::payments::transfer::Transfer;

/// The tags are stored: append only.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Stage {
    Awaited,
    Claimed,
    Unanswered,
    Rejected,
}

impl Mailer {
    /// `None` if the note is about something else.
    pub(super) fn transfer_contents(&self, hotel: &Hotel, noted: &Noted) -> Option<Vec<Content>> {
        let id = noted.subject.parse().ok()?;
        let (stage, recipients) = match noted.action.as_str() {
            AWAITED => (Stage::Awaited, self.owners(hotel)),
            CLAIMED => (Stage::Claimed, self.owners(hotel)),
            REJECTED => (Stage::Rejected, vec![None]),
            _ => return None,
        };
        Some(recipients.into_iter().map(|owner| Content::Transfer { id, stage, owner }).collect())
    }

    pub(super) async fn remind_of_claims(&self) -> Result<(), Error> {
        let claimed = self.app.rows::<Open>(None).filter(|(_, open)| open.is_claimed);
        for id in Vec::from_iter(claimed.map(|(_, open)| open.booking)) {
            if self.app.transfer(id)?.as_ref().and_then(|it| self.reminded(it)).is_some() {
                self.queue_reminder(id).await?;
            }
        }
        Ok(())
    }

    /// The claim as it is after a reminder, if one is due.
    fn reminded(&self, transfer: &Transfer) -> Option<Claim> {
        let claim = transfer.open_claim()?;
        let waited_ms = self.app.now_ms().since(claim.at_ms);
        let due = CLAIM_REMINDERS_AFTER_MS.iter().map(|after| u8::from(*after <= waited_ms)).sum();
        (due > claim.reminders).then_some(Claim { reminders: due, ..claim })
    }

    async fn queue_reminder(&self, id: BookingId) -> Result<(), Error> {
        let row = Transfer::id(&id.reference());
        let queued = self.app.transact(|transaction| {
            let Some(transfer) = transaction.get::<Transfer>(row)? else { return Ok(()) };
            let Some(claim) = self.reminded(&transfer) else { return Ok(()) };
            transaction.check_room::<Letter>(MAILS_WAITING_MAX)?;
            for owner in self.owners(&*self.app.hotel_of(&transfer.booking.terms)?) {
                let content = Content::Transfer { id, stage: Stage::Unanswered, owner };
                transaction.put(self.app.mint(0), &Letter::new(content, self.app.now_ms()));
            }
            transaction.put(row, &Transfer { claim: Some(claim), ..transfer });
            Ok(())
        });
        queued.await.map(drop)
    }

    pub(super) fn about_transfer(
        &self,
        id: BookingId,
        stage: Stage,
        owner: Option<UserId>,
    ) -> Option<Page> {
        let transfer = self.app.transfer(id).ok()?.filter(|it| it.payments.is_empty())?;
        if matches!(stage, Stage::Claimed | Stage::Unanswered) {
            transfer.open_claim()?;
        }
        let booking = &transfer.booking;
        let (to, words) = owner.map_or_else(|| self.guest_of(booking), |id| self.recipient(id))?;
        let hotel = self.app.hotel_of(&booking.terms).ok()?;
        let amount = Money::new(booking.payment.amount, booking.terms.currency);
        let mut rows = vec![
            row(words.t("Reference"), id.reference()),
            row(words.t("Guest"), self.app.personal_of(booking)?.guest.name),
            row(words.t("Amount"), words.money(&amount)),
        ];
        if stage != Stage::Rejected && self.app.awaits(&transfer) {
            let until = Local::of(transfer.until_ms(), &booking.terms.zone(&hotel));
            rows.push(row(words.t("Held until"), words.instant(until)));
        }
        let [title, text] = sentences(words, stage);
        Some(Page {
            to,
            words,
            subject: format!("{title}: {} ({})", words.name(&hotel.draft.name), id.reference()),
            text: text.to_owned(),
            code: String::new(),
            sections: vec![
                Section { title: words.t("Details"), rows },
                self.stay(words, &hotel, &booking.terms),
            ],
            closing: closing(words, owner.is_some()),
            calendar: None,
        })
    }
}

/// The beginning of the subject, and the first sentence.
fn sentences(words: Words, stage: Stage) -> [&'static str; 2] {
    match stage {
        Stage::Awaited => [
            words.t("PromptPay transfer expected"),
            words.t("A guest is paying by PromptPay. Please confirm the transfer when the money has arrived. That makes the booking."),
        ],
        Stage::Claimed => [
            words.t("Please confirm a transfer"),
            words.t("The guest says that this transfer is made. Please check the bank account, and confirm or reject it."),
        ],
        Stage::Unanswered => [
            words.t("A guest is waiting for your answer"),
            words.t("The guest says that this transfer is made. Please check the bank account, and confirm or reject it."),
        ],
        Stage::Rejected => [
            words.t("Transfer not found"),
            words.t("The hotel has not found your transfer, so no booking was made. If you have paid, please contact the hotel with your slip."),
        ],
    }
}
