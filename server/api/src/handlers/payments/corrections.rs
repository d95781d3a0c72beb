//! What staff enter to put a booking's books right: goodwill, write-offs and reversals.

use axum::extract::rejection::PathRejection;
use axum::extract::{Path, State};
use holdfast_api_types::booking::BookingView;
use holdfast_api_types::payment::{CorrectionBody, ReversalBody};
use holdfast_api_types::problem::Problem;
use holdfast_engine::ids::BookingId;
use holdfast_http::auth::Manager;
use holdfast_http::body::{Json, MaybeJson};
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::Id;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::payments::corrections::Correction;

use super::reply;

/// Refund money as goodwill
///
/// Lowers the price or the fee by at most what the guest has paid and would not get back anyway. A
/// card gets the money from its provider; what came by hand is listed as `to_refund`.
#[utoipa::path(post, path = "/v1/bookings/{id}/refunds", request_body = CorrectionBody,
    params(("Idempotency-Key" = String, Header)), responses((status = 200, body = BookingView)))]
pub async fn refund(
    State(state): State<AppState>,
    Manager(caller): Manager,
    Id(id): Id<BookingId>,
    key: IdempotencyKey,
    Json(body): Json<CorrectionBody>,
) -> Result<Reply, Problem> {
    let (amount, reason) = body.check()?;
    let key = key.bind(state.sealer(), &caller, &(&amount, &reason));
    let by = state.on_behalf_of(&caller);
    let done = by.correct(id, Correction::Goodwill(&amount), reason.as_deref(), key).await?;
    reply(&state, &caller, id, &done).await
}

/// Write off what a guest owes
///
/// Gives up at most `payment.owed_by_guest`. It leaves the hotel's list, and no card is charged for it.
#[utoipa::path(post, path = "/v1/bookings/{id}/payment/write-off", request_body = CorrectionBody,
    params(("Idempotency-Key" = String, Header)), responses((status = 200, body = BookingView)))]
pub async fn write_off(
    State(state): State<AppState>,
    Manager(caller): Manager,
    Id(id): Id<BookingId>,
    key: IdempotencyKey,
    Json(body): Json<CorrectionBody>,
) -> Result<Reply, Problem> {
    let (amount, reason) = body.check()?;
    let key = key.bind(state.sealer(), &caller, &(&amount, &reason));
    let by = state.on_behalf_of(&caller);
    let done = by.correct(id, Correction::WriteOff(&amount), reason.as_deref(), key).await?;
    reply(&state, &caller, id, &done).await
}

/// Reverse a step of a payment
///
/// Takes back what staff have entered by mistake, by a second step. What is then owed is charged or
/// listed as if the first had never been entered.
#[utoipa::path(post, path = "/v1/bookings/{id}/payment/steps/{n}/reverse",
    request_body = Option<ReversalBody>,
    params(("n" = u8, Path, description = "The step's `number`.", example = 1, maximum = 127),
        ("Idempotency-Key" = String, Header)),
    responses((status = 200, body = BookingView)))]
pub async fn reverse(
    State(state): State<AppState>,
    Manager(caller): Manager,
    path: Result<Path<(String, usize)>, PathRejection>,
    key: IdempotencyKey,
    MaybeJson(body): MaybeJson<ReversalBody>,
) -> Result<Reply, Problem> {
    let named = path.ok().and_then(|Path((id, number))| Some((id.parse().ok()?, number)));
    let (id, number) = named.ok_or_else(|| Problem::not_found("booking").of_request())?;
    let reason = body.unwrap_or_default().check()?;
    let key = key.bind(state.sealer(), &caller, &reason);
    let by = state.on_behalf_of(&caller);
    let done = by.correct(id, Correction::Reversal(number), reason.as_deref(), key).await?;
    reply(&state, &caller, id, &done).await
}
