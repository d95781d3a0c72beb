//! A batch of holds: price all, admit all, and submit the admitted ones as one round.
//!
//! **Invariant:** the admitted items are in the log's queue before any other item waits for rooms,
//! so a batch never waits for its own tickets.

use futures_util::future::{join, join_all};
use holdfast_api_types::error::Error;
use holdfast_api_types::hold::draft::HoldDraft;
use holdfast_engine::admission::Admission;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::{Command, Idempotency, Verb};

use super::request::HoldRequest;
use super::{Held, held};
use crate::app::{App, Done, OnBehalfOf};
use crate::batch::{Results, Round, in_order, waves};
use crate::stages::{self, Stage};

/// An item with its position in the batch.
type Numbered<'a> = (usize, &'a (&'a HoldDraft, Idempotency));

impl OnBehalfOf<'_> {
    /// Decides each item as [`Self::hold`] does. Returns the results in the order of the items.
    pub async fn hold_all(
        self,
        items: &[(&HoldDraft, Idempotency)],
    ) -> Vec<Result<Done<Held>, Error>> {
        let mut results = Vec::with_capacity(items.len());
        let waves = waves(items, self.wave_items_max(), |item| item.1.key);
        for wave in waves {
            self.hold_wave(wave, &mut results).await;
        }
        in_order(results)
    }

    async fn hold_wave(self, mut wave: Vec<Numbered<'_>>, results: &mut Results<Done<Held>>) {
        let app = self.app;
        let now = app.now_ms();
        prefetch(app, wave.iter().map(|(_, item)| item.0));
        let (mut claims, mut alone) = app.in_flight().claim_all(&mut wave, |(_, item)| item.1.key);
        // Pricing prefetches what admission reads.
        let mut priced = Vec::with_capacity(wave.len());
        for item in wave {
            let (draft, key) = *item.1;
            if !app.reader().has_answer(key.key)
                && let Ok(request) = self.resolve(draft, now)
            {
                priced.push((item, request));
            } else {
                alone.push(item);
            }
        }
        stages::enter(Stage::Admission);
        let mut round = Round::with_capacity(priced.len());
        let mut admitted = Vec::with_capacity(priced.len());
        for (item, request) in priced {
            let (_, key) = *item.1;
            if request.join_round(app, key, now, &mut round) {
                admitted.push(item);
            } else {
                alone.push(item);
            }
        }
        alone.iter().for_each(|(_, item)| claims.release(item.1.key));
        // The round is polled first.
        let (outcomes, others) = join(round.submit(app), self.hold_each(alone)).await;
        drop(claims);
        results.extend(others);
        let Some(outcomes) = outcomes else {
            results.extend(self.hold_each(admitted).await);
            return;
        };
        for ((position, &(draft, _)), outcome) in admitted.into_iter().zip(outcomes) {
            let outcome = outcome.map_err(|error| self.explain(draft, error));
            results.push((position, outcome.and_then(held)));
        }
    }

    /// Decides items as single requests, all at once.
    async fn hold_each(self, items: Vec<Numbered<'_>>) -> Results<Done<Held>> {
        let mut holds = Vec::with_capacity(items.len());
        for (position, &(draft, key)) in items {
            holds.push(async move { (position, self.hold(draft, key).await) });
        }
        join_all(holds).await
    }
}

/// Loads the records and prices of all drafts at once, instead of waiting for one after another.
pub(crate) fn prefetch<'a>(app: &App, drafts: impl Iterator<Item = &'a HoldDraft> + Clone) {
    app.reader().prefetch_offers(drafts.flat_map(|draft| {
        let lines = draft.lines.iter();
        lines.filter_map(|line| Some((draft.hotel?, line.room_type?, line.rate_plan?, draft.stay)))
    }));
}

impl HoldRequest {
    /// Adds the command to a round if admission has its rooms at once; otherwise returns `false`.
    pub fn join_round(
        self,
        app: &App,
        key: Idempotency,
        now: LogTimeMs,
        round: &mut Round,
    ) -> bool {
        let hold = self.hold;
        // Admission knows nothing about the rooms in a block.
        let ticket = if hold.block.is_some() || hold.overrides() {
            None
        } else {
            let admission = app.reader().admit(hold.hotel, hold.demand(), now);
            let Admission::Admitted(ticket) = admission else { return false };
            Some(ticket)
        };
        round.push(Command::keyed(key, Verb::Hold(hold)), ticket);
        true
    }
}
