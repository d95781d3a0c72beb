//! What the mails about payments say: a declined charge, a transfer that did not come, and money
//! that is returned.
//!
//! **Invariant:** a mail is dropped if what it would say is no longer true when it is sent.

use bincode::{Decode, Encode};
use holdfast_api_types::money::Money;
use holdfast_api_types::payment::PaymentStatus;
use holdfast_engine::booking::Booking;
use holdfast_engine::booking::ledger::{Kind, State};
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;
use holdfast_replication::feed::What;

use super::letter::Content;
use super::page::{Page, Section};
use super::words::Words;
use super::{Mailer, account};
use crate::payments::plan;
use crate::payments::transfer::TO_REFUND;

/// The tags are stored: append only.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Trouble {
    Declined,
    /// The window of a transfer has ended.
    Lapsed,
    ToRefund,
}

impl Mailer {
    /// The mail that a change of a payment calls for.
    pub(super) fn payment_content(&self, what: &What) -> Option<Content> {
        let (id, trouble) = match what {
            What::PaymentChanged(it) if it.kind == Kind::Charge && it.state == State::Failed => {
                (it.booking, Trouble::Declined)
            }
            // A card's guest has had the answer.
            What::PaymentLapsed(it) => {
                (self.app.transfer(BookingId(it.intent)).ok()??.booking.id, Trouble::Lapsed)
            }
            What::PaymentNoted(it) if it.action == TO_REFUND => {
                (it.subject.parse().ok()?, Trouble::ToRefund)
            }
            _ => return None,
        };
        Some(Content::Payment { id, trouble })
    }

    pub(super) fn about_payment(&self, id: BookingId, trouble: Trouble) -> Option<Page> {
        let (booking, amount) = self.still_open(id, trouble)?;
        let (to, words) = self.guest_of(&booking)?;
        let hotel = self.app.hotel_of(&booking.terms).ok()?;
        let is_claimed = self.app.transfer(id).ok()?.is_some_and(|it| it.open_claim().is_some());
        let [title, text, label, closing] = sentences(words, trouble, is_claimed);
        let rows = [
            (words.t("Reference"), id.reference()),
            (label, words.money(&Money::new(amount, booking.terms.currency))),
        ];
        let rows = rows.map(|(name, value)| (name.to_owned(), value)).to_vec();
        let mut sections = vec![Section { title: words.t("Details"), rows }];
        // The other two are about money that no ledger has.
        if trouble == Trouble::Declined {
            sections.push(account::section(words, &booking, &self.outlook(&booking, &hotel)));
        }
        sections.push(self.stay(words, &hotel, &booking.terms));
        Some(Page {
            to,
            words,
            subject: format!("{title}: {} ({})", words.name(&hotel.draft.name), id.reference()),
            text: text.to_owned(),
            code: String::new(),
            sections,
            closing: closing.to_owned(),
            calendar: None,
        })
    }

    fn still_open(&self, id: BookingId, trouble: Trouble) -> Option<(Booking, Amount)> {
        let transfer = || self.app.transfer(id).ok().flatten();
        let (amount, booking) = match trouble {
            Trouble::Declined => {
                let booking = self.app.reader().booking(id);
                let booking = booking.filter(|it| plan::status(it) == PaymentStatus::Failed)?;
                let declined =
                    booking.payment.steps().iter().rfind(|it| it.kind == Kind::Charge)?;
                (declined.amount, Booking::clone(&booking))
            }
            Trouble::Lapsed => {
                let booking = transfer().filter(|it| it.payments.is_empty())?.booking;
                (booking.payment.amount, booking)
            }
            Trouble::ToRefund => {
                let booking = transfer()?.booking;
                (self.app.open_payment(&booking).ok()??.unbooked, booking)
            }
        };
        (amount > Amount::ZERO).then_some((booking, amount))
    }
}

/// The beginning of the subject, the first sentence, the name of the amount, and the last sentence.
fn sentences(words: Words, trouble: Trouble, is_claimed: bool) -> [&'static str; 4] {
    match trouble {
        Trouble::Declined => [
            words.t("Payment failed"),
            words.t("We could not charge your card. This does not change your booking."),
            words.t("Not paid"),
            words.t("Please pay this amount to the hotel."),
        ],
        Trouble::Lapsed if is_claimed => [
            words.t("Transfer not confirmed yet"),
            words.t("The hotel has not confirmed your transfer in time, so the rooms are no longer held."),
            words.t("Amount"),
            words.t("Please do not pay again. The marketplace knows of it. If you have paid, you get \
                 either the rooms or your money back, and another mail."),
        ],
        Trouble::Lapsed => [
            words.t("Payment not received"),
            words.t("Your PromptPay transfer did not arrive in time, so the rooms are no longer held."),
            words.t("Amount"),
            words.t("Please do not pay this code any more. If you have paid it, you get either the \
                 rooms or your money back, and another mail."),
        ],
        Trouble::ToRefund => [
            words.t("Your transfer will be refunded"),
            words.t("We have received a transfer that has made no booking: it came when the rooms were \
                 gone, came twice, or had another amount than the code."),
            words.t("Refund due"),
            words.t("The hotel has been told to return it. Please quote the reference when you contact it."),
        ],
    }
}
