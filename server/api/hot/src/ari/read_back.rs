//! Reads stored ARI back, as lines or as digests.
//!
//! **Invariant:** both count as streams of their organisation, and read one calendar in a turn.

use std::sync::Arc;

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use holdfast_api_types::ari::format::{Digest, Export};
use holdfast_api_types::ari::{DigestParams, DigestView, ExportFormat, ExportParams, Line};
use holdfast_api_types::problem::Problem;
use holdfast_http::auth::Manager;
use holdfast_http::middleware::streamed;
use holdfast_http::query::Query;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::waits;
use holdfast_workbooks::XLSX;
use http::{HeaderMap, header};
use tokio::task::yield_now;

use super::{CSV, NDJSON, source_name};

/// A workbook.
#[derive(utoipa::ToSchema)]
#[schema(value_type = String, format = Binary)]
#[expect(dead_code, reason = "the form of a body that is not text")]
struct Workbook(Vec<u8>);

/// Read availability, rates and inventory back
///
/// Streams what is stored as lines that `POST /v1/ari` accepts: for each room type its rooms, then
/// the prices and restrictions of each rate plan. Consecutive equal nights share a line. Sending
/// the lines back changes nothing. Prices of derived rate plans are left out, because they cannot
/// be written.
///
/// The lines include every change up to `Engine-Index`, and may include later ones.
#[utoipa::path(get, path = "/v1/ari", params(ExportParams),
    responses((status = 200, description = "The stored values.",
            content((Line = "application/x-ndjson"), (String = "text/csv"),
                (inline(Workbook) = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet")))))]
pub async fn export(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Query(params): Query<ExportParams>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let selection = Box::pin(state.calendars_to_export(&principal, &params)).await?;
    let source = source_name(params.source.as_deref())?;
    let last_seq = principal.org.and_then(|org| state.reader().source_seq(org, &source));
    let format = params.format.unwrap_or_else(|| accepted(&headers));
    if format == ExportFormat::Xlsx {
        let is_daily = params.daily;
        let write = move || holdfast_workbooks::export(&selection, is_daily);
        let workbook = state.write_workbook(&principal, write).await?;
        return Ok((streamed(XLSX), workbook).into_response());
    }
    let export = Export::new(format, params.daily, last_seq.unwrap_or(0));
    let body = state.export_body(&principal, selection, export)?;
    let media = match format {
        ExportFormat::Ndjson => NDJSON,
        _ => "text/csv;charset=utf-8",
    };
    Ok((streamed(media), body).into_response())
}

fn accepted(headers: &HeaderMap) -> ExportFormat {
    let accept = headers.get(header::ACCEPT).and_then(|value| value.to_str().ok());
    let first = accept.unwrap_or_default().split([',', ';']).next().unwrap_or_default();
    if first.trim().eq_ignore_ascii_case(CSV) { ExportFormat::Csv } else { ExportFormat::Ndjson }
}

/// Compare availability, rates and inventory
///
/// Returns 64 bits that stand for all stored values of the selection, and the same for each of its
/// parts. Compute them from your own data as `docs/guides/ari.md` describes. Three calls find a
/// difference: by month, then that month by room type, then that room type by night. Holds and
/// bookings do not change a digest.
#[utoipa::path(get, path = "/v1/ari/digest", params(DigestParams),
    responses((status = 200, body = DigestView)))]
pub async fn digest(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Query(params): Query<DigestParams>,
) -> Result<Reply, Problem> {
    let selection = state.on_behalf_of(&principal).select_calendars(params.selected())?;
    let nights = (selection.from, selection.to);
    let mut digest = Digest::new(nights, params.by.unwrap_or_default(), params.fields.as_deref())?;
    let place = state.open_stream(principal.org)?;
    let streams = Arc::clone(&state.streams);
    let work = async move {
        // The place is kept until the work has ended, even if its request has.
        let _place = place;
        for calendar in selection.calendars() {
            let turn = streams.turn().await;
            digest.add(&calendar);
            drop(turn);
            yield_now().await;
        }
        Ok(digest.view())
    };
    Ok(Reply::ok(&waits::outside(state.lanes.bulk().run(work)).await?))
}
