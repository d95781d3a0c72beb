//! A place in S3, against a stand-in for its HTTP client and under a clock that only sleeps move.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use futures_util::{StreamExt, TryStreamExt, stream};
use http::{Method, Response};
use http_body::Frame;
use http_body_util::StreamBody;
use object_store::ClientOptions;
use object_store::aws::AmazonS3Builder;
use object_store::client::{
    HttpClient, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpResponse,
    HttpResponseBody, HttpService,
};
use tokio::time::{sleep, timeout};

use super::*;
use crate::limits::{
    PRESIGNED_TEMPORARY_MS_MAX, STORE_CONFLICTS_MAX, STORE_RESUMPTIONS_MAX, STORE_SILENCE_MAX,
    STORE_UPLOAD_BYTES_PER_S_MIN,
};

const OBJECT: &[u8] = b"many more pieces than the library would ask for by itself";
const SLOW: Duration = Duration::from_secs(STORE_SILENCE_MAX.as_secs() - 1);
const FOR_EVER: Duration = Duration::from_secs(24 * 60 * 60);

/// Given a request and its number from 0: how long the answer takes, and the answer.
type Script = fn(&HttpRequest, usize) -> (Duration, HttpResponse);

#[derive(Debug, Clone)]
struct StandIn {
    script: Script,
    requests: Arc<AtomicUsize>,
}

impl HttpConnector for StandIn {
    fn connect(&self, options: &ClientOptions) -> Result<HttpClient, StoreError> {
        assert_eq!(options.get_config_value(&object_store::ClientConfigKey::Timeout), None);
        Ok(HttpClient::new(self.clone()))
    }
}

#[async_trait]
impl HttpService for StandIn {
    async fn call(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        // Relaxed: a test has one thread.
        let number = self.requests.fetch_add(1, Ordering::Relaxed);
        let (delay, response) = (self.script)(&request, number);
        sleep(delay).await;
        Ok(response)
    }
}

fn settings() -> AmazonS3Builder {
    let settings = AmazonS3Builder::new().with_endpoint("http://127.0.0.1:1");
    settings.with_access_key_id("test").with_secret_access_key("test")
}

/// The place, and what counts its requests.
fn open(settings: AmazonS3Builder, script: Script) -> (Store, impl Fn() -> usize) {
    let requests = Arc::new(AtomicUsize::new(0));
    let stand_in = StandIn { script, requests: requests.clone() };
    let place = Store::s3("s3://bucket", settings, stand_in).unwrap();
    (place, move || requests.load(Ordering::Relaxed))
}

fn head(status: u16, bytes: usize) -> http::response::Builder {
    Response::builder()
        .status(status)
        .header("etag", "\"one\"")
        .header("last-modified", "Sun, 10 Jan 2027 03:00:00 GMT")
        .header("content-length", bytes)
}

fn status(status: u16) -> (Duration, HttpResponse) {
    (Duration::ZERO, head(status, 0).body(Bytes::new().into()).unwrap())
}

/// Slowly sends `count` bytes from where the request says. Then it breaks, or else stalls.
fn some_bytes(request: &HttpRequest, count: usize, breaks: bool) -> (Duration, HttpResponse) {
    let range = request.headers().get("range").map(|range| range.to_str().unwrap());
    let from = range.map(|range| range["bytes=".len()..].split('-').next().unwrap());
    let from: usize = from.map_or(0, |from| from.parse().unwrap());
    let size = OBJECT.len();
    let pieces = stream::iter(from..size.min(from + count)).then(|at| async move {
        sleep(SLOW / 2).await;
        Ok::<_, HttpError>(Frame::data(Bytes::from_static(&OBJECT[at..=at])))
    });
    let end = stream::once(async move {
        sleep(if breaks { Duration::ZERO } else { FOR_EVER }).await;
        Err(HttpError::new(HttpErrorKind::Interrupted, io::Error::other("reset")))
    });
    let end = end.take(usize::from(from + count < size));
    let head = head(if range.is_some() { 206 } else { 200 }, size - from)
        .header("content-range", format!("bytes {from}-{}/{size}", size - 1));
    let body = HttpResponseBody::new(StreamBody::new(pieces.chain(end)));
    (Duration::ZERO, head.body(body).unwrap())
}

#[tokio::test(start_paused = true)]
async fn a_download_lasts_and_resumes_as_long_as_it_makes_progress() {
    let (place, requests) = open(settings(), |request, _| some_bytes(request, OBJECT.len(), false));
    assert_eq!(place.get("a").await.unwrap(), OBJECT);
    assert_eq!(requests(), 1);

    let (place, _) = open(settings(), |request, _| some_bytes(request, 2, true));
    assert_eq!(place.get("a").await.unwrap(), OBJECT);

    let (place, _) = open(settings(), |request, _| some_bytes(request, 2, false));
    let pieces: Vec<Bytes> = place.stream("a").await.unwrap().try_collect().await.unwrap();
    assert_eq!(pieces.concat(), OBJECT);
}

#[tokio::test(start_paused = true)]
async fn a_download_fails_if_it_stays_stalled_or_its_object_is_replaced() {
    let (place, requests) = open(settings(), |request, _| some_bytes(request, 0, false));
    let error = place.get("a").await.unwrap_err();
    assert!(error.to_string().contains("has stalled"), "{error}");
    assert_eq!(requests(), 1 + STORE_RESUMPTIONS_MAX as usize);

    let (place, _) = open(settings(), |request, _| {
        let asks_for_the_old = request.headers().contains_key("if-match");
        if asks_for_the_old { status(412) } else { some_bytes(request, 2, false) }
    });
    assert!(matches!(place.get("a").await, Err(StoreError::Precondition { .. })));
}

#[tokio::test(start_paused = true)]
async fn an_upload_gets_time_for_its_size_and_no_request_waits_for_ever() {
    let bytes = STORE_UPLOAD_BYTES_PER_S_MIN * STORE_SILENCE_MAX.as_secs() as usize;
    let (place, _) = open(settings(), |_, _| (SLOW * 2, status(200).1));
    assert_eq!(place.put_once("a", vec![0; bytes]).await.unwrap(), Written::Now);
    assert!(place.put_once("a", vec![0]).await.is_err());

    let (place, _) = open(settings(), |_, _| (FOR_EVER, status(200).1));
    assert!(place.put_once("a", vec![0; bytes]).await.is_err());
    let (place, _) = open(settings(), |request, _| some_bytes(request, 2, false));
    assert!(timeout(FOR_EVER / 2, place.list("a", None)).await.unwrap().is_err());
}

#[tokio::test(start_paused = true)]
async fn a_conflict_is_retried_and_only_an_object_that_exists_was_written_before() {
    let (place, requests) = open(settings(), |_, number| status([409, 404, 200][number]));
    assert_eq!(place.put_once("a", vec![0]).await.unwrap(), Written::Now);
    assert_eq!(requests(), 3);

    let (place, _) = open(settings(), |_, number| status([412, 200][number]));
    assert_eq!(place.put_once("a", vec![0]).await.unwrap(), Written::Before);

    let (place, requests) = open(settings(), |_, number| status([409, 404][number % 2]));
    assert!(place.put_once("a", vec![0]).await.is_err());
    assert_eq!(requests(), 2 * (1 + STORE_CONFLICTS_MAX as usize));
}

#[tokio::test(start_paused = true)]
async fn a_store_without_conditional_writes_is_asked_before_a_write() {
    let (place, _) = open(settings(), |request, number| {
        let is_conditional = request.headers().contains_key("if-none-match");
        let is_missing = request.method() == Method::HEAD && number < 3;
        status(match (is_conditional, is_missing) {
            (true, _) => 501,
            (false, true) => 404,
            (false, false) => 200,
        })
    });
    assert_eq!(place.put_once("a", vec![0]).await.unwrap(), Written::Now);
    assert_eq!(place.put_once("a", vec![0]).await.unwrap(), Written::Before);
}

#[tokio::test]
async fn a_url_is_promised_no_longer_than_its_credentials_surely_last() {
    let hour_ms = 3_600_000;
    for (settings, asked_ms, promised_ms) in [
        (settings(), hour_ms, hour_ms),
        (settings().with_token("temporary"), hour_ms, PRESIGNED_TEMPORARY_MS_MAX),
        (settings().with_token("temporary"), 1_000, 1_000),
    ] {
        let (place, _) = open(settings, |_, _| status(500));
        let presigned = place.presign("a", 7, asked_ms).await.unwrap();
        assert_eq!(presigned.valid_ms, promised_ms);
        assert!(presigned.url.contains("X-Amz-SignedHeaders=content-length%3Bhost"));
    }
}
