//! The audit trail for admins and operators, and the histories of bookings and rates for partners.

use axum::body::Body;
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use holdfast_api_types::problem::Problem;
use holdfast_engine::ids::{BookingId, RatePlanId};
use holdfast_http::auth::{Admin, Manager};
use holdfast_http::middleware::streamed;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::audit::AuditSearch;
use holdfast_marketplace::audit::view::{
    AuditPage, AuditParams, AuditRecord, HistoryParams, RateHistoryParams,
};
use http::{HeaderMap, header};

const NDJSON: &str = "application/x-ndjson";

/// Search the audit trail
///
/// Every change of the last 400 days: who made it, when and through which operation, with the
/// values before and after. It contains no personal data. With `Accept: application/x-ndjson`, the
/// reply has all matching changes, one per line, and `limit` has no effect.
#[utoipa::path(get, path = "/v1/admin/audit", params(AuditParams),
    responses((status = 200, description = "One page, or all records as lines.", content(
            (AuditPage = "application/json"), (AuditRecord = "application/x-ndjson")))))]
pub async fn search(
    state: State<AppState>,
    _: Admin,
    headers: HeaderMap,
    params: Query<AuditParams>,
) -> Result<Response, Problem> {
    whole_trail(state, headers, params).await
}

/// The same for a caller whose permission was checked.
pub async fn whole_trail(
    State(state): State<AppState>,
    headers: HeaderMap,
    Query(params): Query<AuditParams>,
) -> Result<Response, Problem> {
    let search = state.search_audit(&params)?;
    let accepted = headers.get(header::ACCEPT).and_then(|value| value.to_str().ok());
    let first = accepted.and_then(|types| types.split([',', ';']).next());
    if first.is_some_and(|media| media.trim().eq_ignore_ascii_case(NDJSON)) {
        Ok((streamed(NDJSON), Body::from_stream(search.export().await?)).into_response())
    } else {
        Ok(page(search).await?.into_response())
    }
}

/// Read a booking's history
///
/// Its changes of the last 400 days, without the guest's data. A partner sees who acted if that was
/// its own organisation, and otherwise the role.
#[utoipa::path(get, path = "/v1/bookings/{id}/history", params(HistoryParams),
    responses((status = 200, body = AuditPage)))]
pub async fn of_booking(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<BookingId>,
    Query(params): Query<HistoryParams>,
) -> Result<Reply, Problem> {
    page(state.booking_history(&principal, id, params).await?).await
}

/// Read a rate plan's history
///
/// Changes of the plan and of its prices and restrictions in the last 400 days, with the values
/// before and after. A partner sees who acted if that was its own organisation, and otherwise the
/// role.
#[utoipa::path(get, path = "/v1/rate-plans/{id}/history", params(RateHistoryParams),
    responses((status = 200, body = AuditPage)))]
pub async fn of_rate_plan(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<RatePlanId>,
    Query(params): Query<RateHistoryParams>,
) -> Result<Reply, Problem> {
    page(state.rate_plan_history(&principal, id, params)?).await
}

async fn page(search: AuditSearch) -> Result<Reply, Problem> {
    Ok(search.run(|viewer, found| Reply::ok(&viewer.page(&found))).await?)
}
