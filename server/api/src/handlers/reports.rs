//! A hotel's reports, from memory.
//!
//! They read all of a hotel's bookings, so they run on the low-priority threads. **Invariant:** a
//! report that would lack archived bookings is refused, not answered with less.

use axum::extract::State;
use holdfast_api_types::inventory::{Range, key, nights};
use holdfast_api_types::problem::{Document, Problem};
use holdfast_api_types::report::{
    DailyReport, PaceParams, PaceReport, SummaryParams, SummaryReport,
};
use holdfast_api_types::{message, page};
use holdfast_engine::Night;
use holdfast_engine::ids::HotelId;
use holdfast_engine::report::Report;
use holdfast_http::auth::{Manager, Principal};
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::waits;
use serde::Serialize;

/// Report occupancy and revenue by night
///
/// Sorted by room type, oldest first, then by night; nights without rooms are left out. Reports
/// reach back as far as bookings stay in memory, 30 days by default. The PostgreSQL mirror has the
/// same figures for any date.
#[utoipa::path(get, path = "/v1/hotels/{id}/reports/daily", tag = "partners",
    params(("id" = String, Path), Range),
    security(("bearer" = ["partner"]), ("bearer" = ["admin"])),
    responses((status = 200, body = DailyReport), (status = "default", body = Document)))]
pub async fn daily(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<HotelId>,
    Query(range): Query<Range>,
) -> Result<Reply, Problem> {
    let report = report(&state, &principal, id, range.nights())?;
    let (most, after) = (range.page_size()?, range.after()?);
    answer(&state, report, move |report| {
        DailyReport::of(report, |rows| {
            let placed = rows.into_iter().map(|row| ((row.room_type.0.0, row.night), row));
            let rest = placed.filter(|(place, _)| Some(*place) > after);
            page::cut(most, rest.map(|(place, row)| (key(place), row)))
        })
    })
    .await
}

/// Report the pace of bookings
///
/// For each night: what is on the books now, what was at an earlier time, and the pickup between
/// the two.
#[utoipa::path(get, path = "/v1/hotels/{id}/reports/pace", tag = "partners",
    params(("id" = String, Path), PaceParams),
    security(("bearer" = ["partner"]), ("bearer" = ["admin"])),
    responses((status = 200, body = PaceReport), (status = "default", body = Document)))]
pub async fn pace(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<HotelId>,
    Query(params): Query<PaceParams>,
) -> Result<Reply, Problem> {
    let report = report(&state, &principal, id, nights(&params.from, &params.to))?;
    let until = params.until(&report.hotel, state.now_ms())?;
    answer(&state, report, move |report| PaceReport::of(report, until)).await
}

/// Summarise a range of nights
///
/// Occupancy, ADR and RevPAR of all room types and nights together; sales by channel; lead time,
/// length of stay, cancellations and earnings of the arrivals. The earnings add up to their ledgers.
#[utoipa::path(get, path = "/v1/hotels/{id}/reports/summary", tag = "partners",
    params(("id" = String, Path), SummaryParams),
    security(("bearer" = ["partner"]), ("bearer" = ["admin"])),
    responses((status = 200, body = SummaryReport), (status = "default", body = Document)))]
pub async fn summary(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<HotelId>,
    Query(params): Query<SummaryParams>,
) -> Result<Reply, Problem> {
    let report = report(&state, &principal, id, nights(&params.from, &params.to))?;
    answer(&state, report, SummaryReport::of).await
}

/// Another partner's hotel is not found, whatever is wrong with the nights.
fn report(
    state: &AppState,
    principal: &Principal,
    id: HotelId,
    nights: Result<(Night, Night), Problem>,
) -> Result<Report, Problem> {
    let (hotel, (from, to)) = (state.on_behalf_of(principal).own_hotel(id)?, nights?);
    Ok(Report { reader: state.reader().clone(), hotel, from, to })
}

async fn answer<T: Serialize>(
    state: &AppState,
    report: Report,
    make: impl FnOnce(&Report) -> T + Send + 'static,
) -> Result<Reply, Problem> {
    read(state, report, |report| Reply::ok(&make(report))).await
}

/// Runs `make` on the low-priority threads. 422 if bookings of these nights are archived.
pub async fn read<T: Send + 'static>(
    state: &AppState,
    report: Report,
    make: impl FnOnce(&Report) -> T + Send + 'static,
) -> Result<T, Problem> {
    let work = async move {
        let made = make(&report);
        // Afterwards, because bookings may be archived meanwhile.
        let first = report.reader.first_reported();
        if report.from < first {
            let detail = message!(
                "must not be before {first}; earlier nights are only in the PostgreSQL mirror",
                first
            );
            return Err(Problem::field("?from", "field.range", detail));
        }
        Ok(made)
    };
    waits::outside(state.lanes.bulk().run(work)).await
}
