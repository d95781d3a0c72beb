//! The log's own commands in the model: its versions and its feed's readers only move forward.

use holdfast_engine::command::{ConfirmFeed, SetVersion};
use holdfast_engine::{Code, Versioned};

use super::Model;
use crate::world::answer::Answer;

impl Model {
    /// Whether this version of the rules, or a later one, is in force.
    pub(super) fn has_rules(&self, version: u32) -> bool {
        self.versions.get(&Versioned::Rules).copied().unwrap_or(1) >= version
    }

    pub(super) fn set_version(&mut self, verb: SetVersion) -> Answer {
        let current = self.versions.entry(verb.of).or_insert_with(|| verb.of.base());
        if verb.version < *current {
            return Code::StateConflict.into();
        }
        *current = verb.version;
        Answer::Done
    }

    pub(super) fn confirm_feed(&mut self, verb: &ConfirmFeed) -> Answer {
        let is_ahead = verb.upto.is_some_and(|upto| upto.index > self.index);
        if is_ahead || !(1..=64).contains(&verb.reader.len()) {
            return Code::Malformed.into();
        }
        let known = self.feed_readers.remove(&verb.reader).unwrap_or_default();
        if let Some(upto) = verb.upto {
            self.feed_readers.insert(verb.reader.clone(), upto.max(known));
        }
        Answer::Done
    }
}
