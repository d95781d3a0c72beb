//! What reports need of the past: the rooms of retired nights, and bookings before their changes.
//!
//! It reaches back as far as bookings stay in memory. **Invariant**: no command reads it, so it is
//! in snapshots, but in no digest.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use super::Shared;
use crate::booking::Booking;
use crate::civil::{LogTimeMs, Night};
use crate::codec::{Decode, Encode};
use crate::ids::{BookingId, RoomTypeIx};
use crate::inventory::Cell;
use crate::limits::{ARCHIVE_DAYS_MAX, BOOKING_REVISIONS_MAX, SPARE_NIGHTS};
use crate::report::OnTheBooks;
use crate::storage::Table;
use crate::sync::AtomicU32;

/// A booking as it was before a change of its nights, rooms or price.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Revision {
    /// The booking's version before the change.
    pub version: u32,
    /// When it was changed.
    pub until_ms: LogTimeMs,
    pub books: OnTheBooks,
}

/// Retired nights `from..until` that had the same cell, apart from held and sold rooms.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub(crate) struct Past {
    from: Night,
    until: Night,
    cell: u64,
}

#[derive(Debug, Default)]
pub(crate) struct History {
    /// In order, and without empty cells.
    pub nights: Table<RoomTypeIx, Arc<VecDeque<Past>>>,
    /// Oldest first.
    pub revisions: Table<BookingId, Arc<Vec<Revision>>>,
    /// The latest check-out of an archived booking.
    archived_until: AtomicU32,
}

impl History {
    pub fn archived_until(&self) -> Night {
        // Acquire: pairs with the Release below.
        Night(u16::try_from(self.archived_until.load(Ordering::Acquire)).unwrap_or(u16::MAX))
    }

    /// Writer only.
    pub fn raise_archived_until(&self, night: Night) {
        // Release: whoever misses an archived booking sees this afterwards.
        self.archived_until.store(night.max(self.archived_until()).0.into(), Ordering::Release);
    }

    /// To be called before the booking leaves the table.
    pub fn forget(&self, booking: &Booking) {
        self.raise_archived_until(booking.terms.check_out);
        self.revisions.remove(&booking.id);
    }

    /// To be called before the changed booking is in the table.
    pub fn revise(&self, before: &Booking, after: &Booking) {
        let books = OnTheBooks::of(&before.terms);
        let mut all = Arc::unwrap_or_clone(self.revisions.get(&before.id).unwrap_or_default());
        if all.len() < BOOKING_REVISIONS_MAX && books != OnTheBooks::of(&after.terms) {
            all.push(Revision { version: before.version, until_ms: after.changed_ms, books });
            self.revisions.insert(before.id, Arc::new(all));
        }
    }
}

impl Shared {
    /// The first night whose bookings are all in memory: reports cover it and later ones.
    #[must_use]
    pub fn first_reported(&self) -> Night {
        let (first, _) = self.window().unwrap_or_default();
        self.history.archived_until().max(first.minus(ARCHIVE_DAYS_MAX))
    }

    /// What a booking was before its changes, oldest first; nothing once it is archived.
    #[must_use]
    pub fn revisions(&self, booking: &Booking) -> Vec<Revision> {
        let all = self.history.revisions.get(&booking.id);
        let all = all.iter().flat_map(|all| all.iter());
        all.filter(|revision| revision.version < booking.version).cloned().collect()
    }

    /// The cells of `from..=to`, whether they are retired or not. A retired night has no held or sold
    /// rooms; it is empty if it is before [`Self::first_reported`].
    #[must_use]
    pub fn cells_ever(&self, room_type: RoomTypeIx, from: Night, to: Night) -> Vec<Cell> {
        let (first, end) = self.window().unwrap_or_default();
        // A slot that waits to be zeroed still has its night: the window's end waits for it.
        let ring = self.settings().map_or(0, |it| it.horizon_nights.saturating_add(SPARE_NIGHTS));
        let in_ring = end.minus(ring)..end;
        let row = self.cells.row(room_type.0);
        let read = |night| {
            let slot = row.filter(|_| in_ring.contains(&night)).and_then(|row| row.slot(night));
            // Acquire: pairs with the writer's Release; whoever reads a zeroed slot finds its past.
            let cell = Cell(slot.map_or(0, |slot| slot.load(Ordering::Acquire)));
            if night < first { retired(cell) } else { cell }
        };
        let mut cells: Vec<_> = from.until(to.plus(1)).map(read).collect();
        for past in self.history.nights.get(&room_type).unwrap_or_default().iter() {
            for night in past.from.max(from).until(past.until.min(to.plus(1))) {
                if let Some(cell) = cells.get_mut(usize::from(night.0 - from.0)) {
                    *cell = Cell(past.cell);
                }
            }
        }
        cells
    }

    /// Keeps the nights that are about to be zeroed, and forgets those that reports no longer cover.
    /// Writer only.
    pub(super) fn remember(&self, room_type: RoomTypeIx, from: Night, nights: u16) {
        let (Some(row), first) = (self.cells.row(room_type.0), self.first_reported()) else {
            return;
        };
        if !self.history.nights.contains(&room_type) {
            self.history.nights.add(room_type, Arc::default());
        }
        let is_empty = self.history.nights.change(&room_type, |all| {
            // In place, unless a capture or a reader has the list.
            let all = Arc::make_mut(all);
            while all.pop_front_if(|past| past.until <= first).is_some() {}
            for (slot, night) in row.nights(from, nights).zip(from.until(from.plus(nights))) {
                // Relaxed: only the writer stores.
                let Cell(cell) = retired(Cell(slot.load(Ordering::Relaxed)));
                let until = night.plus(1);
                match all.back_mut() {
                    Some(last) if (last.until, last.cell) == (night, cell) => last.until = until,
                    _ if cell != 0 => all.push_back(Past { from: night, until, cell }),
                    _ => {}
                }
            }
            all.is_empty()
        });
        if is_empty == Some(true) {
            self.history.nights.remove(&room_type);
        }
        // Those of the window are state, and stay whatever reports cover.
        let (out_of_order, first) = (self.out_of_order(room_type), first.min(from));
        if out_of_order.nights().first().is_some_and(|(night, _)| *night < first) {
            self.set_out_of_order(room_type, out_of_order.since(first));
        }
    }
}

const fn retired(cell: Cell) -> Cell {
    cell.with_held(0).with_sold(0)
}
