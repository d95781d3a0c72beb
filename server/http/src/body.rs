//! Request bodies: one strict JSON reader for every door that accepts an object.
//!
//! 415 for another media type, 413 above the size limit (immediately if `Content-Length` exceeds
//! it), 408 for a timeout, 400 for invalid JSON, 422 with a pointer for JSON of the wrong
//! structure. That includes unknown fields, and a list instead of an object.

use std::future::poll_fn;
use std::pin::pin;
use std::task::Poll;

use axum::BoxError;
use axum::body::{Body, Bytes};
use axum::extract::{FromRequest, Request};
use holdfast_app::waits;
use holdfast_contract::problem::Problem;
use http::{HeaderMap, StatusCode, header};
use http_body_util::{BodyExt, LengthLimitError, Limited};
use serde::de::{DeserializeOwned, IgnoredAny};
use serde_path_to_error::Segment;

use super::arrival::pace_of;
use crate::limits::BODY_BYTES_MAX;
use crate::shape::{Shaped, UNREADABLE, worded};

/// A JSON body of type `T`.
#[derive(Debug)]
pub struct Json<T>(pub T);

impl<T: DeserializeOwned, S: Send + Sync> FromRequest<S> for Json<T> {
    type Rejection = Problem;

    async fn from_request(request: Request, _state: &S) -> Result<Self, Problem> {
        expect_json(request.headers())?;
        refuse_encoding(request.headers())?;
        let bytes = read(request).await?;
        parse(&bytes).map(Self)
    }
}

/// An optional JSON body of type `T`.
#[derive(Debug)]
pub struct MaybeJson<T>(pub Option<T>);

impl<T: DeserializeOwned, S: Send + Sync> FromRequest<S> for MaybeJson<T> {
    type Rejection = Problem;

    async fn from_request(request: Request, _state: &S) -> Result<Self, Problem> {
        let json = expect_json(request.headers());
        refuse_encoding(request.headers())?;
        let bytes = read(request).await?;
        if bytes.is_empty() {
            return Ok(Self(None));
        }
        json?;
        parse(&bytes).map(|value| Self(Some(value)))
    }
}

fn expect_json(headers: &HeaderMap) -> Result<(), Problem> {
    let found = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok());
    let essence = found.map(|text| text.split(';').next().unwrap_or_default().trim());
    match essence {
        Some(essence) if essence.eq_ignore_ascii_case("application/json") => Ok(()),
        _ => Err(Problem::new(
            StatusCode::UNSUPPORTED_MEDIA_TYPE,
            "request.media_type",
            "Send the body as `Content-Type: application/json`.",
        )),
    }
}

fn refuse_encoding(headers: &HeaderMap) -> Result<(), Problem> {
    match headers.get(header::CONTENT_ENCODING).map(http::HeaderValue::as_bytes) {
        None | Some(b"identity") => Ok(()),
        Some(_) => Err(Problem::new(
            StatusCode::UNSUPPORTED_MEDIA_TYPE,
            "request.content_encoding",
            "Send this body uncompressed; only bulk streams support gzip.",
        )),
    }
}

async fn read(request: Request) -> Result<Bytes, Problem> {
    let limit = pace_of(request.extensions()).body;
    let announced = request.headers().get(header::CONTENT_LENGTH);
    let announced = announced.and_then(|value| value.to_str().ok()?.parse::<u64>().ok());
    // No need to read the body.
    if announced.is_some_and(|bytes| bytes > BODY_BYTES_MAX as u64) {
        return Err(too_large());
    }
    let body = request.into_body();
    let mut whole = pin!(whole(Limited::new(body, BODY_BYTES_MAX)));
    // Most bodies have arrived together with the head.
    let read = match poll_fn(|context| Poll::Ready(whole.as_mut().poll(context))).await {
        Poll::Ready(read) => read,
        Poll::Pending => {
            // Does not occupy a place while the client sends the body. Boxed: a timer is large.
            let rest = Box::pin(waits::outside(tokio::time::timeout(limit, whole)));
            let Ok(read) = rest.await else {
                return Err(too_late("The body did not arrive completely in time"));
            };
            read
        }
    };
    match read {
        Ok(bytes) => Ok(bytes),
        Err(error) if error.is::<LengthLimitError>() => Err(too_large()),
        Err(_) => Err(Problem::bad_request("request.malformed", "The body is incomplete.")),
    }
}

/// All data of a body; without a copy if it has come in one piece.
async fn whole(mut body: Limited<Body>) -> Result<Bytes, BoxError> {
    let mut first = Bytes::new();
    let mut rest = Vec::new();
    while let Some(frame) = body.frame().await {
        match frame?.into_data() {
            Ok(data) if first.is_empty() => first = data,
            Ok(data) => rest.extend_from_slice(&data),
            Err(_trailers) => {}
        }
    }
    Ok(if rest.is_empty() { first } else { [&first, rest.as_slice()].concat().into() })
}

/// 408, with the reason.
pub fn too_late(what: &str) -> Problem {
    Problem::new(
        StatusCode::REQUEST_TIMEOUT,
        "request.body_timeout",
        format!("{what}; nothing was changed. Send the request again."),
    )
}

fn too_large() -> Problem {
    Problem::new(
        StatusCode::PAYLOAD_TOO_LARGE,
        "request.too_large",
        format!("The body is larger than {BODY_BYTES_MAX} bytes."),
    )
}

/// What is being read, for error texts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Read {
    Body,
    /// A line of a bulk stream; its result has the line number.
    Line,
}

/// Parses a complete body as `T`.
pub fn parse<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, Problem> {
    parse_as(bytes, Read::Body)
}

/// Parses `bytes` as `T`. Objects must be objects, not lists of their values.
pub fn parse_as<T: DeserializeOwned>(bytes: &[u8], what: Read) -> Result<T, Problem> {
    // Checking all of it at once is faster than string by string.
    if let Ok(mut reader) = str::from_utf8(bytes).map(serde_json::Deserializer::from_str)
        && let Ok(value) = T::deserialize(Shaped(&mut reader))
        && reader.end().is_ok()
    {
        return Ok(value);
    }
    // Once more, to find out where the error is.
    let mut reader = serde_json::Deserializer::from_slice(bytes);
    let value = serde_path_to_error::deserialize(Shaped(&mut reader))
        .map_err(|error| shape(&error, bytes, what))?;
    reader.end().map_err(|error| malformed(&error, what))?;
    Ok(value)
}

fn malformed(error: &serde_json::Error, what: Read) -> Problem {
    let (line, column) = (error.line(), error.column());
    let detail = match what {
        Read::Body if error.is_eof() => "The body is not valid JSON: it ends too early.".to_owned(),
        Read::Body => format!("The body is not valid JSON from line {line}, column {column} on."),
        Read::Line if error.is_eof() => "The line is not valid JSON: it ends too early.".to_owned(),
        Read::Line => format!("The line is not valid JSON from column {column} on."),
    };
    Problem::bad_request("request.malformed", detail)
}

fn shape(
    error: &serde_path_to_error::Error<serde_json::Error>,
    bytes: &[u8],
    what: Read,
) -> Problem {
    // JSON is UTF-8, but the syntax check below does not check strings.
    if std::str::from_utf8(bytes).is_err() {
        return Problem::bad_request("request.malformed", "The body is not UTF-8.");
    }
    // A wrong type for one of several variants is reported like a syntax error, so check the syntax
    // itself.
    if let Err(syntax) = serde_json::from_slice::<IgnoredAny>(bytes) {
        return malformed(&syntax, what);
    }
    let message = error.inner().to_string();
    let message = message.split(" at line ").next().unwrap_or_default();
    let mut pointer = pointer(error.path());
    let code = if let Some(name) = quoted(message, "unknown field `") {
        if !pointer.ends_with(&format!("/{}", escape(name))) {
            pointer = format!("{pointer}/{}", escape(name));
        }
        "field.unknown"
    } else if let Some(name) = quoted(message, "missing field `") {
        pointer = format!("{pointer}/{}", escape(name));
        "field.missing"
    } else if let Some(name) = quoted(message, "duplicate field `") {
        if !pointer.ends_with(&format!("/{}", escape(name))) {
            pointer = format!("{pointer}/{}", escape(name));
        }
        "field.duplicate"
    } else {
        "field.invalid"
    };
    let detail = worded(message).unwrap_or_else(|| UNREADABLE.to_owned());
    let root = if what == Read::Body { "The body" } else { "The line" };
    let mut problem = Problem::field(&pointer, code, detail).of_request();
    if pointer.is_empty() {
        problem.detail =
            format!("{root} {}.", problem.errors.first().map_or("", |error| &error.detail));
    }
    problem
}

fn quoted<'m>(message: &'m str, before: &str) -> Option<&'m str> {
    message.strip_prefix(before)?.split('`').next()
}

/// RFC 6901.
fn pointer(path: &serde_path_to_error::Path) -> String {
    path.iter().fold(String::new(), |pointer, segment| match segment {
        Segment::Seq { index } => format!("{pointer}/{index}"),
        Segment::Map { key } => format!("{pointer}/{}", escape(key)),
        Segment::Enum { variant } => format!("{pointer}/{}", escape(variant)),
        Segment::Unknown => pointer,
    })
}

fn escape(key: &str) -> String {
    key.replace('~', "~0").replace('/', "~1")
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde::Deserialize;

    #[derive(Debug, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[allow(dead_code)]
    struct Outer {
        lines: Vec<Inner>,
        #[serde(default)]
        way: Option<Way>,
    }

    #[derive(Debug, Deserialize)]
    #[serde(rename_all = "snake_case")]
    #[allow(dead_code)]
    enum Way {
        One(u8),
        Other(u8),
    }

    #[derive(Debug, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[allow(dead_code)]
    struct Inner {
        quantity: u16,
    }

    #[test]
    fn each_type_error_has_its_pointer() {
        let cases: [(&str, u16, &str, &str); 15] = [
            (
                r#"{"lines":[{"quantity":1},{"quantity":"x"}]}"#,
                422,
                "/lines/1/quantity",
                "field.invalid",
            ),
            (r#"{"lines":[{"quantity":70000}]}"#, 422, "/lines/0/quantity", "field.invalid"),
            (r#"{"lines":[{"qty":1}]}"#, 422, "/lines/0/qty", "field.unknown"),
            (r#"{"lines":[{}]}"#, 422, "/lines/0/quantity", "field.missing"),
            (r#"{"a/b~":1}"#, 422, "/a~1b~0", "field.unknown"),
            (r#"{"lines":[],"way":{}}"#, 422, "/way", "field.invalid"),
            (r#"{"lines":[],"way":{"one":1,"other":2}}"#, 422, "/way", "field.invalid"),
            (r#"{"lines":[],"way":7}"#, 422, "/way", "field.invalid"),
            (r#"{"lines":[],"lines":[]}"#, 422, "/lines", "field.duplicate"),
            (r#"[[{"quantity":1}]]"#, 422, "", "field.invalid"),
            (r#"{"lines":[[1]]}"#, 422, "/lines/0", "field.invalid"),
            (r#"{"lines":7,"#, 400, "", "request.malformed"),
            (r#"{"lines":["#, 400, "", "request.malformed"),
            (r#"{"lines":[]} x"#, 400, "", "request.malformed"),
            ("", 400, "", "request.malformed"),
        ];
        for (text, status, pointer, code) in cases {
            let problem = parse::<Outer>(text.as_bytes()).unwrap_err();
            assert_eq!(problem.status.as_u16(), status, "{text}");
            assert_eq!(problem.code, code, "{text}");
            let found = problem.errors.first().map_or("", |error| error.pointer.as_str());
            assert_eq!(found, pointer, "{text}");
        }
    }
}
