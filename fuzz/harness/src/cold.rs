//! The files of cold records. The input is a file, or the contents of its first frame.
//!
//! A frame is accepted only with its checksum. With the checksum repaired, it gives an error, or
//! rows that are found by their names and can be written and read again.

use std::io::Cursor;

use holdfast_engine::cold::Row;
use holdfast_engine::command::Cold;
use holdfast_engine::limits::BATCH_BYTES_MAX;
use holdfast_engine::{Verb, codec};
use holdfast_snapshot::{ArchiveSegment, ColdBlock};
use xxhash_rust::xxh3::xxh3_64_with_seed;

use crate::input::dice;
use crate::target::{MIB, Target};
use crate::world::World;
use crate::world::traffic::Step;
use crate::world::traffic::server::{RulesSwitch, ServerTraffic};

/// The decoder reserves memory for the length that a list announces, up to the size of an entry.
pub const TARGET: Target =
    Target { name: "cold", seeds, check, memory_max: BATCH_BYTES_MAX + 64 * MIB };

const FIXTURE: &[u8] = include_bytes!(
    "../../../snapshot/tests/fixtures/cold-1/00000001795316400000-0100000000000000-\
     cdc1877761064a32b78eb793174885bfc4a634081e9c734e6cada175b2dbfa18.hfcold"
);
/// The fixture's first block.
const BLOCK: u64 = 1 << 62;
const START: &[u8] = b"HFCOLD\r\n\x01\x00";
const START_WITH_PREFACES: &[u8] = b"HFCOLD\r\n\x02\x00";
const HEAD_BYTES: usize = START.len() + 64 * 16;

fn seeds() -> Vec<Vec<u8>> {
    [vec![FIXTURE.to_vec()], frame_contents(FIXTURE), frame_contents(&after_traffic())].concat()
}

/// A file with more kinds of answers than the fixture has.
fn after_traffic() -> Vec<u8> {
    let mut world = World::unborn();
    let mut traffic = ServerTraffic::new(RulesSwitch::AtStart);
    world.apply(traffic.founding());
    let generation = (0..10_000).find_map(|step| {
        if let Step::Send(command) = traffic.step(&mut dice(step), &world.reader, world.now) {
            world.apply(vec![*command]);
        }
        // Again at each step, because the traffic sets other numbers.
        world.run(Verb::Cold(Cold::Keep(4)));
        world.writer.take_generations().pop()
    });
    let generation = generation.expect("the traffic fills a generation");
    ArchiveSegment::of_generation(&generation).expect("a generation is written").1
}

fn frame_contents(file: &[u8]) -> Vec<Vec<u8>> {
    let mut contents = Vec::new();
    let mut frames = &file[HEAD_BYTES..];
    for entry in file[START.len()..HEAD_BYTES].chunks(16) {
        let length = number(entry, 0).expect("an entry begins with a length") as usize;
        let frame = frames.split_off(..length).expect("the file is whole");
        contents.push(zstd::decode_all(frame).expect("a frame is decompressed"));
    }
    contents
}

fn check(input: &[u8]) -> bool {
    let unrepaired = read(input);
    let Some((frame, sum)) = first_frame(input) else {
        assert!(unrepaired.is_none(), "a file without a head is accepted");
        return check_frame(&zstd::bulk::compress(input, 1).expect("any bytes are compressed"));
    };
    let is_right = xxh3_64_with_seed(frame, BLOCK) == sum;
    assert!(unrepaired.is_none() || is_right, "a wrong checksum is accepted");
    check_frame(frame)
}

fn check_frame(frame: &[u8]) -> bool {
    check_frame_after(START, frame) | check_frame_after(START_WITH_PREFACES, frame)
}

fn check_frame_after(start: &[u8], frame: &[u8]) -> bool {
    let entry = [frame.len() as u64, xxh3_64_with_seed(frame, BLOCK)].map(u64::to_le_bytes);
    let mut file = [start, entry.as_flattened()].concat();
    file.resize(HEAD_BYTES, 0);
    file.extend(frame);
    let Some(block) = read(&file) else { return false };
    for name in block.names() {
        let Ok(row) = block.row(name) else { return false };
        let written = codec::encode(&row.expect("a name has its row"));
        let again: Row = codec::decode(&written).expect("a row reads back");
        assert_eq!(codec::encode(&again), written);
    }
    true
}

fn read(file: &[u8]) -> Option<ColdBlock> {
    ColdBlock::read(&mut Cursor::new(file), BLOCK, MIB as u64).ok()?
}

/// As much of it as the file has, and the checksum that the head gives for it.
fn first_frame(file: &[u8]) -> Option<(&[u8], u64)> {
    let entry = file.strip_prefix(START).or_else(|| file.strip_prefix(START_WITH_PREFACES))?;
    let frames = file.get(HEAD_BYTES..).unwrap_or_default();
    let length = (number(entry, 0)? as usize).min(frames.len()).min(MIB);
    Some((&frames[..length], number(entry, 8)?))
}

fn number(bytes: &[u8], at: usize) -> Option<u64> {
    bytes.get(at..)?.first_chunk().copied().map(u64::from_le_bytes)
}
