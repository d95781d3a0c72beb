//! The inventory of a hotel: the counters of every room type and night.

use axum::extract::State;
use holdfast_api_types::inventory::{CellView, Range};
use holdfast_api_types::page::Page;
use holdfast_api_types::problem::Problem;
use holdfast_engine::ids::HotelId;
use holdfast_http::auth::Manager;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;

/// Read the inventory
///
/// Sorted by room type, oldest first, then by night. Nights beyond the horizon are left out, and so
/// are past nights without `as_of`.
#[utoipa::path(get, path = "/v1/hotels/{id}/inventory", params(Range),
    responses((status = 200, body = Page<CellView>)))]
pub async fn read(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<HotelId>,
    Query(range): Query<Range>,
) -> Result<Reply, Problem> {
    Ok(Reply::ok(&Box::pin(state.inventory(&principal, id, &range)).await?))
}
