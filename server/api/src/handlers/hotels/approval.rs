//! Operations for admins: list hotels, approve, return, suspend, transfer.

use axum::extract::State;
use holdfast_api_types::hotel::{HotelFilter, HotelView, Status};
use holdfast_api_types::language::Language;
use holdfast_api_types::moderation::{ApprovalBody, ReturnBody};
use holdfast_api_types::organisation::{TransferBody, partner_id};
use holdfast_api_types::page::{self, Page, Paging};
use holdfast_api_types::problem::Problem;
use holdfast_engine::catalogue::HotelStatus;
use holdfast_engine::ids::HotelId;
use holdfast_http::auth::Admin;
use holdfast_http::body::{Json, MaybeJson};
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::waits;
use serde::Deserialize;

use super::resource;
use crate::handlers::Empty;

/// Which hotels to list.
#[derive(Debug, Deserialize, utoipa::IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct Filter {
    /// Only hotels with this status.
    #[param(inline)]
    status: Option<Status>,
    /// Only hotels whose Thai or English name contains this. Case and spaces do not matter.
    #[param(max_length = 254)]
    q: Option<String>,
    /// Only hotels with a change of their listing that waits for an admin; if `false`, only others.
    changed: Option<bool>,
    /// Only hotels of this organisation.
    partner_id: Option<String>,
    /// Page size, 1 to 200. Default 50.
    limit: Option<usize>,
    /// `next_cursor` of the previous page.
    cursor: Option<String>,
    #[param(inline)]
    lang: Option<Language>,
}

/// List hotels
///
/// All partners' hotels in every status, oldest first.
#[utoipa::path(get, path = "/v1/admin/hotels", params(Filter),
    responses((status = 200, body = Page<HotelView>)))]
pub async fn list(
    State(state): State<AppState>,
    _: Admin,
    Query(filter): Query<Filter>,
) -> Result<Reply, Problem> {
    listed(&state, filter).await
}

/// The same for a caller whose permission was checked.
pub async fn listed(state: &AppState, asked: Filter) -> Result<Reply, Problem> {
    let name = page::search_text(asked.q.as_deref())?;
    let is_search = !name.is_empty();
    let filter = HotelFilter {
        name: is_search.then_some(name),
        status: asked.status,
        is_changed: asked.changed,
        partner: asked.partner_id.as_deref().map(partner_id).transpose()?,
    };
    let paging = Paging { limit: asked.limit, cursor: asked.cursor, lang: asked.lang };
    let app = state.app.clone();
    let work = async move { app.find_hotels(&filter, &paging).map_err(Problem::from) };
    let found =
        if is_search { waits::outside(state.lanes.bulk().run(work)).await? } else { work.await? };
    Ok(Reply::ok(&found.map(|hotel| state.hotel_view(&hotel))))
}

/// Approve a hotel
///
/// Puts a pending or suspended hotel on sale. Its organisation must be approved.
#[utoipa::path(post, path = "/v1/admin/hotels/{id}/approve", request_body = Option<ApprovalBody>,
    params(("Idempotency-Key" = String, Header)), responses((status = 200, body = HotelView)))]
pub async fn approve(
    State(state): State<AppState>,
    Admin(principal): Admin,
    Id(id): Id<HotelId>,
    key: IdempotencyKey,
    MaybeJson(body): MaybeJson<ApprovalBody>,
) -> Result<Reply, Problem> {
    let version = body.and_then(|body| body.version);
    let key = key.bind(state.sealer(), &principal, &version);
    let caller = state.on_behalf_of(&principal);
    let approved = caller.set_hotel_status(id, version, HotelStatus::Live, Some(key)).await?;
    Ok(resource(&state, &approved.made).changed(&approved))
}

/// Return a new hotel
///
/// A pending hotel becomes a draft again. Its partner reads the reason in `return_reason` and in a
/// mail, and can submit it again.
#[utoipa::path(post, path = "/v1/admin/hotels/{id}/return", request_body = ReturnBody,
    params(("Idempotency-Key" = String, Header)),
    responses((status = 200, body = HotelView)))]
pub async fn send_back(
    State(state): State<AppState>,
    Admin(principal): Admin,
    Id(id): Id<HotelId>,
    key: IdempotencyKey,
    Json(body): Json<ReturnBody>,
) -> Result<Reply, Problem> {
    let reason = body.reason()?;
    let key = key.bind(state.sealer(), &principal, &reason);
    let returned = state.on_behalf_of(&principal).return_hotel(id, &reason, key).await?;
    Ok(resource(&state, &returned.made).changed(&returned))
}

/// Suspend a hotel
///
/// Takes the hotel off sale immediately; existing holds and bookings stay.
#[utoipa::path(post, path = "/v1/admin/hotels/{id}/suspend", request_body = Option<Empty>,
    params(("Idempotency-Key" = String, Header)), responses((status = 200, body = HotelView)))]
pub async fn suspend(
    State(state): State<AppState>,
    Admin(principal): Admin,
    Id(id): Id<HotelId>,
    key: IdempotencyKey,
    _: MaybeJson<Empty>,
) -> Result<Reply, Problem> {
    let key = key.bind(state.sealer(), &principal, &());
    let caller = state.on_behalf_of(&principal);
    let suspended = caller.set_hotel_status(id, None, HotelStatus::Suspended, Some(key)).await?;
    Ok(resource(&state, &suspended.made).changed(&suspended))
}

/// Transfer a hotel
///
/// Gives it to another approved organisation, with its rooms, prices and bookings. Promotions stay
/// with the old one, and a change that waits is dropped.
#[utoipa::path(post, path = "/v1/admin/hotels/{id}/transfer", request_body = TransferBody,
    params(("Idempotency-Key" = String, Header)), responses((status = 200, body = HotelView)))]
pub async fn transfer(
    State(state): State<AppState>,
    Admin(principal): Admin,
    Id(id): Id<HotelId>,
    key: IdempotencyKey,
    Json(body): Json<TransferBody>,
) -> Result<Reply, Problem> {
    let to = partner_id(&body.partner)?;
    let key = key.bind(state.sealer(), &principal, &to);
    let transferred = state.on_behalf_of(&principal).transfer_hotel(id, to, key).await?;
    Ok(resource(&state, &transferred.made).changed(&transferred))
}
