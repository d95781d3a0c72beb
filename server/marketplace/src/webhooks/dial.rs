//! HTTP/1.1 to a host that a partner has named, who may mean harm.
//!
//! A name is looked up once for a connection, and the socket is given the checked address. There is
//! no proxy and no redirect. **Invariant:** unless the operator allows it, every connection is TLS
//! to a public address; and only the status and `Retry-After` of an answer are looked at.

mod public;
#[cfg(test)]
mod tests;

use std::io;
use std::net::{IpAddr, ToSocketAddrs};
use std::sync::Arc;

use bincode::{Decode, Encode};
use bytes::Bytes;
use holdfast_api_types::webhook::Url;
use http::{Request, header};
use http_body_util::{BodyExt, Full};
use hyper::body::Incoming;
use hyper::client::conn::http1::{SendRequest, handshake};
use hyper_util::rt::TokioIo;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, join};
use tokio::net::TcpStream;
use tokio::sync::Semaphore;
use tokio::task::{JoinSet, spawn_blocking};
use tokio::time::timeout;

use self::public::is_public;
use crate::limits::ANSWER_BODY_WAIT_MAX;
use crate::mail::tls::Tls;
use crate::outbound::TimedOut;
use crate::webhooks::limits::{
    ADDRESSES_TRIED_MAX, CONNECT_WAIT_MAX, LOOKUPS_MAX, RECEIVED_BYTES_MAX,
};

/// Why an attempt failed. The tags are stored: append only.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Failure {
    /// An answer that is not 2xx.
    Status {
        status: u16,
        retry_after_s: u32,
    },
    Timeout,
    Dns,
    Forbidden,
    Connection,
    Tls,
    Protocol,
    /// There was nothing to send: the event is no longer kept.
    EventGone,
}

impl From<TimedOut> for Failure {
    fn from(_: TimedOut) -> Self {
        Self::Timeout
    }
}

/// Opens connections.
pub struct Dialer {
    allow_private: bool,
    /// Blocks.
    resolve: fn(&str) -> io::Result<Vec<IpAddr>>,
    lookups: Arc<Semaphore>,
    tls: Tls,
}

/// An open connection. Dropping it closes the socket.
pub struct Connection {
    sender: SendRequest<Full<Bytes>>,
    /// The body of the last answer.
    unread: Option<Incoming>,
    _driver: JoinSet<hyper::Result<()>>,
}

impl Dialer {
    pub fn new(allow_private: bool) -> Self {
        let resolve = |name: &str| Ok((name, 0).to_socket_addrs()?.map(|it| it.ip()).collect());
        let lookups = Arc::new(Semaphore::new(LOOKUPS_MAX));
        Self { allow_private, resolve, lookups, tls: Tls::default() }
    }

    /// Whether a URL can be allowed, as far as that is known without looking up its name.
    pub fn allows(&self, url: &Url) -> bool {
        let is_local = !url.host.contains('.') || url.host.ends_with(".localhost");
        self.allow_private || url.is_https && url.address().map_or(!is_local, is_public)
    }

    /// A lookup cannot be stopped, so it keeps `seat` until it ends, even if the caller has left.
    pub async fn connect(
        &self,
        url: &Url,
        seat: impl Send + 'static,
    ) -> Result<Connection, Failure> {
        if !self.allows(url) {
            return Err(Failure::Forbidden);
        }
        let addresses = match url.address() {
            Some(address) => vec![address],
            None => self.look_up(url.host.clone(), seat).await.ok_or(Failure::Dns)?,
        };
        if !self.allow_private && !addresses.iter().copied().all(is_public) {
            return Err(Failure::Forbidden);
        }
        let (from, to) = first_that_answers(&addresses, url.port).await?.into_split();
        let socket = join(from.take(RECEIVED_BYTES_MAX), to);
        if !url.is_https {
            return Connection::over(socket).await;
        }
        Connection::over(self.tls.over(socket, &url.host).await.or(Err(Failure::Tls))?).await
    }

    async fn look_up(&self, name: String, seat: impl Send + 'static) -> Option<Vec<IpAddr>> {
        let thread = self.lookups.clone().acquire_owned().await.ok()?;
        let resolve = self.resolve;
        let found = spawn_blocking(move || {
            let _kept = (thread, seat);
            resolve(&name)
        });
        found.await.ok()?.ok()
    }
}

async fn first_that_answers(addresses: &[IpAddr], port: u16) -> Result<TcpStream, Failure> {
    let tried = &addresses[..addresses.len().min(ADDRESSES_TRIED_MAX)];
    let (last, earlier) = tried.split_last().ok_or(Failure::Dns)?;
    let connect = async |address: IpAddr| {
        let socket = TcpStream::connect((address, port)).await?;
        socket.set_nodelay(true).map(|()| socket)
    };
    for address in earlier {
        if let Ok(Ok(socket)) = timeout(CONNECT_WAIT_MAX, connect(*address)).await {
            return Ok(socket);
        }
    }
    connect(*last).await.or(Err(Failure::Connection))
}

impl Connection {
    async fn over(
        socket: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
    ) -> Result<Self, Failure> {
        let (sender, work) = handshake(TokioIo::new(socket)).await.or(Err(Failure::Connection))?;
        let mut driver = JoinSet::new();
        driver.spawn(work);
        Ok(Self { sender, unread: None, _driver: driver })
    }

    /// Returns the status of a 2xx answer.
    pub async fn send(&mut self, request: Request<Full<Bytes>>) -> Result<u16, Failure> {
        let answer = self.sender.send_request(request).await;
        let broken = |error: hyper::Error| {
            if error.is_parse() { Failure::Protocol } else { Failure::Connection }
        };
        let (head, body) = answer.map_err(broken)?.into_parts();
        self.unread = Some(body);
        let status = head.status.as_u16();
        let asked = head.headers.get(header::RETRY_AFTER);
        let retry_after_s = asked.and_then(|it| it.to_str().ok()?.parse().ok()).unwrap_or(0);
        head.status.is_success().then_some(status).ok_or(Failure::Status { status, retry_after_s })
    }

    /// Discards the rest of the last answer. `None` if no further request can be sent.
    pub async fn again(mut self) -> Option<Self> {
        let ready = async {
            let mut body = self.unread.take()?;
            while body.frame().await.transpose().ok()?.is_some() {}
            self.sender.ready().await.ok()
        };
        timeout(ANSWER_BODY_WAIT_MAX, ready).await.ok()??;
        Some(self)
    }
}
