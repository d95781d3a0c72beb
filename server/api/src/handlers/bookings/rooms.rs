//! The rooms of a booking: list them, and change or give up one.

use axum::extract::{Path, State};
use holdfast_api_types::booking::BookingView;
use holdfast_api_types::change::ChangeParams;
use holdfast_api_types::limits::PAGE_MAX;
use holdfast_api_types::page::{self, Page, Paging};
use holdfast_api_types::problem::Problem;
use holdfast_api_types::room::{GiveUpParams, RoomChangeBody, RoomView};
use holdfast_engine::ids::BookingId;
use holdfast_http::auth::AnyPrincipal;
use holdfast_http::body::Json;
use holdfast_http::etag::{IfMatch, MaybeIfMatch};
use holdfast_http::idempotency::MaybeIdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::bookings::change::Change;
use holdfast_marketplace::bookings::view::current_booking;

type RoomPath = Result<Path<(String, String)>, axum::extract::rejection::PathRejection>;

/// No room has the number 0, so a text that is no number is not found once its booking is.
fn named(path: RoomPath) -> Result<(BookingId, u16), Problem> {
    let found = path
        .ok()
        .and_then(|Path((id, number))| Some((id.parse().ok()?, number.parse().unwrap_or(0))));
    found.ok_or_else(|| Problem::not_found("booking").of_request())
}

/// List a booking's rooms
///
/// By number, including those that were given up. Without `limit`, a page is as long as possible. The
/// `ETag` is the booking's.
#[utoipa::path(get, path = "/v1/bookings/{id}/rooms", params(Paging),
    responses((status = 200, body = Page<RoomView>)))]
pub async fn list(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    Id(id): Id<BookingId>,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    let limit = page::limit(paging.limit.or(Some(PAGE_MAX)))?;
    let after = paging.cursor.as_deref().map(page::decode_cursor::<2>).transpose()?;
    let (view, booking) = current_booking(&state.app, &principal, id).await?;
    let mut rooms = state.show_rooms(&booking, view.status, after.map_or(0, u16::from_be_bytes))?;
    let items: Vec<_> = rooms.by_ref().take(limit).collect();
    let next_cursor =
        rooms.next().and(items.last()).map(|last| page::encode_cursor(&last.number.to_be_bytes()));
    Ok(Reply::ok(&Page { items, next_cursor }).etag(view.version))
}

/// Change a room
///
/// Moves it to another room type or plan, or changes its dates, guests or price, also after the arrival.
/// Nights that are over and the other rooms stay as they are. `If-Match` is the booking's.
#[utoipa::path(patch, path = "/v1/bookings/{id}/rooms/{number}", request_body = RoomChangeBody,
    params(("number" = u16, Path, description = "The room's number.", minimum = 1), ChangeParams,
        ("If-Match" = String, Header), ("Idempotency-Key" = Option<String>, Header)),
    responses((status = 200, body = BookingView)))]
pub async fn change(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    path: RoomPath,
    IfMatch(version): IfMatch,
    Query(params): Query<ChangeParams>,
    key: MaybeIdempotencyKey,
    Json(body): Json<RoomChangeBody>,
) -> Result<Reply, Problem> {
    let (id, number) = named(path)?;
    let by = state.on_behalf_of(&principal);
    let found = by.visible_booking(id).await?;
    let change = Change { by, found: &found, version, draft: &body.check(number)? };
    super::run_change(&state, &change, params, key).await
}

/// Give up a room
///
/// It costs what cancelling a booking of this room alone would; `balance.retained` has the fees of all
/// rooms. A room keeps its nights that are over. Before the arrival, giving up the last room cancels the
/// booking. Repeating the request changes nothing.
#[utoipa::path(delete, path = "/v1/bookings/{id}/rooms/{number}",
    params(("number" = u16, Path, description = "The room's number.", minimum = 1), GiveUpParams,
        ("If-Match" = Option<String>, Header)),
    responses((status = 200, body = BookingView)))]
pub async fn give_up(
    State(state): State<AppState>,
    AnyPrincipal(principal): AnyPrincipal,
    path: RoomPath,
    MaybeIfMatch(version): MaybeIfMatch,
    Query(params): Query<GiveUpParams>,
) -> Result<Reply, Problem> {
    let (id, number) = named(path)?;
    let draft = params.check(number)?;
    super::ended(state.on_behalf_of(&principal).give_up_room(id, version, &draft).await)
}
