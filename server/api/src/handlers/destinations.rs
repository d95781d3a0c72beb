//! Suggestions while typing: provinces, towns, districts, areas and hotels by the beginning of
//! their names.

use axum::extract::State;
use holdfast_api_types::destination::{DestinationView, DestinationsParams, Last};
use holdfast_api_types::language::Language;
use holdfast_api_types::message;
use holdfast_api_types::page::{self, Page};
use holdfast_api_types::problem::{Document, Problem};
use holdfast_http::caching::Keep;
use holdfast_http::limits::{DESTINATION_QUERY_CHARS_MAX, DESTINATIONS_DEFAULT};
use holdfast_http::query::Query;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::search::destinations::SuggestRequest;
use http::HeaderMap;

/// Suggest destinations
///
/// Places and live hotels whose Thai or English name starts with `q`, best match first.
#[utoipa::path(get, path = "/v1/destinations", tag = "guests", params(DestinationsParams),
    responses((status = 200, body = Page<DestinationView>), (status = "default", body = Document)))]
pub async fn suggest(
    State(state): State<AppState>,
    headers: HeaderMap,
    Query(params): Query<DestinationsParams>,
) -> Result<Reply, Problem> {
    if params.q.chars().count() > DESTINATION_QUERY_CHARS_MAX {
        let detail =
            message!("must have at most {most} characters", most = DESTINATION_QUERY_CHARS_MAX);
        return Err(Problem::field("?q", "text.too_long", detail));
    }
    let most = page::limit(params.limit.or(Some(DESTINATIONS_DEFAULT)))?;
    let last = params.last()?;
    let after = last.as_ref().map(Last::rank);
    let found = state.app.suggest(SuggestRequest { text: &params.q, after, most });
    let language = Language::choose(params.lang, &headers);
    let views = found
        .iter()
        .map(|(rank, suggested)| (params.key_of(*rank), DestinationView::of(suggested, language)));
    let reply = Reply::ok(&page::cut(most, views)).language(language);
    Ok(reply.etag_of_content().kept(Keep::Minute))
}
