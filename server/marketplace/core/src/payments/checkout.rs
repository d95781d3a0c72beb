//! Card payments that wait for the guest, who is on the provider's page or answers a challenge of
//! their bank (ADR 0056).
//!
//! The guest's return, a retry of the request and the provider's webhook all continue such a payment
//! in the same way. **Invariant:** a payment is cancelled at the provider only after the log has
//! decided that it makes no booking.

use holdfast_api_types::error::{Error, PaymentError};
use holdfast_engine::booking::{Payment, Sealed};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::command::{Confirm, DeclinePayment};
use holdfast_engine::hold::Status;
use holdfast_engine::ids::{BookingId, HoldId};
use holdfast_engine::{Command, Feature, Idempotency, Principal, Verb};

use super::{Authorisation, STEPS, intent_text};
use crate::app::{App, Applied, OnBehalfOf, unexpected};
use crate::bookings::purchase::is_for_now;
use crate::registry::{Row, Table};
use crate::waits;

/// Stored by the id that its booking will have.
#[derive(Debug, Clone, Encode, Decode)]
pub struct Checkout {
    pub hold: HoldId,
    pub principal: Principal,
    /// The request that began it. The outcome is stored as the answer to that request.
    pub request: Idempotency,
    pub guest: Sealed,
    /// As the booking will have it, but with the provider's reference of what the guest has to do.
    pub payment: Payment,
    pub kept_until_ms: LogTimeMs,
}

impl Row for Checkout {
    type Id = BookingId;
    const TABLE: Table = Table::Checkouts;

    fn expires_ms(&self) -> Option<LogTimeMs> {
        Some(self.kept_until_ms)
    }
}

impl App {
    /// Whether a payment may wait for the guest: every member of the cluster must know how to end it.
    pub fn has_checkouts(&self) -> bool {
        self.reader().has(Feature::HostedCheckout)
    }

    pub fn checkout(&self, id: BookingId) -> Result<Option<Checkout>, Error> {
        self.row(id)
    }

    /// Asks the provider what the guest has done, and makes the booking or frees the hold. While the
    /// guest has not finished, the error is [`PaymentError::RequiresAction`].
    pub async fn continue_checkout(&self, checkout: &Checkout) -> Result<Applied, Error> {
        let payment = &checkout.payment;
        let provider = self.payments().provider(&payment.method).ok_or(PaymentError::Unknown)?;
        let answer = Box::pin(provider.wait_for(provider.resume(&payment.provider_reference)));
        let verb = match waits::outside(answer).await.ok_or(PaymentError::Unknown)? {
            Authorisation::Granted { reference } => Verb::Confirm(Confirm {
                hold: checkout.hold,
                booking: BookingId(payment.intent),
                principal: checkout.principal,
                intent: Some(payment.intent),
                guest: checkout.guest.clone(),
                // The state has had it since the wait began.
                guest_key: None,
                payment: Payment { provider_reference: reference, ..payment.clone() },
                expected_total: None,
                revive: false,
            }),
            Authorisation::RequiresAction { url, .. } => {
                return Err(PaymentError::RequiresAction { url }.into());
            }
            Authorisation::Declined | Authorisation::Refused(_) => decline(checkout),
        };
        // The key of an abandoned payment may belong to a later one by now.
        let command = if self.awaits_checkout(checkout) {
            Command::keyed(checkout.request, verb)
        } else {
            Command::plain(verb)
        };
        match self.submit(command, None).await {
            Err(error) if is_for_now(&error) => Err(PaymentError::Unknown.into()),
            Err(error) if error.refused().is_some() => {
                let is_booked = self.reader().booking(BookingId(payment.intent)).is_some();
                let is_settled = is_booked || self.cancel_checkout(checkout).await;
                Err(if is_settled { error } else { PaymentError::Unknown.into() })
            }
            outcome => outcome,
        }
    }

    fn awaits_checkout(&self, checkout: &Checkout) -> bool {
        let status = self.reader().hold(checkout.hold).map(|hold| hold.status_at(self.now_ms()));
        matches!(status, Some(Status::Confirming(it)) if it.intent == checkout.payment.intent)
    }

    /// Ends a payment without a booking at the provider. Returns whether that has succeeded.
    pub(super) async fn cancel_checkout(&self, checkout: &Checkout) -> bool {
        let payment = &checkout.payment;
        let Some(provider) = self.payments().provider(&payment.method) else { return false };
        let cancel = Box::pin(STEPS.call(provider.cancel(&payment.provider_reference)));
        let Err(error) = waits::outside(cancel).await else { return true };
        tracing::warn!(
            %error, method = provider.method(), intent = intent_text(payment.intent),
            "a card payment without a booking was not cancelled: a guest's money may stay \
             reserved. Check the provider if this goes on"
        );
        false
    }
}

impl OnBehalfOf<'_> {
    /// Stops waiting for the guest: the hold goes on as before, and can be paid in another way. If
    /// the payment has just made its booking, nothing changes.
    pub async fn abandon_checkout(self, checkout: &Checkout) -> Result<(), Error> {
        self.visible_hold(Some(checkout.hold))?;
        match self.app.submit(Command::plain(decline(checkout)), None).await {
            Err(error) if error.refused().is_none() || is_for_now(&error) => return Err(error),
            // The outcome is always a refusal.
            Err(_) => {}
            Ok(applied) => return Err(unexpected(&applied.made)),
        }
        let id = BookingId(checkout.payment.intent);
        // Otherwise the row stays, so that the provider's webhook can cancel a late payment.
        if self.app.reader().booking(id).is_none() && self.app.cancel_checkout(checkout).await {
            self.app.remove_row::<Checkout>(id).await?;
        }
        Ok(())
    }
}

fn decline(checkout: &Checkout) -> Verb {
    Verb::DeclinePayment(DeclinePayment {
        hold: checkout.hold,
        principal: checkout.principal,
        intent: checkout.payment.intent,
    })
}
