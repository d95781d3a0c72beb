//! Transactions in the model: the registry is one map, which is written only if the change that
//! goes with the transaction succeeds.

use holdfast_engine::command::{Along, Pay, Transact};
use holdfast_engine::registry::{
    AGENT_QUOTA, ARCHIVE_COUNTS, CAPACITIES, Key, Record, Value, Version, WITHHELD,
};
use holdfast_engine::{Code, Reader, codec};

use super::Model;
use crate::world::answer::Answer;

/// The version of the rules from which a change exists.
const fn first_rules_of(along: &Along) -> u32 {
    match along {
        Along::AddPartner(_)
        | Along::ChangeHotel(_)
        | Along::SetHotelStatus { .. }
        | Along::Suspend { .. }
        | Along::Resume { .. }
        | Along::Transfer { .. }
        | Along::Allot { .. }
        | Along::Pay(_)
        | Along::DestroyKeys { .. } => 1,
        Along::AllotIfUnchanged { .. }
        | Along::AddRoomType(_)
        | Along::ChangeRoomType(_)
        | Along::AddRatePlan(_)
        | Along::ChangeRatePlan(_)
        | Along::AllotStaged(_)
        | Along::AddHotel(_)
        | Along::Withhold(_)
        | Along::Archive(_) => 2,
    }
}

impl Model {
    pub(super) fn transact(&mut self, verb: &Transact) -> Answer {
        let version_of = |key: &Key| self.registry.get(key).map(|record| record.version);
        if verb.expected.iter().any(|(key, version)| version_of(key) != *version) {
            return Answer::Outdated;
        }
        if !self.respects_capacities(&verb.writes) {
            return Code::Malformed.into();
        }
        let answer = verb.along.as_ref().map_or(Answer::Done, |along| self.run_along(along));
        match (&answer, &verb.along) {
            (Answer::Refused(no), _) if no.code == Code::VersionMismatch => {
                return Answer::Outdated;
            }
            (Answer::Refused(_), _) | (Answer::Allotted(_), Some(Along::AllotStaged(_))) => {
                return answer;
            }
            _ => {}
        }
        for (key, value) in &verb.writes {
            self.write_record(*key, value.clone());
        }
        if verb.answer.is_empty() { answer } else { Answer::Answered(verb.answer.clone()) }
    }

    fn run_along(&mut self, along: &Along) -> Answer {
        if !self.has_rules(first_rules_of(along)) {
            return Code::Malformed.into();
        }
        match along {
            Along::AddPartner(verb) => {
                self.partners.insert(verb.id);
                Answer::Done
            }
            Along::AddHotel(verb) => self.add_hotel(verb),
            Along::ChangeHotel(verb) => self.change_hotel(verb),
            Along::AddRoomType(verb) => self.add_room_type(verb),
            Along::ChangeRoomType(verb) => self.change_room_type(verb),
            Along::AddRatePlan(verb) => self.add_rate_plan(verb),
            Along::ChangeRatePlan(verb) => self.change_rate_plan(verb),
            Along::SetHotelStatus { set, version } => self.review_hotel(set, *version),
            Along::Suspend { partner, hotels } => self.suspend_partner(*partner, hotels),
            Along::Resume { partner, hotels } => self.resume_partner(*partner, hotels),
            Along::Transfer { hotel, version, to } => self.transfer_hotel(*hotel, *version, *to),
            Along::Withhold(verb) => self.withhold(verb),
            Along::Allot { allot, outcomes } => self.allot_and_record(allot, *outcomes),
            Along::AllotIfUnchanged { allot, checksum } => {
                self.allot_if_unchanged(allot, *checksum)
            }
            Along::AllotStaged(verb) => self.allot_staged(verb),
            Along::Pay(pay) => match &**pay {
                Pay::Record(verb) => self.record_step(verb),
                Pay::Await(verb) => self.await_transfer(verb),
                Pay::Arrive(verb) => self.receive_transfer(verb),
                Pay::Agreed(booking) => self.record_agreed_price(*booking),
            },
            Along::DestroyKeys { guest, keys } => {
                self.destroy_guest_keys(*guest, keys);
                Answer::Done
            }
            Along::Archive(keys) => self.archive_records(keys),
        }
    }

    fn archive_records(&mut self, keys: &[Key]) -> Answer {
        let reserved = [AGENT_QUOTA.table, WITHHELD, CAPACITIES, ARCHIVE_COUNTS];
        if keys.len() > 256 || keys.iter().any(|key| reserved.contains(&key.table)) {
            return Code::Malformed.into();
        }
        for key in keys {
            if self.registry.remove(key).is_some() {
                let counter = Key { table: ARCHIVE_COUNTS, id: key.id % 1_021 };
                let record = self.registry.get(&counter);
                let count: u64 =
                    record.map_or(0, |record| codec::decode(&record.value.bytes).unwrap());
                self.store_record(counter, &(count + 1));
            }
        }
        Answer::Done
    }

    pub(super) fn write_record(&mut self, key: Key, value: Option<Value>) {
        let version = Version { index: self.index, command: self.command_number };
        match value {
            Some(value) => self.registry.insert(key, Record { version, value }),
            None => self.registry.remove(&key),
        };
    }

    /// Writes a record that never expires.
    pub(super) fn store_record(&mut self, key: Key, content: &impl codec::Encode) {
        self.write_record(key, Some(Value { bytes: codec::encode(content), expires_ms: None }));
    }

    /// The number in a record that the rules read.
    pub(super) fn setting(&self, key: Key) -> Option<u32> {
        codec::decode(&self.registry.get(&key)?.value.bytes).ok()
    }

    pub(super) fn compare_registry(&self, reader: &Reader) -> Result<(), String> {
        for (&key, expected) in &self.registry {
            let seen = reader.registry().get(key);
            if seen.as_deref() != Some(expected) {
                return Err(format!("{key:?} is {seen:?}, expected {expected:?}"));
            }
        }
        let records: usize = (0..=u8::MAX).map(|table| reader.registry().count(table)).sum();
        if records != self.registry.len() {
            return Err(format!("{records} records, expected {:?}", self.registry.keys()));
        }
        Ok(())
    }
}
