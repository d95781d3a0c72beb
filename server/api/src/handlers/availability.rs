//! A hotel's available rooms as they change, as server-sent events.

mod stream;

use axum::Extension;
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use holdfast_api_types::problem::Problem;
use holdfast_engine::ids::HotelId;
use holdfast_http::arrival::Arrival;
use holdfast_http::middleware::streamed;
use holdfast_http::query::{Id, Query};
use holdfast_http::routes::LongLived;
use holdfast_http::state::AppState;
use holdfast_marketplace::events::availability::{AvailabilityData, AvailabilityParams};
use http::HeaderMap;

use crate::limits::HEARTBEAT_EVERY;

pub const EVENT_STREAM: &str = "text/event-stream";

/// Follow a hotel's availability
///
/// Server-sent events of a hotel that is on sale. `snapshot` has all nights and replaces what you
/// knew; `change` has the nights that one change affected; `end` says why the stream ends. With
/// `Last-Event-ID`, any node continues without a gap or a repeat; it sends a `snapshot` instead if
/// you have missed too much.
#[utoipa::path(get, path = "/v1/hotels/{id}/availability/stream",
    params(AvailabilityParams, ("Last-Event-ID" = Option<String>, Header, nullable = false)),
    responses((status = 200, body = AvailabilityData, content_type = "text/event-stream",
            description = "The events. The schema describes each of them.")))]
pub async fn follow(
    State(state): State<AppState>,
    Extension(Arrival { address, pace, .. }): Extension<Arrival>,
    Id(id): Id<HotelId>,
    headers: HeaderMap,
    Query(params): Query<AvailabilityParams>,
) -> Result<Response, Problem> {
    let last = headers.get("last-event-id").map(|id| String::from_utf8_lossy(id.as_bytes()));
    let interest = params.check(id, last.as_deref())?;
    let duration = params.duration().min(pace.age);
    // Proxies tend to close silent connections as early as this node does.
    let heartbeat = HEARTBEAT_EVERY.min(pace.idle / 2);
    let node = state.clone();
    let open = async move {
        let listener = node.events.listen(interest, address.subscriber()).await?;
        Ok(stream::start(listener, duration, heartbeat))
    };
    let body = state.lanes.readers().run(open).await?;
    Ok((streamed(EVENT_STREAM), Extension(LongLived), body).into_response())
}
