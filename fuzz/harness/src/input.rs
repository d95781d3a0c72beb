//! Makes inputs, and takes them apart.

use std::io::{self, Read};

use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

use crate::world::traffic::Dice;

/// Numbers that look random and follow from `seed`.
pub fn noise(seed: u64) -> impl Iterator<Item = u16> {
    (0u64..).map(move |at| xxh3_64_with_seed(&at.to_le_bytes(), seed) as u16)
}

/// The dice for one step of traffic.
pub fn dice(seed: u64) -> Dice {
    Dice::new(noise(seed).take(Dice::ROLLS).collect())
}

/// Cuts bytes into short pieces, as a network might. The bytes themselves decide where.
pub fn pieces(mut bytes: &[u8]) -> impl Iterator<Item = &[u8]> {
    let seed = xxh3_64(bytes);
    let longest = [1, 4, 32, 256][seed as usize % 4];
    noise(seed).map_while(move |roll| {
        let length = (1 + usize::from(roll) % longest).min(bytes.len());
        bytes.split_off(..length).filter(|piece| !piece.is_empty())
    })
}

/// A reader that returns at most one of the [`pieces`] at a time.
pub fn trickle(bytes: &[u8]) -> impl Read + Unpin {
    Trickle { piece: &[], rest: pieces(bytes) }
}

struct Trickle<'a, I> {
    piece: &'a [u8],
    rest: I,
}

impl<'a, I: Iterator<Item = &'a [u8]>> Read for Trickle<'a, I> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.piece.is_empty() {
            self.piece = self.rest.next().unwrap_or_default();
        }
        self.piece.read(buffer)
    }
}

/// The bytes of each line `NAME HEX…` of a file. Lines that begin with `#` are comments.
pub fn hex_lines(file: &str) -> Vec<Vec<u8>> {
    let bytes = |line: &str| {
        let hex: String = line.split_whitespace().skip(1).collect();
        let byte = |at| u8::from_str_radix(&hex[at..at + 2], 16).expect("two hex digits");
        (0..hex.len()).step_by(2).map(byte).collect()
    };
    file.lines().filter(|line| !line.starts_with('#')).map(bytes).collect()
}
