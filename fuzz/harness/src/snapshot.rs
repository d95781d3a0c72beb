//! The snapshot reader and the loading of a state. The input is a file.
//!
//! A file is accepted only if its checksums are those of docs/internals/snapshot-format.md, however its bytes
//! are cut. With the checksums repaired, its records give an error, or a state that can be written
//! and loaded again.

use std::io::Read;

use holdfast_engine::command::{Along, Cold, SetVersion};
use holdfast_engine::limits::BATCH_BYTES_MAX;
use holdfast_engine::state::Part;
use holdfast_engine::{Able, Verb, Versioned};
use holdfast_snapshot::{Block, LoadError, Loaded, Meta, Reader, Writer, load_from};
use xxhash_rust::xxh3::{xxh3_64_with_seed, xxh3_128};

use crate::input::{dice, trickle};
use crate::target::{MIB, Target};
use crate::world::coverage::along_of;
use crate::world::traffic::Step;
use crate::world::traffic::server::{RulesSwitch, ServerTraffic};
use crate::world::{World, stay};

pub const TARGET: Target =
    Target { name: "snapshot", seeds, check, memory_max: BATCH_BYTES_MAX + 64 * MIB };

fn seeds() -> Vec<Vec<u8>> {
    vec![
        include_bytes!("../../../snapshot/tests/fixtures/version-1.hfsnap").to_vec(),
        include_bytes!("../../../snapshot/tests/fixtures/version-1-terms-1.hfsnap").to_vec(),
        after_traffic(RulesSwitch::Never),
        after_traffic(RulesSwitch::AtStep(75)),
        after_traffic(RulesSwitch::AtStart),
        after_one_sale(),
    ]
}

/// A small snapshot with a packed booking that has its hold and both answers.
fn after_one_sale() -> Vec<u8> {
    let (mut world, product) = World::open(1);
    world.run(Verb::SetVersion(SetVersion { of: Versioned::Rules, version: 3 }));
    let hold = world.wish(product, stay(1, 2), 1);
    let id = hold.id;
    world.run_keyed(1, 1, Verb::Hold(hold));
    let confirm = world.confirmation(id);
    world.run_keyed(2, 2, Verb::Confirm(confirm));
    let meta = Meta { cluster: 1, index: world.index, log_time_ms: world.now.0, ..Meta::default() };
    let file = write(&mut world.writer, &meta);
    let (_, blocks) = read(file.as_slice()).expect("a seed is read");
    assert!(blocks.iter().any(|block| block.part == Part::Sales), "the booking is not packed");
    file
}

/// A snapshot with more kinds of records than the fixtures have.
fn after_traffic(switch: RulesSwitch) -> Vec<u8> {
    let mut world = World::unborn();
    let mut traffic = ServerTraffic::new(switch);
    world.apply(traffic.founding());
    for step in 0..150 {
        // A state cannot write what it has archived.
        if let Step::Send(command) = traffic.step(&mut dice(step), &world.reader, world.now)
            && !matches!(along_of(&command.verb), Some(Along::Archive(_)))
        {
            world.apply(vec![*command]);
        }
    }
    // Under the newest rules, this moves a block of answers out of memory.
    world.run(Verb::Cold(Cold::Keep(4)));
    let (index, log_time_ms) = (world.index, world.now.0);
    let meta = Meta { cluster: 1, index, log_time_ms, ..Meta::default() };
    write(&mut world.writer, &meta)
}

fn check(input: &[u8]) -> bool {
    let whole = read(input);
    assert!(read(trickle(input)) == whole, "the cuts matter");
    let file = repaired(input);
    assert!(whole.is_err() || file.as_deref() == Some(input), "a wrong checksum is accepted");
    let Some(Ok(mut loaded)) = file.as_deref().map(load) else { return false };
    // Archived bookings are not in the state, which therefore cannot write them.
    if loaded.writer.archived().bookings == 0 {
        let again = load(&write(&mut loaded.writer, &loaded.meta)).expect("a state loads again");
        assert_eq!(again.writer.digest(), loaded.writer.digest());
    }
    true
}

fn read(file: impl Read) -> Result<(Meta, Vec<Block>), String> {
    let read = Reader::open(file).and_then(|mut reader| {
        let meta = reader.meta().clone();
        let blocks = std::iter::from_fn(|| reader.next_block().transpose());
        Ok((meta, blocks.collect::<Result<_, _>>()?))
    });
    read.map_err(|error| error.to_string())
}

fn load(file: &[u8]) -> Result<Loaded, LoadError> {
    load_from(Reader::open(file)?, Able::default())
}

fn write(state: &mut holdfast_engine::Writer, meta: &Meta) -> Vec<u8> {
    let capture = state.capture().expect("no other capture is running");
    Writer::capture(Vec::new(), meta, capture, |_| Ok(())).expect("a state is written").0
}

/// The head and the whole blocks of the input, with the right checksums and the right end.
fn repaired(mut input: &[u8]) -> Option<Vec<u8>> {
    let mut file = Vec::new();
    seal(section(&mut input, 10)?, 0, &mut file);
    let (mut blocks, mut records) = (0, 0);
    while let Some(block) = section(&mut input, 5).filter(|block| block[0] != 0) {
        blocks += 1;
        records += u64::from(number(block, 1)?);
        seal(block, blocks, &mut file);
    }
    let totals = [blocks, records, file.len() as u64].map(u64::to_le_bytes);
    let end = [&[0], totals.as_flattened(), &xxh3_128(&file).to_le_bytes()].concat();
    seal(&end, 0, &mut file);
    Some(file)
}

/// Takes a head or a block, whose length field is at `length_at`, and skips its checksum.
fn section<'a>(input: &mut &'a [u8], length_at: usize) -> Option<&'a [u8]> {
    let section = input.split_off(..length_at + 4 + number(input, length_at)? as usize)?;
    input.split_off(..8).and(Some(section))
}

fn number(bytes: &[u8], at: usize) -> Option<u32> {
    bytes.get(at..)?.first_chunk().copied().map(u32::from_le_bytes)
}

fn seal(section: &[u8], seed: u64, file: &mut Vec<u8>) {
    file.extend(section);
    file.extend(xxh3_64_with_seed(section, seed).to_le_bytes());
}
