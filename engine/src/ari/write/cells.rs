//! What a line does to the cells of a room type, and to its rooms that are out of order.
//!
//! **Invariant**: [`Cells::check`] stores nothing, and [`Cells::store`] refuses nothing.

use std::sync::atomic::Ordering;

use super::{Patch, walk};
use crate::ari::{Line, LineRefusal, OnConflict};
use crate::civil::Night;
use crate::event::{Event, Run, Runs};
use crate::ids::RoomTypeIx;
use crate::inventory::{Cell, Given, OutOfOrder, Row};
use crate::limits::{OVERBOOK_MAX, ROOMS_PER_CELL_MAX};
use crate::rules::Feature;
use crate::state::Shared;
use crate::sync::AtomicU64;

/// A line, and the room type that it writes.
pub(super) struct Cells<'a> {
    line: &'a Line,
    room_type: RoomTypeIx,
    row: Row<'a, AtomicU64>,
    out_of_order: OutOfOrder,
    closed: Option<bool>,
    /// The whole change as one patch, if no night can be refused or needs its own value.
    patch: Option<Patch>,
}

impl<'a> Cells<'a> {
    /// `None` if the line names no room type.
    pub fn of(shared: &'a Shared, line: &'a Line) -> Option<Self> {
        let (room_type, change) = (line.room_type()?, &line.change);
        let out_of_order = shared.out_of_order(room_type);
        let closed = change.closed.filter(|_| line.rate_plan.is_none());
        let rooms = change.allotment.map(u32::from);
        let overbook = change.overbook.map(u32::from);
        let widest = rooms.unwrap_or(ROOMS_PER_CELL_MAX) + overbook.unwrap_or(OVERBOOK_MAX);
        let cannot_pass = widest <= ROOMS_PER_CELL_MAX || (rooms.is_none() && overbook.is_none());
        let is_plain = change.allotment_delta.is_none()
            && change.available.is_none()
            && change.out_of_order.unwrap_or(0) == 0
            && out_of_order.nights().is_empty()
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
        let row = shared.cells.row(room_type.0)?;
        Some(Self { line, room_type, row, out_of_order, closed, patch })
    }

    /// Whether the line changes a night.
    pub fn check(&self) -> Result<bool, LineRefusal> {
        if let Some(patch) = self.patch {
            return Ok(patch.changes(self.row, self.line));
        }
        let mut changes = false;
        walk(self.row, self.line, |night, slot| {
            // Relaxed: only the writer stores.
            let cell = Cell(slot.load(Ordering::Relaxed));
            let given = self.out_of_order.given(night, cell);
            changes |= self.change(cell, given)? != (cell, given);
            Ok(())
        })?;
        Ok(changes)
    }

    /// Adds an event for each night whose deficit grows, and the replaced values to `runs`.
    pub fn store(&self, shared: &Shared, events: &mut Vec<Event>, runs: &mut Vec<Run>) {
        let Self { line, room_type, .. } = *self;
        shared.cells.keep(room_type.0, line.from, line.span());
        // Without promises, which differ from night to night.
        let settings = Cell(u64::MAX).with_blocked(0).with_held(0).with_sold(0);
        let written = self.patch.map_or(settings.0, |patch| !patch.keep);
        let (mut entries, mut entry_runs) = (Vec::new(), Vec::new());
        let rules = shared.rules();
        let mut excess_runs = Vec::new();
        let mut of_cells = Runs::new(rules, runs);
        let mut of_entries = Runs::new(rules, &mut entry_runs);
        let mut of_excess = Runs::new(rules, &mut excess_runs);
        let stored = walk(self.row, line, |night, slot| {
            // Relaxed: only the writer stores.
            let before = Cell(slot.load(Ordering::Relaxed));
            let after = match self.patch {
                Some(patch) => Cell(patch.apply(before.0)),
                None => {
                    let was = self.out_of_order.given(night, before);
                    let (after, given) = self.change(before, was)?;
                    of_entries.note(night, was.withdrawn(), given.withdrawn());
                    of_excess.note(night, was.excess(), given.excess());
                    let has_entry = was.out_of_order + given.out_of_order > 0;
                    entries.extend(has_entry.then_some((night, given)));
                    after
                }
            };
            // Release: pairs with the readers' Acquire.
            slot.store(after.0, Ordering::Release);
            of_cells.note(night, Cell(before.0 & written), Cell(after.0 & written));
            self.announce_deficit(night, [before, after], events);
            Ok(())
        });
        debug_assert!(stored.is_ok(), "the nights were checked before");
        of_cells.finish();
        of_entries.finish();
        of_excess.finish();
        if !entries.is_empty() {
            shared.set_out_of_order(room_type, self.out_of_order.with(&entries));
            runs.append(&mut entry_runs);
            if rules.has(Feature::CalendarHistory) {
                runs.append(&mut excess_runs);
            }
        }
        shared.forget_rooms(room_type, line.from, line.span());
    }

    #[inline]
    fn announce_deficit(&self, night: Night, [before, after]: [Cell; 2], events: &mut Vec<Event>) {
        // Most nights have no promises, and so no deficit.
        if after.is_promised() && after.deficit() > before.deficit() {
            let (room_type, deficit) = (self.room_type, after.deficit());
            events.push(Event::InventoryOversubscribed { room_type, night, deficit });
        }
    }

    fn change(&self, before: Cell, was: Given) -> Result<(Cell, Given), LineRefusal> {
        let change = &self.line.change;
        let mut overbook = change.overbook.map_or(before.overbook(), u32::from);
        let out_of_order = change.out_of_order.map_or(was.out_of_order, u32::from);
        let set = match change.available {
            // `rooms in order + overbook = rooms left to sell + promised`.
            Some(left) => {
                let in_order = (u32::from(left.rooms) + before.promised()).checked_sub(overbook);
                in_order.ok_or(LineRefusal::BelowZero)? + out_of_order
            }
            None => change.allotment.map_or(was.rooms, u32::from),
        };
        let delta = i64::from(change.allotment_delta.unwrap_or(0));
        let rooms = u32::try_from(i64::from(set) + delta).map_err(|_| LineRefusal::BelowZero)?;
        let mut given = Given { rooms, out_of_order };
        // A conflict: the new limit is below both what is promised and the old limit.
        let least = before.promised().min(before.limit());
        if given.in_order() + overbook < least {
            match self.line.on_conflict {
                OnConflict::Accept => {}
                OnConflict::Reject => return Err(LineRefusal::BelowPromised),
                OnConflict::Clamp => {
                    // Keep as much of the old allotment as is needed; overbooking covers the rest.
                    given = raised(given, was, (least - overbook).min(before.allotment()));
                    overbook = overbook.max(least - given.in_order().min(least));
                }
            }
        }
        if overbook > OVERBOOK_MAX || given.rooms + overbook > ROOMS_PER_CELL_MAX {
            return Err(LineRefusal::TooLarge);
        }
        let after = before.with_allotment(given.in_order()).with_overbook(overbook);
        Ok((self.closed.map_or(after, |closed| after.with_closed(closed)), given))
    }
}

/// With at least `needed` rooms in order: first fewer rooms go out of order, then the cut is smaller.
fn raised(asked: Given, was: Given, needed: u32) -> Given {
    if asked.in_order() >= needed {
        return asked;
    }
    let out_of_order =
        asked.rooms.saturating_sub(needed).max(asked.out_of_order.min(was.out_of_order));
    Given { rooms: needed + out_of_order, out_of_order }
}
