//! Money that no provider moves: what a hotel has to look after, and what it reports.
//!
//! **Invariant:** a hotel cannot report more than is open, so its word never makes a provider
//! refund or charge a card.

use std::collections::BTreeMap;

use holdfast_api_types::cause::draft::StatedAmount;
use holdfast_api_types::error::{Error, PaymentError, Thing};
use holdfast_engine::booking::Booking;
use holdfast_engine::booking::ledger::{Kind, State, Step};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::command::{Along, Pay, RecordStep};
use holdfast_engine::ids::{BookingId, HotelIx};
use holdfast_engine::money::{Amount, Currency, iso4217};
use holdfast_engine::registry::{Note, Topic};
use holdfast_engine::state::arrivals::{Dates, On};
use holdfast_engine::{Code, Feature, Idempotency};

use super::corrections::collectable;
use super::{plan, refunds};
use crate::app::{App, Done, OnBehalfOf};
use crate::limits::TRANSFER_UNPAID_MS_KEPT;
use crate::registry::{Row, Table, Transaction};

/// What is open about one booking. Stored by [`Open::id`], while anything is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Open {
    pub booking: BookingId,
    pub hotel: HotelIx,
    pub currency: Currency,
    /// The amount of a code that is not paid, and the end of its window.
    pub awaited: Option<(Amount, LogTimeMs)>,
    /// What the hotel has to refund by hand or, if negative, [`plan::due`].
    pub overpaid: Amount,
    /// To be refunded because it came late, twice or with another amount.
    pub unbooked: Amount,
    /// The guest says that the code is paid, and the hotel has not answered.
    pub is_claimed: bool,
}

holdfast_engine::stored!(Open { booking, hotel, currency } tagged { 1 => is_claimed } { awaited, overpaid, unbooked });

impl Row for Open {
    type Id = u128;
    const TABLE: Table = Table::OpenPayments;

    fn expires_ms(&self) -> Option<LogTimeMs> {
        let (_, until) = self.awaited.filter(|_| !self.may_be_owed())?;
        Some(until + TRANSFER_UNPAID_MS_KEPT)
    }
}

impl Open {
    /// The hotel, then the low 96 bits of the booking's id: a hotel's rows lie together.
    pub fn id(hotel: HotelIx, booking: BookingId) -> u128 {
        u128::from(hotel.0) << 96 | booking.0 & ((1 << 96) - 1)
    }

    fn empty(booking: &Booking) -> Self {
        Self {
            booking: booking.id,
            hotel: booking.terms.hotel,
            currency: booking.terms.currency,
            awaited: None,
            overpaid: Amount::ZERO,
            unbooked: Amount::ZERO,
            is_claimed: false,
        }
    }

    pub fn to_refund(&self) -> Amount {
        self.overpaid.max(Amount::ZERO).saturating_add(self.unbooked)
    }

    /// Whether the guest is owed money, or may be.
    pub fn may_be_owed(&self) -> bool {
        self.is_claimed || self.to_refund() > Amount::ZERO
    }

    /// What the hotel has to collect.
    pub fn due(&self) -> Amount {
        self.overpaid.saturating_neg().max(Amount::ZERO)
    }

    /// Returns what `change` does. At most once per transaction and booking.
    pub fn change<T>(
        transaction: &mut Transaction<'_>,
        booking: &Booking,
        change: impl FnOnce(&mut Self) -> T,
    ) -> Result<T, Error> {
        let id = Self::id(booking.terms.hotel, booking.id);
        let empty = Self::empty(booking);
        let mut open = transaction.get(id)?.unwrap_or_else(|| empty.clone());
        let made = change(&mut open);
        if open == empty {
            transaction.remove::<Self>(id);
        } else {
            transaction.put(id, &open);
        }
        Ok(made)
    }
}

/// Tells the feed of money that no ledger has.
pub fn note(app: &App, booking: &Booking, action: &str, amount: Amount) -> Result<Note, Error> {
    let hotel = app.hotel_of(&booking.terms)?;
    let note = Note::new(Topic::Payment, &booking.id, action).of(hotel.partner);
    let after = Some(iso4217::text(amount, booking.terms.currency));
    Ok(Note { hotel: Some(hotel.id), after, ..note })
}

/// Records a step together with the transaction.
pub fn record(transaction: &mut Transaction<'_>, step: RecordStep) {
    transaction.along(Along::Pay(Pay::Record(step).into()));
}

impl App {
    /// The refusal `booking.state`.
    pub(super) fn booking_conflict(&self) -> Error {
        Error::judged(Code::BookingState.into(), self.reader())
    }

    /// What [`Open::overpaid`] should be.
    pub fn overpaid(&self, booking: &Booking) -> Amount {
        match refunds::to_refund(booking) {
            // An earlier build would show a negative amount as one to refund.
            Amount::ZERO if self.reader().has(Feature::FullLedger) => {
                plan::due(booking).saturating_neg()
            }
            to_refund => to_refund,
        }
    }

    /// Records a step. If it settles the booking, the hotel's list changes in the same entry, because
    /// the next tick may archive the booking before the leader has looked at it.
    pub fn record_and_unlist(
        &self,
        transaction: &mut Transaction<'_>,
        booking: &Booking,
        step: RecordStep,
    ) -> Result<(), Error> {
        let mut after = booking.clone();
        let steps = &mut after.payment.ledger_mut().steps;
        match steps.get_mut(usize::from(step.number)) {
            Some(earlier) => earlier.clone_from(&step.step),
            None => steps.push(step.step.clone()),
        }
        if !after.has_open_money() && self.open_payment(booking)?.is_some() {
            Open::change(transaction, booking, |open| open.overpaid = Amount::ZERO)?;
        }
        record(transaction, step);
        Ok(())
    }

    pub fn open_payment(&self, booking: &Booking) -> Result<Option<Open>, Error> {
        self.row(Open::id(booking.terms.hotel, booking.id))
    }

    /// A hotel's rows after an id. A stay that is over but not checked out has no stored row, because
    /// only time has made its price due. So this reads past bookings: run it as bulk work.
    pub fn open_payments(
        &self,
        hotel: &Hotel,
        after: Option<u128>,
    ) -> impl Iterator<Item = (u128, Open)> {
        let before_first = Open::id(hotel.ix, BookingId(0)).checked_sub(1);
        let stored = self.rows::<Open>(after.max(before_first));
        let mut rows: BTreeMap<_, _> =
            stored.take_while(|(_, open)| open.hotel == hotel.ix).collect();
        for open in rows.values_mut() {
            // The leader updates a row a moment after its booking.
            if let Some(booking) = self.reader().booking(open.booking) {
                open.overpaid = self.overpaid(&booking);
            }
        }
        let yesterday = hotel.zone.night_at(self.now_ms()).minus(1);
        for booking in
            self.bookings_at(hotel, Dates { on: On::Departure, to: yesterday, ..Dates::ALL })
        {
            let id = Open::id(hotel.ix, booking.id);
            let due = plan::due_when(&booking, true);
            if due > Amount::ZERO && Some(id) > after {
                rows.entry(id).or_insert_with(|| Open::empty(&booking)).overpaid =
                    due.saturating_neg();
            }
        }
        rows.into_iter().filter(|(_, open)| {
            open.awaited.is_some() || open.to_refund().max(open.due()) > Amount::ZERO
        })
    }
}

impl OnBehalfOf<'_> {
    /// The guest has paid this much outside any provider, for example at the desk.
    pub async fn record_received(
        self,
        id: BookingId,
        amount: &StatedAmount,
        key: Idempotency,
    ) -> Result<Done<()>, Error> {
        self.managed(id).await?;
        let step = |booking: &Booking| {
            let most = collectable(booking).ok_or_else(|| self.app.booking_conflict())?;
            Ok(by_hand(Kind::Charge, at_most(amount, most, booking.terms.currency)?))
        };
        self.add_step(id, key, step).await
    }

    /// Records the step that `step` makes from the booking as it is. An archived booking takes none.
    pub(super) async fn add_step(
        self,
        id: BookingId,
        key: Idempotency,
        step: impl Fn(&Booking) -> Result<Step, Error>,
    ) -> Result<Done<()>, Error> {
        let applied = self.transact(Some(key), |transaction| {
            let booking =
                self.app.reader().booking(id).ok_or_else(|| self.app.booking_conflict())?;
            let step = RecordStep::next(&booking, step(&booking)?);
            self.app.record_and_unlist(transaction, &booking, step)?;
            transaction.answer(&());
            Ok::<_, Error>(())
        });
        Ok(applied.await?.with(()))
    }

    /// The hotel has returned this much of what is to be refunded.
    pub async fn record_refunded(
        self,
        id: BookingId,
        amount: &StatedAmount,
        key: Idempotency,
    ) -> Result<Done<()>, Error> {
        let known = self.managed(id).await?;
        let applied = self.transact(Some(key), |transaction| {
            let live = self.app.reader().booking(id);
            let (of_booking, unbooked) = Open::change(transaction, &known, |open| {
                open.overpaid = live.as_deref().map_or(open.overpaid, |it| self.app.overpaid(it));
                let amount = at_most(amount, open.to_refund(), open.currency)?;
                let unbooked = amount.min(open.unbooked);
                let of_booking = amount.saturating_sub(unbooked);
                open.unbooked = open.unbooked.saturating_sub(unbooked);
                open.overpaid = open.overpaid.saturating_sub(of_booking);
                Ok::<_, Error>((of_booking, unbooked))
            })??;
            let noted = match live.filter(|_| of_booking > Amount::ZERO) {
                Some(live) => {
                    record(transaction, RecordStep::next(&live, by_hand(Kind::Refund, of_booking)));
                    unbooked
                }
                None if of_booking == Amount::ZERO => unbooked,
                None => {
                    let step = by_hand(Kind::Refund, of_booking);
                    let next = |it: &Booking| Some((it.payment.steps().len(), step));
                    self.app.record_late(transaction, &known, next)?;
                    unbooked.saturating_add(of_booking)
                }
            };
            if noted > Amount::ZERO {
                transaction.note(note(self.app, &known, "refunded", noted)?);
            }
            transaction.answer(&());
            Ok::<_, Error>(())
        });
        Ok(applied.await?.with(()))
    }

    /// The booking, or the one that a transfer was for, if the caller manages its hotel.
    pub(super) async fn managed(self, id: BookingId) -> Result<Booking, Error> {
        let (booking, hotel) = match self.visible_booking(id).await {
            Ok(found) => (Booking::clone(&found.booking), found.hotel),
            Err(Error::NotFound(_)) => self.visible_transfer(id).map(|it| (it.0.booking, it.1))?,
            Err(error) => return Err(error),
        };
        let manages = self.principal.manages(&hotel);
        manages.then_some(booking).ok_or(Error::NotFound(Thing::Booking))
    }
}

fn by_hand(kind: Kind, amount: Amount) -> Step {
    Step { by_hand: true, ..Step::new(kind, State::Done, amount) }
}

pub(super) fn at_most(
    amount: &StatedAmount,
    most: Amount,
    currency: Currency,
) -> Result<Amount, Error> {
    let amount = amount.of(currency).filter(|amount| (Amount(1)..=most).contains(amount));
    amount.ok_or(PaymentError::NotOpen { most: most.max(Amount::ZERO), currency }.into())
}
