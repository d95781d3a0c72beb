//! The API keys of an organisation: create, list, revoke.

use axum::extract::State;
use holdfast_api_types::api_key::{ApiKeyBody, ApiKeyView};
use holdfast_api_types::page::{Page, Paging};
use holdfast_api_types::problem::Problem;
use holdfast_engine::codec::Appended;
use holdfast_engine::ids::ApiKeyId;
use holdfast_http::auth::Partner;
use holdfast_http::body::Json;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use http::StatusCode;

/// Create an API key
///
/// For owners. Store `key` now: it is not shown again. Send it as `Authorization: Bearer hfk_…`.
#[utoipa::path(post, path = "/v1/partner/api-keys", request_body = ApiKeyBody,
    params(("Idempotency-Key" = String, Header)), responses((status = 201, body = ApiKeyView)))]
pub async fn create(
    State(state): State<AppState>,
    partner: Partner,
    key: IdempotencyKey,
    Json(body): Json<ApiKeyBody>,
) -> Result<Reply, Problem> {
    let (draft, assignment) = body.check()?;
    let key = key.bind(state.sealer(), &partner.principal, &Appended(&draft, assignment.as_ref()));
    let done =
        state.accounts.add_api_key(&partner.principal, &draft, assignment.as_ref(), key).await?;
    Ok(Reply::new(StatusCode::CREATED, &done.made).done(&done))
}

/// List API keys
///
/// For owners. Oldest first, expired ones included.
#[utoipa::path(get, path = "/v1/partner/api-keys", params(Paging),
    responses((status = 200, body = Page<ApiKeyView>)))]
pub async fn list(
    State(state): State<AppState>,
    partner: Partner,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    Ok(Reply::ok(&state.list_api_keys(Some(partner.org), &paging)?))
}

/// Revoke an API key
///
/// For owners. Within a second, no node accepts it, not even in a bulk stream that is open.
#[utoipa::path(delete, path = "/v1/partner/api-keys/{id}", responses((status = 204)))]
pub async fn revoke(
    State(state): State<AppState>,
    partner: Partner,
    Id(id): Id<ApiKeyId>,
) -> Result<Reply, Problem> {
    Ok(Reply::no_content(&state.accounts.revoke_api_key(&partner.principal, id).await?))
}
