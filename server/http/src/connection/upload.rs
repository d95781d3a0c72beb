//! The body of a request on its way from the client.
//!
//! It reports how long the client sends, whether a handler waits for it, and whether the body is
//! given up before its end. Limits belong to the readers of the body.

use std::pin::Pin;
use std::task::{Context, Poll, Waker};

use bytes::Bytes;
use http_body::{Body, Frame, SizeHint};
use hyper::body::Incoming;

use super::progress::Sending;

pub(super) struct Upload {
    body: Incoming,
    /// Until it is complete.
    sending: Option<Sending>,
}

impl Upload {
    /// `begin` is called if there is a body.
    pub fn new(body: Incoming, begin: impl FnOnce() -> Sending) -> Self {
        let sending = (!body.is_end_stream()).then(begin);
        Self { body, sending }
    }
}

impl Drop for Upload {
    fn drop(&mut self) {
        if self.sending.is_some() {
            // Takes what has arrived already: a short body comes together with its head.
            let _ = Pin::new(&mut *self).poll_frame(&mut Context::from_waker(Waker::noop()));
        }
        if let Some(sending) = &self.sending
            && !self.body.is_end_stream()
        {
            sending.abandon();
        }
    }
}

impl Body for Upload {
    type Data = Bytes;
    type Error = hyper::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, hyper::Error>>> {
        let polled = Pin::new(&mut self.body).poll_frame(context);
        if let (Poll::Ready(Some(Err(_))), Some(sending)) = (&polled, &self.sending) {
            sending.abandon();
        }
        match (&polled, &mut self.sending) {
            (Poll::Pending, Some(sending)) => sending.is_awaited(true),
            (Poll::Ready(Some(Ok(_))), Some(sending)) => sending.is_awaited(false),
            (_, sending) => *sending = None,
        }
        polled
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}
