//! Cold records: answers and ended holds that have left memory (docs/adr/0070-cold-records.md).
//!
//! Apply moves them in numbered *blocks*, and consecutive blocks form a *generation*, which a node
//! writes to one file. This module defines what a block contains; it knows nothing of files.
//!
//! **Invariant**: a key or a hold is in at most one block that is not forgotten.

use std::ops::Range;
use std::sync::Arc;

use xxhash_rust::xxh3::xxh3_128_with_seed;

use crate::civil::LogTimeMs;
use crate::codec::{Decode, Encode};
use crate::command::Idempotency;
use crate::hold::Hold;
use crate::ids::HoldId;
use crate::limits::COLD_GENERATION_BLOCKS;
use crate::outcome::Outcome;
use crate::rules::Rules;
use crate::state::Shared;
use crate::state::keys::Stored;

/// What a cold record is found by.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Name {
    Key(u128),
    Hold(HoldId),
}

impl Name {
    /// Files have it, so it never changes.
    #[inline]
    #[must_use]
    pub fn digest(self) -> u128 {
        let (seed, bits) = match self {
            Self::Key(key) => (0, key),
            Self::Hold(id) => (1, id.0),
        };
        xxh3_128_with_seed(&bits.to_le_bytes(), seed)
    }
}

/// The names of one row.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Names {
    pub key: Option<u128>,
    pub hold: Option<HoldId>,
}

impl Names {
    /// The greatest length of their encoding.
    pub const BYTES_MAX: usize = 2 * (1 + 16);

    pub fn each(self) -> impl Iterator<Item = Name> {
        self.key.map(Name::Key).into_iter().chain(self.hold.map(Name::Hold))
    }
}

/// A row of a block. The tags are stored: append only.
#[derive(Debug, Clone, Encode, Decode)]
pub enum Row {
    Answer(u128, Stored),
    Hold(Hold),
    /// An ended hold with the answer that announced it, so that their terms are stored once.
    Held {
        key: u128,
        fingerprint: u128,
        at_ms: LogTimeMs,
        expires_ms: LogTimeMs,
        hold: Hold,
    },
}

impl Row {
    #[must_use]
    pub fn names(&self) -> Names {
        match self {
            Self::Answer(key, _) => Names { key: Some(*key), hold: None },
            Self::Hold(hold) => Names { key: None, hold: Some(hold.terms.id) },
            Self::Held { key, hold, .. } => Names { key: Some(*key), hold: Some(hold.terms.id) },
        }
    }

    /// The latest instant from which something in it must be kept.
    pub(crate) fn newest_ms(&self) -> LogTimeMs {
        match self {
            Self::Answer(_, stored) => stored.at_ms,
            Self::Hold(hold) | Self::Held { hold, .. } => hold.ended_ms.unwrap_or_default(),
        }
    }

    #[must_use]
    pub fn into_answer(self) -> Option<Stored> {
        match self {
            Self::Answer(_, stored) => Some(stored),
            Self::Hold(_) => None,
            Self::Held { fingerprint, at_ms, expires_ms, hold, .. } => {
                let outcome = Outcome::Held { terms: hold.terms, expires_ms };
                Some(Stored { fingerprint, outcome, at_ms })
            }
        }
    }

    #[must_use]
    pub fn into_hold(self) -> Option<Hold> {
        match self {
            Self::Answer(..) => None,
            Self::Hold(hold) | Self::Held { hold, .. } => Some(hold),
        }
    }
}

/// The rows that left the tables in one step.
pub type Block = Arc<Vec<Row>>;

/// The cold record that a command has met. The command has changed nothing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Met {
    /// Its key has an answer, which the caller must read.
    Answer(Idempotency),
    /// Its hold must be recalled first: see [`crate::command::Recall`].
    Hold(HoldId),
}

/// The generation of a block.
#[must_use]
pub const fn generation_of(block: u64) -> u64 {
    block / COLD_GENERATION_BLOCKS
}

/// The blocks of a generation.
#[must_use]
pub const fn blocks_of(generation: u64) -> Range<u64> {
    let first = generation.saturating_mul(COLD_GENERATION_BLOCKS);
    first..first.saturating_add(COLD_GENERATION_BLOCKS)
}

/// A generation that is complete. Its blocks leave memory when it is dropped, so a node drops it
/// only once its file can be read.
#[derive(Debug)]
pub struct Generation {
    pub number: u64,
    /// No record in it is newer.
    pub newest_ms: LogTimeMs,
    /// In order. Those that are forgotten already are empty.
    pub blocks: Vec<Block>,
    /// Those in force when it became complete, which decide the format of its file.
    pub rules: Rules,
    pub(crate) shared: Arc<Shared>,
}

impl Drop for Generation {
    fn drop(&mut self) {
        for block in blocks_of(self.number) {
            self.shared.cold.blocks.remove(&block);
        }
    }
}

/// The complete generations that a state still needs, of each lane.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Generations(pub(crate) [Range<u64>; 2]);

impl Generations {
    pub fn numbers(&self) -> impl Iterator<Item = u64> + use<> {
        self.0.clone().into_iter().flatten()
    }

    /// Whether [`Self::has_forgotten`] is true of any generation.
    #[must_use]
    pub fn has_forgotten_any(&self) -> bool {
        Lane::ALL.into_iter().any(|lane| self.has_forgotten(generation_of(lane.start())))
    }

    /// Whether neither this state nor a later one needs the generation.
    #[must_use]
    pub fn has_forgotten(&self, generation: u64) -> bool {
        let [common, bulk] = &self.0;
        let lane = Lane::of_block(blocks_of(generation).start);
        generation < lane.pick(common, bulk).start
    }
}

/// A sequence of blocks that is forgotten by itself, so that an organisation with many answers does
/// not shorten the life of other callers' answers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Lane {
    Common,
    Bulk,
}

impl Lane {
    pub(crate) const ALL: [Self; 2] = [Self::Common, Self::Bulk];

    /// The number of its first block ever.
    pub(crate) const fn start(self) -> u64 {
        match self {
            Self::Common => 0,
            Self::Bulk => 1 << 62,
        }
    }

    pub(crate) const fn of_block(block: u64) -> Self {
        if block < Self::Bulk.start() { Self::Common } else { Self::Bulk }
    }

    #[inline]
    pub(crate) fn pick<T>(self, common: T, bulk: T) -> T {
        match self {
            Self::Common => common,
            Self::Bulk => bulk,
        }
    }
}
