//! Changes of bookings: other dates, rooms and guest data, and what they take, return and cost.

use std::collections::BTreeSet;

use holdfast_engine::ari::Change;
use holdfast_engine::booking::{Sealed, Status};
use holdfast_engine::catalogue::HotelStatus;
use holdfast_engine::command::{CheckIn, Confirm, HoldLine, Modify};
use holdfast_engine::ids::{BookingId, RatePlanIx};
use holdfast_engine::money::Amount;
use holdfast_engine::refusal::Reason;
use holdfast_engine::stay::StayRequest;
use holdfast_engine::{Code, Outcome, Principal, Verb};

use super::{Is::*, play};
use crate::world::changes::{change, changed, rooms, to};
use crate::world::{
    DAY, HOUR, NIGHT_TOTAL, OWNER, Product, RIVAL, World, cancel, hold_line, line, night, payment,
    stay,
};

pub fn tables() -> BTreeSet<&'static str> {
    refusals_of_changes()
}

fn sold(world: &World, product: Product, nights: std::ops::Range<u16>) -> Vec<u32> {
    nights.map(|at| world.cell(product.room_type, night(at)).sold()).collect()
}

fn refusals_of_changes() -> BTreeSet<&'static str> {
    let (mut world, product) = World::open(2);
    let other = world.product_in(product.hotel);
    let foreign = world.product();
    let booking = world.book(product, stay(5, 2), 1);
    let gone = world.book(product, stay(9, 1), 1);
    world.run(cancel(gone));
    world.book(product, stay(8, 1), 2);
    let closed = Change { closed: Some(true), ..Change::default() };
    let long = Change { min_stay_arrival: Some(3), ..Change::default() };
    world.allot(&[line(product, 20, 20, closed), line(product, 22, 22, long)]);
    let of = |wanted| Verb::Modify(change(booking, wanted));
    let with = |edit: &dyn Fn(&mut Modify)| {
        let mut verb = change(booking, to(5, 8));
        edit(&mut verb);
        Verb::Modify(verb)
    };
    let crowd = HoldLine { adults: 3, ..hold_line(product, 1) };
    let nobody = HoldLine { adults: 0, ..hold_line(product, 1) };
    let unknown = HoldLine { rate_plan: RatePlanIx(99), ..hold_line(product, 1) };
    let sealed = Sealed { guest: 1, key: 1, bytes: vec![0; 16_385] };
    play(
        &mut world,
        vec![
            (0, of(rooms(Vec::new())), No(Code::Malformed)),
            (0, of(rooms(vec![nobody])), No(Code::Malformed)),
            (0, with(&|verb| verb.guest = Some(sealed.clone())), No(Code::Malformed)),
            (0, with(&|verb| verb.booking = BookingId(1)), No(Code::NotFound)),
            (0, with(&|verb| verb.principal = Principal::Guest(2)), No(Code::NotFound)),
            (0, with(&|verb| verb.principal = Principal::Partner(RIVAL.0)), No(Code::NotFound)),
            (0, with(&|verb| verb.version = Some(9)), No(Code::VersionMismatch)),
            (0, Verb::Modify(change(gone, to(5, 6))), No(Code::BookingState)),
            (0, of(to(6, 6)), No(Code::StayTooShort)),
            (0, of(to(7, 6)), No(Code::StayTooShort)),
            (0, of(to(5, 36)), No(Code::StayTooLong)),
            (
                0,
                of(StayRequest { check_in: Some(night(0).minus(1)), ..StayRequest::default() }),
                No(Code::StayInPast),
            ),
            (0, of(to(59, 61)), No(Code::StayBeyondHorizon)),
            (0, of(rooms(vec![unknown])), No(Code::NotFound)),
            (0, of(rooms(vec![hold_line(foreign, 1)])), No(Code::NotFound)),
            (0, of(to(19, 21)), No(Code::StayClosed)),
            (0, of(rooms(vec![hold_line(other, 1)])), No(Code::RateMissing)),
            (0, of(to(22, 24)), No(Code::StayRestricted)),
            (0, of(rooms(vec![crowd])), No(Code::OccupancyTooMany)),
            (0, of(to(5, 9)), No(Code::InventoryInsufficient)),
            (0, of(rooms(vec![hold_line(product, 3)])), No(Code::InventoryInsufficient)),
            (0, with(&|verb| verb.expected_total = Some(Amount(1))), No(Code::PriceChanged)),
            (0, with(&|verb| verb.expected_total = Some(Amount(3 * NIGHT_TOTAL))), BookingChanged),
            (0, with(&|verb| verb.version = Some(1)), No(Code::VersionMismatch)),
            (0, with(&|verb| verb.version = Some(2)), BookingChanged),
        ],
    )
}

#[test]
fn a_change_is_refused_for_each_reason() {
    refusals_of_changes();
}

#[test]
fn a_refused_change_leaves_everything_as_it_was() {
    let (mut world, product) = World::open(1);
    let booking = world.book(product, stay(5, 2), 1);
    world.book(product, stay(8, 1), 1);
    let before = world.writer.digest();
    for (wanted, expected) in [(to(5, 9), None), (to(6, 8), Some(Amount(1)))] {
        let verb = Modify { expected_total: expected, ..change(booking, wanted) };
        assert!(world.run(Verb::Modify(verb)).refusal().is_some());
    }
    assert_eq!(world.writer.digest(), before);
}

#[test]
fn a_change_takes_only_the_nights_that_it_adds() {
    let (mut world, product) = World::open(1);
    let booking = world.book(product, stay(5, 3), 1);
    changed(&mut world, change(booking, to(6, 9)));
    assert_eq!(sold(&world, product, 4..10), [0, 0, 1, 1, 1, 0]);
    changed(&mut world, change(booking, to(7, 8)));
    assert_eq!(sold(&world, product, 4..10), [0, 0, 0, 1, 0, 0]);
    // Completely different dates.
    changed(&mut world, change(booking, to(20, 22)));
    assert_eq!(sold(&world, product, 5..9), [0; 4]);
    assert_eq!(sold(&world, product, 20..22), [1, 1]);
    // After the allotment was reduced, nights can still be given up.
    let cut = Change { allotment: Some(0), ..Change::default() };
    world.allot(&[line(product, 20, 21, cut)]);
    changed(&mut world, change(booking, to(20, 21)));
    assert_eq!(sold(&world, product, 20..22), [1, 0]);
}

#[test]
fn a_refused_change_names_only_the_additional_rooms_as_wanted() {
    let (mut world, product) = World::open(3);
    let booking = world.book(product, stay(5, 2), 2);
    world.book(product, stay(6, 1), 1);
    let verb = Verb::Modify(change(booking, rooms(vec![hold_line(product, 3)])));
    let refused = world.run(verb);
    let blockers = &refused.refusal().unwrap().blockers;
    let missing = Reason::Insufficient { free: 0, wanted: 1, held: 0 };
    assert_eq!(
        blockers.iter().map(|one| (one.reason, one.night)).collect::<Vec<_>>(),
        [(missing, night(6))]
    );
}

#[test]
fn kept_nights_keep_their_price_and_new_ones_cost_what_they_cost_today() {
    let (mut world, product) = World::open(4);
    let booking = world.book(product, stay(5, 2), 1);
    world.offer(product, 0, 30, 4, 200_000);
    let longer = changed(&mut world, change(booking, to(4, 8)));
    assert_eq!(
        longer.terms.lines[0].quote.nightly.prices().collect::<Vec<_>>(),
        [Amount(200_000), Amount(100_000), Amount(100_000), Amount(200_000)]
    );
    assert_eq!(longer.terms.total, Amount(6 * NIGHT_TOTAL));
    let shorter = changed(&mut world, change(booking, to(5, 6)));
    assert_eq!(shorter.terms.total, Amount(NIGHT_TOTAL));
    // A second room costs what it costs today; the first one keeps its price.
    let two = changed(&mut world, change(booking, rooms(vec![hold_line(product, 2)])));
    assert_eq!(two.terms.total, Amount(3 * NIGHT_TOTAL));
    assert_eq!(two.terms.lines.iter().map(|line| line.quantity).collect::<Vec<_>>(), [1, 1]);
    assert_eq!((two.version, two.terms.rooms()), (4, 2));
}

#[test]
fn restrictions_apply_only_to_what_a_change_adds() {
    let (mut world, product) = World::open(4);
    let booking = world.book(product, stay(5, 2), 1);
    let closed = Change { closed: Some(true), closed_to_arrival: Some(true), ..Change::default() };
    world.allot(&[line(product, 5, 6, closed)]);
    // The kept nights are now closed, also for arrivals. That does not affect this guest.
    changed(&mut world, change(booking, to(5, 8)));
    let refused = world.run(Verb::Modify(change(booking, rooms(vec![hold_line(product, 2)]))));
    assert_eq!(refused.refusal().unwrap().code, Code::StayClosed);
    let refused = world.run(Verb::Modify(change(booking, to(6, 8))));
    assert_eq!(refused.refusal().unwrap().code, Code::StayRestricted, "arriving on another day");
    // A suspended hotel sells no more nights, but nights can be given up.
    world.set_status(product.hotel, HotelStatus::Suspended);
    let refused = world.run(Verb::Modify(change(booking, to(5, 9))));
    assert_eq!(refused.refusal().unwrap().code, Code::StayClosed);
    changed(&mut world, change(booking, to(5, 7)));
}

#[test]
fn after_check_in_only_the_check_out_date_can_change() {
    let (mut world, product) = World::open(4);
    let booking = world.book(product, stay(0, 3), 1);
    world.run(Verb::CheckIn(CheckIn { booking, principal: OWNER, version: None }));
    world.now += DAY;
    let code = |outcome: Outcome| outcome.refusal().map(|refusal| refusal.code);
    for wanted in [to(1, 3), rooms(vec![hold_line(product, 2)])] {
        let outcome = world.run(Verb::Modify(change(booking, wanted)));
        assert_eq!(code(outcome), Some(Code::BookingState));
    }
    changed(&mut world, change(booking, to(0, 5)));
    assert_eq!(sold(&world, product, 0..6), [1, 1, 1, 1, 1, 0]);
    world.now += 2 * DAY;
    let outcome = world.run(Verb::Modify(change(booking, to(0, 2))));
    assert_eq!(code(outcome), Some(Code::StayInPast), "those nights are over");
    changed(&mut world, change(booking, to(0, 3)));
    assert_eq!(sold(&world, product, 0..6), [1, 1, 1, 0, 0, 0]);
}

#[test]
fn a_change_never_reduces_the_cancellation_fee() {
    let (mut world, product) = World::open(4);
    let booking = world.book(product, stay(4, 2), 1);
    // Cancelling is free until two days before, so the money for the given up night is returned.
    let shorter = changed(&mut world, change(booking, to(4, 5)));
    let balance = shorter.balance();
    assert_eq!(
        (balance.due, balance.refund, balance.at_hotel),
        (Amount::ZERO, Amount(NIGHT_TOTAL), Amount::ZERO)
    );
    let longer = changed(&mut world, change(booking, to(4, 7)));
    let balance = longer.balance();
    assert_eq!(
        (balance.due, balance.refund, balance.at_hotel),
        (Amount(NIGHT_TOTAL), Amount::ZERO, Amount::ZERO)
    );
    // One day before, half is due. Moving the stay to a later date does not make it free again.
    world.now += 2 * DAY + 9 * HOUR;
    let moved = changed(&mut world, change(booking, to(30, 31)));
    let half = 3 * NIGHT_TOTAL / 2;
    assert_eq!(moved.fee_floor, Amount(half));
    assert_eq!(moved.balance().refund, Amount(2 * NIGHT_TOTAL - half));
    let Outcome::Cancelled(cancelled) = world.run(cancel(booking)) else { panic!() };
    let Status::Cancelled(end) = cancelled.status else { panic!() };
    assert_eq!(
        (end.fee, end.refund, end.owed),
        (Amount(half), Amount(2 * NIGHT_TOTAL - half), Amount::ZERO)
    );
}

#[test]
fn the_refusal_of_a_change_is_stored_even_for_missing_rooms() {
    let (mut world, product) = World::open(1);
    let booking = world.book(product, stay(5, 2), 1);
    let other = world.book(product, stay(8, 1), 1);
    let verb = Verb::Modify(change(booking, to(5, 9)));
    let refused = world.run_keyed(1, 1, verb.clone());
    assert_eq!(refused.refusal().unwrap().code, Code::InventoryInsufficient);
    world.run(cancel(other));
    assert!(matches!(world.run_keyed(1, 1, verb.clone()), Outcome::Replayed(_)));
    assert!(matches!(world.run_keyed(2, 2, verb), Outcome::BookingChanged(_)));
}

#[test]
fn guest_data_changes_alone_and_a_reference_stays_taken_for_the_new_dates() {
    let (mut world, product) = World::open(4);
    let mut wish = world.wish(product, stay(5, 2), 1);
    wish.client_reference = Some("mine".to_owned());
    let again =
        holdfast_engine::command::Hold { id: holdfast_engine::ids::HoldId(9), ..wish.clone() };
    let hold = wish.id;
    world.run(Verb::Hold(wish));
    let confirm = Confirm { payment: payment(0), ..world.confirmation(hold) };
    let booking = confirm.booking;
    world.run(Verb::Confirm(confirm));
    let guest = Sealed { guest: 7, key: 8, bytes: vec![9] };
    let verb = Modify { guest: Some(guest.clone()), ..change(booking, StayRequest::default()) };
    let after = changed(&mut world, verb);
    assert_eq!((after.guest.as_ref(), after.version), (&guest, 2));
    assert_eq!(after.terms.total, Amount(2 * NIGHT_TOTAL));
    changed(&mut world, change(booking, to(20, 22)));
    let refused = world.run(Verb::Hold(again));
    let refusal = refused.refusal().unwrap();
    assert_eq!((refusal.code, refusal.booking), (Code::ReferenceDuplicate, Some(booking)));
}

#[test]
fn a_room_turns_over_on_the_same_day_and_middle_nights_are_checked() {
    let (mut world, product) = World::open(1);
    world.book(product, stay(5, 2), 1);
    world.book(product, stay(7, 2), 1);
    world.book(product, stay(3, 2), 1);
    assert_eq!(sold(&world, product, 3..9), [1; 6]);
    // Both ends are free, but the middle is not.
    world.book(product, stay(11, 1), 1);
    let wish = world.wish(product, stay(10, 3), 1);
    let refused = world.run(Verb::Hold(wish));
    let blockers = &refused.refusal().unwrap().blockers;
    assert_eq!(blockers.iter().map(|one| one.night).collect::<Vec<_>>(), [night(11)]);
}
