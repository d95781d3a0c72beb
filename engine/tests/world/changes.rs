//! Changes of bookings by their guest: the request, the command, and its result if it must succeed.

use std::sync::Arc;

use holdfast_engine::booking::Booking;
use holdfast_engine::command::{HoldLine, Modify};
use holdfast_engine::ids::BookingId;
use holdfast_engine::stay::StayRequest;
use holdfast_engine::{Outcome, Verb};

use super::{GUEST, World, night};

/// Other dates, as days after today; the rooms stay.
pub fn to(from: u16, until: u16) -> StayRequest {
    StayRequest {
        check_in: Some(night(from)),
        check_out: Some(night(until)),
        lines: None,
        ..StayRequest::default()
    }
}

/// Other rooms; the dates stay.
pub fn rooms(lines: Vec<HoldLine>) -> StayRequest {
    StayRequest { lines: Some(lines), ..StayRequest::default() }
}

/// A change of a booking, not sent yet.
pub fn change(booking: BookingId, wanted: StayRequest) -> Modify {
    Modify {
        booking,
        principal: GUEST,
        version: None,
        wanted,
        guest: None,
        guest_key: None,
        expected_total: None,
    }
}

#[track_caller]
pub fn changed(world: &mut World, verb: Modify) -> Arc<Booking> {
    match world.run(Verb::Modify(verb)) {
        Outcome::BookingChanged(booking) => booking,
        other => panic!("{other:?}"),
    }
}
