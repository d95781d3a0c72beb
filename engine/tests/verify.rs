//! The verifier finds nothing in a state that follows from its log, whatever the traffic was.
//!
//! Unit tests beside the verifier corrupt a state and check that it finds that.

use holdfast_engine::ids::RoomTypeIx;
use holdfast_engine::state::Decoded;
use holdfast_engine::{Batch, Event, Reader, State, Verifier, Writer};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};

use crate::determinism::log;
use crate::world::traffic::server::{RulesSwitch, ServerTraffic};
use crate::world::traffic::{Dice, Step};
use crate::world::{HOUR, World};

/// Entries between two complete checks, in the run with cheap checks.
const WHOLE_EVERY: u64 = 64;

/// Runs traffic. Calls `each` with the world and its events after every entry.
fn drive(seed: u8, steps: usize, mut each: impl FnMut(&World, &[Event])) {
    let rng = TestRng::from_seed(RngAlgorithm::ChaCha, &[seed; 32]);
    let mut runner = TestRunner::new_with_rng(Config::default(), rng);
    let rolls = vec(any::<u16>(), Dice::ROLLS);
    let mut traffic = ServerTraffic::new(RulesSwitch::of_world(seed.into(), steps));
    let mut world = World::unborn();
    let mut waiting = traffic.founding();
    let mut close = |world: &mut World, waiting: &mut Vec<_>| {
        world.apply(std::mem::take(waiting));
        let events = world.take_events();
        each(world, &events);
    };
    close(&mut world, &mut waiting);
    for _ in 0..steps {
        let mut dice = Dice::new(rolls.new_tree(&mut runner).unwrap().current());
        match traffic.step(&mut dice, &world.reader, world.now) {
            Step::Send(command) => waiting.push(*command),
            Step::Pass(ms) => {
                close(&mut world, &mut waiting);
                world.now += ms;
            }
            Step::Rewind(_) => close(&mut world, &mut waiting),
        }
    }
    close(&mut world, &mut waiting);
    world.now += HOUR;
    world.sweep();
    let events = world.take_events();
    each(&world, &events);
}

fn told(verifier: &Verifier) -> String {
    verifier.findings().iter().map(|finding| format!("{finding}\n")).collect()
}

#[test]
fn nothing_is_found_in_a_state_that_followed_from_its_log() {
    for seed in 1..=3 {
        let mut verifier = Verifier::new(0);
        drive(seed, 3_000, |world, events| {
            verifier.after(&world.writer, events);
            if world.index.is_multiple_of(WHOLE_EVERY) {
                verifier.check_all(&world.writer);
            }
            assert_eq!(verifier.found(), 0, "seed {seed}:\n{}", told(&verifier));
        });
    }
}

#[test]
fn a_complete_check_after_every_entry_finds_nothing() {
    let mut verifier = Verifier::new(0);
    drive(9, 1_500, |world, events| {
        verifier.after(&world.writer, events);
        verifier.check_all(&world.writer);
        assert_eq!(verifier.found(), 0, "{}", told(&verifier));
    });
}

#[test]
fn verification_can_begin_at_any_entry() {
    let mut verifier = Verifier::new(200);
    drive(4, 2_000, |world, events| {
        verifier.after(&world.writer, events);
        assert_eq!(verifier.found(), 0, "{}", told(&verifier));
    });
}

/// A state that was loaded from a snapshot of another, and a verifier that begins with it.
fn begun_with_snapshot_of(writer: &mut Writer) -> (Writer, Reader, Verifier) {
    let mut loading = State::load();
    let capture = writer.capture().expect("one at a time");
    let put = |part, record: &[u8]| loading.put(Decoded::of(part, record.to_vec())?);
    capture.write(put).unwrap();
    let (writer, reader) = loading.finish().unwrap();
    let mut verifier = Verifier::new(0);
    verifier.begin(&writer);
    (writer, reader, verifier)
}

/// The number of cells that promise more than their limit.
fn over_their_limit(reader: &Reader) -> usize {
    let Some((first, end)) = reader.window() else { return 0 };
    let rows = (0u32..).map_while(|row| reader.room_type(RoomTypeIx(row)).map(|_| RoomTypeIx(row)));
    let cells = rows.flat_map(|row| reader.cells(row, first, end.minus(1)));
    cells.filter(|(_, cell)| cell.deficit() > 0).count()
}

fn apply_checked(writer: &mut Writer, verifier: &mut Verifier, (index, batch): (u64, &Batch)) {
    let mut events = Vec::new();
    writer.apply(index, batch, &mut Vec::new(), &mut events);
    verifier.after(writer, &events);
}

#[test]
fn verification_can_begin_with_any_snapshot() {
    let (mut over, mut archived) = (0, 0);
    for seed in 11..=13 {
        let log = log(seed);
        let entries: Vec<_> = (1u64..).zip(&log).collect();
        // The interval depends on the seed, so that snapshots are taken at many different entries.
        let step = log.len() / 7 + usize::from(seed);
        // Also right after a partner has reduced an allotment below the promised rooms.
        let mut below_left = 4;
        let (mut writer, _) = State::new();
        for (at, entry) in entries.iter().enumerate() {
            let mut events = Vec::new();
            writer.apply(entry.0, entry.1, &mut Vec::new(), &mut events);
            let is_cut = |event: &Event| matches!(event, Event::InventoryOversubscribed { .. });
            let below = events.iter().any(is_cut) && below_left > 0;
            below_left -= usize::from(below);
            if at % step != step - 1 && !below {
                continue;
            }
            let (mut loaded, reader, mut verifier) = begun_with_snapshot_of(&mut writer);
            over += over_their_limit(&reader);
            archived += loaded.archived().bookings;
            for entry in &entries[at + 1..] {
                apply_checked(&mut loaded, &mut verifier, *entry);
                if entry.0.is_multiple_of(WHOLE_EVERY) {
                    verifier.check_all(&loaded);
                }
            }
            verifier.check_all(&loaded);
            let told = told(&verifier);
            assert_eq!(verifier.found(), 0, "seed {seed}, cut after entry {}:\n{told}", at + 1);
        }
    }
    assert!(over > 0 && archived > 0, "{over} cells over their limit, {archived} archived");
}
