//! Cooling: after each entry, the oldest answers and ended holds leave the tables if there are too
//! many, and old blocks are forgotten. [`crate::cold`] has the words.
//!
//! **Invariants**: a record is in the index before it leaves its table. A hold that was recalled
//! stays in the table while its block is kept, so its cold copy is never taken for its state.

mod capture;
mod index;

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

use xxhash_rust::xxh3::xxh3_128;

pub(super) use capture::{Captured, Record};
pub(crate) use index::ColdIndex;

use super::keys::{Answer, Forgetting, Key, Stored};
use super::owners::Kept;
use super::prefetching::COMMANDS_AHEAD;
use super::{Shared, Writer};
use crate::civil::LogTimeMs;
use crate::codec::{self, Decode, Encode};
use crate::cold::{Block, Generation, Generations, Lane, Name, Row, blocks_of, generation_of};
use crate::command::{Idempotency, Verb};
use crate::hold::{self, Hold};
use crate::ids::HoldId;
use crate::limits::{COLD_BLOCK_ANSWERS, COLD_KEEP, COLD_PATIENCE, KEY_MS_KEPT, KEY_MS_SURE};
use crate::outcome::Outcome;
use crate::rules::Feature;
use crate::storage::Queue;

/// The writer's part of the cold records.
#[derive(Debug)]
pub(super) struct Cooling {
    /// Answers of each lane that stay in memory.
    keep: u32,
    common: Blocks,
    bulk: Blocks,
    /// The answers of the bulk lane that are in memory. The writer's own list has the others.
    pub(super) bulk_keys: Forgetting,
    /// Complete, and not taken yet.
    generations: Vec<Generation>,
}

/// The blocks of a lane that are not forgotten.
#[derive(Debug)]
struct Blocks {
    first: u64,
    summaries: Queue<Summary>,
}

/// What the state keeps of a block.
#[derive(Debug, Clone, Copy, Encode, Decode)]
struct Summary {
    /// No record in this block or an earlier one is newer.
    newest_ms: LogTimeMs,
    /// The sum of the digests of its names.
    digest: u128,
}

impl Default for Cooling {
    fn default() -> Self {
        let [common, bulk] =
            Lane::ALL.map(|lane| Blocks { first: lane.start(), summaries: Queue::default() });
        let bulk_keys = Forgetting::default();
        Self { keep: COLD_KEEP, common, bulk, bulk_keys, generations: Vec::new() }
    }
}

impl Cooling {
    fn lane(&self, lane: Lane) -> &Blocks {
        lane.pick(&self.common, &self.bulk)
    }

    fn lane_mut(&mut self, lane: Lane) -> &mut Blocks {
        lane.pick(&mut self.common, &mut self.bulk)
    }

    fn has_cooled(&self) -> bool {
        Lane::ALL.into_iter().any(|lane| self.lane(lane).next() != lane.start())
    }

    fn is_unused(&self) -> bool {
        self.keep == COLD_KEEP && !self.has_cooled()
    }

    fn block_answers(&self) -> usize {
        COLD_BLOCK_ANSWERS.min(self.keep as usize)
    }

    /// The length from which a queue no longer waits for anything.
    fn overdue(&self) -> usize {
        self.keep as usize * COLD_PATIENCE + self.block_answers()
    }
}

impl Blocks {
    fn next(&self) -> u64 {
        self.first.saturating_add(self.summaries.len() as u64)
    }

    /// The blocks of the generation that is not complete.
    fn open(&self) -> Range<u64> {
        blocks_of(generation_of(self.next())).start.max(self.first)..self.next()
    }
}

impl Writer {
    /// The generations that have become complete since the last call.
    pub fn take_generations(&mut self) -> Vec<Generation> {
        std::mem::take(&mut self.cooling.generations)
    }

    /// The complete generations whose files this state needs.
    #[must_use]
    pub fn generations(&self) -> Generations {
        Generations(Lane::ALL.map(|lane| {
            let blocks = self.cooling.lane(lane);
            generation_of(blocks.first)..generation_of(blocks.next())
        }))
    }

    pub(crate) fn set_cold_keep(&mut self, keep: u32) {
        self.cooling.keep = keep;
    }

    /// Puts an ended hold back into the table.
    pub(crate) fn recall(&mut self, mut hold: Hold, ended_ms: LogTimeMs) {
        self.share_basis(&mut hold.terms);
        self.holds_count += 1;
        self.owners.add(hold.terms.principal.owner(), Kept::Holds);
        self.ended.push((ended_ms, hold.terms.id));
        self.shared.holds.add(hold.terms.id, hold.into());
    }

    /// Whether a hold is in the table although a block has it.
    pub(super) fn is_recalled(&self, id: HoldId) -> bool {
        self.shared.cold_block(Name::Hold(id)).is_some() && self.shared.holds.contains(&id)
    }

    /// Stores the answer to a new key, in the bulk lane if its organisation has very many.
    pub(super) fn store_answer(&mut self, key: u128, stored: Stored) {
        self.shared.note_answer(stored.at_ms, !self.shared.has(Feature::ColdRecords));
        let is_bulk = Idempotency::owner_of(key).is_some_and(|owner| {
            !owner.is_guest() && self.owners.count(owner, Kept::Keys) >= self.cooling.keep / 2
        });
        let is_bulk = is_bulk && self.shared.has(Feature::ColdRecords);
        let queue = if is_bulk { &mut self.cooling.bulk_keys } else { &mut self.keys };
        queue.store(&self.shared.keys, &mut self.owners, key, stored);
    }

    /// Ends an entry with this many commands. It moves at least twice as much as they can add.
    pub(super) fn cool(&mut self, commands: usize) {
        if !self.shared.has(Feature::ColdRecords) {
            return;
        }
        for _ in 0..=2 * commands / self.cooling.block_answers() {
            self.cool_block(Lane::Common);
            self.cool_block(Lane::Bulk);
        }
        self.forget_cold_blocks(Lane::Common);
        self.forget_cold_blocks(Lane::Bulk);
    }

    /// Moves one block, if one is due and the lane has room for it.
    fn cool_block(&mut self, lane: Lane) {
        if self.cooling.lane(lane).summaries.len() >= self.bounds.cold_blocks {
            return;
        }
        let mut rows = Vec::new();
        if self.answers_are_due(lane) {
            self.take_answers(lane, &mut rows);
        }
        if lane == Lane::Bulk && self.ended.len() >= self.cooling.overdue() {
            self.take_ended(&mut rows);
        }
        if !rows.is_empty() {
            self.add_cold_block(lane, rows);
        }
    }

    /// Answers wait for their holds to end, so that both go into one row. The last answer of the
    /// block stands for all.
    fn answers_are_due(&self, lane: Lane) -> bool {
        let queue = lane.pick(&self.keys, &self.cooling.bulk_keys);
        let answers = self.cooling.block_answers();
        if queue.count() < self.cooling.keep as usize + answers {
            return false;
        }
        let hold = queue.key_at(answers - 1).and_then(|key| self.announced(key));
        let is_live = hold.and_then(|id| self.shared.holds.look(&id, hold::Record::is_live));
        is_live != Some(true) || queue.count() >= self.cooling.overdue()
    }

    /// The new hold in the answer to a key.
    fn announced(&self, key: Key) -> Option<HoldId> {
        self.shared.keys.look(&key, Answer::hold)?
    }

    /// Takes the oldest answers off their queue. They stay in the table.
    fn take_answers(&mut self, lane: Lane, rows: &mut Vec<Row>) {
        let answers = self.cooling.block_answers();
        let queue = lane.pick(&mut self.keys, &mut self.cooling.bulk_keys);
        let keys: Vec<Key> = std::iter::from_fn(|| queue.pop()).take(answers).collect();
        rows.reserve(keys.len());
        for keys in keys.chunks(COMMANDS_AHEAD) {
            self.prefetch_answers(keys);
            rows.extend(keys.iter().filter_map(|key| self.row_of(*key)));
        }
    }

    fn prefetch_answers(&self, keys: &[Key]) {
        let Shared { keys: answers, holds, cold, .. } = &*self.shared;
        keys.iter().for_each(|key| answers.prefetch(key));
        keys.iter().for_each(|key| answers.prefetch_record(key));
        for key in keys {
            answers.look(key, Answer::prefetch);
        }
        let announced: Vec<HoldId> = keys.iter().filter_map(|key| self.announced(*key)).collect();
        for id in &announced {
            holds.prefetch(id);
            cold.prefetch(Name::Hold(*id));
        }
        announced.iter().for_each(|id| holds.prefetch_record(id));
    }

    fn row_of(&self, key: Key) -> Option<Row> {
        let stored = self.shared.keys.look(&key, Answer::unpack)?;
        let Stored { fingerprint, at_ms, .. } = stored;
        if let Outcome::Held { terms, expires_ms } = &stored.outcome
            && let Some(hold) = self.shared.hold(terms.id)
            // A revived hold has other terms.
            && hold.terms == *terms
            && !hold.is_live()
            && !self.is_recalled(terms.id)
        {
            return Some(Row::Held {
                key: key.0,
                fingerprint,
                at_ms,
                expires_ms: *expires_ms,
                hold,
            });
        }
        Some(Row::Answer(key.0, stored))
    }

    /// Takes the holds that ended first off their queue. Most have left with their answers.
    fn take_ended(&mut self, rows: &mut Vec<Row>) {
        let looks = 2 * self.cooling.block_answers();
        let entries: Vec<_> = std::iter::from_fn(|| self.ended.pop()).take(looks).collect();
        // A hold may be queued twice, or be leaving with its answer.
        let mut leaving: Option<BTreeSet<HoldId>> = None;
        for entries in entries.chunks(COMMANDS_AHEAD) {
            entries.iter().for_each(|(_, id)| self.shared.holds.prefetch(id));
            for &(at, id) in entries {
                let hold = self.shared.hold(id).filter(|hold| hold.ended_ms == Some(at));
                let Some(hold) = hold else { continue };
                let of_rows = || rows.iter().filter_map(|row| row.names().hold).collect();
                if self.is_recalled(id) {
                    self.ended.push((at, id));
                } else if leaving.get_or_insert_with(of_rows).insert(id) {
                    rows.push(Row::Hold(hold));
                }
            }
        }
    }

    /// Publishes the next block of a lane, and then removes its records from their tables.
    fn add_cold_block(&mut self, lane: Lane, rows: Vec<Row>) {
        let rows = Block::new(rows);
        let cold = &self.shared.cold;
        let blocks = self.cooling.lane_mut(lane);
        let number = blocks.next();
        cold.blocks.insert(number, Block::clone(&rows));
        let digest = cold.add(number, rows.iter().flat_map(|row| row.names().each()));
        let before = blocks.summaries.iter().next_back().map(|summary| summary.newest_ms);
        let newest_ms = rows.iter().map(Row::newest_ms).chain(before).max().unwrap_or_default();
        blocks.summaries.push(Summary { newest_ms, digest });
        if generation_of(blocks.next()) > generation_of(number) {
            let number = generation_of(number);
            let rows_of =
                |block: u64| cold.blocks.get(&block).map(|rows| Block::clone(rows.value()));
            let blocks = blocks_of(number).map(|it| rows_of(it).unwrap_or_default()).collect();
            let shared = Arc::clone(&self.shared);
            self.cooling.generations.push(Generation {
                number,
                newest_ms,
                blocks,
                rules: shared.rules(),
                shared,
            });
        }
        for rows in rows.chunks(COMMANDS_AHEAD) {
            let owners = rows.iter().filter_map(|row| Idempotency::owner_of(row.names().key?));
            owners.for_each(|owner| self.owners.prefetch(owner));
            rows.iter().for_each(|row| self.remove_row(row));
        }
    }

    fn remove_row(&mut self, row: &Row) {
        let names = row.names();
        if let Some(key) = names.key {
            self.shared.keys.remove(&Key(key));
            if let Some(owner) = Idempotency::owner_of(key) {
                self.owners.remove(owner, Kept::Keys);
            }
        }
        if let Some(hold) = names.hold.and_then(|id| self.shared.holds.remove(&id)) {
            self.owners.remove(hold.terms.principal.owner(), Kept::Holds);
            self.holds_count -= 1;
        }
    }

    /// Forgets blocks after a day, or after an hour while their lane has too many.
    fn forget_cold_blocks(&mut self, lane: Lane) {
        let cold = &self.shared.cold;
        let blocks = self.cooling.lane_mut(lane);
        let before = blocks.first;
        while let Some(&Summary { newest_ms, .. }) = blocks.summaries.first() {
            let has_room = blocks.summaries.len() <= self.bounds.cold_blocks_kept;
            let kept_ms = if has_room { KEY_MS_KEPT } else { KEY_MS_SURE };
            if self.now_ms < newest_ms.saturating_add(kept_ms) {
                break;
            }
            cold.set_first(blocks.first + 1);
            cold.blocks.remove(&blocks.first);
            blocks.summaries.pop();
            blocks.first += 1;
        }
        let has_forgotten = blocks.first > before;
        let Cooling { common, bulk, .. } = &self.cooling;
        if has_forgotten && common.summaries.is_empty() && bulk.summaries.is_empty() {
            cold.clear();
        }
    }

    /// The digest of the cold records, which is 0 for a state that has never had any.
    pub(crate) fn digest_cold(&self) -> u128 {
        if self.cooling.is_unused() {
            return 0;
        }
        let lanes = Lane::ALL.map(|lane| {
            let blocks = self.cooling.lane(lane);
            (blocks.first, blocks.summaries.iter().copied().collect::<Vec<_>>())
        });
        xxh3_128(&codec::encode(&(self.cooling.keep, lanes)))
    }

    /// Whether any record has ever left the tables.
    pub(crate) fn has_cooled(&self) -> bool {
        self.cooling.has_cooled()
    }
}

impl Shared {
    /// The hold that a command names, if it is cold and not recalled.
    #[inline]
    #[must_use]
    pub fn cold_hold_of(&self, verb: &Verb) -> Option<HoldId> {
        let id = verb.hold()?;
        let is_cold = self.cold.is_used() && !self.holds.contains(&id);
        (is_cold && self.cold_block(Name::Hold(id)).is_some()).then_some(id)
    }

    /// Whether a key has an answer, in memory or cold. Reads no disk.
    #[must_use]
    pub fn has_answer(&self, key: u128) -> bool {
        self.keys.contains(&Key(key)) || self.cold_block(Name::Key(key)).is_some()
    }

    /// Whether a hold can be read, in memory or cold. Reads no disk.
    #[must_use]
    pub fn has_hold(&self, id: HoldId) -> bool {
        self.holds.contains(&id) || self.cold_block(Name::Hold(id)).is_some()
    }
}
