//! Runs operator requests on the main runtime, not on the thread that answers probes.
//!
//! It limits how many run at once. **Invariant:** an operator request never delays a probe, however
//! long it takes.

use std::sync::Arc;

use axum::extract::{Request, State};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use holdfast_api_types::problem::Problem;
use holdfast_http::limits::OPS_CALLS_MAX;
use holdfast_http::middleware::in_our_words;
use holdfast_marketplace::origin;
use tokio::runtime::Handle;
use tokio::sync::Semaphore;
use tokio::task::JoinSet;

/// The main runtime and the slots for operator requests.
#[derive(Clone)]
pub(super) struct Calls {
    runtime: Handle,
    places: Arc<Semaphore>,
}

impl Calls {
    /// Uses the current runtime.
    pub fn here() -> Self {
        Self { runtime: Handle::current(), places: Arc::new(Semaphore::new(OPS_CALLS_MAX)) }
    }
}

/// Wraps every operator request.
pub(super) async fn run(State(calls): State<Calls>, request: Request, next: Next) -> Response {
    let Ok(_place) = calls.places.try_acquire() else {
        let detail = "Too many operator requests are running on this node; try again.";
        return Problem::unavailable("engine.busy", detail, 1).into_response();
    };
    // A set with one task, so that the request ends when its client disconnects.
    let mut call = JoinSet::new();
    call.spawn_on(origin::inherit(next.run(request)), &calls.runtime);
    match call.join_next().await {
        Some(Ok(response)) => in_our_words(response),
        Some(Err(_)) | None => {
            metrics::counter!("holdfast_http_panics_total").increment(1);
            Problem::internal().into_response()
        }
    }
}
