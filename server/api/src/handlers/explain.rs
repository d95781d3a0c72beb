//! Explains why a stay cannot be booked, and finds the nearest stays that can.

use axum::extract::State;
use holdfast_api_types::explain::{ExplainParams, ExplainView};
use holdfast_api_types::language::Language;
use holdfast_api_types::problem::{Document, Problem};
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
#[utoipa::path(get, path = "/v1/hotels/{id}/explain", tag = "guests",
    params(("id" = String, Path), ExplainParams), security((), ("bearer" = [])),
    responses((status = 200, body = ExplainView), (status = "default", body = Document)))]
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
