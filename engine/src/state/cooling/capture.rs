//! The cold records in a capture: what the state keeps of each block, and the rows that are in no
//! complete generation. The index of the other rows is derived from their files.
//!
//! **Invariant**: a state that has nothing cold and no bulk lane writes no record here.

use std::sync::Arc;

use super::{Cooling, Summary};
use crate::civil::LogTimeMs;
use crate::codec::{Decode, Encode};
use crate::cold::{Block, Lane, Row};
use crate::limits::COLD_KEEP;
use crate::state::keys::Key;
use crate::state::{Shared, Writer};
use crate::storage::Kept;

/// A record of [`crate::state::Part::Cold`]. The tags are stored: append only.
#[derive(Debug, Encode, Decode)]
pub(in crate::state) enum Record {
    Keep(u32),
    /// The first block of a lane that is not forgotten.
    First(u64),
    /// The next block of its lane: its number, the time of its newest record, and its digest.
    Block(u64, LogTimeMs, u128),
    /// A row of a block whose generation is not complete.
    Row(u64, Row),
    /// The next oldest answer of the bulk lane that is in memory.
    BulkKey(LogTimeMs, u128),
}

/// The cold records as of a mark.
#[derive(Debug)]
pub(in crate::state) struct Captured {
    /// `None` if [`Cooling::is_unused`].
    keep: Option<u32>,
    lanes: [(u64, Kept<Summary>); 2],
    open: Vec<(u64, Block)>,
    bulk_keys: Kept<(LogTimeMs, Key)>,
}

impl Cooling {
    pub(in crate::state) fn capture(&mut self, shared: &Shared) -> Captured {
        let rows_of =
            |block: u64| Some((block, Block::clone(shared.cold.blocks.get(&block)?.value())));
        let open = self.common.open().chain(self.bulk.open()).filter_map(rows_of).collect();
        let keep = (!self.is_unused()).then_some(self.keep);
        let lanes = [&mut self.common, &mut self.bulk].map(|it| (it.first, it.summaries.keep()));
        Captured { keep, lanes, open, bulk_keys: self.bulk_keys.keep() }
    }
}

impl Captured {
    pub(in crate::state) fn records(&self) -> impl Iterator<Item = Record> {
        let lanes = self.lanes.iter().filter(|_| self.keep.is_some());
        let blocks = lanes.flat_map(|(first, summaries)| {
            let summaries = summaries.iter().zip(*first..);
            let blocks = summaries.map(|(it, block)| Record::Block(block, it.newest_ms, it.digest));
            std::iter::once(Record::First(*first)).chain(blocks)
        });
        let rows = self
            .open
            .iter()
            .flat_map(|(block, rows)| rows.iter().map(move |row| Record::Row(*block, row.clone())));
        let keys = self.bulk_keys.iter().map(|&(at, key)| Record::BulkKey(at, key.0));
        self.keep.map(Record::Keep).into_iter().chain(blocks).chain(rows).chain(keys)
    }
}

impl Writer {
    /// Adds a record while a state is loaded. False if it does not fit the earlier ones.
    pub(in crate::state) fn load_cold(&mut self, record: Record) -> bool {
        let cold = &self.shared.cold;
        match record {
            Record::Keep(keep) => {
                self.cooling.keep = keep;
                (1..=COLD_KEEP).contains(&keep)
            }
            Record::First(first) => {
                let blocks = self.cooling.lane_mut(Lane::of_block(first));
                blocks.first = first;
                cold.set_first(first);
                blocks.summaries.is_empty() && first < 1 << 63
            }
            Record::Block(block, newest_ms, digest) => {
                let blocks = self.cooling.lane_mut(Lane::of_block(block));
                let is_next = block == blocks.next();
                blocks.summaries.push(Summary { newest_ms, digest });
                is_next
            }
            Record::Row(block, row) => {
                cold.add(block, row.names().each());
                Arc::make_mut(cold.blocks.entry(block).or_default().value_mut()).push(row);
                self.cooling.lane(Lane::of_block(block)).open().contains(&block)
            }
            Record::BulkKey(at, key) => {
                self.cooling.bulk_keys.load(&mut self.owners, at, key);
                true
            }
        }
    }

    /// Gives a loaded state the [digests](crate::cold::Name::digest) in the blocks of a file. Before it is
    /// used, it needs every block of its [`Self::generations`], and then [`Self::finish_cold_index`]. False
    /// if it expects other names. Several threads may call it at once.
    pub fn index_cold_blocks(&self, blocks: &[(u64, Vec<u128>)]) -> bool {
        let mut kept = Vec::new();
        for listed @ (block, digests) in blocks {
            let lane = self.cooling.lane(Lane::of_block(*block));
            // The oldest generation may begin with forgotten blocks.
            let Some(at) = block.checked_sub(lane.first) else { continue };
            let summary = usize::try_from(at).ok().and_then(|at| lane.summaries.get(at));
            kept.push(listed);
            let sum = digests.iter().copied().fold(0, u128::wrapping_add);
            if summary.is_none_or(|summary| summary.digest != sum) {
                return false;
            }
        }
        self.shared.cold.load(&kept);
        true
    }

    /// Each of so many threads must call it with its number, from 0.
    pub fn finish_cold_index(&self, thread: usize, threads: usize) {
        self.shared.cold.place_loaded(thread, threads);
    }
}
