//! Under rules 3, a capture packs each booking with its hold and its answers, and loses nothing.

use holdfast_engine::booking::ledger::{self, Kind, Step};
use holdfast_engine::booking::{Payment, Sealed, WrappedKey};
use holdfast_engine::command::{
    Along, Archive, Confirm, Hold, Modify, Pay, RecordStep, SetVersion,
};
use holdfast_engine::ids::{BookingId, HoldId};
use holdfast_engine::limits::{ARCHIVE_DAYS_MIN, FORGET_MAX};
use holdfast_engine::money::Amount;
use holdfast_engine::state::Part;
use holdfast_engine::{
    Bounds, Command, Idempotency, Outcome, Principal, State, Verb, Versioned, codec,
};
use xxhash_rust::xxh3::xxh3_128;

use crate::capture::{load, records};
use crate::determinism::{replay, server_log_of};
use crate::outcomes::registry::{along, reload};
use crate::world::changes::{change, changed, to};
use crate::world::traffic::server::RulesSwitch;
use crate::world::{DAY, MINUTE, OWNER, Product, World, stay};

/// What a booking may add to a capture, with its hold, two answers, its ledger and its guest's key.
const SALE_BYTES_MAX: usize = 900;
/// Enough for more than one record.
const SALES: u16 = 1_000;

struct Sale {
    booking: BookingId,
    /// The hold and the confirmation, each with its encoded answer.
    requests: [(Command, Vec<u8>); 2],
}

fn open_under(version: u32) -> (World, Product) {
    let (mut world, product) = World::open(SALES);
    world.run(Verb::SetVersion(SetVersion { of: Versioned::Rules, version }));
    (world, product)
}

fn random_id(world: &mut World) -> u128 {
    xxh3_128(&world.mint().to_le_bytes())
}

/// Bytes with the header of the server's sealed data: a version, and the id of the key.
fn sealed_bytes(key: u128, length: usize) -> Vec<u8> {
    let mut bytes = vec![1];
    bytes.extend(key.to_be_bytes());
    bytes.resize(length, 0xA5);
    bytes
}

fn send(world: &mut World, principal: Principal, verb: Verb) -> (Command, Vec<u8>) {
    let idempotency = Idempotency::of(principal, random_id(world), random_id(world));
    let command = Command::keyed(idempotency, verb);
    let outcome = world.apply(vec![command.clone()]).remove(0);
    assert_eq!(outcome.refusal(), None);
    world.now += 1_234;
    (command, codec::encode(&outcome))
}

/// A new guest books two nights and pays by card. All values are as large as the server's.
fn sell(world: &mut World, product: Product) -> Sale {
    let [hold, id, owner, guest, key] = [(); 5].map(|()| random_id(world));
    let principal = Principal::Guest(owner);
    let booking = BookingId(id);
    let request = Hold { id: HoldId(hold), principal, ..world.wish(product, stay(3, 2), 1) };
    let held = send(world, principal, Verb::Hold(request));
    let usual = world.confirmation(HoldId(hold));
    let confirm = Confirm {
        booking,
        principal,
        guest: Sealed { guest, key, bytes: sealed_bytes(key, 122) },
        guest_key: Some(WrappedKey { key, bytes: sealed_bytes(key, 89) }),
        payment: Payment {
            intent: id,
            provider_reference: format!("pi_{id:032x}"),
            ..usual.payment.clone()
        },
        ..usual
    };
    let booked = send(world, principal, Verb::Confirm(confirm));
    let stored = world.reader.booking(booking).unwrap();
    let step = Step::new(Kind::Capture, ledger::State::Done, stored.payment.amount);
    let capture = Pay::Record(RecordStep::next(&stored, step));
    assert_eq!(along(world, Along::Pay(Box::new(capture))).refusal(), None);
    Sale { booking, requests: [held, booked] }
}

fn captured_bytes(world: &mut World) -> usize {
    records(world.writer.capture().unwrap(), || ()).iter().map(|(_, bytes)| bytes.len()).sum()
}

#[track_caller]
fn assert_replayed(world: &mut World, sale: &Sale) {
    for (command, answer) in &sale.requests {
        let outcome = world.apply(vec![command.clone()]).remove(0);
        let Outcome::Replayed(first) = outcome else { panic!("{outcome:?}") };
        assert_eq!(codec::encode(&*first), *answer);
    }
}

#[test]
fn a_fresh_booking_adds_at_most_900_bytes_to_a_capture() {
    let (mut world, product) = open_under(3);
    let before = captured_bytes(&mut world);
    let sales: Vec<_> = (0..SALES).map(|_| sell(&mut world, product)).collect();
    let each = (captured_bytes(&mut world) - before).div_ceil(sales.len());
    assert!(each <= SALE_BYTES_MAX, "{each} bytes for each booking");
    reload(&mut world, Bounds::default());
    for sale in &sales {
        assert_replayed(&mut world, sale);
    }
}

#[test]
fn bookings_are_captured_as_sales_only_from_rules_3_on() {
    let (mut world, product) = open_under(2);
    let sale = sell(&mut world, product);
    for (version, is_packed) in [(2, false), (3, true)] {
        world.run(Verb::SetVersion(SetVersion { of: Versioned::Rules, version }));
        let records = records(world.writer.capture().unwrap(), || ());
        let has = |part: Part| records.iter().any(|record| record.0 == part);
        assert_eq!(has(Part::Sales), is_packed);
        assert_eq!([Part::Bookings, Part::Holds, Part::Keys].map(has), [!is_packed; 3]);
        reload(&mut world, Bounds::default());
        assert_replayed(&mut world, &sale);
    }
}

#[test]
fn the_first_answers_are_replayed_after_the_booking_has_changed() {
    let (mut world, product) = open_under(3);
    let sale = sell(&mut world, product);
    reload(&mut world, Bounds::default());
    world.now += MINUTE;
    changed(&mut world, Modify { principal: OWNER, ..change(sale.booking, to(4, 7)) });
    reload(&mut world, Bounds::default());
    assert_replayed(&mut world, &sale);
}

#[test]
fn the_first_answers_are_replayed_after_the_booking_was_archived() {
    let (mut world, product) = open_under(3);
    // Answers outlive their booking only if the tick has enough older ones to forget.
    for key in 1..=FORGET_MAX {
        let expected_total = Some(Amount(1));
        let refused = Hold { expected_total, ..world.wish(product, stay(3, 1), 1) };
        world.run_keyed(key.into(), 1, Verb::Hold(refused));
    }
    let sale = sell(&mut world, product);
    world.now += 10 * DAY;
    world.tick();
    let archived = world.run(Verb::Archive(Archive::after(ARCHIVE_DAYS_MIN)));
    assert!(matches!(archived, Outcome::Archived { bookings: 1 }), "{archived:?}");
    reload(&mut world, Bounds::default());
    assert_replayed(&mut world, &sale);
}

#[test]
fn the_bookings_of_random_traffic_are_loaded_as_they_were_at_the_mark() {
    for (seed, switch) in [(1, RulesSwitch::AtStart), (2, RulesSwitch::AtStep(1_000))] {
        let mut log = server_log_of(seed, 2_000, switch);
        for entry in &mut log {
            // Cold records would be in other files.
            entry.commands.retain(|command| !matches!(command.verb, Verb::Cold(_)));
        }
        let (mut writer, _) = State::new();
        for (index, entries) in (1_u64..).step_by(16).zip(log.chunks(16)) {
            let at_mark = writer.digest();
            let capture = writer.capture().unwrap();
            replay(&mut writer, index, entries);
            let (loaded, _) = load(&records(capture, || ())).unwrap();
            assert_eq!(loaded.digest(), at_mark, "seed {seed}, before entry {index}");
        }
    }
}
