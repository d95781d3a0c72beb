//! The leader's worker: finds the bookings whose money is not settled, and retries their steps.
//!
//! It stores nothing. A node that becomes leader looks at the bookings that are unsettled or on a
//! hotel's list, and meanwhile and afterwards at those that change. **Invariant:** the thread that
//! applies the log never waits for it, and one booking has one step under way at a time.

use std::collections::{BTreeMap, BTreeSet, HashMap, VecDeque};
use std::pin::pin;
use std::sync::Arc;

use foldhash::fast::RandomState;
use futures_util::StreamExt;
use futures_util::future::BoxFuture;
use futures_util::stream::FuturesUnordered;
use holdfast_engine::Event;
use holdfast_engine::booking::Booking;
use holdfast_engine::booking::ledger::{Kind, Step};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::ids::BookingId;
use holdfast_replication::Follower;
use tokio::task::yield_now;
use tokio::time::sleep_until;

use super::by_hand::Open;
use crate::jobs::{Changes, Job, OnLoss};
use crate::outbound::{Breaker, Retries};
use crate::payments::Unanswered;
use crate::payments::captures::{self, Captured, Ended, Recorded};
use crate::payments::limits::{
    BOOKINGS_AT_ONCE, BOOKINGS_PER_TURN, CAPTURES_TOGETHER_MAX, CHANGED_BOOKINGS_MAX,
    PAYMENTS_LOOK_EVERY, PROVIDER_PAUSE_MAX_MS, STEP_PAUSE_FIRST_MS, STEP_PAUSE_MAX_MS,
};
use crate::payments::settle::{self, Need, Stall};
use crate::{App, clock};

const OF_A_STEP: Retries = Retries {
    pause_first_ms: STEP_PAUSE_FIRST_MS,
    pause_max_ms: STEP_PAUSE_MAX_MS,
    patience_ms: u64::MAX,
};
const OF_A_PROVIDER: Retries = Retries { pause_max_ms: PROVIDER_PAUSE_MAX_MS, ..OF_A_STEP };

/// Clones share the bookings that have changed.
#[derive(Debug, Clone, Default)]
pub struct Worker(Changes<BookingId>);

impl Worker {
    /// The function that the node calls with the events of each entry. It calls `other` too.
    pub fn follower(&self, other: Follower) -> Follower {
        self.0.follower(CHANGED_BOOKINGS_MAX, changed, other)
    }

    /// Works while this node leads.
    pub fn job(self, app: App) -> Job {
        let term = move || self.clone().lead(app.clone());
        Job::on_leader("payments", PAYMENTS_LOOK_EVERY, OnLoss::FinishStep, term)
    }

    async fn lead(self, app: App) {
        let mut term = Term::new(&app);
        let mut backlog = None;
        // New rules may have more to do for bookings that have not changed.
        let rules = app.reader().rules();
        while app.node().leads() && app.reader().rules() == rules {
            match self.0.take() {
                Some(ids) => ids.into_iter().for_each(|id| term.look_at(id)),
                None => backlog = Some(unsettled(&app)),
            }
            term.wake();
            show(term.busy.len(), term.failing.len());
            let mut pause = pin!(sleep_until(clock::timer() + PAYMENTS_LOOK_EVERY));
            loop {
                term.start();
                tokio::select! {
                    biased;
                    () = &mut pause => break,
                    Some(all) = term.recording.next() => {
                        for (booking, result) in all {
                            term.ended(&booking, result);
                        }
                    }
                    Some((booking, result)) = term.running.next() => match result {
                        Ok(Some(capture)) => term.captured.push((booking, capture)),
                        Ok(None) => term.ended(&booking, Ok(None)),
                        Err(stall) => term.ended(&booking, Err(stall)),
                    },
                    () = yield_now(), if backlog.is_some() => {
                        let ids = Vec::from_iter(backlog.iter_mut().flatten().take(BOOKINGS_PER_TURN));
                        backlog.take_if(|_| ids.is_empty());
                        ids.into_iter().for_each(|id| term.look_at(id));
                    }
                }
            }
        }
        self.0.stop_collecting();
        show(0, 0);
    }
}

fn unsettled(app: &App) -> Box<dyn Iterator<Item = BookingId> + Send + '_> {
    let listed = app.rows::<Open>(None).map(|(_, open)| open.booking);
    Box::new(app.reader().unsettled_bookings().chain(listed))
}

fn changed(event: &Event) -> Option<BookingId> {
    match event {
        // A booking is busy until its capture, and is then looked at anyway.
        Event::Paid { booking, step }
            if booking.payment.steps().get(usize::from(*step))?.kind == Kind::Capture =>
        {
            None
        }
        Event::Booked(booking)
        | Event::BookingChanged(booking)
        | Event::BookingCancelled(booking)
        | Event::Paid { booking, .. } => Some(booking.id),
        _ => None,
    }
}

fn show(waiting: usize, failing: usize) {
    metrics::gauge!("holdfast_payments_waiting").set(waiting as f64);
    metrics::gauge!("holdfast_payments_failing").set(failing as f64);
}

/// A booking, and the result of [`settle::step`].
type Stepped = (Arc<Booking>, Result<Option<Step>, Stall>);

/// The work of one leadership. Every collection has at most one entry per booking, or per date of
/// its balance.
struct Term<'a> {
    app: &'a App,
    /// Those that are ready, running, or waiting for a retry, and whether they have changed meanwhile.
    /// Each is looked at again afterwards.
    busy: HashMap<BookingId, bool, RandomState>,
    ready: VecDeque<BookingId>,
    running: FuturesUnordered<BoxFuture<'a, Stepped>>,
    /// They gather while earlier ones are being recorded.
    captured: Vec<Captured>,
    /// One at most.
    recording: FuturesUnordered<BoxFuture<'a, Vec<Ended>>>,
    retries: BTreeSet<(LogTimeMs, BookingId)>,
    balances: BTreeSet<(LogTimeMs, BookingId)>,
    failing: BTreeMap<BookingId, Breaker>,
    /// By method.
    down: BTreeMap<String, Breaker>,
}

impl<'a> Term<'a> {
    fn new(app: &'a App) -> Self {
        Self {
            app,
            busy: HashMap::default(),
            ready: VecDeque::new(),
            running: FuturesUnordered::new(),
            captured: Vec::new(),
            recording: FuturesUnordered::new(),
            retries: BTreeSet::new(),
            balances: BTreeSet::new(),
            failing: BTreeMap::new(),
            down: BTreeMap::new(),
        }
    }

    fn look_at(&mut self, id: BookingId) {
        if let Some(has_changed) = self.busy.get_mut(&id) {
            *has_changed = true;
        } else if let Some(booking) = self.app.reader().booking(id) {
            self.plan(&booking);
        }
    }

    fn plan(&mut self, booking: &Booking) {
        match settle::need(self.app, booking) {
            Need::Now => {
                self.busy.insert(booking.id, false);
                self.ready.push_back(booking.id);
            }
            Need::At(at) => _ = self.balances.insert((at, booking.id)),
            Need::Nothing => {}
        }
    }

    fn wake(&mut self) {
        let now = self.app.now_ms();
        let due = |set: &mut BTreeSet<(LogTimeMs, BookingId)>| {
            set.first().filter(|(at, _)| *at <= now)?;
            set.pop_first().map(|(_, id)| id)
        };
        while let Some(id) = due(&mut self.retries) {
            self.ready.push_back(id);
        }
        while let Some(id) = due(&mut self.balances) {
            self.look_at(id);
        }
    }

    fn start(&mut self) {
        let app = self.app;
        let now = self.app.now_ms();
        if self.recording.is_empty() && !self.captured.is_empty() {
            let captured = std::mem::take(&mut self.captured);
            self.recording.push(Box::pin(captures::record_all(app, captured)));
        }
        while self.running.len() < BOOKINGS_AT_ONCE
            && self.running.len() + self.captured.len() < CAPTURES_TOGETHER_MAX
            && let Some(id) = self.ready.pop_front()
        {
            let Some(booking) = app.reader().booking(id) else {
                self.busy.remove(&id);
                self.failing.remove(&id);
                tracing::error!(
                    booking = %id,
                    "a booking was archived before its payment was settled: its guest may have \
                     paid too much or too little. Compare its ledger with the provider"
                );
                continue;
            };
            if let Some(down) = self.down.get_mut(&booking.payment.method) {
                if now < down.retry_ms {
                    self.retries.insert((down.retry_ms, id));
                    continue;
                }
                // This one finds out whether the provider is back.
                *down = Breaker::failed(Some(*down), OF_A_PROVIDER, now, 0);
            }
            self.running.push(Box::pin(async move {
                let result = settle::step(app, &booking).await;
                (booking, result)
            }));
        }
    }

    fn ended(&mut self, booking: &Booking, result: Recorded) {
        let id = booking.id;
        let method = &booking.payment.method;
        let now = self.app.now_ms();
        let Err(stall) = result else {
            self.down.remove(method);
            self.failing.remove(&id);
            return match (self.busy.remove(&id), result) {
                (Some(false), Ok(Some(after))) => self.plan(&after),
                _ => self.look_at(id),
            };
        };
        let before = self.failing.get(&id).copied();
        let mut is_news = before.is_none();
        let mut retries = OF_A_STEP;
        if let Stall::Provider(Unanswered::Unclear(_) | Unanswered::Disputed(_)) = stall {
            // It answers, so other bookings need not wait.
            self.down.remove(method);
        } else if let Stall::Provider(Unanswered::Unreachable(_)) = stall {
            (is_news, retries) = (!self.down.contains_key(method), OF_A_PROVIDER);
            let down = Breaker::failed(None, OF_A_PROVIDER, now, 0);
            self.down.entry(method.clone()).or_insert(down);
        }
        if is_news {
            tracing::warn!(
                error = %stall, booking = %id, method,
                "a step of a payment has no result yet, and is tried again: its guest is charged \
                 or refunded late. Check the provider and holdfast_payments_failing if this goes on"
            );
        }
        let breaker = Breaker::failed(before, retries, now, 0);
        self.failing.insert(id, breaker);
        self.retries.insert((breaker.retry_ms, id));
    }
}
