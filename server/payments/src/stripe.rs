//! Stripe as a provider: one customer per booking, PaymentIntents with manual capture, refunds.
//!
//! Every object has our intent and step as metadata. Stripe forgets an idempotency key after a day
//! and repeats even a 500 until then, so what became of an order is looked up by that metadata.
//! **Invariant:** only an answer that says so makes an order failed.

mod api;

use holdfast_app::payment::{
    Answer, Authorisation, Charge, Moved, Order, PaymentProvider, Unanswered, intent_text,
    read_intent,
};
use holdfast_engine::booking::ledger::State;
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::{Amount, Currency, iso4217};
use serde_json::Value;

pub use self::api::Account;
use self::api::{Api, Posted, text};

/// Its name in requests.
pub const METHOD: &str = "stripe";
const INTENT: &str = "metadata[holdfast_intent]";
const STEP: &str = "metadata[holdfast_step]";
/// Stripe counts them in other units than ISO 4217 does.
const OTHER_UNITS: [&str; 3] = ["ISK", "MGA", "UGX"];

pub struct Stripe(Api);

/// A dispute as Stripe has it now.
#[derive(Debug)]
pub struct Dispute {
    pub booking: BookingId,
    pub amount: Amount,
    pub state: State,
}

impl Stripe {
    pub fn new(account: Account) -> Self {
        Self(Api::new(account))
    }

    async fn reserve(&self, charge: &Charge) -> Result<Authorisation, Unanswered> {
        let intent = intent_text(charge.intent);
        let form = [(INTENT, intent.clone())];
        let customer =
            self.0.post("customers", &format!("{intent}_customer"), &form).await?.made()?;
        let mut form = vec![
            (INTENT, intent.clone()),
            ("customer", text(&customer, "id")?.to_owned()),
            ("payment_method", charge.token.clone()),
            ("payment_method_types[]", "card".to_owned()),
            ("confirm", "true".to_owned()),
        ];
        let (path, granted) = if charge.amount == Amount::ZERO {
            form.push(("usage", "off_session".to_owned()));
            ("setup_intents", "succeeded")
        } else {
            form.extend(money(charge.amount, charge.currency));
            form.push(("capture_method", "manual".to_owned()));
            form.push(("setup_future_usage", "off_session".to_owned()));
            // There is no way to show the guest a challenge.
            form.push(("error_on_requires_action", "true".to_owned()));
            ("payment_intents", "requires_capture")
        };
        let Posted::Made(made) = self.0.post(path, &intent, &form).await? else {
            return Ok(Authorisation::Declined);
        };
        match text(&made, "status")? {
            status if status == granted => {
                Ok(Authorisation::Granted { reference: text(&made, "id")?.to_owned() })
            }
            "requires_action" | "requires_payment_method" | "canceled" => {
                Ok(Authorisation::Declined)
            }
            status => Err(unclear(status)),
        }
    }

    /// The search is the only way from our reference to a PaymentIntent, and it lags.
    async fn release(&self, intent: u128) -> Result<bool, Unanswered> {
        let intent = intent_text(intent);
        let query = [("query", format!("metadata['holdfast_intent']:'{intent}'"))];
        let found = self.0.get("payment_intents/search", &query).await?;
        let found = found["data"].as_array().map_or(&[][..], Vec::as_slice);
        for payment in found {
            let path = format!("payment_intents/{}", text(payment, "id")?);
            match text(&self.0.get(&path, &[]).await?, "status")? {
                "canceled" | "requires_payment_method" => {}
                _ => _ = self.0.post(&format!("{path}/cancel"), "", &[]).await?.made()?,
            }
        }
        Ok(!found.is_empty())
    }

    /// A PaymentIntent can be captured only once, and says itself whether it was. So this needs no
    /// key, under which a failure would be repeated for a day.
    async fn take(&self, order: Order<'_>) -> Result<Moved, Unanswered> {
        let path = format!("payment_intents/{}", order.reference);
        let payment = match self.0.post(&format!("{path}/capture"), "", &[]).await? {
            Posted::Made(payment) => payment,
            Posted::Refused(_) => self.0.get(&path, &[]).await?,
        };
        Ok(match of_payment(&payment)? {
            Moved::Done { amount, .. } => Moved::Done { reference: String::new(), amount },
            other => other,
        })
    }

    async fn take_more(&self, order: Order<'_>) -> Result<Moved, Unanswered> {
        let first = self.authorisation(order).await?;
        let (Ok(customer), Ok(method)) = (text(&first, "customer"), text(&first, "payment_method"))
        else {
            // Somebody has deleted them.
            return Ok(Moved::Failed);
        };
        let mut form = vec![
            ("customer", customer.to_owned()),
            ("payment_method", method.to_owned()),
            ("payment_method_types[]", "card".to_owned()),
            ("confirm", "true".to_owned()),
            ("off_session", "true".to_owned()),
        ];
        form.extend(money(order.amount, order.currency));
        self.order("payment_intents", order, form)
            .await?
            .map_or(Ok(Moved::Failed), |it| of_payment(&it))
    }

    async fn give_back(&self, order: Order<'_>) -> Result<Moved, Unanswered> {
        let form = vec![
            ("payment_intent", order.reference.to_owned()),
            ("amount", order.amount.0.to_string()),
        ];
        self.order("refunds", order, form).await?.map_or(Ok(Moved::Failed), |it| of_refund(&it))
    }

    /// `None` if it is refused.
    async fn order(
        &self,
        path: &str,
        order: Order<'_>,
        mut form: Vec<(&str, String)>,
    ) -> Result<Option<Value>, Unanswered> {
        let intent = intent_text(order.intent);
        let key = format!("{intent}_{}", order.step);
        form.extend([(INTENT, intent), (STEP, order.step.to_string())]);
        Ok(self.0.post(path, &key, &form).await?.made().ok())
    }

    async fn look_up(
        &self,
        order: Order<'_>,
        is_refund: bool,
    ) -> Result<Option<Moved>, Unanswered> {
        let is_ours = |it: &Value| origin(it) == Some((BookingId(order.intent), Some(order.step)));
        if is_refund {
            let all = self.0.list("refunds", ("payment_intent", order.reference)).await?;
            return all.iter().find(|it| is_ours(it)).map(of_refund).transpose();
        }
        let first = self.authorisation(order).await?;
        let Ok(customer) = text(&first, "customer") else { return Ok(None) };
        let all = self.0.list("payment_intents", ("customer", customer)).await?;
        all.iter().find(|it| is_ours(it)).map(of_payment).transpose()
    }

    async fn authorisation(&self, order: Order<'_>) -> Result<Value, Unanswered> {
        let is_setup = order.reference.starts_with("seti_");
        let kind = if is_setup { "setup_intents" } else { "payment_intents" };
        self.0.get(&format!("{kind}/{}", order.reference), &[]).await
    }

    /// Read anew, because webhooks come in any order. `None` if it is not about a payment of ours.
    pub async fn dispute(&self, id: &str) -> Result<Option<Dispute>, Unanswered> {
        let dispute = self.0.get(&format!("disputes/{id}"), &[]).await?;
        let Ok(payment) = text(&dispute, "payment_intent") else { return Ok(None) };
        let payment = self.0.get(&format!("payment_intents/{payment}"), &[]).await?;
        let state = match text(&dispute, "status")? {
            "won" | "warning_closed" | "prevented" => State::Failed,
            "lost" => State::Done,
            _ => State::Pending,
        };
        let amount = amount(&dispute, "amount")?;
        Ok(origin(&payment).map(|(booking, _)| Dispute { booking, amount, state }))
    }
}

/// The booking and the step that an object was made for; `None` if it is not ours.
pub fn origin(object: &Value) -> Option<(BookingId, Option<usize>)> {
    let value = |name| object["metadata"][name].as_str();
    let step = value("holdfast_step").and_then(|step| step.parse().ok());
    Some((BookingId(read_intent(value("holdfast_intent")?)?), step))
}

fn money(amount: Amount, currency: Currency) -> [(&'static str, String); 2] {
    [("amount", amount.0.to_string()), ("currency", currency.code().to_lowercase())]
}

fn amount(object: &Value, name: &str) -> Result<Amount, Unanswered> {
    let amount = object[name].as_i64().filter(|amount| *amount >= 0);
    amount.map(Amount).ok_or_else(|| Unanswered::Unclear(format!("it has no {name}")))
}

fn of_payment(payment: &Value) -> Result<Moved, Unanswered> {
    match text(payment, "status")? {
        "succeeded" => done(payment, "amount_received"),
        "canceled" | "requires_payment_method" | "requires_action" => Ok(Moved::Failed),
        status => Err(unclear(status)),
    }
}

/// One that is pending counts as done; a webhook says if it fails later.
fn of_refund(refund: &Value) -> Result<Moved, Unanswered> {
    match text(refund, "status")? {
        "succeeded" | "pending" => done(refund, "amount"),
        "failed" | "canceled" => Ok(Moved::Failed),
        status => Err(unclear(status)),
    }
}

fn done(object: &Value, name: &str) -> Result<Moved, Unanswered> {
    Ok(Moved::Done { reference: text(object, "id")?.to_owned(), amount: amount(object, name)? })
}

fn unclear(status: &str) -> Unanswered {
    Unanswered::Unclear(format!("its status is {status}"))
}

impl PaymentProvider for Stripe {
    fn method(&self) -> &'static str {
        METHOD
    }

    fn knows(&self, token: &str) -> bool {
        token.strip_prefix("pm_").is_some_and(api::is_id)
    }

    /// With three decimals, Stripe takes only multiples of ten.
    fn takes(&self, currency: Currency) -> bool {
        matches!(iso4217::exponent(currency), Some(0 | 2))
            && !OTHER_UNITS.contains(&currency.code())
    }

    fn authorise<'a>(&'a self, charge: &'a Charge) -> Answer<'a, Authorisation> {
        Box::pin(self.reserve(charge))
    }

    fn void(&self, intent: u128) -> Answer<'_, bool> {
        Box::pin(self.release(intent))
    }

    fn capture<'a>(&'a self, order: Order<'a>) -> Answer<'a, Moved> {
        Box::pin(self.take(order))
    }

    fn charge<'a>(&'a self, order: Order<'a>) -> Answer<'a, Moved> {
        Box::pin(self.take_more(order))
    }

    fn refund<'a>(&'a self, order: Order<'a>) -> Answer<'a, Moved> {
        Box::pin(self.give_back(order))
    }

    fn status<'a>(&'a self, order: Order<'a>, is_refund: bool) -> Answer<'a, Option<Moved>> {
        Box::pin(self.look_up(order, is_refund))
    }
}
