//! The encoding of commands. The input is an entry of the log.
//!
//! A leader applies the commands it has, and its followers apply what they decode. So whatever is
//! decoded must be the same after another round trip, in an entry and alone.

use holdfast_engine::limits::BATCH_BYTES_MAX;
use holdfast_engine::{Batch, Encoding, StoredBatch};

use crate::input::hex_lines;
use crate::seed_traffic::for_each_sequence;
use crate::target::{MIB, Target};

/// The decoder reserves memory for the length that a list announces, up to the size of an entry.
pub const TARGET: Target =
    Target { name: "command_codec", seeds, check, memory_max: BATCH_BYTES_MAX + 4 * MIB };

fn seeds() -> Vec<Vec<u8>> {
    let current = hex_lines(include_str!("../../../engine/tests/fixtures/verbs.hex"));
    let legacy = hex_lines(include_str!("../../../engine/tests/fixtures/verbs-8da6aff.hex"));
    let mut seeds = [current, legacy].concat();
    // The fixtures have every command, but not every sub-command.
    for_each_sequence(|commands, world| {
        let commands = commands[commands.len() - 1..].to_vec();
        seeds.push(Encoding::newest().write(&Batch { at_ms: world.now, commands }));
    });
    seeds
}

fn check(input: &[u8]) -> bool {
    let Ok(StoredBatch { batch, is_legacy }) = StoredBatch::read(input) else { return false };
    if is_legacy {
        // That layout is never written.
        return true;
    }
    let encoding = Encoding::of(input[0].into()).expect("the encoding was just read");
    assert_eq!(Encoding::read(&encoding.write(&batch)).expect("an entry reads back"), batch);
    assert!(Encoding::read(&input[..input.len() - 1]).is_err(), "a cut entry is read");
    assert!(Encoding::read(&[input, &[0]].concat()).is_err(), "a trailing byte is ignored");
    for command in batch.commands {
        let mut alone = vec![encoding.version()];
        encoding.put_command(&command, &mut alone);
        let read = Encoding::read_command(&alone).expect("a command reads back");
        assert_eq!(read, (encoding, command));
    }
    true
}
