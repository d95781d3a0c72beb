//! The labels of states, for clients that show them to people.

use holdfast_api_types::language::states::StatesView;
use holdfast_api_types::language::{Language, Spoken};
use holdfast_http::caching::Keep;
use holdfast_http::query::Query;
use holdfast_http::reply::Reply;
use http::HeaderMap;

/// List the labels of states
///
/// The values of `status` and `state` are the same in every language. This lists a label for each
/// of them, in Thai or English.
#[utoipa::path(get, path = "/v1/states", params(Spoken),
    responses((status = 200, body = StatesView)))]
pub async fn list(headers: HeaderMap, Query(Spoken { lang }): Query<Spoken>) -> Reply {
    let language = Language::choose(lang, &headers);
    Reply::ok(&StatesView::of(language)).language(language).etag_of_content().kept(Keep::Minute)
}
