//! The overview for admins, put together from the state, the change feed and every node's answer.

use std::collections::BTreeMap;

use axum::extract::State;
use holdfast_api_types::overview::{HotelCounts, NodeHealth, Overview, Today};
use holdfast_api_types::problem::{Document, Problem};
use holdfast_engine::Reader;
use holdfast_engine::catalogue::HotelStatus;
use holdfast_engine::ids::HotelIx;
use holdfast_engine::zone::{self, Zone};
use holdfast_http::auth::Admin;
use holdfast_http::limits::OVERVIEW_NODES_MAX;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::waits;
use tokio::task::JoinSet;

use crate::inspection::{self, Summary};

/// Read the overview
///
/// Hotels by status; today's holds, bookings and refusals; how far each node lags; and the age of
/// the backup. A node that does not answer within 5 seconds is shown as not reachable.
#[utoipa::path(get, path = "/v1/admin/overview", tag = "admins",
    security(("bearer" = ["admin"])),
    responses((status = 200, body = Overview), (status = "default", body = Document)))]
pub async fn read(State(state): State<AppState>, _: Admin) -> Result<Reply, Problem> {
    Ok(Reply::ok(&gathered(&state).await?))
}

/// The overview, for a caller whose permission was checked.
pub async fn gathered(state: &AppState) -> Result<Overview, Problem> {
    // A set with one task, so that the work ends with the request.
    let mut work = JoinSet::new();
    work.spawn_on(overview(state.clone()), &state.shared_runtime);
    let ended = waits::outside(work.join_next()).await;
    ended.and_then(Result::ok).ok_or_else(Problem::internal)?
}

async fn overview(state: AppState) -> Result<Overview, Problem> {
    let zone = Zone::find(zone::DEFAULT).ok_or_else(Problem::internal)?;
    let date = zone.night_at(state.now_ms());
    let midnight = zone.instant(date, 0);
    let answers = inspection::summaries(&state, midnight.0).await;
    let counts = state.telemetry.today.count(state.node().change_feed(), midnight).await;
    let counts = counts.map_err(|error| {
        tracing::error!(
            %error,
            "the overview cannot read the change feed. Guests are not affected. Ask another node, \
             and check this one's disk"
        );
        Problem::internal()
    })?;
    let summaries = || answers.iter().filter_map(|(_, answer)| answer.as_ref().ok());
    let mut refusals = BTreeMap::new();
    for (code, count) in summaries().flat_map(|summary| &summary.refusals) {
        *refusals.entry(code.clone()).or_default() += count;
    }
    let newest = summaries().map(|summary| summary.applied).max().unwrap_or(0);
    let nodes = answers.iter().map(|(node, answer)| health(*node, answer.as_ref().ok(), newest));
    Ok(Overview {
        hotels: hotels(state.reader()),
        live_holds: state.node().status().live_holds,
        today: Today {
            date: date.to_string(),
            holds: counts.holds,
            bookings: counts.bookings,
            cancellations: counts.cancellations,
            complete: counts.is_complete,
            refusals,
        },
        nodes: nodes.take(OVERVIEW_NODES_MAX).collect(),
        backup_age_s: summaries().filter_map(|it| it.backup_age_ms).min().map(|ms| ms / 1_000),
    })
}

fn health(node: u64, summary: Option<&Summary>, newest: u64) -> NodeHealth {
    NodeHealth {
        node,
        reachable: summary.is_some(),
        leads: summary.is_some_and(|it| it.leads),
        lag_entries: summary.map(|it| newest - it.applied),
        age_ms: summary.and_then(|it| it.age_ms),
    }
}

fn hotels(reader: &Reader) -> HotelCounts {
    let mut counts = HotelCounts::default();
    for hotel in (0..reader.hotels_count()).filter_map(|at| reader.hotel(HotelIx(at))) {
        match hotel.status {
            HotelStatus::Draft => counts.draft += 1,
            HotelStatus::Pending => counts.pending += 1,
            HotelStatus::Live => counts.live += 1,
            HotelStatus::Suspended => counts.suspended += 1,
        }
    }
    counts
}
