//! One connection: serves it over any transport, and closes it if its client is too slow.
//!
//! It enforces the timeouts: a request's head must arrive in time, counted from the accept or from
//! its first byte; a connection without requests ends; a client that does not read its replies is
//! disconnected. **Invariant:** no client can keep a connection by being idle, by being slow, or by
//! not reading.

mod exchange;
mod frames;
mod linger;
mod long_lived;
mod progress;
mod reply;
mod routes;
mod socket;
mod stream;
mod upload;

use std::convert::Infallible;
use std::fmt::Display;
use std::net::IpAddr;
use std::pin::Pin;
use std::sync::Arc;

use axum::body::Body;
use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use holdfast_marketplace::clock;
use http::{HeaderValue, Method, Request, Version, header};
use hyper::body::Incoming;
use hyper::service::{Service, service_fn};
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::server::conn::auto;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio::sync::watch;
use tokio::time::{MissedTickBehavior, timeout};

use self::linger::linger;
pub use self::long_lived::LongLived;
use self::long_lived::SharedSocket;
use self::progress::Overdue;
pub(super) use self::progress::Progress;
use self::reply::Reply;
pub use self::routes::{Answering, Routes};
use self::socket::Socket;
use self::stream::Streams;
use self::upload::Upload;
use super::address::{Networks, client_address};
use super::arrival::Arrival;
use super::pace::Pace;
use super::tls::Tls;
use crate::limits::{
    HEAD_BYTES_MAX, HEADERS_MAX, HTTP2_PING_EVERY, HTTP2_SEND_BUFFER_BYTES, HTTP2_STREAMS_MAX,
    HTTP2_WINDOW_BYTES, LINGER_MAX,
};

/// What all connections of a listener share.
#[derive(Clone)]
pub(super) struct Server {
    routes: Routes,
    pub trusted: Arc<Networks>,
    pub pace: Pace,
    tls: Option<Arc<Tls>>,
    builder: auto::Builder<Streams>,
}

/// What a connection must attend to besides its requests.
enum Interruption {
    Evicted,
    Stop,
    /// It is time to check its timeouts.
    Look,
}

impl Server {
    pub fn new(routes: Routes, trusted: Arc<Networks>, pace: Pace, tls: Option<Arc<Tls>>) -> Self {
        Self { routes, trusted, pace, tls, builder: builder() }
    }

    /// Serves an accepted connection, with TLS if there is a certificate; the handshake has the
    /// same timeout as a head.
    pub async fn take(
        &self,
        stream: std::net::TcpStream,
        peer: IpAddr,
        progress: &Arc<Progress>,
        stop: watch::Receiver<bool>,
    ) -> Option<&'static str> {
        let Ok(stream) = TcpStream::from_std(stream) else { return Some("resources") };
        let Some(tls) = &self.tls else {
            return self.serve(stream, peer, progress, stop).await;
        };
        let handshake = Box::pin(timeout(self.pace.head, tls.acceptor().accept(stream)));
        let stream = tokio::select! {
            () = progress.evicted() => return Some("evicted"),
            shaken = handshake => match shaken {
                Ok(Ok(stream)) => stream,
                Ok(Err(error)) => {
                    tracing::debug!(%peer, %error, "a handshake failed");
                    return Some("handshake");
                }
                Err(_elapsed) => return Some("handshake"),
            },
        };
        // Boxed, because it is far larger than a plain connection, and most are plain.
        Box::pin(self.serve(stream, peer, progress, stop)).await
    }

    /// Serves until the client disconnects, is too slow, or is evicted; after `stop`, until
    /// requests in flight are finished. Returns the reason if this node closed the connection.
    async fn serve<S>(
        &self,
        stream: S,
        peer: IpAddr,
        progress: &Arc<Progress>,
        mut stop: watch::Receiver<bool>,
    ) -> Option<&'static str>
    where
        S: AsyncRead + AsyncWrite + Unpin + Send + 'static,
    {
        let socket = SharedSocket::new(Socket::new(stream, progress.clone()));
        let service = self.service(peer, progress, socket.clone());
        let requests =
            Box::pin(self.builder.serve_connection(TokioIo::new(socket.clone()), service));
        let finish = auto::Connection::graceful_shutdown;
        let closed = self.supervise(requests, finish, (peer, progress), &mut stop).await;
        if let Some(body) = socket.body() {
            let rest = Box::pin(socket.send(Reply::new(body, progress.begin(false), false)));
            return self.supervise(rest, |_| (), (peer, progress), &mut stop).await;
        }
        // A client that was evicted, is idle or does not read has no reply to wait for.
        if !matches!(closed, None | Some("head" | "age")) {
            return closed;
        }
        let Some(stream) = socket.into_inner().and_then(Socket::into_unfinished) else {
            return closed;
        };
        let lingering = Box::pin(timeout(self.pace.body.min(LINGER_MAX), linger(stream)));
        tokio::select! {
            biased;
            () = progress.evicted() => Some("evicted"),
            _ = stop.wait_for(|stop| *stop) => closed,
            _ = lingering => closed,
        }
    }

    /// Runs a connection under its timeouts. `finish` tells it to take no further request.
    async fn supervise<E: Display, C: Future<Output = Result<(), E>>>(
        &self,
        mut connection: Pin<Box<C>>,
        finish: fn(Pin<&mut C>),
        (peer, progress): (IpAddr, &Progress),
        stop: &mut watch::Receiver<bool>,
    ) -> Option<&'static str> {
        let mut look = tokio::time::interval(self.pace.look_every());
        look.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut leaving = false;
        let mut closed = None;
        loop {
            // A set polls a future only after its own wake-up, not after each of the connection's.
            let mut next = FuturesUnordered::from_iter([async {
                tokio::select! {
                    biased;
                    () = progress.evicted() => Interruption::Evicted,
                    _ = stop.wait_for(|stop| *stop), if !leaving => Interruption::Stop,
                    _ = look.tick() => Interruption::Look,
                }
            }]);
            let interruption = tokio::select! {
                biased;
                ended = connection.as_mut() => {
                    if let Err(error) = ended {
                        tracing::debug!(%peer, %error, "a connection ended early");
                    }
                    return closed;
                }
                interruption = next.select_next_some() => interruption,
            };
            drop(next);
            match interruption {
                Interruption::Evicted => return Some("evicted"),
                Interruption::Stop => {
                    leaving = true;
                    finish(connection.as_mut());
                }
                Interruption::Look => match self.look_after(progress) {
                    None => {}
                    Some(Overdue::Age) if leaving => {}
                    Some(Overdue::Age) => {
                        (leaving, closed) = (true, Some("age"));
                        finish(connection.as_mut());
                    }
                    // If the client has started a request, the socket sends 408 and then ends.
                    Some(Overdue::Head) if closed.is_none() => {
                        closed = Some("head");
                        progress.end_with_timeout();
                    }
                    Some(overdue) => return Some(overdue.name()),
                },
            }
        }
    }

    /// Closes overdue streams; returns the reason if the whole connection is overdue.
    fn look_after(&self, progress: &Progress) -> Option<Overdue> {
        let now = clock::instant();
        let reset = progress.reset_untaken(now, &self.pace);
        if reset > 0 {
            metrics::counter!("holdfast_http_streams_reset_total").increment(reset as u64);
        }
        progress.overdue(now, &self.pace)
    }

    /// Each request carries its client address and the timeouts.
    fn service<S: AsyncRead + AsyncWrite + Unpin + Send + 'static>(
        &self,
        peer: IpAddr,
        progress: &Arc<Progress>,
        socket: SharedSocket<S>,
    ) -> impl Service<
        Request<Incoming>,
        Response = http::Response<Reply>,
        Error = Infallible,
        Future: Send + 'static,
    > + use<S> {
        let routes = self.routes.clone();
        let trusted = self.trusted.clone();
        let progress = progress.clone();
        let pace = self.pace;
        service_fn(move |mut request: Request<Incoming>| {
            let address = client_address(peer, request.headers(), &trusted);
            request.extensions_mut().insert(Arrival { address, pace, principal: None });
            let http2 = request.version() == Version::HTTP_2;
            let may_be_chunked =
                request.version() == Version::HTTP_11 && request.method() == Method::GET;
            let socket = may_be_chunked.then(|| socket.clone());
            let running = progress.begin(http2);
            let request = request.map(|body| Body::new(Upload::new(body, || running.sending())));
            let answering = routes.answer(request);
            async move {
                running.room().await;
                let mut response = answering.await?;
                // Otherwise the client might send its next request before it sees the end.
                if !http2 && running.is_body_abandoned() {
                    let close = HeaderValue::from_static("close");
                    response.headers_mut().insert(header::CONNECTION, close);
                }
                if let Some(socket) = socket {
                    socket.offer(&mut response);
                }
                Ok(response.map(|body| Reply::new(body, running, http2)))
            }
        })
    }
}

fn builder() -> auto::Builder<Streams> {
    let mut builder = auto::Builder::new(Streams::here());
    // `Progress` enforces the timeouts. A head with too many lines gets a problem document; one
    // with twice as many is rejected by hyper.
    builder
        .http1()
        .timer(TokioTimer::new())
        .header_read_timeout(None)
        .max_buf_size(HEAD_BYTES_MAX)
        .max_headers(HEADERS_MAX * 2);
    builder
        .http2()
        .timer(TokioTimer::new())
        .max_concurrent_streams(HTTP2_STREAMS_MAX)
        .max_header_list_size(u32::try_from(HEAD_BYTES_MAX).unwrap_or(u32::MAX))
        .initial_stream_window_size(HTTP2_WINDOW_BYTES)
        .initial_connection_window_size(HTTP2_WINDOW_BYTES * 4)
        .max_send_buf_size(HTTP2_SEND_BUFFER_BYTES)
        .keep_alive_interval(HTTP2_PING_EVERY);
    builder
}
