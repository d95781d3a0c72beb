//! Caching: who may cache a reply and for how long, and 304 for clients that already have it.
//!
//! `If-None-Match` is checked last, after compression is decided, because compressed and plain
//! replies differ in bytes and in tags. **Invariant:** a reply must not be cached unless its
//! handler allows it, because most replies are for one caller only.

use axum::body::Body;
use axum::extract::Request;
use axum::response::Response;
use holdfast_api_types::language::Language;
use http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode, header};

use super::compression::Coding;
use super::middleware::{ENGINE_READ, MAX_ENGINE_AGE, MIN_ENGINE_INDEX};
use super::{etag, language};

/// Who may cache a reply.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Keep {
    /// Everyone, for a minute: data that changes rarely and may be a minute old.
    Minute,
    /// Only the reader, who must revalidate it each time: prices, availability, and data for hotel
    /// staff.
    Reader,
}

impl Keep {
    pub fn header(self) -> HeaderValue {
        match self {
            Self::Minute => const { HeaderValue::from_static("public, max-age=60") },
            Self::Reader => const { HeaderValue::from_static("private, no-cache") },
        }
    }
}

/// What a request says about the form of its reply: the versions that the client has cached, and
/// the content coding and the language that it accepts.
#[derive(Debug)]
pub struct Preferences {
    reads: bool,
    has: Vec<HeaderValue>,
    pub coding: Coding,
    pub language: Language,
}

impl Preferences {
    pub fn of(request: &Request) -> Self {
        Self {
            reads: matches!(*request.method(), Method::GET | Method::HEAD),
            has: request.headers().get_all(header::IF_NONE_MATCH).iter().cloned().collect(),
            coding: Coding::asked(request.headers()),
            language: language::asked(request),
        }
    }

    /// Whether it names this tag. Weak tags compare like strong ones, because this is only for
    /// reads.
    fn names(&self, tag: &HeaderValue) -> bool {
        let tag = tag.to_str().unwrap_or_default();
        let listed = self.has.iter().filter_map(|value| value.to_str().ok());
        let mut listed = listed.flat_map(|value| value.split(',')).map(str::trim);
        !tag.is_empty() && listed.any(|it| it == "*" || it.trim_start_matches("W/") == tag)
    }
}

/// Request headers that require a fresh state.
const FRESHNESS: [HeaderName; 3] = [ENGINE_READ, MAX_ENGINE_AGE, MIN_ENGINE_INDEX];

/// Whether a request requires a fresh state.
pub fn wants_freshness(request: &HeaderMap) -> bool {
    FRESHNESS.iter().any(|name| request.contains_key(name))
}

/// Sets the caching headers. A reply that caches may reuse without revalidation cannot satisfy a
/// request that requires a fresh state, and a reply to such a request is valid only for that
/// request.
pub fn settle(headers: &mut HeaderMap, fresh: bool) {
    let no_store = const { HeaderValue::from_static("no-store") };
    let kept = headers.entry(header::CACHE_CONTROL).or_insert(no_store);
    if *kept != Keep::Minute.header() {
        return;
    }
    if fresh {
        *kept = HeaderValue::from_static("public, no-cache");
    }
    for name in FRESHNESS {
        headers.append(header::VARY, HeaderValue::from(name));
    }
}

/// The final reply: with a tag for its form, and without a body if the client already has it.
pub fn leave(preferences: &Preferences, response: Response) -> Response {
    if !response.headers().contains_key(header::ETAG) {
        return response;
    }
    let (mut parts, body) = response.into_parts();
    let headers = &mut parts.headers;
    if let (Some(tag), Some(coding)) =
        (headers.get(header::ETAG), headers.get(header::CONTENT_ENCODING))
    {
        let tag = etag::of_form(tag, coding);
        headers.insert(header::ETAG, tag);
    }
    let has = headers.get(header::ETAG).is_some_and(|tag| preferences.names(tag));
    if !preferences.reads || parts.status != StatusCode::OK || !has {
        return Response::from_parts(parts, body);
    }
    parts.status = StatusCode::NOT_MODIFIED;
    for name in [
        header::CONTENT_TYPE,
        header::CONTENT_LENGTH,
        header::CONTENT_LANGUAGE,
        header::CONTENT_ENCODING,
    ] {
        parts.headers.remove(name);
    }
    Response::from_parts(parts, Body::empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn asked(method: Method, has: &'static str) -> Preferences {
        Preferences {
            reads: method == Method::GET,
            has: vec![HeaderValue::from_static(has)],
            coding: Coding::Identity,
            language: Language::En,
        }
    }

    fn answered(asked: &Preferences, tag: &'static str, coding: Option<&'static str>) -> Response {
        let mut response = Response::new(Body::from("x"));
        response.headers_mut().insert(header::ETAG, HeaderValue::from_static(tag));
        if let Some(coding) = coding {
            let coding = HeaderValue::from_static(coding);
            response.headers_mut().insert(header::CONTENT_ENCODING, coding);
        }
        settle(response.headers_mut(), false);
        leave(asked, response)
    }

    #[test]
    fn a_current_copy_gets_304_and_replies_are_not_cached_by_default() {
        for (method, has, status) in [
            (Method::GET, "\"a\"", 304),
            (Method::GET, "\"b\", W/\"a\"", 304),
            (Method::GET, "*", 304),
            (Method::GET, "\"b\"", 200),
            (Method::POST, "\"a\"", 200),
        ] {
            let response = answered(&asked(method, has), "\"a\"", None);
            assert_eq!(response.status(), status, "{has}");
            assert_eq!(response.headers()[header::CACHE_CONTROL], "no-store");
        }
    }

    #[test]
    fn compressed_and_plain_replies_have_different_tags() {
        for (has, coding, status, tag) in [
            ("\"a\"", None, 304, "\"a\""),
            ("\"a-gzip\"", None, 200, "\"a\""),
            ("\"a\"", Some("gzip"), 200, "\"a-gzip\""),
            ("\"a-gzip\"", Some("gzip"), 304, "\"a-gzip\""),
            ("\"a\", \"a-gzip\"", Some("gzip"), 304, "\"a-gzip\""),
        ] {
            let response = answered(&asked(Method::GET, has), "\"a\"", coding);
            let found = response.headers().get(header::ETAG).unwrap();
            assert_eq!(
                (response.status().as_u16(), found.to_str().unwrap()),
                (status, tag),
                "{has}"
            );
            let is_coded = response.headers().contains_key(header::CONTENT_ENCODING);
            assert_eq!(is_coded, coding.is_some() && status == 200, "{has}");
        }
    }
}
