//! Random traffic with every command, in the sequences in which the server sends them.
//!
//! It mixes its own requests into those of [`Traffic`]. Commands of newer rules are also sent
//! before the switch, to be refused.

mod catalogue;
mod cold;
mod desk;
mod inventory;
mod ledger;
mod purchases;
mod registry;
mod rooms;

use std::collections::{BTreeMap, VecDeque};

use holdfast_engine::booking::{Sealed, WrappedKey};
use holdfast_engine::civil::LogTimeMs;
use holdfast_engine::command::{Along, ConfirmFeed, SetVersion, Transact};
use holdfast_engine::event::Position;
use holdfast_engine::ids::HoldId;
use holdfast_engine::{Command, Idempotency, Reader, Rules, Verb, Versioned};

use super::{Dice, Step, Traffic};
use crate::world::ADMIN;

/// When a world switches from the first rules to the newest.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum RulesSwitch {
    #[default]
    AtStart,
    /// The rules of the last release come halfway to that step.
    AtStep(usize),
    Never,
}

impl RulesSwitch {
    /// Of eight worlds with this many steps, five switch at once, two midway and one never.
    pub const fn of_world(number: usize, steps: usize) -> Self {
        match number % 8 {
            2 | 5 => Self::AtStep(steps / 2),
            7 => Self::Never,
            _ => Self::AtStart,
        }
    }

    /// The version that begins at this step, if one does.
    fn version_from(self, step: usize) -> Option<u32> {
        let newest = Rules::newest().version();
        match self {
            Self::AtStart if step == 0 => Some(newest),
            Self::AtStep(first) if step == first => Some(newest),
            Self::AtStep(first) if step == first / 2 => Some(newest - 1),
            _ => None,
        }
    }
}

#[derive(Debug, Default)]
pub struct ServerTraffic {
    pub base: Traffic,
    switch: RulesSwitch,
    has_switched: bool,
    steps: usize,
    /// The index that was applied at the previous step.
    previous_index: u64,
    /// The remaining commands of the current request. They go into the same entry.
    queue: VecDeque<Command>,
    /// Changes to be sent later, by their step.
    scheduled: BTreeMap<usize, Along>,
    /// Bank transfers that were announced, with their intents.
    transfers: Vec<(HoldId, u128)>,
}

impl ServerTraffic {
    pub fn new(switch: RulesSwitch) -> Self {
        Self { switch, ..Self::default() }
    }

    /// The commands with which the world begins, under the first rules.
    pub fn founding(&mut self) -> Vec<Command> {
        self.base.founding()
    }

    /// One step. `now` is the time of the entry that is being filled.
    pub fn step(&mut self, dice: &mut Dice, reader: &Reader, now: LogTimeMs) -> Step {
        if let Some(version) = self.switch.version_from(self.steps) {
            self.has_switched = true;
            let switch = SetVersion { of: Versioned::Rules, version };
            self.queue.push_back(Command::plain(Verb::SetVersion(switch)));
        }
        if let Some(along) = self.scheduled.remove(&self.steps) {
            self.queue.push_back(Command::plain(transaction(along)));
        }
        if self.queue.is_empty() {
            self.enqueue_room_request(dice, reader, now);
        }
        if self.queue.is_empty() && dice.one_in(4) {
            for verb in self.request(dice, reader, now) {
                self.enqueue(dice, verb);
            }
        }
        self.steps += 1;
        self.previous_index = reader.applied_index();
        match self.queue.pop_front() {
            Some(command) => Step::Send(Box::new(command)),
            None => self.base_step(dice, reader, now),
        }
    }

    fn base_step(&mut self, dice: &mut Dice, reader: &Reader, now: LogTimeMs) -> Step {
        self.base.has_agent = self.has_switched && dice.one_in(2);
        let mut step = self.base.step(dice, reader, now);
        if let Step::Send(command) = &mut step {
            command.verb = self.with_cause(dice, with_key(command.verb.clone()));
        }
        step
    }

    /// The commands of one request; none if the world has nothing that it could be about.
    fn request(&mut self, dice: &mut Dice, reader: &Reader, now: LogTimeMs) -> Vec<Verb> {
        let verbs = match dice.below(52) {
            0..3 => self.purchase(dice, reader, now),
            3..5 => self.announce_transfer(dice, reader, now),
            5..7 => self.receive_transfer(dice, reader),
            7..17 => self.ledger_entry(dice, reader),
            17..27 => self.desk_action(dice, reader),
            27..32 => Some(vec![registry::request(dice, reader, now)]),
            32..36 => Some(vec![self.catalogue_edit(dice, reader)]),
            36..40 => self.moderation(dice, reader),
            40..43 => inventory::import(dice, reader, now),
            43..47 => self.cold_request(dice, reader),
            47..51 => self.enlargement(dice, reader),
            _ => Some(vec![log_upkeep(dice, reader)]),
        };
        verbs.unwrap_or_default()
    }

    /// Unlike those of the base traffic, these keys name their owner.
    fn enqueue(&mut self, dice: &mut Dice, verb: Verb) {
        let number = self.base.mint();
        let owner = verb.principal().filter(|_| dice.one_in(4));
        let idempotency = owner.map(|owner| Idempotency::of(owner, number << 64, number));
        let command = Command { idempotency, ..Command::plain(verb) };
        self.base.sent.push(command.clone());
        self.queue.push_back(command);
    }
}

/// An admin's transaction that consists of this change.
fn transaction(along: Along) -> Verb {
    let transact = Transact { principal: Some(ADMIN), along: Some(along), ..Transact::default() };
    Verb::Transact(Box::new(transact))
}

/// A reader of the feed reports its position, or a leader proposes a version that is not newer.
fn log_upkeep(dice: &mut Dice, reader: &Reader) -> Verb {
    if dice.one_in(3) {
        let of = dice.of(&Versioned::ALL);
        return Verb::SetVersion(SetVersion { of, version: of.base() });
    }
    let applied = reader.applied_index();
    let index = dice.of(&[Some(applied), Some(applied), Some(1), Some(applied + 2), None]);
    Verb::ConfirmFeed(ConfirmFeed {
        reader: dice.of(&["mirror", "mirror", "webhooks", ""]).to_owned(),
        upto: index.map(Position::after_entry),
    })
}

/// The server never seals a guest's data with a key that the log does not get.
fn with_key(mut verb: Verb) -> Verb {
    let key_of = |sealed: &Sealed| WrappedKey { key: sealed.key, bytes: vec![7; 40] };
    match &mut verb {
        Verb::Confirm(confirm) => confirm.guest_key = Some(key_of(&confirm.guest)),
        Verb::Modify(modify) => modify.guest_key = modify.guest.as_ref().map(key_of),
        _ => {}
    }
    verb
}
