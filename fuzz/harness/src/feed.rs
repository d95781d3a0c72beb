//! The change feed. The input is changes one after another, or a block of them.
//!
//! Changes read back as written, alone and from a block. A block's filter never hides one of its
//! changes, and skipping to a position agrees with reading up to it.

use holdfast_snapshot::feed::block::{HEAD_BYTES, Head, Open, Start, Wanted, skip_to};
use holdfast_snapshot::feed::{Applied, PublicIds, Raw, frames};
use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

use crate::input::hex_lines;
use crate::seed_traffic::for_each_sequence;
use crate::target::{MIB, Target};

pub const TARGET: Target = Target { name: "feed", seeds, check, memory_max: 4 * MIB };

fn seeds() -> Vec<Vec<u8>> {
    let mut seeds = hex_lines(include_str!("../../../snapshot/tests/fixtures/changes.hex"));
    let several = seeds[..3].concat();
    let (_, block) = sealed(&frames(&several).flatten().collect::<Vec<_>>());
    seeds.extend([several, block]);
    for_each_sequence(|commands, world| {
        let applied = Applied {
            index: world.index,
            at_ms: world.now,
            commands: &commands[commands.len() - 1..],
            events: &world.events,
            ends: world.writer.event_ends(),
        };
        PublicIds::new(world.reader.clone()).changes(&applied, |change| {
            let mut bytes = Vec::new();
            change.write(&mut bytes);
            seeds.push(bytes);
        });
    });
    seeds
}

fn check(input: &[u8]) -> bool {
    let Some(block) = repaired(input) else { return check_changes(input) };
    assert!(changes_of(input).is_none() || block == input, "a wrong checksum is accepted");
    check_changes(changes_of(&block).expect("a block with the right checksums is read"))
}

fn changes_of(block: &[u8]) -> Option<&[u8]> {
    Head::read(block).ok()?.check(&block[HEAD_BYTES..]).ok()
}

/// The input with both checksums put right, if it is a block.
fn repaired(input: &[u8]) -> Option<Vec<u8>> {
    let mut block = input.to_vec();
    let (signed, sum) = block.get_mut(..HEAD_BYTES)?.split_last_chunk_mut()?;
    *sum = xxh3_64(signed).to_le_bytes();
    let head = Head::read(&block).ok()?;
    let (changes, sum) =
        block.get_mut(HEAD_BYTES..head.bytes() as usize)?.split_last_chunk_mut()?;
    *sum = xxh3_64_with_seed(changes, head.number).to_le_bytes();
    Some(block)
}

fn sealed(changes: &[Raw<'_>]) -> (Head, Vec<u8>) {
    let mut open = Open::begin(Start::default(), usize::MAX);
    for change in changes {
        open.put(change);
    }
    open.seal()
}

fn check_changes(bytes: &[u8]) -> bool {
    let Ok(changes) = frames(bytes).collect::<Result<Vec<_>, _>>() else {
        let skipped = skip_to(bytes, Start::default().after);
        assert!(skipped.unwrap_or(0) <= bytes.len(), "skipped past the end");
        return false;
    };
    let (head, block) = sealed(&changes);
    assert_eq!(Head::read(&block).as_ref(), Ok(&head));
    assert_eq!(changes_of(&block), Some(bytes));
    for raw in &changes {
        assert!(Wanted { hotel: raw.hotel, partner: raw.partner }.may_be_in(&head));
        let passed = changes.iter().take_while(|other| other.position <= raw.position);
        assert_eq!(skip_to(bytes, raw.position), Ok(passed.map(|it| it.bytes.len()).sum()));
        let Ok(change) = raw.change() else { return false };
        // Doors show every change that they can read.
        drop(change.what.show());
        let mut written = Vec::new();
        change.write(&mut written);
        let read: Vec<_> = frames(&written).map(|raw| raw?.change()).collect();
        assert_eq!(read, [Ok(change)]);
    }
    true
}
