//! Group blocks of a partner's hotel: create, list, read, change, release.

use axum::extract::State;
use holdfast_api_types::block::{BlockBody, BlockPatch, BlockView};
use holdfast_api_types::page::{OptionalPaging, Page};
use holdfast_api_types::problem::Problem;
use holdfast_engine::block::Block;
use holdfast_engine::ids::{BlockId, HotelId};
use holdfast_http::auth::Manager;
use holdfast_http::body::Json;
use holdfast_http::etag::{IfMatch, MaybeIfMatch};
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;

use super::Resource;

fn resource(state: &AppState, block: &Block) -> Result<Resource<BlockView>, Problem> {
    let hotel = state.reader().hotel(block.hotel).ok_or_else(Problem::internal)?;
    let place = format!("/v1/blocks/{}", block.id);
    Ok(Resource { view: state.block_view(&hotel, block), version: block.version, place })
}

/// Create a group block
///
/// A definite block takes its rooms out of sale; holds with its `block_id` use them.
#[utoipa::path(post, path = "/v1/hotels/{id}/blocks", request_body = BlockBody,
    params(("Idempotency-Key" = String, Header)), responses((status = 201, body = BlockView)))]
pub async fn create(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<HotelId>,
    key: IdempotencyKey,
    Json(body): Json<BlockBody>,
) -> Result<Reply, Problem> {
    let hotel = state.on_behalf_of(&principal).own_hotel(id)?;
    let fields = body.check()?;
    let key = key.bind(state.sealer(), &principal, &fields.meaning());
    let added = state.on_behalf_of(&principal).add_block(&hotel, &fields, key).await?;
    Ok(resource(&state, &added.made)?.created(&added))
}

/// List a hotel's blocks
///
/// Oldest first, including released ones.
#[utoipa::path(get, path = "/v1/hotels/{id}/blocks", params(OptionalPaging),
    responses((status = 200, body = Page<BlockView>)))]
pub async fn list(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<HotelId>,
    Query(paging): Query<OptionalPaging>,
) -> Result<Reply, Problem> {
    Ok(Reply::ok(&state.on_behalf_of(&principal).list_blocks(id, &paging)?))
}

/// Read a block
///
/// Includes the remaining rooms and those in holds and bookings, night by night.
#[utoipa::path(get, path = "/v1/blocks/{id}", responses((status = 200, body = BlockView)))]
pub async fn read(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<BlockId>,
) -> Result<Reply, Problem> {
    let (block, _) = state.on_behalf_of(&principal).own_block(id)?;
    Ok(resource(&state, &block)?.read())
}

/// Change a block
///
/// All nights and lines change together or not at all; the block's own rooms count as available.
#[utoipa::path(patch, path = "/v1/blocks/{id}", request_body = BlockPatch,
    params(("If-Match" = String, Header)), responses((status = 200, body = BlockView)))]
pub async fn change(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<BlockId>,
    IfMatch(version): IfMatch,
    Json(patch): Json<BlockPatch>,
) -> Result<Reply, Problem> {
    let changed = state.on_behalf_of(&principal).patch_block(id, version, patch).await?;
    Ok(resource(&state, &changed.made)?.changed(&changed))
}

/// Release a block
///
/// The remaining rooms go back on sale; holds and bookings from the block stay. Repeating the
/// request returns the first answer.
#[utoipa::path(delete, path = "/v1/blocks/{id}", responses((status = 200, body = BlockView)))]
pub async fn release(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<BlockId>,
    MaybeIfMatch(version): MaybeIfMatch,
) -> Result<Reply, Problem> {
    let released = state.on_behalf_of(&principal).release_block(id, version).await?;
    Ok(resource(&state, &released.made)?.changed(&released))
}
