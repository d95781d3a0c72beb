//! Turns a hold into a booking: record the payment intent, ask the provider, confirm the booking.
//!
//! The intent is in the log before the provider is asked. If this request fails at any point, a
//! retry with its key continues the same payment. **Invariant:** no booking without an authorised
//! payment unless its hotel says so, and no payment that its hold does not name.

mod batch;
mod by_checkout;
mod by_transfer;
mod declines;
pub mod methods;
mod of_stay;

use std::sync::Arc;

use holdfast_api_types::booking::draft::{BookingDraft, PaymentMeans};
use holdfast_api_types::error::refused::{Price, Quote, Refused};
use holdfast_api_types::error::{Error, KeyError, PaymentError};
use holdfast_api_types::payment::Acceptance;
use holdfast_api_types::payment::payee::PROMPTPAY;
use holdfast_engine::booking::ledger::Ledger;
use holdfast_engine::booking::{AT_HOTEL, Booking, Payment};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::command::{BeginPayment, Confirm, DeclinePayment};
use holdfast_engine::hold::{Confirming, Hold, Status, Terms};
use holdfast_engine::ids::{BookingId, HoldId};
use holdfast_engine::money::Amount;
use holdfast_engine::{Code, Command, Feature, Idempotency, Outcome, Verb};

pub use self::batch::purchase_all;
use crate::app::{Applied, Done, OnBehalfOf, unexpected};
use crate::holds::expected_in;
use crate::idempotency::Begun;
use crate::payments::promptpay::PromptPay;
use crate::payments::transfer::Transfer;
use crate::payments::{AUTHORISATIONS, Authorisation, Charge, PaymentProvider, Purpose};
use crate::permissions::Access;
use crate::waits;

/// The lower half of a digest.
const HALF: u128 = u64::MAX as u128;

/// Identifies a request in the hold that it pays for: half by its key, half by its content, so that
/// the same key with another body differs from another key.
fn name(request: Idempotency) -> u128 {
    (request.key & !HALF) | request.fingerprint >> 64
}

/// Compares the payment that a hold waits for with a request to book it.
#[derive(Debug, PartialEq, Eq)]
enum Payer {
    Same,
    /// The same key with another body.
    KeyReused,
    Other,
}

/// Compares a request with the `name` in a hold. The same request before and after an upgrade
/// counts as equal, as with stored answers ([`Idempotency::repeats`]).
fn compare(request: Idempotency, named: u128) -> Payer {
    let half = Idempotency { key: request.key, fingerprint: request.fingerprint & !HALF };
    if named & !HALF != request.key & !HALF {
        Payer::Other
    } else if half.repeats(named << 64) {
        Payer::Same
    } else {
        Payer::KeyReused
    }
}

/// A request to book.
pub struct Purchase<'a> {
    pub by: OnBehalfOf<'a>,
    pub draft: &'a BookingDraft,
    pub idempotency: Idempotency,
}

/// The result of a request to book.
#[derive(Debug)]
pub enum PurchaseOutcome {
    Booked(Arc<Booking>),
    /// The rooms wait for the guest to pay this code.
    Awaited(Box<Transfer>),
}

#[derive(Clone, Copy)]
enum Method<'a> {
    Provider(&'a dyn PaymentProvider),
    Transfer(&'a PromptPay),
    AtHotel,
}

/// The log's answer to the start of a payment.
enum Started {
    /// The hold waits for this intent.
    Waiting { intent: u128, terms: Arc<Terms> },
    /// The request has already finished elsewhere.
    Ended(Applied),
}

impl Purchase<'_> {
    /// Pays for the hold and confirms it; a stay is held first. A refusal because of the price has
    /// the new one.
    pub async fn run(&self) -> Result<Done<PurchaseOutcome>, Error> {
        if self.draft.stay.is_some() {
            // A batch holds the rooms and begins the payment in one round.
            let mut results = Box::pin(purchase_all(std::slice::from_ref(self))).await;
            return results.pop().unwrap_or(Err(Error::Internal));
        }
        let answer = self.pay_and_confirm(self.draft.hold).await;
        if let Err(error) = &answer {
            Box::pin(self.count_decline(error)).await;
        }
        self.conclude(answer)
    }

    /// Converts the answer of the log.
    fn conclude(&self, answer: Result<Applied, Error>) -> Result<Done<PurchaseOutcome>, Error> {
        let applied = answer.map_err(|error| self.with_price(error))?;
        if let Outcome::Booked(booking) = &applied.made {
            return Ok(applied.with(PurchaseOutcome::Booked(Arc::clone(booking))));
        }
        let awaited = applied.answer::<BookingId>()?;
        let (transfer, _) = self.by.visible_transfer(awaited.made)?;
        Ok(awaited.with(PurchaseOutcome::Awaited(transfer.into())))
    }

    async fn pay_and_confirm(&self, hold: Option<HoldId>) -> Result<Applied, Error> {
        let method = self.method()?;
        let _claim = match self.by.begin(self.idempotency)? {
            Begun::Stored(applied) => return Ok(applied),
            Begun::First(claim) => claim,
        };
        if self.draft.stay.is_none() && self.has_key_of_stay() {
            return Err(KeyError::Reused.into());
        }
        let (hold, hotel) = self.by.visible_hold(hold)?;
        let name = self.name_in_hold(&hold)?;
        let expected_total = expected_in(self.draft.expected_total.as_ref(), hold.terms.currency)?;
        match method {
            Method::Provider(provider)
                if methods::acceptance(provider, &hold.terms) == Acceptance::Accepted =>
            {
                // A payment that has begun must be able to end.
                if !matches!(hold.status_at(self.by.app.now_ms()), Status::Confirming(_)) {
                    self.check_declines()?;
                }
            }
            Method::Provider(_) => return Err(PaymentError::MethodNotTaken.into()),
            Method::Transfer(_) => self.check_transfer(&hotel, &hold.terms)?,
            Method::AtHotel => self.check_at_hotel(&hotel, &hold.terms)?,
        }
        let (intent, terms) = match self.start(hold.terms.id, name, expected_total).await? {
            Started::Ended(applied) => return Ok(applied),
            Started::Waiting { intent, terms } => (intent, terms),
        };
        let payment = self.payment(intent, &terms);
        let amount = payment.amount;
        match method {
            // A free stay needs no transfer.
            Method::Provider(provider) if amount == Amount::ZERO && !provider.keeps_card() => {
                self.confirm(terms.id, payment).await
            }
            Method::Provider(provider) => self.pay_by(provider, &hotel, &terms, payment).await,
            Method::AtHotel => {
                self.confirm(terms.id, Payment { amount: Amount::ZERO, ..payment }).await
            }
            // A code without an amount would let the payer type any.
            Method::Transfer(_) if amount == Amount::ZERO => self.confirm(terms.id, payment).await,
            Method::Transfer(promptpay) => {
                Box::pin(self.await_transfer(promptpay, &hotel, terms, payment)).await
            }
        }
    }

    /// The payment of the deposit, before a provider has answered.
    fn payment(&self, intent: u128, terms: &Terms) -> Payment {
        Payment {
            intent,
            method: self.draft.payment.method.clone(),
            provider_reference: String::new(),
            amount: terms.deposit_due(),
            ledger: None,
        }
    }

    /// What the provider is asked for. Gives the payment a ledger if a balance is charged later.
    fn charge(
        &self,
        provider: &dyn PaymentProvider,
        hotel: &Hotel,
        terms: &Terms,
        payment: &mut Payment,
    ) -> Result<Charge, Error> {
        let amount = payment.amount;
        let days = self.by.app.balance_days(hotel, terms)?.filter(|_| provider.keeps_card());
        payment.ledger = days.map(|days| Box::new(Ledger::new(amount, Some(days))));
        let token = self.draft.payment.token.clone();
        let return_url = self.draft.payment.return_url.clone();
        let reads_thai = self.draft.personal.reads_thai;
        let purpose = provider.has_page().then(|| {
            Box::new(Purpose { hotel: hotel.draft.name.clone(), stay: terms.stay(), reads_thai })
        });
        Ok(Charge {
            intent: payment.intent,
            amount,
            currency: terms.currency,
            token,
            return_url,
            purpose,
        })
    }

    async fn pay_by(
        &self,
        provider: &dyn PaymentProvider,
        hotel: &Hotel,
        terms: &Terms,
        mut payment: Payment,
    ) -> Result<Applied, Error> {
        if let Some(checkout) = self.by.app.checkout(BookingId(payment.intent))? {
            return Box::pin(self.by.app.continue_checkout(&checkout)).await;
        }
        let charge = self.charge(provider, hotel, terms, &mut payment)?;
        // Does not occupy a place while it waits for the provider. Boxed: its timer is large.
        let answer = Box::pin(provider.wait_for(provider.authorise(&charge)));
        let answer = waits::outside(waits::in_turn(answer)).await;
        self.record_answer(provider, terms.id, payment, answer).await
    }

    /// Writes to the log what the provider has answered.
    async fn record_answer(
        &self,
        provider: &dyn PaymentProvider,
        hold: HoldId,
        payment: Payment,
        answer: Option<Authorisation>,
    ) -> Result<Applied, Error> {
        let intent = payment.intent;
        match answer {
            Some(Authorisation::Granted { reference }) => {
                let payment = Payment { provider_reference: reference, ..payment };
                let confirmed = self.confirm(hold, payment).await;
                if let Err(error) = &confirmed {
                    void_if_expired(provider, intent, error).await;
                }
                confirmed
            }
            Some(Authorisation::Declined) => self.decline(hold, intent).await,
            Some(Authorisation::RequiresAction { reference, url }) => {
                let payment = Payment { provider_reference: reference, ..payment };
                Box::pin(self.await_guest(hold, payment)).await?;
                Err(PaymentError::RequiresAction { url }.into())
            }
            Some(Authorisation::Refused(error)) => {
                Box::pin(self.free_hold(hold, intent)).await?;
                Err(error.into())
            }
            None => Err(PaymentError::Unknown.into()),
        }
    }

    /// Checked before anything is recorded: an unknown method or token is an invalid field.
    fn method(&self) -> Result<Method<'_>, Error> {
        let PaymentMeans { method, token, return_url } = &self.draft.payment;
        self.by.check_personal(&self.draft.personal)?;
        if method == AT_HOTEL {
            if !self.by.acting().is_guest() {
                self.check_is_staff()?;
            }
            return self.by.app.require(Feature::FrontDesk).map(|()| Method::AtHotel);
        }
        self.by.app.check_account(method)?;
        let all = self.by.app.payments();
        match (all.provider(method), all.promptpay()) {
            (Some(_), _) if return_url.is_some() && !self.by.app.has_checkouts() => {
                Err(PaymentError::MethodNotTaken.into())
            }
            (Some(provider), _) if provider.knows(token) => Ok(Method::Provider(provider)),
            (Some(provider), _)
                if token.is_empty() && return_url.is_some() && provider.has_page() =>
            {
                Ok(Method::Provider(provider))
            }
            (Some(_), _) => Err(PaymentError::TokenUnknown { method: method.clone() }.into()),
            (None, Some(promptpay)) if method == PROMPTPAY => Ok(Method::Transfer(promptpay)),
            (None, _) => Err(PaymentError::MethodUnknown(all.methods()).into()),
        }
    }

    fn check_is_staff(&self) -> Result<(), Error> {
        Access::Managers.check(Some(self.by.principal)).map_err(Error::Permission)
    }

    fn check_at_hotel(&self, hotel: &Hotel, terms: &Terms) -> Result<(), Error> {
        match self.by.at_hotel_acceptance(hotel, terms)? {
            Acceptance::Accepted => Ok(()),
            Acceptance::NeedsCard => Err(PaymentError::MethodNotTaken.into()),
            Acceptance::NotTaken => self.check_is_staff(),
        }
    }

    /// The name of this request in the hold, or a refusal that the hold's state already decides.
    /// Such refusals are not written to the log, so the next request is decided again.
    fn name_in_hold(&self, hold: &Hold) -> Result<u128, Error> {
        let Status::Confirming(Confirming { key, .. }) = hold.status_at(self.by.app.now_ms())
        else {
            return Ok(name(self.idempotency));
        };
        match compare(self.idempotency, key) {
            Payer::Same => Ok(key),
            Payer::KeyReused => Err(KeyError::Reused.into()),
            Payer::Other => Err(Error::judged(Code::HoldConfirming.into(), self.by.app.reader())),
        }
    }

    async fn submit(&self, verb: Verb) -> Result<Applied, Error> {
        self.by.app.submit(Command::keyed(self.idempotency, verb), None).await
    }

    fn begin_payment(
        &self,
        hold: HoldId,
        name: u128,
        expected_total: Option<Amount>,
    ) -> BeginPayment {
        BeginPayment {
            hold,
            principal: self.by.acting(),
            intent: self.by.app.mint(hold.group()),
            key: name,
            expected_total,
            revive: self.draft.revive,
        }
    }

    async fn start(
        &self,
        hold: HoldId,
        name: u128,
        expected_total: Option<Amount>,
    ) -> Result<Started, Error> {
        let begin = self.begin_payment(hold, name, expected_total);
        let applied = self.submit(Verb::BeginPayment(begin)).await?;
        match &applied.made {
            Outcome::HoldChanged(hold) => match hold.status {
                Status::Confirming(payment) => {
                    Ok(Started::Waiting { intent: payment.intent, terms: Arc::clone(&hold.terms) })
                }
                _ => Err(unexpected(&applied.made)),
            },
            Outcome::Booked(_) | Outcome::Answered(_) => Ok(Started::Ended(applied)),
            other => Err(unexpected(other)),
        }
    }

    async fn confirm(&self, hold: HoldId, payment: Payment) -> Result<Applied, Error> {
        self.submit(self.confirmation(hold, payment)).await.map_err(unknown_if_temporary)
    }

    fn confirmation(&self, hold: HoldId, payment: Payment) -> Verb {
        // So whatever a provider says about the intent finds its booking.
        let intent = payment.intent;
        let booking = BookingId(payment.intent);
        let guest = self.by.app.seal(booking, &self.draft.personal_by_rooms());
        Verb::Confirm(Confirm {
            hold,
            booking,
            principal: self.by.acting(),
            intent: Some(intent),
            guest: guest.sealed,
            guest_key: guest.key,
            payment,
            // Compared when the payment started; the price of a hold does not change.
            expected_total: None,
            revive: false,
        })
    }

    async fn decline(&self, hold: HoldId, intent: u128) -> Result<Applied, Error> {
        let principal = self.by.acting();
        let declined =
            self.submit(Verb::DeclinePayment(DeclinePayment { hold, principal, intent })).await?;
        Err(unexpected(&declined.made))
    }

    /// Ends the payment without the request's key, under which "declined" would be stored.
    async fn free_hold(&self, hold: HoldId, intent: u128) -> Result<(), Error> {
        let decline = DeclinePayment { hold, principal: self.by.acting(), intent };
        match self.by.app.submit(Command::plain(Verb::DeclinePayment(decline)), None).await {
            Err(error) if error.refused().is_none() || is_for_now(&error) => Err(error),
            // The outcome is always a refusal.
            _ => Ok(()),
        }
    }

    /// Adds the currency to a new total, and the components if the total is that of the hold.
    fn with_price(&self, error: Error) -> Error {
        let Error::Refused(mut refused) = error else { return error };
        // The refusal of a stay's hold has its price already.
        if refused.refusal.code == Code::PriceChanged && self.draft.stay.is_none() {
            refused.price = self.price(&refused);
        }
        Error::Refused(refused)
    }

    fn price(&self, refused: &Refused) -> Option<Price> {
        let (hold, hotel) = self.by.visible_hold(self.draft.hold).ok()?;
        let terms = &hold.terms;
        let reader = self.by.app.reader();
        let total = refused.refusal.total.unwrap_or(terms.total);
        // An expired hold may have another price today.
        let quote = (total == terms.total).then(|| Quote::of(terms, &hotel, reader));
        Some(Price { total, currency: terms.currency, quote })
    }
}

/// Voids an authorisation that came too late for its hold. The log reports the payment as lapsed
/// too, and then a failure is retried; but that may have been before the provider knew it.
async fn void_if_expired(provider: &dyn PaymentProvider, intent: u128, error: &Error) {
    if error.refused().is_some_and(|it| it.refusal.code == Code::HoldExpired) {
        let _ = waits::outside(Box::pin(AUTHORISATIONS.call(provider.void(intent)))).await;
    }
}

/// The hold waits for its payment, whatever kept the next step out of the log; a retry continues
/// from there.
fn unknown_if_temporary(error: Error) -> Error {
    if is_for_now(&error) { PaymentError::Unknown.into() } else { error }
}

/// Whether the error is temporary: this node, the cluster or the deployment accepts no more now.
pub(crate) fn is_for_now(error: &Error) -> bool {
    match error {
        Error::Unavailable(_) => true,
        Error::Refused(refused) => matches!(
            refused.refusal.code,
            Code::CapacityReached | Code::KeysFull | Code::NotConfigured
        ),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_same_request_continues_a_payment() {
        let request = |key: u128, version: u128, body: u128| Idempotency {
            key: key << 64 | 1,
            fingerprint: version << 120 | body << 64 | 2,
        };
        let first = request(5, 1, 7);
        for (again, payer) in [
            (first, Payer::Same),
            (request(5, 1, 8), Payer::KeyReused),
            (request(6, 1, 7), Payer::Other),
            // The next release encodes the same body differently.
            (request(5, 2, 8), Payer::Same),
        ] {
            assert_eq!(compare(again, name(first)), payer, "{again:?}");
        }
    }
}
