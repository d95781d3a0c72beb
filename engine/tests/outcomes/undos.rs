//! Undoing a check-in, a check-out or a no-show.

use std::collections::BTreeSet;

use holdfast_engine::ari::Change;
use holdfast_engine::booking::Status;
use holdfast_engine::command::{RemoveRoomType, Undo};
use holdfast_engine::ids::BookingId;
use holdfast_engine::refusal::{Blocker, Layer, Reason};
use holdfast_engine::{Code, Principal, Verb};

use super::arrivals::{arrive, depart, missed};
use super::blocks::{blocked, counts, pickup, release};
use super::decisions::second_rules;
use super::ledgers::verified;
use super::{Is::*, play};
use crate::world::{
    ADMIN, DAY, GUEST, MINUTE, OWNER, Product, RIVAL, World, cancel, line, night, stay,
};

pub fn tables() -> BTreeSet<&'static str> {
    [steps(), refusals(), expiries(), pickups(), removals()].into_iter().flatten().collect()
}

pub(super) fn undo(booking: BookingId) -> Verb {
    Verb::Undo(Undo { booking, principal: OWNER, version: None })
}

/// A hotel with one room, whose guest has not come for three nights.
fn after_no_show() -> (World, Product, BookingId) {
    let (mut world, product) = World::open(1);
    let booking = world.book(product, stay(0, 3), 1);
    play(&mut world, vec![(0, second_rules(), Done), (0, missed(booking), BookingChanged)]);
    (world, product, booking)
}

fn sold(world: &World, product: Product) -> [u32; 3] {
    [0, 1, 2].map(|day| world.cell(product.room_type, night(day)).sold())
}

fn steps() -> BTreeSet<&'static str> {
    let (mut world, product) = World::open(2);
    world.run(second_rules());
    let id = world.book(product, stay(0, 3), 2);
    let account = world.reader.booking(id).unwrap().account();
    for (before, status, version) in [
        (vec![missed(id)], Status::Confirmed, 3),
        (vec![arrive(id), depart(id)], Status::CheckedIn, 6),
        (vec![], Status::Confirmed, 7),
    ] {
        let verbs = before.into_iter().chain([undo(id)]);
        play(&mut world, verbs.map(|verb| (0, verb, BookingChanged)).collect());
        let booking = world.reader.booking(id).unwrap();
        assert_eq!((booking.status, booking.version), (status, version));
        assert_eq!((booking.account(), sold(&world, product)), (account, [2; 3]));
    }
    play(&mut world, vec![(0, undo(id), No(Code::BookingState))])
}

#[test]
fn each_step_is_undone_with_its_rooms_and_its_price() {
    verified(|| drop(steps()));
}

fn refusals() -> BTreeSet<&'static str> {
    let (mut world, product) = World::open(1);
    let booking = world.book(product, stay(0, 3), 1);
    let by = |principal, version| Verb::Undo(Undo { booking, principal, version });
    let rows = vec![
        (0, by(GUEST, Some(9)), No(Code::Malformed)),
        (0, second_rules(), Done),
        (0, undo(BookingId(1)), No(Code::NotFound)),
        (0, by(GUEST, Some(9)), No(Code::NotFound)),
        (0, by(Principal::Partner(RIVAL.0), Some(9)), No(Code::NotFound)),
        (0, by(OWNER, Some(9)), No(Code::BookingState)),
        (0, missed(booking), BookingChanged),
    ];
    let mut met = play(&mut world, rows);
    let resold = world.book(product, stay(2, 1), 1);
    let rows = vec![
        (0, by(OWNER, Some(1)), No(Code::VersionMismatch)),
        (0, by(OWNER, Some(2)), No(Code::InventoryInsufficient)),
        (0, cancel(resold), Cancelled),
        (0, undo(resold), No(Code::BookingState)),
        (0, by(ADMIN, Some(2)), BookingChanged),
    ];
    met.extend(play(&mut world, rows));
    met
}

#[test]
fn an_undo_is_refused_for_each_reason_in_order() {
    verified(|| drop(refusals()));
}

#[test]
fn a_resold_night_is_named_and_no_other_is_taken() {
    let (mut world, product, booking) = after_no_show();
    world.book(product, stay(2, 1), 1);
    let reason = Reason::Insufficient { free: 0, wanted: 1, held: 0 };
    let blocker = Blocker { reason, layer: Layer::RoomType(product.room_type), night: night(2) };
    assert_eq!(world.run(undo(booking)).refusal().unwrap().blockers, [blocker]);
    assert_eq!(sold(&world, product), [1, 0, 1]);
}

fn expiries() -> BTreeSet<&'static str> {
    let (mut world, product, booking) = after_no_show();
    world.hold(product, stay(1, 1), 1);
    let rows = vec![
        (15 * MINUTE - 1, undo(booking), No(Code::InventoryInsufficient)),
        (1, undo(booking), BookingChanged),
    ];
    let met = play(&mut world, rows);
    assert_eq!(counts(&world, product, 1), (0, 0, 1));
    met
}

#[test]
fn an_expired_hold_does_not_prevent_an_undo_before_the_sweep() {
    verified(|| drop(expiries()));
}

#[test]
fn closed_and_retired_nights_do_not_prevent_an_undo_until_it_is_too_late() {
    verified(|| {
        let (mut world, product, booking) = after_no_show();
        world.allot(&[line(product, 0, 2, Change { closed: Some(true), ..Change::default() })]);
        let verbs = [undo(booking), arrive(booking), depart(booking)];
        play(&mut world, verbs.map(|verb| (0, verb, BookingChanged)).into());
        world.now += 3 * DAY;
        world.tick();
        play(&mut world, vec![(0, undo(booking), BookingChanged)]);
        world.now += 3 * DAY;
        assert_eq!(world.run(undo(booking)).refusal().map(|it| it.code), Some(Code::BookingState));
    });
}

fn pickups() -> BTreeSet<&'static str> {
    let (mut world, product) = blocked(2, stay(0, 3), 2);
    world.run(second_rules());
    let wish = pickup(&mut world, product, stay(0, 3), 1);
    let hold = wish.id;
    world.run(Verb::Hold(wish));
    let confirm = world.confirmation(hold);
    let booking = confirm.booking;
    for (verb, expected) in [
        (Verb::Confirm(confirm), (1, 0, 1)),
        (missed(booking), (2, 0, 0)),
        (undo(booking), (1, 0, 1)),
        (missed(booking), (2, 0, 0)),
        (release(None), (0, 0, 0)),
        (undo(booking), (0, 0, 1)),
        (missed(booking), (0, 0, 0)),
    ] {
        let outcome = world.run(verb);
        assert_eq!(counts(&world, product, 1), expected, "{outcome:?}");
    }
    world.book(product, stay(1, 1), 2);
    play(&mut world, vec![(0, undo(booking), No(Code::InventoryInsufficient))])
}

#[test]
fn a_pickup_gets_its_rooms_from_its_block_or_after_the_release_from_free_ones() {
    verified(|| drop(pickups()));
}

fn removals() -> BTreeSet<&'static str> {
    let (mut world, product, booking) = after_no_show();
    let remove = RemoveRoomType { room_type: product.room_type, principal: OWNER };
    let rows = vec![
        (0, Verb::RemoveRoomType(remove), RoomType),
        (0, undo(booking), No(Code::InventoryInsufficient)),
    ];
    play(&mut world, rows)
}

#[test]
fn a_removed_room_type_is_not_sold_again() {
    removals();
}
