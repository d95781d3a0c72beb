//! Processes lines: those that have arrived become one command, and each line gets its result in
//! order.
//!
//! **Invariant:** a stream has one command in flight. If a second one could pass a failed first
//! one, the source's `seq` would hide the gap.

use std::time::Duration;

use holdfast_api_types::ari::format::{Row, Tally};
use holdfast_api_types::ari::{Refusal, Summary};
use holdfast_api_types::json::push_line;
use holdfast_api_types::language::Language;
use holdfast_api_types::position::position_text;
use holdfast_api_types::problem::Problem;
use holdfast_engine::ari::LineOutcome;
use holdfast_http::auth::extract::OngoingPermission;
use holdfast_http::reply_queue::{Gone, Replies};
use holdfast_http::state::AppState;
use holdfast_http::stream_bounds::idle_for;
use holdfast_marketplace::clock;
use holdfast_marketplace::inventory::{self, Source};
use tokio::sync::mpsc::UnboundedReceiver;
use tokio::time::{Instant, timeout_at};

use super::ahead::{Input, Queued};
use crate::limits::{
    ARI_BATCH_LINES_BESIDE_GUESTS, ARI_BATCH_LINES_MAX, ARI_BATCH_NIGHTS_MAX, ARI_GUESTS_WITHIN,
};

/// The usual length of a result.
const RESULT_BYTES: usize = 72;

/// Options of a stream.
pub struct Terms {
    /// Stop at the first rejected line.
    pub stop_on_error: bool,
    /// Maximum time without an accepted line.
    pub idle: Duration,
    /// The stream ends with it.
    pub permission: OngoingPermission,
    /// The language of the results.
    pub language: Language,
}

/// Applies one stream.
pub struct Applier {
    state: AppState,
    source: Source,
    terms: Terms,
    replies: Replies,
    tally: Tally,
    /// When a line was last accepted, or the stream started.
    useful: Instant,
}

/// Why a stream ends early.
enum Stop {
    Broken(Refusal),
    /// The client has disconnected, so there is no summary.
    Gone,
}

impl From<Problem> for Stop {
    fn from(problem: Problem) -> Self {
        Self::Broken(Refusal::from(&problem))
    }
}

impl Applier {
    pub fn new(state: AppState, source: Source, terms: Terms, replies: Replies) -> Self {
        Self { state, source, terms, replies, tally: Tally::default(), useful: clock::timer() }
    }

    pub async fn run(mut self, inputs: UnboundedReceiver<Queued>) {
        let end = self.apply_all(inputs).await;
        let mut summary = self.tally.counts;
        match end {
            Ok(()) => summary.complete = true,
            Err(Stop::Broken(why)) => summary.broken(why, self.terms.language),
            Err(Stop::Gone) => return,
        }
        summary.translate_warnings(self.terms.language);
        summary.last_seq = self.state.reader().source_seq(self.source.partner, &self.source.name);
        let mut text = Vec::new();
        push_line(&mut text, &Summary { summary });
        // Ignore a failure: the client has disconnected.
        if self.replies.send(text).await.is_ok() {
            let _ = self.replies.taken().await;
        }
    }

    async fn apply_all(&mut self, mut inputs: UnboundedReceiver<Queued>) -> Result<(), Stop> {
        let mut waiting = Vec::new();
        let mut end = None;
        loop {
            // Takes the lines that are there, and waits only if there are none.
            while end.is_none() && self.batch_length(&waiting) == waiting.len() {
                let queued = if waiting.is_empty() {
                    self.wait(&mut inputs).await?
                } else {
                    let Ok(queued) = inputs.try_recv() else { break };
                    queued
                };
                match queued.input {
                    Input::Rows(mut rows, header) => {
                        waiting.append(&mut rows);
                        self.tally.header = header;
                    }
                    Input::Warnings(all) => {
                        all.into_iter().for_each(|it| self.tally.counts.warn(|| it));
                    }
                    Input::End(how) => end = Some(how),
                }
            }
            if let Some(end) = end.take_if(|_| waiting.is_empty()) {
                return end.map_err(Stop::Broken);
            }
            let length = self.batch_length(&waiting);
            self.apply(&waiting[..length]).await?;
            waiting.drain(..length);
        }
    }

    async fn wait(&self, inputs: &mut UnboundedReceiver<Queued>) -> Result<Queued, Stop> {
        let next = timeout_at(self.useful + self.terms.idle, inputs.recv()).await;
        next.map_err(|_elapsed| Stop::Broken(idle_for(self.terms.idle)))?.ok_or(Stop::Gone)
    }

    /// How many of these lines fit into the next command. The first one always does.
    fn batch_length(&self, rows: &[Row]) -> usize {
        let most = if self.terms.stop_on_error {
            1
        } else if self.state.node().freshness().since_sale() < ARI_GUESTS_WITHIN {
            ARI_BATCH_LINES_BESIDE_GUESTS
        } else {
            ARI_BATCH_LINES_MAX
        };
        let mut nights = 0_u32;
        let fits = |(at, row): &(usize, &Row)| {
            nights = nights.saturating_add(row.line.as_ref().map_or(0, |line| line.nights));
            *at == 0 || nights <= ARI_BATCH_NIGHTS_MAX
        };
        rows.iter().take(most).enumerate().take_while(fits).count()
    }

    /// Submits a batch and sends its results.
    async fn apply(&mut self, batch: &[Row]) -> Result<(), Stop> {
        if self.tally.header.as_ref().is_some_and(|header| !header.has_seq()) {
            self.source.name.clear();
        }
        let mut lines = Vec::with_capacity(batch.len());
        lines.extend(batch.iter().flat_map(|row| &row.line).map(|resolved| resolved.line));
        let rejected_before = self.tally.counts.rejected;
        let text = if lines.is_empty() {
            self.results(batch, &[], self.state.reader().applied_index())
        } else {
            self.terms.permission.check(&self.state).await?;
            let done = inventory::submit(&self.state.app, &self.source, lines).await;
            let done = done.map_err(Problem::from)?;
            self.results(batch, &done.made, done.index)
        };
        self.replies.send(text).await.map_err(|Gone| Stop::Gone)?;
        let counts = &self.tally.counts;
        if counts.rejected - rejected_before < batch.len() as u64 {
            self.useful = clock::timer();
        } else if clock::timer() > self.useful + self.terms.idle {
            return Err(Stop::Broken(idle_for(self.terms.idle)));
        }
        if self.terms.stop_on_error && counts.rejected + counts.stale > 0 {
            let detail = "Stopped at the first rejected line, as requested.";
            return Err(Stop::Broken(Refusal::new("ari.stopped", "", detail)));
        }
        Ok(())
    }

    fn results(&mut self, batch: &[Row], outcomes: &[LineOutcome], index: u64) -> Vec<u8> {
        let mut outcomes = outcomes.iter().copied();
        let index = position_text(index);
        let mut text = Vec::with_capacity(batch.len() * RESULT_BYTES);
        let before = self.tally.counts.by_status();
        for row in batch {
            let result = self.tally.result(row, &mut outcomes, &index);
            result.push_to(&mut text, self.terms.language);
        }
        for ((status, now), (_, before)) in self.tally.counts.by_status().into_iter().zip(before) {
            let lines = metrics::counter!("holdfast_ari_lines_total", "result" => status.name());
            lines.increment(now - before);
        }
        text
    }
}
