//! What a provider reports by itself: disputes, inquiries, its own refunds, and refunds that fail.
//!
//! **Invariant:** a report that is repeated, or that comes after a later one, changes nothing.

use holdfast_api_types::error::Unavailable;
use holdfast_engine::Feature;
use holdfast_engine::booking::ledger::{Kind, State, Step};
use holdfast_engine::booking::{Booking, Payment};
use holdfast_engine::command::RecordStep;
use holdfast_engine::ids::BookingId;

use crate::payments::Reported;
use crate::payments::by_hand::{Open, note, record};
use crate::{App, Error};

/// Records a dispute, an inquiry or a refund made at the provider, or its new state.
pub async fn reported(
    app: &App,
    id: BookingId,
    kind: Kind,
    report: &Reported,
) -> Result<(), Error> {
    if kind != Kind::Dispute && !app.reader().has(Feature::FullLedger) {
        // The provider repeats its webhook for days.
        return Err(Error::Unavailable(Unavailable::Upgrading));
    }
    // An inquiry that becomes a dispute takes two steps.
    for _ in 0..2 {
        let Some(booking) = app.reader().booking(id) else {
            record_archived(app, id, |booking| news(&booking.payment, kind, report)).await?;
            continue;
        };
        if news(&booking.payment, kind, report).is_none() {
            break;
        }
        let recorded = app.transact(|transaction| {
            if let Some(now) = app.reader().booking(id)
                && let Some((number, step)) = news(&now.payment, kind, report)
            {
                app.record_and_unlist(transaction, &now, RecordStep::at(&now, number, step))?;
            }
            Ok::<_, Error>(())
        });
        recorded.await?;
    }
    Ok(())
}

/// The next step to record for a report, and its number.
fn news(payment: &Payment, kind: Kind, report: &Reported) -> Option<(usize, Step)> {
    let steps = payment.steps();
    let find = |kind: Kind| {
        steps.iter().enumerate().find(|(_, it)| it.kind == kind && it.reference == report.reference)
    };
    let to = |state, (number, step): (usize, &Step)| (number, Step { state, ..step.clone() });
    let open = |kind| find(kind).filter(|(_, step)| step.state == State::Pending);
    if let Some(inquiry) = open(Kind::Inquiry).filter(|_| kind == Kind::Dispute) {
        return Some(to(State::Failed, inquiry));
    }
    if kind == Kind::Inquiry && find(Kind::Dispute).is_some() {
        // The report is late, or an earlier build has recorded the inquiry as a dispute.
        let closed = open(Kind::Dispute).filter(|_| report.state == State::Failed);
        return closed.map(|dispute| to(State::Failed, dispute));
    }
    let Some(known) = find(kind) else {
        let is_paid = |step: &Step| {
            let is_first =
                step.kind == Kind::Capture && payment.provider_reference == report.payment;
            step.kind.takes() && !step.by_hand && (is_first || step.reference == report.payment)
        };
        let of = steps.iter().position(is_paid).and_then(|number| number.try_into().ok());
        let step = Step::new(kind, report.state, report.amount);
        return Some((steps.len(), Step { of, reference: report.reference.clone(), ..step }));
    };
    // A lost dispute can still be won, and a refund can still fail.
    let is_final = known.1.state == State::Failed && kind != Kind::Dispute;
    let is_news = !is_final && ![State::Pending, known.1.state].contains(&report.state);
    is_news.then(|| to(report.state, known))
}

/// A refund that counted as done has failed at the guest's bank.
pub async fn refund_failed(app: &App, id: BookingId, number: usize) -> Result<(), Error> {
    let failed = |booking: &Booking| {
        let step = booking.payment.steps().get(number);
        let step = step.filter(|step| step.kind == Kind::Refund && step.state != State::Failed)?;
        Some((number, Step { state: State::Failed, ..step.clone() }))
    };
    let recorded = app.transact(|transaction| {
        let Some(booking) = app.reader().booking(id) else { return Ok(false) };
        if let Some((number, step)) = failed(&booking) {
            record(transaction, RecordStep::at(&booking, number, step));
        }
        Ok::<_, Error>(true)
    });
    if recorded.await?.made { Ok(()) } else { record_archived(app, id, failed).await }
}

/// Records the step that `news` names beside an archived booking, and tells its hotel.
async fn record_archived(
    app: &App,
    id: BookingId,
    news: impl Fn(&Booking) -> Option<(usize, Step)>,
) -> Result<(), Error> {
    // Another deployment may use the same account.
    let Some(booking) = app.any_booking(id).await?.filter(|it| news(it).is_some()) else {
        return Ok(());
    };
    let recorded = app.transact(|transaction| {
        let Some((step, [before, after])) = app.record_late(transaction, &booking, &news)? else {
            return Ok(());
        };
        let action = match (step.kind, step.state) {
            (Kind::Dispute | Kind::Inquiry, _) => "disputed",
            (_, State::Failed) => "refund_failed",
            _ => "refunded",
        };
        let owed = |it: &Booking| it.expected_account().owed_to_guest;
        if owed(&before) != owed(&after) {
            Open::change(transaction, &after, |open| open.overpaid = owed(&after))?;
        }
        transaction.note(note(app, &after, action, step.amount)?);
        Ok::<_, Error>(())
    });
    recorded.await.map(drop)
}
