//! The nights and conditions that an edit gives to a room, before anything is priced.

use std::ops::Range;

use holdfast_engine::Code;
use holdfast_engine::booking::Status;
use holdfast_engine::catalogue::DateChanges;

use super::super::Plan;
use super::super::money::Shares;
use super::change::Change;
use super::edits::Edit;
use super::{Room, RoomNight};

/// Where a night of a changed room comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Source {
    Past,
    Kept,
    MovedByHotel,
    Moved,
    Added,
}

/// Nights that the room did not have on this plan.
pub(super) const TAKEN: &[Source] = &[Source::MovedByHotel, Source::Moved, Source::Added];
/// Nights that get today's price.
pub(super) const UNPRICED: &[Source] = &[Source::Moved, Source::Added];
/// Open nights that begin with the price that they were sold at.
pub(super) const CARRIED: &[Source] = &[Source::Kept, Source::MovedByHotel];

#[derive(Debug, Clone)]
pub(super) struct Layout {
    pub before: Room,
    pub after: Room,
    /// For each night of `after`. Empty if the room is left alone or given up.
    pub sources: Vec<Source>,
    /// See [`super::edits::peers`].
    pub peers: Range<u16>,
    pub agreed_total: Option<i64>,
    pub is_free_upgrade: bool,
}

impl Layout {
    /// The positions of the nights that have one of these sources.
    pub(super) fn positions(&self, sources: &[Source]) -> Vec<usize> {
        (0..self.sources.len()).filter(|&at| sources.contains(&self.sources[at])).collect()
    }

    /// Whether the room changes in another way than by being given up.
    pub(super) fn is_edited(&self) -> bool {
        !self.sources.is_empty() && self.after != self.before
    }
}

impl Change<'_> {
    /// A plan of the booking's hotel, even if it was removed.
    pub(super) fn plan(&self, ix: u32) -> Result<&Plan, Code> {
        let plan = self.model.plans.get(ix as usize).ok_or(Code::NotFound)?;
        let hotel = self.model.room_types[plan.room_type as usize].hotel;
        if hotel == self.booking.hold.hotel { Ok(plan) } else { Err(Code::NotFound) }
    }

    pub(super) fn shares_today(&self, check_in: u16) -> Shares {
        self.model.shares(&self.hotel.draft, check_in, self.booking.hold.taxes)
    }

    pub(super) fn has_arrived(&self, room: &Room) -> bool {
        let is_checked_in = self.booking.status == Status::CheckedIn;
        !room.nights.is_empty() && room.check_in < self.today + u16::from(is_checked_in)
    }

    fn is_hotels_move(&self) -> bool {
        self.wanted.names_initiator && !self.is_guests_wish
    }

    fn has_fixed_dates(&self, room: &Room) -> bool {
        room.date_changes == DateChanges::WhileFree && self.cancelling(room) > 0
    }

    pub(super) fn lay_out(
        &self,
        room: &Room,
        edit: &Edit,
        peers: Range<u16>,
    ) -> Result<Layout, Code> {
        let mut layout = Layout {
            before: room.clone(),
            after: room.clone(),
            sources: Vec::new(),
            peers,
            agreed_total: None,
            is_free_upgrade: false,
        };
        if edit.gives_up && room.check_in < self.today {
            layout.after.nights.retain(|night| night.date < self.today);
        } else if edit.gives_up {
            layout.after.is_given_up = true;
        }
        if edit.gives_up || *edit == Edit::none(room) {
            return Ok(layout);
        }
        self.check_dates(room, edit)?;
        layout.after.check_in = edit.stay.start;
        layout.after.party.clone_from(&edit.party);
        layout.after.nights.clear();
        for date in edit.stay.clone() {
            let (night, source) = self.night_of(room, edit, date)?;
            layout.after.nights.push(night);
            layout.sources.push(source);
        }
        layout.agreed_total =
            edit.agreed_total.filter(|&total| layout.is_edited() || total != room.total());
        let moves_dates = edit.stay.start != room.check_in;
        let is_bound = self.is_guests_wish && !self.wanted.overrides;
        if moves_dates && is_bound && self.has_fixed_dates(room) {
            return Err(Code::DatesFixed);
        }
        self.set_conditions(&mut layout);
        Ok(layout)
    }

    fn check_dates(&self, room: &Room, edit: &Edit) -> Result<(), Code> {
        let today = self.today;
        let old = room.stay();
        let new = &edit.stay;
        let is_added = old.is_empty();
        let moves_in = is_added || new.start != old.start;
        let moves_out = is_added || new.end != old.end;
        let longest = if self.wanted.overrides { 365 } else { self.hotel.draft.max_stay };
        // Only guests who have overstayed the booking get a night that is over.
        let has_other_plan =
            edit.moves.iter().any(|(_, plan)| room.nights.iter().all(|own| own.rate_plan != *plan));
        let leaves_last = old.end == self.booking.hold.check_out;
        let first_on_sale = if leaves_last { today.min(self.model.window.0) } else { today };
        let rules = [
            (!is_added && moves_in && old.start < today, Code::BookingState),
            ((edit.party != room.party || has_other_plan) && new.end <= today, Code::BookingState),
            (new.start >= new.end, Code::StayTooShort),
            (new.len() > old.len().max(usize::from(longest)), Code::StayTooLong),
            (moves_in && new.start < today, Code::StayInPast),
            (moves_out && new.end < today, Code::StayInPast),
            (moves_out && new.end > self.model.window.1, Code::StayBeyondHorizon),
            (!is_added && old.end < new.end.min(first_on_sale), Code::StayInPast),
        ];
        rules.iter().find(|rule| rule.0).map_or(Ok(()), |rule| Err(rule.1))
    }

    fn night_of(&self, room: &Room, edit: &Edit, date: u16) -> Result<(RoomNight, Source), Code> {
        let keeps_nights = room.nights.iter().any(|night| edit.stay.contains(&night.date));
        let like = if keeps_nights { date } else { room.check_in + (date - edit.stay.start) };
        let nearest = room.nights.iter().min_by_key(|night| night.date.abs_diff(like));
        let own = nearest.filter(|night| night.date == date);
        let rate_plan = match edit.moves.iter().rfind(|(from, _)| *from <= date) {
            Some(&(_, rate_plan)) => rate_plan,
            None => nearest.expect("an added room has a move").rate_plan,
        };
        match own {
            Some(own) if date < self.today => return Ok((own.clone(), Source::Past)),
            Some(own) if own.rate_plan == rate_plan => return Ok((own.clone(), Source::Kept)),
            _ => {}
        }
        let plan = self.plan(rate_plan)?;
        let room_type = plan.room_type;
        if plan.removed || self.model.room_types[room_type as usize].removed {
            return Err(Code::NotFound);
        }
        let mut unpriced =
            RoomNight::unpriced(date, room_type, rate_plan, self.shares_today(edit.stay.start));
        unpriced.meals = match nearest {
            Some(night) if night.rate_plan == rate_plan && !night.is_moved_by_hotel => night.meals,
            _ => Some(plan.draft.meal_plan),
        };
        Ok(match own {
            Some(own) if self.is_hotels_move() => (
                RoomNight { room_type, rate_plan, is_moved_by_hotel: true, ..own.clone() },
                Source::MovedByHotel,
            ),
            Some(_) => (unpriced, Source::Moved),
            None => (unpriced, Source::Added),
        })
    }

    /// Another plan brings its conditions, unless the hotel wishes it.
    fn set_conditions(&self, layout: &mut Layout) {
        let last_on_other_plan = layout.positions(UNPRICED).into_iter().rfind(|&at| {
            let rate_plan = layout.after.nights[at].rate_plan;
            layout.sources[at] == Source::Moved
                || layout.before.nights.iter().all(|night| night.rate_plan != rate_plan)
        });
        let Some(at) = last_on_other_plan.filter(|_| !self.is_hotels_move()) else { return };
        let room = &mut layout.after;
        let plan = &self.model.plans[room.nights[at].rate_plan as usize].draft;

        room.policy = plan.policy.as_ref().clone();
        room.deposit = plan.deposit;
        room.sold_with = layout.peers.clone();
        if !self.has_fixed_dates(&layout.before) {
            room.date_changes = plan.date_changes;
        }
    }
}
