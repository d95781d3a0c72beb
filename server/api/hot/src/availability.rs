//! Availability: the cheapest offers of many hotels in one request.

use axum::extract::State;
use holdfast_api_types::language::{Language, Spoken};
use holdfast_api_types::problem::Problem;
use holdfast_api_types::search::availability::{AvailabilityBody, AvailabilityList};
use holdfast_http::body::Json;
use holdfast_http::query::Query;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::search::view::availability_list;
use http::{HeaderMap, StatusCode};

/// Get the availability of hotels
///
/// The cheapest offer of each of up to 250 hotels, in the order asked, as a search shows it. Prices
/// and availability may have changed when you create a hold.
///
/// It changes nothing and needs no `Idempotency-Key`. For rate limits it counts as one search.
#[utoipa::path(post, path = "/v1/availability", params(Spoken), request_body = AvailabilityBody,
    responses((status = 200, body = AvailabilityList<'static>)))]
pub async fn read(
    State(state): State<AppState>,
    Query(Spoken { lang }): Query<Spoken>,
    headers: HeaderMap,
    Json(body): Json<AvailabilityBody>,
) -> Result<Reply, Problem> {
    let language = Language::choose(lang, &headers);
    let asked = body.check()?;
    let found = state.app.availability_of(&asked)?;
    let list = availability_list(&asked, &found, language);
    Ok(Reply::written(StatusCode::OK, &list).language(language))
}
