//! The format of every error reply: RFC 9457 `application/problem+json`.
//!
//! It owns the format of errors, not their meaning: the engine decides business refusals. Internal
//! causes go to the log, never into the body.

pub mod codes;
mod member;
mod members;
pub(crate) mod translate;

use std::collections::BTreeMap;

use axum_core::body::Body;
use axum_core::response::{IntoResponse, Response};
use http::{HeaderValue, StatusCode, header};
use serde::Serialize;
use utoipa::ToSchema;

pub use self::member::{Member, SortedNearest};
use self::members::Members;
use crate::error::refused::NearestStay;
use crate::inspect::Sought;
use crate::language::Message;
use crate::limits::{PROBLEM_ERRORS_MAX, PROBLEM_TEXT_CHARS_MAX};
use crate::message;
use crate::principal::Scope;

/// Room for the body of most problems, in bytes.
const BODY_BYTES: usize = 2_048;
/// Room for the header lines of most problems, those of the middleware included.
const HEADERS: usize = 12;

/// An error reply before it is sent. Boxed, so that a handler's `Result` stays small.
#[derive(Debug, Clone)]
pub struct Problem(Box<Document>);

/// The problem document that is sent for every error.
#[derive(Debug, Clone, Serialize, ToSchema)]
#[schema(as = Problem)]
pub struct Document {
    /// A URN derived from `code`.
    #[serde(rename = "type")]
    #[schema(pattern = "^urn:holdfast:problem:[a-z0-9_.]+$")]
    pub kind: String,
    /// Short summary, the same for every problem with this code and language.
    pub title: String,
    /// The HTTP status code.
    #[serde(serialize_with = "status_number")]
    #[schema(value_type = u16, example = 409, minimum = 400, maximum = 599)]
    pub status: StatusCode,
    /// What happened in this case, and what to do about it.
    pub detail: String,
    /// Stable error code for programs. Each operation lists its codes; docs/reference/errors.md lists all.
    #[schema(example = "inventory.insufficient", pattern = "^[a-z0-9_]+([.][a-z0-9_]+)*$")]
    pub code: String,
    /// Identifies this request in logs and traces.
    #[schema(pattern = "^[0-9a-f]{32}$")]
    pub trace_id: String,
    /// The invalid fields of the request.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub errors: Vec<FieldError>,
    /// Why the stay cannot be booked, night by night.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub blockers: Vec<Blocker>,
    /// Seconds to wait before a retry; the same as the `Retry-After` header.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retry_after_s: Option<u32>,
    /// Additional data for the client, such as a new quote or the id of the existing booking.
    #[serde(flatten, skip_serializing_if = "BTreeMap::is_empty")]
    #[schema(value_type = Members)]
    pub extra: BTreeMap<String, Member>,
    /// The `detail`, without the pointer of a field, to translate it.
    #[serde(skip)]
    pub message: Message,
    /// Whether this is the stored answer of an earlier request.
    #[serde(skip)]
    pub replayed: bool,
    /// What the body asked for, for the record of refusals.
    #[serde(skip)]
    pub sought: Sought,
    /// The log position of the decision, if the log made it.
    #[serde(skip)]
    pub index: Option<u64>,
    /// The error follows from the request alone and does not depend on the node's state.
    #[serde(skip)]
    pub of_request: bool,
}

/// One invalid field.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct FieldError {
    /// JSON pointer into the request body, or `?name` for a query parameter.
    pub pointer: String,
    /// Stable error code.
    pub code: String,
    /// Explanation for people.
    pub detail: String,
    /// The `detail`, to translate it.
    #[serde(skip)]
    pub message: Message,
}

impl FieldError {
    pub fn new(pointer: String, code: &str, detail: impl Into<Message>) -> Self {
        let message = detail.into();
        Self { pointer, code: code.to_owned(), detail: message.to_string(), message }
    }
}

/// One reason why a stay cannot be booked.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Blocker {
    /// Stable code.
    pub code: String,
    /// The night concerned; absent if it is the whole stay.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(example = "2027-04-13")]
    pub night: Option<String>,
    /// Where the restriction was set: `hotel`, `room_type:rt_…`, `rate_plan:rp_…` or `promo`.
    #[schema(
        example = "room_type:rt_06f2k9d0c5xk7v8zq1m3n4p5r6",
        pattern = "^(hotel|promo|room_type(:rt_[0-9a-z]{26})?|rate_plan(:rp_[0-9a-z]{26})?)$"
    )]
    pub layer: String,
    /// Explanation for people.
    pub detail: String,
    /// The `detail`, to translate it.
    #[serde(skip)]
    pub message: Message,
}

fn status_number<S: serde::Serializer>(status: &StatusCode, s: S) -> Result<S::Ok, S::Error> {
    s.serialize_u16(status.as_u16())
}

impl Problem {
    /// A problem whose title comes from the table of codes.
    pub fn new(status: StatusCode, code: &str, detail: impl Into<Message>) -> Self {
        let message = detail.into();
        Self::with_detail(status, code, message.to_string(), message)
    }

    fn with_detail(status: StatusCode, code: &str, detail: String, message: Message) -> Self {
        Self(Box::new(Document {
            kind: ["urn:holdfast:problem:", code].concat(),
            title: title(status, code),
            status,
            detail: bounded(detail),
            code: code.to_owned(),
            trace_id: String::new(),
            errors: Vec::new(),
            blockers: Vec::new(),
            retry_after_s: None,
            extra: BTreeMap::new(),
            message,
            replayed: false,
            sought: Sought::default(),
            index: None,
            of_request: false,
        }))
    }

    pub fn bad_request(code: &str, detail: impl Into<Message>) -> Self {
        Self::new(StatusCode::BAD_REQUEST, code, detail)
    }

    pub fn unauthorized(code: &str, detail: impl Into<Message>) -> Self {
        Self::new(StatusCode::UNAUTHORIZED, code, detail)
    }

    pub fn forbidden(detail: impl Into<Message>) -> Self {
        Self::new(StatusCode::FORBIDDEN, "auth.forbidden", detail)
    }

    /// 403 for an API key without this scope.
    pub fn lacks(scope: Scope) -> Self {
        Self::forbidden(message!("The API key lacks the scope `{scope}`.", scope = scope.name()))
    }

    /// 403 for a suspended organisation.
    pub fn suspended() -> Self {
        let detail = "The organisation is suspended; contact the marketplace.";
        Self::new(StatusCode::FORBIDDEN, "partner.suspended", detail)
    }

    /// 404 for something that does not exist or belongs to someone else; clients cannot tell the
    /// two apart.
    pub fn not_found(what: &str) -> Self {
        Self::new(
            StatusCode::NOT_FOUND,
            &format!("{what}.not_found"),
            message!(
                "There is no such {@thing} here.",
                thing = Message::rendered(what.replace('_', " "))
            ),
        )
    }

    /// 412: the object has changed, or the tag was never valid.
    pub fn version_mismatch() -> Self {
        Self::new(
            StatusCode::PRECONDITION_FAILED,
            "precondition.failed",
            "This has changed since you read it. Read it again, and reapply your change.",
        )
    }

    pub fn conflict(code: &str, detail: impl Into<Message>) -> Self {
        Self::new(StatusCode::CONFLICT, code, detail)
    }

    /// 422 with one entry per invalid field.
    pub fn invalid(mut errors: Vec<FieldError>) -> Self {
        for error in &mut errors {
            error.pointer = bounded(std::mem::take(&mut error.pointer));
            error.detail = bounded(std::mem::take(&mut error.detail));
        }
        let status = StatusCode::UNPROCESSABLE_ENTITY;
        let mut problem = if let [only] = errors.as_slice() {
            let detail = format!("{}: {}", only.pointer, only.detail);
            Self::with_detail(status, &only.code, detail, only.message.clone())
        } else {
            let detail =
                message!("{count} fields are invalid; see `errors`.", count = errors.len());
            Self::new(status, "request.invalid", detail)
        };
        errors.truncate(PROBLEM_ERRORS_MAX);
        problem.errors = errors;
        problem
    }

    /// 422 for one field.
    pub fn field(pointer: &str, code: &str, detail: impl Into<Message>) -> Self {
        Self::invalid(vec![FieldError::new(pointer.to_owned(), code, detail)])
    }

    /// 503 with the time to wait before a retry.
    pub fn unavailable(code: &str, detail: impl Into<Message>, retry_after_s: u32) -> Self {
        Self::new(StatusCode::SERVICE_UNAVAILABLE, code, detail).retry_after(retry_after_s)
    }

    /// 503 of a node that has not applied what the client saw at another one.
    pub fn behind() -> Self {
        let detail = "This node has not reached the position you have seen; try again.";
        Self::unavailable("engine.behind", detail, 1)
    }

    /// 500 without the cause, which the place that detects the error must log.
    pub fn internal() -> Self {
        Self::new(
            StatusCode::INTERNAL_SERVER_ERROR,
            "internal.invariant",
            "An internal error occurred. This request changed nothing unless a retry with the same \
             Idempotency-Key says otherwise. Quote `trace_id` when you report it.",
        )
    }

    /// Replaces the detail.
    pub fn set_detail(&mut self, message: Message) {
        self.detail = bounded(message.to_string());
        self.message = message;
    }

    #[must_use]
    pub fn retry_after(mut self, seconds: u32) -> Self {
        self.retry_after_s = Some(seconds);
        self
    }

    /// Marks a problem that does not depend on the node's state.
    #[must_use]
    pub fn of_request(mut self) -> Self {
        self.of_request = true;
        self
    }

    #[must_use]
    pub fn with_blockers(mut self, blockers: Vec<Blocker>) -> Self {
        self.blockers = blockers;
        self
    }

    /// Adds a documented member such as `quote` or `booking_id`.
    #[must_use]
    pub fn with(mut self, name: &str, value: impl Serialize) -> Self {
        if let Ok(value) = serde_json::to_value(value) {
            self.extra.insert(name.to_owned(), Member::Value(value));
        }
        self
    }

    /// Adds the stays that can be booked instead.
    #[must_use]
    pub fn with_nearest(mut self, stays: &[NearestStay]) -> Self {
        let stays = stays.iter().map(SortedNearest::from).collect();
        self.extra.insert("nearest".to_owned(), Member::Nearest(stays));
        self
    }

    /// The complete reply. Handlers return the problem itself; the middleware calls this once it
    /// knows the trace id.
    pub fn render(mut self, trace_id: &str) -> Response {
        let body = self.body(trace_id);
        let mut response = Response::new(Body::from(body));
        response.headers_mut().reserve(HEADERS);
        self.head(&mut response);
        response
            .headers_mut()
            .insert(header::CONTENT_TYPE, HeaderValue::from_static("application/problem+json"));
        response
    }

    /// The complete body, for errors without a request to reply to.
    pub fn body(&mut self, trace_id: &str) -> Vec<u8> {
        trace_id.clone_into(&mut self.trace_id);
        let mut body = Vec::with_capacity(BODY_BYTES);
        serde_json::to_writer(&mut body, &*self.0).map(|()| body).unwrap_or_default()
    }

    fn head(&self, response: &mut Response) {
        *response.status_mut() = self.status;
        if let Some(seconds) = self.retry_after_s {
            response.headers_mut().insert(header::RETRY_AFTER, HeaderValue::from(seconds));
        }
        if self.status == StatusCode::UNAUTHORIZED {
            response.headers_mut().insert(
                header::WWW_AUTHENTICATE,
                HeaderValue::from_static("Bearer realm=\"holdfast\""),
            );
        }
    }
}

impl std::ops::Deref for Problem {
    type Target = Document;

    fn deref(&self) -> &Document {
        &self.0
    }
}

impl std::ops::DerefMut for Problem {
    fn deref_mut(&mut self) -> &mut Document {
        &mut self.0
    }
}

/// Carries a problem from a handler to the middleware, which writes the body with the trace id.
#[derive(Clone)]
pub struct Unrendered(pub Problem);

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let mut response = Response::new(Body::empty());
        self.head(&mut response);
        response.extensions_mut().insert(Unrendered(self));
        response
    }
}

/// Shortens a text that may quote the request.
fn bounded(mut text: String) -> String {
    if text.len() > PROBLEM_TEXT_CHARS_MAX
        && let Some((at, _)) = text.char_indices().nth(PROBLEM_TEXT_CHARS_MAX)
    {
        text.truncate(at);
        text.push('…');
    }
    text
}

fn title(status: StatusCode, code: &str) -> String {
    let known = codes::problem(code).map(|known| known.title);
    known.or_else(|| status.canonical_reason()).unwrap_or("Refused").to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_single_invalid_field_gives_the_problem_its_code() {
        let problem = Problem::field("/lat", "field.range", "must be between -90 and 90");
        assert_eq!(problem.status, StatusCode::UNPROCESSABLE_ENTITY);
        assert_eq!(problem.code, "field.range");
        assert_eq!(problem.errors[0].pointer, "/lat");
    }

    #[test]
    fn quoted_input_is_shortened() {
        let quote = |text: &str| Message::untranslated(text.to_owned());
        let fits = "ก".repeat(PROBLEM_TEXT_CHARS_MAX);
        let long = "ก".repeat(100_000);
        assert_eq!(Problem::conflict("c", quote(&fits)).detail, fits);
        let cut = format!("{fits}…");
        assert_eq!(Problem::conflict("c", quote(&long)).detail, cut);
        let problem = Problem::field(&long, "field.unknown", quote(&long));
        assert_eq!((&problem.errors[0].pointer, &problem.errors[0].detail), (&cut, &cut));
        assert!(problem.detail.chars().count() <= PROBLEM_TEXT_CHARS_MAX + 1);
        let wrong = FieldError::new("/a".into(), "c", "d");
        for (count, kept) in [(PROBLEM_ERRORS_MAX, 0), (PROBLEM_ERRORS_MAX + 1, 1)] {
            let problem = Problem::invalid(vec![wrong.clone(); count]);
            assert_eq!(problem.errors.len(), count - kept);
            assert!(problem.detail.starts_with(&count.to_string()), "{}", problem.detail);
        }
    }

    #[test]
    fn the_body_contains_the_status_and_omits_empty_members() {
        let mut problem = Problem::conflict("price.changed", "It costs more now.");
        problem.trace_id = "t".into();
        let body = serde_json::to_value(&*problem).unwrap();
        assert_eq!(body["status"], 409);
        assert_eq!(body["type"], "urn:holdfast:problem:price.changed");
        assert!(body.get("errors").is_none() && body.get("retry_after_s").is_none());
    }
}
