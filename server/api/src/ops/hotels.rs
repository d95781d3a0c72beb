//! Operator requests about hotels: what an admin can do with them, without an admin's token.

use axum::extract::State;
use holdfast_api_types::problem::Problem;
use holdfast_engine::catalogue::HotelStatus;
use holdfast_engine::ids::HotelId;
use holdfast_http::auth::Principal;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;

use crate::handlers::hotels::approval;

pub(super) async fn list(
    State(state): State<AppState>,
    Query(filter): Query<approval::Filter>,
) -> Result<Reply, Problem> {
    approval::listed(&state, filter).await
}

pub(super) async fn set_on_sale<const ON_SALE: bool>(
    State(state): State<AppState>,
    Id(id): Id<HotelId>,
) -> Result<Reply, Problem> {
    // The id may come from a node that is ahead of this one.
    state.app.catch_up().await?;
    let status = if ON_SALE { HotelStatus::Live } else { HotelStatus::Suspended };
    let operator = Principal::operator();
    let done = state.on_behalf_of(&operator).set_hotel_status(id, None, status, None).await?;
    Ok(Reply::ok(&state.hotel_view(&done.made)))
}
