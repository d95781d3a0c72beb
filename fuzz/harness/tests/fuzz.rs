//! Every fuzz target as a property test: its seeds, the inputs that once made it fail, and
//! mutations of its seeds.
//!
//! The run is the same every time. `PROPTEST_RNG_SEED` and `PROPTEST_CASES` choose another.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::fs;

use holdfast_harness::{Target, WORDS, folder};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::{Config, RngSeed, TestError, TestRunner, contextualize_config};

macro_rules! targets {
    ($($name:ident: $cases:literal,)*) => {
        const NAMES: &[&str] = &[$(holdfast_harness::$name::TARGET.name),*];
        $(
            #[test]
            fn $name() {
                holds(&holdfast_harness::$name::TARGET, $cases);
            }
        )*
    };
}

// With the number of mutated inputs: a few seconds each.
targets! {
    bodies: 20_000,
    cold: 2_000,
    command_codec: 10_000,
    commands: 500,
    compressed: 1_000,
    csv: 3_000,
    feed: 10_000,
    model: 50,
    ndjson: 3_000,
    peer_frames: 5_000,
    peer_messages: 20_000,
    snapshot: 500,
    typed: 10_000,
    webp: 1_000,
    workbook: 500,
}

/// A change at one place of an input.
#[derive(Debug, Clone)]
enum Edit {
    Flip(u8),
    /// Overwrites some bytes with one value.
    Fill(u8, usize),
    Remove(usize),
    /// Inserts a copy of some bytes from another place.
    Copy(Index, usize),
    Insert(&'static str),
    /// Replaces the next number.
    Replace(&'static str),
    Cut,
}

fn edit() -> impl Strategy<Value = Edit> {
    let (byte, width) = (select(&[0, 1, 0x7F, 0x80, 0xFF][..]), select(&[1, 2, 4, 8][..]));
    prop_oneof![
        4 => (0..8u8).prop_map(Edit::Flip),
        3 => (byte, width).prop_map(|(byte, width)| Edit::Fill(byte, width)),
        1 => (1..24usize).prop_map(Edit::Remove),
        1 => (any::<Index>(), 1..200usize).prop_map(|(from, length)| Edit::Copy(from, length)),
        2 => select(WORDS).prop_map(Edit::Insert),
        4 => select(WORDS).prop_map(Edit::Replace),
        1 => Just(Edit::Cut),
    ]
}

fn edited(mut input: Vec<u8>, (at, edit): (Index, Edit)) -> Vec<u8> {
    let end = input.len();
    if end == 0 {
        return input;
    }
    let at = at.index(end);
    let span = |from: usize, length: usize| from..end.min(from + length);
    match edit {
        Edit::Flip(bit) => input[at] ^= 1 << bit,
        Edit::Fill(byte, width) => input[span(at, width)].fill(byte),
        Edit::Remove(length) => drop(input.drain(span(at, length))),
        Edit::Copy(from, length) => {
            input = [&input[..at], &input[span(from.index(end), length)], &input[at..]].concat();
        }
        Edit::Insert(word) => drop(input.splice(at..at, word.bytes())),
        Edit::Replace(word) => {
            let from = at + input[at..].iter().position(u8::is_ascii_digit).unwrap_or(0);
            let digits = input[from..].iter().take_while(|byte| byte.is_ascii_digit()).count();
            input.splice(span(from, digits), word.bytes());
        }
        Edit::Cut => input.truncate(at),
    }
    input
}

fn holds(target: &Target, cases: u32) {
    let seeds = (target.seeds)();
    for seed in &seeds {
        assert!(target.run(seed), "a seed is refused: {}", seed.escape_ascii());
    }
    for file in fs::read_dir(folder().join("regressions").join(target.name)).into_iter().flatten() {
        let path = file.unwrap().path();
        println!("{}", path.display());
        target.run(&fs::read(path).unwrap());
    }
    let inputs = (select(seeds.clone()), vec((any::<Index>(), edit()), 1..4))
        .prop_map(|(seed, edits)| edits.into_iter().fold(seed, edited));
    let rng_seed = RngSeed::Fixed(1);
    let config = Config { cases, rng_seed, failure_persistence: None, ..Config::default() };
    let mut runner = TestRunner::new(contextualize_config(config));
    let accepted = Cell::new(0);
    let result = runner.run(&inputs, |input| {
        accepted.update(|count| count + u32::from(target.run(&input) && !seeds.contains(&input)));
        Ok(())
    });
    if let Err(TestError::Fail(why, input)) = &result {
        let path = format!("{}/{}.input", env!("CARGO_TARGET_TMPDIR"), target.name);
        fs::write(&path, input).unwrap();
        panic!("{why}\nFix it, and copy {path} into fuzz/regressions/{}/", target.name);
    }
    result.unwrap();
    // Most oracles judge accepted inputs, so a target that refuses all of them proves little.
    let (accepted, cases) = (accepted.get(), runner.config().cases);
    assert!(accepted >= cases / 100, "only {accepted} of {cases} mutations were accepted");
}

#[test]
fn every_program_and_every_regression_has_a_property_test() {
    let names_in = |place: &str| -> BTreeSet<_> {
        let files = fs::read_dir(folder().join(place)).unwrap();
        files.map(|file| file.unwrap().path().file_stem().unwrap().to_owned()).collect()
    };
    let tested = NAMES.iter().map(Into::into).collect();
    assert_eq!(names_in("fuzz_targets"), tested);
    assert!(names_in("regressions").is_subset(&tested));
}

#[test]
#[should_panic(expected = "bytes of input allocated")]
fn a_reader_that_trusts_an_announced_length_is_found() {
    let check = |input: &[u8]| {
        let length = input.first_chunk().map_or(0, |length| u16::from_le_bytes(*length));
        std::hint::black_box(vec![0u8; length.into()]).len() < input.len()
    };
    let seeds = || vec![b"\x05\0rooms".to_vec()];
    holds(&Target { name: "planted", seeds, check, memory_max: 1_024 }, 200);
}
