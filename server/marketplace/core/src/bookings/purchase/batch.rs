//! A batch of bookings, which move through two rounds of the log together.
//!
//! The first round holds the stays and records all intents. Then the provider is asked, and the
//! second round confirms, or declines and releases. **Invariant:** between any two steps an item is
//! in a state from which a single request with its key continues.

use std::sync::Arc;

use futures_util::future::{join, join_all};
use holdfast_api_types::error::Error;
use holdfast_engine::booking::Payment;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::command::DeclinePayment;
use holdfast_engine::hold::Status;
use holdfast_engine::ids::HoldId;
use holdfast_engine::{Command, Outcome, Verb};

use super::{Method, Purchase, PurchaseOutcome, name, unknown_if_temporary, void_if_expired};
use crate::app::{App, Applied, Done};
use crate::batch::{Results, Round, in_order, waves};
use crate::holds::batch::prefetch;
use crate::holds::expected_in;
use crate::idempotency::{Begun, Claim};
use crate::payments::{Authorisation, Charge, PaymentProvider};
use crate::waits;

/// An item that moves with the rounds.
struct Member<'a> {
    position: usize,
    purchase: &'a Purchase<'a>,
    provider: &'a dyn PaymentProvider,
    hotel: Arc<Hotel>,
    hold: HoldId,
    intent: u128,
    _claim: Claim,
}

/// A member whose intent is in the log.
struct Paying<'a> {
    member: Member<'a>,
    payment: Payment,
    charge: Charge,
}

/// An item that has left the rounds, or never was in them.
struct Leaver<'a> {
    position: usize,
    purchase: &'a Purchase<'a>,
    next: Next<'a>,
}

/// What is left to do for an item outside the rounds.
enum Next<'a> {
    /// All steps of a single request, which skips those that are in the log.
    Everything,
    /// Record an answer of the provider that is neither a yes nor a no.
    Record(Box<Paying<'a>>, Option<Authorisation>),
    /// The payment with this intent is authorised, but has made no booking.
    Unconfirmed(&'a dyn PaymentProvider, u128, Error),
    Fail(Error),
}

/// Decides each of one principal's purchases as [`Purchase::run`] does. Returns the results in their
/// order.
pub async fn purchase_all(purchases: &[Purchase<'_>]) -> Vec<Result<Done<PurchaseOutcome>, Error>> {
    let Some(by) = purchases.first().map(|first| first.by) else { return Vec::new() };
    let mut results = Vec::with_capacity(purchases.len());
    let waves = waves(purchases, by.wave_items_max(), |purchase| purchase.idempotency.key);
    for wave in waves {
        let mut round = Round::with_capacity(2 * wave.len());
        let mut members = Vec::with_capacity(wave.len());
        let mut alone = Vec::new();
        let now = by.app.now_ms();
        prefetch(by.app, wave.iter().filter_map(|(_, purchase)| purchase.draft.stay.as_deref()));
        for (position, purchase) in wave {
            match Member::join(position, purchase, now, &mut round) {
                Some(member) => members.push(member),
                None => alone.push(Leaver { position, purchase, next: Next::Everything }),
            }
        }
        // The first round is queued before any other item waits for rooms.
        let rounds = run_rounds(by.app, round, members, &mut results);
        let (leavers, others) = join(rounds, finish_all(alone)).await;
        results.extend(others);
        results.extend(finish_all(leavers).await);
    }
    in_order(results)
}

/// Adds the results of the members that are booked, and returns the others.
async fn run_rounds<'a>(
    app: &App,
    first: Round,
    members: Vec<Member<'a>>,
    results: &mut Results<Done<PurchaseOutcome>>,
) -> Vec<Leaver<'a>> {
    let Some(outcomes) = first.submit(app).await else { return one_by_one(members) };
    let mut outcomes = outcomes.into_iter();
    let mut leavers = Vec::new();
    let mut paying = Vec::with_capacity(members.len());
    for member in members {
        match member.begun(&mut outcomes) {
            Ok(Some((payment, charge))) => paying.push(Paying { member, payment, charge }),
            Ok(None) => leavers.push(member.leave(Next::Everything)),
            Err(error) => leavers.push(member.leave(Next::Fail(error))),
        }
    }

    let answers = authorise_all(&paying).await;

    let mut second = Round::with_capacity(paying.len());
    let mut members = Vec::with_capacity(paying.len());
    // For each member, whether it is confirmed and not declined.
    let mut confirms = Vec::with_capacity(paying.len());
    for (paying, answer) in paying.into_iter().zip(answers) {
        let Member { position, purchase, hold, intent, .. } = paying.member;
        match answer {
            Some(Authorisation::Granted { reference }) => {
                let payment = Payment { provider_reference: reference, ..paying.payment };
                let confirm = purchase.confirmation(hold, payment);
                second.push(Command::keyed(purchase.idempotency, confirm), None);
                members.push(paying.member);
                confirms.push(true);
            }
            Some(Authorisation::Declined) => {
                let principal = purchase.by.acting();
                let decline = Verb::DeclinePayment(DeclinePayment { hold, principal, intent });
                second.push(Command::keyed(purchase.idempotency, decline), None);
                if purchase.draft.stay.is_some() {
                    second.push(purchase.release(hold), None);
                }
                members.push(paying.member);
                confirms.push(false);
            }
            other => {
                let next = Next::Record(Box::new(paying), other);
                leavers.push(Leaver { position, purchase, next });
            }
        }
    }

    let Some(outcomes) = second.submit(app).await else {
        leavers.extend(one_by_one(members));
        return leavers;
    };
    let mut outcomes = outcomes.into_iter();
    for (member, is_confirm) in members.into_iter().zip(confirms) {
        let outcome = next_of(&mut outcomes);
        if !is_confirm && member.purchase.draft.stay.is_some() {
            // That of the release.
            outcomes.next();
        }
        match outcome {
            Ok(applied) => results.push((member.position, member.purchase.conclude(Ok(applied)))),
            Err(error) if is_confirm => {
                let next = Next::Unconfirmed(member.provider, member.intent, error);
                leavers.push(member.leave(next));
            }
            Err(error) => leavers.push(member.leave(Next::Fail(error))),
        }
    }
    leavers
}

/// The results of a round that are not read yet.
type Outcomes = std::vec::IntoIter<Result<Applied, Error>>;

fn next_of(outcomes: &mut Outcomes) -> Result<Applied, Error> {
    outcomes.next().unwrap_or(Err(Error::Internal))
}

fn one_by_one(members: Vec<Member<'_>>) -> Vec<Leaver<'_>> {
    members.into_iter().map(|member| member.leave(Next::Everything)).collect()
}

/// Asks the providers for all payments at once.
async fn authorise_all(paying: &[Paying<'_>]) -> Vec<Option<Authorisation>> {
    let mut answers = Vec::with_capacity(paying.len());
    for Paying { member, charge, .. } in paying {
        answers.push(member.provider.wait_for(member.provider.authorise(charge)));
    }
    // Does not occupy a place while it waits for the providers.
    waits::outside(waits::in_turn(join_all(answers))).await
}

async fn finish_all(leavers: Vec<Leaver<'_>>) -> Results<Done<PurchaseOutcome>> {
    let mut finishing = Vec::with_capacity(leavers.len());
    for leaver in leavers {
        finishing.push(leaver.finish());
    }
    join_all(finishing).await
}

impl<'a> Member<'a> {
    /// Adds the commands of a purchase to the first round, if it is new, pays by card,
    /// and has its rooms at once.
    fn join(
        position: usize,
        purchase: &'a Purchase<'a>,
        now: LogTimeMs,
        round: &mut Round,
    ) -> Option<Self> {
        let Purchase { by, draft, idempotency } = *purchase;
        let Ok(Method::Provider(provider)) = purchase.method() else { return None };
        let Ok(Begun::First(claim)) = by.begin(idempotency) else { return None };
        if !provider.keeps_card()
            || purchase.has_key_of_stay()
            || purchase.check_declines().is_err()
        {
            return None;
        }
        let (hold, hotel, expected_total) = if let Some(stay) = &draft.stay {
            let request = by.resolve(stay, now).ok()?;
            let hold = request.hold.id;
            let hotel = Arc::clone(&request.hotel);
            if !provider.takes(hotel.draft.currency)
                || !request.join_round(by.app, purchase.hold_key(), now, round)
            {
                return None;
            }
            (hold, hotel, None)
        } else {
            let (hold, hotel) = by.visible_hold(draft.hold).ok()?;
            let currency = hold.terms.currency;
            let is_active = matches!(hold.status_at(now), Status::Active);
            if !is_active || !provider.takes(currency) {
                return None;
            }
            (hold.terms.id, hotel, expected_in(draft.expected_total.as_ref(), currency).ok()?)
        };
        // If the stay's hold is refused, this command finds no hold and stores nothing.
        let begin = purchase.begin_payment(hold, name(idempotency), expected_total);
        let intent = begin.intent;
        round.push(Command::keyed(idempotency, Verb::BeginPayment(begin)), None);
        Some(Self { position, purchase, provider, hotel, hold, intent, _claim: claim })
    }

    /// Reads this member's results of the first round. `None` if another request with its key came
    /// first.
    fn begun(&self, outcomes: &mut Outcomes) -> Result<Option<(Payment, Charge)>, Error> {
        let purchase = self.purchase;
        let held = purchase.draft.stay.as_deref().map(|stay| (stay, next_of(outcomes)));
        let begun = next_of(outcomes);
        if let Some((stay, held)) = held
            && held.map_err(|error| purchase.by.explain(stay, error))?.replayed
        {
            return Ok(None);
        }
        let Outcome::HoldChanged(hold) = begun?.made else { return Ok(None) };
        if !matches!(hold.status, Status::Confirming(payment) if payment.intent == self.intent) {
            return Ok(None);
        }
        let mut payment = purchase.payment(self.intent, &hold.terms);
        let charge = purchase.charge(self.provider, &self.hotel, &hold.terms, &mut payment)?;
        Ok(Some((payment, charge)))
    }

    /// Gives up the claim on the key.
    fn leave(self, next: Next<'a>) -> Leaver<'a> {
        Leaver { position: self.position, purchase: self.purchase, next }
    }
}

impl Leaver<'_> {
    async fn finish(self) -> (usize, Result<Done<PurchaseOutcome>, Error>) {
        let Self { position, purchase, next } = self;
        // Boxed, so that the items that only fail stay small.
        let answer = match next {
            Next::Everything => match &purchase.draft.stay {
                Some(stay) => Box::pin(purchase.hold_and_pay(stay)).await,
                None => Box::pin(purchase.pay_and_confirm(purchase.draft.hold)).await,
            },
            Next::Record(paying, answer) => {
                let Paying { member, payment, .. } = *paying;
                Box::pin(purchase.record_answer(member.provider, member.hold, payment, answer))
                    .await
            }
            Next::Unconfirmed(provider, intent, error) => {
                void_if_expired(provider, intent, &error).await;
                Err(unknown_if_temporary(error))
            }
            Next::Fail(error) => Err(error),
        };
        if let Err(error) = &answer
            && purchase.draft.stay.is_some()
        {
            Box::pin(purchase.release_after(error)).await;
        }
        if let Err(error) = &answer {
            Box::pin(purchase.count_decline(error)).await;
        }
        (position, purchase.conclude(answer))
    }
}
