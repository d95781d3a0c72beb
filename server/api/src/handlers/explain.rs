//! Explains why a stay cannot be booked, and finds the nearest stays that can.

use axum::extract::State;
use holdfast_api_types::explain::{ExplainParams, ExplainView};
use holdfast_api_types::language::Language;
use holdfast_api_types::problem::Problem;
use holdfast_engine::ids::HotelId;
use holdfast_http::auth::MaybePrincipal;
use holdfast_http::caching::Keep;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use http::HeaderMap;

/// Explain a stay
///
/// Every reason why the stay cannot be booked, for each room type and rate plan, and the nearest
/// stays that can.
#[utoipa::path(get, path = "/v1/hotels/{id}/explain", params(ExplainParams),
    responses((status = 200, body = ExplainView)))]
pub async fn read(
    State(state): State<AppState>,
    MaybePrincipal(principal): MaybePrincipal,
    Id(id): Id<HotelId>,
    headers: HeaderMap,
    Query(params): Query<ExplainParams>,
) -> Result<Reply, Problem> {
    let language = Language::choose(params.lang, &headers);
    let view = state.explain_stay(principal.as_deref(), id, &params, language)?;
    Ok(Reply::ok(&view).language(language).by_caller().kept(Keep::Reader))
}
