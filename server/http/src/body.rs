//! Request bodies: one strict JSON reader for every handler that accepts an object.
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
use holdfast_api_types::json::parse;
use holdfast_api_types::language::Message;
use holdfast_api_types::message;
use holdfast_api_types::problem::Problem;
use holdfast_marketplace::waits;
use http::{HeaderMap, StatusCode, header};
use http_body_util::{BodyExt, LengthLimitError, Limited};
use serde::de::DeserializeOwned;

use super::arrival::pace_of;
use crate::limits::BODY_BYTES_MAX;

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
pub struct MaybeJson<T, const BYTES_MAX: usize = BODY_BYTES_MAX>(pub Option<T>);

impl<T: DeserializeOwned, S: Send + Sync, const BYTES_MAX: usize> FromRequest<S>
    for MaybeJson<T, BYTES_MAX>
{
    type Rejection = Problem;

    async fn from_request(request: Request, _state: &S) -> Result<Self, Problem> {
        let json = expect_json(request.headers());
        refuse_encoding(request.headers())?;
        let bytes = read_up_to(request, BYTES_MAX).await?;
        if bytes.is_empty() {
            return Ok(Self(None));
        }
        json?;
        parse(&bytes).map(|value| Self(Some(value)))
    }
}

/// A JSON body of type `T`, or a small CSV file.
#[derive(Debug)]
pub enum JsonOrCsv<T> {
    Json(T),
    Csv(Bytes),
}

impl<T: DeserializeOwned, S: Send + Sync> FromRequest<S> for JsonOrCsv<T> {
    type Rejection = Problem;

    async fn from_request(request: Request, state: &S) -> Result<Self, Problem> {
        if !essence(request.headers()).is_some_and(|it| it.eq_ignore_ascii_case("text/csv")) {
            return Json::from_request(request, state).await.map(|Json(body)| Self::Json(body));
        }
        refuse_encoding(request.headers())?;
        read(request).await.map(Self::Csv)
    }
}

/// The media type without its parameters.
fn essence(headers: &HeaderMap) -> Option<&str> {
    let found = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok());
    found.map(|text| text.split(';').next().unwrap_or_default().trim())
}

pub(crate) fn expect_json(headers: &HeaderMap) -> Result<(), Problem> {
    match essence(headers) {
        Some(essence) if essence.eq_ignore_ascii_case("application/json") => Ok(()),
        _ => Err(Problem::new(
            StatusCode::UNSUPPORTED_MEDIA_TYPE,
            "request.media_type",
            "Send the body as `Content-Type: application/json`.",
        )),
    }
}

pub(crate) fn refuse_encoding(headers: &HeaderMap) -> Result<(), Problem> {
    match headers.get(header::CONTENT_ENCODING).map(http::HeaderValue::as_bytes) {
        None | Some(b"identity") => Ok(()),
        Some(_) => Err(Problem::new(
            StatusCode::UNSUPPORTED_MEDIA_TYPE,
            "request.content_encoding",
            "Send this body uncompressed; only bulk streams support gzip and zstd.",
        )),
    }
}

/// The bytes of a body, within the limits of size and time.
pub fn read(request: Request) -> impl Future<Output = Result<Bytes, Problem>> {
    read_up_to(request, BODY_BYTES_MAX)
}

/// The same for a body of at most `bytes_max`.
pub(crate) async fn read_up_to(request: Request, bytes_max: usize) -> Result<Bytes, Problem> {
    let limit = pace_of(request.extensions()).body;
    let announced = request.headers().get(header::CONTENT_LENGTH);
    let announced = announced.and_then(|value| value.to_str().ok()?.parse::<u64>().ok());
    // No need to read the body.
    if announced.is_some_and(|bytes| bytes > bytes_max as u64) {
        return Err(too_large(bytes_max));
    }
    let body = request.into_body();
    let mut whole = pin!(whole(Limited::new(body, bytes_max)));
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
        Err(error) if error.is::<LengthLimitError>() => Err(too_large(bytes_max)),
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
pub fn too_late(what: &'static str) -> Problem {
    Problem::new(
        StatusCode::REQUEST_TIMEOUT,
        "request.body_timeout",
        message!(
            "{@what}; nothing was changed. Send the request again.",
            what = Message::from(what)
        ),
    )
}

fn too_large(bytes_max: usize) -> Problem {
    Problem::new(
        StatusCode::PAYLOAD_TOO_LARGE,
        "request.too_large",
        message!("The body is larger than {most} bytes.", most = bytes_max),
    )
}
