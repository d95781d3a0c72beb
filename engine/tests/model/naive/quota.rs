//! Quotas in the model: everything that a guest holds is counted again for every request.

use holdfast_engine::command::Hold as Wish;
use holdfast_engine::refusal::{Blocker, Cap, Layer, Reason};
use holdfast_engine::registry::AGENT_QUOTA;
use holdfast_engine::{Code, Principal};

use super::{Booking, Hold, Model};
use crate::world::DAY;
use crate::world::answer::No;

/// Holds, rooms and room-nights.
type Size = [i64; 3];

pub(super) fn size_of_wish(wish: &Wish) -> Size {
    let rooms: i64 = wish.lines.iter().map(|line| i64::from(line.quantity)).sum();
    [1, rooms, rooms * i64::from(wish.stay.nights())]
}

fn size_of_stay(stay: &Hold) -> Size {
    [0, stay.room_count() as i64, stay.nightly_plans().len() as i64]
}

/// A guest's quota is for all hotels, and an agent's for each.
fn counts_for(stay: &Hold, principal: Principal, hotel: u32) -> bool {
    stay.principal == principal && (principal.is_guest() || stay.hotel == hotel)
}

impl Model {
    fn held_by(&self, principal: Principal, hotel: u32) -> impl Iterator<Item = &Hold> {
        let holds = self.holds.values();
        holds.filter(move |hold| counts_for(hold, principal, hotel) && hold.holds_at(self.now))
    }

    /// The cap that the request would exceed.
    pub(super) fn over_quota(&self, wish: &Wish) -> Option<No> {
        let held = self.held_by(wish.principal, wish.hotel.0).map(|hold| &hold.wish);
        let sizes: Vec<_> = held.chain([wish]).map(size_of_wish).collect();
        self.over_caps(wish.principal, wish.hotel.0, &sizes)
    }

    /// What a change adds counts like a hold. A booking counts whole until its change is paid.
    pub(super) fn change_over_quota(
        &self,
        principal: Principal,
        booking: &Booking,
        after: &Hold,
    ) -> Option<No> {
        let [old, new] = [&booking.hold, after].map(size_of_stay);
        let mut added = [0, 1, 2].map(|at| (new[at] - old[at]).max(0));
        if after.total > booking.hold.total {
            let cells = (0..self.room_types.len() as u32)
                .flat_map(|kind| after.nights().map(move |night| (kind, night)));
            let more =
                |(kind, night)| after.rooms_of(kind, night) - booking.hold.rooms_of(kind, night);
            added[2] = cells.map(more).filter(|&rooms| rooms > 0).sum();
        }
        if !self.has_rules(3) || added == [0; 3] {
            return None;
        }
        let mut sizes = vec![if booking.has_unpaid_change() { new } else { added }];
        for other in self.bookings.values().filter(|other| other.has_unpaid_change()) {
            let stay = &other.hold;
            let is_over = u64::from(stay.check_out) <= self.now / DAY;
            if stay.id != after.id && !is_over && counts_for(stay, principal, after.hotel) {
                sizes.push(size_of_stay(stay));
            }
        }
        for size in sizes.iter_mut().filter(|_| added[1] == 0) {
            size[1] = 0;
        }
        sizes.extend(self.held_by(principal, after.hotel).map(|hold| size_of_wish(&hold.wish)));
        self.over_caps(principal, after.hotel, &sizes)
    }

    pub(super) fn over_caps(&self, principal: Principal, hotel: u32, sizes: &[Size]) -> Option<No> {
        let [holds, rooms, room_nights] =
            [0, 1, 2].map(|at| sizes.iter().map(|size| size[at]).sum::<i64>());
        let quota = self.settings?.quota;
        let longest = self.hotels[hotel as usize].draft.max_stay;
        let of_agents = i64::from(self.setting(AGENT_QUOTA).unwrap_or(3_000));
        let caps = match principal {
            Principal::Guest(_) => vec![
                (holds > quota.holds.into(), Cap::Holds),
                (rooms > quota.rooms.into(), Cap::Rooms),
                (room_nights > quota.room_nights.max(longest.into()).into(), Cap::RoomNights),
            ],
            Principal::Agent(_) => {
                vec![(of_agents != 0 && room_nights > of_agents, Cap::AgentRoomNights)]
            }
            _ => Vec::new(),
        };
        let (_, cap) = caps.into_iter().find(|cap| cap.0)?;
        Some(No { cap: Some(cap), ..Code::QuotaExceeded.into() })
    }

    pub(super) fn over_shares(&self, wish: &Wish) -> Option<No> {
        if !wish.principal.is_guest() || !self.settings?.quota.cell_share || wish.block.is_some() {
            return None;
        }
        let mut blockers: Vec<_> =
            self.over_share(wish).iter().map(|blocker| format!("{blocker:?}")).collect();
        blockers.sort();
        let no = No { blockers, cap: Some(Cap::CellShare), ..Code::QuotaExceeded.into() };
        (!no.blockers.is_empty()).then_some(no)
    }

    /// The nights on which the guest would exceed the share: a quarter of what would be free
    /// without its own holds, but at least one room.
    fn over_share(&self, wish: &Wish) -> Vec<Blocker> {
        let mut kinds: Vec<_> = wish.lines.iter().map(|line| line.room_type).collect();
        kinds.sort();
        kinds.dedup();
        let mut found = Vec::new();
        for night in wish.stay.check_in.until(wish.stay.check_out) {
            for &kind in &kinds {
                let lines = wish.lines.iter().filter(|line| line.room_type == kind);
                let wanted: i64 = lines.map(|line| i64::from(line.quantity)).sum();
                let own =
                    self.held_by(wish.principal, wish.hotel.0).filter(|hold| hold.block.is_none());
                let held: i64 = own.map(|hold| hold.rooms_of(kind.0, night.0)).sum();
                let share = ((self.left(kind.0, night.0) + held) / 4).max(1);
                if held + wanted > share {
                    let (held, wanted, share) = (held as u16, wanted as u16, share as u16);
                    let reason = Reason::OverShare { held, wanted, share };
                    found.push(Blocker { reason, layer: Layer::RoomType(kind), night });
                }
            }
        }
        found
    }
}
