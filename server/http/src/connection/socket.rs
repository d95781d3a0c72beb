//! A connection's transport, which reports how many bytes pass through it.
//!
//! It also owns the reply to a client whose request head did not arrive in time: before the head is
//! complete, there is no request that a handler could answer.

use std::io::{self, IoSlice};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use holdfast_api_types::problem::Problem;
use http::HeaderMap;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use super::frames::Frames;
use super::progress::Progress;
use crate::trace::Trace;

/// The start of an HTTP/2 connection. No HTTP/1 request starts like this, because there is no such
/// method.
const HTTP2_BEGINS: &[u8] = b"PRI";

pub(super) struct Socket<S> {
    stream: S,
    progress: Arc<Progress>,
    /// The first bytes received.
    first: [u8; HTTP2_BEGINS.len()],
    got: usize,
    frames: Frames,
}

impl<S> Socket<S> {
    pub fn new(stream: S, progress: Arc<Progress>) -> Self {
        let first = [0; HTTP2_BEGINS.len()];
        let got = 0;
        Self { stream, progress, first, got, frames: Frames::new() }
    }

    /// The transport, if its client may still be sending an HTTP/1 request.
    pub fn into_unfinished(self) -> Option<S> {
        (self.asks_in_http1() && self.progress.is_request_unfinished()).then_some(self.stream)
    }

    fn note(&mut self, bytes: &[u8]) {
        let free = self.first.iter_mut().skip(self.got);
        self.got += free.zip(bytes).map(|(to, from)| *to = *from).count();
        let left_open = !self.asks_in_http1() && self.frames.take(bytes);
        self.progress.received(left_open);
    }

    /// Whether the client has started a request, and not in HTTP/2.
    fn asks_in_http1(&self) -> bool {
        let known = self.first.get(..self.got).unwrap_or_default();
        !known.is_empty() && !HTTP2_BEGINS.starts_with(known)
    }
}

/// A complete HTTP/1.1 reply for a head that took too long.
fn timed_out() -> Vec<u8> {
    let mut problem = Problem::new(
        http::StatusCode::REQUEST_TIMEOUT,
        "request.head_timeout",
        "The request's headers did not arrive completely in time; send it again on a new \
         connection.",
    );
    let body = problem.body(&Trace::of(&HeaderMap::new()).id());
    let head = format!(
        "HTTP/1.1 408 Request Timeout\r\ncontent-type: application/problem+json\r\n\
         x-content-type-options: nosniff\r\ncache-control: no-store\r\nconnection: close\r\n\
         content-length: {}\r\n\r\n",
        body.len()
    );
    [head.into_bytes(), body].concat()
}

impl<S: AsyncRead + AsyncWrite + Unpin> AsyncRead for Socket<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        if self.progress.is_ending() {
            if self.asks_in_http1() {
                // Does not wait for a client that does not read.
                let _ = Pin::new(&mut self.stream).poll_write(context, &timed_out());
            }
            return Poll::Ready(Ok(()));
        }
        let before = buffer.filled().len();
        let read = Pin::new(&mut self.stream).poll_read(context, buffer);
        if let Some(new) = buffer.filled().get(before..)
            && !new.is_empty()
        {
            self.note(new);
        }
        read
    }
}

impl<S: AsyncWrite + Unpin> Socket<S> {
    fn wrote(&self, written: Poll<io::Result<usize>>) -> Poll<io::Result<usize>> {
        match &written {
            Poll::Pending => self.progress.blocked(),
            Poll::Ready(Ok(bytes)) => self.progress.sent(*bytes),
            Poll::Ready(Err(_)) => {}
        }
        written
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for Socket<S> {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.stream).poll_write(context, bytes);
        self.wrote(written)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.stream).poll_write_vectored(context, bytes);
        self.wrote(written)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let flushed = Pin::new(&mut self.stream).poll_flush(context);
        if flushed.is_pending() {
            self.progress.blocked();
        }
        flushed
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }
}
