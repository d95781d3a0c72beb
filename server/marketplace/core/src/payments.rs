//! Payments: the port to providers, and what is decided about a booking's money (docs/guides/payments.md).
//!
//! This file owns the port and its bounded waits. **Invariant:** every call names an intent that is
//! in the log already, and asking a provider again about the same intent never moves money twice.

pub mod by_hand;
mod captures;
pub mod checkout;
pub mod claims;
pub mod corrections;
pub(crate) mod failures;
mod holdings;
pub mod hotel_settings;
pub mod lapsed;
pub mod late_steps;
pub mod limits;
mod mock;
pub mod outlook;
pub mod plan;
pub mod promptpay;
pub mod provider_reports;
pub mod provider_webhooks;
mod refunds;
pub mod settings;
mod settle;
mod signature;
mod stripe;
mod stuck;
pub mod transfer;
pub mod view;
pub mod worker;

use std::time::Duration;

use futures_util::future::BoxFuture;
use holdfast_api_types::error::PaymentError;
use holdfast_api_types::payment::payee::PROMPTPAY;
use holdfast_engine::booking::ledger::{Kind, State};
use holdfast_engine::catalogue::Text;
use holdfast_engine::money::{Amount, Currency};
use holdfast_engine::stay::Stay;
use uuid::Uuid;

pub use self::mock::Mock;
use self::promptpay::PromptPay;
use self::stripe::Stripe;
use crate::limits::{PAYMENT_STEP_WAIT_MAX, PAYMENT_WAIT_MAX};
use crate::outbound::{Service, TimedOut};

/// Calls for which a guest waits.
pub const AUTHORISATIONS: Service = Service { name: "authorisation", timeout: PAYMENT_WAIT_MAX };
/// All other calls.
pub const STEPS: Service = Service { name: "payment", timeout: PAYMENT_STEP_WAIT_MAX };

/// A payment intent as text, for the API and for providers.
pub fn intent_text(intent: u128) -> String {
    format!("pay_{}", Uuid::from_u128(intent).simple())
}

/// Reads what [`intent_text`] wrote.
pub fn read_intent(text: &str) -> Option<u128> {
    Some(Uuid::try_parse(text.strip_prefix("pay_")?).ok()?.as_u128())
}

/// A payment to authorise.
#[derive(Debug, Clone)]
pub struct Charge {
    /// Identifies the payment at the provider; the same on every attempt. Its booking gets the same
    /// bits as its id.
    pub intent: u128,
    /// Minor units. With 0, the provider only checks the means of payment and keeps it.
    pub amount: Amount,
    pub currency: Currency,
    /// The provider's token for the guest's payment method; empty if the guest is to enter it on
    /// the provider's page.
    pub token: String,
    /// Where the provider sends the guest back to. Without it, the guest cannot be asked anything.
    pub return_url: Option<String>,
    /// Only for a provider that has a page.
    pub purpose: Option<Box<Purpose>>,
}

/// What a guest reads about a payment at the provider, and on the card's statement.
#[derive(Debug, Clone)]
pub struct Purpose {
    pub hotel: Text,
    pub stay: Stay,
    pub reads_thai: bool,
}

/// A provider's definite answer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Authorisation {
    /// The money is reserved, with the provider's reference.
    Granted { reference: String },
    /// The guest has to open this URL. Then [`PaymentProvider::resume`] takes the reference.
    RequiresAction { reference: String, url: String },
    /// The card's bank has said no.
    Declined,
    /// Nothing is reserved, for a reason other than the card.
    Refused(PaymentError),
}

/// A capture, charge or refund.
#[derive(Debug, Clone, Copy)]
pub struct Order<'a> {
    pub intent: u128,
    /// The number of the step in the booking's ledger. With the intent it is our own reference of a
    /// charge or refund.
    pub step: usize,
    /// The first index of this history, if a restore has given up steps that may have had the same numbers.
    pub history: Option<u64>,
    /// The provider's reference of the authorisation or, for a refund, of the payment it returns.
    pub reference: &'a str,
    /// Minor units, above 0.
    pub amount: Amount,
    pub currency: Currency,
}

/// How an order has ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Moved {
    /// `amount` is at most what was ordered.
    Done { reference: String, amount: Amount },
    /// The whole amount was taken, and the guest's bank already disputes it under this reference.
    Disputed { dispute: String },
    /// No money has moved, and none will for this order.
    Failed,
}

/// A dispute, or a refund that was made at the provider, as the provider has it now.
#[derive(Debug, Clone)]
pub struct Reported {
    /// The provider's id of the dispute or refund.
    pub reference: String,
    /// The provider's reference of the payment that it is about.
    pub payment: String,
    pub amount: Amount,
    pub state: State,
}

/// Why there is no definite answer. The call may have had its effect.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Unanswered {
    /// Other calls would fail too.
    #[error("the provider cannot be used: {0}")]
    Unreachable(String),
    #[error("the provider's answer is not definite: {0}")]
    Unclear(String),
    /// It is definite only once the dispute is lost.
    #[error("the provider refunds nothing of a disputed payment: {0}")]
    Disputed(String),
}

impl From<TimedOut> for Unanswered {
    fn from(error: TimedOut) -> Self {
        Self::Unreachable(error.to_string())
    }
}

/// It may never complete; dropping it undoes nothing.
pub type Answer<'a, T> = BoxFuture<'a, Result<T, Unanswered>>;

/// A payment provider.
pub trait PaymentProvider: Send + Sync {
    /// Its name in requests.
    fn method(&self) -> &'static str;

    /// Whether a token has the provider's format; checked before anything is recorded.
    fn knows(&self, token: &str) -> bool;

    fn takes(&self, _currency: Currency) -> bool {
        true
    }

    /// Whether it keeps the means of payment, which can then guarantee a stay without a deposit.
    fn keeps_card(&self) -> bool {
        true
    }

    /// Whether it has a page of its own on which a guest can enter a card.
    fn has_page(&self) -> bool {
        false
    }

    /// How long a guest's request waits for it.
    fn wait_max(&self) -> Duration {
        PAYMENT_WAIT_MAX
    }

    /// Reserves the money, and keeps the means of payment for later charges.
    fn authorise<'a>(&'a self, charge: &'a Charge) -> Answer<'a, Authorisation>;

    /// What has become of an authorisation that required an action of the guest.
    fn resume<'a>(&'a self, _reference: &'a str) -> Answer<'a, Authorisation> {
        Box::pin(std::future::ready(Ok(Authorisation::Declined)))
    }

    /// Ends such an authorisation, whatever the guest has done, and releases its money.
    fn cancel<'a>(&'a self, _reference: &'a str) -> Answer<'a, ()> {
        Box::pin(std::future::ready(Ok(())))
    }

    /// Releases the money of an intent that has no booking. Returns `false` if an authorisation may
    /// still show up; then it is called again later.
    fn void(&self, intent: u128) -> Answer<'_, bool>;

    /// Takes the reserved money.
    fn capture<'a>(&'a self, order: Order<'a>) -> Answer<'a, Moved>;

    /// Takes more from the same means of payment, without the guest.
    fn charge<'a>(&'a self, order: Order<'a>) -> Answer<'a, Moved>;

    fn refund<'a>(&'a self, order: Order<'a>) -> Answer<'a, Moved>;

    /// What became of a charge or refund, by our own reference; `None` if it never arrived. Asked
    /// before an order is repeated, because providers forget idempotency keys.
    fn status<'a>(&'a self, _order: Order<'a>, _is_refund: bool) -> Answer<'a, Option<Moved>> {
        Box::pin(std::future::ready(Ok(None)))
    }

    /// Whether our key can see this payment. That of another account or mode cannot.
    fn sees<'a>(&'a self, _reference: &'a str) -> Answer<'a, bool> {
        Box::pin(std::future::ready(Ok(true)))
    }

    /// All charges and refunds that it has made on our orders for a booking, the charges first.
    fn ordered<'a>(&'a self, _first: Order<'a>) -> Answer<'a, Vec<(Kind, Reported)>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }

    /// The refunds of `order.reference` that were made at the provider and not by us.
    fn own_refunds<'a>(&'a self, _order: Order<'a>) -> Answer<'a, Vec<Reported>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
}

/// The ways to pay in this deployment.
pub struct Payments {
    providers: Vec<Box<dyn PaymentProvider>>,
    promptpay: Option<PromptPay>,
    /// For the work that is not about one payment.
    stripe: Option<Stripe>,
}

impl Payments {
    pub fn new(providers: Vec<Box<dyn PaymentProvider>>) -> Self {
        Self { providers, promptpay: None, stripe: None }
    }

    /// The test provider, which moves no money.
    pub fn mock() -> Self {
        Self::new(vec![Box::new(Mock::default())])
    }

    #[must_use]
    pub fn with_promptpay(self, promptpay: Option<PromptPay>) -> Self {
        Self { promptpay, ..self }
    }

    pub fn provider(&self, method: &str) -> Option<&dyn PaymentProvider> {
        self.providers.iter().map(AsRef::as_ref).find(|provider| provider.method() == method)
    }

    /// Whether some provider can guarantee a stay in this currency by card.
    pub fn takes_cards(&self, currency: Currency) -> bool {
        self.providers.iter().any(|provider| provider.keeps_card() && provider.takes(currency))
    }

    pub fn promptpay(&self) -> Option<&PromptPay> {
        self.promptpay.as_ref()
    }

    /// The names of all methods.
    pub fn methods(&self) -> Vec<&'static str> {
        let providers = self.providers.iter().map(|provider| provider.method());
        providers.chain(self.promptpay.as_ref().map(|_| PROMPTPAY)).collect()
    }

    /// Releases the money that any provider has reserved for an intent. Returns whether all are
    /// sure that nothing is left.
    pub async fn void(&self, intent: u128) -> bool {
        let mut is_settled = true;
        for provider in &self.providers {
            is_settled &= STEPS.call(provider.void(intent)).await.unwrap_or_else(|error| {
                tracing::warn!(
                    %error, method = provider.method(), intent = intent_text(intent),
                    "a payment without a booking was not voided, which is tried again for an hour: \
                     a guest's money may stay reserved. Check the provider if this goes on"
                );
                false
            });
        }
        is_settled
    }
}

impl dyn PaymentProvider + '_ {
    /// Waits for its answer as long as a guest's request may; `None` without one.
    pub async fn wait_for(&self, answer: Answer<'_, Authorisation>) -> Option<Authorisation> {
        let service = Service { timeout: self.wait_max(), ..AUTHORISATIONS };
        let answer = service.call(answer).await;
        let warn = |error: &Unanswered| {
            tracing::warn!(
                %error, method = self.method(),
                "an authorisation got no answer: the guest was told to retry. Check the provider \
                 and [payments] if this goes on"
            );
        };
        answer.inspect_err(warn).ok()
    }
}
