//! Turns a requested change into the engine's request: resolves ids, and checks what only staff may say.

use holdfast_api_types::change::ChangeDraft;
use holdfast_api_types::error::{Error, Thing};
use holdfast_api_types::hold::draft::LineDraft;
use holdfast_api_types::problem::Problem;
use holdfast_api_types::room::RoomDraft;
use holdfast_engine::Feature;
use holdfast_engine::booking::rooms::Rooms;
use holdfast_engine::catalogue::{RatePlan, RoomType};
use holdfast_engine::command::HoldLine;
use holdfast_engine::ids::RatePlanIx;
use holdfast_engine::stay::{Move, RoomChange, StayRequest};

use super::Change;
use crate::holds::{check_offered, hold_line, rate_plan_of};

impl Change<'_> {
    pub(super) fn stay_request(&self) -> Result<StayRequest, Error> {
        let ChangeDraft { check_in, check_out, ref lines, ref room, overrides, ref cause, .. } =
            *self.draft;
        let currency = self.found.booking.terms.currency;
        let of_lines = lines.iter().flatten().filter_map(|line| line.agreed_total.as_ref());
        let of_room = room.as_ref().and_then(|room| room.agreed_total.as_ref());
        self.by.check_exceptions(overrides, of_lines.chain(of_room), currency)?;
        let resolved = |lines: &Vec<LineDraft>| {
            lines.iter().enumerate().map(|(at, line)| self.line(line, at)).collect()
        };
        let wanted = StayRequest {
            check_in,
            check_out,
            lines: lines.as_ref().map(resolved).transpose()?,
            room: room.as_ref().map(|room| self.room_change(room).map(Box::new)).transpose()?,
            overrides,
            names_initiator: cause.initiator.is_some()
                && self.by.acting().is_staff()
                && self.by.app.reader().has(Feature::Rooms),
        };
        if wanted.needs_rooms() {
            self.by.app.require(Feature::Rooms)?;
        }
        Ok(wanted)
    }

    fn line(&self, line: &LineDraft, position: usize) -> Result<HoldLine, Error> {
        let terms = &self.found.booking.terms;
        let rate_plan = rate_plan_of(self.by.app, &self.found.hotel, line, position)?;
        if terms.lines.iter().all(|it| it.room_type != rate_plan.room_type) {
            check_offered(self.by.app, line, position)?;
        }
        let whole = terms.stay().with(self.draft.check_in, self.draft.check_out);
        let stay =
            line.check_in.or(line.check_out).map(|_| whole.with(line.check_in, line.check_out));
        Ok(HoldLine { stay, ..hold_line(line, &rate_plan) })
    }

    fn room_change(&self, draft: &RoomDraft) -> Result<RoomChange, Error> {
        let RoomDraft { number, gives_up, from, check_in, check_out, adults, .. } = *draft;
        let room = self.found.booking.terms.room(number).ok_or(Error::NotFound(Thing::Room))?;
        if room.is_given_up {
            return Err(Error::RoomGivenUp);
        }
        if from.is_some_and(|from| !room.stay().with(check_in, check_out).contains(from)) {
            return Err(
                Problem::field("/from", "field.range", "must be one of the room's nights").into()
            );
        }
        Ok(RoomChange {
            number,
            gives_up,
            moves: self.plan_of_move(draft, &room)?.map(|rate_plan| Move { rate_plan, from }),
            check_in,
            check_out,
            adults,
            children: draft.children.clone(),
            agreed_total: draft.agreed_total.as_ref().map(|total| total.amount),
        })
    }

    fn plan_of_move(&self, draft: &RoomDraft, room: &Rooms) -> Result<Option<RatePlanIx>, Error> {
        let reader = self.by.app.reader();
        let is_open = |it: &RoomType| {
            it.hotel == self.found.hotel.ix
                && (reader.is_offered(it)
                    || room.nights.iter().any(|night| night.room_type == it.ix))
        };
        let room_type = draft.room_type_id.as_ref().map(|id| {
            let found = id.parse().ok().and_then(|id| reader.room_type_by_id(id));
            found.filter(|it| is_open(it)).ok_or(Error::NotFound(Thing::RoomType))
        });
        let room_type = room_type.transpose()?;
        let Some(id) = &draft.rate_plan_id else {
            return room_type.map(|room_type| self.plan_like(room, &room_type)).transpose();
        };
        let plan = id.parse().ok().and_then(|id| reader.rate_plan_by_id(id)).filter(|plan| {
            !plan.removed
                && room_type.is_none_or(|named| named.ix == plan.room_type)
                && reader.room_type(plan.room_type).is_some_and(|it| is_open(&it))
        });
        plan.map(|plan| Some(plan.ix)).ok_or(Error::NotFound(Thing::RatePlan))
    }

    /// The one plan of a room type that is most like the room's: itself, then by conditions, then by name.
    fn plan_like(&self, room: &Rooms, room_type: &RoomType) -> Result<RatePlanIx, Error> {
        let reader = self.by.app.reader();
        let own = room
            .nights
            .last()
            .and_then(|night| reader.rate_plan(night.rate_plan))
            .ok_or(Error::Internal)?;
        let likeness = |plan: &RatePlan| {
            let has_conditions = plan.draft.policy == own.draft.policy
                && plan.draft.meal_plan == own.draft.meal_plan;
            (plan.ix == own.ix, has_conditions, plan.draft.name == own.draft.name)
        };
        let plans = room_type.rate_plans.iter().filter_map(|ix| reader.rate_plan(*ix));
        let mut plans: Vec<_> =
            plans.filter(|plan| !plan.removed).map(|plan| (likeness(&plan), plan.ix)).collect();
        plans.sort_unstable();
        match plans.as_slice() {
            [.., second, best] if second.0 == best.0 => {
                let detail = "is required, because the room type has several plans";
                Err(Problem::field("/rate_plan_id", "field.required", detail).into())
            }
            [.., best] => Ok(best.1),
            [] => Err(Error::NotFound(Thing::RatePlan)),
        }
    }
}
