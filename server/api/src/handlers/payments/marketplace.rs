//! The marketplace's account at Stripe: where it differs from the ledgers, and whose money it holds.

use axum::extract::State;
use holdfast_api_types::booking::BookingView;
use holdfast_api_types::page::Paging;
use holdfast_api_types::payment::marketplace::{DifferencesView, HoldingsView};
use holdfast_api_types::problem::Problem;
use holdfast_engine::ids::BookingId;
use holdfast_http::auth::Admin;
use holdfast_http::body::MaybeJson;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::waits;

use super::reply;
use crate::handlers::Empty;

/// List the differences from Stripe
///
/// What the daily comparison has found and is still so, and the captures, charges
/// and refunds that have had no result for an hour.
#[utoipa::path(get, path = "/v1/admin/payments/differences", params(Paging),
    responses((status = 200, body = DifferencesView)))]
pub async fn differences(
    State(state): State<AppState>,
    _: Admin,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    let app = state.app.clone();
    let list = async move { Ok(Reply::ok(&app.payment_differences(&paging)?)) };
    state.lanes.readers().run(list).await
}

/// Report what Stripe holds for each hotel
///
/// By the ledgers, archived ones included. Paying it out is your job, so no payout is subtracted.
#[utoipa::path(get, path = "/v1/admin/payments/holdings",
    responses((status = 200, body = HoldingsView)))]
pub async fn holdings(State(state): State<AppState>, _: Admin) -> Result<Reply, Problem> {
    let app = state.app.clone();
    let report = async move {
        let holdings = tokio::task::spawn_blocking(move || app.holdings()).await;
        Ok(Reply::ok(&holdings.map_err(|_| Problem::internal())??))
    };
    waits::outside(state.lanes.bulk().run(report)).await
}

/// End a step that the provider cannot see
///
/// For a payment of another account or mode, or of a provider that is no longer configured. Its open
/// capture, charge or refund fails, and the hotel settles that money by hand.
#[utoipa::path(post, path = "/v1/admin/bookings/{id}/payment/end", request_body = Option<Empty>,
    params(("Idempotency-Key" = String, Header)), responses((status = 200, body = BookingView)))]
pub async fn end_step(
    State(state): State<AppState>,
    Admin(caller): Admin,
    Id(id): Id<BookingId>,
    key: IdempotencyKey,
    _: MaybeJson<Empty>,
) -> Result<Reply, Problem> {
    let key = key.bind(state.sealer(), &caller, &());
    let done = state.on_behalf_of(&caller).end_step(id, key).await?;
    reply(&state, &caller, id, &done).await
}
