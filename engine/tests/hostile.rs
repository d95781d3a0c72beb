//! Commands that no door would send: whatever can be decoded gets an answer, and a refusal changes
//! nothing.
//!
//! They are ordinary traffic with some bytes overwritten: other ids, other principals, the largest
//! and smallest numbers. `HOLDFAST_HOSTILE_SEED` and `HOLDFAST_HOSTILE_STEPS` choose the run.

mod besieged;

use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::command::{Batch, Sweep, Tick};
use holdfast_engine::{Command, Verb, codec};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};

use self::besieged::{Besieged, is_answered};
use crate::world::traffic::{Dice, Step};

const STEPS: usize = 12_000;
/// Steps until a new world begins: one that got many such commands soon sells nothing more.
const WORLD: usize = 400;
/// Bytes before a batch's only command: version, time, length.
const HEAD: usize = 1 + 8 + 8;

/// Overwrites some bytes of a command. Returns the result if it can still be decoded.
fn spoilt(command: &Command, rolls: &[u16]) -> Option<Command> {
    let whole = codec::encode(&Batch { at_ms: LogTimeMs(0), commands: vec![command.clone()] });
    let mut found = None;
    for rolls in rolls.chunks_exact(3) {
        let mut bytes = whole.clone();
        let width = [1, 2, 4, 8, 16][usize::from(rolls[0] % 5)];
        let at = HEAD + usize::from(rolls[1]) % (bytes.len() - HEAD);
        for (nth, byte) in bytes[at..].iter_mut().take(width).enumerate() {
            let is_last = nth == width - 1;
            *byte = match rolls[2] % 6 {
                0 => 0xFF,
                1 => 0,
                // The largest and the smallest signed numbers.
                2 => 0xFF >> u8::from(is_last),
                3 => 0x80 * u8::from(is_last),
                4 => u8::from(nth == 0),
                _ => rolls[2].to_le_bytes()[nth % 2],
            };
        }
        if let Ok(mut batch) = codec::decode::<Batch>(&bytes) {
            found = batch.commands.pop().filter(|command| is_answered(&command.verb));
        }
    }
    found
}

impl Besieged {
    fn step(&mut self, rolls: Vec<u16>, spoil: &[u16]) {
        let mut dice = Dice::new(rolls);
        let (reader, now) = (self.world.reader.clone(), self.world.now);
        match self.traffic.step(&mut dice, &reader, now) {
            Step::Send(command) => {
                let sent =
                    if spoil[0].is_multiple_of(3) { None } else { spoilt(&command, &spoil[1..]) };
                self.send(sent.unwrap_or(*command));
            }
            Step::Pass(ms) => self.world.now += ms,
            Step::Rewind(_) => {}
        }
    }
}

#[test]
fn whatever_can_be_decoded_is_answered_and_a_refusal_changes_nothing() {
    let number = |name: &str, otherwise: usize| {
        std::env::var(name).ok().and_then(|text| text.parse().ok()).unwrap_or(otherwise)
    };
    let mut bytes = [0; 32];
    bytes[..8].copy_from_slice(&number("HOLDFAST_HOSTILE_SEED", 1).to_le_bytes());
    let rng = TestRng::from_seed(RngAlgorithm::ChaCha, &bytes);
    let mut runner = TestRunner::new_with_rng(Config::default(), rng);
    let mut besieged = Besieged::new();
    let rolls = vec(any::<u16>(), Dice::ROLLS + 31);
    for at in 0..number("HOLDFAST_HOSTILE_STEPS", STEPS) {
        let mut rolls = rolls.new_tree(&mut runner).unwrap().current();
        let spoil = rolls.split_off(Dice::ROLLS);
        besieged.step(rolls, &spoil);
        if at % WORLD == WORLD - 1 {
            besieged = Besieged::new();
        }
    }
}

#[test]
fn the_greatest_possible_time_causes_no_panic() {
    let mut besieged = Besieged::new();
    let rng = TestRng::from_seed(RngAlgorithm::ChaCha, &[7; 32]);
    let mut runner = TestRunner::new_with_rng(Config::default(), rng);
    let rolls = vec(any::<u16>(), Dice::ROLLS + 31);
    for at in 0..600 {
        if at == 300 {
            besieged.world.now = LogTimeMs::MAX;
            for _ in 0..3 {
                besieged.world.apply(vec![
                    Command::plain(Verb::Tick(Tick)),
                    Command::plain(Verb::Sweep(Sweep::default())),
                ]);
            }
            besieged.world.take_events();
        }
        let mut rolls = rolls.new_tree(&mut runner).unwrap().current();
        let spoil = rolls.split_off(Dice::ROLLS);
        let mut dice = Dice::new(rolls);
        let (reader, now) =
            (besieged.world.reader.clone(), besieged.world.now.min(LogTimeMs(1 << 50)));
        if let Step::Send(command) = besieged.traffic.step(&mut dice, &reader, now) {
            let sent = spoilt(&command, &spoil).unwrap_or(*command);
            besieged.world.apply(vec![sent]);
        }
    }
}
