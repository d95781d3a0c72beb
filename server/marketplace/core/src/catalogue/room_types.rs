//! Room types: create, change, remove.

use std::sync::Arc;

use holdfast_api_types::error::Error;
use holdfast_engine::catalogue::{RoomType, RoomTypeDraft};
use holdfast_engine::command::{AddRoomType, ChangeRoomType, RemoveRoomType};
use holdfast_engine::ids::{HotelId, RoomTypeId};
use holdfast_engine::{Command, Idempotency, Outcome, Verb};

use super::{check_version, ready};
use crate::app::{Applied, Done, OnBehalfOf};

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
            let (hotel, principal) = (hotel.ix, self.acting());
            Ok::<_, Error>(Verb::AddRoomType(AddRoomType { id, hotel, principal, draft }))
        };
        room_type(self.app.submit_keyed(key, add).await?)
    }

    /// Replaces the room type's data; if the caller names a `version`, it must match. `draft` checks
    /// the data.
    pub async fn change_room_type<E: From<Error>>(
        self,
        id: RoomTypeId,
        version: Option<u32>,
        draft: impl FnOnce() -> Result<RoomTypeDraft, E>,
    ) -> Result<Done<Arc<RoomType>>, E> {
        let (found, _) = self.own_room_type(id)?;
        check_version(version, found.version)?;
        let (ix, principal, draft) = (found.ix, self.acting(), draft()?);
        let verb =
            Verb::ChangeRoomType(ChangeRoomType { room_type: ix, principal, version, draft });
        Ok(room_type(self.app.submit(Command::plain(verb), None).await?)?)
    }

    /// Removes a room type, unless guests could then book nothing at a hotel that is on sale.
    pub async fn remove_room_type(self, id: RoomTypeId) -> Result<Done<Arc<RoomType>>, Error> {
        let (found, hotel) = self.own_room_type(id)?;
        ready::check_without(&hotel, |offering| offering.room_type == found.ix)?;
        let (ix, principal) = (found.ix, self.acting());
        let verb = Verb::RemoveRoomType(RemoveRoomType { room_type: ix, principal });
        room_type(self.app.submit(Command::plain(verb), None).await?)
    }
}

fn room_type(applied: Applied) -> Result<Done<Arc<RoomType>>, Error> {
    applied.of_kind(|outcome| match outcome {
        Outcome::RoomType(room_type) => Ok(room_type),
        other => Err(other),
    })
}
