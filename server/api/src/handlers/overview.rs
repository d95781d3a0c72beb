//! The overview for admins.

use axum::extract::State;
use holdfast_api_types::overview::Overview;
use holdfast_api_types::problem::Problem;
use holdfast_http::auth::Admin;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;

/// Read the overview
///
/// Hotels by status; today's holds, bookings and refusals; how far each node lags; and the age of
/// the backup. A node that does not answer within 5 seconds is shown as not reachable.
#[utoipa::path(get, path = "/v1/admin/overview", responses((status = 200, body = Overview)))]
pub async fn read(State(state): State<AppState>, _: Admin) -> Result<Reply, Problem> {
    Ok(Reply::ok(&state.inspector.overview().await?))
}
