//! Records of the registry move to the archive.

use std::sync::Arc;

use holdfast_engine::archive::{Archived, Item, OldRecord};
use holdfast_engine::command::{Along, SetVersion, Transact};
use holdfast_engine::ids::BookingId;
use holdfast_engine::limits::ARCHIVE_MAX;
use holdfast_engine::registry::{
    AGENT_QUOTA, ARCHIVE_COUNTS, CAPACITIES, Key, Record, Value, Version, WITHHELD,
};
use holdfast_engine::{Bounds, Code, Outcome, Verb, Versioned, codec};
use xxhash_rust::xxh3::xxh3_128;

use super::registry::reload;
use crate::world::{START, World};

const RULES_2: SetVersion = SetVersion { of: Versioned::Rules, version: 2 };

const fn key(id: u128) -> Key {
    Key { table: 1, id }
}

fn upgraded() -> World {
    let mut world = World::new();
    world.run(Verb::SetVersion(RULES_2));
    world
}

fn run(world: &mut World, transact: Transact) -> Outcome {
    world.run(Verb::Transact(Box::new(transact)))
}

/// Returns the record as the archive would keep it.
fn write(world: &mut World, id: u128) -> Arc<OldRecord> {
    let writes = vec![(key(id), Some(Value { bytes: vec![7], expires_ms: None }))];
    run(world, Transact { writes, ..Transact::default() });
    Arc::new(OldRecord { key: key(id), record: world.reader.registry().get(key(id)).unwrap() })
}

fn archive(world: &mut World, keys: &[Key]) -> Result<(), Code> {
    let along = Some(Along::Archive(keys.to_vec()));
    let outcome = run(world, Transact { along, ..Transact::default() });
    outcome.refusal().map_or(Ok(()), |refusal| Err(refusal.code))
}

#[test]
fn each_named_record_moves_once_and_a_snapshot_keeps_the_counts() {
    let mut world = upgraded();
    // The first and the last share a count.
    let moved = [1, 2, 1_022].map(|id| Item::Record(write(&mut world, id)).bytes());
    write(&mut world, 3);
    assert_eq!(archive(&mut world, &[1, 2, 1, 99, 1_022].map(key)), Ok(()));
    let items = world.events.iter().filter_map(Item::of);
    assert_eq!(items.map(|item| item.bytes()).collect::<Vec<_>>(), moved);

    reload(&mut world, Bounds::default());
    let mut totals = Archived::default();
    moved.iter().for_each(|bytes| totals.add(bytes));
    assert_eq!(world.writer.archived(), totals);
    assert_eq!(world.reader.old_records_count(), 3);
    assert_eq!(world.reader.registry().ids(1, None, 9), [3]);
    assert_eq!(world.reader.registry().ids(ARCHIVE_COUNTS, None, 9), [1, 2]);
}

#[test]
fn a_record_stays_readable_until_the_archive_has_its_newest_version() {
    let mut world = upgraded();
    let versions = [(); 2].map(|()| {
        let old = write(&mut world, 1);
        archive(&mut world, &[key(1)]).unwrap();
        old
    });
    for old in &versions {
        assert_eq!(world.reader.leaving_records(), &versions[1..]);
        world.reader.item_has_left(&Item::Record(Arc::clone(old)));
    }
    assert!(world.reader.leaving_records().is_empty());
}

#[test]
fn archiving_is_refused_under_rules_1_for_the_tables_of_apply_and_past_its_bound() {
    let mut world = World::new();
    write(&mut world, 1);
    assert_eq!(archive(&mut world, &[key(1)]), Err(Code::Malformed));
    world.run(Verb::SetVersion(RULES_2));
    for table in [AGENT_QUOTA.table, WITHHELD, CAPACITIES, ARCHIVE_COUNTS] {
        assert_eq!(archive(&mut world, &[key(1), Key { table, id: 0 }]), Err(Code::Malformed));
    }
    let too_many: Vec<_> = (0..=u128::from(ARCHIVE_MAX)).map(key).collect();
    assert_eq!(archive(&mut world, &too_many), Err(Code::Malformed));
    assert_eq!(world.reader.registry().count(1), 1);
    assert_eq!(archive(&mut world, &too_many[1..]), Ok(()));
    assert_eq!(world.reader.registry().count(1), 0);
}

#[test]
fn a_transaction_that_expects_the_count_is_outdated_once_its_key_is_written_and_archived() {
    let mut world = upgraded();
    let count = key(1).archive_count();
    // Without a count yet, and then with one.
    for _ in 0..2 {
        let expected = vec![(key(1), None), (count, world.reader.registry().version(count))];
        let transact = Transact { expected, ..Transact::default() };
        assert!(matches!(run(&mut world, transact.clone()), Outcome::Done));
        write(&mut world, 1);
        archive(&mut world, &[key(1)]).unwrap();
        assert!(matches!(run(&mut world, transact), Outcome::Outdated));
    }
}

#[test]
fn the_bytes_and_the_id_of_an_old_record_never_change() {
    let value = Value { bytes: vec![7], expires_ms: Some(START) };
    let record = Arc::new(Record { version: Version { index: 4, command: 5 }, value });
    let old = Arc::new(OldRecord { key: key(3), record });
    let name = [&[2_u8, 1][..], &3_u128.to_le_bytes(), &4_u64.to_le_bytes(), &5_u64.to_le_bytes()]
        .concat();
    let bytes =
        [&[128_u8][..], &name[..], &1_u64.to_le_bytes(), &[7, 1], &START.0.to_le_bytes()].concat();
    let item = Item::Record(Arc::clone(&old));
    assert_eq!(item.bytes(), bytes);
    assert_eq!(item.id(), BookingId(xxh3_128(&name)));
    assert!(matches!(Item::read(&bytes), Ok(Item::Record(read)) if read == old));
    let along = codec::encode(&Along::Archive(vec![key(3)]));
    assert_eq!(along, codec::encode(&(17_u32, 1_u64, 1_u8, 3_u128)));
    assert_eq!(key(1_024).archive_count(), Key { table: 107, id: 3 });
}
