//! The audit trail for admins and operators, and the histories of bookings and rates for partners.
//!
//! **Invariant:** a history belongs to the partner that has the hotel now, whoever had it before.

use std::io;
use std::sync::LazyLock;

use axum::body::Body;
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use futures_util::{StreamExt, stream};
use holdfast_api_types::error::Unavailable;
use holdfast_api_types::problem::{Document, Problem};
use holdfast_engine::ids::{BookingId, PartnerId, RatePlanId};
use holdfast_http::auth::{Admin, Manager, Principal};
use holdfast_http::middleware::streamed;
use holdfast_http::operations::name_of;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::audit::view::{
    AuditPage, AuditParams, AuditRecord, DoorNames, HistoryParams, RateHistoryParams, Viewer,
};
use holdfast_marketplace::audit::{Error, Found, Query as Search, Span};
use holdfast_marketplace::origin::DoorCode;
use holdfast_marketplace::waits;
use http::{HeaderMap, header};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::ops;

const NDJSON: &str = "application/x-ndjson";

/// The name of every door, by its code in the log.
pub static DOORS: LazyLock<DoorNames> = LazyLock::new(|| doors().into_iter().collect());

pub fn router() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(of_booking))
        .routes(routes!(of_rate_plan))
        .routes(routes!(search))
}

/// Search the audit trail
///
/// Every change of the last 400 days: who made it, when and through which operation, with the
/// values before and after. It contains no personal data. With `Accept: application/x-ndjson`, the
/// reply has all matching changes, one per line, and `limit` has no effect.
#[utoipa::path(get, path = "/v1/admin/audit", tag = "admins", params(AuditParams),
    security(("bearer" = ["admin"])),
    responses(
        (status = 200, description = "One page, or all records as lines.", content(
            (AuditPage = "application/json"), (AuditRecord = "application/x-ndjson"))),
        (status = "default", body = Document)))]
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
    let viewer = viewer(&state, None).await?;
    let search = params.check(viewer.doors)?;
    let accepted = headers.get(header::ACCEPT).and_then(|value| value.to_str().ok());
    let first = accepted.and_then(|types| types.split([',', ';']).next());
    if first.is_some_and(|media| media.trim().eq_ignore_ascii_case(NDJSON)) {
        export(state, search, viewer).await
    } else {
        Ok(page(&state, search, viewer).await?.into_response())
    }
}

/// One page of the whole trail, for a caller whose permission was checked.
pub async fn searched(state: &AppState, params: &AuditParams) -> Result<AuditPage, Problem> {
    let viewer = viewer(state, None).await?;
    let found = state.audit.search(params.check(viewer.doors)?, move |it| viewer.page(&it));
    waits::outside(found).await.map_err(problem)
}

/// Read a booking's history
///
/// Its changes of the last 400 days, without the guest's data. A partner sees who acted if that was
/// its own organisation, and otherwise the role.
#[utoipa::path(get, path = "/v1/bookings/{id}/history", tag = "partners",
    params(("id" = String, Path), HistoryParams),
    security(("bearer" = ["partner"]), ("bearer" = ["admin"])),
    responses((status = 200, body = AuditPage), (status = "default", body = Document)))]
pub async fn of_booking(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<BookingId>,
    Query(params): Query<HistoryParams>,
) -> Result<Reply, Problem> {
    let (search, viewer) = booking_search(&state, &principal, id, params).await?;
    page(&state, search, viewer).await
}

/// The search for a booking's history, if the caller manages its hotel.
pub async fn booking_search(
    state: &AppState,
    principal: &Principal,
    id: BookingId,
    params: HistoryParams,
) -> Result<(Search, Viewer), Problem> {
    let visible = state.on_behalf_of(principal).visible_booking(id).await?;
    // A former partner of the hotel still sees the bookings that it made itself.
    if !principal.acting().acts_for(visible.hotel.partner) {
        return Err(Problem::not_found("booking"));
    }
    let viewer = viewer(state, principal.org).await?;
    let mut search = AuditParams::from(params).check(viewer.doors)?;
    search.filter.subjects.push(id.0);
    search.filter.hotel = Some(visible.hotel.id.0);
    search.filter.since_ms = Some(visible.booking.created_ms.0);
    Ok((search, viewer))
}

/// One page of changes as they are stored, for a caller whose permission was checked.
pub async fn changes(state: &AppState, search: Search) -> Result<Found, Problem> {
    waits::outside(state.audit.search(search, |found| found)).await.map_err(problem)
}

/// Read a rate plan's history
///
/// Changes of the plan and of its prices and restrictions in the last 400 days, with the values
/// before and after. A partner sees who acted if that was its own organisation, and otherwise the
/// role.
#[utoipa::path(get, path = "/v1/rate-plans/{id}/history", tag = "partners",
    params(("id" = String, Path), RateHistoryParams),
    security(("bearer" = ["partner"]), ("bearer" = ["admin"])),
    responses((status = 200, body = AuditPage), (status = "default", body = Document)))]
pub async fn of_rate_plan(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<RatePlanId>,
    Query(params): Query<RateHistoryParams>,
) -> Result<Reply, Problem> {
    // A removed plan keeps its history.
    let reader = state.reader();
    let room_type = reader.rate_plan_by_id(id).and_then(|plan| reader.room_type(plan.room_type));
    let hotel = room_type.and_then(|room_type| reader.hotel(room_type.hotel));
    let hotel = hotel.filter(|hotel| principal.acting().acts_for(hotel.partner));
    let hotel = hotel.ok_or_else(|| Problem::not_found("rate_plan"))?;
    let viewer = viewer(&state, principal.org).await?;
    let mut search = AuditParams::from(params).check(viewer.doors)?;
    search.filter.subjects.push(id.0);
    search.filter.hotel = Some(hotel.id.0);
    page(&state, search, viewer).await
}

async fn page(state: &AppState, search: Search, viewer: Viewer) -> Result<Reply, Problem> {
    let found = state.audit.search(search, move |found| Reply::ok(&viewer.page(&found)));
    // Searches queue for a long time, and must not keep guests' reads waiting.
    waits::outside(found).await.map_err(problem)
}

/// Reads page after page, as fast as the client takes them. A failure after the first one breaks
/// the connection, so that a part is never taken for the whole.
async fn export(state: AppState, search: Search, viewer: Viewer) -> Result<Response, Problem> {
    // Without later changes, so that it ends.
    let span = search.span.within(Span::through(state.reader().applied_index()));
    let next = move |span| {
        let (audit, viewer) = (state.audit.clone(), viewer.clone());
        let search = Search { span, limit: usize::MAX, ..search.clone() };
        let show = move |found: Found| (lines(&viewer, &found), found.rest);
        async move { audit.search(search, show).await.map_err(problem) }
    };
    let (first, rest) = waits::outside(next(span)).await?;
    let others = stream::try_unfold(rest, move |rest| {
        let page = rest.map(&next);
        async move {
            let Some(page) = page else { return Ok(None) };
            page.await.map(Some).map_err(|_| io::Error::other("the audit trail cannot be read"))
        }
    });
    let body = Body::from_stream(stream::iter([Ok(first)]).chain(others));
    Ok((streamed(NDJSON), body).into_response())
}

fn lines(viewer: &Viewer, found: &Found) -> Vec<u8> {
    let mut lines = Vec::new();
    for change in &found.changes {
        // Texts and JSON values, written to memory: this cannot fail.
        let _ = serde_json::to_writer(&mut lines, &viewer.record(change));
        lines.push(b'\n');
    }
    lines
}

pub async fn viewer(state: &AppState, partner: Option<PartnerId>) -> Result<Viewer, Problem> {
    // The first call builds the API description, which takes too long for a door's thread.
    let doors = state.shared_runtime.spawn_blocking(|| LazyLock::force(&DOORS)).await;
    let doors = doors.map_err(|_| Problem::internal())?;
    Ok(Viewer { reader: state.reader().clone(), doors, partner })
}

/// The number and name of every door of both listeners.
fn doors() -> Vec<(u32, String)> {
    let public = crate::OUTLINE.names().map(|name| (DoorCode::public(&name).0, name));
    let calls = ops::calls().map(|(method, path)| name_of(method.as_str(), path));
    public.chain(calls.map(|name| (DoorCode::operator(&name).0, name))).collect()
}

pub(crate) fn problem(error: Error) -> Problem {
    if let Error::Busy = error {
        return holdfast_marketplace::Error::Unavailable(Unavailable::Busy { retry_after_s: 1 })
            .into();
    }
    if let Error::Incomplete = error {
        let detail = "This node is still fetching the audit trail; use another node, or try again.";
        return Problem::unavailable("engine.behind", detail, 1);
    }
    tracing::error!(
        %error,
        "the audit trail cannot be read here. Guests are not affected. Ask another node, and \
         check this one's disk"
    );
    Problem::internal()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_two_doors_have_the_same_number() {
        assert_eq!(DOORS.len(), doors().len());
    }
}
