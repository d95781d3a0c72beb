//! Commands that no door would send. The input is encoded commands, one after another.
//!
//! Each gets an answer, a refusal changes nothing, and the verifier's accounts add up. A panic here
//! would stop every node, and again at every replay.

use holdfast_engine::limits::BATCH_BYTES_MAX;
use holdfast_engine::{Command, codec};

use crate::engine::hostile::besieged::{Besieged, is_answered};
use crate::input::dice;
use crate::target::{MIB, Target};
use crate::world::traffic::Step;

pub const TARGET: Target =
    Target { name: "commands", seeds, check, memory_max: BATCH_BYTES_MAX + 64 * MIB };

const SEED_COMMANDS: usize = 8;

/// Ordinary traffic, without the commands that are refused.
fn seeds() -> Vec<Vec<u8>> {
    let seed = |number: u64| {
        let mut besieged = Besieged::new();
        let taken = (number << 32..).filter_map(|step| {
            let world = &besieged.world;
            match besieged.traffic.step(&mut dice(step), &world.reader, world.now) {
                Step::Send(command) => besieged.send(*command.clone()).is_none().then_some(command),
                Step::Pass(_) | Step::Rewind(_) => None,
            }
        });
        let mut bytes = Vec::new();
        taken.take(SEED_COMMANDS).for_each(|command| codec::encode_into(&command, &mut bytes));
        bytes
    };
    (0..32).map(seed).collect()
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
