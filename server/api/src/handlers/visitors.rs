//! Guests without an account.

use axum::extract::State;
use holdfast_api_types::problem::Problem;
use holdfast_api_types::visitor::{LookupBody, VisitorView};
use holdfast_http::arrival::ClientNetwork;
use holdfast_http::body::{Json, MaybeJson};
use holdfast_http::language::Requested;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::random;
use http::StatusCode;

use super::Empty;

/// Begin a session without an account
///
/// Its token holds, books, and manages what it has booked, for a day. All such sessions from one
/// network address share one guest's quotas.
#[utoipa::path(post, path = "/v1/auth/guest", request_body = Option<Empty>,
    responses((status = 200, body = VisitorView)))]
pub async fn begin(
    State(state): State<AppState>,
    ClientNetwork(from): ClientNetwork,
    _: MaybeJson<Empty>,
) -> Result<Reply, Problem> {
    Ok(Reply::ok(&state.accounts.begin_visit(from, random::bits())?))
}

/// Get back to a booking
///
/// The answer is always the same. If a booking has this reference and this address, the address gets
/// a mail with a link and a token `hfb_…`. For a day, that bearer token lists and reads the one
/// booking. It also changes and cancels one that was made without an account.
#[utoipa::path(post, path = "/v1/bookings/lookup", request_body = LookupBody,
    responses((status = 202, body = Empty)))]
pub async fn look_up(
    State(state): State<AppState>,
    ClientNetwork(from): ClientNetwork,
    Requested(language): Requested,
    Json(body): Json<LookupBody>,
) -> Result<Reply, Problem> {
    let (reference, email) = body.check()?;
    state.privacy.look_up_booking(reference, &email, language, from).await?;
    Ok(Reply::new(StatusCode::ACCEPTED, &Empty {}))
}
