//! Bookings: create one from a hold, read, list your own.

pub mod cancel;
pub mod change;
pub mod desk;
pub mod of_hotel;

use std::sync::Arc;

use axum::extract::State;
use holdfast_app::Done;
use holdfast_app::bookings::Visible;
use holdfast_app::bookings::purchase::Purchase;
use holdfast_contract::booking::{BookingBody, BookingView};
use holdfast_contract::hold::Names;
use holdfast_contract::language::Language;
use holdfast_contract::page;
use holdfast_contract::page::{Page, Paging};
use holdfast_contract::problem::{Document, Problem};
use holdfast_engine::booking::Booking;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::BookingId;
use http::StatusCode;

use crate::auth::AnyPrincipal;
use crate::body::Json;
use crate::idempotency::IdempotencyKey;
use crate::language::Requested;
use crate::query::{Id, Query};
use crate::reply::Reply;
use crate::state::AppState;

/// A booking with its personal data decrypted.
pub fn view(state: &AppState, hotel: &Hotel, booking: &Booking) -> BookingView {
    let personal = state.app().personal_of(booking);
    BookingView::of(booking, personal, &Names::of(state.reader(), hotel, &booking.terms))
}

/// The reply to a command whose outcome is a booking.
pub fn reply(
    state: &AppState,
    status: StatusCode,
    done: &Done<Arc<Booking>>,
) -> Result<Reply, Problem> {
    let booking = &done.made;
    let hotel = state.app().hotel_of(&booking.terms)?;
    Ok(Reply::new(status, &view(state, &hotel, booking)).etag(booking.version).done(done))
}

/// Book a hold
///
/// Pays for the hold and confirms it. With `tok_timeout` the provider does not answer, which gives
/// 504; a retry with the same key continues the same payment. Mails to the guest are in the language
/// of this request.
#[utoipa::path(post, path = "/v1/bookings", tag = "guests", request_body = BookingBody,
    params(("Idempotency-Key" = String, Header)), security(("bearer" = [])),
    responses((status = 201, body = BookingView),
        (status = 402, description = "`payment.declined`; the hold remains valid", body = Document),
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
    let place = format!("/v1/bookings/{}", booked.made.id);
    Ok(reply(&state, StatusCode::CREATED, &booked)?.location(&place))
}

/// List your bookings
///
/// Newest first, in every status. Bookings are archived some time after check-out (30 days by
/// default); then they are no longer listed, but can still be read by id. A page may have fewer
/// items than requested although there is a next page.
#[utoipa::path(get, path = "/v1/bookings", tag = "guests", params(Paging),
    security(("bearer" = [])),
    responses((status = 200, body = Page<BookingView>), (status = "default", body = Document)))]
pub async fn list(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    let limit = page::limit(paging.limit)?;
    let before = match &paging.cursor {
        None => None,
        Some(cursor) => {
            let position = u64::from_be_bytes(page::decode_cursor(cursor)?);
            // A position too large for this machine comes after every booking.
            Some(usize::try_from(position).unwrap_or(usize::MAX))
        }
    };
    let reader = state.reader();
    let found = reader.bookings_of(principal.acting(), before, limit);
    let next_cursor =
        found.next.map(|position| page::encode_cursor(&(position as u64).to_be_bytes()));
    let items = found.bookings.iter().filter_map(|id| {
        let booking = reader.booking(*id)?;
        let hotel = reader.hotel(booking.terms.hotel)?;
        Some(view(&state, &hotel, &booking))
    });
    Ok(Reply::ok(&Page { items: items.collect(), next_cursor }))
}

/// Read a booking
///
/// Also works for archived bookings, which are returned as they were when they were archived.
#[utoipa::path(get, path = "/v1/bookings/{id}", tag = "guests", params(("id" = String, Path)),
    security(("bearer" = [])),
    responses((status = 200, body = BookingView), (status = "default", body = Document)))]
pub async fn read(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    Id(id): Id<BookingId>,
) -> Result<Reply, Problem> {
    let Visible { booking, hotel, .. } = state.on_behalf_of(&principal).visible_booking(id).await?;
    Ok(Reply::ok(&view(&state, &hotel, &booking)).etag(booking.version))
}
