//! Grams: hashes of up to three letters of a name, for an inverted index.
//!
//! **Invariant**: a name that matches a query in some way has all of the query's grams for that
//! way. The reverse does not hold, so [`Key::matches`] decides.

use super::{INSIDE_CHARS_MIN, Key, Match, Query};

/// The start of a text whose letters count with their places. The value is how many do.
#[derive(Clone, Copy)]
enum Start {
    Word = 3,
    Name = 8,
    Sound = 16,
}

fn gram(seed: usize, letters: &[char]) -> u64 {
    let mix =
        |hash: u64, letter: &char| hash.wrapping_mul(0x9e37_79b9_7f4a_7c15) ^ u64::from(*letter);
    letters.iter().fold(seed as u64, mix)
}

fn leading(start: Start, text: &str) -> Vec<u64> {
    let letters: Vec<char> = text.chars().take(start as usize).collect();
    let at =
        |last: usize| gram((start as usize) << 8 | last, &letters[last.saturating_sub(2)..=last]);
    (0..letters.len()).map(at).collect()
}

fn inside(text: &str) -> Vec<u64> {
    Vec::from_iter(text.chars()).windows(INSIDE_CHARS_MIN).map(|letters| gram(1, letters)).collect()
}

fn whole(text: &str) -> Vec<u64> {
    [vec![gram(text.len(), &[])], leading(Start::Name, text), inside(text)].concat()
}

impl Key {
    /// In no order, and some of them twice.
    #[must_use]
    pub fn grams(&self) -> Vec<u64> {
        let words = self.starts.iter().filter_map(|at| self.run.get(usize::from(*at)..));
        let latin = self.alike.split(|letter: char| !letter.is_ascii()).next().unwrap_or_default();
        let words = words.flat_map(|word| leading(Start::Word, word));
        words.chain(whole(&self.run)).chain(leading(Start::Sound, latin)).collect()
    }
}

impl Query {
    /// The ways in which a name may match, best first, each with the grams that it then has.
    #[must_use]
    pub fn grams(&self) -> Vec<(Match, Vec<u64>)> {
        let word = |word: &String| [leading(Start::Word, word), inside(word)].concat();
        let mut ways = vec![
            (Match::Exact, whole(&self.run)),
            (Match::Prefix, [leading(Start::Name, &self.run), inside(&self.run)].concat()),
            (Match::WordPrefix, word(&self.run)),
            (Match::EveryWord, self.words.iter().flat_map(word).collect()),
            (Match::Inside, inside(&self.run)),
        ];
        if self.alike.len() >= INSIDE_CHARS_MIN && self.alike.is_ascii() {
            ways.push((Match::Alike, leading(Start::Sound, &self.alike)));
        }
        ways.retain(|(_, grams)| !grams.is_empty() && !self.is_empty());
        ways
    }
}
