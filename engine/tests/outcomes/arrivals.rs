//! Check-in, check-out, no-show.

use std::collections::BTreeSet;

use holdfast_engine::booking::{AT_HOTEL, Payment, Status};
use holdfast_engine::catalogue::policy::{Penalty, Tier};
use holdfast_engine::catalogue::{HotelDraft, Policy, RatePlanDraft};
use holdfast_engine::command::{ChangeHotel, ChangeRatePlan, CheckIn, CheckOut, Confirm, NoShow};
use holdfast_engine::ids::BookingId;
use holdfast_engine::money::Amount;
use holdfast_engine::{Code, Outcome, Principal, Verb};

use super::decisions::second_rules;
use super::{Is::*, play};
use crate::world::{
    ADMIN, DAY, GUEST, HOUR, MINUTE, NIGHT_TOTAL, OWNER, RIVAL, World, cancel, drafts, night,
    payment, stay,
};

/// From ten in the morning to midnight in Bangkok.
const TO_MIDNIGHT: u64 = 14 * HOUR;

pub fn tables() -> BTreeSet<&'static str> {
    [check_ins(), check_outs(), no_shows()].into_iter().flatten().collect()
}

pub(super) fn arrive(booking: BookingId) -> Verb {
    Verb::CheckIn(CheckIn { booking, principal: OWNER, version: None })
}

pub(super) fn depart(booking: BookingId) -> Verb {
    Verb::CheckOut(CheckOut { booking, principal: OWNER, version: None })
}

pub(super) fn missed(booking: BookingId) -> Verb {
    Verb::NoShow(NoShow { booking, principal: OWNER, version: None })
}

fn check_ins() -> BTreeSet<&'static str> {
    let (mut world, product) = World::open(20);
    let [first, second, third, gone] = [0; 4].map(|_| world.book(product, stay(3, 2), 1));
    let by = |principal, version| Verb::CheckIn(CheckIn { booking: first, principal, version });
    // Check-out time is noon of the check-out day.
    let noon = 2 * DAY + 12 * HOUR;
    let met = play(
        &mut world,
        vec![
            (0, arrive(BookingId(1)), No(Code::NotFound)),
            // A guest cannot check in alone, and another partner cannot see the booking.
            (0, by(GUEST, Some(9)), No(Code::NotFound)),
            (0, by(Principal::Partner(RIVAL.0), None), No(Code::NotFound)),
            (0, by(OWNER, Some(9)), No(Code::VersionMismatch)),
            (0, cancel(gone), Cancelled),
            (0, arrive(gone), No(Code::BookingState)),
            (2 * DAY + TO_MIDNIGHT - 1, by(OWNER, None), No(Code::BookingState)),
            (1, by(OWNER, Some(1)), BookingChanged),
            (0, by(OWNER, Some(1)), No(Code::BookingState)),
            (0, cancel(first), No(Code::BookingState)),
            (
                noon - 1,
                Verb::CheckIn(CheckIn { booking: second, principal: ADMIN, version: None }),
                BookingChanged,
            ),
            (1, arrive(third), No(Code::BookingState)),
        ],
    );
    let booking = world.reader.booking(first).unwrap();
    assert_eq!((booking.status, booking.version), (Status::CheckedIn, 2));
    assert_eq!(world.cell(product.room_type, night(4)).sold(), 3, "nobody lost a room");
    met
}

#[test]
fn guests_arrive_between_the_check_in_day_and_the_check_out_time() {
    check_ins();
}

fn check_outs() -> BTreeSet<&'static str> {
    let (mut world, product) = World::open(20);
    let booking = world.book(product, stay(0, 4), 2);
    let by = |principal, version| Verb::CheckOut(CheckOut { booking, principal, version });
    let met = play(
        &mut world,
        vec![
            (0, depart(BookingId(1)), No(Code::NotFound)),
            (0, depart(booking), No(Code::BookingState)),
            (0, arrive(booking), BookingChanged),
            (0, by(GUEST, None), No(Code::NotFound)),
            (0, by(OWNER, Some(1)), No(Code::VersionMismatch)),
            (DAY + TO_MIDNIGHT, by(OWNER, Some(2)), BookingChanged),
            (0, depart(booking), No(Code::BookingState)),
            (0, missed(booking), No(Code::BookingState)),
        ],
    );
    // The third day has just begun, so two nights were used.
    let sold = |at| world.cell(product.room_type, night(at)).sold();
    assert_eq!([0, 1, 2, 3].map(sold), [2, 2, 0, 0]);
    met
}

#[test]
fn an_early_departure_frees_the_nights_from_that_day_on() {
    check_outs();
}

#[test]
fn a_check_out_after_the_stay_succeeds_and_frees_nothing() {
    let (mut world, product) = World::open(20);
    let booking = world.book(product, stay(0, 2), 1);
    world.run(arrive(booking));
    world.now += 9 * DAY;
    world.tick();
    assert!(matches!(world.run(depart(booking)), Outcome::BookingChanged(_)));
}

fn no_shows() -> BTreeSet<&'static str> {
    let (mut world, product) = World::open(20);
    let [booking, late, never] = [0; 3].map(|_| world.book(product, stay(3, 3), 2));
    let by = |principal, version| Verb::NoShow(NoShow { booking, principal, version });
    let met = play(
        &mut world,
        vec![
            (0, missed(BookingId(1)), No(Code::NotFound)),
            (0, by(GUEST, None), No(Code::NotFound)),
            (0, by(OWNER, Some(2)), No(Code::VersionMismatch)),
            (2 * DAY + TO_MIDNIGHT - 1, by(OWNER, None), No(Code::BookingState)),
            (1, by(OWNER, Some(1)), BookingChanged),
            (0, by(OWNER, None), No(Code::BookingState)),
            (0, cancel(booking), No(Code::BookingState)),
            (3 * DAY + 48 * HOUR, missed(late), BookingChanged),
            (1, missed(never), No(Code::BookingState)),
        ],
    );
    let sold = |at| world.cell(product.room_type, night(at)).sold();
    assert_eq!([3, 4, 5].map(sold), [6, 2, 2], "the first night stays sold");
    met
}

#[test]
fn a_no_show_is_recorded_from_the_check_in_day_to_two_days_after_check_out() {
    no_shows();
}

#[test]
fn a_no_show_costs_the_cancellation_fee_at_check_in_time() {
    let night_total = 117_700;
    let total = 2 * night_total;
    // Free until this minute of the check-in day.
    let free_until = |until_minute| {
        let tier = Tier { until_days: 0, until_minute, penalty: Penalty::PercentBp(0) };
        Policy { tiers: vec![tier] }.into()
    };
    let check_in = drafts::hotel().check_in_minute;
    // (the plan's policy, amount paid, minute of the check-in day at which it is recorded) → (fee,
    // refund, owed).
    for (policy, paid, said, expected) in [
        (drafts::rate_plan().policy, total, 20, (total, 0, 0)),
        (drafts::rate_plan().policy, night_total, 20, (total, 0, night_total)),
        (free_until(check_in), total, 20, (0, total, 0)),
        (free_until(check_in), total, u64::from(check_in) + 60, (0, total, 0)),
        (free_until(check_in - 1), total, 20, (total, 0, 0)),
        (Policy::default().into(), total, 20, (0, total, 0)),
    ] {
        let (mut world, product) = World::open(20);
        let draft = RatePlanDraft { policy, ..drafts::rate_plan() };
        let change =
            ChangeRatePlan { rate_plan: product.rate_plan, principal: OWNER, version: None, draft };
        world.run(Verb::ChangeRatePlan(change));
        let hold = world.hold(product, stay(1, 2), 1);
        let confirm = Confirm { payment: payment(paid), ..world.confirmation(hold) };
        let booking = confirm.booking;
        world.run(Verb::Confirm(confirm));
        world.now += TO_MIDNIGHT + said * MINUTE;
        let outcome = world.run(missed(booking));
        let Outcome::BookingChanged(booking) = &outcome else { panic!("{outcome:?}") };
        let Status::NoShow(end) = booking.status else { panic!("{booking:?}") };
        assert_eq!((end.fee.0, end.refund.0, end.owed.0), expected);
    }
}

#[test]
fn a_no_show_uses_the_check_in_time_at_booking() {
    let (mut world, product) = World::open(20);
    // Free until check-in time.
    let before = drafts::hotel();
    let tier = Tier {
        until_days: 0,
        until_minute: before.check_in_minute,
        penalty: Penalty::PercentBp(0),
    };
    let draft =
        RatePlanDraft { policy: Policy { tiers: vec![tier] }.into(), ..drafts::rate_plan() };
    let (rate_plan, hotel, principal, version) = (product.rate_plan, product.hotel, OWNER, None);
    world.run(Verb::ChangeRatePlan(ChangeRatePlan { rate_plan, principal, version, draft }));
    let booking = world.book(product, stay(1, 2), 1);
    let draft = HotelDraft { check_in_minute: before.check_in_minute + 60, ..before };
    world.run(Verb::ChangeHotel(ChangeHotel { hotel, principal, version, draft }));
    world.now += TO_MIDNIGHT;
    let outcome = world.run(missed(booking));
    let Outcome::BookingChanged(booking) = &outcome else { panic!("{outcome:?}") };
    let Status::NoShow(end) = booking.status else { panic!("{booking:?}") };
    assert_eq!(end.fee, Amount::ZERO);
}

#[test]
fn a_booking_that_is_paid_at_the_hotel_owes_nothing_until_check_out() {
    let (mut world, product) = World::open(1);
    world.run(second_rules());
    let hold = world.hold(product, stay(0, 1), 1);
    let payment = Payment { method: AT_HOTEL.to_owned(), ..payment(0) };
    let confirm = Confirm { payment, ..world.confirmation(hold) };
    let id = confirm.booking;
    for (verb, due) in [(Verb::Confirm(confirm), 0), (arrive(id), 0), (depart(id), NIGHT_TOTAL)] {
        world.run(verb);
        let booking = world.reader.booking(id).unwrap();
        let balance = booking.balance();
        assert_eq!((balance.due.0, balance.at_hotel.0), (due, NIGHT_TOTAL - due));
        assert_eq!(booking.has_open_money(), due > 0);
    }
}
