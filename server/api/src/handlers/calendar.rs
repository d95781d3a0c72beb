//! A hotel's calendar: guests read up to a year of days in one request, and partners edit it.

use axum::extract::State;
use holdfast_api_types::calendar::edit::{
    CalendarEditBody, CalendarEditView, CalendarUndoBody, CalendarUndoView,
};
use holdfast_api_types::calendar::restore::{
    CalendarRestoreBody, CalendarRestoreView, RestoreMode, RestoreParams,
};
use holdfast_api_types::calendar::{CalendarParams, CalendarView};
use holdfast_api_types::error::calendar::Warning;
use holdfast_api_types::language::Language;
use holdfast_api_types::problem::Problem;
use holdfast_engine::ids::{HotelId, ImportId};
use holdfast_http::auth::{Manager, MaybePrincipal, Partner};
use holdfast_http::body::{Json, MaybeJson};
use holdfast_http::caching::Keep;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::{origin, waits};
use http::HeaderMap;

/// Read a hotel's calendar
///
/// For each day: the lowest price, the available rooms, and whether a stay can start or end there.
#[utoipa::path(get, path = "/v1/hotels/{id}/calendar", params(CalendarParams),
    responses((status = 200, body = CalendarView)))]
pub async fn read(
    State(state): State<AppState>,
    MaybePrincipal(principal): MaybePrincipal,
    Id(id): Id<HotelId>,
    headers: HeaderMap,
    Query(params): Query<CalendarParams>,
) -> Result<Reply, Problem> {
    let language = Language::choose(params.lang, &headers);
    let calendar = state.app.calendar(principal.as_deref(), id, &params, language)?;
    Ok(Reply::ok(&calendar).language(language).by_caller().kept(Keep::Reader))
}

/// Edit a hotel's calendar
///
/// Writes the same values to some nights of the hotel, its room types or its rate plans.
/// Restrictions go to every rate plan beneath a named row. With `expected_digest`, the reply is 412
/// if somebody has changed these nights since you read them, through whichever node.
///
/// An edit that overbooks, changes a price by more than a factor of three, is overridden by prices
/// by occupancy or is too large to be undone needs `accept_warnings`. No `Idempotency-Key` is needed:
/// a retry finds its values, changes nothing, and has no `undo`.
#[utoipa::path(post, path = "/v1/hotels/{id}/calendar/edit", request_body = CalendarEditBody,
    responses((status = 200, body = CalendarEditView)))]
pub async fn edit(
    State(state): State<AppState>,
    partner: Partner,
    Id(id): Id<HotelId>,
    Json(body): Json<CalendarEditBody>,
) -> Result<Reply, Problem> {
    let hotel = state.on_behalf_of(&partner.principal).own_hotel(id)?;
    let request = body.check()?;
    let app = state.app.clone();
    let work = origin::inherit(Box::pin(async move {
        let caller = app.on_behalf_of(&partner.principal);
        let done = caller.edit_calendar(&hotel, &request, |_: &[Warning]| true).await;
        done.map_err(Problem::from)
    }));
    let done = waits::outside(state.lanes.bulk().run(work)).await?;
    Ok(Reply::ok(&done.made).done(&done))
}

/// Undo an edit of a hotel's calendar
///
/// Puts back the values that the edit replaced. Only the user or API key that made the edit can
/// undo it. The reply is 412 if its nights have been changed again. A retry changes nothing.
#[utoipa::path(post, path = "/v1/hotels/{id}/calendar/undo", request_body = CalendarUndoBody,
    responses((status = 200, body = CalendarUndoView)))]
pub async fn undo(
    State(state): State<AppState>,
    partner: Partner,
    Id(id): Id<HotelId>,
    Json(body): Json<CalendarUndoBody>,
) -> Result<Reply, Problem> {
    let hotel = state.on_behalf_of(&partner.principal).own_hotel(id)?;
    let app = state.app.clone();
    let work = origin::inherit(Box::pin(async move {
        let caller = app.on_behalf_of(&partner.principal);
        caller.undo_calendar_edit(&hotel, &body.undo).await.map_err(Problem::from)
    }));
    let done = waits::outside(state.lanes.bulk().run(work)).await?;
    Ok(Reply::ok(&done.made).done(&done))
}

/// Restore a hotel's calendar to a past moment
///
/// Gives the nights the rooms, prices and restrictions that they had then, and removes prices where
/// there were none. Holds and bookings stay. A retry writes only what still differs.
#[utoipa::path(post, path = "/v1/hotels/{id}/calendar/restore", params(RestoreParams),
    request_body = CalendarRestoreBody, responses((status = 200, body = CalendarRestoreView)))]
pub async fn restore(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<HotelId>,
    Query(params): Query<RestoreParams>,
    Json(body): Json<CalendarRestoreBody>,
) -> Result<Reply, Problem> {
    let request = body.check(params)?;
    let inner = state.clone();
    let work = async move { Ok(inner.restore_calendar(&principal, id, request).await?) };
    let done = waits::outside(state.lanes.bulk().run(origin::inherit(Box::pin(work)))).await?;
    Ok(Reply::ok(&done.made).done(&done))
}

/// Undo an import
///
/// Puts back the values that the import replaced, except those that somebody has changed since, and
/// removes prices where there were none. Holds and bookings stay. A retry writes only what is left.
#[utoipa::path(post, path = "/v1/imports/{id}/undo", params(RestoreParams),
    request_body = Option<RestoreParams>,
    responses((status = 200, body = CalendarRestoreView)))]
pub async fn undo_import(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<ImportId>,
    Query(params): Query<RestoreParams>,
    MaybeJson(body): MaybeJson<RestoreParams>,
) -> Result<Reply, Problem> {
    let dry_run = params.dry_run || body.is_some_and(|body| body.dry_run);
    let inner = state.clone();
    let work =
        async move { Ok(inner.undo_import(&principal, id, RestoreMode::of(dry_run)).await?) };
    let done = waits::outside(state.lanes.bulk().run(origin::inherit(Box::pin(work)))).await?;
    Ok(Reply::ok(&done.made).done(&done))
}
