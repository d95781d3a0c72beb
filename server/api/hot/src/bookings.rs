//! Books a hold.

use axum::extract::State;
use holdfast_api_types::booking::{BookingBody, BookingView};
use holdfast_api_types::language::Language;
use holdfast_api_types::problem::Problem;
use holdfast_http::auth::AnyPrincipal;
use holdfast_http::body::Json;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::language::Requested;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::bookings::purchase::{Purchase, PurchaseOutcome};
use holdfast_marketplace::bookings::view::{show_booking, show_transfer};
use http::StatusCode;

/// Book a hold
///
/// Authorises the payment and confirms the hold; the money is captured a moment later. If the provider
/// does not answer, the reply is 504, and a retry with the same key continues the same payment. With
/// `promptpay` the reply is 202 with a QR code, and the booking is made when the money arrives. With
/// `payment.return_url` the reply can be `payment.requires_action`: send the guest to its
/// `redirect_url`, and retry with the same key. Mails to the guest are in the language of this request.
#[utoipa::path(post, path = "/v1/bookings", request_body = BookingBody,
    params(("Idempotency-Key" = String, Header)),
    responses((status = 201, body = BookingView),
        (status = 202, description = "`awaiting_payment`, with the code in `payment`",
            body = BookingView)))]
pub async fn create(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    key: IdempotencyKey,
    Requested(language): Requested,
    Json(body): Json<BookingBody>,
) -> Result<Reply, Problem> {
    let mut draft = body.check()?;
    draft.personal.reads_thai = language == Language::Th;
    let idempotency = key.bind(state.sealer(), &principal, &draft.meaning());
    let by = state.on_behalf_of(&principal);
    let booked = Purchase { by, draft: &draft, idempotency }.run().await;
    let booked = booked.map_err(|error| Problem::from(error).of_hold(draft.hold))?;
    let (status, view) = match &booked.made {
        PurchaseOutcome::Booked(booking) => {
            let hotel = state.hotel_of(&booking.terms)?;
            (StatusCode::CREATED, show_booking(&state.app, &hotel, booking))
        }
        PurchaseOutcome::Awaited(transfer) => {
            let hotel = state.hotel_of(&transfer.booking.terms)?;
            (StatusCode::ACCEPTED, show_transfer(&state.app, &hotel, transfer, true))
        }
    };
    let location = format!("/v1/bookings/{}", view.id);
    Ok(Reply::new(status, &view).etag(view.version).done(&booked).location(&location))
}
