//! A booking's money in words, for its guest and its hotel alike: steps, causes and documents.
//!
//! **Invariant:** every amount is one that the booking's view or a use case has given.

use holdfast_app::bookings::Visible;
use holdfast_app::bookings::cause::{CauseDraft, Stated};
use holdfast_app::principal::Principal;
use holdfast_contract::booking::BookingView;
use holdfast_contract::cause::Initiator;
use holdfast_contract::payment::{PaymentStatus, PaymentStep, PaymentView};
use holdfast_contract::receipt::{Kind, ReceiptView};
use holdfast_engine::booking::{Settlement, Status};
use holdfast_engine::money::Amount;

use crate::prelude::*;

/// One step of a ledger.
pub struct Entry {
    pub number: usize,
    pub what: String,
    pub amount: String,
    /// When it ended.
    pub at: Option<String>,
    pub reason: Option<String>,
}

/// Oldest first.
pub fn entries(v: &Visit, payment: &PaymentView) -> Vec<Entry> {
    let entry = |step: &PaymentStep| Entry {
        number: step.number,
        what: step_title(v, &payment.steps, step),
        amount: v.money(&step.amount),
        at: step.at.as_ref().map(|at| v.instant(at)),
        reason: step.reason.clone(),
    };
    payment.steps.iter().map(entry).collect()
}

fn step_title(v: &Visit, steps: &[PaymentStep], step: &PaymentStep) -> String {
    let name = step_name(v, step.kind, step.by_hand);
    if let Some(wrong) = step.reverses.and_then(|number| steps.get(usize::from(number))) {
        return format!("{name}: {}", step_name(v, wrong.kind, wrong.by_hand));
    }
    let is_reversed = steps.iter().any(|it| it.reverses.map(usize::from) == Some(step.number));
    let result = match step.result {
        _ if is_reversed => v.t("reversed"),
        "done" => return name.to_owned(),
        "failed" => v.t("failed"),
        "lost" => v.t("lost"),
        "won" => v.t("won"),
        "closed" => v.t("closed"),
        _ => v.t("in progress"),
    };
    format!("{name} ({result})")
}

/// `kind` is as the API or the audit trail names it.
pub fn step_name(v: &Visit, kind: &str, is_by_hand: bool) -> &'static str {
    match kind {
        "refund" if is_by_hand => v.t("Refunded by the hotel"),
        "refund" | "provider_refund" => v.t("Refund"),
        "dispute" => v.t("Dispute"),
        "inquiry" => v.t("Inquiry by the bank"),
        "goodwill" => v.t("Goodwill"),
        "write_off" => v.t("Written off"),
        "reversal" => v.t("Reversal"),
        _ if is_by_hand => v.t("Paid to the hotel"),
        _ => v.t("Payment"),
    }
}

/// The label of a payment's status. A deposit alone is not shown as paid.
pub fn payment_status(v: &Visit, payment: &PaymentView) -> String {
    if payment.status == PaymentStatus::Captured && payment.owed_by_guest.amount > 0 {
        return v.t("Partly paid").to_owned();
    }
    v.status("payment", payment.status)
}

pub fn initiator_name(v: &Visit, initiator: Initiator) -> &'static str {
    match initiator {
        Initiator::Guest => v.t("The guest"),
        Initiator::Hotel => v.t("The hotel"),
        Initiator::Marketplace => v.t("The marketplace"),
    }
}

/// Sentences that say who cancelled or changed a booking, why, and what was waived.
pub fn cause(v: &Visit, booking: &BookingView) -> Vec<String> {
    let ended = booking.cancellation.as_ref().or(booking.no_show.as_ref());
    let (initiator, reason, waived) = match (ended, &booking.change) {
        (Some(ended), _) => (ended.initiated_by, &ended.reason, &ended.waived),
        (None, Some(change)) => (Some(change.initiated_by), &change.reason, &change.waived),
        (None, None) => return Vec::new(),
    };
    let who = match (initiator, booking.cancellation.is_some()) {
        (Some(Initiator::Guest), true) => Some(v.t("Cancelled at the guest's request.")),
        (Some(Initiator::Hotel), true) => Some(v.t("Cancelled by the hotel.")),
        (Some(Initiator::Marketplace), true) => Some(v.t("Cancelled by the marketplace.")),
        (Some(Initiator::Hotel), false) => Some(v.t("Changed by the hotel.")),
        (Some(Initiator::Marketplace), false) => Some(v.t("Changed by the marketplace.")),
        _ => None,
    };
    let why = reason.as_ref().map(|reason| v.t("Reason: {0}").with(reason));
    let is_waived = initiator == Some(Initiator::Guest) && waived.amount > 0;
    let waived = is_waived.then(|| v.t("{0} of the fee was waived.").with(v.money(waived)));
    [who.map(str::to_owned), why, waived].into_iter().flatten().collect()
}

/// What a cancellation would cost now if `initiator` wanted it; `None` if it is cancelled already.
pub fn cancellation_costs(
    v: &Visit,
    caller: &Principal,
    found: &Visible,
    initiator: Initiator,
) -> Result<Option<Settlement>, Problem> {
    let draft = CauseDraft { initiator: Some(initiator.into()), ..CauseDraft::default() };
    let after = v.state.on_behalf_of(caller).preview_cancellation(found, &draft)?;
    Ok(match after.map(|booking| booking.status) {
        Some(Status::Cancelled(costs)) => Some(costs),
        _ => None,
    })
}

/// The fee that a form's page has shown.
pub fn expected_fee(v: &Visit, form: &Form) -> Result<Stated, Problem> {
    let shown = form.number("expected_fee")?.ok_or_else(|| fee_changed(v))?;
    Ok(Amount(shown).into())
}

pub fn fee_changed(v: &Visit) -> Problem {
    v.own_problem(v.t("The fee has changed. Check it, and confirm again."))
}

/// The kind and the number of a receipt or a credit note.
pub fn document_title(v: &Visit, document: &ReceiptView) -> String {
    let title = match document.kind {
        Kind::Receipt => v.t("Receipt no. {0}"),
        Kind::CreditNote => v.t("Credit note no. {0}"),
    };
    title.with(document.number)
}
