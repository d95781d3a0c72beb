//! Room types of a partner's hotel: create, list, read, change, remove.

use axum::extract::State;
use holdfast_api_types::page::{OptionalPaging, Page};
use holdfast_api_types::problem::Problem;
use holdfast_api_types::room_type::{RoomTypeBody, RoomTypeView};
use holdfast_engine::catalogue::RoomType;
use holdfast_engine::ids::{HotelId, RoomTypeId};
use holdfast_http::auth::Manager;
use holdfast_http::body::Json;
use holdfast_http::etag::IfMatch;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;

use super::Resource;

fn resource(state: &AppState, room_type: &RoomType) -> Resource<RoomTypeView> {
    let place = format!("/v1/room-types/{}", room_type.id);
    Resource { view: state.room_type_view(room_type), version: room_type.version, place }
}

/// Create a room type
///
/// It can be booked once it has a rate plan, an allotment and prices.
#[utoipa::path(post, path = "/v1/hotels/{id}/room-types", request_body = RoomTypeBody,
    params(("Idempotency-Key" = String, Header)), responses((status = 201, body = RoomTypeView)))]
pub async fn create(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<HotelId>,
    key: IdempotencyKey,
    Json(body): Json<RoomTypeBody>,
) -> Result<Reply, Problem> {
    let key = key.bind(state.sealer(), &principal, &body.meaning()?);
    let added = state.on_behalf_of(&principal).add_room_type(id, &body, key).await?;
    Ok(resource(&state, &added.made).created(&added))
}

/// List a hotel's room types
///
/// Oldest first, without removed ones.
#[utoipa::path(get, path = "/v1/hotels/{id}/room-types", params(OptionalPaging),
    responses((status = 200, body = Page<RoomTypeView>)))]
pub async fn list(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<HotelId>,
    Query(paging): Query<OptionalPaging>,
) -> Result<Reply, Problem> {
    let hotel = state.on_behalf_of(&principal).own_hotel(id)?;
    let found = state.room_types_of(&hotel).map(|it| (it.ix.0.to_be_bytes(), it));
    Ok(Reply::ok(&paging.page(found)?.map(|room_type| state.room_type_view(&room_type))))
}

/// Read a room type
///
/// Returns the `ETag` for changes.
#[utoipa::path(get, path = "/v1/room-types/{id}", responses((status = 200, body = RoomTypeView)))]
pub async fn read(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<RoomTypeId>,
) -> Result<Reply, Problem> {
    let (room_type, _) = state.on_behalf_of(&principal).own_room_type(id)?;
    Ok(resource(&state, &room_type).read())
}

/// Change a room type
///
/// Replaces all data that the partner sets; fields that are left out get their defaults, except
/// `code`, which stays.
#[utoipa::path(put, path = "/v1/room-types/{id}", request_body = RoomTypeBody,
    params(("If-Match" = String, Header)), responses((status = 200, body = RoomTypeView)))]
pub async fn change(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<RoomTypeId>,
    IfMatch(version): IfMatch,
    Json(body): Json<RoomTypeBody>,
) -> Result<Reply, Problem> {
    let changed = state.on_behalf_of(&principal).change_room_type(id, version, &body).await?;
    Ok(resource(&state, &changed.made).changed(&changed))
}

/// Remove a room type
///
/// It can no longer be booked, and appears only in existing bookings. Refused with 409
/// `state.in_use` while there are holds, blocks, or current or future bookings; `booking_ids` lists
/// the bookings. Refused with 409 `hotel.incomplete` if guests could then book nothing at a hotel
/// that is on sale.
#[utoipa::path(delete, path = "/v1/room-types/{id}",
    responses((status = 200, body = RoomTypeView)))]
pub async fn remove(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<RoomTypeId>,
) -> Result<Reply, Problem> {
    let removed = state.on_behalf_of(&principal).remove_room_type(id).await?;
    Ok(resource(&state, &removed.made).changed(&removed))
}
