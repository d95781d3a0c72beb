//! Books a hold, or a stay.

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use holdfast_api_types::batch::{MinimalBooking, Preferred};
use holdfast_api_types::booking::draft::BookingDraft;
use holdfast_api_types::booking::{BookingBody, BookingView};
use holdfast_api_types::error::{Error, PaymentError};
use holdfast_api_types::language::Language;
use holdfast_api_types::message;
use holdfast_api_types::problem::Problem;
use holdfast_engine::Code;
use holdfast_http::auth::AnyPrincipal;
use holdfast_http::body::Json;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::language::Requested;
use holdfast_http::prefer::Return;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::App;
use holdfast_marketplace::bookings::purchase::{Purchase, PurchaseOutcome};
use holdfast_marketplace::bookings::view::{show_booking, show_transfer};
use http::StatusCode;

use crate::holds;

/// Book a hold or a stay
///
/// Authorises the payment and confirms the hold; the money is captured a moment later. If the provider
/// does not answer, the reply is 504, and a retry with the same key continues the same payment. With
/// `promptpay` the reply is 202 with a QR code, and the booking is made when the money arrives. With
/// `payment.return_url` the reply can be `payment.requires_action`: send the guest to its
/// `redirect_url`, and retry with the same key. Mails to the guest are in the language of this request.
/// With `stay` in place of `hold_id`, the rooms are held first, and released if the payment is declined.
#[utoipa::path(post, path = "/v1/bookings", request_body = BookingBody,
    params(("Idempotency-Key" = String, Header), ("Prefer" = Option<String>, Header)),
    responses((status = 201, body = BookingView),
        (status = 202, description = "`awaiting_payment`, with the code in `payment`",
            body = BookingView)))]
pub async fn create(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    key: IdempotencyKey,
    form: Return,
    Requested(language): Requested,
    Json(body): Json<BookingBody>,
) -> Result<Response, Problem> {
    let draft = check(&body, language)?;
    let idempotency = key.bind(state.sealer(), &principal, &draft.meaning());
    let by = state.on_behalf_of(&principal);
    let booked = Purchase { by, draft: &draft, idempotency }.run().await;
    let booked = booked.map_err(|error| refusal(error, &draft))?;
    let (status, view) = show(&state.app, &booked.made, form)?;
    let (id, version, form) = match &booked.made {
        PurchaseOutcome::Booked(booking) => (booking.id, booking.version, form),
        PurchaseOutcome::Awaited(transfer) => (transfer.booking.id, 0, Return::Representation),
    };
    let location = format!("/v1/bookings/{id}");
    let reply = Reply::new(status, &view).etag(version).done(&booked).location(&location);
    Ok(form.declared(reply.into_response()))
}

/// Validates a request whose mails are to be in `language`.
pub(crate) fn check(body: &BookingBody, language: Language) -> Result<BookingDraft, Problem> {
    let mut draft = body.check()?;
    draft.personal.reads_thai = language == Language::Th;
    Ok(draft)
}

/// A new booking, in the form that the caller prefers. One that waits for a transfer is always shown
/// in full, because the guest needs its code.
pub(crate) fn show(
    app: &App,
    outcome: &PurchaseOutcome,
    form: Return,
) -> Result<(StatusCode, Preferred<BookingView, MinimalBooking>), Error> {
    Ok(match outcome {
        PurchaseOutcome::Booked(booking) if form == Return::Minimal => {
            (StatusCode::CREATED, Preferred::Minimal(MinimalBooking::new(booking)))
        }
        PurchaseOutcome::Booked(booking) => {
            let hotel = app.hotel_of(&booking.terms)?;
            (StatusCode::CREATED, Preferred::Full(show_booking(app, &hotel, booking)))
        }
        PurchaseOutcome::Awaited(transfer) => {
            let hotel = app.hotel_of(&transfer.booking.terms)?;
            (StatusCode::ACCEPTED, Preferred::Full(show_transfer(app, &hotel, transfer, true)))
        }
    })
}

/// The problem of a request to book.
pub(crate) fn refusal(error: Error, draft: &BookingDraft) -> Problem {
    let Some(stay) = &draft.stay else { return Problem::from(error).of_hold(draft.hold) };
    // The rooms are released by now, so a second run in a cluster would answer `hold.released`.
    let is_final = matches!(
        error,
        Error::Payment(PaymentError::MethodNotTaken | PaymentError::TokenUnknown { .. })
    );
    let mut problem = holds::refusal(error, stay);
    if is_final {
        problem = problem.of_request();
    }
    if problem.code == Code::PaymentDeclined.name() {
        problem.set_detail(message!("The payment was declined, and the rooms were released."));
    }
    for error in problem.errors.iter_mut().filter(|error| error.pointer.starts_with("/lines/")) {
        error.pointer.insert_str(0, "/stay");
    }
    problem
}

#[cfg(test)]
mod tests {
    use holdfast_api_types::json::parse;

    use super::*;

    #[test]
    fn a_stay_whose_means_of_payment_is_refused_does_not_run_again() {
        let body = br#"{
            "stay": {
                "hotel_id": "htl_1", "check_in": "2027-04-13", "check_out": "2027-04-15",
                "lines": [{"room_type_id": "rt_1", "rate_plan_id": "rp_1", "adults": 2}]
            },
            "guest": {"name": "Ann", "email": "ann@example.com"},
            "payment": {"method": "mock", "token": "tok_ok"}
        }"#;
        let draft = parse::<BookingBody>(body).unwrap().check().unwrap();
        let unknown = PaymentError::TokenUnknown { method: "mock".to_owned() };
        for error in [unknown, PaymentError::MethodNotTaken] {
            assert!(refusal(error.into(), &draft).of_request);
        }
    }
}
