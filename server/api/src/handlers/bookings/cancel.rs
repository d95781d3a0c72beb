//! Cancels a booking, or returns what that would cost.

use axum::extract::State;
use holdfast_api_types::booking::{BookingView, SettlementView};
use holdfast_api_types::cause::CancelParams;
use holdfast_api_types::problem::{Document, Problem};
use holdfast_engine::booking::Status;
use holdfast_engine::ids::BookingId;
use holdfast_http::auth::AnyPrincipal;
use holdfast_http::etag::MaybeIfMatch;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::Error;
use holdfast_marketplace::bookings::cancel::Cancelled;
use http::StatusCode;

use super::{reply, view};

/// Cancel a booking
///
/// Possible before check-in. The guest's own wish costs the policy's fee; if the hotel or the
/// marketplace cancels, the guest gets everything back. The reply contains fee and refund.
/// Repeating the request returns the first answer. For a booking that waits for a transfer, it ends the
/// wait, and the hold goes on.
#[utoipa::path(delete, path = "/v1/bookings/{id}", tag = "guests",
    params(("id" = String, Path), CancelParams, ("If-Match" = Option<String>, Header)),
    security(("bearer" = [])),
    responses((status = 200, body = BookingView), (status = "default", body = Document)))]
pub async fn cancel(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    Id(id): Id<BookingId>,
    MaybeIfMatch(version): MaybeIfMatch,
    Query(params): Query<CancelParams>,
) -> Result<Reply, Problem> {
    let (caller, cause) = (state.on_behalf_of(&principal), params.check()?);
    let found = match caller.visible_booking(id).await {
        Err(Error::NotFound(_)) => {
            let (transfer, _) = caller.visible_transfer(id)?;
            if !params.dry_run {
                caller.abandon_transfer(&transfer).await?;
            }
            if state.reader().booking(id).is_none() {
                return super::as_it_is(&state, &principal, id).await;
            }
            // The money has come first, and cancelling now may cost a fee.
            return Err(Problem::version_mismatch().of_request());
        }
        found => found?,
    };
    let (booking, hotel) = (&found.booking, &found.hotel);
    if booking.status == Status::Confirmed {
        found.check_version(version)?;
    }
    let as_it_is = || Ok(Reply::ok(&view(&state, hotel, booking)).etag(booking.version));
    if params.dry_run {
        let Some(cancelled) = caller.preview_cancellation(&found, &cause).map_err(problem)? else {
            return as_it_is();
        };
        let told = view(&state, hotel, &cancelled).cancellation;
        let cancellation = told.map(|told| SettlementView { dry_run: true, ..told });
        let view = BookingView { cancellation, ..view(&state, hotel, booking) };
        return Ok(Reply::ok(&view).etag(booking.version));
    }
    match caller.cancel_booking(&found, version, &cause).await.map_err(problem)? {
        Cancelled::Before => as_it_is(),
        Cancelled::Now(done) => reply(&state, StatusCode::OK, &done),
    }
}

/// Here the fee is a parameter, and not a field of a body.
fn problem(error: Error) -> Problem {
    let problem = Problem::from(error);
    let of_fee = problem.errors.iter().find(|field| field.pointer == "/fee");
    let moved = of_fee.map(|field| Problem::field("?fee", &field.code, field.message.clone()));
    moved.unwrap_or(problem)
}
