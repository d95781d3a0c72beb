//! The part of a mail that says where a booking's money is.
//!
//! **Invariant:** money is called paid or refunded only if the ledger says that it has moved.

use holdfast_api_types::money::Money;
use holdfast_api_types::payment::payee::STRIPE_PROMPTPAY;
use holdfast_engine::booking::Booking;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::money::Amount;

use super::Mailer;
use super::page::Section;
use super::words::Words;
use crate::payments::outlook::Outlook;

impl Mailer {
    pub(super) fn outlook(&self, booking: &Booking, hotel: &Hotel) -> Outlook {
        Outlook::of(booking, booking.terms.zone(hotel).night_at(self.app.now_ms()))
    }
}

/// It has no rows if nothing was paid and nothing is open.
pub(super) fn section(words: Words, booking: &Booking, outlook: &Outlook) -> Section {
    let account = booking.account();
    let money = |amount: Amount| words.money(&Money::new(amount, booking.terms.currency));
    let refunding = match booking.payment.method.as_str() {
        STRIPE_PROMPTPAY => {
            words.t("Being refunded by Stripe, which mails to ask for the bank account")
        }
        _ => words.t("Being refunded to the card"),
    };
    let all = [
        (words.t("Paid"), account.received),
        (words.t("Being charged to the card"), outlook.charging),
        (words.t("Refunded"), account.refunded),
        (refunding, outlook.refunding),
        (words.t("To be refunded by the hotel"), outlook.to_refund),
        (words.t("Taken back by the bank"), account.charged_back),
        (words.t("Reduction as goodwill"), account.goodwill),
        (words.t("Written off"), account.written_off),
        (words.t("Due now, to the hotel"), outlook.due),
        (words.t("To pay at the hotel"), outlook.at_hotel),
    ];
    let rows = all.into_iter().filter(|(_, amount)| *amount > Amount::ZERO);
    let rows = rows.map(|(label, sum)| (label.to_owned(), money(sum)));
    let scheduled = outlook.scheduled.map(|(on, amount)| {
        let name = words.t("To be charged on");
        (format!("{name} {}", words.date(on.date())), money(amount))
    });
    Section { title: words.t("Payment"), rows: rows.chain(scheduled).collect() }
}

/// A mail's first sentence, and after it what the hotel has to do about the money, if anything.
pub(super) fn with_task(words: Words, text: &str, outlook: &Outlook) -> String {
    let task = if outlook.to_refund > Amount::ZERO {
        words.t("Please return the guest's money yourself, and record that in the portal.")
    } else if outlook.due > Amount::ZERO {
        words.t("Please collect what is due from the guest or write it off, and record that in the portal.")
    } else {
        return text.to_owned();
    };
    format!("{text} {task}")
}
