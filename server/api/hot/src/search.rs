//! Search: the engine scans the area once, and one page of the result is formatted.

use axum::extract::{Request, State};
use holdfast_api_types::language::Language;
use holdfast_api_types::problem::Problem;
use holdfast_api_types::search::SearchParams;
use holdfast_api_types::search::results::{SearchPage, Wording};
use holdfast_http::auth::MaybePrincipal;
use holdfast_http::caching::Keep;
use holdfast_http::query::Query;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::search::view::search_page;
use http::StatusCode;

/// Search hotels
///
/// Every live hotel in the area with rooms for the stay, and its cheapest offer. Prices and
/// availability are those at the time of the search and may have changed when you create a hold.
///
/// Prices in different currencies are compared by the reference rate that each offer names.
#[utoipa::path(get, path = "/v1/search", params(SearchParams),
    responses((status = 200, body = SearchPage<'static>)))]
pub async fn search(
    State(state): State<AppState>,
    MaybePrincipal(principal): MaybePrincipal,
    Query(params): Query<SearchParams>,
    request: Request,
) -> Result<Reply, Problem> {
    let search = state.app.search_request(&params)?;
    let found = if state.app.is_large(Some(search.place)) {
        let app = state.app.clone();
        let search = search.clone();
        Box::pin(state.lanes.run_long(move || Ok(app.search(principal.as_deref(), &search)?)))
            .await?
    } else {
        state.app.search(principal.as_deref(), &search)?
    };
    let language = Language::choose(params.lang, request.headers());
    let page = search_page(&params, &search, &found, Wording { language, cards: &state.cards });
    Ok(Reply::written(StatusCode::OK, &page).language(language).by_caller().kept(Keep::Reader))
}
