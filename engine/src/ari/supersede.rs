//! Finds the lines of a command that later lines overwrite: if a batch writes a cell twice, the
//! last line wins.
//!
//! A line is superseded if later accepted lines write every field of every night that it wrote.
//! `allotment_delta` adds to the allotment and therefore does not supersede an earlier one.

use std::collections::HashMap;

use super::{Change, Line, LineOutcome, Rules, Target};
use crate::civil::Night;
use crate::hash::BuildFolded;
use crate::ids::{HotelIx, RatePlanIx, RoomTypeIx};

/// Fields of a cell or a rate word, one bit each.
type Fields = u16;

const ALLOTMENT: Fields = 1;

/// What later lines have written, per night.
#[derive(Default)]
struct Written {
    cells: HashMap<RoomTypeIx, Vec<Fields>, BuildFolded>,
    words: HashMap<RatePlanIx, Vec<Fields>, BuildFolded>,
    hotels: HashMap<HotelIx, Vec<Fields>, BuildFolded>,
}

/// Marks superseded lines. `first` is the first night that any line may write. If a superseded line
/// changed something, later lines that only repeated it count as applied.
pub(crate) fn mark(lines: &[Line], outcomes: &mut [LineOutcome], first: Night) {
    if are_apart(lines) {
        return;
    }
    let is_taken =
        |outcome: LineOutcome| matches!(outcome, LineOutcome::Applied | LineOutcome::Unchanged);
    let mut written = Written::default();
    let mut voided = Vec::new();
    for (at, (line, outcome)) in lines.iter().zip(outcomes.iter_mut()).enumerate().rev() {
        if !is_taken(*outcome) {
            continue;
        }
        if written.covers(line, first) {
            if *outcome == LineOutcome::Applied {
                voided.push((at, line));
            }
            *outcome = LineOutcome::Superseded;
        } else {
            written.add(line, first);
        }
    }
    if voided.is_empty() {
        return;
    }
    for (at, (line, outcome)) in lines.iter().zip(outcomes).enumerate() {
        let repeats = |earlier: &(usize, &Line)| earlier.0 < at && earlier.1.shares_with(line);
        if *outcome == LineOutcome::Unchanged && voided.iter().any(repeats) {
            *outcome = LineOutcome::Applied;
        }
    }
}

/// Whether the lines come by room type and then by date, without overlap, as most uploads do.
fn are_apart(lines: &[Line]) -> bool {
    let is_before =
        |a: &Line, b: &Line| (a.room_type(), a.to.max(a.from)) < (b.room_type(), b.from);
    lines.is_sorted_by(is_before)
}

impl Written {
    fn covers(&self, line: &Line, first: Night) -> bool {
        let (of_cell, of_word) = line.fields();
        let (cells, words) = match line.target {
            Target::Hotel(hotel) => (self.hotels.get(&hotel), None),
            Target::RoomType(room_type) => (
                self.cells.get(&room_type),
                line.rate_plan.and_then(|rate_plan| self.words.get(&rate_plan)),
            ),
        };
        if line.days.is_all() {
            let has = |nights: Option<&Vec<Fields>>, fields: Fields| {
                let written = nights.and_then(|nights| nights.get(line.places(first)));
                let is_whole = |written: &[Fields]| written.iter().all(|it| it & fields == fields);
                fields == 0 || written.is_some_and(is_whole)
            };
            return line.span() > 0 && has(cells, of_cell) && has(words, of_word);
        }
        let has = |nights: Option<&Vec<Fields>>, night: Night, fields: Fields| {
            let at = usize::from(night.0.saturating_sub(first.0));
            let written = nights.and_then(|nights| nights.get(at)).copied().unwrap_or(0);
            written & fields == fields
        };
        let mut nights = line.nights().peekable();
        nights.peek().is_some()
            && nights.all(|night| has(cells, night, of_cell) && has(words, night, of_word))
    }

    fn add(&mut self, line: &Line, first: Night) {
        let (mut of_cell, of_word) = line.fields();
        if line.change.allotment_delta.is_some() {
            of_cell &= !ALLOTMENT;
        }
        let places = line.places(first);
        let put = |nights: &mut Vec<Fields>, fields: Fields| {
            if nights.len() < places.end {
                nights.resize(places.end, 0);
            }
            if line.days.is_all() {
                let known = nights.get_mut(places.clone()).unwrap_or_default();
                known.iter_mut().for_each(|known| *known |= fields);
                return;
            }
            for night in line.nights() {
                if let Some(known) = nights.get_mut(usize::from(night.0.saturating_sub(first.0))) {
                    *known |= fields;
                }
            }
        };
        match line.target {
            Target::Hotel(hotel) => {
                put(self.hotels.entry(hotel).or_default(), of_cell);
                return;
            }
            Target::RoomType(room_type) if of_cell != 0 => {
                put(self.cells.entry(room_type).or_default(), of_cell);
            }
            Target::RoomType(_) => {}
        }
        if let Some(rate_plan) = line.rate_plan.filter(|_| of_word != 0) {
            put(self.words.entry(rate_plan).or_default(), of_word);
        }
    }
}

impl Line {
    /// From its first night to its last, as positions after `first`.
    fn places(&self, first: Night) -> std::ops::Range<usize> {
        let place = |night: Night| usize::from(night.0.saturating_sub(first.0));
        place(self.from)..place(self.to) + 1
    }

    /// The fields it writes: of cells (its room type's or its hotel's), and of its plan's rate
    /// words.
    fn fields(&self) -> (Fields, Fields) {
        self.change.fields(self.room_type().is_some() && self.rate_plan.is_some())
    }

    /// Whether both write the same field of the same night.
    fn shares_with(&self, other: &Self) -> bool {
        let (mine, theirs) = (self.fields(), other.fields());
        let same = self.target == other.target;
        let cells = same && mine.0 & theirs.0 != 0;
        let words = same && self.rate_plan == other.rate_plan && mine.1 & theirs.1 != 0;
        (cells || words)
            && self
                .nights()
                .any(|night| (other.from..=other.to).contains(&night) && other.days.contains(night))
    }
}

impl Change {
    /// The fields it writes: of the room type's cells, and of the plan's rate words.
    fn fields(&self, has_plan: bool) -> (Fields, Fields) {
        let allotted =
            self.allotment.is_some() || self.allotment_delta.is_some() || self.available.is_some();
        let of_cell = [
            (ALLOTMENT, allotted),
            (1 << 1, self.overbook.is_some()),
            (1 << 2, self.closed.is_some() && !has_plan),
            (1 << 3, self.out_of_order.is_some()),
        ];
        let clears = |rule: Rules| self.clear.contains(rule);
        let of_word = [
            (1 << 0, self.touches_price()),
            (1 << 1, self.min_stay_arrival.is_some() || clears(Rules::MIN_STAY_ARRIVAL)),
            (1 << 2, self.max_stay_arrival.is_some() || clears(Rules::MAX_STAY_ARRIVAL)),
            (1 << 3, self.min_stay_through.is_some() || clears(Rules::MIN_STAY_THROUGH)),
            (1 << 4, self.max_stay_through.is_some() || clears(Rules::MAX_STAY_THROUGH)),
            (1 << 5, self.closed_to_arrival.is_some()),
            (1 << 6, self.closed_to_departure.is_some()),
            (1 << 7, self.closed.is_some() && has_plan),
            (1 << 8, self.min_advance.is_some() || clears(Rules::MIN_ADVANCE)),
            (1 << 9, self.max_advance.is_some() || clears(Rules::MAX_ADVANCE)),
            (1 << 10, self.cut_off.is_some() || clears(Rules::CUT_OFF)),
            (1 << 11, self.occupancy.is_some()),
        ];
        let sum = |fields: &[(Fields, bool)]| {
            fields.iter().filter(|field| field.1).fold(0, |sum, field| sum | field.0)
        };
        (sum(&of_cell), sum(&of_word))
    }
}
