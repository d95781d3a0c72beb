//! Payment providers, behind one small trait.
//!
//! It owns the bounded wait. It knows neither holds nor bookings: a payment intent, recorded in the
//! log before a provider is asked, is the only link. **Invariant:** asking a provider again about
//! the same intent never charges twice.

pub mod lapsed;
mod mock;

use futures_util::future::BoxFuture;
use holdfast_engine::money::{Amount, Currency};
use uuid::Uuid;

use crate::limits::PAYMENT_WAIT_MAX;

pub use mock::Mock;

/// A payment intent as text, for the API and for providers.
pub fn intent_text(intent: u128) -> String {
    format!("pay_{}", Uuid::from_u128(intent).simple())
}

/// A payment to authorise.
#[derive(Debug, Clone)]
pub struct Charge {
    /// Identifies the payment at the provider; the same on every attempt.
    pub intent: u128,
    /// Minor units.
    pub amount: Amount,
    pub currency: Currency,
    /// The provider's token for the guest's payment method.
    pub token: String,
}

/// A provider's definite answer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Authorisation {
    /// The money is reserved, with the provider's reference.
    Granted {
        reference: String,
    },
    Declined,
}

/// A payment provider.
pub trait PaymentProvider: Send + Sync {
    /// Its name in requests.
    fn method(&self) -> &'static str;

    /// Whether a token has the provider's format; checked before anything is recorded.
    fn knows(&self, token: &str) -> bool;

    /// Reserves the money. It may never return; dropping the future releases nothing.
    fn authorise<'a>(&'a self, charge: &'a Charge) -> BoxFuture<'a, Authorisation>;

    /// Releases the money of a failed intent. Repeating this, or an unknown intent, changes
    /// nothing.
    fn void(&self, intent: u128) -> BoxFuture<'_, ()>;
}

/// The providers of this deployment.
pub struct Payments {
    providers: Vec<Box<dyn PaymentProvider>>,
}

impl Payments {
    pub fn new(providers: Vec<Box<dyn PaymentProvider>>) -> Self {
        Self { providers }
    }

    /// The test provider, which moves no money.
    pub fn mock() -> Self {
        Self::new(vec![Box::new(Mock)])
    }

    pub fn provider(&self, method: &str) -> Option<&dyn PaymentProvider> {
        self.providers.iter().map(AsRef::as_ref).find(|provider| provider.method() == method)
    }

    /// Releases the money that any provider has reserved for an intent; waits for each as long as a
    /// guest's request would.
    pub async fn void(&self, intent: u128) {
        for provider in &self.providers {
            if tokio::time::timeout(PAYMENT_WAIT_MAX, provider.void(intent)).await.is_err() {
                tracing::warn!(
                    method = provider.method(),
                    "the payment provider did not confirm in time that a payment was voided: a \
                     guest's money may stay reserved. Check it with the provider"
                );
            }
        }
    }
}

impl dyn PaymentProvider + '_ {
    /// Asks the provider and waits as long as a guest's request may; `None` without an answer.
    pub async fn ask(&self, charge: &Charge) -> Option<Authorisation> {
        tokio::time::timeout(PAYMENT_WAIT_MAX, self.authorise(charge)).await.ok()
    }
}
