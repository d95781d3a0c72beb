//! PromptPay transfers: the booking that waits for its money, and money that arrives.
//!
//! Until then the engine has only the hold. **Invariant:** every payment that is reported either
//! makes the booking, in the same step, or is recorded as to be refunded; none counts twice.

use std::sync::Arc;

use holdfast_api_types::error::{Error, Thing, Unavailable};
use holdfast_api_types::principal::Principal;
use holdfast_engine::booking::Booking;
use holdfast_engine::booking::ledger::{Kind, Ledger, State, Step};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::command::{Along, Confirm, DeclinePayment, Pay};
use holdfast_engine::hold::Status;
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;
use holdfast_engine::{Code, Command, Idempotency, Verb};

use super::by_hand::{Open, note};
use super::claims::{Claim, Slip};
use crate::app::{App, Done, OnBehalfOf};
use crate::bookings::purchase::is_for_now;
use crate::idempotency::Begun;
use crate::limits::{TRANSFER_PAID_MS_KEPT, TRANSFER_PAYMENTS_MAX, TRANSFER_UNPAID_MS_KEPT};
use crate::payments::failures::{Failure, Payer};
use crate::registry::{Row, Table, Transaction};

/// The action in the feed when money is recorded as to be refunded.
pub const TO_REFUND: &str = "to_refund";

/// Stored by [`Transfer::id`] of its booking's reference, which banks report.
#[derive(Debug, Clone)]
pub struct Transfer {
    /// As it will be. Its payment's amount is that of the code.
    pub booking: Booking,
    /// The text of the QR code.
    pub code: String,
    /// When the rooms stop waiting, unless a claim keeps them.
    pub expires_ms: LogTimeMs,
    pub is_booked: bool,
    pub payments: Vec<Payment>,
    /// Needs [`holdfast_engine::Feature::PaymentClaims`].
    pub claim: Option<Claim>,
}

holdfast_engine::stored!(Transfer { booking, code, expires_ms } tagged { 1 => claim } { is_booked, payments });

/// Money that has arrived for a code.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Payment {
    /// The bank's id; `None` if only a person has reported it.
    pub transaction: Option<String>,
    /// Satang.
    pub amount: Amount,
    pub at_ms: LogTimeMs,
}

impl Row for Transfer {
    type Id = u128;
    const TABLE: Table = Table::Transfers;

    fn expires_ms(&self) -> Option<LogTimeMs> {
        match self.payments.last() {
            // The money may be owed.
            None if self.open_claim().is_some() => None,
            None => Some(self.until_ms() + TRANSFER_UNPAID_MS_KEPT),
            Some(last) if self.is_booked => Some(last.at_ms + TRANSFER_PAID_MS_KEPT),
            // Nothing else knows whose money it is.
            Some(_) => None,
        }
    }
}

impl Transfer {
    /// A reference has 10 bytes; any longer text gives an id that no reference has.
    pub fn id(reference: &str) -> u128 {
        reference.bytes().take(16).fold(0, |id, byte| id << 8 | u128::from(byte))
    }

    /// When the rooms stop waiting, or have stopped.
    pub fn until_ms(&self) -> LogTimeMs {
        self.claim.map_or(self.expires_ms, |claim| claim.until_ms)
    }

    /// Adds a payment. Returns `false` if it is known already.
    fn add(&mut self, payment: &Payment) -> bool {
        let Some(transaction) = &payment.transaction else {
            // A person confirms the transfer, not one of several.
            let is_new = self.payments.iter().all(|it| it.amount != payment.amount);
            self.payments.extend(is_new.then(|| payment.clone()));
            return is_new;
        };
        if self.payments.iter().any(|it| it.transaction.as_ref() == Some(transaction)) {
            return false;
        }
        let is_same = |it: &&mut Payment| it.transaction.is_none() && it.amount == payment.amount;
        if let Some(confirmed) = self.payments.iter_mut().find(is_same) {
            confirmed.transaction = Some(transaction.clone());
            return false;
        }
        self.payments.push(payment.clone());
        true
    }

    /// `awaited` is the intent that the hold waits for.
    fn confirm(&self, payment: &Payment, awaited: u128) -> Confirm {
        let Booking { id, principal, terms, guest, .. } = &self.booking;
        let taken = Step::new(Kind::Capture, State::Done, payment.amount);
        let taken = Step { by_hand: true, at_ms: payment.at_ms, ..taken };
        let ledger = Ledger { steps: vec![taken], ..Ledger::new(payment.amount, None) };
        Confirm {
            hold: terms.id,
            booking: *id,
            principal: *principal,
            intent: Some(awaited),
            guest: (**guest).clone(),
            guest_key: None,
            payment: holdfast_engine::booking::Payment {
                provider_reference: payment.transaction.clone().unwrap_or_default(),
                ledger: Some(ledger.into()),
                ..self.booking.payment.clone()
            },
            expected_total: Some(terms.total),
            revive: true,
        }
    }
}

impl App {
    /// The transfer for a booking, which may not exist yet.
    pub fn transfer(&self, id: BookingId) -> Result<Option<Transfer>, Error> {
        let found = self.row::<Transfer>(Transfer::id(&id.reference()))?;
        Ok(found.filter(|transfer| transfer.booking.id == id))
    }

    /// The transfer with this reference, unless it has made its booking.
    pub fn unbooked_transfer(&self, reference: &str) -> Result<Option<Transfer>, Error> {
        Ok(self.row::<Transfer>(Transfer::id(reference))?.filter(|transfer| !transfer.is_booked))
    }

    /// Whether a hold's rooms wait for a transfer.
    pub fn awaits_transfer(&self, status: Status) -> bool {
        let Status::Confirming(payment) = status else { return false };
        self.has_row::<Transfer>(Transfer::id(&BookingId(payment.intent).reference()))
    }

    /// Whether the rooms still wait for this transfer.
    pub fn awaits(&self, transfer: &Transfer) -> bool {
        let status = self.status_of_hold(transfer);
        matches!(status, Some(Status::Confirming(it)) if it.intent == transfer.booking.id.0)
    }

    fn status_of_hold(&self, transfer: &Transfer) -> Option<Status> {
        Some(self.reader().hold(transfer.booking.terms.id)?.status_at(self.now_ms()))
    }

    /// Records money for the code with this reference. `caller` is the person who says so, if it is
    /// not the bank. Errors other than [`Error::NotFound`] mean: report it again.
    pub async fn receive(
        &self,
        reference: &str,
        payment: &Payment,
        caller: Option<&Principal>,
    ) -> Result<Done<()>, Error> {
        let record = |may_book| {
            self.transact(move |transaction| {
                caller.map(|caller| transaction.by_caller(caller)).transpose()?;
                self.record(transaction, Transfer::id(reference), payment, may_book)
            })
        };
        match record(true).await {
            Err(error) if is_for_now(&error) => Err(error),
            // A card's payment ends within minutes, one way or the other.
            Err(Error::Refused(refused)) if refused.refusal.code == Code::HoldConfirming => {
                Err(Error::Unavailable(Unavailable::Busy { retry_after_s: 5 }))
            }
            // The log has refused the booking.
            Err(Error::Refused(refused)) if refused.decided.is_some() => record(false).await,
            recorded => recorded,
        }
    }

    fn record(
        &self,
        transaction: &mut Transaction<'_>,
        id: u128,
        payment: &Payment,
        may_book: bool,
    ) -> Result<(), Error> {
        let mut transfer: Transfer = transaction.get(id)?.ok_or(Error::NotFound(Thing::Booking))?;
        let is_new = transfer.add(payment);
        if transfer.payments.len() > TRANSFER_PAYMENTS_MAX {
            return Err(self.booking_conflict());
        }
        let is_right = !transfer.is_booked && payment.amount == transfer.booking.payment.amount;
        if is_new && is_right && may_book {
            transfer.is_booked = true;
            self.count_failure(
                transaction,
                Failure::UnpaidCode,
                Payer::of(&transfer.booking.terms),
                -1,
            )?;
            // The guest may have asked for another code since.
            let awaited = match self.status_of_hold(&transfer) {
                Some(status @ Status::Confirming(it)) if self.awaits_transfer(status) => it.intent,
                _ => transfer.booking.id.0,
            };
            let confirm = transfer.confirm(payment, awaited);
            transaction.along(Along::Pay(Pay::Arrive(confirm.into()).into()));
            Open::change(transaction, &transfer.booking, |open| {
                open.awaited = None;
                open.is_claimed = false;
            })?;
        } else if is_new {
            Open::change(transaction, &transfer.booking, |open| {
                open.awaited.take_if(|_| is_right);
                open.is_claimed = false;
                open.unbooked = open.unbooked.saturating_add(payment.amount);
            })?;
            transaction.note(note(self, &transfer.booking, TO_REFUND, payment.amount)?);
        }
        if transfer.claim.is_some() {
            transaction.remove::<Slip>(transfer.booking.id);
        }
        transaction.put(id, &transfer);
        Ok(())
    }
}

impl OnBehalfOf<'_> {
    /// The transfer and its hotel, if the caller asked for it or manages the hotel.
    pub fn visible_transfer(self, id: BookingId) -> Result<(Transfer, Arc<Hotel>), Error> {
        let transfer = self.app.transfer(id)?.ok_or(Error::NotFound(Thing::Booking))?;
        let hotel = self.app.hotel_of(&transfer.booking.terms)?;
        let may = self.principal.may_see(transfer.booking.id, transfer.booking.principal, &hotel);
        may.then_some((transfer, hotel)).ok_or(Error::NotFound(Thing::Booking))
    }

    /// The same, but a booking that has no transfer is a conflict.
    pub(super) async fn transfer_of_booking(
        self,
        id: BookingId,
    ) -> Result<(Transfer, Arc<Hotel>), Error> {
        match self.visible_transfer(id) {
            Err(Error::NotFound(_)) => {
                self.visible_booking(id).await?;
                Err(self.app.booking_conflict())
            }
            found => found,
        }
    }

    /// The hotel or an admin has seen the code's amount arrive.
    pub async fn confirm_transfer(
        self,
        id: BookingId,
        key: Idempotency,
    ) -> Result<Done<()>, Error> {
        let _claim = match self.begin(key)? {
            Begun::Stored(applied) => return Ok(applied.with(())),
            Begun::First(claim) => claim,
        };
        let (transfer, hotel) = self.transfer_of_booking(id).await?;
        self.own_hotel(hotel.id).or(Err(Error::NotFound(Thing::Booking)))?;
        let amount = transfer.booking.payment.amount;
        let payment = Payment { transaction: None, amount, at_ms: self.app.now_ms() };
        // Without the key, under which a refusal of the booking would be stored as the answer.
        self.app.receive(&id.reference(), &payment, Some(self.principal)).await?;
        let ((), applied) = self.app.attempt(Some(key), |_| Ok::<_, Error>(())).await?;
        Ok(applied.with(()))
    }

    /// Stops waiting for the money: the hold goes on as before, and can be paid in another way.
    pub async fn abandon_transfer(self, transfer: &Transfer) -> Result<(), Error> {
        let hold = transfer.booking.terms.id;
        let intent = transfer.booking.id.0;
        let verb = Verb::DeclinePayment(DeclinePayment { hold, principal: self.acting(), intent });
        match self.app.submit(Command::plain(verb), None).await {
            Err(error) if error.refused().is_none() || is_for_now(&error) => Err(error),
            // The outcome is always a refusal. The caller reads what has become of the transfer.
            _ => Ok(()),
        }
    }
}
