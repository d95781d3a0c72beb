//! Group blocks: create, change, release.

use std::sync::Arc;

use holdfast_api_types::block::BlockFields;
use holdfast_api_types::error::{Error, Thing};
use holdfast_engine::block::{Block, BlockDraft, BlockLine};
use holdfast_engine::catalogue::Hotel;
use holdfast_engine::command::{AddBlock, ChangeBlock, ReleaseBlock};
use holdfast_engine::ids::BlockId;
use holdfast_engine::{Command, Idempotency, Outcome, Verb};

use crate::app::{App, Applied, Done, OnBehalfOf};

impl OnBehalfOf<'_> {
    /// Adds a block to one of the caller's hotels.
    pub async fn add_block(
        self,
        hotel: &Hotel,
        fields: &BlockFields,
        key: Idempotency,
    ) -> Result<Done<Arc<Block>>, Error> {
        let add = || {
            let id = BlockId(self.app.mint(hotel.id.group()));
            let draft = resolve_block(fields, self.app, hotel)?;
            let (hotel, principal) = (hotel.ix, self.acting());
            Ok::<_, Error>(Verb::AddBlock(AddBlock { id, hotel, principal, draft }))
        };
        block(self.app.submit_keyed(key, add).await?)
    }

    /// Changes a block of this hotel based on `found`, whose version must still be current.
    pub async fn change_block(
        self,
        found: &Block,
        hotel: &Hotel,
        fields: &BlockFields,
    ) -> Result<Done<Arc<Block>>, Error> {
        let draft = resolve_block(fields, self.app, hotel)?;
        let (id, principal, version) = (found.id, self.acting(), Some(found.version));
        let verb = Verb::ChangeBlock(ChangeBlock { block: id, principal, version, draft });
        block(self.app.submit(Command::plain(verb), None).await?)
    }

    /// Releases the remaining rooms. A repetition returns the first answer.
    pub async fn release_block(
        self,
        id: BlockId,
        version: Option<u32>,
    ) -> Result<Done<Arc<Block>>, Error> {
        self.own_block(id)?;
        let principal = self.acting();
        let verb = Verb::ReleaseBlock(ReleaseBlock { block: id, principal, version });
        block(self.app.submit(Command::plain(verb), None).await?)
    }
}

fn block(applied: Applied) -> Result<Done<Arc<Block>>, Error> {
    applied.of_kind(|outcome| match outcome {
        Outcome::Block(block) => Ok(block),
        other => Err(other),
    })
}

fn resolve_block(fields: &BlockFields, app: &App, hotel: &Hotel) -> Result<BlockDraft, Error> {
    let mut lines = Vec::with_capacity(fields.lines.len());
    for (id, rooms) in &fields.lines {
        let room_type = id
            .and_then(|id| app.reader().room_type_by_id(id))
            .filter(|room_type| room_type.hotel == hotel.ix)
            .ok_or(Error::NotFound(Thing::RoomType))?;
        lines.push(BlockLine { room_type: room_type.ix, rooms: *rooms });
    }
    let (name, stay) = (fields.name.clone(), fields.stay);
    let (definite, release_on) = (fields.definite, fields.release_on);
    Ok(BlockDraft { name, stay, lines, definite, release_on })
}
