//! A request: method, path with query, headers, body. It holds no connection and no credentials.

use bytes::Bytes;
use http::Method;
use http::header::{CONTENT_TYPE, HeaderName, IF_MATCH};
use serde::Serialize;

use super::{Client, Error, IDEMPOTENCY_KEY, Reply};

/// A request that can be sent repeatedly with the same bytes.
#[derive(Clone, Debug)]
pub struct Request {
    pub(super) method: Method,
    pub(super) path: String,
    pub(super) headers: Vec<(HeaderName, String)>,
    body: Option<Bytes>,
}

impl Request {
    /// `path` starts with `/` and carries its query, already percent-encoded. As in a browser, its
    /// segments `.` and `..` are resolved before it is sent.
    pub fn new(method: Method, path: impl Into<String>) -> Self {
        Self { method, path: path.into(), headers: Vec::new(), body: None }
    }

    pub fn get(path: impl Into<String>) -> Self {
        Self::new(Method::GET, path)
    }

    /// A read that sees everything that any node has acknowledged.
    pub fn get_linearizable(path: impl Into<String>) -> Self {
        Self::get(path).header(HeaderName::from_static("engine-read"), "linearizable")
    }

    pub fn post(path: impl Into<String>) -> Self {
        Self::new(Method::POST, path)
    }

    pub fn put(path: impl Into<String>) -> Self {
        Self::new(Method::PUT, path)
    }

    pub fn delete(path: impl Into<String>) -> Self {
        Self::new(Method::DELETE, path)
    }

    /// Sets the `Idempotency-Key`, which makes the request safe to repeat.
    pub fn key(self, key: impl Into<String>) -> Self {
        self.header(IDEMPOTENCY_KEY, key)
    }

    pub fn if_match(self, etag: impl Into<String>) -> Self {
        self.header(IF_MATCH, etag)
    }

    pub fn header(mut self, name: HeaderName, value: impl Into<String>) -> Self {
        self.headers.push((name, value.into()));
        self
    }

    pub fn json(self, body: &impl Serialize) -> Self {
        // Plain data always has a JSON form.
        self.bytes("application/json", serde_json::to_vec(body).unwrap_or_default())
    }

    pub fn bytes(self, content_type: &str, body: impl Into<Bytes>) -> Self {
        let mut request = self.content_type(content_type);
        request.body = Some(body.into());
        request
    }

    pub fn content_type(self, content_type: &str) -> Self {
        self.header(CONTENT_TYPE, content_type)
    }

    pub fn method(&self) -> &Method {
        &self.method
    }

    /// The path with its query.
    pub fn path(&self) -> &str {
        &self.path
    }

    /// The body, if there is one.
    pub fn body(&self) -> Option<&Bytes> {
        self.body.as_ref()
    }

    /// Whether the request can be repeated without another effect.
    pub(super) fn repeatable(&self) -> bool {
        self.method.is_safe()
            || self.method == Method::DELETE
            || self.headers.iter().any(|(name, _)| *name == IDEMPOTENCY_KEY)
    }
}

/// Common requests, each repeated until there is a definite answer.
impl Client {
    pub async fn get(&self, path: impl Into<String>) -> Result<Reply, Error> {
        Ok(self.settle(&Request::get(path)).await?.reply)
    }

    pub async fn post(
        &self,
        path: impl Into<String>,
        key: impl Into<String>,
        body: &impl Serialize,
    ) -> Result<Reply, Error> {
        Ok(self.settle(&Request::post(path).key(key).json(body)).await?.reply)
    }
}
