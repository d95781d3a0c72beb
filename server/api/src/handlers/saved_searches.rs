//! A user's saved searches: save, list, delete.

use axum::extract::State;
use holdfast_api_types::page::{Page, Paging, of_ids};
use holdfast_api_types::problem::Problem;
use holdfast_api_types::saved_search::{SavedSearchBody, SavedSearchView};
use holdfast_engine::ids::SavedSearchId;
use holdfast_http::auth::AnyPrincipal;
use holdfast_http::body::Json;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::saved_searches::{delete_saved_search, save_search, saved_searches_of};
use http::StatusCode;

/// Save a search
///
/// You can keep 20. With `notify`, you get a mail when the lowest price that it finds has fallen by
/// 1 % or more: at most one mail a day, and only once your address is verified.
#[utoipa::path(post, path = "/v1/me/saved-searches", request_body = SavedSearchBody,
    params(("Idempotency-Key" = String, Header)),
    responses((status = 201, body = SavedSearchView)))]
pub async fn create(
    State(state): State<AppState>,
    AnyPrincipal(caller): AnyPrincipal,
    key: IdempotencyKey,
    Json(body): Json<SavedSearchBody>,
) -> Result<Reply, Problem> {
    let (draft, request) = body.check()?;
    // The users of an organisation share their keys, but not their searches.
    let key = key.bind(state.sealer(), &caller, &(caller.user, &draft));
    let done = save_search(&state.app, &caller, &draft, &request, key).await?;
    Ok(Reply::new(StatusCode::CREATED, &done.made).done(&done))
}

/// List your saved searches
///
/// Oldest first, also those whose dates are past.
#[utoipa::path(get, path = "/v1/me/saved-searches", params(Paging),
    responses((status = 200, body = Page<SavedSearchView>)))]
pub async fn list(
    State(state): State<AppState>,
    AnyPrincipal(caller): AnyPrincipal,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    let saved = saved_searches_of(&state.app, caller.user)?;
    let views =
        saved.iter().map(|it| Ok((it.id.0, SavedSearchView::of(it.id, it.created_ms, &it.draft)?)));
    let views = views.collect::<Result<Vec<_>, Problem>>()?;
    Ok(Reply::ok(&of_ids(&paging, views.into_iter())?))
}

/// Delete a saved search
///
/// No further mail about it is sent.
#[utoipa::path(delete, path = "/v1/me/saved-searches/{id}", responses((status = 204)))]
pub async fn delete(
    State(state): State<AppState>,
    AnyPrincipal(caller): AnyPrincipal,
    Id(id): Id<SavedSearchId>,
) -> Result<Reply, Problem> {
    Ok(Reply::no_content(&delete_saved_search(&state.app, &caller, id).await?))
}
