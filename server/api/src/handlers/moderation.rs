//! Operations for admins on what partners change in their hotels, and add to them.

use axum::extract::State;
use holdfast_api_types::moderation::{
    AdditionId, AdditionView, ListingChange, ReturnBody, Verdict,
};
use holdfast_api_types::page::{Page, Paging, cut};
use holdfast_api_types::problem::Problem;
use holdfast_engine::ids::ChangeId;
use holdfast_http::auth::{Admin, Principal};
use holdfast_http::body::{Json, MaybeJson};
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::catalogue::view::listing_change_view;

use super::Empty;

/// List changes that wait
///
/// New names, texts and places of approved hotels, each beside the current ones; oldest first.
#[utoipa::path(get, path = "/v1/admin/changes", params(Paging),
    responses((status = 200, body = Page<ListingChange>)))]
pub async fn list(
    State(state): State<AppState>,
    _: Admin,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    let (after, most) = paging.by_id()?;
    let waiting = state.app.changes_waiting(after).map(|it| (it.id.0.to_be_bytes(), it));
    Ok(Reply::ok(&cut(most, waiting).map(listing_change_view)))
}

/// Approve a change
///
/// Guests see it at once. If the partner has replaced it meanwhile, it is not found.
#[utoipa::path(post, path = "/v1/admin/changes/{id}/approve", request_body = Option<Empty>,
    params(("Idempotency-Key" = String, Header)), responses((status = 200, body = ListingChange)))]
pub async fn approve(
    State(state): State<AppState>,
    Admin(caller): Admin,
    Id(id): Id<ChangeId>,
    key: IdempotencyKey,
    _: MaybeJson<Empty>,
) -> Result<Reply, Problem> {
    decide(&state, &caller, id, Verdict::Approved, &key).await
}

/// Return a change
///
/// The hotel stays as it is. Its partner reads the reason in the hotel's `change`.
#[utoipa::path(post, path = "/v1/admin/changes/{id}/return", request_body = ReturnBody,
    params(("Idempotency-Key" = String, Header)), responses((status = 200, body = ListingChange)))]
pub async fn send_back(
    State(state): State<AppState>,
    Admin(caller): Admin,
    Id(id): Id<ChangeId>,
    key: IdempotencyKey,
    Json(body): Json<ReturnBody>,
) -> Result<Reply, Problem> {
    decide(&state, &caller, id, body.check()?, &key).await
}

async fn decide(
    state: &AppState,
    caller: &Principal,
    id: ChangeId,
    verdict: Verdict,
    key: &IdempotencyKey,
) -> Result<Reply, Problem> {
    let key = key.bind(state.sealer(), caller, &verdict);
    let done = state.on_behalf_of(caller).moderate(id, verdict, key).await?;
    Ok(Reply::ok(&listing_change_view(done.made.clone())).done(&done))
}

/// List new photos and room types
///
/// Those of approved hotels that no admin has reviewed, oldest first. Guests see them meanwhile,
/// unless the deployment holds them back.
#[utoipa::path(get, path = "/v1/admin/additions", params(Paging),
    responses((status = 200, body = Page<AdditionView>)))]
pub async fn additions(
    State(state): State<AppState>,
    Admin(caller): Admin,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    Ok(Reply::ok(&state.additions_waiting(&caller, &paging)?))
}

/// Approve a photo or a room type
///
/// It leaves the queue, and guests see it, even if it was taken down before.
#[utoipa::path(post, path = "/v1/admin/additions/{id}/approve", request_body = Option<Empty>,
    params(("Idempotency-Key" = String, Header)),
    responses((status = 200, body = AdditionView)))]
pub async fn approve_addition(
    State(state): State<AppState>,
    Admin(caller): Admin,
    Id(id): Id<AdditionId>,
    key: IdempotencyKey,
    _: MaybeJson<Empty>,
) -> Result<Reply, Problem> {
    let key = key.bind(state.sealer(), &caller, &());
    let done = state.review_addition(&caller, id, None, key).await?;
    Ok(Reply::ok(&done.made).done(&done))
}

/// Take a photo or a room type down
///
/// Works for any, whether or not it waits. Guests no longer see it; holds and bookings stay. Its
/// partner reads the reason in its `review` and in a mail, and a correction puts it into the queue.
#[utoipa::path(post, path = "/v1/admin/additions/{id}/take-down", request_body = ReturnBody,
    params(("Idempotency-Key" = String, Header)),
    responses((status = 200, body = AdditionView)))]
pub async fn take_down(
    State(state): State<AppState>,
    Admin(caller): Admin,
    Id(id): Id<AdditionId>,
    key: IdempotencyKey,
    Json(body): Json<ReturnBody>,
) -> Result<Reply, Problem> {
    let reason = body.reason()?;
    let key = key.bind(state.sealer(), &caller, &reason);
    let done = state.review_addition(&caller, id, Some(reason), key).await?;
    Ok(Reply::ok(&done.made).done(&done))
}
