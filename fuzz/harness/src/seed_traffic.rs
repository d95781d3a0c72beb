//! Short sequences of traffic from which seeds are made.
//!
//! **Invariant**: for every command and sub-command, some sequence ends with an accepted one.

use holdfast_engine::Command;

use crate::input::dice;
use crate::world::World;
use crate::world::coverage::Coverage;
use crate::world::traffic::Step;
use crate::world::traffic::server::{RulesSwitch, ServerTraffic};

const STEPS: usize = 32;
const WORLDS_MAX: usize = 10_000;

/// Calls `visit` with each sequence, and with the world just after it, which has the events of the
/// last command. As in the target `commands`, a sweep precedes each command and no time passes.
pub fn for_each_sequence(mut visit: impl FnMut(&[Command], &World)) {
    let mut coverage = Coverage::default();
    for number in 0..WORLDS_MAX {
        let mut traffic = ServerTraffic::new(RulesSwitch::of_world(number, STEPS));
        let mut world = World::unborn();
        world.apply(traffic.founding());
        let mut sequence = Vec::new();
        for step in 0..STEPS {
            let mut dice = dice((number * STEPS + step) as u64);
            let Step::Send(command) = traffic.step(&mut dice, &world.reader, world.now) else {
                continue;
            };
            world.sweep();
            world.take_events();
            let outcome = world.apply(vec![Command::clone(&command)]).remove(0);
            let is_first = coverage.record(&command.verb, &outcome);
            sequence.push(*command);
            if is_first {
                visit(&sequence, &world);
            }
        }
        if coverage.gaps().is_empty() {
            return;
        }
    }
    panic!("the seeds are incomplete: {:?}", coverage.gaps());
}
