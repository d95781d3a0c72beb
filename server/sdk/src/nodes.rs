//! One attempt at one node, and what all attempts share: the token, the node in use, and the
//! highest `Engine-Index` seen.

use std::error::Error as _;
use std::iter;
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use bytes::Bytes;
use holdfast_http_client::{BodyError, Options, read_body};
use parking_lot::Mutex;
use reqwest::header::{AUTHORIZATION, HeaderMap, HeaderValue};
use reqwest::{Method, Url};

use crate::limits::{CONNECT_TIMEOUT, REPLY_BYTES_MAX};
use crate::retry::Failure;
use crate::{Error, ErrorKind, Problem, Response};

struct Node {
    /// The URL without a slash at its end.
    base: String,
    http: reqwest::Client,
}

pub struct Nodes {
    /// Never empty.
    nodes: Vec<Node>,
    /// The turn of the node in use: it counts failures. Relaxed, because it guards no other memory.
    turn: AtomicUsize,
    bearer: Mutex<Option<HeaderValue>>,
    index: Mutex<Option<HeaderValue>>,
}

impl Nodes {
    pub fn new(urls: &[String], ca_file: Option<&Path>, timeout: Duration) -> Result<Self, Error> {
        if urls.is_empty() {
            return Err(Error::invalid("a client needs at least one URL"));
        }
        let options = Options {
            authorities: ca_file,
            connect_timeout: Some(CONNECT_TIMEOUT),
            timeout: Some(timeout),
            idle_connections_max: None,
            no_proxy: true,
        };
        let mut nodes = Vec::new();
        for url in urls {
            let base = base_of(url)?;
            let http = holdfast_http_client::build(&base, options)
                .map_err(|error| Error::invalid(format!("{base}: {error:#}")))?;
            nodes.push(Node { base, http });
        }
        Ok(Self {
            nodes,
            turn: AtomicUsize::new(0),
            bearer: Mutex::new(None),
            index: Mutex::new(None),
        })
    }

    pub fn set_token(&self, token: &str) -> Result<(), Error> {
        let mut bearer = HeaderValue::try_from(format!("Bearer {}", token.trim()))
            .map_err(|_| Error::invalid("the token has characters that no header can carry"))?;
        bearer.set_sensitive(true);
        *self.bearer.lock() = Some(bearer);
        Ok(())
    }

    /// The highest `Engine-Index` of all replies so far.
    pub fn index(&self) -> Option<HeaderValue> {
        self.index.lock().clone()
    }

    pub fn turn(&self) -> usize {
        self.turn.load(Ordering::Relaxed)
    }

    /// Moves on to the next node if `failure` blames that of `turn`. Attempts that fail together
    /// move on once.
    pub fn report(&self, turn: usize, failure: &Failure) {
        if failure.blames_node() {
            self.turn.fetch_max(turn + 1, Ordering::Relaxed);
        }
    }

    /// Sends a request once, to the node of `turn`. Only a 2xx or a 304 is a success.
    pub async fn send(
        &self,
        turn: usize,
        method: Method,
        path: &str,
        mut headers: HeaderMap,
        body: Option<Bytes>,
    ) -> Result<Response, Failure> {
        let node = &self.nodes[turn % self.nodes.len()];
        let url = Url::parse(&format!("{}{path}", node.base))
            .map_err(|error| Failure::permanent(ErrorKind::Invalid, format!("{path}: {error}")))?;
        let bearer = self.bearer.lock().clone();
        if let Some(bearer) = bearer {
            headers.insert(AUTHORIZATION, bearer);
        }
        let mut request = reqwest::Request::new(method, url);
        *request.headers_mut() = headers;
        *request.body_mut() = body.map(reqwest::Body::from);

        let mut reply = node.http.execute(request).await.map_err(|error| lost(node, &error))?;
        if let Some(index) = reply.headers().get("engine-index") {
            self.observe(index);
        }
        let body = read_body(&mut reply, REPLY_BYTES_MAX).await.map_err(|error| match error {
            BodyError::Broken(error) => lost(node, &error),
            BodyError::TooLarge(_) => {
                Failure::permanent(ErrorKind::OutcomeUnknown, "the reply is too long")
            }
        })?;
        let status = reply.status().as_u16();
        let response = Response { status, headers: std::mem::take(reply.headers_mut()), body };
        if matches!(status, 200..300 | 304) { Ok(response) } else { Err(refusal(&response)) }
    }

    /// The API promises this order: docs/guides/retries.md.
    fn observe(&self, index: &HeaderValue) {
        let mut highest = self.index.lock();
        let rank = (index.len(), index.as_bytes());
        if highest.as_ref().is_none_or(|highest| (highest.len(), highest.as_bytes()) < rank) {
            *highest = Some(index.clone());
        }
    }
}

fn base_of(text: &str) -> Result<String, Error> {
    let url = Url::parse(text).map_err(|error| Error::invalid(format!("{text}: {error}")))?;
    if !url.username().is_empty() || url.password().is_some() {
        return Err(Error::invalid("the URL of a server has no user name or password"));
    }
    if !matches!(url.scheme(), "http" | "https") {
        return Err(Error::invalid(format!("{text}: a URL must start with http:// or https://")));
    }
    if url.query().is_some() || url.fragment().is_some() {
        return Err(Error::invalid(format!("{text}: the URL of a server ends with its path")));
    }
    Ok(url.as_str().trim_end_matches('/').to_owned())
}

fn lost(node: &Node, error: &reqwest::Error) -> Failure {
    let kind = if error.is_connect() { ErrorKind::Unavailable } else { ErrorKind::OutcomeUnknown };
    // The error's own message has only the URL, and not what happened.
    let cause = iter::successors(error.source(), |&cause| cause.source()).last();
    let reason = cause.map_or_else(|| error.to_string(), ToString::to_string);
    Failure::transient(kind, format!("{}: {reason}", node.base))
}

fn refusal(response: &Response) -> Failure {
    let retry_after_s = response.header("retry-after").and_then(|text| text.parse::<u64>().ok());
    if let Ok(mut problem) = serde_json::from_slice::<Problem>(&response.body) {
        problem.retry_after_s = retry_after_s.or(problem.retry_after_s);
        return Failure::from_problem(problem);
    }
    // A proxy has answered. After a 5xx, it may have passed the request on.
    let status = response.status;
    let kind = if status >= 500 { ErrorKind::OutcomeUnknown } else { ErrorKind::Unavailable };
    let wait = Duration::from_secs(retry_after_s.unwrap_or(0));
    Failure {
        retry_after: matches!(status, 429 | 502..=504).then_some(wait),
        ..Failure::permanent(kind, format!("status {status} without a problem document"))
    }
}
