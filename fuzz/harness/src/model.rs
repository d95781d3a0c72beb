//! The engine against its naive model. The input is one byte of settings, and then the dice for
//! each step of traffic.
//!
//! Both give the same outcomes, and have the same cells after every entry.

use crate::engine::model::both::Both;
use crate::input::noise;
use crate::target::{MIB, Target};
use crate::world::traffic::Dice;
use crate::world::traffic::server::RulesSwitch;

pub const TARGET: Target = Target { name: "model", seeds, check, memory_max: 64 * MIB };

const SEED_STEPS: usize = 60;

fn seeds() -> Vec<Vec<u8>> {
    let rolls = |seed| noise(seed).take(SEED_STEPS * Dice::ROLLS);
    let seed = |settings: u8| -> Vec<u8> {
        let bytes = rolls(u64::from(settings)).flat_map(u16::to_le_bytes);
        std::iter::once(settings).chain(bytes).collect()
    };
    (0..16).map(seed).collect()
}

fn check(input: &[u8]) -> bool {
    let Some((settings, rolls)) = input.split_first() else { return false };
    let switch = RulesSwitch::of_world(usize::from(*settings / 2), SEED_STEPS);
    let compared = Both::new(settings % 2 == 1, switch).and_then(|mut both| {
        for step in rolls.as_chunks().0.chunks(Dice::ROLLS) {
            both.step(&mut Dice::new(step.iter().copied().map(u16::from_le_bytes).collect()))?;
        }
        both.drain()
    });
    compared.unwrap_or_else(|difference| panic!("{difference}"));
    true
}
