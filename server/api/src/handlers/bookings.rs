//! Bookings: read one, and list your own.

pub mod cancel;
pub mod change;
pub mod desk;
pub mod of_hotel;

use std::sync::Arc;

use axum::extract::State;
use holdfast_api_hot::bookings::unpaid;
pub use holdfast_api_hot::bookings::{reply, view};
use holdfast_api_types::booking::BookingView;
use holdfast_api_types::page::{self, Page, Paging};
use holdfast_api_types::problem::{Document, Problem};
use holdfast_engine::booking::Booking;
use holdfast_engine::ids::BookingId;
use holdfast_http::auth::{AnyPrincipal, Principal};
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::Error;
use holdfast_marketplace::bookings::Visible;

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
    let (by, app) = (state.on_behalf_of(caller), &state.app);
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
    if booking.payment.method == holdfast_api_types::payment::payee::PROMPTPAY
        && let Some(open) = app.open_payment(&booking)?
    {
        view.payment.add_unbooked(open.unbooked);
    }
    Ok((view, booking))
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
