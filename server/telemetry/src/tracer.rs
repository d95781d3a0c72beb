//! Sampling, and the spans of sampled requests until they are finished.
//!
//! It queues plain values; [`crate::export`] turns them into OTLP on another thread.
//! **Invariant:** a caller cannot raise the number of sampled requests by more than
//! [`SAMPLES_ASKED_PER_S_MAX`], whatever ids and flags it sends.

use std::collections::HashMap;
use std::num::NonZero;
use std::ops::Range;
use std::sync::Arc;
use std::time::Instant;

use governor::{DefaultDirectRateLimiter, Quota, RateLimiter};
use holdfast_engine::{Command, Verb};
use holdfast_marketplace_core::stages::{Stage, Timeline};
use holdfast_marketplace_core::{clock, random};
use http::{StatusCode, Version};
use metrics::Counter;
use parking_lot::Mutex;

use crate::limits::{SAMPLES_ASKED_PER_S_MAX, SPANS_QUEUED_MAX};
use crate::settings::Traces;

/// The traces of one node.
pub struct Tracer {
    threshold: u64,
    asked: DefaultDirectRateLimiter,
    /// Sampled requests in flight by span id, where the applying thread finds them.
    open: Mutex<HashMap<u64, (Timeline, Option<Entry>)>>,
    finished: Mutex<Vec<Finished>>,
    dropped: Counter,
}

/// The place of a span in its trace.
#[derive(Debug, Clone, Copy)]
pub struct Ids {
    pub trace: u128,
    pub span: u64,
    /// 0 for the first span of a trace.
    pub parent: u64,
}

/// What a span says about its request.
#[derive(Debug, Default)]
pub struct Exchange {
    /// `None` if it is not one of the standard methods.
    pub method: Option<&'static str>,
    /// `None` if no route matched.
    pub route: Option<String>,
    /// From [`safe_path`](crate::ids::safe_path).
    pub path: Option<String>,
    pub version: Version,
    pub tls: bool,
    /// `None` if the client left before the reply.
    pub status: Option<StatusCode>,
    /// The error code of a refusal.
    pub code: Option<String>,
}

/// The span of a request in flight. Dropping it ends the span.
pub struct Span {
    pub exchange: Exchange,
    pub timeline: Timeline,
    tracer: Arc<Tracer>,
    ids: Ids,
    began: Instant,
}

/// The log entry that has a request's last command.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Entry {
    pub index: u64,
    pub commands: usize,
}

pub(crate) struct Finished {
    pub ids: Ids,
    pub time: Range<Instant>,
    pub entry: Option<Entry>,
    /// `None` for the apply of a command whose request is not in flight on this node.
    pub exchange: Option<Exchange>,
    pub marks: Vec<(Stage, Instant)>,
}

impl Tracer {
    pub(crate) fn new(settings: &Traces) -> Self {
        let asked = const { NonZero::new(SAMPLES_ASKED_PER_S_MAX).unwrap() };
        Self {
            threshold: settings.threshold,
            asked: RateLimiter::direct(Quota::per_second(asked)),
            open: Mutex::default(),
            finished: Mutex::default(),
            dropped: metrics::counter!("holdfast_spans_total", "result" => "dropped"),
        }
    }

    /// Decides by our own random `span` id, because the caller chooses the trace id. `asked` is the
    /// caller's flag.
    #[inline]
    pub fn samples(&self, span: u64, asked: bool) -> bool {
        span <= self.threshold || (asked && self.asked.check().is_ok())
    }

    /// Begins the span of a sampled request.
    pub fn begin(self: &Arc<Self>, ids: Ids, began: Instant, exchange: Exchange) -> Span {
        let timeline = Timeline::default();
        timeline.mark(Stage::Handler, began);
        self.open.lock().insert(ids.span, (timeline.clone(), None));
        Span { exchange, timeline, tracer: Arc::clone(self), ids, began }
    }

    /// Continues the traces of an entry's sampled commands: as a stage where the request waits, and
    /// as a span of its own everywhere else.
    pub(crate) fn applied(&self, time: Range<Instant>, index: u64, commands: &[Command]) {
        let entry = Some(Entry { index, commands: commands.len() });
        for command in commands {
            let Some(origin) = command.origin.as_ref().filter(|it| it.span != 0) else { continue };
            // One bulk stream has any number of commands, and would make as many spans.
            if matches!(command.verb, Verb::Allot(_)) {
                continue;
            }
            if let Some((timeline, last)) = self.open.lock().get_mut(&origin.span) {
                timeline.mark(Stage::Apply, time.start);
                timeline.mark(Stage::Reply, time.end);
                *last = entry;
                continue;
            }
            let trace = u128::from_be_bytes(origin.trace);
            let ids = Ids { trace, span: random::bits() as u64 | 1, parent: origin.span };
            self.finish(Finished {
                ids,
                time: time.clone(),
                entry,
                exchange: None,
                marks: Vec::new(),
            });
        }
    }

    /// Empties the queue.
    pub(crate) fn take(&self) -> Vec<Finished> {
        std::mem::take(&mut self.finished.lock())
    }

    fn finish(&self, span: Finished) {
        let mut finished = self.finished.lock();
        if finished.len() < SPANS_QUEUED_MAX {
            finished.push(span);
        } else {
            self.dropped.increment(1);
        }
    }
}

impl Drop for Span {
    fn drop(&mut self) {
        let entry = self.tracer.open.lock().remove(&self.ids.span).and_then(|(_, entry)| entry);
        self.tracer.finish(Finished {
            ids: self.ids,
            time: self.began..clock::instant(),
            entry,
            exchange: Some(std::mem::take(&mut self.exchange)),
            marks: self.timeline.take(),
        });
    }
}

#[cfg(test)]
mod tests {
    use holdfast_marketplace_core::limits::STAGE_MARKS_MAX;

    use super::*;

    fn tracer() -> Arc<Tracer> {
        Arc::new(Tracer::new(&Traces { endpoint: String::new(), threshold: 100 }))
    }

    fn begin(tracer: &Arc<Tracer>) -> Span {
        tracer.begin(Ids { trace: 1, span: 1, parent: 0 }, clock::instant(), Exchange::default())
    }

    #[test]
    fn callers_who_ask_for_sampling_get_a_limited_number_of_samples() {
        let began = clock::instant();
        let tracer = tracer();
        assert!(!tracer.samples(101, false));
        let sampled = (0..100_000).filter(|_| tracer.samples(101, true)).count() as u64;
        let per_s = u64::from(SAMPLES_ASKED_PER_S_MAX);
        assert!((per_s..=per_s * (began.elapsed().as_secs() + 2)).contains(&sampled), "{sampled}");
        assert!(tracer.samples(100, false) && tracer.samples(100, true));
    }

    #[test]
    fn spans_and_marks_past_their_limits_are_dropped() {
        let tracer = tracer();
        let long = begin(&tracer);
        (0..STAGE_MARKS_MAX).for_each(|_| long.timeline.mark(Stage::Log, clock::instant()));
        drop(long);
        (0..SPANS_QUEUED_MAX).for_each(|_| drop(begin(&tracer)));
        let queued = tracer.take();
        assert_eq!((queued.len(), queued[0].marks.len()), (SPANS_QUEUED_MAX, STAGE_MARKS_MAX));
        assert!(tracer.open.lock().is_empty());
    }
}
