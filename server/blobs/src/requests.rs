//! The time that one HTTP request to S3 may take.
//!
//! The library has one timeout for all requests, which a large transfer exceeds. Its read timeout
//! is no substitute, because it also runs while a request's body is being sent. **Invariant:** every
//! request ends in bounded time, except for the body of a [`Download`], whose reader watches it.

use std::error::Error;
use std::time::Duration;
use std::{io, iter};

use async_trait::async_trait;
use http::{Method, StatusCode, header};
use object_store::ClientOptions;
use object_store::client::{
    HttpClient, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpResponse, HttpService,
};
use tokio::time::timeout;

use crate::StoreError;
use crate::limits::{STORE_JOIN_WAIT_MAX, STORE_SILENCE_MAX, STORE_UPLOAD_BYTES_PER_S_MIN};

/// Marks a request whose answer is read piece by piece.
#[derive(Debug, Clone, Copy)]
pub struct Download;

/// A connector, or a client, whose requests have our time limits instead of the library's.
#[derive(Debug)]
pub struct Bounded<T>(pub T);

/// The library would retry this answer like any 5xx, and then hide its status.
#[derive(Debug, thiserror::Error)]
#[error("the store answered 501 to a conditional write")]
struct NoConditionalWrites;

impl<C: HttpConnector> HttpConnector for Bounded<C> {
    fn connect(&self, options: &ClientOptions) -> Result<HttpClient, StoreError> {
        let client = self.0.connect(&options.clone().with_timeout_disabled())?;
        Ok(HttpClient::new(Bounded(client)))
    }
}

#[async_trait]
impl HttpService for Bounded<HttpClient> {
    async fn call(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        let limit = time_for(&request);
        let late = io::Error::from(io::ErrorKind::TimedOut);
        let answered = timeout(limit, exchange(&self.0, request)).await;
        answered.map_err(|_| HttpError::new(HttpErrorKind::Timeout, late))?
    }
}

async fn exchange(client: &HttpClient, request: HttpRequest) -> Result<HttpResponse, HttpError> {
    let is_download = request.extensions().get::<Download>().is_some();
    let is_conditional = request.headers().contains_key(header::IF_NONE_MATCH);
    let response = client.execute(request).await?;
    if is_conditional && response.status() == StatusCode::NOT_IMPLEMENTED {
        return Err(HttpError::new(HttpErrorKind::Unknown, NoConditionalWrites));
    }
    if is_download && response.status().is_success() {
        return Ok(response);
    }
    let (head, body) = response.into_parts();
    Ok(HttpResponse::from_parts(head, body.bytes().await?.into()))
}

/// The library does not show how far an upload has come. One that stalls ends long before this
/// time, because reqwest has Linux close a connection that takes no byte for 30 seconds.
fn time_for(request: &HttpRequest) -> Duration {
    let names_upload = request.uri().query().is_some_and(|query| query.contains("uploadId="));
    if names_upload && request.method() == Method::POST {
        return STORE_JOIN_WAIT_MAX;
    }
    let seconds = request.body().content_length() / STORE_UPLOAD_BYTES_PER_S_MIN;
    STORE_SILENCE_MAX + Duration::from_secs(seconds as u64)
}

/// Whether a write failed because the store cannot make it depend on the name being free.
pub fn lacks_conditional_writes(error: &StoreError) -> bool {
    let first: &(dyn Error + 'static) = error;
    matches!(error, StoreError::NotSupported { .. } | StoreError::NotImplemented { .. })
        || iter::successors(Some(first), |&cause| cause.source())
            .any(<dyn Error>::is::<NoConditionalWrites>)
}
