//! Events for the values that a calendar loses without a write, a hold or a booking (ADR 0091).
//!
//! **Invariant**: with [`Feature::CalendarHistory`], the slots of a calendar and the events since a
//! moment give the calendar of that moment.

use std::ops::Range;

use super::{Shared, Writer};
use crate::civil::Night;
use crate::event::{Event, Replaced, Run, Runs};
use crate::ids::{RatePlanIx, RoomTypeIx};
use crate::inventory::Cell;
use crate::rules::Feature;
use crate::sync::lock;

impl Writer {
    /// After a change of a version. A log without room types has lost nothing.
    pub(crate) fn announce_history(&mut self) {
        if self.shared.has(Feature::CalendarHistory)
            && self.shared.room_types.len() > 0
            && let Some((first, _)) = self.shared.window()
        {
            self.events.push(Event::HistoryBegun { first });
        }
    }

    pub(super) fn note_blocked(&self, room_type: RoomTypeIx, night: Night, cells: [Cell; 2]) {
        let [before, after] = cells.map(|cell| Cell(0).with_blocked(cell.blocked()));
        if before != after && self.shared.has(Feature::CalendarHistory) {
            let run = Run { from: night, to: night, replaced: [before, after].into() };
            lock(&self.blocked).push((room_type, run));
        }
    }

    /// One event for each stay that was noted since the last call.
    pub(super) fn announce_blocked(&mut self) {
        let noted = std::mem::take(&mut *lock(&self.blocked));
        for stay in noted.chunk_by(|one, next| one.0 == next.0 && one.1.to < next.1.from) {
            let runs = stay.iter().map(|(_, run)| run.clone()).collect();
            self.events
                .extend(stay.first().map(|it| Event::RoomsBlocked { room_type: it.0, runs }));
        }
    }

    /// Before the cells of these nights are zeroed.
    pub(super) fn announce_last_rooms(&mut self, room_type: RoomTypeIx, nights: Range<Night>) {
        let shared = &*self.shared;
        if !shared.has(Feature::CalendarHistory) {
            return;
        }
        let out_of_order = shared.out_of_order(room_type);
        let cells = || shared.slots_of_rooms(room_type, nights.clone());
        let given = || cells().map(|(night, cell)| (night, out_of_order.given(night, cell)));
        let mut runs = Vec::new();
        lose(shared, cells(), &mut runs);
        lose(shared, given().map(|(night, it)| (night, it.withdrawn())), &mut runs);
        lose(shared, given().map(|(night, it)| (night, it.excess())), &mut runs);
        if !runs.is_empty() {
            self.events.push(Event::NightsEnded { room_type, rate_plan: None, runs });
        }
    }

    /// Before the rate words of these nights are zeroed.
    pub(super) fn announce_last_rates(&mut self, plan: RatePlanIx, nights: Range<Night>) {
        let shared = &*self.shared;
        if !shared.has(Feature::CalendarHistory) {
            return;
        }
        let words = || shared.slots_of_rates(plan, nights.clone());
        let mut runs = Vec::new();
        lose(shared, words(), &mut runs);
        if words().any(|(_, word)| word.overlaid()) {
            let rules = words().map(|(night, _)| (night, shared.overlays.at(plan.0, night)));
            lose(shared, rules, &mut runs);
        }
        if !runs.is_empty()
            && let Some(room_type) = shared.rate_plans.get_full(plan.0).map(|it| it.room_type)
        {
            self.events.push(Event::NightsEnded { room_type, rate_plan: Some(plan), runs });
        }
    }
}

fn lose<T>(shared: &Shared, values: impl Iterator<Item = (Night, T)>, runs: &mut Vec<Run>)
where
    T: Copy + Default + PartialEq,
    Replaced: From<[T; 2]>,
{
    let mut runs = Runs::new(shared.rules(), runs);
    values.for_each(|(night, value)| runs.note(night, value, T::default()));
    runs.finish();
}
