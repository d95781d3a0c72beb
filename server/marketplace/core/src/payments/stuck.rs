//! Steps that get no result, and how an admin ends one whose payment the provider cannot see.
//!
//! **Invariant:** a step is ended only if this deployment's key can no longer move its money.

use std::sync::Arc;

use holdfast_api_types::error::{Error, PaymentError};
use holdfast_engine::booking::Booking;
use holdfast_engine::booking::ledger::{Kind, State, Step};
use holdfast_engine::command::RecordStep;
use holdfast_engine::ids::BookingId;
use holdfast_engine::{Idempotency, Night};

use super::by_hand::record;
use super::limits::DIFFERENCE_AFTER_MS;
use super::plan::{self, Next};
use super::stripe::METHODS;
use super::{PaymentProvider, STEPS};
use crate::app::{App, Done, OnBehalfOf};
use crate::idempotency::Begun;
use crate::waits;

/// The step that the provider is needed for, with its number.
fn open_step(booking: &Booking) -> Option<(usize, Step)> {
    let steps = booking.payment.steps();
    match plan::next(booking, Night(0)) {
        Next::Finish(number) => Some((number, steps.get(number)?.clone())),
        Next::Begin(step) => Some((steps.len(), Step { at_ms: booking.changed_ms, ..step })),
        Next::Capture => {
            let capture = Step::new(Kind::Capture, State::Pending, booking.payment.authorised());
            Some((steps.len(), Step { at_ms: booking.created_ms, ..capture }))
        }
        Next::Wait(_) | Next::AwaitDispute(_) | Next::Nothing => None,
    }
}

impl App {
    pub(super) fn stuck_steps(&self) -> impl Iterator<Item = (Arc<Booking>, Step)> {
        self.reader().unsettled_bookings().filter_map(|id| {
            let booking = self.reader().booking(id)?;
            let (_, step) = open_step(&booking)?;
            (self.now_ms().since(step.at_ms) > DIFFERENCE_AFTER_MS).then_some((booking, step))
        })
    }
}

impl OnBehalfOf<'_> {
    /// Records the booking's open step as failed, so that its money is settled by hand. For admins.
    pub async fn end_step(self, id: BookingId, key: Idempotency) -> Result<Done<()>, Error> {
        let app = self.app;
        let payment = self.managed(id).await?.payment;
        let _in_flight = match self.begin(key)? {
            Begun::Stored(applied) => return Ok(applied.with(())),
            Begun::First(claim) => claim,
        };
        // Stripe's key sees the payments of a method that is no longer offered, too.
        let stripe = app.payments().stripe.as_ref().filter(|_| METHODS.contains(&&*payment.method));
        let stripe = stripe.map(|it| it as &dyn PaymentProvider);
        let is_seen = match stripe.or_else(|| app.payments().provider(&payment.method)) {
            Some(provider) => {
                // A node with the wrong key sees nothing.
                app.check_account(&payment.method)?;
                let seen = Box::pin(STEPS.call(provider.sees(&payment.provider_reference)));
                waits::outside(seen).await.or(Err(PaymentError::Unknown))?
            }
            None => false,
        };
        let applied = app.attempt(Some(key), |transaction| {
            transaction.by_caller(self.principal)?;
            let booking = app.reader().booking(id).filter(|_| !is_seen);
            let open = booking.as_deref().and_then(|it| Some((it, open_step(it)?)));
            let (booking, (number, step)) = open.ok_or_else(|| app.booking_conflict())?;
            record(
                transaction,
                RecordStep::at(booking, number, Step { state: State::Failed, ..step }),
            );
            transaction.answer(&());
            Ok::<_, Error>(())
        });
        Ok(applied.await?.1.with(()))
    }
}
