//! Webhooks from providers: a bank reports a transfer, and Stripe a payment, dispute or refund.
//!
//! **Invariant:** nothing of a body is read before its signature is checked, and a webhook is
//! acknowledged only when the log has its effect. A repetition changes nothing.

use holdfast_api_types::error::PaymentError;
use holdfast_api_types::payment::payee::PROMPTPAY;
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;
use serde::Deserialize;
use serde_json::Value;

use crate::payments::limits::TRANSACTION_ID_BYTES_MAX;
use crate::payments::settings::Settings;
pub use crate::payments::signature::Signed;
use crate::payments::stripe::{self, Movement, Stripe};
use crate::payments::transfer::Payment;
use crate::payments::{Answer, STEPS, provider_reports};
use crate::{App, Error, waits};

/// Takes the webhooks of one node.
pub struct Inbox {
    app: App,
    settings: Settings,
    stripe: Option<Stripe>,
}

/// What a bank, or an adapter for it, sends.
#[derive(Deserialize)]
struct Arrived {
    reference: String,
    transaction_id: String,
    amount: Money,
}

#[derive(Deserialize)]
struct Money {
    amount: i64,
    currency: String,
}

impl Inbox {
    pub fn new(app: App, settings: Settings) -> Self {
        Self { app, stripe: settings.stripe.clone().map(Stripe::new), settings }
    }

    pub async fn take(&self, provider: &str, request: Signed<'_>) -> Result<(), Error> {
        let Settings { mock, stripe: account, bank_secret, .. } = &self.settings;
        match (provider, account.as_ref().zip(self.stripe.as_ref()), bank_secret) {
            // It has no secret, so nothing is believed.
            ("mock", ..) if *mock => Ok(()),
            (stripe::METHOD, Some((account, stripe)), _) => {
                let is_genuine = request.is_of_stripe(&account.webhook_secret.0);
                let event: Value = self.read(is_genuine, request).await?;
                // The key cannot see the objects of the other mode.
                if event["livemode"] == !account.is_live {
                    return Ok(());
                }
                self.of_stripe(stripe, event).await
            }
            (PROMPTPAY, _, Some(secret)) => {
                self.of_bank(self.read(request.is_standard(&secret.0), request).await?).await
            }
            _ => Err(PaymentError::WebhookProviderUnknown.into()),
        }
    }

    /// Also catches up with the leader: what the webhook is about may be newer than this node.
    async fn read<'a, T: Deserialize<'a>>(
        &self,
        is_genuine: bool,
        request: Signed<'a>,
    ) -> Result<T, Error> {
        if !is_genuine {
            return Err(PaymentError::WebhookSignature.into());
        }
        self.app.catch_up().await?;
        serde_json::from_slice(request.body).map_err(|_| PaymentError::WebhookMalformed.into())
    }

    async fn of_bank(&self, arrived: Arrived) -> Result<(), Error> {
        let Arrived { reference, transaction_id, amount: Money { amount, currency } } = arrived;
        let is_id = (1..=TRANSACTION_ID_BYTES_MAX).contains(&transaction_id.len())
            && transaction_id.bytes().all(|byte| byte.is_ascii_graphic());
        if !is_id || amount <= 0 || currency != "THB" {
            return Err(PaymentError::WebhookMalformed.into());
        }
        let transaction = Some(transaction_id);
        let at_ms = self.app.now_ms();
        let payment = Payment { transaction, amount: Amount(amount), at_ms };
        self.app.receive(&reference.to_ascii_uppercase(), &payment, None).await?;
        Ok(())
    }

    async fn of_stripe(&self, stripe: &Stripe, event: Value) -> Result<(), Error> {
        let object = &event["data"]["object"];
        let has_failed = matches!(object["status"].as_str(), Some("failed" | "canceled"));
        let payment = object["payment_intent"].as_str();
        match (object["object"].as_str().unwrap_or_default(), stripe::origin(object), payment) {
            ("dispute", ..) => {
                let id = object["id"].as_str().ok_or(PaymentError::WebhookMalformed)?;
                self.record(Box::pin(stripe.dispute(id))).await
            }
            ("refund", Some((booking, Some(step))), _) if has_failed => {
                provider_reports::refund_failed(&self.app, booking, step).await
            }
            ("refund", Some((_, None)), _) if has_failed => {
                let compared =
                    waits::outside(Box::pin(stripe.compare_refund(&self.app, object))).await;
                Ok(compared.or(Err(PaymentError::WebhookUnanswered))?)
            }
            ("refund", None, Some(payment)) => {
                self.record(Box::pin(stripe.dashboard_refunds(payment))).await
            }
            ("charge", _, Some(payment)) if event["type"] == "charge.refunded" => {
                self.record(Box::pin(stripe.dashboard_refunds(payment))).await
            }
            ("checkout.session" | "payment_intent" | "setup_intent", Some((booking, None)), _) => {
                Box::pin(self.continue_checkout(booking)).await
            }
            _ => Ok(()),
        }
    }

    async fn record(&self, movements: Answer<'_, Vec<Movement>>) -> Result<(), Error> {
        let movements = waits::outside(STEPS.call(movements)).await;
        let movements = movements.or(Err(PaymentError::WebhookUnanswered))?;
        for Movement { booking, kind, report } in movements {
            provider_reports::reported(&self.app, booking, kind, &report).await?;
        }
        Ok(())
    }

    /// Makes the booking of a guest who has paid and not come back.
    async fn continue_checkout(&self, id: BookingId) -> Result<(), Error> {
        let checkout = self.app.checkout(id)?.filter(|_| self.app.reader().booking(id).is_none());
        let Some(checkout) = checkout else { return Ok(()) };
        match self.app.continue_checkout(&checkout).await {
            Err(Error::Payment(PaymentError::Unknown)) => {
                Err(PaymentError::WebhookUnanswered.into())
            }
            Ok(_) | Err(Error::Payment(_) | Error::Refused(_)) => Ok(()),
            Err(error) => Err(error),
        }
    }
}
