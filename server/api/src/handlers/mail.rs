//! Mails that could not be sent: list them, and try them again.

use axum::extract::State;
use holdfast_api_types::mail::{DeadLetterView, RetriedView};
use holdfast_api_types::page::{Page, Paging};
use holdfast_api_types::problem::Problem;
use holdfast_http::auth::Admin;
use holdfast_http::body::MaybeJson;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::Query;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;

use super::Empty;

/// List dead letters
///
/// Mails that the server has refused, or has put off for three days. Oldest first; they are kept for
/// 30 days.
#[utoipa::path(get, path = "/v1/admin/dead-letters", params(Paging),
    responses((status = 200, body = Page<DeadLetterView>)))]
pub async fn list(
    State(state): State<AppState>,
    _: Admin,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    let node = state.clone();
    state
        .lanes
        .readers()
        .run(async move { Ok(Reply::ok(&node.mailer.dead_letters(&paging)?)) })
        .await
}

/// Send dead letters again
///
/// Queues the oldest 1,000 again. Those about a booking go to the address that it has now.
#[utoipa::path(post, path = "/v1/admin/dead-letters/retry", request_body = Option<Empty>,
    params(("Idempotency-Key" = String, Header)), responses((status = 200, body = RetriedView)))]
pub async fn retry(
    State(state): State<AppState>,
    Admin(principal): Admin,
    key: IdempotencyKey,
    _: MaybeJson<Empty>,
) -> Result<Reply, Problem> {
    let key = key.bind(state.sealer(), &principal, &());
    let done = state.mailer.retry_dead_letters(&principal, key).await?;
    Ok(Reply::ok(&done.made).done(&done))
}
