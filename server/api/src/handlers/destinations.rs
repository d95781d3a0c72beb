//! Suggestions while typing: provinces, towns, districts, areas and hotels by the beginning of
//! their names.

use axum::extract::State;
use holdfast_api_types::destination::{DestinationView, DestinationsParams};
use holdfast_api_types::language::Language;
use holdfast_api_types::page::Page;
use holdfast_api_types::problem::Problem;
use holdfast_http::caching::Keep;
use holdfast_http::query::Query;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use http::HeaderMap;

/// Suggest destinations
///
/// Places and live hotels whose Thai or English name starts with `q`, best match first.
#[utoipa::path(get, path = "/v1/destinations", params(DestinationsParams),
    responses((status = 200, body = Page<DestinationView>)))]
pub async fn suggest(
    State(state): State<AppState>,
    headers: HeaderMap,
    Query(params): Query<DestinationsParams>,
) -> Result<Reply, Problem> {
    let language = Language::choose(params.lang, &headers);
    let page = state.suggest_destinations(&params, language)?;
    Ok(Reply::ok(&page).language(language).etag_of_content().kept(Keep::Minute))
}
