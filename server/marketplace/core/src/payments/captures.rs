//! Records the ends of many captures in one entry of the log. Nearly every booking has one.
//!
//! **Invariant:** an end that this entry does not take is recorded as a single step would be, so the
//! provider is not asked again.

use std::sync::Arc;

use futures_util::future::join_all;
use holdfast_engine::booking::Booking;
use holdfast_engine::booking::ledger::Step;
use holdfast_engine::command::{Along, Pay, RecordStep, Transact};
use holdfast_engine::{Command, Outcome, Verb};

use crate::App;
use crate::batch::Round;
use crate::payments::settle::{self, Stall};

/// A booking as it was before its capture, and how that has ended.
pub type Captured = (Arc<Booking>, Step);

/// Whether a step is in the log, with the booking after it if the log has returned that.
pub type Recorded = Result<Option<Arc<Booking>>, Stall>;

pub type Ended = (Arc<Booking>, Recorded);

/// Returns one result for each capture, in any order.
pub async fn record_all(app: &App, captures: Vec<Captured>) -> Vec<Ended> {
    let mut round = Round::with_capacity(captures.len());
    for (booking, step) in &captures {
        let record = Pay::Record(RecordStep::next(booking, step.clone()));
        let transact = Transact { along: Some(Along::Pay(record.into())), ..Transact::default() };
        round.push(Command::plain(Verb::Transact(Box::new(transact))), None);
    }
    let mut outcomes = round.submit(app).await.unwrap_or_default().into_iter();
    let mut ended = Vec::with_capacity(captures.len());
    let mut recorded = Vec::with_capacity(captures.len());
    let mut alone = Vec::new();
    for (booking, step) in captures {
        if let Some(Ok(applied)) = outcomes.next()
            && let Outcome::BookingChanged(after) = applied.made
        {
            recorded.push(step);
            ended.push((booking, Ok(Some(after))));
        } else {
            alone.push(record_alone(app, booking, step));
        }
    }
    for alike in recorded.chunk_by(|one, next| one.state == next.state) {
        alike.first().inspect(|step| settle::count_ends(step, alike.len()));
    }
    ended.extend(join_all(alone).await);
    ended
}

async fn record_alone(app: &App, booking: Arc<Booking>, step: Step) -> Ended {
    let number = |now: &Booking| (!now.payment.is_captured()).then_some(now.payment.steps().len());
    let recorded = settle::record_end(app, &booking, &step, number).await;
    (booking, recorded.map(|()| None).map_err(Stall::Log))
}
