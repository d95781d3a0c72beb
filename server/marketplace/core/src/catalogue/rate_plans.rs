//! Rate plans: create, change, remove.

use std::sync::Arc;

use holdfast_api_types::error::Error;
use holdfast_api_types::rate_plan::RatePlanBody;
use holdfast_engine::catalogue::{RatePlan, RatePlanDraft};
use holdfast_engine::command::{AddRatePlan, ChangeRatePlan, RemoveRatePlan};
use holdfast_engine::ids::{HotelIx, RatePlanId, RoomTypeId};
use holdfast_engine::{Command, Idempotency, Verb};

use super::{check_version, ready};
use crate::app::{App, Done, OnBehalfOf};

impl App {
    /// Checks a plan of this hotel. That includes finding its parent plan, so that all errors are
    /// reported at once.
    pub fn check_rate_plan(
        &self,
        hotel: HotelIx,
        body: &RatePlanBody,
    ) -> Result<RatePlanDraft, Error> {
        let parent = |id: &str| {
            let found = self.reader().rate_plan_by_id(id.parse().ok()?)?;
            (self.reader().room_type(found.room_type)?.hotel == hotel).then_some(found.ix)
        };
        Ok(body.check(parent)?)
    }
}

impl OnBehalfOf<'_> {
    /// Adds a plan to a room type.
    pub async fn add_rate_plan(
        self,
        room_type: RoomTypeId,
        body: &RatePlanBody,
        key: Idempotency,
    ) -> Result<Done<Arc<RatePlan>>, Error> {
        let add = || {
            let (room_type, hotel) = self.own_room_type(room_type)?;
            let id = RatePlanId(self.app.mint(hotel.id.group()));
            let draft = self.app.check_rate_plan(hotel.ix, body)?;
            let add = AddRatePlan { id, room_type: room_type.ix, principal: self.acting(), draft };
            Ok::<_, Error>(Verb::AddRatePlan(add))
        };
        self.app.submit_keyed(key, add).await?.of_kind(outcome_of!(RatePlan))
    }

    /// Changes a plan; if the caller names a `version`, it must match.
    pub async fn change_rate_plan(
        self,
        id: RatePlanId,
        version: Option<u32>,
        body: &RatePlanBody,
    ) -> Result<Done<Arc<RatePlan>>, Error> {
        let (found, room_type) = self.own_rate_plan(id)?;
        check_version(version, found.version)?;
        let draft = self.app.check_rate_plan(room_type.hotel, body)?;
        let change =
            ChangeRatePlan { rate_plan: found.ix, principal: self.acting(), version, draft };
        let applied = self.app.submit(Command::plain(Verb::ChangeRatePlan(change)), None).await?;
        applied.of_kind(outcome_of!(RatePlan))
    }

    /// Removes a plan, unless guests could then book nothing at a hotel that is on sale.
    pub async fn remove_rate_plan(self, id: RatePlanId) -> Result<Done<Arc<RatePlan>>, Error> {
        let (found, room_type) = self.own_rate_plan(id)?;
        let hotel = self.app.reader().hotel(room_type.hotel).ok_or(Error::Internal)?;
        ready::check_without(&hotel, |offering| offering.rate_plan == found.ix)?;
        let remove = RemoveRatePlan { rate_plan: found.ix, principal: self.acting() };
        let applied = self.app.submit(Command::plain(Verb::RemoveRatePlan(remove)), None).await?;
        applied.of_kind(outcome_of!(RatePlan))
    }
}
