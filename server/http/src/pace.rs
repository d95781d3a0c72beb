//! Timeouts for clients.

use std::time::Duration;

use crate::limits::{
    BODY_READ_TIMEOUT, CONNECTION_AGE_MAX, CONNECTION_IDLE_MAX, CONNECTION_LOOK_EVERY,
    HEAD_READ_TIMEOUT, STREAM_IDLE_TIMEOUT, WRITE_STALL_MAX,
};

/// The timeouts of a listener.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Pace {
    /// For a request's head; for the first one, from the accept on.
    pub head: Duration,
    /// For the body of an ordinary request.
    pub body: Duration,
    /// For the next accepted line of a bulk stream.
    pub line: Duration,
    /// Without a request, after the last one.
    pub idle: Duration,
    /// Without reading any of a waiting reply.
    pub stall: Duration,
    /// From the accept until the connection ends after its current reply.
    pub age: Duration,
}

impl Default for Pace {
    fn default() -> Self {
        Self {
            head: HEAD_READ_TIMEOUT,
            body: BODY_READ_TIMEOUT,
            line: STREAM_IDLE_TIMEOUT,
            idle: CONNECTION_IDLE_MAX,
            stall: WRITE_STALL_MAX,
            age: CONNECTION_AGE_MAX,
        }
    }
}

impl Pace {
    /// How often a connection is checked; rare compared to its shortest timeout.
    pub(crate) fn look_every(&self) -> Duration {
        let shortest = self.head.min(self.idle).min(self.stall).min(self.age);
        (shortest / 4).clamp(Duration::from_millis(1), CONNECTION_LOOK_EVERY)
    }
}
