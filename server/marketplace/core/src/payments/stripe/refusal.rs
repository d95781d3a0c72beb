//! What Stripe's errors mean: whose fault they are, and whether the operator must hear of them.
//!
//! **Invariant:** only an error of the type `card_error` is a declined card. An error that is not
//! known here counts as a fault of the account.

use serde_json::Value;

use super::api::text;
use crate::payments::Unanswered;

/// The codes which say that a payment's state does not allow the request.
const STATE_CODES: [&str; 7] = [
    "capture_charge_authorization_expired",
    "charge_already_captured",
    "charge_already_refunded",
    "charge_expired_for_capture",
    "charge_not_refundable",
    "payment_intent_unexpected_state",
    "setup_intent_unexpected_state",
];

/// Why Stripe has refused a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Cause {
    /// The card was declined.
    Card,
    /// The account has no such card, or cannot use it any more.
    Token,
    /// Stripe does not take this amount, currency or return URL.
    Parameter,
    /// The payment is already captured, refunded or over.
    State,
    /// Nothing can be refunded until a dispute has ended.
    Disputed,
    /// The account is not set up for the request, or the object belongs to another account.
    Account,
    /// The secret key is wrong, or lacks a permission.
    Key,
}

/// A definite answer: nothing has moved.
#[derive(Debug)]
pub struct Refusal {
    pub cause: Cause,
    /// Stripe's status, type, code and parameter, and the request's id.
    pub why: String,
}

impl Cause {
    /// `None` if the error is not a definite refusal.
    pub fn of(status: u16, error: &Value) -> Option<Self> {
        let word = |name| text(error, name).unwrap_or_default();
        match (status, word("type")) {
            (401 | 403, _) => return Some(Self::Key),
            (400 | 402, "card_error") => return Some(Self::Card),
            (400 | 402 | 404, "invalid_request_error") => {}
            _ => return None,
        }
        Some(match (word("code"), word("param")) {
            (code, _) if STATE_CODES.contains(&code) => Self::State,
            ("charge_disputed" | "refund_disputed_payment", _) => Self::Disputed,
            ("amount_too_small" | "amount_too_large", _)
            | (_, "amount" | "currency" | "return_url" | "success_url" | "cancel_url") => {
                Self::Parameter
            }
            ("payment_method_unexpected_state", _) | (_, "payment_method" | "customer") => {
                Self::Token
            }
            _ => Self::Account,
        })
    }
}

impl Refusal {
    /// Tells the operator, unless the refusal is an ordinary end of a payment.
    pub fn report(&self) {
        let why = self.why.as_str();
        let cause = match self.cause {
            Cause::Card => return,
            Cause::Parameter | Cause::State | Cause::Disputed => {
                tracing::info!(why, "Stripe has refused a request");
                return;
            }
            Cause::Token => {
                tracing::warn!(
                    why,
                    "Stripe does not know a card: its guest has to pay in another way. If this \
                     goes on, check that clients use the account of payments.stripe.secret_key"
                );
                "token"
            }
            Cause::Account | Cause::Key => {
                tracing::error!(
                    why,
                    "Stripe refuses a request because of the account or its key: guests cannot \
                     pay by card, and charges and refunds wait. Check payments.stripe.secret_key \
                     and the log of requests in Stripe's dashboard"
                );
                "account"
            }
        };
        metrics::counter!("holdfast_payment_provider_errors_total", "cause" => cause).increment(1);
    }

    /// Whether the same request can succeed once the operator has acted, or a dispute has ended.
    pub fn is_temporary(&self) -> bool {
        matches!(self.cause, Cause::Account | Cause::Key | Cause::Disputed)
    }
}

impl From<Refusal> for Unanswered {
    fn from(refusal: Refusal) -> Self {
        match refusal.cause {
            Cause::Key => Self::Unreachable(refusal.why),
            Cause::Disputed => Self::Disputed(refusal.why),
            _ => Self::Unclear(refusal.why),
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_a_card_error_is_a_declined_card() {
        let invalid = "invalid_request_error";
        for (status, kind, code, param, cause) in [
            (402, "card_error", "card_declined", "", Some(Cause::Card)),
            (400, invalid, "resource_missing", "payment_method", Some(Cause::Token)),
            (404, invalid, "resource_missing", "intent", Some(Cause::Account)),
            (400, invalid, "testmode_charges_only", "", Some(Cause::Account)),
            (400, invalid, "account_invalid", "", Some(Cause::Account)),
            (400, invalid, "amount_too_small", "amount", Some(Cause::Parameter)),
            (400, invalid, "charge_already_refunded", "", Some(Cause::State)),
            (401, invalid, "api_key_expired", "", Some(Cause::Key)),
            (429, invalid, "lock_timeout", "", None),
            (400, "idempotency_error", "", "", None),
            (500, "api_error", "", "", None),
        ] {
            let error = json!({"type": kind, "code": code, "param": param});
            assert_eq!(Cause::of(status, &error), cause, "{error}");
        }
    }
}
