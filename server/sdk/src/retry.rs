//! Which failures are retried, after which delay, and how a call ends.
//!
//! Invariant: once an attempt may have taken effect, the call ends with the server's decision
//! about its key or as [`ErrorKind::OutcomeUnknown`]. A later 401 or 429 decides nothing.

use std::time::Duration;

use tokio::time::{Instant, sleep, timeout_at};

use crate::limits::{BACKOFF_FIRST, BACKOFF_MAX, KEY_CHARS_MAX};
use crate::{Error, ErrorKind, Problem, random};

/// A failed attempt.
#[derive(Clone, Debug)]
pub struct Failure {
    /// Its kind describes this attempt alone.
    pub error: Error,
    /// The least wait before another attempt; `None` if another one would not help.
    pub retry_after: Option<Duration>,
    /// Whether the answer also says that no earlier attempt took effect.
    pub is_decision: bool,
}

impl Failure {
    /// A failure without an answer of the API, which another attempt may not have.
    pub fn transient(kind: ErrorKind, reason: impl Into<String>) -> Self {
        Self { retry_after: Some(Duration::ZERO), ..Self::permanent(kind, reason) }
    }

    /// A failure without an answer of the API, which another attempt would have too.
    pub fn permanent(kind: ErrorKind, reason: impl Into<String>) -> Self {
        Self { error: Error::new(kind, reason), retry_after: None, is_decision: false }
    }

    /// What docs/guides/retries.md says to do about `problem`.
    pub fn from_problem(problem: Problem) -> Self {
        let (kind, is_transient) = match (problem.status, problem.code.as_str()) {
            (409, "idempotency.in_progress") | (503, "engine.outcome_unknown") | (502 | 504, _) => {
                (ErrorKind::OutcomeUnknown, true)
            }
            (503, _) => (ErrorKind::Unavailable, true),
            (500.., _) => (ErrorKind::OutcomeUnknown, false),
            // Quotas answer 429 too, but a short wait does not free them.
            (429, "hold.quota_exceeded") => (ErrorKind::Refused, false),
            (429, "rate.exceeded" | "idempotency.in_flight") => (ErrorKind::Refused, true),
            (429, _) => (ErrorKind::Refused, problem.retry_after_s.is_some()),
            _ => (ErrorKind::Refused, false),
        };
        // These are answered before the key is looked up.
        let is_early = matches!(problem.status, 401 | 403 | 408 | 429);
        let wait = Duration::from_secs(problem.retry_after_s.unwrap_or(0));
        Self {
            is_decision: kind == ErrorKind::Refused && !is_early,
            retry_after: is_transient.then_some(wait),
            error: Error::from_problem(kind, problem),
        }
    }

    /// Whether another node may do better.
    pub fn blames_node(&self) -> bool {
        self.error.problem().is_none_or(|problem| problem.status >= 500)
    }
}

/// What a second attempt does if the first one took effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Neither changes anything.
    Read,
    /// It gets the first one's answer.
    Idempotent,
    /// It may take effect again.
    Unrepeatable,
}

/// Makes attempts until one succeeds, another would not help, or `deadline` has passed.
pub async fn run<T, F>(
    deadline: Duration,
    effect: Effect,
    key: Option<&str>,
    mut attempt: impl FnMut() -> F,
) -> Result<T, Error>
where
    F: Future<Output = Result<T, Failure>>,
{
    let give_up = now() + deadline;
    let mut backoff = BACKOFF_FIRST;
    let mut is_in_doubt = false;
    loop {
        let failure = match timeout_at(give_up, attempt()).await {
            Ok(Ok(value)) => return Ok(value),
            Ok(Err(failure)) => failure,
            Err(_) => Failure::permanent(ErrorKind::OutcomeUnknown, "the deadline has passed"),
        };
        let kind = match failure.error.kind() {
            ErrorKind::OutcomeUnknown if effect == Effect::Read => ErrorKind::Unavailable,
            _ if is_in_doubt && !failure.is_decision => ErrorKind::OutcomeUnknown,
            kind => kind,
        };
        is_in_doubt = kind == ErrorKind::OutcomeUnknown;
        let may_repeat = !is_in_doubt || effect != Effect::Unrepeatable;
        let wait = failure.retry_after.map(|wait| wait.saturating_add(random::jittered(backoff)));
        match wait {
            Some(wait) if may_repeat && wait < give_up.duration_since(now()) => sleep(wait).await,
            _ => return Err(failure.error.ending(kind, key)),
        }
        backoff = BACKOFF_MAX.min(backoff * 2);
    }
}

/// Refuses a key that the server would not take.
pub fn check_key(key: &str) -> Result<(), Error> {
    let is_printable = key.bytes().all(|byte| matches!(byte, b' '..=b'~'));
    if is_printable && (1..=KEY_CHARS_MAX).contains(&key.len()) {
        return Ok(());
    }
    Err(Error::invalid(format!("a key must have 1 to {KEY_CHARS_MAX} printable ASCII characters")))
}

#[expect(clippy::disallowed_methods, reason = "the only place here that reads a clock")]
fn now() -> Instant {
    Instant::now()
}
