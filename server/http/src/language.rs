//! The language that a request asks for, whatever its operation, and the headers that answer it.
//!
//! The catalogue has the texts. **Invariant:** a reply names a language only if its texts for
//! people are in that language, and then it varies by `Accept-Language`.

use std::convert::Infallible;

use axum::extract::{FromRequestParts, Request};
use axum::response::Response;
use holdfast_api_types::language::Language;
use holdfast_api_types::problem::Problem;
use http::request::Parts;
use http::{HeaderMap, HeaderValue, Uri, header};

/// The query parameter that every operation accepts.
pub const PARAMETER: &str = "lang";

/// The language of the reply. An invalid `lang` is ignored here, and refused with the query.
pub fn asked(request: &Request) -> Language {
    of(request.uri(), request.headers())
}

/// The same for a handler.
pub struct Requested(pub Language);

impl<S: Sync> FromRequestParts<S> for Requested {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Infallible> {
        Ok(Self(of(&parts.uri, &parts.headers)))
    }
}

fn of(uri: &Uri, headers: &HeaderMap) -> Language {
    let named = uri.query().and_then(|query| {
        let mut pairs = form_urlencoded::parse(query.as_bytes());
        Language::named(&pairs.find(|(name, _)| name == PARAMETER)?.1)
    });
    Language::choose(named, headers)
}

/// Says that the texts of a reply are in `language`.
pub fn declare(headers: &mut HeaderMap, language: Language) {
    headers.insert(header::CONTENT_LANGUAGE, language.header());
    headers.append(header::VARY, const { HeaderValue::from_static("accept-language") });
}

/// The reply for a problem, with the headers that the router has `added` (`Allow` on 405).
pub fn render(problem: Problem, language: Language, trace_id: &str, added: &HeaderMap) -> Response {
    let mut response = problem.in_language(language).render(trace_id);
    let headers = response.headers_mut();
    for (name, value) in added.iter().filter(|(name, _)| *name != header::CONTENT_LENGTH) {
        headers.entry(name).or_insert_with(|| value.clone());
    }
    declare(headers, language);
    response
}
