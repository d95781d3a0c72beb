//! The steps of a change in the order of their refusals, and what the change retains.
//!
//! The traffic reaches neither the limits on a booking's size nor a second currency.

use std::ops::Range;

use holdfast_engine::Code;
use holdfast_engine::booking::Status;
use holdfast_engine::booking::cause::{Cause, Initiator};
use holdfast_engine::stay::StayRequest;

use super::super::bookings::hours;
use super::super::holds::refuse;
use super::super::money::by_night;
use super::super::promos::Taken;
use super::super::{Booking, Hold, Hotel, Model};
use super::edits::peers;
use super::layout::Layout;
use super::{Room, evenly};
use crate::world::answer::Answer;

pub(super) struct Change<'a> {
    pub model: &'a Model,
    pub hotel: &'a Hotel,
    pub booking: &'a Booking,
    pub wanted: &'a StayRequest,
    pub is_guests_wish: bool,
    /// The time by which dates and restrictions are judged.
    pub sold_at: u64,
    /// The first night that is not over.
    pub today: u16,
}

#[derive(Debug, Clone, Copy)]
pub struct ChangeFee {
    pub of_policy: i64,
    pub charged: i64,
    /// What all rooms retain, also those that the request does not name.
    pub shown: i64,
    pub floor: i64,
    pub is_free_upgrade: bool,
}

impl Model {
    pub fn change_rooms(
        &self,
        booking: &Booking,
        wanted: &StayRequest,
        cause: Option<&Cause>,
        sold_at: u64,
    ) -> Result<(Hold, ChangeFee), Answer> {
        let before = &booking.hold;
        let hotel = &self.hotels[before.hotel as usize];
        let change = Change {
            model: self,
            hotel,
            booking,
            wanted,
            is_guests_wish: cause.is_none_or(|cause| cause.initiator == Initiator::Guest),
            sold_at,
            today: Self::date_at(hotel, sold_at),
        };
        if !booking.is_active() {
            return Err(Code::BookingState.into());
        }
        let edits = change.edits(change.rooms_before())?;
        let mut layouts = Vec::new();
        for ((room, edit), numbers) in edits.iter().zip(peers(&edits)) {
            layouts.push(change.lay_out(room, edit, numbers)?);
        }
        let stay = whole_stay(&layouts).ok_or(Code::BookingState)?;
        if booking.status == Status::CheckedIn && stay.start != before.check_in {
            return Err(Code::BookingState.into());
        }
        let blockers = change.blockers(&layouts);
        if !blockers.is_empty() {
            return Err(refuse(&blockers));
        }
        let mut priced = change.priced(&layouts, true)?;
        if !self.affords(before, discounts(&priced)) {
            priced = change.priced(&layouts, false)?;
        }
        let fee_max = cause.and_then(|cause| cause.fee).map_or(i64::MAX, |fee| fee.0);
        let fee = change.charge(&mut priced, fee_max);
        if priced.iter().all(|layout| layout.after == layout.before) {
            return Ok((before.clone(), fee));
        }
        let off = discounts(&priced);
        let after = Hold {
            check_in: stay.start,
            check_out: stay.end,
            lines: Vec::new(),
            total: priced.iter().map(|layout| layout.after.total()).sum(),
            rooms: priced.into_iter().map(|layout| layout.after).collect(),
            promo: before.promo.filter(|_| off > 0).map(|taken| Taken { off, ..taken }),
            ..before.clone()
        };
        Ok((after, fee))
    }
}

impl Change<'_> {
    pub(super) fn cancelling(&self, room: &Room) -> i64 {
        room.cancelling(self.model.now, hours(self.booking))
    }

    /// The booking's rooms, with what earlier rules did not keep.
    fn rooms_before(&self) -> Vec<Room> {
        let mut rooms = self.booking.hold.numbered_rooms();
        for room in rooms.iter_mut().filter(|room| room.nights[0].meals.is_none()) {
            for night in &mut room.nights {
                night.meals = Some(self.model.plans[night.rate_plan as usize].draft.meal_plan);
            }
            self.estimate_supplements(room);
        }
        if self.booking.hold.rooms.is_empty() {
            self.divide_fee_floor(&mut rooms);
        }
        rooms
    }

    /// Among the lines: first up to each one's fee, then up to its total, then by the totals.
    fn divide_fee_floor(&self, rooms: &mut [Room]) {
        let lines: Vec<&mut [Room]> =
            rooms.chunk_by_mut(|one, next| one.sold_with == next.sold_with).collect();
        let fees: Vec<i64> =
            lines.iter().map(|line| line.iter().map(|room| self.cancelling(room)).sum()).collect();
        let totals: Vec<i64> =
            lines.iter().map(|line| line.iter().map(Room::total).sum()).collect();
        let rests: Vec<i64> = totals.iter().zip(&fees).map(|(total, fee)| total - fee).collect();
        let floor = self.booking.fee_floor;
        let within_fees = floor.min(fees.iter().sum());
        let within_totals = floor.min(totals.iter().sum());
        for (at, line) in lines.into_iter().enumerate() {
            let of_line = by_night(within_fees, &fees)[at]
                + by_night(within_totals - within_fees, &rests)[at]
                + by_night(floor - within_totals, &totals)[at];
            for (share, room) in evenly(of_line, line.len()).into_iter().zip(line) {
                room.fee_floor = share;
            }
        }
    }

    /// Sets the fee floors. The fee is that of the room which the request names, or else of all.
    fn charge(&self, layouts: &mut [Layout], fee_max: i64) -> ChangeFee {
        let named = self.wanted.room.as_ref().map(|room| room.number);
        let mut own: Vec<&mut Layout> = layouts
            .iter_mut()
            .filter(|layout| named.is_none_or(|number| layout.after.number == number))
            .collect();
        own.sort_by_key(|layout| layout.after == layout.before);
        let mut of_policy = 0;
        for layout in &mut own {
            let before = &layout.before;
            let total = layout.after.total();
            let due =
                if layout.after == *before { before.fee_floor } else { self.cancelling(before) };
            of_policy += (due - total).max(0);
            let mut floor = if self.is_guests_wish { due } else { before.fee_floor };
            if !self.is_guests_wish || layout.agreed_total.is_some() {
                floor = floor.min(total + before.retained());
            }
            layout.after.fee_floor = floor;
        }
        let most: i64 = own.iter().map(|layout| layout.after.retained()).sum();
        let charged = most.min(fee_max);
        let mut waived = most - charged;
        for equal in own.chunk_by_mut(|one, next| one.peers == next.peers) {
            let off = waived.min(equal.iter().map(|layout| layout.after.retained()).sum());
            let floor: i64 = equal.iter().map(|layout| layout.after.fee_floor).sum();
            for (share, layout) in evenly(floor - off, equal.len()).into_iter().zip(equal) {
                layout.after.fee_floor = share;
            }
            waived -= off;
        }
        ChangeFee {
            of_policy,
            charged,
            shown: layouts.iter().map(|layout| layout.after.retained()).sum(),
            floor: layouts.iter().map(|layout| layout.after.fee_floor).sum(),
            is_free_upgrade: layouts.iter().any(|layout| layout.is_free_upgrade),
        }
    }
}

/// `None` if no room is left.
fn whole_stay(layouts: &[Layout]) -> Option<Range<u16>> {
    let nights = layouts.iter().flat_map(|layout| layout.after.sold_nights());
    let dates = nights.map(|night| night.date);
    Some(dates.clone().min()?..dates.max()? + 1)
}

fn discounts(layouts: &[Layout]) -> i64 {
    layouts.iter().flat_map(|layout| layout.after.sold_nights()).map(|night| night.discount).sum()
}
