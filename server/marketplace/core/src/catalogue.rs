//! What partners sell: hotels, room types, rate plans, blocks and promotions, and the decisions of
//! admins.
//!
//! **Invariant:** something that belongs to another partner gets the same answer as something that
//! does not exist.

pub mod blocks;
pub mod hotels;
pub mod moderation;
pub mod partners;
pub mod promos;
pub mod rate_plans;
pub mod ready;
pub mod room_types;

use std::sync::Arc;

use holdfast_api_types::error::{Error, Thing};
use holdfast_engine::block::Block;
use holdfast_engine::catalogue::{Hotel, RatePlan, RoomType};
use holdfast_engine::command::{AddPartner, SetTaxes};
use holdfast_engine::ids::{BlockId, HotelId, PartnerId, RatePlanId, RoomTypeId};
use holdfast_engine::quote::tax::Table;
use holdfast_engine::{Command, Outcome, Verb};

use crate::app::{App, Done, OnBehalfOf};

impl OnBehalfOf<'_> {
    /// The hotel, if this principal manages it.
    pub fn own_hotel(self, id: HotelId) -> Result<Arc<Hotel>, Error> {
        let hotel = self.app.reader().hotel_by_id(id);
        hotel
            .filter(|hotel| self.acting().acts_for(hotel.partner))
            .ok_or(Error::NotFound(Thing::Hotel))
    }

    /// The room type with its hotel, if this principal manages them.
    pub fn own_room_type(self, id: RoomTypeId) -> Result<(Arc<RoomType>, Arc<Hotel>), Error> {
        let reader = self.app.reader();
        reader
            .room_type_by_id(id)
            .filter(|room_type| !room_type.removed)
            .and_then(|room_type| Some((reader.hotel(room_type.hotel)?, room_type)))
            .filter(|(hotel, _)| self.acting().acts_for(hotel.partner))
            .map(|(hotel, room_type)| (room_type, hotel))
            .ok_or(Error::NotFound(Thing::RoomType))
    }

    /// The rate plan with its room type, if this principal manages them.
    pub fn own_rate_plan(self, id: RatePlanId) -> Result<(Arc<RatePlan>, Arc<RoomType>), Error> {
        let reader = self.app.reader();
        let found = reader.rate_plan_by_id(id).and_then(|rate_plan| {
            let room_type = reader.room_type(rate_plan.room_type)?;
            if rate_plan.removed || room_type.removed {
                return None;
            }
            let hotel = reader.hotel(room_type.hotel)?;
            self.acting().acts_for(hotel.partner).then_some((rate_plan, room_type))
        });
        found.ok_or(Error::NotFound(Thing::RatePlan))
    }

    /// The block with its hotel, if this principal manages it.
    pub fn own_block(self, id: BlockId) -> Result<(Block, Arc<Hotel>), Error> {
        let reader = self.app.reader();
        reader
            .block(id)
            .and_then(|block| Some((reader.hotel(block.hotel)?, block)))
            .filter(|(hotel, _)| self.acting().acts_for(hotel.partner))
            .map(|(hotel, block)| (block, hotel))
            .ok_or(Error::NotFound(Thing::Block))
    }

    /// Registers a partner on first use.
    pub async fn make_known(self, id: PartnerId) -> Result<(), Error> {
        if self.app.reader().partner(id).is_none() {
            // Adding a known partner changes nothing, so two concurrent first requests are
            // harmless.
            let add = AddPartner { id, name: self.principal.subject.clone() };
            self.app.submit(Command::plain(Verb::AddPartner(add)), None).await?;
        }
        Ok(())
    }
}

/// Refuses if the caller saw another version than `now`.
pub fn check_version(seen: Option<u32>, now: u32) -> Result<(), Error> {
    if seen.is_some_and(|seen| seen != now) { Err(Error::VersionMismatch) } else { Ok(()) }
}

/// Writes an entry of the tax table.
pub async fn set_taxes(app: &App, taxes: SetTaxes) -> Result<Done<Arc<Table>>, Error> {
    let applied = app.submit(Command::plain(Verb::SetTaxes(taxes)), None).await?;
    applied.of_kind(|outcome| match outcome {
        Outcome::Taxes(table) => Ok(table),
        other => Err(other),
    })
}
