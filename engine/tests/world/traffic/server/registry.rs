//! Random transactions on the registry: a few contended records, and those that apply reads.

use holdfast_engine::capacity::Capacity;
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::command::{Along, Transact};
use holdfast_engine::registry::{AGENT_QUOTA, CAPACITIES, Key, Note, Topic, Value};
use holdfast_engine::{Reader, Verb, codec};

use super::{Dice, transaction};
use crate::world::{ADMIN, HOUR};

pub(super) fn request(dice: &mut Dice, reader: &Reader, now: LogTimeMs) -> Verb {
    match dice.below(10) {
        0 => store(vec![(AGENT_QUOTA, codec::encode(&dice.of(&[0_u32, 4, 8, 12])))]),
        1 | 2 => {
            let guests = Capacity::Guests.id();
            let id = dice.of(&[guests, guests, guests, Capacity::Hotels.id(), 1, 999]);
            let value = dice.of(&[6_u32, 7, 7, 8, 5_000_000, 256_000_001]);
            let mut records = vec![(Key { table: CAPACITIES, id }, codec::encode(&value))];
            if dice.one_in(8) {
                records.push((some_key(dice), Vec::new()));
            }
            store(records)
        }
        3 => {
            let guest = u128::from(dice.u16(6));
            transaction(Along::DestroyKeys { guest, keys: vec![guest, 99] })
        }
        4 | 5 => {
            let last = if dice.one_in(8) { AGENT_QUOTA } else { some_key(dice) };
            transaction(Along::Archive(vec![some_key(dice), last]))
        }
        _ => {
            let mut transact = read_and_write(dice, reader);
            let expires_ms = Some(now + dice.of(&[0, 1, HOUR]));
            transact.writes.push((some_key(dice), Some(Value { bytes: vec![1], expires_ms })));
            Verb::Transact(Box::new(transact))
        }
    }
}

/// A transaction with this change. It often writes a record too, which a refusal must not do.
pub(super) fn with_record(dice: &mut Dice, reader: &Reader, along: Along) -> Verb {
    if dice.one_in(2) {
        return transaction(along);
    }
    Verb::Transact(Box::new(Transact { along: Some(along), ..read_and_write(dice, reader) }))
}

/// The deployment writes these records, whatever they were before.
pub(super) fn store(records: Vec<(Key, Vec<u8>)>) -> Verb {
    let writes =
        records.into_iter().map(|(key, bytes)| (key, Some(Value { bytes, expires_ms: None })));
    Verb::Transact(Box::new(Transact { writes: writes.collect(), ..Transact::default() }))
}

fn some_key(dice: &mut Dice) -> Key {
    Key { table: 1, id: dice.u16(8).into() }
}

/// It is outdated if an earlier command of its entry writes the same record.
fn read_and_write(dice: &mut Dice, reader: &Reader) -> Transact {
    let key = some_key(dice);
    let value = Value { bytes: vec![dice.u16(200) as u8; 3], expires_ms: None };
    Transact {
        principal: Some(ADMIN),
        expected: vec![(key, reader.registry().version(key))],
        writes: vec![(key, (!dice.one_in(5)).then_some(value))],
        along: None,
        notes: vec![Note::new(Topic::User, &key.id, "changed")],
        answer: if dice.one_in(4) { b"stored".to_vec() } else { Vec::new() },
    }
}
