//! Books a hold, and shows a booking.

use std::sync::Arc;

use axum::extract::State;
use holdfast_api_types::booking::{BookingBody, BookingView};
use holdfast_api_types::hold::Names;
use holdfast_api_types::language::Language;
use holdfast_api_types::problem::{Document, Problem};
use holdfast_engine::booking::Booking;
use holdfast_engine::catalogue::Hotel;
use holdfast_http::auth::AnyPrincipal;
use holdfast_http::body::Json;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::language::Requested;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::Done;
use holdfast_marketplace::bookings::purchase::{Bought, Purchase};
use holdfast_marketplace::bookings::view::booking_view;
use holdfast_marketplace::bookings::view::unpaid_view;
use holdfast_marketplace::payments::transfer::Transfer;
use http::StatusCode;

/// A booking with its personal data decrypted.
pub fn view(state: &AppState, hotel: &Hotel, booking: &Booking) -> BookingView {
    let (personal, reason) = (state.app.personal_of(booking), state.app.reason_of(booking));
    booking_view(booking, personal, reason, &Names::of(state.reader(), hotel, &booking.terms))
}

/// The booking that a transfer is for, while there is none.
pub fn unpaid(
    state: &AppState,
    hotel: &Hotel,
    transfer: &Transfer,
    is_awaited: bool,
) -> BookingView {
    let names = Names::of(state.reader(), hotel, &transfer.booking.terms);
    unpaid_view(view(state, hotel, &transfer.booking), transfer, is_awaited, &names)
}

/// The reply to a command whose outcome is a booking.
pub fn reply(
    state: &AppState,
    status: StatusCode,
    done: &Done<Arc<Booking>>,
) -> Result<Reply, Problem> {
    let booking = &done.made;
    let hotel = state.app.hotel_of(&booking.terms)?;
    Ok(Reply::new(status, &view(state, &hotel, booking)).etag(booking.version).done(done))
}

/// Book a hold
///
/// Authorises the payment and confirms the hold; the money is captured a moment later. If the provider
/// does not answer, the reply is 504, and a retry with the same key continues the same payment. With
/// `promptpay` the reply is 202 with a QR code, and the booking is made when the money arrives. With
/// `payment.return_url` the reply can be `payment.requires_action`: send the guest to its
/// `redirect_url`, and retry with the same key. Mails to the guest are in the language of this request.
#[utoipa::path(post, path = "/v1/bookings", tag = "guests", request_body = BookingBody,
    params(("Idempotency-Key" = String, Header)), security(("bearer" = [])),
    responses((status = 201, body = BookingView),
        (status = 202, description = "`awaiting_payment`, with the code in `payment`",
            body = BookingView),
        (status = 402, description = "`payment.declined` or `payment.requires_action`; the hold remains valid",
            body = Document),
        (status = 410, description = "`hold.expired`", body = Document),
        (status = 504, description = "`payment.unknown`", body = Document),
        (status = "default", body = Document)))]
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
    let (id, reply) = match &booked.made {
        Bought::Booked(booking) => {
            (booking.id, reply(&state, StatusCode::CREATED, &booked.with(Arc::clone(booking)))?)
        }
        Bought::Awaited(transfer) => {
            let Booking { id, terms, .. } = &transfer.booking;
            let view = unpaid(&state, &*state.app.hotel_of(terms)?, transfer, true);
            (*id, Reply::new(StatusCode::ACCEPTED, &view).etag(view.version).done(&booked))
        }
    };
    Ok(reply.location(&format!("/v1/bookings/{id}")))
}
