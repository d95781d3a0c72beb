//! Takes an HTTP/1.1 connection over from hyper for a reply that lasts long and is mostly silent.
//!
//! hyper keeps about 20 KB for a connection. So it sends only the head of such a reply, and is then
//! dropped. **Invariant:** the body begins after all that hyper has written, and no request
//! follows.

use std::io::{self, IoSlice};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use axum::body::Body;
use axum::response::Response;
use bytes::Bytes;
use futures_util::stream;
use http::{HeaderValue, header};
use http_body_util::BodyExt;
use parking_lot::Mutex;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, ReadBuf};

use super::reply::Reply;

/// Marks such a reply, in its extensions.
#[derive(Debug, Clone, Copy)]
pub struct LongLived;

/// A socket that outlives hyper's use of it. Only the connection's task locks it.
pub(super) struct SharedSocket<S>(Arc<Mutex<Inner<S>>>);

struct Inner<S> {
    socket: S,
    body: Option<Body>,
    is_head_sent: bool,
}

impl<S> Clone for SharedSocket<S> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<S: AsyncRead + AsyncWrite + Unpin> SharedSocket<S> {
    pub fn new(socket: S) -> Self {
        Self(Arc::new(Mutex::new(Inner { socket, body: None, is_head_sent: false })))
    }

    /// Keeps the body of a marked reply, and leaves hyper a chunked one that never yields.
    pub fn offer(&self, response: &mut Response) {
        if response.extensions().get::<LongLived>().is_some() {
            response.headers_mut().insert(header::CONNECTION, HeaderValue::from_static("close"));
            let silent = Body::from_stream(stream::pending::<io::Result<Bytes>>());
            self.0.lock().body = Some(std::mem::replace(response.body_mut(), silent));
        }
    }

    /// The body that is left to send when hyper has ended.
    pub fn body(&self) -> Option<Body> {
        let mut inner = self.0.lock();
        inner.body.take().filter(|_| inner.is_head_sent)
    }

    /// The socket, once hyper has ended.
    pub fn into_inner(self) -> Option<S> {
        Arc::into_inner(self.0).map(|inner| inner.into_inner().socket)
    }

    /// Sends a body in chunks, until it ends or the client disconnects.
    pub async fn send(mut self, mut body: Reply) -> io::Result<()> {
        let mut reading = self.clone();
        let mut byte = [0];
        let sending = async {
            while let Some(frame) = body.frame().await {
                let data = frame.map_err(io::Error::other)?.into_data().unwrap_or_default();
                if !data.is_empty() {
                    let length = format!("{:x}\r\n", data.len());
                    self.write_all(&[length.as_bytes(), &data, b"\r\n"].concat()).await?;
                    self.flush().await?;
                }
            }
            self.write_all(b"0\r\n\r\n").await?;
            self.shutdown().await
        };
        tokio::select! {
            sent = sending => sent,
            // If the client sends more, reading stops, and a later write notices its end.
            Ok(0) | Err(_) = reading.read(&mut byte) => Ok(()),
        }
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for SharedSocket<S> {
    fn poll_read(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0.lock().socket).poll_read(context, buffer)
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for SharedSocket<S> {
    fn poll_write(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.0.lock().socket).poll_write(context, bytes)
    }

    fn poll_write_vectored(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.0.lock().socket).poll_write_vectored(context, bytes)
    }

    fn is_write_vectored(&self) -> bool {
        self.0.lock().socket.is_write_vectored()
    }

    /// hyper flushes when its own buffer is empty. An error is the way to end it there.
    fn poll_flush(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        let mut inner = self.0.lock();
        ready!(Pin::new(&mut inner.socket).poll_flush(context))?;
        inner.is_head_sent = inner.body.is_some();
        Poll::Ready(if inner.is_head_sent { Err(io::Error::other("handed over")) } else { Ok(()) })
    }

    fn poll_shutdown(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0.lock().socket).poll_shutdown(context)
    }
}
