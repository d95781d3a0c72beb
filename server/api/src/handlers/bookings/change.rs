//! Changes the dates, rooms or guest data of a booking in one step, or returns what that would
//! cost.

use axum::extract::State;
use holdfast_api_types::booking::BookingView;
use holdfast_api_types::change::{ChangeBody, ChangeParams};
use holdfast_api_types::problem::{Document, Problem};
use holdfast_engine::ids::BookingId;
use holdfast_http::auth::AnyPrincipal;
use holdfast_http::body::Json;
use holdfast_http::etag::IfMatch;
use holdfast_http::idempotency::MaybeIdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::bookings::change::Change;
use http::StatusCode;

use super::{reply, view};

/// Change a booking
///
/// Everything changes together or not at all. The booking's own nights count as available. Kept
/// nights keep their price; new nights cost today's price. `balance` has the amounts to pay or
/// refund.
#[utoipa::path(patch, path = "/v1/bookings/{id}", tag = "guests", request_body = ChangeBody,
    params(("id" = String, Path), ChangeParams, ("If-Match" = String, Header),
        ("Idempotency-Key" = Option<String>, Header)),
    security(("bearer" = [])),
    responses((status = 200, body = BookingView),
        (status = 409, description = "`price.changed`, `inventory.insufficient`, `booking.state` and \
            other reasons; the booking did not change", body = Document),
        (status = 412, description = "`precondition.failed`", body = Document),
        (status = 428, description = "`precondition.required`", body = Document),
        (status = "default", body = Document)))]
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
    let change = Change { by, found: &found, version, draft: &draft };
    if params.dry_run {
        let view = view(&state, &found.hotel, &change.preview()?);
        let view = BookingView { dry_run: true, ..view };
        return Ok(Reply::ok(&view).etag(found.booking.version));
    }
    let key = key.0.map(|key| key.bind(state.sealer(), &principal, &draft.meaning()));
    reply(&state, StatusCode::OK, &change.submit(key).await?)
}
