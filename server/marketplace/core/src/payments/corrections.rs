//! What staff enter to put a booking's books right: goodwill, write-offs and reversals.
//!
//! **Invariant:** no step is ever edited, and no correction makes a card pay more than its guest has
//! agreed to.

use holdfast_api_types::cause::draft::StatedAmount;
use holdfast_api_types::error::{Error, PaymentError, Unavailable};
use holdfast_engine::booking::Booking;
use holdfast_engine::booking::ledger::{Kind, State, Step};
use holdfast_engine::command::RecordStep;
use holdfast_engine::ids::BookingId;
use holdfast_engine::{Code, Idempotency};

use super::by_hand::at_most;
use super::plan::{self, Standing};
use crate::app::{Done, OnBehalfOf};
use crate::limits::REFUND_STEPS_MAX;

impl OnBehalfOf<'_> {
    /// Lowers the price by a part of what the guest has paid. That part is then refunded like any
    /// other overpayment.
    pub async fn refund_as_goodwill(
        self,
        id: BookingId,
        amount: &StatedAmount,
        reason: Option<&str>,
        key: Idempotency,
    ) -> Result<Done<()>, Error> {
        let step = |booking: &Booking| {
            let account = booking.expected_account();
            let most = account.kept().saturating_sub(account.owed_to_guest);
            let amount = at_most(amount, most, booking.terms.currency)?;
            Ok(Step::new(Kind::Goodwill, State::Done, amount))
        };
        self.correct(id, reason, key, step).await
    }

    /// Gives up a part of what the guest owes.
    pub async fn write_off(
        self,
        id: BookingId,
        amount: &StatedAmount,
        reason: Option<&str>,
        key: Idempotency,
    ) -> Result<Done<()>, Error> {
        let step = |booking: &Booking| {
            if matches!(plan::standing(booking), Standing::Authorised | Standing::Pending) {
                return Err(self.conflict());
            }
            let most = booking.expected_account().owed_by_guest;
            let amount = at_most(amount, most, booking.terms.currency)?;
            Ok(Step::new(Kind::WriteOff, State::Done, amount))
        };
        self.correct(id, reason, key, step).await
    }

    /// Takes back the step with this number, if [`plan::is_reversible`].
    pub async fn reverse_step(
        self,
        id: BookingId,
        number: usize,
        reason: Option<&str>,
        key: Idempotency,
    ) -> Result<Done<()>, Error> {
        let step = |booking: &Booking| {
            let reversed = booking.payment.steps().get(number);
            let reversed = reversed.filter(|_| plan::is_reversible(booking, number));
            let amount = reversed.ok_or(PaymentError::NotReversible)?.amount;
            Ok(Step {
                of: number.try_into().ok(),
                ..Step::new(Kind::Reversal, State::Done, amount)
            })
        };
        self.correct(id, reason, key, step).await
    }

    async fn correct(
        self,
        id: BookingId,
        reason: Option<&str>,
        key: Idempotency,
        step: impl Fn(&Booking) -> Result<Step, Error>,
    ) -> Result<Done<()>, Error> {
        self.managed(id).await?;
        if !self.app.reader().knows_who_pays() {
            return Err(Error::Unavailable(Unavailable::Upgrading));
        }
        let applied = self.transact(Some(key), |transaction| {
            let booking = self.app.reader().booking(id);
            // The last places of a ledger are for what the provider reports.
            let booking = booking.filter(|it| it.payment.steps().len() < REFUND_STEPS_MAX);
            let booking = booking.ok_or_else(|| self.conflict())?;
            let reference = reason.unwrap_or_default().to_owned();
            let step = RecordStep::next(&booking, Step { reference, ..step(&booking)? });
            self.app.record_and_unlist(transaction, &booking, step)?;
            transaction.answer(&());
            Ok::<_, Error>(())
        });
        Ok(applied.await?.with(()))
    }

    fn conflict(self) -> Error {
        Error::judged(Code::BookingState.into(), self.app.reader())
    }
}
