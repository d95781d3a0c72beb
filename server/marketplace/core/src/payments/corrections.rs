//! What staff enter to put a booking's books right: goodwill, write-offs and reversals.
//!
//! **Invariant:** no step is ever edited, and no correction makes a card pay more than its guest has
//! agreed to.

use holdfast_api_types::cause::draft::StatedAmount;
use holdfast_api_types::error::{Error, PaymentError};
use holdfast_api_types::payment::PaymentStatus;
use holdfast_engine::Feature;
use holdfast_engine::Idempotency;
use holdfast_engine::booking::Booking;
use holdfast_engine::booking::ledger::{Kind, State, Step};
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;

use super::by_hand::at_most;
use super::plan::{self, in_hand};
use crate::app::{Done, OnBehalfOf};
use crate::limits::REFUND_STEPS_MAX;

/// A step that staff enter, and that moves no money by itself.
#[derive(Debug, Clone, Copy)]
pub enum Correction<'a> {
    /// Lowers the price by a part of what the guest has paid. That part is then refunded like any
    /// other overpayment.
    Goodwill(&'a StatedAmount),
    /// Gives up a part of what the guest owes.
    WriteOff(&'a StatedAmount),
    /// Takes back the step with this number, if [`is_reversible`].
    Reversal(usize),
}

/// The most that staff can refund as goodwill: what the guest has paid and would not get back.
pub fn goodwill_max(booking: &Booking) -> Amount {
    let account = booking.expected_account();
    account.kept().saturating_sub(account.owed_to_guest)
}

/// The most that staff can record as received or write off; `None` while a provider is being asked.
pub fn collectable(booking: &Booking) -> Option<Amount> {
    let is_busy =
        matches!(plan::status(booking), PaymentStatus::Authorised | PaymentStatus::Pending);
    (!is_busy).then(|| booking.expected_account().owed_by_guest)
}

/// Whether a person has entered this step, and nothing has been paid out because of it since.
/// Otherwise a hotel could make a card pay back what the guest has rightly received.
pub fn is_reversible(booking: &Booking, number: usize) -> bool {
    let payment = &booking.payment;
    let Some(step) = payment.reversible(number) else { return false };
    let is_paid_out = || payment.entries().any(|(at, later)| at > number && later.kind.refunds());
    match step.kind {
        Kind::Goodwill => !is_paid_out(),
        // A bank has reported this transfer.
        Kind::Capture if !payment.provider_reference.is_empty() => false,
        kind if kind.takes() => !is_paid_out() || step.amount <= in_hand(payment),
        _ => true,
    }
}

impl OnBehalfOf<'_> {
    /// For those who manage the booking's hotel.
    pub async fn correct(
        self,
        id: BookingId,
        correction: Correction<'_>,
        reason: Option<&str>,
        key: Idempotency,
    ) -> Result<Done<()>, Error> {
        self.managed(id).await?;
        self.app.require(Feature::FullLedger)?;
        let step = |booking: &Booking| {
            // The last places of a ledger are for what the provider reports.
            if booking.payment.steps().len() >= REFUND_STEPS_MAX {
                return Err(self.app.booking_conflict());
            }
            let currency = booking.terms.currency;
            let (kind, amount, of) = match correction {
                Correction::Goodwill(amount) => {
                    (Kind::Goodwill, at_most(amount, goodwill_max(booking), currency)?, None)
                }
                Correction::WriteOff(amount) => {
                    let most = collectable(booking).ok_or_else(|| self.app.booking_conflict())?;
                    (Kind::WriteOff, at_most(amount, most, currency)?, None)
                }
                Correction::Reversal(number) => {
                    let reversed = booking.payment.steps().get(number);
                    let reversed = reversed.filter(|_| is_reversible(booking, number));
                    let amount = reversed.ok_or(PaymentError::NotReversible)?.amount;
                    (Kind::Reversal, amount, u8::try_from(number).ok())
                }
            };
            let reference = reason.unwrap_or_default().to_owned();
            Ok(Step { of, reference, ..Step::new(kind, State::Done, amount) })
        };
        self.add_step(id, key, step).await
    }
}
