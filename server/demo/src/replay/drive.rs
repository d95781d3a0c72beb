//! Sends the days: two rounds each, worked by `concurrency` tasks; a round ends before the next
//! starts.
//!
//! Within a round, requests start in file order. Invariant: no answer is guessed. Without a
//! definite answer within the client's patience, the run ends with an error.

use std::sync::Arc;

use anyhow::{Context, anyhow};
use holdfast_client::{Client, Reply, Request, clock};
use indicatif::ProgressBar;
use serde_json::{Value, json};
use tokio::task::JoinSet;

use super::books::{Books, Fate, Refusal};
use super::hotel::Listing;
use super::measure::{Call, Measure, Step};
use super::plan::{Plan, PlannedStay};

/// The age of children, which the file does not give.
const CHILD_AGE: u32 = 8;
const BABY_AGE: u32 = 1;

pub struct Driver {
    pub client: Client,
    /// Makes the keys and references of this run unique.
    pub run: Arc<str>,
    pub concurrency: usize,
    pub books: Books,
    pub measure: Measure,
    pub progress: ProgressBar,
}

/// All replies for one stay in one round.
struct Outcome {
    stay: usize,
    calls: Vec<Call>,
    end: End,
}

enum End {
    Booked { booking: String },
    Cancelled,
    Refused(Refusal),
}

impl Driver {
    pub async fn run(&mut self, plan: &Plan, listing: &Listing) -> anyhow::Result<()> {
        let started = clock::instant();
        for day in &plan.days {
            let mut bookings = Vec::with_capacity(day.booked.len());
            for &stay in &day.booked {
                let hold = hold_body(plan, listing, stay, &self.run);
                bookings.push(self.caller(plan, stay).book(hold));
            }
            self.round(plan, bookings).await?;
            self.books.round_ends(plan);

            let mut cancellations = Vec::with_capacity(day.cancelled.len());
            for &stay in &day.cancelled {
                if let Fate::Booked { booking } = &self.books.fates[stay] {
                    cancellations.push(self.caller(plan, stay).cancel(booking.clone()));
                } else {
                    self.books.cancellations_moot += 1;
                    self.progress.inc(1);
                }
            }
            self.round(plan, cancellations).await?;
        }
        self.measure.elapsed = started.elapsed();
        Ok(())
    }

    fn caller(&self, plan: &Plan, stay: usize) -> Caller {
        let line = plan.stays[stay].line;
        Caller { client: self.client.clone(), run: self.run.clone(), stay, line, calls: vec![] }
    }

    /// Runs `tasks` in order, at most `concurrency` at once, and waits for all of them.
    async fn round<F>(&mut self, plan: &Plan, tasks: Vec<F>) -> anyhow::Result<()>
    where
        F: Future<Output = anyhow::Result<Outcome>> + Send + 'static,
    {
        let mut waiting = tasks.into_iter();
        let mut under_way = JoinSet::new();
        loop {
            while under_way.len() < self.concurrency {
                let Some(task) = waiting.next() else { break };
                under_way.spawn(task);
            }
            let Some(done) = under_way.join_next().await else { return Ok(()) };
            self.record(plan, done.context("a worker stopped unexpectedly")??);
        }
    }

    fn record(&mut self, plan: &Plan, outcome: Outcome) {
        for call in &outcome.calls {
            self.measure.add(call);
        }
        match outcome.end {
            End::Booked { booking } => self.books.booked(plan, outcome.stay, booking),
            End::Cancelled => self.books.cancelled(plan, outcome.stay),
            End::Refused(refusal) => self.books.refused(refusal),
        }
        self.progress.inc(1);
    }
}

/// Sends the requests for one stay.
struct Caller {
    client: Client,
    run: Arc<str>,
    stay: usize,
    line: u64,
    calls: Vec<Call>,
}

impl Caller {
    async fn book(mut self, hold: Value) -> anyhow::Result<Outcome> {
        let request = Request::post("/v1/holds").key(self.key("hold")).json(&hold);
        let held = self.call(Step::Hold, request).await?;
        if !held.is_success() {
            let end = self.refused(Step::Hold, &held);
            return Ok(self.finish(end));
        }
        let hold = self.id(&held)?;
        let request = Request::post("/v1/bookings").key(self.key("book")).json(&json!({
            "hold_id": hold,
            "guest": {
                "name": format!("Guest of line {}", self.line),
                "email": format!("line-{}@replay.invalid", self.line),
            },
            "payment": {"method": "mock", "token": "tok_ok"},
        }));
        let booked = self.call(Step::Book, request).await?;
        if booked.is_success() {
            let booking = self.id(&booked)?;
            return Ok(self.finish(End::Booked { booking }));
        }
        let end = self.refused(Step::Book, &booked);
        self.call(Step::Release, Request::delete(format!("/v1/holds/{hold}"))).await?;
        Ok(self.finish(end))
    }

    async fn cancel(mut self, booking: String) -> anyhow::Result<Outcome> {
        let request = Request::delete(format!("/v1/bookings/{booking}")).key(self.key("cancel"));
        let cancelled = self.call(Step::Cancel, request).await?;
        let end = if cancelled.is_success() {
            End::Cancelled
        } else {
            self.refused(Step::Cancel, &cancelled)
        };
        Ok(self.finish(end))
    }

    async fn call(&mut self, step: Step, request: Request) -> anyhow::Result<Reply> {
        let started = clock::instant();
        let what = || format!("line {} of the file, {}", self.line, step.name());
        let settled = self.client.settle(&request).await.with_context(what)?;
        self.calls.push(Call {
            step,
            took: started.elapsed(),
            attempts: settled.attempts,
            accepted: settled.reply.is_success(),
        });
        Ok(settled.reply)
    }

    fn key(&self, step: &str) -> String {
        format!("replay-{}-{}-{step}", self.run, self.line)
    }

    fn id(&self, reply: &Reply) -> anyhow::Result<String> {
        reply.field("id").ok_or_else(|| {
            let body = String::from_utf8_lossy(&reply.body);
            anyhow!("line {}: a {} without an id: {body}", self.line, reply.status)
        })
    }

    fn finish(self, end: End) -> Outcome {
        Outcome { stay: self.stay, calls: self.calls, end }
    }

    fn refused(&self, step: Step, reply: &Reply) -> End {
        End::Refused(Refusal {
            stay: self.stay,
            step,
            status: reply.status,
            code: reply.code(),
            detail: reply.field("detail").unwrap_or_default(),
        })
    }
}

fn hold_body(plan: &Plan, listing: &Listing, stay: usize, run: &str) -> Value {
    let planned: &PlannedStay = &plan.stays[stay];
    let kind = &listing.room_types[planned.room_type];
    let ages = std::iter::repeat_n(CHILD_AGE, planned.children as usize)
        .chain(std::iter::repeat_n(BABY_AGE, planned.babies as usize));
    json!({
        "hotel_id": listing.hotels[plan.room_types[planned.room_type].hotel],
        "check_in": listing.night(planned.from),
        "check_out": listing.night(planned.span().end),
        "lines": [{
            "room_type_id": kind.room_type,
            "rate_plan_id": kind.rate_plan,
            "quantity": 1,
            "adults": planned.adults,
            "children_ages": ages.collect::<Vec<_>>(),
        }],
        "client_reference": format!("replay-{run}-{}", planned.line),
    })
}
