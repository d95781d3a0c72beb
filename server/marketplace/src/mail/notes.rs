//! The mails about money that no ledger has: a transfer that made no booking, and the payment of an
//! archived booking.
//!
//! **Invariant:** a hotel's mail needs only its letter, because the booking may be in the archive.

use bincode::{Decode, Encode};
use holdfast_engine::booking::ledger::{Kind, State};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::{BookingId, HotelId, UserId};
use holdfast_replication::feed::record::Noted;

use super::Mailer;
use super::letter::Content;
use super::page::{Page, Section};
use super::stays::{closing, row};
use super::steps::returned;
use super::words::Words;
use crate::payments::late_steps::LateSteps;
use crate::payments::transfer::TO_REFUND;

/// The tags are stored: append only.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Action {
    ToRefund,
    Refunded,
    Disputed,
    RefundFailed,
}

impl Mailer {
    pub(super) fn note_contents(&self, hotel: &Hotel, noted: &Noted) -> Vec<Content> {
        let (Ok(id), Some(amount)) = (noted.subject.parse::<BookingId>(), &noted.after) else {
            return Vec::new();
        };
        let (action, recipients) = match noted.action.as_str() {
            // The guest has a mail of its own about this.
            TO_REFUND => (Action::ToRefund, self.owners(hotel)),
            "refunded" => (Action::Refunded, vec![None]),
            "disputed" => (Action::Disputed, self.owners(hotel)),
            "refund_failed" => (Action::RefundFailed, self.owners(hotel)),
            _ => return Vec::new(),
        };
        let letter =
            |owner| Content::Note { id, hotel: hotel.id, action, amount: amount.clone(), owner };
        recipients.into_iter().map(letter).collect()
    }

    pub(super) fn about_note(
        &self,
        id: BookingId,
        hotel: HotelId,
        action: Action,
        amount: &str,
        owner: Option<UserId>,
    ) -> Option<Page> {
        let (to, words) = match (owner, self.app.reader().booking(id)) {
            (Some(owner), _) => self.recipient(owner)?,
            (None, Some(booking)) => self.guest_of(&booking)?,
            (None, None) => self.guest_of(&self.app.transfer(id).ok()??.booking)?,
        };
        let hotel = self.app.reader().hotel_by_id(hotel)?;
        let late = self.app.row::<LateSteps>(id).ok()?.map(|it| it.steps).unwrap_or_default();
        let disputes = late.iter().filter(|it| matches!(it.kind, Kind::Dispute | Kind::Inquiry));
        let dispute = disputes.max_by_key(|it| it.at_ms).map_or(State::Pending, |it| it.state);
        let [title, text] = sentences(words, action, dispute);
        let rows = vec![
            row(words.t("Reference"), id.reference()),
            row(words.t("Amount"), amount.to_owned()),
        ];
        Some(Page {
            to,
            words,
            subject: format!("{title}: {} ({})", words.name(&hotel.draft.name), id.reference()),
            text: text.to_owned(),
            code: String::new(),
            sections: vec![Section { title: words.t("Details"), rows }],
            closing: closing(words, owner.is_some()),
            calendar: None,
        })
    }
}

/// The beginning of the subject, and the first sentence.
fn sentences(words: Words, action: Action, dispute: State) -> [&'static str; 2] {
    match action {
        Action::ToRefund => [
            words.t("Transfer to refund"),
            words.t(
                "A transfer has made no booking: it came too late, twice, or with another amount. \
                 Please return it yourself, and record that in the portal.",
            ),
        ],
        Action::Refunded => returned(words),
        Action::Disputed => [
            words.t("Payment disputed"),
            match dispute {
                State::Pending => words.t(
                    "The card's bank has opened a dispute or an inquiry. Please send the marketplace \
                     your evidence of the stay.",
                ),
                State::Done => words.t("The dispute is lost, and the card's bank keeps this amount."),
                State::Failed => words.t("The dispute or inquiry has ended, and no money is taken back."),
            },
        ],
        Action::RefundFailed => [
            words.t("Refund failed"),
            words.t(
                "This amount could not be refunded automatically. Please return the guest's money \
                 yourself, and record that in the portal.",
            ),
        ],
    }
}
