//! Stripe as a provider: one customer per booking, PaymentIntents with manual capture, refunds.
//!
//! Every object has our intent and step as metadata. Stripe forgets an idempotency key after a day
//! and repeats even a 500 until then, so what became of an order is looked up by that metadata.
//! **Invariant:** only an answer that says so makes an order failed.

mod api;
mod authorise;
mod comparison;
mod pace;
mod refusal;
pub mod trial;
mod upkeep;

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use holdfast_api_types::payment::payee::STRIPE_PROMPTPAY;
use holdfast_engine::booking::ledger::{Kind, State};
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::{Amount, Currency, iso4217};
use serde_json::Value;

pub use self::api::Account;
use self::api::{Api, lacks, path_of, text};
use crate::payments::limits::STRIPE_WAIT_MAX;
use crate::payments::{
    Answer, Authorisation, Charge, Moved, Order, PaymentProvider, Reported, Unanswered,
    intent_text, read_intent,
};

/// Its name in requests.
pub const METHOD: &str = "stripe";
pub const METHODS: [&str; 2] = [METHOD, STRIPE_PROMPTPAY];
const INTENT: &str = "metadata[holdfast_intent]";
const STEP: &str = "metadata[holdfast_step]";
/// Stripe counts them in other units than ISO 4217 does.
const OTHER_UNITS: [&str; 3] = ["ISK", "MGA", "UGX"];

/// Clones share their connections and their pace.
#[derive(Clone)]
pub struct Stripe {
    method: &'static str,
    background: Api,
    guests: Api,
    /// The id of a live key's account, once Stripe has been asked.
    account_id: Arc<OnceLock<Option<String>>>,
}

/// What has happened to a booking's money at Stripe without an order of ours.
#[derive(Debug)]
pub struct Movement {
    pub booking: BookingId,
    pub kind: Kind,
    pub report: Reported,
}

impl Stripe {
    pub fn new(account: Account) -> Self {
        let background = Api::new(account);
        let guests = background.for_guests();
        Self { method: METHOD, guests, background, account_id: Arc::default() }
    }

    /// `method` is one of [`METHODS`].
    pub fn for_method(&self, method: &'static str) -> Self {
        Self { method, ..self.clone() }
    }

    /// A PaymentIntent can be captured only once, and says itself whether it was. So this needs no
    /// key, under which a failure would be repeated for a day.
    async fn capture_payment(&self, order: Order<'_>) -> Result<Moved, Unanswered> {
        let path = format!("payment_intents/{}", order.reference);
        let posted = match self.keeps_card() {
            true => Some(self.background.post(&format!("{path}/capture"), "", &[]).await?),
            // A transfer has moved its money by itself.
            false => None,
        };
        let payment = match posted {
            Some(Ok(payment)) => payment,
            Some(Err(refusal)) if refusal.is_temporary() => return Err(refusal.into()),
            _ => self.background.get(&path, &[]).await?,
        };
        Ok(match of_payment(&payment)? {
            Moved::Done { amount, .. } => Moved::Done { reference: String::new(), amount },
            other => other,
        })
    }

    async fn charge_card(&self, order: Order<'_>) -> Result<Moved, Unanswered> {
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

    async fn refund_payment(&self, order: Order<'_>) -> Result<Moved, Unanswered> {
        let form = vec![
            ("payment_intent", order.reference.to_owned()),
            ("amount", order.amount.0.to_string()),
        ];
        self.order("refunds", order, form).await?.map_or(Ok(Moved::Failed), |it| of_refund(&it))
    }

    /// `None` if it is refused for good. A fault of the account or a dispute leaves the order open.
    async fn order(
        &self,
        path: &str,
        order: Order<'_>,
        mut form: Vec<(&str, String)>,
    ) -> Result<Option<Value>, Unanswered> {
        let intent = intent_text(order.intent);
        let mut key = format!("{intent}_{}", order.step);
        key.extend(order.history.map(|first| format!("_{first}")));
        form.extend([(INTENT, intent), (STEP, order.step.to_string())]);
        match self.background.post(path, &key, &form).await? {
            Err(refusal) if refusal.is_temporary() => Err(refusal.into()),
            posted => Ok(posted.ok()),
        }
    }

    async fn look_up(
        &self,
        order: Order<'_>,
        is_refund: bool,
    ) -> Result<Option<Moved>, Unanswered> {
        let is_ours = |it: &Value| origin(it) == Some((BookingId(order.intent), Some(order.step)));
        if is_refund {
            let all = self.background.list("refunds", "payment_intent", order.reference).await?;
            return all.iter().find(|it| is_ours(it)).map(of_refund).transpose();
        }
        let first = self.authorisation(order).await?;
        let Ok(customer) = text(&first, "customer") else { return Ok(None) };
        let all = self.background.list("payment_intents", "customer", customer).await?;
        all.iter().find(|it| is_ours(it)).map(of_payment).transpose()
    }

    /// The refunds count as the provider's own, so that the guest does not owe them again.
    async fn list_ordered(&self, order: Order<'_>) -> Result<Vec<(Kind, Reported)>, Unanswered> {
        let is_ordered = |it: &&Value| matches!(origin(it), Some((booking, Some(_))) if booking.0 == order.intent);
        let first = self.authorisation(order).await?;
        let mut payments = match text(&first, "customer") {
            Ok(customer) => self.background.list("payment_intents", "customer", customer).await?,
            Err(_) => vec![first],
        };
        payments.retain(|it| it["status"] == "succeeded" && it.get("amount_received").is_some());
        let mut all = Vec::new();
        for charge in payments.iter().filter(is_ordered).filter(|it| it["id"] != order.reference) {
            let id = text(charge, "id")?.to_owned();
            all.push((
                Kind::Charge,
                Reported {
                    reference: id.clone(),
                    payment: id,
                    amount: amount(charge, "amount_received")?,
                    state: State::Done,
                },
            ));
        }
        for payment in &payments {
            let refunds =
                self.background.list("refunds", "payment_intent", text(payment, "id")?).await?;
            for refund in refunds.iter().filter(is_ordered) {
                if of_refund(refund)? != Moved::Failed {
                    all.push((Kind::ProviderRefund, reported(refund, State::Done)?));
                }
            }
        }
        Ok(all)
    }

    async fn authorisation(&self, order: Order<'_>) -> Result<Value, Unanswered> {
        self.background.get(&path_of(order.reference), &[]).await
    }

    /// Read anew, because webhooks come in any order. Empty if it is not about a payment of ours.
    pub async fn dispute(&self, id: &str) -> Result<Vec<Movement>, Unanswered> {
        let dispute = self.background.get(&format!("disputes/{id}"), &[]).await?;
        let Ok(payment) = text(&dispute, "payment_intent") else { return Ok(Vec::new()) };
        let Some((booking, _)) = origin(&self.background.get(&path_of(payment), &[]).await?) else {
            return Ok(Vec::new());
        };
        let (kind, state) = match text(&dispute, "status")? {
            "warning_needs_response" | "warning_under_review" => (Kind::Inquiry, State::Pending),
            "warning_closed" => (Kind::Inquiry, State::Failed),
            "won" | "prevented" => (Kind::Dispute, State::Failed),
            "lost" => (Kind::Dispute, State::Done),
            _ => (Kind::Dispute, State::Pending),
        };
        Ok(vec![Movement { booking, kind, report: reported(&dispute, state)? }])
    }

    /// The refunds of a PaymentIntent that we have not ordered, oldest first. Empty if the payment
    /// is not ours.
    pub async fn dashboard_refunds(&self, id: &str) -> Result<Vec<Movement>, Unanswered> {
        let payment = self.background.get(&path_of(id), &[]).await?;
        // Before the version of March 2025, releasing money that was only reserved made a refund too.
        let Some((booking, _)) = origin(&payment).filter(|_| payment["status"] == "succeeded")
        else {
            return Ok(Vec::new());
        };
        let released = amount(&payment, "amount")?.0 - amount(&payment, "amount_received")?.0;
        let mut refunds = self.background.list("refunds", "payment_intent", id).await?;
        refunds.pop_if(|oldest| oldest["amount"] == released);
        let mut movements = Vec::new();
        for refund in refunds.iter().rev().filter(|refund| origin(refund).is_none()) {
            let report = reported(refund, refund_state(refund)?)?;
            movements.push(Movement { booking, kind: Kind::ProviderRefund, report });
        }
        Ok(movements)
    }
}

fn reported(object: &Value, state: State) -> Result<Reported, Unanswered> {
    Ok(Reported {
        reference: text(object, "id")?.to_owned(),
        payment: text(object, "payment_intent")?.to_owned(),
        amount: amount(object, "amount")?,
        state,
    })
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
    object[name].as_i64().filter(|amount| *amount >= 0).map(Amount).ok_or_else(|| lacks(name))
}

fn of_payment(payment: &Value) -> Result<Moved, Unanswered> {
    match text(payment, "status")? {
        "succeeded" => done(payment, "amount_received"),
        "canceled" | "requires_payment_method" | "requires_action" => Ok(Moved::Failed),
        status => Err(unclear(status)),
    }
}

fn refund_state(refund: &Value) -> Result<State, Unanswered> {
    match text(refund, "status")? {
        "succeeded" => Ok(State::Done),
        "pending" | "requires_action" => Ok(State::Pending),
        "failed" | "canceled" => Ok(State::Failed),
        status => Err(unclear(status)),
    }
}

/// A refund is pending while the account lacks the money, so its step stays pending too.
fn of_refund(refund: &Value) -> Result<Moved, Unanswered> {
    match refund_state(refund)? {
        State::Done => done(refund, "amount"),
        State::Failed => Ok(Moved::Failed),
        State::Pending => Err(unclear("pending")),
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
        self.method
    }

    fn knows(&self, token: &str) -> bool {
        self.keeps_card() && token.strip_prefix("pm_").is_some_and(api::is_id)
    }

    /// With three decimals, Stripe takes only multiples of ten.
    fn takes(&self, currency: Currency) -> bool {
        currency == Currency::THB
            || self.keeps_card()
                && matches!(iso4217::exponent(currency), Some(0 | 2))
                && !OTHER_UNITS.contains(&currency.code())
    }

    fn keeps_card(&self) -> bool {
        self.method == METHOD
    }

    fn has_page(&self) -> bool {
        true
    }

    fn wait_max(&self) -> Duration {
        STRIPE_WAIT_MAX
    }

    fn authorise<'a>(&'a self, charge: &'a Charge) -> Answer<'a, Authorisation> {
        Box::pin(authorise::begin(&self.guests, charge, self.keeps_card()))
    }

    fn resume<'a>(&'a self, reference: &'a str) -> Answer<'a, Authorisation> {
        Box::pin(authorise::resume(&self.guests, reference))
    }

    fn cancel<'a>(&'a self, reference: &'a str) -> Answer<'a, ()> {
        Box::pin(authorise::cancel(&self.guests, reference))
    }

    fn void(&self, intent: u128) -> Answer<'_, bool> {
        Box::pin(authorise::void(&self.background, intent))
    }

    fn capture<'a>(&'a self, order: Order<'a>) -> Answer<'a, Moved> {
        Box::pin(self.capture_payment(order))
    }

    fn charge<'a>(&'a self, order: Order<'a>) -> Answer<'a, Moved> {
        Box::pin(self.charge_card(order))
    }

    fn refund<'a>(&'a self, order: Order<'a>) -> Answer<'a, Moved> {
        Box::pin(self.refund_payment(order))
    }

    fn status<'a>(&'a self, order: Order<'a>, is_refund: bool) -> Answer<'a, Option<Moved>> {
        Box::pin(self.look_up(order, is_refund))
    }

    fn sees<'a>(&'a self, reference: &'a str) -> Answer<'a, bool> {
        Box::pin(async move { Ok(self.background.find(&path_of(reference)).await?.is_some()) })
    }

    fn ordered<'a>(&'a self, first: Order<'a>) -> Answer<'a, Vec<(Kind, Reported)>> {
        Box::pin(self.list_ordered(first))
    }

    fn own_refunds<'a>(&'a self, order: Order<'a>) -> Answer<'a, Vec<Reported>> {
        Box::pin(async move {
            let refunds = self.dashboard_refunds(order.reference).await;
            refunds.map(|all| all.into_iter().map(|refund| refund.report).collect())
        })
    }
}
