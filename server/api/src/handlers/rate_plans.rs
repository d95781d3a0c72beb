//! Rate plans of a partner's room type: create, list, read, change, remove.

use axum::extract::State;
use holdfast_api_types::page::{OptionalPaging, Page};
use holdfast_api_types::problem::Problem;
use holdfast_api_types::rate_plan::{RatePlanBody, RatePlanView};
use holdfast_engine::catalogue::RatePlan;
use holdfast_engine::ids::{RatePlanId, RoomTypeId};
use holdfast_http::auth::Manager;
use holdfast_http::body::Json;
use holdfast_http::etag::IfMatch;
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;

use super::Resource;

fn resource(state: &AppState, rate_plan: &RatePlan) -> Resource<RatePlanView> {
    let place = format!("/v1/rate-plans/{}", rate_plan.id);
    Resource { view: state.rate_plan_view(rate_plan), version: rate_plan.version, place }
}

/// Create a rate plan
///
/// It can be booked once it has prices and its room type has an allotment.
#[utoipa::path(post, path = "/v1/room-types/{id}/rate-plans", request_body = RatePlanBody,
    params(("Idempotency-Key" = String, Header)), responses((status = 201, body = RatePlanView)))]
pub async fn create(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<RoomTypeId>,
    key: IdempotencyKey,
    Json(body): Json<RatePlanBody>,
) -> Result<Reply, Problem> {
    let key = key.bind(state.sealer(), &principal, &body.meaning()?);
    let added = state.on_behalf_of(&principal).add_rate_plan(id, &body, key).await?;
    Ok(resource(&state, &added.made).created(&added))
}

/// List a room type's rate plans
///
/// Oldest first, without removed ones.
#[utoipa::path(get, path = "/v1/room-types/{id}/rate-plans", params(OptionalPaging),
    responses((status = 200, body = Page<RatePlanView>)))]
pub async fn list(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<RoomTypeId>,
    Query(paging): Query<OptionalPaging>,
) -> Result<Reply, Problem> {
    let (room_type, _) = state.on_behalf_of(&principal).own_room_type(id)?;
    let found = state.rate_plans_of(&room_type).map(|it| (it.ix.0.to_be_bytes(), it));
    Ok(Reply::ok(&paging.page(found)?.map(|plan| state.rate_plan_view(&plan))))
}

/// Read a rate plan
///
/// Returns the `ETag` for changes.
#[utoipa::path(get, path = "/v1/rate-plans/{id}", responses((status = 200, body = RatePlanView)))]
pub async fn read(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<RatePlanId>,
) -> Result<Reply, Problem> {
    let (rate_plan, _) = state.on_behalf_of(&principal).own_rate_plan(id)?;
    Ok(resource(&state, &rate_plan).read())
}

/// Change a rate plan
///
/// Replaces all data that the partner sets; fields that are left out get their defaults, except
/// `code`, which stays.
#[utoipa::path(put, path = "/v1/rate-plans/{id}", request_body = RatePlanBody,
    params(("If-Match" = String, Header)), responses((status = 200, body = RatePlanView)))]
pub async fn change(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<RatePlanId>,
    IfMatch(version): IfMatch,
    Json(body): Json<RatePlanBody>,
) -> Result<Reply, Problem> {
    let changed = state.on_behalf_of(&principal).change_rate_plan(id, version, &body).await?;
    Ok(resource(&state, &changed.made).changed(&changed))
}

/// Remove a rate plan
///
/// It can no longer be booked, and appears only in existing bookings. Refused with 409
/// `state.in_use` while there are holds or current or future bookings, or while another plan
/// derives its prices from it. Refused with 409 `hotel.incomplete` if guests could then book
/// nothing at a hotel that is on sale.
#[utoipa::path(delete, path = "/v1/rate-plans/{id}",
    responses((status = 200, body = RatePlanView)))]
pub async fn remove(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<RatePlanId>,
) -> Result<Reply, Problem> {
    let removed = state.on_behalf_of(&principal).remove_rate_plan(id).await?;
    Ok(resource(&state, &removed.made).changed(&removed))
}
