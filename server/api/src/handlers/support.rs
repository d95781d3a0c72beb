//! What an admin needs during a support call: any booking, and the lock of an account.

use axum::extract::State;
use holdfast_api_types::account::UserView;
use holdfast_api_types::booking::BookingView;
use holdfast_api_types::desk::SupportParams;
use holdfast_api_types::page::{Page, Paging};
use holdfast_api_types::problem::Problem;
use holdfast_engine::ids::UserId;
use holdfast_http::auth::Admin;
use holdfast_http::body::MaybeJson;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::waits;

use super::Empty;
use super::accounts::shown;

/// Find any booking
///
/// In all hotels, newest first, archived ones included. Read its history at
/// `/v1/bookings/{id}/history`; you can do with it all that its hotel can.
#[utoipa::path(get, path = "/v1/admin/bookings", params(SupportParams),
    responses((status = 200, body = Page<BookingView>)))]
pub async fn find_bookings(
    State(state): State<AppState>,
    _: Admin,
    Query(SupportParams { q, limit, cursor }): Query<SupportParams>,
) -> Result<Reply, Problem> {
    let paging = Paging { limit, cursor, lang: None };
    Ok(Reply::ok(&waits::outside(state.privacy.find_bookings(&q, &paging)).await?))
}

/// Lock a user
///
/// The user is signed out everywhere and cannot sign in. A guest's holds and waitlist entries end.
/// Their bookings and the API keys that they made stay. You cannot lock yourself.
#[utoipa::path(post, path = "/v1/admin/users/{id}/lock", request_body = Option<Empty>,
    params(("Idempotency-Key" = String, Header)),
    responses((status = 200, body = UserView)))]
pub async fn lock(
    State(state): State<AppState>,
    Admin(caller): Admin,
    Id(id): Id<UserId>,
    key: IdempotencyKey,
    _: MaybeJson<Empty>,
) -> Result<Reply, Problem> {
    let key = key.bind(state.sealer(), &caller, &());
    let done = state.accounts.set_locked(&caller, id, true, Some(key)).await?;
    Ok(shown(&done.made).done(&done))
}

/// Unlock a user
///
/// The user can sign in again, also after too many wrong passwords.
#[utoipa::path(post, path = "/v1/admin/users/{id}/unlock", request_body = Option<Empty>,
    params(("Idempotency-Key" = String, Header)),
    responses((status = 200, body = UserView)))]
pub async fn unlock(
    State(state): State<AppState>,
    Admin(caller): Admin,
    Id(id): Id<UserId>,
    key: IdempotencyKey,
    _: MaybeJson<Empty>,
) -> Result<Reply, Problem> {
    let key = key.bind(state.sealer(), &caller, &());
    let done = state.accounts.set_locked(&caller, id, false, Some(key)).await?;
    Ok(shown(&done.made).done(&done))
}
