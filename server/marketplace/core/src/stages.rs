//! The stages of a sampled request, and when it entered them.
//!
//! It owns the marks, not the span that is made of them. For a request that is not sampled,
//! [`enter`] reads one thread-local value and no clock.

use std::sync::Arc;
use std::time::Instant;

use parking_lot::Mutex;

use crate::clock;
use crate::limits::STAGE_MARKS_MAX;

/// What a request is doing.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stage {
    /// Checks, parsing and quoting; for a read, everything.
    Handler,
    /// Reserving rooms in escrow, waiting for them, or confirming that there are none.
    Admission,
    /// From the submission of a command until this node begins to apply it.
    Log,
    Apply,
    /// From the decision to the head of the reply.
    Reply,
}

/// The stages that one request has entered. Clones share them.
#[derive(Debug, Clone, Default)]
pub struct Timeline(Arc<Mutex<Vec<(Stage, Instant)>>>);

tokio::task_local! {
    static TIMELINE: Timeline;
}

impl Timeline {
    /// Runs a request, whose calls of [`enter`] mark this timeline.
    pub async fn run<F: Future>(self, request: F) -> F::Output {
        TIMELINE.scope(self, request).await
    }

    pub fn mark(&self, stage: Stage, at: Instant) {
        let mut marks = self.0.lock();
        if marks.len() == STAGE_MARKS_MAX {
            return;
        }
        // The request continues after a decision, as a booking does with its payment.
        if let Some((last @ Stage::Reply, _)) = marks.last_mut() {
            *last = Stage::Handler;
        }
        marks.push((stage, at));
    }

    /// Removes the marks and returns them in order.
    pub fn take(&self) -> Vec<(Stage, Instant)> {
        std::mem::take(&mut self.0.lock())
    }
}

/// Notes that the current request enters a stage, if it is sampled.
#[inline]
pub fn enter(stage: Stage) {
    let _ = TIMELINE.try_with(|timeline| timeline.mark(stage, clock::instant()));
}
