//! Why a call failed, and whether it may have taken effect.

use std::fmt;

use serde::Deserialize;
use serde_json::{Map, Value};

/// What a failed call means for the caller.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ErrorKind {
    /// The client cannot use an argument, such as a URL, a token or a key.
    Invalid,
    /// The server refused the call; [`Error::problem`] says why.
    Refused,
    /// No node gave a usable answer in time. The call changed nothing, except that the rooms of a
    /// stay to be booked may be held. Repeating it with [`Error::key`] books those.
    Unavailable,
    /// The call may have taken effect. Repeat it with [`Error::key`] to find out.
    OutcomeUnknown,
}

/// A problem document of the API.
#[derive(Clone, Debug, Deserialize)]
#[non_exhaustive]
pub struct Problem {
    /// The HTTP status.
    pub status: u16,
    /// A stable code, such as `inventory.insufficient`.
    pub code: String,
    /// A text for people.
    #[serde(default)]
    pub detail: String,
    /// Seconds after which another attempt may succeed.
    pub retry_after_s: Option<u64>,
    /// All other members, such as `errors`, `redirect_url` and `trace_id`.
    #[serde(flatten)]
    pub other: Map<String, Value>,
}

/// A failed call.
#[derive(Clone, Debug)]
pub struct Error {
    kind: ErrorKind,
    reason: String,
    problem: Option<Box<Problem>>,
    key: Option<String>,
}

impl Error {
    pub(crate) fn new(kind: ErrorKind, reason: impl Into<String>) -> Self {
        Self { kind, reason: reason.into(), problem: None, key: None }
    }

    pub(crate) fn invalid(reason: impl Into<String>) -> Self {
        Self::new(ErrorKind::Invalid, reason)
    }

    pub(crate) fn from_problem(kind: ErrorKind, problem: Problem) -> Self {
        let reason = format!("{} {}: {}", problem.status, problem.code, problem.detail);
        Self { kind, reason, problem: Some(Box::new(problem)), key: None }
    }

    pub(crate) fn ending(self, kind: ErrorKind, key: Option<&str>) -> Self {
        Self { kind, key: key.map(str::to_owned), ..self }
    }

    /// Whether the call may have taken effect.
    pub fn kind(&self) -> ErrorKind {
        self.kind
    }

    /// The server's answer to the last attempt, if it was a problem document.
    pub fn problem(&self) -> Option<&Problem> {
        self.problem.as_deref()
    }

    /// The code of [`Error::problem`].
    pub fn code(&self) -> Option<&str> {
        self.problem().map(|problem| problem.code.as_str())
    }

    /// The idempotency key of the call, whether the caller or the client chose it.
    pub fn key(&self) -> Option<&str> {
        self.key.as_deref()
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let reason = &self.reason;
        match (self.kind, &self.key) {
            (ErrorKind::Invalid, _) => f.write_str(reason),
            (ErrorKind::Refused, _) => write!(f, "refused with {reason}"),
            (ErrorKind::Unavailable, _) => write!(f, "the server is unavailable: {reason}"),
            (ErrorKind::OutcomeUnknown, None) => write!(f, "the outcome is unknown: {reason}"),
            (ErrorKind::OutcomeUnknown, Some(key)) => {
                write!(f, "the outcome of the call with the key {key} is unknown: {reason}")
            }
        }
    }
}

impl std::error::Error for Error {}
