//! A person's own data: export it, and erase it.
//!
//! Both search whole tables, so they run on the threads for bulk work.

use axum::extract::State;
use holdfast_api_types::privacy::ExportView;
use holdfast_api_types::problem::Problem;
use holdfast_http::auth::AnyPrincipal;
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;
use holdfast_marketplace::{origin, waits};

/// Export your data
///
/// Everything that is held about you, as one document. Bookings that others have made under your
/// address are included once you have verified it.
#[utoipa::path(get, path = "/v1/me/export", responses((status = 200, body = ExportView)))]
pub async fn export(
    State(state): State<AppState>,
    AnyPrincipal(caller): AnyPrincipal,
) -> Result<Reply, Problem> {
    let node = state.clone();
    let export = async move { Ok(Reply::ok(&node.export_own_data(&caller).await?)) };
    waits::outside(state.lanes.bulk().run(export)).await
}

/// Erase your data
///
/// Removes your account and ends its sessions. If your address is verified, every booking under it
/// loses its guest and requests for good; dates and amounts stay. Bookings that you have made under
/// other addresses stay as they are. Refused while a stay is not over or money is not settled, and
/// for the last owner of an organisation.
#[utoipa::path(delete, path = "/v1/me", responses((status = 204)))]
pub async fn erase(
    State(state): State<AppState>,
    AnyPrincipal(caller): AnyPrincipal,
) -> Result<Reply, Problem> {
    let node = state.clone();
    let erase = async move { Ok(Reply::no_content(&node.erase_own_data(&caller).await?)) };
    waits::outside(state.lanes.bulk().run(origin::inherit(erase))).await
}
