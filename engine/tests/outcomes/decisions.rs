//! Rules 2: who asks decides who pays, a ledger can be corrected, and open money is not archived.

use std::collections::BTreeSet;

use holdfast_engine::booking::Status;
use holdfast_engine::booking::cause::{Cause, Decision, Initiator, Reason};
use holdfast_engine::booking::ledger::{Kind, Ledger, State, Step};
use holdfast_engine::command::{
    Act, Archive, Cancel, Confirm, Decide, Modify, NoShow, Pay, RecordStep, SetVersion,
};
use holdfast_engine::ids::BookingId;
use holdfast_engine::limits::REASON_BYTES_MAX;
use holdfast_engine::money::Amount;
use holdfast_engine::{Able, Code, Principal, Verb, Versioned};

use super::ledgers::{add, booking, pay, verified};
use super::{Is::*, kind, play};
use crate::versions::{load, records};
use crate::world::changes::{change, to};
use crate::world::{ADMIN, DAY, GUEST, NIGHT_TOTAL, OWNER, World, cancel, stay};

/// What cancelling one night costs on the day before.
const HALF: i64 = NIGHT_TOTAL / 2;

pub fn tables() -> BTreeSet<&'static str> {
    [cancellations(), changes(), steps(), archivings()].into_iter().flatten().collect()
}

pub(super) fn second_rules() -> Verb {
    Verb::SetVersion(SetVersion { of: Versioned::Rules, version: 2 })
}

fn by(initiator: Initiator) -> Cause {
    Cause { initiator, ..Cause::default() }
}

fn costing(fee: i64) -> Cause {
    Cause { fee: Some(Amount(fee)), ..Cause::default() }
}

fn expecting(fee: i64) -> Cause {
    Cause { expected_fee: Some(Amount(fee)), ..Cause::default() }
}

fn decide(act: Act, cause: Cause) -> Verb {
    Verb::Decide(Box::new(Decide { act, cause }))
}

fn cancels(principal: Principal, booking: BookingId, cause: Cause) -> Verb {
    decide(Act::Cancel(Cancel { booking, principal, version: None }), cause)
}

fn done(kind: Kind, amount: i64) -> Step {
    Step::new(kind, State::Done, Amount(amount))
}

/// The fee, the refund, and what is owed.
fn settlement(world: &World, id: BookingId) -> [i64; 3] {
    match booking(world, id).status {
        Status::Cancelled(end) | Status::NoShow(end) => [end.fee.0, end.refund.0, end.owed.0],
        other => panic!("{other:?}"),
    }
}

/// The initiator, and what was waived.
fn decided(world: &World, id: BookingId) -> (Initiator, i64) {
    let booking = booking(world, id);
    let decision = booking.decision().unwrap();
    (decision.initiator, decision.waived.0)
}

fn cancellations() -> BTreeSet<&'static str> {
    let (mut world, product) = World::open(20);
    let [early, own, hotels, admins, lowered, raised] =
        [0; 6].map(|_| world.book(product, stay(1, 1), 1));
    let missed = world.book(product, stay(0, 1), 1);
    let misses = |principal, cause| {
        decide(Act::NoShow(NoShow { booking: missed, principal, version: None }), cause)
    };
    let saying =
        |bytes: usize| Cause { reason: Reason::Staff("a".repeat(bytes)), ..by(Initiator::Hotel) };
    let met = play(
        &mut world,
        vec![
            (0, cancels(OWNER, early, by(Initiator::Hotel)), No(Code::Malformed)),
            (0, second_rules(), Done),
            (0, cancels(OWNER, hotels, saying(REASON_BYTES_MAX + 1)), No(Code::Malformed)),
            (0, cancels(OWNER, lowered, costing(-1)), No(Code::Malformed)),
            (0, cancels(OWNER, BookingId(1), expecting(1)), No(Code::NotFound)),
            (0, cancels(GUEST, own, by(Initiator::Hotel)), No(Code::NotFound)),
            (0, cancels(GUEST, own, costing(0)), No(Code::NotFound)),
            (0, cancels(GUEST, own, expecting(0)), No(Code::PriceChanged)),
            (0, cancels(GUEST, own, expecting(HALF)), Cancelled),
            // It is cancelled already, and stays as it is.
            (0, cancels(OWNER, own, by(Initiator::Hotel)), Cancelled),
            (0, cancels(OWNER, hotels, saying(REASON_BYTES_MAX)), Cancelled),
            (0, cancels(ADMIN, admins, by(Initiator::Marketplace)), Cancelled),
            (0, cancels(OWNER, lowered, costing(100)), Cancelled),
            (0, cancels(OWNER, raised, costing(HALF + 1)), Cancelled),
            (0, misses(GUEST, Cause::default()), No(Code::NotFound)),
            (0, misses(OWNER, expecting(HALF)), No(Code::PriceChanged)),
            (0, misses(OWNER, costing(0)), BookingChanged),
            (0, misses(OWNER, costing(0)), No(Code::BookingState)),
        ],
    );
    assert_eq!(booking(&world, early).status, Status::Confirmed);
    for (id, initiator, fee, waived) in [
        (own, Initiator::Guest, HALF, 0),
        (hotels, Initiator::Hotel, 0, HALF),
        (admins, Initiator::Marketplace, 0, HALF),
        (lowered, Initiator::Guest, 100, HALF - 100),
        (raised, Initiator::Guest, HALF, 0),
        (missed, Initiator::Guest, 0, NIGHT_TOTAL),
    ] {
        assert_eq!(settlement(&world, id), [fee, NIGHT_TOTAL - fee, 0]);
        assert_eq!(decided(&world, id), (initiator, waived));
    }
    met
}

#[test]
fn only_a_guests_own_wish_costs_the_fee_and_staff_can_only_lower_it() {
    verified(|| drop(cancellations()));
}

fn changes() -> BTreeSet<&'static str> {
    let (mut world, product) = World::open(20);
    // Cancelling the three nights costs half a night more than the one that stays.
    let [own, hotels, lowered] = [0; 3].map(|_| world.book(product, stay(1, 3), 1));
    let shortens = |principal, id, cause| {
        decide(Act::Modify(Box::new(Modify { principal, ..change(id, to(1, 2)) })), cause)
    };
    let met = play(
        &mut world,
        vec![
            (0, second_rules(), Done),
            (0, shortens(GUEST, own, by(Initiator::Hotel)), No(Code::NotFound)),
            (0, shortens(GUEST, own, expecting(0)), No(Code::PriceChanged)),
            (0, shortens(GUEST, own, expecting(HALF)), BookingChanged),
            (0, shortens(OWNER, hotels, by(Initiator::Hotel)), BookingChanged),
            (0, shortens(OWNER, lowered, costing(100)), BookingChanged),
        ],
    );
    for (id, initiator, retained) in [
        (own, Initiator::Guest, HALF),
        (hotels, Initiator::Hotel, 0),
        (lowered, Initiator::Guest, 100),
    ] {
        let balance = booking(&world, id).balance();
        assert_eq!((balance.retained.0, balance.refund.0), (retained, 2 * NIGHT_TOTAL - retained));
        assert_eq!(decided(&world, id), (initiator, HALF - retained));
    }
    world.run(cancel(own));
    assert_eq!(booking(&world, own).decision(), None, "another command made this version");
    met
}

#[test]
fn nights_that_the_hotel_takes_away_cost_nothing() {
    verified(|| drop(changes()));
}

fn steps() -> BTreeSet<&'static str> {
    let (mut world, product) = World::open(20);
    let [early, id] = [0; 2].map(|_| world.book(product, stay(30, 1), 1));
    for new in [Kind::Inquiry, Kind::ProviderRefund, Kind::Goodwill, Kind::WriteOff, Kind::Reversal]
    {
        assert_eq!(kind(&add(&mut world, early, done(new, 1))), No(Code::Malformed));
    }
    world.run(second_rules());
    let reversal = |of, amount| Step { of, ..done(Kind::Reversal, amount) };
    let goodwill =
        |bytes: usize| Step { reference: "a".repeat(bytes), ..done(Kind::Goodwill, 300) };
    let (conflict, malformed) = (No(Code::StateConflict), No(Code::Malformed));
    // The last column is what is paid beyond the total afterwards.
    for (step, expected, over) in [
        (done(Kind::Capture, NIGHT_TOTAL), BookingChanged, 0),
        (Step::new(Kind::Inquiry, State::Pending, Amount(500)), BookingChanged, 0),
        (Step { of: Some(0), ..done(Kind::ProviderRefund, 100) }, BookingChanged, -100),
        (Step { by_hand: true, ..done(Kind::Charge, 2_500) }, BookingChanged, 2_400),
        (reversal(None, 2_500), conflict, 2_400),
        (reversal(Some(0), NIGHT_TOTAL), conflict, 2_400),
        (reversal(Some(3), 250), conflict, 2_400),
        (reversal(Some(3), 2_500), BookingChanged, -100),
        (reversal(Some(3), 2_500), conflict, -100),
        (reversal(Some(4), 2_500), conflict, -100),
        (Step { state: State::Pending, ..goodwill(0) }, malformed, -100),
        (goodwill(REASON_BYTES_MAX + 1), malformed, -100),
        (goodwill(REASON_BYTES_MAX), BookingChanged, -100),
        (done(Kind::WriteOff, 1), BookingChanged, -100),
    ] {
        assert_eq!(kind(&add(&mut world, id, step.clone())), expected, "{step:?}");
        assert_eq!(booking(&world, id).payment.amount.0, NIGHT_TOTAL + over, "{step:?}");
    }
    let account = booking(&world, id).account();
    assert_eq!((account.goodwill.0, account.owed_to_guest.0), (400, 300));
    let edit = pay(Pay::Record(RecordStep::at(&booking(&world, id), 5, goodwill(0))));
    let rows = vec![(0, edit, conflict), (0, cancels(GUEST, id, Cause::default()), Cancelled)];
    let met = play(&mut world, rows);
    assert_eq!(settlement(&world, id), [0, NIGHT_TOTAL - 100, 0]);
    met
}

#[test]
fn a_wrong_entry_is_reversed_once_and_a_correction_is_never_edited() {
    verified(|| drop(steps()));
}

#[test]
fn a_booking_cannot_begin_with_a_decision_or_a_correction() {
    let (mut world, product) = World::open(1);
    world.run(second_rules());
    let hold = world.hold(product, stay(3, 1), 1);
    let confirm = world.confirmation(hold);
    let empty = Ledger::new(confirm.payment.amount, None);
    let with = |ledger: Ledger| {
        let mut confirm: Confirm = confirm.clone();
        confirm.payment.ledger = Some(Box::new(ledger));
        Verb::Confirm(confirm)
    };
    let decision = Decision {
        version: 1,
        initiator: Initiator::Hotel,
        waived: Amount(1),
        reason: Reason::None,
        ..Decision::default()
    };
    let decided = Ledger { decision: Some(Box::new(decision)), ..empty.clone() };
    let corrected = Ledger { steps: vec![done(Kind::Reversal, 1)], ..empty.clone() };
    play(
        &mut world,
        vec![
            (0, with(decided), No(Code::Malformed)),
            (0, with(corrected), No(Code::Malformed)),
            (0, with(empty), Booked),
        ],
    );
}

#[test]
fn a_chargeback_is_owed_again_only_under_the_first_rules() {
    verified(|| {
        for (version, owed) in [(1, 500), (2, 0)] {
            let (mut world, product) = World::open(1);
            world.run(Verb::SetVersion(SetVersion { of: Versioned::Rules, version }));
            let id = world.book(product, stay(0, 1), 1);
            add(&mut world, id, done(Kind::Capture, NIGHT_TOTAL));
            add(&mut world, id, done(Kind::Dispute, 500));
            world.run(cancel(id));
            assert_eq!(settlement(&world, id), [NIGHT_TOTAL, 0, owed]);
        }
    });
}

fn archive(bookings_max: u32) -> Verb {
    Verb::Archive(Archive { bookings_max, days: 3 })
}

/// Six bookings that are long over. The first three, which it returns, wait for their refunds and
/// are held back; two of the others are archived.
fn held_back() -> (World, [BookingId; 3]) {
    let (mut world, product) = World::open(20);
    let open = [0; 3].map(|_| world.book(product, stay(3, 1), 1));
    for _ in 0..3 {
        world.book(product, stay(3, 2), 1);
    }
    // The last is cancelled as under the first rules.
    world.run(cancel(open[2]));
    world.run(second_rules());
    for id in &open[..2] {
        world.run(cancels(GUEST, *id, Cause::default()));
    }
    world.now += 10 * DAY;
    world.tick();
    play(&mut world, vec![(0, archive(2), Archived(2))]);
    (world, open)
}

/// Refunds one of the bookings of [`held_back`], and archives all that can be.
fn refund_one(world: &mut World, open: [BookingId; 3]) -> BTreeSet<&'static str> {
    let refund = RecordStep::next(&booking(world, open[1]), done(Kind::Refund, NIGHT_TOTAL));
    let met = play(
        world,
        vec![
            (0, archive(1), Archived(1)),
            (0, archive(9), Archived(0)),
            (0, pay(Pay::Record(refund)), BookingChanged),
            (0, archive(9), Archived(1)),
        ],
    );
    assert_eq!(open.map(|id| world.reader.booking(id).is_some()), [true, false, true]);
    assert!(!world.reader.archive_is_due(3), "the leader would propose it with every tick");
    met
}

fn archivings() -> BTreeSet<&'static str> {
    let (mut world, open) = held_back();
    refund_one(&mut world, open)
}

#[test]
fn a_booking_is_not_archived_until_its_money_is_settled() {
    verified(|| drop(archivings()));
}

#[test]
fn a_node_that_started_from_a_snapshot_holds_the_same_bookings_back() {
    let (mut world, open) = held_back();
    let mut loaded = World::unborn();
    let records = records(world.writer.capture().unwrap());
    (loaded.writer, loaded.reader) = load(&records, Able::default()).unwrap();
    (loaded.now, loaded.index) = (world.now, world.index);
    refund_one(&mut world, open);
    refund_one(&mut loaded, open);
    assert_eq!(loaded.writer.digest(), world.writer.digest());
}
