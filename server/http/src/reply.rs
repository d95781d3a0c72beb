//! Replies: status, position, tag, language, replay mark, and caching.

use std::cell::Cell;
use std::io;

use axum::body::Body;
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use holdfast_api_types::language::Language;
use holdfast_api_types::to_json::ToJson;
use holdfast_marketplace::Done;
use http::{HeaderMap, HeaderValue, StatusCode, header};
use serde::Serialize;

use super::caching::Keep;
use super::middleware::mark;
use super::{etag, language};

/// The largest buffer that a thread keeps for its next reply, in bytes.
const BUFFER_BYTES_KEPT: usize = 256 * 1024;
/// Room for the header lines of most replies, those of the middleware included.
const HEADERS: usize = 12;

/// Appends a body to a buffer.
type WriteBody<'a> = dyn Fn(&mut Vec<u8>) -> io::Result<()> + 'a;

/// A JSON reply under construction.
pub struct Reply {
    body: Bytes,
    /// Without its body.
    response: Response,
}

impl Reply {
    pub fn new(status: StatusCode, body: &impl Serialize) -> Self {
        Self::of(status, &|json: &mut Vec<u8>| {
            serde_json::to_writer(json, body).map_err(io::Error::from)
        })
    }

    /// The same for a body that has a faster way to its JSON.
    pub fn written(status: StatusCode, body: &impl ToJson) -> Self {
        Self::of(status, &|json: &mut Vec<u8>| body.write_json(json))
    }

    fn of(status: StatusCode, write: &WriteBody<'_>) -> Self {
        let Ok(body) = json(write) else {
            // Serializing our own types cannot fail.
            let response = holdfast_api_types::problem::Problem::internal().into_response();
            return Self { body: Bytes::new(), response };
        };
        let mut response = Response::default();
        *response.status_mut() = status;
        let headers = response.headers_mut();
        *headers = HeaderMap::with_capacity(HEADERS);
        headers
            .insert(header::CONTENT_TYPE, const { HeaderValue::from_static("application/json") });
        Self { body, response }
    }

    pub fn ok(body: &impl Serialize) -> Self {
        Self::new(StatusCode::OK, body)
    }

    /// 204 for a command.
    pub fn no_content(done: &Done<()>) -> Self {
        Self { body: Bytes::new(), response: StatusCode::NO_CONTENT.into_response() }.done(done)
    }

    /// Sets the position of the entry, and marks a stored answer.
    #[must_use]
    pub fn done<T>(mut self, applied: &Done<T>) -> Self {
        mark(self.response.headers_mut(), applied.index, applied.replayed);
        self
    }

    /// Sets a tag from the object's version and the reply's content. The same version in another
    /// language, or with other embedded objects, gets another tag.
    #[must_use]
    pub fn etag(mut self, version: u32) -> Self {
        let tag = etag::of(version, &self.body);
        self.response.headers_mut().insert(header::ETAG, tag);
        self
    }

    /// Sets a tag from the content, for objects that cannot be changed with it.
    #[must_use]
    pub fn etag_of_content(mut self) -> Self {
        let tag = etag::of_content(&self.body);
        self.response.headers_mut().insert(header::ETAG, tag);
        self
    }

    /// Sets the language of display texts.
    #[must_use]
    pub fn language(mut self, language: Language) -> Self {
        language::declare(self.response.headers_mut(), language);
        self
    }

    /// Sets who may cache the reply.
    #[must_use]
    pub fn kept(mut self, keep: Keep) -> Self {
        self.response.headers_mut().insert(header::CACHE_CONTROL, keep.header());
        self
    }

    /// Marks a reply that depends on the caller.
    #[must_use]
    pub fn by_caller(mut self) -> Self {
        self.response.headers_mut().append(header::VARY, HeaderValue::from_static("authorization"));
        self
    }

    #[must_use]
    pub fn location(mut self, path: &str) -> Self {
        if let Ok(value) = HeaderValue::from_str(path) {
            self.response.headers_mut().insert(header::LOCATION, value);
        }
        self
    }
}

impl IntoResponse for Reply {
    fn into_response(self) -> Response {
        self.response.map(|_| Body::from(self.body))
    }
}

/// Written in a buffer of this thread, which is in the cache and need not grow, then copied once.
fn json(write: &WriteBody<'_>) -> io::Result<Bytes> {
    thread_local!(static BUFFER: Cell<Vec<u8>> = const { Cell::new(Vec::new()) });
    let mut buffer = BUFFER.take();
    write(&mut buffer)?;
    if buffer.capacity() > BUFFER_BYTES_KEPT {
        return Ok(buffer.into());
    }
    let bytes = Bytes::copy_from_slice(&buffer);
    buffer.clear();
    BUFFER.set(buffer);
    Ok(bytes)
}
