//! Bookings after their confirmation: cancellation, check-in, check-out, no-show, undo.

use holdfast_engine::booking::cause::Cause;
use holdfast_engine::booking::{Departure, Settlement, Status};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::command::{Cancel, CheckIn, CheckOut, NoShow, Undo};
use holdfast_engine::ids::{BookingId, RoomTypeIx};
use holdfast_engine::refusal::{Blocker, Layer, Reason};
use holdfast_engine::{Code, Night, Principal};

use super::catalogue::acts;
use super::holds::refuse;
use super::rooms::Room;
use super::{Booking, Hotel, Line, Model, money};
use crate::world::answer::Answer;
use crate::world::traffic::ZONES;
use crate::world::{DAY, HOUR, MINUTE};

impl Line {
    /// The total of all its rooms.
    pub fn total(&self) -> i64 {
        self.price.total() * self.rooms
    }
}

impl Booking {
    /// Whether the booking still has its rooms on this night.
    pub fn is_sold(&self, night: u16) -> bool {
        match self.status {
            Status::Confirmed | Status::CheckedIn => true,
            Status::CheckedOut(departure) => night < departure.on.0,
            Status::Cancelled(_) => false,
            Status::NoShow(_) => night == self.hold.check_in,
        }
    }
}

/// The offset from UTC, in hours, of the hotel when the stay was made.
pub(super) fn hours(booking: &Booking) -> i64 {
    ZONES.iter().find(|zone| zone.0 == booking.hold.made_in.zone).unwrap().1
}

/// The time at which a date begins there.
fn midnight(booking: &Booking, date: u16) -> u64 {
    (i64::from(date) * DAY as i64 - hours(booking) * HOUR as i64) as u64
}

fn today(booking: &Booking, now: u64) -> u16 {
    ((now as i64 + hours(booking) * HOUR as i64) / DAY as i64) as u16
}

/// The fee for cancelling at an instant.
fn fee_at(booking: &Booking, at: u64) -> i64 {
    let hold = &booking.hold;
    if !hold.rooms.is_empty() {
        return hold.rooms.iter().map(|room| room.cancelling(at, hours(booking))).sum();
    }
    let place = (hold.check_in, hours(booking));
    let mut sum: i64 = 0;
    for line in &hold.lines {
        let nightly: Vec<i64> = line.price.nightly.iter().map(|night| night * line.rooms).collect();
        sum += money::fee(&line.policy, place, at, (line.total(), nightly.as_slice()));
    }
    sum.min(hold.total).max(booking.fee_floor)
}

impl Model {
    /// The cancellation fee at this time.
    pub(super) fn cancellation_fee(&self, booking: &Booking) -> i64 {
        fee_at(booking, self.now)
    }

    pub(super) fn cancel(&mut self, verb: &Cancel, cause: Option<&Cause>) -> Answer {
        let Some(mut booking) = self.bookings.get(&verb.booking).cloned() else {
            return Code::NotFound.into();
        };
        let hotel = &self.hotels[booking.hold.hotel as usize];
        if booking.hold.principal != verb.principal && !acts(verb.principal, hotel.partner) {
            return Code::NotFound.into();
        }
        match booking.status {
            Status::Confirmed => {}
            Status::Cancelled(_) => return cancelled(verb.booking, &booking),
            _ => return Code::BookingState.into(),
        }
        if verb.version.is_some_and(|version| version != booking.version) {
            return Code::VersionMismatch.into();
        }
        let has_no_deadline = self.has_rules(3) && verb.principal.is_staff();
        if today(&booking, self.now) > booking.hold.check_in && !has_no_deadline {
            return Code::BookingState.into();
        }
        let fee = self.cancellation_fee(&booking);
        let fee = match self.decide_fee(&mut booking, verb.principal, cause, fee, 0) {
            Ok(fee) => fee,
            Err(code) => return code.into(),
        };
        booking.status = Status::Cancelled(self.settlement(&booking, fee));
        booking.version += 1;
        let answer = cancelled(verb.booking, &booking);
        self.touch(booking.hold.hotel);
        self.bookings.insert(verb.booking, booking);
        answer
    }

    /// The booking and its hotel, if the principal acts for the hotel, and status and version
    /// match.
    fn standing(
        &self,
        (id, principal, version): (BookingId, Principal, Option<u32>),
        status: Status,
    ) -> Result<(Booking, &Hotel), Answer> {
        let booking = self.bookings.get(&id).ok_or(Code::NotFound)?;
        let hotel = &self.hotels[booking.hold.hotel as usize];
        if !acts(principal, hotel.partner) {
            return Err(Code::NotFound.into());
        }
        if booking.status != status {
            return Err(Code::BookingState.into());
        }
        if version.is_some_and(|version| version != booking.version) {
            return Err(Code::VersionMismatch.into());
        }
        Ok((booking.clone(), hotel))
    }

    fn change(&mut self, id: BookingId, mut booking: Booking, status: Status) -> Answer {
        booking.version += 1;
        booking.status = status;
        let answer = changed(id, &booking);
        self.touch(booking.hold.hotel);
        self.bookings.insert(id, booking);
        answer
    }

    pub(super) fn check_in(&mut self, verb: &CheckIn) -> Answer {
        let asked = (verb.booking, verb.principal, verb.version);
        let (booking, hotel) = match self.standing(asked, Status::Confirmed) {
            Ok(found) => found,
            Err(answer) => return answer,
        };
        let noon = u64::from(hotel.draft.check_out_minute) * 60_000;
        let until = if self.has_rules(3) {
            u64::MAX
        } else {
            midnight(&booking, booking.hold.check_out) + noon
        };
        if self.now < midnight(&booking, booking.hold.check_in) || self.now >= until {
            return Code::BookingState.into();
        }
        self.change(verb.booking, booking, Status::CheckedIn)
    }

    pub(super) fn check_out(&mut self, verb: &CheckOut) -> Answer {
        let asked = (verb.booking, verb.principal, verb.version);
        let (booking, _) = match self.standing(asked, Status::CheckedIn) {
            Ok(found) => found,
            Err(answer) => return answer,
        };
        let on = Night(today(&booking, self.now));
        if booking.hold.has_arrival_after(on.0) {
            return Code::BookingState.into();
        }
        let departure = Departure { at_ms: LogTimeMs(self.now), on };
        self.change(verb.booking, booking, Status::CheckedOut(departure))
    }

    pub(super) fn no_show(&mut self, verb: &NoShow, cause: Option<&Cause>) -> Answer {
        let asked = (verb.booking, verb.principal, verb.version);
        let (mut booking, _) = match self.standing(asked, Status::Confirmed) {
            Ok(found) => found,
            Err(answer) => return answer,
        };
        let until = midnight(&booking, booking.hold.check_out) + 48 * HOUR;
        if self.now < midnight(&booking, booking.hold.check_in) || self.now > until {
            return Code::BookingState.into();
        }
        let minute = booking.hold.made_in.check_in_minute;
        let at = midnight(&booking, booking.hold.check_in) + u64::from(minute) * MINUTE;
        let fee = fee_at(&booking, at);
        let fee = match self.decide_fee(&mut booking, verb.principal, cause, fee, 0) {
            Ok(fee) => fee,
            Err(code) => return code.into(),
        };
        let settlement = self.settlement(&booking, fee);
        self.change(verb.booking, booking, Status::NoShow(settlement))
    }

    pub(super) fn undo(&mut self, verb: &Undo) -> Answer {
        if !self.has_rules(2) {
            return Code::Malformed.into();
        }
        let Some(mut booking) = self.bookings.get(&verb.booking).cloned() else {
            return Code::NotFound.into();
        };
        if !acts(verb.principal, self.hotels[booking.hold.hotel as usize].partner) {
            return Code::NotFound.into();
        }
        let earlier = match booking.status {
            Status::CheckedIn | Status::NoShow(_) => Status::Confirmed,
            Status::CheckedOut(_) => Status::CheckedIn,
            Status::Confirmed | Status::Cancelled(_) => return Code::BookingState.into(),
        };
        if verb.version.is_some_and(|version| version != booking.version) {
            return Code::VersionMismatch.into();
        }
        let has_no_deadline = self.has_rules(3) && booking.status == Status::CheckedIn;
        if self.now > midnight(&booking, booking.hold.check_out) + 48 * HOUR && !has_no_deadline {
            return Code::BookingState.into();
        }
        if self.has_rules(3) && matches!(booking.status, Status::NoShow(_)) {
            booking.ledger.reverse_corrections(booking.version, self.now);
        }
        let blockers = self.resold_nights(&booking);
        if !blockers.is_empty() {
            return refuse(&blockers);
        }
        self.change(verb.booking, booking, earlier)
    }

    /// The nights that a booking has given back, and that neither general sale nor its block has.
    fn resold_nights(&self, booking: &Booking) -> Vec<Blocker> {
        let hold = &booking.hold;
        let mut found = Vec::new();
        for night in
            hold.nights().filter(|&night| night >= self.window.0 && !booking.is_sold(night))
        {
            for (ix, room_type) in (0..).zip(&self.room_types) {
                let wanted = hold.rooms_of(ix, night);
                let in_block = hold.block.map_or(0, |block| self.left_of(block, ix, night));
                let free = if room_type.removed { 0 } else { self.left(ix, night) + in_block };
                if free < wanted {
                    let reason = Reason::Insufficient {
                        free: free as u16,
                        wanted: wanted as u16,
                        held: self.held(ix, night) as u16,
                    };
                    let layer = Layer::RoomType(RoomTypeIx(ix));
                    found.push(Blocker { reason, layer, night: Night(night) });
                }
            }
        }
        found
    }
}

pub(super) fn changed(id: BookingId, booking: &Booking) -> Answer {
    let Booking { hold, version, status, fee_floor, .. } = booking;
    Answer::BookingChanged {
        id,
        version: *version,
        status: *status,
        nights: (hold.check_in, hold.check_out),
        rooms: hold.numbered_rooms().iter().map(Room::answer).collect(),
        total: hold.total,
        price_of_stay: booking.price_of_stay(),
        deposit: hold.deposit(),
        fee_floor: *fee_floor,
    }
}

fn cancelled(id: BookingId, booking: &Booking) -> Answer {
    let Status::Cancelled(end) = booking.status else { unreachable!("it is cancelled") };
    let Settlement { fee, refund, owed, .. } = end;
    Answer::Cancelled { id, version: booking.version, fee: fee.0, refund: refund.0, owed: owed.0 }
}
