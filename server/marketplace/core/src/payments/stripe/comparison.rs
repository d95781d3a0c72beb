//! The daily comparison of Stripe's lists with the ledgers (ADR 0088).
//!
//! What a lost webhook would have reported is recorded first. **Invariant:** a comparison counts only
//! once it has ended, so the next one covers whatever a crash has left out.

use std::collections::{BTreeMap, HashSet};

use holdfast_api_types::error::Error;
use holdfast_api_types::instant;
use holdfast_api_types::money::Money;
use holdfast_api_types::page::{self, Page, Paging};
use holdfast_api_types::payment::marketplace::{DifferenceKind, DifferenceView, DifferencesView};
use holdfast_engine::booking::Booking;
use holdfast_engine::booking::ledger::{Kind, State, Step};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::codec::{Decode, Encode};
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::{Amount, Currency, iso4217};
use serde_json::Value;

use super::api::{lacks, path_of, text};
use super::{METHODS, Movement, Stripe, amount, origin, refund_state};
use crate::payments::limits::{
    COMPARISON_EVERY_MS, DIFFERENCE_AFTER_MS, DIFFERENCE_MS_KEPT, DISPUTES_MS_COMPARED,
};
use crate::payments::settle::Stall;
use crate::payments::{STEPS, Unanswered, provider_reports};
use crate::registry::{Row, Table};
use crate::{App, history};

#[derive(Encode, Decode)]
struct Progress {
    due_ms: LogTimeMs,
    compared_ms: Option<LogTimeMs>,
    /// Payments before this time are compared.
    until_ms: LogTimeMs,
    /// The first index after the last restore.
    history: Option<u64>,
}

impl Row for Progress {
    type Id = ();
    const TABLE: Table = Table::Comparison;
}

/// Stored by the digest of its reference.
#[derive(Clone, PartialEq, Eq, Encode, Decode)]
struct Difference {
    kind: DifferenceKind,
    booking: BookingId,
    reference: String,
    currency: Currency,
    at_provider: Option<Amount>,
    in_ledger: Option<Amount>,
    since_ms: LogTimeMs,
}

impl Row for Difference {
    type Id = u128;
    const TABLE: Table = Table::Differences;

    fn expires_ms(&self) -> Option<LogTimeMs> {
        // Nothing else knows of a payment without a booking.
        self.in_ledger.map(|_| self.since_ms + DIFFERENCE_MS_KEPT)
    }
}

struct Comparison<'a> {
    app: &'a App,
    stripe: &'a Stripe,
    /// Stripe's ids of all that was compared.
    seen: HashSet<String>,
}

pub fn show(app: &App) {
    let count = app.reader().registry().count(Table::Differences as u8);
    metrics::gauge!("holdfast_payment_differences").set(if app.node().leads() {
        count as f64
    } else {
        0.0
    });
}

pub async fn run_if_due(app: &App, stripe: &Stripe) -> Result<(), Stall> {
    let now = app.now_ms();
    let ago = |ms| LogTimeMs(now.0.saturating_sub(ms));
    let history = history::forks(app.reader()).last().map(|fork| fork.first);
    let due_ms = now + COMPARISON_EVERY_MS;
    let Some(last) = app.row::<Progress>(())? else {
        let first =
            Progress { due_ms, compared_ms: None, until_ms: ago(DIFFERENCE_MS_KEPT), history };
        return Ok(app.put_row((), &first).await?);
    };
    // The payments of bookings that a restore has given up may be only minutes old.
    let until_ms = match last.history == history {
        true if now < last.due_ms => return Ok(()),
        true => ago(DIFFERENCE_AFTER_MS),
        false => now,
    };
    let mut comparison = Comparison { app, stripe, seen: HashSet::new() };
    comparison.of_list("disputes", ago(DISPUTES_MS_COMPARED), now).await?;
    // A refund can fail weeks later.
    comparison.of_list("refunds", last.until_ms.min(ago(DIFFERENCE_MS_KEPT)), until_ms).await?;
    comparison.of_list("payment_intents", last.until_ms, until_ms).await?;
    comparison.of_ledgers(last.until_ms, until_ms).await?;
    Ok(app.put_row((), &Progress { due_ms, compared_ms: Some(now), until_ms, history }).await?)
}

impl Stripe {
    /// Lists at once a payment without a booking whose refund has failed.
    pub async fn compare_refund(&self, app: &App, refund: &Value) -> Result<(), Stall> {
        tracing::warn!(
            "the refund of a payment without a booking has failed: its guest is owed the money. See \
             GET /v1/admin/payments/differences"
        );
        Comparison { app, stripe: self, seen: HashSet::new() }.of_object(refund).await
    }
}

impl Comparison<'_> {
    async fn of_list(
        &mut self,
        path: &str,
        from: LogTimeMs,
        until: LogTimeMs,
    ) -> Result<(), Stall> {
        let seconds = |at: LogTimeMs| (at.0 / 1_000).to_string();
        let filters = [("created[gte]", seconds(from)), ("created[lt]", seconds(until))];
        let mut last = None;
        loop {
            let page = self.stripe.background.page(path, &filters, last.as_ref());
            let (mut objects, has_more) = STEPS.call(page).await?;
            for object in &objects {
                self.of_object(object).await?;
            }
            if !has_more {
                return Ok(());
            }
            last = objects.pop();
        }
    }

    /// The steps of that time which no list had, and the differences of earlier days.
    async fn of_ledgers(&mut self, from: LogTimeMs, until: LogTimeMs) -> Result<(), Stall> {
        let (app, live_ms) = (self.app.clone(), self.app.live_since_ms()?);
        let steps =
            tokio::task::spawn_blocking(move || steps_between(&app, from.max(live_ms), until));
        let mut expected = steps.await.or(Err(Error::Internal))?;
        for (id, earlier) in Vec::from_iter(self.app.rows::<Difference>(None)) {
            if earlier.since_ms < live_ms {
                self.app.remove_row::<Difference>(id).await?;
            } else {
                expected.insert(earlier.reference.clone(), earlier);
            }
        }
        for (reference, unless_found) in expected {
            if self.seen.contains(&reference) {
                continue;
            }
            match STEPS.call(self.stripe.background.find(&path_of(&reference))).await? {
                Some(object) => self.of_object(&object).await?,
                None => self.keep(Difference { at_provider: None, ..unless_found }).await?,
            }
        }
        Ok(())
    }

    async fn of_object(&mut self, object: &Value) -> Result<(), Stall> {
        let id = text(object, "id")?;
        self.seen.insert(id.to_owned());
        let (kind, booking, moved) = match (text(object, "object")?, origin(object)) {
            ("dispute", _) => return self.record(STEPS.call(self.stripe.dispute(id)).await?).await,
            ("refund", None) => {
                let Ok(payment) = text(object, "payment_intent") else { return Ok(()) };
                return self
                    .record(STEPS.call(self.stripe.dashboard_refunds(payment)).await?)
                    .await;
            }
            ("refund", Some((booking, Some(number))))
                if self.app.any_booking(booking).await?.is_some() =>
            {
                if matches!(text(object, "status")?, "failed" | "canceled") {
                    self.record_failure(booking, number, id).await?;
                }
                (DifferenceKind::Refund, booking, "amount")
            }
            // It returns a payment that has no booking.
            ("refund", Some(_)) => {
                let path = path_of(text(object, "payment_intent")?);
                let payment = STEPS.call(self.stripe.background.get(&path, &[])).await?;
                return Box::pin(self.of_object(&payment)).await;
            }
            ("payment_intent", Some((booking, _))) => {
                (DifferenceKind::Payment, booking, "amount_received")
            }
            _ => return Ok(()),
        };
        let mut at_provider = succeeded(object, moved)?;
        let known = self.app.any_booking(booking).await?;
        if known.is_none() && kind == DifferenceKind::Payment && at_provider > Amount::ZERO {
            // The remedy for a payment without a booking is to refund it.
            for refund in
                STEPS.call(self.stripe.background.list("refunds", "payment_intent", id)).await?
            {
                if refund_state(&refund)? != State::Failed {
                    at_provider = at_provider.saturating_sub(amount(&refund, "amount")?);
                }
            }
        }
        let in_ledger = known.map(|it| {
            let mut own = moved_steps(&it).filter(|(reference, _)| *reference == id);
            own.next().map_or(Amount::ZERO, |(_, step)| step.amount)
        });
        let currency = iso4217::find(&text(object, "currency")?.to_uppercase());
        let difference = Difference {
            kind,
            booking,
            reference: id.to_owned(),
            currency: currency.ok_or_else(|| lacks("currency"))?,
            at_provider: Some(at_provider),
            in_ledger,
            since_ms: self.app.now_ms(),
        };
        Ok(self.keep(difference).await?)
    }

    async fn record(&self, movements: Vec<Movement>) -> Result<(), Stall> {
        for Movement { booking, kind, report } in movements {
            match provider_reports::reported(self.app, booking, kind, &report).await {
                // A full ledger must not stop the comparison of all others.
                Err(error) if error.refused().is_none() => return Err(error.into()),
                _ => {}
            }
        }
        Ok(())
    }

    /// After a restore, another refund may have the step's number.
    async fn record_failure(
        &self,
        id: BookingId,
        number: usize,
        reference: &str,
    ) -> Result<(), Error> {
        let booking = self.app.any_booking(id).await?;
        let step = booking.as_ref().and_then(|it| it.payment.steps().get(number));
        if step.is_some_and(|step| step.reference == reference) {
            provider_reports::refund_failed(self.app, id, number).await?;
        }
        Ok(())
    }

    /// Stores it if the amounts differ, and otherwise removes an earlier one.
    async fn keep(&self, found: Difference) -> Result<(), Error> {
        let id = self.app.sealer().digest(found.reference.as_bytes());
        let earlier = self.app.row::<Difference>(id)?;
        if found.at_provider == Some(found.in_ledger.unwrap_or_default()) {
            return if earlier.is_some() {
                self.app.remove_row::<Difference>(id).await
            } else {
                Ok(())
            };
        }
        let since_ms = earlier.as_ref().map_or(found.since_ms, |it| it.since_ms);
        let found = Difference { since_ms, ..found };
        if earlier.as_ref() == Some(&found) { Ok(()) } else { self.app.put_row(id, &found).await }
    }
}

fn succeeded(object: &Value, field: &str) -> Result<Amount, Unanswered> {
    if object["status"] == "succeeded" { amount(object, field) } else { Ok(Amount::ZERO) }
}

/// The payments and refunds that a provider has made for a booking, each with the provider's id.
fn moved_steps(booking: &Booking) -> impl Iterator<Item = (&str, &Step)> {
    let steps = booking.payment.steps().iter().filter(|step| {
        (step.kind.takes() || step.kind.refunds()) && step.state == State::Done && !step.by_hand
    });
    let first = booking.payment.provider_reference.as_str();
    steps.map(move |step| (if step.kind == Kind::Capture { first } else { &step.reference }, step))
}

/// By Stripe's id, each as the difference that it is if Stripe lacks it. Reads all bookings in memory.
fn steps_between(app: &App, from: LogTimeMs, until: LogTimeMs) -> BTreeMap<String, Difference> {
    let mut found = BTreeMap::new();
    app.reader().for_each_booking(|booking| {
        let steps = moved_steps(booking).filter(|(_, step)| (from..until).contains(&step.at_ms));
        for (reference, step) in steps.filter(|_| METHODS.contains(&&*booking.payment.method)) {
            let kind =
                if step.kind.takes() { DifferenceKind::Payment } else { DifferenceKind::Refund };
            found.insert(
                reference.to_owned(),
                Difference::of(kind, booking, reference, step.amount, app.now_ms()),
            );
        }
    });
    found
}

impl Difference {
    fn of(
        kind: DifferenceKind,
        booking: &Booking,
        reference: &str,
        amount: Amount,
        since_ms: LogTimeMs,
    ) -> Self {
        Self {
            kind,
            booking: booking.id,
            reference: reference.to_owned(),
            currency: booking.terms.currency,
            at_provider: None,
            in_ledger: Some(amount),
            since_ms,
        }
    }

    fn view(self) -> DifferenceView {
        let money = |amount| Money::new(amount, self.currency);
        DifferenceView {
            kind: self.kind,
            booking_id: self.booking.to_string(),
            at_provider: self.at_provider.map(money),
            in_ledger: self.in_ledger.map(money),
            since: instant::utc(self.since_ms),
            provider_reference: self.reference,
        }
    }
}

impl App {
    /// What the comparisons have found, and the steps that are stuck now. For admins. Run it as bulk work.
    pub fn payment_differences(&self, paging: &Paging) -> Result<DifferencesView, Error> {
        let stuck = self.stuck_steps().map(|(booking, step)| {
            let reference = &booking.payment.provider_reference;
            (
                booking.id.0,
                Difference::of(DifferenceKind::Step, &booking, reference, step.amount, step.at_ms),
            )
        });
        let all = self.rows::<Difference>(None).chain(stuck);
        let Page { items, next_cursor } = page::of_ids(paging, all)?.map(Difference::view);
        let compared_at = self.row::<Progress>(())?.and_then(|it| it.compared_ms).map(instant::utc);
        Ok(DifferencesView { compared_at, items, next_cursor })
    }
}

#[cfg(test)]
mod tests {
    use holdfast_engine::codec::{decode, encode};

    use super::*;

    #[test]
    fn stored_comparisons_stay_readable() {
        let progress: Progress = decode(&encode(&(1u64, Some(2u64), 3u64, Some(4u64)))).unwrap();
        assert_eq!((progress.due_ms.0, progress.until_ms.0, progress.history), (1, 3, Some(4)));
        let fields = (1u32, 2u128, "re_1", Currency::THB, Some(Amount(3)), None::<Amount>, 4u64);
        let stored: Difference = decode(&encode(&fields)).unwrap();
        assert_eq!((stored.kind, stored.booking.0), (DifferenceKind::Refund, 2));
        assert_eq!((stored.at_provider, stored.expires_ms()), (Some(Amount(3)), None));
    }
}
