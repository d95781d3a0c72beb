//! Tracks a connection's client, and decides whether it is too slow.
//!
//! The socket and the requests write it, and the task that supervises the connection reads it. It
//! has no timer of its own.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use futures_util::future::AbortHandle;
use holdfast_marketplace::clock;
use parking_lot::Mutex;
use tokio::sync::Notify;

use super::exchange::{Body, Exchange, Stage};
use super::stream;
use crate::limits::{HTTP2_REPLIES_BYTES_MAX, HTTP2_REPLY_BYTES_ASSUMED, TAKEN_BYTES_PER_S_MIN};
use crate::pace::Pace;

/// Why a client is disconnected.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Overdue {
    /// The head of a request did not arrive in time.
    Head,
    /// No request for too long.
    Idle,
    /// The client does not read its replies.
    Stalled,
    /// Only old: the connection ends after its current requests.
    Age,
}

impl Overdue {
    pub fn name(self) -> &'static str {
        match self {
            Self::Head => "head",
            Self::Idle => "idle",
            Self::Stalled => "stalled",
            Self::Age => "age",
        }
    }
}

#[derive(Debug, Clone, Copy)]
enum Phase {
    /// A request's head has been arriving since then.
    Head(Instant),
    /// A request is being processed or answered.
    Busy,
    /// Nothing has happened since then.
    Idle(Instant),
}

#[derive(Debug)]
struct State {
    phase: Phase,
    http2: bool,
    /// Whether there was a request.
    served: bool,
    /// Requests that are being processed or answered.
    exchanges: Vec<Exchange>,
    /// Since when an HTTP/2 client has left a head incomplete, possibly between other requests.
    left_open: Option<Instant>,
    /// Since when the socket has accepted no more data.
    blocked: Option<Instant>,
    /// Earlier time without progress, less what was read since.
    debt: Duration,
    next: u64,
}

impl State {
    fn exchange(&mut self, key: u64) -> Option<&mut Exchange> {
        self.exchanges.iter_mut().find(|exchange| exchange.key == key)
    }

    /// Whether the unread replies leave room for another one.
    fn has_room(&self) -> bool {
        let mut computing = 0;
        let mut owed = 0_usize;
        for exchange in &self.exchanges {
            match exchange.stage {
                Stage::Waiting => {}
                Stage::Computing => computing += 1,
                Stage::Answering { owed: bytes, .. } => owed = owed.saturating_add(bytes),
            }
        }
        let assumed = (computing + 1) * HTTP2_REPLY_BYTES_ASSUMED;
        let nothing = computing == 0 && owed == 0;
        nothing || owed.saturating_add(assumed) <= HTTP2_REPLIES_BYTES_MAX
    }

    /// Since when all requests have been waiting for the client; `None` if this node has something
    /// to do.
    fn waits(&self) -> Option<Instant> {
        // Requests that wait for room depend on the client reading other replies.
        let mut begun = self.exchanges.iter().filter(|exchange| exchange.stage != Stage::Waiting);
        begun.try_fold(None, |latest, exchange| Some(latest.max(Some(exchange.waits()?)))).flatten()
    }
}

/// The progress of one connection, for timeouts and memory.
#[derive(Debug)]
pub(crate) struct Progress {
    accepted: Instant,
    state: Mutex<State>,
    ending: AtomicBool,
    /// Whether a request's body was given up before its end.
    abandoned: AtomicBool,
    evicted: Notify,
    room: Notify,
}

impl Progress {
    pub fn new(accepted: Instant) -> Arc<Self> {
        let state = State {
            phase: Phase::Head(accepted),
            http2: false,
            served: false,
            exchanges: Vec::new(),
            left_open: None,
            blocked: None,
            debt: Duration::ZERO,
            next: 0,
        };
        let evicted = Notify::new();
        let room = Notify::new();
        Arc::new(Self {
            accepted,
            state: Mutex::new(state),
            ending: AtomicBool::new(false),
            abandoned: AtomicBool::new(false),
            evicted,
            room,
        })
    }

    /// Bytes have arrived; `left_open`: whether they leave an HTTP/2 request's head incomplete.
    pub fn received(&self, left_open: bool) {
        let mut state = self.state.lock();
        state.left_open = left_open.then(|| state.left_open.unwrap_or_else(clock::instant));
        // With HTTP/2 it may be a ping, which does not keep the connection open.
        if !state.http2 && matches!(state.phase, Phase::Idle(_)) {
            state.phase = Phase::Head(clock::instant());
        }
    }

    /// The socket accepts no more data for now.
    pub fn blocked(&self) {
        let mut state = self.state.lock();
        if state.blocked.is_none() {
            state.blocked = Some(clock::instant());
        }
    }

    /// The socket has accepted this many bytes.
    pub fn sent(&self, bytes: usize) {
        let mut state = self.state.lock();
        if let Some(since) = state.blocked.take() {
            let now = clock::instant();
            state.debt += now.saturating_duration_since(since);
            // A reply's last piece may be long and still be in transit when the request is
            // otherwise finished.
            if let Phase::Idle(since) = &mut state.phase {
                *since = now;
            }
        }
        if !state.debt.is_zero() {
            let earned = bytes as u64 * 1_000 / TAKEN_BYTES_PER_S_MIN;
            state.debt = state.debt.saturating_sub(Duration::from_millis(earned));
        }
    }

    /// What the client has not done in time.
    pub fn overdue(&self, now: Instant, pace: &Pace) -> Option<Overdue> {
        let state = self.state.lock();
        let since = |then: Instant| now.saturating_duration_since(then);
        let blocked = state.debt + state.blocked.map_or(Duration::ZERO, since);
        // HTTP/1.1 has one request at a time, and the client may read the reply after sending the
        // body. An HTTP/2 client must read to be able to send.
        let sends = !state.http2 && state.exchanges.iter().any(|it| it.body != Body::Over);
        if blocked > pace.stall && !sends {
            return Some(Overdue::Stalled);
        }
        // While the socket is blocked, the rest may have arrived without being read.
        let left_open = state.left_open.filter(|_| state.blocked.is_none());
        if left_open.is_some_and(|then| since(then) > pace.head) {
            return Some(Overdue::Head);
        }
        match state.phase {
            Phase::Head(then) if since(then) > pace.head => Some(Overdue::Head),
            Phase::Idle(then) if since(then) > pace.idle && state.blocked.is_none() => {
                Some(Overdue::Idle)
            }
            _ if since(self.accepted) > pace.age => Some(Overdue::Age),
            _ => None,
        }
    }

    /// Resets HTTP/2 streams whose replies are not read in time, and no others: behind a proxy
    /// those belong to other people. Returns their number.
    pub fn reset_untaken(&self, now: Instant, pace: &Pace) -> usize {
        let mut state = self.state.lock();
        let late = |then| now.saturating_duration_since(then) > pace.stall;
        let untaken = state.exchanges.iter_mut().filter(|it| it.untaken().is_some_and(late));
        untaken.filter_map(|exchange| exchange.end.take()).inspect(AbortHandle::abort).count()
    }

    /// Whether the connection can be closed to make room, and its priority: first those that never
    /// sent a request, then the one that has been idle longest. Not while this node owes it a
    /// reply.
    pub fn evictable(&self) -> Option<(bool, Instant)> {
        let state = self.state.lock();
        let since = match state.phase {
            Phase::Busy => state.waits()?,
            Phase::Head(since) | Phase::Idle(since) => since,
        };
        Some((state.served, since))
    }

    pub fn evict(&self) {
        self.evicted.notify_one();
    }

    pub async fn evicted(&self) {
        self.evicted.notified().await;
    }

    /// Makes the socket send 408 and end.
    pub fn end_with_timeout(&self) {
        // Relaxed, here and below: the task of the connection both sets and reads it.
        self.ending.store(true, Ordering::Relaxed);
    }

    pub fn is_ending(&self) -> bool {
        self.ending.load(Ordering::Relaxed)
    }

    /// Whether the client has begun a head or a body that was not read to its end.
    pub fn is_request_unfinished(&self) -> bool {
        self.is_body_abandoned() || matches!(self.state.lock().phase, Phase::Head(_))
    }

    fn is_body_abandoned(&self) -> bool {
        // Relaxed: it is set before the body is dropped, which hyper learns under a lock.
        self.abandoned.load(Ordering::Relaxed)
    }

    /// A request has arrived.
    pub fn begin(self: &Arc<Self>, http2: bool) -> Running {
        let mut state = self.state.lock();
        state.http2 = http2;
        state.served = true;
        state.phase = Phase::Busy;
        let key = state.next;
        state.next = state.next.wrapping_add(1);
        let stage = if http2 { Stage::Waiting } else { Stage::Computing };
        state.exchanges.push(Exchange { key, stage, body: Body::Over, end: None });
        drop(state);
        Running { progress: self.clone(), key, http2 }
    }

    /// For tests: the number of current requests, and of unread bytes.
    #[cfg(test)]
    fn running_and_owed(&self) -> (usize, usize) {
        let state = self.state.lock();
        let owed = |exchange: &Exchange| match exchange.stage {
            Stage::Answering { owed, .. } => owed,
            Stage::Waiting | Stage::Computing => 0,
        };
        (state.exchanges.len(), state.exchanges.iter().map(owed).sum())
    }
}

/// A request, from its head until its reply was read or abandoned.
#[derive(Debug)]
pub(crate) struct Running {
    progress: Arc<Progress>,
    key: u64,
    /// Otherwise it has the connection to itself, and nothing waits for room.
    http2: bool,
}

impl Running {
    /// Waits while the connection's unread replies fill its limit.
    pub async fn room(&self) {
        if !self.http2 {
            return;
        }
        loop {
            let freed = self.progress.room.notified();
            {
                let mut state = self.progress.state.lock();
                if state.has_room() {
                    if let Some(exchange) = state.exchange(self.key) {
                        exchange.stage = Stage::Computing;
                        exchange.end = stream::current();
                    }
                    return;
                }
            }
            freed.await;
        }
    }

    /// Its reply starts, with this many bytes if known, and waits for the client.
    pub fn answers(&self, bytes: usize) {
        self.answering(|_| bytes);
    }

    /// This many bytes of it were sent; the next ones wait for the client.
    pub fn taken(&self, bytes: usize) {
        self.answering(|owed| owed.saturating_sub(bytes));
    }

    fn answering(&self, left: impl FnOnce(usize) -> usize) {
        let mut state = self.progress.state.lock();
        if let Some(exchange) = state.exchange(self.key) {
            let owed = match exchange.stage {
                Stage::Answering { owed, .. } => owed,
                Stage::Waiting | Stage::Computing => 0,
            };
            let untaken = Some(clock::instant());
            exchange.stage = Stage::Answering { owed: left(owed), untaken };
        }
        drop(state);
        self.made_room();
    }

    fn made_room(&self) {
        if self.http2 {
            self.progress.room.notify_one();
        }
    }

    /// The client waits for more of it.
    pub fn waited_for(&self) {
        let mut state = self.progress.state.lock();
        if let Some(Exchange { stage: Stage::Answering { untaken, .. }, .. }) =
            state.exchange(self.key)
        {
            *untaken = None;
        }
    }

    /// Whether a body was given up before its end, so that no HTTP/1 request can follow.
    pub fn is_body_abandoned(&self) -> bool {
        self.progress.is_body_abandoned()
    }

    /// Its body is arriving, until the returned value is dropped.
    pub fn sending(&self) -> Sending {
        if let Some(exchange) = self.progress.state.lock().exchange(self.key) {
            exchange.body = Body::Read;
        }
        Sending { progress: self.progress.clone(), key: self.key, awaited: false }
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let mut state = self.progress.state.lock();
        state.exchanges.retain(|exchange| exchange.key != self.key);
        if state.exchanges.is_empty() {
            state.phase = Phase::Idle(clock::instant());
        }
        drop(state);
        self.made_room();
    }
}

/// A request's body that is arriving.
#[derive(Debug)]
pub(crate) struct Sending {
    progress: Arc<Progress>,
    key: u64,
    awaited: bool,
}

impl Sending {
    /// The rest of it will not be read.
    pub fn abandon(&self) {
        // Relaxed: see `Progress::is_body_abandoned`.
        self.progress.abandoned.store(true, Ordering::Relaxed);
    }

    /// Sets whether a handler is waiting for more of it.
    pub fn is_awaited(&mut self, awaited: bool) {
        if std::mem::replace(&mut self.awaited, awaited) == awaited {
            return;
        }
        let body = if awaited { Body::Awaited(clock::instant()) } else { Body::Read };
        if let Some(exchange) = self.progress.state.lock().exchange(self.key) {
            exchange.body = body;
        }
    }
}

impl Drop for Sending {
    fn drop(&mut self) {
        let now = clock::instant();
        let mut state = self.progress.state.lock();
        if !state.http2 {
            // From now on the client can read.
            state.debt = Duration::ZERO;
            state.blocked = state.blocked.map(|_| now);
        }
        if let Some(exchange) = state.exchange(self.key) {
            exchange.sent(now);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt;

    const PACE: Pace = Pace {
        head: Duration::from_secs(1),
        body: Duration::from_secs(1),
        line: Duration::from_secs(1),
        idle: Duration::from_secs(2),
        stall: Duration::from_secs(3),
        age: Duration::from_secs(100),
    };

    /// The times `seconds` after `then`, and slightly later.
    fn after(then: Instant, seconds: u64) -> (Instant, Instant) {
        let bound = then + Duration::from_secs(seconds);
        (bound, bound + Duration::from_millis(1))
    }

    /// Whether a stream would be reset then.
    fn resets(progress: &Progress, then: Instant) -> bool {
        let (end, _ends) = AbortHandle::new_pair();
        for exchange in &mut progress.state.lock().exchanges {
            exchange.end = Some(end.clone());
        }
        progress.reset_untaken(then, &PACE) > 0 && end.is_aborted()
    }

    #[test]
    fn the_first_head_times_out_from_the_accept_on() {
        let begun = clock::instant();
        let progress = Progress::new(begun);
        progress.received(false);
        let (at, past) = after(begun, 1);
        assert_eq!(progress.overdue(at, &PACE), None);
        assert_eq!(progress.overdue(past, &PACE), Some(Overdue::Head));
    }

    #[test]
    fn between_requests_a_byte_ends_http_1_idleness_but_not_http_2_idleness() {
        for http2 in [false, true] {
            let progress = Progress::new(clock::instant());
            drop(progress.begin(http2));
            let idle = clock::instant();
            let (at, past) = after(idle, 2);
            // The phase started a moment before `idle`.
            assert_eq!(progress.overdue(at - Duration::from_millis(500), &PACE), None);
            assert_eq!(progress.overdue(past, &PACE), Some(Overdue::Idle));
            progress.received(false);
            let (_, past_head) = after(clock::instant(), 1);
            let expected = if http2 { None } else { Some(Overdue::Head) };
            assert_eq!(progress.overdue(past_head, &PACE), expected);
        }
    }

    #[test]
    fn an_incomplete_head_times_out_from_its_first_byte_on_even_between_other_requests() {
        let progress = Progress::new(clock::instant());
        let _other = progress.begin(true);
        progress.received(true);
        let (_, past) = after(clock::instant(), 1);
        assert_eq!(progress.overdue(clock::instant(), &PACE), None);
        progress.received(true);
        assert_eq!(progress.overdue(past, &PACE), Some(Overdue::Head));
        progress.received(false);
        assert_eq!(progress.overdue(past, &PACE), None);
    }

    #[test]
    fn clients_that_read_nothing_or_too_slowly_are_disconnected() {
        let progress = Progress::new(clock::instant());
        let _request = progress.begin(false);
        progress.blocked();
        let (_, past) = after(clock::instant(), 3);
        assert_eq!(progress.overdue(past - Duration::from_millis(500), &PACE), None);
        assert_eq!(progress.overdue(past, &PACE), Some(Overdue::Stalled));
        // Reading below the minimum rate does not clear its debt.
        progress.state.lock().debt = PACE.stall;
        progress.sent(1);
        progress.blocked();
        assert_eq!(progress.overdue(past, &PACE), Some(Overdue::Stalled));
        progress.sent(1 << 20);
        assert_eq!(progress.overdue(past, &PACE), None);
    }

    #[test]
    fn a_client_is_not_idle_while_it_reads_the_end_of_a_reply() {
        let progress = Progress::new(clock::instant());
        drop(progress.begin(false));
        progress.blocked();
        let (_, past) = after(clock::instant(), 2);
        assert_eq!(progress.overdue(past, &PACE), None);
        let long_ago = clock::instant().checked_sub(PACE.idle).unwrap();
        progress.state.lock().phase = Phase::Idle(long_ago);
        progress.sent(1 << 20);
        assert_eq!(progress.overdue(clock::instant(), &PACE), None);
        let (_, past) = after(clock::instant(), 2);
        assert_eq!(progress.overdue(past, &PACE), Some(Overdue::Idle));
    }

    #[test]
    fn a_reply_waits_for_its_client_except_while_the_client_waits_for_it() {
        let progress = Progress::new(clock::instant());
        let request = progress.begin(true);
        let (_, past) = after(clock::instant(), 4);
        assert!(!resets(&progress, past));
        request.answers(10);
        assert!(resets(&progress, past));
        request.waited_for();
        assert!(!resets(&progress, past));
        request.taken(4);
        assert!(resets(&progress, past));
        // The connection has other requests.
        assert_eq!(progress.overdue(past, &PACE), None);
        assert_eq!(progress.running_and_owed(), (1, 6));
        drop(request);
        assert_eq!(progress.running_and_owed(), (0, 0));
        assert_eq!(progress.overdue(clock::instant(), &PACE), None);
    }

    #[test]
    fn a_client_that_is_still_sending_need_not_read_yet() {
        for http2 in [false, true] {
            let progress = Progress::new(clock::instant());
            let request = progress.begin(http2);
            let sending = request.sending();
            request.answers(10);
            if !http2 {
                progress.blocked();
                progress.state.lock().debt = PACE.stall;
            }
            let (_, past) = after(clock::instant(), 3);
            let given_up = |then| match http2 {
                true => resets(&progress, then),
                false => progress.overdue(then, &PACE) == Some(Overdue::Stalled),
            };
            assert!(!given_up(past));
            // Then it has the normal time.
            drop(sending);
            assert!(!given_up(clock::instant()));
            let (_, past) = after(clock::instant(), 3);
            assert!(given_up(past));
        }
    }

    #[test]
    fn a_connection_with_too_many_unread_replies_starts_no_further_request() {
        let progress = Progress::new(clock::instant());
        let admitted = |request: &Running| request.room().now_or_never().is_some();
        let mut requests = Vec::new();
        for _ in 0..HTTP2_REPLIES_BYTES_MAX / HTTP2_REPLY_BYTES_ASSUMED {
            let request = progress.begin(true);
            assert!(admitted(&request));
            requests.push(request);
        }
        let one_more = progress.begin(true);
        assert!(!admitted(&one_more));
        // Finished replies leave room; unread ones occupy it until they are read.
        requests[0].answers(0);
        assert!(admitted(&one_more));
        requests[1].answers(HTTP2_REPLIES_BYTES_MAX);
        let next = progress.begin(true);
        assert!(!admitted(&next));
        drop(requests);
        assert!(admitted(&next));
    }

    #[test]
    fn connections_without_a_request_are_evicted_first_and_busy_ones_never() {
        let progress = Progress::new(clock::instant());
        let silent = progress.evictable().unwrap();
        let request = progress.begin(false);
        assert!(request.room().now_or_never().is_some());
        assert_eq!(progress.evictable(), None);
        drop(request);
        assert!(silent < progress.evictable().unwrap());
    }

    #[test]
    fn a_connection_is_busy_while_the_node_and_not_the_client_must_act() {
        let progress = Progress::new(clock::instant());
        let idle_since = || progress.evictable().map(|(_, since)| since);
        let [one, other] = [progress.begin(true), progress.begin(true)];
        let mut sending = one.sending();
        assert!(one.room().now_or_never().is_some() && other.room().now_or_never().is_some());
        other.answers(HTTP2_REPLIES_BYTES_MAX);
        assert_eq!(idle_since(), None);
        // A body that does not arrive, and a reply that is not read.
        let before = clock::instant();
        sending.is_awaited(true);
        let since = idle_since().unwrap();
        assert!(since >= before);
        // Another request that waits for them changes nothing.
        let waiting = progress.begin(true);
        assert!(waiting.room().now_or_never().is_none());
        assert_eq!(idle_since(), Some(since));
        other.taken(1);
        assert!(idle_since().unwrap() >= since);
        sending.is_awaited(false);
        assert_eq!(idle_since(), None);
        drop(sending);
        one.answers(1);
        assert!(idle_since().is_some());
        one.waited_for();
        assert_eq!(idle_since(), None);
    }
}
