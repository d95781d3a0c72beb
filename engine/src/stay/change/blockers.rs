//! What blocks a change: the rules that apply to what it takes, and the count of rooms.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;

use super::Change;
use super::layout::{Layout, Source};
use crate::catalogue::HotelStatus;
use crate::civil::Night;
use crate::ids::RoomTypeIx;
use crate::inventory::Cell;
use crate::refusal::{Blocker, Code, Layer, Reason, Refusal};
use crate::stay::{Moment, Stay, find_rate_blockers, list_cell_blockers};

impl Change<'_> {
    pub(super) fn check_blockers(&self, layouts: &[Layout]) -> Result<(), Refusal> {
        let mut found = Vec::new();
        if self.hotel.status != HotelStatus::Live
            && let Some(layout) = layouts.iter().find(|it| it.takes_nights())
        {
            found.push(Blocker {
                reason: Reason::HotelNotLive,
                layer: Layer::Hotel,
                night: layout.after.check_in,
            });
        }
        for layout in layouts.iter().filter(|it| !it.sources.is_empty() && it.after != it.before) {
            self.find_plan_blockers(layout, &mut found)?;
        }
        let extra = extra_rooms(layouts);
        self.find_cell_blockers(&extra, &mut found);
        found.retain(|blocker| !(self.wanted.overrides && blocker.reason.is_restriction()));
        // No hotel overrides an admin.
        let mut first_nights: Vec<_> = extra.into_keys().collect();
        first_nights.dedup_by_key(|(room_type, _)| *room_type);
        for (room_type, night) in first_nights {
            if self
                .shared
                .room_types
                .get_full(room_type.0)
                .is_some_and(|it| self.shared.is_withheld(it.id.0))
            {
                found.push(Blocker {
                    reason: Reason::Closed,
                    layer: Layer::RoomType(room_type),
                    night,
                });
            }
        }
        let mut seen = std::collections::HashSet::new();
        found.retain(|blocker| seen.insert(*blocker));
        if found.is_empty() { Ok(()) } else { Err(Refusal::blocked(found)) }
    }

    /// Each plan of a room judges the room's whole stay, and counts on its own nights.
    fn find_plan_blockers(&self, layout: &Layout, blockers: &mut Vec<Blocker>) -> Result<(), Code> {
        let rooms = &layout.after;
        let stay = rooms.stay();
        let moment = Moment::new(stay, self.hotel, self.sold_ms());
        let (first_kept, _) = self.shared.window().unwrap_or_default();
        let has_arrived = self.has_arrived(&layout.before);
        for (segment, night, _) in rooms.segments() {
            let tariff = self.tariff(night.rate_plan)?;
            let mut found = Vec::new();
            let open = Stay { check_in: segment.check_in.max(moment.today()), ..segment };
            if open.nights() > 0 {
                tariff.pricing(rooms.adults, &rooms.children).find_blockers(
                    self.shared,
                    open,
                    &mut found,
                );
            }
            find_rate_blockers(self.shared, &tariff.plan, &moment, &mut found);
            blockers.extend(found.into_iter().filter(|blocker| {
                let night = blocker.night.min(stay.check_out.minus(1));
                blocker.night >= first_kept
                    && segment.contains(night)
                    && applies(layout, *blocker, has_arrived)
            }));
        }
        Ok(())
    }

    /// A booking from a block takes what is left of that first.
    fn find_cell_blockers(
        &self,
        extra: &BTreeMap<(RoomTypeIx, Night), u32>,
        found: &mut Vec<Blocker>,
    ) {
        let block = self.booking.terms.block().and_then(|id| self.shared.blocks.get(&id));
        for (&(room_type, night), &rooms) in extra {
            let slot = self.shared.cells.row(room_type.0).and_then(|row| row.slot(night));
            // Acquire: pairs with the writer's Release, so that a night is seen whole.
            let cell = Cell(slot.map_or(0, |slot| slot.load(Ordering::Acquire)));
            let wanted =
                rooms.saturating_sub(block.as_ref().map_or(0, |it| it.left(room_type, night)));
            list_cell_blockers(
                Layer::RoomType(room_type),
                Stay::of(night, 1),
                [cell].into_iter(),
                wanted,
                found,
            );
        }
    }
}

/// Rules about arrival, departure and length apply if that changes, or if the whole room is sold anew.
/// The others apply to the nights and guests that are new.
fn applies(layout: &Layout, blocker: Blocker, has_arrived: bool) -> bool {
    let Layout { before, after, sources, .. } = layout;
    let position = usize::from(blocker.night.0.saturating_sub(after.check_in.0));
    let source = sources.get(position).copied().unwrap_or(Source::Kept);
    let is_sold_anew = !has_arrived && sources.iter().all(|source| source.is_taken());
    let needs_price = layout.agreed_total.is_none();
    match (blocker.reason, blocker.layer) {
        (Reason::ClosedToArrival | Reason::MinAdvance(_) | Reason::MaxAdvance(_), _) => {
            is_sold_anew || after.check_in != before.check_in
        }
        (Reason::ClosedToDeparture, _) => {
            is_sold_anew || after.stay().check_out != before.stay().check_out
        }
        (Reason::MinStayArrival(_) | Reason::MaxStayArrival(_), _) => {
            is_sold_anew || after.stay() != before.stay()
        }
        (Reason::MinStayThrough(_) | Reason::MaxStayThrough(_), _) => {
            source.is_unpriced() || is_sold_anew || after.stay() != before.stay()
        }
        (Reason::TooManyGuests, Layer::RoomType(room_type)) => {
            let is_moved = matches!(source, Source::Moved | Source::MovedByHotel);
            is_moved
                || layout.has_new_guests()
                || before.nights.iter().all(|it| it.room_type != room_type)
        }
        (Reason::TooManyGuests, _) => {
            needs_price && (source.is_unpriced() || layout.has_new_guests())
        }
        (Reason::NoPrice, _) => needs_price && source.is_unpriced(),
        _ => source.is_taken(),
    }
}

/// The rooms that the booking needs beyond its own.
fn extra_rooms(layouts: &[Layout]) -> BTreeMap<(RoomTypeIx, Night), u32> {
    let mut extra = BTreeMap::<_, i64>::new();
    let sides = layouts.iter().flat_map(|it| [(&it.before, -1), (&it.after, 1)]);
    for (rooms, sign) in sides.filter(|(rooms, _)| !rooms.is_given_up) {
        for (date, night) in rooms.dated_nights() {
            *extra.entry((night.room_type, date)).or_default() += sign * i64::from(rooms.count());
        }
    }
    let more = extra.into_iter().filter(|(_, rooms)| *rooms > 0);
    more.map(|(cell, rooms)| (cell, rooms.try_into().unwrap_or(u32::MAX))).collect()
}
