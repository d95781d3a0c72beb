//! The state of one request on its connection: progress of body and reply, and whether client or
//! node must act next.
//!
//! It has no clock. **Invariant:** a client that is still sending its request need not read yet.

use std::time::Instant;

use futures_util::future::AbortHandle;

#[derive(Debug)]
pub(super) struct Exchange {
    pub key: u64,
    pub stage: Stage,
    pub body: Body,
    /// Resets its HTTP/2 stream; HTTP/1.1 has none.
    pub end: Option<AbortHandle>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Stage {
    /// Waiting for room.
    Waiting,
    /// The reply has not started.
    Computing,
    /// Bytes of the reply that the client has not read, and since when they wait; `None` while the
    /// client waits for more.
    Answering { owed: usize, untaken: Option<Instant> },
}

/// A request's body.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Body {
    /// A handler reads it.
    Read,
    /// A handler has been waiting for more of it since then.
    Awaited(Instant),
    /// There is none, it is complete, or the rest is not needed.
    Over,
}

impl Exchange {
    /// Since when the reply has waited for a client that has nothing else to do.
    pub fn untaken(&self) -> Option<Instant> {
        match (self.body, self.stage) {
            (Body::Over, Stage::Answering { untaken, .. }) => untaken,
            _ => None,
        }
    }

    /// Since when the client has had to act: send more, or read more.
    pub fn waits(&self) -> Option<Instant> {
        if let Body::Awaited(since) = self.body { Some(since) } else { self.untaken() }
    }

    /// The body is complete, or the rest is not needed: from now on the client can read.
    pub fn sent(&mut self, now: Instant) {
        self.body = Body::Over;
        if let Stage::Answering { untaken: Some(since), .. } = &mut self.stage {
            *since = now;
        }
    }
}
