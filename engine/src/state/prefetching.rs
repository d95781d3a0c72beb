//! Prefetches what the next commands of an entry, or the next items of a batch, will touch.
//!
//! A hold touches a dozen places that nobody has touched for minutes, and waiting for one after
//! another is most of its cost. So the places of several commands are prefetched together, in
//! rounds: a later round follows pointers that an earlier one has loaded. **Invariant**: this
//! affects nothing but speed.

use std::sync::Arc;

use super::hotel_holds::HotelHolds;
use super::keys::Key;
use super::{Shared, Writer};
use crate::catalogue::Tier;
use crate::cold::Name;
use crate::command::{Command, Principal, Verb};
use crate::hold::Terms;
use crate::ids::{
    HoldId, HotelId, HotelIx, RatePlanId, RatePlanIx, RoomTypeId, RoomTypeIx, UserId,
};
use crate::prefetch::{prefetch, prefetch_count, prefetch_lines};
use crate::search::Found;
use crate::stay::Stay;

/// Commands prefetched together. Their lines (about 30 each) must fit into the two nearest caches.
pub(super) const COMMANDS_AHEAD: usize = 48;

/// Cache lines of the terms of a hold that has one line.
const TERMS_LINES: usize = 4;

impl Writer {
    /// Prefetches what these commands will touch.
    pub(super) fn prefetch_commands(&self, commands: &[Command]) {
        // A single command would only wait here instead of later.
        if commands.len() == 1 {
            return;
        }
        self.prefetch_free_places(commands);
        for command in commands {
            if let Verb::Hold(hold) = &command.verb {
                prefetch_lines::<_, 3>(hold.lines.as_ptr());
            }
        }
        commands.iter().for_each(|command| self.prefetch_named(command));
        commands.iter().for_each(|command| self.prefetch_pointed_to(command));
        self.prefetch_policies::<false>(commands);
        self.prefetch_policies::<true>(commands);
        self.prefetch_queue_fronts(|| {
            commands.iter().filter_map(|command| self.hotel_due(command))
        });
        let named = self.prefetch_ends(commands.iter().filter_map(|it| it.verb.hold()));
        if commands.iter().any(|command| matches!(command.verb, Verb::Confirm(_))) {
            named.iter().for_each(|terms| self.shared.arrivals.prefetch::<false>(terms.hotel));
            named.iter().for_each(|terms| self.shared.arrivals.prefetch::<true>(terms.hotel));
        }
    }

    /// The first round: places that follow from the command alone.
    fn prefetch_named(&self, command: &Command) {
        if let Some(idempotency) = &command.idempotency {
            self.shared.prefetch_answer(idempotency.key);
        }
        match &command.verb {
            Verb::Hold(hold) => {
                self.shared.holds.prefetch(&hold.id);
                self.prefetch_hotel(hold.hotel);
                self.prefetch_usage(hold.principal);
                self.owners.prefetch(hold.principal.owner());
                self.shared.hotels.prefetch(hold.hotel.0);
                self.shared.prefetch_marks(hold.hotel, None);
                self.bases.prefetch::<false>(hold.hotel);
                for line in &hold.lines {
                    self.shared.prefetch_line(
                        hold.hotel,
                        line.room_type,
                        line.rate_plan,
                        hold.stay,
                    );
                }
            }
            Verb::Confirm(confirm) => {
                self.shared.bookings.records.prefetch(&confirm.booking);
                self.shared.guest_keys.prefetch(confirm.guest.guest);
                self.owners.prefetch(confirm.principal.owner());
                self.shared.bookings_of.prefetch(&confirm.principal.into());
            }
            _ => {}
        }
        if let Some(hold) = command.verb.hold() {
            self.shared.holds.prefetch(&hold);
        }
    }

    /// The second round: what the places of the first point to.
    fn prefetch_pointed_to(&self, command: &Command) {
        if let Some(idempotency) = &command.idempotency {
            self.shared.keys.prefetch_record(&Key(idempotency.key));
        }
        match &command.verb {
            Verb::Hold(hold) => {
                self.shared.holds.prefetch_record(&hold.id);
                self.prefetch_hotel_tail(hold.hotel);
                self.shared.hotels.prefetch_record::<8>(hold.hotel.0);
                self.bases.prefetch::<true>(hold.hotel);
                for line in &hold.lines {
                    self.shared.room_types.prefetch_record::<4>(line.room_type.0);
                    self.shared.rate_plans.prefetch_record::<4>(line.rate_plan.0);
                }
                if let Principal::Guest(guest) = hold.principal {
                    self.usage.prefetch_record(&UserId(guest));
                }
            }
            Verb::Confirm(confirm) => {
                self.shared.bookings.records.prefetch_record(&confirm.booking);
                self.shared.bookings_of.prefetch_record(&confirm.principal.into());
            }
            _ => {}
        }
    }

    /// Prefetches the places of the records that these commands will add if they succeed.
    fn prefetch_free_places(&self, commands: &[Command]) {
        let count = |is_one: fn(&&Command) -> bool| commands.iter().filter(is_one).count();
        let holds = count(|command| matches!(command.verb, Verb::Hold(_)));
        let keys = count(|command| command.idempotency.is_some());
        self.shared.keys.prefetch_free(keys);
        self.shared.holds.prefetch_free(holds);
        self.usage.prefetch_free(holds);
        let bookings = count(|command| matches!(command.verb, Verb::Confirm(_)));
        self.shared.bookings.records.prefetch_free(bookings);
        self.shared.bookings_of.prefetch_free(bookings);
    }

    /// The hotel of a hold command, if holds are due there, which are ended before validation.
    fn hotel_due(&self, command: &Command) -> Option<HotelIx> {
        let Verb::Hold(hold) = &command.verb else { return None };
        (self.shared.earliest_expiry(hold.hotel) <= self.now_ms).then_some(hold.hotel)
    }

    /// Prefetches the holds that expire first in some hotels.
    pub(super) fn prefetch_queue_fronts<I: Iterator<Item = HotelIx>>(
        &self,
        hotels: impl Fn() -> I,
    ) {
        let holds = || hotels().filter_map(|hotel| self.hotel_holds.get(hotel.at()));
        holds().for_each(prefetch_one);
        holds().for_each(HotelHolds::prefetch_front);
        let fronts = || holds().flat_map(HotelHolds::front);
        fronts().for_each(|hold| self.shared.holds.prefetch(&hold));
        fronts().for_each(|hold| self.shared.holds.prefetch_record(&hold));
    }

    /// Prefetches holds that are about to end.
    pub(super) fn prefetch_holds(&self, holds: &[HoldId]) {
        for hold in holds {
            self.shared.holds.prefetch(hold);
        }
        self.prefetch_ends(holds.iter().copied());
    }

    /// Prefetches the ended holds that are forgotten next, and what they refer to.
    pub(super) fn prefetch_forgotten(&self) {
        let next = || self.ended.iter().take(COMMANDS_AHEAD).map(|ended| ended.1);
        next().for_each(|hold| self.shared.holds.prefetch(&hold));
        for terms in &self.prefetch_terms(next()) {
            self.owners.prefetch(terms.principal.owner());
            terms.basis.iter().for_each(prefetch_count);
            terms.lines.iter().for_each(|line| prefetch_count(&line.policy));
        }
    }

    /// Prefetches what the end of these holds changes, and returns their terms.
    fn prefetch_ends(&self, holds: impl Iterator<Item = HoldId> + Clone) -> Vec<Arc<Terms>> {
        let all = self.prefetch_terms(holds);
        for terms in &all {
            self.prefetch_hotel(terms.hotel);
            self.prefetch_usage(terms.principal);
            for line in &terms.lines {
                self.shared.prefetch_cells(line.room_type.0, terms.stay());
            }
        }
        for terms in &all {
            if let Principal::Guest(guest) = terms.principal {
                self.usage.prefetch_record(&UserId(guest));
            }
        }
        all
    }

    /// Loads the terms of holds whose index was prefetched. Later rounds need no lookup with them.
    fn prefetch_terms(&self, ids: impl Iterator<Item = HoldId> + Clone) -> Vec<Arc<Terms>> {
        let holds = &self.shared.holds;
        ids.clone().for_each(|id| holds.prefetch_record(&id));
        for id in ids.clone() {
            holds.look(&id, |hold| prefetch_lines::<_, TERMS_LINES>(Arc::as_ptr(&hold.terms)));
        }
        ids.filter_map(|id| holds.look(&id, |hold| Arc::clone(&hold.terms))).collect()
    }

    /// Prefetches the cancellation policies of new holds, which share them, so that their reference
    /// counts are written. Called twice: the second call follows the pointer to the tiers.
    fn prefetch_policies<const AGAIN: bool>(&self, commands: &[Command]) {
        for command in commands {
            let Verb::Hold(hold) = &command.verb else { continue };
            for line in &hold.lines {
                let rate_plan = self.shared.rate_plans.get(line.rate_plan.0);
                let Some(Some(rate_plan)) = rate_plan.as_deref() else { continue };
                let policy = &rate_plan.draft.policy;
                if AGAIN {
                    prefetch_lines::<[Tier; 2], 1>(policy.tiers.as_ptr().cast());
                } else {
                    prefetch_count(policy);
                    prefetch_lines::<_, 1>(Arc::as_ptr(policy));
                }
            }
        }
    }

    fn prefetch_hotel(&self, hotel: HotelIx) {
        if let Some(holds) = self.hotel_holds.get(hotel.at()) {
            prefetch_lines::<_, 1>(std::ptr::from_ref(holds));
        }
    }

    /// Prefetches the place of the hotel's next hold, behind the last one.
    fn prefetch_hotel_tail(&self, hotel: HotelIx) {
        if let Some(holds) = self.hotel_holds.get(hotel.at()) {
            holds.prefetch_tail();
        }
    }

    fn prefetch_usage(&self, principal: Principal) {
        if let Principal::Guest(guest) = principal {
            self.usage.prefetch(&UserId(guest));
        }
    }
}

impl Shared {
    /// Prefetches what tells whether a key has an answer.
    pub fn prefetch_answer(&self, key: u128) {
        self.keys.prefetch(&Key(key));
        self.cold.prefetch(Name::Key(key));
    }

    /// Prefetches what a door reads to price and admit these lines of holds.
    pub fn prefetch_offers(
        &self,
        lines: impl Iterator<Item = (HotelId, RoomTypeId, RatePlanId, Stay)> + Clone,
    ) {
        for (hotel, room_type, rate_plan, _) in lines.clone() {
            self.hotel_ids.prefetch(&hotel);
            self.room_type_ids.prefetch(&room_type);
            self.rate_plan_ids.prefetch(&rate_plan);
        }
        let guessed = lines.filter_map(|(hotel, room_type, rate_plan, stay)| {
            let hotel = HotelIx(self.hotel_ids.guess(&hotel)?);
            let room_type = RoomTypeIx(self.room_type_ids.guess(&room_type)?);
            Some((hotel, room_type, RatePlanIx(self.rate_plan_ids.guess(&rate_plan)?), stay))
        });
        let guessed = Vec::from_iter(guessed);
        for &(hotel, room_type, rate_plan, stay) in &guessed {
            self.hotels.prefetch(hotel.0);
            self.prefetch_line(hotel, room_type, rate_plan, stay);
        }
        for (hotel, room_type, rate_plan, _) in guessed {
            self.prefetch_records(hotel, room_type, rate_plan);
        }
    }

    /// Prefetches the records that the reply to a search shows.
    pub(crate) fn prefetch_found(&self, found: &[Found]) {
        for Found { hotel, offering, .. } in found {
            self.hotels.prefetch(hotel.0);
            self.room_types.prefetch(offering.room_type.0);
            self.rate_plans.prefetch(offering.rate_plan.0);
        }
        for Found { hotel, offering, .. } in found {
            self.prefetch_records(*hotel, offering.room_type, offering.rate_plan);
        }
    }

    fn prefetch_records(&self, hotel: HotelIx, room_type: RoomTypeIx, rate_plan: RatePlanIx) {
        self.hotels.prefetch_record::<8>(hotel.0);
        self.room_types.prefetch_record::<4>(room_type.0);
        self.rate_plans.prefetch_record::<4>(rate_plan.0);
    }

    fn prefetch_line(
        &self,
        hotel: HotelIx,
        room_type: RoomTypeIx,
        rate_plan: RatePlanIx,
        stay: Stay,
    ) {
        self.prefetch_marks(hotel, Some((room_type, rate_plan)));
        self.prefetch_cells(room_type.0, stay);
        if let Some(row) = self.rates.row(rate_plan.0) {
            row.slot(stay.check_in).map(prefetch_one);
            row.slot(stay.check_out).map(prefetch_one);
        }
        self.room_types.prefetch(room_type.0);
        self.rate_plans.prefetch(rate_plan.0);
    }

    fn prefetch_cells(&self, room_type: u32, stay: Stay) {
        if let Some(row) = self.cells.row(room_type) {
            row.slot(stay.check_in).map(prefetch_one);
            row.slot(stay.check_out).map(prefetch_one);
        }
    }
}

fn prefetch_one<T>(value: &T) {
    prefetch(value);
}
