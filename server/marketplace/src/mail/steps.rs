//! The mails about the steps of a ledger: who gets one, and what it says.
//!
//! Each mail about a booking says what its card is about to pay or get back. **Invariant:** a step
//! that then happens as said causes no mail, and every other movement of money causes one.

use holdfast_api_types::money::Money;
use holdfast_api_types::payment::PaymentStatus;
use holdfast_engine::booking::ledger::{Kind, State, Step};
use holdfast_engine::booking::{Booking, Status};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::{BookingId, UserId};
use holdfast_engine::money::Amount;
use holdfast_replication::feed::record::Paid;

use super::letter::Content;
use super::page::{Page, Section};
use super::stays::{closing, row};
use super::words::Words;
use super::{Mailer, account};
use crate::mail::limits::MAILED_CHANGES_MAX;
use crate::payments::plan;

impl Mailer {
    pub(super) fn step_contents(&self, hotel: &Hotel, paid: &Paid) -> Vec<Content> {
        let (is_for_guest, is_for_hotel) = match (paid.kind, paid.state) {
            (Kind::Dispute, _) | (Kind::Refund | Kind::ProviderRefund, State::Failed) => {
                (true, true)
            }
            // The guest has a mail of its own about a declined charge.
            (Kind::Inquiry, State::Pending) | (Kind::Charge, State::Failed) => (false, true),
            (Kind::Inquiry, _) | (_, State::Pending | State::Failed) => (false, false),
            (Kind::Goodwill | Kind::Reversal, State::Done) => (true, true),
            (Kind::WriteOff | Kind::ProviderRefund, State::Done) => (true, false),
            (Kind::Capture | Kind::Charge | Kind::Refund, State::Done) => {
                let booking = self.app.reader().booking(paid.booking);
                (booking.is_some_and(|it| !was_announced(&it, hotel, paid.step.into())), false)
            }
        };
        let owners = if is_for_hotel { self.owners(hotel) } else { Vec::new() };
        let letter =
            |owner| Content::Step { id: paid.booking, number: paid.step, state: paid.state, owner };
        is_for_guest.then_some(None).into_iter().chain(owners).map(letter).collect()
    }

    /// `None` if the step has another state by now, or what it called for has been done.
    pub(super) fn about_step(
        &self,
        id: BookingId,
        number: u8,
        state: State,
        owner: Option<UserId>,
    ) -> Option<Page> {
        let booking = self.app.reader().booking(id)?;
        let steps = booking.payment.steps();
        let step = steps.get(usize::from(number)).filter(|step| step.state == state)?;
        let hotel = self.app.reader().hotel(booking.terms.hotel)?;
        let outlook = self.outlook(&booking, &hotel);
        let is_needed = match (step.kind, state) {
            (Kind::Charge, State::Failed) => plan::status(&booking) == PaymentStatus::Failed,
            (Kind::Refund, State::Failed) => outlook.to_refund > Amount::ZERO,
            (Kind::Goodwill | Kind::Reversal, _) => owner.is_none() || outlook.needs_hotel(),
            _ => true,
        };
        if !is_needed {
            return None;
        }
        // The hotel's mail has no personal data, so it is also sent after the guest was erased.
        let (to, words) = owner.map_or_else(|| self.guest_of(&booking), |id| self.recipient(id))?;
        let [title, text] = sentences(words, step);
        let amount = words.money(&Money::new(step.amount, booking.terms.currency));
        let mut rows =
            vec![row(words.t("Reference"), id.reference()), row(words.t("Amount"), amount)];
        if step.kind == Kind::Reversal {
            let reversed = step.of.and_then(|of| steps.get(usize::from(of)));
            rows.extend(reversed.map(|reversed| reversed_row(words, reversed)));
        }
        rows.extend(step.reason().map(|it| row(words.t("Reason"), it.to_owned())));
        let mut sections = vec![
            Section { title: words.t("Details"), rows },
            account::section(words, &booking, &outlook),
            self.stay(words, &hotel, &booking.terms),
        ];
        sections.retain(|section| !section.rows.is_empty());
        let text = match owner {
            Some(_) if step.state == State::Pending => {
                let task = words.t(
                    "Please send the marketplace what shows that the payment is right, before the \
                     bank's deadline.",
                );
                format!("{text} {task}")
            }
            Some(_) => account::with_task(words, text, &outlook),
            None => text.to_owned(),
        };
        Some(Page {
            to,
            words,
            subject: format!("{title}: {} ({})", words.name(&hotel.draft.name), id.reference()),
            text,
            code: String::new(),
            sections,
            closing: closing(words, owner.is_some()),
            calendar: None,
        })
    }
}

/// Whether the mail about what caused this payment or refund has said that it would come now.
fn was_announced(booking: &Booking, hotel: &Hotel, number: usize) -> bool {
    let steps = booking.payment.steps();
    let Some(step) = steps.get(number).filter(|step| !step.by_hand) else { return false };
    if step.kind == Kind::Capture {
        return step.amount == booking.payment.authorised();
    }
    let has_ended = matches!(booking.status, Status::Cancelled(_) | Status::NoShow(_));
    if has_ended && step.first_version == booking.version {
        return true;
    }
    // The balance after a deposit comes long after the mail that named its date.
    let due_ms = booking.balance_due_on().map(|on| booking.terms.zone(hotel).instant(on, 0));
    let balance = due_ms.filter(|due_ms| booking.created_ms < *due_ms).and_then(|due_ms| {
        steps.iter().position(|it| it.kind == Kind::Charge && !it.by_hand && it.at_ms >= due_ms)
    });
    balance != Some(number) && step.first_version <= 1 + MAILED_CHANGES_MAX
}

fn reversed_row(words: Words, reversed: &Step) -> (String, String) {
    let [title, _] = sentences(words, reversed);
    let name = words.t("Entry taken back");
    row(name, title.to_owned())
}

/// The beginning of the subject, and the first sentence.
fn sentences(words: Words, step: &Step) -> [&'static str; 2] {
    match (step.kind, step.state) {
        (Kind::Capture | Kind::Charge, State::Failed) => {
            [words.t("Payment failed"), words.t("The guest's card could not be charged.")]
        }
        (Kind::Capture | Kind::Charge, _) if step.by_hand => {
            [words.t("Payment received"), words.t("The hotel has received this amount.")]
        }
        (Kind::Capture | Kind::Charge, _) => {
            [words.t("Payment received"), words.t("Your card was charged this amount.")]
        }
        (Kind::Refund | Kind::ProviderRefund, State::Failed) => {
            [words.t("Refund failed"), words.t("This amount could not be refunded automatically.")]
        }
        (Kind::Refund | Kind::ProviderRefund, _) if step.by_hand => returned(words),
        (Kind::Refund | Kind::ProviderRefund, _) => [
            words.t("Refund made"),
            words.t(
                "This amount was refunded to your card or bank account. Your bank may need some days to show it.",
            ),
        ],
        (Kind::Dispute, State::Pending) => [
            words.t("Payment disputed"),
            words.t("The card's bank holds this amount back until it has decided the dispute."),
        ],
        (Kind::Dispute, State::Done) => [
            words.t("Payment charged back"),
            words
                .t("The card's bank has decided the dispute, and returns this amount to the card."),
        ],
        (Kind::Dispute, State::Failed) => [
            words.t("Dispute closed"),
            words.t("The dispute has ended without a chargeback, so this amount counts as paid."),
        ],
        (Kind::Inquiry, _) => [
            words.t("Inquiry about a payment"),
            words.t("The card's bank asks about this amount, and has taken nothing back so far."),
        ],
        (Kind::Goodwill, _) => [
            words.t("Refund as goodwill"),
            words.t("This amount is refunded as a gesture of goodwill."),
        ],
        (Kind::WriteOff, _) => {
            [words.t("Amount written off"), words.t("You no longer have to pay this amount.")]
        }
        (Kind::Reversal, _) => [
            words.t("Entry corrected"),
            words.t("An entry of this amount was taken back, and no longer counts."),
        ],
    }
}

/// The same for money that the hotel has returned by hand.
pub(super) fn returned(words: Words) -> [&'static str; 2] {
    [words.t("Refund made"), words.t("The hotel has returned this amount to you.")]
}
