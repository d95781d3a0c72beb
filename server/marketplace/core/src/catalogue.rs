//! What partners sell: hotels, room types, rate plans, blocks and promotions, and the decisions of
//! admins.
//!
//! **Invariant:** something that belongs to another partner gets the same answer as something that
//! does not exist.

/// For `Applied::of_kind`: the content of this variant of `Outcome`.
macro_rules! outcome_of {
    ($variant:ident) => {
        |outcome| match outcome {
            holdfast_engine::Outcome::$variant(made) => Ok(made),
            other => Err(other),
        }
    };
}

pub mod additions;
pub mod blocks;
pub mod codes;
mod contact;
pub mod example;
pub mod hotels;
pub mod moderation;
pub mod partners;
pub mod promos;
pub mod rate_plans;
pub mod ready;
pub mod room_types;
pub mod taxes;
pub mod view;

use std::sync::Arc;

use holdfast_api_types::error::{Error, Thing};
use holdfast_engine::block::Block;
use holdfast_engine::catalogue::{Hotel, RatePlan, RoomType};
use holdfast_engine::command::AddPartner;
use holdfast_engine::ids::{BlockId, HotelId, HotelIx, PartnerId, RatePlanId, RoomTypeId};
use holdfast_engine::{Command, Verb};

use crate::app::{App, OnBehalfOf};

impl App {
    /// The hotels of all partners, in every status, oldest first.
    pub fn all_hotels(&self) -> impl Iterator<Item = Arc<Hotel>> {
        (0..self.reader().hotels_count()).filter_map(|at| self.reader().hotel(HotelIx(at)))
    }

    /// Oldest first, without removed ones.
    pub fn room_types_of(&self, hotel: &Hotel) -> impl Iterator<Item = Arc<RoomType>> {
        let all = hotel.room_types.iter().filter_map(|ix| self.reader().room_type(*ix));
        all.filter(|room_type| !room_type.removed)
    }

    /// Oldest first, without removed ones.
    pub fn rate_plans_of(&self, room_type: &RoomType) -> impl Iterator<Item = Arc<RatePlan>> {
        let all = room_type.rate_plans.iter().filter_map(|ix| self.reader().rate_plan(*ix));
        all.filter(|rate_plan| !rate_plan.removed)
    }
}

impl OnBehalfOf<'_> {
    /// The hotel, if this principal manages it.
    pub fn own_hotel(self, id: HotelId) -> Result<Arc<Hotel>, Error> {
        let hotel = self.app.reader().hotel_by_id(id);
        hotel.filter(|hotel| self.principal.manages(hotel)).ok_or(Error::NotFound(Thing::Hotel))
    }

    /// The room type with its hotel, if this principal manages them.
    pub fn own_room_type(self, id: RoomTypeId) -> Result<(Arc<RoomType>, Arc<Hotel>), Error> {
        let found = self.app.reader().room_type_by_id(id).filter(|it| !it.removed);
        let hotel = found.as_ref().and_then(|it| self.managed_hotel(it.hotel));
        found.zip(hotel).ok_or(Error::NotFound(Thing::RoomType))
    }

    /// The rate plan with its room type, if this principal manages them.
    pub fn own_rate_plan(self, id: RatePlanId) -> Result<(Arc<RatePlan>, Arc<RoomType>), Error> {
        let found = self.app.reader().rate_plan_by_id(id).filter(|it| !it.removed);
        let room_type = found.as_ref().and_then(|it| self.app.reader().room_type(it.room_type));
        let room_type =
            room_type.filter(|it| !it.removed && self.managed_hotel(it.hotel).is_some());
        found.zip(room_type).ok_or(Error::NotFound(Thing::RatePlan))
    }

    /// The block with its hotel, if this principal manages it.
    pub fn own_block(self, id: BlockId) -> Result<(Block, Arc<Hotel>), Error> {
        let found = self.app.reader().block(id);
        let hotel = found.as_ref().and_then(|it| self.managed_hotel(it.hotel));
        found.zip(hotel).ok_or(Error::NotFound(Thing::Block))
    }

    fn managed_hotel(self, hotel: HotelIx) -> Option<Arc<Hotel>> {
        self.app.reader().hotel(hotel).filter(|hotel| self.principal.manages(hotel))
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
