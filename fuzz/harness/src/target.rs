//! What every target has: seeds, a check, and a bound on its memory.

use std::fs;
use std::path::{Path, PathBuf};

pub(crate) const MIB: usize = 1 << 20;

/// Values at the edges of what the text formats take. Mutations put them into inputs.
#[rustfmt::skip]
pub const WORDS: &[&str] = &[
    "0", "-0", "01", "1", "-1", "2", "31", "64", "255", "256", "4095", "4096", "9999", "10001",
    "65535", "65536", "2147483647", "4294967295", "4294967296", "9223372036854775807",
    "-9223372036854775808", "18446744073709551615", "18446744073709551616", "1.0", "1,5", "1e2",
    "1e999", "1969", "2149", "2570", "null", "true", "false", "[]", "{}", "\"", "\"\"", ",", ";",
    " ", "\t", "\r", "\n", "\r\n", "`", "\\u0000", "\\u0061", "\\ud800", "\u{feff}", "\u{202e}",
    "e\u{301}", "น้ำ", "๑", "1.500", "1,500", ".000", ",000", "500",
];

/// A reader of outside bytes, with its oracle.
pub struct Target {
    pub name: &'static str,
    /// Valid inputs, from which mutations start.
    pub seeds: fn() -> Vec<Vec<u8>>,
    /// Panics if the code under test is wrong. Returns whether it accepted the input.
    pub check: fn(&[u8]) -> bool,
    /// The most that `check` may have allocated at one time on its thread, in bytes.
    pub memory_max: usize,
}

impl Target {
    /// Checks one input, and returns whether the code under test accepted it.
    pub fn run(&self, input: &[u8]) -> bool {
        let mut accepted = false;
        let peak = allocation_counter::measure(|| accepted = (self.check)(input)).bytes_max;
        let length = input.len();
        assert!(peak <= self.memory_max as u64, "{length} bytes of input allocated {peak}");
        accepted
    }

    /// Writes the seeds and the dictionary to where libFuzzer reads them.
    pub fn write_seeds(&self) {
        let corpus = folder().join("corpus").join(self.name);
        fs::create_dir_all(&corpus).expect("the corpus has a folder");
        for (number, seed) in (self.seeds)().iter().enumerate() {
            fs::write(corpus.join(format!("seed-{number}")), seed).expect("a seed is written");
        }
        let quoted = WORDS.iter().map(|word| {
            let escaped: Vec<_> = word.bytes().map(|byte| format!("\\x{byte:02x}")).collect();
            format!("\"{}\"\n", escaped.concat())
        });
        let words: String = quoted.collect();
        fs::write(corpus.with_extension("dict"), words).expect("the dictionary is written");
    }
}

/// The folder `fuzz/`.
pub fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}
