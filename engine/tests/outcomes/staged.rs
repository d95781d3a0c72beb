//! Lines that are staged in the registry, and written all or none.

use holdfast_engine::ari::{Change, Line, LineOutcome, LineRefusal, OnConflict};
use holdfast_engine::command::{
    AllotStaged, Along, LineCounts, RemoveRoomType, SetVersion, Transact,
};
use holdfast_engine::ids::HotelIx;
use holdfast_engine::money::Amount;
use holdfast_engine::registry::{Key, Value};
use holdfast_engine::{Bounds, Code, Outcome, Shares, Verb, Versioned, codec};

use crate::world::{ADMIN, HOUR, PARTNER, Product, World, line, night, stay};

const COUNTS: Key = Key { table: 2, id: 0 };
const RULES_2: SetVersion = SetVersion { of: Versioned::Rules, version: 2 };

fn open(bounds: Bounds) -> (World, Product) {
    let (mut world, product) = World::open_within(5, bounds);
    world.run(Verb::SetVersion(RULES_2));
    (world, product)
}

fn rooms(product: Product, night: u16, delta: i16) -> Line {
    line(product, night, night, Change { allotment_delta: Some(delta), ..Change::default() })
}

/// Stages each line as a part of its own.
fn stage(world: &mut World, hotel: HotelIx, lines: &[Line]) -> AllotStaged {
    let value = |bytes| Some(Value { bytes, expires_ms: None });
    let part =
        |(id, line): (u128, &Line)| (Key { table: 1, id }, value(codec::encode(&vec![*line])));
    let mut writes: Vec<_> = (0..).zip(lines).map(part).collect();
    let parts = writes.iter().map(|(key, _)| *key).collect();
    writes.push((COUNTS, value(codec::encode(&None::<LineCounts>))));
    world.run(Verb::Transact(Transact { writes, ..Transact::default() }.into()));
    AllotStaged { principal: ADMIN, partner: PARTNER, hotel, parts, counts: COUNTS }
}

/// Writes the lines, and removes their parts.
fn write(world: &mut World, staged: &AllotStaged) -> Outcome {
    let writes = staged.parts.iter().map(|key| (*key, None)).collect();
    let along = Some(Along::AllotStaged(Box::new(staged.clone())));
    world.run(Verb::Transact(Transact { writes, along, ..Transact::default() }.into()))
}

fn counts(world: &World) -> Option<LineCounts> {
    codec::decode(&world.reader.registry().get(COUNTS).unwrap().value.bytes).unwrap()
}

/// Checks that the last line is rejected, and that nothing at all happens.
#[track_caller]
fn is_rejected(world: &mut World, staged: &AllotStaged, why: LineRefusal) {
    let state = |world: &World| -> Vec<_> {
        world.writer.digest().parts().filter(|(name, _)| *name != "clock").collect()
    };
    let before = state(world);
    world.take_events();
    let Outcome::Allotted(outcomes) = write(world, staged) else { panic!("not rejected") };
    assert_eq!(outcomes[..], [LineOutcome::Applied, LineOutcome::Rejected(why)]);
    assert!(world.take_events().is_empty());
    assert_eq!(counts(world), None);
    assert_eq!(state(world), before);
}

#[test]
fn staged_lines_have_the_effect_and_the_events_of_any_other_lines() {
    let [(mut world, product), (mut plain, _)] = [(); 2].map(|()| open(Bounds::default()));
    let price =
        |minor| line(product, 1, 9, Change { price: Some(Amount(minor)), ..Change::default() });
    // The second line is possible only after the first.
    let lines = [rooms(product, 1, 2), rooms(product, 1, -7), price(100_000), price(120_000)];
    let staged = stage(&mut world, product.hotel, &lines);
    world.take_events();
    plain.take_events();

    assert!(matches!(write(&mut world, &staged), Outcome::Done));
    for line in lines {
        plain.allot(&[line]);
    }
    assert_eq!(counts(&world), Some(LineCounts { applied: 3, unchanged: 1, superseded: 0 }));
    assert_eq!(world.cell(product.room_type, night(1)).allotment(), 0);
    assert_eq!(world.reader.ari_checksum(&lines), plain.reader.ari_checksum(&lines));
    assert_eq!(format!("{:?}", world.take_events()), format!("{:?}", plain.take_events()));
    assert_eq!(world.reader.registry().count(1), 0);
}

#[test]
fn no_staged_line_is_written_if_one_is_rejected() {
    let (mut world, product) = open(Bounds::default());
    let first = rooms(product, 1, -3);
    let staged = stage(&mut world, product.hotel, &[first, first]);
    is_rejected(&mut world, &staged, LineRefusal::BelowZero);

    let elsewhere = world.product();
    let staged = stage(&mut world, product.hotel, &[first, rooms(elsewhere, 1, 1)]);
    is_rejected(&mut world, &staged, LineRefusal::UnknownRoomType);

    let removed = world.product_in(product.hotel);
    let staged = stage(&mut world, product.hotel, &[first, rooms(removed, 1, 1)]);
    let remove = RemoveRoomType { room_type: removed.room_type, principal: ADMIN };
    world.run(Verb::RemoveRoomType(remove));
    is_rejected(&mut world, &staged, LineRefusal::UnknownRoomType);

    let cut = Line { on_conflict: OnConflict::Reject, ..rooms(product, 2, -5) };
    let staged = stage(&mut world, product.hotel, &[first, cut]);
    world.hold(product, stay(2, 1), 1);
    is_rejected(&mut world, &staged, LineRefusal::BelowPromised);

    // A hold that has expired promises nothing, even before a sweep.
    world.now += HOUR;
    assert!(matches!(write(&mut world, &staged), Outcome::Done));
    assert_eq!([1, 2].map(|at| world.cell(product.room_type, night(at)).allotment()), [2, 0]);
}

#[test]
fn staged_lines_count_the_dated_rules_of_other_hotels() {
    let usual = Bounds::default();
    let shares = Shares { overlay_nights: 4, ..usual.shares };
    for (bounds, why) in [
        (Bounds { overlay_nights: 4, ..usual }, LineRefusal::CapacityReached),
        (Bounds { shares, ..usual }, LineRefusal::ShareReached),
    ] {
        let (mut world, product) = open(bounds);
        let dated = Change { min_advance: Some(Some(1)), ..Change::default() };
        let elsewhere = world.product();
        world.allot(&[line(elsewhere, 1, 2, dated), line(product, 1, 1, dated)]);
        let lines = [2, 3].map(|at| line(product, at, at, dated));
        let staged = stage(&mut world, product.hotel, &lines);
        is_rejected(&mut world, &staged, why);
    }
}

#[test]
fn staged_lines_need_rules_2_their_records_and_their_hotel() {
    let (mut world, product) = World::open(5);
    let staged = stage(&mut world, product.hotel, &[rooms(product, 1, 1)]);
    assert_eq!(write(&mut world, &staged).refusal().unwrap().code, Code::Malformed);
    world.run(Verb::SetVersion(RULES_2));
    let missing = Key { table: 3, id: 0 };
    for (wrong, code) in [
        (AllotStaged { parts: vec![staged.parts[0], missing], ..staged.clone() }, Code::NotFound),
        (AllotStaged { parts: vec![staged.parts[0], COUNTS], ..staged.clone() }, Code::Malformed),
        (AllotStaged { counts: missing, ..staged.clone() }, Code::NotFound),
        (AllotStaged { hotel: HotelIx(u32::MAX), ..staged.clone() }, Code::NotFound),
    ] {
        assert_eq!(write(&mut world, &wrong).refusal().unwrap().code, code, "{wrong:?}");
    }
    assert_eq!(world.cell(product.room_type, night(1)).allotment(), 5);
    // After the version of the encoding comes the tag.
    assert_eq!(codec::encode(&Along::AllotStaged(Box::new(staged)))[1..5], [14, 0, 0, 0]);
}
