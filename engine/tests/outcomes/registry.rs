//! Transactions on the registry: every answer, and what the state keeps.

use holdfast_engine::ari::{Change, Line, LineOutcome, LineRefusal, Target};
use holdfast_engine::catalogue::HotelStatus;
use holdfast_engine::command::{AddPartner, AddRoomType, Allot, Along, SetVersion, Transact};
use holdfast_engine::ids::{PartnerId, RoomTypeId};
use holdfast_engine::limits::{REGISTRY_VALUE_BYTES_MAX, TRANSACTION_ITEMS_MAX};
use holdfast_engine::money::Amount;
use holdfast_engine::registry::{Key, Value, Version};
use holdfast_engine::state::Decoded;
use holdfast_engine::{Bounds, Code, Command, Outcome, Shares, State, Verb, Versioned, codec};

use crate::world::{ADMIN, MINUTE, PARTNER, World, line, night, stay};

const BUYER: PartnerId = PartnerId(77);

const fn key(id: u128) -> Key {
    Key { table: 1, id }
}

fn write(id: u128, expected: Option<Version>, bytes: &[u8]) -> Transact {
    let value = Value { bytes: bytes.to_vec(), expires_ms: None };
    let (expected, writes) = (vec![(key(id), expected)], vec![(key(id), Some(value))]);
    Transact { expected, writes, ..Transact::default() }
}

fn run(world: &mut World, transact: Transact) -> Outcome {
    world.run(Verb::Transact(transact.into()))
}

pub fn along(world: &mut World, along: Along) -> Outcome {
    run(world, Transact { along: Some(along), ..Transact::default() })
}

fn code(outcome: &Outcome) -> Option<Code> {
    outcome.refusal().map(|refusal| refusal.code)
}

/// Replaces the state with one that is loaded from its capture.
pub fn reload(world: &mut World, bounds: Bounds) {
    let (mut loading, digest) = (State::load_within(bounds), world.writer.digest());
    let capture = world.writer.capture().unwrap();
    capture.write(|part, record| loading.put(Decoded::of(part, record.to_vec())?)).unwrap();
    (world.writer, world.reader) = loading.finish().unwrap();
    assert_eq!(world.writer.digest(), digest);
}

/// For the logs whose answers never change.
pub fn every_answer() {
    of_two_transactions_on_one_version_the_second_is_outdated_and_may_use_its_key_again();
    a_record_is_removed_by_the_first_tick_after_its_latest_expiry();
    a_suspension_names_exactly_the_live_hotels_and_writes_nothing_otherwise();
}

#[test]
fn of_two_transactions_on_one_version_the_second_is_outdated_and_may_use_its_key_again() {
    let mut world = World::new();
    let both = [b"a", b"b"].map(|it| Command::plain(Verb::Transact(write(1, None, it).into())));
    assert!(matches!(world.apply(both.to_vec())[..], [Outcome::Done, Outcome::Outdated]));
    let first = world.reader.registry().get(key(1)).unwrap();
    assert_eq!(first.value.bytes, b"a");
    let mut keyed = |version| {
        let transact = Transact { answer: vec![7], ..write(1, version, b"c") };
        world.run_keyed(5, 5, Verb::Transact(transact.into()))
    };
    assert!(matches!(keyed(None), Outcome::Outdated));
    assert!(matches!(keyed(Some(first.version)), Outcome::Answered(it) if *it == [7]));
    assert!(matches!(keyed(None), Outcome::Replayed(_)));
    reload(&mut world, Bounds::default());
}

#[test]
fn a_record_is_removed_by_the_first_tick_after_its_latest_expiry() {
    let mut world = World::new();
    let empty = world.writer.digest().registry;
    for minutes in [1, 2] {
        let value = Value { bytes: vec![], expires_ms: Some(world.now + minutes * MINUTE) };
        run(&mut world, Transact { writes: vec![(key(1), Some(value))], ..Transact::default() });
    }
    world.now += 2 * MINUTE - 1;
    world.tick();
    reload(&mut world, Bounds::default());
    assert_eq!(world.reader.registry().ids(1, None, 9), [1]);
    assert_ne!(world.writer.digest().registry, empty);
    world.now += 1;
    world.tick();
    assert_eq!((world.reader.registry().count(1), world.writer.digest().registry), (0, empty));
}

#[test]
fn a_transaction_is_refused_one_past_each_bound() {
    let mut world = World::within(Bounds { registry_records: 2, ..Bounds::default() });
    let reads = |count| Transact { expected: vec![(key(9), None); count], ..Transact::default() };
    let long = vec![0; REGISTRY_VALUE_BYTES_MAX + 1];
    for (transact, refused) in [
        (reads(TRANSACTION_ITEMS_MAX), None),
        (reads(TRANSACTION_ITEMS_MAX + 1), Some(Code::Malformed)),
        (write(1, None, &long), Some(Code::Malformed)),
        (write(1, None, &long[1..]), None),
        (write(2, None, b""), None),
        (write(3, None, b""), Some(Code::CapacityReached)),
        (Transact { expected: vec![], ..write(2, None, b"changed") }, None),
    ] {
        assert_eq!(code(&run(&mut world, transact)), refused);
    }
}

#[test]
fn a_suspension_names_exactly_the_live_hotels_and_writes_nothing_otherwise() {
    let mut world = World::new();
    let hotels = [world.live_hotel(), world.live_hotel(), world.draft_hotel()];
    let mut suspend = |hotels: &[_]| {
        let along = Some(Along::Suspend { partner: PARTNER, hotels: hotels.to_vec() });
        run(&mut world, Transact { along, ..write(1, None, b"") })
    };
    assert!(matches!(suspend(&hotels[..1]), Outcome::Outdated));
    assert!(matches!(suspend(&hotels[..2]), Outcome::Done));
    along(&mut world, Along::AddPartner(AddPartner { id: BUYER, name: String::new() }));
    let version = world.reader.hotel(hotels[1]).unwrap().version;
    let mut transfer = |to| along(&mut world, Along::Transfer { hotel: hotels[1], version, to });
    assert_eq!(code(&transfer(PartnerId(78))), Some(Code::NotFound));
    assert!(matches!(transfer(BUYER), Outcome::Hotel(_)));
    assert!(matches!(transfer(PARTNER), Outcome::Outdated));
    along(&mut world, Along::Resume { partner: PARTNER, hotels: hotels.to_vec() });
    let statuses = hotels.map(|ix| world.reader.hotel(ix).unwrap().status);
    assert_eq!(statuses, [HotelStatus::Live, HotelStatus::Suspended, HotelStatus::Draft]);
}

#[test]
fn a_transferred_hotel_counts_for_its_new_partner_as_it_does_after_a_snapshot() {
    let shares = Shares { room_types: 1, ..Shares::default() };
    let bounds = Bounds { shares, ..Bounds::default() };
    for from_snapshot in [false, true] {
        let mut world = World::within(bounds);
        let (product, second, kept) = (world.product(), world.live_hotel(), world.live_hotel());
        along(&mut world, Along::AddPartner(AddPartner { id: BUYER, name: String::new() }));
        for hotel in [second, product.hotel] {
            let version = world.reader.hotel(hotel).unwrap().version;
            along(&mut world, Along::Transfer { hotel, version, to: BUYER });
        }
        if from_snapshot {
            reload(&mut world, bounds);
        }
        assert_eq!(*world.reader.hotels_of(BUYER), [product.hotel, second]);
        assert_eq!(*world.reader.hotels_of(PARTNER), [kept]);
        for (hotel, refused) in [(second, Some(Code::ShareReached)), (kept, None)] {
            let draft = world.reader.room_type(product.room_type).unwrap().draft.clone();
            let add = AddRoomType { id: RoomTypeId(world.mint()), hotel, principal: ADMIN, draft };
            assert_eq!(code(&world.run(Verb::AddRoomType(add))), refused);
        }
    }
}

#[test]
fn lines_go_with_a_transaction_once_and_leave_their_outcomes() {
    let (mut world, product) = World::open(5);
    let step = |source: &str| {
        let lines = [(1, 2), (2, -9)].map(|(seq, rooms)| {
            let change = Change { allotment_delta: Some(rooms), ..Change::default() };
            Line { seq, ..line(product, 1, 1, change) }
        });
        let (source, lines) = (source.to_owned(), lines.to_vec());
        let allot = Allot { principal: ADMIN, partner: PARTNER, source, lines };
        Transact { along: Some(Along::Allot { allot, outcomes: key(2) }), ..write(1, None, b"") }
    };
    assert_eq!(code(&run(&mut world, step("a"))), Some(Code::NotFound));
    run(&mut world, write(2, None, b""));
    assert!(matches!(run(&mut world, step("b")), Outcome::Allotted(_)));
    assert!(matches!(run(&mut world, step("c")), Outcome::Outdated));
    assert_eq!(world.cell(product.room_type, night(1)).allotment(), 7);
    let stored = world.reader.registry().get(key(2)).unwrap();
    let stored: Vec<LineOutcome> = codec::decode(&stored.value.bytes).unwrap();
    assert_eq!(stored, [LineOutcome::Applied, LineOutcome::Rejected(LineRefusal::BelowZero)]);
}

/// The lines, on the condition that their nights stay as they are now.
fn if_unchanged(world: &World, lines: Vec<Line>) -> Along {
    let checksum = world.reader.ari_checksum(&lines);
    let allot = Allot { principal: ADMIN, partner: PARTNER, source: String::new(), lines };
    Along::AllotIfUnchanged { allot, checksum }
}

#[test]
fn lines_with_a_precondition_are_written_only_over_the_values_that_were_read() {
    let (mut world, product) = World::open(5);
    let rooms = |rooms| line(product, 1, 2, Change { allotment: Some(rooms), ..Change::default() });
    let price =
        |minor| line(product, 1, 2, Change { price: Some(Amount(minor)), ..Change::default() });
    let close = |closed| line(product, 1, 2, Change { closed: Some(closed), ..Change::default() });
    let close_hotel = |closed| Line { target: Target::Hotel(product.hotel), ..close(closed) };
    let too_early = if_unchanged(&world, vec![rooms(6)]);
    assert_eq!(code(&along(&mut world, too_early)), Some(Code::Malformed));
    world.run(Verb::SetVersion(SetVersion { of: Versioned::Rules, version: 2 }));

    // Neither a hold nor a write to other nights is a conflict.
    let edit = if_unchanged(&world, vec![rooms(6), price(110_000)]);
    world.hold(product, stay(1, 1), 1);
    world.offer(product, 3, 4, 9, 90_000);
    assert!(matches!(along(&mut world, edit), Outcome::Allotted(_)));
    assert_eq!(world.cell(product.room_type, night(2)).allotment(), 6);

    for (mine, theirs) in [
        (rooms(7), rooms(8)),
        (price(120_000), price(130_000)),
        (rooms(7), close(true)),
        (close_hotel(false), close_hotel(true)),
    ] {
        let edit = if_unchanged(&world, vec![mine]);
        assert_eq!(world.allot(&[Line { from: night(2), ..theirs }]), [LineOutcome::Applied]);
        let before = world.reader.ari_checksum(&[mine]);
        assert!(matches!(along(&mut world, edit), Outcome::Outdated), "{mine:?}");
        assert_eq!(world.reader.ari_checksum(&[mine]), before);
    }
}

#[test]
fn the_bytes_of_a_precondition_never_change() {
    let (world, product) = World::open(5);
    let lines = vec![line(product, 1, 2, Change { allotment: Some(6), ..Change::default() })];
    // Five open rooms, on two nights.
    let night = |seed| xxhash_rust::xxh3::xxh3_64_with_seed(&10_u64.to_le_bytes(), seed);
    let checksum = night(night(0));
    // After the version of the encoding comes the tag.
    let bytes = codec::encode(&if_unchanged(&world, lines));
    assert_eq!(bytes[1..5], [9, 0, 0, 0]);
    assert!(bytes.ends_with(&checksum.to_le_bytes()));
}

#[test]
fn a_room_type_goes_with_a_transaction_from_rules_2_on() {
    let (mut world, product) = World::open(5);
    let draft = world.reader.room_type(product.room_type).unwrap().draft.clone();
    let add = AddRoomType { id: RoomTypeId(999), hotel: product.hotel, principal: ADMIN, draft };
    let with = |id| {
        let along = Some(Along::AddRoomType(Box::new(add.clone())));
        Transact { along, ..write(id, None, b"DLX") }
    };
    assert_eq!(code(&run(&mut world, with(1))), Some(Code::Malformed));
    world.run(Verb::SetVersion(SetVersion { of: Versioned::Rules, version: 2 }));
    assert!(matches!(run(&mut world, with(2)), Outcome::RoomType(_)));
    assert_eq!(code(&run(&mut world, with(3))), Some(Code::StateConflict));
    assert_eq!(world.reader.registry().ids(1, None, 9), [2]);
    assert_eq!(codec::encode(&with(1).along.unwrap())[1..5], [10, 0, 0, 0]);
}
