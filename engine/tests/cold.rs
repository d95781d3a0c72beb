//! Cold records: a state whose answers and ended holds leave memory answers like one that keeps
//! them all.

use std::collections::BTreeMap;
use std::sync::Arc;

use holdfast_engine::cold::{Block, Met, Name, Row, blocks_of};
use holdfast_engine::command::{Cold, Confirm, Extend, Hold, Recall, Release, SetVersion, Sweep};
use holdfast_engine::ids::HoldId;
use holdfast_engine::limits::{COLD_KEEP, KEY_MS_KEPT, KEY_MS_SURE, ORGANISATION_SHARE_FACTOR};
use holdfast_engine::money::Amount;
use holdfast_engine::{
    Bounds, Code, Command, Idempotency, Outcome, Principal, Verb, Versioned, codec,
};
use xxhash_rust::xxh3::xxh3_64;

use crate::capture::{findings, load, records};
use crate::world::{ADMIN, GUEST, OWNER, Product, World, stay};

fn open(bounds: Bounds, keep: u32) -> (World, Product) {
    let (mut world, product) = World::open_within(2_000, bounds);
    let keep = Verb::Cold(Cold::Keep(keep));
    assert_eq!(code(&world.run(keep.clone())), Some(Code::Malformed), "under rules 1");
    world.run(Verb::SetVersion(SetVersion { of: Versioned::Rules, version: 2 }));
    assert!(matches!(world.run(keep), Outcome::Done));
    (world, product)
}

fn code(outcome: &Outcome) -> Option<Code> {
    outcome.refusal().map(|refusal| refusal.code)
}

fn key(principal: Principal, number: u64) -> Idempotency {
    Idempotency::of(principal, u128::from(number) << 64, 1)
}

/// A world with what a node and the service layer do for cold records.
struct Served {
    world: World,
    files: BTreeMap<u64, Block>,
    answers_read: usize,
    holds_recalled: usize,
}

impl Served {
    fn apply(&mut self, command: Command) -> Outcome {
        let outcome = self.world.apply(vec![command]).remove(0);
        for generation in self.world.writer.take_generations() {
            self.files.extend(blocks_of(generation.number).zip(generation.blocks.clone()));
        }
        outcome
    }

    fn row(&self, name: Name) -> (u64, Row) {
        let block = self.world.reader.cold_block(name).unwrap();
        let row = self.world.reader.cold_row(block, name).unwrap_or_else(|| {
            let mut rows = self.files[&block].iter();
            rows.find(|row| row.names().each().any(|has| has == name)).unwrap().clone()
        });
        (block, row)
    }

    fn submit(&mut self, command: Command) -> Outcome {
        let met = match self.apply(command.clone()) {
            Outcome::Cold(met) => *met,
            outcome => return outcome,
        };
        match met {
            Met::Answer(idempotency) => {
                self.answers_read += 1;
                let stored = self.row(Name::Key(idempotency.key)).1.into_answer().unwrap();
                assert!(idempotency.repeats(stored.fingerprint));
                Outcome::Replayed(Arc::new(stored.outcome))
            }
            Met::Hold(id) => {
                self.holds_recalled += 1;
                let (block, row) = self.row(Name::Hold(id));
                let recall = Recall { block, hold: row.into_hold().unwrap() };
                let recall = Command::plain(Verb::Cold(Cold::Recall(Box::new(recall))));
                assert!(matches!(self.apply(recall.clone()), Outcome::Done));
                let outcome = self.apply(command);
                // A second recall that comes late must not undo the command.
                assert!(matches!(self.apply(recall), Outcome::Done));
                outcome
            }
        }
    }

    /// Continues with the state that a start would load.
    fn restart(&mut self) {
        let captured = records(self.world.writer.capture().unwrap(), || {});
        let (writer, reader) = load(&captured).unwrap();
        for block in writer.generations().numbers().flat_map(blocks_of) {
            let names = self.files[&block].iter().flat_map(|row| row.names().each());
            assert!(writer.index_cold_blocks(&[(block, names.map(Name::digest).collect())]));
        }
        writer.finish_cold_index(0, 1);
        assert_eq!(writer.digest(), self.world.writer.digest());
        assert!(findings(&writer).is_empty(), "{:?}", findings(&writer));
        (self.world.writer, self.world.reader) = (writer, reader);
    }
}

#[test]
fn commands_get_the_same_answers_whether_their_records_are_cold_or_not() {
    let (mut plain, product) = open(Bounds::default(), COLD_KEEP);
    let [mut served, mut restarted] = [(); 2].map(|()| Served {
        world: open(Bounds::default(), 2).0,
        files: BTreeMap::new(),
        answers_read: 0,
        holds_recalled: 0,
    });
    let mut sent: Vec<Command> = Vec::new();
    let mut holds = vec![HoldId(0)];
    for step in 0..1_500u64 {
        let roll = |nth: u64| xxh3_64(&(step * 4 + nth).to_le_bytes()) as usize;
        let principal = [GUEST, OWNER][roll(0) % 2];
        let hold = holds[roll(1) % holds.len()];
        let keyed = |verb| Command::keyed(key(principal, step), verb);
        let command = match roll(2) % 10 {
            0 if step > 0 => sent[roll(3) % sent.len()].clone(),
            1 => Command::plain(Verb::Release(Release { hold, principal: ADMIN })),
            2 => keyed(Verb::Extend(Extend { hold, principal: ADMIN, ttl_s: 30 })),
            3 => keyed(Verb::Confirm(Confirm {
                principal: ADMIN,
                expected_total: Some(Amount(crate::world::NIGHT_TOTAL)),
                revive: true,
                ..plain.confirmation(hold)
            })),
            4 => Command::plain(Verb::Sweep(Sweep::default())),
            _ => {
                let ttl_s = [1, 2, 5, 200][roll(3) % 4];
                let wish = Hold { principal, ttl_s, ..plain.wish(product, stay(3, 1), 1) };
                holds.push(wish.id);
                keyed(Verb::Hold(wish))
            }
        };
        plain.now += 1_000;
        let expected = plain.apply(vec![command.clone()]).remove(0);
        for served in [&mut served, &mut restarted] {
            served.world.now = plain.now;
            let outcome = served.submit(command.clone());
            let is_same = codec::encode(&outcome) == codec::encode(&expected);
            assert!(is_same, "{command:?}\n{outcome:?}\n{expected:?}");
        }
        sent.push(command);
        if step % 500 == 250 {
            restarted.restart();
        }
    }
    assert_eq!(served.world.writer.digest(), restarted.world.writer.digest());
    assert!(served.answers_read > 20 && served.holds_recalled > 20 && !served.files.is_empty());
    for id in holds {
        let cold = || served.row(Name::Hold(id)).1.into_hold().unwrap();
        let reader = &served.world.reader;
        let found = reader.has_hold(id).then(|| reader.hold(id).unwrap_or_else(cold));
        assert_eq!(found, plain.reader.hold(id));
    }
}

#[test]
fn a_hold_whose_lines_were_joined_beyond_the_size_of_one_is_recalled() {
    let (mut world, product) = open(Bounds::default(), 2);
    let mut wish = Hold { principal: OWNER, ttl_s: 1, ..world.wish(product, stay(3, 1), 600) };
    wish.lines.push(wish.lines[0].clone());
    let hold = wish.id;
    // A guest's keys stay in one lane, so the later ones push out the first.
    let mut served = Served { world, files: BTreeMap::new(), answers_read: 0, holds_recalled: 0 };
    assert_eq!(code(&served.submit(Command::keyed(key(GUEST, 0), Verb::Hold(wish)))), None);
    served.world.now += 2_000;
    for number in 1..40 {
        served.submit(Command::keyed(key(GUEST, number), Verb::Sweep(Sweep::default())));
    }
    assert!(served.world.reader.hold(hold).is_none());
    served.submit(Command::plain(Verb::Release(Release { hold, principal: OWNER })));
    assert_eq!(served.world.reader.hold(hold).unwrap().terms.rooms(), 1_200);
}

/// Its rate and all bounds are about a 30,000th of the real ones.
#[test]
fn an_agent_keeps_up_holds_of_a_minute_for_more_than_an_hour() {
    let mut bounds = Bounds {
        keys: 500,
        holds: 500,
        cold_blocks: 1_100,
        cold_blocks_kept: 140,
        ..Bounds::default()
    };
    bounds.shares.keys.organisation = 30;
    bounds.shares.holds.organisation = 30;
    let (mut world, product) = open(bounds, 8);
    let principal = Principal::Agent(1);
    for second in 0..4_000 {
        world.now += 1_000;
        let wish = Hold { principal, ttl_s: 60, ..world.wish(product, stay(3, 1), 1) };
        let hold = Command::keyed(key(principal, second), Verb::Hold(wish));
        let outcomes = world.apply(vec![hold, Command::plain(Verb::Sweep(Sweep::default()))]);
        assert_eq!(code(&outcomes[0]), None, "second {second}");
    }
    let is_kept = |second| world.reader.has_answer(key(principal, second).key);
    assert!((400..4_000).all(is_kept));
    assert!(!is_kept(100));
}

#[test]
fn an_organisation_with_very_many_answers_shortens_the_life_of_no_other_callers() {
    let mut bounds = Bounds { cold_blocks: 40, cold_blocks_kept: 4, ..Bounds::default() };
    bounds.shares.keys.organisation = 20;
    let (mut world, _) = open(bounds, 4);
    let mut send = |key| {
        let command = Command::keyed(key, Verb::Sweep(Sweep::default()));
        code(&world.apply(vec![command]).remove(0))
    };
    for number in 0..12 {
        assert_eq!(send(key(GUEST, number)), None);
    }
    // Its lane takes 40 blocks of 4 answers, and then its share of memory fills.
    let most = 40 * 4 + 20 * ORGANISATION_SHARE_FACTOR as u64;
    for number in 0..most {
        assert_eq!(send(key(OWNER, number)), None, "key {number}");
    }
    assert_eq!(send(key(OWNER, most)), Some(Code::KeysShare));

    let keys = [key(GUEST, 0).key, key(OWNER, 10).key];
    assert!(keys.iter().all(|key| world.reader.stored(*key).is_none()));
    let start = world.now;
    for (after_ms, are_kept) in [
        (KEY_MS_SURE - 1, [true, true]),
        (KEY_MS_SURE, [true, false]),
        (KEY_MS_KEPT - 1, [true, false]),
        (KEY_MS_KEPT, [false, false]),
    ] {
        world.now = start + after_ms;
        world.tick();
        assert_eq!(keys.map(|key| world.reader.has_answer(key)), are_kept, "after {after_ms} ms");
    }
    for keep in [0, COLD_KEEP + 1] {
        assert_eq!(code(&world.run(Verb::Cold(Cold::Keep(keep)))), Some(Code::Malformed));
    }
}

#[test]
fn legacy_keys_are_looked_for_until_a_day_after_the_first_rules_and_after_a_load() {
    let mut world = World::new();
    let start = world.now;
    for (number, after_ms, expected) in
        [(1, 0, true), (2, KEY_MS_KEPT - 1, true), (3, KEY_MS_KEPT + 1_000, false)]
    {
        world.now = start + after_ms;
        world.run_keyed(number, 0, Verb::Sweep(Sweep::default()));
        assert_eq!(world.reader.may_have_legacy_keys(), expected, "{after_ms}");
        world.run(Verb::SetVersion(SetVersion { of: Versioned::Rules, version: 2 }));
    }
    let (_, loaded) = load(&records(world.writer.capture().unwrap(), || ())).unwrap();
    assert!(loaded.may_have_legacy_keys());
}
