//! Commands that no door would send. The input is encoded commands, one after another.
//!
//! Each gets an answer, a refusal changes nothing, and the verifier's accounts add up. A panic here
//! would stop every node, and again at every replay.

use holdfast_engine::limits::BATCH_BYTES_MAX;
use holdfast_engine::{Command, codec};

use crate::engine::hostile::besieged::{Besieged, is_answered};
use crate::seed_traffic::for_each_sequence;
use crate::target::{MIB, Target};

pub const TARGET: Target =
    Target { name: "commands", seeds, check, memory_max: BATCH_BYTES_MAX + 64 * MIB };

/// Ordinary traffic, in which every kind of command is accepted at least once.
fn seeds() -> Vec<Vec<u8>> {
    let mut seeds = Vec::new();
    for_each_sequence(|commands, _| {
        let mut bytes = Vec::new();
        for command in commands {
            codec::encode_into(command, &mut bytes);
        }
        seeds.push(bytes);
    });
    seeds
}

fn check(mut input: &[u8]) -> bool {
    let mut commands = Vec::new();
    while !input.is_empty() {
        let Ok((command, length)) = codec::decode_first::<Command>(input) else { return false };
        commands.push(command);
        input = &input[length..];
    }
    let mut besieged = Besieged::new();
    for command in commands.into_iter().filter(|command| is_answered(&command.verb)) {
        besieged.send(command);
    }
    true
}
