//! The bookings of a hotel, for its staff: arrivals, departures, current guests, recent changes.

use std::sync::Arc;

use axum::extract::State;
use holdfast_api_types::booking::BookingView;
use holdfast_api_types::desk::{DeskParams, DeskQuery, cursor_of};
use holdfast_api_types::page::Page;
use holdfast_api_types::problem::{Document, Problem};
use holdfast_engine::booking::Booking;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;
use holdfast_http::auth::Manager;
use holdfast_http::limits::LISTED_BOOKINGS_MAX;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;

use super::view;

/// List a hotel's bookings
///
/// Sorted by check-in date, then id. Dates are the agreed ones, even if a guest has left early. A
/// booking that does not change while you read the pages appears exactly once. Archived bookings
/// are no longer listed, but can still be read by id.
#[utoipa::path(get, path = "/v1/hotels/{id}/bookings", tag = "partners",
    params(("id" = String, Path), DeskParams),
    security(("bearer" = ["partner"]), ("bearer" = ["admin"])),
    responses((status = 200, body = Page<BookingView>), (status = "default", body = Document)))]
pub async fn list(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<HotelId>,
    Query(params): Query<DeskParams>,
) -> Result<Reply, Problem> {
    let hotel = state.on_behalf_of(&principal).own_hotel(id)?;
    let found = find(&state, &hotel, &params.check()?, |_| true);
    Ok(Reply::ok(&found.map(|booking| view(&state, &hotel, &booking))))
}

/// One page of the bookings that match the query and are wanted.
pub fn find(
    state: &AppState,
    hotel: &Hotel,
    query: &DeskQuery,
    is_wanted: impl Fn(&Booking) -> bool,
) -> Page<Arc<Booking>> {
    let reader = state.reader();
    let mut items = Vec::new();
    let (mut looked_at, mut last, mut next_cursor) = (0usize, None, None);
    for place in reader.bookings_of_hotel(hotel.ix, query.dates, query.after) {
        if looked_at == LISTED_BOOKINGS_MAX {
            next_cursor = last.map(cursor_of);
            break;
        }
        looked_at += 1;
        // A booking whose check-in has just changed is listed at its new position.
        let booking = reader
            .booking(place.1)
            .filter(|booking| booking.terms.check_in == place.0 && query.means(booking));
        if let Some(booking) = booking.filter(|booking| is_wanted(booking)) {
            if items.len() == query.limit {
                next_cursor = last.map(cursor_of);
                break;
            }
            items.push(booking);
        }
        last = Some(place);
    }
    Page { items, next_cursor }
}
