//! Search: the engine scans the area once, and one page of the result is formatted.

use axum::extract::{Request, State};
use holdfast_contract::found::{SearchPage, Wording};
use holdfast_contract::language::Language;
use holdfast_contract::problem::{Document, Problem};
use holdfast_contract::search::SearchParams;

use crate::auth::MaybePrincipal;
use crate::caching::Keep;
use crate::query::Query;
use crate::reply::Reply;
use crate::state::AppState;

/// Search hotels
///
/// Every live hotel in the area with rooms for the stay, and its cheapest offer. Prices and
/// availability are those at the time of the search and may have changed when you create a hold.
///
/// Prices in different currencies are compared by the reference rate that each offer names.
#[utoipa::path(get, path = "/v1/search", tag = "guests", params(SearchParams),
    security((), ("bearer" = [])),
    responses((status = 200, body = SearchPage<'static>), (status = "default", body = Document)))]
pub async fn search(
    State(state): State<AppState>,
    MaybePrincipal(principal): MaybePrincipal,
    Query(params): Query<SearchParams>,
    request: Request,
) -> Result<Reply, Problem> {
    let mut asked = params.check()?;
    asked.rates = params.rates(state.app())?;
    let found = state.app().search(principal.as_deref(), &asked)?;
    let language = Language::choose(params.lang, request.headers());
    let page = SearchPage::of(&params, &asked, &found, Wording { language, cards: state.cards() });
    Ok(Reply::ok(&page).language(language).by_caller().kept(Keep::Reader))
}
