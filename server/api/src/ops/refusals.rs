//! `GET /v1/ops/refusals`: the newest refusals of all nodes, for `holdfast admin inspect`.

use axum::Json;
use axum::extract::State;
use holdfast_api_types::check::Check;
use holdfast_api_types::inspect::{Inspection, Unanswered};
use holdfast_api_types::problem::Problem;
use holdfast_http::query::Query;
use holdfast_http::state::AppState;
use holdfast_telemetry::ids;
use holdfast_telemetry::limits::{INSPECT_ITEMS_DEFAULT, INSPECT_ITEMS_MAX};
use holdfast_telemetry::refusals::Filter;
use serde::Deserialize;

use crate::inspection;

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Asked {
    id: Option<String>,
    code: Option<String>,
    since_ms: Option<u64>,
    until_ms: Option<u64>,
    limit: Option<usize>,
}

pub(super) async fn inspect(
    State(state): State<AppState>,
    Query(asked): Query<Asked>,
) -> Result<Json<Inspection>, Problem> {
    let mut check = Check::new();
    let limit =
        check.range("?limit", asked.limit.unwrap_or(INSPECT_ITEMS_DEFAULT), 1..=INSPECT_ITEMS_MAX);
    let id = asked.id.as_deref().map(ids::searched);
    if id == Some(None) {
        check.fault("?id", "field.invalid", "must be a trace id, or an id such as `htl_…`");
    }
    check.finish()?;
    let filter = Filter {
        id: id.flatten(),
        code: asked.code,
        since_ms: asked.since_ms.unwrap_or(0),
        until_ms: asked.until_ms.unwrap_or(u64::MAX),
        // One more shows whether there are more.
        limit: limit + 1,
    };
    let (mut items, mut unanswered) = (Vec::new(), Vec::new());
    for (node, answer) in inspection::refusals(&state, filter).await {
        match answer {
            Ok(found) => items.extend(found),
            Err(why) => unanswered.push(Unanswered { node, reason: why.to_string() }),
        }
    }
    items.sort_by(|one, other| other.at.cmp(&one.at));
    let more = items.len() > limit;
    items.truncate(limit);
    Ok(Json(Inspection { items, more, unanswered }))
}
