//! Lays out the nights and conditions that an edit gives to rooms, before anything is priced.

use super::Change;
use super::edit::Edit;
use crate::booking::Status;
use crate::booking::rooms::{Conditions, RoomNight, Rooms};
use crate::catalogue::DateChanges;
use crate::civil::Night;
use crate::money::Amount;
use crate::refusal::{Code, Refusal};
use crate::stay::dates::DateRules;

/// Where a night of a changed room comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Source {
    /// It is over, and cannot change.
    Past,
    Kept,
    /// The hotel has moved it at its own wish. It still has its price.
    MovedByHotel,
    /// The guest has moved it. Like an added night, it has no price yet.
    Moved,
    Added,
}

impl Source {
    /// Whether the room did not have this night on this plan.
    pub const fn is_taken(self) -> bool {
        !matches!(self, Self::Past | Self::Kept)
    }

    pub const fn is_unpriced(self) -> bool {
        matches!(self, Self::Moved | Self::Added)
    }

    /// Whether it is open, and begins with the price that it was sold at.
    pub const fn is_carried(self) -> bool {
        matches!(self, Self::Kept | Self::MovedByHotel)
    }
}

/// Equal rooms before and after a change.
#[derive(Debug, Clone)]
pub(super) struct Layout {
    /// Without nights if they are added.
    pub before: Rooms,
    pub after: Rooms,
    /// For each night of `after`. Empty if the edit leaves the rooms alone, or gives up all their nights.
    pub sources: Vec<Source>,
    /// Whether the edit gives them up. They keep the nights that are over.
    pub gives_up: bool,
    pub agreed_total: Option<Amount>,
    pub is_free_upgrade: bool,
}

impl Layout {
    /// The nights of `after` that have such a source.
    pub fn nights(&mut self, is_meant: fn(Source) -> bool) -> Vec<(Night, &mut RoomNight)> {
        let all = self.after.stay().dates().zip(self.after.nights.iter_mut()).zip(&self.sources);
        all.filter(|(_, source)| is_meant(**source)).map(|(night, _)| night).collect()
    }

    pub fn takes_nights(&self) -> bool {
        self.sources.iter().any(|source| source.is_taken())
    }

    pub fn has_new_guests(&self) -> bool {
        let mut children = self.before.children.iter();
        // Both lists are sorted.
        self.after.adults > self.before.adults
            || !self.after.children.iter().all(|age| children.any(|known| known == age))
    }

    pub fn takes_more(&self) -> bool {
        self.takes_nights() || self.has_new_guests()
    }
}

impl Change<'_> {
    pub(super) fn lay_out(&self, before: Rooms, edit: &Edit) -> Result<Layout, Refusal> {
        let mut layout = Layout {
            after: before.clone(),
            before,
            sources: Vec::new(),
            gives_up: edit.gives_up,
            agreed_total: None,
            is_free_upgrade: false,
        };
        let Layout { before, after, sources, .. } = &mut layout;
        let today = self.today();
        if edit.gives_up {
            match today.0.saturating_sub(before.check_in.0) {
                0 => after.is_given_up = true,
                over => after.nights.0.truncate(over.into()),
            }
        } else if *edit != Edit::none(before) {
            self.check_dates(before, edit)?;
            after.check_in = edit.stay.check_in;
            after.adults = edit.adults;
            after.children.clone_from(&edit.children);
            let nights = edit.stay.dates().map(|date| self.night_of(before, edit, date, today));
            (after.nights.0, *sources) = nights.collect::<Result<_, _>>()?;
            let is_new = |total: &Amount| after != before || *total != before.room_total();
            layout.agreed_total = edit.agreed_total.filter(is_new);
            self.check_dates_may_move(&layout)?;
            self.set_conditions(&mut layout)?;
        }
        Ok(layout)
    }

    /// Whether the guests of these rooms are in the hotel, or were due on an earlier day.
    pub(super) fn has_arrived(&self, rooms: &Rooms) -> bool {
        let is_checked_in = self.booking.status == Status::CheckedIn;
        !rooms.nights.is_empty() && rooms.check_in < self.today().plus(is_checked_in.into())
    }

    fn check_dates(&self, before: &Rooms, edit: &Edit) -> Result<(), Refusal> {
        let today = self.today();
        let old = Some(before.stay()).filter(|stay| stay.nights() > 0);
        let moves_past_arrival =
            old.is_some_and(|old| old.check_in < today && old.check_in != edit.stay.check_in);
        let has_other_party = edit.adults != before.adults || edit.children != before.children;
        let has_other_plan = edit
            .moves
            .iter()
            .any(|it| before.nights.iter().all(|own| own.rate_plan != it.rate_plan));
        if moves_past_arrival
            || ((has_other_party || has_other_plan) && edit.stay.check_out <= today)
        {
            return Err(Code::BookingState.into());
        }
        DateRules::of(self.hotel, today, self.wanted.overrides).check(
            self.shared,
            edit.stay,
            old,
        )?;
        // Only guests who have overstayed the booking get a night that is over, and only a kept one.
        let (first_kept, _) = self.shared.window().unwrap_or_default();
        let adds_past = old.is_some_and(|old| {
            let first = if old.check_out == self.booking.terms.check_out {
                first_kept.min(today)
            } else {
                today
            };
            old.check_out < first.min(edit.stay.check_out)
        });
        if adds_past { Err(Code::StayInPast.into()) } else { Ok(()) }
    }

    /// An added night has the plan and meals of the nearest night that the room has, unless it is moved.
    fn night_of(
        &self,
        before: &Rooms,
        edit: &Edit,
        date: Night,
        today: Night,
    ) -> Result<(RoomNight, Source), Code> {
        // On wholly other dates, its guests change rooms after as many nights as before.
        let keeps_nights = edit.stay.within(before.stay()).nights() > 0;
        let first = if keeps_nights { before.check_in } else { edit.stay.check_in };
        let position = usize::from(date.0.saturating_sub(first.0));
        let nearest = before.nights.get(position).or(before.nights.last());
        let own = nearest.filter(|_| before.stay().contains(date));
        let moved = edit.moves.iter().rfind(|it| it.from.is_none_or(|from| from <= date));
        let rate_plan = moved
            .map(|it| it.rate_plan)
            .or(nearest.map(|it| it.rate_plan))
            .ok_or(Code::Invariant)?;
        match own {
            Some(own) if date < today => return Ok((own.clone(), Source::Past)),
            Some(own) if own.rate_plan == rate_plan => return Ok((own.clone(), Source::Kept)),
            _ => {}
        }
        let tariff = self.tariff(rate_plan)?;
        if tariff.plan.removed || tariff.room_type.removed {
            return Err(Code::NotFound);
        }
        let room_type = tariff.room_type.ix;
        let sold = nearest
            .filter(|it| it.rate_plan == rate_plan && !it.is_moved_by_hotel)
            .and_then(|it| it.meals);
        let unpriced =
            RoomNight::unpriced(room_type, rate_plan, sold.or(Some(tariff.plan.draft.meal_plan)));
        Ok(match own {
            Some(own) if self.is_hotels_move() => (
                RoomNight { room_type, rate_plan, is_moved_by_hotel: true, ..own.clone() },
                Source::MovedByHotel,
            ),
            Some(_) => (unpriced, Source::Moved),
            None => (unpriced, Source::Added),
        })
    }

    fn is_hotels_move(&self) -> bool {
        self.wanted.names_initiator && !self.is_guests_wish()
    }

    /// Whether its plan lets the guest move the dates only while cancelling is free, and it is not.
    fn has_fixed_dates(&self, rooms: &Rooms) -> bool {
        rooms.conditions.date_changes == DateChanges::WhileFree
            && rooms.cancelling(self.now) > Amount::ZERO
    }

    /// The arrival is what is fixed. Otherwise a guest could extend a stay, and then drop its first nights.
    fn check_dates_may_move(&self, Layout { before, after, .. }: &Layout) -> Result<(), Code> {
        let is_bound =
            self.is_guests_wish() && !self.wanted.overrides && self.has_fixed_dates(before);
        if is_bound && after.check_in != before.check_in { Err(Code::DatesFixed) } else { Ok(()) }
    }

    /// Another plan brings its conditions, unless the hotel wishes it.
    fn set_conditions(
        &self,
        Layout { before, after, sources, .. }: &mut Layout,
    ) -> Result<(), Code> {
        let is_other_plan = |(night, source): &(&RoomNight, &Source)| match source {
            Source::Added => before.nights.iter().all(|own| own.rate_plan != night.rate_plan),
            _ => **source == Source::Moved,
        };
        let other = after.nights.iter().zip(sources.iter()).rfind(is_other_plan);
        let mut has_new_deadlines = before.nights.is_empty() || after.check_in != before.check_in;
        if let Some((night, _)) = other.filter(|_| !self.is_hotels_move()) {
            let new =
                Conditions::of(&self.tariff(night.rate_plan)?.plan.draft, after.numbers.clone());
            let date_changes = if self.has_fixed_dates(before) {
                DateChanges::WhileFree
            } else {
                new.date_changes
            };
            after.conditions = Conditions { date_changes, ..new };
            has_new_deadlines = true;
        }
        if has_new_deadlines {
            after.conditions.deadlines =
                after.conditions.policy.deadlines(after.check_in, self.zone);
        }
        Ok(())
    }
}
