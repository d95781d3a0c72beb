//! Processes lines: those that have arrived become one command, and each line gets its result in
//! order.

use std::time::Duration;

use holdfast_app::ari::{self, Named, Source};
use holdfast_app::clock;
use holdfast_contract::ari::{Counts, Line, LineResult, LineStatus, Refusal, Summary};
use holdfast_contract::language::Language;
use holdfast_contract::position::position_text;
use holdfast_contract::problem::Problem;
use holdfast_engine::ari::Line as EngineLine;
use serde::{Deserialize, Serialize};
use tokio::sync::mpsc;
use tokio::task::yield_now;
use tokio::time::{Instant, timeout_at};

use super::ahead::Queued;
use super::bounds::idle_for;
use super::lines::Input;
use super::replies::Replies;
use crate::auth::extract::Lasting;
use crate::limits::{
    ARI_BATCH_LINES_MAX, ARI_BATCH_NIGHTS_MAX, ARI_LINE_BYTES_MAX, ARI_TURN_BYTES,
};
use crate::state::AppState;
use holdfast_contract::json::{self, Read};

/// Options of a stream.
pub struct Terms {
    /// Stop at the first rejected line.
    pub stop_on_error: bool,
    /// Maximum time without an accepted line.
    pub idle: Duration,
    /// The stream ends with it.
    pub permission: Lasting,
    /// The language of the results.
    pub language: Language,
}

/// Applies one stream.
pub struct Applier {
    state: AppState,
    source: Source,
    terms: Terms,
    replies: Replies,
    counts: Counts,
    /// When a line was last accepted, or the stream started.
    useful: Instant,
}

/// A line as it was read.
struct ReadLine {
    number: u64,
    seq: Option<u64>,
    line: Result<Line, Refusal>,
}

/// A line in progress: rejected by this node, or part of the next command.
struct Prepared {
    number: u64,
    seq: Option<u64>,
    line: Result<EngineLine, Refusal>,
    /// Number of nights that it writes, in all calendars.
    nights: u32,
}

/// How the stream ended.
enum End {
    Complete,
    Broken {
        code: String,
        detail: String,
    },
    /// The client has disconnected, so there is no summary.
    Gone,
}

impl End {
    fn of(problem: &Problem) -> Self {
        Self::Broken { code: problem.code.clone(), detail: problem.detail.clone() }
    }
}

impl Applier {
    pub fn new(state: AppState, source: Source, terms: Terms, replies: Replies) -> Self {
        let (counts, useful) = (Counts::default(), clock::timer());
        Self { state, source, terms, replies, counts, useful }
    }

    pub async fn run(mut self, mut inputs: mpsc::Receiver<Queued>) {
        let end = self.apply_all(&mut inputs).await;
        match end {
            End::Gone => return,
            End::Complete => self.counts.complete = true,
            End::Broken { code, detail } => self.counts.broken(code, detail, self.terms.language),
        }
        // Tells the reader that no more lines are needed.
        drop(inputs);
        let reader = self.state.reader();
        self.counts.last_seq = reader.source_seq(self.source.partner, &self.source.name);
        let mut text = Vec::new();
        push_line(&mut text, &Summary { summary: self.counts.clone() });
        // Ignore a failure: the client has disconnected.
        if self.replies.send(text).await.is_ok() {
            let _ = self.replies.taken().await;
        }
    }

    async fn apply_all(&mut self, inputs: &mut mpsc::Receiver<Queued>) -> End {
        let most = if self.terms.stop_on_error { 1 } else { ARI_BATCH_LINES_MAX };
        let mut arrived = Vec::with_capacity(most);
        let mut batch: Vec<Prepared> = Vec::new();
        let mut nights = 0;
        loop {
            // Takes the lines that are there, and waits only if there are none, up to the idle
            // limit.
            let some = inputs.recv_many(&mut arrived, most);
            match timeout_at(self.useful + self.terms.idle, some).await {
                Ok(0) => return End::Gone,
                Ok(_) => {}
                Err(_elapsed) => {
                    return End::Broken {
                        code: "ari.idle".to_owned(),
                        detail: idle_for(self.terms.idle),
                    };
                }
            }
            let mut arrived = arrived.drain(..);
            let mut end = None;
            // Whether a leader has confirmed this node's state; always true on a standalone node.
            let mut confirmed = !self.state.node().in_cluster();
            while end.is_none() && arrived.len() > 0 {
                let mut read = Vec::new();
                let turn = self.state.streams().turn().await;
                end = read_some(&mut arrived, &mut read);
                drop(turn);
                for read in read {
                    let prepared = match self.prepare(read, &mut confirmed).await {
                        Ok(prepared) => prepared,
                        Err(problem) => return End::of(&problem),
                    };
                    nights += prepared.nights;
                    if nights > ARI_BATCH_NIGHTS_MAX {
                        nights = prepared.nights;
                        if let Some(end) = self.apply(std::mem::take(&mut batch)).await {
                            return end;
                        }
                    }
                    batch.push(prepared);
                }
                yield_now().await;
            }
            nights = 0;
            if let Some(end) = self.apply(std::mem::take(&mut batch)).await {
                return end;
            }
            if let Some(end) = end {
                return end;
            }
        }
    }

    /// Fails if a line would be rejected because of this node's state and no leader confirms that
    /// state.
    async fn prepare(&self, read: ReadLine, confirmed: &mut bool) -> Result<Prepared, Problem> {
        let ReadLine { number, seq, line } = read;
        let line = match line {
            Ok(line) => line,
            Err(refusal) => return Ok(Prepared { number, seq, line: Err(refusal), nights: 0 }),
        };
        let mut resolved = self.resolve(&line);
        if resolved.is_err() && !*confirmed {
            self.state.app().confirmed().await?;
            *confirmed = true;
            resolved = self.resolve(&line);
        }
        let nights = resolved.as_ref().map_or(0, |line| self.state.reader().nights_written(line));
        Ok(Prepared { number, seq, line: resolved, nights })
    }

    /// Converts a line to the engine's types. Objects of other partners count as unknown.
    fn resolve(&self, line: &Line) -> Result<EngineLine, Refusal> {
        if line.seq == 0 {
            return Err(Refusal::new("field.range", "/seq", "must be at least 1"));
        }
        let named = Named {
            hotel: line.hotel.as_deref(),
            room_type: line.room_type.as_deref(),
            rate_plan: line.rate_plan.as_deref(),
            currency: line.currency.as_deref(),
        };
        let (target, rate_plan) = ari::find(self.state.app(), &self.source, named)?;
        let (from, to, days) = line.nights()?;
        Ok(EngineLine {
            seq: line.seq,
            target,
            rate_plan,
            from,
            to,
            days,
            change: line.change()?,
            on_conflict: line.on_conflict.into(),
        })
    }

    /// Submits a batch and sends its results. `Some` if the stream ends here.
    async fn apply(&mut self, batch: Vec<Prepared>) -> Option<End> {
        if batch.is_empty() {
            return None;
        }
        let lines: Vec<EngineLine> =
            batch.iter().filter_map(|prepared| prepared.line.as_ref().ok().copied()).collect();
        let mut outcomes = Vec::new();
        let mut index = String::new();
        if !lines.is_empty() {
            if let Err(problem) = self.terms.permission.check(&self.state).await {
                return Some(End::of(&problem));
            }
            match ari::submit(self.state.app(), &self.source, lines).await {
                Ok(done) => (index, outcomes) = (position_text(done.index), done.made.to_vec()),
                Err(error) => return Some(End::of(&error.into())),
            }
        }
        let mut outcomes = outcomes.into_iter();
        let mut text = Vec::with_capacity(batch.len() * 80);
        let (mut refused, mut taken) = (false, false);
        for Prepared { number, seq, line, .. } in batch {
            let result = match line {
                Err(refusal) => LineResult::refused(number, seq, refusal),
                Ok(line) => match outcomes.next() {
                    Some(outcome) => LineResult::of(number, line.seq, outcome, index.clone()),
                    None => {
                        let refusal = Refusal::new("internal.invariant", "", "Internal error.");
                        LineResult::refused(number, seq, refusal)
                    }
                },
            };
            self.counts.count(result.status);
            taken |= result.status != LineStatus::Rejected;
            let name = result.status.name();
            metrics::counter!("holdfast_ari_lines_total", "result" => name).increment(1);
            refused |= matches!(result.status, LineStatus::Rejected | LineStatus::Stale);
            push_line(&mut text, &result.in_language(self.terms.language));
        }
        if self.replies.send(text).await.is_err() {
            return Some(End::Gone);
        }
        if taken {
            self.useful = clock::timer();
        }
        (refused && self.terms.stop_on_error).then(|| End::Broken {
            code: "ari.stopped".to_owned(),
            detail: "Stopped at the first rejected line, as requested.".to_owned(),
        })
    }
}

/// Reads as many lines as one turn allows; returns how the stream ends, if it does.
fn read_some(arrived: &mut std::vec::Drain<'_, Queued>, read: &mut Vec<ReadLine>) -> Option<End> {
    let mut bytes = 0;
    while bytes < ARI_TURN_BYTES {
        // Dropping it releases the space in the queue.
        let queued = arrived.next()?;
        bytes += queued.input.bytes();
        read.push(match queued.input {
            Input::End => return Some(End::Complete),
            Input::Broken { code, detail } => {
                return Some(End::Broken { code: code.to_owned(), detail });
            }
            Input::Line { number, bytes } => read_line(number, &bytes),
            Input::TooLong { number } => {
                let detail = format!("A line has at most {ARI_LINE_BYTES_MAX} bytes.");
                unread(number, None, Refusal::new("ari.line_too_long", "", detail))
            }
            Input::Partial { number } => {
                let detail = "The line was cut short; it was not applied.";
                unread(number, None, Refusal::new("ari.partial_line", "", detail))
            }
        });
    }
    None
}

fn read_line(number: u64, bytes: &[u8]) -> ReadLine {
    if std::str::from_utf8(bytes).is_err() {
        let detail = "The line is not UTF-8; convert TIS-620 or Windows-874 text first.";
        return unread(number, None, Refusal::new("text.not_utf8", "", detail));
    }
    match json::parse_as::<Line>(bytes, Read::Line) {
        Ok(line) => ReadLine { number, seq: Some(line.seq), line: Ok(line) },
        Err(problem) => unread(number, seq_of(bytes), Refusal::from(&problem)),
    }
}

fn unread(number: u64, seq: Option<u64>, refusal: Refusal) -> ReadLine {
    ReadLine { number, seq, line: Err(refusal) }
}

/// The `seq` of a line that is otherwise invalid.
fn seq_of(bytes: &[u8]) -> Option<u64> {
    #[derive(Deserialize)]
    struct Numbered {
        seq: u64,
    }
    json::parse_as::<Numbered>(bytes, Read::Line).ok().map(|line| line.seq)
}

fn push_line(text: &mut Vec<u8>, value: &impl Serialize) {
    // Serializing our own result types cannot fail.
    if serde_json::to_writer(&mut *text, value).is_ok() {
        text.push(b'\n');
    }
}
