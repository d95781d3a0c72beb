//! Replays a snapshot and the entries after it, without a node, to get the state of a backup.

use std::path::Path;

#[cfg(test)]
use holdfast_engine::State;
use holdfast_engine::archive::Item;
use holdfast_engine::cold::Generations;
use holdfast_engine::digest::Digest;
use holdfast_engine::{Lacking, Reader, Writer};
use holdfast_snapshot::{LoadError, load};

use super::StoredEntry;

/// Why a backup cannot be replayed further.
#[derive(Debug, thiserror::Error)]
pub enum ReplayError {
    #[error(transparent)]
    Snapshot(#[from] LoadError),
    #[error("entry {expected} is missing: the next one is {index}")]
    Hole { expected: u64, index: u64 },
    #[error("entry {index} cannot be decoded: {error}")]
    Undecodable { index: u64, error: String },
    #[error("entry {index}: {lacking}")]
    Lacking { index: u64, lacking: Lacking },
}

/// A replay in progress.
#[derive(Debug)]
pub struct Replay {
    writer: Writer,
    reader: Reader,
    last: Option<u64>,
}

impl Replay {
    /// Begins with a snapshot's state.
    pub fn begin(snapshot: &Path) -> Result<Self, ReplayError> {
        let loaded = load(snapshot)?;
        Ok(Self { writer: loaded.writer, reader: loaded.reader, last: Some(loaded.meta.index) })
    }

    /// Begins with an empty state, for a log from its first entry on.
    #[cfg(test)]
    pub fn empty() -> Self {
        let (writer, reader) = State::new();
        Self { writer, reader, last: None }
    }

    /// The state after the last entry.
    pub fn reader(&self) -> &Reader {
        &self.reader
    }

    /// The generations of cold records that this state needs.
    pub fn generations(&self) -> Generations {
        self.writer.generations()
    }

    /// Index of the last entry.
    pub fn last(&self) -> Option<u64> {
        self.last
    }

    pub fn apply(&mut self, entry: &StoredEntry) -> Result<(), ReplayError> {
        let index = entry.index();
        let expected = self.last.map_or(0, |last| last.saturating_add(1));
        if index != expected {
            return Err(ReplayError::Hole { expected, index });
        }
        let stored = entry.stored().map_err(|error| {
            let error = error.to_string();
            ReplayError::Undecodable { index, error }
        })?;
        let mut events = Vec::new();
        match stored {
            Some(stored) => self.writer.apply_stored(index, stored, &mut Vec::new(), &mut events),
            None => self.writer.skip(index),
        }
        if let Some(lacking) = self.writer.lacking() {
            return Err(ReplayError::Lacking { index, lacking });
        }
        // A replay needs only the index of cold records.
        drop(self.writer.take_generations());
        // A replay has no archive, so nobody else removes them from memory.
        events.iter().filter_map(Item::of).for_each(|item| self.reader.item_has_left(&item));
        self.last = Some(index);
        Ok(())
    }

    pub fn digest(&self) -> Digest {
        self.writer.digest()
    }
}
