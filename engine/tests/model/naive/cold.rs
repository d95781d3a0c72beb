//! Cold records in the model.
//!
//! When a record leaves memory depends on when the engine settles expired holds, so the model reads
//! that from the engine after each entry. It checks that the move was allowed, that the record is
//! intact and that it is kept for a day, and it predicts every answer that follows.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_engine::cold::{Name, Row};
use holdfast_engine::command::{Along, Cold, Pay, Recall};
use holdfast_engine::hold::Status;
use holdfast_engine::ids::HoldId;
use holdfast_engine::{Code, Reader, Verb};

use super::{Hold, Model};
use crate::world::DAY;
use crate::world::answer::Answer;
use crate::world::coverage::along_of;

#[derive(Debug, Default)]
pub struct ColdRecords {
    /// No world is large enough for records to leave memory unless a command lowers the number.
    was_keep_set: bool,
    /// Keys, with the time of their answers.
    pub keys: BTreeMap<u128, u64>,
    /// Holds as they left memory, with their blocks.
    pub holds: BTreeMap<HoldId, (u64, Hold)>,
    /// If one of these is in memory again, it may stay there for longer than a day.
    pub once_cold: BTreeSet<HoldId>,
}

/// The existing hold that a command is about.
pub fn named_hold(verb: &Verb) -> Option<HoldId> {
    match (verb, along_of(verb)) {
        (Verb::Extend(verb), _) => Some(verb.hold),
        (Verb::Release(verb), _) => Some(verb.hold),
        (Verb::BeginPayment(verb), _) => Some(verb.hold),
        (Verb::DeclinePayment(verb), _) => Some(verb.hold),
        (Verb::Confirm(verb), _) => Some(verb.hold),
        (_, Some(Along::Pay(pay))) => match &**pay {
            Pay::Await(verb) => Some(verb.hold),
            Pay::Arrive(verb) => Some(verb.hold),
            Pay::Record(_) | Pay::Agreed(_) => None,
        },
        _ => None,
    }
}

impl Model {
    pub(super) fn run_cold(&mut self, verb: &Cold) -> Answer {
        match verb {
            _ if !self.has_rules(2) => Code::Malformed.into(),
            Cold::Keep(1..=262_144) => {
                self.cold.was_keep_set = true;
                Answer::Done
            }
            Cold::Keep(_) => Code::Malformed.into(),
            Cold::Recall(recall) => self.recall(recall),
        }
    }

    fn recall(&mut self, verb: &Recall) -> Answer {
        if matches!(verb.hold.status, Status::Active | Status::Confirming(_)) {
            return Code::Malformed.into();
        }
        let id = verb.hold.terms.id;
        if let Some((block, hold)) = self.cold.holds.get(&id)
            && *block == verb.block
        {
            self.holds.entry(id).or_insert_with(|| hold.clone());
        }
        Answer::Done
    }

    /// Ends an entry: follows the records that the engine has moved out of memory or forgotten.
    pub fn follow_cooling(&mut self, reader: &Reader) -> Result<(), String> {
        if !self.cold.was_keep_set {
            return Ok(());
        }
        self.follow_keys(reader)?;
        self.follow_holds(reader)
    }

    fn follow_keys(&mut self, reader: &Reader) -> Result<(), String> {
        let now = self.now;
        let is_cold = |key: u128| reader.cold_block(Name::Key(key)).is_some();
        let moved = self.keys.extract_if(.., |&key, _| is_cold(key) || !reader.has_answer(key));
        for (key, (fingerprint, answer, at)) in moved {
            if let Some(block) = reader.cold_block(Name::Key(key)) {
                let stored = reader.cold_row(block, Name::Key(key)).and_then(Row::into_answer);
                let seen = stored.map(|stored| (stored.fingerprint, Answer::from(&stored.outcome)));
                let expected = Some((fingerprint, answer));
                if seen != expected {
                    return Err(format!("the cold key {key} has {seen:?}, expected {expected:?}"));
                }
            }
            self.cold.keys.insert(key, at);
        }
        for (key, at) in self.cold.keys.extract_if(.., |&key, _| !is_cold(key)) {
            if now < at + DAY {
                return Err(format!("the key {key} was forgotten within a day"));
            }
        }
        Ok(())
    }

    fn follow_holds(&mut self, reader: &Reader) -> Result<(), String> {
        let now = self.now;
        let block_of = |id: HoldId| reader.cold_block(Name::Hold(id));
        let gone = self.cold.holds.extract_if(.., |&id, _| block_of(id).is_none());
        let mut forgotten: Vec<Hold> = gone.map(|(_, (_, hold))| hold).collect();
        for (id, hold) in self.holds.extract_if(.., |&id, _| reader.hold(id).is_none()) {
            if hold.holds_at(now) || self.cold.holds.contains_key(&id) {
                return Err(format!("{id} left memory although it is live or recalled"));
            }
            let Some(block) = block_of(id) else {
                forgotten.push(hold);
                continue;
            };
            let copy = reader.cold_row(block, Name::Hold(id)).and_then(Row::into_hold);
            let seen = copy.map(|copy| (copy.status, copy.terms.total.0));
            if seen != Some((hold.status_at(now), hold.total)) {
                return Err(format!("the cold {id} is {seen:?}, expected {hold:?}"));
            }
            self.cold.once_cold.insert(id);
            self.cold.holds.insert(id, (block, hold));
        }
        match forgotten.iter().find(|hold| !hold.ended_a_day_before(now)) {
            Some(hold) => Err(format!("{} was forgotten within a day", hold.id)),
            None => Ok(()),
        }
    }
}
