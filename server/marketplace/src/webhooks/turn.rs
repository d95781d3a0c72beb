//! One turn of a webhook: a test, a redelivery, or its next few events.
//!
//! It stores nothing but that the webhook is disabled; the runner stores what it returns.
//! **Invariant:** an event is sent only after all earlier ones of its hotel were answered with 2xx.

mod caller;
mod reading;

use std::collections::HashMap;
use std::sync::Arc;

use futures_util::future::join_all;
use holdfast_api_types::webhook::{Url, WebhookId};
use holdfast_engine::civil::LogTimeMs;
use holdfast_replication::feed::Position;

use self::caller::Caller;
use super::Webhooks;
use super::endpoint::{Endpoint, Reason, Request};
use super::log::Attempt;
use super::message::{Message, Subject};
use super::progress::Progress;
use super::seats::{Seat, Seats};
use crate::interrupted::Error;
use crate::outbound::{Breaker, Retries};
use crate::registry::Row;
use crate::webhooks::dial::Failure;
use crate::webhooks::limits::{
    DELIVERY_PATIENCE_MS, DELIVERY_PAUSE_FIRST_MS, DELIVERY_PAUSE_MAX_MS, OUTBOUND_PER_WEBHOOK_MAX,
    UNREADABLE_PAUSE_MS,
};

const RETRIES: Retries = Retries {
    pause_first_ms: DELIVERY_PAUSE_FIRST_MS,
    pause_max_ms: DELIVERY_PAUSE_MAX_MS,
    patience_ms: DELIVERY_PATIENCE_MS,
};

/// The action of the note that makes the runner mail the owners.
pub const GIVEN_UP: &str = "disabled";

pub struct Turn {
    pub webhooks: Arc<Webhooks>,
    pub id: u128,
    pub seats: Seats,
    pub progress: Progress,
    /// Its last events were delivered, so it may use several connections.
    pub is_proven: bool,
    /// What this turn has tried.
    pub attempts: Vec<Attempt>,
}

/// When the next turn is due.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Next {
    Now,
    At(LogTimeMs),
    /// With its next event.
    Idle,
    /// When its owner changes it.
    Disabled,
}

impl Turn {
    pub async fn run(mut self) -> (Self, Next) {
        let next = Box::pin(self.take()).await.unwrap_or_else(|error| {
            tracing::warn!(
                %error, webhook = %WebhookId(self.id),
                "a webhook cannot continue and is tried again: its partner gets events late. \
                 Guests are not affected. Check this node's disk and its cluster if this goes on"
            );
            Next::At(self.webhooks.app.now_ms() + UNREADABLE_PAUSE_MS)
        });
        (self, next)
    }

    async fn take(&mut self) -> Result<Next, Error> {
        let webhooks = self.webhooks.clone();
        let app = &webhooks.app;
        // First, so that a change after the next line is noticed.
        let version = app.reader().registry().version(Endpoint::key(WebhookId(self.id)));
        let Some(endpoint) = app.row::<Endpoint>(WebhookId(self.id))? else {
            return Ok(Next::Disabled);
        };
        self.progress.enter(endpoint.epoch);
        let request = endpoint.requests.iter().find(|it| it.number > self.progress.requests);
        match (request, self.progress.breaker) {
            (None, _) if endpoint.disabled.is_some() => return Ok(Next::Disabled),
            (None, Some(it)) if app.now_ms() < it.retry_ms => return Ok(Next::At(it.retry_ms)),
            _ => {}
        }
        let url: String = endpoint.url.open(app.sealer(), self.id)?;
        let url = Url::parse(&url).ok_or(crate::Error::Internal)?;
        // A test opens no breaker, however long it hangs.
        let seat = self.seats.take(self.progress.breaker.is_some() || request.is_some()).await;
        let caller = Caller::new(&webhooks, &endpoint, version, url);
        match request {
            Some(request) => self.send_requested(&caller, request, seat).await,
            None => self.send_events(&caller, seat).await,
        }
    }

    /// One attempt, whose failure counts for nothing.
    async fn send_requested(
        &mut self,
        caller: &Caller<'_>,
        request: &Request,
        seat: Seat,
    ) -> Result<Next, Error> {
        let app = &caller.webhooks.app;
        let id = request.delivery;
        let message = match Subject::of(id) {
            Subject::Event(position) => reading::event(app, caller.endpoint, position).await?,
            Subject::Gap(oldest) => Some(Message::gap(self.id, oldest, app.now_ms())),
            Subject::Test => Some(Message::test(self.id, id, app.now_ms())),
        };
        let attempt = match message {
            Some(message) => caller.send(vec![&message], seat).await.pop(),
            None => Some(Attempt {
                number: 0,
                delivery: id,
                kind: request.kind.clone(),
                is_requested: true,
                at_ms: app.now_ms(),
                duration_ms: 0,
                result: Err(Failure::EventGone),
            }),
        };
        if let Some(attempt) = attempt {
            if let Some(breaker) = self.progress.breaker.as_mut().filter(|_| attempt.result.is_ok())
            {
                breaker.retry_ms = app.now_ms();
            }
            self.progress.requests = request.number;
            self.record(Attempt { is_requested: true, ..attempt });
        }
        Ok(Next::Now)
    }

    async fn send_events(&mut self, caller: &Caller<'_>, seat: Seat) -> Result<Next, Error> {
        let app = &caller.webhooks.app;
        let read = reading::next(app, caller.endpoint, self.progress.after).await?;
        let lanes = self.lanes(&read.messages, seat);
        let sent = join_all(lanes.into_iter().map(|(seat, lane)| caller.send(lane, seat))).await;
        let mut failure = None;
        let now = app.now_ms();
        for attempt in sent.into_iter().flatten() {
            match attempt.result {
                Ok(_) => self.progress.ahead.extend(Subject::of(attempt.delivery).position()),
                Err(failed) => failure = Some(failed),
            }
            self.record(attempt);
        }
        let is_delivered = |it: &&Message| self.progress.ahead.contains(&it.position());
        let delivered: Vec<Position> =
            read.messages.iter().take_while(is_delivered).map(Message::position).collect();
        let is_complete = delivered.len() == read.messages.len();
        if let Some(last) = if is_complete { Some(&read.upto) } else { delivered.last() } {
            self.progress.pass(*last);
            self.progress.breaker = None;
        }
        self.is_proven = failure.is_none() && (self.is_proven || !delivered.is_empty());
        match failure {
            Some(failure) => self.failed(caller.endpoint, failure, now).await,
            None if is_complete && read.is_newest => Ok(Next::Idle),
            None => Ok(Next::Now),
        }
    }

    /// Shares the undelivered messages out over connections; those of a hotel stay together.
    fn lanes<'m>(&self, messages: &'m [Message], seat: Seat) -> Vec<(Seat, Vec<&'m Message>)> {
        let mut lanes = vec![(seat, Vec::new())];
        let mut lane_of = HashMap::new();
        for message in messages.iter().filter(|it| !self.progress.ahead.contains(&it.position())) {
            let hotels = lane_of.len();
            let lane = *lane_of.entry(message.hotel).or_insert_with(|| {
                if self.is_proven && (1..OUTBOUND_PER_WEBHOOK_MAX).contains(&hotels) {
                    lanes.extend(self.seats.spare().map(|seat| (seat, Vec::new())));
                }
                hotels % lanes.len()
            });
            lanes[lane].1.push(message);
        }
        lanes
    }

    async fn failed(
        &mut self,
        endpoint: &Endpoint,
        failure: Failure,
        now: LogTimeMs,
    ) -> Result<Next, Error> {
        let (status, asked_ms) = match failure {
            Failure::Status { status, retry_after_s } => (status, u64::from(retry_after_s) * 1_000),
            _ => (0, 0),
        };
        let breaker = Breaker::failed(self.progress.breaker, RETRIES, now, asked_ms);
        self.progress.breaker = Some(breaker);
        let reason = match status {
            410 => Reason::Gone,
            _ if breaker.is_exhausted(RETRIES, now) => Reason::Failing,
            _ => return Ok(Next::At(breaker.retry_ms)),
        };
        let disabled = self.webhooks.app.transact(|transaction| {
            let is_same = |it: &Endpoint| it.epoch == endpoint.epoch && it.disabled.is_none();
            if let Some(mut endpoint) = transaction.get(WebhookId(endpoint.id))?.filter(is_same) {
                endpoint.disabled = Some(reason);
                endpoint.version += 1;
                transaction.put(WebhookId(endpoint.id), &endpoint);
                transaction.note(endpoint.note(GIVEN_UP));
            }
            Ok(())
        });
        disabled.await.map(|_| Next::Now)
    }

    fn record(&mut self, attempt: Attempt) {
        self.attempts.push(Attempt { number: self.progress.attempts, ..attempt });
        self.progress.attempts += 1;
    }
}
