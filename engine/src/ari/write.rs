//! Writes a line in two passes: the first checks all nights, the second stores them. Cells and rate
//! words need no allocation per night.
//!
//! Fixed values are the same bit pattern for every word of the line (`Patch`). What depends on the
//! night (an allotment delta, a conflict with promises) is computed night by night. **Invariant**:
//! a refused line has stored nothing.

mod cells;

use self::cells::Cells;
use super::{Change, Line, LineRefusal, Rules, Target};
use crate::catalogue::RatePlan;
use crate::catalogue::stay_rules::is_below;
use crate::civil::Night;
use crate::event::{Event, Run, Runs};
use crate::ids::RatePlanIx;
use crate::inventory::{Row, Word};
use crate::rates::{Dated, DatedRules, RateWord, derived};
use crate::state::{Reader, Shared};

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
    fn changes(self, row: Row<'_, impl Word>, line: &Line) -> bool {
        let mut words = row.words(line.from, line.span()).zip(line.from.until(line.to.plus(1)));
        words.any(|(word, night)| self.apply(word) != word && line.days.contains(night))
    }
}

/// Visits the slots of a line's nights in order.
#[inline]
fn walk<'a, A>(
    row: Row<'a, A>,
    line: &Line,
    mut visit: impl FnMut(Night, &'a A) -> Result<(), LineRefusal>,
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

/// Prefetches everything that a line may touch. It lies in many cache lines, which load faster in
/// parallel.
fn prefetch_for(shared: &Shared, line: &Line) {
    if line.change.touches_cells(line.rate_plan.is_some())
        && let Some(row) = line.room_type().and_then(|room_type| shared.cells.row(room_type.0))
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
        changes.cells = Cells::of(shared, line).ok_or(LineRefusal::UnknownRoomType)?.check()?;
    }
    if let Some(rate_plan) = rate_plan {
        changes.words = check_words(shared, line, rate_plan)?;
        if line.change.needs_overlay() {
            let runs = Runs::new(shared.rules(), &mut changes.overlay_runs);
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
            (_, Some(plan)) if line.change.touches_price() => self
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
            && let Some(cells) = Cells::of(shared, line)
        {
            cells.store(shared, events, &mut runs);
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
            self.store_words(row, line, Runs::new(shared.rules(), &mut runs));
            shared.forget_rates(rate_plan, line.from, line.span());
        }
        // Last, so that a quote made in between has the old version and is made again.
        shared.bump_quote_version(rate_plan);
        runs.extend(self.overlay_runs);
        runs
    }

    fn store_words(&self, row: Row<'_, impl Word>, line: &Line, mut runs: Runs<'_, RateWord>) {
        let patch = word_patch(&line.change);
        let stored = walk(row, line, |night, slot| {
            let before = row.load(slot);
            row.store(slot, patch.apply(before));
            runs.note(night, RateWord(before & !patch.keep), RateWord(patch.set));
            Ok(())
        });
        runs.finish();
        debug_assert!(stored.is_ok(), "storing refuses nothing");
        for (night, rules) in &self.overlay {
            let Some(slot) = row.slot(*night) else { continue };
            let word = RateWord(row.load(slot)).with_overlaid(!rules.is_empty());
            row.store(slot, word.0);
        }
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
        if change.clear.contains(Rules::PRICE) {
            word = word.without_price();
        }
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
        let before = row.load(slot);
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
