//! Random traffic at the front desk: the next step of a booking, who asked for it, and its undoing.

use std::sync::Arc;

use holdfast_engine::ari::Change;
use holdfast_engine::booking::cause::{Cause, Initiator, Reason};
use holdfast_engine::booking::{Booking, Sealed, Status};
use holdfast_engine::command::{Act, Cancel, CheckIn, CheckOut, Decide, Modify, NoShow, Undo};
use holdfast_engine::money::Amount;
use holdfast_engine::stay::StayRequest;
use holdfast_engine::{Reader, Verb};

use super::{Dice, ServerTraffic, Traffic, inventory, with_key};
use crate::world::changes::change;
use crate::world::{Product, hold_line};

impl ServerTraffic {
    /// Mostly one of the two newest, so that several things happen to the same booking.
    pub(super) fn recent_booking(&self, dice: &mut Dice, reader: &Reader) -> Option<Arc<Booking>> {
        let known = self.base.bookings.iter().rev().filter_map(|&id| reader.booking(id));
        let recent: Vec<_> = known.take(dice.of(&[1, 2, 2, 2, 40])).collect();
        (!recent.is_empty()).then(|| dice.of(&recent))
    }

    pub(super) fn desk_action(&mut self, dice: &mut Dice, reader: &Reader) -> Option<Vec<Verb>> {
        let found = self.recent_booking(dice, reader)?;
        let booking = found.id;
        let principal = if dice.one_in(5) { found.principal } else { Traffic::asker(dice) };
        let version = dice.of(&[None, None, Some(found.version), Some(found.version), Some(1)]);
        let undo = Verb::Undo(Undo { booking, principal, version });
        let verb = match (found.status, dice.below(10)) {
            (Status::Confirmed, 0..3) => Verb::CheckIn(CheckIn { booking, principal, version }),
            (Status::Confirmed, 3..6) => Verb::NoShow(NoShow { booking, principal, version }),
            (Status::Confirmed, 6) => Verb::Cancel(Cancel { booking, principal, version }),
            (Status::CheckedIn, 0..5) => Verb::CheckOut(CheckOut { booking, principal, version }),
            (Status::Confirmed | Status::CheckedIn, 7 | 8) => {
                let check_out = Some(found.terms.check_out.minus(1));
                let shorter = StayRequest { check_out, ..StayRequest::default() };
                Verb::Modify(Modify { principal, version, ..change(booking, shorter) })
            }
            (Status::CheckedOut(_) | Status::NoShow(_), 0..3) => {
                return Some(vec![withdraw_last_night(reader, &found)?, undo]);
            }
            (_, 9) => with_key(self.base.modify(dice, reader)),
            _ => undo,
        };
        Some(vec![self.with_cause(dice, verb)])
    }

    /// The hotel puts many rooms on sale, and a guest adds some of them or a night to a booking.
    pub(super) fn enlargement(&self, dice: &mut Dice, reader: &Reader) -> Option<Vec<Verb>> {
        let found = self.recent_booking(dice, reader)?;
        let terms = &found.terms;
        let line = terms.lines.first()?;
        let many =
            Change { allotment: Some(30), price: Some(Amount(100_000)), ..Change::default() };
        let opening = inventory::ari_line(
            line.room_type,
            line.rate_plan,
            terms.check_in,
            terms.check_out,
            many,
        );
        let opening = inventory::unnumbered(reader.hotel(terms.hotel)?.partner, vec![opening]);
        let product =
            Product { hotel: terms.hotel, room_type: line.room_type, rate_plan: line.rate_plan };
        let wanted = StayRequest {
            check_in: None,
            check_out: Some(terms.check_out.plus(dice.u16(2))),
            lines: Some(vec![hold_line(product, line.quantity + dice.of(&[0, 1, 4, 8, 10]))]),
            ..StayRequest::default()
        };
        let modify =
            Verb::Modify(Modify { principal: found.principal, ..change(found.id, wanted) });
        Some(vec![Verb::Allot(opening), modify])
    }

    /// Makes a cancellation, change or no-show say who asked for it: mostly after the switch, and
    /// rarely before it. Other commands stay as they are.
    pub(super) fn with_cause(&self, dice: &mut Dice, verb: Verb) -> Verb {
        let stays_plain = if self.has_switched { dice.one_in(4) } else { !dice.one_in(12) };
        if stays_plain {
            return verb;
        }
        let act = match verb {
            Verb::Cancel(cancel) => Act::Cancel(cancel),
            Verb::Modify(modify) => Act::Modify(Box::new(modify)),
            Verb::NoShow(no_show) => Act::NoShow(no_show),
            other => return other,
        };
        let is_for_last_room =
            matches!(&act, Act::Cancel(cancel) if cancel.booking.0.is_multiple_of(3));
        Verb::Decide(Box::new(Decide { act, cause: some_cause(dice, is_for_last_room) }))
    }
}

fn some_cause(dice: &mut Dice, is_for_last_room: bool) -> Cause {
    use Initiator::{Guest, Hotel, Marketplace};
    Cause {
        initiator: dice.of(&[Guest, Guest, Guest, Hotel, Marketplace]),
        fee: dice.one_in(3).then(|| Amount(dice.of(&[0, 1, 30_000, 30_000, 9_000_000, -1]))),
        expected_fee: dice.one_in(6).then(|| Amount(dice.of(&[0, 0, 30_000]))),
        reason: match dice.below(24) {
            0..12 => Reason::None,
            12..18 => Reason::Staff("a burst pipe".to_owned()),
            18..23 => Reason::Guest(Sealed { guest: 1, key: 1, bytes: vec![5; 9] }),
            _ => Reason::Staff("x".repeat(dice.of(&[2_048, 2_049]))),
        },
        is_for_last_room,
    }
}

/// Takes the rooms of a booking's last night off sale, so that it cannot get them back.
fn withdraw_last_night(reader: &Reader, booking: &Booking) -> Option<Verb> {
    let terms = &booking.terms;
    let partner = reader.hotel(terms.hotel)?.partner;
    let night = terms.check_out.minus(1);
    let no_rooms = Change { allotment: Some(0), overbook: Some(0), ..Change::default() };
    let lines = terms
        .lines
        .iter()
        .map(|line| inventory::ari_line(line.room_type, line.rate_plan, night, night, no_rooms));
    Some(Verb::Allot(inventory::unnumbered(partner, lines.collect())))
}
