//! The API keys of agents: create, list, revoke.

use axum::extract::State;
use holdfast_api_types::agent_key::{AgentKeyBody, AgentKeyView};
use holdfast_api_types::page::{Page, Paging};
use holdfast_api_types::problem::Problem;
use holdfast_engine::ids::ApiKeyId;
use holdfast_http::auth::Admin;
use holdfast_http::body::Json;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use http::StatusCode;

/// Create an agent's API key
///
/// A new name makes a new agent. Store `key` now: it is not shown again. The agent sends it as
/// `Authorization: Bearer hfk_…`.
#[utoipa::path(post, path = "/v1/admin/agent-keys", request_body = AgentKeyBody,
    params(("Idempotency-Key" = String, Header)), responses((status = 201, body = AgentKeyView)))]
pub async fn create(
    State(state): State<AppState>,
    Admin(admin): Admin,
    key: IdempotencyKey,
    Json(body): Json<AgentKeyBody>,
) -> Result<Reply, Problem> {
    let draft = body.check()?;
    let key = key.bind(state.sealer(), &admin, &draft);
    let done = state.accounts.add_agent_key(&admin, &draft, Some(key)).await?;
    Ok(Reply::new(StatusCode::CREATED, &done.made).done(&done))
}

/// List agents' API keys
///
/// Oldest first, expired ones included.
#[utoipa::path(get, path = "/v1/admin/agent-keys", params(Paging),
    responses((status = 200, body = Page<AgentKeyView>)))]
pub async fn list(
    State(state): State<AppState>,
    _: Admin,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    Ok(Reply::ok(&state.accounts.agent_keys(&paging)?))
}

/// Revoke an agent's API key
///
/// Within a second, no node accepts it. The agent's holds and bookings stay.
#[utoipa::path(delete, path = "/v1/admin/agent-keys/{id}", responses((status = 204)))]
pub async fn revoke(
    State(state): State<AppState>,
    Admin(admin): Admin,
    Id(id): Id<ApiKeyId>,
) -> Result<Reply, Problem> {
    Ok(Reply::no_content(&state.accounts.revoke_agent_key(&admin, id).await?))
}
