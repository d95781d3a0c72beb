//! Bookings: list your own, and read, change or cancel one.

pub mod desk;
pub mod rooms;

use std::sync::Arc;

use axum::extract::State;
use holdfast_api_types::booking::BookingView;
use holdfast_api_types::cause::CancelParams;
use holdfast_api_types::change::{ChangeBody, ChangeParams};
use holdfast_api_types::page::{self, Page, Paging};
use holdfast_api_types::problem::Problem;
use holdfast_engine::booking::Booking;
use holdfast_engine::ids::BookingId;
use holdfast_http::auth::AnyPrincipal;
use holdfast_http::body::Json;
use holdfast_http::etag::{IfMatch, MaybeIfMatch};
use holdfast_http::idempotency::MaybeIdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::bookings::change::Change;
use holdfast_marketplace::bookings::view::{current_booking, show_booking};
use holdfast_marketplace::{Done, Error};

/// List your bookings
///
/// Newest first, in every status. Bookings are archived some time after check-out (30 days by
/// default); then they are no longer listed, but can still be read by id. A page may have fewer
/// items than requested although there is a next page.
#[utoipa::path(get, path = "/v1/bookings", params(Paging),
    responses((status = 200, body = Page<BookingView>)))]
pub async fn list(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    let limit = page::limit(paging.limit)?;
    let position = paging.cursor.as_deref().map(page::decode_cursor::<8>).transpose()?;
    // A position too large for this machine comes after every booking.
    let before = position.map(|key| usize::try_from(u64::from_be_bytes(key)).unwrap_or(usize::MAX));
    let (items, next) = state.on_behalf_of(&principal).own_bookings(before, limit);
    let next_cursor = next.map(|position| page::encode_cursor(&(position as u64).to_be_bytes()));
    Ok(Reply::ok(&Page { items, next_cursor }))
}

/// Read a booking
///
/// Also works for archived bookings, which are returned as they were when they were archived, and for
/// those that wait or have waited for a PromptPay transfer.
#[utoipa::path(get, path = "/v1/bookings/{id}", responses((status = 200, body = BookingView)))]
pub async fn read(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    Id(id): Id<BookingId>,
) -> Result<Reply, Problem> {
    let (view, _) = current_booking(&state.app, &principal, id).await?;
    Ok(Reply::ok(&view).etag(view.version))
}

/// Change a booking
///
/// Everything changes together or not at all. The booking's own nights count as available. Kept
/// nights keep their price; new nights cost today's price. `balance` has the amounts to pay or
/// refund.
#[utoipa::path(patch, path = "/v1/bookings/{id}", request_body = ChangeBody,
    params(ChangeParams,
        ("If-Match" = String, Header),
        ("Idempotency-Key" = Option<String>, Header)),
    responses((status = 200, body = BookingView)))]
pub async fn change(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    Id(id): Id<BookingId>,
    IfMatch(version): IfMatch,
    Query(params): Query<ChangeParams>,
    key: MaybeIdempotencyKey,
    Json(body): Json<ChangeBody>,
) -> Result<Reply, Problem> {
    let by = state.on_behalf_of(&principal);
    let found = by.visible_booking(id).await?;
    let draft = body.check()?;
    run_change(&state, &Change { by, found: &found, version, draft: &draft }, params, key).await
}

async fn run_change(
    state: &AppState,
    change: &Change<'_>,
    params: ChangeParams,
    key: MaybeIdempotencyKey,
) -> Result<Reply, Problem> {
    let Change { by, found, draft, .. } = change;
    if params.dry_run {
        let view = show_booking(&state.app, &found.hotel, &change.preview()?);
        let view = BookingView { dry_run: true, ..view };
        return Ok(Reply::ok(&view).etag(found.booking.version));
    }
    let key = key.0.map(|key| key.bind(state.sealer(), by.principal, &draft.meaning()));
    changed(state, &Box::pin(change.submit(key)).await?)
}

/// Cancel a booking
///
/// Possible before check-in. The guest's own wish costs the policy's fee; if the hotel or the
/// marketplace cancels, the guest gets everything back. The reply contains fee and refund.
/// Repeating the request returns the first answer. For a booking that waits for a transfer, it ends the
/// wait, and the hold goes on.
#[utoipa::path(delete, path = "/v1/bookings/{id}",
    params(CancelParams, ("If-Match" = Option<String>, Header)),
    responses((status = 200, body = BookingView)))]
pub async fn cancel(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    Id(id): Id<BookingId>,
    MaybeIfMatch(version): MaybeIfMatch,
    Query(params): Query<CancelParams>,
) -> Result<Reply, Problem> {
    let draft = params.check()?;
    let by = state.on_behalf_of(&principal);
    ended(Box::pin(by.request_cancellation(id, version, &draft, params.dry_run)).await)
}

/// The reply to the cancellation of a booking or of a room.
fn ended(result: Result<(BookingView, Option<Done<()>>), Error>) -> Result<Reply, Problem> {
    let (view, done) = result.map_err(with_fee_in_query)?;
    let reply = Reply::ok(&view).etag(view.version);
    Ok(match done {
        Some(done) => reply.done(&done),
        None => reply,
    })
}

/// Here the fee is a parameter, and not a field of a body.
fn with_fee_in_query(error: Error) -> Problem {
    let problem = Problem::from(error);
    let of_fee = problem.errors.iter().find(|field| field.pointer == "/fee");
    let moved = of_fee.map(|field| Problem::field("?fee", &field.code, field.message.clone()));
    moved.unwrap_or(problem)
}

/// The reply to a command that has changed a booking.
fn changed(state: &AppState, done: &Done<Arc<Booking>>) -> Result<Reply, Problem> {
    let hotel = state.hotel_of(&done.made.terms)?;
    let view = show_booking(&state.app, &hotel, &done.made);
    Ok(Reply::ok(&view).etag(view.version).done(done))
}
