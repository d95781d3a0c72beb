//! An HTTP/1.1 client with persistent connections, with or without TLS, for the tools and tests.
//!
//! It owns connections, their number, timeouts and retries. It knows no resource of the API.
//! Invariant: a request is repeated only if it is a read, a delete, or carries an
//! `Idempotency-Key`.

mod lines;
mod observer;
mod reply;
mod request;
mod settle;

use std::error::Error as _;
use std::iter;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use holdfast_http_client::{BodyError, Options, read_body};
use http::header::{AUTHORIZATION, HeaderValue, USER_AGENT};
use http::uri::Scheme;
use http::{HeaderName, Uri};
use reqwest::{Body, Response, Url};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::timeout;

pub use lines::{Download, Upload};
pub use observer::Observer;
pub use reply::{Reply, Settled};
pub use request::Request;
pub(crate) use settle::backoff;

/// The header `Idempotency-Key`.
pub const IDEMPOTENCY_KEY: HeaderName = HeaderName::from_static("idempotency-key");

/// Bounds on a client's time, connections and memory.
#[derive(Clone, Debug)]
pub struct Limits {
    /// Connections open at once; further requests wait.
    pub connections_max: usize,
    /// Timeout for connecting.
    pub connect: Duration,
    /// Timeout from the first byte sent to the last byte of the reply; for line streams, between
    /// two lines.
    pub request: Duration,
    /// How long [`Client::settle`] retries until it has a definite answer.
    pub patience: Duration,
    /// The longest accepted reply body.
    pub reply_bytes_max: usize,
    /// The longest accepted line of a line stream.
    pub line_bytes_max: usize,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            connections_max: 64,
            connect: Duration::from_secs(5),
            request: Duration::from_secs(30),
            patience: Duration::from_secs(120),
            reply_bytes_max: 32 << 20,
            line_bytes_max: 1 << 20,
        }
    }
}

/// Why a request got no reply.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{url}: {reason}")]
    Url { url: String, reason: String },
    #[error("invalid characters in a header: {0}")]
    Header(String),
    #[error("no connection to {server}: {reason}")]
    Connect { server: String, reason: String },
    #[error("no answer within {0:?}")]
    Timeout(Duration),
    #[error("the connection broke: {0}")]
    Broken(String),
    #[error("the answer is longer than {0} bytes")]
    TooLong(usize),
    #[error("the answer is not the JSON expected: {0}")]
    Json(String),
    #[error("refused with {status} {code}: {detail}")]
    Refused { status: u16, code: String, detail: String },
    #[error("no definite answer after {attempts} attempts; the last: {last}")]
    Undecided { attempts: u32, last: String },
    #[error("the client is shut down")]
    Closed,
}

/// A server's address, a token and a bounded pool of connections. Clones share the pool.
#[derive(Clone, Debug)]
pub struct Client {
    pool: reqwest::Client,
    slots: Arc<Semaphore>,
    base: Arc<str>,
    bearer: Option<HeaderValue>,
    limits: Limits,
    observer: Option<Observer>,
}

impl Client {
    /// A client of the server at `url`, such as `http://127.0.0.1:8080`. Connects with the first
    /// request.
    pub fn new(url: &str, limits: Limits) -> Result<Self, Error> {
        Self::trusting(url, limits, None)
    }

    /// The same; for `https`, the certificates in a PEM file replace the system's.
    pub fn trusting(url: &str, limits: Limits, authorities: Option<&Path>) -> Result<Self, Error> {
        let base = base_of(url)?;
        let options = Options {
            authorities,
            connect_timeout: Some(limits.connect),
            timeout: None,
            idle_connections_max: Some(limits.connections_max),
            no_proxy: true,
        };
        let pool = holdfast_http_client::build(&base, options)
            .map_err(|error| Error::Url { url: url.to_owned(), reason: format!("{error:#}") })?;
        let slots = Arc::new(Semaphore::new(limits.connections_max.max(1)));
        Ok(Self { pool, slots, base: base.into(), bearer: None, limits, observer: None })
    }

    /// The same server and connections, with another `token`. What an editor adds around it in a
    /// file is ignored: a byte order mark, and the end of the line.
    pub fn with_token(&self, token: &str) -> Result<Self, Error> {
        let token = token.trim_start_matches('\u{feff}').trim();
        let mut bearer = HeaderValue::try_from(format!("Bearer {token}"))
            .map_err(|error| Error::Header(error.to_string()))?;
        bearer.set_sensitive(true);
        Ok(Self { bearer: Some(bearer), ..self.clone() })
    }

    /// The same server and connections; `observer` sees every complete reply.
    #[must_use]
    pub fn observed(self, observer: Observer) -> Self {
        Self { observer: Some(observer), ..self }
    }

    /// Sends `request` once. After any error except [`Error::Connect`], the server may have
    /// executed it.
    pub async fn send(&self, request: &Request) -> Result<Reply, Error> {
        let _slot = self.slot().await?;
        let exchange = async {
            let response = self.open(request, request.body().cloned().map(Body::from)).await?;
            self.read_whole(response).await
        };
        let limit = self.limits.request;
        let reply = timeout(limit, exchange).await.map_err(|_| Error::Timeout(limit))??;
        if let Some(observer) = &self.observer {
            observer.see(request, &reply);
        }
        Ok(reply)
    }

    /// Opens a stream that sends and receives lines at the same time. `content_type` describes the
    /// sent lines.
    pub async fn stream(&self, request: Request) -> Result<(Upload, Download), Error> {
        let slot = self.slot().await?;
        Ok(lines::open(self.clone(), request, slot))
    }

    async fn slot(&self) -> Result<OwnedSemaphorePermit, Error> {
        Arc::clone(&self.slots).acquire_owned().await.map_err(|_| Error::Closed)
    }

    async fn open(&self, request: &Request, body: Option<Body>) -> Result<Response, Error> {
        let url = format!("{}{}", self.base, request.path);
        let url =
            Url::parse(&url).map_err(|error| Error::Url { url, reason: error.to_string() })?;
        let mut outgoing = reqwest::Request::new(request.method.clone(), url);
        *outgoing.body_mut() = body;
        // Firewalls refuse a request without one.
        outgoing.headers_mut().insert(USER_AGENT, HeaderValue::from_static("holdfast"));
        for (name, value) in &request.headers {
            let value = HeaderValue::try_from(value.as_str())
                .map_err(|_| Error::Header(format!("{name}: {value}")))?;
            outgoing.headers_mut().insert(name.clone(), value);
        }
        if let Some(bearer) = &self.bearer {
            outgoing.headers_mut().insert(AUTHORIZATION, bearer.clone());
        }
        self.pool.execute(outgoing).await.map_err(|error| self.failure(&error))
    }

    async fn read_whole(&self, mut response: Response) -> Result<Reply, Error> {
        match read_body(&mut response, self.limits.reply_bytes_max).await {
            Ok(body) => Ok(Reply {
                status: response.status().as_u16(),
                headers: std::mem::take(response.headers_mut()),
                body: body.into(),
            }),
            Err(BodyError::TooLarge(limit)) => Err(Error::TooLong(limit)),
            Err(BodyError::Broken(error)) => Err(Error::Broken(causes(&error))),
        }
    }

    fn failure(&self, error: &reqwest::Error) -> Error {
        if error.is_connect() {
            Error::Connect { server: self.base.to_string(), reason: causes(error) }
        } else {
            Error::Broken(causes(error))
        }
    }
}

/// `url` without a trailing slash, if this client supports it.
fn base_of(url: &str) -> Result<String, Error> {
    let refuse = |reason: &str| Error::Url { url: url.to_owned(), reason: reason.to_owned() };
    let uri: Uri = url.parse().map_err(|_| refuse("not a URL"))?;
    if ![Some(&Scheme::HTTP), Some(&Scheme::HTTPS)].contains(&uri.scheme()) {
        return Err(refuse("the URL must start with http:// or https://"));
    }
    if uri.authority().is_none_or(|authority| authority.host().is_empty()) {
        return Err(refuse("the URL names no host"));
    }
    if uri.query().is_some() {
        return Err(refuse("the URL of a server has no query"));
    }
    Ok(url.trim_end_matches('/').to_owned())
}

/// The causes of an error on one line. Its own message has only the URL, and not what happened.
fn causes(error: &reqwest::Error) -> String {
    let causes = iter::successors(error.source(), |&cause| cause.source());
    let texts: Vec<String> = causes.map(ToString::to_string).collect();
    if texts.is_empty() { error.to_string() } else { texts.join(": ") }
}

#[cfg(test)]
mod tests;
