//! The money on a booking's page: its account, and what staff can record or correct.
//!
//! The use cases decide what is allowed; this only chooses which forms to show.

use holdfast_api_types::booking::BookingStatus;
use holdfast_api_types::payment::PaymentStatus;
use holdfast_api_types::payment::payee::{PROMPTPAY, STRIPE_PROMPTPAY};
use holdfast_api_types::receipt::ReceiptView;
use holdfast_engine::booking::AT_HOTEL;
use holdfast_engine::booking::ledger::{Kind, State};
use holdfast_engine::money::Amount;
use holdfast_marketplace::payments::corrections::{collectable, goodwill_max, is_reversible};

use super::Page;
use crate::ledger::{self, Entry};

/// A form with which the hotel gives up an amount.
pub(super) struct CorrectionForm {
    /// The end of its action's path.
    pub step: &'static str,
    pub label: &'static str,
    pub effect: &'static str,
    pub most: Amount,
}

impl Page<'_> {
    /// The parts of the total that are not zero.
    pub(super) fn price(&self) -> Vec<(&'static str, String)> {
        let ctx = self.ctx;
        let amounts = &self.view.quote.amounts;
        self.rows([
            (ctx.t("Room charge"), Amount(amounts.room.amount)),
            (ctx.t("Service charge"), Amount(amounts.service_charge.amount)),
            (ctx.t("VAT"), Amount(amounts.vat.amount)),
            (ctx.t("Provincial fee"), Amount(amounts.provincial_fee.amount)),
        ])
    }

    /// What the stay costs in the end, and the money that has moved.
    pub(super) fn account(&self) -> Vec<(&'static str, String)> {
        let ctx = self.ctx;
        let account = self.booking.account();
        let mut rows = if self.view.cancellation.is_some() || self.view.no_show.is_some() {
            vec![(ctx.t("Fee"), self.amount(account.price))]
        } else {
            let retained = self.booking.balance().retained;
            self.rows([(ctx.t("Fee for changes"), retained)])
        };
        rows.extend(self.rows([
            (ctx.t("Goodwill"), account.goodwill),
            (ctx.t("Written off"), account.written_off),
        ]));
        rows.push(self.method());
        rows.push((ctx.t("Received"), self.amount(account.received)));
        rows.extend(self.rows([
            (ctx.t("Refunded"), account.refunded),
            (ctx.t("Taken back by the bank"), account.charged_back),
        ]));
        rows
    }

    /// What is open, either way.
    pub(super) fn open_amounts(&self) -> Vec<(&'static str, String)> {
        let ctx = self.ctx;
        let by_hand = self.view.payment.to_refund.as_ref().map_or(0, |it| it.amount);
        let by_hand = (ctx.t("To refund by hand"), Amount(by_hand));
        if matches!(self.view.status, BookingStatus::AwaitingPayment | BookingStatus::Expired) {
            return self.rows([by_hand]);
        }
        let account = self.booking.account();
        let unpaid = self.booking.expected_account().owed_by_guest;
        let due = Amount(self.view.payment.due.as_ref().map_or(0, |it| it.amount));
        self.rows([
            (ctx.t("Payment in progress"), account.owed_by_guest.saturating_sub(unpaid)),
            (ctx.t("To collect now"), due),
            (ctx.t("Still to pay"), unpaid.saturating_sub(due)),
            (ctx.t("Refund in progress"), account.owed_to_guest.saturating_sub(by_hand.1)),
            by_hand,
        ])
    }

    /// Without the amounts that are not above zero.
    fn rows(
        &self,
        amounts: impl IntoIterator<Item = (&'static str, Amount)>,
    ) -> Vec<(&'static str, String)> {
        let amounts = amounts.into_iter().filter(|(_, amount)| *amount > Amount::ZERO);
        amounts.map(|(name, amount)| (name, self.amount(amount))).collect()
    }

    /// A card that only guarantees the stay has not paid.
    fn method(&self) -> (&'static str, String) {
        let ctx = self.ctx;
        let payment = &self.booking.payment;
        let has_paid = payment.entries().any(|(_, step)| {
            let is_by_method = step.kind == Kind::Capture || (step.kind.takes() && !step.by_hand);
            is_by_method && step.state == State::Done && step.amount > Amount::ZERO
        });
        let method = match payment.method.as_str() {
            PROMPTPAY | STRIPE_PROMPTPAY => ctx.t("PromptPay"),
            AT_HOTEL => ctx.t("At the hotel"),
            "mock" => ctx.t("Test card"),
            _ => ctx.t("Card"),
        };
        (if has_paid { ctx.t("Paid with") } else { ctx.t("Payment method") }, method.to_owned())
    }

    pub(super) fn document_title(&self, document: &ReceiptView) -> String {
        ledger::document_title(self.ctx, document)
    }

    fn collectable(&self) -> Amount {
        collectable(&self.booking).filter(|_| self.is_open).unwrap_or(Amount::ZERO)
    }

    pub(super) fn receivable(&self) -> Option<String> {
        let open = self.collectable();
        (open > Amount::ZERO).then(|| self.ctx.major(open.0, self.booking.terms.currency))
    }

    pub(super) fn refundable(&self) -> Option<String> {
        let open = self.view.payment.to_refund.as_ref()?;
        Some(self.ctx.major(open.amount, self.booking.terms.currency))
    }

    pub(super) fn awaits_transfer(&self) -> bool {
        self.view.status == BookingStatus::AwaitingPayment
            || self.view.payment.status == PaymentStatus::Expired
    }

    pub(super) fn corrections(&self) -> Vec<CorrectionForm> {
        let ctx = self.ctx;
        let goodwill = CorrectionForm {
            step: "goodwill",
            label: ctx.t("Refund as goodwill"),
            effect: ctx.t(
                "The price falls by this amount, and the guest gets it back. A card is refunded automatically; other money you send yourself.",
            ),
            most: goodwill_max(&self.booking),
        };
        let write_off = CorrectionForm {
            step: "write-off",
            label: ctx.t("Write off a debt"),
            effect: ctx.t("The guest no longer owes this amount, and no card is charged for it."),
            most: self.collectable(),
        };
        let all = [goodwill, write_off].into_iter();
        all.filter(|it| self.is_open && it.most > Amount::ZERO).collect()
    }

    /// The numbers and names of the steps that can be reversed.
    pub(super) fn reversible(&self) -> Vec<(usize, String)> {
        let entries = ledger::entries(self.ctx, &self.view.payment).into_iter();
        let entries = entries.filter(|it| self.is_open && is_reversible(&self.booking, it.number));
        let choice = |Entry { number, what, amount, at, .. }: Entry| {
            (number, format!("{what} · {amount} · {}", at.unwrap_or_default()))
        };
        entries.map(choice).collect()
    }
}
