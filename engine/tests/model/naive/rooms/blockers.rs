//! What blocks a change of rooms. Each blocker is named once.

use std::collections::{BTreeMap, HashSet};

use holdfast_engine::Night;
use holdfast_engine::catalogue::HotelStatus;
use holdfast_engine::ids::{RatePlanIx, RoomTypeIx};
use holdfast_engine::refusal::{Blocker, Layer, Reason};

use super::super::holds::can_be_overridden;
use super::Room;
use super::change::Change;
use super::layout::{Layout, Source, TAKEN, UNPRICED};
use super::prices::without;

impl Change<'_> {
    pub(super) fn blockers(&self, layouts: &[Layout]) -> Vec<Blocker> {
        let hold = &self.booking.hold;
        let mut found: HashSet<Blocker> = HashSet::new();
        let taking = layouts.iter().find(|layout| !layout.positions(TAKEN).is_empty());
        if let Some(layout) = taking.filter(|_| self.hotel.status != HotelStatus::Live) {
            let night = Night(layout.after.check_in);
            found.insert(Blocker { reason: Reason::HotelNotLive, layer: Layer::Hotel, night });
        }
        for layout in layouts.iter().filter(|layout| layout.is_edited()) {
            let all = self.plan_blockers(&layout.after).into_iter();
            found.extend(all.filter(|&blocker| self.applies(layout, blocker)));
        }
        let mut wanted: BTreeMap<(u32, u16), i64> = BTreeMap::new();
        for night in layouts.iter().flat_map(|layout| layout.after.sold_nights()) {
            *wanted.entry((night.room_type, night.date)).or_default() += 1;
        }
        let mut first_extra = BTreeMap::new();
        for ((room_type, date), rooms) in wanted {
            let extra = rooms - hold.rooms_of(room_type, date);
            if extra > 0 {
                first_extra.entry(room_type).or_insert(Night(date));
                let in_block = hold.block.map_or(0, |id| self.model.left_of(id, room_type, date));
                let rest = (extra - in_block).max(0);
                found.extend(self.model.cell_blockers(hold.hotel, (room_type, date), rest));
            }
        }
        found.retain(|blocker| !(self.wanted.overrides && can_be_overridden(blocker.reason)));
        for (room_type, night) in first_extra {
            if self.model.is_withheld(room_type) {
                let layer = Layer::RoomType(RoomTypeIx(room_type));
                found.insert(Blocker { reason: Reason::Closed, layer, night });
            }
        }
        found.into_iter().collect()
    }

    /// Each plan of a room judges the room's whole stay, and counts on its own nights.
    fn plan_blockers(&self, room: &Room) -> Vec<Blocker> {
        let stay = room.stay();
        let mut found = Vec::new();
        for (segment, first) in room.segments() {
            let open = segment.start.max(self.today)..segment.end;
            if !open.is_empty() {
                found.extend(self.model.party_blockers(first.rate_plan, &room.party, open));
            }
            let plan = RatePlanIx(first.rate_plan);
            let reasons =
                self.model.rate_reasons(self.hotel, plan, (stay.start, stay.end), self.sold_at);
            for (reason, date) in reasons {
                if date >= self.model.window.0 && segment.contains(&date.min(stay.end - 1)) {
                    found.push(Blocker {
                        reason,
                        layer: Layer::RatePlan(plan),
                        night: Night(date),
                    });
                }
            }
        }
        found
    }

    /// Whether the blocker concerns something that is new.
    fn applies(&self, layout: &Layout, blocker: Blocker) -> bool {
        let Layout { before, after, sources, .. } = layout;
        let at = usize::from(blocker.night.0 - after.check_in);
        let source = sources.get(at).copied().unwrap_or(Source::Kept);
        let is_unpriced = UNPRICED.contains(&source);
        let is_sold_anew =
            !self.has_arrived(before) && sources.iter().all(|source| TAKEN.contains(source));
        let moves_in = is_sold_anew || after.check_in != before.check_in;
        let moves_out = is_sold_anew || after.stay().end != before.stay().end;
        let has_new_guests =
            after.party.0 > before.party.0 || !without(&after.party.1, &before.party.1).is_empty();
        let needs_price = layout.agreed_total.is_none();
        match (blocker.reason, blocker.layer) {
            (Reason::ClosedToArrival | Reason::MinAdvance(_) | Reason::MaxAdvance(_), _) => {
                moves_in
            }
            (Reason::ClosedToDeparture, _) => moves_out,
            (Reason::MinStayArrival(_) | Reason::MaxStayArrival(_), _) => moves_in || moves_out,
            (Reason::MinStayThrough(_) | Reason::MaxStayThrough(_), _) => {
                is_unpriced || moves_in || moves_out
            }
            (Reason::TooManyGuests, Layer::RoomType(room_type)) => {
                matches!(source, Source::Moved | Source::MovedByHotel)
                    || has_new_guests
                    || before.nights.iter().all(|night| night.room_type != room_type.0)
            }
            (Reason::TooManyGuests, _) => needs_price && (is_unpriced || has_new_guests),
            (Reason::NoPrice, _) => needs_price && is_unpriced,
            _ => TAKEN.contains(&source),
        }
    }
}
