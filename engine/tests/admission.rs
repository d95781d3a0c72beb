//! Admission: its three answers, its waiters, and that all escrow is returned.

use std::pin::Pin;
use std::task::{Context, Poll, Waker};

use holdfast_engine::admission::{Admission, Demand, Ticket, Waiter};
use holdfast_engine::ids::RoomTypeIx;
use holdfast_engine::refusal::{Blocker, Layer, Reason};
use holdfast_engine::stay::Stay;
use holdfast_engine::{Night, Outcome, Verb};

use crate::world::{MINUTE, Product, World, night, stay};

/// Places in all lines of waiters.
const PLACES_MAX: usize = 4;

fn ask(world: &World, product: Product, stay: Stay, rooms: u32) -> Admission {
    let demand = Demand::of(stay, [(product.room_type, rooms)]);
    world.reader.admit(product.hotel, demand, world.now)
}

fn admitted(answer: Admission) -> Ticket {
    match answer {
        Admission::Admitted(ticket) => ticket,
        other => panic!("{other:?}"),
    }
}

/// The nights that a refusal names.
fn refused(world: &World, product: Product, stay: Stay, rooms: u32) -> Vec<Blocker> {
    assert!(matches!(ask(world, product, stay, rooms), Admission::Refused));
    let demand = Demand::of(stay, [(product.room_type, rooms)]);
    world.reader.still_short(product.hotel, &demand, world.now).unwrap()
}

fn escrow(world: &World, product: Product, days: std::ops::Range<u16>) -> Vec<u16> {
    days.map(|day| world.reader.escrowed(product.room_type, night(day)).unwrap()).collect()
}

/// Three rooms on every night, but one on night 4 and none on night 6.
fn uneven() -> (World, Product) {
    let (mut world, product) = World::open(3);
    world.offer(product, 4, 4, 1, 100_000);
    world.offer(product, 6, 6, 0, 100_001);
    (world, product)
}

#[test]
fn a_refusal_names_every_short_night() {
    let (world, product) = uneven();
    let blockers = refused(&world, product, stay(3, 5), 2);
    let short = |day, free| Blocker {
        reason: Reason::Insufficient { free, wanted: 2, held: 0 },
        layer: Layer::RoomType(product.room_type),
        night: night(day),
    };
    assert_eq!(blockers, [short(4, 1), short(6, 0)]);
}

#[test]
fn a_refusal_sums_the_lines_and_names_the_nights_of_every_room_type() {
    let (mut world, first) = uneven();
    let second = world.product_in(first.hotel);
    world.offer(second, 0, 9, 3, 100_000);
    let lines =
        [(first.room_type, 1), (second.room_type, 2), (first.room_type, 1), (second.room_type, 2)];
    let demand = Demand::of(stay(3, 2), lines);
    assert_eq!(demand.rooms(), [(first.room_type, 2), (second.room_type, 4)]);
    let answer = world.reader.admit(first.hotel, demand.clone(), world.now);
    assert!(matches!(answer, Admission::Refused), "{answer:?}");
    let blockers = world.reader.still_short(first.hotel, &demand, world.now).unwrap();
    let nights: Vec<_> = blockers.iter().map(|blocker| (blocker.layer, blocker.night)).collect();
    let (a, b) = (Layer::RoomType(first.room_type), Layer::RoomType(second.room_type));
    assert_eq!(nights, [(a, night(4)), (b, night(3)), (b, night(4))]);
}

#[test]
fn escrow_is_returned_when_a_later_night_is_short() {
    let (mut world, first) = uneven();
    let second = world.product_in(first.hotel);
    world.offer(second, 0, 9, 3, 100_000);
    let kept = admitted(ask(&world, first, stay(0, 3), 1));
    let before = [escrow(&world, first, 0..10), escrow(&world, second, 0..10)];
    // The second room type comes first in the demand, and has enough rooms.
    let lines = [(second.room_type, 2), (first.room_type, 2)];
    let answer = world.reader.admit(first.hotel, Demand::of(stay(1, 7), lines), world.now);
    assert!(matches!(answer, Admission::Refused));
    assert_eq!([escrow(&world, first, 0..10), escrow(&world, second, 0..10)], before);
    drop(kept);
    assert_eq!(escrow(&world, first, 0..10), [0; 10]);
}

#[test]
fn a_ticket_sets_rooms_aside_and_returns_them_once() {
    let (world, product) = World::open(3);
    let first = admitted(ask(&world, product, stay(2, 2), 2));
    assert_eq!(escrow(&world, product, 1..5), [0, 2, 2, 0]);
    let second = admitted(ask(&world, product, stay(3, 2), 1));
    assert_eq!(escrow(&world, product, 1..5), [0, 2, 3, 1]);
    drop(first);
    assert_eq!(escrow(&world, product, 1..5), [0, 0, 1, 1]);
    drop(second);
    assert_eq!(escrow(&world, product, 0..20), [0; 20]);
}

#[test]
fn nothing_is_refused_when_only_escrow_has_too_few_rooms() {
    let (mut world, product) = World::open(3);
    let ticket = admitted(ask(&world, product, stay(2, 2), 2));
    assert!(matches!(ask(&world, product, stay(3, 1), 2), Admission::Contended));
    assert!(matches!(ask(&world, product, stay(3, 1), 4), Admission::Refused), "three at most");
    // Apply does not know the ticket, so the hold succeeds.
    world.hold(product, stay(3, 1), 2);
    assert!(matches!(ask(&world, product, stay(3, 1), 2), Admission::Refused));
    drop(ticket);
    drop(admitted(ask(&world, product, stay(3, 1), 1)));
}

#[test]
fn nothing_is_refused_while_holds_of_the_hotel_are_due() {
    let (mut world, product) = World::open(1);
    world.hold(product, stay(2, 2), 1);
    world.now += 15 * MINUTE - 1;
    assert!(matches!(ask(&world, product, stay(3, 1), 1), Admission::Refused));
    world.now += 1;
    assert!(matches!(ask(&world, product, stay(3, 1), 1), Admission::Contended));
    // Even for more rooms than exist: while holds are due, the log decides.
    assert!(matches!(ask(&world, product, stay(3, 1), 9), Admission::Contended));
    assert_eq!(escrow(&world, product, 0..10), [0; 10]);
    world.sweep();
    assert!(matches!(ask(&world, product, stay(3, 1), 9), Admission::Refused));
    drop(admitted(ask(&world, product, stay(3, 1), 1)));
}

#[test]
fn a_confirmed_hold_delays_refusals_only_until_it_is_settled() {
    let (mut world, product) = World::open(1);
    world.book(product, stay(2, 2), 1);
    world.now += 15 * MINUTE;
    assert!(matches!(ask(&world, product, stay(3, 1), 1), Admission::Contended));
    let wish = world.wish(product, stay(3, 1), 1);
    assert!(matches!(world.run(Verb::Hold(wish)), Outcome::Refused(_)));
    assert!(matches!(ask(&world, product, stay(3, 1), 1), Admission::Refused));
}

#[test]
fn still_short_names_the_nights_of_a_refusal() {
    let (mut world, product) = World::open(1);
    let demand = Demand::of(stay(3, 1), [(product.room_type, 1)]);
    assert_eq!(world.reader.still_short(product.hotel, &demand, world.now), None);
    world.hold(product, stay(3, 1), 1);
    let blockers = world.reader.still_short(product.hotel, &demand, world.now).unwrap();
    let reason = Reason::Insufficient { free: 0, wanted: 1, held: 1 };
    assert_eq!((blockers.len(), blockers[0].reason), (1, reason));
    let due = world.now + 15 * MINUTE;
    assert_eq!(world.reader.still_short(product.hotel, &demand, due), None);
}

#[test]
fn a_room_type_without_a_calendar_takes_no_escrow() {
    let (mut world, product) = World::open(3);
    // Far beyond the calendars that one segment of the table has.
    let unknown = RoomTypeIx(50_000);
    let demand = Demand::of(stay(3, 2), [(product.room_type, 1), (unknown, 1)]);
    let answer = world.reader.admit(product.hotel, demand, world.now);
    assert!(matches!(answer, Admission::Contended));
    assert_eq!(escrow(&world, product, 0..10), [0; 10]);
    world.tick();
}

#[test]
fn invalid_stays_leave_no_escrow() {
    let (world, product) = World::open(3);
    for stay in [
        stay(3, 0),
        Stay { check_in: night(5), check_out: night(3) },
        Stay { check_in: night(50), check_out: night(70) },
        Stay { check_in: Night(0), check_out: Night(u16::MAX) },
    ] {
        drop(ask(&world, product, stay, 1));
        drop(ask(&world, product, stay, u32::MAX));
        assert_eq!(escrow(&world, product, 0..76), [0; 76], "{stay:?}");
    }
}

fn wait(world: &World, product: Product, stay: Stay, rooms: u32) -> Waiter {
    let demand = Demand::of(stay, [(product.room_type, rooms)]);
    world.reader.wait(product.hotel, demand, world.now, PLACES_MAX)
}

/// The answer of a waiter, if it has one.
fn poll(waiter: &mut Waiter) -> Option<Admission> {
    match Pin::new(waiter).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(admission) => Some(admission),
        Poll::Pending => None,
    }
}

#[test]
fn a_waiter_holds_no_rooms_and_is_not_overtaken_on_any_of_its_nights() {
    let (world, product) = World::open(1);
    let ticket = admitted(ask(&world, product, stay(2, 1), 1));
    let mut first = wait(&world, product, stay(2, 2), 1);
    assert_eq!(escrow(&world, product, 2..4), [1, 0]);
    assert!(matches!(ask(&world, product, stay(3, 1), 1), Admission::Contended));
    let mut second = wait(&world, product, stay(3, 1), 1);
    drop(admitted(ask(&world, product, stay(4, 1), 1)));
    assert!(poll(&mut first).is_none() && poll(&mut second).is_none());
    drop(ticket);
    let ticket = admitted(poll(&mut first).unwrap());
    assert!(poll(&mut second).is_none());
    drop(ticket);
    drop(admitted(poll(&mut second).unwrap()));
    drop(admitted(ask(&world, product, stay(2, 2), 1)));
}

#[test]
fn a_waiter_that_leaves_passes_on_its_place_or_its_ticket() {
    let (world, product) = World::open(2);
    let _ticket = admitted(ask(&world, product, stay(2, 1), 1));
    let [first, second, mut third] =
        [2, 1, 1].map(|rooms| wait(&world, product, stay(2, 1), rooms));
    drop(first);
    assert_eq!(escrow(&world, product, 2..3), [2]);
    assert!(poll(&mut third).is_none());
    drop(second);
    drop(admitted(poll(&mut third).unwrap()));
    assert_eq!(escrow(&world, product, 2..3), [1]);
}

#[test]
fn a_request_beyond_the_places_of_the_lines_does_not_wait() {
    let (world, product) = World::open(1);
    let _ticket = admitted(ask(&world, product, stay(2, 1), 1));
    let mut waiters: Vec<_> =
        (0..PLACES_MAX).map(|_| wait(&world, product, stay(2, 1), 1)).collect();
    assert!(waiters.iter_mut().all(|waiter| poll(waiter).is_none()));
    let answer = poll(&mut wait(&world, product, stay(2, 1), 1));
    assert!(matches!(answer, Some(Admission::Contended)), "{answer:?}");
}

#[test]
fn while_holds_are_due_one_request_goes_to_the_log_and_the_others_wait_for_it() {
    let (mut world, product) = World::open(1);
    world.hold(product, stay(2, 1), 1);
    world.now += 15 * MINUTE;
    let [mut first, mut second, mut third] = [(); 3].map(|()| wait(&world, product, stay(2, 1), 1));
    let ticket = admitted(poll(&mut first).unwrap());
    world.hold(product, stay(2, 1), 1);
    assert!(poll(&mut second).is_none());
    drop(ticket);
    assert!(matches!(poll(&mut second), Some(Admission::Refused)));
    assert!(matches!(poll(&mut third), Some(Admission::Refused)));
}

#[test]
fn a_divided_escrow_covers_a_part_of_the_free_rooms_but_always_one_request() {
    let (world, product) = World::open(6);
    world.reader.divide_escrow(3);
    drop(admitted(ask(&world, product, stay(2, 1), 6)));
    let tickets = [(); 2].map(|()| admitted(ask(&world, product, stay(2, 1), 1)));
    assert!(matches!(ask(&world, product, stay(2, 1), 1), Admission::Contended));
    let mut waiter = wait(&world, product, stay(2, 1), 1);
    assert!(poll(&mut waiter).is_none());
    drop(tickets);
    drop(admitted(poll(&mut waiter).unwrap()));
}
