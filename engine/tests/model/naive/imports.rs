//! ARI lines that go with a transaction, in the model: recorded, conditional, or all or none.
//!
//! The model computes no checksum. It remembers the values that the sender read, and compares them.

use holdfast_engine::ari::{Line, LineOutcome, Target};
use holdfast_engine::command::{Allot, AllotStaged, LineCounts};
use holdfast_engine::ids::{HotelIx, RoomTypeIx};
use holdfast_engine::registry::Key;
use holdfast_engine::{Code, codec};

use super::Model;
use super::ari::nights;
use super::rules::Rate;
use crate::world::answer::Answer;

/// What the nights of some lines had when their checksum was computed.
#[derive(Debug)]
pub struct Reading {
    lines: Vec<Line>,
    checksum: u64,
    values: Vec<NightValue>,
}

/// What a checksum covers of one night.
#[derive(Debug, PartialEq, Eq)]
enum NightValue {
    Hotel {
        closed: bool,
    },
    RoomType {
        allotment: i64,
        closed: bool,
    },
    /// Of the rules outside the rate word, it covers only whether there are any.
    Plan {
        word: Rate,
        has_dated_rules: bool,
    },
}

impl Model {
    /// Notes that this checksum is being sent. If it was sent before, the first reading counts.
    pub fn note_checksum(&mut self, lines: &[Line], checksum: u64) {
        let values = self.night_values(lines);
        self.readings.push(Reading { lines: lines.to_vec(), checksum, values });
    }

    fn night_values(&self, lines: &[Line]) -> Vec<NightValue> {
        let window = self.window.0..self.window.1;
        let mut values = Vec::new();
        for line in lines {
            let kept = nights(line).into_iter().filter(|night| window.contains(night));
            values.extend(kept.map(|night| self.night_value(line, night)));
        }
        values
    }

    fn night_value(&self, line: &Line, night: u16) -> NightValue {
        match (line.target, line.rate_plan) {
            (Target::Hotel(hotel), _) => {
                NightValue::Hotel { closed: self.closed.contains(&(hotel.0, night)) }
            }
            (Target::RoomType(room_type), None) => {
                let given = self.given(room_type.0, night);
                NightValue::RoomType { allotment: given.allotment, closed: given.closed }
            }
            (Target::RoomType(_), Some(plan)) => {
                let rate = self.rate(plan.0, night);
                let word = Rate {
                    min_advance: None,
                    max_advance: None,
                    cut_off: None,
                    occupancy: Vec::new(),
                    ..rate
                };
                NightValue::Plan { has_dated_rules: word != rate, word }
            }
        }
    }

    pub(super) fn allot_if_unchanged(&mut self, verb: &Allot, checksum: u64) -> Answer {
        let mut readings = self.readings.iter();
        let reading = readings.find(|read| read.checksum == checksum && read.lines == verb.lines);
        if reading.is_none_or(|read| read.values != self.night_values(&verb.lines)) {
            return Code::VersionMismatch.into();
        }
        self.allot(verb)
    }

    pub(super) fn allot_and_record(&mut self, verb: &Allot, key: Key) -> Answer {
        if !self.registry.contains_key(&key) {
            return Code::NotFound.into();
        }
        let answer = self.allot(verb);
        if let Answer::Allotted(outcomes) = &answer {
            self.store_record(key, outcomes);
        }
        answer
    }

    /// Writes the lines, and takes them back if one is rejected.
    pub(super) fn allot_staged(&mut self, verb: &AllotStaged) -> Answer {
        let parts = match self.staged_parts(verb) {
            Ok(parts) => parts,
            Err(code) => return code.into(),
        };
        let before =
            (self.given.clone(), self.closed.clone(), self.rates.clone(), self.touched.clone());
        let mut outcomes: Vec<LineOutcome> = Vec::new();
        for part in &parts {
            match self.allot(part) {
                Answer::Allotted(of_part) => outcomes.extend(of_part),
                refusal => return refusal,
            }
        }
        if outcomes.iter().any(|outcome| matches!(outcome, LineOutcome::Rejected(_))) {
            (self.given, self.closed, self.rates, self.touched) = before;
            return Answer::Allotted(outcomes);
        }
        let count =
            |kind: LineOutcome| outcomes.iter().filter(|&&other| other == kind).count() as u64;
        let counts = LineCounts {
            applied: count(LineOutcome::Applied),
            unchanged: count(LineOutcome::Unchanged),
            superseded: count(LineOutcome::Superseded),
        };
        self.store_record(verb.counts, &Some(counts));
        Answer::Done
    }

    fn staged_parts(&self, verb: &AllotStaged) -> Result<Vec<Allot>, Code> {
        if !self.registry.contains_key(&verb.counts) {
            return Err(Code::NotFound);
        }
        let mut parts = Vec::new();
        for key in &verb.parts {
            let bytes = &self.registry.get(key).ok_or(Code::NotFound)?.value.bytes;
            let mut lines: Vec<Line> = codec::decode(bytes).map_err(|_| Code::Malformed)?;
            for line in &mut lines {
                line.target = self.target_within(verb.hotel, line.target);
            }
            parts.push(Allot {
                principal: verb.principal,
                partner: verb.partner,
                source: String::new(),
                lines,
            });
        }
        if verb.hotel.at() < self.hotels.len() { Ok(parts) } else { Err(Code::NotFound) }
    }

    /// Whatever belongs to another hotel is unknown to staged lines.
    fn target_within(&self, hotel: HotelIx, target: Target) -> Target {
        let hotel_of = |ix: RoomTypeIx| self.room_types.get(ix.at()).map(|kind| kind.hotel);
        match target {
            Target::Hotel(ix) if ix != hotel => Target::Hotel(HotelIx(u32::MAX)),
            Target::RoomType(ix) if hotel_of(ix) != Some(hotel.0) => {
                Target::RoomType(RoomTypeIx(u32::MAX))
            }
            own => own,
        }
    }
}
