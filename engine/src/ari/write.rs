//! Writes a line in two passes: the first checks all nights, the second stores them. Cells and rate
//! words need no allocation per night.
//!
//! Fixed values are the same bit pattern for every word of the line (`Patch`). What depends on the
//! night (an allotment delta, a conflict with promises) is computed night by night. **Invariant**:
//! a refused line has stored nothing.

use std::sync::atomic::Ordering;

use super::{Change, Line, LineRefusal, OnConflict, Rules, Target};
use crate::catalogue::RatePlan;
use crate::catalogue::stay_rules::is_below;
use crate::civil::Night;
use crate::event::{Event, Run, Runs};
use crate::ids::{RatePlanIx, RoomTypeIx};
use crate::inventory::{Cell, Row};
use crate::limits::{OVERBOOK_MAX, ROOMS_PER_CELL_MAX};
use crate::rates::{Dated, DatedRules, RateWord, derived};
use crate::state::{Reader, Shared};
use crate::sync::AtomicU64;

/// What a line will change, after all its nights were checked.
#[derive(Debug, Default)]
pub(crate) struct Changes {
    cells: bool,
    words: bool,
    overlay: Vec<(Night, DatedRules)>,
    overlay_runs: Vec<Run>,
    /// Nights that get their first entry in the overlay.
    pub(crate) overlay_more: usize,
}

/// The same change for every word of a line: `word & keep | set`.
#[derive(Debug, Clone, Copy)]
struct Patch {
    keep: u64,
    set: u64,
}

impl Patch {
    /// From a function that sets, clears or keeps each bit independently of the others.
    fn of(write: impl Fn(u64) -> u64) -> Self {
        let (zeros, ones) = (write(0), write(u64::MAX));
        Self { keep: zeros ^ ones, set: zeros }
    }

    #[inline]
    const fn apply(self, word: u64) -> u64 {
        word & self.keep | self.set
    }

    /// Whether it changes a word of the line. Usually the first one tells.
    fn changes(self, row: Row<'_, AtomicU64>, line: &Line) -> bool {
        let is_changed = |slot: &AtomicU64| {
            // Relaxed: only the writer stores.
            let before = slot.load(Ordering::Relaxed);
            self.apply(before) != before
        };
        let mut slots = row.nights(line.from, line.span()).zip(line.from.until(line.to.plus(1)));
        slots.any(|(slot, night)| is_changed(slot) && line.days.contains(night))
    }
}

/// Visits the slots of a line's nights in order.
#[inline]
fn walk<'a>(
    row: Row<'a, AtomicU64>,
    line: &Line,
    mut visit: impl FnMut(Night, &'a AtomicU64) -> Result<(), LineRefusal>,
) -> Result<(), LineRefusal> {
    let every = line.days.is_all();
    let mut night = line.from;
    for part in row.parts(line.from, line.span()) {
        for slot in part {
            if every || line.days.contains(night) {
                visit(night, slot)?;
            }
            night = night.plus(1);
        }
    }
    Ok(())
}

/// The calendar of the line's room type.
fn cells_of<'a>(shared: &'a Shared, line: &Line) -> Option<Row<'a, AtomicU64>> {
    line.room_type().and_then(|room_type| shared.cells.row(room_type.0))
}

/// Prefetches everything that a line may touch. It lies in many cache lines, which load faster in
/// parallel.
fn prefetch_for(shared: &Shared, line: &Line) {
    if line.change.touches_cells(line.rate_plan.is_some())
        && let Some(row) = cells_of(shared, line)
    {
        row.prefetch(line.from, line.span());
    }
    if let Some(row) = line.rate_plan.and_then(|rate_plan| shared.rates.row(rate_plan.0)) {
        row.prefetch(line.from, line.span());
    }
}

/// Checks every night of a line whose ids, dates and values were checked before.
pub(crate) fn check(
    shared: &Shared,
    line: &Line,
    rate_plan: Option<&RatePlan>,
) -> Result<Changes, LineRefusal> {
    let mut changes = Changes::default();
    prefetch_for(shared, line);
    if line.change.touches_cells(line.rate_plan.is_some()) {
        let row = cells_of(shared, line).ok_or(LineRefusal::UnknownRoomType)?;
        let writing = Cells::of(line);
        match writing.patch {
            Some(patch) => changes.cells = patch.changes(row, line),
            None => walk(row, line, |_, slot| {
                // Relaxed: only the writer stores.
                let before = Cell(slot.load(Ordering::Relaxed));
                changes.cells |= writing.change(before)? != before;
                Ok(())
            })?,
        }
    }
    if let Some(rate_plan) = rate_plan {
        changes.words = check_words(shared, line, rate_plan)?;
        if line.change.needs_overlay() {
            let runs = Runs::new(&mut changes.overlay_runs);
            (changes.overlay, changes.overlay_more) = check_overlay(shared, line, rate_plan, runs)?;
        }
    }
    Ok(changes)
}

impl Reader {
    /// Nights that a line writes, summed over all calendars that it changes: a price is also
    /// written to the plans derived from its own, and closing a hotel closes each of its room
    /// types.
    #[must_use]
    pub fn nights_written(&self, line: &Line) -> u32 {
        let calendars = match (line.target, line.rate_plan) {
            (Target::Hotel(hotel), _) => {
                self.hotel(hotel).map_or(1, |hotel| hotel.room_types.len())
            }
            (_, Some(plan)) if line.change.price.is_some() => self
                .rate_plan(plan)
                .map_or(1, |plan| 1 + derived::count_beneath(&self.shared, &plan)),
            _ => 1,
        };
        u32::from(line.span()).saturating_mul(u32::try_from(calendars).unwrap_or(u32::MAX))
    }
}

impl Changes {
    /// Whether the line would change nothing.
    pub(crate) const fn is_empty(&self) -> bool {
        !self.cells && !self.words && self.overlay.is_empty()
    }

    /// Stores what was checked. Adds an event for each night whose deficit grows. Returns the
    /// values that it replaced.
    pub(crate) fn store(self, shared: &Shared, line: &Line, events: &mut Vec<Event>) -> Vec<Run> {
        let mut runs = Vec::new();
        if self.cells
            && let Target::RoomType(room_type) = line.target
            && let Some(row) = shared.cells.row(room_type.0)
        {
            shared.cells.keep(room_type.0, line.from, line.span());
            store_cells(row, (line, room_type), events, Runs::new(&mut runs));
            shared.forget_rooms(room_type, line.from, line.span());
        }
        let Some(rate_plan) = line.rate_plan else { return runs };
        if !self.words && self.overlay.is_empty() {
            return runs;
        }
        // The overlay first, because flags in the words refer to it.
        if !self.overlay.is_empty() {
            shared.overlays.put(rate_plan.0, &self.overlay);
        }
        if let Some(row) = shared.rates.row(rate_plan.0) {
            shared.rates.keep(rate_plan.0, line.from, line.span());
            self.store_words(row, line, Runs::new(&mut runs));
            shared.forget_rates(rate_plan, line.from, line.span());
        }
        // Last, so that a quote made in between has the old version and is made again.
        shared.bump_quote_version(rate_plan);
        runs.extend(self.overlay_runs);
        runs
    }

    fn store_words(&self, row: Row<'_, AtomicU64>, line: &Line, mut runs: Runs<'_, RateWord>) {
        let patch = word_patch(&line.change);
        let stored = walk(row, line, |night, slot| {
            // Relaxed load: only the writer stores. Release store: pairs with the readers' Acquire.
            let before = slot.load(Ordering::Relaxed);
            slot.store(patch.apply(before), Ordering::Release);
            runs.note(night, RateWord(before & !patch.keep), RateWord(patch.set));
            Ok(())
        });
        runs.finish();
        debug_assert!(stored.is_ok(), "storing refuses nothing");
        for (night, rules) in &self.overlay {
            let Some(slot) = row.slot(*night) else { continue };
            // As above.
            let word = RateWord(slot.load(Ordering::Relaxed)).with_overlaid(!rules.is_empty());
            slot.store(word.0, Ordering::Release);
        }
    }
}

fn store_cells(
    row: Row<'_, AtomicU64>,
    (line, room_type): (&Line, RoomTypeIx),
    events: &mut Vec<Event>,
    mut runs: Runs<'_, Cell>,
) {
    let writing = Cells::of(line);
    // Without promises, which differ from night to night.
    let settings = Cell(u64::MAX).with_blocked(0).with_held(0).with_sold(0);
    let written = writing.patch.map_or(settings.0, |patch| !patch.keep);
    let stored = walk(row, line, |night, slot| {
        // Relaxed: only the writer stores.
        let before = Cell(slot.load(Ordering::Relaxed));
        let after = writing.change(before)?;
        // Release: pairs with the readers' Acquire.
        slot.store(after.0, Ordering::Release);
        runs.note(night, Cell(before.0 & written), Cell(after.0 & written));
        // Most nights have no promises, and so no deficit.
        if after.is_promised() && after.deficit() > before.deficit() {
            let deficit = after.deficit();
            events.push(Event::InventoryOversubscribed { room_type, night, deficit });
        }
        Ok(())
    });
    runs.finish();
    debug_assert!(stored.is_ok(), "the nights were checked before");
}

/// What a line does to a cell.
struct Cells<'a> {
    change: &'a Change,
    on_conflict: OnConflict,
    closed: Option<bool>,
    /// The whole change as one patch, if no night can be refused or needs its own value.
    patch: Option<Patch>,
}

impl<'a> Cells<'a> {
    fn of(line: &'a Line) -> Self {
        let change = &line.change;
        let closed = change.closed.filter(|_| line.rate_plan.is_none());
        let rooms = change.allotment.map(u32::from);
        let overbook = change.overbook.map(u32::from);
        let widest = rooms.unwrap_or(ROOMS_PER_CELL_MAX) + overbook.unwrap_or(OVERBOOK_MAX);
        let cannot_pass = widest <= ROOMS_PER_CELL_MAX || (rooms.is_none() && overbook.is_none());
        let is_plain = change.allotment_delta.is_none()
            && change.available.is_none()
            && line.on_conflict == OnConflict::Accept
            && cannot_pass;
        let patch = is_plain.then(|| {
            Patch::of(|word| {
                let mut cell = Cell(word);
                cell = rooms.map_or(cell, |rooms| cell.with_allotment(rooms));
                cell = overbook.map_or(cell, |rooms| cell.with_overbook(rooms));
                closed.map_or(cell, |closed| cell.with_closed(closed)).0
            })
        });
        Self { change, on_conflict: line.on_conflict, closed, patch }
    }

    #[inline]
    fn change(&self, before: Cell) -> Result<Cell, LineRefusal> {
        match self.patch {
            Some(patch) => Ok(Cell(patch.apply(before.0))),
            None => self.change_for_itself(before),
        }
    }

    fn change_for_itself(&self, before: Cell) -> Result<Cell, LineRefusal> {
        let change = self.change;
        let mut overbook = change.overbook.map_or(before.overbook(), u32::from);
        let set = match change.available {
            // `allotment + overbook = rooms left to sell + promised`.
            Some(left) => (u32::from(left.rooms) + before.promised())
                .checked_sub(overbook)
                .ok_or(LineRefusal::BelowZero)?,
            None => change.allotment.map_or(before.allotment(), u32::from),
        };
        let delta = i64::from(change.allotment_delta.unwrap_or(0));
        let mut allotment =
            u32::try_from(i64::from(set) + delta).map_err(|_| LineRefusal::BelowZero)?;
        // A conflict: the new limit is below both what is promised and the old limit.
        let least = before.promised().min(before.limit());
        if allotment + overbook < least {
            match self.on_conflict {
                OnConflict::Accept => {}
                OnConflict::Reject => return Err(LineRefusal::BelowPromised),
                OnConflict::Clamp => {
                    // Keep as much of the old allotment as is needed; overbooking covers the rest.
                    allotment = allotment.max((least - overbook).min(before.allotment()));
                    overbook = overbook.max(least - allotment.min(least));
                }
            }
        }
        if overbook > OVERBOOK_MAX || allotment + overbook > ROOMS_PER_CELL_MAX {
            return Err(LineRefusal::TooLarge);
        }
        let after = before.with_allotment(allotment).with_overbook(overbook);
        Ok(self.closed.map_or(after, |closed| after.with_closed(closed)))
    }
}

fn word_patch(change: &Change) -> Patch {
    let limit = |nights: Option<u8>, rule: Rules| match nights {
        Some(0) => Some(Dated::Lifted),
        Some(nights) => Some(Dated::Set(nights)),
        None if change.clear.contains(rule) => Some(Dated::Unset),
        None => None,
    };
    let min_arrival = limit(change.min_stay_arrival, Rules::MIN_STAY_ARRIVAL);
    let max_arrival = limit(change.max_stay_arrival, Rules::MAX_STAY_ARRIVAL);
    let min_through = limit(change.min_stay_through, Rules::MIN_STAY_THROUGH);
    let max_through = limit(change.max_stay_through, Rules::MAX_STAY_THROUGH);
    Patch::of(|word| {
        let mut word = RateWord(word);
        word = change.price.map_or(word, |price| word.with_price(price));
        word = min_arrival.map_or(word, |limit| word.with_min_stay_arrival(limit));
        word = max_arrival.map_or(word, |limit| word.with_max_stay_arrival(limit));
        word = min_through.map_or(word, |limit| word.with_min_stay_through(limit));
        word = max_through.map_or(word, |limit| word.with_max_stay_through(limit));
        word = change.closed_to_arrival.map_or(word, |on| word.with_closed_to_arrival(on));
        word = change.closed_to_departure.map_or(word, |on| word.with_closed_to_departure(on));
        change.closed.map_or(word, |on| word.with_closed(on)).0
    })
}

/// Whether any word changes. If the line writes stay limits, refuses a maximum below the minimum of
/// the same kind, including the plan's defaults.
fn check_words(shared: &Shared, line: &Line, plan: &RatePlan) -> Result<bool, LineRefusal> {
    let RatePlanIx(row) = plan.ix;
    let row = shared.rates.row(row).ok_or(LineRefusal::UnknownRatePlan)?;
    let patch = word_patch(&line.change);
    if !line.change.writes_limits() {
        return Ok(patch.changes(row, line));
    }
    let defaults = plan.draft.rules.limits();
    let mut changes = false;
    walk(row, line, |_, slot| {
        // Relaxed: only the writer stores.
        let before = slot.load(Ordering::Relaxed);
        let after = patch.apply(before);
        changes |= after != before;
        let word = RateWord(after).over(defaults);
        let below = |max: Dated<u8>, min: Dated<u8>| is_below(max.over(None), min.over(None));
        if below(word.max_stay_arrival(), word.min_stay_arrival())
            || below(word.max_stay_through(), word.min_stay_through())
        {
            return Err(LineRefusal::MaxBelowMin);
        }
        Ok(())
    })?;
    Ok(changes)
}

/// The overlay entries that change, and how many of them are new.
fn check_overlay(
    shared: &Shared,
    line: &Line,
    plan: &RatePlan,
    mut runs: Runs<'_, DatedRules>,
) -> Result<(Vec<(Night, DatedRules)>, usize), LineRefusal> {
    let change = &line.change;
    let known = shared.overlays.of(plan.ix.0);
    let defaults = &plan.draft.rules;
    let mut entries = Vec::new();
    let mut more = 0;
    for night in line.nights() {
        let before = known.as_ref().and_then(|known| known.at(night)).copied().unwrap_or_default();
        let dated = |new: Option<Option<u16>>, rule, old| match new {
            Some(days) => Dated::of(days),
            None if change.clear.contains(rule) => Dated::Unset,
            None => old,
        };
        let after = DatedRules {
            min_advance: dated(change.min_advance, Rules::MIN_ADVANCE, before.min_advance),
            max_advance: dated(change.max_advance, Rules::MAX_ADVANCE, before.max_advance),
            cut_off: match change.cut_off {
                Some(cut_off) => Dated::of(cut_off),
                None if change.clear.contains(Rules::CUT_OFF) => Dated::Unset,
                None => before.cut_off,
            },
            occupancy: change.occupancy.unwrap_or(before.occupancy),
        };
        let (min, max) = (
            after.min_advance.over(defaults.min_advance),
            after.max_advance.over(defaults.max_advance),
        );
        if change.writes_advance() && is_below(max, min) {
            return Err(LineRefusal::MaxBelowMin);
        }
        runs.note(night, before, after);
        if after != before {
            more += usize::from(before.is_empty());
            entries.push((night, after));
        }
    }
    if !shared.overlays.has_room_for(more) {
        return Err(LineRefusal::CapacityReached);
    }
    runs.finish();
    Ok((entries, more))
}

impl Change {
    const fn writes_limits(&self) -> bool {
        const LIMITS: u8 = Rules::MIN_STAY_ARRIVAL.0
            | Rules::MAX_STAY_ARRIVAL.0
            | Rules::MIN_STAY_THROUGH.0
            | Rules::MAX_STAY_THROUGH.0;
        self.min_stay_arrival.is_some()
            || self.max_stay_arrival.is_some()
            || self.min_stay_through.is_some()
            || self.max_stay_through.is_some()
            || self.clear.0 & LIMITS != 0
    }

    const fn writes_advance(&self) -> bool {
        self.min_advance.is_some()
            || self.max_advance.is_some()
            || self.clear.contains(Rules::MIN_ADVANCE)
            || self.clear.contains(Rules::MAX_ADVANCE)
    }
}
