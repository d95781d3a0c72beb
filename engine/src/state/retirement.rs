//! Retires past nights: the window moves at once, and the slots are zeroed a few rows at a time.
//!
//! **Invariant**: a night enters the window only after its slot was zeroed. If zeroing falls behind
//! by more than the spare nights, the end of the horizon waits for it.

use super::Writer;
use crate::civil::Night;
use crate::event::Event;
use crate::ids::{RatePlanIx, RoomTypeIx};
use crate::inventory::{Rows, Word};
use crate::limits::{RETIRE_WORDS_MAX, SPARE_NIGHTS};

/// The cost of reaching a row, in words. An entry of the plan's overlay costs one word more.
const ROW_WORDS: u32 = 8;
/// How many rows ahead to prefetch.
const ROWS_AHEAD: u32 = 16;

/// One pass over all rows: cells first, then rates.
#[derive(Debug, Clone, Copy)]
pub(super) struct Pass {
    /// Nights `from..to` are being zeroed.
    from: Night,
    to: Night,
    /// Rows before this one are done.
    row: u32,
}

impl From<Pass> for (Night, Night, u32) {
    fn from(pass: Pass) -> Self {
        (pass.from, pass.to, pass.row)
    }
}

impl From<(Night, Night, u32)> for Pass {
    fn from((from, to, row): (Night, Night, u32)) -> Self {
        Self { from, to, row }
    }
}

impl Writer {
    /// Moves the window to today and returns by how many nights. Zeroes the nights that left it,
    /// now or before, within the bound of one step.
    pub(crate) fn roll_window(&mut self) -> u16 {
        let Some(settings) = self.shared.settings() else { return 0 };
        let today = self.now_ms.night();
        // Keep one night before today in UTC: west of Greenwich it is still yesterday.
        let (first, end) = (today.minus(1), today.plus(settings.horizon_nights));
        let Some((kept, _)) = self.shared.window() else {
            self.shared.set_window(first, end);
            return 0;
        };
        let retired = first.0.saturating_sub(kept.0);
        if retired > 0 {
            self.retiring.get_or_insert(Pass { from: kept, to: first, row: 0 });
            self.closures.retire(first);
            self.check_outs.release_postponed();
            self.events.push(Event::NightsRetired { first });
        }
        if self.retiring.is_some() {
            let first = first.max(kept);
            self.announce_blocked();
            self.retire(first, RETIRE_WORDS_MAX);
            let ring = settings.horizon_nights.saturating_add(SPARE_NIGHTS);
            let clean = self.retired_before(first).plus(ring);
            self.shared.set_window(first, end.min(clean).max(first));
        }
        retired
    }

    /// Nights before this one are zeroed in every row; `first` is the first night of the window.
    pub(crate) fn retired_before(&self, first: Night) -> Night {
        self.retiring.map_or(first, |pass| pass.from)
    }

    /// The current pass, for the digest.
    pub(crate) fn digest_of_retiring(&self) -> Option<(Night, Night, u32)> {
        self.retiring.map(|pass| (pass.from, pass.to, pass.row))
    }

    /// Continues the current pass, and starts the next one if `words` are left.
    fn retire(&mut self, first: Night, mut words: u32) {
        while let Some(pass) = self.retiring
            && words > 0
        {
            if pass.row < self.shared.room_types.len() + self.shared.rate_plans.len() {
                words = words.saturating_sub(self.retire_row(pass));
                self.retiring = Some(Pass { row: pass.row + 1, ..pass });
            } else {
                let next = Pass { from: pass.to, to: first, row: 0 };
                self.retiring = (next.from < next.to).then_some(next);
            }
        }
    }

    /// Zeroes the nights of the pass in its next row. Returns the cost in words.
    fn retire_row(&mut self, pass: Pass) -> u32 {
        let nights = pass.to.0.saturating_sub(pass.from.0);
        // A new room type moves the plans' rows up, so a pass may visit a row twice but misses none.
        let entries = if let Some(plan) = pass.row.checked_sub(self.shared.room_types.len()) {
            self.announce_last_rates(RatePlanIx(plan), pass.from..pass.to);
            zero(&self.shared.rates, plan, pass.from, nights);
            self.retire_overlay(plan, pass.to)
        } else {
            self.announce_last_rooms(RoomTypeIx(pass.row), pass.from..pass.to);
            self.shared.remember(RoomTypeIx(pass.row), pass.from, nights);
            zero(&self.shared.cells, pass.row, pass.from, nights);
            // Without rooms, the rates do not matter.
            self.shared.forget_rooms(RoomTypeIx(pass.row), pass.from, nights);
            0
        };
        ROW_WORDS + u32::from(nights) + u32::try_from(entries).unwrap_or(u32::MAX)
    }

    /// Forgets a plan's overlay entries before `first`. Returns how many it had in all.
    fn retire_overlay(&mut self, plan: u32, first: Night) -> usize {
        let before = self.shared.overlays.nights_count();
        let entries = self.shared.overlays.retire(plan, first);
        let now = self.shared.overlays.nights_count();
        if now != before
            && let Some(partner) = self.shared.partner_of_rate_plan(plan)
        {
            self.owners.count_overlay(partner, before, now);
        }
        entries
    }
}

fn zero(rows: &Rows<impl Word>, row: u32, from: Night, nights: u16) {
    if let Some(later) = rows.row(row.saturating_add(ROWS_AHEAD)) {
        later.prefetch(from, 1);
    }
    rows.retire(row, from, nights);
}
