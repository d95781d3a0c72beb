//! A listener: accepts a bounded number of connections, serves them, and drains them on stop.
//!
//! It can run on another runtime than the one it was bound on. **Invariant:** after
//! [`Listener::run`] returns, no connection is being served.

use std::net::{SocketAddr, TcpStream};
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::routing::get;
use futures_util::future::{BoxFuture, join};
use http::StatusCode;
use tokio::net::TcpListener;
use tokio::sync::{mpsc, watch};

use super::address::Networks;
use super::admission::{Admission, ConnectionSlot};
use super::connection::{Routes, Server};
use super::pace::Pace;
use super::request_threads::RequestThreads;
use super::tls::Tls;
use crate::limits::DRAIN_TIMEOUT;

/// Pause after a failed accept (no file descriptors left), so that others can close theirs.
const ACCEPT_PAUSE: Duration = Duration::from_millis(50);

/// Why a listener could not be opened.
#[derive(Debug, thiserror::Error)]
#[error("cannot listen on {address}: {source}; is another process using the port?")]
pub struct Error {
    address: SocketAddr,
    source: std::io::Error,
}

pub struct Listener {
    socket: std::net::TcpListener,
    address: SocketAddr,
    name: &'static str,
    connections_max: usize,
    per_address: u32,
    trusted: Arc<Networks>,
    pace: Pace,
    tls: Option<Arc<Tls>>,
    threads: RequestThreads,
}

impl Listener {
    pub async fn bind(address: SocketAddr, connections_max: usize) -> Result<Self, Error> {
        let fail = |source| Error { address, source };
        let socket = TcpListener::bind(address).await.map_err(fail)?;
        let bound = socket.local_addr().map_err(fail)?;
        Ok(Self {
            // Registered later with the runtime that runs the listener.
            socket: socket.into_std().map_err(fail)?,
            address: bound,
            name: "public",
            connections_max,
            per_address: 0,
            trusted: Arc::default(),
            pace: Pace::default(),
            tls: None,
            threads: RequestThreads::default(),
        })
    }

    /// Closes the socket during `work`, so that proxies try another node instead of waiting for
    /// this one. Returns the result of `work` even if the address is no longer free.
    pub async fn closed_during<T>(self, work: impl Future<Output = T>) -> (Result<Self, Error>, T) {
        drop(self.socket);
        let done = work.await;
        let socket = TcpListener::bind(self.address).await.and_then(TcpListener::into_std);
        match socket {
            Ok(socket) => (Ok(Self { socket, ..self }), done),
            Err(source) => (Err(Error { address: self.address, source }), done),
        }
    }

    /// Until `work` is done, answers that the process lives but is not ready, with this text.
    pub async fn starting_during<T>(&self, text: &'static str, work: impl Future<Output = T>) -> T {
        let Ok(socket) = self.socket.try_clone() else { return work.await };
        let meanwhile = Self {
            socket,
            trusted: self.trusted.clone(),
            tls: self.tls.clone(),
            threads: RequestThreads::default(),
            ..*self
        };
        let routes = Router::new()
            .route("/healthz", get(async || "ok\n"))
            .fallback(async move || (StatusCode::SERVICE_UNAVAILABLE, text));
        let (stop, stopping) = watch::channel(false);
        let work = async {
            let done = work.await;
            stop.send_replace(true);
            done
        };
        join(work, meanwhile.run(routes, stopping)).await.0
    }

    /// The bound address, with the actual port.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// How many connections it serves at once.
    pub fn connections_max(&self) -> usize {
        self.connections_max
    }

    /// Its name in metrics. Default `public`.
    #[must_use]
    pub fn named(mut self, name: &'static str) -> Self {
        self.name = name;
        self
    }

    /// Trusts these proxies to report client addresses.
    #[must_use]
    pub fn behind(mut self, trusted: Arc<Networks>) -> Self {
        self.trusted = trusted;
        self
    }

    /// Limits connections per address; 0 for no limit.
    #[must_use]
    pub fn per_address(mut self, connections: u32) -> Self {
        self.per_address = connections;
        self
    }

    /// Accepts only TLS if there is a certificate.
    #[must_use]
    pub fn over(mut self, tls: Option<Arc<Tls>>) -> Self {
        self.tls = tls;
        self
    }

    /// Serves connections on these threads, instead of the runtime that runs the listener.
    #[must_use]
    pub fn on(mut self, threads: RequestThreads) -> Self {
        self.threads = threads;
        self
    }

    /// Sets the timeouts for its clients.
    #[must_use]
    pub fn paced(mut self, pace: Pace) -> Self {
        self.pace = pace;
        self
    }

    /// Serves until `stop` turns true, then finishes requests in flight, for at most
    /// [`DRAIN_TIMEOUT`].
    pub async fn run(self, routes: impl Into<Routes>, stop: watch::Receiver<bool>) {
        self.boxed(routes.into(), stop).await;
    }

    /// An `async` function is compiled in every crate that awaits it, here with all of hyper.
    #[inline(never)]
    fn boxed(self, routes: Routes, stop: watch::Receiver<bool>) -> BoxFuture<'static, ()> {
        Box::pin(self.serve(routes, stop))
    }

    async fn serve(self, routes: Routes, mut stop: watch::Receiver<bool>) {
        let Self { address, name, connections_max, per_address, trusted, pace, tls, .. } = self;
        let socket = match TcpListener::from_std(self.socket) {
            Ok(socket) => socket,
            Err(error) => {
                tracing::error!(
                    %address,
                    %error,
                    "the listener cannot be registered with the runtime: this address accepts no \
                     connections. Guests may need another node. Restart the node"
                );
                return;
            }
        };
        let admission = Admission::new(name, connections_max, per_address, trusted.clone());
        let server = Server::new(routes, trusted, pace, tls);
        // Closed when every connection has ended.
        let (running, mut ended) = mpsc::channel::<()>(1);
        loop {
            let accepted = tokio::select! {
                accepted = accept(&socket, &admission) => accepted,
                _ = stop.wait_for(|stop| *stop) => break,
            };
            match accepted {
                Ok(Some((stream, peer, place))) => {
                    let server = server.clone();
                    let stop = stop.clone();
                    let running = running.clone();
                    let admission = admission.clone();
                    self.threads.spawn(async move {
                        let closed = server.take(stream, peer.ip(), &place.progress, stop).await;
                        if let Some(why) = closed {
                            admission.closed(why);
                        }
                        drop((place, running));
                    });
                }
                Ok(None) => {}
                Err(error) => {
                    tracing::warn!(
                        %address,
                        %error,
                        "accepting a connection failed: closing an idle one and retrying. Guests \
                         may wait to connect. Check the limit of open files"
                    );
                    admission.evict();
                    tokio::time::sleep(ACCEPT_PAUSE).await;
                }
            }
        }
        drop((socket, running));
        if tokio::time::timeout(DRAIN_TIMEOUT, ended.recv()).await.is_err() {
            tracing::warn!(
                %address,
                "requests were still in flight at the end of the shutdown period: they were cut \
                 off. Guests and partners have to repeat them. Nothing to do, unless it happens \
                 at every stop"
            );
        }
    }
}

/// Accepts the next connection; `None` if it was refused.
async fn accept(
    socket: &TcpListener,
    admission: &Arc<Admission>,
) -> std::io::Result<Option<(TcpStream, SocketAddr, ConnectionSlot)>> {
    let (stream, peer) = socket.accept().await?;
    stream.set_nodelay(true)?;
    // Registered later with the runtime that serves it.
    let stream = stream.into_std()?;
    match admission.admit(peer.ip()).await {
        Ok(place) => Ok(Some((stream, peer, place))),
        Err(_too_many) => {
            admission.closed("address");
            tracing::debug!(%peer, "closed a connection above its address's limit");
            Ok(None)
        }
    }
}
