//! Random ARI lines that go with a transaction: recorded, conditional, or staged in parts.

use holdfast_engine::ari::{Change, Line, OnConflict, Target};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::command::{Allot, AllotStaged, Along};
use holdfast_engine::ids::{HotelIx, PartnerId, RatePlanIx, RoomTypeIx};
use holdfast_engine::money::Amount;
use holdfast_engine::registry::Key;
use holdfast_engine::{Night, Reader, Verb, Weekdays, codec};

use super::{Dice, Traffic, registry, transaction};
use crate::world::ADMIN;
use crate::world::traffic::some_change;

const RESULT: Key = Key { table: 2, id: 0 };
const PARTS: [Key; 2] = [Key { table: 2, id: 1 }, Key { table: 2, id: 2 }];
const NEVER_WRITTEN: Key = Key { table: 2, id: 3 };

pub(super) fn import(dice: &mut Dice, reader: &Reader, now: LogTimeMs) -> Option<Vec<Verb>> {
    let hotel = HotelIx(dice.u16(3).into());
    let partner = reader.hotel(hotel)?.partner;
    let principal = Traffic::asker(dice);
    let result = if dice.one_in(10) { NEVER_WRITTEN } else { RESULT };
    let lines: Vec<_> = (0..3).map(|_| some_line(dice, hotel, now)).collect();
    let allot = Allot { principal, ..unnumbered(partner, lines) };
    let mut records = vec![(RESULT, Vec::new())];
    let along = match dice.below(5) {
        0 => Along::Allot { allot, outcomes: result },
        1 | 2 => {
            // If it is sent twice, the second one mostly finds its nights changed by the first.
            let checksum = reader.ari_checksum(&allot.lines);
            let verb = transaction(Along::AllotIfUnchanged { allot, checksum });
            return Some(vec![verb; dice.of(&[1, 2])]);
        }
        _ => {
            let encoded = allot.lines.chunks(2).map(|part| codec::encode(&part.to_vec()));
            records.extend(PARTS.into_iter().zip(encoded));
            let mut parts = PARTS.to_vec();
            if dice.one_in(10) {
                parts.push(dice.of(&[RESULT, NEVER_WRITTEN]));
            }
            let hotel = if dice.one_in(10) { HotelIx(dice.of(&[0, 77])) } else { hotel };
            let staged = AllotStaged { principal, partner, hotel, parts, counts: result };
            Along::AllotStaged(Box::new(staged))
        }
    };
    Some(vec![registry::store(records), registry::with_record(dice, reader, along)])
}

/// One of the three products with which a hotel was founded.
pub(super) fn some_product(dice: &mut Dice, hotel: HotelIx) -> (RoomTypeIx, RatePlanIx) {
    let plan = u32::from(dice.u16(3));
    (RoomTypeIx(hotel.0 * 2 + plan.min(1)), RatePlanIx(hotel.0 * 3 + plan))
}

fn some_line(dice: &mut Dice, hotel: HotelIx, now: LogTimeMs) -> Line {
    let (room_type, rate_plan) = some_product(dice, hotel);
    let from = now.night().plus(1 + dice.u16(3));
    let mut line = ari_line(room_type, rate_plan, from, from.plus(2), Change::default());
    match dice.below(8) {
        0..3 => line.change.allotment = Some(dice.of(&[2, 4, 6])),
        3..5 => line.change.price = Some(Amount(dice.of(&[100_000, 120_050]))),
        5 => {
            line.target = Target::Hotel(hotel);
            line.change.closed = Some(dice.one_in(6));
        }
        _ => line.change = Change { available: None, ..some_change(dice, 0) },
    }
    Line { rate_plan: line.change.needs_plan().then_some(rate_plan), ..line }
}

/// A line for the nights `from..=to`. It names the plan only if the change needs one.
pub(super) fn ari_line(
    room_type: RoomTypeIx,
    rate_plan: RatePlanIx,
    from: Night,
    to: Night,
    change: Change,
) -> Line {
    Line {
        seq: 0,
        target: Target::RoomType(room_type),
        rate_plan: change.needs_plan().then_some(rate_plan),
        from,
        to,
        days: Weekdays::ALL,
        change,
        on_conflict: OnConflict::Accept,
    }
}

/// An admin's lines without a source.
pub(super) fn unnumbered(partner: PartnerId, lines: Vec<Line>) -> Allot {
    Allot { principal: ADMIN, partner, source: String::new(), lines }
}
