//! A partner's hotels: create, list, read, change, submit for approval.

pub mod approval;

use axum::extract::State;
use holdfast_api_types::hotel::{HotelBody, HotelView};
use holdfast_api_types::hotel_page::HotelPage;
use holdfast_api_types::language::{Language, Spoken};
use holdfast_api_types::page::{Page, Paging};
use holdfast_api_types::problem::Problem;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::HotelId;
use holdfast_http::auth::{Manager, MaybePrincipal, Partner};
use holdfast_http::body::{Json, MaybeJson};
use holdfast_http::caching::Keep;
use holdfast_http::etag::{IfMatch, MaybeIfMatch};
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use http::HeaderMap;

use super::{Empty, Resource};

fn resource(state: &AppState, hotel: &Hotel) -> Resource<HotelView> {
    let place = format!("/v1/hotels/{}", hotel.id);
    Resource { view: state.hotel_view(hotel), version: hotel.version, place }
}

/// Create a hotel
///
/// It starts as a draft. Add room types, rate plans, allotment and prices, then submit it.
#[utoipa::path(post, path = "/v1/hotels", request_body = HotelBody,
    params(("Idempotency-Key" = String, Header)), responses((status = 201, body = HotelView)))]
pub async fn create(
    State(state): State<AppState>,
    partner: Partner,
    key: IdempotencyKey,
    Json(body): Json<HotelBody>,
) -> Result<Reply, Problem> {
    let key = key.bind(state.sealer(), &partner.principal, &body.meaning()?);
    let caller = state.on_behalf_of(&partner.principal);
    let added = caller.add_hotel(partner.org, &body, key).await?;
    Ok(resource(&state, &added.made).created(&added))
}

/// List your hotels
///
/// In every status, oldest first. Admins use `/v1/admin/hotels`.
#[utoipa::path(get, path = "/v1/hotels", params(Paging),
    responses((status = 200, body = Page<HotelView>)))]
pub async fn list(
    State(state): State<AppState>,
    partner: Partner,
    Query(paging): Query<Paging>,
) -> Result<Reply, Problem> {
    let page = state.on_behalf_of(&partner.principal).own_hotels(&paging)?;
    Ok(Reply::ok(&page.map(|hotel| state.hotel_view(&hotel))))
}

/// Read a hotel
///
/// Its partner and admins see it in every status, with an `ETag` for changes; everyone else sees
/// the public page of a live hotel.
#[utoipa::path(get, path = "/v1/hotels/{id}", params(Spoken),
    responses((status = 200, body = HotelPage)))]
pub async fn read(
    State(state): State<AppState>,
    MaybePrincipal(principal): MaybePrincipal,
    Id(id): Id<HotelId>,
    headers: HeaderMap,
    Query(Spoken { lang }): Query<Spoken>,
) -> Result<Reply, Problem> {
    let language = Language::choose(lang, &headers);
    let page = state.hotel_page(principal.as_deref(), id, language)?;
    let reply = Reply::ok(&page).language(language).by_caller();
    Ok(match page.own {
        Some(own) => reply.etag(own.version).kept(Keep::Reader),
        None => reply.etag_of_content().kept(Keep::Minute),
    })
}

/// Change a hotel
///
/// Replaces all data that the partner sets. Fields that are left out get their defaults, but
/// `address`, `phone`, `email` and `house_rules` stay. Once a hotel is approved, a partner's new
/// name, description or place waits in `change` for an admin; the rest takes effect at once.
#[utoipa::path(put, path = "/v1/hotels/{id}", request_body = HotelBody,
    params(("If-Match" = String, Header)), responses((status = 200, body = HotelView)))]
pub async fn change(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<HotelId>,
    IfMatch(version): IfMatch,
    Json(body): Json<HotelBody>,
) -> Result<Reply, Problem> {
    let changed = state.on_behalf_of(&principal).change_hotel(id, version, &body).await?;
    Ok(resource(&state, &changed.made).changed(&changed))
}

/// Withdraw a change of the listing
///
/// Drops the hotel's `change`, whether it waits for an admin or was returned. If there is none,
/// nothing changes.
#[utoipa::path(delete, path = "/v1/hotels/{id}/change",
    params(("If-Match" = Option<String>, Header)), responses((status = 200, body = HotelView)))]
pub async fn withdraw_change(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<HotelId>,
    MaybeIfMatch(version): MaybeIfMatch,
) -> Result<Reply, Problem> {
    let withdrawn = state.on_behalf_of(&principal).withdraw_change(id, version).await?;
    Ok(resource(&state, &withdrawn.made).changed(&withdrawn))
}

/// Submit a draft for approval
///
/// The hotel needs a room type with a rate plan, and must be in its province or near it. An admin
/// then approves it and puts it on sale.
#[utoipa::path(post, path = "/v1/hotels/{id}/submit", request_body = Option<Empty>,
    params(("Idempotency-Key" = String, Header)), responses((status = 200, body = HotelView)))]
pub async fn submit(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<HotelId>,
    key: IdempotencyKey,
    _: MaybeJson<Empty>,
) -> Result<Reply, Problem> {
    let key = key.bind(state.sealer(), &principal, &());
    let submitted = state.on_behalf_of(&principal).submit_hotel(id, key).await?;
    Ok(resource(&state, &submitted.made).changed(&submitted))
}
