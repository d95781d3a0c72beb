//! The steps for one booking: record the intent, give the order, record its end.
//!
//! A crash between any two leaves a ledger from which the next leader goes on. **Invariant:** a
//! charge or refund is ordered only while the log has it as pending, always under the same number.

use holdfast_app::payment::by_hand::{Open, note, record};
use holdfast_app::payment::plan::{self, Next};
use holdfast_app::payment::{Moved, Order, PaymentProvider, STEPS, Unanswered};
use holdfast_app::{App, Error};
use holdfast_engine::Night;
use holdfast_engine::booking::Booking;
use holdfast_engine::booking::ledger::{Kind, State, Step};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::command::RecordStep;
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;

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
        Next::Wait(_) | Next::Nothing if !is_listed(app, booking) => Need::Now,
        Next::Wait(on) => {
            let hotel = app.hotel_of(&booking.terms);
            hotel.map_or(Need::Nothing, |it| Need::At(booking.terms.zone(&it).instant(on, 0)))
        }
        Next::Nothing => Need::Nothing,
        Next::Capture | Next::Begin(_) | Next::Finish(_) => Need::Now,
    }
}

fn next(app: &App, booking: &Booking) -> Next {
    // Only a balance has a date.
    let hotel = booking.balance_due_on().and_then(|_| app.hotel_of(&booking.terms).ok());
    let today = hotel.map_or(Night(0), |hotel| booking.terms.zone(&hotel).night_at(app.now_ms()));
    plan::next(booking, today)
}

/// Whether the hotel's list has what it must refund by hand.
fn is_listed(app: &App, booking: &Booking) -> bool {
    let listed = app.open_payment(booking).ok().flatten();
    listed.map_or(Amount::ZERO, |open| open.overpaid) == plan::to_refund(booking)
}

/// Takes one step, from its intent to its end.
pub async fn step(app: &App, booking: &Booking) -> Result<(), Stall> {
    let provider = || {
        let missing = || Unanswered::Unreachable("payments.providers does not name it".to_owned());
        app.payments().provider(&booking.payment.method).ok_or_else(missing)
    };
    match next(app, booking) {
        Next::Capture => capture(app, provider()?, booking).await,
        Next::Finish(number) => finish(app, provider()?, booking, (number, true)).await,
        Next::Begin(_) => {
            let provider = provider()?;
            let begun = app.transact(|transaction| {
                let Some(now) = app.reader().booking(booking.id) else { return Ok(None) };
                let Next::Begin(step) = next(app, &now) else { return Ok(None) };
                record(transaction, RecordStep::next(&now, step));
                Ok::<_, Error>(Some(now.payment.steps().len()))
            });
            match begun.await?.made.zip(app.reader().booking(booking.id)) {
                Some((number, now)) => finish(app, provider, &now, (number, false)).await,
                None => Ok(()),
            }
        }
        Next::Wait(_) | Next::Nothing => {
            let listed = app.transact(|transaction| {
                let now = app.reader().booking(booking.id);
                let overpaid = plan::to_refund(now.as_deref().unwrap_or(booking));
                Open::change(transaction, booking, |open| open.overpaid = overpaid)
            });
            listed.await?;
            Ok(())
        }
    }
}

async fn capture(
    app: &App,
    provider: &dyn PaymentProvider,
    booking: &Booking,
) -> Result<(), Stall> {
    let step = Step::new(Kind::Capture, State::Pending, booking.payment.authorised());
    let moved = STEPS.call(provider.capture(order(booking, 0, &step))).await?;
    let ended = ended(app, booking, step, moved).await?;
    let recorded = app.transact(|transaction| {
        let now = app.reader().booking(booking.id);
        let is_open = |now: &Booking| now.payment.steps().iter().all(|it| it.kind != Kind::Capture);
        if let Some(now) = now.filter(|now| is_open(now)) {
            record(transaction, RecordStep::next(&now, ended.clone()));
        }
        Ok::<_, Error>(())
    });
    recorded.await?;
    count(&ended);
    Ok(())
}

/// `is_repeated`: somebody may have given the order already.
async fn finish(
    app: &App,
    provider: &dyn PaymentProvider,
    booking: &Booking,
    (number, is_repeated): (usize, bool),
) -> Result<(), Stall> {
    let pending = |booking: &Booking| {
        booking.payment.steps().get(number).filter(|step| step.state == State::Pending).cloned()
    };
    let Some(step) = pending(booking) else { return Ok(()) };
    let (order, is_refund) = (order(booking, number, &step), step.kind == Kind::Refund);
    let known =
        if is_repeated { STEPS.call(provider.status(order, is_refund)).await? } else { None };
    let moved = match known {
        Some(moved) => moved,
        None if is_refund => STEPS.call(provider.refund(order)).await?,
        None => STEPS.call(provider.charge(order)).await?,
    };
    let ended = ended(app, booking, step, moved).await?;
    let recorded = app.transact(|transaction| {
        if let Some(now) = app.reader().booking(booking.id).filter(|now| pending(now).is_some()) {
            record(transaction, RecordStep::at(&now, number, ended.clone()));
        }
        Ok::<_, Error>(())
    });
    recorded.await?;
    count(&ended);
    Ok(())
}

fn order<'a>(booking: &'a Booking, number: usize, step: &Step) -> Order<'a> {
    let payment = &booking.payment;
    let paid = step.of.and_then(|of| payment.steps().get(usize::from(of)));
    let own = paid.map(|paid| &paid.reference).filter(|reference| !reference.is_empty());
    Order {
        intent: payment.intent,
        step: number,
        reference: own.unwrap_or(&payment.provider_reference),
        amount: step.amount,
        currency: booking.terms.currency,
    }
}

/// The step as it has ended. A dispute is recorded first, so that no crash can lose it.
async fn ended(app: &App, booking: &Booking, step: Step, moved: Moved) -> Result<Step, Error> {
    Ok(match moved {
        Moved::Done { reference, amount } => Step { state: State::Done, amount, reference, ..step },
        Moved::Failed => Step { state: State::Failed, ..step },
        Moved::Disputed { dispute: reference } => {
            let open = Step { reference, ..Step::new(Kind::Dispute, State::Pending, step.amount) };
            dispute(app, booking.id, &open).await?;
            Step { state: State::Done, ..step }
        }
    })
}

fn count(step: &Step) {
    let result = if step.state == State::Done { "done" } else { "failed" };
    metrics::counter!("holdfast_payment_steps_total", "kind" => step.kind.name(), "result" => result)
        .increment(1);
}

/// Records a dispute, or its new state. One that has ended is not opened again.
pub async fn dispute(app: &App, id: BookingId, step: &Step) -> Result<(), Error> {
    let recorded = app.transact(|transaction| {
        let Some(booking) = app.reader().booking(id) else { return Ok(false) };
        let steps = booking.payment.steps();
        let is_same = |it: &Step| it.kind == Kind::Dispute && it.reference == step.reference;
        let number = steps.iter().position(is_same).unwrap_or(steps.len());
        let is_news = |it: &Step| it.state != step.state && step.state != State::Pending;
        if steps.get(number).is_none_or(is_news) {
            record(transaction, RecordStep::at(&booking, number, step.clone()));
        }
        Ok::<_, Error>(true)
    });
    if recorded.await?.made {
        Ok(())
    } else {
        note_archived(app, id, "disputed", step.amount).await
    }
}

/// A refund that counted as done has failed at the guest's bank.
pub async fn refund_failed(app: &App, id: BookingId, number: usize) -> Result<(), Error> {
    let recorded = app.transact(|transaction| {
        let Some(booking) = app.reader().booking(id) else { return Ok(false) };
        let is_open = |it: &&Step| it.kind == Kind::Refund && it.state != State::Failed;
        if let Some(step) = booking.payment.steps().get(number).filter(is_open) {
            let failed = Step { state: State::Failed, ..step.clone() };
            record(transaction, RecordStep::at(&booking, number, failed));
        }
        Ok::<_, Error>(true)
    });
    if recorded.await?.made {
        return Ok(());
    }
    let booking = app.node().archived(id).await.or(Err(Error::Internal))?;
    let amount = booking.and_then(|it| Some(it.payment.steps().get(number)?.amount));
    note_archived(app, id, "refund_failed", amount.unwrap_or(Amount::ZERO)).await
}

/// An archived booking cannot change, so only the audit trail and the node's log learn of it.
async fn note_archived(
    app: &App,
    id: BookingId,
    action: &str,
    amount: Amount,
) -> Result<(), Error> {
    // Another deployment may use the same account.
    let Some(booking) = app.node().archived(id).await.or(Err(Error::Internal))? else {
        return Ok(());
    };
    tracing::warn!(
        booking = %id, action,
        "the payment of an archived booking has changed at the provider: its ledger does not show \
         that, and its guest may be owed money. Look at the payment there"
    );
    let noted = app.transact(|transaction| {
        transaction.note(note(app, &booking, action, amount)?);
        Ok::<_, Error>(())
    });
    noted.await?;
    Ok(())
}
