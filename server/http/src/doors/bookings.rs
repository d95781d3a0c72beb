//! Bookings: create one from a hold, read, list your own.

pub mod cancel;
pub mod change;
pub mod desk;
pub mod of_hotel;

use std::sync::Arc;

use axum::extract::State;
use holdfast_app::bookings::Visible;
use holdfast_app::bookings::purchase::{Bought, Purchase};
use holdfast_app::payment::promptpay;
use holdfast_app::payment::transfer::Transfer;
use holdfast_app::{Done, Error};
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

use crate::auth::{AnyPrincipal, Principal};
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

/// The booking that a transfer is for, while there is none.
fn unpaid(state: &AppState, hotel: &Hotel, transfer: &Transfer, is_awaited: bool) -> BookingView {
    let names = Names::of(state.reader(), hotel, &transfer.booking.terms);
    view(state, hotel, &transfer.booking).unpaid(transfer, is_awaited, &names)
}

/// The reply with the [`current`] state of a booking.
pub async fn as_it_is(
    state: &AppState,
    caller: &Principal,
    id: BookingId,
) -> Result<Reply, Problem> {
    let (view, _) = current(state, caller, id).await?;
    Ok(Reply::ok(&view).etag(view.version))
}

/// The current state of a booking, or of one that waits or has waited for a transfer, with its
/// record.
pub async fn current(
    state: &AppState,
    caller: &Principal,
    id: BookingId,
) -> Result<(BookingView, Arc<Booking>), Problem> {
    let (by, app) = (state.on_behalf_of(caller), state.app());
    // First: it may be booked between the two reads.
    let transfer = by.visible_transfer(id).map(|it| (app.awaits(&it.0), it));
    let (mut view, booking) = match by.visible_booking(id).await {
        Ok(Visible { booking, hotel, .. }) => (view(state, &hotel, &booking), booking),
        Err(Error::NotFound(_)) => {
            let (is_awaited, (transfer, hotel)) = transfer?;
            (unpaid(state, &hotel, &transfer, is_awaited), Arc::new(transfer.booking))
        }
        Err(error) => return Err(error.into()),
    };
    if booking.payment.method == promptpay::METHOD
        && let Some(open) = app.open_payment(&booking)?
    {
        view.payment.add_unbooked(open.unbooked);
    }
    Ok((view, booking))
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
/// Authorises the payment and confirms the hold; the money is captured a moment later. If the provider
/// does not answer, the reply is 504, and a retry with the same key continues the same payment. With
/// `promptpay` the reply is 202 with a QR code, and the booking is made when the money arrives. Mails
/// to the guest are in the language of this request.
#[utoipa::path(post, path = "/v1/bookings", tag = "guests", request_body = BookingBody,
    params(("Idempotency-Key" = String, Header)), security(("bearer" = [])),
    responses((status = 201, body = BookingView),
        (status = 202, description = "`awaiting_payment`, with the code in `payment`",
            body = BookingView),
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
    let (id, reply) = match &booked.made {
        Bought::Booked(booking) => {
            (booking.id, reply(&state, StatusCode::CREATED, &booked.with(Arc::clone(booking)))?)
        }
        Bought::Awaited(transfer) => {
            let Booking { id, terms, .. } = &transfer.booking;
            let view = unpaid(&state, &*state.app().hotel_of(terms)?, transfer, true);
            (*id, Reply::new(StatusCode::ACCEPTED, &view).etag(view.version).done(&booked))
        }
    };
    Ok(reply.location(&format!("/v1/bookings/{id}")))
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
/// Also works for archived bookings, which are returned as they were when they were archived, and for
/// those that wait or have waited for a PromptPay transfer.
#[utoipa::path(get, path = "/v1/bookings/{id}", tag = "guests", params(("id" = String, Path)),
    security(("bearer" = [])),
    responses((status = 200, body = BookingView), (status = "default", body = Document)))]
pub async fn read(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    Id(id): Id<BookingId>,
) -> Result<Reply, Problem> {
    as_it_is(&state, &principal, id).await
}
