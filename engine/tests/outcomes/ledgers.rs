//! Steps of payments, and holds that wait for a transfer. Every log here is verified.

use holdfast_engine::booking::ledger::{Kind, Ledger, State, Step};
use holdfast_engine::booking::{Booking, Payment, Status};
use holdfast_engine::command::{
    AddPromo, Along, AwaitTransfer, Confirm, Hold, Pay, RecordStep, Release, Transact,
};
use holdfast_engine::ids::{BookingId, HoldId, PromoId};
use holdfast_engine::limits::{PAYMENT_STEPS_MAX, TRANSFER_WINDOW_S_MAX};
use holdfast_engine::money::Amount;
use holdfast_engine::promo::{PromoCode, PromoDraft, PromoRequest};
use holdfast_engine::{Code, Outcome, Verb, Verifier, archive};

use super::{Is::*, play};
use crate::world::{
    GUEST, MINUTE, NIGHT_TOTAL, OWNER, PARTNER, World, begin, cancel, drafts, logs_of, payment,
    stay,
};

pub(super) fn pay(pay: Pay) -> Verb {
    let along = Some(Along::Pay(pay.into()));
    Verb::Transact(Box::new(Transact { along, ..Transact::default() }))
}

pub(super) fn booking(world: &World, id: BookingId) -> Booking {
    Booking::clone(&world.reader.booking(id).unwrap())
}

pub(super) fn add(world: &mut World, id: BookingId, step: Step) -> Outcome {
    world.run(pay(Pay::Record(RecordStep::next(&booking(world, id), step))))
}

fn wait(hold: HoldId, intent: u128, window_s: u32) -> Verb {
    let (guest, guest_key) = (7, None);
    pay(Pay::Await(AwaitTransfer { hold, intent, window_s, guest, guest_key, is_claimed: false }))
}

fn arrival(world: &mut World, hold: HoldId) -> Verb {
    let confirm = world.confirmation(hold);
    let expected_total = Some(confirm.payment.amount);
    pay(Pay::Arrive(Confirm { intent: Some(5), expected_total, ..confirm }.into()))
}

pub(super) fn verified(work: impl FnOnce()) {
    for log in logs_of(work) {
        let (mut world, mut verifier) = (World::unborn(), Verifier::new(0));
        for batch in log {
            world.now = batch.at_ms;
            world.apply(batch.commands);
            let events = world.take_events();
            verifier.after(&world.writer, &events);
            verifier.check_all(&world.writer);
            assert_eq!(verifier.found(), 0, "{:?}", verifier.findings());
        }
    }
}

#[test]
fn a_cancellation_settles_what_the_ledger_says_was_paid() {
    verified(|| {
        let (mut world, product) = World::open(1);
        let id = world.book(product, stay(30, 1), 1);
        for (kind, state, amount, paid) in [
            (Kind::Capture, State::Done, NIGHT_TOTAL - 10, NIGHT_TOTAL - 10),
            (Kind::Charge, State::Failed, 10, NIGHT_TOTAL - 10),
            (Kind::Charge, State::Pending, 7, NIGHT_TOTAL - 3),
            (Kind::Refund, State::Done, 20, NIGHT_TOTAL - 23),
            (Kind::Dispute, State::Pending, 100, NIGHT_TOTAL - 123),
        ] {
            add(&mut world, id, Step::new(kind, state, Amount(amount)));
            let now = booking(&world, id);
            assert_eq!((now.payment.amount.0, now.version), (paid, 1), "{kind:?}");
            assert_eq!(archive::read(&archive::record(&now)).unwrap(), now);
        }
        let Outcome::Cancelled(first) = world.run(cancel(id)) else { panic!() };
        let Status::Cancelled(ended) = first.status else { panic!() };
        assert_eq!(ended.refund.0 + ended.fee.0 - ended.owed.0, NIGHT_TOTAL - 123);
        add(&mut world, id, Step::new(Kind::Refund, State::Done, Amount(1)));
        assert_eq!(booking(&world, id).as_changed().payment.steps(), first.payment.steps());
    });
}

#[test]
fn a_step_is_recorded_only_on_the_booking_that_its_sender_saw() {
    let (mut world, product) = World::open(2);
    let id = world.book(product, stay(30, 1), 1);
    let step = |kind| Step::new(kind, State::Done, Amount(1));
    let (first, twice) = (booking(&world, id), step(Kind::Refund));
    let twice = pay(Pay::Record(RecordStep::next(&first, twice)));
    assert!(matches!(world.run(twice.clone()), Outcome::BookingChanged(_)));
    assert!(matches!(world.run(twice), Outcome::Outdated));
    add(&mut world, id, step(Kind::Capture));
    let seen = booking(&world, id);
    let at = |number, step| pay(Pay::Record(RecordStep::at(&seen, number, step)));
    let nobody =
        RecordStep { booking: BookingId(1), ..RecordStep::next(&seen, step(Kind::Charge)) };
    let hold = world.hold(product, stay(30, 1), 1);
    let wrong = Payment { ledger: Some(Ledger::new(Amount(2), None).into()), ..payment(1) };
    let wrong = Confirm { payment: wrong, ..world.confirmation(hold) };
    play(
        &mut world,
        vec![
            (0, at(2, Step::new(Kind::Charge, State::Done, Amount(-1))), No(Code::Malformed)),
            (0, Verb::Confirm(wrong), No(Code::Malformed)),
            (0, pay(Pay::Record(nobody)), No(Code::NotFound)),
            (0, at(3, step(Kind::Charge)), No(Code::StateConflict)),
            (0, at(0, step(Kind::Charge)), No(Code::StateConflict)),
            (0, at(2, step(Kind::Capture)), No(Code::StateConflict)),
            (0, cancel(id), Cancelled),
        ],
    );
    assert!(matches!(world.run(at(2, step(Kind::Charge))), Outcome::Outdated));
    for _ in 2..PAYMENT_STEPS_MAX {
        assert!(add(&mut world, id, step(Kind::Charge)).refusal().is_none());
    }
    let full = add(&mut world, id, step(Kind::Charge));
    assert_eq!(full.refusal().unwrap().code, Code::CapacityReached);
}

#[test]
fn a_late_transfer_books_at_the_frozen_price_if_the_rooms_are_free() {
    verified(|| {
        let (mut world, product) = World::open(3);
        let [punctual, late, too_late] = [0; 3].map(|_| world.hold(product, stay(3, 1), 1));
        let [in_time, after, never] = [punctual, late, too_late].map(|it| arrival(&mut world, it));
        let crowd = world.wish(product, stay(3, 1), 1);
        let mut rows = vec![(0, wait(late, 5, 60), No(Code::HoldNotConfirming))];
        rows.extend([punctual, late, too_late].map(|hold| (0, begin(hold, 5, 6), Changed)));
        rows.extend([
            (0, wait(late, 5, 0), No(Code::Malformed)),
            (0, wait(late, 5, TRANSFER_WINDOW_S_MAX + 1), No(Code::Malformed)),
            (0, wait(late, 4, 60), No(Code::HoldConfirming)),
            (0, wait(punctual, 5, TRANSFER_WINDOW_S_MAX), Changed),
            (0, wait(late, 5, 600), Changed),
            (60 * MINUTE - 1, in_time.clone(), Booked),
            (0, in_time, No(Code::HoldAlreadyConfirmed)),
        ]);
        play(&mut world, rows);
        world.offer(product, 3, 3, 3, 900_000);
        let Outcome::Booked(booked) = world.run(after) else { panic!() };
        assert_eq!(booked.terms.total.0, NIGHT_TOTAL);
        let id = crowd.id;
        play(
            &mut world,
            vec![
                (0, Verb::Hold(crowd), Held),
                (0, never, No(Code::InventoryInsufficient)),
                (0, Verb::Release(Release { hold: id, principal: GUEST }), Changed),
            ],
        );
        let released = arrival(&mut world, id);
        play(&mut world, vec![(0, released, No(Code::HoldReleased))]);
    });
}

#[test]
fn a_late_transfer_keeps_its_discount_only_while_the_promotion_has_a_use_left() {
    verified(|| {
        let (mut world, product) = World::open(3);
        let code = PromoCode::new("ONCE").unwrap();
        let draft = PromoDraft { uses_max: Some(1), ..drafts::promo() };
        let (partner, principal) = (PARTNER, OWNER);
        let add = AddPromo { id: PromoId(1), partner, principal, code: code.clone(), draft };
        world.run(Verb::AddPromo(add));
        let [first, second] = [0; 2].map(|_| {
            let wish = world.wish(product, stay(3, 1), 1);
            let (id, promo) = (wish.id, Some(PromoRequest::of(&code)));
            play(&mut world, vec![(0, Verb::Hold(Hold { promo, ..wish }), Held)]);
            world.now += 16 * MINUTE;
            arrival(&mut world, id)
        });
        let Outcome::Booked(booked) = world.run(first) else { panic!() };
        assert!(booked.terms.promo().is_some() && booked.terms.total.0 < NIGHT_TOTAL);
        assert!(world.run(second).refusal().unwrap().code.is_promo());
    });
}
