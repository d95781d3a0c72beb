//! A request to book by PromptPay: makes the code, and lets the hold wait for its money.
//!
//! **Invariant:** a code is shown only once the log has the booking that its money will make.

use std::sync::Arc;

use holdfast_api_types::error::{Error, PaymentError};
use holdfast_api_types::gazetteer::Gazetteer;
use holdfast_api_types::payment::Acceptance;
use holdfast_engine::booking::{Booking, Payment, Status};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::command::{Along, AwaitTransfer, Pay};
use holdfast_engine::hold::Terms;
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::{Amount, Currency};
use holdfast_engine::{Code as Refusal, Feature};

use super::Purchase;
use crate::app::Applied;
use crate::payments::by_hand::{Open, note};
use crate::payments::claims::AWAITED;
use crate::payments::failures::{Failure, Payer};
use crate::payments::promptpay::{Code, PromptPay};
use crate::payments::transfer::Transfer;

impl Purchase<'_> {
    /// Refuses before anything is recorded.
    pub(super) fn check_transfer(&self, hotel: &Hotel, terms: &Terms) -> Result<(), Error> {
        match self.by.app.promptpay_acceptance(hotel, terms)? {
            // A free stay gets no code.
            Acceptance::Accepted if terms.total == Amount::ZERO => Ok(()),
            Acceptance::Accepted => {
                self.by.app.check_own_failures(Failure::UnpaidCode, Payer::of(terms))
            }
            Acceptance::NeedsCard | Acceptance::NotTaken => {
                Err(PaymentError::MethodNotTaken.into())
            }
        }
    }

    /// The answer is the id that the booking will have.
    pub(super) async fn await_transfer(
        &self,
        promptpay: &PromptPay,
        hotel: &Hotel,
        terms: Arc<Terms>,
        payment: Payment,
    ) -> Result<Applied, Error> {
        let app = self.by.app;
        let id = BookingId(payment.intent);
        let amount = payment.amount;
        let payee = app.promptpay_payee(hotel)?.filter(|_| terms.currency == Currency::THB);
        let payee = payee.ok_or(PaymentError::MethodNotTaken)?;
        let reference = id.reference();
        let city = Gazetteer::get().province(hotel.draft.province).map_or("", |it| it.name_en);
        let name = &hotel.draft.name.en;
        let code = Code { payee: &payee, amount, reference: &reference, name, city }.text();
        let guest = app.seal(id, &self.draft.personal_by_rooms());
        let now = app.now_ms();
        let wait = AwaitTransfer {
            hold: terms.id,
            intent: id.0,
            window_s: promptpay.window_s,
            guest: guest.sealed.guest,
            guest_key: guest.key,
            is_claimed: false,
        };
        let transfer = Transfer {
            code: code.ok_or(PaymentError::MethodNotTaken)?,
            // Not later than the hold's, which counts from the time of the entry.
            expires_ms: now + u64::from(promptpay.window_s) * 1_000,
            is_booked: false,
            payments: Vec::new(),
            claim: None,
            booking: Booking {
                id,
                principal: terms.principal,
                terms,
                status: Status::Confirmed,
                guest: Arc::new(guest.sealed),
                payment,
                version: 1,
                fee_floor: Amount::ZERO,
                created_ms: now,
                changed_ms: now,
            },
        };
        let awaited = app.attempt(Some(self.idempotency), |transaction| {
            transaction.by_caller(self.by.principal)?;
            transaction.check_capacity::<Transfer>()?;
            let payer = Payer::of(&transfer.booking.terms);
            app.count_failure(transaction, Failure::UnpaidCode, payer, 1)?;
            app.check_own_failures(Failure::UnpaidCode, payer)?;
            let taken = transaction.get::<Transfer>(Transfer::id(&reference))?;
            if taken.is_some_and(|other| other.booking.id != id) {
                return Err(Error::judged(Refusal::HoldConfirming.into(), app.reader()));
            }
            transaction.put(Transfer::id(&reference), &transfer);
            let awaited = Some((amount, transfer.expires_ms));
            Open::change(transaction, &transfer.booking, |open| open.awaited = awaited)?;
            transaction.along(Along::Pay(Pay::Await(wait.clone()).into()));
            if app.reader().has(Feature::PaymentClaims) {
                transaction.note(note(app, &transfer.booking, AWAITED, amount)?);
            }
            transaction.answer(&id);
            Ok(())
        });
        Ok(awaited.await?.1)
    }
}
