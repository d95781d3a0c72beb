//! A partner's own events, as a feed that it pulls.

use axum::extract::State;
use holdfast_api_types::problem::Problem;
use holdfast_http::auth::Partner;
use holdfast_http::limits::REQUEST_TIMEOUT;
use holdfast_http::query::Query;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::events::view::{EventPage, EventParams};

use crate::limits::POLL_REPLY_TIME;

/// Read your events
///
/// What happened to your hotels, bookings, payments, holds and inventory, in order. Store `next_after`
/// with the result of your work and send it as `after`, at any node: you get every event once. An API key
/// gets the types that its scopes may read. Events contain no personal data.
#[utoipa::path(get, path = "/v1/events", params(EventParams),
    responses((status = 200, body = EventPage)))]
pub async fn list(
    State(state): State<AppState>,
    partner: Partner,
    Query(params): Query<EventParams>,
) -> Result<Reply, Problem> {
    let mut selection = params.check(&partner.principal.credential)?;
    selection.wait = selection.wait.min(REQUEST_TIMEOUT - POLL_REPLY_TIME);
    let node = state.clone();
    let read = async move {
        let page = node.events.of(partner.org, selection).await?;
        Ok(Reply::ok(&EventPage::from(&page)))
    };
    state.lanes.readers().run(read).await
}
