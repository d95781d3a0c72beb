//! Offers: every room type and rate plan of a hotel for one stay, with its price or the reasons
//! against it.

use axum::extract::State;
use holdfast_api_types::language::Language;
use holdfast_api_types::offer::{OffersParams, OffersView};
use holdfast_api_types::problem::Problem;
use holdfast_engine::ids::HotelId;
use holdfast_http::auth::MaybePrincipal;
use holdfast_http::caching::Keep;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use http::HeaderMap;

/// Read a hotel's offers
///
/// Every room type with every rate plan, oldest first: with its price if available, otherwise with
/// the reasons.
#[utoipa::path(get, path = "/v1/hotels/{id}/offers", params(OffersParams),
    responses((status = 200, body = OffersView)))]
pub async fn read(
    State(state): State<AppState>,
    MaybePrincipal(principal): MaybePrincipal,
    Id(id): Id<HotelId>,
    headers: HeaderMap,
    Query(params): Query<OffersParams>,
) -> Result<Reply, Problem> {
    let language = Language::choose(params.lang, &headers);
    let view = state.list_offers(principal.as_deref(), id, &params, language)?;
    Ok(Reply::ok(&view).language(language).by_caller().kept(Keep::Reader))
}
