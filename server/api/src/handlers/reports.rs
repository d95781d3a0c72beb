//! A hotel's reports, from memory.
//!
//! Another partner's hotel is not found, whatever is wrong with the query.

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use holdfast_api_types::inventory::{Range, key, nights};
use holdfast_api_types::page;
use holdfast_api_types::problem::Problem;
use holdfast_api_types::report::{
    DailyParams, DailyReport, PaceParams, PaceReport, SummaryParams, SummaryReport,
};
use holdfast_api_types::sheet::Format;
use holdfast_engine::ids::HotelId;
use holdfast_engine::report::Daily;
use holdfast_http::auth::Manager;
use holdfast_http::language::Requested;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::reports::Reports;
use holdfast_marketplace::{Error, waits};
use serde::Serialize;

use crate::handlers::Workbook;

/// Report occupancy and revenue by night
///
/// Sorted by room type, oldest first, then by night; nights without rooms are left out. Reports
/// reach back as far as bookings stay in memory, 30 days by default. The PostgreSQL mirror has the
/// same figures for any date.
#[utoipa::path(get, path = "/v1/hotels/{id}/reports/daily", params(DailyParams),
    responses((status = 200, content((DailyReport = "application/json"), (String = "text/csv"),
        (Workbook = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet")))))]
pub async fn daily(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<HotelId>,
    Requested(language): Requested,
    Query(params): Query<DailyParams>,
) -> Result<Response, Problem> {
    let reports = Reports::of_hotel(&state, &principal, id)?;
    let format = params.format;
    let range = Range::from(params);
    let (from, to) = range.nights()?;
    if let Some(format @ (Format::Csv | Format::Xlsx)) = format {
        return state
            .download(&principal, format, move || reports.daily_sheet(from, to, language))
            .await;
    }
    let most = range.page_size()?;
    let after = range.after()?;
    let cut = move |rows: Vec<Daily>| {
        let placed = rows.into_iter().map(|row| ((row.room_type.0.0, row.night), row));
        let rest = placed.filter(|(place, _)| Some(*place) > after);
        page::cut(most, rest.map(|(place, row)| (key(place), row)))
    };
    reply_in_bulk(&state, move || reports.daily(from, to, cut)).await
}

/// Report the pace of bookings
///
/// For each night: what is on the books now, what was at an earlier time, and the pickup between
/// the two.
#[utoipa::path(get, path = "/v1/hotels/{id}/reports/pace", params(PaceParams),
    responses((status = 200, content((PaceReport = "application/json"), (String = "text/csv"),
        (Workbook = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet")))))]
pub async fn pace(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<HotelId>,
    Query(params): Query<PaceParams>,
) -> Result<Response, Problem> {
    let reports = Reports::of_hotel(&state, &principal, id)?;
    let (from, to) = nights(&params.from, &params.to)?;
    let until = params.until(&reports.hotel, state.now_ms())?;
    if let Some(format @ (Format::Csv | Format::Xlsx)) = params.format {
        return state
            .download(&principal, format, move || reports.pace_sheet(from, to, until))
            .await;
    }
    reply_in_bulk(&state, move || reports.pace(from, to, until)).await
}

/// Summarise a range of nights
///
/// Occupancy, ADR and RevPAR of all room types and nights together; sales by channel; lead time,
/// length of stay, cancellations and earnings of the arrivals. The earnings add up to their ledgers.
#[utoipa::path(get, path = "/v1/hotels/{id}/reports/summary", params(SummaryParams),
    responses((status = 200, content((SummaryReport = "application/json"), (String = "text/csv"),
        (Workbook = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet")))))]
pub async fn summary(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<HotelId>,
    Query(params): Query<SummaryParams>,
) -> Result<Response, Problem> {
    let reports = Reports::of_hotel(&state, &principal, id)?;
    let (from, to) = nights(&params.from, &params.to)?;
    if let Some(format @ (Format::Csv | Format::Xlsx)) = params.format {
        return state.download(&principal, format, move || reports.summary_sheet(from, to)).await;
    }
    reply_in_bulk(&state, move || reports.summary(from, to)).await
}

/// Makes a report and its JSON on the low-priority threads.
async fn reply_in_bulk<T: Serialize>(
    state: &AppState,
    report: impl FnOnce() -> Result<T, Error> + Send + 'static,
) -> Result<Response, Problem> {
    waits::outside(state.lanes.bulk().run(async move { Ok(Reply::ok(&report()?).into_response()) }))
        .await
}
