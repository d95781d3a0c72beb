//! `/openapi.json`, generated from the handlers' own types, and `/docs`, a page that displays it.
//!
//! The page is embedded and loads nothing from other servers.

pub mod dates;

use std::sync::Arc;

use axum::Router;
use axum::response::{Html, IntoResponse};
use axum::routing::get;
use bytes::Bytes;
use holdfast_api_types::problem::{Blocker, Document, FieldError};
use holdfast_engine::Night;
use holdfast_engine::civil::LogTimeMs;
use holdfast_http::browser::page_headers;
use holdfast_http::caching::Keep;
use holdfast_http::etag;
use http::{HeaderName, HeaderValue, header};
use parking_lot::Mutex;
use utoipa::OpenApi;
use utoipa::openapi::security::{HttpAuthScheme, HttpBuilder, SecurityScheme};

const PAGE: &str = include_str!("../assets/docs.html");

/// The general part of the API description.
#[derive(OpenApi)]
#[openapi(
    info(
        title = "Holdfast",
        description = "Hotel inventory and booking: search, hold, book; availability, rates and \
                       inventory in bulk.\n\nErrors are `application/problem+json` with a stable \
                       `code`. Amounts are integers in minor units. Nights are local dates \
                       at the hotel. Every POST that creates or changes something requires an \
                       `Idempotency-Key`, except under `/v1/auth` and `/v1/ari`; in a batch, each item \
                       has its own.\n\nAny node accepts any request. A reply says which state \
                       it reflects (`Engine-Index`) and its maximum age \
                       (`Engine-Age`, milliseconds). A request can require a fresher state: `Min-Engine-Index` (at least \
                       that of an earlier reply), `Max-Engine-Age` (milliseconds), or \
                       `Engine-Read: linearizable`.",
        license(name = "Apache-2.0", identifier = "Apache-2.0")
    ),
    components(schemas(Document, FieldError, Blocker)),
    modifiers(&Bearer),
    servers((url = "/", description = "The node or load balancer that serves this description")),
    tags(
        (name = "guests", description = "Search, offers, holds and bookings"),
        (name = "partners", description = "A partner's own hotels"),
        (name = "receipts", description = "Numbered receipts, tax invoices and credit notes for bookings"),
        (name = "ari", description = "Availability, rates and inventory in bulk"),
        (name = "admins", description = "Administration of the marketplace"),
        (name = "identity", description = "Accounts, sessions and signing keys"),
        (name = "organisations", description = "A partner's organisation, users and API keys"),
        (name = "webhooks", description = "A partner's events, sent to its own systems")
    )
)]
pub struct Base;

struct Bearer;

impl utoipa::Modify for Bearer {
    fn modify(&self, document: &mut utoipa::openapi::OpenApi) {
        let scheme = HttpBuilder::new()
            .scheme(HttpAuthScheme::Bearer)
            .bearer_format("JWT")
            .description(Some(
                "`Authorization: Bearer <token>`. The token contains a subject and a role: guest, \
                 partner or admin. Operations for certain roles list each of them as \
                 an alternative. Partners can access only their own hotels.",
            ))
            .build();
        document
            .components
            .get_or_insert_with(Default::default)
            .add_security_scheme("bearer", SecurityScheme::Http(scheme));
    }
}

async fn page() -> impl IntoResponse {
    let tag = (header::ETAG, etag::of_content(PAGE.as_bytes()));
    (page_headers(PAGE), [tag, cache_control()], Html(PAGE))
}

/// The description as it is served, with examples for an upcoming month.
#[derive(Clone)]
struct Description {
    month: Night,
    bytes: Bytes,
    tag: HeaderValue,
}

impl Description {
    fn for_month(month: Night) -> Self {
        let mut document = crate::document();
        dates::move_to(&mut document, month);
        let bytes = Bytes::from(document.to_string());
        Self { month, tag: etag::of_content(&bytes), bytes }
    }
}

/// The two pages. `now` returns log time.
pub fn router<S: Clone + Send + Sync + 'static>(
    now: impl Fn() -> LogTimeMs + Clone + Send + Sync + 'static,
) -> Router<S> {
    let cache = Arc::new(Mutex::new(None::<Description>));
    let json = move || async move {
        let month = dates::month_for(now().night());
        let mut cached = cache.lock();
        cached.take_if(|description| description.month != month);
        let Description { bytes, tag, .. } =
            cached.get_or_insert_with(|| Description::for_month(month)).clone();
        let kind = HeaderValue::from_static("application/json");
        ([(header::CONTENT_TYPE, kind), (header::ETAG, tag), cache_control()], bytes)
            .into_response()
    };
    Router::new().route("/openapi.json", get(json)).route("/docs", get(page))
}

fn cache_control() -> (HeaderName, HeaderValue) {
    (header::CACHE_CONTROL, Keep::Minute.header())
}
