//! A guest's claim to have paid a PromptPay code, its slip, and its rejection.

use axum::extract::State;
use holdfast_api_types::booking::BookingView;
use holdfast_api_types::page::{Page, Paging};
use holdfast_api_types::payment::OpenPayment;
use holdfast_api_types::payment::claim::{ClaimBody, SlipView};
use holdfast_api_types::problem::Problem;
use holdfast_engine::ids::BookingId;
use holdfast_http::auth::{Admin, AnyPrincipal, Manager};
use holdfast_http::body::MaybeJson;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::limits::BATCH_BODY_BYTES_MAX;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;

use super::reply;
use crate::handlers::Empty;

/// Say that a PromptPay code is paid
///
/// The hotel is told, and the rooms wait up to 24 hours for its answer. They do not wait longer if the
/// window has ended, or if a hotel has rejected a claim of this guest. A second claim only replaces the slip.
#[utoipa::path(post, path = "/v1/bookings/{id}/payment/claim", request_body = Option<ClaimBody>,
    params(("Idempotency-Key" = String, Header)), responses((status = 200, body = BookingView)))]
pub async fn claim(
    State(state): State<AppState>,
    AnyPrincipal(caller): AnyPrincipal,
    Id(id): Id<BookingId>,
    key: IdempotencyKey,
    MaybeJson(body): MaybeJson<ClaimBody, BATCH_BODY_BYTES_MAX>,
) -> Result<Reply, Problem> {
    let file = body.unwrap_or_default().check()?;
    let key = key.bind(state.sealer(), &caller, &file);
    let done = state.claim_with_slip(&caller, id, file, key).await?;
    reply(&state, &caller, id, &done).await
}

/// Reject a claim
///
/// Says that the money has not arrived. The rooms stop waiting, and the guest is told. The transfer can
/// still be confirmed if it arrives later.
#[utoipa::path(post, path = "/v1/bookings/{id}/payment/reject", request_body = Option<Empty>,
    params(("Idempotency-Key" = String, Header)), responses((status = 200, body = BookingView)))]
pub async fn reject(
    State(state): State<AppState>,
    Manager(caller): Manager,
    Id(id): Id<BookingId>,
    key: IdempotencyKey,
    _: MaybeJson<Empty>,
) -> Result<Reply, Problem> {
    let key = key.bind(state.sealer(), &caller, &());
    let done = state.on_behalf_of(&caller).reject_claim(id, key).await?;
    reply(&state, &caller, id, &done).await
}

/// Read the slip of a claim
///
/// It is kept until the claim is answered, for at most 30 days.
#[utoipa::path(get, path = "/v1/bookings/{id}/payment/slip",
    responses((status = 200, body = SlipView)))]
pub async fn slip(
    State(state): State<AppState>,
    AnyPrincipal(caller): AnyPrincipal,
    Id(id): Id<BookingId>,
) -> Result<Reply, Problem> {
    Ok(Reply::ok(&state.on_behalf_of(&caller).slip(id)?))
}

/// List the claims that wait for an answer
///
/// Of all hotels, hotel by hotel. One that is `expired` has lost its rooms, and its money may be owed.
#[utoipa::path(get, path = "/v1/admin/claims", params(Paging),
    responses((status = 200, body = Page<OpenPayment>)))]
pub async fn list(
    State(state): State<AppState>,
    _: Admin,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    let app = state.app.clone();
    let list = async move { Ok(Reply::ok(&app.open_claims(&paging)?)) };
    state.lanes.readers().run(list).await
}
