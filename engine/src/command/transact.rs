//! Transact: writes records of the registry if those that were read have not changed.
//!
//! One change of the catalogue can go with it, so that, for example, a hotel is approved only while
//! its partner is. **Invariant**: everything happens, or nothing.

mod along;
mod staged;
mod withhold;

use std::sync::Arc;

pub use along::Along;
pub use staged::{AllotStaged, LineCounts};
pub use withhold::Withhold;

use crate::codec::{Decode, Encode};
use crate::command::Principal;
use crate::event::Event;
use crate::limits::{
    REGISTRY_TOTAL_MAX, REGISTRY_VALUE_BYTES_MAX, TEXT_BYTES_MAX, TRANSACTION_ITEMS_MAX,
};
use crate::outcome::Outcome;
use crate::refusal::Code;
use crate::registry::{Key, Note, Value, Version};
use crate::state::Writer;

/// A transaction on the registry. The server has checked permissions.
#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub struct Transact {
    /// `None` for the deployment itself, and for callers who are not signed in.
    pub principal: Option<Principal>,
    /// The versions that were read; `None` where there was no record.
    pub expected: Vec<(Key, Option<Version>)>,
    /// In order; `None` removes a record.
    pub writes: Vec<(Key, Option<Value>)>,
    pub along: Option<Along>,
    pub notes: Vec<Note>,
    /// Returned as the outcome, so that it is stored under an idempotency key. If it is empty, the
    /// outcome is that of `along`.
    pub answer: Vec<u8>,
}

impl Transact {
    /// In order: malformed, [`Outcome::Outdated`], a capacity that would fall, a full table, the
    /// refusals of `along`.
    pub(crate) fn apply(&self, writer: &mut Writer) -> Outcome {
        if !self.fits() {
            return Code::Malformed.into();
        }
        if !writer.shared.registry().has_versions(&self.expected) {
            return Outcome::Outdated;
        }
        if !writer.keeps_capacities(&self.writes) {
            return Code::Malformed.into();
        }
        if !self.has_room(writer) {
            return Code::CapacityReached.into();
        }
        let outcome = self.along.as_ref().map_or(Outcome::Done, |along| along.run(writer));
        match outcome.refusal().map(|refusal| refusal.code) {
            Some(Code::VersionMismatch) => return Outcome::Outdated,
            Some(_) => return outcome,
            None => {}
        }
        if let (Some(Along::AllotStaged(_)), Outcome::Allotted(_)) = (&self.along, &outcome) {
            // A line was rejected, so none was written.
            return outcome;
        }
        // From here the command must succeed.
        writer.write_registry(&self.writes);
        self.writes.iter().for_each(|(key, _)| writer.adopt_capacity(*key));
        writer.events.extend(self.notes.iter().map(|note| Event::Noted(Arc::new(note.clone()))));
        if self.answer.is_empty() { outcome } else { Outcome::Answered(self.answer.clone().into()) }
    }

    fn fits(&self) -> bool {
        let mut values = self.writes.iter().filter_map(|(_, value)| value.as_ref());
        let note_fits = |note: &Note| {
            let texts = [&note.subject, &note.action].into_iter();
            texts.chain(&note.before).chain(&note.after).all(|text| text.len() <= TEXT_BYTES_MAX)
        };
        self.expected.len() + self.writes.len() + self.notes.len() <= TRANSACTION_ITEMS_MAX
            && values.all(|value| value.bytes.len() <= REGISTRY_VALUE_BYTES_MAX)
            && self.answer.len() <= REGISTRY_VALUE_BYTES_MAX
            && self.notes.iter().all(note_fits)
    }

    fn has_room(&self, writer: &Writer) -> bool {
        let registry = writer.shared.registry();
        let is_new = |(key, value): &&(Key, Option<Value>)| {
            value.is_some() && registry.version(*key).is_none()
        };
        let mut tables: Vec<u8> = self.writes.iter().filter(is_new).map(|it| it.0.table).collect();
        tables.sort_unstable();
        tables.chunk_by(PartialEq::eq).all(|new| {
            let known = new.first().map_or(0, |table| registry.count(*table));
            known + new.len() <= writer.bounds.registry_records
                && registry.records.len() + tables.len() <= REGISTRY_TOTAL_MAX
        })
    }
}
