//! A request to any route of the API, and its successful reply.

use bytes::Bytes;
use reqwest::Method;
use reqwest::header::{HeaderMap, HeaderName, HeaderValue};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::Error;
use crate::retry::{Effect, check_key};

/// Parts of the paths that take a POST without an idempotency key, and ignore one.
const KEYLESS: [&str; 5] =
    ["/v1/auth/", "/v1/ari", "/v1/availability", "/v1/payments/webhooks/", "/calendar/"];

/// A request for [`Client::send`](crate::Client::send). Its path starts with `/` and includes the
/// query, percent-encoded.
#[derive(Clone, Debug)]
#[must_use]
pub struct Request {
    pub(crate) method: Method,
    pub(crate) path: String,
    pub(crate) headers: HeaderMap,
    pub(crate) body: Option<Bytes>,
    /// The value of the header `Idempotency-Key`.
    pub(crate) key: Option<String>,
}

impl Request {
    fn new(method: Method, path: String) -> Self {
        Self { method, path, headers: HeaderMap::new(), body: None, key: None }
    }

    pub fn get(path: impl Into<String>) -> Self {
        Self::new(Method::GET, path.into())
    }

    pub fn post(path: impl Into<String>) -> Self {
        Self::new(Method::POST, path.into())
    }

    pub fn put(path: impl Into<String>) -> Self {
        Self::new(Method::PUT, path.into())
    }

    pub fn patch(path: impl Into<String>) -> Self {
        Self::new(Method::PATCH, path.into())
    }

    pub fn delete(path: impl Into<String>) -> Self {
        Self::new(Method::DELETE, path.into())
    }

    /// Sets a header, such as `If-Match`.
    pub fn header(mut self, name: &str, value: &str) -> Result<Self, Error> {
        let invalid = || Error::invalid(format!("invalid characters in the header {name:?}"));
        let header = HeaderName::try_from(name).map_err(|_| invalid())?;
        if header == "idempotency-key" {
            check_key(value)?;
            self.key = Some(value.to_owned());
        }
        self.headers.insert(header, HeaderValue::try_from(value).map_err(|_| invalid())?);
        Ok(self)
    }

    /// Sets the `Idempotency-Key`. Do so only for a route that takes one, because the client then
    /// repeats the request after an unknown outcome.
    pub fn key(self, key: &str) -> Result<Self, Error> {
        self.header("idempotency-key", key)
    }

    /// Sets a JSON body.
    pub fn json(self, body: &impl Serialize) -> Result<Self, Error> {
        let json = serde_json::to_vec(body).map_err(|error| Error::invalid(error.to_string()))?;
        self.body("application/json", json)
    }

    /// Sets a body of any media type.
    pub fn body(self, content_type: &str, body: Vec<u8>) -> Result<Self, Error> {
        Self { body: Some(body.into()), ..self }.header("content-type", content_type)
    }

    pub(crate) fn lacks_key(&self) -> bool {
        let route = self.path.split('?').next().unwrap_or_default();
        self.method == Method::POST
            && self.key.is_none()
            && !KEYLESS.iter().any(|&part| route.contains(part))
    }

    pub(crate) fn effect(&self) -> Effect {
        if self.method == Method::GET {
            Effect::Read
        } else if self.key.is_some() {
            Effect::Idempotent
        } else {
            Effect::Unrepeatable
        }
    }
}

/// A successful reply.
#[derive(Clone, Debug)]
pub struct Response {
    pub(crate) status: u16,
    pub(crate) headers: HeaderMap,
    pub(crate) body: Vec<u8>,
}

impl Response {
    pub fn status(&self) -> u16 {
        self.status
    }

    /// One header as text, such as `ETag`.
    pub fn header(&self, name: &str) -> Option<&str> {
        self.headers.get(name)?.to_str().ok()
    }

    pub fn body(&self) -> &[u8] {
        &self.body
    }

    /// The body as `T`. If it is none, the error is [`Invalid`](crate::ErrorKind::Invalid),
    /// although the request has succeeded.
    pub fn json<T: DeserializeOwned>(&self) -> Result<T, Error> {
        serde_json::from_slice(&self.body)
            .map_err(|error| Error::invalid(format!("the reply is not the JSON expected: {error}")))
    }
}
