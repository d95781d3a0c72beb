//! Rate plans: create, change, remove.
//!
//! A draft names its parent plan by public id. The check of the draft resolves it with
//! [`parent_of`], so that all errors are found at once.

use std::sync::Arc;

use holdfast_api_types::error::Error;
use holdfast_engine::catalogue::{RatePlan, RatePlanDraft};
use holdfast_engine::command::{AddRatePlan, ChangeRatePlan, RemoveRatePlan};
use holdfast_engine::ids::{HotelIx, RatePlanId, RatePlanIx, RoomTypeId};
use holdfast_engine::{Command, Idempotency, Outcome, Verb};

use super::{check_version, ready};
use crate::app::{App, Applied, Done, OnBehalfOf};

/// A plan of a hotel by its id.
pub fn parent_of(app: &App, hotel: HotelIx, id: &str) -> Option<RatePlanIx> {
    let reader = app.reader();
    let found = reader.rate_plan_by_id(id.parse().ok()?)?;
    let room_type = reader.room_type(found.room_type)?;
    (room_type.hotel == hotel).then_some(found.ix)
}

impl OnBehalfOf<'_> {
    /// Adds a plan to a room type. `draft` checks it for the hotel.
    pub async fn add_rate_plan<E: From<Error>>(
        self,
        room_type: RoomTypeId,
        key: Idempotency,
        draft: impl FnOnce(HotelIx) -> Result<RatePlanDraft, E>,
    ) -> Result<Done<Arc<RatePlan>>, E> {
        let add = || {
            let (room_type, hotel) = self.own_room_type(room_type)?;
            let id = RatePlanId(self.app.mint(hotel.id.group()));
            let (room_type, principal, draft) = (room_type.ix, self.acting(), draft(hotel.ix)?);
            Ok::<_, E>(Verb::AddRatePlan(AddRatePlan { id, room_type, principal, draft }))
        };
        Ok(rate_plan(self.app.submit_keyed(key, add).await?)?)
    }

    /// Changes a plan; if the caller names a `version`, it must match. `draft` checks it for the
    /// hotel.
    pub async fn change_rate_plan<E: From<Error>>(
        self,
        id: RatePlanId,
        version: Option<u32>,
        draft: impl FnOnce(HotelIx) -> Result<RatePlanDraft, E>,
    ) -> Result<Done<Arc<RatePlan>>, E> {
        let (found, room_type) = self.own_rate_plan(id)?;
        check_version(version, found.version)?;
        let (ix, principal, draft) = (found.ix, self.acting(), draft(room_type.hotel)?);
        let verb =
            Verb::ChangeRatePlan(ChangeRatePlan { rate_plan: ix, principal, version, draft });
        Ok(rate_plan(self.app.submit(Command::plain(verb), None).await?)?)
    }

    /// Removes a plan, unless guests could then book nothing at a hotel that is on sale.
    pub async fn remove_rate_plan(self, id: RatePlanId) -> Result<Done<Arc<RatePlan>>, Error> {
        let (found, room_type) = self.own_rate_plan(id)?;
        let hotel = self.app.reader().hotel(room_type.hotel).ok_or(Error::Internal)?;
        ready::check_without(&hotel, |offering| offering.rate_plan == found.ix)?;
        let (ix, principal) = (found.ix, self.acting());
        let verb = Verb::RemoveRatePlan(RemoveRatePlan { rate_plan: ix, principal });
        rate_plan(self.app.submit(Command::plain(verb), None).await?)
    }
}

fn rate_plan(applied: Applied) -> Result<Done<Arc<RatePlan>>, Error> {
    applied.of_kind(|outcome| match outcome {
        Outcome::RatePlan(rate_plan) => Ok(rate_plan),
        other => Err(other),
    })
}
