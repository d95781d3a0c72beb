//! `GET /v1/ops/refusals`: the newest refusals of all nodes, for `holdfast admin inspect`.

use axum::Json;
use axum::extract::State;
use holdfast_api_types::check::Check;
use holdfast_api_types::inspect::Inspection;
use holdfast_api_types::problem::Problem;
use holdfast_http::query::Query;
use holdfast_http::state::AppState;
use holdfast_telemetry::ids;
use holdfast_telemetry::limits::{INSPECT_ITEMS_DEFAULT, INSPECT_ITEMS_MAX};
use holdfast_telemetry::refusals::Filter;
use serde::Deserialize;

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RefusalParams {
    id: Option<String>,
    code: Option<String>,
    since_ms: Option<u64>,
    until_ms: Option<u64>,
    limit: Option<usize>,
}

pub(super) async fn inspect(
    State(state): State<AppState>,
    Query(params): Query<RefusalParams>,
) -> Result<Json<Inspection>, Problem> {
    let mut check = Check::new();
    let limit =
        check.range("?limit", params.limit.unwrap_or(INSPECT_ITEMS_DEFAULT), 1..=INSPECT_ITEMS_MAX);
    let id = params.id.as_deref().map(ids::searched);
    if id == Some(None) {
        check.fault("?id", "field.invalid", "must be a trace id, or an id such as `htl_…`");
    }
    check.finish()?;
    let filter = Filter {
        id: id.flatten(),
        code: params.code,
        since_ms: params.since_ms.unwrap_or(0),
        until_ms: params.until_ms.unwrap_or(u64::MAX),
        limit,
    };
    Ok(Json(state.inspector.find_refusals(filter).await))
}
