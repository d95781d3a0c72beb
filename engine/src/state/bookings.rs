//! Changes of bookings: who may make them, and which rooms stay sold. Callers have validated.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::Writer;
use super::blocks::Returned;
use crate::admission::Demand;
use crate::booking::timing::Timing;
use crate::booking::{self, Booking};
use crate::catalogue::Hotel;
use crate::civil::Night;
use crate::command::Principal;
use crate::event::{Before, Event};
use crate::hold::Terms;
use crate::ids::{BlockId, BookingId, RoomTypeIx};
use crate::money::Amount;
use crate::outcome::Outcome;
use crate::refusal::{Blocker, Code, Layer, Reason, Refusal};
use crate::rules::Feature;
use crate::stay::Stay;
use crate::zone::Zone;

impl Writer {
    /// The booking and its hotel, if the principal may access the booking.
    pub(crate) fn booking_for(
        &self,
        id: BookingId,
        principal: Principal,
    ) -> Option<(Arc<Booking>, Arc<Hotel>)> {
        let booking = self.shared.bookings.get(&id)?;
        let hotel = self.shared.hotels.get_full(booking.terms.hotel.0)?;
        principal.may_touch(booking.principal, hotel.partner).then_some((booking, hotel))
    }

    /// The booking and its hotel, if the principal acts for the hotel's partner.
    pub(crate) fn booking_of_hotel(
        &self,
        id: BookingId,
        principal: Principal,
    ) -> Option<(Arc<Booking>, Arc<Hotel>)> {
        let booking = self.shared.bookings.get(&id)?;
        let hotel = self.shared.hotels.get_full(booking.terms.hotel.0)?;
        principal.acts_for(hotel.partner).then_some((booking, hotel))
    }

    /// As [`Self::booking_of_hotel`], for a booking that must have this status and, if the client
    /// named one, this version. Refusals in order: not found, another status, version mismatch.
    pub(crate) fn booking_to_move(
        &self,
        (id, principal): (BookingId, Principal),
        status: booking::Status,
        version: Option<u32>,
    ) -> Result<(Arc<Booking>, Arc<Hotel>), Code> {
        let (booking, hotel) = self.booking_of_hotel(id, principal).ok_or(Code::NotFound)?;
        if booking.status != status {
            return Err(Code::BookingState);
        }
        if version.is_some_and(|version| version != booking.version) {
            return Err(Code::VersionMismatch);
        }
        Ok((booking, hotel))
    }

    pub(crate) fn timing<'a>(&self, booking: &'a Booking, zone: &'a Zone) -> Timing<'a> {
        Timing { booking, zone, now: self.now_ms, rules: self.shared.rules() }
    }

    /// Changes the booking's status, adds the event and returns the outcome.
    pub(crate) fn move_booking(
        &mut self,
        before: Arc<Booking>,
        status: booking::Status,
    ) -> Outcome {
        let booking = self.change_status(&before, status);
        self.events.push(Event::Before(Before::Booking(before)));
        self.events.push(Event::BookingChanged(Arc::clone(&booking)));
        Outcome::BookingChanged(booking)
    }

    /// What remains to be settled if the booking ends now with `fee`.
    pub(crate) fn settlement(&self, booking: &Booking, fee: Amount) -> booking::Settlement {
        if self.shared.has(Feature::FullLedger) {
            booking.settle(fee, self.now_ms)
        } else {
            booking.settle_by_first_rules(fee, self.now_ms)
        }
    }

    /// Whether the booking's rooms are counted as sold in its cells.
    pub(crate) fn cells_sold(&self, booking: &Booking) -> bool {
        booking
            .terms
            .demands(booking.sold_stay())
            .iter()
            .all(|demand| self.cells_carry(demand, |cell, rooms| cell.sold() >= rooms))
    }

    /// Changes the booking's status and frees the rooms that are no longer sold to it.
    pub(crate) fn change_status(
        &mut self,
        booking: &Booking,
        status: booking::Status,
    ) -> Arc<Booking> {
        let (version, changed_ms) = (booking.version + 1, self.now_ms);
        let ended = Booking { status, version, changed_ms, ..booking.clone() };
        let check_out = booking.sold_stay().check_out;
        let freed = Stay { check_in: ended.sold_stay().check_out.min(check_out), check_out };
        self.give_lines_back(&booking.terms, freed, |cell, rooms| {
            cell.with_sold(self.less(cell.sold(), rooms))
        });
        if matches!(status, booking::Status::Cancelled(_)) {
            self.return_committed_promo(&booking.terms);
        }
        self.check_outs.release(ended.id);
        let ended = Arc::new(ended);
        self.shared.replace_booking(booking, &ended);
        ended
    }

    /// Refuses if rooms that a booking has given back are neither free nor left in its block, and
    /// names every such night.
    pub(crate) fn check_retaking(
        &self,
        block: Option<BlockId>,
        demands: &[Demand],
    ) -> Result<(), Refusal> {
        let block = block.and_then(|id| self.shared.blocks.get(&id));
        let narrow = |rooms: u32| u16::try_from(rooms).unwrap_or(u16::MAX);
        let mut blockers = Vec::new();
        let all = demands
            .iter()
            .flat_map(|demand| demand.rooms().iter().map(|rooms| (demand.stay(), *rooms)));
        for (stay, (room_type, wanted)) in all {
            let exists = self.shared.room_types.get_full(room_type.0).is_some_and(|it| !it.removed);
            for night in stay.dates() {
                let Some(cell) = self.kept_cell(room_type, night) else { continue };
                let left = block.as_ref().map_or(0, |block| block.left(room_type, night));
                let free = if exists { cell.free() + left } else { 0 };
                if free < wanted {
                    let reason = Reason::Insufficient {
                        free: narrow(free),
                        wanted: narrow(wanted),
                        held: narrow(cell.held()),
                    };
                    blockers.push(Blocker { reason, layer: Layer::RoomType(room_type), night });
                }
            }
        }
        if blockers.is_empty() { Ok(()) } else { Err(Refusal::blocked(blockers)) }
    }

    /// Sells such rooms to the booking again, by way of a hold's steps.
    pub(crate) fn retake(&self, block: Option<BlockId>, demand: &Demand) {
        match block.filter(|id| self.shared.blocks.contains(id)) {
            Some(block) => self.pick_up(block, demand),
            None => self.hold_rooms(demand),
        }
        for &(room_type, rooms) in demand.rooms() {
            self.rewrite(room_type, demand.stay(), |cell| {
                cell.with_held(self.less(cell.held(), rooms)).with_sold(cell.sold() + rooms)
            });
        }
    }

    /// Changes the booking's terms. Rooms it gains are sold before those it gives up become free.
    pub(crate) fn change_terms(&mut self, before: &Booking, changed: &Arc<Booking>) {
        let moved = moves(&before.terms, &changed.terms);
        let Some((first, _)) = self.shared.window() else { return };
        for takes in [true, false] {
            let these = moved.iter().filter(|(_, rooms)| (**rooms > 0) == takes);
            for (&(room_type, night), &rooms) in these.filter(|((_, night), _)| *night >= first) {
                let stay = Stay::of(night, 1);
                let rooms = rooms.unsigned_abs();
                match before.terms.block() {
                    None if takes => {
                        self.rewrite(room_type, stay, |cell| cell.with_sold(cell.sold() + rooms));
                    }
                    block if takes => self.retake(block, &Demand::of(stay, [(room_type, rooms)])),
                    block => self.give_back(Returned { block, room_type, stay, rooms }, |cell| {
                        cell.with_sold(self.less(cell.sold(), rooms))
                    }),
                }
            }
        }
        let terms = &changed.terms;
        self.move_promo(&before.terms, terms);
        self.check_outs.release(changed.id);
        if terms.check_out != before.terms.check_out
            && let Some(place) = self.shared.bookings.place_of(changed.id)
        {
            self.keep_reference(terms, Some(changed.id));
            self.check_outs.remove(before.terms.check_out, changed.id, place);
            self.check_outs.add(terms.check_out, changed.id, place);
        }
        self.shared.replace_booking(before, changed);
        if terms.stay() != before.terms.stay() {
            self.shared.arrivals.remove(terms.hotel, before.terms.stay(), changed.id);
            self.shared.arrivals.add(terms.hotel, terms.stay(), changed.id);
        }
    }
}

/// How many rooms more (or fewer) the new terms have, by room type and night.
pub(super) fn moves(before: &Terms, after: &Terms) -> BTreeMap<(RoomTypeIx, Night), i32> {
    let mut moved: BTreeMap<_, i32> = BTreeMap::new();
    for (terms, sign) in [(before, -1), (after, 1)] {
        for (stay, line) in terms.dated_lines() {
            for night in stay.dates() {
                let rooms = moved.entry((line.room_type, night)).or_default();
                *rooms = rooms.saturating_add(sign * i32::from(line.quantity));
            }
        }
    }
    moved.retain(|_, rooms| *rooms != 0);
    moved
}
