//! Sends the same traffic to the engine and to its model, and compares them after every entry.

use std::collections::BTreeMap;

use holdfast_engine::ari::LineOutcome;
use holdfast_engine::command::Along;
use holdfast_engine::inventory::Cell;
use holdfast_engine::{Command, Reader, Verb};

use super::naive::Model;
use crate::world::World;
use crate::world::answer::Answer;
use crate::world::coverage::{Coverage, along_of, command_names};
use crate::world::traffic::server::{RulesSwitch, ServerTraffic};
use crate::world::traffic::{Dice, Step};

/// The engine, its model, and the entry that is being filled.
pub struct Both {
    world: World,
    model: Model,
    traffic: ServerTraffic,
    waiting: Vec<Command>,
    pub seen: BTreeMap<String, usize>,
    pub coverage: Coverage,
}

impl Both {
    /// With `cell_share`, one guest may hold only a share of each cell.
    pub fn new(cell_share: bool, switch: RulesSwitch) -> Result<Self, String> {
        let mut traffic = ServerTraffic::new(switch);
        traffic.base.cell_share = cell_share;
        traffic.base.removes_prices = true;
        let waiting = traffic.founding();
        let world = World::unborn_within(Model::bounds());
        let model = Model::default();
        let mut both = Self {
            world,
            model,
            traffic,
            waiting,
            seen: BTreeMap::new(),
            coverage: Coverage::default(),
        };
        both.apply(0)?;
        Ok(both)
    }

    pub fn step(&mut self, dice: &mut Dice) -> Result<(), String> {
        match self.traffic.step(dice, &self.world.reader, self.world.now) {
            Step::Send(command) => {
                if let Some(Along::AllotIfUnchanged { allot, checksum }) = along_of(&command.verb) {
                    self.model.note_checksum(&allot.lines, *checksum);
                }
                self.waiting.push(*command);
            }
            Step::Pass(ms) => {
                self.apply(0)?;
                self.world.now += ms;
            }
            Step::Rewind(ms) => self.apply(ms)?,
        }
        Ok(())
    }

    /// Applies the waiting commands as one entry, with a timestamp `back` milliseconds too early.
    fn apply(&mut self, back: u64) -> Result<(), String> {
        let commands = std::mem::take(&mut self.waiting);
        let cuts = commands.iter().any(|command| may_lower_limits(&command.verb));
        let before = promises(&self.world.reader);
        let now = self.world.now;
        self.world.now.0 -= back;
        let outcomes = self.world.apply(commands.clone());
        self.world.now = now;
        // Log time never goes back: an earlier timestamp counts as the last one.
        self.model.begin(now.0 - back);
        for (command, outcome) in commands.iter().zip(&outcomes) {
            let answer = Answer::from(outcome);
            self.coverage.record(&command.verb, outcome);
            for name in names(&answer) {
                for path in command_names(&command.verb) {
                    let variant = path.rsplit("::").next().unwrap_or(path);
                    *self.seen.entry(format!("{variant} {name}")).or_default() += 1;
                }
                *self.seen.entry(name).or_default() += 1;
            }
            self.model.judge(command, &answer)?;
        }
        self.compare().map_err(|text| format!("{text}\nafter {commands:?}\n{outcomes:?}"))?;
        for entry in &self.model.waiting {
            *self.seen.entry(format!("waits {}", first_word(&entry.status))).or_default() += 1;
        }
        let after = promises(&self.world.reader);
        for (was, is) in before.iter().zip(&after).filter(|_| !cuts) {
            if is.0 > is.1 && is.0 > was.0 {
                return Err(format!("promised and limit went from {was:?} to {is:?}"));
            }
        }
        Ok(())
    }

    /// Compares the states at the end of an entry.
    fn compare(&mut self) -> Result<(), String> {
        let readers = self.world.writer.feed_readers();
        if *readers != self.model.feed_readers {
            return Err(format!("readers {readers:?}, expected {:?}", self.model.feed_readers));
        }
        self.model.follow_cooling(&self.world.reader)?;
        self.model.compare(&self.world.reader)
    }

    /// Lets time pass until every hold has ended, including offers to the waitlist. Then no cell
    /// may have held rooms.
    pub fn drain(&mut self) -> Result<(), String> {
        self.apply(0)?;
        let mut held = 0;
        for _ in 0..=self.model.waiting.len() {
            self.world.now += 25 * crate::world::HOUR;
            self.world.sweep();
            self.model.begin(self.world.now.0);
            self.compare()?;
            held = cells(&self.world.reader).map(Cell::held).sum::<u32>();
            if held == 0 {
                return Ok(());
            }
        }
        Err(format!("{held} rooms are held for ever"))
    }
}

fn may_lower_limits(verb: &Verb) -> bool {
    matches!(verb, Verb::Allot(_) | Verb::Tick(_))
        || matches!(
            along_of(verb),
            Some(Along::Allot { .. } | Along::AllotIfUnchanged { .. } | Along::AllotStaged(_))
        )
}

fn first_word(thing: &impl std::fmt::Debug) -> String {
    let text = format!("{thing:?}");
    text.split(|letter: char| !letter.is_alphanumeric()).next().unwrap_or_default().to_owned()
}

/// The names of an answer: its variant, its refusal code, or the outcomes of its lines.
fn names(answer: &Answer) -> Vec<String> {
    match answer {
        Answer::Refused(no) => {
            let cap = no.cap.map(|cap| format!("{} {}", no.code.name(), cap.name()));
            cap.into_iter().chain([no.code.name().to_owned()]).collect()
        }
        Answer::Allotted(lines) => lines
            .iter()
            .map(|line| match line {
                LineOutcome::Rejected(refusal) => format!("{refusal:?}"),
                other => format!("{other:?}"),
            })
            .collect(),
        Answer::Waitlist { status, .. } => vec![first_word(status)],
        // Only if there were some.
        Answer::Archived { bookings: 0 } => Vec::new(),
        other => vec![first_word(other)],
    }
}

fn cells(reader: &Reader) -> impl Iterator<Item = Cell> {
    let (first, end) = reader.window().unwrap_or((crate::world::TODAY, crate::world::TODAY));
    let room_types = (0..).map(holdfast_engine::ids::RoomTypeIx);
    room_types
        .take_while(|&room_type| reader.room_type(room_type).is_some())
        .flat_map(move |room_type| reader.cells(room_type, first, end))
        .map(|found| found.1)
}

/// Promised rooms and their limit, cell by cell.
fn promises(reader: &Reader) -> Vec<(u32, u32)> {
    cells(reader).map(|cell| (cell.promised(), cell.limit())).collect()
}
