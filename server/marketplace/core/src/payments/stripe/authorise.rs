//! The guest's part of a payment at Stripe: an authorisation with a token or on Stripe's Checkout
//! page, and its end if it makes no booking (ADR 0056).
//!
//! **Invariant:** the parameters of a request follow from its charge alone, so that a retry may use
//! the same idempotency key.

use holdfast_api_types::error::PaymentError;
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;
use serde_json::Value;

use super::api::{Api, path_of, text};
use super::refusal::{Cause, Refusal};
use super::{INTENT, money, unclear};
use crate::payments::{Authorisation, Charge, Unanswered, intent_text};

/// Records at Stripe that the guest has agreed to later charges.
const AGREED: &str = "metadata[holdfast_later_charges]";

type Form = Vec<(&'static str, String)>;

pub async fn begin(api: &Api, charge: &Charge) -> Result<Authorisation, Unanswered> {
    let intent = intent_text(charge.intent);
    let mut form = vec![(INTENT, intent.clone())];
    let customer = match api.post("customers", &format!("{intent}_customer"), &form).await? {
        Ok(customer) => text(&customer, "id")?.to_owned(),
        Err(refusal) => return Ok(refused(&refusal, charge)),
    };
    form.push(("customer", customer.clone()));
    form.push(("payment_method_types[]", "card".to_owned()));
    form.extend(charge.return_url.as_ref().map(|_| (AGREED, "agreed".to_owned())));
    let path = match &charge.return_url {
        Some(return_url) if charge.token.is_empty() => on_checkout(charge, return_url, &mut form),
        _ => with_token(charge, &mut form),
    };
    let authorisation = match api.post(path, &intent, &form).await? {
        // Without a return URL, there is no way to show the guest a challenge.
        Ok(made) if made["status"] == "requires_action" && charge.return_url.is_none() => {
            Authorisation::Declined
        }
        Ok(made) => state_of(&made)?,
        Err(refusal) => refused(&refusal, charge),
    };
    if matches!(authorisation, Authorisation::Declined | Authorisation::Refused(_)) {
        // The answer stands even if the customer stays: it has no card.
        let _ = api.delete(&format!("customers/{customer}")).await;
    }
    Ok(authorisation)
}

/// Completes the form, and returns its path.
fn with_token(charge: &Charge, form: &mut Form) -> &'static str {
    form.push(("payment_method", charge.token.clone()));
    form.push(("confirm", "true".to_owned()));
    form.extend(charge.return_url.clone().map(|url| ("return_url", url)));
    if charge.amount == Amount::ZERO {
        form.push(("usage", "off_session".to_owned()));
        return "setup_intents";
    }
    form.extend(money(charge.amount, charge.currency));
    form.push(("capture_method", "manual".to_owned()));
    form.push(("setup_future_usage", "off_session".to_owned()));
    if charge.return_url.is_none() {
        form.push(("error_on_requires_action", "true".to_owned()));
    }
    "payment_intents"
}

/// Completes the form, and returns its path.
fn on_checkout(charge: &Charge, return_url: &str, form: &mut Form) -> &'static str {
    let intent = intent_text(charge.intent);
    form.push(("success_url", return_url.to_owned()));
    form.push(("cancel_url", return_url.to_owned()));
    if charge.amount == Amount::ZERO {
        form.push(("mode", "setup".to_owned()));
        form.push(("setup_intent_data[metadata][holdfast_intent]", intent));
    } else {
        let name = format!("Booking {}", BookingId(charge.intent).reference());
        form.extend([
            ("mode", "payment".to_owned()),
            ("line_items[0][quantity]", "1".to_owned()),
            ("line_items[0][price_data][currency]", charge.currency.code().to_lowercase()),
            ("line_items[0][price_data][unit_amount]", charge.amount.0.to_string()),
            ("line_items[0][price_data][product_data][name]", name),
            ("payment_intent_data[capture_method]", "manual".to_owned()),
            ("payment_intent_data[setup_future_usage]", "off_session".to_owned()),
            ("payment_intent_data[metadata][holdfast_intent]", intent),
        ]);
    }
    "checkout/sessions"
}

fn refused(refusal: &Refusal, charge: &Charge) -> Authorisation {
    let error = match refusal.cause {
        Cause::Card => return Authorisation::Declined,
        Cause::Token if !charge.token.is_empty() => {
            PaymentError::TokenUnknown { method: super::METHOD.to_owned() }
        }
        Cause::Parameter => PaymentError::MethodNotTaken,
        _ => PaymentError::Unavailable,
    };
    Authorisation::Refused(error)
}

/// What a Checkout Session that is not complete, a PaymentIntent or a SetupIntent says.
fn state_of(object: &Value) -> Result<Authorisation, Unanswered> {
    let reference = text(object, "id")?.to_owned();
    let url = match text(object, "status")? {
        "requires_capture" | "succeeded" => return Ok(Authorisation::Granted { reference }),
        "requires_payment_method" | "canceled" | "expired" => return Ok(Authorisation::Declined),
        "open" => &object["url"],
        "requires_action" => &object["next_action"]["redirect_to_url"]["url"],
        status => return Err(unclear(status)),
    };
    let url = url.as_str().filter(|url| url.starts_with("https://"));
    let url = url.ok_or_else(|| Unanswered::Unclear("it has no URL".to_owned()))?;
    Ok(Authorisation::RequiresAction { reference, url: url.to_owned() })
}

/// The object with this id; for a Checkout Session that is complete, the intent that it has made.
async fn read(api: &Api, id: &str) -> Result<Value, Unanswered> {
    let object = api.get(&path_of(id), &[]).await?;
    if object["status"] != "complete" {
        return Ok(object);
    }
    let intent = text(&object, "payment_intent").or_else(|_| text(&object, "setup_intent"))?;
    api.get(&path_of(intent), &[]).await
}

pub async fn resume(api: &Api, id: &str) -> Result<Authorisation, Unanswered> {
    state_of(&read(api, id).await?)
}

/// Closes the page or releases the money, and deletes the customer with their card.
pub async fn cancel(api: &Api, id: &str) -> Result<(), Unanswered> {
    let object = read(api, id).await?;
    let path = path_of(text(&object, "id")?);
    match text(&object, "status")? {
        "open" => _ = api.post(&format!("{path}/expire"), "", &[]).await??,
        "canceled" | "expired" | "requires_payment_method" => {}
        "succeeded" if object["object"] == "setup_intent" => {}
        // Only a booking captures.
        "succeeded" => return Ok(()),
        _ => _ = api.post(&format!("{path}/cancel"), "", &[]).await??,
    }
    match text(&object, "customer") {
        Ok(customer) => api.delete(&format!("customers/{customer}")).await,
        Err(_) => Ok(()),
    }
}

/// Cancels by our own reference. The search is the only way from it to a PaymentIntent, and it lags.
pub async fn void(api: &Api, intent: u128) -> Result<bool, Unanswered> {
    let intent = intent_text(intent);
    let query = [("query", format!("metadata['holdfast_intent']:'{intent}'"))];
    let found = api.get("payment_intents/search", &query).await?;
    let found = found["data"].as_array().map_or(&[][..], Vec::as_slice);
    for payment in found {
        cancel(api, text(payment, "id")?).await?;
    }
    Ok(!found.is_empty())
}
