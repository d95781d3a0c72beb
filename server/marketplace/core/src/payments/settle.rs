//! The steps for one booking: record the intent, give the order, record its end.
//!
//! A crash between any two leaves a ledger from which the next leader goes on. **Invariant:** a
//! charge or refund is ordered only while the log has it as pending, always under the same number.

use holdfast_engine::Feature;
use holdfast_engine::Night;
use holdfast_engine::booking::Booking;
use holdfast_engine::booking::ledger::{Kind, State, Step};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::command::RecordStep;
use holdfast_engine::money::Amount;

use crate::payments::by_hand::{Open, record};
use crate::payments::plan::{self, Next};
use crate::payments::provider_reports::reported;
use crate::payments::{Moved, Order, PaymentProvider, Reported, STEPS, Unanswered};
use crate::{App, Error, history};

/// Why a booking is not settled yet.
#[derive(Debug, thiserror::Error)]
pub enum Stall {
    #[error(transparent)]
    Provider(#[from] Unanswered),
    #[error("the log has not taken a step: {0:?}")]
    Log(Error),
}

impl From<Error> for Stall {
    fn from(error: Error) -> Self {
        Self::Log(error)
    }
}

/// What a booking needs from the worker.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Need {
    Now,
    At(LogTimeMs),
    Nothing,
}

pub fn need(app: &App, booking: &Booking) -> Need {
    match next(app, booking) {
        Next::Wait(_) | Next::AwaitDispute(_) | Next::Nothing if !is_listed(app, booking) => {
            Need::Now
        }
        Next::Wait(on) => {
            let hotel = app.hotel_of(&booking.terms);
            hotel.map_or(Need::Nothing, |it| Need::At(booking.terms.zone(&it).instant(on, 0)))
        }
        Next::AwaitDispute(_) | Next::Nothing => Need::Nothing,
        Next::Capture | Next::Begin(_) | Next::Finish(_) => Need::Now,
    }
}

fn next(app: &App, booking: &Booking) -> Next {
    // Only a balance has a date.
    let hotel = booking.balance_due_on().and_then(|_| app.hotel_of(&booking.terms).ok());
    let today = hotel.map_or(Night(0), |hotel| booking.terms.zone(&hotel).night_at(app.now_ms()));
    plan::next(booking, today)
}

/// Whether the hotel's list has what it must refund or collect by hand.
fn is_listed(app: &App, booking: &Booking) -> bool {
    let listed = app.open_payment(booking).ok().flatten();
    listed.map_or(Amount::ZERO, |open| open.overpaid) == app.overpaid(booking)
}

/// Takes one step, from its intent to its end. The end of a capture is returned instead, so that the
/// caller can record many together.
pub async fn step(app: &App, booking: &Booking) -> Result<Option<Step>, Stall> {
    let provider = || {
        let missing = || Unanswered::Unreachable("payments.providers does not name it".to_owned());
        app.payments().provider(&booking.payment.method).ok_or_else(missing)
    };
    match next(app, booking) {
        Next::Capture => return capture(app, provider()?, booking).await.map(Some),
        Next::Finish(number) => finish(app, provider()?, booking, number, true).await?,
        Next::Begin(_) => {
            let provider = provider()?;
            adopt_lost_steps(app, provider, booking).await?;
            let begun = app.transact(|transaction| {
                let Some(now) = app.reader().booking(booking.id) else { return Ok(None) };
                let Next::Begin(step) = next(app, &now) else { return Ok(None) };
                record(transaction, RecordStep::next(&now, step));
                Ok::<_, Error>(Some(now.payment.steps().len()))
            });
            if let Some((number, now)) = begun.await?.made.zip(app.reader().booking(booking.id)) {
                finish(app, provider, &now, number, false).await?;
            }
        }
        Next::Wait(_) | Next::AwaitDispute(_) | Next::Nothing => {
            let listed = app.transact(|transaction| {
                let now = app.reader().booking(booking.id);
                let overpaid = app.overpaid(now.as_deref().unwrap_or(booking));
                Open::change(transaction, booking, |open| open.overpaid = overpaid)
            });
            listed.await?;
        }
    }
    Ok(None)
}

/// Records what the provider has charged and refunded in entries that a restore has given up.
async fn adopt_lost_steps(
    app: &App,
    provider: &dyn PaymentProvider,
    booking: &Booking,
) -> Result<(), Stall> {
    let first = order(app, booking, 0, &Step::new(Kind::Capture, State::Done, Amount::ZERO));
    if first.history.is_some() {
        for (kind, report) in STEPS.call(provider.ordered(first)).await? {
            if !has_step(booking, &report.reference) {
                reported(app, booking.id, kind, &report).await?;
            }
        }
    }
    Ok(())
}

fn has_step(booking: &Booking, reference: &str) -> bool {
    booking.payment.steps().iter().any(|step| step.reference == reference)
}

async fn capture(
    app: &App,
    provider: &dyn PaymentProvider,
    booking: &Booking,
) -> Result<Step, Stall> {
    let step = Step::new(Kind::Capture, State::Pending, booking.payment.authorised());
    let moved = STEPS.call(provider.capture(order(app, booking, 0, &step))).await?;
    Ok(end_of(app, booking, step, moved).await?)
}

/// `is_repeated`: somebody may have given the order already.
async fn finish(
    app: &App,
    provider: &dyn PaymentProvider,
    booking: &Booking,
    number: usize,
    is_repeated: bool,
) -> Result<(), Stall> {
    let pending = |booking: &Booking| {
        booking.payment.steps().get(number).filter(|step| step.state == State::Pending).cloned()
    };
    let Some(step) = pending(booking) else { return Ok(()) };
    let order = order(app, booking, number, &step);
    let is_refund = step.kind == Kind::Refund;
    let known =
        if is_repeated { STEPS.call(provider.status(order, is_refund)).await? } else { None };
    // An order of another history may have had this number.
    let known = known
        .filter(|it| !matches!(it, Moved::Done { reference, .. } if has_step(booking, reference)));
    let moved = match known {
        Some(moved) => moved,
        None if is_refund => match STEPS.call(provider.refund(order)).await {
            Err(Unanswered::Disputed(_)) if plan::has_dispute(booking, &step, State::Done) => {
                Moved::Failed
            }
            answer => answer?,
        },
        None => STEPS.call(provider.charge(order)).await?,
    };
    if is_refund && moved == Moved::Failed && app.reader().has(Feature::FullLedger) {
        // Somebody may have refunded it at the provider, and no webhook has said so.
        for refund in STEPS.call(provider.own_refunds(order)).await? {
            reported(app, booking.id, Kind::ProviderRefund, &refund).await?;
        }
    }
    let ended = end_of(app, booking, step, moved).await?;
    Ok(record_end(app, booking, &ended, |now| pending(now).map(|_| number)).await?)
}

fn order<'a>(app: &App, booking: &'a Booking, number: usize, step: &Step) -> Order<'a> {
    let payment = &booking.payment;
    let paid = step.of.and_then(|of| payment.steps().get(usize::from(of)));
    let own = paid.map(|paid| &paid.reference).filter(|reference| !reference.is_empty());
    Order {
        intent: payment.intent,
        step: number,
        history: history::forks(app.reader())
            .last()
            .filter(|fork| booking.created_ms <= fork.at_ms)
            .map(|fork| fork.first),
        reference: own.unwrap_or(&payment.provider_reference),
        amount: step.amount,
        currency: booking.terms.currency,
    }
}

/// The step as it has ended. A dispute is recorded here, before that end, so that no crash can lose it.
async fn end_of(app: &App, booking: &Booking, step: Step, moved: Moved) -> Result<Step, Error> {
    Ok(match moved {
        Moved::Done { reference, amount } => Step { state: State::Done, amount, reference, ..step },
        Moved::Failed => Step { state: State::Failed, ..step },
        Moved::Disputed { dispute: reference } => {
            let payment = booking.payment.provider_reference.clone();
            let open = Reported { reference, payment, amount: step.amount, state: State::Pending };
            reported(app, booking.id, Kind::Dispute, &open).await?;
            Step { state: State::Done, ..step }
        }
    })
}

/// Records how a step has ended. `number` gives its number in the booking as it is then, or `None`
/// if somebody has recorded its end already.
pub(super) async fn record_end(
    app: &App,
    booking: &Booking,
    ended: &Step,
    number: impl Fn(&Booking) -> Option<usize>,
) -> Result<(), Error> {
    let recorded = app.transact(|transaction| {
        if let Some(now) = app.reader().booking(booking.id)
            && let Some(number) = number(&now)
        {
            record(transaction, RecordStep::at(&now, number, ended.clone()));
        }
        Ok::<_, Error>(())
    });
    recorded.await?;
    count_ends(ended, 1);
    Ok(())
}

/// Counts so many steps that have ended like this one.
pub(super) fn count_ends(ended: &Step, steps: usize) {
    let result = if ended.state == State::Done { "done" } else { "failed" };
    metrics::counter!("holdfast_payment_steps_total", "kind" => ended.kind.name(), "result" => result)
        .increment(steps as u64);
}
