//! `/v1/ops/mirror`: the mirror's status, a resynchronisation, and a comparison with the engine.
//!
//! Any node answers, whichever one writes the mirror.

use std::sync::Arc;

use axum::extract::State;
use axum::{Extension, Json};
use holdfast_api_types::language::Message;
use holdfast_api_types::problem::Problem;
use holdfast_http::state::AppState;
use holdfast_mirror::{Error, Mirror, Status, Verified};

use super::OpsState;

pub(super) async fn status(
    Extension(ops): Extension<Arc<OpsState>>,
) -> Result<Json<Status>, Problem> {
    answer(configured(&ops)?.status().await)
}

pub(super) async fn resync(
    Extension(ops): Extension<Arc<OpsState>>,
) -> Result<Json<Status>, Problem> {
    answer(configured(&ops)?.resync().await)
}

pub(super) async fn verify(
    State(state): State<AppState>,
    Extension(ops): Extension<Arc<OpsState>>,
) -> Result<Json<Verified>, Problem> {
    let mirror = configured(&ops)?;
    state.lanes.bulk().run(async move { answer(mirror.verify().await) }).await
}

fn configured(ops: &OpsState) -> Result<Arc<Mirror>, Problem> {
    let detail = "This node has no mirror; set mirror.url and restart it.";
    ops.mirror.clone().ok_or_else(|| Problem::conflict("mirror.not_configured", detail))
}

fn answer<T>(result: Result<T, Error>) -> Result<Json<T>, Problem> {
    result.map(Json).map_err(|error| {
        Problem::conflict("mirror.failed", Message::untranslated(error.to_string()))
    })
}
