//! The guest's part of a payment at Stripe: an authorisation with a token or on Stripe's Checkout
//! page, and its end if it makes no booking (ADR 0056).
//!
//! **Invariant:** the parameters of a request follow from its charge alone, so that a retry may use
//! the same idempotency key.

use holdfast_api_types::error::PaymentError;
use holdfast_api_types::language::Language;
use holdfast_api_types::payment::payee::PROMPTPAY;
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;
use serde_json::Value;

use super::api::{Api, path_of, text};
use super::refusal::{Cause, Refusal};
use super::{INTENT, money, unclear};
use crate::payments::limits::{STRIPE_NAME_CHARS_MAX, STRIPE_PAGE_S_OPEN, STRIPE_SUFFIX_CHARS_MAX};
use crate::payments::{Authorisation, Charge, Purpose, Unanswered, intent_text};

/// Records at Stripe that the guest has agreed to later charges.
const AGREED: &str = "metadata[holdfast_later_charges]";

type Form = Vec<(&'static str, String)>;

/// Without `by_card`, the guest pays by PromptPay on the page.
pub async fn begin(api: &Api, charge: &Charge, by_card: bool) -> Result<Authorisation, Unanswered> {
    let intent = intent_text(charge.intent);
    let mut form = vec![(INTENT, intent.clone())];
    let customer = match api.post("customers", &format!("{intent}_customer"), &form).await? {
        Ok(customer) => text(&customer, "id")?.to_owned(),
        Err(refusal) => return Ok(refused(&refusal, charge)),
    };
    form.push(("customer", customer.clone()));
    form.push(("payment_method_types[]", if by_card { "card" } else { PROMPTPAY }.to_owned()));
    form.extend((by_card && charge.return_url.is_some()).then(|| (AGREED, "agreed".to_owned())));
    let path = match &charge.return_url {
        Some(return_url) if charge.token.is_empty() => {
            on_checkout(charge, return_url, by_card, &mut form)
        }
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
    form.push(("description", description(charge)));
    form.extend(statement(charge).map(|name| ("statement_descriptor_suffix", name)));
    form.push(("capture_method", "manual".to_owned()));
    form.push(("setup_future_usage", "off_session".to_owned()));
    if charge.return_url.is_none() {
        form.push(("error_on_requires_action", "true".to_owned()));
    }
    "payment_intents"
}

/// Completes the form, and returns its path.
fn on_checkout(charge: &Charge, return_url: &str, by_card: bool, form: &mut Form) -> &'static str {
    let intent = intent_text(charge.intent);
    // An intent begins with the time at which it was made.
    let expires_s = (charge.intent >> 80) / 1_000 + u128::from(STRIPE_PAGE_S_OPEN);
    let reads_thai = charge.purpose.as_ref().is_some_and(|it| it.reads_thai);
    form.extend([
        ("success_url", return_url.to_owned()),
        ("cancel_url", return_url.to_owned()),
        // Some accounts have it on by default, and it makes Stripe the seller.
        ("managed_payments[enabled]", "false".to_owned()),
        ("expires_at", expires_s.to_string()),
        ("locale", if reads_thai { "th" } else { "auto" }.to_owned()),
    ]);
    if charge.amount == Amount::ZERO {
        form.push(("mode", "setup".to_owned()));
        // This page has no item to name the stay. The text is read as Markdown.
        form.push(("custom_text[submit][message]", description(charge).replace(['[', ']'], "")));
        form.push(("setup_intent_data[metadata][holdfast_intent]", intent));
        return "checkout/sessions";
    }
    form.extend([
        ("mode", "payment".to_owned()),
        ("line_items[0][quantity]", "1".to_owned()),
        ("line_items[0][price_data][currency]", charge.currency.code().to_lowercase()),
        ("line_items[0][price_data][unit_amount]", charge.amount.0.to_string()),
        ("line_items[0][price_data][product_data][name]", description(charge)),
        ("payment_intent_data[description]", description(charge)),
        ("payment_intent_data[metadata][holdfast_intent]", intent),
    ]);
    if by_card {
        form.push(("payment_intent_data[capture_method]", "manual".to_owned()));
        form.push(("payment_intent_data[setup_future_usage]", "off_session".to_owned()));
        let suffix = "payment_intent_data[statement_descriptor_suffix]";
        form.extend(statement(charge).map(|name| (suffix, name)));
    }
    "checkout/sessions"
}

/// The hotel, the dates and the booking's reference.
fn description(charge: &Charge) -> String {
    let reference = BookingId(charge.intent).reference();
    let Some(Purpose { hotel, stay, reads_thai }) = charge.purpose.as_deref() else {
        return reference;
    };
    let name = if *reads_thai { Language::Th } else { Language::En }.of(hotel);
    let name = String::from_iter(name.chars().take(STRIPE_NAME_CHARS_MAX));
    format!("{name}, {} – {} ({reference})", stay.check_in, stay.check_out)
}

/// The beginning of the hotel's English name. Stripe takes only Latin characters, and wants a letter.
fn statement(charge: &Charge) -> Option<String> {
    let name = &charge.purpose.as_ref()?.hotel.en;
    let plain = name.chars().filter(|it| it.is_ascii_alphanumeric() || *it == ' ');
    let plain = String::from_iter(plain.skip_while(|it| *it == ' ').take(STRIPE_SUFFIX_CHARS_MAX));
    plain.contains(|it: char| it.is_ascii_alphabetic()).then(|| plain.trim_end().to_owned())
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
        "succeeded" if object["payment_method_types"][0] == PROMPTPAY => {
            return_transfer(api, &object).await?;
        }
        // Only a booking captures.
        "succeeded" => return Ok(()),
        _ => _ = api.post(&format!("{path}/cancel"), "", &[]).await??,
    }
    delete_customer(api, &object).await
}

/// A transfer cannot be released. Stripe refunds a payment only once, so this needs no key.
async fn return_transfer(api: &Api, payment: &Value) -> Result<(), Unanswered> {
    let intent = text(&payment["metadata"], "holdfast_intent")?.to_owned();
    let form = [("payment_intent", text(payment, "id")?.to_owned()), (INTENT, intent)];
    match api.post("refunds", "", &form).await? {
        Err(refusal) if refusal.cause != Cause::State => Err(refusal.into()),
        _ => Ok(()),
    }
}

/// Deletes the customer of a payment, and with them their card.
pub async fn delete_customer(api: &Api, payment: &Value) -> Result<(), Unanswered> {
    match text(payment, "customer") {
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
