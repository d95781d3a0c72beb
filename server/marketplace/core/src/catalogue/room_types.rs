//! Room types: create, change, remove.

use std::sync::Arc;

use holdfast_api_types::error::Error;
use holdfast_api_types::room_type::RoomTypeBody;
use holdfast_engine::catalogue::{RoomType, RoomTypeDraft};
use holdfast_engine::command::{AddRoomType, ChangeRoomType, RemoveRoomType};
use holdfast_engine::ids::{HotelId, RoomTypeId};
use holdfast_engine::{Command, Idempotency, Verb};

use super::{check_version, ready};
use crate::app::{Done, OnBehalfOf};

impl OnBehalfOf<'_> {
    /// Adds a room type to one of the caller's hotels.
    pub async fn add_room_type(
        self,
        hotel: HotelId,
        draft: RoomTypeDraft,
        key: Idempotency,
    ) -> Result<Done<Arc<RoomType>>, Error> {
        let add = || {
            let hotel = self.own_hotel(hotel)?;
            let id = RoomTypeId(self.app.mint(hotel.id.group()));
            let add = AddRoomType { id, hotel: hotel.ix, principal: self.acting(), draft };
            Ok::<_, Error>(Verb::AddRoomType(add))
        };
        self.app.submit_keyed(key, add).await?.of_kind(outcome_of!(RoomType))
    }

    /// Replaces the room type's data; if the caller names a `version`, it must match.
    pub async fn change_room_type(
        self,
        id: RoomTypeId,
        version: Option<u32>,
        body: &RoomTypeBody,
    ) -> Result<Done<Arc<RoomType>>, Error> {
        let (found, _) = self.own_room_type(id)?;
        check_version(version, found.version)?;
        let draft = body.check()?;
        let change =
            ChangeRoomType { room_type: found.ix, principal: self.acting(), version, draft };
        let applied = self.app.submit(Command::plain(Verb::ChangeRoomType(change)), None).await?;
        applied.of_kind(outcome_of!(RoomType))
    }

    /// Removes a room type, unless guests could then book nothing at a hotel that is on sale.
    pub async fn remove_room_type(self, id: RoomTypeId) -> Result<Done<Arc<RoomType>>, Error> {
        let (found, hotel) = self.own_room_type(id)?;
        ready::check_without(&hotel, |offering| offering.room_type == found.ix)?;
        let remove = RemoveRoomType { room_type: found.ix, principal: self.acting() };
        let applied = self.app.submit(Command::plain(Verb::RemoveRoomType(remove)), None).await?;
        applied.of_kind(outcome_of!(RoomType))
    }
}
