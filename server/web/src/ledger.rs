//! A booking's money in words, for its guest and its hotel alike: steps, causes and documents.
//!
//! **Invariant:** every amount is one that the booking's view or a use case has given.

use holdfast_api_types::booking::BookingView;
use holdfast_api_types::cause::Initiator;
use holdfast_api_types::cause::draft::{CauseDraft, StatedAmount};
use holdfast_api_types::payment::{PaymentStatus, PaymentStep, PaymentView};
use holdfast_api_types::principal::{Principal, Role};
use holdfast_api_types::receipt::{Kind, ReceiptView};
use holdfast_engine::booking::{AT_HOTEL, Settlement, Status};
use holdfast_engine::money::Amount;
use holdfast_marketplace::bookings::Visible;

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
pub fn entries(ctx: &PageContext, payment: &PaymentView) -> Vec<Entry> {
    let entry = |step: &PaymentStep| Entry {
        number: step.number,
        what: step_title(ctx, &payment.steps, step),
        amount: ctx.money(&step.amount),
        at: step.at.as_ref().map(|at| ctx.instant(at)),
        reason: step.reason.clone(),
    };
    payment.steps.iter().map(entry).collect()
}

fn step_title(ctx: &PageContext, steps: &[PaymentStep], step: &PaymentStep) -> String {
    let name = step_name(ctx, step.kind, step.by_hand);
    if let Some(wrong) = step.reverses.and_then(|number| steps.get(usize::from(number))) {
        return format!("{name}: {}", step_name(ctx, wrong.kind, wrong.by_hand));
    }
    let is_reversed = steps.iter().any(|it| it.reverses.map(usize::from) == Some(step.number));
    let result = match step.result {
        _ if is_reversed => ctx.t("reversed"),
        "done" => return name.to_owned(),
        "failed" => ctx.t("failed"),
        "lost" => ctx.t("lost"),
        "won" => ctx.t("won"),
        "closed" => ctx.t("closed"),
        _ => ctx.t("in progress"),
    };
    format!("{name} ({result})")
}

/// `kind` is as the API or the audit trail names it.
pub fn step_name(ctx: &PageContext, kind: &str, is_by_hand: bool) -> &'static str {
    match kind {
        "refund" if is_by_hand => ctx.t("Refunded by the hotel"),
        "refund" | "provider_refund" => ctx.t("Refund"),
        "dispute" => ctx.t("Dispute"),
        "inquiry" => ctx.t("Inquiry by the bank"),
        "goodwill" => ctx.t("Goodwill"),
        "write_off" => ctx.t("Written off"),
        "reversal" => ctx.t("Reversal"),
        _ if is_by_hand => ctx.t("Paid to the hotel"),
        _ => ctx.t("Payment"),
    }
}

/// The label of a payment's status. A deposit alone is not shown as paid.
pub fn payment_status(ctx: &PageContext, payment: &PaymentView) -> String {
    if payment.status == PaymentStatus::Captured && payment.owed_by_guest.amount > 0 {
        return ctx.t("Partly paid").to_owned();
    }
    if payment.method == AT_HOTEL
        && payment.status == PaymentStatus::NotRequired
        && payment.owed_by_guest.amount > 0
    {
        return ctx.t("To pay at the hotel").to_owned();
    }
    ctx.status("payment", payment.status)
}

/// For whom this user may cancel or change.
pub fn initiators(caller: &Principal) -> Vec<Initiator> {
    let marketplace = (caller.role == Role::Admin).then_some(Initiator::Marketplace);
    [Initiator::Guest, Initiator::Hotel].into_iter().chain(marketplace).collect()
}

pub fn initiator_name(ctx: &PageContext, initiator: Initiator) -> &'static str {
    match initiator {
        Initiator::Guest => ctx.t("The guest"),
        Initiator::Hotel => ctx.t("The hotel"),
        Initiator::Marketplace => ctx.t("The marketplace"),
    }
}

/// Sentences that say who cancelled or changed a booking, why, and what was waived.
pub fn cause(ctx: &PageContext, booking: &BookingView) -> Vec<String> {
    let ended = booking.cancellation.as_ref().or(booking.no_show.as_ref());
    let (initiator, reason, waived) = match (ended, &booking.change) {
        (Some(ended), _) => (ended.initiated_by, &ended.reason, &ended.waived),
        (None, Some(change)) => (Some(change.initiated_by), &change.reason, &change.waived),
        (None, None) => return Vec::new(),
    };
    let who = match (initiator, booking.cancellation.is_some()) {
        (Some(Initiator::Guest), true) => Some(ctx.t("Cancelled at the guest's request.")),
        (Some(Initiator::Hotel), true) => Some(ctx.t("Cancelled by the hotel.")),
        (Some(Initiator::Marketplace), true) => Some(ctx.t("Cancelled by the marketplace.")),
        (Some(Initiator::Hotel), false) => Some(ctx.t("Changed by the hotel.")),
        (Some(Initiator::Marketplace), false) => Some(ctx.t("Changed by the marketplace.")),
        _ => None,
    };
    let why = reason.as_ref().map(|reason| ctx.t("Reason: {0}").with(reason));
    let is_waived = initiator == Some(Initiator::Guest) && waived.amount > 0;
    let waived = is_waived.then(|| ctx.t("{0} of the fee was waived.").with(ctx.money(waived)));
    [who.map(str::to_owned), why, waived].into_iter().flatten().collect()
}

/// What a cancellation would cost now if `initiator` wanted it; `None` if it is cancelled already.
pub fn cancellation_costs(
    ctx: &PageContext,
    caller: &Principal,
    found: &Visible,
    initiator: Initiator,
) -> Result<Option<Settlement>, Problem> {
    let draft = CauseDraft { initiator: Some(initiator.into()), ..CauseDraft::default() };
    let after = ctx.state.on_behalf_of(caller).preview_cancellation(found, &draft)?;
    Ok(match after.map(|booking| booking.status) {
        Some(Status::Cancelled(costs)) => Some(costs),
        _ => None,
    })
}

/// The fee that a form's page has shown.
pub fn expected_fee(ctx: &PageContext, form: &Form) -> Result<StatedAmount, Problem> {
    let shown = form.number("expected_fee")?.ok_or_else(|| fee_changed(ctx))?;
    Ok(Amount(shown).into())
}

pub fn fee_changed(ctx: &PageContext) -> Problem {
    ctx.own_problem(ctx.t("The fee has changed. Check it, and confirm again."))
}

/// The kind and the number of a receipt or a credit note.
pub fn document_title(ctx: &PageContext, document: &ReceiptView) -> String {
    let title = match document.kind {
        Kind::Receipt => ctx.t("Receipt no. {0}"),
        Kind::CreditNote => ctx.t("Credit note no. {0}"),
    };
    title.with(document.number)
}
