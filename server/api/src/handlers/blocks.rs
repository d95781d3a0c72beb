//! Group blocks of a partner's hotel: create, list, read, change, release.

use std::collections::BTreeMap;

use axum::extract::State;
use holdfast_api_types::block::{BlockBody, BlockKind, BlockLineBody, BlockPatch, BlockView};
use holdfast_api_types::page::{OptionalPaging, Page};
use holdfast_api_types::problem::{Document, Problem};
use holdfast_engine::block::Block;
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::ids::{BlockId, HotelId};
use holdfast_http::auth::Manager;
use holdfast_http::body::Json;
use holdfast_http::etag::{IfMatch, MaybeIfMatch};
use holdfast_http::idempotency::IdempotencyKey;
use holdfast_http::query::{Id, Query};
use holdfast_http::reply::Reply;
use holdfast_http::state::AppState;

use super::Resource;

fn view(state: &AppState, hotel: &Hotel, block: &Block) -> BlockView {
    let reader = state.reader();
    let names: BTreeMap<u32, String> = hotel
        .room_types
        .iter()
        .filter_map(|ix| Some((ix.0, reader.room_type(*ix)?.id.to_string())))
        .collect();
    BlockView::of(block, (&hotel.id.to_string(), &hotel.zone), &names)
}

fn resource(state: &AppState, block: &Block) -> Result<Resource<BlockView>, Problem> {
    let hotel = state.reader().hotel(block.hotel).ok_or_else(Problem::internal)?;
    let place = format!("/v1/blocks/{}", block.id);
    Ok(Resource { view: view(state, &hotel, block), version: block.version, place })
}

/// Create a group block
///
/// A definite block takes its rooms out of sale; holds with its `block_id` use them.
#[utoipa::path(post, path = "/v1/hotels/{id}/blocks", tag = "partners", request_body = BlockBody,
    params(("id" = String, Path), ("Idempotency-Key" = String, Header)),
    security(("bearer" = ["partner"]), ("bearer" = ["admin"])),
    responses((status = 201, body = BlockView), (status = "default", body = Document)))]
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
#[utoipa::path(get, path = "/v1/hotels/{id}/blocks", tag = "partners",
    params(("id" = String, Path), OptionalPaging),
    security(("bearer" = ["partner"]), ("bearer" = ["admin"])),
    responses((status = 200, body = Page<BlockView>), (status = "default", body = Document)))]
pub async fn list(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<HotelId>,
    Query(paging): Query<OptionalPaging>,
) -> Result<Reply, Problem> {
    let hotel = state.on_behalf_of(&principal).own_hotel(id)?;
    let reader = state.reader();
    let found = reader.blocks_of(hotel.ix).into_iter();
    let found = found.filter_map(|id| Some((id.0.to_be_bytes(), reader.block(id)?)));
    let page = paging.page(found)?;
    Ok(Reply::ok(&page.map(|block| view(&state, &hotel, &block))))
}

/// Read a block
///
/// Includes the remaining rooms and those in holds and bookings, night by night.
#[utoipa::path(get, path = "/v1/blocks/{id}", tag = "partners", params(("id" = String, Path)),
    security(("bearer" = ["partner"]), ("bearer" = ["admin"])),
    responses((status = 200, body = BlockView), (status = "default", body = Document)))]
pub async fn read(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<BlockId>,
) -> Result<Reply, Problem> {
    let (block, _) = state.on_behalf_of(&principal).own_block(id)?;
    Ok(resource(&state, &block)?.read())
}

/// A block in the form of a request body.
fn body_of(view: BlockView, definite: bool) -> BlockBody {
    let lines = view
        .lines
        .into_iter()
        .map(|line| BlockLineBody { room_type_id: line.room_type_id, rooms: line.rooms });
    BlockBody {
        name: view.name,
        from: view.from,
        to: view.to,
        lines: lines.collect(),
        status: if definite { BlockKind::Definite } else { BlockKind::Tentative },
        release_at: view.release_at,
    }
}

/// Change a block
///
/// All nights and lines change together or not at all; the block's own rooms count as available.
#[utoipa::path(patch, path = "/v1/blocks/{id}", tag = "partners", request_body = BlockPatch,
    params(("id" = String, Path), ("If-Match" = String, Header)),
    security(("bearer" = ["partner"]), ("bearer" = ["admin"])),
    responses((status = 200, body = BlockView), (status = "default", body = Document)))]
pub async fn change(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<BlockId>,
    IfMatch(version): IfMatch,
    Json(patch): Json<BlockPatch>,
) -> Result<Reply, Problem> {
    if version.is_none() && state.node().in_cluster() {
        // Fields that are left out come from the current state.
        state.app.confirmed().await?;
    }
    let (block, hotel) = state.on_behalf_of(&principal).own_block(id)?;
    if version.is_some_and(|version| version != block.version) {
        return Err(Problem::version_mismatch());
    }
    let before = body_of(view(&state, &hotel, &block), block.draft.definite);
    let body = BlockBody {
        name: patch.name.unwrap_or(before.name),
        from: patch.from.unwrap_or(before.from),
        to: patch.to.unwrap_or(before.to),
        lines: patch.lines.unwrap_or(before.lines),
        status: patch.status.unwrap_or(before.status),
        release_at: patch.release_at.unwrap_or(before.release_at),
    };
    // Fields that are left out were read at this version.
    let fields = body.check()?;
    let changed = state.on_behalf_of(&principal).change_block(&block, &hotel, &fields).await?;
    Ok(resource(&state, &changed.made)?.changed(&changed))
}

/// Release a block
///
/// The remaining rooms go back on sale; holds and bookings from the block stay. Repeating the
/// request returns the first answer.
#[utoipa::path(delete, path = "/v1/blocks/{id}", tag = "partners", params(("id" = String, Path)),
    security(("bearer" = ["partner"]), ("bearer" = ["admin"])),
    responses((status = 200, body = BlockView), (status = "default", body = Document)))]
pub async fn release(
    State(state): State<AppState>,
    Manager(principal): Manager,
    Id(id): Id<BlockId>,
    MaybeIfMatch(version): MaybeIfMatch,
) -> Result<Reply, Problem> {
    let released = state.on_behalf_of(&principal).release_block(id, version).await?;
    Ok(resource(&state, &released.made)?.changed(&released))
}
