//! The log raises capacities. They never fall, and a snapshot keeps them.

use holdfast_engine::ari::{Change, LineOutcome, LineRefusal};
use holdfast_engine::booking::WrappedKey;
use holdfast_engine::capacity::Capacity;
use holdfast_engine::command::{AddHotel, SetVersion, Transact};
use holdfast_engine::ids::HotelId;
use holdfast_engine::refusal::{Cap, Refusal};
use holdfast_engine::registry::{CAPACITIES, Key, Value};
use holdfast_engine::{Bounds, Code, Shares, Verb, Versioned, codec};

use crate::outcomes::registry::reload;
use crate::world::{DAY, PARTNER, Product, START, World, drafts, line, stay};

const RULES_2: SetVersion = SetVersion { of: Versioned::Rules, version: 2 };
const FULL: Result<(), Code> = Err(Code::CapacityReached);

type Write = (Key, Option<Value>);

fn run(world: &mut World, verb: Verb) -> Result<(), Code> {
    world.run(verb).refusal().map_or(Ok(()), |refusal| Err(refusal.code))
}

fn transact(world: &mut World, writes: Vec<Write>) -> Result<(), Code> {
    run(world, Verb::Transact(Box::new(Transact { writes, ..Transact::default() })))
}

fn record(table: u8, id: u128, number: u32) -> Write {
    (Key { table, id }, Some(Value { bytes: codec::encode(&number), expires_ms: None }))
}

fn raise(capacity: Capacity, to: u32) -> Write {
    record(CAPACITIES, capacity.id(), to)
}

fn book_as(world: &mut World, product: Product, guest: u16) -> Result<(), Code> {
    let hold = world.hold(product, stay(3, 1), 1);
    let mut confirm = world.confirmation(hold);
    confirm.guest.guest = guest.into();
    confirm.guest_key = Some(WrappedKey { key: confirm.guest.key, bytes: vec![7; 40] });
    run(world, Verb::Confirm(confirm))
}

/// Fills a capacity that `bounds` sets to 2, raises it to 4, and fills it again across a reload.
/// `add` tries to add the record with a number.
fn assert_rises(
    capacity: Capacity,
    bounds: Bounds,
    add: impl Fn(&mut World, Product, u16) -> Result<(), Code>,
) {
    let (mut world, product) = World::open_within(20, bounds);
    world.run(Verb::SetVersion(RULES_2));
    for number in world.reader.used(capacity) as u16 + 1..=2 {
        assert_eq!(add(&mut world, product, number), Ok(()));
    }
    assert_eq!(add(&mut world, product, 3), FULL);
    assert_eq!(transact(&mut world, vec![raise(capacity, 4)]), Ok(()));
    assert_eq!(add(&mut world, product, 3), Ok(()));
    reload(&mut world, bounds);
    assert_eq!(add(&mut world, product, 4), Ok(()));
    assert_eq!(add(&mut world, product, 5), FULL);
    assert_eq!((world.reader.used(capacity), world.reader.raised(capacity)), (4, 4));
}

#[test]
fn a_raise_admits_more_hotels() {
    assert_rises(
        Capacity::Hotels,
        Bounds { hotels: 2, ..Bounds::default() },
        |world, _, number| {
            let id = HotelId(number.into());
            run(world, Verb::AddHotel(AddHotel { id, partner: PARTNER, draft: drafts::hotel() }))
        },
    );
}

#[test]
fn a_raise_admits_no_more_hotels_of_one_partner() {
    let shares = Shares { hotels: 2, ..Shares::default() };
    let (mut world, _) = World::open_within(20, Bounds { hotels: 4, shares, ..Bounds::default() });
    world.run(Verb::SetVersion(RULES_2));
    assert_eq!(transact(&mut world, vec![raise(Capacity::Hotels, 8)]), Ok(()));
    let added = [2, 3].map(|id| {
        let hotel = AddHotel { id: HotelId(id), partner: PARTNER, draft: drafts::hotel() };
        run(&mut world, Verb::AddHotel(hotel))
    });
    assert_eq!(added, [Ok(()), Err(Refusal::from(Cap::Hotels).code)]);
}

#[test]
fn a_raise_admits_more_dated_rules() {
    let bounds = Bounds { overlay_nights: 2, ..Bounds::default() };
    assert_rises(Capacity::DatedRules, bounds, |world, product, night| {
        let change = Change { min_advance: Some(Some(2)), ..Change::default() };
        match world.allot(&[line(product, night, night, change)]).remove(0) {
            LineOutcome::Applied => Ok(()),
            LineOutcome::Rejected(LineRefusal::CapacityReached) => FULL,
            other => panic!("{other:?}"),
        }
    });
}

#[test]
fn a_raise_admits_more_bookings() {
    assert_rises(Capacity::Bookings, Bounds { bookings: 2, ..Bounds::default() }, book_as);
}

#[test]
fn a_raise_admits_more_guests() {
    assert_rises(Capacity::Guests, Bounds { guests: 2, ..Bounds::default() }, book_as);
}

#[test]
fn a_raise_admits_more_records_of_the_registry() {
    let bounds = Bounds { registry_records: 2, ..Bounds::default() };
    for capacity in [Capacity::Records, Capacity::Table(1)] {
        assert_rises(capacity, bounds, |world, _, number| {
            transact(world, vec![record(1, number.into(), 0)])
        });
    }
}

#[test]
fn when_guests_are_full_only_known_ones_book_from_rules_2_on() {
    let (mut world, product) = World::open_within(20, Bounds { guests: 1, ..Bounds::default() });
    assert_eq!([1, 2].map(|guest| book_as(&mut world, product, guest)), [Ok(()); 2]);
    world.run(Verb::SetVersion(RULES_2));
    assert_eq!([3, 2].map(|guest| book_as(&mut world, product, guest)), [FULL, Ok(())]);
}

#[test]
fn a_capacity_only_rises_up_to_its_ceiling_and_only_from_rules_2_on() {
    let mut world = World::new();
    let hotels = |to| raise(Capacity::Hotels, to);
    let ceiling = Capacity::Hotels.ceiling();
    assert_eq!(transact(&mut world, vec![hotels(9)]), Err(Code::Malformed));
    world.run(Verb::SetVersion(RULES_2));
    assert_eq!(transact(&mut world, vec![hotels(9)]), Ok(()));
    let (key, value) = hotels(10);
    let expiring = value.map(|value| Value { expires_ms: Some(START + DAY), ..value });
    for (case, writes) in [
        ("lowered", vec![hotels(8)]),
        ("lowered beside another write", vec![record(1, 1, 0), hotels(8)]),
        ("removed", vec![(key, None)]),
        ("expiring", vec![(key, expiring)]),
        ("above the ceiling", vec![hotels(ceiling + 1)]),
        ("unknown", vec![record(CAPACITIES, 999, 10)]),
    ] {
        assert_eq!(transact(&mut world, writes), Err(Code::Malformed), "{case}");
        assert_eq!(world.reader.raised(Capacity::Hotels), 9, "{case}");
    }
    assert_eq!(transact(&mut world, vec![hotels(ceiling)]), Ok(()));
}

#[test]
fn a_raise_admits_more_sources() {
    let bounds = Bounds { sources: 2, ..Bounds::default() };
    assert_rises(Capacity::Sources, bounds, |world, product, number| {
        let outcome = crate::owners::write(world, product, PARTNER, &number.to_string());
        outcome.refusal().map_or(Ok(()), |refusal| Err(refusal.code))
    });
}
