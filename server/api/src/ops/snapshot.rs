//! `POST /v1/ops/snapshot`: writes a snapshot of the node's state now. `POST /v1/ops/scrub` checks the
//! snapshots and their files.
//!
//! Writes continue meanwhile. **Invariant:** one snapshot at a time; a request waits for its turn.

use axum::Json;
use axum::extract::State;
use holdfast_api_types::problem::Problem;
use holdfast_api_types::snapshot::Taken;
use holdfast_backup::scrub::{self, Scrubbed};
use holdfast_http::state::AppState;

pub(super) async fn take(State(state): State<AppState>) -> Result<Json<Taken>, Problem> {
    let taken = state.node().snapshots().take().await.map_err(|error| {
        tracing::error!(
            %error,
            "the requested snapshot failed. Guests are not affected. Check the disk's free space, \
             then repeat `holdfast admin snapshot`"
        );
        Problem::internal()
    })?;
    let seconds = taken.took.as_secs_f64();
    Ok(Json(Taken { index: taken.index, bytes: taken.bytes, seconds }))
}

pub(super) async fn scrub(State(state): State<AppState>) -> Result<Json<Scrubbed>, Problem> {
    scrub::scrub(state.node(), 0).await.map(Json).map_err(|_| Problem::internal())
}
